// Moves miners between the node's own work and the fall-back pools (section [upstream] of the
// configuration), as the plan of plan.h says. Miners stay connected: they keep their last
// job until a pool provides another one, and return some time after the node has work again
// (fallback.h). With a split (upstream-share), they also work for such a pool for a part of their
// time while the node has work.
//
// Work of other pools earns no credit here; those pools pay for it.
#ifndef SHOAL_NODE_MINING_UPSTREAM_FEEDS_H
#define SHOAL_NODE_MINING_UPSTREAM_FEEDS_H

#include "node/mining/upstream/upstreams.h"
#include "node/mining/plan.h"

struct feeds;

// Borrows everything.
struct feeds *feeds_new(const struct upstreams_options *options);
// Miners can connect from now on: the time that the node took to load does not count as their wait.
void feeds_start(struct feeds *feeds);
// Ends all connections to pools. Call it just before stratum_free. Accepts nullptr.
void feeds_free(struct feeds *feeds);
void feeds_configure(struct feeds *feeds, const struct config *config);
// Skips other nodes of the node's own pool, which are useless while that pool drops the shares.
void feeds_skip_own_pool(struct feeds *feeds, bool is_skipped);

// The state of the fall-back pools, as input for the plan.
enum pools_offer feeds_offer(const struct feeds *feeds);
// Call it with each plan, before the engine gets the work of that plan.
void feeds_follow(struct feeds *feeds, const struct work_plan *plan);
// Miners without own work have lacked it for this long already, which shortens their wait.
void feeds_count_lost_time(struct feeds *feeds, int64_t ms);
// The node's work will not return soon, or has been missing for long: miners need not wait for it.
void feeds_expect_none(struct feeds *feeds);
// A miner has logged in.
void feeds_miner_connected(struct feeds *feeds);

struct feeds_view {
    bool is_configured;
    bool is_away;                 // some or all miners work for another pool, or are about to
    const char *reason;           // why they get no own work; nullptr if all get it, or in a drain
    const char *pool;             // that pool's URL; "" if none provides work
    size_t miners;                // miners at other pools for this reason, not for a split
    unsigned split_percent;       // as configured
    size_t split_left_out;        // miners for which the split has had no work for a minute
    bool is_split_idle;           // there are such miners, and no pool serves any other
    size_t unsuited, without_aux; // as in struct upstreams_view
    bool has_unpaid, has_unpaid_work, has_unmarked; // likewise; a split reports the last one itself
    bool has_waiting_login;                         // a login has no connection with work
    bool is_name_refused; // a miner needs a pool, and has none because its user name is refused
    int64_t back_ms;      // time until miners return; -1: unknown
    bool is_waiting;      // miners stay connected without work, and a pool is to give them some
    struct upstreams_shares shares;
};
struct feeds_view feeds_view(const struct feeds *feeds);
struct upstreams *feeds_upstreams(const struct feeds *feeds);

#endif
