// The new process of an upgrade (upgrade.h): it continues with state and connections of the running
// one. Every function does nothing, and succeeds, if the takeover is NULL: the node was started in
// the usual way.
#ifndef SHOAL_NODE_MINING_UPGRADE_TAKEOVER_H
#define SHOAL_NODE_MINING_UPGRADE_TAKEOVER_H

#include <stdbool.h>
#include "node/base/error.h"
#include "node/base/limits.h"

struct node_upgrade;
struct takeover;

// NULL if no process is waiting for this one. Call it before there are threads.
struct takeover *takeover_new(void);
// The configuration is valid: from now on, messages go to the log of the running process.
void takeover_begin(struct takeover *takeover);
// The lock of the store (store_lmdb_options); 0 without a takeover.
int takeover_lock(const struct takeover *takeover);
// The share-chain is loaded. Waits until the running process has stopped, and adds what it has
// stored meanwhile.
bool takeover_join(struct takeover *takeover, struct node_upgrade *upgrade, struct error *error);
// All parts of the node are open: restores jobs and connections, and waits for the end of the
// running process.
bool takeover_finish(struct takeover *takeover, struct node_upgrade *upgrade, struct error *error);
// Tells the running process why this one ends, and ends it. Closes nothing: sockets and files still
// belong to the running one. Returns only without a takeover.
void takeover_fail(struct takeover *takeover, const char *error);
void takeover_free(struct takeover *takeover);

#endif
