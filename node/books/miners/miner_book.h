// Statistics of this node's miners by payout address and worker, independent of their connections:
// hashrates, verdicts, best shares, and a history of a day and a week, for addresses also of an
// hour. books.c passes in the events of the Stratum engine; the documents read the book.
//
// The book has fixed limits and drops the addresses and workers that have been idle longest. Shares
// go into the log of work (work_days_parts.h), which statements read too. A crash loses the last
// minute of shares. Guests of a public node get half of each limit, displace only each other, and
// are dropped first. Payouts do not depend on the book. The book does no I/O of its own; the caller
// passes in the time.
#ifndef SHOAL_NODE_BOOKS_MINERS_MINER_BOOK_H
#define SHOAL_NODE_BOOKS_MINERS_MINER_BOOK_H

#include "node/base/limits.h"
#include "node/base/team.h"
#include "node/books/book_clock.h"
#include "node/books/miners/best_shares.h"
#include "node/books/miners/worker_pace.h"
#include "sharechain/store/record.h"
#include "stratum/difficulty/rate.h"
#include "stratum/stratum.h"

#define MINER_NAME_SIZE (LIMIT_WORKER_NAME + 1)
#define MINER_KIND_SIZE 48
#define WORKERS_AHEAD   12 // prefetch distance in a walk over all workers

struct miner_book;
struct work_days;

struct miner_book_options {
    const struct env *env;
    struct store *store;
    const struct book_clock *clock; // the source of the times that the caller passes in
    double hashes_per_difficulty;   // work of a share of difficulty 1
    size_t addresses_max;
    size_t workers_max;       // in total
    bool loads_mined_scripts; // miner_book_has_mined needs them
};

// Loads the saved book. env, store and clock are borrowed. nullptr if the store cannot be read.
struct miner_book *miner_book_new(const struct miner_book_options *options, struct now now);
// Saves all changes. nullptr is allowed.
void miner_book_free(struct miner_book *book, struct now now);
// The daily work for statements. The book owns it, adds shares to it, and ticks and saves it.
struct work_days *miner_book_days(struct miner_book *book);

// Events of the Stratum engine: a session was authorized, has ended, or one of its shares got a
// verdict. Unknown sessions count only for statements.
void miner_book_connected(struct miner_book *book, const struct stratum_session_view *session,
                          struct now now);
void miner_book_gone(struct miner_book *book, struct channel_id channel, struct now now);
// Returns true for the first accepted share of a session.
bool miner_book_checked(struct miner_book *book, const struct stratum_checked_share *checked,
                        struct now now);
// Replaces miner_book_gone if the node has ended the session for no fault of the miner.
void miner_book_sent_away(struct miner_book *book, struct channel_id channel, struct now now);
// The last hashrate of one device of the session's worker, in hashes per second: sets its initial
// difficulty. 0 if unknown.
double miner_book_speed(const struct miner_book *book, struct channel_id channel);
void miner_book_set_speed(struct miner_book *book, struct channel_id channel, double hashrate);
// Removes an absent worker, or with the name nullptr all absent workers of the address. Returns
// their number. If there are many, later ticks finish the removal.
size_t miner_book_remove(struct miner_book *book, const struct script *payout, const char *name,
                         struct now now);
// All removals are on disk once the store has this put (store_flush); UINT64_MAX while one is under
// way.
uint64_t miner_book_removal_sequence(const struct miner_book *book);
// Forgets the best share of a worker, or with a nullptr name those of the address and all its
// workers.
void miner_book_reset_best(struct miner_book *book, const struct script *payout, const char *name,
                           struct now now);
// The clock has jumped forward soon after the start, so the node was off for that much longer.
void miner_book_add_outage(struct miner_book *book, int64_t jump_ms, struct now now);
// Saves some changes. Call it regularly, and again within milliseconds if it returns true.
bool miner_book_tick(struct miner_book *book, struct now now);
// Whether a worker or address that the owner uses was left out in the last hour, because the book
// is at its limit.
bool miner_book_is_full(const struct miner_book *book, struct now now);

// Saves all changes at once.
void miner_book_save(struct miner_book *book, struct now now);
// Saves all changes in short steps. Start with *done = 0 and repeat until it returns true. A large
// book does not save its hashrates; they are restored from the log.
bool miner_book_save_some(struct miner_book *book, size_t *done, struct now now);
// Makes the ticks merge a long log now, so that a start replays ten minutes at most. Repeat it
// until it returns true.
bool miner_book_shorten_log(struct miner_book *book);

