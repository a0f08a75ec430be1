// A whole node: makes the layers from the bottom up, passes the events of mining to their
// subscribers, and owns the callbacks of the event loop. docs/development/architecture.md shows the
// layers. Created and freed by command/node.c only.
#ifndef SHOAL_NODE_NODE_H
#define SHOAL_NODE_NODE_H

#include "node/base/error.h"
#include "node/base/telemetry/log.h"
#include "node/config/config.h"
#include "node/io/net/loop.h"
#include "sharechain/pool/pool.h"

struct node;

struct takeover;

struct node_options {
    struct config *config; // borrowed, outlives the node; a reload changes some keys
    int argc;              // the command line, needed for a reload
    const char *const *argv;
    const struct pool *pool;             // borrowed
    struct net_loop *loop;               // borrowed
    struct log *log;                     // borrowed
    const struct log_output *log_output; // log destination; borrowed
    struct takeover *takeover;           // borrowed until node_new returns; usually nullptr
    // Coin level of the newest change of the pool's rules that this program has; 0: that of the
    // pool's chain.
    uint32_t switch_level;
    // Called when the next version has taken over (node/mining/upgrade); must end the process at
    // once. nullptr: no live upgrades.
    void (*replaced)(void *context);
    void *context;
};

// Opens the store, loads the share-chain, listens for miners and starts polling the daemons.
// Returns nullptr with a message in `error`.
struct node *node_new(const struct node_options *options, struct error *error);
// Asks miners to reconnect (client.reconnect), then stops the loop. A second call stops it at once,
// unless it follows the first within 200 ms.
void node_stop(struct node *node);
// True if the node has stopped for a change of its settings. The caller reads the configuration
// again, makes a new node, and reports the result to config_setup_settle.
bool node_wants_restart(const struct node *node);
void node_free(struct node *node);
// For SIGHUP: reads the configuration again and logs the result.
void node_reload(struct node *node);

#endif
