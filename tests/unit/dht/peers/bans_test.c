#include "tests/support/unit.h"
#include "tests/unit/dht/peers/fixture.h"

// Node n connects from the endpoint and commits faults until it is banned. Returns the length of
// the ban.
static int64_t ban_ms(struct pool *pool, unsigned n, struct endpoint endpoint)
{
    uint32_t evicted;
    struct mono_time until;
    struct ip address;
    int64_t longest = 0;
    assert_int_equal(call_us(pool, n, endpoint, &evicted), PEERS_ADMITTED);
    uint32_t peer = pool->last_peer;
    assert_true(peers_fault(pool->peers, peer, PEERS_SCORE_BAN, pool->now));
    peers_closed(pool->peers, peer, pool->now);
    for (size_t cursor = 0; peers_next_ban(pool->peers, &cursor, &address, &until);) {
        if (ip_equal(&address, &endpoint.address) && until.ms - pool->now.mono.ms > longest)
            longest = until.ms - pool->now.mono.ms;
    }
    return longest;
}

UNIT_TEST(ban_lasts_ten_minutes_by_address_and_by_identity)
{
    struct pool pool;
    uint32_t evicted = 0;
    pool_open(&pool, nullptr);
    struct endpoint there = host(20, 1, 1, 1);
    struct endpoint neighbour = host(20, 1, 1, 2);
    struct node_id id = id_of(1);
    struct transport_key key = key_of(1);
    assert_int_equal(ban_ms(&pool, 1, there), PEERS_BAN_MIN_MS);
    assert_true(peers_is_banned(pool.peers, &there.address, pool.now));
    assert_false(peers_is_banned(pool.peers, &neighbour.address, pool.now));
    assert_true(peers_is_banned_node(pool.peers, &id, nullptr, pool.now));
    assert_true(peers_is_banned_node(pool.peers, nullptr, &key, pool.now));
    assert_int_equal(call_us(&pool, 2, there, &evicted), PEERS_BANNED);
    assert_int_equal(call_us(&pool, 1, neighbour, &evicted), PEERS_BANNED);
    pool_wait(&pool, PEERS_BAN_MIN_MS - 1);
    assert_int_equal(call_us(&pool, 1, there, &evicted), PEERS_BANNED);
    pool_wait(&pool, 1);
    assert_false(peers_is_banned(pool.peers, &there.address, pool.now));
    assert_int_equal(call_us(&pool, 1, there, &evicted), PEERS_ADMITTED);
    pool_close(&pool);
}

UNIT_TEST(ban_spares_the_nodes_that_were_connected_from_its_address)
{
    struct pool pool;
    uint32_t evicted = 0;
    pool_open(&pool, nullptr);
    struct endpoint exit = host(20, 1, 1, 1), other_exit = host(20, 2, 1, 1);
    assert_int_equal(call_us(&pool, 2, exit, &evicted), PEERS_ADMITTED);
    uint32_t honest = pool.last_peer;
    assert_int_equal(call_us(&pool, 3, host(20, 3, 1, 1), &evicted), PEERS_ADMITTED);
    ban_ms(&pool, 1, exit);
    ban_ms(&pool, 4, other_exit);
    assert_true(is_there(&pool, honest));
    peers_closed(pool.peers, honest, pool.now);
    assert_true(peers_may_accept(pool.peers, &exit.address, pool.now));
    assert_false(peers_may_accept(pool.peers, &other_exit.address, pool.now));
    assert_int_equal(call_us(&pool, 1, exit, &evicted), PEERS_BANNED);
    assert_int_equal(call_us(&pool, 3, exit, &evicted), PEERS_BANNED);
    assert_int_equal(call_us(&pool, 2, other_exit, &evicted), PEERS_BANNED);
    assert_int_equal(call_us(&pool, 2, exit, &evicted), PEERS_ADMITTED);

    peers_closed(pool.peers, pool.last_peer, pool.now);
    peers_ban(pool.peers, &exit.address, 1000, pool.now);
    assert_false(peers_may_accept(pool.peers, &exit.address, pool.now));
    assert_int_equal(call_us(&pool, 2, exit, &evicted), PEERS_BANNED);
    pool_close(&pool);
}

