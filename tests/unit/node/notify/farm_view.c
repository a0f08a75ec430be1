// The view of a small farm. The linker takes these functions in place of those of node/view, so the
// watches run without a node. A program that calls farm_look gets all of them.
#include <math.h>
#include "node/view/problems/alerts.h"
#include "node/view/work/borrowing.h"
#include "node/view/money/earnings.h"
#include "node/view/miners/own_miners.h"
#include "node/view/miners/power.h"
#include "node/view/miners/stratum.h"
#include "node/view/money/payments.h"
#include "node/view/money/wait.h"
#include "node/view/problems/verdict.h"
#include "node/view/work/hashrate.h"
#include "tests/unit/node/notify/small_farm.h"

struct look farm_look(struct farm *farm)
{
    farm->view.farm = farm;
    return (struct look){.view = &farm->view,
                         .clock = farm->clock,
                         .absent_ms = AWAY_MS,
                         .away_ms = AWAY_MS,
                         .now = farm->now};
}

const char *view_find_ban(const struct view *, const struct view_worker *)
{
    return nullptr;
}

bool view_address_change(const struct view *, struct error *)
{
    return false;
}

bool view_is_serving(const struct view *view)
{
    return view->farm->is_serving;
}

// A mining worker has 100 hashes a second, and has just sent a share.
static void mine(struct farm_worker *worker, struct now now)
{
    if (worker->share_at.ms > 0)
        worker->work += (double)(now.wall.ms - worker->share_at.ms) / 10;
    worker->share_at = now.wall;
}

// The place holds the index of the next worker.
size_t view_next_workers(const struct view *view, const struct view_step *step,
                         view_worker_visit *visit, void *context)
{
    const struct now now = step->now;
    size_t first, i;
    memcpy(&first, step->place->name, sizeof(first));
    for (i = first; i < view->farm->count && i - first < step->most; i++) {
        struct farm_worker *worker = &view->farm->workers[i];
        if (worker->is_mining && !worker->sends_no_share)
            mine(worker, now);
        const struct worker_pace pace = {.is_checked = true,
                                         .is_low = worker->is_low,
                                         .trend = worker->trend,
                                         .has_rejects = worker->has_rejects,
                                         .hashrate = worker->is_slow ? 40 : 100,
                                         .usual = worker->is_slow && !worker->is_low ? 60 : 100,
                                         .rejected_part = worker->has_rejects ? 0.2f : 0};
        enum worker_state listed = worker->is_mining ? WORKER_MINING : WORKER_AWAY;
        const struct view_worker seen = {
            .payout = &worker->payout,
            .book = {.name = worker->name,
                     .is_guest = worker->is_guest,
                     .state = worker->is_forgotten ? WORKER_INACTIVE : listed,
                     .since = worker->stopped_at,
                     .activity = worker->is_mining ? ACTIVITY_MINING : ACTIVITY_STOPPED,
                     .stopped_at = worker->stopped_at,
                     .pace = &pace,
                     .figures = {.share_at = worker->share_at, .work_accepted = worker->work}},
            .is_mining = worker->is_mining};
        view->farm->visited = i;
        visit(context, &seen);
    }
    memcpy(step->place->name, &i, sizeof(i));
    return i - first;
}

struct view_device view_device(const struct view *view, const struct view_worker *worker,
                               struct now)
{
    double watts = view->farm->workers[view->farm->visited].watts;
    struct view_device device = {.is_known = watts > 0, .watts = watts > 0 ? watts : NAN};
    if (worker->is_mining && watts > 0)
        device.address = (struct ip){IP_V4, {192, 168, 1, (uint8_t)view->farm->visited}};
    return device;
}

double view_aux_part(const struct view *view, const struct script *)
{
    return view->farm->workers[view->farm->visited].aux_part;
}

double view_payment_interval(const struct view *, const struct script *)
{
    return 40 * 86400.0;
}

// world_daily_summary has the real ones of these three.
double view_expected_wait(const struct view *, const struct script *)
{
    return 0;
}

struct view_hashrate view_hashrate(const struct view *, const struct script *, double hashrate)
{
    return (struct view_hashrate){.here = hashrate};
}

void view_verdict(const struct view *, bool, struct view_verdict *verdict)
{
    *verdict = (struct view_verdict){.severity = "ok", .label = "Working"};
}

struct view_market view_market(const struct view *view)
{
    const struct farm *farm = view->farm;
    return (struct view_market){
        {0.01, 0.01 * farm->aux_yield}, {farm->income, farm->aux_income}, 1000.0 / 24};
}

double view_network_difficulty(const struct view *)
{
    return 1e14;
}

