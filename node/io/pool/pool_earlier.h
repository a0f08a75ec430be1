// Pools that the node has left in Settings, and to which it can return. For each, the data
// directory keeps the settings in pool-ID.conf, and its store in chain/ID.mdb. ID is the beginning
// of the pool id. Blocks on the disk.
#ifndef SHOAL_NODE_IO_POOL_POOL_EARLIER_H
#define SHOAL_NODE_IO_POOL_POOL_EARLIER_H

#include "node/config/config_setup.h"
#include "sharechain/pool/pool.h"

#define POOL_EARLIER_ID_SIZE 17
#define POOL_EARLIER_MAX     16

struct pool_earlier_list {
    struct pool pools[POOL_EARLIER_MAX]; // by name
    size_t count;
};

void pool_earlier_id(const struct hash256 *id, char out[POOL_EARLIER_ID_SIZE]);
// The file of its settings, in the form of CONFIG_SETUP_FILE. True if it exists.
bool pool_earlier_path(const char *data, const struct hash256 *id, char out[CONFIG_PATH_SIZE]);
// False if that file does not exist or is not valid.
bool pool_earlier_read(const char *data, const struct hash256 *id, struct pool *pool);
// May include the current pool.
void pool_earlier_list(const char *data, struct pool_earlier_list *list);
// True if the data directory keeps a store of this pool.
bool pool_earlier_has_store(const char *data, const struct hash256 *id);

// Both need a closed store, can be repeated after a crash, and return false with errno.
// Gives the store the name of its pool.
bool pool_earlier_keep_store(const char *data, const struct hash256 *id);
// Takes the store of this pool into use again, if it has one and no other is in use.
bool pool_earlier_take_store(const char *data, const struct hash256 *id, bool *is_taken);

#endif
