// The store's calls of the LMDB library, which only writes: lmdb_format.h does all reading. This
// file chooses LMDB's flags, creates the tables, and appends the checksum to each value. It does
// not check the file; lmdb_file.c does that before each call.
//
// A result is 0, an errno, or one of LMDB's negative error numbers.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_LIBRARY_H
#define SHOAL_SHARECHAIN_STORE_LMDB_LIBRARY_H

#include "sharechain/store/lmdb_checksum.h"

struct MDB_env;

// A file that LMDB has open, in LMDB's words an environment.
struct lmdb_env {
    struct MDB_env *env; // nullptr: closed
    unsigned tables[STORE_TABLES_COUNT];
    uint64_t map_size;
    // The caller may set these two.
    uint32_t new_schema; // a write also raises the schema to this one; 0: it does not
    bool keeps_values;   // a put of a key that exists is ignored
};

// False, with an error, if the loaded LMDB has another file format than lmdb_format.h reads.
bool lmdb_library_check_version(struct error *error);
// Creates and opens a file with all tables, the schema and the seal. After a failure out is closed.
int lmdb_library_create(struct lmdb_env *out, const char *path, uint32_t schema);
// Opens an intact file. The map doubles when it is full. After a failure out is closed.
int lmdb_library_open(struct lmdb_env *out, const char *path, uint64_t map_size);
// Writes the entries from first to last, linked by next, in one synced transaction. After a failure
// the environment is closed.
int lmdb_library_write(struct lmdb_env *env, const struct store_entry *first,
                       const struct store_entry *last);
// The number of records in a table of an open environment.
uint64_t lmdb_library_count(const struct lmdb_env *env, enum store_table table);
// Accepts a closed environment.
void lmdb_library_close(struct lmdb_env *env);

// The puts and removals of a chore, for one transaction. A zeroed struct is empty.
struct lmdb_batch {
    struct store_entry *first, *last;
    uint64_t bytes;
};

// Appends a copy of the item.
void lmdb_batch_add(struct lmdb_batch *batch, enum store_table table, const struct lmdb_item *item,
                    bool is_removal);
// Writes the batch unless it is empty, and clears it, also after a failure.
int lmdb_batch_write(struct lmdb_batch *batch, struct lmdb_env *env);
void lmdb_batch_clear(struct lmdb_batch *batch);

// True if the disk, the quota or the file size limit is exhausted.
bool lmdb_result_is_full(int result);
bool lmdb_result_is_damage(int result);
const char *lmdb_result_text(int result);
// Sets the error to why the file at path cannot be opened or created, and what to do. Returns
// false. For a full disk, see lmdb_committer_describe_full.
bool lmdb_result_describe(int result, const char *path, struct error *error);

#endif
