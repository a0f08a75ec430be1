// A node calls itself reachable only if it is, and only at its true address and port. After a
// change of address, it may name the old one until its next check.
#include <string.h>
#include "tests/world/search/delays.h"
#include "tests/world/search/judge.h"

static void check_site(struct judge *judge, const struct site *site)
{
    const struct stage *stage = judge->stage;
    struct json_value own = json_get(shoal_ask(site->node, "dht"), "own");
    if (!truth_at(own, "is_reachable"))
        return;
    // A node whose peers are all unreachable may not know its address.
    const char *endpoint = stage_endpoint(stage, site);
    const char *claimed = json_is_present(json_get(own, "ipv4")) ? text_at(own, "ipv4") : endpoint;
    if (stage->plan->sites[site->number].is_closed ||
        (strcmp(claimed, endpoint) != 0 &&
         !stage_has_new_address(stage, site, DELAY_ADDRESS_CHECK)))
        judge_fail(judge, "false address", "node %s calls %s reachable", site->name, claimed);
}

static void look(struct judge *judge, void *)
{
    const struct stage *stage = judge->stage;
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        if (judge->are_statuses_new && shoal_is_running(site->node))
            check_site(judge, site);
    }
}

const struct judge_rule rule_reach = {.look = look};
