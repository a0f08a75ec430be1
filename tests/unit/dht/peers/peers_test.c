// Connections: admission, duplicates, identification of peers.
#include "tests/support/unit.h"
#include "tests/unit/dht/peers/fixture.h"

// Opens connection 1 or 2 with node n at the node under test, which dialled connection `own`.
static enum peers_admission open_at(struct pool *pool, unsigned n, uint32_t peer, uint32_t own,
                                    uint32_t *evicted)
{
    struct peers_connection connection = {.peer = peer,
                                          .way = peer == own ? PEER_OUTBOUND : PEER_INBOUND,
                                          .endpoint = apart(n),
                                          .id = id_of(n),
                                          .key = key_of(n)};
    return peers_opened(pool->peers, &connection, pool->now, evicted);
}

// Nodes 1 and 2 dialled each other at the same time, connections 1 and 2. Returns which one node
// `self` keeps if the handshakes end in this order.
static uint32_t kept_connection(unsigned self, uint32_t first, uint32_t second,
                                enum peer_role *role)
{
    struct pool pool;
    struct peers_config config = {.own = id_of(self)};
    struct peers_dial dial;
    unsigned other = 3 - self;
    uint32_t evicted = 0;
    pool_open(&pool, &config);
    assert_true(hear(&pool, other, 1, apart(other)));
    assert_true(peers_next_dial(pool.peers, pool.now, &dial));
    pool.last_peer = 2;
    assert_int_equal(open_at(&pool, other, first, self, &evicted), PEERS_ADMITTED);
    enum peers_admission admission = open_at(&pool, other, second, self, &evicted);
    uint32_t kept = is_there(&pool, 1) ? 1 : 2;
    assert_int_not_equal(is_there(&pool, 1), is_there(&pool, 2));
    assert_int_equal(admission, kept == second ? PEERS_DUPLICATE_EVICTS : PEERS_DUPLICATE);
    if (kept == second)
        assert_int_equal(evicted, first);
    *role = role_of(&pool, kept);
    assert_false(peers_next_dial(pool.peers, pool.now, &dial));
    pool_close(&pool);
    return kept;
}

UNIT_TEST(both_sides_keep_the_same_connection_in_all_orders)
{
    struct node_id ids[] = {id_of(1), id_of(2)};
    uint32_t expected = hash_compare(&ids[0].hash, &ids[1].hash) < 0 ? 1 : 2;
    for (unsigned self = 1; self <= 2; self++) {
        enum peer_role role;
        assert_int_equal(kept_connection(self, 1, 2, &role), expected);
        // It fills the slot that the node was dialled for, whichever connection stays.
        assert_int_equal(role, PEER_ROLE_RANDOM);
        assert_int_equal(kept_connection(self, 2, 1, &role), expected);
        assert_int_equal(role, PEER_ROLE_RANDOM);
    }
}

UNIT_TEST(duplicates_end_alike_where_the_called_one_is_not_known)
{
    // Both nodes were configured by the operators, so the caller knows a key, but no id.
    for (unsigned order = 0; order < 2; order++) {
        uint32_t kept[2];
        for (unsigned self = 1; self <= 2; self++) {
            struct pool pool;
            struct peers_config config = {.own = id_of(self)};
            struct endpoint endpoint = apart(3 - self);
            struct transport_key key = key_of(3 - self);
            uint32_t evicted;
            pool_open(&pool, &config);
            assert_true(peers_add_fixed(pool.peers, &endpoint, &key));
            struct peers_dial dial;
            assert_true(peers_next_dial(pool.peers, pool.now, &dial));
            struct peers_connection out = {self, PEER_OUTBOUND, endpoint, .key = key};
            struct peers_connection in = {3 - self, PEER_INBOUND, endpoint, id_of(3 - self),
                                          .key = key};
            peers_opened(pool.peers, order == 0 ? &out : &in, pool.now, &evicted);
            peers_opened(pool.peers, order == 0 ? &in : &out, pool.now, &evicted);
            kept[self - 1] = is_there(&pool, 1) ? 1 : 2;
            assert_int_not_equal(is_there(&pool, 1), is_there(&pool, 2));
            struct peers_view view;
            struct node_id id = id_of(3 - self);
            assert_true(peers_view(pool.peers, kept[self - 1], &view));
            assert_memory_equal(&view.connection.id, &id,
                                sizeof id); // taken from the other connection
            assert_int_equal(view.role, PEER_ROLE_SEED);
            pool_close(&pool);
        }
        assert_int_equal(kept[0], kept[1]);
    }
}