struct miner_figures {
    double hashrates[RATE_SPANS];
    uint64_t shares[STRATUM_VERDICTS_COUNT];
    double work_accepted;   // hashes
    double best_difficulty; // of the best share since the last reset; 0: none
    struct wall_time best_at;
    struct wall_time share_at; // the last accepted one; 0: none
};

struct miner_view {
    struct script payout;
    bool is_guest;        // only guests have used the address
    bool has_only_logins; // its payments are not this node's income
    size_t workers_count;
    uint32_t connections;
    uint32_t aux_connections; // those with an address on the auxiliary chain
    struct wall_time seen_at; // when a connection last began or ended
    struct miner_figures figures;
    double foreign_hashrate_1d; // the part of the day's average that went to fall-back pools
};

// The states of a worker, the most urgent first.
enum worker_state {
    WORKER_AWAY,   // not connected, with an accepted share within WORKER_INACTIVE_MS
    WORKER_SILENT, // connected, but no accepted share for a long time
    WORKER_LOW,    // below WORKER_LOW_PART of its usual hashrate
    WORKER_MINING,
    WORKER_INACTIVE, // away for so long that it is no longer expected
    WORKER_STATES_COUNT
};

// The name of a state, such as "away".
const char *worker_state_text(enum worker_state state);

// What a worker does, judged by its shares. A login changes worker_state, but is not work.
enum worker_activity {
    ACTIVITY_NONE,    // inactive
    ACTIVITY_WAITING, // connected without a share yet: it starts, or has this node as a backup
    ACTIVITY_MINING,
    ACTIVITY_SLOW,     // it mines, but is low or slow (worker_trend.h)
    ACTIVITY_STOPPED,  // its shares have ended within WORKER_INACTIVE_MS, or are all rejected
    ACTIVITY_REJECTED, // only in struct activity_counts: stopped, and never had a valid share
    ACTIVITIES_COUNT
};

// Properties of a worker that documents show unchanged.
struct worker_facts {
    // From the worker's last connection.
    char device[MINER_KIND_SIZE];
    struct team team;                                 // its name is "" for none
    uint8_t solo_percent, fee_percent;                // not saved
    uint8_t split_percent;                            // at its last share; not saved
    uint8_t foreign_percent;                          // at its last share
    char ignored_options[MINER_OPTIONS_IGNORED_SIZE]; // not saved
    // The node has disconnected it while it was mining, and has accepted no share of it since.
    bool is_sent_away;
};

struct worker_view {
    const char *name; // "" for none
    const struct worker_facts *facts;
    uint32_t connections; // its own connections, or that of its proxy
    bool is_guest;
    enum worker_state state;
    struct wall_time since; // when the state began; of a mining worker: when it connected
    enum worker_activity activity;
    const char *condition;       // state and activity in one word, such as "rejected"
    struct wall_time stopped_at; // with ACTIVITY_STOPPED
    // For a connected worker: is_low, has_rejects and the figures that they are based on.
    const struct worker_pace *pace;
    struct miner_figures figures;
};

struct worker_counts {
    size_t of[WORKER_STATES_COUNT];
};

// A period of the history.
struct miner_stretch {
    int64_t begins_at; // s since 1970
    int64_t length_s;
    int64_t passed_s; // time covered since the address's first share; 0: that came later
    double hashes;
    uint32_t accepted, rejected;
};

// 144 steps of ten minutes, 168 of an hour, and 360 of ten seconds. Workers have no MINER_HOUR.
enum miner_history { MINER_DAY, MINER_WEEK, MINER_HOUR };

size_t miner_book_count(const struct miner_book *book);
// True if the book has an address that only guests have used.
bool miner_book_has_guests(const struct miner_book *book);
// Calls `visit` for every address, in no particular order.
void miner_book_each(const struct miner_book *book, struct now now,
                     void (*visit)(void *context, const struct miner_view *view), void *context);
// The same without figures, which cost far more. is_own: it is no guest's, and has a share here.
void miner_book_each_payout(const struct miner_book *book,
                            void (*visit)(void *context, const struct script *payout, bool is_own),
                            void *context);
// False if the address has never mined here, or was dropped.
bool miner_book_find(const struct miner_book *book, const struct script *payout, struct now now,
                     struct miner_view *view);