UNIT_TEST(attacker_has_one_try_for_each_connection_that_it_had_before_the_ban)
{
    struct pool pool;
    uint32_t evicted = 0;
    unsigned connected = 0, tries = 0;
    pool_open(&pool, nullptr);
    struct endpoint exit = host(20, 1, 1, 1);
    while (call_us(&pool, connected + 1, exit, &evicted) == PEERS_ADMITTED)
        connected++;
    assert_int_equal(connected, 6);
    assert_true(peers_fault(pool.peers, 1, PEERS_SCORE_BAN, pool.now));
    for (uint32_t peer = 1; peer <= connected; peer++)
        peers_closed(pool.peers, peer, pool.now);
    for (unsigned i = 0; i < 100; i++) {
        if (call_us(&pool, 1 + i % 50, exit, &evicted) != PEERS_ADMITTED)
            continue;
        assert_true(peers_fault(pool.peers, pool.last_peer, PEERS_SCORE_BAN, pool.now));
        peers_closed(pool.peers, pool.last_peer, pool.now);
        tries++;
    }
    assert_int_equal(tries, connected - 1);
    assert_false(peers_may_accept(pool.peers, &exit.address, pool.now));
    pool_close(&pool);
}

UNIT_TEST(ipv6_is_banned_by_64)
{
    struct pool pool;
    pool_open(&pool, nullptr);
    ban_ms(&pool, 1, host6(1, 1, 1, 1));
    struct endpoint same = host6(1, 1, 1, 77);
    struct endpoint other = host6(1, 1, 2, 1);
    assert_true(peers_is_banned(pool.peers, &same.address, pool.now));
    assert_false(peers_is_banned(pool.peers, &other.address, pool.now));
    pool_close(&pool);
}

UNIT_TEST(bans_double_up_to_a_day_and_are_forgotten_after_two_clean_ones)
{
    struct pool pool;
    pool_open(&pool, nullptr);
    struct endpoint there = host(20, 1, 1, 1);
    int64_t expected = PEERS_BAN_MIN_MS;
    for (unsigned i = 0; i < 12; i++) {
        // Neither a new identity nor a new address resets the length.
        int64_t ms = i % 2 == 0 ? ban_ms(&pool, 1 + i, there) : ban_ms(&pool, i, there);
        assert_int_equal(ms, expected);
        pool_wait(&pool, ms);
        expected = 2 * expected < PEERS_BAN_MAX_MS ? 2 * expected : PEERS_BAN_MAX_MS;
    }
    assert_int_equal(ban_ms(&pool, 11, host(30, 1, 1, 1)), PEERS_BAN_MAX_MS);
    pool_wait(&pool, PEERS_BAN_MAX_MS + PEERS_BAN_FORGET_MS - 1);
    assert_int_equal(ban_ms(&pool, 11, host(30, 1, 1, 1)), PEERS_BAN_MAX_MS);
    pool_wait(&pool, PEERS_BAN_MAX_MS + PEERS_BAN_FORGET_MS);
    assert_int_equal(ban_ms(&pool, 11, host(30, 1, 1, 1)), PEERS_BAN_MIN_MS);
    pool_close(&pool);
}

UNIT_TEST(crowded_pool_bans_by_identity_only)
{
    struct pool pool;
    uint32_t evicted = 0;
    struct peers_config config = {.is_crowded = true};
    pool_open(&pool, &config);
    struct endpoint there = host(20, 1, 1, 1);
    struct transport_key key = key_of(1);
    ban_ms(&pool, 1, there);
    assert_false(peers_is_banned(pool.peers, &there.address, pool.now));
    assert_int_equal(call_us(&pool, 2, there, &evicted), PEERS_ADMITTED);
    assert_int_equal(call_us(&pool, 1, there, &evicted), PEERS_BANNED);
    assert_true(peers_is_banned_node(pool.peers, nullptr, &key, pool.now));
    // The operator's ban applies all the same.
    peers_ban(pool.peers, &there.address, 1000, pool.now);
    assert_true(peers_is_banned(pool.peers, &there.address, pool.now));
    pool_wait(&pool, 1000);
    assert_int_equal(ban_ms(&pool, 3, there),
                     PEERS_BAN_MIN_MS); // the longer bans are those of another node
    pool_close(&pool);
}

