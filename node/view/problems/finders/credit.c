// The strikes of the credit watch (node/mining/credit_watch.h). They are warnings: a strike is a
// loss of the past, and a rest costs no income on average.
#include "node/base/text/calendar.h"
#include "node/view/money/credit.h"
#include "node/view/problems/search.h"

#define DAY_S 86400

static void write_loss(struct problem_search *search, const struct credit_strike *strike,
                       const char *whose)
{
    write_format(&search->text, " It has not credited %.0f %% of %s recent shares",
                 100 * strike->lost_part, whose);
    if (strike->is_aux_only && search->view->pool->aux_chain != nullptr)
        write_format(&search->text, " for %s", problem_coin_title(search, COIN_AUX));
    write_text(&search->text, ". A large miner may be leaving them out");
}

static void write_rest(struct problem_search *search)
{
    char day[CALENDAR_TEXT_SIZE];
    calendar_write_day(wall_seconds(view_credit(search->view).rest_until) / DAY_S, CALENDAR_DAY,
                       day);
    write_format(&search->text,
                 " This node rests from the pool until about %s: its miners do not work for it.",
                 day);
    write_text(&search->advice,
               "On average, your miners earn the same outside this pool. To pool with people you "
               "trust, start a club. If you have removed the cause, end the rest under Node "
               "control (\"shoal rejoin\").");
}

static enum finding find_lost_credit(struct problem_search *search)
{
    const struct credit_watch *watch = &search->mining->credit.watch;
    const struct credit_strike *strike = &watch->sets[CREDIT_OWNER].strike;
    if (!strike->is_recent && !credit_watch_is_resting(watch))
        return FINDING_ABSENT;
    write_text(&search->text, "The pool is dropping your work.");
    write_loss(search, strike, "your");
    write_text(&search->text, ", or your node was cut off.");
    if (credit_watch_is_resting(watch))
        write_rest(search);
    else if (watch->may_rest)
        write_text(&search->advice,
                   "Your miners stay, because this also happens when two parts of a young pool "
                   "meet. If such losses go on, they leave the pool for a while by themselves.");
    else
        write_text(&search->advice,
                   "Your miners stay in this pool, even if the loss continues. Check this node's "
                   "peers and clock, and ask the other members.");
    return problem_add(search, (struct view_problem){.happened_at = strike->told_at});
}

PROBLEM_ROW(not_credited, "The pool is dropping your work",
            "The warning about dropped work has ended", SUBJECT_CREDIT, .find = find_lost_credit,
            .action = READ_CREDIT);

static enum finding find_lost_guest_credit(struct problem_search *search)
{
    const struct credit_strike *strike = &search->mining->credit.watch.sets[CREDIT_GUESTS].strike;
    if (!strike->is_recent)
        return FINDING_ABSENT;
    write_text(&search->text, "The pool is dropping the work of guests.");
    write_loss(search, strike, "their");
    write_text(&search->text, ", this node was cut off, or a guest sends its shares late.");
    write_text(&search->advice, "This moves no miner. If you are a guest, check the credit on the "
                                "page of your address, and mine elsewhere if it stays low.");
    return problem_add(search, (struct view_problem){.happened_at = strike->told_at});
}

PROBLEM_ROW(guests_not_credited, "The pool drops guests' work",
            "The warning about the guests' work has ended", SUBJECT_OWN,
            .find = find_lost_guest_credit, .action = READ_CREDIT);
