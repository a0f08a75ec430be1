// What the node reports about its peer port, for each state of the router and of a mock engine.
#include "dht/network/state.h"
#include "node/mining/swarm/state.h"
#include "tests/support/test_log.h"
#include "tests/support/unit.h"

static const struct endpoint mapped = {{IP_V4, {203, 0, 113, 5}}, 8400};

struct mock {
    struct network engine; // first, so that its address leads to the mock
    enum network_reach reach;
    struct endpoint published;
};

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
typeof(network_reach) __wrap_network_reach;
enum network_reach __wrap_network_reach(const struct network *network)
{
    return ((const struct mock *)network)->reach;
}

typeof(network_stats) __wrap_network_stats;
struct network_stats __wrap_network_stats(const struct network *network)
{
    return (struct network_stats){.own_ipv4 = ((const struct mock *)network)->published};
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

UNIT_TEST(mapping_is_blocked_if_its_check_fails_or_another_endpoint_works)
{
    static struct mock mock;
    struct swarm swarm = {.router = ROUTER_UNCONFIRMED, .mapped = mapped};
    assert_int_equal(swarm_router_state(&swarm), ROUTER_UNCONFIRMED); // before the engine starts
    swarm.network = &mock.engine;
    mock.published = mapped;
    mock.reach = NETWORK_NOT_REACHED;
    assert_int_equal(swarm_router_state(&swarm), ROUTER_BLOCKED);
    mock.reach = NETWORK_REACHED;
    assert_int_equal(swarm_router_state(&swarm), ROUTER_CONFIRMED);
    mock.published.port++;
    assert_int_equal(swarm_router_state(&swarm), ROUTER_BLOCKED);
}

UNIT_TEST(router_without_a_mapping_is_reported_with_its_reason)
{
    static struct mock mock;
    const struct swarm swarm = {
        .network = &mock.engine, .router = ROUTER_REFUSED, .router_reason = "501"};
    char text[SWARM_ROUTER_SIZE];
    swarm_router_text(&swarm, text);
    assert_string_equal(text, "501");
    assert_int_equal(swarm_router_state(&swarm), ROUTER_REFUSED);
}

UNIT_TEST(advice_is_about_the_router_only_while_the_node_is_not_reached)
{
    static struct mock mock;
    static const enum router_state states[] = {ROUTER_NO_UPNP, ROUTER_SECOND, ROUTER_DISCONNECTED};
    for (size_t i = 0; i < sizeof(states) / sizeof(states[0]); i++) {
        const struct swarm swarm = {.network = &mock.engine, .router = states[i]};
        mock.reach = NETWORK_NOT_REACHED;
        assert_ptr_not_equal(swarm_port_advice(&swarm), swarm.firewall_advice);
        assert_int_equal(swarm_port_advice(&swarm) == swarm.forwarding_advice,
                         states[i] == ROUTER_NO_UPNP);
        mock.reach = NETWORK_REACHED;
        assert_ptr_equal(swarm_port_advice(&swarm), swarm.firewall_advice);
    }
}

UNIT_TEST(only_an_unreachable_address_is_a_warning_and_cannot_flood_the_log)
{
    static struct test_log lines;
    const struct node_core core = {.log = test_log_new(&lines, LOG_WARN)};
    const struct now now = {.mono = {1000}};
    struct swarm swarm = {.core = &core};
    swarm_address_learned(&swarm, &mapped, true, now);
    assert_int_equal(lines.size, 0);
    for (unsigned i = 0; i < 2 * LOG_BUDGET_BURST; i++)
        swarm_address_learned(&swarm, &mapped, false, now);
    assert_in_range(test_log_count(&lines, ""), 1, LOG_BUDGET_BURST);
    log_free(core.log);
}

UNIT_TEST(only_an_ipv4_address_beyond_loopback_can_get_a_mapping)
{
    static struct config config = {
        .peer_listen = {2, {"127.0.0.1:8400", "[::]:8400", "0.0.0.0:8400"}}};
    const struct node_core core = {.config = &config};
    const struct swarm swarm = {.core = &core};
    assert_false(swarm_listens_outside(&swarm));
    config.peer_listen.count++;
    assert_true(swarm_listens_outside(&swarm));
}
