// The problems that the node has measured (node/books/efficiency.h).
#include "node/view/problems/search.h"
#include "node/view/work/daemons.h"
#include "stratum/shares/advice.h"

#define HOUR_MS        3600000
#define STILL_LOST_MIN 0.05   // of the last hour
#define RETURN_MS      600000 // miners are back this long after a start

static const struct {
    const char *fate, *advice;
} causes[WASTE_CAUSES_COUNT] = {
    [WASTE_REJECTED] = {"was rejected by this node",
                        "The Workers page (\"shoal workers\") shows which miners have rejected "
                        "shares."},
    [WASTE_UPSTREAM] = {"was rejected or not answered by a fall-back pool",
                        "The log has the pool's reasons. Check the internet connection, or choose "
                        "another pool."},
    [WASTE_LATE] = {"was done on old blocks",
                    "Check that the full node, or that of your lender, has peers, a fast disk and "
                    "a fast connection. If it has, check the connection to the miners."},
};

static const struct efficiency_tally *efficiency_of(const struct problem_search *search,
                                                    enum coin coin)
{
    return &search->mining->books->efficiency.coins[coin];
}

// The counts age during an outage, too. So while there are miners, only an hour of mining with a
// small loss shows that the cause is gone.
static bool lacks_good_hour(const struct problem_search *search, double part_of_hour)
{
    const struct efficiency_tally *own = efficiency_of(search, COIN_OWN);
    return (view_has_miners(search->view) || problem_is_early(search, RETURN_MS)) &&
           (part_of_hour > EFFICIENCY_LOST_MAX ||
            efficiency_figures(own, own->period_ms).mining_ms < HOUR_MS);
}

static const char *loan_advice(const struct problem_search *search, enum coin coin)
{
    static const char *const of_source[] = {
        [BORROW_FROM_TRUSTED] = "While it lacks a block, miners get the templates of your lender.",
        [BORROW_EMPTY_BLOCKS] = "While it lacks a block, miners mine empty blocks."};
    const struct borrow_status *borrowing = &search->mining->coins[coin].borrowing;
    enum peers_offer peers = search->mining->work.facts.coins[coin].peers;
    if (peers == PEERS_OFFER_LEVEL || peers == PEERS_OFFER_AHEAD)
        return of_source[borrowing->source];
    return search->mining->work.plan.coins[coin].seeks_peers &&
                   borrowing->lack != BORROW_LACKS_TRUST
               ? "No peer lends templates to bridge the delay."
               : "To bridge the delay, borrow templates (set borrow-templates = 1) from a lender "
                 "that you trust (set lender).";
}

static enum finding find_late_daemon(struct problem_search *search)
{
    enum coin coin = search->coin;
    const struct efficiency_tally *efficiency = efficiency_of(search, coin);
    const struct coin_facts *facts = &search->mining->work.facts.coins[coin];
    // A delay counts only when it ends, and only if another node shows it. So a daemon seems to
    // improve when it gets no blocks at all, and when the other nodes stop mining.
    if (!plan_has_late_blocks(facts))
        return problem_absent_unless(
            view_expects_daemon(search->view, coin) &&
            (facts->has_late_blocks || facts->daemon != DAEMON_OFFER_GOOD ||
             !waste_can_compare(&search->mining->waste, coin) ||
             lacks_good_hour(search, efficiency_figures(efficiency, HOUR_MS).daemon_late_part)));
    write_format(&search->text,
                 "%s gets new blocks late. It lacked the newest block for about %.0f %% of the "
                 "last %.0f hours.",
                 problem_daemon_product(search, coin),
                 100 * efficiency_figures(efficiency, efficiency->period_ms).daemon_late_part,
                 (double)efficiency->period_ms / HOUR_MS);
    write_format(&search->advice,
                 "Check its peers, disk and internet connection, or add a second full node. %s",
                 loan_advice(search, coin));
    return problem_add(search, (struct view_problem){});
}

PROBLEM_ROW(daemon_late, "Your full node gets blocks late",
            "The full node is no longer seen to be late", SUBJECT_OWN, .find = find_late_daemon,
            .action = READ_EFFICIENCY, .aux_code = "aux_daemon_late");

static enum waste_cause main_cause(const struct efficiency_figures *figures)
{
    enum waste_cause largest = 0;
    for (enum waste_cause cause = 0; cause < WASTE_CAUSES_COUNT; cause++)
        largest = figures->lost_parts[cause] > figures->lost_parts[largest] ? cause : largest;
    return largest;
}

static enum finding find_waste(struct problem_search *search)
{
    enum coin coin = search->coin;
    const struct efficiency_tally *efficiency = efficiency_of(search, coin);
    const struct node_work *work = &search->mining->work;
    const struct efficiency_figures period = efficiency_figures(efficiency, efficiency->period_ms);
    const struct efficiency_figures hour = efficiency_figures(efficiency, HOUR_MS);
    enum waste_cause cause = main_cause(&period);
    if (!efficiency->is_wasting || period.shares == 0)
        return problem_absent_unless(plan_is_behind(&work->facts, &work->plan, coin) ||
                                     lacks_good_hour(search, 1 - hour.useful_part));
    // A rejected share is lost for both coins, and one alert says so.
    if (coin == COIN_AUX && cause == WASTE_REJECTED && efficiency_of(search, COIN_OWN)->is_wasting)
        return FINDING_UNKNOWN;
    bool goes_on = 1 - hour.useful_part > STILL_LOST_MIN;
    bool is_of_remote = 1 - hour.useful_part - hour.remote_part <= STILL_LOST_MIN;
    write_format(&search->text,
                 "In the last %.0f hours, %.0f %% of the work for %s was wasted. The largest part "
                 "%s.%s",
                 (double)efficiency->period_ms / HOUR_MS, 100 * (1 - period.useful_part),
                 problem_coin_title(search, coin), causes[cause].fate,
                 goes_on ? "" : " Little was wasted in the last hour.");
    write_text(&search->advice, causes[cause].advice);
    if (cause == WASTE_REJECTED)
        write_format(&search->advice, " %s",
                     advice_for_reason(advice_main_reason(search->mining->waste.rejected)));
    // As a loss, this problem leads the message that it shares with PROBLEM_DAEMON_LATE.
    if (cause == WASTE_LATE && plan_has_late_blocks(&work->facts.coins[coin]))
        write_format(&search->advice, " %s", loan_advice(search, coin));
    return problem_add(search,
                       (struct view_problem){.is_error = goes_on, .may_be_stranger = is_of_remote});
}

PROBLEM_ROW(work_wasted, "Much of the work is wasted", "Little waste is measured now", SUBJECT_OWN,
            .find = find_waste, .cost = COST_DIRECT, .action = READ_EFFICIENCY,
            .aux_code = "aux_work_wasted");
