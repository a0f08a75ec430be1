// Restores the header chain from the store: the saved pages of the index, and then the headers
// above them, which are checked again except for their proof of work. A store without these pages
// is read whole, once.
//
// U is the height at which fast blocks begin. A record from U on is outdated if a release without
// fast blocks has stored it. Index pages that end in an outdated record are ignored, so all such
// headers are checked again. Good headers get new records, lowest first, so a start after a crash
// continues the work. Invalid ones stay in the store, outside the index.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "sharechain/headers/state.h"

// header_chain_load_newer starts this many blocks below the best header. A lower header could be
// new only after a reorganisation of the coin that is deeper than any in the last decade.
#define HEADERS_AGAIN 144
#define BATCH_MAX     4096

// A visitor must not write, so headers are read first and added afterwards.
struct stored_headers {
    const struct header_chain *chain;
    uint8_t from[STORE_KEY_SIZE_MAX]; // where the next batch begins
    size_t from_size;
    bool is_full;
    size_t count;
    struct {
        uint8_t bytes[HEADER_SIZE];
        enum header_form form;
    } records[BATCH_MAX];
    size_t read, good; // in all batches, without outdated records: these may be invalid
};

static bool visit_record(void *context, struct bytes_view key, struct bytes_view value)
{
    struct stored_headers *batch = context;
    if (batch->count == BATCH_MAX && key.size <= sizeof(batch->from)) {
        memcpy(batch->from, key.data, key.size);
        batch->from_size = key.size;
        batch->is_full = true;
        return false;
    }
    struct header_node node;
    enum header_form form = header_store_parse(batch->chain, value, &node);
    batch->read += form != HEADER_FORM_OUTDATED;
    if (form == HEADER_FORM_NONE || batch->count == BATCH_MAX)
        return true;
    memcpy(batch->records[batch->count].bytes, node.bytes, HEADER_SIZE);
    batch->records[batch->count++].form = form;
    return true;
}

// Skips the descendants of a missing header. They arrive again after it. Returns false if the store
// cannot be read.
//
// Records come by height, so two branches of equal work take the lead in turns. Each change of the
// marks walks down to the fork, so the best branch is marked once, at the end. Until then the index
// marks the earlier one, and the new headers count as a side branch in memory.
static bool add_batch(struct header_chain *chain, struct stored_headers *batch)
{
    const struct header_ref marked = header_ref_of(chain->best);
    chain->is_loading = true;
    enum verdict verdict = VERDICT_VALID;
    for (size_t i = 0; i < batch->count && verdict != VERDICT_LATER; i++) {
        const uint8_t *bytes = batch->records[i].bytes;
        struct hash256 prev = header_prev_of(bytes);
        enum header_form form = batch->records[i].form;
        // An outdated header with an invalid parent is added, so that it becomes invalid, too. When
        // the shares are loaded, that verdict distinguishes it from a header lost to damage.
        bool is_refused = form == HEADER_FORM_OUTDATED && hash_set_has(&chain->invalid, &prev);
        if (!is_refused && !header_chain_has(chain, &prev))
            continue;
        chain->is_restoring = form == HEADER_FORM_WHOLE;
        verdict = header_chain_add(chain, bytes, &header_pow_checked);
        if (form == HEADER_FORM_OUTDATED)
            chain->has_rechecked |= verdict == VERDICT_VALID;
        else
            batch->good += verdict == VERDICT_VALID;
    }
    chain->is_restoring = false;
    chain->is_loading = false;
    if (!hash_equal(&chain->best->id, &marked.id))
        header_branch_switch(chain, marked.height);
    return verdict != VERDICT_LATER;
}

// is_first: no caller has a node yet, so old ones can be freed.
static bool load_from(struct header_chain *chain, int64_t height, bool is_first)
{
    struct stored_headers *batch = memory_new(1, sizeof(*batch));
    header_store_key(&(struct header_ref){.height = height}, batch->from);
    batch->from_size = HEADER_KEY_SIZE;
    batch->chain = chain;
    bool is_read = false;
    do {
        uint8_t from[STORE_KEY_SIZE_MAX];
        memcpy(from, batch->from, sizeof(from));
        batch->count = 0;
        batch->is_full = false;
        const struct record_walk walk = {.kind = RECORD_HEADER,
                                         .from = {from, batch->from_size},
                                         .visitor = visit_record,
                                         .context = batch};
        is_read = record_each(chain->store, &walk) != FOUND_LATER && add_batch(chain, batch);
        if (is_first)
            header_cache_sweep(chain, header_recent_height(chain));
    } while (is_read && batch->is_full);
    bool has_skipped = is_first && is_read && batch->good < batch->read;
    chain->cache->has_skipped |= has_skipped;
    if (has_skipped && !chain->cache->has_lost) // a lost header has its own line
        log_event(chain->env->log, LOG_WARN, "sharechain",
                  "stored coin headers are damaged, fetching them again",
                  LOG_U64("headers_read", batch->read), LOG_U64("headers_good", batch->good));
    free(batch);
    return is_read;
}

// Makes the last header of the restored pages the best one. FOUND_NO: it is outdated or damaged, or
// an ancestor that its child needs is.
static enum found resume_at(struct header_chain *chain, int64_t height)
{
    struct buffer header = BUFFER_ON_STACK(HEADER_SIZE);
    enum found found = header_store_read_best(chain, height, 1, &header);
    if (found != FOUND_YES)
        return found;
    struct hash256 id = header_id(header.data);
    found = header_cache_fill(chain, &id);
    if (found == FOUND_YES)
        chain->best = header_chain_find(chain, &id);
    return found;
}

bool header_chain_load(struct header_chain *chain)
{
    uint32_t pages;
    if (!header_store_load_index(chain, &pages))
        return false;
    int64_t first = chain->anchor->height + (int64_t)pages * HEADER_PAGE_HEIGHTS;
    enum found found = FOUND_YES;
    for (; pages > 0 && (found = resume_at(chain, first - 1)) == FOUND_NO;
         first -= HEADER_PAGE_HEIGHTS) {
        header_index_cut(chain->index, --pages);
        header_cache_sweep(chain, INT64_MAX);
        chain->cache->lost = (struct hash256){};
    }
    return found != FOUND_LATER && load_from(chain, first, true);
}

bool header_chain_load_newer(struct header_chain *chain)
{
    int64_t best = chain->best->height;
    return load_from(chain, best > HEADERS_AGAIN ? best - HEADERS_AGAIN : 0, false);
}

bool header_chain_has_rechecked(const struct header_chain *chain)
{
    return chain->has_rechecked;
}

bool header_chain_has_found_damage(const struct header_chain *chain)
{
    return chain->cache->has_lost || chain->cache->has_skipped;
}
