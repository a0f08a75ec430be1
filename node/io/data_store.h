// The store in the data directory of a node: opens it with messages for the operator, and logs what
// happens to its disk. sharechain/store/store.h has its records.
#ifndef SHOAL_NODE_IO_DATA_STORE_H
#define SHOAL_NODE_IO_DATA_STORE_H

#include "node/base/error.h"
#include "node/config/config.h"
#include "node/io/net/loop.h"
#include "sharechain/pool/pool.h"
#include "sharechain/store/store.h"

// An empty marker file in the data directory. It exists from the restore of a backup until the next
// start.
#define DATA_STORE_RESTORED_FILE "restored"
// The start turns that file into a RECORD_RESTORED without a key. A second one, with this key, says
// that the restore has kept this data directory's own records of notifications.
#define DATA_STORE_OWN_NEWS ((struct bytes_view){(const uint8_t *)"n", 1})
// A marker file that exists while records cannot be written because the disk is full. If it exists
// at a start, these records were lost. It is empty, so even a full disk usually has room for it.
#define DATA_STORE_UNSAVED_FILE "unsaved"
// A marker file that exists from a change of pool until the node has started. Meanwhile, a return
// to a kept store needs no confirmation, so that the old configuration undoes a failed change.
#define DATA_STORE_CHANGING_FILE "changing-pool"

struct data_store {
    struct log *log;             // borrowed
    const struct config *config; // borrowed
    const char *folder;          // borrowed
    struct store *store;
    struct net_wake *wake;
    enum store_health health; // as last logged
    bool is_marked;           // DATA_STORE_UNSAVED_FILE exists
    // Set from the store's repair notices; the caller resets them.
    bool is_repaired;
    uint8_t lost_tables;
};

struct data_store_options {
    struct net_loop *loop;
    struct log *log;
    const struct config *config; // its data directory is created if it is missing
    // The store of another pool is put aside (pool/earlier.h) if Settings has made the change,
    // or if `leave-pool` confirms it. The records of pool/carried.h move to the new one.
    const struct pool *pool;
    int lock;              // see store_lmdb_options
    net_wake_woken *woken; // on the loop, after each commit
    void *context;
};

// Creates the data directory if it is missing. False unless this process can write to it.
bool data_store_make_folder(const char *folder, struct error *error);
// False if data_store_open would refuse a change to this pool. Changes nothing, and accepts a data
// directory without a store that it can read.
bool data_store_check_pool(const struct config *config, const struct pool *pool,
                           struct error *error);
// Call data_store_close also after a failure.
bool data_store_open(struct data_store *data, const struct data_store_options *options,
                     struct error *error);
// Call when the node has started: it completes a change of pool, and calls store_end_start.
void data_store_end_start(struct data_store *data);
void data_store_close(struct data_store *data);
// Logs when writes begin to fail, and when they succeed again. Creates and removes
// DATA_STORE_UNSAVED_FILE.
void data_store_follow_health(struct data_store *data);
// Logs repairs, migrations and compactions, and notes the repairs.
void data_store_log_notices(struct data_store *data);

#endif
