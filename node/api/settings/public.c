// The card that makes a node public. Miners of others use its port for peers, so that an operator
// forwards one port only, and the port for the own miners stays closed.
#include <stdio.h>
#include "node/api/settings/card.h"
#include "node/api/settings/ports.h"

static bool edit(struct settings_change *change)
{
    if (settings_member_switch(change, "public") == CONFIG_ON &&
        settings_ports_get(&change->before, SETTINGS_PORT_PEER) == 0)
        return settings_refuse(change, 409, "public",
                               "The node has no peer port, which their miners need.");
    return settings_set_member(change, "public", "stratum-public");
}

static bool test(struct settings_change *change)
{
    if (change->fresh.stratum_public)
        snprintf(change->result, sizeof(change->result),
                 "Miners of others can connect to TCP port %u, if your router and firewall let "
                 "them.",
                 (unsigned)settings_ports_get(&change->fresh, SETTINGS_PORT_PEER));
    else
        snprintf(change->result, sizeof(change->result), "The node serves only your own miners.");
    return true;
}

const struct settings_card settings_public = {"public", edit, test};
