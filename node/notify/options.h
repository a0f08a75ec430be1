// What notifications get from the node. All is borrowed.
#ifndef SHOAL_NODE_NOTIFY_OPTIONS_H
#define SHOAL_NODE_NOTIFY_OPTIONS_H

#include "node/books/book_clock.h"
#include "node/io/net/loop.h"
#include "node/view/view.h"
#include "sharechain/pool/pool.h"
#include "sharechain/store/record.h"

struct notify_options {
    struct net_loop *loop;
    const struct env *env;
    struct store *store;
    const struct pool *pool;
    const struct view *view;
    const struct book_clock *clock; // all times of notifications are those of this clock
    bool was_repaired;              // the store may have lost the marks of payments, at any time
};

#endif
