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

static struct newest_refusal find_newest(const struct view *view)
{
    struct newest_refusal newest = {.now = view_now(view).wall};
    view_each_refused(view, see_refusal, &newest);
    return newest;
}

void problem_find_refused_logins(struct problem_search *search)
{
    struct stratum_turned_away miners = view_turned_away(search->view);
    bool is_remote = miners.nearby.refused == 0;
    if (miners.all.refused == 0)
        return;
    struct newest_refusal newest = find_newest(search->view);
    write_text(&search->text, "The node refuses the login of a miner.");
    if (is_remote) // its reason can quote the text of a stranger
        write_text(&search->text, " It connects from the internet, and may not be yours.");
    else if (error_is_set(&newest.reason))
        write_format(&search->text, " Reason: %s", newest.reason.text);
    write_text(&search->advice, "Correct the pool settings of that miner. The Workers page "
                                "(\"shoal workers\") lists the refused ones.");
    problem_add(search, (struct view_problem){.kind = PROBLEM_LOGIN_REFUSED,
                                              .is_error = true,
                                              .may_be_stranger = is_remote});
}

void problem_find_invalid_shares(struct problem_search *search)
{
    struct stratum_turned_away miners = view_turned_away(search->view);
    if (miners.all.invalid == 0)
        return;
    write_text(&search->text, "A miner sends only invalid shares, and earns nothing.");
    if (miners.nearby.invalid == 0) // its name can be the text of a stranger
        write_text(&search->text, " It connects from the internet, and may not be yours.");
    else if (miners.nearby.invalid_worker[0] != '\0')
        write_format(&search->text, " Its worker name is \"%s\".", miners.nearby.invalid_worker);
    if (miners.all.invalid > 1)
        write_text(&search->text, " Other miners are affected, too.");
    write_text(&search->advice, "Check its mining algorithm, firmware and overclocking.");
    problem_add(search, (struct view_problem){.kind = PROBLEM_INVALID_SHARES,
                                              .is_error = true,
                                              .may_be_stranger = miners.nearby.invalid == 0});
}

bool problem_is_refusal_undecided(const struct view *view, enum problem_kind kind)
{
    bool is_early =
        view_now(view).mono.ms - view->core->process_started.mono.ms < VIEW_REFUSAL_LASTS_MS;
    if (kind == PROBLEM_MINERS_REFUSED) {
        struct stratum_totals totals = view_stratum_totals(view);
        return is_early && totals.refusals[STRATUM_REFUSED_FULL] == 0 &&
               totals.refusals[STRATUM_REFUSED_ADDRESS] == 0;
    }
    if (kind == PROBLEM_INVALID_SHARES)
        return is_early;
    if (kind != PROBLEM_LOGIN_REFUSED)
        return false;
    struct newest_refusal newest = find_newest(view);
    return is_early || error_is_set(&newest.reason);
}
