#include "node/view/money/credit.h"
#include <math.h>
#include "node/view/state.h"

static struct wall_time estimate_end(const struct view *view, const struct credit_watch *watch)
{
    int64_t levels = levels_above(watch->rest_until, sharechain_coin_level(watch->chain));
    return (struct wall_time){view_now(view).wall.ms + 1000 * levels * view->pool->chain->spacing};
}

struct view_credit view_credit(const struct view *view)
{
    const struct credit_watch *watch = &view->mining->credit.watch;
    const struct credit_strike *strike = &watch->sets[CREDIT_OWNER].strike;
    const struct credit_figures own = credit_watch_figures(watch, CREDIT_OWNER);
    bool is_resting = credit_watch_is_resting(watch);
    return (struct view_credit){
        .is_watched = credit_watch_applies(watch),
        .credited_part = 1 - own.lost_part,
        .guests_credited_part = 1 - credit_watch_figures(watch, CREDIT_GUESTS).lost_part,
        .samples = own.samples,
        .lost_samples = own.lost_samples,
        .strikes = watch->count,
        .strike_lost_part = is_resting || strike->is_recent ? strike->lost_part : NAN,
        .is_resting = is_resting,
        .rest_until = is_resting ? estimate_end(view, watch) : (struct wall_time){},
        .can_rejoin =
            watch->count > 0 || strike->is_recent || watch->sets[CREDIT_GUESTS].strike.is_recent};
}
