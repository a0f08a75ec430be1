// Which new address of the node's machine is the cause of stopped miners.
#include "tests/world/actors/scene.h"
#include "tests/world/io/internal.h"

static const char *verdict_in_network(struct shoal *node, const char *network)
{
    assert_true(ip_parse(network, &shoal_host(node)->ip));
    host_change_address(shoal_host(node));
    world_advance(shoal_world(node), 3 * MINUTE);
    return text_at(shoal_ask(node, "status"), "verdict.code");
}

WORLD_TEST(address_of_a_vpn_is_no_new_address_when_the_home_network_fails)
{
    world_home_host(world, "node");
    world_home_host(world, "rigs");
    struct scene scene = scene_begin(world);
    rig_submit(scene.rig, SHARE_PLAIN);
    assert_string_equal(verdict_in_network(scene.node, "100.64.1.1"), "workers_stopped");
    assert_string_equal(verdict_in_network(scene.node, "10.200.1.1"), "address_changed");
}
