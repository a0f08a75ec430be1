// Views of the book of miners: figures, and the states of workers.
#include <math.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/books/miners/miner_book_parts.h"

#define REJECTS_MIN 3 // a backup connection can get a stray share when its miner changes pools

static void view_tally(const struct tally *tally, struct miner_figures *figures)
{
    *figures = (struct miner_figures){
        .work_accepted = tally->work_accepted,
        .best_difficulty = tally->best_difficulty,
        .best_at = tally->best_at,
        .share_at = tally->share_at,
    };
    for (int i = 0; i < RATE_SPANS; i++)
        figures->hashrates[i] = NAN;
    for (size_t i = 0; i < STRATUM_VERDICTS_COUNT; i++)
        figures->shares[i] = tally_shares(tally, i);
}

static void view_rate(const struct rate *rate, struct now now, struct miner_figures *figures)
{
    for (int i = 0; i < RATE_SPANS; i++)
        figures->hashrates[i] = rate_get(rate, (enum rate_span)i, now.mono);
}

static void view_group(const struct payout_group *group, struct now now, struct miner_view *view)
{
    view->payout = group->payout;
    view->is_guest = group->origin == ORIGIN_GUEST;
    view->has_only_logins = !group->is_counted;
    view->workers_count = group->workers.count;
    view->connections = group->connections;
    view->aux_connections = group->aux_connections;
    view->seen_at = group->seen_at;
    view_tally(&group->tally, &view->figures);
    view_rate(&group->tally.rate, now, &view->figures);
    view->foreign_hashrate_1d = rate_get(&group->foreign_rate, RATE_1D, now.mono);
}

size_t miner_book_count(const struct miner_book *book)
{
    return book->groups_count;
}

bool miner_book_has_guests(const struct miner_book *book)
{
    return book->guest_groups_count > 0;
}

void miner_book_each(const struct miner_book *book, struct now now,
                     void (*visit)(void *context, const struct miner_view *view), void *context)
{
    for (size_t i = 0; i < book->groups_count; i++) {
        struct miner_view view;
        view_group(book->groups[i], now, &view);
        visit(context, &view);
    }
}

void miner_book_each_payout(const struct miner_book *book,
                            void (*visit)(void *context, const struct script *payout, bool is_own),
                            void *context)
{
    for (size_t i = 0; i < book->groups_count; i++) {
        const struct payout_group *group = book->groups[i];
        visit(context, &group->payout, group->origin != ORIGIN_GUEST && group->is_counted);
    }
}

bool miner_book_find(const struct miner_book *book, const struct script *payout, struct now now,
                     struct miner_view *view)
{
    const struct payout_group *group = miner_book_group(book, payout);
    if (group != nullptr)
        view_group(group, now, view);
    return group != nullptr;
}

// The tally adds the work that had not reached the statements by the start.
bool miner_book_has_mined(const struct miner_book *book, const struct script *payout)
{
    const struct payout_group *group = miner_book_group(book, payout);
    return (group != nullptr && group->tally.work_accepted > 0) ||
           mined_scripts_has(&book->mined_scripts, payout);
}

bool miner_book_has_mined_without_aux(const struct miner_book *book, const struct script *payout)
{
    const struct payout_group *group = miner_book_group(book, payout);
    bool has_only_aux_work = group != nullptr
                                 ? group->has_only_aux_work
                                 : miner_book_find_aux_only(book, payout) < book->aux_only_count;
    return !has_only_aux_work && miner_book_has_mined(book, payout);
}

void miner_book_best_shares(const struct miner_book *book, const struct script *payout,
                            struct best_shares *best)
{
    const struct payout_group *group = payout == nullptr ? nullptr : miner_book_group(book, payout);
    *best = group != nullptr && group->best != nullptr ? *group->best
                                                       : (struct best_shares){.count = 0};
    for (size_t i = 0; payout == nullptr && i < book->groups_count; i++) {
        const struct best_shares *part = book->groups[i]->best;
        for (size_t n = 0;
             part != nullptr && n < part->count && part->items[n].difficulty > best->bar; n++) {
            struct best_share share = part->items[n];
            share.payout = &book->groups[i]->payout;
            best_shares_add(best, &share);
        }
    }
}

