// The problems of a node whose proxy differs from its settings.
#include "node/config/config_proxy.h"
#include "node/io/net/proxy.h"
#include "node/mining/upgrade/upgrade.h"
#include "node/view/view_problems_search.h"

void problem_find_unused_proxy(struct problem_search *search)
{
    const struct view *view = search->view;
    if (!net_loop_proxy(view->core->loop)->view.is_awaited)
        return;
    bool is_upgrading = view->upgrade->state == UPGRADE_LOADING;
    write_text(&search->text, "The configured proxy is not in use yet.");
    write_format(&search->advice,
                 "The node still connects directly, so others see its IP address. %s",
                 is_upgrading ? "That ends with the upgrade." : "Restart the node.");
    problem_add(search, (struct view_problem){.kind = PROBLEM_PROXY_SETTING});
}

void problem_find_lost_proxy(struct problem_search *search)
{
    if (!config_proxy_is_from_copy(search->view->config))
        return;
    write_text(&search->text, "The proxy is missing in the settings.");
    write_text(&search->advice,
               "The node keeps the last saved one, so its IP address stays hidden. "
               "Check whether other settings are lost, too. Then save the proxy again, or turn it "
               "off (set proxy to an empty value).");
    problem_add(search, (struct view_problem){.kind = PROBLEM_PROXY_SETTING});
}
