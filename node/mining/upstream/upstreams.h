// Fall-back pools (section [upstream] of the configuration), as feeds of the Stratum engine. The
// caller decides when miners go there and when they return; this part decides where they go.
//
// Miners with the same user name at the pool share a login. A login has one connection with work at
// a time: if its pool fails, the next one of the configuration takes over. All logins use the same
// pool, unless that refuses their user name, loses their work or does not suit their miners.
#ifndef SHOAL_NODE_MINING_UPSTREAM_UPSTREAMS_H
#define SHOAL_NODE_MINING_UPSTREAM_UPSTREAMS_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/env.h"
#include "node/coin/chain_params.h"
#include "node/config/config.h"
#include "node/io/net/loop.h"
#include "sharechain/store/store.h"
#include "stratum/stratum.h"

struct efficiency_tally;
struct miner_book;
struct payees;
struct upstreams;

struct upstreams_options {
    struct net_loop *loop;
    const struct env *env;
    const struct config *config; // for the upstream-* settings
    struct stratum *stratum;
    struct store *store;
    struct efficiency_tally *efficiency; // counts the pools' answers to the owner's miners
    const struct chain_params *chain;    // of the pool
    const struct aux_chain *aux_chain;   // of the pool; nullptr: no merged mining
    // Finds a node of the same pool that serves miners, for the URL "pool". `host` has room for 46
    // characters. False if there is none. nullptr: not available.
    bool (*find_node)(void *context, char *host, uint16_t *port);
    // True if the node's own chain has two blocks on top of this one. May be nullptr.
    bool (*is_old)(void *context, const struct hash256 *block);
    void *context;
};

// A login has gained or lost work or miners. Must call neither this part nor the engine.
typedef void upstreams_changed(void *context);

// Connects to no pool before it has miners. Borrows everything.
struct upstreams *upstreams_new(const struct upstreams_options *options, upstreams_changed *changed,
                                void *context);
// Loads the extranonce2 size that the pool offered last. Call it before miners connect.
void upstreams_load(struct upstreams *upstreams);
// As payees_load. Call it before the loop runs.
bool upstreams_load_payees(struct upstreams *upstreams, const struct miner_book *book);
// Ends all connections at once. Call it just before stratum_free. Accepts nullptr.
void upstreams_free(struct upstreams *upstreams);
// False if the configuration names no pool: there is no fall-back.
bool upstreams_is_configured(const struct upstreams *upstreams);
// Returns true if pools, credentials or their addresses have changed. All miners are then back on
// the own feed.
bool upstreams_configure(struct upstreams *upstreams, const struct config *config);
// From the next upstreams_configure on, the entry "pool" is left out.
void upstreams_skip_own_pool(struct upstreams *upstreams, bool is_skipped);

// A search for miners that must move, which takes several turns at a large site. It begins zeroed.
struct upstreams_search {
    struct stratum_walk walk; // `is_done` ends the search
    size_t moved;
    bool has_more; // it has ended at its limit
};
#define UPSTREAMS_MOVES_AT_ONCE 128

// Gives a login to each diverted miner (stratum.h) that has none. It keeps that login, whatever
// its group does.
void upstreams_take_diverted(struct upstreams *upstreams, struct upstreams_search *search);

// These functions concern the miners of one group.
//
// Gives a login to miners of the node's own feed; in a split, takes their login from guests. The
// search ends early once it has moved `most` miners.
void upstreams_take_miners(struct upstreams *upstreams, enum stratum_group group, size_t most,
                           struct upstreams_search *search);
// Moves at most `most` miners back to the node's feed: any, or only those that no pool serves.
// Returns their number.
size_t upstreams_return_miners(struct upstreams *upstreams, enum stratum_group group, size_t most,
                               bool only_unserved);
// The number of the owner's miners that have had no work from any pool for a minute, or that have
// none while all pools are suspended. Barred addresses do not count.
size_t upstreams_count_idle(const struct upstreams *upstreams, enum stratum_group group);
// Disconnects those miners, and all others that are as idle, so that they fail over.
void upstreams_disconnect_idle(struct upstreams *upstreams, enum stratum_group group);

enum upstreams_use {
    UPSTREAMS_FALL_BACK, // The miners have no other work, so one that no pool suits is refused.
    UPSTREAMS_PREFERRED, // As above, but a miner that no pool serves gets the node's own jobs.
    UPSTREAMS_SPLIT, // A miner that no pool suits keeps the node's own work, and its connection.
};
void upstreams_set_use(struct upstreams *upstreams, enum stratum_group group,
                       enum upstreams_use use);
