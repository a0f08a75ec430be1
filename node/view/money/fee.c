#include "node/view/money/fee.h"
#include "node/io/start_check.h"
#include "node/view/state.h"

double view_fee_part(const struct view *view, const struct script *payout, enum rate_span span)
{
    if (view->config->stratum_fee == 0)
        return 0;
    return miner_book_parts(view->books->miner_book, payout, span, view_now(view)).fee;
}

bool view_is_fee_address(const struct view *view, const struct miner_view *miner)
{
    struct payee fee;
    struct error ignored;
    return view->config->stratum_fee > 0 && !miner->is_guest &&
           start_check_read_fee(view->config, view->pool, &fee, &ignored) &&
           script_equal(&fee.payout, &miner->payout);
}

struct fee_sum {
    const struct view *view;
    enum rate_span span;
    double hashrate;
};

static void add_customer(void *context, const struct miner_view *miner)
{
    struct fee_sum *sum = context;
    if (miner->connections > 0)
        sum->hashrate += miner->figures.hashrates[sum->span] *
                         view_fee_part(sum->view, &miner->payout, sum->span);
}

double view_fee_hashrate(const struct view *view, const struct miner_view *miner,
                         enum rate_span span)
{
    struct fee_sum sum = {.view = view, .span = span};
    if (view_is_fee_address(view, miner))
        miner_book_each(view->books->miner_book, view_now(view), add_customer, &sum);
    return sum.hashrate;
}
