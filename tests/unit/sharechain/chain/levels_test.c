// Levels across the change to fast blocks, where the vectors do not reach: skeletons, history
// (protocol section 9) and saved mints.
#include <string.h>
#include "node/base/encoding/codec.h"
#include "node/mining/chain_port/state.h"
#include "sharechain/state.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

#define FAST_AFTER_S 33000 // from the pool's start to T: long enough to prune
#define WINDOW       6     // levels
#define MARGIN       160   // M of the pool
#define LINKS_MAX    2048

// The fixture's coin, with a T.
static void open_pair(struct pair *pair, uint32_t fast_after_s)
{
    static struct chain_params coin;
    struct pool pool;
    port_pool_version(&pool, 3);
    coin = *pool.chain;
    coin.fast_time = pool.genesis_time + fast_after_s;
    pool.chain = &coin;
    pair_open_with(pair, &pool, 1);
}

static const struct header_node *best_of(const struct port_node *node)
{
    return header_chain_best(sharechain_headers(node->chain));
}

static const struct header_node *extend(struct port_node *node, const struct header_node *last,
                                        int64_t count, int64_t time)
{
    for (int64_t i = 0; i < count; i++) {
        uint8_t header[HEADER_SIZE];
        maker_header(node->chain, last, (uint32_t)time, env_random_u64(&node->env), header);
        assert_int_equal(sharechain_add_header(node->chain, header), VERDICT_VALID);
        struct hash256 id = header_id(header);
        last = header_chain_find(sharechain_headers(node->chain), &id);
    }
    return last;
}

static void add_blocks(struct pair *pair, int64_t count)
{
    extend(&pair->a, best_of(&pair->a), count, pair->clock_s);
}

static void add_links(struct pair *pair, uint32_t links, uint32_t block_links)
{
    const struct port_growth growth = {
        .links = links, .grains = 1, .seconds = 30, .block_links = block_links, .scripts = 3};
    port_node_grow(&pair->a, &growth, &pair->clock_s);
    pair->sync.clock_s = pair->clock_s;
}

// Mines ten links a block until the best link has the tip U, which is returned.
static int64_t activate(struct pair *pair)
{
    while (best_of(&pair->a)->median_time < pair->pool.chain->fast_time)
        add_links(pair, 10, 10);
    return best_of(&pair->a)->height;
}

static struct link_view best_link(const struct port_node *node)
{
    struct link_view link = sharechain_tip(node->chain);
    return link;
}

static struct chain_tip hello_of(const struct port_node *node)
{
    struct chain_tip tip;
    node->table.tip(node->table.context, &tip);
    return tip;
}

// The formulas of the protocol, on the levels of the tips of all links.

static int64_t level_of(int64_t height, int64_t u)
{
    return height <= u ? height : (600 * u + 60 * (height - u) + 599) / 600;
}

static int64_t below(const int64_t *levels, int64_t link, int64_t by)
{
    int64_t wanted = levels[link] - by;
    while (link > 0 && levels[link] > wanted)
        link--;
    return link;
}

static int64_t base_of(const struct pool *pool, const int64_t *levels, int64_t link)
{
    int64_t epoch = below(levels, link - 2 * (int64_t)pool->horizon, 6);
    return below(levels, below(levels, epoch, WINDOW + 1), WINDOW + 1) - MARGIN;
}

static void note_levels(const struct port_node *node, int64_t u, int64_t levels[LINKS_MAX])
{
    assert_true(port_node_height(node) < LINKS_MAX);
    for (uint32_t i = sharechain_root_height(node->chain); i <= port_node_height(node); i++)
        levels[i] = level_of(best_at(node->chain, i)->tip->height, u);
}

static void assert_claim(const struct port_node *node, const int64_t *levels)
{
    struct chain_tip hello = hello_of(node);
    const struct link *old = best_at(node->chain, (uint32_t)below(levels, hello.height, WINDOW));
    struct u256 work = u256_subtract(&node->chain->best->work, &old->work);
    assert_int_equal(hello.level, levels[hello.height]);
    assert_memory_equal(&hello.work, &work, sizeof(work));
}

