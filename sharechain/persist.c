// Writes valid objects to the store and reads them.
//
// A valid share gets the next record number, and a link's body has the number of its share. Writing
// therefore appends, and reading in this order finds every ancestor before its descendants.
#include <string.h>
#include "node/base/limits.h"
#include "sharechain/state.h"

void persist_key(uint64_t record, uint8_t key[RECORD_KEY_SIZE])
{
    for (size_t i = 0; i < RECORD_KEY_SIZE; i++)
        key[i] = (uint8_t)(record >> (56 - 8 * i));
}

void persist_put(struct sharechain *chain, enum store_table table, const struct entry *entry,
                 const void *bytes, size_t size)
{
    if (chain->store == NULL || chain->is_loading)
        return;
    uint8_t key[RECORD_KEY_SIZE];
    persist_key(entry->record, key);
    chain->sequence = store_put(chain->store, table, key, sizeof(key), bytes, size);
}

bool persist_get(const struct sharechain *chain, enum store_table table, const struct entry *entry,
                 struct buffer *out)
{
    if (chain->store == NULL || entry == NULL || entry->record == 0)
        return false;
    uint8_t key[RECORD_KEY_SIZE];
    persist_key(entry->record, key);
    return store_get(chain->store, table, key, sizeof(key), out);
}

void persist_share(struct sharechain *chain, const struct copy *copy, struct entry *entry)
{
    if (chain->store == NULL || chain->is_loading)
        return;
    entry->record = ++chain->last_record;
    uint8_t value[STORED_SHARE_SIZE_MAX];
    memcpy(value, copy->pow.bytes, 32);
    memcpy(value + 32, copy->bytes, copy->size);
    persist_put(chain, STORE_SHARES, entry, value, 32 + copy->size);
}

// Removes the share last. After a crash in between, the next start finds the share and removes the
// rest. Record numbers are reused, so nothing of an old record may remain without its share.
void persist_drop_record(struct sharechain *chain, uint64_t record, bool is_link)
{
    uint8_t key[RECORD_KEY_SIZE];
    persist_key(record, key);
    if (is_link) {
        store_remove(chain->store, STORE_BODIES, key, RECORD_KEY_SIZE);
        store_remove(chain->store, STORE_SKELETONS, key, RECORD_KEY_SIZE);
    }
    chain->sequence = store_remove(chain->store, STORE_SHARES, key, RECORD_KEY_SIZE);
}

// A share that waits to become a link may have been one before a record was lost.
void persist_drop(struct sharechain *chain, const struct entry *entry)
{
    if (chain->store != NULL && entry->record != 0)
        persist_drop_record(chain, entry->record, !entry->misses_link);
}

bool sharechain_share_bytes(const struct sharechain *chain, const struct hash256 *id,
                            struct buffer *out)
{
    uint8_t value[STORED_SHARE_SIZE_MAX];
    struct buffer buffer;
    buffer_init_fixed(&buffer, value, sizeof(value));
    if (!persist_get(chain, STORE_SHARES, map_find(chain->entries, id), &buffer) ||
        buffer.size < 32)
        return false;
    write_bytes(out, value + 32, buffer.size - 32);
    return !out->failed;
}

bool sharechain_share_stored(const struct sharechain *chain, const struct hash256 *id,
                             struct share *share, struct hash256 *pow)
{
    uint8_t value[STORED_SHARE_SIZE_MAX];
    struct buffer buffer;
    buffer_init_fixed(&buffer, value, sizeof(value));
    if (!persist_get(chain, STORE_SHARES, map_find(chain->entries, id), &buffer) ||
        buffer.size < 32)
        return false;
    memcpy(pow->bytes, value, 32);
    return share_decode(chain->pool, value + 32, buffer.size - 32, share);
}

bool sharechain_body_bytes(const struct sharechain *chain, const struct hash256 *id,
                           struct buffer *out)
{
    const struct entry *entry = map_find(chain->entries, id);
    return entry != NULL && entry->link != NULL && persist_get(chain, STORE_BODIES, entry, out);
}

uint64_t sharechain_sequence(const struct sharechain *chain)
{
    return chain->sequence;
}

// Skeletons.
//
// A link's skeleton is built and stored when the link becomes valid, while its payout list is
// available. Later, the window would have to move back for it. A skeleton missing after a disk
// failure is built on request.

static bool skeleton_build(struct sharechain *chain, const struct entry *entry,
                           struct skeleton *skeleton)
{
    struct share share;
    struct hash256 pow;
    struct buffer coinbase;
    if (!sharechain_share_stored(chain, &entry->id, &share, &pow))
        return false;
    buffer_init(&coinbase, coinbase_size(coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX)) +
                               COINBASE_EARLY_SIZE);
    bool is_whole = coinbase_rebuild(chain, entry, &share, &coinbase);
    if (is_whole)
        skeleton_make(&share, coinbase.data, coinbase.size, skeleton);
    buffer_clear(&coinbase);
    return is_whole;
}

void persist_skeleton(struct sharechain *chain, const struct entry *entry)
{
    struct skeleton skeleton;
    if (chain->store == NULL || entry->record == 0 || !skeleton_build(chain, entry, &skeleton))
        return;
    uint8_t bytes[SKELETON_SIZE_MAX];
    struct buffer buffer;
    buffer_init_fixed(&buffer, bytes, sizeof(bytes));
    skeleton_encode(&skeleton, &buffer);
    persist_put(chain, STORE_SKELETONS, entry, bytes, buffer.size);
}

bool skeleton_get(struct sharechain *chain, const struct entry *entry, struct buffer *out)
{
    // A coinbase that was accepted on trust cannot be rebuilt. Its skeleton came with the proof.
    if (persist_get(chain, STORE_SKELETONS, entry, out) || old_skeleton_of(chain, entry->link, out))
        return true;
    persist_skeleton(chain, entry);
    return persist_get(chain, STORE_SKELETONS, entry, out);
}

static void note_loss(struct sharechain *chain, uint64_t reads_refused, const char *record)
{
    if (chain->is_damaged || chain->store == NULL ||
        sharechain_reads_refused(chain) != reads_refused)
        return;
    chain->is_damaged = true;
    log_event(chain->env->log, LOG_WARN, "sharechain",
              "a stored record is missing: fetching the share-chain again from peers",
              LOG_TEXT("record", record), LOG_TEXT("what_to_do", "check the disk"));
}

bool skeleton_at(struct sharechain *chain, uint32_t height, struct buffer *out)
{
    uint64_t reads_refused = sharechain_reads_refused(chain);
    bool is_found = height <= chain->root->height
                        ? old_skeleton(chain, height, out)
                        : skeleton_get(chain, best_at(chain, height)->entry, out);
    if (!is_found)
        note_loss(chain, reads_refused, "skeleton");
    return is_found;
}

void sharechain_check_stored(struct sharechain *chain, const struct hash256 *id)
{
    const struct entry *entry = map_find(chain->entries, id);
    uint64_t reads_refused = sharechain_reads_refused(chain);
    uint8_t byte;
    struct buffer none;
    buffer_init_fixed(&none, &byte, 0);
    if (entry == NULL || entry->record == 0)
        return;
    if (!persist_get(chain, STORE_SHARES, entry, &none))
        note_loss(chain, reads_refused, "share");
    else if (entry->link != NULL && !persist_get(chain, STORE_BODIES, entry, &none))
        note_loss(chain, reads_refused, "body");
}

bool sharechain_is_damaged(const struct sharechain *chain)
{
    return chain->is_damaged;
}
