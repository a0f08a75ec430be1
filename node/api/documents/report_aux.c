// What documents show of a pool's auxiliary chain: which of its addresses stand beside each payout
// address, and what a miner earns there.
#include <stdio.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/api/documents/report_parts.h"

static const struct script *own_side(const struct report_beside *beside,
                                     const struct aux_pair *pair)
{
    return beside->coin == COIN_OWN ? &pair->payout : &pair->aux;
}

static void add_pair(struct report_beside *beside, const struct aux_pair *pair)
{
    beside->pairs = memory_grow(beside->pairs, beside->count, &beside->capacity, sizeof(*pair));
    beside->pairs[beside->count++] = *pair;
}

static void add_loose(void *context, const struct share_view *share)
{
    const struct aux_pair pair = {.payout = share->payout_script,
                                  .aux = share->aux_script,
                                  .work = share->weight,
                                  .shares = 1};
    add_pair(context, &pair);
}

static int compare_by_payout(const void *a, const void *b)
{
    const struct aux_pair *left = a, *right = b;
    int order = script_compare(&left->payout, &right->payout);
    return order != 0 ? order : script_compare(&left->aux, &right->aux);
}

static int compare_by_aux(const void *a, const void *b)
{
    const struct aux_pair *left = a, *right = b;
    int order = script_compare(&left->aux, &right->aux);
    return order != 0 ? order : script_compare(&left->payout, &right->payout);
}

// Adds up neighbours with the same two addresses.
static void merge_pairs(struct report_beside *beside)
{
    size_t kept = 0;
    for (size_t i = 0; i < beside->count; i++) {
        const struct aux_pair *pair = &beside->pairs[i];
        struct aux_pair *last = kept == 0 ? NULL : &beside->pairs[kept - 1];
        if (last == NULL || compare_by_payout(last, pair) != 0) {
            beside->pairs[kept++] = *pair;
            continue;
        }
        last->work = u256_add(&last->work, &pair->work);
        last->shares += pair->shares;
    }
    beside->count = kept;
}

void report_beside_init(struct report_beside *beside, const struct report_sources *sources,
                        enum coin coin)
{
    const struct aux_pair *pair;
    size_t cursor = 0;
    *beside = (struct report_beside){.coin = coin};
    if (sources->pool->aux_chain == NULL)
        return;
    while ((pair = aux_book_next(sources->aux_book, &cursor)) != NULL)
        add_pair(beside, pair);
    sharechain_each_loose(sources->sharechain, add_loose, beside);
    if (beside->count > 0)
        qsort(beside->pairs, beside->count, sizeof(beside->pairs[0]),
              coin == COIN_OWN ? compare_by_payout : compare_by_aux);
    merge_pairs(beside);
}

void report_beside_clear(struct report_beside *beside)
{
    free(beside->pairs);
}

