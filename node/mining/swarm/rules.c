// Keeps and words the warning before a change of the pool's rules (dht/network/switch.c).
//
//   RECORD_RULE_WARNING   no key -> the level of the last warning, 4 bytes; 0: it was withdrawn
#include <inttypes.h>
#include <stdio.h>
#include "node/mining/swarm/state.h"
#include "sharechain/store/record.h"

static const char advice[] =
    "Most peers run a release of shoal with new rules from that block on. Install it as \"Back "
    "up and upgrade\" in the manual describes. Mining continues, but from that "
    "block on the updated nodes do not credit the work of this version.";

uint32_t swarm_rules_switch(const struct swarm *swarm)
{
    const struct node_core *core = swarm->core;
    return core->switch_level != 0 ? core->switch_level : core->pool->chain->fast_warning_level;
}

bool swarm_rules_load(struct swarm *swarm)
{
    struct buffer value = BUFFER_ON_STACK(4);
    enum found found = record_get(swarm->core->store, RECORD_RULE_WARNING, RECORD_NO_KEY, &value);
    struct reader reader = reader_init(value.data, found == FOUND_YES ? value.size : 0);
    swarm->warned_level = read_u32(&reader);
    return found != FOUND_LATER;
}

static void write_warning(struct swarm *swarm)
{
    // The warning names a height, because owners compare it with that of their daemon. Before fast
    // blocks have begun, this height may be too low.
    struct pace pace = header_chain_best(sharechain_headers(swarm->core->sharechain))->pace;
    int64_t height = pace_first_height(pace, (struct level){swarm->warned_level});
    snprintf(swarm->rule_change, sizeof(swarm->rule_change),
             "the rules of the pool change: update before block %" PRId64, height);
    log_event(swarm->core->log, LOG_WARN, "network", swarm->rule_change, LOG_I64("height", height),
              LOG_TEXT("what_to_do", advice));
}

static bool is_warning_past(const struct swarm *swarm)
{
    const struct header_node *best = header_chain_best(sharechain_headers(swarm->core->sharechain));
    return swarm->warned_level <= header_level(best).number;
}

// No majority can withdraw a warning whose level has passed, so only a restart ends a false one.
uint32_t swarm_rules_resume(struct swarm *swarm)
{
    if (swarm->warned_level <= swarm_rules_switch(swarm) || is_warning_past(swarm))
        return 0;
    write_warning(swarm);
    return swarm->warned_level;
}

void swarm_rules_change(struct swarm *swarm, struct level level)
{
    uint8_t bytes[4];
    struct buffer value = buffer_init_fixed(bytes, sizeof(bytes));
    swarm->warned_level = (uint32_t)level.number;
    write_u32(&value, swarm->warned_level);
    record_put(swarm->core->store, RECORD_RULE_WARNING, RECORD_NO_KEY,
               (struct bytes_view){bytes, sizeof(bytes)});
    if (level.number == 0) {
        swarm->rule_change[0] = '\0';
        log_plain(swarm->core->log, LOG_INFO, "network",
                  "most peers no longer announce that change of the rules");
        return;
    }
    swarm->rule_change_since = net_loop_now(swarm->core->loop).wall;
    write_warning(swarm);
}

// After the change, the peers of an outdated node are outdated too, so their votes prove nothing.
static bool has_current_rules(const struct swarm *swarm)
{
    if (swarm->warned_level != 0 && swarm->warned_level <= swarm_rules_switch(swarm))
        return true;
    if (swarm->warned_level != 0 && is_warning_past(swarm))
        return false;
    return swarm->network != nullptr &&
           network_has_current_rules(swarm->network, net_loop_now(swarm->core->loop));
}

struct swarm_problem swarm_rules_problem(const struct swarm *swarm)
{
    if (swarm->rule_change[0] != '\0')
        return (struct swarm_problem){
            .text = swarm->rule_change, .advice = advice, .since = swarm->rule_change_since};
    return (struct swarm_problem){.is_unknown = !has_current_rules(swarm)};
}