// A proxy does not report workers that left, so long silence counts as disconnected.
uint32_t worker_connections(const struct worker *worker, struct now now)
{
    if (worker->connections > 0 || !worker->is_proxied ||
        now.wall.ms - worker->tally.share_at.ms >= WORKER_INACTIVE_MS)
        return worker->connections;
    return 1;
}

const char *worker_state_text(enum worker_state state)
{
    static const char *const texts[] = {
        [WORKER_AWAY] = "away",     [WORKER_SILENT] = "silent",     [WORKER_LOW] = "low",
        [WORKER_MINING] = "mining", [WORKER_INACTIVE] = "inactive",
    };
    return texts[state];
}

static struct wall_time to_wall(struct mono_time time, struct now now)
{
    return (struct wall_time){now.wall.ms - (now.mono.ms - time.ms)};
}

// The state and its beginning. The one definition for pages, commands and notifications.
static enum worker_state find_state(const struct worker *worker, struct now now,
                                    struct wall_time *since)
{
    if (worker_connections(worker, now) == 0) {
        struct wall_time share_at = worker->tally.share_at;
        *since = worker->seen_at.ms > share_at.ms ? worker->seen_at : share_at;
        return now.wall.ms - share_at.ms < WORKER_INACTIVE_MS ? WORKER_AWAY : WORKER_INACTIVE;
    }
    if (worker_is_silent(worker, now)) {
        *since = to_wall(worker->silent_since, now);
        return WORKER_SILENT;
    }
    *since = worker->pace.is_low ? to_wall(worker->pace.low_since, now) : worker->mining_since;
    return worker->pace.is_low ? WORKER_LOW : WORKER_MINING;
}

enum worker_state worker_state_of(const struct worker *worker, struct now now)
{
    struct wall_time since;
    return find_state(worker, now, &since);
}

bool worker_has_mined(const struct worker *worker)
{
    return worker->visit == VISIT_WORKED || worker->tally.work_accepted > 0;
}

// For a worker that has not mined yet.
static bool has_only_rejects(const struct worker *worker)
{
    return worker->pace.rejected >= REJECTS_MIN || worker->pace.has_rejects;
}

enum worker_activity worker_activity_of(const struct worker *worker, enum worker_state state,
                                        struct now now)
{
    const struct worker_pace *pace = &worker->pace;
    if (state == WORKER_AWAY || state == WORKER_INACTIVE)
        return state == WORKER_AWAY ? ACTIVITY_STOPPED : ACTIVITY_NONE;
    if (!worker_has_mined(worker))
        return state == WORKER_SILENT && has_only_rejects(worker) ? ACTIVITY_STOPPED
                                                                  : ACTIVITY_WAITING;
    if (!worker_is_overdue(worker, now))
        return pace->is_low || pace->trend.is_slow ? ACTIVITY_SLOW : ACTIVITY_MINING;
    // After a pause, one login gets the usual time for a share, which is long for a slow miner.
    bool is_starting = state != WORKER_SILENT && worker->visit != VISIT_LEFT_IDLE;
    bool is_expected = now.mono.ms - worker_worked_at(worker).ms < WORKER_INACTIVE_MS;
    return is_expected && !is_starting ? ACTIVITY_STOPPED : ACTIVITY_WAITING;
}

// A login is enough for the state mining, so the state alone can hide a faulty device.
static const char *find_condition(const struct worker *worker, const struct worker_view *view)
{
    if (view->connections > 0 && !worker_has_mined(worker))
        return has_only_rejects(worker) ? "rejected" : "waiting";
    if (view->state != WORKER_MINING || view->activity == ACTIVITY_MINING)
        return worker_state_text(view->state);
    if (view->activity == ACTIVITY_SLOW)
        return "slow";
    return view->activity == ACTIVITY_STOPPED ? "silent" : "waiting";
}

