// Pools that the node has left, and to which it can return. For each, the data directory keeps the
// settings in pool-ID.conf, and its store in chain/ID.mdb. ID is the beginning of the pool id.
// Blocks on the disk.
//
// A change outside Settings has four steps, and can be repeated or undone after each: keep the
// settings, take those of the next pool, exchange the stores, finish. From the second step to the
// last, `leave-pool` in CONFIG_SETUP_FILE notes the whole id of the pool that is left.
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

// True if `leave-pool` names this pool.
bool pool_earlier_may_leave(const struct config *config, const struct hash256 *id);
// Appends the steps that change the pool outside Settings, where `config` has its pool.
void pool_earlier_advise(const struct config *config, const struct hash256 *left,
                         struct error *text);

// Writes a file in the form of CONFIG_SETUP_FILE for this data directory.
bool pool_earlier_write_settings(const char *path, const struct config *setup, const char *data,
                                 struct error *error);
// Saves CONFIG_SETUP_FILE as the settings of the pool that the node leaves. A pool without a chain
// has only its id.
bool pool_earlier_keep_settings(const char *data, const struct pool *left, struct error *error);
// Replaces the keys of `setup` that are wrong after a change of pool by those of `earlier`, the
// kept settings of the next one: seeds and secret, and for other coins also fall-back pools, prices
// and the auxiliary daemon. left: NULL for all of them.
void pool_earlier_take_keys(struct config *setup, const struct config *earlier,
                            const struct pool *left, const struct pool *next);
// Does that to CONFIG_SETUP_FILE, also with the daemon of another coin. Needs the kept settings of
// the pool that is left. If `next` is that pool, it gets them back.
bool pool_earlier_take_settings(const struct config *config, const struct hash256 *left_id,
                                const struct pool *next, struct error *error);
// Finds the pool that was left, if the node has not run since pool_earlier_take_settings.
// Otherwise *left is unchanged.
bool pool_earlier_find_unfinished(const char *data, struct hash256 *left);
// Call when the node runs in this pool. After a change, it replaces a pool in CONFIG_SETUP_FILE.
// Its kept settings are deleted, unless they have another secret. The next start tries again.
void pool_earlier_finish(const struct config *config, const struct pool *pool);

// Both need a closed store, can be repeated after a crash, and return false with errno.
// Gives the store the name of its pool.
bool pool_earlier_keep_store(const char *data, const struct hash256 *id);
// Takes the store of this pool into use again, if it has one and no other is in use.
bool pool_earlier_take_store(const char *data, const struct hash256 *id, bool *is_taken);

#endif
