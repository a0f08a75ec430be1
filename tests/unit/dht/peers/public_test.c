// The nodes that serve the miners of others, as a fall-back pool and in a list for people.
#include "tests/support/unit.h"
#include "tests/unit/dht/peers/fixture.h"

#define NONE ((struct endpoint){.port = 0})

UNIT_TEST(node_that_serves_miners_is_found)
{
    struct pool pool;
    struct endpoint found, wanted = apart(51);
    pool_open(&pool, nullptr);
    hear_many(&pool, 1, 50);
    assert_false(peers_find_server(pool.peers, pool.now, &found));
    struct node_record record = record_of(&pool, 51, 1, wanted);
    record.flags |= RECORD_MINERS;
    assert_true(hear_record(&pool, &record));
    hear_many(&pool, 52, 10);
    assert_true(peers_find_server(pool.peers, pool.now, &found));
    assert_true(endpoint_equal(&found, &wanted));
    pool_wait(&pool, (int64_t)RECORD_LIFETIME_SECONDS * 1000);
    assert_false(peers_find_server(pool.peers, pool.now, &found));
    pool_close(&pool);
}

// Two nodes that call each other at once keep one connection; for the other call, the node fails.
UNIT_TEST(connected_node_serves_miners_after_a_failed_call)
{
    struct pool pool;
    struct peers_dial dial;
    struct endpoint found;
    uint32_t evicted;
    pool_open(&pool, nullptr);
    struct node_record record = record_of(&pool, 1, 1, apart(1));
    record.flags |= RECORD_MINERS;
    assert_true(hear_record(&pool, &record));
    assert_true(peers_next_dial(pool.peers, pool.now, &dial));
    peers_failed(pool.peers, &dial.key, pool.now);
    assert_false(peers_find_server(pool.peers, pool.now, &found));
    assert_int_equal(call_us(&pool, 1, apart(1), &evicted), PEERS_ADMITTED);
    assert_true(peers_find_server(pool.peers, pool.now, &found));
    assert_true(endpoint_equal(&found, &dial.endpoint));
    pool_close(&pool);
}

static bool hear_public(struct pool *pool, unsigned n, struct endpoint first,
                        struct endpoint second)
{
    struct node_record record = record_of(pool, n, 1, first);
    record_set_endpoint(&record, &second);
    record.flags |= RECORD_MINERS;
    return hear_record(pool, &record);
}

// A public node that connects from the address in its record.
static void meet_public(struct pool *pool, unsigned n, struct endpoint endpoint)
{
    uint32_t evicted;
    assert_true(hear_public(pool, n, endpoint, NONE));
    assert_int_equal(call_us(pool, n, endpoint, &evicted), PEERS_ADMITTED);
}

UNIT_TEST(list_has_only_public_nodes_with_a_current_record)
{
    struct pool pool;
    struct public_node nodes[PEERS_PUBLIC_MAX];
    struct endpoint wanted = apart(51);
    pool_open(&pool, nullptr);
    hear_many(&pool, 1, 50);
    meet_public(&pool, 51, wanted);
    assert_int_equal(peers_list_public(pool.peers, pool.now, nodes), 1);
    assert_true(endpoint_equal(&nodes[0].endpoint, &wanted) && nodes[0].is_confirmed);
    pool_wait(&pool, (int64_t)RECORD_LIFETIME_SECONDS * 1000);
    assert_int_equal(peers_list_public(pool.peers, pool.now, nodes), 0);
    pool_close(&pool);
}

UNIT_TEST(invented_addresses_get_few_places_and_the_last_ones)
{
    struct pool pool;
    struct public_node nodes[PEERS_PUBLIC_MAX];
    uint32_t evicted;
    pool_open(&pool, nullptr);
    for (unsigned n = 1; n <= 500; n++)
        assert_true(hear_public(&pool, n, apart(n), NONE));
    // A connection from elsewhere does not confirm the address in a record.
    assert_int_equal(call_us(&pool, 1, apart(700), &evicted), PEERS_ADMITTED);
    meet_public(&pool, 600, apart(600));
    assert_int_equal(peers_list_public(pool.peers, pool.now, nodes),
                     1 + PEERS_PUBLIC_UNCONFIRMED_MAX);
    assert_true(nodes[0].is_confirmed && !nodes[1].is_confirmed);
    for (unsigned n = 601; n <= 620; n++)
        meet_public(&pool, n, apart(n));
    assert_int_equal(peers_list_public(pool.peers, pool.now, nodes), PEERS_PUBLIC_MAX);
    assert_true(nodes[PEERS_PUBLIC_MAX - 1].is_confirmed);
    pool_close(&pool);
}

UNIT_TEST(node_stays_confirmed_after_a_call_until_one_fails)
{
    struct pool pool;
    struct public_node nodes[PEERS_PUBLIC_MAX];
    struct peers_dial dial;
    uint32_t peer;
    pool_open(&pool, nullptr);
    assert_true(hear_public(&pool, 1, apart(1), NONE));
    assert_true(dial_one(&pool, &dial, &peer));
    pool_wait(&pool, PEERS_ROTATE_MS);
    peers_closed(pool.peers, peer, pool.now);
    assert_int_equal(peers_list_public(pool.peers, pool.now, nodes), 1);
    assert_true(nodes[0].is_confirmed);
    pool_wait(&pool, PEERS_ROTATE_MS);
    assert_true(peers_next_dial(pool.peers, pool.now, &dial));
    peers_failed(pool.peers, &dial.key, pool.now);
    assert_int_equal(peers_list_public(pool.peers, pool.now, nodes), 0);
    pool_close(&pool);
}

