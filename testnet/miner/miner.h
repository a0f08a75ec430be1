// State shared by the miner's threads, guarded by one lock: the clients of all connections, the
// hashrate limit and the counters. The network thread holds the lock for one line or one send, a
// hashing thread while it takes a task or reports results.
#ifndef SHOAL_TESTNET_MINER_MINER_H
#define SHOAL_TESTNET_MINER_MINER_H

#include <pthread.h>
#include <stddef.h>
#include <stdint.h>
#include "testnet/miner/client.h"
#include "testnet/miner/limiter.h"
#include "testnet/miner/settings.h"
#include "testnet/miner/stats.h"

struct miner {
    const struct miner_settings *settings;
    pthread_mutex_t lock;
    pthread_cond_t changed; // signals new work or the end; waits on the monotonic clock
    // The lock guards all following fields.
    struct miner_client **clients; // one per connection
    size_t *working;               // indexes of the clients with work, in any order
    size_t working_count;
    size_t *positions;   // for each client with work, its index in `working`
    size_t next_working; // the next one to get a thread
    struct limiter limiter;
    struct stats stats;
    int64_t printed_second; // for limiting the number of messages per second
    unsigned printed;
    bool is_paused; // no new tasks are given out
    bool is_stopping;
    // Clients with new output from a hashing thread.
    size_t *dirty;
    size_t dirty_count;
    bool *is_dirty;
    int wake_fd; // an eventfd, written when dirty_count changes from 0
};

// True once the limit of --blocks is reached. The caller holds the lock.
static inline bool miner_has_all_blocks(const struct miner *miner)
{
    return miner->settings->blocks > 0 && miner->stats.blocks >= miner->settings->blocks;
}

#endif
