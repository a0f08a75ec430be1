#include "sharechain/store/lmdb_library.h"

#include <errno.h>
#include <lmdb.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/shortage.h"
#include "sharechain/store/lmdb_format.h"

// A put reported as durable must survive a power failure. Each commit therefore uses LMDB's slow
// and safe method: write the new pages, fdatasync, write the meta page through a descriptor opened
// with O_DSYNC.
//
// - MDB_NOSYNC, MDB_NOMETASYNC and MDB_MAPASYNC are not used: they can lose the last commits or the
//   whole file.
// - MDB_WRITEMAP is not used: on a full disk, a store into a hole of the map raises SIGBUS instead
//   of returning an error, and a stray pointer could overwrite the file.
// - MDB_NOLOCK: lmdb_view.c keeps readers and writer apart, and the store's own lock excludes
//   other programs. LMDB's lock file would be a map with changed pages, and a process cannot end
//   before the disk has accepted them.
// - MDB_NOSUBDIR: the directory also contains the lock and new store files.
#define ENV_FLAGS (MDB_NOLOCK | MDB_NOSUBDIR)

#define MAP_SIZE_NEW (1u << 20)

// LMDB 1.0 has another file format, and so have its previews, which call themselves 0.9.90.
// node/dependencies.cmake has the same limit.
#define PATCH_OF_PREVIEWS 90

bool lmdb_library_check_version(struct error *error)
{
    int major = 0, minor = 0, patch = 0;
    (void)mdb_version(&major, &minor, &patch);
    if (major == 0 && minor == 9 && patch < PATCH_OF_PREVIEWS)
        return true;
    return error_set(
        error,
        "this system has the library LMDB %d.%d.%d, whose file format shoal does not support: "
        "install LMDB 0.9 (below 0.9.%d), or use shoal's release archive, which contains it; "
        "the store is unchanged",
        major, minor, patch, PATCH_OF_PREVIEWS);
}

static MDB_val borrow(const void *data, size_t size)
{
    // LMDB uses one type for input and output, so it has no const.
    union {
        const void *in;
        void *out;
    } pointer = {.in = data};
    return (MDB_val){.mv_size = size, .mv_data = pointer.out};
}

static int write_schema(MDB_txn *txn, MDB_dbi meta, uint32_t schema)
{
    uint8_t bytes[4];
    struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
    write_u32(&out, schema);
    MDB_val key = borrow(STORE_SCHEMA_KEY, strlen(STORE_SCHEMA_KEY));
    MDB_val value = borrow(bytes, sizeof bytes);
    return mdb_put(txn, meta, &key, &value, 0);
}

static int write_record(const struct lmdb_env *env, MDB_txn *txn, enum store_table table,
                        const struct lmdb_item *item)
{
    MDB_val key = borrow(item->key, item->key_size);
    MDB_val value = {.mv_size = item->value_size + LMDB_CHECKSUM_SIZE};
    // Most new keys are the highest of their table. MDB_APPEND then fills pages completely and
    // skips the search. If a key is not the highest, it returns MDB_KEYEXIST and changes nothing.
    int result = mdb_put(txn, env->tables[table], &key, &value, MDB_RESERVE | MDB_APPEND);
    if (result == MDB_KEYEXIST)
        result = mdb_put(txn, env->tables[table], &key, &value,
                         MDB_RESERVE | (env->keeps_values ? MDB_NOOVERWRITE : 0));
    if (result != 0)
        return result == MDB_KEYEXIST ? 0 : result;
    struct buffer out = buffer_init_fixed(value.mv_data, value.mv_size);
    write_bytes(&out, item->value, item->value_size);
    write_u64(&out, lmdb_checksum_compute(table, item));
    return 0;
}

static int write_entry(const struct lmdb_env *env, MDB_txn *txn, const struct store_entry *entry)
{
    const struct lmdb_item item = lmdb_item_of(entry);
    if (!entry->is_removal)
        return write_record(env, txn, entry->table, &item);
    MDB_val key = borrow(item.key, item.key_size);
    int result = mdb_del(txn, env->tables[entry->table], &key, nullptr);
    return result == MDB_NOTFOUND ? 0 : result;
}

// Commits if result is 0, else aborts.
static int finish(MDB_txn *txn, int result)
{
    if (result == 0)
        return mdb_txn_commit(txn);
    mdb_txn_abort(txn);
    return result;
}

// For a new file, pass the schema to write. For an existing file, pass 0.
static int open_tables(struct lmdb_env *env, uint32_t schema)
{
    bool is_new = schema != 0;
    const struct lmdb_item seal = LMDB_SEAL;
    MDB_txn *txn;
    int result = mdb_txn_begin(env->env, nullptr, is_new ? 0 : MDB_RDONLY, &txn);
    if (result != 0)
        return result;
    for (enum store_table i = 0; i < STORE_TABLES_COUNT && result == 0; i++)
        result = mdb_dbi_open(txn, lmdb_table_name(i), is_new ? MDB_CREATE : 0, &env->tables[i]);
    if (result == 0 && is_new)
        result = write_record(env, txn, STORE_META, &seal);
    if (result == 0 && is_new)
        result = write_schema(txn, env->tables[STORE_META], schema);
    return finish(txn, result);
}

