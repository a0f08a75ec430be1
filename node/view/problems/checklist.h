// The checklist of a new node: a miner, a full node, its sync, and peers. A missing item counts as
// a step until it has worked once, and as a fault after that (node/mining/firsts.h).
#ifndef SHOAL_NODE_VIEW_PROBLEMS_CHECKLIST_H
#define SHOAL_NODE_VIEW_PROBLEMS_CHECKLIST_H

#include "node/base/error.h"
#include "node/view/problems/problems.h"

#define VIEW_STEPS_COUNT 5
#define VIEW_STEP_CODES  "miner install sync peers pool"
#define VIEW_STEP_STATES "done active waiting"

struct checklist_step {
    const char *code, *state;
    struct error title; // one line
    struct error text;  // sentences; may be empty
    int64_t percent;    // -1: none
};
// Always returns false once the node has had a full node and has mined in its pool. is_private: the
// reader is not a visitor.
bool view_checklist(const struct view *view, bool is_private,
                    struct checklist_step steps[VIEW_STEPS_COUNT]);
// True if the problem only says that a step is still open.
bool view_checklist_explains(const struct view *view, const struct view_problem *problem);

#endif
