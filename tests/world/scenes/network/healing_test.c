// Two homes meet by rendezvous, and again after their lines have changed. Ben's port is closed.
#include "tests/world/actors/mainline_dht.h"
#include "tests/world/scenes/network/cluster.h"

#define HEALED_MS (6 * MINUTE)

enum port { PORT_BY_UPNP, PORT_BY_HAND, PORT_CLOSED };

struct homes {
    struct world *world;
    struct shoal *ann, *ben;
};

static struct shoal *add_home(const struct scene *scene, const char *name, enum port port)
{
    struct shoal *node = scene_add_node(scene, name);
    shoal_configure(node,
                    "first-node =\nupnp =\nrendezvous = 1\nrendezvous-node = " MAINLINE_DHT_NODE);
    host_add_router(shoal_host(node), true);
    if (port == PORT_BY_UPNP)
        host_offer_upnp(shoal_host(node));
    if (port == PORT_BY_HAND)
        host_forward_port(shoal_host(node), SHOAL_PEER_PORT);
    return node;
}

static struct homes prepare(struct world *world, enum port port)
{
    struct scene scene = scene_prepare(world);
    mainline_dht_new(world);
    struct shoal *ann = add_home(&scene, "ann", port);
    return (struct homes){world, ann, add_home(&scene, "ben", PORT_CLOSED)};
}

static size_t meetings(const struct homes *homes)
{
    return shoal_logged(homes->ben, "peer connected");
}

// A dead connection still counts as a peer for a while, so this waits for a new one.
static void await_meeting(const struct homes *homes, int64_t limit_ms)
{
    size_t before = meetings(homes);
    world_until(homes->world,
                meetings(homes) > before && node_peers(homes->ann) == 1 &&
                    node_peers(homes->ben) == 1,
                limit_ms);
}

static struct homes meet(struct world *world, enum port port)
{
    struct homes homes = prepare(world, port);
    shoal_start(homes.ann);
    shoal_start(homes.ben);
    await_meeting(&homes, 5 * MINUTE);
    return homes;
}

// The changes fall on different times between two rounds of the search.
static void assert_new_addresses_heal(struct world *world, enum port port)
{
    const struct homes homes = meet(world, port);
    for (int64_t i = 0; i < 4; i++) {
        world_advance(world, (40 + 7 * i) * MINUTE);
        host_change_address(shoal_host(i == 2 ? homes.ben : homes.ann));
        await_meeting(&homes, HEALED_MS);
    }
}

WORLD_TEST(new_address_heals_with_upnp)
{
    assert_new_addresses_heal(world, PORT_BY_UPNP);
}

WORLD_TEST(new_address_heals_with_a_port_forwarded_by_hand)
{
    assert_new_addresses_heal(world, PORT_BY_HAND);
}

WORLD_TEST(new_address_heals_without_an_open_port)
{
    assert_new_addresses_heal(world, PORT_CLOSED);
}

// Ben's router chooses random ports, so only a new mapping can help.
WORLD_TEST(reboot_of_the_router_heals_with_the_same_or_a_new_address)
{
    const struct homes homes = meet(world, PORT_BY_UPNP);
    host_add_router(shoal_host(homes.ben), false);
    for (int64_t i = 0; i < 6; i++) {
        int64_t down_ms = i / 2 * 70 * SECOND;
        world_advance(world, (65 + 7 * i) * MINUTE);
        world_cut(world, shoal_host(homes.ann), nullptr);
        host_reset_router(shoal_host(homes.ann));
        world_advance(world, down_ms);
        if (i % 2 == 1)
            host_change_address(shoal_host(homes.ann));
        world_heal(world);
        await_meeting(&homes, HEALED_MS - down_ms);
    }
}

// Only Ben can dial. The nodes met before Ann had its address, so Ben has never dialled that.
WORLD_TEST(reachable_node_is_called_soon_after_a_long_outage)
{
    const struct homes homes = meet(world, PORT_BY_HAND);
    world_advance(world, 15 * MINUTE);
    shoal_stop(homes.ann);
    world_advance(world, 35 * MINUTE);
    shoal_start(homes.ann);
    await_meeting(&homes, HEALED_MS);
}

// Ben reaches Ann's new address before its record names that. Ben keeps Cho as a peer, so an
// answered knock does not shorten its wait.
WORLD_TEST(node_that_has_moved_is_called_soon_after_a_long_outage)
{
    struct scene scene = scene_prepare(world);
    mainline_dht_new(world);
    struct shoal *ann = add_home(&scene, "ann", PORT_BY_HAND);
    struct shoal *ben = add_home(&scene, "ben", PORT_CLOSED);
    shoal_start(ann);
    shoal_start(ben);
    shoal_start(add_home(&scene, "cho", PORT_BY_HAND));
    world_advance(world, 8 * MINUTE);
    host_change_address(shoal_host(ann));
    world_advance(world, 2 * HEALED_MS);
    assert_int_equal(node_peers(ben), 2);
    shoal_stop(ann);
    world_advance(world, 20 * MINUTE);
    shoal_start(ann);
    world_until(world, node_peers(ben) == 2, MINUTE);
}

