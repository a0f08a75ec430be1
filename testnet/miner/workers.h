// The hashing threads.
#ifndef SHOAL_TESTNET_MINER_WORKERS_H
#define SHOAL_TESTNET_MINER_WORKERS_H

#include "testnet/miner/miner.h"

struct workers;

// nullptr if a thread cannot be created.
struct workers *workers_start(struct miner *miner);
// Sets miner->is_stopping and joins the threads.
void workers_stop(struct workers *workers);

// Call these with the lock held when a client gains or loses work for the threads.
void workers_add_client(struct miner *miner, size_t client);
void workers_remove_client(struct miner *miner, size_t client);

#endif