// The first pair of the script; *count: the number of its pairs.
static const struct aux_pair *find_pairs(const struct report_beside *beside,
                                         const struct script *script, size_t *count)
{
    size_t low = 0, high = beside->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (script_compare(own_side(beside, &beside->pairs[middle]), script) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    *count = 0;
    while (low + *count < beside->count &&
           script_equal(own_side(beside, &beside->pairs[low + *count]), script))
        (*count)++;
    return *count == 0 ? NULL : &beside->pairs[low];
}

static double work_of(const struct aux_pair *pairs, size_t count)
{
    double work = 0;
    for (size_t i = 0; i < count; i++)
        work += u256_to_double(&pairs[i].work);
    return work;
}

// `coin`: whose address is written. `work`: of all pairs of the other address.
static void write_beside_members(struct json_writer *writer, const struct report_sources *sources,
                                 enum coin coin, const struct aux_pair *pair, double work)
{
    report_write_payee_of(writer, sources, coin, coin == COIN_AUX ? &pair->aux : &pair->payout);
    json_write_estimate(writer, "part", work > 0 ? u256_to_double(&pair->work) / work : 0);
    json_write_u64(writer, "shares", pair->shares);
}

void report_write_beside(struct json_writer *writer, const struct report_sources *sources,
                         const struct report_beside *beside, const struct script *script)
{
    if (sources->pool->aux_chain == NULL)
        return;
    size_t count;
    const struct aux_pair *pairs = find_pairs(beside, script, &count);
    double work = work_of(pairs, count);
    json_begin_array(writer, "beside");
    for (size_t i = 0; i < count; i++) {
        if (pairs[i].aux.size == 0)
            continue;
        json_begin_object(writer, NULL);
        write_beside_members(writer, sources, beside->coin == COIN_OWN ? COIN_AUX : COIN_OWN,
                             &pairs[i], work);
        json_end_object(writer);
    }
    json_end_array(writer);
}

// What the next block of the auxiliary chain pays.
struct aux_outlook {
    struct report_payees payees;
    double sum;
    uint64_t value_sats;
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    size_t outputs_count;
};

static void outlook_init(struct aux_outlook *outlook, const struct report_sources *sources)
{
    const struct mint *mint = sources->work->mint;
    outlook->payees = (struct report_payees){0};
    outlook->outputs_count = 0;
    outlook->sum = 0;
    if (mint == NULL || mint->is_aux_solo)
        return;
    struct hash256 epoch = report_epoch(sources, mint);
    report_payees_read(sources, &epoch, COIN_AUX, &outlook->payees);
    for (size_t i = 0; i < outlook->payees.count; i++)
        outlook->sum += u256_to_double(&outlook->payees.items[i].weight);
    outlook->value_sats = mint->aux_work.value;
    outlook->outputs_count = mint_outputs(mint, COIN_AUX, NULL, outlook->outputs);
}

static void write_amounts(const struct aux_outlook *outlook, const struct script *script,
                          struct json_writer *writer)
{
    double part = 0;
    uint64_t next_sats = 0;
    for (size_t i = 0; i < outlook->payees.count && outlook->sum > 0; i++) {
        if (script_equal(&outlook->payees.items[i].script, script))
            part = u256_to_double(&outlook->payees.items[i].weight) / outlook->sum;
    }
    for (size_t i = 0; i < outlook->outputs_count; i++) {
        if (script_equal(&outlook->outputs[i].script, script))
            next_sats = outlook->outputs[i].amount;
    }
    report_write_sats(writer, "expected_sats", (uint64_t)(part * (double)outlook->value_sats));
    report_write_sats(writer, "next_block_sats", next_sats);
}

struct aux_miners {
    const struct script *payout;
    unsigned paid, unpaid; // connected miners with and without an auxiliary address
};

static void count_miner(void *context, const struct stratum_session_view *session)
{
    struct aux_miners *miners = context;
    if (session->payout == NULL || !script_equal(session->payout, miners->payout))
        return;
    if (session->aux_payout == NULL)
        miners->unpaid++;
    else
        miners->paid++;
}

// Why the address earns nothing on the auxiliary chain, and what to do. Empty if it earns there.
static void advise(const struct report_sources *sources, const struct script *script, bool is_paid,
                   char *out, size_t size)
{
    const char *chain = sources->pool->aux_chain->params.name;
    struct aux_miners miners = {.payout = script};
    stratum_each_session(sources->stratum, net_loop_now(sources->loop), count_miner, &miners);
    bool is_here = miners.paid + miners.unpaid > 0;
    bool has_daemon = sources->aux_daemons->backend != NULL;
    out[0] = '\0';
    if (is_here && sources->merged->block_template == NULL)
        snprintf(out, size,
                 "Work at this node earns nothing on %s, because %s: use another node, or ask its "
                 "operator to %s.",
                 chain,
                 has_daemon ? "its daemon of that chain does not respond"
                            : "it has no daemon of that chain",
                 has_daemon ? "check that daemon" : "set aux-daemon");
    else if (miners.unpaid > 0 || (!is_here && !is_paid))
        snprintf(out, size, "To be paid on %s as well, put %s=ADDRESS into the password of %s.",
                 chain, sources->pool->aux_chain->password_key,
                 miners.paid > 0 ? "all your miners" : "your miner");
}

static void write_place(const struct report_sources *sources, const struct aux_paid_block *block,
                        struct json_writer *writer)
{
    static const char *const places[] = {[BLOCK_PLACE_IN_CHAIN] = "in_chain",
                                         [BLOCK_PLACE_ORPHANED] = "orphaned",
                                         [BLOCK_PLACE_MATURE] = "mature"};
    bool is_known = block->has_place && !aux_paid_is_unseen(block);
    report_write_place(writer, sources, COIN_AUX, is_known ? places[block->place] : NULL,
                       report_aux_confirmations(sources, block->height, block->confirmations));
}

void report_write_aux_block(const struct report_sources *sources,
                            const struct aux_paid_block *block, struct json_writer *writer)
{
    uint64_t value_sats = 0;
    for (size_t i = 0; i < block->outputs_count; i++)
        value_sats += block->outputs[i].amount;
    json_begin_object(writer, "pool");
    report_write_block_id(writer, "id", &block->id);
    report_write_id(writer, "share", &block->share);
    json_write_i64(writer, "height", block->height);
    json_write_u64(writer, "found_at", block->time);
    report_write_payee(writer, sources, &block->payout_script);
    json_write_u64(writer, "link_height", block->link_height);
    json_write_bool(writer, "is_link", block->is_link);
    json_write_bool(writer, "is_found_here", false);
    write_place(sources, block, writer);
    json_write_null(writer, "luck");
    report_write_sats(writer, "value_sats", value_sats);
    json_end_object(writer);
    report_write_outputs(sources, COIN_AUX, block->outputs, block->outputs_count, writer);
}

static void write_payment(const struct report_sources *sources, const struct aux_paid_block *block,
                          const struct coinbase_output *output, struct json_writer *writer)
{
    json_begin_object(writer, NULL);
    json_write_i64(writer, "height", block->height);
    report_write_block_id(writer, "id", &block->id);
    report_write_payee_of(writer, sources, COIN_AUX, &output->script);
    report_write_sats(writer, "amount_sats", output->amount);
    json_write_u64(writer, "found_at", block->time);
    json_write_bool(writer, "is_solo", false);
    write_place(sources, block, writer);
    json_end_object(writer);
}

static bool is_among(const struct aux_pair *pairs, size_t count, const struct script *aux)
{
    for (size_t i = 0; i < count; i++) {
        if (script_equal(&pairs[i].aux, aux))
            return true;
    }
    return false;
}

// Member "paid": what blocks paid to the auxiliary addresses of these pairs and, by solo blocks, to
// this miner, the newest first.
static void write_paid(struct report_solo_paid *solo, const struct aux_pair *pairs, size_t count,
                       struct json_writer *writer)
{
    const struct aux_paid *paid = solo->sources->aux_paid;
    json_begin_array(writer, "paid");
    for (size_t i = paid->count; i > 0 && solo->shown < REPORT_PAID_SHOWN; i--) {
        const struct aux_paid_block *block = &paid->blocks[i - 1];
        report_write_solo_paid(solo, block->height, writer);
        for (size_t j = 0; j < block->outputs_count && !aux_paid_is_unseen(block); j++) {
            if (!is_among(pairs, count, &block->outputs[j].script))
                continue;
            write_payment(solo->sources, block, &block->outputs[j], writer);
            solo->shown++;
        }
    }
    report_write_solo_paid(solo, -1, writer);
    json_end_array(writer);
}

// The number of unseen blocks of the i-th block's miner; 0 if an earlier one has counted them.
static uint64_t count_unseen(const struct aux_paid *paid, size_t i)
{
    uint64_t count = 0;
    for (size_t j = 0; j < paid->count; j++) {
        if (!aux_paid_is_unseen(&paid->blocks[j]) ||
            !script_equal(&paid->blocks[j].payout_script, &paid->blocks[i].payout_script))
            continue;
        if (j < i)
            return 0;
        count++;
    }
    return count;
}

void report_write_unseen(const struct report_sources *sources, struct json_writer *writer)
{
    const struct aux_paid *paid = sources->aux_paid;
    json_begin_array(writer, "unseen");
    for (size_t i = 0; i < paid->count; i++) {
        uint64_t count = aux_paid_is_unseen(&paid->blocks[i]) ? count_unseen(paid, i) : 0;
        if (count == 0)
            continue;
        json_begin_object(writer, NULL);
        report_write_payee(writer, sources, &paid->blocks[i].payout_script);
        json_write_u64(writer, "blocks", count);
        json_end_object(writer);
    }
    json_end_array(writer);
}

void report_write_aux_address(const struct report_sources *sources, const struct script *script,
                              struct json_writer *writer)
{
    if (sources->pool->aux_chain == NULL)
        return;
    char advice[256];
    struct report_beside beside;
    struct aux_outlook outlook;
    size_t count;
    report_beside_init(&beside, sources, COIN_OWN);
    outlook_init(&outlook, sources);
    const struct aux_pair *pairs = find_pairs(&beside, script, &count);
    double work = work_of(pairs, count);
    bool is_paid = false;
    json_begin_object(writer, "aux");
    json_begin_array(writer, "addresses");
    for (size_t i = 0; i < count; i++) {
        if (pairs[i].aux.size == 0)
            continue;
        is_paid = true;
        json_begin_object(writer, NULL);
        write_beside_members(writer, sources, COIN_AUX, &pairs[i], work);
        write_amounts(&outlook, &pairs[i].aux, writer);
        json_end_object(writer);
    }
    json_end_array(writer);
    struct report_solo_paid solo = {.sources = sources, .coin = COIN_AUX, .payout = script};
    write_paid(&solo, pairs, count, writer);
    advise(sources, script, is_paid || count == 0, advice, sizeof(advice));
    json_write_text(writer, "advice", advice[0] == '\0' ? NULL : advice);
    json_end_object(writer);
    free(outlook.payees.items);
    report_beside_clear(&beside);
}
