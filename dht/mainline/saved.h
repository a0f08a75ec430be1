// The nodes of the mainline DHT from which a look-up starts: up to 64 that have answered, one per
// /24. They are kept over a restart, so that the bootstrap hosts are rarely needed. Plain data.
#ifndef SHOAL_DHT_MAINLINE_SAVED_H
#define SHOAL_DHT_MAINLINE_SAVED_H

#include <stddef.h>
#include "dht/mainline/node.h"

#define MAINLINE_SAVED_MAX      64
#define MAINLINE_SAVED_SIZE_MAX (MAINLINE_SAVED_MAX * MAINLINE_NODE_SIZE)

struct mainline_saved {
    enum mainline_scope scope;
    size_t count;
    struct mainline_saved_node {
        struct mainline_node node;
        bool is_valid;           // its id is valid by BEP 42
        bool is_silent;          // it missed the latest query
    } nodes[MAINLINE_SAVED_MAX]; // by their latest answer, oldest first
};

// Adds a node that has answered, if its address is usable. It replaces a silent node, else one with
// an invalid id, else the oldest. A node with an invalid id, perhaps a spy, replaces no valid one
// that answers.
void mainline_saved_add(struct mainline_saved *saved, const struct mainline_node *node);
// The node did not answer. It stays until it is replaced: our own connection may be down.
void mainline_saved_miss(struct mainline_saved *saved, const struct endpoint *endpoint);

// Appends the nodes in their compact form.
void mainline_saved_encode(const struct mainline_saved *saved, struct buffer *out);
// Adds the nodes that mainline_saved_encode wrote. False, without a change, if the size is wrong.
bool mainline_saved_decode(struct mainline_saved *saved, const void *data, size_t size);

#endif
