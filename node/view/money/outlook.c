#include "node/view/money/outlook.h"
#include <math.h>
#include "node/view/work/chain.h"
#include "node/view/work/choice.h"
#include "node/view/work/hashrate.h"
#include "node/view/money/fee.h"
#include "node/view/state.h"

#define NOT_COUNTED(blocks)                                                                        \
    "Work of this address is recorded, and counts after about " blocks " blocks of the coin."
#define BY_LOT(verb)                                                                               \
    "This part is too small for a payout from every block, so payouts are drawn by lot. On "       \
    "average they equal the part. The next block " verb " this address."

static const char *const doing_texts[] = {
    [DOING_POOL] = "pool",           [DOING_ALONE] = "alone",         [DOING_SOLO] = "solo",
    [DOING_FALL_BACK] = "fall_back", [DOING_ELSEWHERE] = "elsewhere", [DOING_IDLE] = "idle",
    [DOING_ABSENT] = "absent"};

// A connection whose worker has fallen silent does no work.
static bool has_workers(const struct view *view, const struct miner_view *miner)
{
    if (miner->connections == 0)
        return false;
    struct worker_counts counts =
        miner_book_count_workers(view->books->miner_book, &miner->payout, view_now(view));
    return counts.of[WORKER_MINING] + counts.of[WORKER_LOW] > 0 || counts.of[WORKER_SILENT] == 0;
}

static bool is_known(const struct view *view, const struct script *payout)
{
    struct miner_view miner;
    return miner_book_find(view->books->miner_book, payout, view_now(view), &miner);
}

// What its workers at this node do; DOING_IDLE if they do nothing.
static enum view_doing doing_here(const struct view *view, const struct miner_view *miner)
{
    const struct mint *mint = view->mining->work.mint;
    if (view_gets_fee_jobs(view, miner))
        return DOING_POOL;
    if (!has_workers(view, miner))
        return DOING_IDLE;
    struct view_parts parts = view_parts(view, &miner->payout, RATE_1H);
    if (parts.pool <= 0 && parts.solo <= 0)
        return DOING_FALL_BACK;
    if (parts.is_relayed)
        return parts.pool > 0 ? DOING_POOL : DOING_SOLO;
    if (mint == nullptr || view->mining->work.plan.jobs == WORK_JOBS_NONE)
        return DOING_IDLE;
    return parts.pool <= 0 ? DOING_SOLO : mint->is_alone ? DOING_ALONE : DOING_POOL;
}

struct view_occupation view_occupation(const struct view *view, const struct miner_view *miner)
{
    const struct mint *mint = view->mining->work.mint;
    // Hashes that go to a fall-back pool now may have been this pool's a moment ago.
    struct view_credited credited =
        view_credited(view, miner, 1 - view_parts(view, &miner->payout, RATE_1H).solo);
    enum view_doing doing = doing_here(view, miner);
    if (credited.is_elsewhere)
        doing = doing == DOING_IDLE ? DOING_ELSEWHERE : DOING_POOL;
    else if (doing == DOING_IDLE && !is_known(view, &miner->payout))
        doing = DOING_ABSENT;
    // Until shared payouts start, a block pays only its finder. Shares from other nodes then give
    // no basis for a forecast.
    bool is_shared = mint == nullptr || !mint->is_solo;
    return (struct view_occupation){doing, credited,
                                    doing == DOING_POOL || doing == DOING_ALONE ||
                                        (doing == DOING_ELSEWHERE && is_shared)};
}

// The part of the address in the window that ends with this link.
static double window_part(const struct view *view, const struct script *script,
                          struct hash256 epoch, struct script_weights *weights)
{
    struct window_view window = {.epoch = epoch};
    sharechain_window(view->core->sharechain, &epoch, &window);
    sharechain_script_weights(view->core->sharechain, script, &epoch, weights);
    return fmax(u256_to_double(&weights->window) / u256_to_double(&window.sum), 0);
}

struct hash256 view_next_epoch(const struct view *view)
{
    const struct mint *mint = view->mining->work.mint;
    return mint == nullptr || mint->is_solo ? sharechain_tip(view->core->sharechain).id
                                            : view_epoch(view);
}

double view_credit_part(const struct view *view, const struct script *payout)
{
    struct script_weights weights;
    return window_part(view, payout, view_next_epoch(view), &weights);
}

