#include "node/view/miners/activity.h"
#include <math.h>
#include "node/mining/devices/devices.h"
#include "node/view/miners/power.h"
#include "node/view/state.h"

static void add_miner(void *context, const struct miner_view *miner)
{
    struct miner_figures *sum = context;
    const struct miner_figures *part = &miner->figures;
    for (size_t i = 0; i < RATE_SPANS; i++)
        sum->hashrates[i] += part->hashrates[i];
    for (size_t i = 0; i < STRATUM_VERDICTS_COUNT; i++)
        sum->shares[i] += part->shares[i];
    sum->work_accepted += part->work_accepted;
    if (part->share_at.ms > sum->share_at.ms)
        sum->share_at = part->share_at;
    if (part->best_difficulty <= sum->best_difficulty)
        return;
    sum->best_difficulty = part->best_difficulty;
    sum->best_at = part->best_at;
}

bool view_activity_step(struct view_workers *list, const struct view *view,
                        const struct script *payout, bool has_temperatures)
{
    struct worker_choice choice = {
        .prefix = "", .text = "", .order = "state", .page.end = VIEW_ACTIVE_WORKERS_MAX};
    choice.heat = has_temperatures ? &view->mining->miners.heat : nullptr;
    for (size_t i = 0; i < WORKER_STATES_COUNT; i++)
        choice.states[i] = i != WORKER_INACTIVE;
    return view_workers_step(list, view, payout, &choice);
}

static void add_worker(void *context, const struct view_worker *worker)
{
    struct view_activity *activity = context;
    activity->workers[activity->workers_count++] = (struct view_active_worker){*worker, NAN, false};
}

void view_activity(const struct view *view, const struct script *payout,
                   const struct view_workers *list, bool has_temperatures,
                   struct view_activity *activity)
{
    const struct miner_book *book = view->books->miner_book;
    struct miner_view miner;
    *activity = (struct view_activity){.reads_devices = view->mining->miners.devices != nullptr};
    if (payout == nullptr)
        miner_book_each(book, view_now(view), add_miner, &activity->figures);
    else if (miner_book_find(book, payout, view_now(view), &miner))
        activity->figures = miner.figures;
    activity->hashrate = view_hashrate(view, payout, activity->figures.hashrates[RATE_10M]);
    miner_book_best_shares(book, payout, &activity->best);
    activity->counts = list->workers;
    activity->workers_mining = list->workers.of[WORKER_MINING] + list->workers.of[WORKER_LOW];
    view_workers_each(list, view, add_worker, activity);
    for (size_t i = 0; has_temperatures && i < activity->workers_count; i++) {
        struct view_active_worker *row = &activity->workers[i];
        row->is_hot =
            devices_is_hot(view->mining->miners.devices, row->worker.payout, row->worker.book.name);
        if (row->worker.is_online)
            row->temperature_c = view_device(view, &row->worker, view_now(view)).temperature_c;
    }
}
