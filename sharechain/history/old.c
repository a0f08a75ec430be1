// Skeletons of links up to the root, in the store by height. They use no memory. Versions 1 and 2
// keep all of them, with an index by id; version 3 keeps none below the root.
//
// The skeletons of each proven chain have a serial number in their keys. They can therefore be
// written while the proof is still being checked, so that a long proof needs no memory, and removed
// if no chain needs them. A mark in the store names each serial number until that is decided.
#include "node/base/memory.h"
#include "sharechain/state.h"

#define OLD_KEY_SIZE   8
#define SKELETON_ID_AT 1 // the header follows the version byte
#define PROOF_KEY_SIZE 4

static void make_key(uint32_t serial, uint32_t height, uint8_t key[OLD_KEY_SIZE])
{
    struct buffer buffer = buffer_init_fixed(key, OLD_KEY_SIZE);
    write_u32_be(&buffer, serial);
    write_u32_be(&buffer, height);
}

enum found sharechain_proof_get(const struct sharechain *chain, uint32_t serial, uint32_t height,
                                struct buffer *out)
{
    uint8_t key[OLD_KEY_SIZE];
    make_key(serial, height, key);
    if (chain->store == nullptr)
        return FOUND_NO;
    return record_get(chain->store, RECORD_OLD_LINK, (struct bytes_view){key, sizeof(key)}, out);
}

uint32_t old_serial(const struct sharechain *chain, uint32_t height)
{
    uint32_t serial = 0;
    for (size_t i = 0; i < chain->old_segments_count; i++) {
        if (height > chain->old_segments[i].above)
            serial = chain->old_segments[i].serial;
    }
    return serial;
}

enum found old_skeleton(const struct sharechain *chain, uint32_t height, struct buffer *out)
{
    if (height == 0 || (height > chain->root->height && height > chain->trust.trusted_to))
        return FOUND_NO;
    return sharechain_proof_get(chain, old_serial(chain, height), height, out);
}

enum found old_skeleton_of(const struct sharechain *chain, const struct link *link,
                           struct buffer *out)
{
    size_t before = out->size;
    enum found found =
        sharechain_proof_get(chain, old_serial(chain, link->height), link->height, out);
    if (found != FOUND_YES)
        return found;
    if (out->size - before >= SKELETON_ID_AT + HEADER_SIZE) {
        struct hash256 id = header_id(out->data + before + SKELETON_ID_AT);
        if (hash_equal(&id, &link->entry->id))
            return FOUND_YES;
    }
    out->size = before;
    return FOUND_NO;
}

enum found old_id(const struct sharechain *chain, uint32_t height, struct hash256 *id)
{
    struct buffer buffer = BUFFER_ON_STACK(SKELETON_SIZE_MAX);
    enum found found =
        height > chain->root->height ? FOUND_NO : old_skeleton(chain, height, &buffer);
    if (found != FOUND_YES)
        return found;
    if (buffer.size < SKELETON_ID_AT + HEADER_SIZE)
        return FOUND_NO;
    *id = header_id(buffer.data + SKELETON_ID_AT);
    return FOUND_YES;
}

enum found old_is_at(const struct sharechain *chain, uint32_t height, const struct hash256 *id)
{
    struct hash256 there;
    enum found found = old_id(chain, height, &there);
    return found == FOUND_YES && !hash_equal(&there, id) ? FOUND_NO : found;
}

static struct bytes_view index_key(const struct hash256 *id)
{
    return (struct bytes_view){id->bytes, sizeof(id->bytes)};
}

// The index may point to a height of another chain.
enum found old_height(const struct sharechain *chain, const struct hash256 *id, uint32_t *height)
{
    uint8_t value[4];
    struct buffer buffer = buffer_init_fixed(value, sizeof(value));
    if (chain->root == chain->genesis || chain->pool->version >= 3)
        return FOUND_NO;
    enum found found = record_get(chain->store, RECORD_OLD_LINK, index_key(id), &buffer);
    if (found != FOUND_YES)
        return found;
    if (buffer.size != sizeof(value))
        return FOUND_NO;
    struct reader reader = reader_init(value, sizeof(value));
    *height = read_u32_be(&reader);
    return old_is_at(chain, *height, id);
}