// Without its address in the record, a borrower could not dial Ann for up to an hour.
WORLD_TEST(node_keeps_its_address_while_no_node_can_check_it)
{
    const struct homes homes = meet(world, PORT_BY_HAND);
    world_advance(world, 15 * MINUTE);
    shoal_stop(homes.ben);
    shoal_stop(homes.ann);
    shoal_start(homes.ann);
    world_advance(world, 40 * MINUTE);
    assert_contains(text_at(shoal_ask(homes.ann, "dht"), "own.ipv4"),
                    host_ip(shoal_host(homes.ann)));
    assert_false(truth_at(shoal_ask(homes.ann, "dht"), "own.is_reachable"));
}

WORLD_TEST(node_whose_line_comes_up_late_finds_a_reachable_one_at_once)
{
    const struct homes homes = prepare(world, PORT_BY_UPNP);
    world_cut(world, shoal_host(homes.ben), nullptr);
    shoal_start(homes.ann);
    shoal_start(homes.ben);
    world_advance(world, 9 * MINUTE);
    world_heal(world);
    await_meeting(&homes, 2 * MINUTE);
}

WORLD_TEST(reachable_node_whose_line_comes_up_late_is_found_within_minutes)
{
    const struct homes homes = prepare(world, PORT_BY_UPNP);
    host_add_router(shoal_host(homes.ben), false);
    world_cut(world, shoal_host(homes.ann), nullptr);
    shoal_start(homes.ann);
    shoal_start(homes.ben);
    world_advance(world, 39 * MINUTE);
    world_heal(world);
    await_meeting(&homes, 5 * MINUTE);
}

WORLD_TEST(newcomer_without_a_daemon_mines_within_five_minutes_whichever_home_is_reachable)
{
    for (int is_reachable = 0; is_reachable < 2; is_reachable++) {
        const struct homes homes = prepare(world, PORT_BY_UPNP);
        struct shoal *newcomer = is_reachable ? homes.ann : homes.ben;
        shoal_configure(newcomer, "daemon =\nborrow-templates = 1");
        host_forward_port(shoal_host(newcomer), SHOAL_STRATUM_PORT); // for the rig
        shoal_start(is_reachable ? homes.ben : homes.ann);
        world_advance(world, 24 * MINUTE);
        shoal_start(newcomer);
        world_until(world, json_is_present(value_at(shoal_ask(newcomer, "status"), "job")),
                    5 * MINUTE);
        rig_submit(rig_start(newcomer, "cho"), SHARE_LINK);
        world = world_begin_again(world);
    }
}

WORLD_TEST(closed_node_without_a_daemon_finds_a_member_that_starts_later)
{
    const struct homes homes = prepare(world, PORT_BY_UPNP);
    shoal_configure(homes.ben, "daemon =\nborrow-templates = 1");
    shoal_start(homes.ben);
    world_advance(world, 24 * MINUTE);
    shoal_start(homes.ann);
    await_meeting(&homes, 5 * MINUTE);
}

WORLD_TEST(two_homes_heal_although_both_records_have_the_old_address)
{
    const struct homes homes = meet(world, PORT_BY_HAND);
    host_forward_port(shoal_host(homes.ben), SHOAL_PEER_PORT);
    world_advance(world, 2 * HOUR);
    assert_true(truth_at(shoal_ask(homes.ann, "dht"), "own.is_reachable"));
    assert_true(truth_at(shoal_ask(homes.ben, "dht"), "own.is_reachable"));
    host_change_address(shoal_host(homes.ann));
    host_change_address(shoal_host(homes.ben));
    await_meeting(&homes, HEALED_MS);
}

WORLD_TEST(forwarding_is_not_advised_behind_a_second_router)
{
    world_home_host(world, "ann");
    const struct homes homes = prepare(world, PORT_BY_UPNP);
    host_block_tcp(shoal_host(homes.ann), true);
    host_block_tcp(shoal_host(homes.ben), true);
    shoal_start(homes.ann);
    shoal_start(homes.ben);
    world_advance(world, 5 * MINUTE);
    assert_string_equal(text_at(shoal_ask(homes.ann, "status"), "network.problem"),
                        "nodes found, none reachable");
    assert_contains(text_at(shoal_ask(homes.ben, "status"), "network.problem"), "8400");
}
