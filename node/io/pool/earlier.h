// Pools that the node has left, and to which it can return. For each, the data directory keeps its
// store in chain/ID.mdb, and after a change in Settings also the settings in pool-ID.conf. ID is
// the beginning of the pool id. Blocks on the disk.
//
// A change by flag, variable or file needs `leave-pool`. The node writes no settings in that case,
// because the owner maintains them, and a failed or interrupted start would have to undo the write.
#ifndef SHOAL_NODE_IO_POOL_EARLIER_H
#define SHOAL_NODE_IO_POOL_EARLIER_H

#include "node/config/setup.h"
#include "sharechain/pool/pool.h"

#define POOL_EARLIER_ID_SIZE 17
#define POOL_EARLIER_MAX     16

struct pool_earlier_list {
    struct pool pools[POOL_EARLIER_MAX]; // sorted by name
    size_t count;
};

void pool_earlier_id(const struct hash256 *id, char out[POOL_EARLIER_ID_SIZE]);
// Writes the path of the pool's settings, a file like CONFIG_SETUP_FILE. True if it exists.
bool pool_earlier_path(const char *data, const struct hash256 *id, char out[CONFIG_PATH_SIZE]);
// False if that file does not exist or is not valid.
bool pool_earlier_read(const char *data, const struct hash256 *id, struct pool *pool);
// May include the current pool.
void pool_earlier_list(const char *data, struct pool_earlier_list *list);
// True if the data directory keeps a store of this pool.
bool pool_earlier_has_store(const char *data, const struct hash256 *id);

// The i-th key whose value does not carry over to the next pool, apart from the keys of daemons;
// nullptr past the end.
const char *pool_earlier_key(size_t i, bool has_other_coin);
// True if `leave-pool` names this pool.
bool pool_earlier_may_leave(const struct config *config, const struct hash256 *id);
// Appends instructions for changing the pool by flag, variable or file, whichever sets it in
// `config`. Does not use the disk.
void pool_earlier_advise(const struct config *config, const struct hash256 *left,
                         struct error *text);
// False if the store of the old pool, `left`, must not be put aside for the configured one, `next`.
bool pool_earlier_check_change(const struct config *config, const struct pool *left,
                               const struct pool *next, struct error *error);

// The next functions need a closed store, can be repeated after a crash, and return false with
// errno. This one gives a number to chain/ID.mdb, if that exists.
bool pool_earlier_free_name(const char *data, const struct hash256 *id);
// Renames the store to chain/ID.mdb.
bool pool_earlier_keep_store(const char *data, const struct hash256 *id);
// Takes the store of this pool into use again, if it has one and no other is in use.
bool pool_earlier_take_store(const char *data, const struct hash256 *id, bool *is_taken);

#endif