enum found sharechain_is_old_link(const struct sharechain *chain, const struct hash256 *id)
{
    uint32_t height;
    return old_height(chain, id, &height);
}

uint32_t sharechain_root_height(const struct sharechain *chain)
{
    return chain->root->height;
}

static void make_proof_key(uint32_t serial, uint8_t key[PROOF_KEY_SIZE])
{
    struct buffer buffer = buffer_init_fixed(key, PROOF_KEY_SIZE);
    write_u32_be(&buffer, serial);
}

static void mark(struct sharechain *chain, uint32_t serial)
{
    uint8_t key[PROOF_KEY_SIZE];
    make_proof_key(serial, key);
    // The value has no meaning.
    chain->sequence = record_put(chain->store, RECORD_PROOF, (struct bytes_view){key, sizeof(key)},
                                 (struct bytes_view){(const uint8_t *)"p", 1});
}

uint32_t sharechain_proof_begin(struct sharechain *chain)
{
    if (chain->store == nullptr)
        return 0;
    mark(chain, ++chain->home->serial_last);
    return chain->home->serial_last;
}

void sharechain_proof_put(struct sharechain *chain, uint32_t serial, uint32_t height,
                          const struct bytes_view *skeleton)
{
    uint8_t key[OLD_KEY_SIZE];
    uint8_t value[4];
    make_key(serial, height, key);
    chain->sequence =
        record_put(chain->store, RECORD_OLD_LINK, (struct bytes_view){key, sizeof(key)}, *skeleton);
    if (chain->pool->version >= 3)
        return;
    struct hash256 id = header_id(skeleton->data + SKELETON_ID_AT);
    struct buffer buffer = buffer_init_fixed(value, sizeof(value));
    write_u32_be(&buffer, height);
    chain->sequence = record_put(chain->store, RECORD_OLD_LINK, index_key(&id),
                                 (struct bytes_view){value, sizeof(value)});
}

void old_remove(struct sharechain *chain, uint32_t height)
{
    uint8_t key[OLD_KEY_SIZE];
    make_key(old_serial(chain, height), height, key);
    chain->sequence =
        record_remove(chain->store, RECORD_OLD_LINK, (struct bytes_view){key, sizeof(key)});
}

static void serial_end(struct chain_home *home, uint32_t serial)
{
    MEMORY_APPEND(home->ended_serials, home->ended_count, home->ended_capacity, serial);
}

void sharechain_proof_end(struct sharechain *chain, uint32_t serial)
{
    if (serial != 0)
        serial_end(chain->home, serial);
}

static bool note_proof(void *context, struct bytes_view key, struct bytes_view)
{
    struct chain_home *home = context;
    if (key.size != PROOF_KEY_SIZE)
        return true;
    struct reader reader = reader_init(key.data, key.size);
    uint32_t serial = read_u32_be(&reader);
    if (serial > home->serial_last)
        home->serial_last = serial;
    serial_end(home, serial);
    return true;
}

bool old_end_proofs(struct sharechain *chain)
{
    const struct record_walk walk = {
        .kind = RECORD_PROOF, .visitor = note_proof, .context = chain->home};
    return record_each(chain->store, &walk) != FOUND_LATER;
}

void old_release(struct sharechain *chain)
{
    for (size_t i = 0; i <= chain->old_segments_count; i++) {
        uint32_t serial = i == 0 ? 0 : chain->old_segments[i - 1].serial;
        mark(chain, serial);
        serial_end(chain->home, serial);
    }
}

static bool uses_serial(const struct sharechain *chain, uint32_t serial)
{
    for (size_t i = 0; i < chain->old_segments_count; i++) {
        if (chain->old_segments[i].serial == serial)
            return true;
    }
    return serial == 0 && (chain->old_segments_count == 0 || chain->old_segments[0].above > 0);
}

