// Chooses the work of the node's miners: facts in, plan and reason out. It has no state, clock or
// I/O. work.c gathers the facts and follows the plan; plan.c begins with the tables.
#ifndef SHOAL_NODE_MINING_PLAN_H
#define SHOAL_NODE_MINING_PLAN_H

#include "node/base/coin.h"
#include "stratum/stratum.h"

// What the owner's daemons of one coin offer.
enum daemon_offer {
    // Without a template:
    DAEMON_OFFER_STARTING, // the node has just started
    DAEMON_OFFER_SLOW,     // they have not failed, but their template takes long
    DAEMON_OFFER_NONE,     // there is no daemon, or all have failed or are syncing
    // With a template:
    DAEMON_OFFER_EXPIRED,      // no daemon has confirmed it for too long
    DAEMON_OFFER_FAILED_SINCE, // all daemons have failed since the template arrived
    DAEMON_OFFER_BEHIND, // its daemon does not get the coin's new blocks (daemons/chain_behind.h)
    DAEMON_OFFER_MAYBE_BEHIND, // it may be behind: the node cannot be sure yet
    DAEMON_OFFER_GOOD,
};

// What the peers offer: a lender's template, or an empty block on their best header.
enum peers_offer {
    PEERS_OFFER_FORBIDDEN, // the owner has not allowed borrowing
    PEERS_OFFER_UNTRIED,   // the search has not begun, or only a moment ago
    PEERS_OFFER_NONE,
    PEERS_OFFER_LEVEL, // a template that is no higher than that of the daemons
    PEERS_OFFER_AHEAD, // any other template
};

enum pools_offer {
    POOLS_OFFER_NONE,   // the owner has named no fall-back pool
    POOLS_OFFER_USABLE, // one works, or has not been tried for a minute yet
    POOLS_OFFER_FAILED,
};

struct coin_facts {
    enum daemon_offer daemon;
    enum peers_offer peers;
    bool is_forked;   // the daemon refuses a branch that is far ahead
    bool is_outdated; // its release lacks a consensus rule in force
    bool is_stalled;  // with BEHIND: so far that its block cannot win (daemons/chain_behind.h)
    bool is_still;    // it has had no new block for too long (daemons/chain_behind.h)
    // The daemon keeps getting new blocks after the node (node/books/efficiency.h).
    bool has_late_blocks;
    bool is_lead_new; // the peers have been ahead for a moment only
    bool is_refused;  // the daemon refuses the node's blocks (self_check.h)
    bool disagrees;   // the daemon has other rules for fast blocks than the pool (agreement.h)
};

struct work_facts {
    struct coin_facts coins[COINS_COUNT];
    enum pools_offer pools;
    bool has_split;
    bool is_aux_required; // aux-required is set, and the node has a daemon or a miner of that chain
    bool has_had_aux_daemon; // an own daemon of that chain has given a template, also in past runs
    bool is_drained;
    bool is_disk_full;
    bool is_resting;   // the node rests from a pool that drops its shares (credit_watch.h)
    bool is_apart;     // no peer shares the node's chain (swarm_is_apart)
    bool is_in_doubt;  // the node's internet line may be down (line_doubt.h)
    bool has_old_tips; // new blocks look old (tip_ages.h)
    bool lacks_window; // the payout window is incomplete; never set at a site
    bool is_built_in;  // of the pool
    bool is_site;      // as config_is_site
    bool is_sync_long; // the sync will outlast the wait for a fall-back pool
    // Each of these is the cause in words, or nullptr if it does not apply.
    const char *wrong_clock;
    const char *not_synced;
    const char *no_jobs; // the last attempt to make jobs of the chosen template has failed
};

enum work_source { WORK_SOURCE_NONE, WORK_SOURCE_DAEMON, WORK_SOURCE_PEERS };

// The jobs that the node makes itself.
enum work_jobs { WORK_JOBS_NONE, WORK_JOBS_POOL, WORK_JOBS_SOLO };

// Where a group of miners gets its jobs, the best first.
enum work_supply {
    SUPPLY_OWN,       // from the node, apart from a split
    SUPPLY_RESERVE,   // from a fall-back pool; from the node while no pool serves that miner
    SUPPLY_FALL_BACK, // from a fall-back pool only
    SUPPLY_NONE,      // the miners are disconnected, so that they use their backup pool
};

enum work_reason {
    REASON_STARTING,
    REASON_DRAINED,
    REASON_CLOCK,
    REASON_REFUSED,
    REASON_NOT_CREDITED,
    REASON_NOT_SYNCED,
    REASON_NO_DAEMON,
    REASON_NO_LENDER,
    REASON_DISK,
    REASON_NO_WINDOW,
    REASON_NO_JOBS,
    REASON_DISAGREES,
    REASON_BEHIND,
    REASON_STILL,
    REASON_FORKED,
    REASON_OLD_TIPS,
    REASON_ALONE,
    REASON_APART,
    REASON_IN_DOUBT,
    REASON_NO_AUX,
    REASON_AUX_BEHIND,
    REASON_LATE_BLOCKS,
    REASON_BORROWING,
    REASON_DAEMON_FAILED,
    REASON_DAEMON,
    REASONS_COUNT
};

struct coin_plan {
    enum work_source source;
    bool is_mined; // jobs may have a block of that source
    bool seeks_peers;
    bool may_lend;
};

struct work_plan {
    struct coin_plan coins[COINS_COUNT];
    enum work_jobs jobs;
    enum work_reason solo_reason; // why these are solo jobs, or would be; REASONS_COUNT: none
    enum work_supply supply[STRATUM_GROUPS_COUNT];
    enum work_reason reason;
    const char *text;     // the reason in words: static, or borrowed from the facts
    bool is_lasting;      // miners need not wait for the own work before they move
    bool has_dubious_tip; // the jobs may not build on the coin's newest block
};

struct work_plan plan_choose(const struct work_facts *facts);
// True if the node's jobs are solo, or would be if it made any.
bool plan_is_solo(const struct work_facts *facts);
// True if one reason for solo jobs is that the node is not synced.
bool plan_is_alone(const struct work_facts *facts);
// True if the source of this coin is a daemon that is behind.
bool plan_is_behind(const struct work_facts *facts, const struct work_plan *plan, enum coin coin);
// True if the daemon works and accepts the node's blocks, but lags.
bool plan_has_late_blocks(const struct coin_facts *facts);
// True if the miners get the same work under both plans, at the same time.
bool plan_moves_alike(const struct work_plan *a, const struct work_plan *b);
// The public name of a reason: "daemon_behind". It never changes.
const char *plan_reason_code(enum work_reason reason);
// Why the node's jobs are solo, as a static text. nullptr if they are not, or the node is only
// alone.
const char *plan_solo_text(const struct work_facts *facts);
const char *plan_reason_text(enum work_reason reason, const struct work_facts *facts);

#endif
