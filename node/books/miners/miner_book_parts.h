// Internal to miner_book*.c: the structures of the book of miners.
#ifndef SHOAL_NODE_BOOKS_MINERS_MINER_BOOK_PARTS_H
#define SHOAL_NODE_BOOKS_MINERS_MINER_BOOK_PARTS_H

#include <sys/queue.h>
#include "node/base/map.h"
#include "node/base/team.h"
#include "node/books/miners/miner_book.h"
#include "node/books/miners/work_days_parts.h"
#include "node/books/miners/worker_facts.h"
#include "node/books/miners/worker_order.h"

// A worker is silent after this time at the earliest.
#define SILENT_MS_MIN (INT64_C(5) * 60 * 1000)

// Whose miners use a worker's name or an address. Saved by number. Records of earlier releases do
// not tell; they count as the owner's until the next login.
enum miner_origin { ORIGIN_UNKNOWN, ORIGIN_OWNER, ORIGIN_GUEST };

// The statistics of a worker or an address.
struct tally {
    struct rate rate;
    // Shares by verdict (tally_count). Most are rare, so few tallies need `carried`, which has
    // what did not fit.
    uint32_t accepted;
    uint16_t rejected[STRATUM_VERDICTS_COUNT - 1];
    uint64_t *carried;
    double work_accepted, best_difficulty;
    struct wall_time best_at, share_at;
};

static inline uint64_t tally_shares(const struct tally *tally, size_t verdict)
{
    return (tally->carried == NULL ? 0 : tally->carried[verdict]) +
           (verdict == STRATUM_ACCEPTED ? tally->accepted : tally->rejected[verdict - 1]);
}

struct last_hour {
    struct steps *steps;
    struct bucket latest; // not yet in the list, which is in no cache
    uint32_t number;      // of that step
};

// What only a worker without a connection, or behind a proxy, needs.
struct worker_links {
    TAILQ_ENTRY(worker) idle;       // in group->idle, while it is not connected
    TAILQ_ENTRY(worker) idle_guest; // the same in book->idle_guests, if it is a guest
    struct channel_id proxy;        // of its last share, if is_proxied
    LIST_ENTRY(worker) proxied;     // in that session
};

// The workers of an address that connected from the same IP address, the latest change first.
struct worker_host {
    uint64_t key;
    LIST_HEAD(worker_list, worker) present, absent;
};

// The members that a list of workers reads of each one come first, in few cache lines.
struct worker {
    struct payout_group *group;
    struct wall_time seen_at;
    struct wall_time mining_since; // the last connection or end of a silence
    // The time of its last accepted share, or of its connection: the worker is silent since then.
    struct mono_time silent_since;
    unsigned connections : 31;
    bool is_removed : 1;           // a tick will forget it
    uint16_t first_day;            // of its chart, since 1970
    unsigned counted_state : 3;    // enum worker_state, as the counts have it
    unsigned counted_activity : 3; // the same for enum worker_activity; NONE for a guest
    bool has_worked : 1;           // silent_since is the time of a share
    bool has_left_idle : 1;        // since its last share, it has returned and left again by itself
    unsigned origin : 2;           // enum miner_origin
    bool is_divided : 1;           // it is in divided_count
    bool is_changed : 1;           // in a way that the log lacks: it is saved within a minute
    bool has_new_figures : 1;      // it is saved within an hour
    bool has_separator : 1;        // in its name
    bool is_proxied : 1;           // it has shares in the session of another worker
    bool is_saved : 1;             // it has a record
    const struct worker_facts *facts; // see worker_facts_set
    struct work_entry *entry;         // with its name
    struct tally tally;
    struct worker_pace pace; // not saved
    float share_work;        // hashes of its last accepted share
    float foreign_percent;   // facts.foreign_percent before it is rounded
    // What a share changes ends here.
    double speed;               // of one device, as several can mine under one name
    struct worker_links *links; // NULL while it needs none
    struct worker_host *host;   // NULL: unknown or shared
    union {
        LIST_ENTRY(worker) neighbor; // in one list of its host
        uint64_t mark;               // while the book loads: of its saved figures (work_log.h)
    };
};
_Static_assert(offsetof(struct worker, tally) <= 56, "a list reads these bytes of each worker");

