// The problems of an owner whose miner is turned away: its login is wrong, or its shares are.
#include "node/view/miners/misfit.h"
#include "node/view/miners/own_miners.h"
#include "node/view/problems/search.h"
#include "node/view/miners/stratum.h"

struct newest_refusal {
    struct mono_time now;
    struct error reason;
};

static void see_refusal(void *context, const struct stratum_refused_device *device)
{
    struct newest_refusal *newest = context;
    if (device->is_nearby && device->coinbase_size == 0 && !error_is_set(&newest->reason) &&
        newest->now.ms - device->refused_at.ms < VIEW_REFUSAL_LASTS_MS)
        error_set(&newest->reason, "%s", device->reason);
}

// A node that admits no miners sees none of their faults, and they return one by one.
static enum finding absent_after(const struct problem_search *search, int64_t ms, bool is_unknown)
{
    return problem_absent_unless(is_unknown || view_stratum_totals(search->view).admitting_ms < ms);
}

// `nearby` is the name of a nearby worker, or nullptr. A remote name can be the text of a stranger.
static enum finding add_miners(struct problem_search *search, size_t count, const char *nearby,
                               size_t affected)
{
    if (nearby == nullptr)
        write_text(&search->text, " It connects from the internet, and may not be yours.");
    else if (nearby[0] != '\0')
        write_format(&search->text, " Its worker name is \"%s\".", nearby);
    if (count > 1)
        write_text(&search->text, " Other miners are affected, too.");
    return problem_add(search, (struct view_problem){.is_error = true,
                                                     .may_be_stranger = nearby == nullptr,
                                                     .affected = affected});
}

static enum finding find_refused_logins(struct problem_search *search)
{
    struct stratum_turned_away miners = view_turned_away(search->view);
    bool is_remote = miners.nearby.refused == 0;
    struct newest_refusal newest = {.now = view_now(search->view).mono};
    view_each_refused(search->view, see_refusal, &newest);
    if (miners.all.refused == 0)
        return absent_after(search, VIEW_REFUSAL_LASTS_MS,
                            miners.has_refused_again || error_is_set(&newest.reason));
    write_text(&search->text, "The node refuses the login of a miner.");
    if (!is_remote && error_is_set(&newest.reason)) // it can quote the text of a stranger
        write_format(&search->text, " Reason: %s", newest.reason.text);
    write_text(&search->advice, "Correct the pool settings of that miner. The Workers page "
                                "(\"shoal workers\") lists the refused ones.");
    return add_miners(search, 1, is_remote ? nullptr : "", 0);
}

PROBLEM_ROW(login_refused, "A miner cannot log in", "No login has been refused lately", SUBJECT_OWN,
            .find = find_refused_logins, .cost = COST_DIRECT, .action = SHOW_WORKERS);

// Between two bans, a faulty miner may stay at its backup pool for a while.
static enum finding find_ban(struct problem_search *search)
{
    struct stratum_turned_away miners = view_turned_away(search->view);
    if (miners.all.banned == 0)
        return absent_after(search, STRATUM_BANNED_MS, miners.all.recent_bans > 0);
    bool is_nearby = miners.nearby.banned > 0;
    const struct stratum_rebuffs *named = is_nearby ? &miners.nearby : &miners.all;
    write_format(&search->text, "A miner is banned. %s", named->ban_text);
    write_format(&search->advice, "%s A ban lasts ten minutes.", named->ban_advice);
    return add_miners(search, miners.all.banned, is_nearby ? miners.nearby.banned_worker : nullptr,
                      1 + miners.nearby.recent_bans); // all strangers count as one
}

PROBLEM_ROW(miner_banned, "A miner is banned", "No miner has been banned lately", SUBJECT_OWN,
            .find = find_ban, .cost = COST_DIRECT, .action = SHOW_WORKERS);

static enum finding find_invalid_shares(struct problem_search *search)
{
    struct stratum_turned_away miners = view_turned_away(search->view);
    if (miners.all.invalid == 0)
        return absent_after(search, VIEW_REFUSAL_LASTS_MS,
                            miners.has_invalid_again || miners.all.recent_bans > 0);
    write_text(&search->text, "A miner sends only invalid shares, and earns nothing.");
    write_text(&search->advice, miners.all.invalid_advice);
    return add_miners(search, miners.all.invalid, miners.nearby.invalid_worker, 0);
}

PROBLEM_ROW(invalid_shares, "A miner sends only invalid shares",
            "No miner has sent only invalid shares lately", SUBJECT_OWN,
            .find = find_invalid_shares, .cost = COST_DIRECT, .action = SHOW_WORKERS);
