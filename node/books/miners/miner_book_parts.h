// Internal to miner_book*.c: the structures of the book of miners.
#ifndef SHOAL_NODE_BOOKS_MINERS_MINER_BOOK_PARTS_H
#define SHOAL_NODE_BOOKS_MINERS_MINER_BOOK_PARTS_H

#include <sys/queue.h>
#include "node/base/collections/map.h"
#include "node/base/team.h"
#include "node/books/miners/mined_scripts.h"
#include "node/books/miners/miner_book.h"
#include "node/books/miners/work_days_parts.h"
#include "node/books/miners/worker_facts.h"
#include "node/books/miners/worker_order.h"

// A worker is silent after this time at the earliest.
#define SILENT_MS_MIN (INT64_C(5) * 60 * 1000)

// Tells whose miners use a worker's name or an address. The numbers are stored. Records of earlier
// releases have no origin, and count as the owner's until the next login.
enum miner_origin { ORIGIN_UNKNOWN, ORIGIN_OWNER, ORIGIN_GUEST };

// What has come of a worker's logins. It begins as AWAITED, and any accepted share makes it WORKED.
// A login after SILENT_MS_MIN of absence turns WORKED into AWAITED again. A worker that then leaves
// by itself is LEFT_IDLE: further logins no longer count as a start.
enum worker_visit { VISIT_AWAITED, VISIT_WORKED, VISIT_LEFT_IDLE };

// The statistics of a worker or an address.
struct tally {
    struct rate rate;
    // Shares are counted by verdict in small counters. When one overflows, tally_count moves its
    // value to `carried`, which is nullptr until then.
    uint32_t accepted;
    uint16_t rejected[STRATUM_VERDICTS_COUNT - 1];
    uint64_t *carried;
    double work_accepted, best_difficulty;
    struct wall_time best_at, share_at;
};

static inline uint64_t tally_shares(const struct tally *tally, size_t verdict)
{
    return (tally->carried == nullptr ? 0 : tally->carried[verdict]) +
           (verdict == STRATUM_ACCEPTED ? tally->accepted : tally->rejected[verdict - 1]);
}

// Does nothing unless ms is positive.
static inline void rate_move_back(struct rate *rate, int64_t ms)
{
    rate->started.ms -= ms > 0 ? ms : 0;
    rate->at.ms -= ms > 0 ? ms : 0;
}

struct last_hour {
    struct steps *steps;
    // The current step and its number are kept here, so that a share need not load `steps`.
    struct bucket latest;
    uint32_t number;
};

// Only a worker without a connection, or behind a proxy, needs these list entries.
struct worker_links {
    TAILQ_ENTRY(worker) idle;       // in group->idle, while it is not connected
    TAILQ_ENTRY(worker) idle_guest; // in book->idle_guests, if it is also a guest
    // With is_proxied, its last share came through this session, which lists it in `proxied`.
    struct channel_id proxy;
    LIST_ENTRY(worker) proxied;
};

// The workers of an address that connected from the same IP address, the latest change first.
struct worker_host {
    uint64_t key;
    LIST_HEAD(worker_list, worker) present, absent;
};

// The members needed to list workers come first, so that they take few cache lines.
struct worker {
    struct payout_group *group;
    struct wall_time seen_at;
    struct wall_time mining_since; // the last connection or end of a silence
    // The time of its last accepted share, or of its connection: the worker is silent since then.
    struct mono_time silent_since;
    unsigned connections : 31;
    bool is_removed : 1; // a tick will forget it
    uint16_t first_day;  // its chart begins on this day since 1970
    // The counts include the worker under this enum worker_state and this enum worker_activity. A
    // guest is counted as ACTIVITY_NONE.
    unsigned counted_state : 3;
    unsigned counted_activity : 3;
    unsigned visit : 2;  // enum worker_visit
    unsigned origin : 2; // enum miner_origin
    bool is_divided : 1; // it is in divided_count
    // It has a change that the log of work cannot restore, and is saved within a minute.
    bool is_changed : 1;
    // Its figures have changed, and are saved within an hour. This is independent of is_changed.
    bool has_new_figures : 1;
    bool has_separator : 1;           // its name has a separator (worker_group.h)
    bool is_proxied : 1;              // it has shares in the session of another worker
    bool is_saved : 1;                // the store has a record of it
    const struct worker_facts *facts; // see worker_facts_set
    struct work_entry *entry;         // has its name and its logged work
    struct tally tally;
    struct worker_pace pace; // not saved
    float share_work;        // hashes of its last accepted share
    float foreign_percent;   // facts.foreign_percent before it is rounded
    // The hashrate of one device; several can mine under one name. A share changes only the members
    // above this one.
    double speed;
    struct worker_links *links; // nullptr while it needs none
    struct worker_host *host;   // nullptr if the IP address is unknown or local
    union {
        LIST_ENTRY(worker) neighbor; // in one list of its host
        // While the book loads, this tells which rows of the log its figures include (work_log.h).
        uint64_t mark;
    };
};
static_assert(offsetof(struct worker, tally) <= 56, "a list reads these bytes of each worker");

