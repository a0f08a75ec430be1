// Writes a store file with LMDB: flags, tables, schema and checksums. No threads. Results are 0, an
// errno, or a negative LMDB error: lmdb_env_error_text describes them.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_ENV_H
#define SHOAL_SHARECHAIN_STORE_LMDB_ENV_H

#include "node/base/error.h"
#include "sharechain/store/store.h"

struct MDB_env;

struct lmdb_env {
    struct MDB_env *env; // NULL: closed
    unsigned tables[STORE_TABLES_COUNT];
    uint64_t map_size;
    uint64_t touched;    // approximate bytes of the map since it was created
    bool has_old_schema; // the next write raises it
    bool keeps_values;   // a put does not replace a value
};

// False, with a message, if the loaded LMDB has another file format than lmdb_page.h reads.
bool lmdb_env_check_library(struct error *error);
// Creates and opens a complete, sealed store file. After an error out is closed.
int lmdb_env_create(struct lmdb_env *out, const char *path);
// Opens an intact store file. The map doubles when it is full. After an error out is closed.
int lmdb_env_open(struct lmdb_env *out, const char *path, uint64_t map_size);
// Writes the entries from first to last, linked by next, in one synced transaction. After an error
// the environment is closed.
int lmdb_env_write(struct lmdb_env *env, const struct store_entry *first,
                   const struct store_entry *last);
// The records of a table in an open environment.
uint64_t lmdb_env_count(const struct lmdb_env *env, enum store_table table);
// Accepts a closed environment.
void lmdb_env_close(struct lmdb_env *env);

// True if the disk, the quota or the file size limit is exhausted.
bool lmdb_env_is_full(int result);
bool lmdb_env_is_damage(int result);
const char *lmdb_env_error_text(int result);
// An error message: why the store file at path cannot be opened or created, and what to do.
void lmdb_env_describe_failure(int result, const char *path, struct error *error);

#endif
