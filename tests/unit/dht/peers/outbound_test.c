#include "tests/support/unit.h"
#include "tests/unit/dht/peers/fixture.h"

UNIT_TEST(nearest_of_24_stay_with_random_ones)
{
    struct pool pool;
    pool_open(&pool, nullptr);
    hear_many(&pool, 0, 200);
    size_t dropped = settle(&pool);
    assert_int_equal(peers_count(pool.peers, PEER_OUTBOUND), PEERS_OUTBOUND);
    assert_int_equal(count_roles(&pool, PEER_ROLE_NEAR), PEERS_NEAREST);
    // Without a last run, its slots are filled by random peers.
    assert_int_equal(count_roles(&pool, PEER_ROLE_RANDOM), PEERS_OUTBOUND - PEERS_NEAREST);
    assert_int_equal(dropped, PEERS_TRIED - PEERS_NEAREST);
    assert_int_equal(pool.last_peer, PEERS_TRIED + PEERS_OUTBOUND - PEERS_NEAREST);
    pool_close(&pool);
}

// The numbers of the connections tell which nodes the trial measured. The nearest are the three
// lowest.
UNIT_TEST(near_ones_are_the_nearest)
{
    struct pool pool;
    bool is_tried[200] = {false};
    struct peers_dial dial;
    uint32_t peer = 0;
    unsigned nearer = 0;
    pool_open(&pool, nullptr);
    hear_many(&pool, 0, 200);
    for (unsigned i = 0; i < 100; i++) {
        while (peers_next_drop(pool.peers, pool.now, &peer)) {
        }
        if (!dial_one(&pool, &dial, &peer))
            continue;
        is_tried[number_of(&dial.key)] = dial.role == PEER_ROLE_TRIED;
        peers_round_trip(pool.peers, peer, number_of(&dial.key) + 1);
    }
    for (unsigned n = 0; n < 200; n++) {
        struct peers_view view;
        bool is_near = false;
        for (peer = 1; peer <= pool.last_peer; peer++)
            is_near |= peers_view(pool.peers, peer, &view) && view.role == PEER_ROLE_NEAR &&
                       number_of(&view.connection.key) == n;
        if (is_tried[n])
            assert_true(is_near == (nearer++ < PEERS_NEAREST));
        else
            assert_false(is_near);
    }
    assert_int_equal(nearer, PEERS_TRIED);
    pool_close(&pool);
}

UNIT_TEST(fixed_peer_that_moves_during_a_dial_is_dialled_at_its_new_address)
{
    struct pool pool;
    struct peers_dial dial;
    const struct endpoint old = host(10, 0, 0, 1), new = host(10, 0, 0, 2);
    const struct transport_key key = key_of(500);
    pool_open(&pool, nullptr);
    assert_true(peers_add_fixed(pool.peers, &old, &key));
    assert_true(peers_next_dial(pool.peers, pool.now, &dial));
    assert_true(peers_add_fixed(pool.peers, &new, &key));
    peers_failed(pool.peers, &key, pool.now);
    assert_true(peers_next_dial(pool.peers, pool.now, &dial));
    assert_true(endpoint_equal(&dial.endpoint, &new));
    peers_failed(pool.peers, &key, pool.now);
    assert_true(peers_add_fixed(pool.peers, &new, &key));
    assert_false(peers_next_dial(pool.peers, pool.now, &dial));
    pool_close(&pool);
}

UNIT_TEST(node_of_a_small_pool_keeps_all_others_as_peers)
{
    for (unsigned nodes = 1; nodes <= PEERS_OUTBOUND; nodes++) {
        struct pool pool;
        pool_open(&pool, nullptr);
        hear_many(&pool, 0, nodes);
        for (unsigned hour = 0; hour < 6; hour++) {
            assert_int_equal(settle(&pool), 0);
            assert_int_equal(peers_count(pool.peers, PEER_OUTBOUND), nodes);
            pool_wait(&pool, PEERS_ROTATE_MS);
        }
        pool_close(&pool);
    }
}

