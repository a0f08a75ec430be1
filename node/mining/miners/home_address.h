// The IP address that the machine had when the owner's miners last sent shares. Miners are set up
// with it, and a router can hand out another one, often at a reboot. So it is stored.
#ifndef SHOAL_NODE_MINING_MINERS_HOME_ADDRESS_H
#define SHOAL_NODE_MINING_MINERS_HOME_ADDRESS_H

#include "node/base/addresses/ip.h"
#include "node/mining/core.h"

// Zeroed at first.
struct home_address {
    bool has_share; // a share has arrived since the last check; set by the caller
    bool is_lost;   // the machine's address has changed from `known` to `present`
    struct ip known, present;
    bool is_loaded;
    struct mono_time look_at;
};

// Call at the end of each turn of the loop, while the store may be written.
void home_address_follow(struct home_address *home, const struct node_core *core, struct now now);

#endif
