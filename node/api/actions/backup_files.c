#include "node/api/actions/backup_files.h"
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include "node/api/accounts/owner_history.h"
#include "node/api/accounts/access.h"
#include "node/base/json/json.h"
#include "node/base/memory.h"
#include "node/config/proxy.h"
#include "node/config/setup.h"
#include "node/io/data_store.h"
#include "node/io/net/loop.h"
#include "node/io/start_failure.h"
#include "node/mining/miners/v2_keys.h"
#include "node/mining/miners/tls.h"
#include "node/mining/swarm/identity_file.h"

struct backup_file *backup_files_add(struct backup_files *files, const char *name)
{
    files->items = memory_grow(files->items, files->count, &files->capacity, sizeof(*files->items));
    struct backup_file *file = &files->items[files->count++];
    *file = (struct backup_file){.bytes = 0};
    snprintf(file->name, sizeof(file->name), "%.*s", BACKUP_NAME_SIZE - 1, name);
    return file;
}

const struct backup_file *backup_files_find(const struct backup_files *files, const char *name)
{
    for (size_t i = 0; i < files->count; i++) {
        if (strcmp(files->items[i].name, name) == 0)
            return &files->items[i];
    }
    return nullptr;
}

void backup_files_clear(struct backup_files *files)
{
    free(files->items);
    *files = (struct backup_files){.count = 0};
}

const char *backup_node_file(size_t index)
{
    static const char *const names[] = {IDENTITY_FILE_NAME,
                                        AUTHORITY_FILE_NAME,
                                        MINERS_TLS_FILE_NAME,
                                        BACKUP_ACCOUNTS,
                                        BACKUP_AUDIT,
                                        BACKUP_AUDIT_OLD,
                                        BACKUP_LOCKOUTS,
                                        V2_SERVER_KEY_FILE_NAME,
                                        V2_CERTIFICATE_FILE_NAME,
                                        OWNER_HISTORY_FILE};
    return index < sizeof(names) / sizeof(names[0]) ? names[index] : nullptr;
}

// Lock files and unfinished files are left out, as are names that BACKUP_DOCUMENT cannot hold as
// plain JSON text.
bool backup_is_file_name(const char *name)
{
    size_t size = strlen(name);
    if (strchr(name, '/') != nullptr)
        return strcmp(name, BACKUP_STORE) == 0;
    return size > 0 && size < BACKUP_NAME_SIZE && strcmp(name, ".") != 0 &&
           strcmp(name, "..") != 0 && json_text_is_plain(name, size) &&
           strcmp(name, BACKUP_DOCUMENT) != 0 && strcmp(name, BACKUP_JOURNAL) != 0 &&
           fnmatch("*.lock", name, 0) != 0 && fnmatch("*.new", name, 0) != 0 &&
           fnmatch("*" BACKUP_STAGED, name, 0) != 0 && fnmatch("*" BACKUP_REPLACED, name, 0) != 0;
}

bool backup_is_left_out(const char *name)
{
    return strcmp(name, START_FAILURE_FILE) == 0 || strcmp(name, CONFIG_SETUP_BEFORE) == 0 ||
           strcmp(name, BACKUP_DAMAGED_SETUP) == 0 || strcmp(name, CONFIG_PROXY_COPY) == 0 ||
           strcmp(name, DATA_STORE_RESTORED_FILE) == 0 ||
           strcmp(name, DATA_STORE_UNSAVED_FILE) == 0 ||
           strcmp(name, DATA_STORE_CHANGING_FILE) == 0 ||
           strcmp(name, IDENTITY_PROXY_FILE_NAME) == 0 || strcmp(name, ACCESS_USES_FILE) == 0;
}

void backup_part_name(size_t number, char out[BACKUP_NAME_SIZE])
{
    snprintf(out, BACKUP_NAME_SIZE, "store-%06zu.part", number);
}

bool backup_is_part(const char *name)
{
    return fnmatch("store-[0-9]*.part", name, 0) == 0;
}

// The node's own files are listed even if they are symbolic links, for example to a mounted secret.
static bool is_listed(int folder, const char *name)
{
    struct stat status;
    int flags = AT_SYMLINK_NOFOLLOW;
    for (size_t i = 0; backup_node_file(i) != nullptr; i++)
        flags = strcmp(name, backup_node_file(i)) == 0 ? 0 : flags;
    return backup_is_file_name(name) && !backup_is_part(name) && strcmp(name, BACKUP_POOL) != 0 &&
           strcmp(name, CONFIG_SETUP_FILE) != 0 && !backup_is_left_out(name) &&
           fstatat(folder, name, &status, flags) == 0 && S_ISREG(status.st_mode) &&
           status.st_size <= BACKUP_SMALL_MAX;
}

bool backup_files_list(DIR *folder, struct backup_files *files)
{
    const struct dirent *entry;
    for (errno = 0; (entry = readdir(folder)) != nullptr; errno = 0) {
        if (is_listed(dirfd(folder), entry->d_name))
            backup_files_add(files, entry->d_name);
    }
    return errno == 0;
}

static uint64_t store_bytes(const struct backup_files *files)
{
    uint64_t bytes = 0;
    for (size_t i = 0; i < files->count; i++) {
        const char *name = files->items[i].name;
        if (strcmp(name, BACKUP_STORE) == 0 || backup_is_part(name))
            bytes += files->items[i].bytes;
    }
    return bytes;
}

void backup_files_write(const char *folder, const struct pool *pool, uint32_t schema,
                        const struct backup_files *files, struct buffer *out)
{
    struct json_writer writer = json_begin_document(out);
    json_write_text(&writer, "document", "backup");
    json_write_i64(&writer, "now", wall_seconds(net_wall_clock(nullptr)));
    json_write_text(&writer, "version", SHOAL_VERSION);
    json_write_u64(&writer, "schema", schema);
    json_write_text(&writer, "pool", pool->name);
    json_write_hex(&writer, "pool_id", pool->id.bytes, sizeof(pool->id.bytes));
    json_write_text(&writer, "directory", folder);
    json_write_u64(&writer, "store_bytes", store_bytes(files));
    if (files->lost[0] != '\0')
        json_write_text(&writer, "lost", files->lost);
    json_begin_array(&writer, "files");
    for (size_t i = 0; i < files->count; i++) {
        const struct backup_file *file = &files->items[i];
        json_begin_object(&writer, nullptr);
        json_write_text(&writer, "name", file->name);
        json_write_u64(&writer, "bytes", file->bytes);
        json_write_hex(&writer, "sha256", file->sha256.bytes, sizeof(file->sha256.bytes));
        json_end_object(&writer);
    }
    json_end_array(&writer);
    json_end_object(&writer);
    write_text(out, "\n");
}
