#include "node/api/backup/upload.h"
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include "node/api/backup/check.h"
#include "node/api/backup/parts.h"
#include "node/api/backup/plan_text.h"
#include "node/api/backup/restore.h"
#include "node/api/backup/unpack.h"
#include "node/base/json/json.h"
#include "node/base/memory.h"
#include "node/base/secret.h"
#include "node/io/pool/kept.h"
#include "node/io/pool/value.h"
#include "node/mining/swarm/identity_file.h"
#include "sharechain/store/store.h"

#define UPLOAD_FOLDER "restore.upload"
#define READY_FOLDER  "restore.ready"
#define CLIENT_FILE   "restore.client" // the uploader, and the plan
#define CLIENT_TOKENS 32
// Free disk space needed, as a multiple of the upload's size. The store is larger than its parts,
// and the restore copies it.
#define ROOM_FACTOR 3
#define ROOM_EXTRA  (16u << 20) // the running node keeps writing
#define MEGABYTE    1000000

struct backup_upload {
    struct backup_machine machine;
    char folder[BACKUP_PATH_SIZE];
    int lock; // locks the folder; -1 unless this upload has made it and must remove it
    struct backup_unpack *unpack;
};

struct backup_upload *backup_upload_new(const struct backup_machine *machine)
{
    struct backup_upload *upload = memory_new(1, sizeof(*upload));
    upload->machine = *machine;
    upload->lock = -1;
    backup_path(machine->config.data, UPLOAD_FOLDER, upload->folder);
    upload->unpack = backup_unpack_new(upload->folder);
    return upload;
}

void backup_upload_free(struct backup_upload *upload)
{
    if (upload == nullptr)
        return;
    backup_unpack_free(upload->unpack);
    if (upload->lock >= 0) {
        backup_remove_folder(upload->folder);
        close(upload->lock);
    }
    memory_free_secret(upload, sizeof(*upload));
}

