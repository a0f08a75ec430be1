#include "node/api/backup/stores.h"
#include <stdio.h>
#include <sys/stat.h>
#include "node/api/backup/check.h"
#include "node/api/backup/parts.h"
#include "node/api/backup/records.h"
#include "node/io/data_store.h"
#include "node/io/pool/carried.h"
#include "node/io/pool/kept.h"

#define WAIT_MS 60000

struct staging {
    const char *from, *data;
    const struct backup_document *document;
    const struct backup_plan *plan;
    char work[BACKUP_PATH_SIZE];
    struct error *error;
};

static bool make_folder(const char *parent, const char *name, struct error *error)
{
    char path[BACKUP_PATH_SIZE];
    backup_use_rights_of(parent);
    bool is_made = mkdir(backup_path(parent, name, path), 0700) == 0 ||
                   backup_fail("create", parent, name, error);
    backup_use_own_rights();
    return is_made;
}

// Checks the file again: a failing disk can return other bytes at each read.
static bool copy_store(const struct staging *staging)
{
    const struct backup_files *files = &staging->document->files;
    const struct backup_file *file = backup_files_find(files, BACKUP_STORE);
    struct error *error = staging->error;
    if (file == nullptr)
        return backup_parts_build(staging->from, files, staging->work, error);
    struct backup_file copied = *file;
    int to = make_folder(staging->work, BACKUP_CHAIN, error)
                 ? backup_create(staging->work, BACKUP_STORE, error)
                 : -1;
    return to >= 0 && backup_copy(staging->from, &copied, to, error) &&
           backup_check_same(staging->from, file, &copied, error);
}

static bool keep_records(const struct staging *staging, struct store *restored)
{
    const struct backup_plan *plan = staging->plan;
    char id[POOL_EARLIER_ID_SIZE];
    struct pool_kept present = {.name = "store.mdb"}, earlier = {.store = nullptr};
    pool_earlier_id(&staging->document->pool_id, id);
    snprintf(earlier.name, sizeof(earlier.name), "%s.mdb", id);
    pool_kept_open(&present, staging->data, &plan->pool);
    if (plan->has_other_pool)
        pool_kept_open(&earlier, staging->data, &plan->pool);
    const struct node_stores node = {.present = present.store,
                                     .twin = plan->has_other_pool ? earlier.store : present.store,
                                     .is_unstarted =
                                         backup_has(staging->data, DATA_STORE_RESTORED_FILE)};
    bool is_kept = backup_records_keep(plan, &node, restored);
    (void)store_close(present.store);
    (void)store_close(earlier.store);
    return is_kept || error_set(staging->error, "the store cannot be read: check the disk");
}

static bool edit_store(const struct staging *staging)
{
    char chain[BACKUP_PATH_SIZE];
    backup_path(staging->work, BACKUP_CHAIN, chain);
    backup_use_rights_of(staging->data);
    struct store *store =
        store_lmdb_open(&(struct store_lmdb_options){.path = chain}, staging->error);
    bool is_edited = store != nullptr && keep_records(staging, store);
    // The present pool has lost its store, so its next one gets the receivers of the backup.
    if (is_edited && backup_plan_stays_away(staging->plan) &&
        !backup_has(staging->data, BACKUP_STORE))
        is_edited = pool_carried_save(store, staging->data, staging->error);
    // The marker file is only for the store in use. A return to this pool must know it, too.
    if (is_edited && backup_plan_stays_away(staging->plan))
        record_put(store, RECORD_RESTORED, RECORD_NO_KEY, RECORD_NO_KEY);
    is_edited = is_edited && (store_settle_unless_full(store, WAIT_MS) ||
                              error_set(staging->error, "cannot write the store: free some space "
                                                        "in the data directory"));
    (void)store_close(store);
    backup_use_own_rights();
    return is_edited;
}

static void name_earlier(const struct hash256 *pool, char out[BACKUP_NAME_SIZE])
{
    char id[POOL_EARLIER_ID_SIZE];
    pool_earlier_id(pool, id);
    snprintf(out, BACKUP_NAME_SIZE, BACKUP_CHAIN "/%s.mdb", id);
}

// The intake also reads a store with a number, so its payments stay (books/intake.h).
static void number_earlier(const char *data, const char *name, char out[BACKUP_NAME_SIZE])
{
    unsigned number = 0;
    do
        snprintf(out, BACKUP_NAME_SIZE, "%.64s.%u", name, ++number);
    while (backup_has(data, out));
}

static bool place_store(const struct staging *staging, struct replacement *replacement)
{
    const struct backup_plan *plan = staging->plan;
    const char *data = staging->data;
    char built[BACKUP_PATH_SIZE], name[BACKUP_NAME_SIZE], numbered[BACKUP_NAME_SIZE];
    backup_path(staging->work, BACKUP_STORE, built);
    if (backup_plan_stays_away(plan)) {
        name_earlier(&staging->document->pool_id, name);
        number_earlier(data, name, numbered);
        replacement_move(replacement, name, numbered);
        return replacement_adopt(replacement, name, built, staging->error);
    }
    if (backup_plan_changes_pool(plan) && !hash_is_zero(&plan->pool.id)) {
        // An older store of the pool may have that name. A number changes nothing about its use.
        backup_use_rights_of(data);
        bool has_room = !backup_has(data, BACKUP_STORE) ||
                        pool_earlier_free_name(data, &plan->pool.id) ||
                        backup_fail("rename a store in", data, BACKUP_CHAIN, staging->error);
        backup_use_own_rights();
        if (!has_room)
            return false;
        name_earlier(&plan->pool.id, name);
        replacement_move(replacement, BACKUP_STORE, name);
    }
    return replacement_adopt(replacement, BACKUP_STORE, built, staging->error);
}

bool backup_stores_stage(const char *from, const struct backup_document *document,
                         const struct backup_plan *plan, struct replacement *replacement,
                         struct error *error)
{
    const char *data = replacement_folder(replacement);
    struct staging staging = {
        .from = from, .data = data, .document = document, .plan = plan, .error = error};
    backup_path(data, BACKUP_WORK, staging.work);
    bool is_staged = make_folder(data, BACKUP_WORK, error) && copy_store(&staging) &&
                     (!backup_plan_is_related(plan) || edit_store(&staging)) &&
                     place_store(&staging, replacement);
    backup_remove_folder(staging.work);
    return is_staged;
}
