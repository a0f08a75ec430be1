// Standings, kept link by link through reorganisations, restarts and pruning, are those of the
// whole chain computed anew.
#include "node/books/standings/standings.h"
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/books/standings/state.h"
#include "tests/support/hanging_store.h"
#include "tests/support/raw_store.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"
#include "tests/unit/node/mining/chain_port/fixture.h"
#include "tests/unit/node/books/standings/naive.h"

#define SPACING 30 // of the pool

struct follower {
    struct port_node port;
    struct standings *standings;
    unsigned reorganisations;
};

struct two_followers {
    struct pool pool;
    struct follower a, b;
    int64_t clock_s;
};

static void follow(struct standings *standings)
{
    while (standings_follow(standings, false)) {
    }
}

// Piece 1 of a slot; nullptr removes it.
static void spoil_slot(const struct follower *follower, uint8_t slot, const char *text)
{
    char key[] = "standings/?\0\0\0\1";
    key[10] = (char)slot;
    if (text == nullptr)
        store_remove(follower->port.store, STORE_META, key, 15);
    else
        store_put(follower->port.store, STORE_META, key, 15, text, strlen(text));
}

static void follower_start(struct follower *follower)
{
    follower->standings =
        standings_new(&follower->port.env, follower->port.chain, follower->port.store);
    assert_non_null(follower->standings);
    follow(follower->standings);
}

static void follower_restart(struct follower *follower)
{
    standings_free(follower->standings);
    port_node_restart(&follower->port);
    follower_start(follower);
}

// Makes links harder than the easiest, so that there are grains which are none.
static void harden(struct two_followers *pair)
{
    struct port_growth fast = {.links = 12, .seconds = 1, .block_links = 6, .scripts = 3};
    port_node_grow(&pair->a.port, &fast, &pair->clock_s);
    follow(pair->a.standings);
}

static void pair_open_with(struct two_followers *pair, const struct pool *pool, uint64_t seed)
{
    memset(pair, 0, sizeof(*pair));
    pair->pool = *pool;
    port_node_open(&pair->a.port, &pair->pool, seed);
    port_node_open(&pair->b.port, &pair->pool, seed + 1000);
    pair->clock_s = pair->pool.genesis_time + 100;
    follower_start(&pair->a);
    follower_start(&pair->b);
    harden(pair);
}

static void pair_open(struct two_followers *pair, uint64_t seed)
{
    struct pool pool;
    port_pool(&pool);
    port_pool_shorten(&pool);
    pair_open_with(pair, &pool, seed);
}

static void pair_close(struct two_followers *pair)
{
    struct follower *followers[2] = {&pair->a, &pair->b};
    for (size_t i = 0; i < 2; i++) {
        standings_free(followers[i]->standings);
        port_node_close(&followers[i]->port);
    }
}

static bool learn(struct two_followers *pair, struct follower *from, struct follower *to)
{
    struct port_sync sync = {
        .from = &from->port, .to = &to->port, .source = 5, .clock_s = pair->clock_s};
    struct hanging_store hanging;
    bool is_followed = port_sync_run(&sync);
    hanging_store_hang(&hanging, to->port.store); // makes no difference
    follow(to->standings);
    hanging_store_respond(&hanging, to->port.store);
    follow(to->standings);
    return is_followed;
}

static void grow(struct two_followers *pair, struct follower *follower, uint32_t links,
                 uint32_t seconds)
{
    struct port_growth growth = {
        .links = links,
        .grains = seconds > SPACING ? 0 : 3, // slow links are the easiest: grains are hard to find
        .seconds = seconds,
        .block_links = 9,
        .scripts = 6,
        .teams = 3,
    };
    port_node_grow(&follower->port, &growth, &pair->clock_s);
    follow(follower->standings);
}

static void assert_entry(const struct standings_entry *told, const struct standings_entry *known)
{
    assert_true(script_equal(&told->script, &known->script));
    assert_string_equal(told->team.name, known->team.name);
    assert_int_equal(u256_compare(&told->work, &known->work), 0);
    assert_true(fabs(told->hashrate - known->hashrate) <= known->hashrate * 1e-12);
    assert_int_equal(told->shares, known->shares);
    assert_int_equal(told->blocks, known->blocks);
    if (known->shares > 0)
        assert_memory_equal(&told->best, &known->best, sizeof(told->best));
    assert_int_equal(told->streak_days, known->streak_days);
    assert_int_equal(told->streak_longest_days, known->streak_longest_days);
    assert_int_equal(told->first_at, known->first_at);
    assert_int_equal(told->last_at, known->last_at);
}

