#include "tests/support/unit.h"
#include "tests/unit/dht/peers/fixture.h"

#define OPEN_PLACES (PEERS_INBOUND - PEERS_INBOUND_WORK)

// Every second, another node connects, each from a network of its own. In an empty pool, node n
// gets connection n + 1.
static void fill(struct pool *pool, unsigned count)
{
    uint32_t evicted;
    for (unsigned n = 0; n < count; n++) {
        assert_int_equal(call_us(pool, n, apart(n), &evicted), PEERS_ADMITTED);
        pool_wait(pool, 1000);
    }
}

static enum peers_admission worker_calls(struct pool *pool, unsigned n, struct endpoint endpoint,
                                         uint32_t *evicted)
{
    struct peers_connection connection = connection_with(pool, n, PEER_INBOUND, endpoint);
    connection.has_work = true;
    return peers_opened(pool->peers, &connection, pool->now, evicted);
}

UNIT_TEST(peer_cannot_move_to_an_address_that_is_full)
{
    struct pool pool;
    uint32_t evicted = 0;
    pool_open(&pool, nullptr);
    for (unsigned n = 0; n < 6; n++)
        assert_int_equal(call_us(&pool, n, host(99, 1, 1, 1), &evicted), PEERS_ADMITTED);
    assert_int_equal(call_us(&pool, 0, host(99, 1, 1, 1), &evicted), PEERS_DUPLICATE_EVICTS);
    assert_int_equal(call_us(&pool, 6, apart(6), &evicted), PEERS_ADMITTED);
    assert_int_equal(call_us(&pool, 6, host(99, 1, 1, 1), &evicted), PEERS_FULL);
    assert_int_equal(call_us(&pool, 6, apart(7), &evicted), PEERS_DUPLICATE_EVICTS);
    pool_close(&pool);
}

UNIT_TEST(places_for_work_are_lent_until_nodes_that_prove_it_come)
{
    struct pool pool;
    uint32_t evicted = 0;
    pool_open(&pool, nullptr);
    fill(&pool, PEERS_INBOUND);
    for (unsigned n = 0; n < PEERS_INBOUND_WORK; n++) {
        assert_int_equal(worker_calls(&pool, 200 + n, apart(200 + n), &evicted),
                         PEERS_ADMITTED_EVICTS);
        assert_true(evicted <= PEERS_INBOUND);
    }
    assert_int_equal(worker_calls(&pool, 300, apart(300), &evicted), PEERS_ADMITTED_EVICTS);
    assert_int_equal(peers_count(pool.peers, PEER_INBOUND), PEERS_INBOUND);
    pool_close(&pool);
}

UNIT_TEST(proof_of_work_after_the_handshake_protects)
{
    struct pool pool;
    uint32_t evicted = 0;
    pool_open(&pool, nullptr);
    fill(&pool, PEERS_INBOUND);
    peers_proved_work(pool.peers, PEERS_INBOUND);
    for (unsigned n = 100; n < 110; n++)
        assert_int_equal(call_us(&pool, n, apart(n), &evicted), PEERS_ADMITTED_EVICTS);
    assert_true(is_there(&pool, PEERS_INBOUND));
    pool_close(&pool);
}

UNIT_TEST(held_peer_is_not_evicted)
{
    struct pool pool;
    uint32_t evicted = 0;
    pool_open(&pool, nullptr);
    fill(&pool, PEERS_INBOUND);
    for (uint32_t peer = 1; peer <= PEERS_INBOUND; peer++)
        peers_hold(pool.peers, peer, mono_after(pool.now.mono, 1000));
    assert_int_equal(worker_calls(&pool, 100, apart(100), &evicted), PEERS_FULL);
    pool_wait(&pool, 1000);
    assert_int_equal(call_us(&pool, 100, apart(100), &evicted), PEERS_ADMITTED_EVICTS);
    pool_close(&pool);
}

UNIT_TEST(those_without_work_never_displace_those_who_prove_it)
{
    struct pool pool;
    uint32_t evicted = 0;
    pool_open(&pool, nullptr);
    for (unsigned n = 0; n < PEERS_INBOUND_WORK; n++)
        assert_int_equal(worker_calls(&pool, n, apart(n), &evicted), PEERS_ADMITTED);
    for (unsigned n = 100; n < 400; n++) {
        call_us(&pool, n, apart(n), &evicted);
        pool_wait(&pool, 100);
    }
    for (uint32_t peer = 1; peer <= PEERS_INBOUND_WORK; peer++)
        assert_true(is_there(&pool, peer));
    assert_int_equal(peers_count(pool.peers, PEER_INBOUND), PEERS_INBOUND);
    pool_close(&pool);
}

