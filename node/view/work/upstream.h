// Fall-back pools: where miners work while this node has no work of its own, and in a split.
#ifndef SHOAL_NODE_VIEW_WORK_UPSTREAM_H
#define SHOAL_NODE_VIEW_WORK_UPSTREAM_H

#include "node/base/error.h"
#include "node/config/config.h"
#include "node/config/values/pool_url.h"
#include "node/view/view.h"

#define VIEW_HOST_SIZE POOL_URL_NAME_SIZE

struct view_upstream_pool {
    const char *url;
    const char *user; // with placeholders; not for visitors
    bool is_in_use;
    const char *error;           // of the last failure since it worked; "" if none
    uint64_t accepted, rejected; // shares
    double difficulty;           // of its last job; 0: none
};

struct view_upstream {
    bool is_away;         // miners work for another pool, or are about to
    const char *reason;   // why the node has no own work; nullptr if it has
    const char *pool;     // URL of the pool in use; "" if none provides work
    struct error problem; // why miners that need a pool have none; else clear
    struct error warning; // why a pool does not suit some miners; else clear
    struct error payee;   // from view_upstream_payee
    size_t miners;        // miners at other pools because the node has no work
    size_t split_percent; // of each miner's time; 0: no split
    double hashrate_1h;   // of the work for other pools
    int64_t back_s;       // time until miners return; -1: unknown
    uint64_t shares_sent, shares_lost;
    size_t pools_count;
    struct view_upstream_pool pools[CONFIG_LIST_MAX];
};
// False if no fall-back pool is configured.
bool view_upstream(const struct view *view, struct view_upstream *upstream);

// Host and port of the other pool that miners of this node work for. False if there is none.
bool view_upstream_host(const struct view *view, char host[VIEW_HOST_SIZE]);
// The login at the fall-back pool, such as "the user ana". The node cannot know whom that pool
// pays. Not for visitors.
struct error view_upstream_user(const struct view *view);
// view_upstream_user as a sentence; empty without such a pool.
struct error view_upstream_payee(const struct view *view);
// Removes what visitors may not see.
void view_upstream_hide_users(struct view_upstream *upstream);
// The first fall-back pool that miners have left because it has lost most of their work. False if
// there is none. The reason is printable ASCII, and short.
bool view_upstream_rejecting(const struct view *view, char host[VIEW_HOST_SIZE],
                             const char **reason);
// What miners do while they are not served, as a sentence.
const char *view_pause_effect(const struct view *view);
// What miners do while the node has no work for the auxiliary chain, as a sentence.
const char *view_aux_loss_effect(const struct view *view);

#endif
