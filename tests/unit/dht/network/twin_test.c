// Two nodes with one identity, and what must not be taken for them.
#include "tests/support/unit.h"
#include "tests/unit/dht/network/fixture.h"

static bool has_twin(const struct net_node *node)
{
    return network_has_twin(node->network, net_now(node));
}

static struct net_node *add_twin(struct net_node *original)
{
    struct net_node *twin = net_add(original->toynet);
    twin->identity = original->identity;
    twin->is_closed_in = true;
    return twin;
}

// Their first records are the same bytes.
UNIT_TEST(twins_that_start_together_both_get_a_proof)
{
    struct network_toynet *toynet = network_toynet_new(1);
    net_start(net_add(toynet));
    struct net_node *original = net_add(toynet);
    struct net_node *twin = add_twin(original);
    original->is_closed_in = true;
    net_start(original);
    net_start(twin);
    net_run(toynet, 10000);
    assert_true(has_twin(original) && has_twin(twin));
    assert_false(has_twin(&toynet->nodes[0]));
    net_kill(twin);
    net_run(toynet, NETWORK_TWIN_MS);
    assert_false(has_twin(original));
    network_toynet_free(toynet);
}

// The peer keeps the connection that it has dialled, or the other one, by the order of the ids.
UNIT_TEST(twin_is_reported_to_a_node_that_its_peer_has_dialled)
{
    for (uint64_t seed = 0; seed < 4; seed++) {
        struct network_toynet *toynet = network_toynet_new(seed);
        struct net_node *original = net_add(toynet), *peer = net_add(toynet);
        struct net_node *twin = add_twin(original);
        const struct network_seed given = {peer->endpoint, peer->identity.dht_key};
        net_start(original);
        net_start(peer);
        net_run(toynet, 300000);
        twin->config.seeds = &given;
        twin->config.seeds_count = 1;
        net_start(twin);
        net_run(toynet, 10000);
        assert_true(has_twin(original));
        network_toynet_free(toynet);
    }
}

static struct node_record record_of(const struct net_node *node, int64_t later_ms)
{
    struct node_record record;
    const struct wall_time wall = {net_now(node).wall.ms + later_ms};
    record_init(&record, &node->identity, &node->membership, UINT32_MAX, wall);
    record_sign(&record, &node->identity);
    return record;
}

static void notify(struct net_node *node, const struct node_record *record)
{
    uint8_t bytes[RECORD_SIZE_MAX], item[2 + RECORD_SIZE_MAX];
    struct buffer encoded = buffer_init_fixed(bytes, sizeof bytes);
    struct buffer items = buffer_init_fixed(item, sizeof item);
    record_encode(record, &encoded);
    peer_item_write(PEER_PEERS, bytes, encoded.size, &items);
    struct net_attacker *peer = greeted(node);
    net_attacker_say(peer, &(struct peer_message){.type = PEER_PEERS, .items = {item, items.size}});
    net_attacker_say(peer, &(struct peer_message){.type = PEER_BYE, .bye = PEER_BYE_DUPLICATE});
    net_run(node->toynet, 1000);
}

// A node signs its record when another one asks for it.
static void make_sign(struct net_node *node)
{
    struct net_node *asker = net_add(node->toynet);
    net_start(asker);
    net_run(node->toynet, 300);
    net_kill(asker);
}

UNIT_TEST(faulty_peer_proves_no_twin_by_old_or_forged_records)
{
    struct network_toynet *toynet = lonely_toynet(2);
    struct net_node *node = &toynet->nodes[0];
    net_run(toynet, 60000);
    const struct node_record of_earlier_run = record_of(node, 0);
    net_kill(node);
    node->clock_error_ms = -1800000; // until NTP sets the clock
    net_start(node);
    make_sign(node);
    node->clock_error_ms = 0;
    notify(node, &of_earlier_run);
    assert_false(has_twin(node));

    struct node_record forged = record_of(node, 5000);
    forged.signature[0] ^= 1;
    notify(node, &forged);
    assert_false(has_twin(node));

    const struct node_record of_twin = record_of(node, 5000);
    notify(node, &of_twin);
    assert_true(has_twin(node));
    network_toynet_free(toynet);
}

UNIT_TEST(own_record_proves_no_twin_after_the_clock_was_set_back)
{
    struct network_toynet *toynet = lonely_toynet(3);
    struct net_node *node = &toynet->nodes[0];
    node->clock_error_ms = 600000;
    const struct node_record own = record_of(node, 0);
    network_set_mapping(node->network, &node->endpoint, net_now(node));
    make_sign(node);
    node->clock_error_ms = 0;
    notify(node, &own);
    assert_false(has_twin(node));
    network_toynet_free(toynet);
}

UNIT_TEST(simultaneous_dials_and_crashes_prove_no_twin)
{
    struct network_toynet *toynet = network_toynet_new(4);
    for (size_t i = 0; i < 6; i++) {
        struct net_node *node = net_add(toynet);
        node->config.public_ipv4 = node->endpoint;
        net_start(node);
    }
    for (size_t i = 0; i < 18; i++) {
        net_run(toynet, i % 3 == 0 ? 40000 : 500);
        for (size_t j = 0; j < 6; j++)
            assert_false(has_twin(&toynet->nodes[j]));
        net_kill(&toynet->nodes[1 + i % 5]);
        net_start(&toynet->nodes[1 + i % 5]);
    }
    network_toynet_free(toynet);
}
