// Nodes that know only an address: seeds without a key, and nodes behind routers that dial each
// other from their listening ports.
#include "dht/network/state.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/network/fixture.h"

#define SECOND_MS 1000
#define MINUTE_MS 60000
#define DELAY_MS  55 // the longest of the toynet

// Strangers: none has a seed.
static struct network_toynet *strangers(uint64_t seed, size_t count, bool has_filter)
{
    struct network_toynet *toynet = network_toynet_new(seed);
    for (size_t i = 0; i < count; i++) {
        struct net_node *node = net_add(toynet);
        node->has_filter = has_filter;
        node->network = network_new(&toynet->env, &node->config, net_now(node));
    }
    return toynet;
}

static struct net_node *with_key(struct network_toynet *toynet, bool is_smaller)
{
    int order = memcmp(&toynet->nodes[0].identity.dht_key, &toynet->nodes[1].identity.dht_key,
                       sizeof(struct dht_key));
    return &toynet->nodes[(order < 0) == is_smaller ? 0 : 1];
}

// Knocks as rendezvous does at an address that it has found.
static void knock(struct net_node *from, const struct net_node *to)
{
    dht_knock(from->network->dht, &to->endpoint, net_now(from));
    network_tick(from->network, net_now(from));
}

static struct network_peer_view only_peer(const struct net_node *node)
{
    struct network_peer_view view;
    struct network_peer_view other;
    uint32_t cursor = 0;
    assert_true(network_next_peer(node->network, &cursor, &view));
    assert_false(network_next_peer(node->network, &cursor, &other));
    assert_true(view.is_open);
    return view;
}

static void assert_joined(struct net_node *a, struct net_node *b)
{
    assert_int_not_equal(only_peer(a).peer.connection.way, only_peer(b).peer.connection.way);
    assert_int_equal(stats_of(a).punches + stats_of(b).punches, 0);
    struct hash256 id = net_mine(a, true);
    net_run(a->toynet, 2 * SECOND_MS);
    assert_int_equal(net_count_having(a->toynet, &id), 2);
}

UNIT_TEST(two_dials_become_one_connection_that_the_smaller_key_begins)
{
    for (unsigned is_smaller_late = 0; is_smaller_late < 2; is_smaller_late++) {
        struct network_toynet *toynet = strangers(1, 2, true);
        struct net_node *late = with_key(toynet, is_smaller_late);
        struct net_node *early = with_key(toynet, !is_smaller_late);
        knock(late, early); // is dropped, but opens the router
        net_run(toynet, SECOND_MS);
        knock(early, late);
        net_run(toynet, 19 * SECOND_MS);
        assert_int_equal(stats_of(early).punches, 1);
        assert_int_equal(early->written_ms + late->written_ms, 0);
        int64_t knocked_ms = toynet->now.mono.ms;
        knock(late, early);
        net_run(toynet, SECOND_MS);
        assert_int_equal(only_peer(with_key(toynet, true)).peer.connection.way, PEER_OUTBOUND);
        assert_in_range(with_key(toynet, true)->written_ms - knocked_ms, 0, 6 * DELAY_MS);
        assert_joined(early, late);
        assert_int_equal(stats_of(early).accepted + stats_of(late).accepted, 0);
        net_run(toynet, 10 * MINUTE_MS);
        assert_int_equal(early->opened + late->opened, 2);
        assert_int_equal(early->closed + late->closed, 0);
        assert_false(stats_of(early).is_reachable || stats_of(late).is_reachable);
        network_toynet_free(toynet);
    }
}

UNIT_TEST(larger_key_waits_a_second_if_a_listener_accepts_its_dial)
{
    for (unsigned is_smaller = 0; is_smaller < 2; is_smaller++) {
        struct network_toynet *toynet = strangers(2, 2, false);
        struct net_node *caller = with_key(toynet, is_smaller);
        struct net_node *called = with_key(toynet, !is_smaller);
        int64_t knocked_ms = toynet->now.mono.ms;
        knock(caller, called);
        net_run(toynet, 2 * SECOND_MS);
        assert_in_range(caller->written_ms - knocked_ms - (is_smaller ? 0 : SECOND_MS), 0,
                        6 * DELAY_MS);
        assert_int_equal(caller->punches, 1);
        assert_int_equal(only_peer(caller).peer.connection.way, PEER_OUTBOUND);
        assert_joined(caller, called);
        network_toynet_free(toynet);
    }
}