static unsigned score_of(const struct pool *pool, uint32_t peer)
{
    struct peers_view view;
    assert_true(peers_view(pool->peers, peer, &view));
    return view.score;
}

static void assert_peers_are_told_apart(struct endpoint gateway)
{
    struct pool pool;
    uint32_t evicted = 0;
    pool_open(&pool, &(struct peers_config){.is_crowded = false});
    ban_ms(&pool, 1, gateway);
    assert_true(peers_may_accept(pool.peers, &gateway.address, pool.now));
    assert_int_equal(call_us(&pool, 1, gateway, &evicted), PEERS_BANNED);
    assert_int_equal(call_us(&pool, 2, gateway, &evicted), PEERS_ADMITTED);
    assert_false(peers_fault(pool.peers, pool.last_peer, 60, pool.now));
    peers_closed(pool.peers, pool.last_peer, pool.now);
    assert_int_equal(call_us(&pool, 3, gateway, &evicted), PEERS_ADMITTED);
    assert_int_equal(score_of(&pool, pool.last_peer), 0);
    assert_int_equal(call_us(&pool, 2, gateway, &evicted), PEERS_ADMITTED);
    assert_int_equal(score_of(&pool, pool.last_peer), 60);
    pool_close(&pool);
}

// An onion service, Docker, a home router, slirp4netns, Tailscale, and Docker with IPv6.
UNIT_TEST(peers_behind_a_private_address_share_neither_bans_nor_points)
{
    assert_peers_are_told_apart(host(127, 0, 0, 1));
    assert_peers_are_told_apart(host(172, 17, 0, 1));
    assert_peers_are_told_apart(host(192, 168, 1, 1));
    assert_peers_are_told_apart(host(10, 0, 2, 100));
    assert_peers_are_told_apart(host(100, 64, 0, 1));
    assert_peers_are_told_apart(
        (struct endpoint){ip_v6((const uint8_t[16]){0xfd, [15] = 1}), 8400});
}

UNIT_TEST(score_halves_each_ten_minutes)
{
    struct pool pool;
    uint32_t evicted;
    pool_open(&pool, nullptr);
    call_us(&pool, 1, apart(1), &evicted);
    assert_false(peers_fault(pool.peers, 1, 99, pool.now));
    pool_wait(&pool, PEERS_SCORE_HALF_MS - 1);
    assert_false(peers_fault(pool.peers, 1, 0, pool.now));
    assert_int_equal(score_of(&pool, 1), 99);
    pool_wait(&pool, 1);
    assert_false(peers_fault(pool.peers, 1, 1, pool.now));
    assert_int_equal(score_of(&pool, 1), 50);
    pool_wait(&pool, 2 * PEERS_SCORE_HALF_MS + 5);
    assert_false(peers_fault(pool.peers, 1, 0, pool.now));
    assert_int_equal(score_of(&pool, 1), 12);
    assert_false(peers_fault(pool.peers, 1, 87, pool.now));
    assert_true(peers_fault(pool.peers, 1, 1, pool.now));
    pool_wait(&pool, INT64_C(100) * PEERS_BAN_FORGET_MS);
    assert_true(peers_fault(pool.peers, 1, 0, pool.now)); // its connection should be closed already
    assert_false(peers_fault(pool.peers, 77, 1000, pool.now));
    pool_close(&pool);
}

