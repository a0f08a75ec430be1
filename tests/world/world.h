// A world of machines, a network and a virtual clock inside the test's process. Whole nodes run in
// it, and the actors around them. Nothing happens between two calls that advance the time, and a
// run depends on its seed only. How to write and debug a test: docs/development/testing.md.
//
// The world implements the headers of node/io that do I/O (loop.h, tcp.h, udp.h, resolve.h,
// http/client.h, http/server.h, ...). An actor uses them like the product does, on a loop of its
// own from host_loop. Functions that cannot do what they are asked fail the test.
//
// WORLD_STRATUM=standard or extended sets the protocol of each miner for which the test names none;
// guests always use V1. A test that suits only V1 is a WORLD_TEST_V1(name, "reason"). Only
// `tests/run --all` has every run with V2.
#ifndef SHOAL_TESTS_WORLD_WORLD_H
#define SHOAL_TESTS_WORLD_WORLD_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/env.h"
#include "node/io/net/loop.h"
#include "tests/sim/router_habit.h"
#include "tests/support/assertions.h"

#define SECOND INT64_C(1000)
#define MINUTE (60 * SECOND)
#define HOUR   (60 * MINUTE)
#define DAY    (24 * HOUR)

#define WORLD_START_S 1798761600 // 2027-01-01 00:00 UTC
#define WORLD_DELAY   10         // milliseconds from one host to another; none within a host

struct world;
struct host; // a machine: a name, a public IPv4 address, and clocks

