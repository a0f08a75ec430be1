// Walks over all miners, a step in each turn. The engine has one walk for each task, and its ticks
// continue them; callers of stratum_next_lines continue their own.
//
// Invariants:
// - A walk holds no pointer, so any miner may come or go between two steps.
// - A visit only brings a miner up to date, so a second one does no harm.
// - A task that is due again while its walk runs gets a further walk. Beginning anew could keep the
//   last miners waiting for ever.
#include <stdlib.h>
#include "node/base/memory.h"
#include "stratum/feeds/feeds.h"
#include "stratum/jobs/jobs.h"
#include "stratum/v2/session.h"

static const struct {
    walk_visitor *visit;
    void (*end)(struct stratum *stratum); // may be nullptr
} tasks[WALK_TASKS_COUNT] = {
    [WALK_CLOSE] = {service_close_some, nullptr},
    [WALK_BAN] = {session_expel_some, nullptr},
    [WALK_CHOOSE] = {split_choose_some, nullptr},
    [WALK_OFFER] = {offer_queue_some, offer_end_search},
    [WALK_COUNT_RATES] = {balance_count_some, balance_decide},
    [WALK_SET_RATES] = {balance_set_some, nullptr},
};

struct stratum_walk stratum_walk_behind(struct channel_id id)
{
    return (struct stratum_walk){.slot = (size_t)(id.number & ((1u << SESSION_SLOT_BITS) - 1)),
                                 .last = id};
}

// Appends the session's channels whose ids are above `last`. That works because ids only grow, even
// when a new session reuses a slot. Returns false if `step` fills up before all are listed.
static bool list_session(struct session *session, struct channel_id last, struct walk_step *step)
{
    struct channel *only = &session->channel;
    struct channel *const *channels = session->channels_count > 0 ? session->channels : &only;
    size_t count = session->channels_count > 0 ? session->channels_count : 1, next = 0;
    if (last.number != 0)
        next = engine_find_place(session->channels_count > 0 ? session->v2->ids : &session->id, 0,
                                 count, last.number + 1);
    while (next < count && step->count < STRATUM_LINES_AT_ONCE)
        step->channels[step->count++] = channels[next++];
    return next >= count;
}

void walk_list(const struct stratum *stratum, struct stratum_walk *walk, struct walk_step *step)
{
    step->count = 0;
    for (; !walk->is_done && walk->slot < stratum->slots_count; walk->slot++) {
        struct session *session = stratum->slots[walk->slot];
        size_t ahead = walk->slot + CHANNELS_AHEAD;
        if (ahead < stratum->slots_count && stratum->slots[ahead] != nullptr)
            memory_prefetch(&stratum->slots[ahead]->channels_count, 1);
        if (session != nullptr && !list_session(session, walk->last, step)) {
            assert(step->count == STRATUM_LINES_AT_ONCE);
            *walk = stratum_walk_behind(step->channels[step->count - 1]->id);
            return;
        }
        walk->last.number = 0;
    }
    walk->is_done = true;
}

static void take_step(struct stratum *stratum, enum walk_task task)
{
    struct task_walk *current = &stratum->walks[task];
    struct stratum_walk walk = current->walk;
    struct walk_step step;
    if (walk.last.number == 0) // This walk has passed no miner yet.
        current->state = WALK_RUNNING;
    walk_list(stratum, &walk, &step);
    size_t visited = tasks[task].visit(stratum, step.channels, step.count);
    if (visited < step.count)
        walk = stratum_walk_behind(step.channels[visited - 1]->id);
    current->walk = walk;
    if (!walk.is_done)
        return;
    *current =
        (struct task_walk){.state = current->state == WALK_DUE_AGAIN ? WALK_RUNNING : WALK_IDLE};
    if (current->state == WALK_IDLE && tasks[task].end != nullptr)
        tasks[task].end(stratum);
}

static void schedule_walk(struct task_walk *current)
{
    current->state = current->state == WALK_IDLE ? WALK_RUNNING : WALK_DUE_AGAIN;
}

void walk_begin(struct stratum *stratum, enum walk_task task)
{
    schedule_walk(&stratum->walks[task]);
    if (stratum->walks[task].state == WALK_RUNNING)
        take_step(stratum, task);
}

bool walk_has_time(const struct stratum *stratum, size_t count, size_t effort)
{
    return engine_miners(stratum) * effort <= STRATUM_LINES_AT_ONCE ||
           stratum->effort_spent + count * effort <= STRATUM_LINES_AT_ONCE;
}

// A site can have hundreds of connections to another pool. If one feed changes, only its miners are
// visited. If many change in the same turn, a single walk over all miners serves them.
void walk_feed(struct stratum *stratum, enum walk_task task, const struct feed_miners *miners,
               size_t effort)
{
    size_t count = miners->count;
    if (count == 0)
        return;
    if (!walk_has_time(stratum, count, effort)) {
        schedule_walk(&stratum->walks[task]);
        return;
    }
    stratum->effort_spent += count * effort;
    // A visit can change the list, or free it.
    struct channel **channels = memory_copy(miners->items, count * sizeof(struct channel *));
    for (size_t visited = 0; visited < count;)
        visited += tasks[task].visit(stratum, channels + visited, count - visited);
    free(channels);
}

void walk_continue(struct stratum *stratum)
{
    stratum->effort_spent = 0;
    for (enum walk_task task = 0; task < WALK_TASKS_COUNT; task++) {
        if (stratum->walks[task].state != WALK_IDLE)
            take_step(stratum, task);
    }
}

bool walk_is_due(const struct stratum *stratum)
{
    bool is_due = false;
    for (enum walk_task task = 0; task < WALK_TASKS_COUNT; task++)
        is_due |= stratum->walks[task].state != WALK_IDLE;
    return is_due;
}
