// The messages that a node sends to its peers, before they are encrypted. The linker's --wrap hands
// them to the `tap` of a swarm_node, which may send them, or anything else, with these functions.
#ifndef SHOAL_TESTS_SIM_WIRE_TAP_H
#define SHOAL_TESTS_SIM_WIRE_TAP_H

#include "tests/sim/swarm.h"

struct wire_message {
    uint32_t peer;
    const struct host *to; // nullptr: not known
    enum transport_lane lane;
    uint8_t type;
    const uint8_t *data;
    size_t size;
};

// Queues a message without showing it to the tap. It is lost if the peer is gone or its lane full.
void wire_tap_send(struct swarm_node *node, const struct wire_message *message);
// Writes what was queued outside a call of the node's engine.
void wire_tap_flush(struct swarm_node *node);
// Sets `peer` and `to` to the next open connection. Start with peer 0; false after the last one.
bool wire_tap_next_peer(const struct swarm_node *node, struct wire_message *message);

#endif