UNIT_TEST(huge_faults_do_not_overflow)
{
    struct pool pool;
    uint32_t evicted;
    pool_open(&pool, nullptr);
    call_us(&pool, 1, apart(1), &evicted);
    assert_false(peers_fault(pool.peers, 1, 99, pool.now));
    assert_true(peers_fault(pool.peers, 1, UINT32_MAX, pool.now));
    pool_close(&pool);
}

UNIT_TEST(reconnecting_does_not_reset_the_score)
{
    struct pool pool;
    uint32_t evicted;
    pool_open(&pool, nullptr);
    call_us(&pool, 1, host(20, 1, 1, 1), &evicted);
    assert_false(peers_fault(pool.peers, 1, 80, pool.now));
    peers_closed(pool.peers, 1, pool.now);
    call_us(&pool, 1, host(20, 2, 1, 1), &evicted); // from another address
    assert_false(peers_fault(pool.peers, 2, 10, pool.now));
    peers_closed(pool.peers, 2, pool.now);
    call_us(&pool, 9, host(20, 2, 1, 1), &evicted); // with another identity
    assert_int_equal(score_of(&pool, 3), 90);
    peers_closed(pool.peers, 3, pool.now);
    pool_wait(&pool, PEERS_SCORE_HALF_MS);
    call_us(&pool, 9, host(20, 2, 1, 1), &evicted);
    assert_int_equal(score_of(&pool, 4), 45);
    peers_closed(pool.peers, 4, pool.now);
    call_us(&pool, 10, host(20, 3, 1, 1), &evicted);
    assert_int_equal(score_of(&pool, 5), 0);
    pool_close(&pool);
}

UNIT_TEST(banned_nodes_leave_the_book_and_are_not_heard)
{
    struct pool pool;
    struct peers_dial dial;
    pool_open(&pool, nullptr);
    hear_many(&pool, 1, 3);
    ban_ms(&pool, 1, host(77, 1, 1, 1)); // the same identity from another address
    assert_int_equal(peers_book_count(pool.peers), 2);
    assert_false(hear(&pool, 1, 2, apart(1)));
    struct ip address = apart(2).address;
    peers_ban(pool.peers, &address, 60000, pool.now);
    assert_int_equal(peers_book_count(pool.peers), 1);
    assert_false(hear(&pool, 2, 2, apart(2)));
    assert_true(peers_next_dial(pool.peers, pool.now, &dial));
    assert_int_equal(number_of(&dial.key), 3);
    assert_true(peers_unban(pool.peers, &address));
    assert_false(peers_unban(pool.peers, &address));
    assert_true(hear(&pool, 2, 2, apart(2)));
    pool_close(&pool);
}

UNIT_TEST(table_of_bans_is_bounded_and_the_first_to_end_goes)
{
    struct pool pool;
    struct ip address;
    struct mono_time until;
    size_t count = 0;
    pool_open(&pool, nullptr);
    for (unsigned i = 0; i <= PEERS_BANS_MAX; i++) {
        address = host(20, (uint8_t)(i >> 8), (uint8_t)i, 1).address;
        // Ban number 100 ends first.
        peers_ban(pool.peers, &address, i == 100 ? 1000 : 5000 + (int64_t)i, pool.now);
    }
    for (size_t cursor = 0; peers_next_ban(pool.peers, &cursor, &address, &until);)
        count++;
    assert_int_equal(count, PEERS_BANS_MAX);
    address = host(20, 0, 100, 1).address;
    assert_false(peers_is_banned(pool.peers, &address, pool.now));
    address = host(20, 0, 0, 1).address;
    assert_true(peers_is_banned(pool.peers, &address, pool.now));
    address = host(20, 16, 0, 1).address;
    assert_true(peers_is_banned(pool.peers, &address, pool.now));
    peers_ban(pool.peers, &address, INT64_MAX, pool.now); // must not overflow
    pool_wait(&pool, INT64_C(1000) * 86400 * 365);
    assert_true(peers_is_banned(pool.peers, &address, pool.now));
    pool_close(&pool);
}
