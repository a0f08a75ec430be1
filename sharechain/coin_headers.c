// The share-chain's calls that concern only the coin's headers.
#include <string.h>
#include "sharechain/locator.h"
#include "sharechain/state.h"

enum verdict sharechain_add_hashed_header(struct sharechain *chain,
                                          const uint8_t bytes[HEADER_SIZE],
                                          const struct hash256 *pow)
{
    enum verdict verdict = header_chain_add(chain->headers, bytes, pow);
    sharechain_settle(chain);
    return verdict;
}

enum verdict sharechain_add_header(struct sharechain *chain, const uint8_t bytes[HEADER_SIZE])
{
    return sharechain_add_hashed_header(chain, bytes, NULL);
}

void sharechain_headers_keep_from(struct sharechain *chain, int64_t height)
{
    header_chain_keep_from(chain->headers, height);
}

size_t sharechain_header_locator(const struct sharechain *chain, struct hash256 *ids,
                                 size_t ids_max)
{
    int64_t heights[LOCATOR_HEIGHTS_MAX];
    size_t max = ids_max < LOCATOR_HEIGHTS_MAX ? ids_max : LOCATOR_HEIGHTS_MAX;
    const struct header_node *node = header_chain_best(chain->headers);
    int64_t lowest = header_chain_anchor(chain->headers)->height;
    size_t count = locator_heights(node->height, lowest, heights, max);
    for (size_t i = 0; i < count; i++) {
        node = header_node_ancestor(node, heights[i]);
        ids[i] = node->id;
    }
    return count;
}

// The newest good header of the locator on this branch; the anchor header if there is none.
static const struct header_node *common_header(const struct sharechain *chain,
                                               const struct header_node *branch,
                                               const struct locator *locator)
{
    for (size_t i = 0; i < locator->count; i++) {
        const struct header_node *node = header_chain_find(chain->headers, &locator->ids[i]);
        if (node != NULL && node->height <= branch->height &&
            header_node_ancestor(branch, node->height) == node)
            return node;
    }
    return header_chain_anchor(chain->headers);
}

size_t sharechain_headers_after(const struct sharechain *chain, const struct hash256 *wanted,
                                const struct locator *locator, size_t count_max, struct buffer *out)
{
    const struct header_node *branch = wanted == NULL ? header_chain_best(chain->headers)
                                                      : header_chain_find(chain->headers, wanted);
    if (branch == NULL)
        return 0;
    const struct header_node *common = common_header(chain, branch, locator);
    size_t count = (size_t)(branch->height - common->height);
    if (count > count_max)
        count = count_max;
    if (count > (out->size_max - out->size) / HEADER_SIZE)
        count = (out->size_max - out->size) / HEADER_SIZE;
    if (count == 0 || !buffer_reserve(out, count * HEADER_SIZE))
        return 0;
    // Headers link to their parents only, so fill from the end.
    const struct header_node *node = header_node_ancestor(branch, common->height + (int64_t)count);
    for (size_t i = count; i > 0; i--) {
        memcpy(out->data + out->size + (i - 1) * HEADER_SIZE, node->bytes, HEADER_SIZE);
        node = node->parent;
    }
    out->size += count * HEADER_SIZE;
    return count;
}
