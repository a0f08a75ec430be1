// Tells the operator about the share-chain: the progress of catching up in the log and in systemd's
// status; a replaced chain and deep forks by an event.
//
// mining.c calls it at the end of each turn of the loop. The figures come from node/mining/swarm.
#ifndef SHOAL_NODE_MINING_CHAIN_WATCH_H
#define SHOAL_NODE_MINING_CHAIN_WATCH_H

#include "node/mining/core.h"
#include "node/mining/credit_watch.h"
#include "node/mining/swarm/swarm.h"

struct chain_watch {
    // Borrowed
    const struct node_core *core;
    const struct credit_watch *credit;
    // State
    struct swarm_progress seen; // at the last look
    struct mono_time look_at, log_at;
    bool is_progress_logged;
    bool is_synced; // no shares are to be expected from catching up
};

// Takes a look once a second, and then returns true.
bool chain_watch_turn_ended(struct chain_watch *watch, const struct swarm *swarm, struct now now);
// The look itself, at figures that the caller has.
void chain_watch_look(struct chain_watch *watch, const struct swarm_progress *progress,
                      struct now now);

#endif
