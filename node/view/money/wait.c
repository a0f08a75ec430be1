#include "node/view/money/wait.h"
#include <math.h>
#include "node/view/money/earnings.h"
#include "node/view/state.h"

static double wait_of(const struct view_odds *odds)
{
    return fmin(odds->payment.wait_s, odds->aux_payment.wait_s);
}

static double wait_of_owner(const struct view *view)
{
    const struct view_income income = view_income(view);
    if (!income.newcomer.has_estimates)
        return 0;
    return fmin(income.has_own ? wait_of(&income.own) : INFINITY,
                income.has_solo ? wait_of(&income.solo) : INFINITY);
}

static double wait_of_address(const struct view *view, const struct script *payout)
{
    struct miner_view miner;
    if (!miner_book_find(view->books->miner_book, payout, view_now(view), &miner))
        return 0;
    const struct view_earnings earnings = view_earnings(view, &miner, 0);
    if (!earnings.odds.has_estimates)
        return 0;
    return fmin(wait_of(&earnings.odds),
                earnings.has_solo ? fmin(earnings.solo.block_s, earnings.solo.aux_block_s)
                                  : INFINITY);
}

double view_expected_wait(const struct view *view, const struct script *payout)
{
    double wait_s = payout == nullptr ? wait_of_owner(view) : wait_of_address(view, payout);
    return isfinite(wait_s) ? wait_s : 0;
}