// Returns a descriptor that locks the folder; -1 if it is missing or another upload has locked it.
// Other errors of flock are ignored, because some network file systems have no locks.
static int lock_folder(const char *folder)
{
    int lock = open(folder, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (lock < 0 || flock(lock, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK)
        return lock;
    close(lock);
    return -1;
}

static void remove_abandoned(const char *folder)
{
    int lock = lock_folder(folder);
    if (lock < 0)
        return;
    backup_remove_folder(folder);
    close(lock);
}

static bool check_room(const char *data, uint64_t bytes, struct error *error)
{
    struct statvfs disk;
    if (statvfs(data, &disk) != 0)
        return backup_fail("read", data, "", error);
    uint64_t room = (uint64_t)disk.f_bavail * disk.f_frsize;
    uint64_t needed = ROOM_FACTOR * bytes + ROOM_EXTRA;
    return room >= needed ||
           error_set(error,
                     "the file is too large for the disk of the node: the restore needs %" PRIu64
                     " MB, and %" PRIu64 " MB are free; free some space there",
                     needed / MEGABYTE + 1, room / MEGABYTE);
}

bool backup_upload_begin(struct backup_upload *upload, uint64_t bytes, struct error *error)
{
    const char *data = upload->machine.config.data;
    remove_abandoned(upload->folder);
    if (!check_room(data, bytes, error))
        return false;
    if (mkdir(upload->folder, 0700) == 0)
        upload->lock = lock_folder(upload->folder);
    else if (errno == EEXIST)
        return error_set(error, "the node still works on an earlier upload; try again later");
    return upload->lock >= 0 || backup_fail("create", data, UPLOAD_FOLDER, error);
}

bool backup_upload_add(struct backup_upload *upload, const uint8_t *bytes, size_t size,
                       struct error *error)
{
    return backup_unpack_add(upload->unpack, bytes, size, error);
}

static bool make_store(const char *folder, const struct backup_files *files, struct error *error)
{
    char chain[BACKUP_PATH_SIZE];
    if (backup_files_find(files, BACKUP_STORE) != nullptr)
        return true;
    backup_path(folder, BACKUP_CHAIN, chain);
    backup_remove_folder(chain); // a store that the document does not list is unchecked
    return backup_parts_build(folder, files, folder, error);
}

// Lists the files as they are now: with a store in place of its parts, and with fitted settings.
static bool renew_document(const struct backup_upload *upload, const struct backup_files *before,
                           const struct pool *pool, struct error *error)
{
    char path[BACKUP_PATH_SIZE];
    struct backup_files files = {.count = 0};
    backup_files_add(&files, BACKUP_STORE);
    for (size_t i = 0; i < before->count; i++) {
        const char *name = before->items[i].name;
        if (backup_is_part(name) ||
            (upload->machine.plan.wants_new_identity && strcmp(name, IDENTITY_FILE_NAME) == 0))
            (void)unlink(backup_path(upload->folder, name, path));
        else if (strcmp(name, BACKUP_STORE) != 0)
            backup_files_add(&files, name);
    }
    bool is_good = true;
    for (size_t i = 0; is_good && i < files.count; i++)
        is_good = backup_measure(upload->folder, &files.items[i], error);
    struct buffer text = buffer_init(BACKUP_SMALL_MAX);
    backup_files_write(upload->folder, pool, STORE_SCHEMA, &files, &text);
    is_good = is_good && backup_write(upload->folder, BACKUP_DOCUMENT, &text, error);
    buffer_clear(&text);
    backup_files_clear(&files);
    return is_good;
}

// The file of the accounts may be missing, or have only tokens.
static void note_accounts(const char *folder, struct error *note)
{
    size_t count;
    if (backup_check_accounts(folder, &count) && count > 0)
        error_append(note, " Sign in with an account of the backup.");
    else
        error_append(note, " The backup has no account. The Settings page tells how to add one.");
}

static void make_plan(struct backup_upload *upload, const struct backup_document *document)
{
    struct backup_machine *machine = &upload->machine;
    struct pool present = {.chain = nullptr};
    struct error ignored;
    if (!machine->has_node)
        pool_kept_read_active(machine->config.data, &present);
    else if (!pool_value_read(machine->config.pool, &present, &ignored))
        present = (struct pool){.chain = nullptr};
    machine->plan.needs_settings = !machine->has_node;
    backup_plan_make(&machine->plan, upload->folder, document, &machine->config, &present);
}

static bool prepare(struct backup_upload *upload, const struct backup_document *document,
                    const struct pool *pool, struct error *note, struct error *error)
{
    const char *folder = upload->folder;
    const struct backup_machine *machine = &upload->machine;
    struct error sentences = {.text = ""};
    backup_plan_describe(&machine->plan, folder, pool, &machine->config, &sentences);
    error_set(note, "%s", sentences.text + strlen(" "));
    if (document->files.lost[0] != '\0')
        error_append(note, " The backup lacks damaged records (%s).", document->files.lost);
    if (!backup_plan_keeps(&machine->plan, PART_ACCOUNTS))
        note_accounts(folder, note);
    return (backup_plan_keeps(&machine->plan, PART_SETTINGS) ||
            backup_settings_fit(folder, pool, machine, note, error)) &&
           make_store(folder, &document->files, error) &&
           renew_document(upload, &document->files, pool, error);
}

// All that can fail happens here, while the browser waits for the result and the node still runs.
bool backup_upload_check(struct backup_upload *upload, struct error *note, struct error *error)
{
    const char *folder = upload->folder;
    struct pool pool;
    struct backup_document document = {.has_files = false};
    bool is_good = backup_unpack_end(upload->unpack, error) &&
                   backup_document_read(folder, &document, error) &&
                   backup_check(folder, &document, error) &&
                   backup_check_usable(folder, &document, &pool, error);
    if (is_good)
        make_plan(upload, &document);
    is_good = is_good && backup_plan_check(&upload->machine.plan, &upload->machine.config, error) &&
              (backup_plan_is_undecided(&upload->machine.plan) ||
               prepare(upload, &document, &pool, note, error));
    backup_files_clear(&document.files);
    return is_good;
}

const struct backup_plan *backup_upload_plan(const struct backup_upload *upload)
{
    return &upload->machine.plan;
}

// What step 3 needs to know.
struct upload_client {
    struct api_identity who;
    struct backup_plan plan;
    char proxy[CONFIG_TEXT_SIZE]; // "": the upload has brought none
};

static bool write_client(const struct backup_upload *upload, const struct api_identity *who,
                         struct error *error)
{
    const struct backup_machine *machine = &upload->machine;
    const struct backup_plan *plan = &machine->plan;
    struct buffer text = buffer_init(BACKUP_SMALL_MAX);
    struct json_writer writer = json_begin_document(&text);
    json_write_text(&writer, "name", who->name);
    json_write_text(&writer, "token", who->token);
    json_write_text(&writer, "address", who->address);
    json_write_text(&writer, "proxy", machine->has_new_proxy ? machine->config.proxy : "");
    json_write_bool(&writer, "new_identity", plan->wants_new_identity);
    json_write_u64(&writer, "take", plan->take);
    json_write_u64(&writer, "age", plan->age);
    json_write_u64(&writer, "kept", plan->kept);
    json_write_bool(&writer, "has_other_pool", plan->has_other_pool);
    json_write_hex(&writer, "pool", plan->pool.id.bytes, sizeof(plan->pool.id.bytes));
    json_end_object(&writer);
    bool is_written = backup_write(upload->folder, CLIENT_FILE, &text, error);
    secret_clear(&text);
    return is_written;
}

static bool decode_client(struct json_value root, struct upload_client *client)
{
    struct api_identity *who = &client->who;
    struct backup_plan *plan = &client->plan;
    uint64_t take = 0, age = 0, kept = 0;
    bool is_good = json_to_text(json_get(root, "name"), who->name, sizeof(who->name)) &&
                   json_to_text(json_get(root, "token"), who->token, sizeof(who->token)) &&
                   json_to_text(json_get(root, "address"), who->address, sizeof(who->address)) &&
                   json_to_text(json_get(root, "proxy"), client->proxy, sizeof(client->proxy)) &&
                   json_to_bool(json_get(root, "new_identity"), &plan->wants_new_identity) &&
                   json_to_u64(json_get(root, "take"), &take) && take <= TAKE_KEEP &&
                   json_to_u64(json_get(root, "age"), &age) && age <= AGE_BOTH_CHANGED &&
                   json_to_u64(json_get(root, "kept"), &kept) &&
                   json_to_bool(json_get(root, "has_other_pool"), &plan->has_other_pool) &&
                   json_to_hex(json_get(root, "pool"), &plan->pool.id, sizeof(plan->pool.id));
    plan->is_by_token = who->token[0] != '\0';
    plan->take = (enum backup_take)take;
    plan->age = (enum backup_age)age;
    plan->kept = (unsigned)kept;
    return is_good;
}

// Without the plan that the owner has seen, nothing is restored.
static bool read_client(const char *folder, struct upload_client *client, struct error *error)
{
    struct buffer text;
    bool is_read = backup_read(folder, CLIENT_FILE, &text, error);
    struct json *json =
        is_read ? json_parse((const char *)text.data, text.size, CLIENT_TOKENS) : nullptr;
    is_read = is_read && ((json != nullptr && decode_client(json_root(json), client)) ||
                          error_set(error, "its file " CLIENT_FILE " is damaged; upload it again"));
    json_free(json);
    secret_clear(&text);
    return is_read;
}

// The uploaded files are not synced to disk. After a power failure, the restore detects a damaged
// file by its hash, and the node keeps its current files.
bool backup_upload_commit(struct backup_upload *upload, const struct api_identity *who,
                          struct error *error)
{
    char ready[BACKUP_PATH_SIZE];
    const char *data = upload->machine.config.data;
    backup_path(data, READY_FOLDER, ready);
    if (!backup_plan_is_current(&upload->machine.plan, data))
        return error_set(error, "the node has changed since the check; upload the backup again");
    if (!write_client(upload, who, error))
        return false;
    if (rename(upload->folder, ready) != 0)
        return backup_fail("create", data, READY_FOLDER, error);
    close(upload->lock);
    upload->lock = -1;
    return true;
}

bool backup_upload_is_ready(const char *data)
{
    return backup_has(data, READY_FOLDER "/" BACKUP_DOCUMENT);
}

bool backup_upload_restore(const char *data, struct error *error)
{
    char ready[BACKUP_PATH_SIZE];
    struct backup_document document = {.has_files = false};
    backup_path(data, READY_FOLDER, ready);
    struct upload_client client = {.who = {.role = API_ADMIN}};
    struct restoration restore = {.from = ready, .document = &document, .plan = &client.plan};
    bool is_restored = backup_document_read(ready, &document, error) &&
                       read_client(ready, &client, error) &&
                       (restore.replacement = replacement_open(data, error)) != nullptr;
    // After a crash, this step may be repeated although it has already changed the pool.
    if (is_restored && backup_plan_changes_pool(&client.plan)) {
        struct pool present;
        pool_kept_read_active(data, &present);
        client.plan.has_other_pool = !hash_equal(&present.id, &document.pool_id);
    }
    restore.proxy = client.proxy[0] != '\0' ? client.proxy : nullptr;
    is_restored = is_restored && backup_restore(&restore, error);
    replacement_close(restore.replacement);
    backup_files_clear(&document.files);
    backup_restore_audit(data, &client.who, is_restored ? "done" : error->text);
    backup_upload_discard(data);
    return is_restored;
}

// Syncs the rename before a node runs. Otherwise a crash could repeat the restore, which would undo
// that node's work.
void backup_upload_discard(const char *data)
{
    char ready[BACKUP_PATH_SIZE], folder[BACKUP_PATH_SIZE];
    struct error ignored;
    backup_path(data, READY_FOLDER, ready);
    backup_path(data, UPLOAD_FOLDER, folder);
    remove_abandoned(folder);
    if (rename(ready, folder) != 0)
        return;
    (void)backup_sync(data, ".", &ignored);
    remove_abandoned(folder);
}
