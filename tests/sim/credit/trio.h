// A built-in pool of three nodes, cheap enough to run for months: a small miner with a sixtieth of
// the honest hashrate, a large one with the remainder, and a stranger that may misbehave. For the
// scenarios of the credit watch.
//
// The network runs only in meetings (trio_meet). Between them, shares pass directly (stranger.c).
// The small miner finds all its grains; by default the others find only links.
//
// These scenarios have no guests, fall-back pools or late daemons. The simulator makes no solo
// jobs; the world's scene `credit` checks the real coinbase of a rest.
#ifndef SHOAL_TESTS_SIM_CREDIT_TRIO_H
#define SHOAL_TESTS_SIM_CREDIT_TRIO_H

#include "tests/sim/income.h"
#include "tests/sim/miner.h"
#include "tests/sim/node_watch.h"

#define TRIO_COINS_COUNT 3

struct trio_coin {
    const char *title;
    const char *pool;
    enum plan_fast fast;
    double coin_hashrate;
    double hashrate; // of both honest miners
    bool has_aux;
};

// What the stranger does between meetings.
enum conduct {
    CONDUCT_FAIR,
    CONDUCT_APART, // it is not connected
    CONDUCT_DEAF,  // it ignores all shares of others
    CONDUCT_LATE,  // it accepts shares of others only when they can no longer earn auxiliary credit
    CONDUCT_SELFISH, // it mines a private branch, and shows it just before it would lose its lead
    CONDUCT_HOARD,   // it keeps its grains, and sends them at once to fill the next bodies
};

struct held_share {
    struct hash256 id;
    int64_t coin_height; // when it was found
};

struct held_shares {
    struct held_share *shares; // the oldest first
    size_t count, capacity;
};

struct trio {
    const struct scenario_run *run;
    const struct trio_coin *coin;
    struct full_net *net;
    struct full_node *small, *large, *stranger;
    int64_t slot_ms, window_ms; // on average
    unsigned failed_meetings;   // meetings after which the nodes had different chains
    enum conduct conduct;
    struct held_shares to_stranger, from_stranger;
};

// trio.c
// The coin that --pool or --fast-blocks names. Otherwise the seed selects one in rotation.
const struct trio_coin *trio_coin_of(const struct scenario_run *run);
// The built-in pool of a coin, without nodes. By default, miners find only links.
struct full_net *trio_coin_net(const struct scenario_run *run, const struct trio_coin *coin);
// Adds a node with an open chain, whose miner has one address on each chain. options may be
// nullptr.
struct full_node *trio_add_node(struct full_net *net, const struct host_options *options,
                                bool has_watch);
// A new pool, in which only the honest nodes mine.
struct trio *trio_new(const struct scenario_run *run, bool has_watches);
void trio_free(struct trio *trio);
// Sets the stranger's hashrate to a multiple of the honest one.
void trio_set_stranger(struct trio *trio, double multiple);
int64_t trio_now_ms(const struct trio *trio);
// A random number in a range; each order of magnitude is as likely as the next.
double trio_draw(struct trio *trio, double least, double most);
// Starts the network, and all nodes that are down.
void trio_connect(struct trio *trio);
// Waits until the running nodes have one chain, and stops the network.
void trio_disconnect(struct trio *trio);
// Calls trio_connect, runs for `ms`, and calls trio_disconnect.
void trio_meet(struct trio *trio, int64_t ms);

// stranger.c
// For full_net.deliver; the context is the trio.
void stranger_deliver(void *context, struct full_node *finder, struct full_node *receiver,
                      const struct made_share *made);
// Passes on all shares that the former conduct has held back.
void stranger_set_conduct(struct trio *trio, enum conduct conduct);

#endif
