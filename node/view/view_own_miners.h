// What the owner's miners do, judged by their shares and not by their logins. Guests never count.
// The cost does not grow with a large site.
#ifndef SHOAL_NODE_VIEW_VIEW_OWN_MINERS_H
#define SHOAL_NODE_VIEW_VIEW_OWN_MINERS_H

#include <stddef.h>
#include "node/view/view.h"

struct view_own_miners {
    // Workers, by enum worker_activity. A stranger at an open Stratum port can be among them.
    size_t mining, waiting, stopped;
    size_t slow; // of the mining ones
    // Miners, as in struct stratum_turned_away. A stranger's logins do not count.
    size_t refused, unserved;
};
struct view_own_miners view_own_miners(const struct view *view);

#endif