// U lies in turn within the recent work, the epoch and each window of the base, and below it.
UNIT_TEST(base_and_recent_work_count_levels_wherever_u_lies)
{
    static int64_t levels[LINKS_MAX];
    static const uint32_t steps[] = {33, 77, 61, 70, 249};
    struct pair pair;
    open_pair(&pair, FAST_AFTER_S);
    int64_t u = activate(&pair);
    port_node_tidy(&pair.a, pair.clock_s);
    for (size_t i = 0; i < sizeof(steps) / sizeof(steps[0]); i++) {
        struct port_node fresh;
        add_links(&pair, steps[i], 1);
        note_levels(&pair.a, u, levels);
        assert_claim(&pair.a, levels);
        port_node_open(&fresh, &pair.pool, 10 + i);
        pair_learn(&pair, &pair.a, &fresh);
        assert_int_equal(sharechain_root_height(fresh.chain),
                         base_of(&pair.pool, levels, port_node_height(&pair.a)));
        port_node_restart(&fresh);
        assert_claim(&fresh, levels);
        pair_assert_serves(&pair, &fresh); // a proof that begins at the base
        port_node_close(&fresh);
    }
    pair_close(&pair);
}

// Links are pruned 64 at a time.
UNIT_TEST(pruning_keeps_the_base_by_levels)
{
    static int64_t levels[LINKS_MAX];
    struct pair pair;
    open_pair(&pair, FAST_AFTER_S / 3);
    int64_t u = activate(&pair);
    add_links(&pair, 4 * MARGIN + 200, 1);
    note_levels(&pair.a, u, levels);
    port_node_tidy(&pair.a, pair.clock_s);
    int64_t kept = base_of(&pair.pool, levels, port_node_height(&pair.a) - 4 * MARGIN);
    assert_in_range(sharechain_root_height(pair.a.chain), kept - 63, kept);
    port_node_restart(&pair.a);
    assert_int_equal(pair.a.damage_reports, 0);
    assert_claim(&pair.a, levels);
    pair_close(&pair);
}

static struct mint *mint_of(struct pair *pair)
{
    const struct maker_spec spec = {.prev = best_of(&pair->a)->id, .now = {pair->clock_s * 1000}};
    struct mint *mint = maker_mint(pair->a.chain, &spec);
    assert_non_null(mint);
    return mint;
}

// Whether a proof can continue with a link on the best header whose target is doubled so often.
static bool skeleton_follows(struct pair *pair, unsigned doublings)
{
    const struct maker_spec spec = {.script = maker_script(1), .want = MAKER_LINK};
    const struct link *anchor = pair->a.chain->best;
    struct u256 target = link_target_of(anchor->child_bits);
    struct mint *mint = mint_of(pair);
    struct share share;
    struct skeleton skeleton;
    struct skeleton_walk walk;
    target = u256_shift_left(&target, doublings);
    mint->info.link_bits = target_compact(&target);
    maker_fill(mint, &spec, &share);
    struct buffer coinbase = buffer_init(SIZE_MAX);
    const struct entry entry = {.anchor = pair->a.chain->best, .prev = best_of(&pair->a)};
    assert_true(coinbase_rebuild(pair->a.chain, &entry, &share, &coinbase));
    skeleton_make(&share, coinbase.data, coinbase.size, &skeleton);
    buffer_clear(&coinbase);
    mint_release(mint);
    assert_true(sharechain_walk_from(pair->a.chain, &anchor->entry->id, &walk));
    return skeleton_walk_step(&walk, &skeleton, &header_pow_checked);
}

UNIT_TEST(skeletons_are_eased_by_levels)
{
    static const struct {
        int64_t above_u;
        unsigned doublings;
    } cases[] = {{6, 0}, {7, 0}, {50, 0}, {51, 1}, {60, 1}, {61, 2}};
    struct pair pair;
    open_pair(&pair, 1000);
    int64_t u = activate(&pair);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        add_blocks(&pair, u + cases[i].above_u - best_of(&pair.a)->height);
        for (unsigned doublings = 0; doublings < 4; doublings++)
            assert_int_equal(skeleton_follows(&pair, doublings), doublings == cases[i].doublings);
    }
    pair_close(&pair);
}

