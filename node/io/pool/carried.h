// Small records that follow the node into another pool and replace those of its store, such as the
// receivers of notifications (CARRY_REPLACE in record.h). They go through the file chain/carried,
// which survives a crash between the two stores. Both functions block on the disk.
#ifndef SHOAL_NODE_IO_POOL_CARRIED_H
#define SHOAL_NODE_IO_POOL_CARRIED_H

#include "node/base/error.h"
#include "node/io/private_file.h"
#include "sharechain/store/store.h"

bool pool_carried_save(struct store *store, const char *data, struct error *error);
// Replaces the store's records with the saved ones, removes those of CARRY_RESET, and deletes the
// file. True without the file.
bool pool_carried_apply(struct store *store, const char *data, struct log *log,
                        struct error *error);

#endif
