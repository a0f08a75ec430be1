// Skeletons of links up to the root, in the store by height. They use no memory. Versions 1 and 2
// keep all of them, with an index by id; version 3 keeps none below the root.
//
// The skeletons of each proven chain have a serial number in their keys. They can therefore be
// written while the proof is still being checked, so that a long proof needs no memory, and removed
// if no chain needs them. A mark in the store names each serial number until that is decided.
#include <string.h>
#include "node/base/memory.h"
#include "sharechain/state.h"

#define OLD_KEY_SIZE   8
#define SKELETON_ID_AT 1 // the header follows the version byte

static const char proof_prefix[] = "proof";
#define PROOF_KEY_SIZE (sizeof(proof_prefix) - 1 + 4)

static void make_key(uint32_t serial, uint32_t height, uint8_t key[OLD_KEY_SIZE])
{
    struct buffer buffer;
    buffer_init_fixed(&buffer, key, OLD_KEY_SIZE);
    write_u32_be(&buffer, serial);
    write_u32_be(&buffer, height);
}

bool sharechain_proof_get(const struct sharechain *chain, uint32_t serial, uint32_t height,
                          struct buffer *out)
{
    uint8_t key[OLD_KEY_SIZE];
    make_key(serial, height, key);
    return chain->store != NULL && store_get(chain->store, STORE_OLD_LINKS, key, sizeof(key), out);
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

bool old_skeleton(const struct sharechain *chain, uint32_t height, struct buffer *out)
{
    return height > 0 && (height <= chain->root->height || height <= chain->trust.trusted_to) &&
           sharechain_proof_get(chain, old_serial(chain, height), height, out);
}

bool old_skeleton_of(const struct sharechain *chain, const struct link *link, struct buffer *out)
{
    struct hash256 id;
    size_t before = out->size;
    if (!sharechain_proof_get(chain, old_serial(chain, link->height), link->height, out))
        return false;
    if (out->size - before >= SKELETON_ID_AT + HEADER_SIZE) {
        header_id(out->data + before + SKELETON_ID_AT, &id);
        if (hash_equal(&id, &link->entry->id))
            return true;
    }
    out->size = before;
    return false;
}

bool old_id(const struct sharechain *chain, uint32_t height, struct hash256 *id)
{
    uint8_t bytes[SKELETON_SIZE_MAX];
    struct buffer buffer;
    buffer_init_fixed(&buffer, bytes, sizeof(bytes));
    if (height > chain->root->height || !old_skeleton(chain, height, &buffer) ||
        buffer.size < SKELETON_ID_AT + HEADER_SIZE)
        return false;
    header_id(bytes + SKELETON_ID_AT, id);
    return true;
}

// The index may point to a height of another chain.
bool old_height(const struct sharechain *chain, const struct hash256 *id, uint32_t *height)
{
    uint8_t value[4];
    struct buffer buffer;
    struct hash256 there;
    buffer_init_fixed(&buffer, value, sizeof(value));
    if (chain->root == chain->genesis || chain->pool->version >= 3 ||
        !store_get(chain->store, STORE_OLD_LINKS, id->bytes, sizeof(id->bytes), &buffer) ||
        buffer.size != sizeof(value))
        return false;
    struct reader reader = reader_init(value, sizeof(value));
    *height = read_u32_be(&reader);
    return old_id(chain, *height, &there) && hash_equal(&there, id);
}

bool sharechain_is_old_link(const struct sharechain *chain, const struct hash256 *id)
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
    struct buffer buffer;
    buffer_init_fixed(&buffer, key, PROOF_KEY_SIZE);
    write_bytes(&buffer, proof_prefix, sizeof(proof_prefix) - 1);
    write_u32_be(&buffer, serial);
}

static void mark(struct sharechain *chain, uint32_t serial)
{
    uint8_t key[PROOF_KEY_SIZE];
    make_proof_key(serial, key);
    chain->sequence = store_put(chain->store, STORE_META, key, sizeof(key), key, 1);
}

uint32_t sharechain_proof_begin(struct sharechain *chain)
{
    if (chain->store == NULL)
        return 0;
    mark(chain, ++chain->home->serial_last);
    return chain->home->serial_last;
}

void sharechain_proof_put(struct sharechain *chain, uint32_t serial, uint32_t height,
                          const struct bytes_view *skeleton)
{
    uint8_t key[OLD_KEY_SIZE];
    uint8_t value[4];
    struct hash256 id;
    struct buffer buffer;
    make_key(serial, height, key);
    chain->sequence =
        store_put(chain->store, STORE_OLD_LINKS, key, sizeof(key), skeleton->data, skeleton->size);
    if (chain->pool->version >= 3)
        return;
    header_id(skeleton->data + SKELETON_ID_AT, &id);
    buffer_init_fixed(&buffer, value, sizeof(value));
    write_u32_be(&buffer, height);
    chain->sequence =
        store_put(chain->store, STORE_OLD_LINKS, id.bytes, sizeof(id.bytes), value, sizeof(value));
}