// The workers of one payout address.
struct payout_group {
    struct script payout;
    struct worker_order workers;
    TAILQ_HEAD(, worker) idle;             // workers without a connection, the idlest first
    uint32_t connections, aux_connections; // as in struct miner_view
    enum miner_origin origin;
    // All its work at this node has had an auxiliary address. False if that is unknown, as for work
    // under earlier releases: to refuse an unattended miner is the worse error.
    bool has_only_aux_work;
    // The address belongs into the tax file: the node has accepted a share of it, or an earlier
    // release has counted it as the owner's.
    bool is_counted;
    // Another address has taken its place. It is freed once its workers are forgotten.
    bool is_evicted;
    size_t index;                    // its position in book->groups
    TAILQ_ENTRY(payout_group) entry; // in a list of idle groups, while it has no connection
    struct wall_time seen_at;
    struct rate foreign_rate; // the part of tally.rate for fall-back pools
    // A share uses the members from here to best_bar, so they are prefetched together.
    struct work_address *address;
    struct tally tally;
    struct last_hour hour;            // not saved
    bool is_changed, has_new_figures; // as in struct worker
    // A share must exceed this difficulty to enter `best`. The copy saves most shares a cache miss.
    double best_bar;
    struct best_shares *best; // nullptr until the first accepted share
    uint64_t mark;            // as in struct worker
    struct worker_counts counts;
    size_t divided_count; // workers with time for solo mining or for a fall-back pool
    // `last` has the hashrates that the last round of counts has summed, and `next` the sums of the
    // current round. The pointer is nullptr until the group has many workers.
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
    // This group stands for all addresses together, and is not saved. Only its hour, its counts and
    // the start of its rate are used.
    struct payout_group *whole;
    struct payout_group **groups;
    size_t groups_count, groups_capacity;
    // These list the owner's addresses, the guests' addresses and the guests' workers that have no
    // connection. The one that has been idle longest comes first, but guests' addresses without
    // work precede it.
    TAILQ_HEAD(group_list, payout_group) idle_groups;
    struct group_list idle_guest_groups;
    TAILQ_HEAD(, worker) idle_guests;
    size_t guest_groups_count, guest_workers_count;
    struct activity_counts activities;
    size_t evicted_count;               // groups with is_evicted
    size_t removed_count;               // workers with is_removed
    uint64_t removal_sequence;          // see miner_book_removal_sequence
    struct worker_order workers;        // lists the workers of all addresses
    struct work_days *days;             // its table finds addresses and workers
    struct mined_scripts mined_scripts; // empty without loads_mined_scripts
    // The addresses that had has_only_aux_work in an earlier pool, and have no group yet.
    struct script *aux_only;
    size_t aux_only_count, aux_only_capacity;
    struct map *facts;               // holds one copy of the facts that workers share
    struct map *hosts;               // script and IP address -> struct worker_host
    struct map *sessions;            // session id -> struct session_owner
    struct mono_time left_out_until; // see miner_book_is_full
    struct mono_time turn_at;        // when the round of groups continues
    struct mono_time workers_at;     // when the rounds of workers and counts continue
    struct mono_time loaded_at;
    int64_t wall_ahead_ms; // the wall clock less the monotonic one, at the start
    struct round groups_round, workers_round, counts_round;
    size_t workers_group; // index of the group in which workers_round stands
};

// The address and worker that the shares of a session count for.
struct session_owner {
    struct channel_id channel; // must be first: the key in book->sessions
    struct payout_group *group;
    bool has_aux_address;
    bool has_share; // an accepted one
    // It is nullptr if the book had no room, or if a guest uses the name of one of the owner's
    // workers.
    struct worker *worker;
    // This copy of worker->entry lets a share prefetch both at the same time.
    const struct work_entry *entry;
    enum miner_origin origin;
    struct team team;            // applies to all workers of the session
    LIST_HEAD(, worker) proxied; // lists the other workers that send shares through it
};

// miner_book.c
// Notes that the full book has dropped or refused a worker or an address that was last seen at
// seen_at. The operator is told unless it was inactive.
void miner_book_left_out(struct miner_book *book, struct wall_time seen_at, struct now now);
// Sets the time at which a worker or an address was last seen. An unconfirmed clock cannot make it
// older.
void miner_book_see(const struct miner_book *book, struct wall_time *seen_at, struct now now);

// miner_book_groups.c
struct payout_group *group_new(struct now now);
void group_free(struct payout_group *group);
// Adds an address. At the limit it drops an idle one, or returns nullptr if there is none.
struct payout_group *miner_book_add_group(struct miner_book *book, const struct script *payout,
                                          enum miner_origin origin, struct now now);
