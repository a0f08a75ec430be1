// The credit watch (protocol section 9): checks that the best chain credits the node's own shares,
// and decides when the node rests from the pool. It has no clock or I/O; own_credit.h supplies
// both.
//
// It compares found shares with credited ones, never hashrate with credit. Luck, outages and splits
// therefore play no part. Time is the coin's level: a *slot* has six levels, and a *window* has
// window_blocks.
#ifndef SHOAL_NODE_MINING_CREDIT_WATCH_H
#define SHOAL_NODE_MINING_CREDIT_WATCH_H

#include "node/base/encoding/codec.h"
#include "sharechain/sharechain.h"

#define CREDIT_SLOT_LEVELS 6
#define CREDIT_SAMPLES_MAX 168
#define CREDIT_COUNT_MAX   4

// Guests have their own samples, so that a large guest can neither hide a loss nor cause a rest.
enum credit_group { CREDIT_OWNER, CREDIT_GUESTS, CREDIT_GROUPS_COUNT };

struct credit_sample {
    int64_t slot;
    double weight;             // total of all shares in the slot
    struct hash256 id;         // the sampled share; secret, or an attacker would credit only it
    enum share_credit verdict; // SHARE_CREDIT_PENDING: not decided yet
};

struct credit_strike {
    bool is_recent; // less than a window old
    struct level level;
    double lost_part;
    bool is_aux_only; // the shares have lost only their auxiliary credit
    // Level and time of the last strike that was reported to the owner.
    struct level told_level;
    struct wall_time told_at;
};

struct credit_set {
    struct credit_sample samples[CREDIT_SAMPLES_MAX]; // the oldest first
    size_t count;
    struct credit_strike strike; // the last one
};

// The values are stored.
enum credit_phase { CREDIT_MINING, CREDIT_RESTING, CREDIT_RETURNED, CREDIT_PHASES_COUNT };

// The caller sets the first three members; the other members start zeroed.
struct credit_watch {
    const struct env *env;          // borrowed
    const struct sharechain *chain; // borrowed
    bool may_rest;                  // the pool is built in

    struct credit_set sets[CREDIT_GROUPS_COUNT];
    int64_t judged_slot;
    uint8_t count;           // the owner's strikes that are not yet forgiven
    enum credit_phase phase; // CREDIT_RETURNED lasts for one window after a rest
    struct level rest_until, forgive_at;
};

// False for pools of versions 1 and 2, whose watch stays empty.
bool credit_watch_applies(const struct credit_watch *watch);
bool credit_watch_is_resting(const struct credit_watch *watch);

// Adds a share of this node, unless it is detached or not in the chain.
void credit_watch_add(struct credit_watch *watch, enum credit_group group,
                      const struct hash256 *id);

struct credit_news {
    bool has_strike[CREDIT_GROUPS_COUNT]; // a strike must be reported to the owner
    bool has_rest_ended;
    bool wants_save;
};
// Follows the coin's level, and judges the samples once in each slot. Other calls cost little.
struct credit_news credit_watch_follow(struct credit_watch *watch, bool is_synced,
                                       struct wall_time now);
// Ends a rest and all warnings, and forgives all strikes.
void credit_watch_rejoin(struct credit_watch *watch);

struct credit_figures {
    size_t samples, lost_samples;
    double lost_part; // fraction of the samples' weight; NaN without samples
    bool is_aux_only; // as in struct credit_strike
    int64_t levels;   // since the slot of the oldest one began
};
// Figures for the samples that have a verdict, as they were last judged.
struct credit_figures credit_watch_figures(const struct credit_watch *watch,
                                           enum credit_group group);
// Figures for all the owner's samples of the last window, judged by the current best chain.
struct credit_figures credit_watch_present_loss(const struct credit_watch *watch);

// Writes or reads the stored record. A damaged one leaves the watch empty, and returns false.
bool credit_watch_fields(struct codec *codec, struct credit_watch *watch);

#endif
