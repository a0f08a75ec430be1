// Homes behind the routers of router_habit.h: which ones meet, and what each reports about itself.
#include <string.h>
#include "tests/world/actors/mainline_dht.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

#define MEETING_MS (5 * MINUTE)
#define CHECKS_MS  (6 * MINUTE) // two failed checks of an address

struct home {
    struct shoal *node;
    enum router_habit habit;
};

static struct scene prepare(struct world *world)
{
    struct scene scene = scene_prepare(world);
    mainline_dht_new(world);
    return scene;
}

static struct home start(const struct scene *scene, const char *name, enum router_habit habit)
{
    struct shoal *node = scene_add_node(scene, name);
    shoal_configure(node,
                    "first-node =\nupnp =\nrendezvous = 1\nrendezvous-node = " MAINLINE_DHT_NODE);
    host_set_router(shoal_host(node), habit);
    shoal_start(node);
    return (struct home){node, habit};
}

static void change_router(struct home *home, enum router_habit habit)
{
    home->habit = habit;
    host_set_router(shoal_host(home->node), habit);
}

// A text of `own`; "" for null.
static const char *own(struct home home, const char *field)
{
    struct json_value all = json_get(shoal_ask(home.node, "dht"), "own");
    return json_is_present(json_get(all, field)) ? text_at(all, field) : "";
}

static bool is_reachable(struct home home)
{
    return truth_at(shoal_ask(home.node, "dht"), "own.is_reachable");
}

static void assert_mapping_is_published(struct home home, const char *state)
{
    assert_string_equal(own(home, "router_state"), state);
    assert_string_equal(own(home, "ipv4"),
                        world_text(shoal_world(home.node), "%s:%d", host_ip(shoal_host(home.node)),
                                   SHOAL_PEER_PORT + habit_traits(home.habit)->port_offset));
}

// Also fails the test at a false claim of either node.
static bool are_peers(struct home a, struct home b)
{
    assert_true(habit_is_reachable(a.habit) || !is_reachable(a));
    assert_true(habit_is_reachable(b.habit) || !is_reachable(b));
    return node_peers(a.node) == 1 && node_peers(b.node) == 1;
}

static void assert_state(struct home home, struct home other)
{
    const char *state = own(home, "router_state");
    if (!habit_traits(home.habit)->maps)
        assert_string_equal(state, home.habit == HABIT_CARRIER ? "second_router" : "no_upnp");
    else if (habit_is_reachable(home.habit))
        assert_mapping_is_published(home, "confirmed");
    else if (!habits_can_meet(home.habit, other.habit))
        assert_mapping_is_published(home, "unconfirmed");
    else
        assert_string_equal(state, "blocked");
}

static void check_pair(struct world *world, enum router_habit first, enum router_habit second)
{
    const struct scene scene = prepare(world);
    bool can_meet = habits_can_meet(first, second);
    print_message("%s; %s\n", habit_traits(first)->name, habit_traits(second)->name);
    const struct home ann = start(&scene, "ann", first);
    world_advance(world, 11 * SECOND + 170);
    const struct home ben = start(&scene, "ben", second);
    // Ann's second look-up is enough: a punch does not wait until a mapping has failed its checks.
    world_until(world, are_peers(ann, ben) == can_meet, 90 * SECOND);
    for (int64_t ms = 0; ms < CHECKS_MS; ms += MINUTE) {
        world_advance(world, MINUTE);
        assert_int_equal(are_peers(ann, ben), can_meet);
    }
    assert_state(ann, ben);
    assert_state(ben, ann);
}

// `sim --scenario routers` has all pairs.
WORLD_TEST(pairs_meet_unless_a_carrier_faces_a_closed_router)
{
    for (enum router_habit first = 0; first < HABITS_COUNT; first++) {
        check_pair(world, first, HABIT_SILENT);
        world = world_begin_again(world);
        check_pair(world, first, HABIT_CARRIER);
        world = world_begin_again(world);
    }
}

WORLD_TEST(routers_that_reset_are_punched_at_any_offset)
{
    for (int64_t offset_ms = 0; offset_ms < SECOND; offset_ms += 130) {
        const struct scene scene = prepare(world);
        const struct home ann = start(&scene, "ann", HABIT_RESETS);
        world_advance(world, 7 * SECOND + offset_ms);
        const struct home ben = start(&scene, "ben", HABIT_RESETS);
        world_until(world, are_peers(ann, ben), MEETING_MS);
        world = world_begin_again(world);
    }
}

static void join_lone_founder(struct world *world, enum router_habit founder,
                              enum router_habit newcomer, int64_t limit_ms)
{
    const struct scene scene = prepare(world);
    const struct home ann = start(&scene, "ann", founder);
    world_advance(world, 3 * HOUR);
    assert_mapping_is_published(ann, "unconfirmed");
    assert_false(is_reachable(ann));
    const struct home ben = start(&scene, "ben", newcomer);
    world_until(world, are_peers(ann, ben), limit_ms);
    world_advance(world, CHECKS_MS);
    assert_state(ann, ben);
}