// The chance that the pool's next block is found by this address, which mines for the pool.
static double finding_chance(const struct view *view, const struct miner_view *miner)
{
    struct window_view window = {.epoch = view_next_epoch(view)};
    const struct hash256 epoch = window.epoch;
    sharechain_window(view->core->sharechain, &epoch, &window);
    if (!u256_is_zero(&window.sum))
        return view_credit_part(view, &miner->payout);
    double own =
        miner->figures.hashrates[RATE_10M] * view_parts(view, &miner->payout, RATE_10M).pool;
    return own > 0 ? own / fmax(own, view_forecast_hashrate(view, COIN_OWN)) : 0;
}

static void read_output(const struct mint *mint, const struct script *payout,
                        struct view_outlook *outlook)
{
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    size_t count = mint_outputs(mint, COIN_OWN, nullptr, outputs), index = 0;
    while (index < count && !script_equal(&outputs[index].script, payout))
        index++;
    outlook->drawn_sats = index < count ? outputs[index].amount : 0;
    outlook->is_exact = index < count && index < payout_plan_exact(mint->plan);
    outlook->is_decided = outlook->part > 0;
}

static const char *explain_without_credit(const struct view *view, enum view_doing doing,
                                          const struct script_weights *weights)
{
    if (weights->loose_count > 0 || !u256_is_zero(&weights->credited_after))
        return view_blocks_per_level(view) > 1 ? NOT_COUNTED("sixty") : NOT_COUNTED("six");
    if (doing == DOING_FALL_BACK)
        return "All work of this address goes to a fall-back pool, which pays for it.";
    if (doing == DOING_SOLO)
        return "All miners of this address mine solo: only a block that they find pays it, and "
               "pays it alone.";
    return doing == DOING_POOL
               ? "This address has no recent recorded share, so the pool's blocks do not pay it. A "
                 "small miner can need hours or days to find one."
               : "This address has no recent recorded share, so the pool's blocks do not pay it.";
}

static const char *explain(const struct view *view, enum view_doing doing,
                           const struct view_outlook *outlook)
{
    const struct mint *mint = view->mining->work.mint;
    if (mint == nullptr)
        return "No work yet: the node waits for a block template, or is still syncing.";
    if (view_choice_is_elsewhere(view, COIN_OWN))
        return "Miners here do not work for this pool now. Blocks that other nodes find still pay "
               "for recorded work.";
    if (mint->is_alone)
        return "Miners mine solo for now: a block found here pays only the miner that finds it.";
    if (mint->is_solo)
        return mint->is_detached
                   ? "The pool records no work at the moment: a block pays only the miner that "
                     "finds it."
                   : "Shared payouts have not started: a block pays only the miner that finds it.";
    if (outlook->part <= 0)
        return explain_without_credit(view, doing, &outlook->weights);
    if (outlook->is_exact)
        return "Every block of the pool pays exactly this part.";
    return outlook->drawn_sats > 0 ? BY_LOT("pays") : BY_LOT("does not pay");
}

struct view_outlook view_outlook(const struct view *view, const struct script *payout)
{
    const struct mint *mint = view->mining->work.mint;
    struct miner_view miner = {.payout = *payout};
    (void)miner_book_find(view->books->miner_book, payout, view_now(view), &miner);
    enum view_doing doing = view_occupation(view, &miner).doing, here = doing_here(view, &miner);
    struct view_outlook outlook = {.state = doing_texts[doing],
                                   .credit_part = view_credit_part(view, payout)};
    outlook.part = window_part(view, payout, view_epoch(view), &outlook.weights);
    if (mint != nullptr) {
        double part = outlook.part;
        bool has_jobs = view->mining->work.plan.jobs != WORK_JOBS_NONE;
        outlook.can_find = here != DOING_IDLE && here != DOING_FALL_BACK && has_jobs;
        if (mint->is_alone && !outlook.can_find)
            part = 0;
        else if (!mint->is_solo && has_jobs)
            read_output(mint, payout, &outlook);
        else if (mint->is_solo && !mint->is_alone)
            part =
                doing == DOING_POOL || doing == DOING_ELSEWHERE ? finding_chance(view, &miner) : 0;
        outlook.expected_sats = (uint64_t)(part * (double)mint->coinbase_value);
        outlook.own_sats =
            mint->is_solo || here == DOING_SOLO ? mint->coinbase_value : outlook.drawn_sats;
    }
    outlook.explanation = explain(view, doing, &outlook);
    return outlook;
}
