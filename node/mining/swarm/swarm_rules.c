// Keeps and words the warning before a change of the pool's rules (dht/network_switch.c).
#include <inttypes.h>
#include <stdio.h>
#include "node/mining/swarm/swarm_state.h"

static const char advice[] =
    "Most peers run a release of shoal with new rules from that block on. Install it from your "
    "usual source, and run \"shoal upgrade\" or restart the node. Mining continues, but from that "
    "block on the updated nodes do not credit the work of this version.";

void swarm_rules_change(struct swarm *swarm, uint32_t height)
{
    if (height == 0) {
        swarm->rule_change[0] = '\0';
        log_plain(swarm->core->log, LOG_INFO, "network",
                  "most peers no longer announce that change of the rules");
        return;
    }
    snprintf(swarm->rule_change, sizeof(swarm->rule_change),
             "the rules of the pool change: update before block %" PRIu32, height);
    log_event(swarm->core->log, LOG_WARN, "network", swarm->rule_change, LOG_U64("height", height),
              LOG_TEXT("what_to_do", advice));
}

struct swarm_problem swarm_rules_problem(const struct swarm *swarm)
{
    return (struct swarm_problem){.text = swarm->rule_change[0] == '\0' ? NULL : swarm->rule_change,
                                  .advice = advice};
}
