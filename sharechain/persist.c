// Writes valid objects to the store and restores the chain from it.
//
// A valid share gets the next record number, and a link's body has the number of its share. Writing
// therefore appends, and reading in this order finds every ancestor before its descendants. Headers
// are read first.
//
// Proof-of-work hashes are stored beside the shares and are not computed again at the start: they
// were checked before they were written, and scrypt for a hundred thousand headers takes seconds.
// Everything else is checked again.
#include <stdio.h>
#include <string.h>
#include "node/limits.h"
#include "sharechain/state.h"

#define RECORD_KEY_SIZE 8

static const char pool_key[] = "pool";

static void make_record_key(uint64_t record, uint8_t key[RECORD_KEY_SIZE])
{
    for (size_t i = 0; i < RECORD_KEY_SIZE; i++)
        key[i] = (uint8_t)(record >> (56 - 8 * i));
}

void record_put(struct sharechain *chain, enum store_table table, const struct entry *entry,
                const void *bytes, size_t size)
{
    if (chain->store == NULL || chain->is_loading)
        return;
    uint8_t key[RECORD_KEY_SIZE];
    make_record_key(entry->record, key);
    chain->sequence = store_put(chain->store, table, key, sizeof(key), bytes, size);
}

bool record_get(const struct sharechain *chain, enum store_table table, const struct entry *entry,
                struct buffer *out)
{
    if (chain->store == NULL || entry == NULL || entry->record == 0)
        return false;
    uint8_t key[RECORD_KEY_SIZE];
    make_record_key(entry->record, key);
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
    record_put(chain, STORE_SHARES, entry, value, 32 + copy->size);
}

// Removes the share last. After a crash in between, the next start finds the share and removes the
// rest. Record numbers are reused, so nothing of an old record may remain without its share.
static void drop_record(struct sharechain *chain, const uint8_t key[RECORD_KEY_SIZE], bool is_link)
{
    if (is_link) {
        store_remove(chain->store, STORE_BODIES, key, RECORD_KEY_SIZE);
        store_remove(chain->store, STORE_SKELETONS, key, RECORD_KEY_SIZE);
    }
    chain->sequence = store_remove(chain->store, STORE_SHARES, key, RECORD_KEY_SIZE);
}

void persist_drop(struct sharechain *chain, const struct entry *entry)
{
    if (chain->store == NULL || entry->record == 0)
        return;
    uint8_t key[RECORD_KEY_SIZE];
    make_record_key(entry->record, key);
    drop_record(chain, key, entry->link != NULL);
}

bool sharechain_share_bytes(const struct sharechain *chain, const struct hash256 *id,
                            struct buffer *out)
{
    uint8_t value[STORED_SHARE_SIZE_MAX];
    struct buffer buffer;
    buffer_init_fixed(&buffer, value, sizeof(value));
    if (!record_get(chain, STORE_SHARES, map_find(chain->entries, id), &buffer) || buffer.size < 32)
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
    if (!record_get(chain, STORE_SHARES, map_find(chain->entries, id), &buffer) || buffer.size < 32)
        return false;
    memcpy(pow->bytes, value, 32);
    return share_decode(chain->pool, value + 32, buffer.size - 32, share);
}

bool sharechain_body_bytes(const struct sharechain *chain, const struct hash256 *id,
                           struct buffer *out)
{
    const struct entry *entry = map_find(chain->entries, id);
    return entry != NULL && entry->link != NULL && record_get(chain, STORE_BODIES, entry, out);
}

uint64_t sharechain_sequence(const struct sharechain *chain)
{
    return chain->sequence;
}

// ---- Skeletons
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
    record_put(chain, STORE_SKELETONS, entry, bytes, buffer.size);
}

bool skeleton_get(struct sharechain *chain, const struct entry *entry, struct buffer *out)
{
    // A coinbase that was accepted on trust cannot be rebuilt. Its skeleton came with the proof.
    if (record_get(chain, STORE_SKELETONS, entry, out) || old_skeleton_of(chain, entry->link, out))
        return true;
    persist_skeleton(chain, entry);
    return record_get(chain, STORE_SKELETONS, entry, out);
}

