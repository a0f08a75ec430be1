// The configured daemons of the pool's chain and of its auxiliary chain, and their replacement
// while the node runs. No block is lost by a change: replaced daemons still receive found blocks
// while miners may have work from them, and blocks without their final result are submitted to the
// new ones as well. A daemon that receives a block twice answers `duplicate`.
//
// A reload replaces the whole backend, because a block could get lost if single daemons changed
// while calls are open. The new backend takes over the current template and drops it after a minute
// without a new one. Old daemons give no templates: a wrong password would seem to work.
#ifndef SHOAL_NODE_MINING_DAEMONS_DAEMONS_H
#define SHOAL_NODE_MINING_DAEMONS_DAEMONS_H

#include "node/base/error.h"
#include "node/io/daemon/backend.h"
#include "node/mining/daemons/chain_behind.h"

#define NODE_DAEMONS_LEFT_MAX 8
// Work for the pool's own chain continues, so the last template of the auxiliary chain may serve
// longer than one of the own chain (protocol section 9).
#define DAEMONS_AUX_UNSAFE_AFTER_MS 600000

// The daemons of one coin.
struct node_daemons {
    // Borrowed
    const struct node_core *core;
    enum coin coin;
    struct backend_events events; // of each backend
    // State
    struct backend *backend; // in use; nullptr if the pool lacks this coin
    struct daemons_left {
        struct backend *backend;
        struct mono_time until;
    } left[NODE_DAEMONS_LEFT_MAX]; // replaced daemons, oldest first
    size_t left_count;
    bool has_url, has_had_url; // `backend` has a configured URL, or an earlier one had
    // The last change has removed the URL of the auxiliary chain, so its template must end at once.
    bool is_removed;
    struct chain_behind behind; // of the daemon with the newest template; updated by sources.c
};

// Opens the configured daemons, in place of those in use; if it fails, they stay. Without a
// configured one, it looks on this machine.
bool daemons_open(struct node_daemons *daemons, struct error *error);
bool daemons_are_named(const struct node_daemons *daemons);
// Restores the lag that the previous process measured before a live upgrade.
void daemons_continue(struct node_daemons *daemons, const struct chain_behind *behind);
// The number of daemons in use. Without a configured one, it is the one on this machine.
size_t daemons_count(const struct node_daemons *daemons);
// True if the coin has no daemon, or if all have failed or are syncing.
bool daemons_fail(const struct node_daemons *daemons);
// True if a daemon works, and follows the coin's chain as far as the node can tell.
bool daemons_are_current(const struct node_daemons *daemons);
// Time for which miners keep work that no daemon confirms: a minute, or less if a fall-back pool
// has other work for them.
int64_t daemons_unsafe_after_ms(const struct config *config);
// Time between two polls of the tip: as configured, or shorter so that several polls fit into
// daemons_unsafe_after_ms.
int64_t daemons_poll_ms(const struct config *config);
// Applies changed keys of the fall-back pools to the daemons in use.
void daemons_configure(const struct node_daemons *daemons);
void daemons_submit_block(const struct node_daemons *daemons, const struct hash256 *id,
                          const uint8_t *block, size_t size);
// Frees the oldest replaced daemons, once their time is over and they have reported a result for
// every block.
void daemons_turn_ended(struct node_daemons *daemons, struct now now);
void daemons_close(struct node_daemons *daemons);

#endif
