// A built-in pool of honest home miners, which run on schedules and whose machines fail. Each
// strike of a credit watch is compared with the node's true loss.
//
// The network runs from a minute before a fault begins or ends until the nodes have settled. At
// other times, shares pass directly. Only miners with a small part of the pool find all grains.
#ifndef SHOAL_TESTS_SIM_CREDIT_HOMES_H
#define SHOAL_TESTS_SIM_CREDIT_HOMES_H

#include "tests/sim/credit/trio.h"
#include "tests/sim/credit/true_loss.h"

#define HOMES_MAX 30

// A miner runs for `on_ms` of each period, from `first_ms` on. Without a period, it never stops.
struct habit {
    double hashrate;
    int64_t first_ms, period_ms, on_ms;
};

struct home_node {
    struct full_node *node;
    unsigned home; // the nodes of one home share an address, an internet connection and a daemon
    struct habit habit;
    struct true_loss loss;
    int64_t behind_ms; // when it last found its daemon behind
    // State at the last check, saved because a strike deletes the samples.
    bool was_behind;
    unsigned strikes, count;
    struct level oldest_sample;
};

enum home_fault_kind {
    HOME_FAULT_STALL, // the home's daemon gets no blocks
    HOME_FAULT_LINE,  // the internet is down, which also stalls the daemon; miners keep their node
    HOME_FAULT_OFF,   // all its machines are off
    HOME_FAULT_APART, // it cannot reach the other homes, but its daemon gets blocks
    HOME_FAULT_KINDS_COUNT
};

struct home_fault {
    enum home_fault_kind kind;
    unsigned home;
    int64_t from_ms, until_ms;
};

// All times are simulation times.
struct homes {
    const struct scenario_run *run;
    struct full_net *net;
    struct home_node nodes[2 * HOMES_MAX];
    size_t count;
    struct home_fault *faults;
    size_t faults_count, faults_capacity;
    int64_t start_ms, judged_ms;
    bool never_skips; // the network also runs after the nodes have settled
    double hashes;    // of all miners whose node is on
    double hashes_by_jobs[WORK_JOBS_SOLO + 1];
    unsigned warnings, rests;
    unsigned unfair_rests;   // rests that began although the true loss was within the limit
    unsigned outage_strikes; // warnings and rests to which an outage of a line has contributed
    unsigned unsettled;      // changes after which the nodes did not agree in time
};

struct homes *homes_new(const struct scenario_run *run, const struct trio_coin *coin);
void homes_free(struct homes *homes);
// Gives the nodes the policy of a private pool. Call it before adding them.
void homes_make_club(struct homes *homes);
// Adds a node before the first run. Add the nodes of a home consecutively; homes count from 0.
void homes_add_node(struct homes *homes, unsigned home, struct habit habit);
void homes_add_fault(struct homes *homes, struct home_fault fault);
int64_t homes_now_ms(const struct homes *homes);
// Runs the simulation, then judges the true losses.
void homes_run_until(struct homes *homes, int64_t until_ms);
// Adds the rows that all stories have: the invariant, and the agreement of the nodes.
void homes_report(const struct homes *homes);

#endif
