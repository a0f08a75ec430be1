// When another chain replaces the own one, and what a kill leaves of both.
#include "node/mining/chain_port/state.h"
#include "sharechain/state.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"
#include "tests/unit/sharechain/killed_store.h"

// Both nodes mine on their own until they have pruned all that they had in common. They see the
// same blocks only up to there; a has more of them, and more work.
static void part(struct pair *pair)
{
    pair_learn(pair, &pair->a, &pair->b);
    int64_t parted = pair->clock_s;
    pair_grow_far(pair, &pair->b);
    chain_port_set_daemon_tip(pair->b.port,
                              &header_chain_best(sharechain_headers(pair->b.chain))->id);
    pair->clock_s = parted;
    pair_grow_far(pair, &pair->a);
    pair_grow(pair, &pair->a, 44);
}

// The ends of the own chain.
struct kept {
    struct hash256 tip;
    uint32_t root;
};

static struct kept kept_of(const struct port_node *node)
{
    return (struct kept){tip_of(node), sharechain_root_height(node->chain)};
}

static void assert_kept(const struct pair *pair, struct port_node *node, const struct kept *kept)
{
    assert_tip(node, &kept->tip);
    assert_int_equal(sharechain_root_height(node->chain), kept->root);
    pair_assert_serves(pair, node);
}

EACH_VERSION_TEST(fork_below_the_root_replaces_the_chain_if_the_daemon_agrees)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    part(&pair);
    struct kept kept = kept_of(&pair.b);
    uint32_t links = port_node_height(&pair.b) - kept.root;
    assert_true(port_sync_run(&pair.sync));
    assert_int_equal(pair.sync.faults, 0);
    assert_int_equal(stats_of(&pair.b).deep_forks_refused, 1);
    assert_int_equal(stats_of(&pair.b).replacements, 0);
    assert_tip(&pair.b, &kept.tip);
    pair.clock_s += 60;
    port_node_give_daemon(&pair.b, &pair.a);
    pair_learn(&pair, &pair.a, &pair.b);
    assert_int_equal(stats_of(&pair.b).replacements, 1);
    assert_int_equal(stats_of(&pair.b).links_left, links);
    assert_false(sharechain_has_share(pair.b.chain, &kept.tip));
    port_node_restart(&pair.b);
    port_assert_equal(&pair.a, &pair.b);
    port_assert_clean(&pair.b, pair.clock_s);
    pair_assert_serves(&pair, &pair.b);
    pair_close(&pair);
}

// Stops when the other chain lacks only a's last link.
static void fetch_all_but_the_last_link(struct pair *pair)
{
    pair->sync.links_max = 1;
    assert_true(port_sync_run(&pair->sync));
    const struct sharechain *other = sharechain_other(pair->b.chain);
    pair->sync.links_max = port_node_height(&pair->a) - 1 - sharechain_tip_height(other);
    assert_true(port_sync_run(&pair->sync));
    assert_int_equal(sharechain_tip_height(other), port_node_height(&pair->a) - 1);
    pair->sync.links_max = 0;
}

TWO_VERSIONS_TEST(nothing_is_deleted_before_the_last_link_is_valid, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 2);
    part(&pair);
    struct kept kept = kept_of(&pair.b);
    port_node_give_daemon(&pair.b, &pair.a);
    fetch_all_but_the_last_link(&pair);
    port_node_tidy(&pair.b, pair.clock_s);
    assert_tip(&pair.b, &kept.tip);
    port_node_restart(&pair.b);
    port_node_tidy(&pair.b, pair.clock_s);
    port_assert_clean(&pair.b, pair.clock_s + PAIR_KEPT_S);
    assert_kept(&pair, &pair.b, &kept);
    pair_close(&pair);
}

VERSION_TEST(last_link_must_not_be_ahead_of_the_clock, 3)
{
    struct pair pair;
    pair_open(&pair, state, 3);
    part(&pair);
    port_node_give_daemon(&pair.b, &pair.a);
    pair.sync.clock_s = pair.clock_s - 75;
    port_sync_begin(&pair.sync);
    while (pair.b.replaced_at == 0)
        assert_true(port_sync_step(&pair.sync));
    assert_in_range(wall_seconds(port_sync_now(&pair.sync).wall), pair.clock_s - 60,
                    pair.clock_s - 58);
    port_sync_end(&pair.sync);
    assert_int_equal(pair.sync.faults, 0);
    port_assert_equal(&pair.a, &pair.b);
    pair_close(&pair);
}

