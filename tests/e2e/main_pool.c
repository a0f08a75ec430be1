// main_pool POOL HASHRATE ADDRESSES: builds some hours of a built-in pool's share-chain at its main
// network's difficulty, with one device of that hashrate at the node. With one address, the node is
// alone. dashboard/waits.mjs compares the three lines of JSON that it prints: the status, the page
// of the device's address, and the commands' texts with the results of a simulated draw.
//
// Shares are spread evenly over the addresses, so that hours give the parts that a week would.
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/books/standings/standings.h"
#include "node/cli/show/show.h"
#include "node/coin/address.h"
#include "node/coin/pow/target.h"
#include "node/view/money/earnings.h"
#include "sharechain/pool/built_in.h"
#include "tests/support/cheap_pow.h"
#include "tests/support/unit.h"
#include "tests/unit/node/api/documents/ask.h"
#include "tests/unit/node/node_fixture.h"

#define ADDRESSES_MAX 5000
#define MINED_S       (4 * 3600)
#define WINS_MIN      800 // of a simulation; luck then moves its result by less than 4 %
#define VERSION       0x20000000
#define DOGECOIN_BITS 0x19664200u // difficulty 42 million
#define GOLDEN        0.6180339887498949

// The first `twins` addresses have the device's hashrate, and number 0 is its own.
struct main_pool {
    struct node_fixture fixture;
    size_t count, twins;
    double rates[ADDRESSES_MAX], sum;
};

static double work_of(uint32_t bits)
{
    return ldexp(1.0 / (bits & 0xffffff), 256 - 8 * ((int)(bits >> 24) - 3));
}

static const struct header_node *best_header(struct main_pool *pool)
{
    return header_chain_best(sharechain_headers(pool->fixture.node.sharechain));
}

// Blocks on schedule keep the difficulty of the pool's anchor.
static void follow_coin(struct main_pool *pool)
{
    struct sharechain *chain = pool->fixture.node.sharechain;
    for (uint32_t time; (time = best_header(pool)->time + pool->fixture.pool.chain->spacing) <=
                        pool->fixture.clock_s;) {
        uint8_t bytes[HEADER_SIZE];
        uint32_t bits =
            header_chain_required_bits(sharechain_headers(chain), best_header(pool), time);
        const struct header header = {
            .version = VERSION, .prev = best_header(pool)->id, .time = time, .bits = bits};
        struct u256 target;
        assert_true(target_expand(bits, &target));
        header_encode(&header, bytes);
        cheap_pow_solve(bytes, &target);
        assert_int_equal(sharechain_add_header(chain, bytes), VERDICT_VALID);
    }
}

// Each coin accepts the P2PKH script of maker_aux_script.
static void add_share(struct main_pool *pool, const struct mint *mint, const struct u256 *target)
{
    uint32_t miner = 0;
    double at = fmod((double)++pool->fixture.salt * GOLDEN, 1) * pool->sum;
    while (miner + 1 < pool->count && (at -= pool->rates[miner]) > 0)
        miner++;
    const struct maker_spec spec = {.script = maker_aux_script(miner),
                                    .aux_script = maker_aux_script(miner),
                                    .salt = pool->fixture.salt};
    struct share share;
    struct made_share made;
    maker_fill(mint, &spec, &share);
    cheap_pow_solve(share.header, target);
    maker_encode(mint, &share, &made);
    assert_int_equal(maker_add(pool->fixture.node.sharechain, &made, SHARECHAIN_OWN),
                     VERDICT_VALID);
    made_share_clear(&made);
}

static void grow_chain(struct main_pool *pool, int64_t end_s)
{
    struct mint *const *mint = &pool->fixture.node.mining.work.mint;
    for (double time = (double)(end_s - MINED_S);
         (pool->fixture.clock_s = (int64_t)time) <= end_s;) {
        follow_coin(pool);
        node_fixture_mint(&pool->fixture);
        double link_s = work_of((*mint)->info.link_bits) / pool->sum;
        // The first links only raise the difficulty.
        for (unsigned i = 1; i < pool->fixture.pool.grains_per_link && link_s > 1; i++)
            add_share(pool, *mint, &(*mint)->grain_target);
        node_fixture_mint(&pool->fixture);
        add_share(pool, *mint, &(*mint)->link_target);
        time += fmax(link_s, 1);
    }
    while (standings_follow(pool->fixture.node.books.standings, false)) {
    }
    do
        aux_book_follow(pool->fixture.node.books.aux_book, nullptr);
    while (aux_book_has_more(pool->fixture.node.books.aux_book));
}

static void run_device(struct main_pool *pool)
{
    const struct script payout = maker_aux_script(0);
    const struct stratum_session_view session = {.channel = {1},
                                                 .worker = "desk",
                                                 .kind = "bitaxe",
                                                 .team = "",
                                                 .payout = &payout,
                                                 .aux_payout = &payout};
    double unit = pool->fixture.pool.chain->pow == POW_SCRYPT ? 0x1p16 : 0x1p32;
    const struct stratum_checked_share share = {
        .channel = {1}, .worker = "desk", .difficulty = pool->rates[0] * 10 / unit};
    const struct now end = net_loop_now(pool->fixture.node.loop);
    for (int64_t left_s = MINED_S; left_s >= 0; left_s -= 10) {
        const struct now now = {.mono = {end.mono.ms - 1000 * left_s},
                                .wall = {end.wall.ms - 1000 * left_s}};
        if (left_s == MINED_S)
            miner_book_connected(pool->fixture.node.books.miner_book, &session, now);
        else
            miner_book_checked(pool->fixture.node.books.miner_book, &share, now);
    }
}

