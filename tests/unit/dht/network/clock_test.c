#include "dht/network/state.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/network/fixture.h"

#define NODES  8
#define WRONG  (600 * 1000)
#define LIARS  20
#define RUN_MS (3 * NETWORK_CLOCK_LOG_MS)

static int64_t ahead_ms(const struct net_node *node)
{
    return network_clock_ahead_ms(node->network, net_now(node));
}

static void only_whose_clock_is_wrong_is_told(int64_t error_ms)
{
    struct network_toynet *toynet = network_toynet_new(31);
    net_fill(toynet, NODES - 1);
    struct net_node *node = net_add(toynet);
    node->clock_error_ms = error_ms;
    net_start(node);
    net_run(toynet, RUN_MS);
    assert_in_range(ahead_ms(node) - error_ms + 2000, 0, 4000);
    assert_in_range(node->clock_wrong, 2, 3); // repeated while it lasts
    for (size_t i = 0; i < NODES - 1; i++) {
        assert_int_equal(ahead_ms(&toynet->nodes[i]), 0);
        assert_int_equal(toynet->nodes[i].clock_wrong, 0);
    }
    node->clock_error_ms = 5000; // the clock is corrected
    assert_int_equal(ahead_ms(node), 0);
    network_toynet_free(toynet);
}

UNIT_TEST(clock_ten_minutes_ahead_is_said)
{
    only_whose_clock_is_wrong_is_told(WRONG);
}

UNIT_TEST(clock_ten_minutes_behind_is_said)
{
    only_whose_clock_is_wrong_is_told(-WRONG);
}

UNIT_TEST(it_takes_three_peers_to_raise_an_alarm)
{
    struct network_toynet *toynet = lonely_toynet(32);
    struct net_node *node = &toynet->nodes[0];
    struct peer_message hello = {.type = PEER_HELLO, .version = PEER_VERSION};
    hello.time = (uint32_t)wall_seconds(toynet->now.wall) + WRONG / 1000;
    for (unsigned i = 0; i < 2; i++) {
        net_attacker_say(net_attack(node, nullptr, nullptr), &hello);
        assert_int_equal(ahead_ms(node), 0);
        assert_true(network_clock_hint_ms(node->network, false, net_now(node)) < 0);
    }
    struct peer_message honest = hello;
    honest.time -= WRONG / 1000;
    net_attacker_say(net_attack(node, nullptr, nullptr),
                     &honest); // two are a majority of three voters
    assert_int_equal(ahead_ms(node), 0);
    net_attacker_say(net_attack(node, nullptr, nullptr), &hello);
    assert_in_range(-ahead_ms(node), WRONG - 2000, WRONG + 2000);
    network_toynet_free(toynet);
}

static int64_t lead_after_hello(struct net_node *node, uint32_t time)
{
    const struct peer_message hello = {.type = PEER_HELLO, .version = PEER_VERSION, .time = time};
    net_attacker_say(net_attack(node, nullptr, nullptr), &hello);
    return network_clock_lead_s(node->network, net_now(node));
}

UNIT_TEST(lead_is_that_over_the_slowest_peer_and_follows_a_jump_of_the_own_clock)
{
    struct network_toynet *toynet = lonely_toynet(33);
    struct net_node *node = &toynet->nodes[0];
    uint32_t time = (uint32_t)wall_seconds(toynet->now.wall);
    assert_int_equal(lead_after_hello(node, 0), 0); // it names no time
    assert_int_equal(lead_after_hello(node, time + 300), 0);
    assert_int_equal(lead_after_hello(node, time - 20), 0);
    assert_in_range(lead_after_hello(node, time - 300), 300, 305);
    assert_in_range(lead_after_hello(node, time - 100), 300, 305);
    node->clock_error_ms = 200 * 1000;
    assert_in_range(network_clock_lead_s(node->network, net_now(node)), 500, 505);
    node->clock_error_ms = -300 * 1000;
    assert_int_equal(network_clock_lead_s(node->network, net_now(node)), 0);
    network_toynet_free(toynet);
}