static void assert_list(const struct follower *follower, const struct naive *naive,
                        const struct standings_query *query)
{
    size_t told_count, known_count;
    struct standings_entry *told = standings_rank(follower->standings, query, &told_count);
    struct standings_entry *known = naive_rank(naive, query, &known_count);
    assert_int_equal(told_count, known_count);
    for (size_t i = 0; i < told_count; i++)
        assert_entry(&told[i], &known[i]);
    free(told);
    free(known);
}

static void assert_lists(const struct follower *follower, const struct naive *naive)
{
    for (unsigned i = 0; i < 4 * 3; i++) {
        struct standings_query query = {.kind = (enum standings_kind)(i / 3),
                                        .period = (enum standings_period)(i % 3)};
        query.subject = STANDINGS_ADDRESSES;
        assert_list(follower, naive, &query);
        query.subject = STANDINGS_TEAMS;
        assert_list(follower, naive, &query);
        query.subject = STANDINGS_MEMBERS;
        query.team = (struct team){.name = "ab"};
        assert_list(follower, naive, &query);
    }
}

static void assert_milestones(const struct follower *follower, const struct naive *naive)
{
    size_t count;
    struct milestone *known = naive_milestones(naive, &count);
    struct milestone told;
    for (size_t i = 0; i < count; i++) {
        assert_true(standings_milestone(follower->standings, i, &told));
        const struct milestone *expected = &known[count - 1 - i];
        assert_int_equal(told.number, expected->number);
        assert_int_equal(told.kind, expected->kind);
        assert_int_equal(told.value, expected->value);
        assert_int_equal(told.height, expected->height);
        assert_int_equal(told.time, expected->time);
        assert_true(script_equal(&told.script, &expected->script));
        assert_memory_equal(&told.share, &expected->share, sizeof(told.share));
        assert_memory_equal(&told.pow, &expected->pow, sizeof(told.pow));
    }
    assert_false(standings_milestone(follower->standings, count, &told));
    free(known);
}

// `whole` has all links of the same best chain.
static void assert_as_of_chain(const struct follower *follower, const struct follower *whole)
{
    struct naive naive;
    struct standings_view view = standings_view(follower->standings);
    struct link_view tip = sharechain_tip(whole->port.chain);
    assert_true(view.is_known);
    assert_memory_equal(&view.id, &tip.id, sizeof(tip.id));
    assert_int_equal(view.height, tip.height);
    assert_int_equal(view.time, tip.time);
    naive_read(&naive, whole->port.chain, view.since);
    assert_int_equal(view.since_time, naive.since_time);
    assert_lists(follower, &naive);
    assert_milestones(follower, &naive);
    naive_clear(&naive);
}

static bool has_left(const struct follower *follower, const struct link_view *link)
{
    struct link_view best;
    return !sharechain_link_at(follower->port.chain, link->height, &best) ||
           !hash_equal(&best.id, &link->id);
}

// Both mine at once for a while, then the one with less work follows the other.
static void race(struct two_followers *pair)
{
    struct env *env = &pair->a.port.env;
    static const uint32_t spacings[] = {SPACING, SPACING, SPACING, 5000, 70000};
    uint32_t seconds = spacings[env_random_below(env, 5)];
    int64_t clock_s = pair->clock_s;
    grow(pair, &pair->a, 1 + (uint32_t)env_random_below(env, 5), seconds);
    int64_t later = pair->clock_s;
    pair->clock_s = clock_s;
    grow(pair, &pair->b, 1 + (uint32_t)env_random_below(env, 5), seconds);
    pair->clock_s = pair->clock_s > later ? pair->clock_s : later;
    struct link_view tip_a = sharechain_tip(pair->a.port.chain);
    struct link_view tip_b = sharechain_tip(pair->b.port.chain);
    while (learn(pair, &pair->a, &pair->b) || learn(pair, &pair->b, &pair->a)) {
    }
    pair->a.reorganisations += has_left(&pair->a, &tip_a) ? 1 : 0;
    pair->b.reorganisations += has_left(&pair->b, &tip_b) ? 1 : 0;
    if (seconds == SPACING)
        return;
    harden(pair);
    learn(pair, &pair->a, &pair->b);
}

UNIT_TEST(incremental_standings_are_those_of_the_whole_chain)
{
    for (uint64_t seed = 1; seed <= 12; seed++) {
        struct two_followers pair;
        pair_open(&pair, seed);
        assert_true(learn(&pair, &pair.a, &pair.b));
        for (size_t i = 0; i < 40; i++) {
            race(&pair);
            if (i % 10 != 9)
                continue;
            assert_as_of_chain(&pair.a, &pair.a);
            assert_as_of_chain(&pair.b, &pair.b);
        }
        assert_true(pair.a.reorganisations > 3 && pair.b.reorganisations > 3);
        pair_close(&pair);
    }
}

