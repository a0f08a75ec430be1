// A binary heap of deadlines, one per session or channel. Setting a deadline costs O(log n),
// finding the next one O(1).
#ifndef SHOAL_STRATUM_SCHEDULE_H
#define SHOAL_STRATUM_SCHEDULE_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/time.h"

// Part of the scheduled object. Must be zeroed before schedule_add.
struct schedule_node {
    struct mono_time at;
    uint32_t index;
};

struct schedule {
    // Entries hold a copy of the deadline, because reading it from the node would miss the cache.
    struct schedule_entry {
        struct mono_time at;
        struct schedule_node *node;
    } *entries;
    uint32_t count;
    size_t capacity;
};

// The node must not move until schedule_remove.
void schedule_add(struct schedule *schedule, struct schedule_node *node, struct mono_time at);
void schedule_set(struct schedule *schedule, struct schedule_node *node, struct mono_time at);
void schedule_remove(struct schedule *schedule, struct schedule_node *node);
// The node with the earliest deadline; nullptr if there is none.
struct schedule_node *schedule_first(const struct schedule *schedule);
void schedule_clear(struct schedule *schedule);

#endif