UNIT_TEST(delayed_hellos_are_no_lasting_difference)
{
    struct stream stream = {.phase = STREAM_OPEN};
    static const struct {
        int64_t sent_s, arrived_s, apart_s;
    } hellos[] = {{0, 0, 0},     {600, 900, 0},   {610, 900, 0},    {910, 910, 0},
                  {920, 990, 0}, {1030, 1100, 0}, {1090, 1160, 70}, {1200, 1200, 0}};
    for (size_t i = 0; i < sizeof(hellos) / sizeof(hellos[0]); i++) {
        int64_t ms = 1000 * (1000 + hellos[i].arrived_s);
        network_receive_clock(&stream, (uint32_t)(1000 + hellos[i].sent_s),
                              (struct now){.mono = {ms}, .wall = {ms}});
        assert_int_equal(stream.apart_ms, 1000 * hellos[i].apart_s);
    }
}

// The clock of a suspended virtual machine stands still until it is set, and its connections seem
// to be open. So what its peers said in between is void.
UNIT_TEST(machine_that_slept_raises_no_alarm)
{
    struct network_toynet *toynet = network_toynet_new(34);
    net_fill(toynet, NODES);
    net_run(toynet, NETWORK_CLOCK_LOG_MS);
    struct net_node *node = &toynet->nodes[0];
    node->clock_error_ms = -WRONG;
    net_mine(&toynet->nodes[1], true); // all nodes say HELLO again
    net_run(toynet, 15000);
    assert_in_range(-ahead_ms(node), WRONG - 2000, WRONG + 2000);
    node->clock_error_ms = 0;
    assert_int_equal(ahead_ms(node), 0);
    net_run(toynet, NETWORK_CLOCK_LOG_MS);
    assert_int_equal(node->clock_wrong, 0);
    network_toynet_free(toynet);
}

UNIT_TEST(strangers_who_come_cannot_raise_an_alarm)
{
    struct network_toynet *toynet = network_toynet_new(33);
    net_fill(toynet, NODES);
    net_run(toynet, 120000);
    size_t index = 0;
    while (index < NODES && stats_of(&toynet->nodes[index]).outbound < 3)
        index++;
    assert_true(index < NODES);
    struct net_node *node = &toynet->nodes[index];
    struct peer_message hello = {.type = PEER_HELLO, .version = PEER_VERSION};
    hello.time = (uint32_t)wall_seconds(toynet->now.wall) + WRONG / 1000;
    for (unsigned i = 0; i < LIARS; i++)
        net_attacker_say(net_attack(node, nullptr, nullptr), &hello);
    net_run(toynet, 1000);
    assert_true(stats_of(node).inbound >= LIARS);
    assert_int_equal(ahead_ms(node), 0);
    network_toynet_free(toynet);
}

UNIT_TEST(peer_that_reports_no_time_has_no_vote)
{
    struct network_toynet *toynet = lonely_toynet(35);
    struct net_node *node = &toynet->nodes[0];
    const struct peer_message hello = {.type = PEER_HELLO, .version = PEER_VERSION};
    net_attacker_say(net_attack(node, nullptr, nullptr), &hello);
    assert_int_equal(node->peers, 1);
    assert_int_equal(network_clock_hint_ms(node->network, false, net_now(node)), 0);
    network_toynet_free(toynet);
}

// The HELLO of a peer arrives before the node knows whether it has a slot for it.
UNIT_TEST(peer_has_no_vote_before_it_is_accepted)
{
    const struct now now = {.mono = {1000}, .wall = {1000000}};
    struct stream stream = {.phase = STREAM_GREETING};
    network_receive_clock(&stream, 1000, now);
    assert_false(network_is_clock_witness(&stream, now));
    stream.phase = STREAM_OPEN;
    assert_true(network_is_clock_witness(&stream, now));
}

UNIT_TEST(alarm_ends_when_fewer_than_three_votes_are_left)
{
    struct network_toynet *toynet = lonely_toynet(36);
    struct net_node *node = &toynet->nodes[0];
    struct peer_message hello = {.type = PEER_HELLO, .version = PEER_VERSION};
    hello.time = (uint32_t)wall_seconds(toynet->now.wall) + WRONG / 1000;
    for (unsigned i = 0; i < 3; i++)
        net_attacker_say(net_attack(node, nullptr, nullptr), &hello);
    const struct now now = net_now(node);
    int64_t of_three_ms = network_clock_ahead_ms(node->network, now);
    node->network->summaries[0].stream->has_clock = false;
    assert_int_equal(network_clock_ahead_ms(node->network, now), 0);
    assert_true(of_three_ms < 0);
    network_toynet_free(toynet);
}