TWO_VERSIONS_TEST(own_chain_that_gains_more_work_during_the_fetch_stays, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 4);
    part(&pair);
    port_node_give_daemon(&pair.b, &pair.a);
    port_sync_begin(&pair.sync);
    while (sharechain_other(pair.b.chain) == nullptr)
        assert_true(port_sync_step(&pair.sync));
    struct link_view last = sharechain_tip(pair.b.chain);
    struct port_growth fast = {.links = 14, .seconds = 1, .scripts = 3};
    port_node_grow(&pair.b, &fast, &(int64_t){last.time});
    struct hash256 tip = tip_of(&pair.b);
    while (port_sync_step(&pair.sync)) {
    }
    port_sync_end(&pair.sync);
    assert_tip(&pair.b, &tip);
    assert_int_equal(sharechain_tip_height(sharechain_other(pair.b.chain)),
                     port_node_height(&pair.a));
    assert_int_equal(stats_of(&pair.b).deep_forks_refused, 0);
    sharechain_forget_source(pair.b.chain, SHARECHAIN_OWN); // the bodies of its own grains
    port_assert_clean(&pair.b, pair.clock_s + 700);
    pair_close(&pair);
}

VERSION_TEST(chain_is_not_replaced_while_another_process_reads_the_store, 3)
{
    struct pair pair;
    pair_open(&pair, state, 5);
    pair_grow_far(&pair, &pair.a);
    sharechain_keep_root(pair.b.chain, true);
    port_sync_begin(&pair.sync);
    for (size_t i = 0; i < 400; i++)
        assert_true(port_sync_step(&pair.sync));
    assert_int_equal(sharechain_tip_height(sharechain_other(pair.b.chain)),
                     port_node_height(&pair.a));
    assert_int_equal(port_node_height(&pair.b), 0);
    sharechain_keep_root(pair.b.chain, false);
    while (port_sync_step(&pair.sync)) {
    }
    port_sync_end(&pair.sync);
    port_assert_equal(&pair.a, &pair.b);
    pair_close(&pair);
}

struct watched_store {
    struct store_kind kind; // must be first
    uint64_t flushed;       // sequence number
};

static uint64_t note_flush(struct store *store)
{
    struct watched_store *watched = (struct watched_store *)(uintptr_t)store->kind;
    watched->flushed = store_durable(store);
    return watched->flushed;
}

VERSION_TEST(replacement_is_flushed_at_once, 3)
{
    struct pair pair;
    pair_open(&pair, state, 8);
    pair_grow_far(&pair, &pair.a);
    struct watched_store watched = {.kind = *pair.b.store->kind};
    watched.kind.flush = note_flush;
    pair.b.store->kind = &watched.kind;
    pair_learn(&pair, &pair.a, &pair.b);
    assert_true(pair.b.replaced_at > 0 && watched.flushed >= pair.b.replaced_at);
    pair_close(&pair);
}

static void fetch_some(struct pair *pair, uint32_t links)
{
    pair->sync.links_max = links;
    assert_true(port_sync_run(&pair->sync));
}

// A live upgrade: the successor loads the store, and later what b has added to it.
VERSION_TEST(successor_continues_the_other_chain, 3)
{
    struct pair pair;
    pair_open(&pair, state, 9);
    pair_grow_far(&pair, &pair.a);
    for (uint32_t generation = 1; generation <= 2; generation++) {
        struct port_node successor;
        fetch_some(&pair, 100);
        port_node_open(&successor, &pair.pool, 51);
        store_close(successor.store);
        successor.store = pair.b.store;
        port_node_restart(&successor);
        if (generation == 2)
            port_assert_clean(&pair.b, pair.clock_s + PAIR_KEPT_S);
        fetch_some(&pair, 100);
        assert_true(sharechain_load_newer(successor.chain));
        // Only the records of a discarded chain may be removed.
        assert_int_equal(tidy_has_records(&successor.chain->home->tidy), generation == 2);
        const struct sharechain *other = sharechain_other(successor.chain);
        assert_int_equal(chain_generation(other), generation);
        assert_int_equal(sharechain_tip_height(other),
                         sharechain_tip_height(sharechain_other(pair.b.chain)));
        if (generation == 2) {
            pair_learn(&pair, &pair.a, &successor);
            assert_int_equal(chain_generation(successor.chain), generation);
            port_assert_clean(&successor, pair.clock_s);
            pair_assert_serves(&pair, &successor);
        }
        successor.store = store_memory_new(); // the other one has two users
        port_node_close(&successor);
    }
    pair_close(&pair);
}