// ---- Restoring

struct chain_load {
    struct sharechain *chain;
    size_t shares;         // number read, valid or not
    struct buffer stale;   // keys of shares below the root, left by an interrupted removal
    struct buffer orphans; // keys of shares that wait for others
};

static bool load_body(void *context, const void *key, size_t key_size, const void *value,
                      size_t value_size)
{
    (void)key;
    (void)key_size;
    struct chain_load *load = context;
    sharechain_add_body(load->chain, value, value_size, SHARECHAIN_OWN);
    return true;
}

static size_t shares_good(const struct sharechain *chain)
{
    return map_count(chain->entries) - (chain->root == &chain->genesis ? 0 : 1);
}

// Orphans can be leftovers: branches that end below the root, or descendants of removed shares
// after an interrupted removal. They are removed, except if a share is damaged: then its
// descendants wait for another copy of it.
static void note_left_over(struct chain_load *load)
{
    struct sharechain *chain = load->chain;
    size_t count = load->orphans.size / RECORD_KEY_SIZE;
    if (count > 0 && chain->root != &chain->genesis && map_count(chain->copies) == count &&
        shares_good(chain) + count == load->shares) {
        size_t cursor = 0;
        struct hash256 object;
        void *waiting;
        while (map_next(chain->copies, &cursor, &object, &waiting))
            waiting_copy_free(chain, waiting);
        write_bytes(&load->stale, load->orphans.data, load->orphans.size);
        load->shares -= count;
    }
    buffer_clear(&load->orphans);
}

static bool load_share(void *context, const void *key, size_t key_size, const void *value,
                       size_t value_size)
{
    struct chain_load *load = context;
    struct sharechain *chain = load->chain;
    load->shares++;
    struct reader reader = reader_init(key, key_size);
    uint64_t record = (uint64_t)read_u32_be(&reader) << 32;
    record |= read_u32_be(&reader);
    if (!reader_is_done(&reader) || value_size <= 32 + share_header_at(chain->pool) + HEADER_SIZE)
        return true;
    if (record > chain->last_record)
        chain->last_record = record;
    const uint8_t *bytes = (const uint8_t *)value + 32;
    struct hash256 pow, id;
    struct share share;
    if (chain->root != &chain->genesis &&
        share_decode(chain->pool, bytes, value_size - 32, &share) &&
        share.info.link_height <= chain->root->height) {
        write_bytes(&load->stale, key, key_size);
        load->shares--;
        return true;
    }
    memcpy(pow.bytes, value, 32);
    header_id(bytes + share_header_at(chain->pool), &id);
    struct share_arrival arrival = {
        .bytes = bytes,
        .size = value_size - 32,
        .id = &id,
        .pow = &pow,
        .source = SHARECHAIN_OWN,
    };
    if (sharechain_add_share(chain, &arrival) == VERDICT_UNKNOWN)
        write_bytes(&load->orphans, key, key_size);
    struct entry *entry = map_find(chain->entries, &id);
    if (entry != NULL)
        entry->record = record;
    return true;
}

// Writes the body of a link if the store lacks it and another link has the same one.
static void body_complete(struct sharechain *chain, const struct entry *entry)
{
    uint8_t bytes[SHARE_SIZE_MAX];
    struct buffer none, buffer;
    struct share share;
    buffer_init_fixed(&none, bytes, 0);
    buffer_init_fixed(&buffer, bytes, sizeof(bytes));
    if (record_get(chain, STORE_BODIES, entry, &none) ||
        !sharechain_share_bytes(chain, &entry->id, &buffer) ||
        !share_decode(chain->pool, bytes, buffer.size, &share))
        return;
    const struct body_entry *body = map_find(chain->bodies, &share.info.body_root);
    if (body != NULL)
        record_put(chain, STORE_BODIES, entry, body->bytes, body->size);
}

