// Writes valid objects to the store and reads them.
//
// A valid share gets the next record number, and a link's body has the number of its share. Writing
// therefore appends, and reading in this order finds every ancestor before its descendants.
#include <string.h>
#include "node/base/memory.h"
#include "sharechain/state.h"

void persist_key(uint64_t record, uint8_t key[RECORD_KEY_SIZE])
{
    for (size_t i = 0; i < RECORD_KEY_SIZE; i++)
        key[i] = (uint8_t)(record >> (56 - 8 * i));
}

void persist_put(struct sharechain *chain, enum record_kind kind, const struct entry *entry,
                 const void *bytes, size_t size)
{
    if (chain->store == nullptr || chain->is_loading)
        return;
    uint8_t key[RECORD_KEY_SIZE];
    persist_key(entry->record, key);
    chain->sequence = record_put(chain->store, kind, (struct bytes_view){key, sizeof(key)},
                                 (struct bytes_view){bytes, size});
}

enum found persist_get(const struct sharechain *chain, enum record_kind kind,
                       const struct entry *entry, struct buffer *out)
{
    if (chain->store == nullptr || entry == nullptr || entry->record == 0)
        return FOUND_NO;
    uint8_t key[RECORD_KEY_SIZE];
    persist_key(entry->record, key);
    return record_get(chain->store, kind, (struct bytes_view){key, sizeof(key)}, out);
}

void persist_share(struct sharechain *chain, const struct copy *copy, struct entry *entry)
{
    if (chain->store == nullptr || chain->is_loading)
        return;
    entry->record = ++chain->last_record;
    uint8_t value[STORED_SHARE_SIZE_MAX];
    memcpy(value, copy->pow.bytes, 32);
    memcpy(value + 32, copy->bytes, copy->size);
    persist_put(chain, RECORD_SHARE, entry, value, 32 + copy->size);
}

// Removes the share last. After a crash in between, the next start finds the share and repeats the
// removal. Record numbers are reused, so nothing of an old record may remain without its share.
void persist_drop_record(struct sharechain *chain, uint64_t record, bool is_link)
{
    uint8_t key[RECORD_KEY_SIZE];
    const struct bytes_view view = {key, sizeof(key)};
    persist_key(record, key);
    if (is_link) {
        record_remove(chain->store, RECORD_BODY, view);
        record_remove(chain->store, RECORD_SKELETON, view);
    }
    chain->sequence = record_remove(chain->store, RECORD_SHARE, view);
}

// A share that waits to become a link may have been one before a record was lost.
void persist_drop(struct sharechain *chain, const struct entry *entry)
{
    if (chain->store != nullptr && entry->record != 0)
        persist_drop_record(chain, entry->record, !entry->misses_link);
}

// Reads pow || share into `value`. *share is the second part.
static enum found share_read(const struct sharechain *chain, const struct hash256 *id,
                             uint8_t value[STORED_SHARE_SIZE_MAX], struct bytes_view *share)
{
    struct buffer buffer = buffer_init_fixed(value, STORED_SHARE_SIZE_MAX);
    enum found found = persist_get(chain, RECORD_SHARE, map_find(chain->entries, id), &buffer);
    if (found != FOUND_YES)
        return found;
    if (buffer.size < 32)
        return FOUND_NO;
    *share = (struct bytes_view){value + 32, buffer.size - 32};
    return FOUND_YES;
}

enum found sharechain_share_bytes(const struct sharechain *chain, const struct hash256 *id,
                                  struct buffer *out)
{
    uint8_t value[STORED_SHARE_SIZE_MAX];
    struct bytes_view bytes;
    enum found found = share_read(chain, id, value, &bytes);
    if (found != FOUND_YES)
        return found;
    write_bytes(out, bytes.data, bytes.size);
    return found_if(!out->failed);
}

enum found sharechain_share_stored(const struct sharechain *chain, const struct hash256 *id,
                                   struct share *share, struct hash256 *pow)
{
    uint8_t value[STORED_SHARE_SIZE_MAX];
    struct bytes_view bytes;
    enum found found = share_read(chain, id, value, &bytes);
    if (found != FOUND_YES)
        return found;
    memcpy(pow->bytes, value, 32);
    return found_if(share_decode(chain->pool, bytes.data, bytes.size, share));
}

