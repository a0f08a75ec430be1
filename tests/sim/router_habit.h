// The home routers of the simulator and of the world tests, as other nodes see them.
//
// All pass the answers to the host's own packets. So does the firewall of a host, which drops the
// rest silently. The models lack rejection by ICMP, and clashes in a router's table of flows.
//
// `sim --scenario routers` prints when each pair of homes connects, and world_reach checks what
// their nodes report. The end-to-end script slow/router_pairs does both with real processes, Linux
// routers and miniupnpd, and slow/resets tries twenty pairs of routers that reset. Both need
// /dev/net/tun.
//
// Both searches draw these habits, and fail if a node wrongly calls itself reachable. Their pools
// always have a reachable node, so they do not test punching. In the simulator's search,
// `--except habits` leaves only open and silent routers.
#ifndef SHOAL_TESTS_SIM_ROUTER_HABIT_H
#define SHOAL_TESTS_SIM_ROUTER_HABIT_H

#include <stdint.h>

enum router_habit {
    HABIT_OPEN,
    HABIT_MAPPED,
    HABIT_NEXT_PORT,
    HABIT_SILENT, // the first one whose host is unreachable
    HABIT_RESETS,
    HABIT_FIREWALL,
    HABIT_NO_EFFECT,
    HABIT_NEXT_PORT_NO_EFFECT,
    HABIT_CARRIER, // changes ports; UPnP reports an empty outside address
    HABITS_COUNT
};

struct router_traits {
    const char *name;
    bool maps;            // UPnP reports a mapping at the public address
    bool resets;          // answers a stray SYN with a reset, so the SYNs of a punch must cross
    uint16_t port_offset; // of the mapped port from the listening one
};

static inline const struct router_traits *habit_traits(enum router_habit habit)
{
    static const struct router_traits traits[HABITS_COUNT] = {
        [HABIT_OPEN] = {.name = "open"},
        [HABIT_MAPPED] = {"mapped", .maps = true},
        [HABIT_NEXT_PORT] = {"mapped at the next port", .maps = true, .port_offset = 1},
        [HABIT_SILENT] = {.name = "closed silently"},
        [HABIT_RESETS] = {"closed with resets", .resets = true},
        [HABIT_FIREWALL] = {"mapped behind a firewall", .maps = true},
        [HABIT_NO_EFFECT] = {"mapped without effect", .maps = true, .resets = true},
        [HABIT_NEXT_PORT_NO_EFFECT] = {"mapped at the next port without effect", .maps = true,
                                       .port_offset = 1},
        [HABIT_CARRIER] = {.name = "behind a carrier's NAT"},
    };
    return &traits[habit];
}

static inline bool habit_is_reachable(enum router_habit habit)
{
    return habit < HABIT_SILENT;
}

static inline bool habits_can_meet(enum router_habit a, enum router_habit b)
{
    return habit_is_reachable(a) || habit_is_reachable(b) ||
           (a != HABIT_CARRIER && b != HABIT_CARRIER);
}

// The habit that a random number selects among the reachable ones, or among the others.
static inline enum router_habit habit_select(bool is_reachable, uint64_t number)
{
    return (enum router_habit)(is_reachable
                                   ? number % HABIT_SILENT
                                   : HABIT_SILENT + number % (HABITS_COUNT - HABIT_SILENT));
}

#endif
