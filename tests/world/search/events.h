// The kinds of events: how a plan draws them, how a story describes them, and what they do on the
// stage. An event only begins or ends a state and returns, so any number of them overlap.
#ifndef SHOAL_TESTS_WORLD_SEARCH_EVENTS_H
#define SHOAL_TESTS_WORLD_SEARCH_EVENTS_H

#include "tests/world/search/stage.h"

#define EVENT_WAYS_MAX 8

// What `part` of an event means.
enum event_part { PART_NONE, PART_COIN, PART_DEVICE, PART_FALL_BACK };
// The variants of events (plan_event.way) that the judge distinguishes.
enum { OFF_KILLED, OFF_STOPPED };
enum {
    DAMAGE_KILLED = OFF_KILLED,
    DAMAGE_STOPPED = OFF_STOPPED,
    DAMAGE_ANY_KILLED,
    DAMAGE_RUNNING,
    DAMAGE_ANY_RUNNING
};
enum { CHEAT_SPOILS, CHEAT_WITHHOLDS, CHEAT_FORKS };
enum { STALL_GETS_NOTHING, STALL_GETS_HEADERS, STALL_CRAWLS };
enum { DISAGREES_LATER, DISAGREES_EARLIER };
enum { LATE_BY_SECONDS, LATE_BY_TWO_MINUTES, LATE_BY_FIVE_MINUTES };
enum {
    CLOCK_BARELY_AHEAD,
    CLOCK_BARELY_BEHIND,
    CLOCK_AHEAD,
    CLOCK_BEHIND,
    CLOCK_FAR_AHEAD,
    CLOCK_FAR_AHEAD_WITH_DAEMON
};
enum {
    FALL_BACK_STOPS,
    FALL_BACK_HANGS,
    FALL_BACK_REFUSES,
    FALL_BACK_HAS_NO_JOB,
    FALL_BACK_IS_STUCK
};
enum { LOSS_OF_ANSWERS, LOSS_OF_CONNECTIONS, LOSS_OF_ONE_LOGIN, LOSS_OF_OLD_CONNECTIONS };
enum { FAILURE_STOPS, FAILURE_HANGS, FAILURE_WARMS_UP, FAILURE_GARBAGE, FAILURE_LEAVES_RULES };

typedef void event_action(struct stage *stage, struct site *site, const struct plan_event *event);

struct event_type {
    unsigned weight; // relative chance of being drawn; 0: this kind is drawn separately
    bool is_shared;  // its subject belongs to no site
    enum event_part part;
    int64_t lasts_max_ms;
    event_action *begin, *each_step, *end; // each may be nullptr
    const char *ways[EVENT_WAYS_MAX];      // description of each variant
    bool derives_last_way;                 // it is not drawn, but replaces some of the one before
};

const struct event_type *event_type(enum plan_event_kind kind);
unsigned event_ways(enum plan_event_kind kind);
// True if the two cannot overlap, because the end of one would undo the other.
bool events_exclude(const struct plan_event *a, const struct plan_event *b);

// The slot of the event that begins or ends next.
size_t events_next_slot(const struct stage *stage);
// The world's time at which the next event begins or ends; INT64_MAX if all are over.
int64_t events_next_ms(const struct stage *stage);
// Begins or ends that event.
void events_play_next(struct stage *stage);
// Ends the failure of a daemon that has left the rules, once its node has given it enough blocks of
// the pool to bring it back to the true chain. Call it before each judge_look.
void events_end_early(struct stage *stage);
// Runs one step of each event in progress.
void events_step(struct stage *stage);

#endif
