#include "tests/bench/filled_ledger.h"

#include <limits.h>
#include <stdio.h>
#include "node/books/payments/coinbases.h"
#include "node/books/payments/ledger_state.h"
#include "testnet/common/clock.h"
#include "tests/bench/grown_pool.h"
#include "tests/bench/node_bench_process.h"
#include "tests/support/share_maker.h"

#define DAY_S            86400
#define HOUR_S           3600
#define AUX_BLOCKS_A_DAY 1440
#define OWN_OUTPUTS      48
#define AUX_OUTPUTS      400
#define AMOUNT_SATS      2500000000u
#define PENDING_MAX      (32u << 20)
#define SETTLE_MS        600000

struct filling {
    struct filled_spec spec;
    struct pool pool;
    struct maker_random random;
    struct env env;
    struct store *store;
    struct sharechain *chain;
    struct ledger *ledger;
};

static void settle(const struct filling *filling)
{
    if (!store_settle(filling->store, SETTLE_MS))
        process_fail("the disk did not take the ledger within %d ms", SETTLE_MS);
}

// Pays one address from each of `outputs_count` groups.
static void add_block(struct filling *filling, struct ledger_block facts)
{
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    const uint32_t groups = (uint32_t)facts.outputs_count;
    for (uint32_t i = 0; i < groups; i++) {
        uint32_t lot, members = (filling->spec.addresses - i + groups - 1) / groups;
        filling->env.random(filling->env.context, &lot, sizeof lot);
        uint32_t address = i == 0 ? 0 : i + groups * (lot % members);
        outputs[i] =
            (struct coinbase_output){AMOUNT_SATS, facts.coin == COIN_AUX ? maker_aux_script(address)
                                                                         : maker_script(address)};
    }
    facts.outputs = outputs;
    filling->env.random(filling->env.context, &facts.txid, sizeof facts.txid);
    struct ledger_block *block = ledger_add(filling->ledger, &facts);
    block->state = BLOCK_MATURE;
    ledger_pay_out(filling->ledger, block, false);
    while (ledger_trim(filling->ledger, &filling->ledger->books[facts.coin]))
        continue;
}

static void add_day(struct filling *filling, uint32_t day, uint32_t time)
{
    struct header_chain *headers = sharechain_headers(filling->chain);
    struct ledger_block own = {
        .coin = COIN_OWN, .height = day, .time = time, .outputs_count = OWN_OUTPUTS};
    if (header_chain_best(headers)->height < day ||
        header_chain_id_at(headers, header_chain_best(headers), day, &own.id) != FOUND_YES)
        process_fail("the coin has no block %u: grow the pool further", day);
    add_block(filling, own);
    for (uint32_t i = 0; i < 2 + day % 2; i++) {
        struct ledger_block aux = {.coin = COIN_AUX,
                                   .height = (int64_t)day * AUX_BLOCKS_A_DAY + i,
                                   .time = time + i * HOUR_S,
                                   .outputs_count = AUX_OUTPUTS};
        filling->env.random(filling->env.context, &aux.id, sizeof aux.id);
        add_block(filling, aux);
    }
    if (store_pending_bytes(filling->store) > PENDING_MAX)
        settle(filling);
}

void filled_ledger_make(const struct filled_spec *spec, const char *grown)
{
    struct filling filling = {.spec = *spec};
    char path[PROCESS_PATH_SIZE];
    struct error error;
    const int64_t now_s = wall_seconds(clock_now().wall);
    snprintf(path, sizeof path, "%s/%s", grown, spec->store);
    grown_pool_read(grown, &filling.pool);
    maker_env_init(&filling.env, &filling.random, 3);
    filling.store =
        store_lmdb_open(&(struct store_lmdb_options){.path = path, .delay_ms = UINT_MAX}, &error);
    if (filling.store == nullptr)
        process_fail("%s", error.text);
    filling.chain = sharechain_new(&filling.env, &filling.pool, filling.store, nullptr);
    if (!sharechain_load(filling.chain, &error))
        process_fail("%s", error.text);
    filling.ledger = ledger_new(&filling.env, filling.chain, filling.store, now_s);
    // A node searches its payments for blocks without a txid at its first start, when it has none.
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        while (coinbases_search(filling.store, coin, &filling.ledger->books[coin].search) !=
               FOUND_NO)
            continue;
    }
    for (uint32_t i = 0; i < spec->addresses; i++)
        pair_book_add_own(ledger_pairs(filling.ledger),
                          &(struct payee){maker_script(i), maker_aux_script(i)});
    for (uint32_t day = 1; day <= spec->days; day++)
        add_day(&filling, day, (uint32_t)(now_s - (int64_t)(spec->days - day + 1) * DAY_S));
    // A node that has read the auxiliary chain does not take these payments for those of an earlier
    // release.
    struct coin_book *aux_book = &filling.ledger->books[COIN_AUX];
    aux_book->scan.height = ((int64_t)spec->days + 1) * AUX_BLOCKS_A_DAY;
    ledger_store_progress(filling.ledger, aux_book, PROGRESS_SCAN);
    settle(&filling);
    ledger_free(filling.ledger);
    sharechain_free(filling.chain);
    store_close(filling.store);
    maker_env_clear(&filling.env);
}
