#include "node/view/money/fee.h"
#include "node/mining/work/jobs.h"
#include "node/view/state.h"

double view_fee_part(const struct view *view, const struct script *payout, enum rate_span span)
{
    if (view->config->stratum_fee == 0)
        return 0;
    return miner_book_parts(view->books->miner_book, payout, span, view_now(view)).fee;
}

bool view_is_fee_address(const struct view *view, const struct miner_view *miner)
{
    const struct script *fee = &view->mining->miners.fee_payout;
    return fee->size > 0 && !miner->is_guest && script_equal(fee, &miner->payout);
}

struct fee_sum {
    const struct view *view;
    enum rate_span span;
    double hashrate;
    bool has_one_coin; // a customer that pays has a connection without an auxiliary address
};

static void add_customer(void *context, const struct miner_view *miner)
{
    struct fee_sum *sum = context;
    if (miner->connections == 0)
        return;
    double hashrate =
        miner->figures.hashrates[sum->span] * view_fee_part(sum->view, &miner->payout, sum->span);
    sum->hashrate += hashrate;
    sum->has_one_coin |= hashrate > 0 && miner->aux_connections < miner->connections;
}

static struct fee_sum sum_customers(const struct view *view, const struct miner_view *miner,
                                    enum rate_span span)
{
    struct fee_sum sum = {.view = view, .span = span};
    if (view_is_fee_address(view, miner))
        miner_book_each(view->books->miner_book, view_now(view), add_customer, &sum);
    return sum;
}

double view_fee_hashrate(const struct view *view, const struct miner_view *miner,
                         enum rate_span span)
{
    return sum_customers(view, miner, span).hashrate;
}

bool view_gets_fee_jobs(const struct view *view, const struct miner_view *miner)
{
    const struct node_work *work = &view->mining->work;
    const struct fee_sum sum = sum_customers(view, miner, RATE_1H);
    return sum.hashrate > 0 && work->mint != nullptr && work->plan.jobs != WORK_JOBS_NONE &&
           jobs_may_take_fee(work->mint, !sum.has_one_coin);
}