// The second knock comes at each moment of the first connection's handshake.
UNIT_TEST(of_two_connections_one_stays)
{
    for (int64_t lead_ms = -1400; lead_ms <= 1400; lead_ms += 50) {
        struct network_toynet *toynet = strangers(3, 2, false);
        struct net_node *early = with_key(toynet, lead_ms < 0);
        struct net_node *late = with_key(toynet, lead_ms >= 0);
        early->changes_ports = late->changes_ports = true;
        knock(early, late);
        net_run(toynet, lead_ms < 0 ? -lead_ms : lead_ms);
        knock(late, early);
        net_run(toynet, 3 * SECOND_MS);
        assert_joined(early, late);
        assert_in_range(early->punches + late->punches, 1, 2);
        network_toynet_free(toynet);
    }
}

UNIT_TEST(attempt_and_ordinary_dial_do_not_end_each_other)
{
    for (int64_t lead_ms = 0; lead_ms <= 4 * DELAY_MS; lead_ms += 10) {
        struct network_toynet *toynet = strangers(3, 2, false);
        struct net_node *node = with_key(toynet, true), *seed = with_key(toynet, false);
        node->has_filter = true;
        knock(node, seed);
        net_run(toynet, lead_ms);
        network_add_seed(node->network,
                         &(struct network_seed){seed->endpoint, seed->identity.dht_key},
                         net_now(node));
        net_run(toynet, 3 * SECOND_MS);
        assert_joined(node, seed);
        assert_int_equal(node->closed + seed->closed, 0);
        network_toynet_free(toynet);
    }
}

UNIT_TEST(attempts_last_five_seconds_and_end_after_a_minute_without_an_answer)
{
    struct network_toynet *toynet = strangers(4, 2, true);
    struct net_node *node = &toynet->nodes[0], *other = &toynet->nodes[1];
    knock(other, node);
    net_run(toynet, SECOND_MS);
    knock(node, other);
    net_run(toynet, SECOND_MS);
    for (unsigned attempt = 1; attempt <= 24; attempt++) {
        assert_int_equal(node->punches, attempt);
        assert_int_equal(stats_of(node).punches, 1);
        if (attempt == 5)
            knock(node, other); // adds a second minute
        net_run(toynet, 5 * SECOND_MS);
    }
    assert_int_equal(stats_of(node).punches, 0);
    assert_int_equal(stats_of(node).punches_failed, 2);
    net_run(toynet, 10 * MINUTE_MS);
    assert_int_equal(node->punches, 24);
    // It is no seed and no fixed peer.
    assert_int_equal(stats_of(node).dialled, 24);
    assert_int_equal(stats_of(node).dht.knocks_sent, 2);
    network_toynet_free(toynet);
}

// With equal gaps, SYNs that have missed each other once would always do so.
UNIT_TEST(refused_attempts_have_another_gap_on_each_side)
{
    for (unsigned is_smaller = 0; is_smaller < 2; is_smaller++) {
        struct network_toynet *toynet = strangers(5, 2, false);
        struct net_node *node = with_key(toynet, is_smaller),
                        *other = with_key(toynet, !is_smaller);
        other->is_closed_in = true;
        knock(node, other);
        net_run(toynet, 2 * MINUTE_MS);
        assert_int_equal(node->punches, is_smaller ? 121 : 120);
        network_toynet_free(toynet);
    }
}

UNIT_TEST(four_nodes_are_dialled_at_a_time_and_the_next_gets_its_turn)
{
    struct network_toynet *toynet = strangers(6, 6, true);
    struct net_node *node = &toynet->nodes[0], *last = &toynet->nodes[5];
    for (size_t i = 1; i < 6; i++)
        toynet->nodes[i].sent_to = 1; // their routers let its datagrams in
    last->has_filter = false;
    for (unsigned round = 0; round < 3; round++) {
        for (size_t i = 1; i < 6; i++) {
            knock(node, &toynet->nodes[i]);
            net_run(toynet, SECOND_MS);
        }
        assert_int_equal(stats_of(node).punches, 4);
        net_run(toynet, 14 * SECOND_MS);
    }
    assert_int_equal(node->peers, 0);
    net_run(toynet, 6 * SECOND_MS);
    assert_int_equal(net_connections_between(node, last), 1);
    network_toynet_free(toynet);
}