UNIT_TEST(outbound_peers_are_in_different_networks)
{
    struct pool pool;
    struct peers_dial dial;
    uint32_t peer = 0;
    pool_open(&pool, nullptr);
    for (unsigned n = 0; n < 60; n++)
        hear(&pool, n, 1, host(20, 1, (uint8_t)n, 1));
    for (unsigned n = 100; n < 160; n++)
        hear(&pool, n, 1, host6(3, (uint8_t)n, 1, 1)); // all in one /32
    assert_true(dial_one(&pool, &dial, &peer));
    assert_true(dial_one(&pool, &dial, &peer));
    assert_false(dial_one(&pool, &dial, &peer));
    assert_true(hear(&pool, 200, 1, apart(5)));
    assert_true(dial_one(&pool, &dial, &peer));
    assert_int_equal(number_of(&dial.key), 200);
    pool_close(&pool);

    struct peers_config config = {.is_crowded = true};
    pool_open(&pool, &config);
    for (unsigned n = 0; n < 5; n++)
        assert_true(hear(&pool, n, 1, host(127, 0, 0, 1)));
    settle(&pool);
    assert_int_equal(peers_count(pool.peers, PEER_OUTBOUND), 5);
    pool_close(&pool);
}

UNIT_TEST(few_are_tried_at_once)
{
    struct pool pool;
    struct peers_dial dial;
    unsigned random = 0;
    unsigned tried = 0;
    uint32_t peer = 0;
    pool_open(&pool, nullptr);
    hear_many(&pool, 0, 100);
    while (peers_next_dial(pool.peers, pool.now, &dial)) {
        random += dial.role == PEER_ROLE_RANDOM;
        tried += dial.role == PEER_ROLE_TRIED;
    }
    assert_int_equal(random, PEERS_OUTBOUND - PEERS_NEAREST);
    assert_int_equal(tried, 4);
    assert_false(peers_next_drop(pool.peers, pool.now, &peer));
    assert_true(peers_next_deadline(pool.peers).ms > pool.now.mono.ms);
    // Nothing is due while the dials are in progress, however long they take.
    pool_wait(&pool, 2 * PEERS_ROTATE_MS);
    assert_false(peers_next_drop(pool.peers, pool.now, &peer));
    assert_true(peers_next_deadline(pool.peers).ms > pool.now.mono.ms);
    pool_close(&pool);
}

UNIT_TEST(who_answers_no_ping_is_no_near_one)
{
    struct pool pool;
    struct peers_dial dial;
    uint32_t peer = 0;
    pool_open(&pool, nullptr);
    hear_many(&pool, 0, 12);
    while (dial_one(&pool, &dial, &peer)) {
    }
    assert_false(peers_next_drop(pool.peers, pool.now, &peer));
    assert_int_equal(peers_next_deadline(pool.peers).ms, pool.now.mono.ms + PEERS_MEASURE_MS);
    pool_wait(&pool, PEERS_MEASURE_MS);
    settle(&pool);
    assert_int_equal(peers_count(pool.peers, PEER_OUTBOUND), PEERS_OUTBOUND);
    for (peer = 1; peer <= pool.last_peer; peer++) {
        struct peers_view view;
        if (peers_view(pool.peers, peer, &view) && view.role == PEER_ROLE_NEAR)
            assert_int_not_equal(view.round_trip_ms, 0);
    }
    pool_close(&pool);
}

UNIT_TEST(failures_back_off_from_half_a_minute_to_an_hour)
{
    static const int64_t waits_s[] = {30, 60, 120, 240, 480, 960, 1920, 3600, 3600};
    struct pool pool;
    struct peers_dial dial;
    pool_open(&pool, nullptr);
    hear_many(&pool, 1, 1);
    for (size_t i = 0; i < sizeof waits_s / sizeof waits_s[0]; i++) {
        uint32_t peer;
        assert_true(peers_next_dial(pool.peers, pool.now, &dial));
        assert_false(peers_next_dial(pool.peers, pool.now, &dial)); // in progress
        peers_failed(pool.peers, &dial.key, pool.now);
        peers_next_drop(pool.peers, pool.now, &peer);
        assert_false(peers_next_dial(pool.peers, pool.now, &dial));
        pool.now.mono.ms += waits_s[i] * 1000 - 1;
        assert_false(peers_next_dial(pool.peers, pool.now, &dial));
        pool.now.mono.ms += 1;
        peers_next_drop(pool.peers, pool.now, &peer);
        assert_true(peers_next_deadline(pool.peers).ms <= pool.now.mono.ms);
    }
    pool_close(&pool);
}

