// Lets other cores write the jobs of a large farm, while the loop builds the next ones. The kernel
// needs more time to send a job than the node needs to build it.
//
// Between the two calls, which enclose a *slice* of jobs, net_connection_write may defer a write to
// an idle connection of a patient listener (tcp.h), and then reports nothing queued. A second
// write, a close or a hand-over first completes that write. With few connections or no spare core,
// nothing is deferred and no thread starts.
//
// The owner learns of a full socket only with its next write, so a miner that has stopped reading
// gets one more job.
#ifndef SHOAL_NODE_IO_NET_WRITERS_H
#define SHOAL_NODE_IO_NET_WRITERS_H

#include "node/io/net/loop.h"

#define NET_WRITERS_CONNECTIONS 1000  // with fewer, the loop writes alone
#define NET_WRITERS_MAX         3     // the loop cannot build jobs for more
#define NET_WRITERS_SIZE_MAX    65536 // of a deferred write; send_bytes_max must have it in reserve

void net_writers_begin(struct net_loop *loop);
// Joins in the writing, and returns when all deferred writes are complete.
void net_writers_end(struct net_loop *loop);

#endif