UNIT_TEST(node_with_an_address_enters_the_book_and_is_dialled_as_usual)
{
    struct network_toynet *toynet = strangers(7, 2, false);
    struct net_node *node = &toynet->nodes[0], *other = &toynet->nodes[1];
    network_set_mapping(other->network, &other->endpoint, net_now(other));
    knock(node, other);
    net_run(toynet, SECOND_MS);
    assert_int_equal(stats_of(node).book, 1);
    assert_int_equal(node->punches, 0);
    assert_int_not_equal(only_peer(node).peer.role, PEER_ROLE_SEED);
    network_toynet_free(toynet);
}

UNIT_TEST(mappings_without_effect_are_punched_and_never_called_reachable)
{
    struct network_toynet *toynet = strangers(13, 2, true);
    struct net_node *ann = &toynet->nodes[0], *ben = &toynet->nodes[1];
    network_set_mapping(ann->network, &ann->endpoint, net_now(ann));
    network_set_mapping(ben->network, &ben->endpoint, net_now(ben));
    net_run(toynet, 60 * MINUTE_MS); // no check can ask a node
    assert_int_equal(stats_of(ann).own_ipv4.port, ann->endpoint.port);
    assert_int_equal(network_reach(ann->network), NETWORK_UNCONFIRMED);
    knock(ann, ben);
    knock(ben, ann);
    net_run(toynet, 4 * SECOND_MS);
    assert_joined(ann, ben);
    for (unsigned seconds = 0; seconds < 240; seconds++) {
        assert_false(stats_of(ann).is_reachable || stats_of(ben).is_reachable);
        net_run(toynet, SECOND_MS);
    }
    assert_int_equal(stats_of(ann).own_ipv4.port, 0);
    assert_int_equal(network_reach(ann->network), NETWORK_NOT_REACHED);
    ann->has_filter = false;
    net_run(toynet, 5 * MINUTE_MS);
    assert_int_equal(stats_of(ann).own_ipv4.port, ann->endpoint.port);
    assert_int_equal(network_reach(ann->network), NETWORK_REACHED);
    network_toynet_free(toynet);
}

// One side lists the connection as inbound. The back-off for a node that was never reached grows to
// an hour.
UNIT_TEST(both_sides_of_a_punch_redial_a_stopped_node_each_minute)
{
    for (unsigned is_smaller = 0; is_smaller < 2; is_smaller++) {
        struct network_toynet *toynet = strangers(16, 2, true);
        struct net_node *node = with_key(toynet, is_smaller);
        struct net_node *other = with_key(toynet, !is_smaller);
        network_set_mapping(other->network, &other->endpoint, net_now(other));
        knock(node, other);
        knock(other, node);
        net_run(toynet, MINUTE_MS);
        assert_int_equal(only_peer(node).peer.connection.way,
                         is_smaller ? PEER_OUTBOUND : PEER_INBOUND);
        net_stop(other);
        net_run(toynet, 20 * MINUTE_MS);
        other->has_filter = false;
        other->network = network_new(&toynet->env, &other->config, net_now(other));
        net_run(toynet, 90 * SECOND_MS);
        assert_int_equal(node->peers, 1);
        network_toynet_free(toynet);
    }
}

UNIT_TEST(peer_confirms_a_mapping_unless_it_comes_from_its_listening_port)
{
    for (unsigned is_punch = 0; is_punch < 2; is_punch++) {
        struct network_toynet *toynet = strangers(14, 2, false);
        struct net_node *node = &toynet->nodes[0], *caller = &toynet->nodes[1];
        struct endpoint mapped = node->endpoint;
        if (is_punch) // a node whose record has another address is punched at once
            mapped.address.bytes[0]++;
        network_set_mapping(node->network, &mapped, net_now(node));
        knock(caller, node);
        net_run(toynet, 3 * SECOND_MS);
        assert_int_equal(node->peers, 1);
        assert_int_equal(caller->punches, is_punch);
        assert_int_equal(stats_of(node).is_reachable, !is_punch);
        network_toynet_free(toynet);
    }
}

