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
    uint64_t shares[STRATUM_VERDICTS_COUNT];
    double work_accepted, best_difficulty;
    struct wall_time best_at, share_at;
};

// The chart of an address, which many documents need at once, is in memory:
// a ring of buckets. The newest is at number % count; skipped numbers have empty buckets.
struct history {
    int64_t number; // number of the newest bucket: seconds since 1970 / length
    // NULL: all are empty, as for a miner that never finds a share.
    struct bucket *buckets;
    // Shares not yet added to the newest bucket. With thousands of addresses, the buckets are in no
    // cache, so a share does not touch them.
    struct bucket latest;
    int64_t count;
    int64_t length_s;
};

// Workers in a list of their own.
struct worker_list {
    struct worker *first, *last;
};

struct worker_siblings {
    struct worker *before, *after;
};

// The workers of an address that connected from the same IP address, the latest change first.
struct worker_host {
    uint64_t key;
    struct worker_list present, absent;
};

// The members that a list of workers reads of each one come first, in few cache lines.
struct worker {
    struct payout_group *group;
    struct wall_time seen_at;
    struct wall_time mining_since; // the last connection or end of a silence
    // The time of its last accepted share, or of its connection: the worker is silent since then.
    struct mono_time silent_since;
    struct channel_id proxy; // of its last share, if it belongs to another worker; else 0
    uint32_t connections;
    uint16_t first_day;               // of its chart, since 1970
    uint8_t counted_state;            // enum worker_state, as the counts have it
    unsigned origin : 2;              // enum miner_origin
    bool is_divided : 1;              // it is in divided_count
    bool is_changed : 1;              // in a way that the log lacks: it is saved within a minute
    bool has_new_figures : 1;         // it is saved within an hour
    bool has_separator : 1;           // in its name
    const struct worker_facts *facts; // see worker_facts_set
    struct work_entry *entry;         // with its name
    struct tally tally;
    struct worker_pace pace; // not saved
    double share_work;       // hashes of its last accepted share
    double foreign_percent;  // facts.foreign_percent before it is rounded
    // What a share changes ends here.
    double speed;                    // of one device, as several can mine under one name
    struct worker_siblings idle;     // in group->idle, while it is not connected
    TAILQ_ENTRY(worker) idle_guest;  // the same in book->idle_guests, if it is a guest
    struct worker_siblings neighbor; // in one list of its host
    struct worker_host *host;        // NULL: unknown or shared
    uint64_t mark;                   // of its saved figures (work_log.h)
    LIST_ENTRY(worker) proxied;      // in the session of `proxy`, unless that is 0
};

// The workers of one payout address.
struct payout_group {
    struct script payout;
    struct work_address *address;
    struct worker_order workers;
    struct worker_list idle; // workers without a connection, the idlest first
    uint32_t connections;
    enum miner_origin origin;
    size_t index;                    // in book->groups
    TAILQ_ENTRY(payout_group) entry; // in a list of idle groups, while it has no connection
    struct wall_time seen_at;
    struct tally tally;
    struct rate foreign_rate;         // the part of tally.rate for fall-back pools
    struct history histories[2];      // by enum miner_history
    struct history hour;              // not saved
    bool is_changed, has_new_figures; // as in struct worker
    struct best_shares best;          // most shares read only its first member
    uint64_t mark;                    // of its saved figures
    struct worker_counts counts;
    size_t divided_count; // workers with time for solo mining or for a fall-back pool
    // Hashrates, as the last round of counts has summed them, and the present one so far.
    struct miner_parts parts[RATE_SPANS], next_parts[RATE_SPANS];
};

// A walk through a list that grows and shrinks. It reaches each item about once in its period.
struct round {
    size_t next;
    struct mono_time at;
};

struct miner_book {
    struct miner_book_options options;
    // All addresses together. Only histories, counts and the start of its rate are used; not saved.
    struct payout_group *whole;
    struct payout_group **groups;
    size_t groups_count, groups_capacity;
    TAILQ_HEAD(group_list, payout_group) idle_groups; // of the owner, the idlest first
    struct group_list idle_guest_groups;              // the same, after those without work
    TAILQ_HEAD(, worker) idle_guests;                 // the idlest first
    size_t guest_groups_count, guest_workers_count;
    struct worker_order workers;     // of all addresses
    struct work_days *days;          // its table finds addresses and workers
    struct map *facts;               // for worker_facts_set
    struct map *hosts;               // script and IP address -> struct worker_host
    struct map *sessions;            // session id -> struct session_owner
    struct mono_time left_out_until; // see miner_book_is_full
    struct mono_time turn_at;        // the next step of the round of groups
    struct mono_time workers_at;     // the next step of the rounds of workers and counts
    // The beginning of the newest loaded bucket (without one, the start), and when it was loaded.
    struct now loaded;
    int64_t wall_ahead_ms; // the wall clock less the monotonic one, at the start
    struct round groups_round, workers_round, counts_round;
};

// The address and worker that the shares of a session count for.
struct session_owner {
    struct channel_id channel; // must be first: the key in book->sessions
    struct payout_group *group;
    // NULL: over the limit of workers, or a guest with the name of one of the owner's workers
    struct worker *worker;
    enum miner_origin origin;
    struct team team;            // of all shares of the session, also those of further workers
    LIST_HEAD(, worker) proxied; // the further workers
};

// miner_book.c
void worker_leave_proxy(struct worker *worker);
// How far the clock was set forward since the start, in whole steps of the last hour. The history
// of that hour is kept without these jumps, which would show as a stop or a peak.
int64_t miner_book_jumped_s(const struct miner_book *book, struct now now);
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
// Histories: a day and a week, by enum miner_history.
void histories_init(struct history histories[2]);
void histories_clear(struct history histories[2]);
void histories_add(const struct miner_book *book, struct history histories[2], struct bucket shares,
                   int64_t at_s);
// Adds the latest shares to the newest buckets. Call it before reading buckets.
void histories_settle(struct history histories[2]);
// The same for one history.
void history_settle(struct history *history);
// The bucket in the place of this number, whatever its age.
struct bucket history_get(const struct history *history, int64_t number);
void history_set(struct history *history, int64_t number, struct bucket bucket);
void history_add_bucket(struct history *history, int64_t number, struct bucket more);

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
// A worker without a connection has work: it becomes the last to be forgotten.
void worker_touch(struct miner_book *book, struct worker *worker, struct now now);
void worker_forget(struct miner_book *book, struct worker *worker);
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

// miner_book_derive.c
// Call it once, after loading.
void miner_book_derive(struct miner_book *book, struct now now);

// miner_book_store.c
// False if the store cannot be read; nothing was written then.
bool miner_book_load(struct miner_book *book, struct now now);
// The time of the last share in the record of an address; 0 if it has none or is damaged.
struct wall_time miner_book_read_share_at(struct bytes_view address);
enum miner_origin miner_book_read_origin(struct bytes_view address);
void miner_book_keep_group(const struct miner_book *book, struct payout_group *group,
                           struct now now);
void miner_book_keep_worker(const struct miner_book *book, struct worker *worker, struct now now);
// Advances book->loaded to the newest bucket of the address.
void miner_book_see_history(struct miner_book *book, const struct payout_group *group);
// Removes the records of an address without workers, or of a worker.
void miner_book_drop_group(const struct miner_book *book, const struct payout_group *group);
void miner_book_drop_worker(const struct miner_book *book, const struct worker *worker);

#endif