// Writes skeletons and bodies that a crash kept from the disk. They cannot be recovered later: the
// window moves on, and links with the same body are pruned.
static void links_complete(struct sharechain *chain)
{
    for (size_t i = 0; i < chain->links_count; i++) {
        uint8_t bytes[SKELETON_SIZE_MAX];
        struct buffer skeleton;
        const struct entry *entry = chain->links[i]->entry;
        if (chain->links[i] == chain->root)
            continue;
        buffer_init_fixed(&skeleton, bytes, sizeof(bytes));
        body_complete(chain, entry);
        (void)sharechain_skeleton(chain, &entry->id, &skeleton); // also stores it
    }
}

static bool check_pool(struct sharechain *chain, char *error, size_t error_capacity)
{
    uint8_t kept[32];
    struct buffer buffer;
    buffer_init_fixed(&buffer, kept, sizeof(kept));
    if (!store_get(chain->store, STORE_META, pool_key, sizeof(pool_key) - 1, &buffer)) {
        chain->sequence = store_put(chain->store, STORE_META, pool_key, sizeof(pool_key) - 1,
                                    chain->pool->id.bytes, 32);
        return true;
    }
    if (buffer.size == 32 && memcmp(kept, chain->pool->id.bytes, 32) == 0)
        return true;
    snprintf(error, error_capacity,
             "this data directory contains the share-chain of another pool: use another data "
             "directory, or the pool file that it was created with");
    return false;
}

// Every stored object was valid and written after its ancestors, so all must be valid again.
static void log_damage(const struct chain_load *load)
{
    size_t shares = shares_good(load->chain);
    if (shares == load->shares)
        return;
    log_event(load->chain->env->log, LOG_ERROR, "sharechain",
              "part of the stored share-chain is damaged", LOG_U64("shares_read", load->shares),
              LOG_U64("shares_good", shares),
              LOG_TEXT("what_to_do", "check the disk; a backup of the data directory or another "
                                     "node of the pool has the missing data"));
}

// Reads the store from this record on. NULL: all of it, with the saved root.
static bool load_tables(struct chain_load *load, const uint8_t record[RECORD_KEY_SIZE])
{
    struct sharechain *chain = load->chain;
    struct store *store = chain->store;
    buffer_init(&load->stale, SIZE_MAX);
    buffer_init(&load->orphans, SIZE_MAX);
    chain->is_loading = true;
    bool is_read = (record == NULL ? header_chain_load(chain->headers)
                                   : header_chain_load_newer(chain->headers)) &&
                   (record != NULL || root_load(chain)) &&
                   store_each(store, STORE_BODIES, record, RECORD_KEY_SIZE, load_body, load) &&
                   store_each(store, STORE_SHARES, record, RECORD_KEY_SIZE, load_share, load);
    chain->is_loading = false;
    return is_read;
}

bool sharechain_load_newer(struct sharechain *chain)
{
    struct chain_load load = {.chain = chain};
    uint8_t record[RECORD_KEY_SIZE];
    make_record_key(chain->last_record + 1, record);
    bool is_read = load_tables(&load, record);
    loose_add_credited(chain, 0);
    recent_bodies_enforce(chain);
    buffer_clear(&load.stale);
    buffer_clear(&load.orphans);
    return is_read;
}

bool sharechain_load(struct sharechain *chain, char *error, size_t error_capacity)
{
    if (chain->store == NULL)
        return true;
    if (!check_pool(chain, error, error_capacity))
        return false;
    struct chain_load load = {.chain = chain};
    if (!load_tables(&load, NULL)) { // the store stays unchanged
        buffer_clear(&load.stale);
        buffer_clear(&load.orphans);
        snprintf(error, error_capacity,
                 "cannot read the share-chain from the data directory: check the disk");
        return false;
    }
    loose_add_credited(chain, 0);
    links_complete(chain);
    recent_bodies_enforce(chain);
    note_left_over(&load);
    for (size_t i = 0; i + RECORD_KEY_SIZE <= load.stale.size; i += RECORD_KEY_SIZE)
        drop_record(chain, load.stale.data + i, true);
    buffer_clear(&load.stale);
    sharechain_trust_end(chain); // in case the program ended before this step
    old_sweep(chain);
    log_damage(&load);
    return true;
}