static size_t count_first(const struct pool *pool, uint32_t count)
{
    size_t left = 0;
    for (uint32_t peer = 1; peer <= count; peer++)
        left += is_there(pool, peer);
    return left;
}

UNIT_TEST(one_network_does_not_displace_others)
{
    struct pool pool;
    uint32_t evicted = 0;
    pool_open(&pool, nullptr);
    fill(&pool, PEERS_INBOUND);
    for (unsigned n = 0; n < 65; n++) {
        call_us(&pool, 1000 + n, host(99, 1, (uint8_t)n, 1), &evicted);
        pool_wait(&pool, 1000);
    }
    // The first one may take a slot, as any new node; the others then replace each other.
    assert_true(count_first(&pool, PEERS_INBOUND) >= PEERS_INBOUND - 1);
    pool_close(&pool);
}

UNIT_TEST(network_that_came_first_gives_way_to_others)
{
    struct pool pool;
    uint32_t evicted = 0;
    pool_open(&pool, nullptr);
    for (unsigned n = 0; n < 65; n++) {
        call_us(&pool, 1000 + n, host(99, 1, (uint8_t)n, 1), &evicted);
        pool_wait(&pool, 1000);
    }
    uint32_t first = pool.last_peer;
    for (unsigned n = 0; n < 12; n++) {
        assert_int_equal(call_us(&pool, n, apart(n), &evicted), PEERS_ADMITTED_EVICTS);
        assert_true(evicted <= first);
        pool_wait(&pool, 1000);
    }
    pool_close(&pool);
}

UNIT_TEST(flood_from_many_networks_leaves_the_protected_ones)
{
    struct pool pool;
    uint32_t evicted = 0;
    pool_open(&pool, nullptr);
    fill(&pool, PEERS_INBOUND);
    // The youngest of all, protected by their behaviour: four are near, four deliver shares.
    for (uint32_t peer = PEERS_INBOUND - 7; peer <= PEERS_INBOUND - 4; peer++)
        peers_round_trip(pool.peers, peer, 5);
    for (uint32_t peer = PEERS_INBOUND - 3; peer <= PEERS_INBOUND; peer++)
        peers_delivered(pool.peers, peer, pool.now);
    for (unsigned n = 0; n < 1000; n++) {
        enum peers_admission admission = call_us(&pool, 1000 + n, apart(1000 + n), &evicted);
        assert_int_equal(admission, PEERS_ADMITTED_EVICTS);
        peers_round_trip(pool.peers, pool.last_peer, 20);
        pool_wait(&pool, 10);
    }
    for (uint32_t peer = PEERS_INBOUND - 7; peer <= PEERS_INBOUND; peer++)
        assert_true(is_there(&pool, peer));
    // Of the remaining ones, the older half stays.
    assert_true(count_first(&pool, PEERS_INBOUND) >= 8 + (PEERS_INBOUND - 16) / 2);
    assert_true(count_first(&pool, 15) == 15);
    pool_close(&pool);
}

// Which peer the first new node replaces, if only age and network differ.
static uint32_t first_evicted(uint64_t seed)
{
    struct pool pool;
    uint32_t evicted = 0;
    pool_open(&pool, nullptr);
    peers_free(pool.peers);
    pool.seeded.state = seed;
    struct peers_config config = pool_config(&pool);
    pool.peers = peers_new(&pool.env, &config);
    fill(&pool, PEERS_INBOUND);
    assert_int_equal(call_us(&pool, 1000, apart(1000), &evicted), PEERS_ADMITTED_EVICTS);
    pool_close(&pool);
    return evicted;
}

// Peers of four networks are protected, of 64; a secret key selects them at the start.
UNIT_TEST(protected_networks_cannot_be_foretold)
{
    unsigned is_youngest = 0;
    for (uint64_t seed = 0; seed < 100; seed++) {
        uint32_t evicted = first_evicted(seed);
        assert_int_equal(evicted, first_evicted(seed));
        assert_in_range(evicted, PEERS_INBOUND - 4, PEERS_INBOUND);
        is_youngest += evicted == PEERS_INBOUND;
    }
    assert_in_range(is_youngest, 80, 99);
}

UNIT_TEST(work_protects_where_its_network_is_the_largest)
{
    struct pool pool;
    uint32_t evicted = 0;
    pool_open(&pool, nullptr);
    fill(&pool, OPEN_PLACES);
    for (unsigned n = 0; n < PEERS_INBOUND_WORK; n++) {
        worker_calls(&pool, 200 + n, host(99, 1, (uint8_t)n, 1), &evicted);
        pool_wait(&pool, 1000);
    }
    for (unsigned n = 0; n < 10; n++) {
        assert_int_equal(worker_calls(&pool, 300 + n, apart(300 + n), &evicted),
                         PEERS_ADMITTED_EVICTS);
        assert_true(evicted <= OPEN_PLACES || evicted > PEERS_INBOUND);
    }
    pool_close(&pool);
}

