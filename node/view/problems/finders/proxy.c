// The problems of a node whose proxy fails, or differs from its settings.
#include "node/config/proxy.h"
#include "node/io/net/proxy.h"
#include "node/mining/upgrade/upgrade.h"
#include "node/view/problems/search.h"
#include "node/view/node/proxy.h"

static enum finding find_proxy(struct problem_search *search)
{
    struct view_proxy proxy = view_proxy(search->view);
    enum net_proxy_state state = net_loop_proxy(search->view->core->loop)->view.state;
    if (proxy.is_up)
        return problem_absent_unless(state == NET_PROXY_UNTRIED);
    return problem_add_worded(
        search, (struct view_problem){.is_error = true,
                                      .is_pause_cause = !swarm_is_synced(search->mining->swarm),
                                      .text = proxy.problem,
                                      .advice = proxy.advice});
}

PROBLEM_ROW(proxy, "The proxy is not usable", "The proxy works again", SUBJECT_PEERS,
            .find = find_proxy, .cost = COST_WORK, .action = CHANGE_PROXY, .health = HEALTH_LISTS);

static enum finding find_lost_proxy(struct problem_search *search)
{
    if (!config_proxy_is_from_copy(search->view->config))
        return FINDING_ABSENT;
    for (enum problem_kind kind = search->kind + 1; kind <= PROBLEM_INVALID_SHARES; kind++) {
        for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
            problem_find(search, kind, coin); // report these first: the IP address is still hidden
    }
    write_text(&search->text, "The proxy is missing in the settings.");
    write_text(&search->advice,
               "The node keeps the last saved one, so its IP address stays hidden. "
               "Check whether other settings are lost, too. Then save the proxy again, or turn it "
               "off (set proxy to an empty value).");
    return problem_add(search, (struct view_problem){});
}

static enum finding find_unused_proxy(struct problem_search *search)
{
    const struct view *view = search->view;
    if (!net_loop_proxy(view->core->loop)->view.is_awaited)
        return find_lost_proxy(search);
    bool is_upgrading = view->upgrade->state == UPGRADE_LOADING;
    write_text(&search->text, "The configured proxy is not in use yet.");
    write_format(&search->advice,
                 "The node still connects directly, so others see its IP address. %s",
                 is_upgrading ? "That ends with the upgrade." : "Restart the node.");
    return problem_add(search, (struct view_problem){});
}

PROBLEM_ROW(proxy_setting, "Proxy and settings differ", "The node follows its proxy setting again",
            SUBJECT_OWN, .find = find_unused_proxy, .action = CHANGE_PROXY, .health = HEALTH_LISTS);
