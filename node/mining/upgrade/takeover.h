// The new process of a live upgrade (upgrade.h): it continues with the state and connections of the
// running one. The start of a node calls new, begin, join and finish in this order, or fail. If the
// node was started in the usual way, the takeover is nullptr, and every function does nothing and
// succeeds.
#ifndef SHOAL_NODE_MINING_UPGRADE_TAKEOVER_H
#define SHOAL_NODE_MINING_UPGRADE_TAKEOVER_H

#include "node/base/error.h"

struct node_upgrade;
struct takeover;

// nullptr if no process is waiting for this one. Call it before there are threads.
struct takeover *takeover_new(void);
// Call it once the configuration is valid. Standard error then goes to the log of the running
// process; before, it is kept as the reason of a failure.
void takeover_begin(struct takeover *takeover);
// The lock of the store (store_lmdb_options); 0 without a takeover.
int takeover_lock(const struct takeover *takeover);
// Call it once the share-chain is loaded. Sends "loaded", waits for the state of the running
// process, and reads the records that it has stored meanwhile. Miners wait from here on.
bool takeover_join(struct takeover *takeover, struct node_upgrade *upgrade, struct error *error);
// Call it once all parts of the node are open. Restores jobs and connections, sends "ready", and
// waits for "go".
bool takeover_finish(struct takeover *takeover, struct node_upgrade *upgrade, struct error *error);
// Sends the reason to the running process, and ends this one. It closes nothing, because sockets
// and files still belong to the running one. Returns only without a takeover.
void takeover_fail(struct takeover *takeover, const char *error);
void takeover_free(struct takeover *takeover);

#endif
