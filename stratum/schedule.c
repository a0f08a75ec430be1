#include "stratum/schedule.h"

#include <assert.h>
#include <stdlib.h>
#include "node/base/memory.h"

static void put(struct schedule *schedule, uint32_t index, struct schedule_entry entry)
{
    schedule->entries[index] = entry;
    entry.node->index = index;
}

static void sift_up(struct schedule *schedule, struct schedule_node *node)
{
    uint32_t index = node->index;
    while (index > 0) {
        uint32_t parent = (index - 1) / 2;
        if (schedule->entries[parent].at.ms <= node->at.ms)
            break;
        put(schedule, index, schedule->entries[parent]);
        index = parent;
    }
    put(schedule, index, (struct schedule_entry){node->at, node});
}

static void sift_down(struct schedule *schedule, struct schedule_node *node)
{
    uint32_t index = node->index;
    for (;;) {
        uint32_t child = 2 * index + 1;
        if (child >= schedule->count)
            break;
        if (child + 1 < schedule->count &&
            schedule->entries[child + 1].at.ms < schedule->entries[child].at.ms)
            child++;
        if (node->at.ms <= schedule->entries[child].at.ms)
            break;
        put(schedule, index, schedule->entries[child]);
        index = child;
    }
    put(schedule, index, (struct schedule_entry){node->at, node});
}

void schedule_add(struct schedule *schedule, struct schedule_node *node, struct mono_time at)
{
    schedule->entries = memory_grow(schedule->entries, schedule->count, &schedule->capacity,
                                    sizeof(*schedule->entries));
    node->at = at;
    put(schedule, schedule->count++, (struct schedule_entry){node->at, node});
    sift_up(schedule, node);
}

void schedule_set(struct schedule *schedule, struct schedule_node *node, struct mono_time at)
{
    bool is_earlier = at.ms < node->at.ms;
    assert(schedule->entries[node->index].node == node);
    node->at = at;
    if (is_earlier)
        sift_up(schedule, node);
    else
        sift_down(schedule, node);
}

void schedule_remove(struct schedule *schedule, struct schedule_node *node)
{
    uint32_t index = node->index;
    assert(index < schedule->count && schedule->entries[index].node == node);
    struct schedule_node *last = schedule->entries[--schedule->count].node;
    if (last == node)
        return;
    put(schedule, index, (struct schedule_entry){last->at, last});
    sift_up(schedule, last);
    sift_down(schedule, last);
}

struct schedule_node *schedule_first(const struct schedule *schedule)
{
    return schedule->count > 0 ? schedule->entries[0].node : nullptr;
}

void schedule_clear(struct schedule *schedule)
{
    free(schedule->entries);
    *schedule = (struct schedule){.entries = nullptr};
}
