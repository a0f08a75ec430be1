// The problems that the self-check finds (node/mining/self_check/self_check.h).
#include <string.h>
#include "node/base/private.h"
#include "node/view/work/daemons.h"
#include "node/view/problems/search.h"
#include "node/view/work/upstream.h"

// A restart forgets the result, and one refusal hides another, so only a check that passes decides.
static enum finding await_check(const struct problem_search *search)
{
    enum self_check_state state = search->mining->coins[search->coin].self_check.state;
    return problem_absent_unless(view_expects_daemon(search->view, search->coin) &&
                                 state != SELF_CHECK_VALID && state != SELF_CHECK_UNSUPPORTED);
}

static enum finding find_refused_work(struct problem_search *search)
{
    enum coin coin = search->coin;
    const struct self_check_result *check = &search->mining->coins[coin].self_check;
    char host[VIEW_HOST_SIZE];
    // A refusal stays open while another daemon accepts the blocks, or while the node borrows.
    if (check->state != SELF_CHECK_STOPPED)
        return check->valid_count == 0
                   ? await_check(search)
                   : problem_absent_unless(view_awaits_daemon(search->view, coin));
    write_format(&search->text,
                 "%s refuses the blocks of this node. Own work for this coin has stopped. ",
                 problem_daemon_product(search, coin));
    bool names_upstream = coin == COIN_OWN && view_upstream_host(search->view, host);
    if (coin == COIN_AUX)
        write_text(&search->text, view_aux_loss_effect(search->view));
    else if (names_upstream)
        write_format(&search->text, "Miners work for %s.", host);
    else
        write_text(&search->text, view_pause_effect(search->view));
    write_format(&search->advice,
                 "Reason: %s. Update shoal and the full node; if that does not help, report a bug "
                 "with both logs. The node checks again each minute, and resumes by itself.",
                 view_quote(check->reason).text);
    return problem_add(search,
                       (struct view_problem){.is_error = true, .names_upstream = names_upstream});
}

PROBLEM_ROW(work_refused, "Your full node refuses the work",
            "The full node accepts the blocks of this node again", SUBJECT_SOURCE,
            .find = find_refused_work, .cost = COST_WORK, .aux_code = "aux_work_refused",
            .list = LIST_OF_BLOCKS, .is_failed_daemon = true,
            .action = READ("#/manual/messages?at=refused-blocks"), .health = HEALTH_LISTS);

// If a daemon refuses the node's own test block, which has no user, the work stops. This finder
// reports the exception: another daemon has taken over.
static enum finding find_refusing_daemon(struct problem_search *search)
{
    enum coin coin = search->coin;
    const struct self_check_result *check = &search->mining->coins[coin].self_check;
    if (check->state != SELF_CHECK_REFUSED || check->user[0] != '\0')
        return await_check(search);
    write_format(&search->text, "One %s refused a test block of this node. Its address is %s.",
                 view_daemon_program(search->view, coin, check->daemon).name, check->daemon);
    write_format(
        &search->advice,
        "Reason: %s. Mining continues with another full node. Update this one, or remove it "
        "from the configuration.",
        view_quote(check->reason).text);
    return problem_add(search, (struct view_problem){});
}

PROBLEM_ROW(daemon_refuses, "A test block was refused", "The self-check passes again", SUBJECT_OWN,
            .find = find_refusing_daemon, .action = CHECK_DAEMON, .aux_code = "aux_daemon_refuses",
            .aux_action = CHECK_AUX_DAEMON, .list = LIST_OF_BLOCKS, .health = HEALTH_LISTS);

// The user name is ADDRESS.WORKER, or an address alone.
static const char *worker_or_address(const char *user)
{
    const char *point = strchr(user, '.');
    return point == nullptr || point[1] == '\0' ? user : point + 1;
}

// This is only a warning, because a stranger's miner must not make `status --check` fail.
static enum finding find_refused_share(struct problem_search *search)
{
    enum coin coin = search->coin;
    const struct self_check_result *check = &search->mining->coins[coin].self_check;
    // The node's own test block says nothing about a miner.
    if (check->user[0] == '\0' && problem_is_early(search, SELF_CHECK_REFUSAL_MS))
        return FINDING_UNKNOWN;
    if (check->state != SELF_CHECK_REFUSED || check->user[0] == '\0')
        return await_check(search);
    struct view_quote worker = view_quote(worker_or_address(check->user));
    private_unmark(worker.text); // the Workers page shows it to visitors, too
    write_format(&search->text, "%s refused the test block of a miner. The worker is \"%s\".",
                 problem_daemon_product(search, coin), worker.text);
    write_format(&search->advice,
                 "Reason: %s. The node's own test block was not refused, so the miner is the "
                 "likely cause, and a block that it finds would be lost. Check its firmware and "
                 "any proxy before it. Mining continues.",
                 view_quote(check->reason).text);
    return problem_add(search, (struct view_problem){});
}

PROBLEM_ROW(share_refused, "A miner makes invalid blocks", "The self-check passes again",
            SUBJECT_OWN, .find = find_refused_share, .action = SHOW_WORKERS,
            .aux_code = "aux_share_refused", .list = LIST_OF_BLOCKS, .health = HEALTH_LISTS);