void candidate_set_share(struct candidate *candidate, const struct bytes_view *share)
{
    candidate->share = memory_copy(share->data, share->size);
    candidate->share_size = share->size;
}

enum found candidate_read_share(const struct sharechain *chain, struct candidate *candidate)
{
    uint8_t value[STORED_SHARE_SIZE_MAX];
    struct bytes_view bytes;
    if (candidate->share != nullptr)
        return FOUND_YES;
    enum found found = share_read(chain, &candidate->entry->id, value, &bytes);
    if (found == FOUND_YES)
        candidate_set_share(candidate, &bytes);
    return found;
}

enum found sharechain_body_bytes(const struct sharechain *chain, const struct hash256 *id,
                                 struct buffer *out)
{
    const struct entry *entry = map_find(chain->entries, id);
    return entry != nullptr && entry->link != nullptr ? persist_get(chain, RECORD_BODY, entry, out)
                                                      : FOUND_NO;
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

// Stores the skeleton, and appends it to out (may be nullptr).
static bool skeleton_build(struct sharechain *chain, const struct entry *entry,
                           const struct share *share, struct buffer *out)
{
    struct skeleton skeleton;
    struct buffer coinbase = buffer_init(
        coinbase_size(coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX)) + COINBASE_EARLY_SIZE);
    bool is_whole = coinbase_rebuild(chain, entry, share, &coinbase);
    if (is_whole)
        skeleton_make(share, coinbase.data, coinbase.size, &skeleton);
    buffer_clear(&coinbase);
    if (!is_whole)
        return false;
    uint8_t bytes[SKELETON_SIZE_MAX];
    struct buffer buffer = buffer_init_fixed(bytes, sizeof(bytes));
    skeleton_encode(&skeleton, &buffer);
    persist_put(chain, RECORD_SKELETON, entry, bytes, buffer.size);
    if (out != nullptr)
        write_bytes(out, bytes, buffer.size);
    return true;
}

void persist_skeleton(struct sharechain *chain, const struct candidate *candidate)
{
    struct share share;
    if (candidate->entry->record != 0 && candidate->share != nullptr &&
        share_decode(chain->pool, candidate->share, candidate->share_size, &share))
        (void)skeleton_build(chain, candidate->entry, &share, nullptr);
}

enum found skeleton_get(struct sharechain *chain, const struct entry *entry, struct buffer *out)
{
    struct share share;
    struct hash256 pow;
    enum found found = persist_get(chain, RECORD_SKELETON, entry, out);
    // A coinbase that was accepted on trust cannot be rebuilt. Its skeleton came with the proof.
    if (found == FOUND_NO)
        found = old_skeleton_of(chain, entry->link, out);
    if (found != FOUND_NO)
        return found;
    found = sharechain_share_stored(chain, &entry->id, &share, &pow);
    return found == FOUND_YES && !skeleton_build(chain, entry, &share, out) ? FOUND_NO : found;
}

static void note_loss(struct sharechain *chain, const char *record)
{
    if (chain->is_damaged || chain->store == nullptr)
        return;
    chain->is_damaged = true;
    log_event(chain->env->log, LOG_WARN, "sharechain",
              "a stored record is missing: fetching the share-chain again from peers",
              LOG_TEXT("record", record), LOG_TEXT("what_to_do", "check the disk"));
}

enum found skeleton_at(struct sharechain *chain, uint32_t height, struct buffer *out)
{
    enum found found = height <= chain->root->height
                           ? old_skeleton(chain, height, out)
                           : skeleton_get(chain, best_at(chain, height)->entry, out);
    if (found == FOUND_NO)
        note_loss(chain, "skeleton");
    return found;
}

void sharechain_check_stored(struct sharechain *chain, const struct hash256 *id)
{
    const struct entry *entry = map_find(chain->entries, id);
    uint8_t byte;
    struct buffer none = buffer_init_fixed(&byte, 0);
    if (entry == nullptr || entry->record == 0)
        return;
    if (persist_get(chain, RECORD_SHARE, entry, &none) == FOUND_NO)
        note_loss(chain, "share");
    else if (entry->link != nullptr && persist_get(chain, RECORD_BODY, entry, &none) == FOUND_NO)
        note_loss(chain, "body");
}

bool sharechain_is_damaged(const struct sharechain *chain)
{
    return chain->is_damaged;
}
