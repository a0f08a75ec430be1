// Keeps and words the warning before a change of the pool's rules (dht/network_switch.c).
#include <inttypes.h>
#include <stdio.h>
#include "node/mining/swarm/swarm_state.h"

static const char advice[] =
    "Most peers run a release of shoal with new rules from that block on. Install it as \"Back "
    "up and upgrade\" in the manual describes. Mining continues, but from that "
    "block on the updated nodes do not credit the work of this version.";

uint32_t swarm_rules_switch(const struct swarm *swarm)
{
    const struct node_core *core = swarm->core;
    return core->switch_level != 0 ? core->switch_level : core->pool->chain->fast_warning_level;
}

void swarm_rules_change(struct swarm *swarm, struct level level)
{
    if (level.number == 0) {
        swarm->rule_change[0] = '\0';
        log_plain(swarm->core->log, LOG_INFO, "network",
                  "most peers no longer announce that change of the rules");
        return;
    }
    swarm->rule_change_since = net_loop_now(swarm->core->loop).wall;
    // Owners compare it with the heights of their daemon. Before U, the result may be too low.
    struct pace pace = header_chain_best(sharechain_headers(swarm->core->sharechain))->pace;
    int64_t height = pace_first_height(pace, level);
    snprintf(swarm->rule_change, sizeof(swarm->rule_change),
             "the rules of the pool change: update before block %" PRId64, height);
    log_event(swarm->core->log, LOG_WARN, "network", swarm->rule_change, LOG_I64("height", height),
              LOG_TEXT("what_to_do", advice));
}

struct swarm_problem swarm_rules_problem(const struct swarm *swarm)
{
    if (swarm->rule_change[0] != '\0')
        return (struct swarm_problem){
            .text = swarm->rule_change, .advice = advice, .since = swarm->rule_change_since};
    return (struct swarm_problem){
        .is_unknown = swarm->network == NULL ||
                      !network_has_current_rules(swarm->network, net_loop_now(swarm->core->loop))};
}