// True if the address has mined the pool's coin at this node, even if the book has dropped it.
bool miner_book_has_mined(const struct miner_book *book, const struct script *payout);
// Likewise, but false if all that work is known to have had an auxiliary address.
bool miner_book_has_mined_without_aux(const struct miner_book *book, const struct script *payout);
// The best shares of an address; with nullptr those of all addresses.
void miner_book_best_shares(const struct miner_book *book, const struct script *payout,
                            struct best_shares *best);
// Fractions of a hashrate, from 0 to 1, according to how each worker's time was divided at its last
// share. The sum of the first three is 1.
struct miner_parts {
    double pool;
    double solo_here; // at this node
    double foreign;   // for a fall-back pool, in a split or not
    double solo;      // at this node or at a fall-back pool
    double fee;       // the part of `pool` that credits the node's operator
};
// payout: nullptr for all addresses. With WORKERS_COUNTED_AHEAD workers or more, the result is the
// one that miner_book_tick computed a few seconds ago.
struct miner_parts miner_book_parts(const struct miner_book *book, const struct script *payout,
                                    enum rate_span span, struct now now);
// The hashes that customers have done for this address on a day of UTC, as the operator's fee.
// Infinite while the store has not finished the read.
double miner_book_fee_hashes(const struct miner_book *book, const struct script *payout,
                             int64_t day);
bool miner_book_find_worker(const struct miner_book *book, const struct script *payout,
                            const char *name, struct now now, struct worker_view *view);

struct worker;

// The fields needed to filter and sort a long list of workers.
struct worker_line {
    const struct worker *worker; // for miner_book_view_worker; valid until the book changes
    const struct script *payout;
    const char *name, *device;
    const struct rate *rate;
    const struct wall_time *share_at;
    enum worker_state state;
    bool has_separator; // its name has a separator, so it can be in a group (worker_group.h)
    struct wall_time since;
};
void miner_book_view_worker(const struct worker *worker, struct now now, struct worker_view *view);
// As miner_book_view_worker, but faster: it leaves the hashrates NAN.
void miner_book_glance_worker(const struct worker *worker, struct now now,
                              struct worker_view *view);
// The last worker visited by a walk that takes several turns. Zero it to start a walk.
struct worker_place {
    struct script payout;
    char name[MINER_NAME_SIZE];
};
#define WORKER_LINES_MAX 512
// Fills in the lines of the next workers, and moves the place. Returns their number, which is below
// WORKER_LINES_MAX only at the end. A walk finds each worker that stays in the book exactly once,
// in the order of names; numbers in names are compared as numbers. payout: nullptr for all
// addresses.
size_t miner_book_next_lines(const struct miner_book *book, const struct script *payout,
                             struct worker_place *place, struct now now,
                             struct worker_line lines[WORKER_LINES_MAX]);
typedef void worker_found(void *context, const struct script *payout, const struct worker *worker);
// As miner_book_next_lines, but visits whole workers of all addresses, `most` at a time.
size_t miner_book_next_workers(const struct miner_book *book, struct worker_place *place,
                               size_t most, worker_found *found, void *context);
// Numbers of workers by state. payout: nullptr for all addresses. With WORKERS_COUNTED_AHEAD
// workers or more, a change of state caused by time alone can take a few seconds to show.
#define WORKERS_COUNTED_AHEAD 2048
struct worker_counts miner_book_count_workers(const struct miner_book *book,
                                              const struct script *payout, struct now now);
// Numbers of workers by activity, for all addresses. Guests are left out.
struct activity_counts {
    size_t of[ACTIVITIES_COUNT];
};
struct activity_counts miner_book_count_own(const struct miner_book *book, struct now now);

struct miner_span {
    enum miner_history history;
    struct now now;
    const char *worker; // nullptr: all workers of the address
};
// Visits the periods of the span up to now, oldest first, including those without shares. The
// newest is still running. payout: nullptr for all addresses together. Day and week come from the
// store. False if a read is pending: periods without shares in memory then have no passed_s.
bool miner_book_each_stretch(const struct miner_book *book, const struct script *payout,
                             const struct miner_span *span,
                             void (*visit)(void *context, const struct miner_stretch *stretch),
                             void *context);

// When the miners of a span first came, and their last accepted share, in s since 1970; 0: never.
struct miner_times {
    int64_t came_at, share_at;
};
struct miner_times miner_book_times(const struct miner_book *book, const struct script *payout,
                                    const struct miner_span *span);

#endif