static bool is_always_full(const struct store *)
{
    return true;
}

static void fill_disk(struct port_node *node, struct store_kind *kind)
{
    *kind = *node->store->kind;
    kind->is_nearly_full = is_always_full;
    node->store->kind = kind;
}

// b has 150 links, and a has pruned them. A window ends after a few blocks in all versions.
static void open_with_dead_chain(struct pair *pair, void **state, uint64_t seed)
{
    struct pool pool;
    struct pool_error error;
    port_pool_version(&pool, *(const uint8_t *)*state);
    pool.window_blocks = 6;
    assert_true(pool_finish(&pool, &error));
    pair_open_with(pair, &pool, seed);
    pair_grow(pair, &pair->a, 138);
    pair_learn(pair, &pair->a, &pair->b);
    pair_grow(pair, &pair->a, 1250);
    port_node_tidy(&pair->a, pair->clock_s);
}

TWO_VERSIONS_TEST(dead_chain_makes_room_on_a_full_disk, 1, 3)
{
    struct pair pair;
    struct store_kind kind;
    open_with_dead_chain(&pair, state, 10);
    port_node_give_daemon(&pair.b, &pair.a);
    fetch_some(&pair, history_margin(&pair.pool) + 20);
    port_node_tidy(&pair.b, pair.clock_s);
    assert_int_equal(port_node_height(&pair.b), 150);
    fill_disk(&pair.b, &kind);
    sharechain_keep_root(pair.b.chain, true);
    fetch_some(&pair, 5);
    assert_int_equal(port_node_height(&pair.b), 150);
    sharechain_keep_root(pair.b.chain, false);
    pair.b.is_pruned_by_test = true;
    port_sync_begin(&pair.sync);
    while (port_node_height(&pair.b) > 0)
        assert_true(port_sync_step(&pair.sync));
    port_sync_end(&pair.sync);
    pair.b.is_pruned_by_test = false;
    assert_false(sharechain_is_in_the_way(pair.b.chain));
    assert_true(sharechain_frees_room(pair.b.chain));
    if (pair.pool.version < 3)
        port_node_restart(&pair.b); // before any record is removed
    port_node_tidy(&pair.b, pair.clock_s);
    assert_false(sharechain_frees_room(pair.b.chain));
    struct sharechain_counts counts = sharechain_counts(sharechain_other(pair.b.chain));
    assert_int_equal(port_node_entries(&pair.b, STORE_SHARES), counts.shares - 1);
    port_node_restart(&pair.b);
    pair_learn(&pair, &pair.a, &pair.b);
    assert_int_equal(chain_generation(pair.b.chain), 1);
    assert_int_equal(pair.b.damage_reports, 0);
    port_node_restart(&pair.b);
    port_assert_clean(&pair.b, pair.clock_s);
    pair_assert_serves(&pair, &pair.b);
    pair_close(&pair);
}

// Headers from a peer prove nothing about the age of the own chain: they can be cheap.
VERSION_TEST(chain_is_not_dead_unless_the_daemon_has_the_newer_blocks, 3)
{
    struct pair pair;
    struct store_kind kind;
    open_with_dead_chain(&pair, state, 11);
    port_node_give_daemon(&pair.b, &pair.b);
    fill_disk(&pair.b, &kind);
    fetch_some(&pair, history_margin(&pair.pool) + 100);
    assert_int_equal(port_node_height(&pair.b), 150);

    // With the daemon, the proven chain must still be two windows ahead and have more work.
    port_sync_begin(&pair.sync);
    while (pair.b.port->proofs == nullptr || !pair.b.port->proofs->is_beside)
        assert_true(port_sync_step(&pair.sync));
    struct chain_proof *proof = pair.b.port->proofs, light = *proof;
    const struct now now = port_sync_now(&pair.sync);
    port_node_give_daemon(&pair.b, &pair.a);
    light.walk.work = u256_from_u64(0);
    light.trail.count = 0;
    light.is_from_own = light.is_from_other = false;
    (void)port_proof_fetched(&light, now);
    pair.pool.window_blocks = 1000;
    (void)port_proof_fetched(proof, now);
    pair.pool.window_blocks = 6;
    assert_int_equal(port_node_height(&pair.b), 150);
    (void)port_proof_fetched(proof, now);
    assert_int_equal(port_node_height(&pair.b), 0);
    assert_false(pair.b.table.is_ready(pair.b.port, 0));
    port_sync_end(&pair.sync);
    pair_close(&pair);
}

