// Which claims of a change of rules cause the warning, and which end it.
#include "tests/support/unit.h"
#include "tests/unit/dht/network/fixture.h"

#define BLOCKS    1000 // the height of the coin
#define AHEAD_MAX 9000
#define OWN       2000
#define WAIT_MS   (3600000 + 60000)

struct rig {
    struct network_toynet *toynet;
    struct net_node *node;
    uint32_t warned; // 0: no warning
};

static void on_rules_change(void *context, uint32_t height, struct now)
{
    const struct net_node *node = context;
    struct rig *rig = node->toynet->context;
    rig->warned = height;
}

static void begin(struct rig *rig, uint32_t own)
{
    *rig = (struct rig){.toynet = network_toynet_new(71)};
    rig->toynet->context = rig;
    rig->node = net_add(rig->toynet);
    rig->node->chain.tip.level = BLOCKS;
    rig->node->config.switch_level = own;
    rig->node->config.switch_ahead_max = AHEAD_MAX;
    rig->node->config.events.rules_change = on_rules_change;
    net_start(rig->node);
}

// The peers are not reachable, so each is connected with the first node only.
static void join(struct rig *rig, size_t count, uint32_t height)
{
    for (size_t i = 0; i < count; i++) {
        struct net_node *peer = net_add(rig->toynet);
        peer->config.switch_level = height;
        peer->is_closed_in = true;
        net_start(peer);
    }
}

static void replace_peers(struct rig *rig, uint32_t height)
{
    for (size_t i = 1; i < rig->toynet->nodes_count; i++) {
        if (rig->toynet->nodes[i].network != nullptr)
            net_stop(&rig->toynet->nodes[i]);
    }
    join(rig, 3, height);
}

static uint32_t warned_after(struct rig *rig, int64_t ms)
{
    net_run(rig->toynet, ms);
    return rig->warned;
}

UNIT_TEST(warning_needs_three_voters_that_are_a_majority_for_an_hour)
{
    struct rig rig;
    begin(&rig, OWN);
    join(&rig, 2, 5000);
    assert_int_equal(warned_after(&rig, WAIT_MS), 0);
    join(&rig, 3, OWN);
    assert_int_equal(warned_after(&rig, 10000), 0);
    join(&rig, 1, 5000); // half is no majority
    assert_int_equal(warned_after(&rig, WAIT_MS), 0);
    join(&rig, 1, 6000); // a still newer release knows the change, too
    assert_int_equal(warned_after(&rig, WAIT_MS - 120000), 0);
    assert_int_equal(warned_after(&rig, 120000), 5000);
    network_toynet_free(rig.toynet);
}

UNIT_TEST(one_peer_cannot_lower_the_height_that_two_others_name)
{
    struct rig rig;
    begin(&rig, 0);
    join(&rig, 2, 5000);
    join(&rig, 1, BLOCKS + 1);
    assert_int_equal(warned_after(&rig, WAIT_MS), 0);
    network_toynet_free(rig.toynet);
}

UNIT_TEST(height_of_inbound_peers_must_be_ahead_and_not_too_far)
{
    struct rig rig;
    begin(&rig, 0);
    join(&rig, 3, BLOCKS);
    assert_int_equal(warned_after(&rig, WAIT_MS), 0);
    replace_peers(&rig, BLOCKS + AHEAD_MAX + 1);
    assert_int_equal(warned_after(&rig, WAIT_MS), 0);
    replace_peers(&rig, BLOCKS + AHEAD_MAX);
    assert_int_equal(warned_after(&rig, WAIT_MS), BLOCKS + AHEAD_MAX);
    network_toynet_free(rig.toynet);
}

static bool is_current_after(struct rig *rig, int64_t ms)
{
    net_run(rig->toynet, ms);
    return network_has_current_rules(rig->node->network, rig->toynet->now);
}

UNIT_TEST(hour_of_the_remaining_peers_begins_when_a_newer_majority_leaves)
{
    struct rig rig;
    begin(&rig, OWN);
    join(&rig, 4, 5000);
    join(&rig, 3, OWN);
    assert_false(is_current_after(&rig, WAIT_MS / 2));
    for (size_t i = 1; i <= 4; i++)
        net_stop(&rig.toynet->nodes[i]);
    assert_false(is_current_after(&rig, WAIT_MS - 200000));
    assert_true(is_current_after(&rig, 400000));
    network_toynet_free(rig.toynet);
}

UNIT_TEST(rules_are_current_once_three_peers_have_confirmed_them)
{
    struct rig rig;
    begin(&rig, OWN);
    join(&rig, 2, OWN);
    assert_false(is_current_after(&rig, WAIT_MS));
    join(&rig, 1, OWN);
    assert_false(is_current_after(&rig, WAIT_MS - 200000));
    assert_true(is_current_after(&rig, 200000));
    join(&rig, 1, 5000); // against a claim, the majority needs an hour
    assert_false(is_current_after(&rig, 700000));
    assert_true(is_current_after(&rig, WAIT_MS - 700000));
    network_toynet_free(rig.toynet);
}

UNIT_TEST(peers_of_the_own_release_end_a_warning_only_before_its_block)
{
    struct rig rig;
    begin(&rig, 0);
    join(&rig, 3, 5000);
    assert_int_equal(warned_after(&rig, WAIT_MS), 5000);
    replace_peers(&rig, 0);
    assert_int_equal(warned_after(&rig, WAIT_MS - 120000), 5000);
    assert_int_equal(warned_after(&rig, 120000), 0);

    replace_peers(&rig, 5000);
    assert_int_equal(warned_after(&rig, WAIT_MS), 5000);
    rig.node->chain.tip.level = 5000;
    replace_peers(&rig, 0);
    assert_int_equal(warned_after(&rig, WAIT_MS), 5000);
    network_toynet_free(rig.toynet);
}

static enum verdict refuse_share(void *, const struct share_arrival *, struct now)
{
    return VERDICT_INVALID;
}

// Reachable peers have passed a change at block 900, and the last node knows nothing of it.
static uint32_t warned_on_return(size_t peers_count, bool can_follow)
{
    struct rig rig = {.toynet = network_toynet_new(72)};
    rig.toynet->context = &rig;
    for (size_t i = 0; i <= peers_count; i++) {
        struct net_node *node = net_add(rig.toynet);
        bool is_old = i == peers_count;
        for (uint32_t nonce = 0; nonce < 100 && !is_old && !can_follow; nonce++)
            plain_chain_mine(&node->chain, true, nonce);
        if (is_old)
            node->chain.table.add_share = refuse_share;
        node->chain.tip.level = BLOCKS;
        node->config.public_ipv4 = node->endpoint;
        node->config.switch_level = is_old ? 0 : 900;
        node->config.switch_ahead_max = AHEAD_MAX;
        node->config.events.rules_change = on_rules_change;
        node->is_closed_in = is_old;
        net_start(node);
        net_run(rig.toynet, 30000);
    }
    network_toynet_free(rig.toynet);
    return rig.warned;
}

UNIT_TEST(node_that_returns_after_the_change_is_warned_before_it_loses_its_peers)
{
    assert_int_equal(warned_on_return(3, false), 900);
    assert_int_equal(warned_on_return(2, false), 0);
    assert_int_equal(warned_on_return(3, true), 0);
}