// The links first follow a branch that stays before T, then a longer one that has passed it.
UNIT_TEST(each_tip_has_the_level_of_its_own_branch)
{
    struct pair pair;
    open_pair(&pair, 3000);
    add_links(&pair, 12, 1);
    const struct header_node *fork = best_of(&pair.a);
    add_links(&pair, 20, 1);
    add_blocks(&pair, 6);
    add_links(&pair, 1, 0);
    assert_true(best_link(&pair.a).is_detached);
    assert_int_equal(best_link(&pair.a).tip_level.number, fork->height + 26);
    pair_learn(&pair, &pair.a, &pair.b);

    extend(&pair.a, fork, 36, pair.pool.chain->fast_time); // U is the sixth
    add_links(&pair, 1, 0);
    assert_false(best_link(&pair.a).is_detached);
    assert_int_equal(best_link(&pair.a).tip_level.number, fork->height + 9);
    add_links(&pair, 80, 1);
    port_node_give_daemon(&pair.b, &pair.a);
    pair_learn(&pair, &pair.a, &pair.b);
    port_node_restart(&pair.b);
    pair_assert_serves(&pair, &pair.b);
    pair_close(&pair);
}

UNIT_TEST(daemon_sets_c_until_it_is_144_levels_behind)
{
    struct pair pair;
    open_pair(&pair, 1000);
    int64_t u = activate(&pair);
    add_blocks(&pair, 15);
    chain_port_set_daemon_tip(pair.a.port, &best_of(&pair.a)->id);
    add_blocks(&pair, 5 + 1440);
    assert_int_equal(hello_of(&pair.a).level, u + 2);
    assert_int_equal(sharechain_coin_height(pair.a.chain), u + 15);
    add_blocks(&pair, 1);
    assert_int_equal(hello_of(&pair.a).level, u + 147);
    assert_int_equal(sharechain_coin_height(pair.a.chain), u + 1461);
    pair_close(&pair);
}

// Every link of this pool is a block.
UNIT_TEST(relayed_block_is_old_after_two_blocks_of_the_same_level)
{
    struct pair pair;
    open_pair(&pair, 1000);
    activate(&pair);
    add_links(&pair, 21, 1);
    const struct hash256 id = tip_of(&pair.a);
    add_blocks(&pair, 1);
    assert_int_equal(port_awaits_block(pair.a.port, &id, COIN_OWN), FOUND_YES);
    add_blocks(&pair, 1);
    assert_int_equal(port_awaits_block(pair.a.port, &id, COIN_OWN), FOUND_NO);
    pair_close(&pair);
}

UNIT_TEST(window_by_work_has_the_k_of_the_header_that_gives_its_bits)
{
    struct pair pair;
    open_pair(&pair, 1000);
    struct u256 slow = sharechain_window_wanted(pair.a.chain, best_of(&pair.a));
    add_blocks(&pair, 2016 - activate(&pair));
    struct u256 wanted = sharechain_window_wanted(pair.a.chain, best_of(&pair.a)->parent);
    assert_int_equal(u256_low_u64(&wanted), u256_low_u64(&slow));
    wanted = sharechain_window_wanted(pair.a.chain, best_of(&pair.a));
    assert_int_equal(u256_low_u64(&wanted), 10 * u256_low_u64(&slow));
    pair_close(&pair);
}

static bool is_always_full(const struct store *)
{
    return true;
}

