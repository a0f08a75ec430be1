// Asks seeds whether they belong to a pool, before they are saved. It uses a separate DHT instance
// and port, so the pool need not be that of the running node. Seeds that it does not reach get a
// knock over TCP. Blocks for some seconds.
#ifndef SHOAL_NODE_MINING_TRIAL_SEEDS_H
#define SHOAL_NODE_MINING_TRIAL_SEEDS_H

#include "node/base/error.h"
#include "node/config/config.h"
#include "sharechain/pool/pool.h"

struct trial_seeds {
    const struct pool *pool;
    const char *secret;  // of a private pool, or ""
    const char *proxy;   // the value of the setting `proxy`
    bool is_first_start; // the setup can wait longer for a proxy
    // The directory with the node's identity. Without one, the trial creates it: that takes
    // seconds.
    const char *data;
    const struct config_list *seeds;
    // The results
    bool has_answered[CONFIG_LIST_MAX];
    bool lacks_proxy[CONFIG_LIST_MAX]; // it has an onion address, and was not asked
    struct error problem;
};

// True if a seed has answered. Otherwise `problem` explains the failure in sentences.
bool trial_seeds_run(struct trial_seeds *trial);

#endif
