// What the owner's miners do, judged by their shares and not by their logins. Guests never count.
// The cost does not grow with a large site.
#ifndef SHOAL_NODE_VIEW_MINERS_OWN_MINERS_H
#define SHOAL_NODE_VIEW_MINERS_OWN_MINERS_H

#include <stddef.h>
#include "node/base/error.h"
#include "node/view/miners/workers.h"
#include "stratum/stratum.h"

struct view_own_miners {
    // Workers, by enum worker_activity. A stranger at an open Stratum port can be among them.
    size_t mining, waiting, stopped;
    size_t slow;     // subset of `mining`
    size_t rejected; // subset of `stopped` that never had a valid share
};
struct view_own_miners view_own_miners(const struct view *view);
// True if no miner is mining and the machine no longer has the IP address that they used. `text`
// then has cause and remedy, and may be shown to visitors.
bool view_address_change(const struct view *view, struct error *text);
// The miners that cannot mine here.
struct stratum_turned_away view_turned_away(const struct view *view);
// A sentence about the ban that has stopped this worker; nullptr if there is none.
const char *view_find_ban(const struct view *view, const struct view_worker *worker);

#endif