// Divides blocks by the rules of consensus and the true hashrates, with `joined` more devices. All
// twins have the same chance, so that each block is a trial for each of them.
static void simulate(struct main_pool *pool, struct json_writer *out, enum coin coin, size_t joined)
{
    const struct mint *mint = pool->fixture.node.mining.work.mint;
    size_t count = pool->count + joined, twins = pool->twins + joined, wins = 0, blocks = 0;
    struct payout_spec spec = payout_spec_of(&pool->fixture.pool, best_header(pool), coin);
    struct payout_weight *weights = memory_new(count, sizeof(*weights));
    for (size_t i = 0; i < count; i++) {
        weights[i].script = i < twins ? maker_aux_script((uint32_t)i) : maker_script((uint32_t)i);
        weights[i].weight = u256_from_u64((uint64_t)pool->rates[i < twins ? 0 : i - joined]);
    }
    double sats = 0;
    for (; wins < WINS_MIN; blocks++) {
        struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
        memcpy(spec.prev.bytes, &blocks, sizeof(blocks));
        struct payout_plan *plan = payout_plan_new(&spec, weights, count);
        uint64_t value = coin == COIN_AUX ? mint->aux_work.value : mint->coinbase_value;
        for (size_t i = payout_plan_outputs(plan, value, nullptr, outputs); i-- > 0;) {
            bool is_twin = outputs[i].script.size == weights[0].script.size;
            wins += is_twin;
            sats += is_twin ? (double)outputs[i].amount : 0;
        }
        payout_plan_release(plan);
    }
    double block_s = work_of(coin == COIN_AUX ? DOGECOIN_BITS : mint->header_bits) /
                     (pool->sum + (double)joined * pool->rates[0]);
    json_begin_object(out, nullptr);
    json_write_double(out, "wait", block_s * (double)(blocks * twins) / (double)wins);
    json_write_double(out, "size", sats / (double)wins);
    json_end_object(out);
    free(weights);
}

static void write_draws(struct main_pool *pool, struct json_writer *out, const char *name,
                        size_t joined)
{
    json_begin_array(out, name);
    simulate(pool, out, COIN_OWN, joined);
    if (pool->fixture.pool.aux_chain != nullptr)
        simulate(pool, out, COIN_AUX, joined);
    json_end_array(out);
}

static void print_document(struct main_pool *pool, struct json_writer *texts, const char *name,
                           const char *request)
{
    struct answer answer;
    struct buffer text = buffer_init(1 << 20);
    ask(&pool->fixture.node, &answer, request);
    printf("%.*s\n", (int)answer.text.size, answer.text.data);
    struct show_out out = {&text, .coin = pool->fixture.pool.chain->coin, .aux_coin = "DOGE",
                           .aux_name = "Dogecoin"};
    assert_true(show_document(name, answer.root, &out));
    json_write_text_sized(texts, name, (const char *)text.data, text.size);
    buffer_clear(&text);
    answer_clear(&answer);
}

static void print_all(struct main_pool *pool)
{
    const struct script payout = maker_aux_script(0);
    char address[ADDRESS_SIZE_MAX], request[200];
    assert_true(address_encode(pool->fixture.pool.chain, &payout, address));
    snprintf(request, sizeof(request), "{\"command\":\"address\",\"address\":\"%s\"}", address);
    struct buffer line = buffer_init(1 << 20);
    struct json_writer out = json_writer_init(&line);
    json_begin_object(&out, nullptr);
    print_document(pool, &out, "status", "{\"command\":\"status\"}");
    print_document(pool, &out, "address", request);
    json_write_double(&out, "notified", view_payment_interval(pool->fixture.node.view, &payout));
    write_draws(pool, &out, "own", 0);
    if (pool->count > 1 && pool->count < ADDRESSES_MAX) // or one more device changes nothing
        write_draws(pool, &out, "joined", 1);
    json_end_object(&out);
    printf("%.*s\n", (int)line.size, line.data);
    buffer_clear(&line);
}

int main(int count, char **arguments)
{
    struct main_pool *pool = memory_new(1, sizeof(*pool));
    struct pool rules;
    assert_true(count == 4 && pool_built_in_find(arguments[1], &rules));
    double rate = strtod(arguments[2], nullptr);
    pool->count = strtoul(arguments[3], nullptr, 10);
    assert_in_range(pool->count, 1, ADDRESSES_MAX);
    // The larger half follows Zipf's law, down to the size of the device.
    pool->twins = (pool->count + 1) / 2;
    for (size_t i = 0; i < pool->count; i++)
        pool->sum += pool->rates[i] =
            rate * fmax((double)pool->twins / (double)(pool->count - i), 1);
    node_fixture_open_pool(&pool->fixture, &rules);
    pool->fixture.aux_work.bits = DOGECOIN_BITS;
    int64_t now_s = wall_seconds(net_loop_now(pool->fixture.node.loop).wall);
    if (pool->count > 1)
        grow_chain(pool, now_s);
    pool->fixture.clock_s = now_s;
    node_fixture_mint(&pool->fixture);
    pool->fixture.node.mining.work.mint->is_alone = pool->count == 1;
    run_device(pool);
    print_all(pool);
    node_fixture_close(&pool->fixture);
    free(pool);
    return 0;
}
