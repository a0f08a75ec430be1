#include "node/view/miners/activity.h"
#include <math.h>
#include "node/mining/devices/devices.h"
#include "node/view/miners/power.h"
#include "node/view/state.h"

static void add_miner(void *sum, const struct miner_view *miner)
{
    view_add_figures(sum, &miner->figures);
}

bool view_activity_step(struct view_workers *list, const struct view *view,
                        const struct activity_choice *chosen)
{
    struct worker_choice choice = {
        .prefix = "", .text = "", .order = "state", .page.end = VIEW_ACTIVE_WORKERS_MAX};
    choice.omits_guests = chosen->own != nullptr;
    choice.heat = chosen->has_temperatures ? &view->mining->miners.heat : nullptr;
    for (size_t i = 0; i < WORKER_STATES_COUNT; i++)
        choice.states[i] = i != WORKER_INACTIVE;
    return view_workers_step(list, view, chosen->payout, &choice);
}

static void add_worker(void *context, const struct view_worker *worker)
{
    struct view_activity *activity = context;
    activity->workers[activity->workers_count++] = (struct view_active_worker){*worker, NAN, false};
}

static void read_figures(const struct view *view, const struct script *payout,
                         struct view_activity *activity)
{
    const struct miner_book *book = view->books->miner_book;
    struct miner_view miner;
    if (payout == nullptr)
        miner_book_each(book, view_now(view), add_miner, &activity->figures);
    else if (miner_book_find(book, payout, view_now(view), &miner))
        activity->figures = miner.figures;
    activity->hashrate = view_hashrate(view, payout, activity->figures.hashrates[RATE_10M]);
    miner_book_best_shares(book, payout, &activity->best);
}

void view_activity(const struct view *view, const struct activity_choice *chosen,
                   const struct view_workers *list, struct view_activity *activity)
{
    *activity = (struct view_activity){.reads_devices = view->mining->miners.devices != nullptr};
    if (chosen->own == nullptr) {
        read_figures(view, chosen->payout, activity);
    } else {
        activity->figures = chosen->own->figures;
        activity->hashrate = chosen->own->hashrate;
        activity->best = chosen->own->best;
    }
    activity->counts = list->workers;
    activity->workers_mining = list->workers.of[WORKER_MINING] + list->workers.of[WORKER_LOW];
    view_workers_each(list, view, add_worker, activity);
    for (size_t i = 0; chosen->has_temperatures && i < activity->workers_count; i++) {
        struct view_active_worker *row = &activity->workers[i];
        row->is_hot =
            devices_is_hot(view->mining->miners.devices, row->worker.payout, row->worker.book.name);
        if (row->worker.is_online)
            row->temperature_c = view_device(view, &row->worker, view_now(view)).temperature_c;
    }
}
