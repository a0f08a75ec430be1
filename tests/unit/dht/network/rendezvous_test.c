#include <stdlib.h>
#include "node/base/memory.h"
#include "tests/support/mainline_model.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/mainline/fixture.h"
#include "tests/unit/dht/network/fixture.h"

#define DHT_NODES 12
#define STEP_MS   100
#define MINUTE_MS 60000

struct answer {
    struct net_node *to;
    struct endpoint from;
    uint8_t bytes[MODEL_ANSWER_MAX];
    size_t size;
};

// A mainline DHT beside the toynet.
struct rig {
    struct network_toynet *toynet;
    struct mainline_model model;
    void (*send_to_toynet)(void *context, const struct endpoint *to, const uint8_t *data,
                           size_t size);
    struct answer *answers;
    size_t answers_count;
    size_t answers_capacity;
    bool wants_bootstrap[NET_NODES_MAX];
    unsigned resolutions;
    unsigned private_datagrams;
};

static const struct hash256 block = {{1}};

static void on_send(void *context, const struct endpoint *to, const uint8_t *data, size_t size)
{
    struct net_node *node = context;
    struct rig *rig = node->toynet->context;
    const struct model_arrival arrival = {node->endpoint, {data, size}, rig->toynet->now.mono};
    rig->private_datagrams += !ip_is_public(&to->address);
    rig->send_to_toynet(context, to, data, size);
    for (size_t i = 0; i < DHT_NODES; i++) {
        if (!endpoint_equal(&rig->model.nodes[i].node.endpoint, to))
            continue;
        rig->answers = memory_grow(rig->answers, rig->answers_count, &rig->answers_capacity,
                                   sizeof *rig->answers);
        struct answer *answer = &rig->answers[rig->answers_count];
        struct buffer out = buffer_init_fixed(answer->bytes, sizeof answer->bytes);
        rig->answers_count +=
            mainline_model_answer(&rig->model, &rig->model.nodes[i], &arrival, &out);
        answer->to = node;
        answer->from = *to;
        answer->size = out.size;
    }
}

static void on_bootstrap_wanted(void *context, struct now)
{
    const struct net_node *node = context;
    struct rig *rig = node->toynet->context;
    rig->wants_bootstrap[node->index] = true;
    rig->resolutions++;
}

static struct rig *begin(enum model_role role)
{
    struct rig *rig = memory_new(1, sizeof *rig);
    rig->toynet = network_toynet_new(1);
    rig->toynet->context = rig;
    mainline_model_init(&rig->model, &rig->toynet->env, DHT_NODES);
    for (size_t i = 0; i < DHT_NODES; i++) {
        const struct endpoint endpoint = public_endpoint(5000 + i);
        mainline_model_add(&rig->model, &endpoint, role, true);
    }
    mainline_model_aim(&rig->model, nullptr, 0);
    return rig;
}

static void end(struct rig *rig)
{
    mainline_model_clear(&rig->model);
    network_toynet_free(rig->toynet);
    free(rig->answers);
    free(rig);
}

static struct net_node *add(struct rig *rig, bool is_reachable)
{
    struct net_node *node = net_add(rig->toynet);
    rig->send_to_toynet = node->config.events.send_datagram;
    node->config.events.send_datagram = on_send;
    node->config.events.bootstrap_wanted = on_bootstrap_wanted;
    node->config.has_rendezvous = true;
    node->config.is_first_node = false;
    node->is_closed_in = !is_reachable;
    if (is_reachable)
        node->config.public_ipv4 = node->endpoint;
    return node;
}

// Without a seed, unlike net_start.
static struct net_node *start(struct net_node *node)
{
    node->network = network_new(&node->toynet->env, &node->config, net_now(node));
    network_set_topic_block(node->network, &block, nullptr);
    return node;
}

static void run(struct rig *rig, int64_t ms)
{
    for (; ms > 0; ms -= STEP_MS) {
        net_run(rig->toynet, STEP_MS);
        for (size_t i = 0; i < rig->toynet->nodes_count; i++) {
            const struct net_node *node = &rig->toynet->nodes[i];
            if (rig->wants_bootstrap[i])
                network_add_bootstrap(node->network, &rig->model.nodes[0].node.endpoint,
                                      net_now(node));
            rig->wants_bootstrap[i] = false;
        }
        for (size_t i = 0; i < rig->answers_count; i++) {
            const struct answer answer = rig->answers[i];
            network_datagram(answer.to->network, &answer.from, answer.bytes, answer.size,
                             net_now(answer.to));
        }
        rig->answers_count = 0;
    }
}

static struct rendezvous_view view_of(const struct net_node *node)
{
    struct rendezvous_view view;
    network_rendezvous(node->network, &view);
    return view;
}

static void plant(struct rig *rig, const struct net_node *seeker, struct endpoint endpoint)
{
    const struct model_announcement announcement = {
        mainline_info_hash(&seeker->membership, &block, 0), endpoint, MONO_NEVER};
    for (size_t i = 0; i < DHT_NODES; i++)
        model_node_store(&rig->model.nodes[i], &announcement);
}

// Starts a node that the others find only by a planted announcement.
static const struct net_node *start_silent(struct net_node *node)
{
    node->config.has_rendezvous = false;
    return start(node);
}

