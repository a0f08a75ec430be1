// Reports on the share-chain. Sync progress goes to the log and to systemd's status. A replaced
// chain is published as an event; fork_watch.h does that for a change of branch.
//
// mining.c calls it at the end of each turn of the loop. The figures come from node/mining/swarm.
#ifndef SHOAL_NODE_MINING_CHAIN_NEWS_H
#define SHOAL_NODE_MINING_CHAIN_NEWS_H

#include "node/mining/core.h"
#include "node/mining/credit_watch.h"
#include "node/mining/swarm/swarm.h"

struct chain_news {
    // Borrowed
    const struct node_core *core;
    const struct credit_watch *credit;
    // State
    struct swarm_progress seen; // at the last check
    struct mono_time look_at, log_at;
    bool is_progress_logged;
    bool is_synced; // no shares are to be expected from catching up
};

// Checks the progress once a second. Returns true if this call did so.
bool chain_news_turn_ended(struct chain_news *news, const struct swarm *swarm, struct now now);
// Reports what has changed between the last check and `progress`.
void chain_news_look(struct chain_news *news, const struct swarm_progress *progress,
                     struct now now);

#endif