UNIT_TEST(restart_comes_to_the_same_state)
{
    struct two_followers pair;
    pair_open(&pair, 21);
    learn(&pair, &pair.a, &pair.b);
    for (size_t i = 0; i < 30; i++) {
        race(&pair);
        if (i % 5 != 4)
            continue;
        follower_restart(&pair.b);
        assert_as_of_chain(&pair.b, &pair.b);
    }
    // As well where no state was kept, or none that can be read.
    spoil_slot(&pair.b, 0, "\1junk");
    spoil_slot(&pair.b, 1, nullptr);
    follower_restart(&pair.b);
    assert_as_of_chain(&pair.b, &pair.b);
    pair_close(&pair);
}

static void prune(struct follower *follower)
{
    while (sharechain_prune(follower->port.chain, 16) > 0) {
    }
}

// Gives both the longest chain that is not pruned yet. Only its first links have grains.
static void fill(struct two_followers *pair)
{
    grow(pair, &pair->a, 80, SPACING);
    for (uint32_t step = 1; step <= 6; step++) { // `b` saves its standings in between
        port_node_fill(&pair->a.port, PORT_KEPT_LINKS * step / 6, &pair->clock_s);
        learn(pair, &pair->a, &pair->b);
    }
}

// Mines until the first links are pruned. `b` has the same chain and prunes; `a` keeps all.
static void grow_old(struct two_followers *pair)
{
    fill(pair);
    for (size_t i = 0; i < 400 && sharechain_root_height(pair->b.port.chain) < 30; i++) {
        grow(pair, &pair->a, 8, SPACING);
        learn(pair, &pair->a, &pair->b);
        prune(&pair->b);
    }
    assert_true(sharechain_root_height(pair->b.port.chain) >= 30);
}

// A node starts from a base only if its peer has pruned.
static void grow_pruned_peer(struct two_followers *pair)
{
    port_node_fill(&pair->a.port, PORT_KEPT_LINKS, &pair->clock_s);
    grow(pair, &pair->a, 100, SPACING);
    prune(&pair->a);
}

static uint32_t since_height(const struct follower *follower)
{
    struct standings_view view = standings_view(follower->standings);
    return view.since;
}

UNIT_TEST(state_of_an_earlier_release_is_read_and_then_replaced)
{
    struct two_followers pair;
    struct state_encoder encoder = {.parts_done = 0};
    pair_open(&pair, 22);
    grow_old(&pair);
    struct buffer bytes = buffer_init(1 << 24);
    while (state_encode_next(standings_state(pair.b.standings), &encoder, &bytes)) {
    }
    store_put(pair.b.port.store, STORE_META, "standings3", 10, bytes.data, bytes.size);
    store_put(pair.b.port.store, STORE_META, "standings2", 10, bytes.data, bytes.size - 1);
    spoil_slot(&pair.b, 0, nullptr);
    spoil_slot(&pair.b, 1, nullptr);
    follower_restart(&pair.b);
    assert_int_equal(since_height(&pair.b), 1);
    assert_as_of_chain(&pair.b, &pair.a);
    for (size_t i = 0; i < 400 && raw_get(pair.b.port.store, STORE_META, "standings3", 10, &bytes);
         i++) {
        buffer_reset(&bytes);
        grow(&pair, &pair.b, 8, SPACING);
    }
    assert_false(raw_get(pair.b.port.store, STORE_META, "standings3", 10, &bytes));
    follower_restart(&pair.b);
    assert_int_equal(since_height(&pair.b), 1);
    buffer_clear(&bytes);
    pair_close(&pair);
}

UNIT_TEST(either_slot_is_enough)
{
    for (uint8_t slot = 0; slot < 2; slot++) {
        struct two_followers pair;
        pair_open(&pair, 23);
        grow_old(&pair);
        spoil_slot(&pair.b, slot, "half of a newer state");
        follower_restart(&pair.b);
        assert_int_equal(since_height(&pair.b), 1);
        assert_as_of_chain(&pair.b, &pair.a);
        pair_close(&pair);
    }
}

static bool note_largest(void *context, const void *key, size_t key_size, const void *,
                         size_t value_size)
{
    size_t *largest = context;
    if (key_size >= 9 && memcmp(key, "standings", 9) == 0 && value_size > *largest)
        *largest = value_size;
    return true;
}