void old_remove(struct sharechain *chain, uint32_t height)
{
    uint8_t key[OLD_KEY_SIZE];
    make_key(old_serial(chain, height), height, key);
    chain->sequence = store_remove(chain->store, STORE_OLD_LINKS, key, sizeof(key));
}

static void serial_end(struct chain_home *home, uint32_t serial)
{
    home->ended_serials = memory_grow(home->ended_serials, home->ended_count, &home->ended_capacity,
                                      sizeof(*home->ended_serials));
    home->ended_serials[home->ended_count++] = serial;
}

void sharechain_proof_end(struct sharechain *chain, uint32_t serial)
{
    if (serial != 0)
        serial_end(chain->home, serial);
}

static bool note_proof(void *context, const void *key, size_t key_size, const void *value,
                       size_t value_size)
{
    struct chain_home *home = context;
    (void)value;
    (void)value_size;
    if (key_size != PROOF_KEY_SIZE || memcmp(key, proof_prefix, sizeof(proof_prefix) - 1) != 0)
        return false;
    struct reader reader = reader_init(key, key_size);
    read_view(&reader, sizeof(proof_prefix) - 1);
    uint32_t serial = read_u32_be(&reader);
    if (serial > home->serial_last)
        home->serial_last = serial;
    serial_end(home, serial);
    return true;
}

void old_end_proofs(struct sharechain *chain)
{
    store_each(chain->store, STORE_META, proof_prefix, sizeof(proof_prefix) - 1, note_proof,
               chain->home);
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

static bool note_skeleton(void *context, const void *key, size_t key_size, const void *value,
                          size_t value_size)
{
    struct sweep *sweep = context;
    struct reader reader = reader_init(key, key_size);
    if (read_u32_be(&reader) != sweep->serial)
        return false;
    uint32_t height = read_u32_be(&reader);
    // An id may begin with the same bytes as a serial number and then appears among its keys.
    if (key_size != OLD_KEY_SIZE || value_size < SKELETON_ID_AT + HEADER_SIZE)
        return true;
    if (height >= sweep->kept_from)
        return false;
    sweep->heights[sweep->count] = height;
    header_id((const uint8_t *)value + SKELETON_ID_AT, &sweep->ids[sweep->count]);
    return ++sweep->count < SWEPT_AT_ONCE;
}

// True if the index may be needed for this link: a chain can have it under another serial number.
static bool is_indexed(const struct chain_home *home, uint32_t height, const struct hash256 *id)
{
    const struct sharechain *chains[] = {home->own, home->other};
    for (size_t i = 0; i < 2 && chains[i] != NULL; i++) {
        struct hash256 there;
        if (old_id(chains[i], height, &there) && hash_equal(&there, id))
            return true;
    }
    return false;
}

// Returns false if more skeletons remain, or the disk did not respond in time.
static bool sweep_some(struct sharechain *chain, struct sweep *sweep)
{
    struct chain_home *home = chain->home;
    uint64_t refused = store_reads_refused(chain->store);
    uint8_t key[OLD_KEY_SIZE];
    make_key(sweep->serial, home->swept_to, key);
    store_each(chain->store, STORE_OLD_LINKS, key, sizeof(key), note_skeleton, sweep);
    for (size_t i = 0; i < sweep->count; i++) {
        const struct hash256 *id = &sweep->ids[i];
        bool drops_index = chain->pool->version < 3 && !is_indexed(home, sweep->heights[i], id);
        if (store_reads_refused(chain->store) != refused)
            return false;
        if (drops_index)
            store_remove(chain->store, STORE_OLD_LINKS, id->bytes, sizeof(id->bytes));
        make_key(sweep->serial, sweep->heights[i], key);
        chain->sequence = store_remove(chain->store, STORE_OLD_LINKS, key, sizeof(key));
        home->swept_to = sweep->heights[i];
    }
    return sweep->count < SWEPT_AT_ONCE && store_reads_refused(chain->store) == refused;
}

void old_sweep(struct sharechain *chain)
{
    struct chain_home *home = chain->home;
    struct sweep sweep = {.serial = home->ended_serials[0], .kept_from = UINT64_MAX};
    // The serial number ends again when the other chain is discarded or replaces the own one.
    bool is_open = home->other != NULL && uses_serial(home->other, sweep.serial);
    if (uses_serial(chain, sweep.serial))
        sweep.kept_from = chain->pool->version >= 3 ? chain->root->height : 0;
    if (!is_open && sweep.kept_from > 0 && !sweep_some(chain, &sweep))
        return;
    uint8_t key[PROOF_KEY_SIZE];
    make_proof_key(sweep.serial, key);
    if (!is_open)
        chain->sequence = store_remove(chain->store, STORE_META, key, sizeof(key));
    home->swept_to = 0;
    home->ended_serials[0] = home->ended_serials[--home->ended_count];
}
