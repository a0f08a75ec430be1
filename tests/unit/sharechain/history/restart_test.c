// A node that is killed again and again between any two puts, prunes, and sometimes loses its disk
// must agree with a node that keeps running and keeps everything. A seed determines races, late
// grains and small windows: `sharechain_history_restart_test FIRST COUNT` tries others.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/pow/sha256.h"
#include "tests/support/raw_store.h"
#include "tests/support/seeded.h"
#include "tests/support/unit.h"
#include "tests/unit/node/mining/chain_port/fixture.h"
#include "tests/unit/sharechain/killed_store.h"

#define MADE_MAX    1500 // shares kept for later
#define CHECKED_MAX 300  // number of them that are compared
#define ROUNDS      800
#define SOURCE      5
#define LOST_MAX    200 // puts

struct made {
    struct made_share share;
    uint32_t due[2]; // round in which each node receives it
};

struct two_nodes {
    struct seeded random;
    struct pool pool;
    struct port_node nodes[2]; // the complete node, and the one that is killed
    struct made *made;         // ring buffer
    size_t made_count;
    uint32_t round;
    int64_t clock_s;
    bool can_lose_disk;
    bool has_begun_anew; // the second node has started from a proof: shares too old for a link may
                         // be missing
};

static uint64_t below(struct two_nodes *pair, uint64_t bound)
{
    return seeded_below(&pair->random, bound);
}

// Odd seeds have version 1, which prunes by work and keeps all skeletons.
static void pair_pool(struct two_nodes *pair, uint64_t seed)
{
    static const uint32_t windows[] = {1000, 20000, 100000, 400000, 1500000};
    struct pool_error error;
    port_pool(&pair->pool);
    pair->pool.window_multiple = windows[below(pair, 5)];
    pair->pool.horizon = (uint16_t)(5 + below(pair, 60));
    pair->pool.window_blocks = below(pair, 2) == 0 ? 1008 : (uint32_t)(8 + below(pair, 20));
    if (seed % 2 == 1)
        pair->pool.version = 1;
    else
        port_pool_shorten(&pair->pool);
    assert_true(pool_finish(&pair->pool, &error));
}

static void pair_open(struct two_nodes *pair, uint64_t seed, const struct test_folder *folder)
{
    memset(pair, 0, sizeof(*pair));
    pair->random.state = seed * 1000003;
    pair->can_lose_disk = folder == nullptr;
    pair->made = calloc(MADE_MAX, sizeof(*pair->made));
    assert_non_null(pair->made);
    pair_pool(pair, seed);
    pair->clock_s = pair->pool.genesis_time + 100;
    for (size_t i = 0; i < 2; i++)
        port_node_open(&pair->nodes[i], &pair->pool, 2 * seed + i);
    struct port_node *node = &pair->nodes[1];
    struct store *first = node->store;
    node->store = killed_store_new(folder);
    port_node_restart(node);
    store_close(first);
}

static void pair_close(struct two_nodes *pair)
{
    for (size_t i = 0; i < MADE_MAX; i++)
        made_share_clear(&pair->made[i].share);
    free(pair->made);
    for (size_t i = 0; i < 2; i++)
        port_node_close(&pair->nodes[i]);
}

static struct made *made_at(struct two_nodes *pair, size_t back)
{
    return &pair->made[(pair->made_count - 1 - back) % MADE_MAX];
}

static size_t made_here(const struct two_nodes *pair)
{
    return pair->made_count < MADE_MAX ? pair->made_count : MADE_MAX;
}

static void give(struct two_nodes *pair, size_t i, const struct made *made)
{
    maker_add(pair->nodes[i].chain, &made->share, SOURCE);
}

// Shares due in this round or, after a restart, in recent ones.
static void give_due(struct two_nodes *pair, size_t i, bool is_restarted)
{
    for (size_t back = made_here(pair); back-- > 0;) {
        const struct made *made = made_at(pair, back);
        bool is_late = is_restarted && made->due[i] < pair->round;
        if (made->due[i] == pair->round || is_late)
            give(pair, i, made);
    }
}

static void mine_block(struct two_nodes *pair)
{
    uint8_t header[HEADER_SIZE];
    struct sharechain *chain = pair->nodes[0].chain;
    const struct header_node *prev = header_chain_best(sharechain_headers(chain));
    if (below(pair, 8) == 0 && prev->parent != nullptr)
        prev = prev->parent;
    maker_header(chain, prev, (uint32_t)pair->clock_s, seeded_u64(&pair->random), header);
    for (size_t i = 0; i < 2; i++)
        assert_int_equal(sharechain_add_header(pair->nodes[i].chain, header), VERDICT_VALID);
}