// Whether the node is dialled again after exactly this time; the connection is then open.
static uint32_t dialled_after(struct pool *pool, int64_t ms)
{
    struct peers_dial dial;
    uint32_t peer = 0;
    pool_wait(pool, ms - 1);
    assert_false(peers_next_dial(pool->peers, pool->now, &dial));
    pool_wait(pool, 1);
    assert_true(dial_one(pool, &dial, &peer));
    return peer;
}

UNIT_TEST(who_throws_us_out_at_once_has_failed)
{
    struct pool pool;
    struct peers_dial dial;
    uint32_t peer = 0;
    pool_open(&pool, nullptr);
    hear_many(&pool, 1, 1);
    assert_true(dial_one(&pool, &dial, &peer));
    peers_closed(pool.peers, peer, pool.now);
    peer = dialled_after(&pool, PEERS_RETRY_MIN_MS);
    peers_closed(pool.peers, peer, pool.now);
    peer = dialled_after(&pool, 2 * PEERS_RETRY_MIN_MS);
    // A long connection is not a failure, and clears earlier ones.
    pool_wait(&pool, 60000);
    peers_closed(pool.peers, peer, pool.now);
    peer = dialled_after(&pool, PEERS_RETRY_MIN_MS);
    peers_closed(pool.peers, peer, pool.now);
    dialled_after(&pool, PEERS_RETRY_MIN_MS);
    pool_close(&pool);
}

UNIT_TEST(node_without_peers_waits_a_minute_at_most_after_a_short_connection)
{
    for (int is_seed = 0; is_seed < 2; is_seed++) {
        const struct endpoint endpoint = host(10, 0, 0, 1);
        const struct transport_key key = key_of(500);
        struct pool pool;
        struct peers_dial dial;
        uint32_t peer = 0;
        pool_open(&pool, nullptr);
        if (is_seed)
            assert_true(peers_add_fixed(pool.peers, &endpoint, &key));
        else
            hear_many(&pool, 1, 1);
        assert_true(dial_one(&pool, &dial, &peer));
        for (int i = 0; i < 5; i++) {
            peers_closed(pool.peers, peer, pool.now);
            peer = dialled_after(&pool, i == 0 ? PEERS_RETRY_MIN_MS : 60000);
        }
        pool_close(&pool);
    }
}

UNIT_TEST(failure_counts_for_the_node_that_was_dialled)
{
    struct pool pool;
    struct peers_dial dial;
    pool_open(&pool, nullptr);
    // Node 2 claims node 1's key. Node 1 must still be dialled.
    struct node_record liar = record_of(&pool, 2, 1, apart(2));
    liar.transport_key = key_of(1);
    assert_true(hear_record(&pool, &liar));
    assert_true(peers_next_dial(pool.peers, pool.now, &dial));
    hear_many(&pool, 1, 1);
    assert_false(peers_next_dial(pool.peers, pool.now, &dial)); // a dial to this key is in progress
    peers_failed(pool.peers, &dial.key, pool.now);
    assert_true(peers_next_dial(pool.peers, pool.now, &dial));
    struct node_id honest = id_of(1);
    assert_memory_equal(&dial.id, &honest, sizeof honest);
    pool_close(&pool);
}

