// The proxy through which the node reaches peers, fall-back pools and receivers (the key `proxy`).
// No text names its address, because visitors read them.
#ifndef SHOAL_NODE_VIEW_NODE_PROXY_H
#define SHOAL_NODE_VIEW_NODE_PROXY_H

#include "node/view/view.h"

struct view_proxy {
    bool is_set;
    bool is_up;          // also true before the proxy's first answer
    const char *problem; // no capital letter, no full stop; nullptr while it is up
    const char *advice;
    const char *unreached; // why it has failed to reach its latest targets; nullptr: it has not
};
struct view_proxy view_proxy(const struct view *view);

#endif
