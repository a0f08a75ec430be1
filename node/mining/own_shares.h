// Shares found by miners of this node. A block goes to the daemons first, then the share goes to
// the share-chain and to the peers.
#ifndef SHOAL_NODE_MINING_OWN_SHARES_H
#define SHOAL_NODE_MINING_OWN_SHARES_H

#include "stratum/stratum.h"

struct log;
struct net_loop;
struct node_blocks;
struct node_daemons;
struct node_dashboard;
struct node_work;
struct pool;
struct sharechain;
struct store;
struct swarm;

struct node_own_shares {
    // Borrowed, set by node_join
    const struct pool *pool;
    struct net_loop *loop;
    struct log *log;
    struct store *store;
    struct sharechain *sharechain;
    struct swarm *swarm;
    const struct node_dashboard *dashboard;
    struct node_daemons *daemons, *aux_daemons;
    struct node_blocks *blocks, *aux_blocks;
    struct node_work *work;
    // State
    uint64_t count, links;
    uint64_t last_ns; // time of the last share, of net_clock_ns
};

uint64_t own_share_found(struct node_own_shares *own, const struct stratum_share *found);

#endif