UNIT_TEST(fixed_peers_come_first_and_stay)
{
    struct pool pool;
    struct peers_dial dial;
    uint32_t peer = 0;
    pool_open(&pool, nullptr);
    hear_many(&pool, 0, 100);
    struct endpoint endpoint = host(10, 0, 0, 1); // the operator may use a private address
    struct transport_key key = key_of(500);
    assert_true(peers_add_fixed(pool.peers, &endpoint, &key));
    assert_true(peers_add_fixed(pool.peers, &endpoint, &key));
    assert_true(peers_next_dial(pool.peers, pool.now, &dial));
    assert_memory_equal(&dial.key, &key, sizeof key);
    assert_int_equal(dial.role, PEER_ROLE_SEED);
    assert_false(dial.has_id);
    peers_failed(pool.peers, &dial.key, pool.now);
    settle(&pool);
    assert_int_equal(count_roles(&pool, PEER_ROLE_SEED), 0);
    pool_wait(&pool, PEERS_RETRY_MIN_MS);
    assert_true(dial_one(&pool, &dial, &peer));
    assert_int_equal(dial.role, PEER_ROLE_SEED);
    peers_round_trip(pool.peers, peer, 1000); // the slowest of all
    for (unsigned i = 0; i < 20; i++) {
        settle(&pool);
        assert_true(is_there(&pool, peer));
        assert_int_equal(peers_count(pool.peers, PEER_OUTBOUND), PEERS_OUTBOUND);
        pool_wait(&pool, PEERS_ROTATE_MS / 2);
    }
    // After a long connection, the peer is dialled again at once.
    peers_closed(pool.peers, peer, pool.now);
    assert_true(dial_one(&pool, &dial, &peer));
    assert_int_equal(dial.role, PEER_ROLE_SEED);
    for (unsigned n = 1; n < PEERS_FIXED_MAX; n++) {
        key = key_of(500 + n);
        endpoint.port++;
        assert_true(peers_add_fixed(pool.peers, &endpoint, &key));
    }
    key = key_of(600);
    assert_true(peers_add_fixed(pool.peers, &endpoint, &key)); // replaces the last one
    key = key_of(601);
    endpoint.port++;
    assert_false(peers_add_fixed(pool.peers, &endpoint, &key));
    pool_close(&pool);
}

// All outbound peers deliver this many shares, except one random peer. Returns its number.
static uint32_t all_but_one_deliver(struct pool *pool, unsigned count, uint32_t first)
{
    uint32_t idle = 0;
    for (uint32_t peer = first; peer <= pool->last_peer; peer++) {
        if (role_of(pool, peer) == PEER_ROLE_RANDOM && idle == 0) {
            idle = peer;
            continue;
        }
        for (unsigned i = 0; i < count; i++)
            peers_delivered(pool->peers, peer, pool->now);
    }
    for (uint32_t peer = 1; peer < first; peer++)
        peers_delivered(pool->peers, peer, pool->now);
    return idle;
}

UNIT_TEST(worst_random_one_is_rotated_every_ten_minutes)
{
    struct pool pool;
    uint32_t dropped;
    pool_open(&pool, nullptr);
    hear_many(&pool, 0, 100);
    settle(&pool);
    uint32_t idle = all_but_one_deliver(&pool, 5, 1);
    assert_int_equal(peers_next_deadline(pool.peers).ms, pool.now.mono.ms + PEERS_ROTATE_MS);
    pool_wait(&pool, PEERS_ROTATE_MS - 1);
    assert_false(peers_next_drop(pool.peers, pool.now, &dropped));
    pool_wait(&pool, 1);
    assert_true(peers_next_drop(pool.peers, pool.now, &dropped));
    assert_int_equal(dropped, idle);
    assert_false(peers_next_drop(pool.peers, pool.now, &dropped));
    settle(&pool);
    assert_int_equal(peers_count(pool.peers, PEER_OUTBOUND), PEERS_OUTBOUND);
    assert_int_equal(count_roles(&pool, PEER_ROLE_RANDOM), PEERS_OUTBOUND - PEERS_NEAREST);
    // Only recent deliveries count: the new peer delivers one.
    idle = all_but_one_deliver(&pool, 1, idle + 1);
    assert_true(idle < pool.last_peer);
    pool_wait(&pool, PEERS_ROTATE_MS);
    assert_true(peers_next_drop(pool.peers, pool.now, &dropped));
    assert_int_equal(dropped, idle);
    pool_close(&pool);
}

UNIT_TEST(held_peers_are_dropped_only_after_their_time)
{
    struct pool pool;
    pool_open(&pool, nullptr);
    hear_many(&pool, 0, 100);
    settle(&pool);
    peers_add_more(pool.peers, pool.now);
    settle(&pool);
    const struct mono_time until = mono_after(pool.now.mono, PEERS_ROTATE_MS + 1000);
    for (uint32_t peer = 1; peer <= pool.last_peer; peer++) {
        peers_hold(pool.peers, peer, until);
        peers_hold(pool.peers, peer, pool.now.mono);
    }
    pool_wait(&pool, PEERS_ROTATE_MS);
    assert_int_equal(settle(&pool), 0);
    pool_wait(&pool, 1000);
    assert_int_equal(settle(&pool), PEERS_EXTRA);
    pool_close(&pool);
}

