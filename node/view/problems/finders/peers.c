// The problems of the node's connection to its pool.
#include "node/view/node/network.h"
#include "node/view/problems/search.h"
#include "node/view/node/proxy.h"
#include "node/view/work/choice.h"
#include "node/view/work/daemons.h"

static enum finding find_twin(struct problem_search *search)
{
    struct swarm_problem twin = swarm_twin_problem(search->mining->swarm);
    if (twin.text == nullptr)
        return problem_absent_unless(twin.is_unknown);
    return problem_add_worded(
        search, (struct view_problem){.is_error = true, .text = twin.text, .advice = twin.advice});
}

PROBLEM_ROW(identity, "A copy of this node is running",
            "This node has its identity to itself again", SUBJECT_PEERS, .find = find_twin,
            .action = OPEN_BACKUP, .health = HEALTH_LISTS);

// Tells where the miners work if the node stays synced without peers. Other problems tell that in
// the remaining cases.
static void tell_work_apart(struct problem_search *search)
{
    const struct work_plan *plan = &search->mining->work.plan;
    if (plan->solo_reason == REASON_IN_DOUBT && plan->jobs == WORK_JOBS_SOLO)
        write_format(&search->advice, " " VIEW_SOLO_TEXT " That ends when %s.",
                     view_choice_solo_end(search->view));
    else if (plan->jobs == WORK_JOBS_POOL)
        write_text(&search->advice,
                   " Mining continues, and a block pays the whole pool. If the other nodes are "
                   "off, you lose nothing. If they mine on, your work may earn no credit unless "
                   "you connect within an hour (15 minutes on Litecoin).");
}

static enum finding find_network(struct problem_search *search)
{
    struct swarm *swarm = search->mining->swarm;
    char progress[VIEW_PROGRESS_SIZE] = "";
    struct swarm_problem network = swarm_problem(swarm);
    struct network_stats stats;
    // A twin loses its peers repeatedly, and each loss would cause a notification.
    if (problem_find(search, PROBLEM_PROXY, COIN_OWN) == FINDING_PRESENT ||
        problem_find(search, PROBLEM_TWIN, COIN_OWN) == FINDING_PRESENT)
        return FINDING_UNKNOWN;
    if (network.text == nullptr || network.cause == SWARM_CAUSE_APART)
        return problem_absent_unless(network.is_unknown || network.text != nullptr);
    struct swarm_view parts = swarm_view(swarm);
    if (parts.network != nullptr) {
        stats = network_stats(parts.network);
        view_sync_progress(&stats.sync, progress);
    }
    const char *seeds = search->is_private ? network.seeds : nullptr;
    if (network.cause == SWARM_CAUSE_NO_DHT)
        write_text(&search->text, "The search for other nodes does not work");
    else
        problem_begin_sentence(&search->text, network.text);
    if (seeds != nullptr)
        write_format(&search->text, ": %s", seeds);
    write_format(&search->advice, "%s%s", progress, swarm_first_advice(&network));
    // A borrower cannot mine alone.
    if (network.may_start_alone && view_expects_daemon(search->view, COIN_OWN))
        write_format(&search->advice, "%s ", swarm_last_resort(&network) + 1);
    write_format(&search->advice, "%s%s", network.advice, search->clock.hint);
    // Tor accepts connections also while it has no network.
    const char *unreached = view_proxy(search->view).unreached;
    if (unreached != nullptr && parts.network != nullptr && stats.outbound == 0)
        write_format(&search->advice,
                     " The proxy answers, but reaches no node (%s): check its log.", unreached);
    if (network.mines_apart)
        tell_work_apart(search);
    return problem_add(search,
                       (struct view_problem){.is_pause_cause = !swarm_is_synced(swarm),
                                             .is_about_seeds = network.cause == SWARM_CAUSE_SEEDS});
}

PROBLEM_ROW(network, "No other node is connected", "The wait for other nodes is over",
            SUBJECT_PEERS, .find = find_network, .action = READ_ALONE, .health = HEALTH_LISTS);

// A node without a peer or a sync cannot tell whether shares would arrive.
static enum finding find_apart(struct problem_search *search)
{
    const struct swarm *swarm = search->mining->swarm;
    struct swarm_problem apart = swarm_problem(swarm);
    if (apart.cause != SWARM_CAUSE_APART)
        return problem_absent_unless(!swarm_may_mint(swarm));
    problem_begin_sentence(&search->text, apart.text);
    write_format(&search->advice, "%s%s", apart.advice, search->clock.hint);
    return problem_add(search, (struct view_problem){});
}

PROBLEM_ROW(
    apart, "No peer has your share-chain", "A peer has your share-chain again", SUBJECT_PEERS,
    .find = find_apart,
    .action = READ("#/manual/messages?at=peers-connect-but-none-has-the-share-chain-of-this-node"));

static enum finding find_long_doubt(struct problem_search *search)
{
    const struct line_doubt *doubt = &search->mining->doubt;
    if (!line_doubt_is_long(doubt, view_now(search->view).mono)) // a restart forgets a doubt
        return problem_absent_unless(doubt->state == LINE_UNARMED &&
                                     !swarm_is_first_node(search->mining->swarm));
    if (search->mining->work.plan.solo_reason != REASON_IN_DOUBT)
        return FINDING_UNKNOWN;
    write_text(&search->text,
               "For hours, this node has had no peer on the internet and no new "
               "block. It makes no jobs for the pool, and a solo block may be lost.");
    write_text(&search->advice, "Check the internet connection of this machine and its full node.");
    return problem_add(search, (struct view_problem){});
}

PROBLEM_ROW(cut_off, "No peer on the internet for hours", "The wait for other nodes is over",
            SUBJECT_PEERS, .find = find_long_doubt,
            .action = READ("#/manual/choice-of-work?at=a-lost-internet-connection"));

static enum finding find_rule_change(struct problem_search *search)
{
    struct swarm_problem rules = swarm_rules_problem(search->mining->swarm);
    if (rules.text == nullptr)
        return problem_absent_unless(rules.is_unknown);
    // Each warning is notified, so that an open one for another block hides none.
    return problem_add_worded(search, (struct view_problem){.text = rules.text,
                                                            .advice = rules.advice,
                                                            .happened_at = rules.since});
}

PROBLEM_ROW(rule_change, "Update this node", "This node has the same rules as its peers",
            SUBJECT_OWN, .find = find_rule_change,
            .action = READ("#/manual/joining?at=changes-of-rules"), .health = HEALTH_LISTS);