// A connection by IPv6 confirms a node whose IPv4 address may be invented.
UNIT_TEST(one_network_gets_one_place_in_either_family)
{
    struct pool pool;
    struct public_node nodes[PEERS_PUBLIC_MAX];
    uint32_t evicted;
    pool_open(&pool, nullptr);
    for (uint8_t n = 1; n <= 5; n++) {
        meet_public(&pool, n, host(40, 1, n, 1));
        assert_true(hear_public(&pool, 10u + n, apart(n), host6(1, n, 1, 1)));
        assert_int_equal(call_us(&pool, 10u + n, host6(1, n, 1, 1), &evicted), PEERS_ADMITTED);
    }
    assert_int_equal(peers_list_public(pool.peers, pool.now, nodes), 2);
    pool_close(&pool);
}

static void assert_confirmed_at(const struct pool *pool, struct endpoint wanted)
{
    struct public_node nodes[PEERS_PUBLIC_MAX];
    assert_int_equal(peers_list_public(pool->peers, pool->now, nodes), 1);
    assert_true(nodes[0].is_confirmed && endpoint_equal(&nodes[0].endpoint, &wanted));
}

UNIT_TEST(caller_is_listed_with_the_address_that_it_has_used)
{
    struct pool pool;
    struct public_node nodes[PEERS_PUBLIC_MAX];
    uint32_t evicted;
    pool_open(&pool, nullptr);
    assert_true(hear_public(&pool, 1, host(40, 1, 1, 1), host6(1, 1, 1, 1)));
    assert_int_equal(call_us(&pool, 1, host6(1, 1, 1, 1), &evicted), PEERS_ADMITTED);
    assert_confirmed_at(&pool, host6(1, 1, 1, 1));
    // Its other address does not take the place of a node that is really in that network.
    meet_public(&pool, 2, host(40, 1, 2, 1));
    assert_int_equal(peers_list_public(pool.peers, pool.now, nodes), 2);
    pool_close(&pool);
}

UNIT_TEST(called_node_is_listed_with_the_address_that_has_answered)
{
    struct pool pool;
    struct peers_dial dial;
    uint32_t peer;
    pool_open(&pool, nullptr);
    struct identity identity;
    struct node_record record;
    struct endpoint dead = apart(1), alive = host6(1, 1, 1, 1);
    node_identity(&identity, 1000);
    record_init(&record, &identity, &pool.membership, 1, pool.now.wall);
    record_set_endpoint(&record, &dead);
    record_set_endpoint(&record, &alive);
    record.flags |= RECORD_MINERS;
    record_sign(&record, &identity); // loading checks the signature
    assert_true(hear_record(&pool, &record));
    assert_true(peers_next_dial(pool.peers, pool.now, &dial));
    peers_failed(pool.peers, &dial.key, pool.now);
    pool_wait(&pool, PEERS_RETRY_MIN_MS);
    assert_true(dial_one(&pool, &dial, &peer));
    pool_wait(&pool, PEERS_ROTATE_MS);
    peers_closed(pool.peers, peer, pool.now);
    assert_confirmed_at(&pool, host6(1, 1, 1, 1));

    struct buffer saved = buffer_init(4096);
    peers_save(pool.peers, &saved);
    pool_close(&pool);
    pool_open(&pool, nullptr);
    assert_true(peers_load(pool.peers, saved.data, saved.size, pool.now));
    assert_confirmed_at(&pool, host6(1, 1, 1, 1));
    buffer_clear(&saved);
    pool_close(&pool);
}

// Otherwise a stranger could choose addresses that come first at every node.
UNIT_TEST(each_node_has_an_order_of_its_own)
{
    struct pool pool;
    struct public_node nodes[2][PEERS_PUBLIC_MAX];
    pool_open(&pool, nullptr);
    for (size_t i = 0; i < 2; i++) {
        struct peers_config config = pool_config(&pool);
        peers_free(pool.peers);
        pool.peers = peers_new(&pool.env, &config);
        for (unsigned n = 1; n <= 500; n++)
            assert_true(hear_public(&pool, n, apart(n), NONE));
        peers_list_public(pool.peers, pool.now, nodes[i]);
    }
    assert_false(endpoint_equal(&nodes[0][0].endpoint, &nodes[1][0].endpoint));
    pool_close(&pool);
}

UNIT_TEST(private_addresses_are_listed_only_in_a_crowded_pool)
{
    struct pool pool;
    struct public_node nodes[PEERS_PUBLIC_MAX];
    struct endpoint outside = host6(1, 1, 1, 1);
    pool_open(&pool, nullptr);
    assert_false(hear_public(&pool, 1, host(192, 168, 1, 1), NONE));
    assert_true(hear_public(&pool, 2, host(192, 168, 1, 2), outside));
    assert_int_equal(peers_list_public(pool.peers, pool.now, nodes), 1);
    assert_true(endpoint_equal(&nodes[0].endpoint, &outside));
    pool_close(&pool);

    pool_open(&pool, &(struct peers_config){.is_crowded = true});
    meet_public(&pool, 1, host(192, 168, 1, 1));
    meet_public(&pool, 2, host(192, 168, 1, 2));
    assert_int_equal(peers_list_public(pool.peers, pool.now, nodes), 2);
    pool_close(&pool);
}