UNIT_TEST(newer_inbound_connection_replaces_the_older)
{
    struct pool pool;
    uint32_t evicted = 0;
    pool_open(&pool, nullptr);
    assert_int_equal(call_us(&pool, 1, apart(1), &evicted), PEERS_ADMITTED);
    peers_delivered(pool.peers, 1, pool.now);
    assert_false(peers_fault(pool.peers, 1, 40, pool.now));
    assert_int_equal(call_us(&pool, 1, apart(9), &evicted), PEERS_DUPLICATE_EVICTS);
    assert_int_equal(evicted, 1);
    assert_false(is_there(&pool, 1));
    peers_closed(pool.peers, 1, pool.now); // does not affect the new one
    struct peers_view view;
    assert_true(peers_view(pool.peers, 2, &view));
    assert_int_equal(view.score, 40);
    assert_int_equal(view.delivered, 1);
    assert_int_equal(peers_count(pool.peers, PEER_INBOUND), 1);
    pool_close(&pool);
}

UNIT_TEST(duplicates_do_not_fill_inbound_places_beyond_their_number)
{
    struct pool pool;
    struct peers_dial dial;
    struct peers_config config = {.inbound_max = 16};
    memset(config.own.hash.bytes, 0xff, sizeof config.own.hash.bytes); // all other ids are smaller
    uint32_t evicted = 0;
    uint32_t peer = 0;
    pool_open(&pool, &config);
    for (unsigned n = 100; n < 116; n++)
        assert_int_equal(call_us(&pool, n, apart(n), &evicted), PEERS_ADMITTED);
    hear_many(&pool, 0, 5);
    for (unsigned i = 0; i < 5; i++) {
        assert_true(dial_one(&pool, &dial, &peer));
        unsigned n = number_of(&dial.key);
        assert_int_equal(call_us(&pool, n, apart(n), &evicted), PEERS_DUPLICATE_EVICTS);
        assert_int_equal(evicted, peer);
        assert_int_equal(role_of(&pool, pool.last_peer), PEER_ROLE_RANDOM);
    }
    assert_int_equal(peers_count(pool.peers, PEER_INBOUND), 16 + 5);
    // These five count as outbound: they use no inbound slot and cannot be evicted.
    for (unsigned n = 116; n < 200; n++) {
        call_us(&pool, n, apart(n), &evicted);
        assert_int_equal(count_roles(&pool, PEER_ROLE_RANDOM), 5);
        assert_int_equal(peers_count(pool.peers, PEER_INBOUND), 16 + 5);
    }
    pool_close(&pool);
}

UNIT_TEST(own_node_is_known)
{
    struct pool pool;
    uint32_t evicted;
    struct peers_config config = {.own = id_of(1)};
    pool_open(&pool, &config);
    assert_int_equal(call_us(&pool, 1, apart(1), &evicted), PEERS_IS_SELF);
    assert_int_equal(peers_count(pool.peers, PEER_INBOUND), 0);
    pool_close(&pool);
}

UNIT_TEST(who_was_called_is_known_by_the_record_it_sends)
{
    struct pool pool;
    uint32_t evicted;
    struct peers_view view;
    struct node_id honest = id_of(1);
    pool_open(&pool, nullptr);
    // Node 2 signed a record with node 1's key. The connection proves only the key.
    struct node_record lie = record_of(&pool, 2, 1, apart(2));
    lie.transport_key = key_of(1);
    assert_true(hear_record(&pool, &lie));
    struct peers_connection connection = connection_with(&pool, 2, PEER_OUTBOUND, apart(2));
    connection.key = key_of(1);
    assert_int_equal(peers_opened(pool.peers, &connection, pool.now, &evicted), PEERS_ADMITTED);
    struct node_record true_one = record_of(&pool, 1, 1, apart(1));
    struct node_record others = record_of(&pool, 3, 1, apart(3));
    assert_false(peers_identify(pool.peers, 1, &others));
    assert_true(peers_identify(pool.peers, 1, &true_one));
    assert_true(peers_identify(pool.peers, 1, &true_one));
    assert_true(peers_view(pool.peers, 1, &view));
    assert_memory_equal(&view.connection.id, &honest, sizeof honest);
    assert_int_equal(peers_book_count(pool.peers), 0);
    assert_false(peers_identify(pool.peers, 7, &true_one));
    // An inbound peer has proven its id.
    call_us(&pool, 5, apart(5), &evicted);
    lie.transport_key = key_of(5);
    assert_false(peers_identify(pool.peers, 2, &lie));
    pool_close(&pool);
}