// Of twelve peers, eight stay: those that are near or delivered most in the meantime.
UNIT_TEST(silence_adds_random_ones_of_which_the_best_stay)
{
    struct pool pool;
    pool_open(&pool, nullptr);
    hear_many(&pool, 0, 100);
    settle(&pool);
    uint32_t before = pool.last_peer;
    peers_add_more(pool.peers, pool.now);
    assert_int_equal(settle(&pool), 0);
    assert_int_equal(peers_count(pool.peers, PEER_OUTBOUND), PEERS_OUTBOUND + PEERS_EXTRA);
    assert_int_equal(pool.last_peer, before + PEERS_EXTRA);
    for (uint32_t peer = before + 1; peer <= pool.last_peer; peer++)
        peers_delivered(pool.peers, peer, pool.now);
    pool_wait(&pool, PEERS_ROTATE_MS - 1);
    assert_int_equal(settle(&pool), 0);
    pool_wait(&pool, 1);
    settle(&pool);
    assert_int_equal(peers_count(pool.peers, PEER_OUTBOUND), PEERS_OUTBOUND);
    for (uint32_t peer = before + 1; peer <= before + PEERS_EXTRA; peer++)
        assert_true(is_there(&pool, peer));
    pool_close(&pool);
}

UNIT_TEST(rotated_one_rests_for_an_hour)
{
    struct pool pool;
    struct peers_dial dial;
    unsigned rotations = 0;
    uint32_t peer = 0;
    pool_open(&pool, nullptr);
    hear_many(&pool, 0, 20);
    settle(&pool);
    for (unsigned i = 0; i < 8; i++) {
        struct peers_view before = {.since = {}};
        pool_wait(&pool, PEERS_ROTATE_MS);
        for (uint32_t p = 1; p <= pool.last_peer; p++) {
            struct peers_view view;
            if (peers_view(pool.peers, p, &view) && view.role == PEER_ROLE_RANDOM &&
                view.round_trip_ms > before.round_trip_ms)
                before = view;
        }
        if (!peers_next_drop(pool.peers, pool.now, &peer))
            continue;
        assert_int_equal(peer, before.connection.peer); // the slowest, as no peer delivers anything
        assert_true(dial_one(&pool, &dial, &peer));
        assert_false(memcmp(&dial.key, &before.connection.key, sizeof dial.key) == 0);
        peers_round_trip(pool.peers, peer, number_of(&dial.key) + 1);
        settle(&pool);
        rotations++;
    }
    assert_true(rotations >= 6);
    pool_close(&pool);
}

// A peer is lost during the trial: the tried ones may stay, although they are not the nearest.
UNIT_TEST(nobody_goes_where_no_more_than_eight_are)
{
    struct pool pool;
    struct peers_dial dial;
    uint32_t peer = 0;
    uint32_t random = 0;
    pool_open(&pool, nullptr);
    hear_many(&pool, 0, 9);
    while (dial_one(&pool, &dial, &peer)) {
        if (dial.role == PEER_ROLE_RANDOM)
            random = peer;
    }
    assert_int_equal(peers_count(pool.peers, PEER_OUTBOUND), 9);
    peers_closed(pool.peers, random, pool.now);
    for (peer = 1; peer <= 9; peer++)
        peers_round_trip(pool.peers, peer, peer);
    assert_int_equal(settle(&pool), 0);
    assert_int_equal(count_roles(&pool, PEER_ROLE_TRIED), 1);
    pool_close(&pool);
}

UNIT_TEST(lost_near_one_is_replaced_by_the_next_nearest)
{
    struct pool pool;
    pool_open(&pool, nullptr);
    hear_many(&pool, 0, 35);
    settle(&pool);
    pool_wait(&pool, PEERS_RETRY_MIN_MS);
    for (uint32_t peer = 1; peer <= pool.last_peer; peer++) {
        if (role_of(&pool, peer) != PEER_ROLE_NEAR)
            continue;
        peers_closed(pool.peers, peer, pool.now);
        break;
    }
    settle(&pool);
    assert_int_equal(count_roles(&pool, PEER_ROLE_NEAR), PEERS_NEAREST);
    assert_int_equal(peers_count(pool.peers, PEER_OUTBOUND), PEERS_OUTBOUND);
    pool_close(&pool);
}