// What a pool competes with. Jobs that may build on an old block count as none.
struct upstreams_rivals {
    bool has_jobs[STRATUM_GROUPS_COUNT]; // of the node, for the miners of a group
    // The node has jobs of both coins. A login then leaves a pool without merged mining, and keeps
    // its address on the auxiliary chain. Logins that have dropped it connect again with it.
    bool has_aux_jobs;
    // The owner has chosen a user or a split. Otherwise a pool whose blocks do not pay a miner
    // serves it only while the node has no jobs.
    bool is_pool_chosen;
};
void upstreams_set_rivals(struct upstreams *upstreams, const struct upstreams_rivals *rivals);
// The node has accepted a share at the owner's port. Does not call the engine.
void upstreams_note_share(struct upstreams *upstreams, const struct script *payout);
// While this is set, one login stays without miners, to find out when a pool works again.
void upstreams_set_probing(struct upstreams *upstreams, bool is_probing);

// Shares that the node has accepted and that meet their pool's difficulty, since its start.
struct upstreams_shares {
    uint64_t sent;
    uint64_t lost;       // their connection failed before they were sent, or before the answer
    uint64_t unanswered; // at present
};
// Continues the counts of the process that this one replaces.
void upstreams_continue(struct upstreams *upstreams, const struct upstreams_shares *shares);

// Texts are borrowed until the next turn of the loop.
struct upstreams_pool {
    const char *url;
    bool is_current, is_own_pool;
    bool is_in_use;      // a login has work from it
    const char *loss;    // why it is suspended, or a login has left it; "" if it loses no work
    const char *error;   // of the last failure since it worked; "" if none
    const char *warning; // why it does not suit some miners; "" if it suits all
    const char *doubt;   // a lesser warning; "" if none
    uint64_t accepted, rejected; // shares, since the start or the last change of the configuration
    double difficulty;           // of its last job; 0: none
};
struct upstreams_view {
    size_t group_miners[STRATUM_GROUPS_COUNT]; // miners whose login does not yield to own work
    size_t unsuited;      // the owner's miners that stay with the node because no pool suits them
    size_t without_aux;   // the owner's miners at a pool that lacks their auxiliary address
    bool is_yielding;     // a miner of the owner has the node's own jobs, because no pool serves it
    bool has_unpaid;      // a miner of the owner has no pool because of FLAW_UNPAID
    bool has_unpaid_work; // a miner of the owner works at a pool whose blocks do not pay it
    bool has_unmarked;    // a miner of the owner has no pool because of FLAW_UNMARKED
    bool is_refusing;     // a pool has lately refused a login, or sent it jobs with a flaw
    bool is_owner_refused; // a login of the owner's miners has no work because it was refused
    bool is_serving;       // a login has work, or has had some a moment ago
    bool is_waiting;       // a login has no connection with work
    struct upstreams_shares shares;
    size_t pools_count;
    struct upstreams_pool pools[CONFIG_LIST_MAX]; // in the order of the configuration
};
struct upstreams_view upstreams_view(const struct upstreams *upstreams);
// True if the pool in use is the node's own, at another of its nodes.
bool upstreams_is_own_pool(const struct upstreams *upstreams);
// True if miners use a pool that has accepted no share yet, or need one that has accepted none
// since it was suspended or their login left it.
bool upstreams_lack_proof(const struct upstreams *upstreams);
// True if one of the owner's miners was lately disconnected because no further login is allowed.
bool upstreams_is_full(const struct upstreams *upstreams);
// True if one of the owner's miners has lately had no pool because the node lacks open files.
bool upstreams_lack_files(const struct upstreams *upstreams);
const struct payees *upstreams_payees(const struct upstreams *upstreams);
// As pool_list_has_fixed_payee and pool_list_bars.
bool upstreams_has_fixed_user(const struct upstreams *upstreams);
bool upstreams_bars(const struct upstreams *upstreams, const struct script *payout);
// The URL of the pool that a miner works for; nullptr if there is none.
const char *upstreams_url_of(const struct upstreams *upstreams,
                             const struct stratum_session_view *miner);
// Why the split leaves this miner with the node's own work, in sentences; else nullptr.
const char *upstreams_split_obstacle(const struct upstreams *upstreams,
                                     const struct stratum_session_view *miner);

#endif
