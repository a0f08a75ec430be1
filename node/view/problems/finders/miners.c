// The problems of a node that has reached a limit on its miners, or has one that lacks an address.
#include "node/mining/upstream/feeds.h"
#include "node/view/miners/misfit.h"
#include "node/view/miners/own_miners.h"
#include "node/view/problems/search.h"
#include "node/view/miners/stratum.h"

static enum finding find_full_logins(struct problem_search *search, bool is_unknown)
{
    if (!upstreams_is_full(feeds_upstreams(search->mining->miners.feeds)))
        return problem_absent_unless(is_unknown);
    write_text(&search->text,
               "The node refuses miners. It has reached its limit of logins at fall-back pools.");
    write_text(&search->advice, "Give the miners a backup pool, or connect some to a second node.");
    return problem_add(search,
                       (struct view_problem){
                           .is_error = true,
                           .may_be_stranger = view_turned_away(search->view).nearby.unserved == 0});
}

// At the connection limit, guests are disconnected first, so the owner's own miners have filled the
// limit.
static enum finding find_refused(struct problem_search *search)
{
    const struct config *config = search->view->config;
    struct stratum_totals totals = view_stratum_totals(search->view);
    bool is_of_address = totals.refusing == STRATUM_REFUSED_ADDRESS;
    bool starves_logins = upstreams_lack_files(feeds_upstreams(search->mining->miners.feeds));
    if (totals.refusing == STRATUM_CONNECTED && !starves_logins)
        return find_full_logins(search,
                                totals.admitting_ms < VIEW_REFUSAL_LASTS_MS && !totals.has_refused);
    // Logins starve during another problem, whose notification would leave out this advice.
    const struct view_problem problem = {.is_error = true,
                                         .is_urgent = starves_logins,
                                         .may_be_stranger =
                                             !totals.is_refusing_nearby &&
                                             !(starves_logins && view_has_miners(search->view))};
    if (totals.refusing == STRATUM_REFUSED_FILES || starves_logins) {
        write_text(&search->text, starves_logins
                                      ? "The node cannot connect some miners to a fall-back pool."
                                      : "The node refuses miners.");
        write_text(&search->text, " It has reached its limit of open files.");
        write_text(&search->advice,
                   "Raise that limit (ulimit -n, LimitNOFILE=), and restart the node.");
        return problem_add(search, problem);
    }
    write_format(
        &search->text, "The node refuses miners. It has reached its limit of %u connections%s.",
        is_of_address ? config->stratum_connections_per_address : config->stratum_connections,
        is_of_address ? " from one IP address" : "");
    write_format(&search->advice,
                 "Raise %s in the configuration file and reload it, or connect some miners to a "
                 "second node.",
                 stratum_refusal_limit(totals.refusing));
    return problem_add(search, problem);
}

PROBLEM_ROW(miners_refused, "A limit keeps miners out", "The node has room for your miners again",
            SUBJECT_OWN, .find = find_refused, .cost = COST_DIRECT,
            .action = READ("#/manual/large-sites"), .health = HEALTH_LISTS);

static enum finding find_full_book(struct problem_search *search)
{
    if (!miner_book_is_full(search->view->books->miner_book, view_now(search->view)))
        return problem_absent_unless(view_stratum_totals(search->view).admitting_ms <
                                     VIEW_REFUSAL_LASTS_MS);
    write_text(&search->text, "More workers mine here than the node can list.");
    write_text(&search->advice, "All are paid, but some are missing in the lists and "
                                "notifications. Connect a part of them to a second node.");
    return problem_add(search, (struct view_problem){});
}

PROBLEM_ROW(workers, "Too many workers to list", "The node can list all workers again", SUBJECT_OWN,
            .find = find_full_book, .action = SHOW_WORKERS, .health = HEALTH_LISTS);

// A miner that is away may return with the same login.
static enum finding find_no_aux_address(struct problem_search *search)
{
    const struct aux_chain *aux = search->view->pool->aux_chain;
    struct stratum_aux_miners miners =
        stratum_aux_miners(search->mining->miners.stratum, view_now(search->view));
    if (miners.omitting == 0)
        return problem_absent_unless(aux != nullptr &&
                                     view_stratum_totals(search->view).admitting_ms <
                                         VIEW_REFUSAL_LASTS_MS);
    const char *title = problem_coin_title(search, COIN_AUX);
    if (miners.omitting == 1)
        write_format(&search->text, "A miner earns no %s, because it has no address for it.",
                     title);
    else
        write_format(&search->text, "%u miners earn no %s, because they have no address for it.",
                     miners.omitting, title);
    write_format(&search->advice,
                 "Add %s=ADDRESS to the password of each, or %s=none to give these coins up. The "
                 "log names the miners.",
                 aux->password_key, aux->password_key);
    return problem_add(
        search,
        (struct view_problem){.is_error = true, .may_be_stranger = miners.omitting_nearby == 0});
}

PROBLEM_ROW(no_aux_address, "A miner earns only one coin", "No miner lacks its second address",
            SUBJECT_OWN, .find = find_no_aux_address, .cost = COST_DIRECT, .action = SHOW_WORKERS);