struct payout_group *miner_book_group(const struct miner_book *book, const struct script *payout);
// The index of the address in book->aux_only; aux_only_count if it is not there.
size_t miner_book_find_aux_only(const struct miner_book *book, const struct script *payout);
void group_set_origin(struct miner_book *book, struct payout_group *group,
                      enum miner_origin origin);
// Finds or adds the group for a login. Returns nullptr if there is no room.
struct payout_group *miner_book_claim_group(struct miner_book *book, const struct script *payout,
                                            enum miner_origin origin, struct now now);
void group_set_connections(struct miner_book *book, struct payout_group *group, uint32_t count,
                           struct now now);
// Forgets some removed workers, and after them the evicted groups. True if more are left.
bool miner_book_forget_some(struct miner_book *book);
// Sorts the loaded groups by when they were last seen. The store has them in the order of scripts.
void miner_book_order_groups(struct miner_book *book);

// miner_book_sessions.c
// Zeroes the unused bytes of the field, so that equal facts have equal bytes. A nullptr text
// changes nothing.
void worker_facts_set_text(char *field, size_t size, const char *text);

// miner_book_shares.c
void tally_count(struct tally *tally, size_t verdict, uint64_t shares);
void group_add_best(struct payout_group *group, double difficulty, struct wall_time at,
                    const char *worker);
// Drops the address's best shares of its removed workers, and of `dropped` unless that is nullptr.
void group_drop_best(const struct miner_book *book, struct payout_group *group,
                     const char *dropped);
// True if a connected worker has had no accepted share for longer than luck explains.
bool worker_is_silent(const struct worker *worker, struct now now);
// The time of its last accepted share, or of one that it has passed on as a proxy.
struct mono_time worker_worked_at(const struct worker *worker);
// Like worker_is_silent, but counts from worker_worked_at, so that a new login changes nothing.
bool worker_is_overdue(const struct worker *worker, struct now now);

// miner_book_workers.c
// The worker of this name for the shares of a session, which is added if `may_add`. nullptr if
// there is no room, or if the session must not count for it.
struct worker *group_claim_worker(struct miner_book *book, const struct session_owner *owner,
                                  const char *name, bool may_add, struct now now);
void worker_set_origin(struct miner_book *book, struct worker *worker, enum miner_origin origin);
struct worker *miner_book_worker(const struct miner_book *book, const struct script *payout,
                                 const char *name);
// Notes that the worker mines from now on. The pause before does not count for its pace.
void worker_begin(struct worker *worker, struct now now);
// These count one connection more or less. `address` has its IP address and port, or is nullptr.
void worker_arrive(struct miner_book *book, struct worker *worker, const char *address,
                   struct now now);
void worker_leave(struct miner_book *book, struct worker *worker, struct now now);
// Notes a share of the worker in the session of another. It becomes the last to be forgotten.
void worker_join_proxy(struct miner_book *book, struct worker *worker, struct session_owner *owner,
                       struct now now);
void worker_leave_proxy(struct worker *worker);
void worker_forget(struct miner_book *book, struct worker *worker);
// One turn of the event loop forgets at most so many workers.
#define FORGOTTEN_AT_ONCE 128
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
// Returns the number of its own connections, or 1 if it mines only through a proxy.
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
// Recounts the next `visits` workers, to notice states that time alone has changed.
void miner_book_recount(struct miner_book *book, size_t visits, struct now now);

// miner_book_log.c
// Creates the book's log of work, with an empty table. Returns nullptr if the store cannot be read.
struct work_days *miner_book_open_days(struct miner_book *book);

// miner_book_charts.c
// Adds a share to the charts of the last hour, for the address and for the whole node.
void group_count_in_hour(const struct miner_book *book, struct payout_group *group,
                         struct bucket share, struct now now);
// Estimates the charts of the last hour from the log. Call it once, after loading.
void miner_book_derive_hours(struct miner_book *book, struct now now);

// miner_book_store.c
// False if the store cannot be read; nothing was written then.
bool miner_book_load(struct miner_book *book, struct now now);
// These facts are read from the record of an address. Those in a damaged part are zero.
struct saved_address {
    struct wall_time share_at;
    enum miner_origin origin;
    bool is_counted;
};
struct saved_address miner_book_read_address(struct bytes_view value);
void miner_book_keep_group(const struct miner_book *book, struct payout_group *group,
                           struct now now);
void miner_book_keep_worker(const struct miner_book *book, struct worker *worker, struct now now);
void miner_book_keep_aux_only(const struct miner_book *book, struct payout_group *group,
                              struct now now);
// Removes the records of an address without workers, or of a worker.
void miner_book_drop_group(const struct miner_book *book, const struct payout_group *group);
void miner_book_drop_worker(const struct miner_book *book, const struct worker *worker);

#endif
