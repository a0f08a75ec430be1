// Restores the header chain from the store: the saved pages of the index, and then the headers
// above them, which are checked again except for their proof of work. A store without these pages
// is read whole, once.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "sharechain/header_state.h"

// Headers of lower blocks do not arrive any more, except after a reorganisation of the coin that is
// deeper than any in the last decade.
#define HEADERS_AGAIN 144
#define BATCH_MAX     4096

// A visitor must not write, so headers are read first and added afterwards.
struct stored_headers {
    uint8_t from[STORE_KEY_SIZE_MAX]; // where the next batch begins
    size_t from_size;
    bool is_full;
    size_t count;
    struct {
        uint8_t bytes[HEADER_SIZE];
        bool is_complete; // has more than the header
    } records[BATCH_MAX];
    size_t read, good; // in all batches
};

static bool visit_record(void *context, const void *key, size_t key_size, const void *value,
                         size_t value_size)
{
    struct stored_headers *batch = context;
    if (batch->count == BATCH_MAX && key_size <= sizeof(batch->from)) {
        memcpy(batch->from, key, key_size);
        batch->from_size = key_size;
        batch->is_full = true;
        return false;
    }
    batch->read++;
    if (value_size < HEADER_SIZE || batch->count == BATCH_MAX)
        return true;
    memcpy(batch->records[batch->count].bytes, value, HEADER_SIZE);
    batch->records[batch->count++].is_complete = value_size > HEADER_SIZE;
    return true;
}

// Skips the descendants of a missing header. They arrive again after it.
static void add_batch(struct header_chain *chain, struct stored_headers *batch)
{
    for (size_t i = 0; i < batch->count; i++) {
        const uint8_t *bytes = batch->records[i].bytes;
        struct hash256 prev = header_prev_of(bytes);
        chain->is_restoring = batch->records[i].is_complete;
        if (header_chain_has(chain, &prev) &&
            header_chain_add(chain, bytes, &header_pow_checked) == VERDICT_VALID)
            batch->good++;
    }
    chain->is_restoring = false;
}

// is_first: no caller has a node yet, so old ones can be freed.
static bool load_from(struct header_chain *chain, int64_t height, bool is_first)
{
    struct stored_headers *batch = memory_new(1, sizeof(*batch));
    header_store_key(&(struct header_ref){.height = height}, batch->from);
    batch->from_size = HEADER_KEY_SIZE;
    bool is_read = false;
    do {
        uint8_t from[STORE_KEY_SIZE_MAX];
        memcpy(from, batch->from, sizeof(from));
        batch->count = 0;
        batch->is_full = false;
        is_read =
            store_each(chain->store, STORE_HEADERS, from, batch->from_size, visit_record, batch);
        add_batch(chain, batch);
        if (is_first)
            header_cache_sweep(chain, chain->best->height - HEADER_CHAIN_RECENT);
    } while (batch->is_full);
    if (is_first && is_read && batch->good < batch->read && !chain->cache->is_damage_logged)
        log_event(chain->env->log, LOG_WARN, "sharechain",
                  "stored coin headers are damaged, fetching them again",
                  LOG_U64("headers_read", batch->read), LOG_U64("headers_good", batch->good));
    free(batch);
    return is_read;
}

// Makes the last header of the restored pages the best one. Returns false if it, or an ancestor
// that its child needs, cannot be read.
static bool resume_at(struct header_chain *chain, int64_t height)
{
    uint8_t bytes[HEADER_SIZE];
    struct buffer header;
    struct hash256 id;
    buffer_init_fixed(&header, bytes, sizeof(bytes));
    if (header_store_read_best(chain, height, 1, &header) == 0)
        return false;
    header_id(bytes, &id);
    if (!header_cache_fill(chain, &id))
        return false;
    chain->best = header_chain_find(chain, &id);
    return true;
}

bool header_chain_load(struct header_chain *chain)
{
    uint64_t refused = store_reads_refused(chain->store);
    size_t pages = header_store_load_index(chain);
    int64_t first = chain->anchor->height + (int64_t)pages * HEADER_PAGE_HEIGHTS;
    for (; pages > 0 && !resume_at(chain, first - 1); first -= HEADER_PAGE_HEIGHTS) {
        header_index_cut(chain->index, --pages);
        header_cache_sweep(chain, INT64_MAX);
        chain->cache->lost = (struct hash256){{0}};
    }
    return store_reads_refused(chain->store) == refused && load_from(chain, first, true);
}

bool header_chain_load_newer(struct header_chain *chain)
{
    int64_t best = chain->best->height;
    return load_from(chain, best > HEADERS_AGAIN ? best - HEADERS_AGAIN : 0, false);
}
