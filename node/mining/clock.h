// Checks this machine's clock. It never corrects it: a node that judged by the time of its peers
// could be manipulated by them (docs/protocol/p2p.md, Clocks).
//
// The blocks of the node's daemon prove that a clock is behind: the median time of the last eleven
// is in the past, unless most of the coin's miners date their blocks ahead. No link credits shares
// from such a clock, so the node does not serve miners. The peers' time is displayed and explains
// why a node cannot join; it stops work only together with the blocks, and never the solo work
// of a public pool, whose peers are strangers. It is ignored if new blocks refute it.
#ifndef SHOAL_NODE_MINING_CLOCK_H
#define SHOAL_NODE_MINING_CLOCK_H

#include <stdint.h>
#include "node/base/time.h"
#include "node/coin/chain_params.h"
#include "node/mining/core.h"
#include "node/mining/tip_ages.h"

struct block_template;
struct swarm;

#define CLOCK_TEXT_SIZE 160

struct clock_view {
    int64_t ahead_s;            // error of this clock; below 0: behind; 0: no error found
    int64_t apart_s;            // a lasting difference from few peers; either side may be wrong
    bool is_refused;            // no work is created with this clock
    bool is_disputed;           // peers disagree, even if too few to prove an error
    char text[CLOCK_TEXT_SIZE]; // the error, lower case, without full stop; "" if none
    // If one or two peers suggest that the clock keeps the node from joining: a space and a
    // sentence, to follow the advice on that problem. Else "".
    char hint[CLOCK_TEXT_SIZE];
};

struct node_clock {
    // Borrowed
    const struct node_core *core;
    struct swarm *swarm;
    const struct tip_ages *tip_ages;
    // Evidence kept between checks
    int64_t median_time;          // the latest one that was known
    int64_t least_ms;             // lower limit of real time minus monotonic clock, from the blocks
    struct mono_time valid_until; // of least_ms
    struct clock_view refused;    // last result of clock_refuses_work
    bool is_solo;                 // as last passed to clock_refuses_work
};

// Times in Unix seconds, durations in seconds.
struct clock_evidence {
    const struct chain_params *chain;
    int64_t median_time; // of the daemon's last eleven blocks; 0: unknown
    int64_t block_time;  // of the block that the work builds on; 0: unknown
    int64_t pool_time;   // start of the pool
    int64_t ahead_of_peers_s;
    int64_t ahead_of_few_s; // as ahead_of_peers_s, but one or two peers suffice
    bool stays_slow;        // as in struct pace
    bool is_held_back;      // the node may not mint because of its peers: not joined, or behind
    bool is_solo;           // it mines solo until it has joined its public pool
};

void clock_check(struct node_clock *clock, const struct clock_evidence *evidence, struct now now,
                 struct clock_view *view);
// newest: the latest template, or nullptr.
void clock_view(struct node_clock *clock, const struct block_template *newest,
                struct clock_view *view);
// Reason why this clock allows no work; nullptr if it does. The text is valid as long as the node.
const char *clock_refuses_work(struct node_clock *clock, const struct block_template *newest,
                               bool is_solo);
// Unix time of the block that this template builds on; 0 if it is unknown.
int64_t clock_block_time(const struct node_clock *clock, const struct block_template *newest);
// Advice to the operator about a wrong clock.
const char *clock_advice(const struct clock_view *view);

#endif
