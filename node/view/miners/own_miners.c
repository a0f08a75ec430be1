#include "node/view/miners/own_miners.h"
#include "node/view/state.h"

struct view_own_miners view_own_miners(const struct view *view)
{
    struct now now = view_now(view);
    struct activity_counts workers = miner_book_count_own(view->books->miner_book, now);
    return (struct view_own_miners){
        .mining = workers.of[ACTIVITY_MINING] + workers.of[ACTIVITY_SLOW],
        .waiting = workers.of[ACTIVITY_WAITING],
        .stopped = workers.of[ACTIVITY_STOPPED] + workers.of[ACTIVITY_REJECTED],
        .slow = workers.of[ACTIVITY_SLOW],
        .rejected = workers.of[ACTIVITY_REJECTED]};
}

struct stratum_turned_away view_turned_away(const struct view *view)
{
    return stratum_turned_away(view->mining->miners.stratum, view_now(view));
}

const char *view_find_ban(const struct view *view, const struct view_worker *worker)
{
    return stratum_find_ban(view->mining->miners.stratum, worker->payout, worker->book.name,
                            worker->book.stopped_at, view_now(view));
}

bool view_address_change(const struct view *view, struct error *text)
{
    const struct home_address *home = &view->mining->miners.home;
    const struct config *config = view->config;
    char known[IP_TEXT_SIZE], present[IP_TEXT_SIZE];
    // With these settings, miners do not use the address of this machine or container, or may have
    // moved to another node of their site.
    if (!home->is_lost || config_is_site(config) || config->stratum_address[0] != '\0' ||
        view_own_miners(view).mining > 0)
        return false;
    ip_to_text(&home->known, known);
    ip_to_text(&home->present, present);
    error_set(text, "The IP address of the node's machine has changed");
    if (ip_is_home(&home->known) && ip_is_home(&home->present))
        error_append(
            text, " from %s to %s. Enter the new one in each miner, and reserve it in your router.",
            known, present);
    else
        error_append(text, ". Enter the new one in each miner.");
    return true;
}
