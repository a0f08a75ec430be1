// Writes good headers to the store and restores the header chain from it.
#include "sharechain/header_state.h"

#define HEADER_KEY_SIZE (4 + 32)

// Headers of lower blocks do not arrive any more, except after a reorganisation of the coin that is
// deeper than any in the last decade.
#define HEADERS_AGAIN 144

void header_chain_use_store(struct header_chain *chain, struct store *store)
{
    chain->store = store;
}

void header_store_put(struct header_chain *chain, const struct header_node *node)
{
    if (chain->store == NULL || chain->is_loading)
        return;
    uint8_t key[HEADER_KEY_SIZE];
    struct buffer buffer;
    buffer_init_fixed(&buffer, key, sizeof(key));
    write_u32_be(&buffer, (uint32_t)node->height);
    write_bytes(&buffer, node->id.bytes, 32);
    store_put(chain->store, STORE_HEADERS, key, sizeof(key), node->bytes, HEADER_SIZE);
}

static bool load_header(void *context, const void *key, size_t key_size, const void *value,
                        size_t value_size)
{
    // Headers were checked before they were written. A hash of zero meets every target.
    static const struct hash256 trusted = {{0}};
    (void)key;
    (void)key_size;
    if (value_size == HEADER_SIZE)
        header_chain_add(context, value, &trusted);
    return true;
}

static bool load_from(struct header_chain *chain, int64_t height)
{
    uint8_t key[4];
    struct buffer from;
    buffer_init_fixed(&from, key, sizeof(key));
    write_u32_be(&from, height > 0 ? (uint32_t)height : 0);
    chain->is_loading = true;
    bool is_read = store_each(chain->store, STORE_HEADERS, key, sizeof(key), load_header, chain);
    chain->is_loading = false;
    return is_read;
}

bool header_chain_load(struct header_chain *chain)
{
    return load_from(chain, 0);
}

bool header_chain_load_newer(struct header_chain *chain)
{
    return load_from(chain, chain->best->height - HEADERS_AGAIN);
}