// Most shares reach both nodes at once, some reach one of them later, and some grains reach both
// late.
static void mine_share(struct two_nodes *pair, enum maker_want want)
{
    size_t miner = below(pair, 2);
    struct sharechain *chain = pair->nodes[miner].chain;
    struct made made = {.due = {pair->round, pair->round}};
    struct maker_spec spec = {
        .prev = header_chain_best(sharechain_headers(chain))->id,
        .now = {pair->clock_s * 1000},
        .script = maker_script((uint32_t)below(pair, 9)),
        .want = want,
        .salt = seeded_u64(&pair->random),
    };
    if (!maker_share(chain, &spec, &made.share))
        return; // at the easiest target every grain is a link
    if (below(pair, 4) == 0)
        made.due[1 - miner] += (uint32_t)below(pair, 6);
    if (want == MAKER_GRAIN && below(pair, 6) == 0) {
        made.due[0] += (uint32_t)below(pair, 2u * pair->pool.horizon);
        made.due[1] = made.due[0];
    }
    struct made *place = &pair->made[pair->made_count % MADE_MAX];
    made_share_clear(&place->share);
    *place = made;
    pair->made_count++;
}

// Record numbers are reused: leftovers of an old record would be assigned to another share.
static bool has_share(void *context, const void *key, size_t key_size, const void *, size_t)
{
    struct buffer none = buffer_init(SHARE_SIZE_MAX + 32);
    assert_true(raw_get(context, STORE_SHARES, key, key_size, &none));
    buffer_clear(&none);
    return true;
}

static void kill_and_restart(struct two_nodes *pair)
{
    struct port_node *node = &pair->nodes[1];
    killed_store_kill(node->store, (size_t)below(pair, LOST_MAX));
    port_node_restart(node);
    struct sharechain_counts counts = sharechain_counts(node->chain);
    assert_int_equal(counts.waiting, 0); // all valid shares were restored
    raw_each(node->store, STORE_BODIES, nullptr, 0, has_share, node->store);
    raw_each(node->store, STORE_SKELETONS, nullptr, 0, has_share, node->store);
    // Shares that did not reach the disk arrive from peers again.
    port_node_give_headers(node, &pair->nodes[0]);
    give_due(pair, 1, true);
}

static void begin_anew(struct two_nodes *pair)
{
    struct port_node *node = &pair->nodes[1];
    struct store *lost = node->store;
    struct port_sync sync = {
        .from = &pair->nodes[0], .to = node, .source = SOURCE, .clock_s = pair->clock_s};
    node->store = killed_store_new(nullptr);
    port_node_restart(node);
    store_close(lost);
    port_node_give_headers(node, &pair->nodes[0]);
    port_sync_run(&sync);
    give_due(pair, 1, true);
    pair->has_begun_anew = true;
}

static struct hash256 next_body(struct two_nodes *pair, size_t i)
{
    struct sharechain *chain = pair->nodes[i].chain;
    struct maker_spec spec = {
        .prev = header_chain_best(sharechain_headers(pair->nodes[0].chain))->id,
        .now = {pair->clock_s * 1000},
    };
    struct mint *mint = maker_mint(chain, &spec);
    assert_non_null(mint);
    struct hash256 root = mint->info.body_root;
    mint_release(mint);
    return root;
}

// The best chain as peers receive it, from link `first` on.
static struct hash256 skeletons_hash(struct sharechain *chain, uint32_t first)
{
    struct link_view tip = sharechain_tip(chain);
    struct buffer skeletons = buffer_init((size_t)(tip.height + 1) * (2 + SKELETON_SIZE_MAX));
    assert_int_equal(sharechain_skeletons_from(chain, first, tip.height, &skeletons), FOUND_YES);
    assert_int_equal(skeletons_count(&skeletons), tip.height + 1 - first);
    struct hash256 hash = sha256_once(skeletons.data, skeletons.size);
    buffer_clear(&skeletons);
    return hash;
}

static bool is_past(struct two_nodes *pair, const struct made_share *made)
{
    struct share share;
    struct link_view tip = sharechain_tip(pair->nodes[0].chain);
    assert_true(
        share_decode(sharechain_pool(pair->nodes[0].chain), made->bytes, made->size, &share));
    return share.info.link_height + pair->pool.horizon <= tip.height;
}

