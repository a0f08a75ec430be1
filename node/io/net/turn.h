// For the owner of a patient listener (tcp.h), whose preferred connections the loop reads in
// batches: one batch in a turn, with no other event in between.
#ifndef SHOAL_NODE_IO_NET_TURN_H
#define SHOAL_NODE_IO_NET_TURN_H

#include "node/io/net/loop.h"

// A batch ends soon after so many bytes. A read counts as NET_TURN_READ_BYTES more.
#define NET_TURN_BYTES      24576
#define NET_TURN_READ_BYTES 64

// The time until the next batch.
struct net_rest {
    unsigned least_ms; // for more urgent work of the owner
    unsigned ms;       // if no bytes are left, so that more can arrive
};

typedef struct net_rest net_batch_ended(void *context);
// Has `ended` called when the present batch ends, and before that whenever a peer ends its stream.
// Only the last result counts. False outside of a batch, or if it has another context already.
bool net_turn_after_batch(struct net_loop *loop, net_batch_ended *ended, void *context);

#endif
