#include "node/api/backup/parts.h"
#include <sodium.h>
#include "node/api/backup/check.h"
#include "sharechain/store/copy.h"

#define WAIT_MS 60000 // a slow disk may need seconds for a commit, a broken one never ends it

// Checks the part again: a failing disk can return other bytes at each read.
static bool apply_part(const char *from, const struct backup_file *file, struct store *store,
                       struct error *error)
{
    struct buffer part;
    struct backup_file found = *file;
    bool is_good = backup_read(from, file->name, &part, error);
    if (is_good) {
        found.bytes = part.size;
        crypto_hash_sha256(found.sha256.bytes, part.data, part.size);
        is_good = backup_check_same(from, file, &found, error);
    }
    if (is_good) {
        error_set(error, "\"%.400s/%s\" is not a part of a store", from, file->name);
        is_good = store_copy_apply(store, part.data, part.size);
    }
    buffer_clear(&part);
    if (!is_good)
        return false;
    error_set(error,
              "cannot write the store: the data directory needs free space of twice its size");
    return store_settle(store, WAIT_MS);
}

bool backup_parts_build(const char *from, const struct backup_files *files, const char *folder,
                        struct error *error)
{
    char chain[BACKUP_PATH_SIZE];
    backup_path(folder, BACKUP_CHAIN, chain);
    backup_use_rights_of(folder);
    struct store *store = store_lmdb_open(&(struct store_lmdb_options){.path = chain}, error);
    backup_use_own_rights();
    bool is_built = store != nullptr;
    for (size_t i = 0; is_built && i < files->count; i++)
        is_built = !backup_is_part(files->items[i].name) ||
                   apply_part(from, &files->items[i], store, error);
    (void)store_close(store);
    return is_built;
}