UNIT_TEST(calls_that_were_not_asked_for_are_bounded)
{
    struct pool pool;
    uint32_t evicted;
    unsigned admitted = 0;
    pool_open(&pool, nullptr);
    for (unsigned n = 0; n < 50; n++) {
        struct peers_connection connection = connection_with(&pool, n, PEER_OUTBOUND, apart(n));
        admitted += peers_opened(pool.peers, &connection, pool.now, &evicted) == PEERS_ADMITTED;
    }
    assert_int_equal(admitted, PEERS_OUTBOUND + PEERS_EXTRA);
    pool_close(&pool);
}

static void open_dialled(struct pool *pool, const struct peers_dial *dial)
{
    uint32_t evicted;
    struct peers_connection connection =
        connection_with(pool, number_of(&dial->key), PEER_OUTBOUND, dial->endpoint);
    peers_opened(pool->peers, &connection, pool->now, &evicted);
}

// Compares two runs with unknown numbers and random calls; the results must be equal.
static uint64_t random_run(uint64_t seed)
{
    struct pool pool;
    struct seeded choices = {seed};
    uint64_t trace = 0;
    pool_open(&pool, nullptr);
    for (unsigned step = 0; step < 6000; step++) {
        struct peers_dial dial;
        uint32_t peer = 0;
        uint32_t evicted = 0;
        unsigned n = (unsigned)seeded_below(&choices, 400);
        uint32_t some = 1 + (uint32_t)seeded_below(&choices, pool.last_peer + 1);
        switch (seeded_below(&choices, 10)) {
        case 0:
            hear(&pool, n, 1 + seeded_below(&choices, 9), apart(n / 2));
            break;
        case 1:
            trace += (uint64_t)call_us(&pool, n, apart(n), &evicted) + evicted;
            break;
        case 2:
            peers_closed(pool.peers, some, pool.now);
            break;
        case 3:
            trace += peers_fault(pool.peers, some, (unsigned)n / 4, pool.now);
            break;
        case 4:
            peers_delivered(pool.peers, some, pool.now);
            peers_proved_work(pool.peers, some);
            break;
        case 5:
            peers_round_trip(pool.peers, some, n);
            break;
        case 6:
            if (peers_next_drop(pool.peers, pool.now, &peer))
                trace = trace * 31 + peer;
            break;
        case 7:
            if (!peers_next_dial(pool.peers, pool.now, &dial))
                break;
            trace = trace * 31 + number_of(&dial.key);
            if (n % 2 == 0)
                peers_failed(pool.peers, &dial.key, pool.now);
            else
                open_dialled(&pool, &dial);
            break;
        default:
            pool_wait(&pool, (int64_t)seeded_below(&choices, 20000));
        }
        trace = trace * 31 + peers_book_count(pool.peers);
        size_t inbound = peers_count(pool.peers, PEER_INBOUND);
        size_t outbound = peers_count(pool.peers, PEER_OUTBOUND);
        assert_true(inbound + outbound <= PEERS_INBOUND + PEERS_OUTBOUND + PEERS_EXTRA);
        assert_true(outbound <= PEERS_OUTBOUND + PEERS_EXTRA);
        trace = trace * 31 + inbound * 100 + outbound;
    }
    pool_close(&pool);
    return trace;
}

UNIT_TEST(any_order_of_calls_keeps_the_bounds_and_is_repeatable)
{
    for (uint64_t seed = 1; seed <= 20; seed++)
        assert_true(random_run(seed) == random_run(seed));
}