VERSION_TEST(live_chain_stays_on_a_full_disk, 3)
{
    struct pair pair;
    struct store_kind kind;
    pair_open(&pair, state, 12);
    part(&pair);
    struct kept kept = kept_of(&pair.b);
    port_node_give_daemon(&pair.b, &pair.a);
    fill_disk(&pair.b, &kind);
    fetch_all_but_the_last_link(&pair);
    assert_false(sharechain_is_in_the_way(pair.b.chain));
    assert_kept(&pair, &pair.b, &kept);
    pair_close(&pair);
}

// Sequence numbers of the store.
struct course {
    uint64_t begun, replaced, ended;
};

// A node with b's chain, on a store whose last puts can be lost, changes to a's chain and tidies.
static struct course replace_at(struct pair *pair, struct port_node *node)
{
    struct course course;
    port_node_open(node, &pair->pool, 50);
    struct store *first = node->store;
    node->store = killed_store_new(nullptr);
    port_node_restart(node);
    store_close(first);
    pair_learn(pair, &pair->b, node);
    port_node_give_daemon(node, &pair->a);
    course.begun = sharechain_sequence(node->chain);
    pair_learn(pair, &pair->a, node);
    port_node_tidy(node, pair->clock_s);
    course.replaced = node->replaced_at - 1; // the last put removes the other chain's own record
    course.ended = sharechain_sequence(node->chain);
    assert_in_range(course.replaced, course.begun + 1000, course.ended - 100);
    return course;
}

// Kill point 0 to 3 is during the fetch, 4 just before the replacement, 5 just after it, and later
// ones while the former chain is removed.
#define KILL_POINTS 9

static uint64_t last_put_at(const struct course *course, uint64_t point)
{
    if (point < 5)
        return course->begun + (course->replaced - 1 - course->begun) * (point + 1) / 5;
    return course->replaced + (course->ended - course->replaced) * (point - 5) / 4;
}

TWO_VERSIONS_TEST(kill_at_any_point_leaves_one_whole_chain, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 6);
    pair_grow(&pair, &pair.a, 150);
    pair_learn(&pair, &pair.a, &pair.b);
    pair_grow_far(&pair, &pair.a);
    for (uint64_t point = 0; point < KILL_POINTS; point++) {
        struct port_node node;
        struct course course = replace_at(&pair, &node);
        killed_store_kill(node.store, (size_t)(course.ended - last_put_at(&course, point)));
        port_node_restart(&node);
        port_assert_equal(point < 5 ? &pair.b : &pair.a, &node);
        if (point < 5) {
            // In versions 1 and 2, the first puts are those of the proof.
            assert_true(point < 3 || sharechain_other(node.chain) != nullptr);
            port_node_give_daemon(&node, &pair.a);
            pair_learn(&pair, &pair.a, &node);
        }
        assert_int_equal(node.chain->home->generation_last, 1);
        assert_int_equal(node.damage_reports, 0);
        port_assert_clean(&node, pair.clock_s);
        if (point % 3 == 2)
            pair_assert_serves(&pair, &node);
        port_node_close(&node);
    }
    pair_close(&pair);
}

// The other chain is discarded, and the node is killed while it removes the records.
TWO_VERSIONS_TEST(kill_during_the_removal_of_another_chain_leaves_nothing_of_it, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 7);
    pair_grow_far(&pair, &pair.a);
    struct store *first = pair.b.store;
    pair.b.store = killed_store_new(nullptr);
    port_node_restart(&pair.b);
    store_close(first);
    for (uint64_t eighths_lost = 1; eighths_lost < 8; eighths_lost += 2) {
        pair.sync.links_max = 250;
        assert_true(port_sync_run(&pair.sync));
        chain_port_tick(pair.b.port, port_now(pair.clock_s + PAIR_KEPT_S));
        uint64_t before = sharechain_sequence(pair.b.chain);
        port_assert_clean(&pair.b, pair.clock_s + PAIR_KEPT_S);
        uint64_t puts = sharechain_sequence(pair.b.chain) - before;
        killed_store_kill(pair.b.store, (size_t)(puts * eighths_lost / 8));
        assert_true(port_node_entries(&pair.b, STORE_OLD_LINKS) > 0);
        port_node_restart(&pair.b);
        assert_int_equal(port_node_height(&pair.b), 0);
        port_assert_clean(&pair.b, pair.clock_s);
    }
    pair_learn(&pair, &pair.a, &pair.b);
    pair_close(&pair);
}
