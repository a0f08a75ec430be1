#include "node/api/backup/document.h"
#include <string.h>
#include "node/base/json/json.h"
#include "node/config/config.h"
#include "sharechain/store/store.h"

#define TOKENS_MAX (BACKUP_SMALL_MAX / 8)
// The most members that a document of an earlier release has, which lacks "files". A larger
// document without that member is damaged.
#define EARLIER_MEMBERS 8

static bool read_files(struct json_value list, struct backup_files *files)
{
    for (struct json_value row = json_first(list); json_exists(row); row = json_next(row)) {
        char name[BACKUP_NAME_SIZE];
        if (!json_to_text(json_get(row, "name"), name, sizeof(name)) ||
            !backup_is_file_name(name) || backup_files_find(files, name) != nullptr)
            return false;
        struct backup_file *file = backup_files_add(files, name);
        if (!json_to_u64(json_get(row, "bytes"), &file->bytes) ||
            !json_to_hex(json_get(row, "sha256"), file->sha256.bytes, sizeof(file->sha256.bytes)))
            return false;
    }
    char first[BACKUP_NAME_SIZE];
    backup_part_name(1, first);
    return (backup_files_find(files, BACKUP_STORE) != nullptr) !=
               (backup_files_find(files, first) != nullptr) &&
           backup_files_find(files, BACKUP_POOL) != nullptr &&
           backup_files_find(files, CONFIG_SETUP_FILE) != nullptr;
}

static bool read_members(struct json_value root, struct backup_document *document)
{
    struct json_value files = json_get(root, "files");
    char *lost = document->files.lost;
    document->has_files = json_exists(files);
    if (!json_to_text(json_get(root, "lost"), lost, STORE_LOST_SIZE) ||
        !json_text_is_plain(lost, strlen(lost)))
        lost[0] = '\0';
    return json_text_equals(json_get(root, "document"), "backup") &&
           json_to_hex(json_get(root, "pool_id"), document->pool_id.bytes,
                       sizeof(document->pool_id.bytes)) &&
           json_to_u64(json_get(root, "store_bytes"), &document->store_bytes) &&
           (document->has_files ? read_files(files, &document->files)
                                : json_size(root) <= EARLIER_MEMBERS);
}

static bool decode(const char *folder, const struct buffer *text, struct backup_document *document,
                   struct error *error)
{
    uint64_t schema = 0;
    struct json *json = json_parse((const char *)text->data, text->size, TOKENS_MAX);
    bool is_good = json != nullptr && json_to_u64(json_get(json_root(json), "schema"), &schema) &&
                   schema <= STORE_SCHEMA && read_members(json_root(json), document);
    json_free(json);
    if (!is_good)
        error_set(error, "\"%.400s/" BACKUP_DOCUMENT "\" %s", folder,
                  schema > STORE_SCHEMA ? "was written by a newer shoal: install that version first"
                                        : "is damaged; copy the backup again, or use another one");
    return is_good;
}

bool backup_document_read(const char *folder, struct backup_document *document, struct error *error)
{
    struct buffer text;
    struct error reason;
    *document = (struct backup_document){.has_files = false};
    bool is_read = backup_read(folder, BACKUP_DOCUMENT, &text, &reason);
    if (!is_read && strcasestr(folder, ".tar") != nullptr && !backup_has(folder, "."))
        error_set(
            error,
            "unpack the download with \"tar xf %.300s\", then restore the directory shoal-backup",
            folder);
    else if (!is_read)
        error_set(error,
                  "\"%.300s\" has no complete backup (%s): name the directory that \"shoal "
                  "backup\" has written; if it was interrupted, make a new backup",
                  folder, reason.text);
    is_read = is_read && decode(folder, &text, document, error);
    buffer_clear(&text);
    return is_read;
}
