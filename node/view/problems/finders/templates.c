// The finders for templates that arrive, but give blocks of little worth (view/problems/search.h).
#include "node/base/text/units.h"
#include "node/view/work/choice.h"
#include "node/view/work/daemons.h"
#include "node/view/problems/search.h"

// Returns true if the old tips put found blocks at risk. That applies only to fast blocks, because
// slow blocks may be dated two hours ahead. A template whose time is well behind this machine's
// clock shows that only this clock is wrong, and jobs then have a right time. A template whose time
// is derived from its parent cannot show that.
static bool are_blocks_at_risk(const struct view *view, const struct block_template *newest)
{
    const struct header_node *best = header_chain_best(sharechain_headers(view->core->sharechain));
    bool is_dated_by_parent = newest->is_provisional || block_template_is_empty_block(newest);
    return pace_is_fast(best->pace, newest->height) &&
           (is_dated_by_parent || wall_seconds(view_now(view).wall) - newest->time < TIP_OLD_S / 2);
}

static enum finding find_old_tips(struct problem_search *search)
{
    const struct node_work *work = &search->mining->work;
    const struct tip_ages *ages = &search->mining->tip_ages;
    char age[UNITS_TEXT_SIZE];
    if (ages->state != TIPS_OLD || work->block_template == nullptr ||
        work->facts.wrong_clock != nullptr)
        return problem_absent_unless(ages->state != TIPS_CURRENT);
    bool is_borrowed = block_template_is_borrowed(work->block_template);
    bool is_at_risk = are_blocks_at_risk(search->view, work->block_template) &&
                      !view_choice_is_in_reserve(search->view, COIN_OWN);
    // After a restart, the last block may have arrived while the node was off.
    units_duration(ages->is_measured ? tip_ages_last_s(ages, view_now(search->view)) : TIP_OLD_S,
                   age);
    write_format(&search->text,
                 "New blocks are %s %s old when they arrive. This machine's clock is ahead, or "
                 "%s gets them late.",
                 ages->is_measured ? "about" : "over", age,
                 is_borrowed ? "a peer's full node" : "your full node");
    if (is_at_risk)
        write_text(&search->text, " A block that your miners find would probably be lost.");
    write_text(&search->text, " The node makes no jobs for the pool meanwhile.");
    write_format(&search->advice,
                 "Set the clock, best by NTP: \"sudo timedatectl set-ntp true\". If the clock is "
                 "right, %s.",
                 is_borrowed ? "use another lender or your own full node"
                             : "check the full node's peers, network connection and disk");
    return problem_add(
        search, (struct view_problem){.is_error = is_at_risk && work->plan.jobs != WORK_JOBS_NONE});
}

PROBLEM_ROW(old_tips, "New blocks look old", "New blocks have a current time again", SUBJECT_OWN,
            .find = find_old_tips, .cost = COST_DIRECT, .action = READ_CLOCK);

// The daemon's `blocksonly` setting shortens the first sync, and does no harm until the daemon
// makes templates.
static enum finding find_blocks_only(struct problem_search *search)
{
    struct view_daemons seen;
    view_daemons(search->view, search->coin, &seen);
    bool may_be =
        seen.backend.daemons_count == 0 && view_expects_daemon(search->view, search->coin);
    for (size_t i = 0; i < seen.backend.daemons_count; i++) {
        const struct daemon_view *daemon = &seen.backend.daemons[i];
        may_be |= daemon->relay != RELAY_ALL;
        if (daemon->state != DAEMON_READY || daemon->relay != RELAY_BLOCKS_ONLY)
            continue;
        write_format(&search->text,
                     "%s accepts no transactions from its peers, so its blocks earn no fees.",
                     problem_daemon_product(search, search->coin));
        write_format(
            &search->advice,
            "Remove blocksonly from the configuration of the full node at %s, and restart it.",
            daemon->url);
        return problem_add(search, (struct view_problem){});
    }
    return problem_absent_unless(may_be);
}

PROBLEM_ROW(blocks_only, "Your blocks earn no fees", "The full node receives transactions again",
            SUBJECT_OWN, .find = find_blocks_only, .aux_code = "aux_blocks_only",
            .action = READ("#/manual/full-nodes?at=settings-of-the-full-node"));