#define SWEPT_AT_ONCE 256

// Skeletons to remove. They are collected first, because the store must not change during a walk.
struct sweep {
    uint32_t serial;
    uint64_t kept_from; // height
    uint32_t heights[SWEPT_AT_ONCE];
    struct hash256 ids[SWEPT_AT_ONCE];
    size_t count;
};

static bool note_skeleton(void *context, struct bytes_view key, struct bytes_view value)
{
    struct sweep *sweep = context;
    struct reader reader = reader_init(key.data, key.size);
    if (read_u32_be(&reader) != sweep->serial)
        return false;
    uint32_t height = read_u32_be(&reader);
    // An id may begin with the same bytes as a serial number and then appears among its keys.
    if (key.size != OLD_KEY_SIZE || value.size < SKELETON_ID_AT + HEADER_SIZE)
        return true;
    if (height >= sweep->kept_from)
        return false;
    sweep->heights[sweep->count] = height;
    sweep->ids[sweep->count] = header_id(value.data + SKELETON_ID_AT);
    return ++sweep->count < SWEPT_AT_ONCE;
}

// Whether the index is needed for this link: a chain can have it under another serial number.
static enum found is_indexed(const struct chain_home *home, uint32_t height,
                             const struct hash256 *id)
{
    enum found found = old_is_at(home->own, height, id);
    return found == FOUND_NO && home->other != nullptr ? old_is_at(home->other, height, id) : found;
}

// Returns false if more skeletons remain, or the store has not finished a read.
static bool sweep_some(struct sharechain *chain, struct sweep *sweep)
{
    struct chain_home *home = chain->home;
    uint8_t key[OLD_KEY_SIZE];
    make_key(sweep->serial, home->swept_to, key);
    const struct record_walk walk = {.kind = RECORD_OLD_LINK,
                                     .from = {key, sizeof(key)},
                                     .visitor = note_skeleton,
                                     .context = sweep};
    bool is_read = record_each(chain->store, &walk) != FOUND_LATER;
    for (size_t i = 0; i < sweep->count; i++) {
        const struct hash256 *id = &sweep->ids[i];
        if (chain->pool->version < 3) {
            enum found indexed = is_indexed(home, sweep->heights[i], id);
            if (indexed == FOUND_LATER)
                return false;
            if (indexed == FOUND_NO)
                record_remove(chain->store, RECORD_OLD_LINK, index_key(id));
        }
        make_key(sweep->serial, sweep->heights[i], key);
        chain->sequence =
            record_remove(chain->store, RECORD_OLD_LINK, (struct bytes_view){key, sizeof(key)});
        home->swept_to = sweep->heights[i];
    }
    return is_read && sweep->count < SWEPT_AT_ONCE;
}

void old_sweep(struct sharechain *chain)
{
    struct chain_home *home = chain->home;
    struct sweep sweep = {.serial = home->ended_serials[0], .kept_from = UINT64_MAX};
    // Skip a serial number that the other chain still uses. It is queued for a sweep again when the
    // other chain is discarded or replaces the own one.
    bool is_open = home->other != nullptr && uses_serial(home->other, sweep.serial);
    if (uses_serial(chain, sweep.serial))
        sweep.kept_from = chain->pool->version >= 3 ? chain->root->height : 0;
    if (!is_open && sweep.kept_from > 0 && !sweep_some(chain, &sweep))
        return;
    uint8_t key[PROOF_KEY_SIZE];
    make_proof_key(sweep.serial, key);
    if (!is_open)
        chain->sequence =
            record_remove(chain->store, RECORD_PROOF, (struct bytes_view){key, sizeof(key)});
    home->swept_to = 0;
    home->ended_serials[0] = home->ended_serials[--home->ended_count];
}

bool old_has_ended_proofs(const struct chain_home *home)
{
    return home->ended_count > 0;
}
