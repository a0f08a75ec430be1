// The state of one run of the search, for scenario_search.c and the files of this folder.
//
//   plan.c           draws the run from the seed
//   honest.c         the pool's history, and honest events
//   faulty.c         what faulty peers do to messages and connections
//   alter.c          changes of a single message
//   faulty_mining.c  their hashrate, their shares on the best chain, and invented shares
//   branch.c         their cheap side branches
//   checks.c         bans, agreement, time to join, and pay
//   costs.c          disk, memory and processor time of honest nodes
//
// Proof of work is a model, also for scrypt, and the coin has no forks. The older weeks of a
// history have about one link a level. Datagrams and relayed blocks are not altered. Processor time
// is counted at fixed prices, so a slow algorithm shows only in the run's own CPU time.
#ifndef SHOAL_TESTS_SIM_SEARCH_SEARCH_H
#define SHOAL_TESTS_SIM_SEARCH_SEARCH_H

#include "dht/gossip/peer_message.h"
#include "tests/sim/full_node.h"
#include "tests/sim/search/plan.h"
#include "tests/sim/wire_tap.h"

#define SEARCH_STEP_MS       100    // faulty peers act at this interval
#define SEARCH_FAULTY_SCRIPT 900000 // for maker_script
#define BRANCH_LINKS_MAX     256
#define BRANCH_GRAINS_MAX    512

// A store that counts the bytes and records written to it.
struct counted_store {
    struct store_kind kind;     // must be first
    struct counted_store *self; // the store holds a pointer to const
    const struct store_kind *real;
    uint64_t bytes, records;
};

struct costs {
    struct counted_store store;
    uint64_t bytes_at_join; // written to the store until it had the pool's chain
    int64_t freed_most;     // the most memory released by a stop of the node
    size_t buffered_most;   // memory of connections and of objects that wait
    double work_us;         // processor time so far, less that for honest shares; NAN: not known
    double minute_most_us;
};

struct search_node {
    struct search *search;
    const struct plan_node *plan;
    struct full_node *full;
    size_t index;
    // Honest nodes.
    bool is_paused;
    bool has_joined;          // at least once
    int64_t joining_ms;       // when it began to catch up; -1: it is not catching up
    int64_t join_most_ms;     // the longest time that it took to catch up
    int64_t apart_until_s;    // it may be cut off from other honest nodes until then
    struct level apart_level; // the coin's level when the node was cut off
    int64_t cut_until_s;      // like apart_until_s, but only for running while cut off from node 0
    uint32_t banned;          // a bit for each honest node that it has banned
    double due, solo;         // hashes that should have gone to the pool, and those that did not
    struct costs costs;
    // Faulty nodes.
    double until_share; // the work until its next share on the best chain, in grains
    uint64_t bans_lifted;
};

struct branch {
    struct mint *mint; // for shares on its last link; nullptr: there is no branch
    struct hash256 fork;
    uint32_t fork_height;
    uint32_t last_time; // of its last link, or of the fork
    struct hash256 links[BRANCH_LINKS_MAX];
    size_t links_count;
    struct hash256 grains[BRANCH_GRAINS_MAX]; // ring buffer of the grains on its last link
    size_t grains_count;
};

// A message with a copy of its payload.
struct kept_message {
    struct kept_message *next;
    struct swarm_node *from;
    unsigned life; // the sending host's number of starts
    int64_t due_ms;
    struct wire_message message;
    uint8_t data[];
};

struct fault {
    const struct plan_fault *plan;
    struct random random;
    unsigned done; // messages or shares so far
    double owed;   // actions that are due at its rate
    struct kept_message *remembered;
    struct branch branch;
};

// A share of an honest miner that the protocol promises to credit.
struct found_share {
    struct hash256 id;
    size_t node;
    double weight;
};

