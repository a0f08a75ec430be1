// The view's data sources, all borrowed. Only files in node/view access mining through them.
#ifndef SHOAL_NODE_VIEW_STATE_H
#define SHOAL_NODE_VIEW_STATE_H

#include "node/mining/mining.h"
#include "node/view/view.h"

struct view {
    const struct config *config;
    const struct pool *pool;
    const struct node_core *core;
    const struct books *books;
    struct mining *mining;
    const struct node_upgrade *upgrade;
};

#endif