// The workers of one payout address.
struct payout_group {
    struct script payout;
    struct worker_order workers;
    TAILQ_HEAD(, worker) idle; // workers without a connection, the idlest first
    uint32_t connections;
    enum miner_origin origin;
    bool is_evicted;                 // it has lost its place, and goes after its workers
    size_t index;                    // in book->groups
    TAILQ_ENTRY(payout_group) entry; // in a list of idle groups, while it has no connection
    struct wall_time seen_at;
    struct rate foreign_rate; // the part of tally.rate for fall-back pools
    // What a share needs begins here.
    struct work_address *address;
    struct tally tally;
    struct last_hour hour;            // not saved
    bool is_changed, has_new_figures; // as in struct worker
    double best_bar;                  // that of `best`, which most shares then need not load
    struct best_shares *best;         // NULL: none yet
    uint64_t mark;                    // of its saved figures
    struct worker_counts counts;
    size_t divided_count; // workers with time for solo mining or for a fall-back pool
    // Hashrates, as the last round of counts has summed them, and the present one so far. NULL
    // until it has many workers.
    struct summed_parts {
        struct miner_parts last[RATE_SPANS], next[RATE_SPANS];
    } *parts;
};

// A walk through a list that grows and shrinks. It reaches each item about once in its period.
struct round {
    size_t next;
    struct mono_time at;
};

struct miner_book {
    struct miner_book_options options;
    // All addresses together. Only hour, counts and the start of its rate are used; not saved.
    struct payout_group *whole;
    struct payout_group **groups;
    size_t groups_count, groups_capacity;
    TAILQ_HEAD(group_list, payout_group) idle_groups; // of the owner, the idlest first
    struct group_list idle_guest_groups;              // the same, after those without work
    TAILQ_HEAD(, worker) idle_guests;                 // the idlest first
    size_t guest_groups_count, guest_workers_count;
    struct activity_counts activities;
    size_t evicted_count;            // groups with is_evicted
    size_t removed_count;            // workers with is_removed
    struct worker_order workers;     // of all addresses
    struct work_days *days;          // its table finds addresses and workers
    struct map *facts;               // for worker_facts_set
    struct map *hosts;               // script and IP address -> struct worker_host
    struct map *sessions;            // session id -> struct session_owner
    struct mono_time left_out_until; // see miner_book_is_full
    struct mono_time turn_at;        // the next step of the round of groups
    struct mono_time workers_at;     // the next step of the rounds of workers and counts
    struct mono_time loaded_at;
    int64_t wall_ahead_ms; // the wall clock less the monotonic one, at the start
    struct round groups_round, workers_round, counts_round;
    size_t workers_group; // index of the group in which workers_round stands
};

// The address and worker that the shares of a session count for.
struct session_owner {
    struct channel_id channel; // must be first: the key in book->sessions
    struct payout_group *group;
    // NULL: over the limit of workers, or a guest with the name of one of the owner's workers
    struct worker *worker;
    const struct work_entry *entry; // of that worker: a share loads both at the same time
    enum miner_origin origin;
    struct team team;            // of all shares of the session, also those of further workers
    LIST_HEAD(, worker) proxied; // the further workers
};

// miner_book.c
void tally_count(struct tally *tally, size_t verdict, uint64_t shares);
void group_add_best(struct payout_group *group, double difficulty, struct wall_time at,
                    const char *worker);
// At the limit an idle one is dropped; NULL if there is none.
struct payout_group *miner_book_add_group(struct miner_book *book, const struct script *payout,
                                          enum miner_origin origin, struct now now);
struct payout_group *miner_book_group(const struct miner_book *book, const struct script *payout);
void group_set_origin(struct miner_book *book, struct payout_group *group,
                      enum miner_origin origin);