static void compare(struct two_nodes *pair)
{
    struct port_node *a = &pair->nodes[0];
    struct port_node *b = &pair->nodes[1];
    for (size_t back = 0; back < made_here(pair) && back < CHECKED_MAX; back++) {
        const struct made_share *share = &made_at(pair, back)->share;
        if (pair->has_begun_anew && is_past(pair, share))
            continue;
        assert_int_equal(sharechain_share_verdict(a->chain, &share->id, share->bytes, share->size),
                         sharechain_share_verdict(b->chain, &share->id, share->bytes, share->size));
        assert_int_equal(sharechain_link_verdict(a->chain, &share->id, nullptr),
                         sharechain_link_verdict(b->chain, &share->id, nullptr));
    }
    port_assert_equal(a, b);
    struct hash256 bodies[2] = {next_body(pair, 0), next_body(pair, 1)};
    assert_memory_equal(&bodies[0], &bodies[1], sizeof(bodies[0]));
}

// Twelve fast links make links harder than grains. After that they arrive at the pool's rate,
// because their work would otherwise grow without limit.
static void clock_move(struct two_nodes *pair)
{
    struct link_view tip = sharechain_tip(pair->nodes[0].chain);
    int64_t due_s = pair->pool.genesis_time + 100 + (int64_t)below(pair, 25);
    if (tip.height > 12)
        due_s += (int64_t)(tip.height - 12) * pair->pool.link_spacing;
    pair->clock_s = due_s > pair->clock_s ? due_s : pair->clock_s + 1;
}

static void mine_round(struct two_nodes *pair)
{
    clock_move(pair);
    if (below(pair, 8) == 0)
        mine_block(pair);
    for (size_t count = below(pair, 4); count > 0; count--)
        mine_share(pair, MAKER_GRAIN);
    for (size_t count = 1 + (below(pair, 5) == 0 ? 1 : 0); count > 0; count--)
        mine_share(pair, MAKER_LINK);
    for (size_t i = 0; i < 2; i++)
        give_due(pair, i, false);
}

static void play_round(struct two_nodes *pair)
{
    mine_round(pair);
    while (below(pair, 2) == 0 && sharechain_prune(pair->nodes[1].chain, 40) > 0)
        continue;
    if (below(pair, 25) == 0)
        kill_and_restart(pair);
    if (pair->can_lose_disk && below(pair, 80) == 0)
        begin_anew(pair);
    pair->round++;
}

static void play(uint64_t seed, const struct test_folder *folder)
{
    struct two_nodes pair;
    pair_open(&pair, seed, folder);
    // From version 3 on, pruning needs a long chain. The kills begin with it.
    while (pair.pool.version >= 3 && sharechain_prune(pair.nodes[1].chain, 1) == 0) {
        assert_true(pair.round < 2 * PORT_KEPT_LINKS);
        mine_round(&pair);
        pair.round++;
    }
    // The end follows a comparison, so that no link is under way.
    const uint32_t end = pair.pool.version >= 3 ? (pair.round + ROUNDS / 2) / 20 * 20 : ROUNDS;
    while (pair.round < end) {
        play_round(&pair);
        if (pair.round % 20 != 0)
            continue;
        // Only late grains are delayed.
        for (size_t i = 0; i < 6; i++) {
            for (size_t j = 0; j < 2; j++)
                give_due(&pair, j, false);
            pair.round++;
        }
        compare(&pair);
    }
    const uint32_t root = sharechain_root_height(pair.nodes[1].chain);
    struct hash256 skeletons[2];
    for (size_t i = 0; i < 2; i++)
        skeletons[i] = skeletons_hash(pair.nodes[i].chain, pair.pool.version < 3 ? 1 : root + 1);
    assert_memory_equal(&skeletons[0], &skeletons[1], sizeof(skeletons[0]));
    pair_close(&pair);
}

UNIT_TEST(killed_node_agrees_with_one_that_never_ended)
{
    for (uint64_t seed = 1; seed <= 3; seed++)
        play(seed, nullptr);
}

UNIT_TEST(killed_node_with_a_disk_agrees_too)
{
    for (uint64_t seed = 4; seed <= 5; seed++) {
        struct test_folder folder = test_folder_new();
        play(seed, &folder);
        test_folder_remove(&folder);
    }
}

int main(int argc, char **argv)
{
    if (argc < 3)
        return unit_run("tests", nullptr);
    uint64_t first = strtoull(argv[1], nullptr, 10);
    for (uint64_t seed = first; seed < first + strtoull(argv[2], nullptr, 10); seed++) {
        printf("seed %llu\n", (unsigned long long)seed);
        fflush(stdout);
        play(seed, nullptr);
    }
    return 0;
}