void miner_book_glance_worker(const struct worker *worker, struct now now, struct worker_view *view)
{
    *view = (struct worker_view){
        .name = worker->entry->name,
        .facts = worker->facts,
        .connections = worker_connections(worker, now),
        .is_guest = worker->origin == ORIGIN_GUEST,
        .pace = &worker->pace,
    };
    view->state = find_state(worker, now, &view->since);
    view->activity = worker_activity_of(worker, view->state, now);
    view->condition = find_condition(worker, view);
    if (view->activity == ACTIVITY_STOPPED)
        view->stopped_at =
            worker_is_overdue(worker, now) ? to_wall(worker_worked_at(worker), now) : view->since;
    view_tally(&worker->tally, &view->figures);
}

void miner_book_view_worker(const struct worker *worker, struct now now, struct worker_view *view)
{
    miner_book_glance_worker(worker, now, view);
    view_rate(&worker->tally.rate, now, &view->figures);
}

bool miner_book_find_worker(const struct miner_book *book, const struct script *payout,
                            const char *name, struct now now, struct worker_view *view)
{
    const struct worker *worker = miner_book_worker(book, payout, name);
    if (worker != nullptr)
        miner_book_view_worker(worker, now, view);
    return worker != nullptr;
}

// Walks the workers after this place, in the order of their names.
static struct worker_walk walk_from(const struct worker_order *order,
                                    const struct worker_place *place)
{
    return place->payout.size == 0 ? worker_order_walk(order, 0)
                                   : worker_order_walk_after(order, &place->payout, place->name);
}

size_t miner_book_next_workers(const struct miner_book *book, struct worker_place *place,
                               size_t most, worker_found *found, void *context)
{
    struct worker_walk walk = walk_from(&book->workers, place);
    const struct worker *worker, *last = nullptr;
    size_t count = 0;
    // A walk prefetches only each worker's state. This second walk runs ahead and prefetches the
    // other members.
    struct worker_walk scout = walk;
    for (size_t i = 0; i < WORKERS_AHEAD / 2; i++)
        worker_order_next(&scout);
    for (; count < most && (worker = worker_order_next(&walk)) != nullptr; count++) {
        const struct worker *ahead = worker_order_next(&scout);
        if (ahead != nullptr) {
            memory_prefetch(&ahead->tally, sizeof(ahead->tally));
            memory_prefetch(&ahead->pace.trend, sizeof(ahead->pace.trend));
            memory_prefetch(ahead->entry->name, 1);
        }
        found(context, &worker->group->payout, worker);
        last = worker;
    }
    if (last != nullptr) {
        place->payout = last->group->payout;
        memcpy(place->name, last->entry->name, strlen(last->entry->name) + 1);
    }
    return count;
}

size_t miner_book_next_lines(const struct miner_book *book, const struct script *payout,
                             struct worker_place *place, struct now now,
                             struct worker_line lines[WORKER_LINES_MAX])
{
    const struct payout_group *group = payout == nullptr ? nullptr : miner_book_group(book, payout);
    if (payout != nullptr && group == nullptr)
        return 0;
    struct worker_walk walk = walk_from(group == nullptr ? &book->workers : &group->workers, place);
    const struct worker *worker;
    size_t i = 0;
    for (; i < WORKER_LINES_MAX && (worker = worker_order_next(&walk)) != nullptr; i++) {
        struct wall_time since;
        enum worker_state state = find_state(worker, now, &since);
        lines[i] = (struct worker_line){.worker = worker,
                                        .payout = &worker->group->payout,
                                        .name = worker->entry->name,
                                        .device = worker->facts->device,
                                        .rate = &worker->tally.rate,
                                        .share_at = &worker->tally.share_at,
                                        .state = state,
                                        .has_separator = worker->has_separator,
                                        .since = since};
    }
    if (i > 0) {
        place->payout = *lines[i - 1].payout;
        memcpy(place->name, lines[i - 1].name, strlen(lines[i - 1].name) + 1);
    }
    return i;
}
