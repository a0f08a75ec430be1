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
#include "node/api/backup/kept.h"
#include "node/api/backup/parts.h"
#include "node/api/backup/restore.h"
#include "node/api/backup/unpack.h"
#include "node/base/json/json.h"
#include "node/base/memory.h"
#include "node/mining/swarm/identity_file.h"
#include "sharechain/store/store.h"

#define UPLOAD_FOLDER "restore.upload"
#define READY_FOLDER  "restore.ready"
#define CLIENT_FILE   "restore.client" // the uploader, and what stays of the node
#define CLIENT_TOKENS 16
// Free disk space needed, as a multiple of the upload's size. The store is larger than its parts,
// and the restore copies it.
#define ROOM_FACTOR 3
#define ROOM_EXTRA  (16u << 20) // the running node keeps writing
#define MEGABYTE    1000000

struct backup_upload {
    struct backup_machine machine;
    bool keeps_identity;
    char folder[BACKUP_PATH_SIZE];
    int lock; // locks the folder; -1 unless this upload has made it and must remove it
    struct backup_unpack *unpack;
};

struct backup_upload *backup_upload_new(const struct backup_machine *machine, bool keeps_identity)
{
    struct backup_upload *upload = memory_new(1, sizeof(*upload));
    upload->machine = *machine;
    upload->keeps_identity = keeps_identity;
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
            (!upload->keeps_identity && strcmp(name, IDENTITY_FILE_NAME) == 0))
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

// All that can fail happens here, while the browser waits for the result and the node still runs.
bool backup_upload_check(struct backup_upload *upload, struct error *note, struct error *error)
{
    const char *folder = upload->folder;
    struct backup_machine *machine = &upload->machine;
    struct pool pool;
    struct backup_document document = {.has_files = false};
    bool is_good = backup_unpack_end(upload->unpack, error) &&
                   backup_document_read(folder, &document, error) &&
                   backup_check(folder, &document, error) &&
                   backup_check_usable(folder, &document, &pool, error);
    if (is_good) {
        error_set(note, "The pool is %s.", pool.name);
        if (document.files.lost[0] != '\0')
            error_append(note, " The backup lacks damaged records (%s).", document.files.lost);
        if (!machine->takes_all)
            machine->kept |= backup_kept_find(folder, &document, &machine->config);
        backup_kept_describe(machine->kept, &machine->config, note);
        if ((machine->kept & KEPT_ACCOUNTS) == 0)
            note_accounts(folder, note);
    }
    is_good = is_good && backup_settings_fit(folder, &pool, machine, note, error) &&
              make_store(folder, &document.files, error) &&
              renew_document(upload, &document.files, &pool, error);
    backup_files_clear(&document.files);
    return is_good;
}

static bool write_client(const struct backup_upload *upload, const struct api_identity *who,
                         struct error *error)
{
    struct buffer text = buffer_init(BACKUP_SMALL_MAX);
    struct json_writer writer = json_begin_document(&text);
    json_write_text(&writer, "name", who->name);
    json_write_text(&writer, "token", who->token);
    json_write_text(&writer, "address", who->address);
    json_write_bool(&writer, "new_identity", !upload->keeps_identity);
    json_write_u64(&writer, "kept", upload->machine.kept);
    json_end_object(&writer);
    bool is_written = backup_write(upload->folder, CLIENT_FILE, &text, error);
    buffer_clear(&text);
    return is_written;
}

// The texts are empty if the file is lost.
static struct api_identity read_client(const char *folder, struct backup_document *document)
{
    uint64_t kept = KEPT_ACCOUNTS | KEPT_AUDIT; // the client may have had only a token
    struct api_identity who = {.role = API_ADMIN};
    struct buffer text;
    struct error ignored;
    struct json *json = backup_read(folder, CLIENT_FILE, &text, &ignored)
                            ? json_parse((const char *)text.data, text.size, CLIENT_TOKENS)
                            : nullptr;
    if (json != nullptr) {
        struct json_value root = json_root(json);
        (void)json_to_text(json_get(root, "name"), who.name, sizeof(who.name));
        (void)json_to_text(json_get(root, "token"), who.token, sizeof(who.token));
        (void)json_to_text(json_get(root, "address"), who.address, sizeof(who.address));
        (void)json_to_bool(json_get(root, "new_identity"), &document->wants_new_identity);
        (void)json_to_u64(json_get(root, "kept"), &kept);
    }
    document->kept = (unsigned)kept;
    json_free(json);
    buffer_clear(&text);
    return who;
}

// The uploaded files are not synced to disk. After a power failure, the restore detects a damaged
// file by its hash, and the node keeps its current files.
bool backup_upload_commit(struct backup_upload *upload, const struct api_identity *who,
                          struct error *error)
{
    char ready[BACKUP_PATH_SIZE];
    const char *data = upload->machine.config.data;
    backup_path(data, READY_FOLDER, ready);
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
    struct backup_document document;
    backup_path(data, READY_FOLDER, ready);
    bool is_read = backup_document_read(ready, &document, error);
    const struct api_identity who = read_client(ready, &document);
    bool is_restored = is_read && backup_restore(ready, &document, data, nullptr, error);
    backup_files_clear(&document.files);
    backup_restore_audit(data, &who, is_restored ? "done" : error->text);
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