UNIT_TEST(node_searches_until_it_has_dialled_three_networks)
{
    struct rig *rig = begin(MODEL_HONEST);
    for (size_t i = 0; i < 3; i++) {
        start(add(rig, true));
        run(rig, 5000);
    }
    assert_true(view_of(&rig->toynet->nodes[2]).is_searching);
    const struct net_node *last = start(add(rig, false));
    run(rig, 5000);
    assert_int_equal(stats_of(last).outbound, 3);
    assert_false(view_of(last).is_searching);
    assert_int_equal(view_of(last).state, RENDEZVOUS_CONNECTED);
    run(rig, 10 * MINUTE_MS);
    assert_int_equal(view_of(last).stats.rounds, 1);
    end(rig);
}

UNIT_TEST(inbound_peers_keep_no_node_from_a_group_that_announces_itself_later)
{
    struct rig *rig = begin(MODEL_HONEST);
    const struct net_node *node = start(add(rig, true));
    for (size_t i = 0; i < 3; i++) {
        struct net_node *stranger = add(rig, true);
        stranger->config.has_rendezvous = false;
        stranger->is_closed_in = true; // it only states an address
        net_start(stranger);
        run(rig, 5000);
    }
    assert_int_equal(stats_of(node).inbound, 3);
    const struct net_node *other = start_silent(add(rig, true));
    plant(rig, node, other->endpoint);
    run(rig, 2 * MINUTE_MS);
    assert_int_equal(net_connections_between(node, other), 1);
    end(rig);
}

UNIT_TEST(state_tells_why_a_node_is_alone)
{
    struct rig *rig = begin(MODEL_DEAD);
    const struct net_node *node = start(add(rig, false));
    run(rig, 5000);
    assert_int_equal(view_of(node).state, RENDEZVOUS_LOOKING);
    run(rig, 10000);
    assert_int_equal(view_of(node).state, RENDEZVOUS_NO_DHT);
    for (size_t i = 0; i < DHT_NODES; i++)
        rig->model.nodes[i].role = MODEL_HONEST;
    run(rig, MINUTE_MS);
    assert_int_equal(view_of(node).state, RENDEZVOUS_NONE_FOUND);
    plant(rig, node, public_endpoint(6000));
    run(rig, MINUTE_MS - 10000);
    assert_int_equal(view_of(node).state, RENDEZVOUS_NONE_FOUND);
    run(rig, 2 * MINUTE_MS);
    assert_int_equal(view_of(node).state, RENDEZVOUS_NONE_FOUND);
    assert_int_equal(view_of(node).stats.addresses_found, 1);
    end(rig);
}

UNIT_TEST(own_announcement_is_no_other_node_although_the_dht_omits_our_address)
{
    struct rig *rig = begin(MODEL_HONEST);
    rig->model.omits_ip = true;
    const struct net_node *node = start(add(rig, false));
    run(rig, 1000);
    for (size_t i = 0; i < 6; i++) {
        run(rig, MINUTE_MS / 2);
        assert_int_equal(view_of(node).state, RENDEZVOUS_NONE_FOUND);
    }
    assert_int_equal(view_of(node).stats.rounds, 3);
    assert_int_equal(view_of(node).stats.knocks, 1);
    end(rig);
}

UNIT_TEST(public_port_is_announced)
{
    struct rig *rig = begin(MODEL_HONEST);
    struct net_node *node = add(rig, true);
    size_t announced = 0;
    node->config.public_ipv4.port = 18400;
    start(node);
    run(rig, 1000);
    for (size_t i = 0; i < DHT_NODES; i++) {
        for (size_t n = 0; n < rig->model.nodes[i].stored_count; n++)
            announced += rig->model.nodes[i].stored[n].endpoint.port == 18400;
    }
    assert_int_equal(announced, 8 * MAINLINE_ANNOUNCED);
    end(rig);
}

UNIT_TEST(restarted_node_needs_no_bootstrap_host)
{
    struct rig *rig = begin(MODEL_HONEST);
    struct net_node *node = start(add(rig, true));
    run(rig, 1000);
    net_stop(node);
    node->config.saved = node->saved;
    node->config.saved_size = node->saved_size;
    start(node);
    run(rig, 1000);
    assert_true(view_of(node).stats.nodes_answered >= 8);
    assert_int_equal(rig->resolutions, 1);
    end(rig);
}

UNIT_TEST(private_pool_on_a_real_chain_knocks_at_no_private_address)
{
    for (unsigned is_test = 0; is_test < 2; is_test++) {
        struct rig *rig = begin(MODEL_HONEST);
        struct net_node *node = add(rig, true);
        node->config.is_crowded = true;
        node->membership.is_private = true;
        node->membership.puzzle_bits = is_test ? IDENTITY_PUZZLE_BITS_TEST : IDENTITY_PUZZLE_BITS;
        plant(rig, node, endpoint_at("192.168.1.1", 8400));
        start(node);
        run(rig, 1000);
        assert_int_equal(view_of(node).stats.rounds, 1);
        assert_int_equal(rig->private_datagrams > 0, is_test);
        end(rig);
    }
}