UNIT_TEST(age_protects_where_its_network_is_the_largest)
{
    struct pool pool;
    uint32_t evicted = 0;
    pool_open(&pool, nullptr);
    for (unsigned n = 0; n < 20; n++) {
        assert_int_equal(call_us(&pool, 500 + n, host(99, 1, (uint8_t)n, 1), &evicted),
                         PEERS_ADMITTED);
        pool_wait(&pool, 1000);
    }
    fill(&pool, PEERS_INBOUND - 20);
    assert_int_equal(call_us(&pool, 600, apart(600), &evicted), PEERS_ADMITTED_EVICTS);
    assert_true(evicted > 20);
    pool_close(&pool);
}

UNIT_TEST(few_places_are_all_protected)
{
    struct pool pool;
    uint32_t evicted = 0;
    struct peers_config config = {.inbound_max = 4};
    pool_open(&pool, &config);
    fill(&pool, 4);
    assert_int_equal(call_us(&pool, 100, apart(100), &evicted), PEERS_FULL);
    // One of four slots is reserved for work.
    assert_int_equal(worker_calls(&pool, 101, apart(101), &evicted), PEERS_ADMITTED_EVICTS);
    assert_int_equal(worker_calls(&pool, 102, apart(102), &evicted), PEERS_FULL);
    assert_int_equal(peers_count(pool.peers, PEER_INBOUND), 4);
    pool_close(&pool);
}

UNIT_TEST(crowded_pool_evicts_its_youngest)
{
    struct pool pool;
    uint32_t evicted = 0;
    struct peers_config config = {.is_crowded = true};
    pool_open(&pool, &config);
    for (unsigned n = 0; n < PEERS_INBOUND; n++) {
        assert_int_equal(call_us(&pool, n, host(127, 0, 0, 1), &evicted), PEERS_ADMITTED);
        pool_wait(&pool, 1000);
    }
    assert_int_equal(call_us(&pool, 100, host(127, 0, 0, 1), &evicted), PEERS_ADMITTED_EVICTS);
    assert_int_equal(evicted, PEERS_INBOUND);
    pool_close(&pool);
}

static size_t count_admitted(struct pool *pool, unsigned first, struct endpoint endpoint)
{
    size_t admitted = 0;
    uint32_t evicted;
    for (unsigned n = first; n < first + 20; n++) {
        endpoint.port++;
        admitted += call_us(pool, n, endpoint, &evicted) == PEERS_ADMITTED;
    }
    return admitted;
}

UNIT_TEST(one_address_gets_six_places_and_its_network_twelve)
{
    struct pool pool;
    uint32_t evicted;
    pool_open(&pool, nullptr);
    assert_int_equal(count_admitted(&pool, 100, host(99, 1, 1, 1)), 6);
    assert_int_equal(count_admitted(&pool, 200, host(99, 1, 1, 2)), 6);
    assert_int_equal(count_admitted(&pool, 300, host(99, 1, 1, 3)), 0);
    assert_int_equal(count_admitted(&pool, 400, host(99, 1, 2, 1)), 6);
    assert_int_equal(count_admitted(&pool, 500, host6(1, 1, 1, 1)), 6);
    assert_int_equal(count_admitted(&pool, 600, host6(1, 1, 1, 2)), 0);
    // A node that has restarted takes its old place, and a closed connection frees one.
    assert_int_equal(call_us(&pool, 100, host(99, 1, 1, 1), &evicted), PEERS_DUPLICATE_EVICTS);
    peers_closed(pool.peers, 2, pool.now);
    assert_int_equal(count_admitted(&pool, 700, host(99, 1, 1, 1)), 1);
    pool_close(&pool);
}

UNIT_TEST(private_address_has_no_limit)
{
    struct pool pool;
    pool_open(&pool, nullptr);
    assert_int_equal(count_admitted(&pool, 100, host(172, 17, 0, 1)), 20);
    pool_close(&pool);
}

UNIT_TEST(address_in_a_crowded_pool_has_no_limit)
{
    struct pool pool;
    pool_open(&pool, &(struct peers_config){.is_crowded = true});
    assert_int_equal(count_admitted(&pool, 100, host(99, 1, 1, 1)), 20);
    pool_close(&pool);
}
