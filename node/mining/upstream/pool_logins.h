// Keeps each login connected to the fall-back pool that it should use, and forwards the shares of
// its miners. A *login* is the group of miners that share one user name at a pool. upstreams.c adds
// the logins, and decides which miners share one. A login ends by itself, a moment after its last
// miner has left. The first login stays while the pools are probed. A refused or unsuited one stays
// until that state expires, so that its miners need not wait each time they reconnect.
#ifndef SHOAL_NODE_MINING_UPSTREAM_POOL_LOGINS_H
#define SHOAL_NODE_MINING_UPSTREAM_POOL_LOGINS_H

#include "node/mining/upstream/pool_list.h"
#include "node/mining/upstream/upstreams.h"

#define POOL_LOGINS_MAX 1024

struct pool_logins;

// Borrows the options, the pools and the counts of shares, and changes the last two.
struct pool_logins *pool_logins_new(const struct upstreams_options *options,
                                    struct pool_list *pools, struct upstreams_shares *shares,
                                    upstreams_changed *changed, void *context);
// Ends all connections at once.
void pool_logins_free(struct pool_logins *logins);
// As the functions of upstreams.h with these names.
void pool_logins_load(struct pool_logins *logins);
void pool_logins_set_use(struct pool_logins *logins, enum stratum_group group,
                         enum upstreams_use use);
void pool_logins_set_probing(struct pool_logins *logins, bool is_probing);
void pool_logins_set_rivals(struct pool_logins *logins, const struct upstreams_rivals *rivals);
bool pool_logins_is_split(const struct pool_logins *logins, enum stratum_group group);
// Makes the logins act on a change in the next turn of the loop, and calls `changed`.
void pool_logins_wake(struct pool_logins *logins);
// True if a diverted miner has lately gone solo because of FLAW_UNPAID.
bool pool_logins_has_unpaid_diverted(const struct pool_logins *logins);
// True if a login of the owner's port has lately lacked files for a connection.
bool pool_logins_lack_files(const struct pool_logins *logins);
// Removes all logins and tests; their miners return to the node's own feed. Call it before the list
// of pools changes.
void pool_logins_remove_all(struct pool_logins *logins);

// The names and demands of a miner at a pool. A login has those of its first miner.
struct login_profile {
    struct credentials_miner miner;
    struct script payout;
    enum stratum_group group;
    // From the configured patterns. Guests have their own names instead, as have all miners at
    // other nodes of the own pool.
    struct credentials credentials;
    bool is_guest;              // guests share no login with the owner's miners
    bool is_diverted;           // its miners cannot use the node's own work
    struct stratum_needs needs; // in a login, those of all its miners
};

// Logins are numbered from 0 to count - 1. The numbers stay valid until the next turn of the loop.
size_t pool_logins_count(const struct pool_logins *logins);
// Adds a login without miners, with the last number. False if there is no room. Guests get half
// of POOL_LOGINS_MAX, and give way to the owner's miners, which changes the numbers.
bool pool_logins_add(struct pool_logins *logins, const struct login_profile *profile);
// Moves the miner, which has these needs, to the login. `shares_name` is as in struct login_doubts.
void pool_logins_join(struct pool_logins *logins, size_t number, struct channel_id miner,
                      const struct stratum_needs *needs, bool shares_name);
const struct login_profile *pool_logins_profile(const struct pool_logins *logins, size_t number);

struct login_view {
    struct stratum_feed *feed; // the feed that its miners are on
    enum stratum_group group;
    size_t miners;
    bool yields;      // its miners have the node's own jobs until a pool serves it
    bool is_refused;  // it has no work, and a pool has lately refused its name or lost its work
    bool is_unproven; // it has left a pool that lost its work, and now has no accepted share
    bool is_diverted;
    bool is_barred;      // its address must not mine for the fixed user (payees.h)
    enum flaw_kind flaw; // for which it has no work, and prefers the node's own jobs
    bool has_met_pool;   // a pool has lately answered, but does not serve it
    bool is_unsuited;    // no pool suits its miners, so they have or will get the node's own jobs
    bool has_work;
    size_t pool; // the pool that supplies the work
    struct login_doubts doubts;
    bool lacks_aux; // that pool has not received its address on the auxiliary chain
    bool is_served; // it has work, or has had some a moment ago
    bool is_idle;   // it has miners, and has had no work for a minute
};
struct login_view pool_logins_view(const struct pool_logins *logins, size_t number);
// Why a split gives no work to the miners that wait on this feed, as a sentence. nullptr if the
// feed does not belong to such a login.
const char *pool_logins_obstacle(const struct pool_logins *logins, const struct stratum_feed *feed);
// The pool whose jobs a miner's assigned feed has; CHOICE_NONE if it has none, or is nullptr.
size_t pool_logins_pool_of(const struct stratum_feed *feed, struct now now);

#endif
