// Reads the stores that the data directory keeps of earlier pools (earlier.h), and changes
// none of them. Blocks on the disk.
#ifndef SHOAL_NODE_IO_POOL_KEPT_H
#define SHOAL_NODE_IO_POOL_KEPT_H

#include "node/base/error.h"
#include "node/io/pool/earlier.h"
#include "sharechain/store/store.h"

#define POOL_KEPT_ID_SIZE 8

struct pool_kept {
    char name[32];                 // file name in the folder `chain`
    uint8_t id[POOL_KEPT_ID_SIZE]; // the beginning of the pool id
    uint64_t bytes;
    int64_t changed_ns; // Unix time

    // From pool_kept_open
    struct store *store; // nullptr: it cannot be read
    struct error error;
    bool has_lost; // damage has destroyed records that no peer can supply
    bool has_pool;
    bool has_rules; // the store records its pool; those of release b0f5d6d9 do not
    struct pool pool;
};

// Lists the stores, newest first. The caller frees *items, even after a failure, which sets errno.
bool pool_kept_list(const char *data, struct pool_kept **items, size_t *count);
// Opens the store, or a repaired copy of a damaged one, and finds its pool. The caller closes the
// store. current: the pool of the node.
void pool_kept_open(struct pool_kept *kept, const char *data, const struct pool *current);
// Finds the pool with this id, to which the store in use belongs. If the pool is unknown, only
// pool->id is set.
void pool_kept_identify(struct store *store, const char *data, const struct hash256 *id,
                        struct pool *pool);
// Opens the store in use for reading, in a folder that no node uses. nullptr if that fails.
struct store *pool_kept_open_active(const char *data);
// As pool_kept_identify, while no node runs. All of *pool is zero if there is no store that can be
// read.
void pool_kept_read_active(const char *data, struct pool *pool);
// Records the pool in the active store, so that its coins are known after the store is put aside.
// False if the store cannot be read.
bool pool_kept_save_rules(struct store *store, const struct pool *pool);

#endif
