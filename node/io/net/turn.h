// Batched reads for the owner of a listener with is_patient (tcp.h). The loop reads its preferred
// connections in one batch per turn, with no other event in between.
#ifndef SHOAL_NODE_IO_NET_TURN_H
#define SHOAL_NODE_IO_NET_TURN_H

#include "node/io/net/loop.h"

// A batch ends soon after NET_TURN_BYTES. Each read adds NET_TURN_READ_BYTES to that count.
#define NET_TURN_BYTES      24576
#define NET_TURN_READ_BYTES 64

// The time until the next batch.
struct net_pause {
    unsigned least_ms; // minimum pause, for more urgent work of the owner
    unsigned ms;       // pause if no unread bytes are left, so that more can arrive
};

typedef struct net_pause net_batch_ended(void *context);
// Registers `ended` to be called when the current batch ends, and before that whenever a peer ends
// its stream. Only its last result counts. False outside a batch, or if another context is
// registered.
bool net_turn_after_batch(struct net_loop *loop, net_batch_ended *ended, void *context);

#endif
