// The miner's sockets: one thread with epoll. Connects, reconnects and fails over, transfers bytes
// between sockets and clients, and writes the reports.
#ifndef SHOAL_TESTNET_MINER_NETWORK_H
#define SHOAL_TESTNET_MINER_NETWORK_H

#include <signal.h>
#include "testnet/miner/miner.h"

struct miner_sockets;

// `signals` (blocked) end the run. nullptr with a message on standard error if epoll is not
// available.
struct miner_sockets *network_open(struct miner *miner, const sigset_t *signals);
void network_close(struct miner_sockets *network);
// Mines until the configured end or a signal, then waits briefly for the last answers.
void network_run(struct miner_sockets *network);

#endif
