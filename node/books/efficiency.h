// Counts what became of the work of the owner's miners: for each coin, by the hour, over one day.
// node/mining/waste.h supplies the facts. Work is measured in units of difficulty.
//
// The findings is_wasting and is_daemon_late refer to a sliding period (period_ms), which is 36
// block intervals and at least two hours. Each begins as soon as a tenth of a whole period is lost,
// and ends below 7.5 %.
//
// Hours run with the monotonic clock. The wall clock only measures how long the node was down.
#ifndef SHOAL_NODE_BOOKS_EFFICIENCY_H
#define SHOAL_NODE_BOOKS_EFFICIENCY_H

#include "node/base/coin.h"
#include "node/base/time.h"

#define EFFICIENCY_HOURS    25  // the current one, and a day before it
#define EFFICIENCY_LOST_MAX 0.1 // losing more of a period raises a finding
#define EFFICIENCY_DAY_MS   INT64_C(86400000)

struct store;

// The order is that of the stored record.
enum efficiency_counter {
    // Each share adds its work to one of these.
    COUNTED_USEFUL,   // accepted, on a job of this node
    COUNTED_LATE,     // accepted, on a job of this node for an outdated block
    COUNTED_UPSTREAM, // accepted, on a job of a fall-back pool
    COUNTED_REJECTED,
    // Further counters.
    COUNTED_SHARES,
    COUNTED_SQUARES,     // sum of the squares of each share's work
    COUNTED_MINING_MS,   // the time in which shares arrived
    COUNTED_COMPARED,    // work on jobs of this node while another node was mining
    COUNTED_REMOTE_LOST, // rejected or outdated work of remote miners
    COUNTED_FORWARDED_SHARES,
    COUNTED_FORWARDED,      // their work, at the fall-back pool's difficulty
    COUNTED_FORWARDED_LOST, // the part that the pool has rejected or not answered
    COUNTED_DAEMON_LATE_MS,
    COUNTERS_COUNT
};

struct efficiency_counts {
    double of[COUNTERS_COUNT];
};

// Starts zeroed.
struct efficiency_tally {
    struct efficiency_counts hours[EFFICIENCY_HOURS]; // the current one first
    int64_t hour_ms;                                  // elapsed part of the current hour
    int64_t quiet_ms;                                 // since the last share
    int64_t period_ms;
    bool is_wasting;     // too much of the miners' work is lost
    bool is_daemon_late; // the daemon gets blocks after the node, with or without miners
    bool is_changed;     // since the last save
};

struct tallied_share {
    enum efficiency_counter fate;
    double work;
    bool is_compared; // see COUNTED_COMPARED
    bool is_remote;   // its miner has connected from the internet
};
void efficiency_add_share(struct efficiency_tally *tally, const struct tallied_share *share);
void efficiency_add_forwarded(struct efficiency_tally *tally, uint64_t shares, double difficulty,
                              bool is_lost);
// Moves this amount of the newest work from COUNTED_USEFUL to COUNTED_LATE.
void efficiency_mark_late(struct efficiency_tally *tally, double work);
// Call when the daemon adopts a block. ms: how long it was behind since its previous block.
void efficiency_add_daemon_delay(struct efficiency_tally *tally, double ms);

enum waste_cause { WASTE_REJECTED, WASTE_UPSTREAM, WASTE_LATE, WASTE_CAUSES_COUNT };

// Parts are fractions from 0 to 1. Fractions of work are NaN if there was no work.
struct efficiency_figures {
    double useful_part;
    double lost_parts[WASTE_CAUSES_COUNT];
    double remote_part;      // lost by the fault of remote miners, which may be strangers
    double unchecked_part;   // work that could not be checked for being outdated
    double daemon_late_part; // fraction of the time in which the daemon was behind
    double mining_ms;        // without long pauses between shares
    uint64_t shares;
};
// The figures for the last span_ms, at most a day. The oldest hour counts in proportion.
struct efficiency_figures efficiency_figures(const struct efficiency_tally *tally, int64_t span_ms);

struct efficiency_book {
    struct efficiency_tally coins[COINS_COUNT];
    struct store *store; // borrowed; nullptr until it is opened
    struct mono_time followed_at, save_at;
    struct wall_time saved_at; // of the records that were loaded
};

// A record that cannot be read counts as none: no money depends on it.
void efficiency_open(struct efficiency_book *book, struct store *store, struct now now);
// Call it at each turn of the loop, with each coin's time between blocks. It advances the hours,
// updates the findings, and saves now and then.
void efficiency_follow(struct efficiency_book *book, const uint32_t spacings_s[COINS_COUNT],
                       struct now now);
// See miner_book_add_outage.
void efficiency_add_outage(struct efficiency_book *book, int64_t jump_ms, struct now now);
void efficiency_save(struct efficiency_book *book, struct now now);

#endif
