// A walk runs a task for all miners, one step in each turn of the event loop, so that a large site
// does not block the node.
#ifndef SHOAL_STRATUM_WALK_H
#define SHOAL_STRATUM_WALK_H

#include "stratum/connections/channel.h"

struct feed_miners;

#define CHANNELS_AHEAD 12 // A loop over channels prefetches this many places ahead.

enum walk_task {
    WALK_CLOSE,
    WALK_BAN,
    WALK_CHOOSE,
    WALK_OFFER,
    WALK_COUNT_RATES,
    WALK_SET_RATES,
    WALK_TASKS_COUNT
};

// WALK_DUE_AGAIN is a running walk that another will follow, for the miners that it has passed.
enum walk_state { WALK_IDLE, WALK_RUNNING, WALK_DUE_AGAIN };

struct task_walk {
    struct stratum_walk walk;
    enum walk_state state;
};

struct walk_step {
    size_t count;
    struct channel *channels[STRATUM_LINES_AT_ONCE];
};
// Lists the next miners, and advances the walk past them.
void walk_list(const struct stratum *stratum, struct stratum_walk *walk, struct walk_step *step);
// Visits as many of these miners as suit one turn, at least one if there is any, and returns their
// number. Events of one visit may close later miners.
typedef size_t walk_visitor(struct stratum *stratum, struct channel *const *channels, size_t count);
// Starts the task for all miners and takes the first step, which at a small site is the only one.
// If the task is running already, it is repeated afterwards.
void walk_begin(struct stratum *stratum, enum walk_task task);
// A visit costs WALK_LOOK if it only marks a miner, and WALK_MOVE if it may send a message.
#define WALK_LOOK 1
#define WALK_MOVE (STRATUM_LINES_AT_ONCE / STRATUM_MINERS_PER_TURN)
// Returns true if this turn has time left for so many visits.
bool walk_has_time(const struct stratum *stratum, size_t count, size_t effort);
// Runs the task for these miners: now if there is time, else in the next ticks.
void walk_feed(struct stratum *stratum, enum walk_task task, const struct feed_miners *miners,
               size_t effort);
void walk_continue(struct stratum *stratum);
bool walk_is_due(const struct stratum *stratum);

#endif
