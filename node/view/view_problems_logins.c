// The problems of an owner whose miner cannot begin: its login is wrong, or all its shares are.
#include "node/view/view_misfit.h"
#include "node/view/view_own_miners.h"
#include "node/view/view_problems_search.h"
#include "node/view/view_state.h"
#include "node/view/view_stratum.h"

struct newest_refusal {
    struct wall_time now;
    struct error reason;
};

static void see_refusal(void *context, const struct stratum_refused_device *device)
{
    struct newest_refusal *newest = context;
    if (device->is_nearby && device->coinbase_size == 0 && !error_is_set(&newest->reason) &&
        newest->now.ms - device->time.ms < VIEW_REFUSAL_LASTS_MS)
        error_set(&newest->reason, "%s", device->reason);
}

static enum finding find_refused_logins(struct problem_search *search)
{
    struct stratum_turned_away miners = view_turned_away(search->view);
    bool is_remote = miners.nearby.refused == 0;
    struct newest_refusal newest = {.now = view_now(search->view).wall};
    view_each_refused(search->view, see_refusal, &newest);
    if (miners.all.refused == 0)
        return problem_absent_unless(problem_is_early(search, VIEW_REFUSAL_LASTS_MS) ||
                                     error_is_set(&newest.reason));
    write_text(&search->text, "The node refuses the login of a miner.");
    if (is_remote) // its reason can quote the text of a stranger
        write_text(&search->text, " It connects from the internet, and may not be yours.");
    else if (error_is_set(&newest.reason))
        write_format(&search->text, " Reason: %s", newest.reason.text);
    write_text(&search->advice, "Correct the pool settings of that miner. The Workers page "
                                "(\"shoal workers\") lists the refused ones.");
    return problem_add(search,
                       (struct view_problem){.is_error = true, .may_be_stranger = is_remote});
}

PROBLEM_ROW(login_refused, "A miner cannot log in", "No login has been refused lately", SUBJECT_OWN,
            .find = find_refused_logins, .cost = COST_DIRECT, .action = SHOW_WORKERS,
            .is_alert_only = true);

static enum finding find_invalid_shares(struct problem_search *search)
{
    struct stratum_turned_away miners = view_turned_away(search->view);
    if (miners.all.invalid == 0)
        return problem_absent_unless(problem_is_early(search, VIEW_REFUSAL_LASTS_MS));
    write_text(&search->text, "A miner sends only invalid shares, and earns nothing.");
    if (miners.nearby.invalid == 0) // its name can be the text of a stranger
        write_text(&search->text, " It connects from the internet, and may not be yours.");
    else if (miners.nearby.invalid_worker[0] != '\0')
        write_format(&search->text, " Its worker name is \"%s\".", miners.nearby.invalid_worker);
    if (miners.all.invalid > 1)
        write_text(&search->text, " Other miners are affected, too.");
    write_text(&search->advice, "Check its mining algorithm, firmware and overclocking.");
    return problem_add(
        search,
        (struct view_problem){.is_error = true, .may_be_stranger = miners.nearby.invalid == 0});
}

PROBLEM_ROW(invalid_shares, "A miner sends only invalid shares",
            "No miner has sent only invalid shares lately", SUBJECT_OWN,
            .find = find_invalid_shares, .cost = COST_DIRECT, .action = SHOW_WORKERS,
            .is_alert_only = true);
