// The plan of one run of the search: the pool, its nodes, honest events and faults.
//
// A plan depends on the seed alone. It has a random sequence of its own and reads nothing from the
// node's code, so a kept seed keeps its plan when that code changes. New draws belong at the end of
// plan_draw: any other change gives the seeds other plans.
//
// Times are seconds since the end of the pool's history.
#ifndef SHOAL_TESTS_SIM_SEARCH_PLAN_H
#define SHOAL_TESTS_SIM_SEARCH_PLAN_H

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include "dht/gossip/peer_message.h"
#include "tests/sim/router_habit.h"

#define PLAN_NODES_MAX  16
#define PLAN_EVENTS_MAX 24
#define PLAN_FAULTS_MAX 24
#define PLAN_CALM_S     600  // no event and no fault begins earlier
#define PLAN_END_S      9000 // partitions and pauses end an hour earlier
#define PLAN_BURST_RATE 400  // shares a second; for this rate or more, faulty peers save work first
#define PLAN_CASH_POOL  "bitcoincash" // no seed draws it
#define PLAN_DAY_S      86400
#define PLAN_ANY        (-1)
#define PLAN_ALL_TYPES  ((2u << (PEER_AUX_BLOCK - PEER_HELLO)) - 1)

enum plan_role {
    ROLE_MEMBER,   // honest, and there from the start; node 0 is one, and never stops
    ROLE_FAULTY,   // there from the start
    ROLE_NEWCOMER, // honest, joins without data
    ROLE_SLEEPER,  // honest, returns with a part of the history
    ROLE_CONTROL,  // joins and leaves before the first fault, as a baseline for the others
};

struct plan_node {
    enum plan_role role;
    double part; // of the honest hashrate
    enum router_habit habit;
    int64_t clock_error_ms;
};

enum plan_event_kind {
    PLAN_JOIN,
    PLAN_RESTART,
    PLAN_NODE_PAUSE, // the node neither mines nor reaches a peer
    PLAN_POOL_PAUSE, // no node mines
    PLAN_PARTITION,
    PLAN_JUMP, // all hashrates change at once
    PLAN_RACE, // two nodes find a link at the same moment, and a grain on it
};

struct plan_event {
    enum plan_event_kind kind;
    int64_t start_s, end_s;
    size_t node;
    uint32_t side; // of a partition: a bit for each node that is cut off
    double level;  // after a jump: the hashrate, as a multiple of the first one
};

enum fault_kind {
    FAULT_ALTER,
    FAULT_WITHHOLD,
    FAULT_DELAY,
    FAULT_REPLAY,    // repeats a message
    FAULT_STALE,     // answers a request with the content of an earlier answer
    FAULT_CLAIM,     // false values in HELLO
    FAULT_BRANCH,    // shares on a cheap side branch
    FAULT_INVENT,    // shares and ids with unknown parents
    FAULT_MISDATE,   // shares on the best chain with a false time
    FAULT_RECONNECT, // with the same or with a new address
};

// The part of a message that is altered.
enum alter_target {
    ALTER_SHARE,   // a field of its share, or of the shares among its items
    ALTER_CONTENT, // a byte of its share, body, ids or items
    ALTER_ELEMENT, // one of its numbers or hashes
    ALTER_LIST,    // the order or number of its items or ids
    ALTER_TYPE,
    ALTER_ENCODING,
};

struct alter_plan {
    enum alter_target target;
    int field;          // for alter_field_name; PLAN_ANY: drawn for each message
    bool is_of_all;     // all items of the message, instead of one
    bool is_of_trusted; // only shares whose coinbase the receiver cannot check
};

enum claim {
    CLAIM_WORK = 1,
    CLAIM_TIP = 2,
    CLAIM_HEIGHT = 4,
    CLAIM_OLDEST = 8,
    CLAIM_BLOCKS = 16,
    CLAIM_TIME = 32,
    CLAIM_SWITCH = 64,
    CLAIMS_END = 128,
};

enum branch_yield { YIELD_GRAINS, YIELD_LINKS, YIELD_BODILESS };
enum branch_route {
    ROUTE_PUSH,   // to every peer, and then forgotten
    ROUTE_SERVE,  // pushed to every peer, and kept for requests
    ROUTE_GOSSIP, // as an honest node relays
    ROUTE_SECRET, // only on request
};

struct branch_plan {
    uint32_t depth;      // of the fork, in links
    uint32_t late_links; // widely spaced links that make the branch cheap; 0: use detached shares
    uint32_t late_s;     // the time between them
    enum branch_yield yield;
    enum branch_route route;
    unsigned id_bits; // shares are discarded unless their id begins with so many zero bits
    bool is_credited; // the faulty peers' links on the best chain credit the branch's shares
};

struct plan_fault {
    enum fault_kind kind;
    int64_t start_s, end_s;
    uint32_t peers;    // a bit for each faulty node that takes part
    int victim;        // the only node that is affected, or PLAN_ANY
    uint32_t types;    // a bit for each type of message, from PEER_HELLO on
    unsigned permille; // fraction of those messages that is affected
    unsigned count;    // the fault ends after so many messages or shares
    double rate;       // messages or shares per second and peer
    int64_t shift_ms;  // the delay, or the error of a time
    unsigned claims;
    bool has_new_address;
    bool keeps_address; // banned peers do not reconnect first, as the victim has no bans yet
    struct alter_plan alter;
    struct branch_plan branch;
};

// When the coin changes to fast blocks, relative to the run.
enum plan_fast { FAST_NEVER, FAST_DURING, FAST_BEFORE };

struct plan {
    const char *pool; // the name of a built-in pool
    double coin_hashrate;
    double scale;            // scales the honest hashrate, which just fits the easiest target at 1
    uint32_t quiet_levels;   // number of levels with very few links at the start of the history
    uint32_t sleeper_levels; // number of quiet levels that a sleeper misses
    bool is_pruned;          // the history has enough links that newcomers start at a base
    int64_t busy_s;          // time at full hashrate after the quiet levels
    double faulty_part;      // of all hashrate on each side of a partition
    double faulty_mining;    // part of faulty_part spent on the best chain; the remainder is saved
    struct plan_node nodes[PLAN_NODES_MAX];
    size_t nodes_count;
    struct plan_event events[PLAN_EVENTS_MAX];
    size_t events_count;
    struct plan_fault faults[PLAN_FAULTS_MAX];
    size_t faults_count;
    enum plan_fast fast;
    unsigned slow_blocks; // FAST_DURING: number of slow blocks at the start of the run
    int64_t fast_age_s;   // FAST_BEFORE: the time from the change to the run
};

static inline bool plan_has_peer(const struct plan_fault *fault, size_t node)
{
    return fault->peers >> node & 1;
}

// Whether the fault acts on the messages that `types` and `permille` select.
static inline bool plan_is_of_messages(const struct plan_fault *fault)
{
    return fault->kind <= FAULT_CLAIM;
}

// Whether plan_draw takes this built-in pool.
bool plan_has_pool(const char *name);
const char *plan_fast_name(enum plan_fast fast);
// FAST_NEVER for an unknown name.
enum plan_fast plan_fast_by_name(const char *name);
// pool: nullptr lets the seed draw it. With fast blocks it is always PLAN_CASH_POOL.
void plan_draw(struct plan *plan, uint64_t seed, const char *pool, enum plan_fast fast);
// Gives honest miners other routers than open and silent ones. The same nodes stay reachable.
void plan_draw_habits(struct plan *plan, uint64_t seed);
void plan_print(const struct plan *plan, FILE *out);

#endif
