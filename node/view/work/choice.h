// The work that the node has chosen for its miners, and why (node/mining/plan.h).
#ifndef SHOAL_NODE_VIEW_WORK_CHOICE_H
#define SHOAL_NODE_VIEW_WORK_CHOICE_H

#include "node/base/error.h"
#include "node/view/view.h"

// The short strings are the API's codes.
struct view_choice {
    const char *source, *aux_source;
    const char *jobs;
    const char *supply, *merged_supply;
    const char *code;
    bool has_aux;
    bool is_behind, is_aux_behind; // that coin's daemon is behind, whether in use or not
    struct error effect;           // where miners work, without a full stop
    struct error reason;           // one sentence: that, and why
};
struct view_choice view_choice(const struct view *view);
// True if the own jobs with this coin are only a reserve, and a fall-back pool serves all miners.
bool view_choice_is_in_reserve(const struct view *view, enum coin coin);
// True if a miner has asked for the auxiliary coin, and the node's jobs lack it.
bool view_misses_aux(const struct view *view);
// True if miners work on none of the node's own jobs with this coin, so its last plan pays nothing.
bool view_choice_is_elsewhere(const struct view *view, enum coin coin);
// True if miners work on the template of a daemon that is still (daemons/chain_behind.h).
bool view_choice_is_still(const struct view *view);
// What ends the solo jobs of a node that may not mint, as a clause after "until".
const char *view_choice_solo_end(const struct view *view);

#endif