UNIT_TEST(chain_is_dead_after_two_windows_of_levels)
{
    struct pair pair;
    open_pair(&pair, 1000);
    activate(&pair);
    pair_learn(&pair, &pair.a, &pair.b);
    add_links(&pair, 1200, 1); // 120 levels
    port_node_tidy(&pair.a, pair.clock_s);
    port_node_give_daemon(&pair.b, &pair.a);
    port_sync_begin(&pair.sync);
    const struct sharechain *other = nullptr;
    while (other == nullptr || sharechain_tip_height(other) <= sharechain_whole_from(other)) {
        assert_true(port_sync_step(&pair.sync));
        other = sharechain_other(pair.b.chain);
    }
    struct store_kind kind = *pair.b.store->kind;
    kind.is_nearly_full = is_always_full;
    pair.b.store->kind = &kind;
    for (uint32_t window = 61; window >= 60; window--) {
        pair.pool.window_blocks = window;
        (void)port_proof_fetched(pair.b.port->proofs, port_sync_now(&pair.sync));
        assert_int_equal(port_node_height(&pair.b) == 0, window == 60);
    }
    port_sync_end(&pair.sync);
    pair_close(&pair);
}

// Saves and restores a mint on the best header, and checks a share of it. Earlier releases lack the
// field of the pace.
static bool mint_survives(struct pair *pair, bool has_pace)
{
    const struct maker_spec spec = {.script = maker_script(1), .want = MAKER_LINK};
    struct mint *mint = mint_of(pair);
    struct made_share made;
    struct buffer saved = buffer_init(SIZE_MAX);
    struct codec codec = codec_writer(CODEC_NAMED, &saved);
    mint_save(mint, &codec);
    mint_release(mint);
    char *name = memmem(saved.data, saved.size, "pace.", 5);
    assert_non_null(name);
    if (!has_pace)
        name[0] = '-';
    codec = codec_reader(CODEC_NAMED, saved.data, saved.size);
    mint = sharechain_mint_restore(pair->a.chain, &codec);
    buffer_clear(&saved);
    if (mint == nullptr)
        return false;
    assert_true(maker_share_of(mint, &spec, &made));
    assert_int_equal(maker_add(pair->a.chain, &made, 5), VERDICT_VALID);
    made_share_clear(&made);
    mint_release(mint);
    return true;
}

UNIT_TEST(restored_mint_has_the_coinbase_that_its_prev_requires)
{
    struct pair pair;
    open_pair(&pair, 1000);
    assert_true(mint_survives(&pair, false));
    activate(&pair);
    assert_true(mint_survives(&pair, true));
    assert_false(mint_survives(&pair, false));
    add_blocks(&pair, 51); // detached
    assert_false(mint_survives(&pair, false));
    assert_true(mint_survives(&pair, true));
    pair_close(&pair);
}

static size_t *draws(void)
{
    static size_t count;
    return &count;
}

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
typeof(payout_plan_new) __real_payout_plan_new, __wrap_payout_plan_new;

struct payout_plan *__wrap_payout_plan_new(const struct payout_spec *spec,
                                           const struct payout_weight *weights, size_t count)
{
    ++*draws();
    return __real_payout_plan_new(spec, weights, count);
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

UNIT_TEST(restart_draws_once_for_each_level)
{
    struct pair pair;
    open_pair(&pair, 3000);
    activate(&pair);
    *draws() = 0;
    port_node_restart(&pair.a);
    size_t slow = *draws();
    add_links(&pair, 80, 1);
    *draws() = 0;
    port_node_restart(&pair.a);
    assert_int_equal(*draws(), slow + 8);
    assert_int_equal(pair.a.damage_reports, 0);
    *draws() = 0;
    pair_learn(&pair, &pair.a, &pair.b);
    assert_true(*draws() >= slow + 80); // shares of peers are all checked
    pair_close(&pair);
}

UNIT_TEST(grain_that_is_two_hours_late_needs_no_new_draw)
{
    struct pair pair;
    open_pair(&pair, 3000);
    activate(&pair);
    struct made_share late = pair_make(&pair, &pair.a, MAKER_GRAIN);
    add_links(&pair, 120, 1);
    *draws() = 0;
    assert_int_equal(maker_add(pair.a.chain, &late, 1), VERDICT_VALID);
    assert_int_equal(*draws(), 0);
    made_share_clear(&late);
    pair_close(&pair);
}