UNIT_TEST(node_with_enough_reachable_peers_does_not_punch_a_published_address)
{
    struct network_toynet *toynet = strangers(15, 2 + VOTERS_MIN, false);
    struct net_node *node = &toynet->nodes[0];
    node->is_closed_in = toynet->nodes[1 + VOTERS_MIN].is_closed_in = true;
    for (size_t i = 1; i < toynet->nodes_count; i++) {
        struct net_node *other = &toynet->nodes[i];
        network_set_mapping(other->network, &other->endpoint, net_now(other));
        knock(node, other);
        net_run(toynet, 5 * SECOND_MS);
    }
    assert_int_equal(stats_of(node).dht.knocks_answered, 1 + VOTERS_MIN);
    assert_int_equal(node->punches, 0);
    network_toynet_free(toynet);
}

UNIT_TEST(banned_node_and_peer_are_not_dialled)
{
    struct network_toynet *toynet = strangers(8, 3, false);
    struct net_node *node = &toynet->nodes[0];
    network_ban(node->network, &toynet->nodes[2].endpoint.address, MINUTE_MS, net_now(node));
    for (unsigned round = 0; round < 2; round++) {
        knock(node, &toynet->nodes[1]);
        knock(node, &toynet->nodes[2]);
        net_run(toynet, 20 * SECOND_MS);
    }
    assert_int_equal(stats_of(node).dht.knocks_answered, 4);
    assert_int_equal(node->punches, 1);
    network_toynet_free(toynet);
}

UNIT_TEST(network_of_an_outbound_peer_is_not_dialled_again)
{
    struct network_toynet *toynet = strangers(12, 3, false);
    toynet->nodes[2].endpoint.address.bytes[1] = toynet->nodes[1].endpoint.address.bytes[1];
    toynet->nodes[2].endpoint.address.bytes[2]++;
    for (size_t i = 1; i < 3; i++) {
        knock(&toynet->nodes[0], &toynet->nodes[i]);
        net_run(toynet, 2 * SECOND_MS);
    }
    assert_int_equal(stats_of(&toynet->nodes[0]).dht.knocks_answered, 2);
    assert_int_equal(toynet->nodes[0].punches, 1);
    network_toynet_free(toynet);
}

UNIT_TEST(seed_without_a_key_is_found_again_with_a_new_identity)
{
    struct network_toynet *toynet = strangers(9, 2, false);
    struct net_node *seed = &toynet->nodes[0], *node = &toynet->nodes[1];
    network_add_seed(node->network, &(struct network_seed){.endpoint = seed->endpoint},
                     net_now(node));
    net_run(toynet, 2 * SECOND_MS);
    assert_int_equal(node->peers, 1);
    net_kill(seed);
    simulated_identity(&seed->identity, &toynet->env);
    net_start(seed);
    net_run(toynet, MINUTE_MS);
    assert_memory_equal(only_peer(node).peer.connection.key.bytes,
                        seed->identity.transport_key.bytes, sizeof(struct transport_key));
    network_toynet_free(toynet);
}

UNIT_TEST(seed_without_an_address_stays_a_fixed_peer)
{
    struct network_toynet *toynet = strangers(10, 2, false);
    struct net_node *seed = &toynet->nodes[0], *node = &toynet->nodes[1];
    node->has_filter = true; // so that the seed learns no address
    network_add_seed(node->network, &(struct network_seed){.endpoint = seed->endpoint},
                     net_now(node));
    net_run(toynet, 2 * MINUTE_MS);
    assert_int_equal(node->opened, 1);
    assert_int_equal(stats_of(node).dialled, 1);
    net_stop(seed);
    net_start(seed);
    net_run(toynet, SECOND_MS);
    assert_int_equal(only_peer(node).peer.role, PEER_ROLE_SEED);
    network_toynet_free(toynet);
}

UNIT_TEST(seed_without_a_key_shows_a_wrong_clock)
{
    struct network_toynet *toynet = strangers(11, 2, false);
    struct net_node *seed = &toynet->nodes[0], *node = &toynet->nodes[1];
    node->clock_error_ms = 300 * MINUTE_MS;
    knock(node, seed); // a stranger's word does not count
    net_run(toynet, 2 * SECOND_MS);
    assert_int_equal(network_clock_ahead_ms(node->network, net_now(node)), 0);
    network_add_seed(node->network, &(struct network_seed){.endpoint = seed->endpoint},
                     net_now(node));
    net_run(toynet, 2 * SECOND_MS);
    assert_in_range(network_clock_ahead_ms(node->network, net_now(node)), 300 * MINUTE_MS,
                    301 * MINUTE_MS);
    network_toynet_free(toynet);
}