// As after a network split: no node answers for an hour, then one does.
UNIT_TEST(lost_ones_are_called_in_turns)
{
    struct pool pool;
    struct peers_dial dial;
    uint32_t peers[3];
    unsigned calls[3] = {};
    pool_open(&pool, nullptr);
    hear_many(&pool, 0, 3);
    for (unsigned i = 0; i < 3; i++)
        assert_true(dial_one(&pool, &dial, &peers[i]));
    pool_wait(&pool, 60000);
    for (unsigned i = 0; i < 3; i++)
        peers_closed(pool.peers, peers[i], pool.now);
    pool_wait(&pool, PEERS_RETRY_MIN_MS);
    for (int64_t end = pool.now.mono.ms + 3600000; pool.now.mono.ms < end;) {
        while (peers_next_dial(pool.peers, pool.now, &dial)) {
            calls[number_of(&dial.key)]++;
            peers_failed(pool.peers, &dial.key, pool.now);
        }
        peers_next_drop(pool.peers, pool.now, &peers[0]);
        int64_t rest_ms = peers_next_deadline(pool.peers).ms - pool.now.mono.ms;
        assert_true(rest_ms > 0 && rest_ms <= PEERS_LOST_MS);
        pool_wait(&pool, rest_ms);
    }
    // One every ten seconds, and in addition each after 0, 30, 90, 210 .. seconds.
    assert_int_equal(calls[0] + calls[1] + calls[2], 360 + 3 * 7);
    for (unsigned i = 0; i < 3; i++)
        assert_in_range(calls[i], 115, 140);
    // Their records have expired, but a connection will prove their identity.
    pool_wait(&pool, 3 * 3600000);
    assert_true(dial_one(&pool, &dial, &peers[0]));
    assert_int_equal(role_of(&pool, peers[0]), PEER_ROLE_RANDOM);
    // A node that disconnects us at once is not lost; only the other two are dialled in turn.
    unsigned rude = number_of(&dial.key);
    peers_closed(pool.peers, peers[0], pool.now);
    for (unsigned i = 0; i < 6; i++) {
        pool_wait(&pool, PEERS_LOST_MS);
        assert_true(peers_next_dial(pool.peers, pool.now, &dial));
        assert_int_not_equal(number_of(&dial.key), rude);
        peers_failed(pool.peers, &dial.key, pool.now);
    }
    pool_wait(&pool, 24 * 3600000);
    assert_false(peers_next_dial(pool.peers, pool.now, &dial));
    assert_int_equal(peers_book_count(pool.peers), 0);
    pool_close(&pool);
}

// A caller that acts only at the deadlines must become idle between events.
UNIT_TEST(deadlines_do_not_spin)
{
    struct pool pool;
    unsigned turns = 0;
    pool_open(&pool, nullptr);
    hear_many(&pool, 0, 60);
    int64_t end = pool.now.mono.ms + 6 * PEERS_ROTATE_MS;
    while (pool.now.mono.ms < end) {
        settle(&pool);
        int64_t due = peers_next_deadline(pool.peers).ms;
        assert_true(due > pool.now.mono.ms);
        pool_wait(&pool, due - pool.now.mono.ms);
        turns++;
    }
    assert_in_range(turns, 5, 60);
    pool_close(&pool);
}

UNIT_TEST(same_seed_dials_the_same)
{
    struct pool pools[2];
    struct peers_dial dials[2];
    for (unsigned i = 0; i < 2; i++) {
        pool_open(&pools[i], nullptr);
        hear_many(&pools[i], 0, 100);
    }
    for (unsigned k = 0; k < 9; k++) {
        for (unsigned i = 0; i < 2; i++)
            assert_true(peers_next_dial(pools[i].peers, pools[i].now, &dials[i]));
        assert_memory_equal(&dials[0].key, &dials[1].key, sizeof dials[0].key);
    }
    pool_close(&pools[0]);
    pool_close(&pools[1]);
}
