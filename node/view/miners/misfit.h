// Why the coinbase is too long for a refused device, and what has become of the device.
#ifndef SHOAL_NODE_VIEW_MINERS_MISFIT_H
#define SHOAL_NODE_VIEW_MINERS_MISFIT_H

#include "node/view/view.h"
#include "stratum/stratum.h"

#define VIEW_REFUSAL_LASTS_MS 900000 // a refused miner tries again within ten minutes
#define VIEW_MISFIT_CAUSES    "known_limit presumed_limit invalid_shares no_shares disconnects"

struct view_misfit {
    const char *cause;  // one of VIEW_MISFIT_CAUSES; nullptr if the coinbase is not the reason
    bool is_overridden; // the operator has lifted that limit since
};

struct view_misfit view_misfit(const struct view *view,
                               const struct stratum_refused_device *device);

#endif