WORLD_TEST(lone_founder_stays_findable_for_a_newcomer_with_random_ports)
{
    join_lone_founder(world, HABIT_MAPPED, HABIT_CARRIER, MINUTE);
    join_lone_founder(world_begin_again(world), HABIT_NEXT_PORT, HABIT_CARRIER, MINUTE);
}

// The founder has to repeat its look-up first.
WORLD_TEST(lone_founder_whose_mapping_does_not_work_is_punched)
{
    join_lone_founder(world, HABIT_FIREWALL, HABIT_SILENT, 17 * MINUTE);
    join_lone_founder(world_begin_again(world), HABIT_NEXT_PORT_NO_EFFECT, HABIT_SILENT,
                      17 * MINUTE);
}

// The two stay connected, so only a dial-back to the mapped port can confirm it.
static void open_later(struct world *world, enum router_habit before, enum router_habit after)
{
    const struct scene scene = prepare(world);
    start(&scene, "ben", HABIT_MAPPED);
    struct home ann = start(&scene, "ann", before);
    world_advance(world, MEETING_MS + CHECKS_MS);
    assert_string_equal(own(ann, "router_state"), "blocked");
    assert_string_equal(own(ann, "ipv4"), "");
    change_router(&ann, after);
    world_until(world, is_reachable(ann), 30 * MINUTE);
    world_advance(world, 40 * MINUTE);
    assert_mapping_is_published(ann, "confirmed");
}

WORLD_TEST(firewall_that_is_opened_later_is_noticed)
{
    open_later(world, HABIT_FIREWALL, HABIT_MAPPED);
}

WORLD_TEST(check_uses_the_mapped_port)
{
    open_later(world, HABIT_NEXT_PORT_NO_EFFECT, HABIT_NEXT_PORT);
}

WORLD_TEST(peer_on_the_lan_neither_confirms_nor_drops_nor_replaces_a_mapping)
{
    struct host *host = world_home_host(world, "ann");
    world_home_host(world, "ben");
    host_offer_upnp(host);
    host_report_outside(host, "99.1.1.1");
    const struct scene scene = scene_prepare(world);
    const struct home ann = {.node = scene_add_node(&scene, "ann")};
    struct shoal *ben = scene_add_node(&scene, "ben");
    const char *secret = shoal_run(ben, "pool secret");
    shoal_configure(ann.node, "secret = %s\nupnp =", secret);
    shoal_configure(ben, "secret = %s\nfirst-node =\nseed = ann:%d", secret, SHOAL_PEER_PORT);
    shoal_start(ann.node);
    shoal_start(ben);
    for (int i = 0; i < 20; i++) {
        world_advance(world, 2 * MINUTE);
        assert_int_equal(node_peers(ben), 1);
        assert_string_equal(own(ann, "router_state"), "unconfirmed");
        assert_string_equal(own(ann, "ipv4"), "99.1.1.1:8400");
        assert_false(is_reachable(ann));
    }
}

WORLD_TEST(moved_node_whose_new_address_is_closed_gives_up_the_old_one)
{
    for (int has_upnp = 0; has_upnp < 2; has_upnp++) {
        const struct scene scene = prepare(world);
        start(&scene, "ben", HABIT_MAPPED);
        struct home ann = start(&scene, "ann", has_upnp ? HABIT_MAPPED : HABIT_OPEN);
        world_until(world, is_reachable(ann), MEETING_MS + CHECKS_MS);
        change_router(&ann, has_upnp ? HABIT_FIREWALL : HABIT_SILENT);
        host_change_address(shoal_host(ann.node));
        world_until(world, !is_reachable(ann), has_upnp ? 2 * MINUTE : 32 * MINUTE);
        world_until(world, own(ann, "ipv4")[0] == '\0', MEETING_MS + CHECKS_MS);
        assert_false(is_reachable(ann));
        world = world_begin_again(world);
    }
}

// The advice has no code, so this looks for one word.
WORLD_TEST(forwarding_is_advised_only_where_it_can_work)
{
    for (enum router_habit habit = HABIT_MAPPED; habit < HABITS_COUNT; habit++) {
        const struct scene scene = prepare(world);
        const struct home ann = start(&scene, "ann", habit);
        start(&scene, "ben", HABIT_MAPPED);
        world_advance(world, CHECKS_MS);
        assert_int_equal(own(ann, "advice")[0] == '\0', habit_is_reachable(habit));
        assert_int_equal(strcasestr(own(ann, "advice"), "forward") != nullptr,
                         habit == HABIT_SILENT || habit == HABIT_RESETS);
        world = world_begin_again(world);
    }
}

WORLD_TEST(mapping_follows_the_machine)
{
    const struct scene scene = prepare(world);
    const struct home ann = start(&scene, "ann", HABIT_MAPPED);
    world_advance(world, 2 * MINUTE);
    host_change_lan_address(shoal_host(ann.node));
    world_advance(world, 2 * MINUTE);
    const struct home ben = start(&scene, "ben", HABIT_CARRIER);
    world_until(world, are_peers(ann, ben), MINUTE);
}