struct search {
    const struct scenario_run *run;
    struct plan plan;
    struct full_net *net;
    struct search_node nodes[PLAN_NODES_MAX];
    int64_t now_ms; // since the end of the history; negative before
    int64_t start_us;
    double hashrate; // of all honest nodes, at first
    double level;    // factor on `hashrate` since the last jump
    unsigned pool_pauses;

    struct fault faults[PLAN_FAULTS_MAX];
    struct kept_message *delayed;
    struct random random; // of faulty miners
    double savings;       // hashes that faulty peers may still spend
    double faulty_work;   // hashes that they have spent
    bool is_secret;       // the share that is being added is not relayed

    struct found_share *found;
    size_t found_count, found_capacity;
    uint32_t start_height;
    struct pace start_pace;
    double honest_bytes; // size of the honest miners' shares in a store
    double honest_us;    // time to receive, check and store them
    size_t honest_bans;
    size_t false_claims; // sum of the samples of swarm_count_false_claims
};

static inline bool search_is_honest(const struct search_node *node)
{
    return node->plan->role != ROLE_FAULTY;
}

static inline bool search_is_up(const struct search_node *node)
{
    return node->full->swarm_node->network != nullptr;
}

static inline size_t search_control_index(const struct search *search)
{
    return search->plan.nodes_count - 1;
}

static inline struct host *search_host(const struct search_node *node)
{
    return node->full->swarm_node->host;
}

// scenario_search.c
// Creates the pool of the plan, with its history. The caller has set `run` and `plan`.
void search_begin(struct search *search);
struct search_node *search_node_of(struct search *search, const struct full_node *full);
// Prints a line with the time, if the run has notes.
void search_note(const struct search *search, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

// honest.c
// Creates the nodes and the history, and starts the members and the faulty nodes.
void honest_begin(struct search *search);
void honest_each_second(struct search *search);

// faulty.c
void faulty_begin(struct search *search);
void faulty_step(struct search *search);
void faulty_end(struct search *search);
bool fault_is_active(const struct search *search, const struct fault *fault);
// Sends a message to all peers that the fault is aimed at. Other faults apply to it, too.
void faulty_push(struct search_node *node, const struct fault *fault,
                 const struct peer_message *message);

// faulty_mining.c
// The expected number of hashes for a target in compact form.
double faulty_work_of(uint32_t bits);
// The link_bits of a share on this link, before easing.
uint32_t faulty_bits_after(const struct sharechain *chain, const struct link_view *link);
void faulty_mine_each_second(struct search *search);
// Replaces the body of a mint, and sorts the ids.
void faulty_set_body(struct mint *mint, struct hash256 *ids, size_t count);
void faulty_fill(struct search *search, const struct mint *mint, uint8_t shift,
                 struct share *share);
// Adds a share to the node's chain as its own.
void faulty_add(struct search_node *node, const struct made_share *made, bool is_secret);
void faulty_push_share(struct search_node *node, const struct fault *fault,
                       const struct made_share *made);
void faulty_invent(struct search_node *node, struct fault *fault);

// branch.c
// Finds and sends the next share of the fault. False if the savings do not suffice.
bool branch_yield(struct search_node *node, struct fault *fault);
// Appends shares of the branch that the next link of this chain can credit, up to a full body.
size_t branch_choose(const struct branch *branch, const struct sharechain *chain,
                     struct hash256 *ids);

// checks.c
void checks_begin(struct search *search);
// Call at each step.
void checks_watch_joins(struct search *search);
void checks_each_second(struct search *search);
// Ends the mining, and reports.
void checks_report(struct search *search);

// costs.c
void costs_count_store(struct search_node *node);
// An honest miner has found this share, so its costs are not those of a fault.
void costs_add_honest(struct search *search, const struct new_share *share);
void costs_each_second(struct search *search);
// Stops the node, and measures its memory.
void costs_stop(struct search_node *node);
// Stops all honest nodes, and reports.
void costs_report(struct search *search, bool is_surge);

#endif