UNIT_TEST(long_chain_is_counted_in_steps_and_saved_once_in_small_records)
{
    struct two_followers pair;
    size_t steps = 1, largest = 0;
    pair_open(&pair, 24);
    grow(&pair, &pair.a, 400, SPACING);
    struct store *store = store_memory_new();
    standings_free(pair.a.standings);
    pair.a.standings = standings_new(&pair.a.port.env, pair.a.port.chain, store);
    while (standings_follow(pair.a.standings, true))
        steps++;
    assert_true(steps >= 3);
    assert_as_of_chain(&pair.a, &pair.a);
    assert_int_equal(store_durable(store), 0); // nothing while the node catches up
    follow(pair.a.standings);
    raw_each(store, STORE_META, nullptr, 0, note_largest, &largest);
    assert_int_equal(largest, 4000);
    uint64_t puts = store_durable(store);
    grow(&pair, &pair.a, 100, SPACING);
    assert_int_equal(store_durable(store), puts);
    pair_close(&pair);
    store_close(store);
}

static struct u256 credits_after(const struct follower *follower, uint32_t time)
{
    struct u256 sum = u256_from_u64(0);
    struct link_view link;
    for (uint32_t height = port_node_height(&follower->port);
         sharechain_link_at(follower->port.chain, height, &link) && link.time > time; height--)
        sum = u256_add(&sum, &link.credits);
    return sum;
}

// `b` keeps all that it has counted and adds the later links of `a`, also over a restart.
static void assert_carried_over(struct two_followers *pair)
{
    struct standings_view after;
    struct standings_view before = standings_view(pair->b.standings);
    struct u256 expected = standings_work(pair->b.standings, STANDINGS_ALL);
    struct u256 later = credits_after(&pair->a, before.time);
    assert_false(u256_is_zero(&later));
    expected = u256_add(&expected, &later);
    port_node_give_daemon(&pair->b.port, &pair->a.port);
    assert_true(learn(pair, &pair->a, &pair->b));
    for (size_t i = 0; i < 2; i++) {
        struct u256 work = standings_work(pair->b.standings, STANDINGS_ALL);
        after = standings_view(pair->b.standings);
        assert_int_equal(after.height, port_node_height(&pair->a.port));
        assert_int_equal(after.since_time, before.since_time);
        assert_int_equal(u256_compare(&work, &expected), 0);
        follower_restart(&pair->b);
    }
}

UNIT_TEST(deep_reorganisation_of_a_pruned_chain_keeps_the_counts)
{
    struct two_followers pair;
    pair_open(&pair, 25);
    grow_old(&pair);
    int64_t clock_s = pair.clock_s;
    uint32_t known = port_node_height(&pair.b.port) - sharechain_whole_from(pair.b.port.chain);
    uint32_t depth = (known / 2 < 240 ? known / 2 : 240) + 10;
    const struct port_growth apart = {.links = depth, .seconds = SPACING, .scripts = 9};
    port_node_grow(&pair.b.port, &apart, &clock_s);
    follow(pair.b.standings);
    grow(&pair, &pair.a, depth + 30, SPACING);
    assert_carried_over(&pair);
    pair_close(&pair);
}

UNIT_TEST(chain_without_a_common_link_keeps_the_counts)
{
    struct two_followers pair;
    pair_open(&pair, 26);
    grow_pruned_peer(&pair);
    int64_t clock_s = pair.clock_s - 40 * SPACING;
    const struct port_growth apart = {.links = 20, .seconds = SPACING, .scripts = 9};
    port_node_grow(&pair.b.port, &apart, &clock_s);
    follow(pair.b.standings);
    assert_carried_over(&pair);
    assert_true(sharechain_whole_from(pair.b.port.chain) > 0);
    pair_close(&pair);
}

UNIT_TEST(pruned_links_stay_counted)
{
    struct two_followers pair;
    pair_open(&pair, 31);
    fill(&pair);
    for (size_t i = 0; i < 30; i++) {
        grow(&pair, &pair.a, 8, SPACING);
        learn(&pair, &pair.a, &pair.b);
        while (sharechain_prune(pair.b.port.chain, 16) > 0) {
        }
        if (i % 10 == 5)
            follower_restart(&pair.b);
    }
    assert_true(sharechain_root_height(pair.b.port.chain) > 60);
    struct standings_view view = standings_view(pair.b.standings);
    assert_int_equal(view.since, 1);
    assert_as_of_chain(&pair.b, &pair.a);
    pair_close(&pair);
}