// Defines a test, which gets an empty `world`:  WORLD_TEST(a_node_starts) { ... }
#define WORLD_TEST(name) WORLD_TEST_V1(name, nullptr)
// A test that the runs with Stratum V2 leave out (actors/rig.h), for the reason in the text `why`.
#define WORLD_TEST_V1(name, why)                                                                   \
    static void name(struct world *world);                                                         \
    __attribute__((constructor)) static void register_##name(void)                                 \
    {                                                                                              \
        world_register(__FILE__, #name, name, why);                                                \
    }                                                                                              \
    static void name([[maybe_unused]] struct world *world)
void world_register(const char *file, const char *name, void (*test)(struct world *world),
                    const char *why_v1);

// Runs all events due within this time. The cost depends on the events, not on the duration.
void world_advance(struct world *world, int64_t ms);
// Advances until the expression is true; the test fails if that takes longer than limit_ms. The
// expression may itself advance the time. It is evaluated often at first, then every twentieth of
// the time waited.
#define world_until(world, expression, limit_ms)                                                   \
    for (const struct world_wait wait_ = {world_elapsed(world), limit_ms, #expression, __FILE__,   \
                                          __LINE__};                                               \
         !(expression);)                                                                           \
    world_keep_waiting(world, &wait_)
struct world_wait {
    int64_t since_ms, limit_ms;
    const char *what, *file;
    int line;
};
void world_keep_waiting(struct world *world, const struct world_wait *wait);
// Milliseconds since the world began.
int64_t world_elapsed(const struct world *world);
// Makes the world begin at this Unix time instead of WORLD_START_S. Call it before the first host.
void world_set_start(struct world *world, int64_t seconds);
int64_t world_start(const struct world *world);
// From now on, each machine has one processor core instead of two.
void world_use_one_core(struct world *world);
// The writes so far that a large farm would have left to other cores (node/io/net/writers.h).
size_t world_deferred_writes(const struct world *world);

// The world's folder is the home directory until the test ends.
void world_use_own_home(struct world *world);

// Fails the test, and prints the text, unless it contains the part.
#define assert_contains(text, part) world_assert_contains(text, part, __FILE__, __LINE__)
void world_assert_contains(const char *text, const char *part, const char *file, int line);

// Seeded random numbers and a silent log.
const struct env *world_env(struct world *world);
// From now on, each host draws its own random numbers, which depend only on the seed and this
// number. Two runs that differ in small things then agree again.
void world_reseed(struct world *world, uint64_t number);
// Ends the world with all its texts, and returns an empty one with the same seed.
struct world *world_begin_again(struct world *world);
// A temporary folder, removed with the world.
const char *world_folder(const struct world *world);
// Calls `end` after the test, newest first: when nodes have ended and loops still exist.
void world_at_end(struct world *world, void (*end)(void *context), void *context);
// Formats a text that lasts as long as the world.
__attribute__((format(printf, 2, 3))) const char *world_text(struct world *world,
                                                             const char *format, ...);

// The host of this name; the first call creates it. Resolvers know the name. Each host has an
// address in a network of its own, and reaches itself at 127.0.0.1 too.
struct host *world_host(struct world *world, const char *name);
// The same, but a new host gets a private address.
struct host *world_home_host(struct world *world, const char *name);
const char *host_ip(const struct host *host);
// Puts the host behind a router that drops unsolicited packets. A router that does not keep ports
// gives each datagram flow and each connection another one.
void host_add_router(struct host *host, bool keeps_ports);
// Gives the host a router with this habit, or changes the habit. Flows and the mapping stay.
void host_set_router(struct host *host, enum router_habit habit);
// No datagram leaves or reaches the host.
void host_block_udp(struct host *host);
// No other host can open a connection to the host, as with a firewall on it.
void host_block_tcp(struct host *host, bool is_blocked);
// The router lets everything for this port in.
void host_forward_port(struct host *host, uint16_t port);
// The router maps a port for a node with `upnp = 1`, unless the host is cut from all others.
void host_offer_upnp(struct host *host);
// UPnP reports this outside address instead of the host's. No packet is routed to it.
void host_report_outside(struct host *host, const char *ip);
// DHCP gives the host another address in its home. Its mapping still leads to the old one. Flows
// and streams end as with host_reset_router.
void host_change_lan_address(struct host *host);
// The router forgets its flows and its mapping. The host's streams to other hosts stall for good.
void host_reset_router(struct host *host);
// Gives the host an address in another network. Its name resolves to the new address, and its port
// mapping stays. Flows and streams end as with host_reset_router.
void host_change_address(struct host *host);
// A new loop on the host. The world runs it and frees it.
struct net_loop *host_loop(struct host *host);
// From now on, the host's wall clock is ahead of the true time by this much.
void host_set_clock(struct host *host, int64_t ahead_ms);
// The host's monotonic clock jumps forward, as after a suspension.
void host_skip_time(struct host *host, int64_t ms);
// The same jump at the next net_loop_renew_now on the host: a node that starts takes this long to
// load its share-chain.
void host_take_long(struct host *host, int64_t ms);
// From now on, each look-up on the host takes this much longer.
void host_slow_resolver(struct host *host, int64_t ms);
// The other hosts that it has dialed or sent a datagram or request to, in the order of their
// creation: "daemon tor". "?" stands for addresses that no host has.
const char *host_contacts(const struct host *host);
// The number of names that it has looked up.
size_t host_lookups(const struct host *host);
void host_forget_contacts(struct host *host);
// True if a node has marked a connection from this host as preferred. The world ignores the mark.
bool host_is_preferred(const struct host *host);

// Nothing passes between the two hosts, or between `a` and all others if `b` is nullptr. Datagrams
// are lost. Streams stall, and break after a minute without an answer.
void world_cut(struct world *world, struct host *a, struct host *b);
// The line between the two hosts drops packets of over 1,400 bytes, as a VPN with a wrong MTU does.
// A stream stalls at its first larger write, and breaks after a minute.
void host_set_narrow(struct host *a, struct host *b, bool is_narrow);
// Undoes all cuts.
void world_heal(struct world *world);
// While its internet line is down, the host is cut from all hosts outside its LAN. world_heal does
// not end that.
void host_set_line_down(struct host *host, bool is_down);
// The host reaches `other` without its line. Both keep their addresses.
void host_add_to_lan(struct host *host, const struct host *other);

#endif