// At the limit a worker or address had to go, last seen then, or found no room. Reported to the
// operator unless it is inactive.
void miner_book_left_out(struct miner_book *book, struct wall_time seen_at, struct now now);
// Sets the time at which a worker or an address was last seen. An unconfirmed clock cannot make it
// older.
void miner_book_see(const struct miner_book *book, struct wall_time *seen_at, struct now now);
// For a connected worker: no accepted share for a long time.
bool worker_is_silent(const struct worker *worker, struct now now);
// The time of its last accepted share, or of one that it has passed on as a proxy.
struct mono_time worker_worked_at(const struct worker *worker);
// Luck does not explain the time since then, whatever its connections were.
bool worker_is_overdue(const struct worker *worker, struct now now);

// miner_book_workers.c
// The worker of this name for the shares of a session, which is added if `may_add`. NULL if there
// is no room, or if the session must not count for it.
struct worker *group_claim_worker(struct miner_book *book, const struct session_owner *owner,
                                  const char *name, bool may_add, struct now now);
void worker_set_origin(struct miner_book *book, struct worker *worker, enum miner_origin origin);
struct worker *miner_book_worker(const struct miner_book *book, const struct script *payout,
                                 const char *name);
// It mines from now on. Time without work does not count for its pace.
void worker_begin(struct worker *worker, struct now now);
// One more connection, from this address with port (NULL: unknown), or one less.
void worker_arrive(struct miner_book *book, struct worker *worker, const char *address,
                   struct now now);
void worker_leave(struct miner_book *book, struct worker *worker, struct now now);
// It has a share in the session of another worker, and becomes the last to be forgotten.
void worker_join_proxy(struct miner_book *book, struct worker *worker, struct session_owner *owner,
                       struct now now);
void worker_leave_proxy(struct worker *worker);
void worker_forget(struct miner_book *book, struct worker *worker);
#define FORGOTTEN_AT_ONCE 128 // workers, in a turn
// Forgets some workers with is_removed. True if more are left.
bool miner_book_forget_removed(struct miner_book *book);
// Removes some of the workers that have been away for a month.
void miner_book_forget_inactive(struct miner_book *book, struct now now);
// For loading: adds a worker beyond the limit, if need be. Call miner_book_settle after the last.
struct worker *group_load_worker(struct miner_book *book, struct payout_group *group,
                                 const char *name, struct now now);
void miner_book_settle(struct miner_book *book, struct now now);
// Frees all workers.
void miner_book_clear_workers(struct miner_book *book);

// miner_book_view.c
// Its own, or the one of its proxy.
uint32_t worker_connections(const struct worker *worker, struct now now);
enum worker_state worker_state_of(const struct worker *worker, struct now now);
// True if it has ever sent a valid share.
bool worker_has_mined(const struct worker *worker);
enum worker_activity worker_activity_of(const struct worker *worker, enum worker_state state,
                                        struct now now);

// miner_book_counts.c
void worker_enter_counts(struct miner_book *book, const struct worker *worker);
void worker_leave_counts(struct miner_book *book, const struct worker *worker);
// Call it after an event that may have changed the state or the facts.
void worker_recount(struct miner_book *book, struct worker *worker, struct now now);
// A step of the round of counts.
void miner_book_recount(struct miner_book *book, size_t visits, struct now now);

// miner_book_log.c
// The empty table of the book. NULL if the store cannot be read.
struct work_days *miner_book_open_days(struct miner_book *book);

// miner_book_charts.c
// Also counts it for the node.
void group_count_in_hour(const struct miner_book *book, struct payout_group *group,
                         struct bucket share, struct now now);
// Call it once, after loading.
void miner_book_derive_hours(struct miner_book *book, struct now now);

// miner_book_store.c
// False if the store cannot be read; nothing was written then.
bool miner_book_load(struct miner_book *book, struct now now);
// From the record of an address; zero as far as that is damaged.
struct saved_address {
    struct wall_time share_at;
    enum miner_origin origin;
};
struct saved_address miner_book_read_address(struct bytes_view value);
void miner_book_keep_group(const struct miner_book *book, struct payout_group *group,
                           struct now now);
void miner_book_keep_worker(const struct miner_book *book, struct worker *worker, struct now now);
// Removes the records of an address without workers, or of a worker.
void miner_book_drop_group(const struct miner_book *book, const struct payout_group *group);
void miner_book_drop_worker(const struct miner_book *book, const struct worker *worker);

#endif