UNIT_TEST(standings_without_kept_states_say_from_where_they_are_known)
{
    struct two_followers pair;
    pair_open(&pair, 32);
    fill(&pair);
    grow(&pair, &pair.a, 90, SPACING);
    learn(&pair, &pair.a, &pair.b);
    struct follower *pruner = &pair.b;
    while (sharechain_prune(pruner->port.chain, 16) > 0) {
    }
    assert_true(sharechain_root_height(pruner->port.chain) > 60);
    spoil_slot(pruner, 0, nullptr);
    spoil_slot(pruner, 1, nullptr);
    follower_restart(pruner);
    struct standings_view view = standings_view(pruner->standings);
    assert_int_equal(view.since, sharechain_whole_from(pruner->port.chain) + 1);
    assert_true(view.since > sharechain_root_height(pruner->port.chain));
    assert_as_of_chain(pruner, &pair.a);
    grow(&pair, &pair.a, 10, SPACING);
    learn(&pair, &pair.a, pruner);
    assert_as_of_chain(pruner, &pair.a);
    pair_close(&pair);
}

TWO_VERSIONS_TEST(pruned_start_counts_from_where_credits_are_known, 1, 3)
{
    struct two_followers pair;
    struct pool pool;
    port_pool(&pool);
    port_pool_for_pruning(&pool, state);
    pair_open_with(&pair, &pool, 33);
    if (pool.version >= 3)
        grow_pruned_peer(&pair);
    else
        grow(&pair, &pair.a, 700, SPACING);
    assert_true(learn(&pair, &pair.a, &pair.b));
    assert_true(sharechain_root_height(pair.b.port.chain) > 0);
    struct standings_view view = standings_view(pair.b.standings);
    assert_int_equal(view.since, sharechain_whole_from(pair.b.port.chain) + 1);
    assert_as_of_chain(&pair.b, &pair.a);
    pair_close(&pair);
}

UNIT_TEST(nothing_is_known_of_an_empty_chain)
{
    struct two_followers pair;
    pair_open(&pair, 41);
    struct milestone milestone;
    size_t count;
    struct standings_query query = {.kind = STANDINGS_HASHRATE, .period = STANDINGS_ALL};
    struct standings_view view = standings_view(pair.b.standings);
    assert_int_equal(view.height, 0);
    assert_int_equal(view.since, 1);
    struct standings_entry *list = standings_rank(pair.b.standings, &query, &count);
    assert_int_equal(count, 0);
    free(list);
    assert_false(standings_milestone(pair.b.standings, 0, &milestone));
    pair_close(&pair);
}

UNIT_TEST(credited_work_is_that_of_the_links_credits)
{
    struct two_followers pair;
    pair_open(&pair, 42);
    grow(&pair, &pair.a, 40, SPACING);
    struct standings_query query = {.kind = STANDINGS_HASHRATE, .period = STANDINGS_ALL};
    size_t count;
    struct standings_entry *list = standings_rank(pair.a.standings, &query, &count);
    struct u256 told = u256_from_u64(0), known = u256_from_u64(0);
    for (size_t i = 0; i < count; i++)
        told = u256_add(&told, &list[i].work);
    free(list);
    struct link_view link;
    for (uint32_t height = 1; sharechain_link_at(pair.a.port.chain, height, &link); height++)
        known = u256_add(&known, &link.credits);
    assert_int_equal(u256_compare(&told, &known), 0);
    pair_close(&pair);
}

UNIT_TEST(one_is_found_by_itself)
{
    struct two_followers pair;
    pair_open(&pair, 43);
    grow(&pair, &pair.a, 40, SPACING);
    struct standings_query query = {
        .subject = STANDINGS_TEAMS, .kind = STANDINGS_HASHRATE, .period = STANDINGS_DAY};
    size_t count, members;
    struct standings_entry *teams = standings_rank(pair.a.standings, &query, &count);
    assert_int_equal(count, 3);
    for (size_t i = 0; i < count; i++) {
        struct standings_entry found;
        assert_true(standings_find(pair.a.standings, &teams[i], STANDINGS_DAY, &found));
        assert_entry(&found, &teams[i]);
        query.subject = STANDINGS_MEMBERS;
        query.team = teams[i].team;
        free(standings_rank(pair.a.standings, &query, &members));
        assert_int_equal(standings_members(pair.a.standings, &teams[i].team), members);
        assert_true(members > 0);
    }
    struct standings_entry nobody = {.subject = STANDINGS_TEAMS, .team = {.name = "nobody"}};
    assert_false(standings_find(pair.a.standings, &nobody, STANDINGS_DAY, &nobody));
    free(teams);
    pair_close(&pair);
}
