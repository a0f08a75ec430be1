// The configured fall-back pools, and the track record of each. No I/O: pool_connection.c reports
// jobs and failures, and pool_logins.c asks which pool a login should use.
//
// choice.h has the states of a pool, and chooses the one for all logins. This part decides when a
// pool has failed, and finds another one for a login that cannot use the chosen pool:
//
// - A pool has failed when a connection fails and it has no other one, or when its redirection
//   leads to no work. The node's own pool has failed only when four of its nodes have.
// - A pool is suspended when it loses the work of all its logins (pool_logins.c).
// - A login cannot use a pool that refuses it, or whose terms do not suit its miners.
//   The version mask and the room for an extranonce in the pool's last job count for all logins.
//   Coinbase and difficulty differ between them, so each login finds those out by itself.
//
// Invariant: terms expire, and unknown terms suit all miners. So each pool is tried again in time.
#ifndef SHOAL_NODE_MINING_UPSTREAM_POOL_LIST_H
#define SHOAL_NODE_MINING_UPSTREAM_POOL_LIST_H

#include "node/mining/upstream/choice.h"
#include "node/mining/upstream/payees.h"
#include "node/mining/upstream/terms.h"
#include "node/mining/upstream/warnings.h"

struct listed_pool {
    struct pool_url url;
    char text[CONFIG_TEXT_SIZE]; // the URL as configured
    size_t connections;          // connections that serve a login; the caller counts them
    struct pool_terms terms;     // of its last job
    uint64_t accepted, rejected; // shares
    bool was_suspended;          // it was suspended, and has accepted no share since
    struct pool_warnings warnings;
    struct mono_time deaf_until; // it ignored a difficulty floor; request none until then
    // When its jobs will have lacked merged mining for too long; MONO_NEVER: the last one had it.
    struct mono_time unmarked_at;

    // Internal from here on.
    unsigned nodes_failed; // nodes of the own pool that have failed in a row
    struct mono_time mask_until, room_until;
    struct hash256 old_block; // the last block of a job that had two more on top
    struct mono_time stuck_at;
};

// The caller sets `warnings.log` and `payees`; the other members start zeroed.
struct pool_list {
    struct listed_pool items[CONFIG_LIST_MAX]; // in the order of the configuration
    size_t count;
    bool has_own_pool;           // one of them is the node's own
    bool has_other_pool;         // one of them is not
    bool skips_own_pool;         // set by the caller: leave out the node's own pool
    struct credentials patterns; // as configured
    bool names_workers;          // the owner has set a pattern with {worker}
    struct payees payees;        // the addresses that may use a fixed user
    struct pool_choice choice;   // valid if there are pools
    struct warnings warnings;
};

// True if the list has the pools and credentials of this configuration.
bool pool_list_matches(const struct pool_list *list, const struct config *config);
// Replaces the pools by those of the configuration, with empty track records.
void pool_list_read(struct pool_list *list, const struct config *config, struct now now);
// True if a listed pool pays the configured user, whatever the miner's address is.
bool pool_list_has_fixed_user(const struct pool_list *list);
// The same, or the owner's patterns name an address. Guests do not get these patterns.
bool pool_list_has_fixed_payee(const struct pool_list *list);
// True if such a pool must not serve this address of the owner's port now.
bool pool_list_bars(const struct pool_list *list, const struct script *payout, struct now now);

// Takes the pool's terms from a job. The first job of a connection proves that the pool works.
void pool_list_note_job(struct pool_list *list, size_t pool, const struct upstream_job *job,
                        bool is_first, struct now now);
// Takes the block that a job builds on. True if it has been old for longer than a race of blocks
// explains. A block stays old after the full node that has shown this fails.
bool pool_list_note_block(struct listed_pool *pool, const struct hash256 *block, bool is_old,
                          struct now now);

// A connection that was opened at this time has failed, and no longer counts in `connections`.
// Returns true if its login should wait before it connects to this pool again.
bool pool_list_note_failure(struct pool_list *list, size_t pool, struct mono_time opened_at,
                            bool is_failed_redirect, struct now now);
// The pool loses most work, for this reason. The caller ends all its connections.
void pool_list_suspend(struct pool_list *list, size_t pool, const char *reason, struct now now);

// What a login requires of a pool, and its current pool.
struct pool_needs {
    struct stratum_needs miners;
    uint32_t rolled;   // version bits that its miners roll even if a pool forbids it
    uint32_t refusing; // bit mask of the pools that refuse it, or do not suit it
    size_t present;    // the pool of its connection; CHOICE_NONE: it has none
};
// The need that the pool is known not to meet for any login. `reason` is as in terms_find_lack.
enum stratum_lack pool_list_find_lack(const struct listed_pool *pool,
                                      const struct pool_needs *needs, struct now now,
                                      struct error *reason);
// The pool that the login should use; CHOICE_NONE if there is none for now.
size_t pool_list_choose(const struct pool_list *list, const struct pool_needs *needs,
                        struct now now);
// The next time at which the result of pool_list_choose may change by itself; MONO_NEVER if there
// is none.
struct mono_time pool_list_deadline(const struct pool_list *list, const struct pool_needs *needs,
                                    struct now now);

#endif