static int open_file(struct lmdb_env *out, const char *path, uint64_t map_size, uint32_t schema)
{
    MDB_envinfo info = {};
    *out = (struct lmdb_env){.env = nullptr};
    int result = mdb_env_create(&out->env);
    if (result == 0)
        result = mdb_env_set_maxdbs(out->env, STORE_TABLES_COUNT);
    if (result == 0)
        result = mdb_env_set_mapsize(out->env, (size_t)map_size);
    if (result == 0)
        result = mdb_env_open(out->env, path, ENV_FLAGS, 0600);
    if (result == 0)
        result = open_tables(out, schema);
    if (result == 0)
        result = mdb_env_info(out->env, &info);
    out->map_size = info.me_mapsize; // LMDB raises it to what the file needs
    if (result != 0)
        lmdb_library_close(out);
    return result;
}

int lmdb_library_create(struct lmdb_env *out, const char *path, uint32_t schema)
{
    return open_file(out, path, MAP_SIZE_NEW, schema);
}

int lmdb_library_open(struct lmdb_env *out, const char *path, uint64_t map_size)
{
    return open_file(out, path, map_size, 0);
}

static int write_entries(struct lmdb_env *env, const struct store_entry *first,
                         const struct store_entry *last)
{
    MDB_txn *txn;
    int result = mdb_txn_begin(env->env, nullptr, 0, &txn);
    if (result != 0)
        return result;
    if (env->new_schema != 0)
        result = write_schema(txn, env->tables[STORE_META], env->new_schema);
    // Do not read last->next: the event loop may be setting it.
    for (const struct store_entry *entry = first; result == 0; entry = entry->next) {
        result = write_entry(env, txn, entry);
        if (entry == last)
            break;
    }
    return finish(txn, result);
}

// After a failure LMDB has no map, so the environment must be closed.
static int map_anew(struct lmdb_env *env, uint64_t map_size)
{
    env->map_size = map_size;
    return mdb_env_set_mapsize(env->env, (size_t)map_size);
}

// Touched pages of the map count towards the resident size of this process, so monitoring would see
// the whole file. Each commit therefore begins with a new map, which costs far less than its flush.
// Counting writes could not tell when a new map is needed: a single page fault can map up to 2 MB.
int lmdb_library_write(struct lmdb_env *env, const struct store_entry *first,
                       const struct store_entry *last)
{
    int result = map_anew(env, env->map_size);
    while (result == 0) {
        result = write_entries(env, first, last);
        if (result != MDB_MAP_FULL)
            break;
        result = env->map_size > SIZE_MAX / 2 ? ENOMEM : map_anew(env, env->map_size * 2);
    }
    if (result != 0) // if writing the meta page failed, LMDB refuses all further transactions
        lmdb_library_close(env);
    return result;
}

uint64_t lmdb_library_count(const struct lmdb_env *env, enum store_table table)
{
    MDB_txn *txn;
    MDB_stat stat = {};
    if (mdb_txn_begin(env->env, nullptr, MDB_RDONLY, &txn) == 0)
        (void)finish(txn, mdb_stat(txn, env->tables[table], &stat));
    return stat.ms_entries;
}

void lmdb_library_close(struct lmdb_env *env)
{
    if (env->env != nullptr)
        mdb_env_close(env->env);
    env->env = nullptr;
}

void lmdb_batch_add(struct lmdb_batch *batch, enum store_table table, const struct lmdb_item *item,
                    bool is_removal)
{
    struct store_entry *entry = store_entry_new(table, item->key, item->key_size, item->value,
                                                is_removal ? 0 : item->value_size);
    entry->is_removal = is_removal;
    *(batch->first == nullptr ? &batch->first : &batch->last->next) = entry;
    batch->last = entry;
    batch->bytes += sizeof *entry + store_entry_size(entry);
}

int lmdb_batch_write(struct lmdb_batch *batch, struct lmdb_env *env)
{
    int result = batch->first == nullptr ? 0 : lmdb_library_write(env, batch->first, batch->last);
    lmdb_batch_clear(batch);
    return result;
}

void lmdb_batch_clear(struct lmdb_batch *batch)
{
    while (batch->first != nullptr) {
        struct store_entry *next = batch->first->next;
        free(batch->first);
        batch->first = next;
    }
    *batch = (struct lmdb_batch){.first = nullptr};
}

bool lmdb_result_is_full(int result)
{
    return result == ENOSPC || result == EDQUOT || result == EFBIG;
}

const char *lmdb_result_text(int result)
{
    return mdb_strerror(result);
}

// LMDB reports a missing table as MDB_NOTFOUND, and one with wrong flags as MDB_INCOMPATIBLE.
bool lmdb_result_is_damage(int result)
{
    return result == MDB_INVALID || result == MDB_CORRUPTED || result == MDB_PAGE_NOTFOUND ||
           result == MDB_NOTFOUND || result == MDB_INCOMPATIBLE;
}

bool lmdb_result_describe(int result, const char *path, struct error *error)
{
    const char *reason = lmdb_result_text(result);
    if (lmdb_result_is_damage(result))
        return error_set(error,
                         "%s is damaged or not a shoal store (%s): move it away; the node then "
                         "fetches shares and headers from its peers",
                         path, reason);
    const char *advice = shortage_text_of_file(result);
    return error_set(error, "cannot create or open %s (%s): %s", path, reason,
                     advice != nullptr ? advice : "check the disk and the directory's permissions");
}
