#include "node/view/view_activity.h"
#include <math.h>
#include "node/view/view_power.h"
#include "node/view/view_state.h"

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

static void add_workers(const struct view *view, const struct script *payout, bool has_temperatures,
                        struct view_activity *activity)
{
    struct worker_choice choice = {
        .prefix = "", .text = "", .order = "state", .page.end = VIEW_ACTIVE_WORKERS_MAX};
    struct view_workers list;
    for (size_t i = 0; i < WORKER_STATES_COUNT; i++)
        choice.states[i] = i != WORKER_INACTIVE;
    view_workers_init(&list, view, payout, &choice);
    activity->counts = list.workers;
    activity->workers_mining = list.workers.of[WORKER_MINING] + list.workers.of[WORKER_LOW];
    for (size_t i = 0; i < list.picks_count && i < VIEW_ACTIVE_WORKERS_MAX; i++) {
        struct view_worker worker = view_workers_get(&list, i);
        activity->workers[activity->workers_count++] = (struct view_active_worker){
            worker, has_temperatures && worker.is_online
                        ? view_device(view, &worker, view_now(view)).temperature_c
                        : NAN};
    }
    view_workers_clear(&list);
}

void view_activity(const struct view *view, const struct script *payout, bool has_temperatures,
                   struct view_activity *activity)
{
    const struct miner_book *book = view->books->miner_book;
    struct miner_view miner;
    *activity = (struct view_activity){.reads_devices = view->mining->miners.devices != NULL};
    if (payout == NULL)
        miner_book_each(book, view_now(view), add_miner, &activity->figures);
    else if (miner_book_find(book, payout, view_now(view), &miner))
        activity->figures = miner.figures;
    activity->hashrate = view_hashrate(view, payout, activity->figures.hashrates[RATE_10M]);
    miner_book_best_shares(book, payout, &activity->best);
    add_workers(view, payout, has_temperatures, activity);
}