struct findings view_each_problem(const struct view *view, bool, view_problem_visit *visit,
                                  void *context)
{
    struct findings findings;
    for (enum problem_kind kind = 0; kind < PROBLEM_KINDS_COUNT; kind++)
        findings.of[kind][COIN_OWN] = findings.of[kind][COIN_AUX] = FINDING_ABSENT;
    if (view->farm->is_unchecked)
        findings.of[PROBLEM_SHARE_REFUSED][COIN_OWN] = FINDING_UNKNOWN;
    for (size_t i = 0; i < PROBLEM_MAX && view->farm->problems[i] != nullptr; i++) {
        const struct view_problem *problem = view->farm->problems[i];
        findings.of[problem->kind][problem->coin] = FINDING_PRESENT;
        visit(context, problem);
    }
    return findings;
}

void view_each_alert(const struct view *view, bool, view_alert_visit *visit, void *context)
{
    if (view->farm->loss != nullptr) // world_verdict has real alerts
        visit(context, &(struct view_alert){
                           .code = view->farm->loss, .is_loss = true, .text = "", .advice = ""});
}

void view_each_miner(const struct view *view, struct now, view_miner_visit *visit, void *context)
{
    const struct farm *farm = view->farm;
    for (uint32_t i = 1; i <= farm->site_addresses; i++)
        visit(context, &(struct view_miner){.book.payout = maker_script(i), .workers_mining = 1});
    if (farm->other_miner != nullptr && farm->other_miner->book.payout.size > 0)
        visit(context, farm->other_miner);
    if (farm->site_addresses > 0 || farm->other_miner != nullptr)
        return;
    visit(context,
          &(struct view_miner){.book = {.payout = farm->workers[0].payout,
                                        .figures = {.hashrates[RATE_1D] = 1e12,
                                                    .best_difficulty = farm->best_difficulty,
                                                    .best_at = farm->best_at}},
                               .workers_mining = farm->count});
}

void view_each_address(const struct view *view, struct now now, view_miner_visit *visit,
                       void *context)
{
    view_each_miner(view, now, visit, context);
}

static int64_t each_site_payment(uint32_t addresses, int64_t above,
                                 const struct view_news_reader *reader)
{
    struct script payout;
    struct view_news news = {.payout = &payout, .coin = "BTC", .height = 1, .sats = 1000};
    for (; above == 0 && news.height <= 2 && reader->wants(reader->context, &news); news.height++) {
        for (uint32_t i = 1; i <= addresses; i++) {
            payout = maker_script(i);
            reader->visit(reader->context, &news);
        }
        reader->finish(reader->context, &news);
    }
    return above == INT64_MAX ? 0 : 2;
}

int64_t view_each_new_payment(const struct view *view, enum coin coin, int64_t above,
                              const struct view_news_reader *reader)
{
    const struct farm *farm = view->farm;
    int64_t height = 0;
    if (coin != COIN_OWN)
        return 0;
    if (farm->is_ledger_behind)
        return -1;
    if (farm->site_addresses > 0)
        return each_site_payment(farm->site_addresses, above, reader);
    for (size_t i = 0; i < farm->payments_count; i++) {
        const struct view_news *payment = &farm->payments[i];
        height = payment->height > height ? payment->height : height;
        if (payment->height <= above || !reader->wants(reader->context, payment))
            continue;
        reader->visit(reader->context, payment);
        reader->finish(reader->context, payment);
    }
    return height;
}

// The farm has daemons. tests/world/scenes/full_nodes/no_daemon_test.c has the notifications of a
// borrower.
bool view_is_borrowing(const struct view *, enum coin)
{
    return false;
}

int64_t view_each_new_unconfirmed(const struct view *view, enum coin coin, int64_t above,
                                  const struct view_news_reader *reader)
{
    return view_is_borrowing(view, coin) ? view_each_new_payment(view, coin, above, reader) : -1;
}

// A farm has had no earlier pool.
bool view_mines_here(const struct view *, const struct script *)
{
    return false;
}

// A farm loses no blocks; tests/world/scenes/payments/lost_blocks_test.c does.
uint64_t view_each_find(const struct view *view, enum coin coin, uint64_t after,
                        view_news_visit *visit, void *context)
{
    return view_each_new_block(view, coin, after, visit, context);
}

bool view_block_outcome(const struct view *, enum coin, const struct hash256 *, view_news_visit *,
                        void *)
{
    return false;
}

uint64_t view_each_new_block(const struct view *view, enum coin coin, uint64_t after,
                             view_news_visit *visit, void *context)
{
    const struct farm *farm = view->farm;
    size_t count = coin == COIN_AUX ? farm->aux_count : farm->blocks_count;
    for (uint64_t i = after; i < count; i++)
        visit(context, coin == COIN_AUX ? &farm->aux_blocks[i] : &farm->blocks[i]);
    return count;
}
