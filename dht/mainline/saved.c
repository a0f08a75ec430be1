#include "dht/mainline/saved.h"

#include <string.h>

// Ranks a node for replacement: 0 is silent, 1 has an invalid id, 2 has a valid id.
static unsigned worth(const struct mainline_saved_node *node)
{
    return node->is_silent ? 0 : 1 + node->is_valid;
}

// The index of the node that has to make room for this endpoint; `count` if none has.
static size_t find_rival(const struct mainline_saved *saved, const struct endpoint *endpoint)
{
    size_t least = 0;
    for (size_t i = 0; i < saved->count; i++) {
        if (mainline_endpoint_is_same(&saved->nodes[i].node.endpoint, endpoint, saved->scope))
            return i;
        if (worth(&saved->nodes[i]) < worth(&saved->nodes[least]))
            least = i;
    }
    return saved->count == MAINLINE_SAVED_MAX ? least : saved->count;
}

void mainline_saved_add(struct mainline_saved *saved, const struct mainline_node *node)
{
    const struct mainline_saved_node added = {
        .node = *node, .is_valid = mainline_node_is_valid(node, saved->scope)};
    if (!mainline_endpoint_is_usable(&node->endpoint, saved->scope))
        return;
    size_t i = find_rival(saved, &node->endpoint);
    if (i < saved->count) {
        struct mainline_saved_node *rival = &saved->nodes[i];
        if (worth(rival) > worth(&added) && !endpoint_equal(&rival->node.endpoint, &node->endpoint))
            return;
        memmove(rival, rival + 1, (--saved->count - i) * sizeof *rival);
    }
    saved->nodes[saved->count++] = added;
}

void mainline_saved_miss(struct mainline_saved *saved, const struct endpoint *endpoint)
{
    for (size_t i = 0; i < saved->count; i++)
        saved->nodes[i].is_silent |= endpoint_equal(&saved->nodes[i].node.endpoint, endpoint);
}

void mainline_saved_encode(const struct mainline_saved *saved, struct buffer *out)
{
    for (size_t i = 0; i < saved->count; i++)
        mainline_node_write(out, &saved->nodes[i].node);
}

bool mainline_saved_decode(struct mainline_saved *saved, const void *data, size_t size)
{
    struct reader reader = reader_init(data, size);
    if (size % MAINLINE_NODE_SIZE != 0)
        return false;
    while (reader.left > 0) {
        const struct mainline_node node = mainline_node_read(&reader);
        mainline_saved_add(saved, &node);
    }
    return true;
}
