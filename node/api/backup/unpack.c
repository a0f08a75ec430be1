#include "node/api/backup/unpack.h"
#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/api/actions/backup_archive.h"
#include "node/api/backup/folder.h"
#include "node/base/json/json.h"
#include "node/base/memory.h"

// Each part of the store has at least a megabyte, so even the largest upload stays below this
// limit.
#define ENTRIES_MAX 100000
#define PATH_SIZE   260 // prefix and name of a header

#define USE_DOWNLOAD "choose the file shoal-backup.tar that Settings has downloaded"
#define COPY_AGAIN   "copy or download it again, or use another backup"

struct backup_unpack {
    const char *folder;
    struct tar_header header;
    size_t header_size;     // received so far
    uint64_t left, padding; // remaining bytes of the current entry
    int file;               // -1: the content is skipped
    size_t entries_count;
    bool has_ended;
};

struct backup_unpack *backup_unpack_new(const char *folder)
{
    struct backup_unpack *unpack = memory_new(1, sizeof(*unpack));
    unpack->folder = folder;
    unpack->file = -1;
    return unpack;
}

static void close_file(struct backup_unpack *unpack)
{
    if (unpack->file >= 0)
        close(unpack->file);
    unpack->file = -1;
}

void backup_unpack_free(struct backup_unpack *unpack)
{
    if (unpack == nullptr)
        return;
    close_file(unpack);
    free(unpack);
}

static bool read_octal(const char *field, size_t size, uint64_t *number)
{
    size_t i = 0;
    while (i < size && field[i] == ' ')
        i++;
    size_t first = i;
    for (*number = 0; i < size && field[i] >= '0' && field[i] <= '7'; i++)
        *number = *number * 8 + (uint64_t)(field[i] - '0');
    return i > first && (i == size || field[i] == ' ' || field[i] == '\0');
}

static bool is_intact(const struct tar_header *header)
{
    uint64_t stated;
    return memcmp(header->magic, "ustar", strlen("ustar")) == 0 &&
           read_octal(header->checksum, sizeof(header->checksum), &stated) &&
           stated == backup_archive_checksum(header);
}

static bool refuse_foreign(const struct backup_unpack *unpack, struct error *error)
{
    // The first bytes of gzip, zip, bzip2, xz, zstd and 7z.
    static const char *const marks[] = {"\x1f\x8b", "PK\3\4",           "BZh",
                                        "\3757zXZ", "\x28\xb5\x2f\xfd", "7z\xbc\xaf"};
    for (size_t i = 0; i < sizeof(marks) / sizeof(marks[0]); i++) {
        if (memcmp(unpack->header.name, marks[i], strlen(marks[i])) == 0)
            return error_set(error, "the file is compressed: decompress it, and " USE_DOWNLOAD);
    }
    return error_set(error, "the file is not a backup of shoal: " USE_DOWNLOAD);
}

static bool refuse_entry(const char *path, const char *fault, struct error *error)
{
    return error_set(error, "the file is not a backup of shoal: its entry \"%s\" %s; " USE_DOWNLOAD,
                     json_text_is_plain(path, strlen(path)) ? path : "?", fault);
}

// Returns the file name under which a tar entry is unpacked; nullptr if a backup has no such file.
// Any folders may come before it, as in a tar file of the directory that `shoal backup` writes.
static const char *name_of(const char *path)
{
    if (path[0] == '/' || strstr(path, "../") != nullptr)
        return nullptr;
    const char *slash = strrchr(path, '/'), *store = strstr(path, "/" BACKUP_STORE);
    const char *name = slash == nullptr ? path : slash + 1;
    if (strcmp(store == nullptr ? path : store + 1, BACKUP_STORE) == 0)
        return BACKUP_STORE;
    return backup_is_file_name(name) || strcmp(name, BACKUP_DOCUMENT) == 0 ? name : nullptr;
}

static bool create_file(struct backup_unpack *unpack, const char *path, struct error *error)
{
    char chain[BACKUP_PATH_SIZE];
    const char *name = name_of(path);
    if (name == nullptr || strcmp(name, BACKUP_CHAIN) == 0)
        return refuse_entry(path, "has a name that no backup has", error);
    bool is_store = strcmp(name, BACKUP_STORE) == 0;
    if (!is_store && unpack->left > BACKUP_ARCHIVE_PIECE_MAX)
        return refuse_entry(path, "is too large", error);
    if (backup_has(unpack->folder, name))
        return refuse_entry(path, "appears twice", error);
    backup_path(unpack->folder, BACKUP_CHAIN, chain);
    if (is_store)
        (void)mkdir(chain, 0700); // after a failure, backup_create reports the error
    unpack->file = backup_create(unpack->folder, name, error);
    return unpack->file >= 0;
}

static bool begin_entry(struct backup_unpack *unpack, struct error *error)
{
    char path[PATH_SIZE];
    const struct tar_header *header = &unpack->header;
    close_file(unpack);
    unpack->has_ended = sodium_is_zero((const uint8_t *)header, sizeof(*header)) == 1;
    if (unpack->has_ended && unpack->entries_count > 0)
        return true;
    if (!is_intact(header) || !read_octal(header->size, sizeof(header->size), &unpack->left))
        return unpack->entries_count == 0 ? refuse_foreign(unpack, error)
                                          : error_set(error, "the file is damaged: " COPY_AGAIN);
    unpack->padding = (TAR_BLOCK_SIZE - unpack->left % TAR_BLOCK_SIZE) % TAR_BLOCK_SIZE;
    // The format of GNU tar has a blank after "ustar", and no prefix.
    bool has_prefix = header->magic[5] == '\0' && header->prefix[0] != '\0';
    snprintf(path, sizeof(path), "%.*s%s%.*s", has_prefix ? (int)sizeof(header->prefix) : 0,
             header->prefix, has_prefix ? "/" : "", (int)sizeof(header->name), header->name);
    if (++unpack->entries_count > ENTRIES_MAX)
        return refuse_entry(path, "is one too many", error);
    // Folders and the extended headers of pax have nothing that a restore needs.
    if (header->type == '5' || header->type == 'x' || header->type == 'g')
        return true;
    if (header->type != '0' && header->type != '\0')
        return refuse_entry(path, "is a link or a special file", error);
    return create_file(unpack, path, error);
}

// Consumes bytes of the current header, content or padding. Returns their number, or 0 on error.
static size_t take(struct backup_unpack *unpack, const uint8_t *bytes, size_t size,
                   struct error *error)
{
    uint64_t *remainder = unpack->left > 0 ? &unpack->left : &unpack->padding;
    size_t wanted = *remainder == 0 ? TAR_BLOCK_SIZE - unpack->header_size : SIZE_MAX;
    size = size < wanted ? size : wanted;
    if (*remainder == 0) {
        memcpy((uint8_t *)&unpack->header + unpack->header_size, bytes, size);
        unpack->header_size = (unpack->header_size + size) % TAR_BLOCK_SIZE;
        return unpack->header_size > 0 || begin_entry(unpack, error) ? size : 0;
    }
    size = size < *remainder ? size : (size_t)*remainder;
    ssize_t taken =
        unpack->left > 0 && unpack->file >= 0 ? write(unpack->file, bytes, size) : (ssize_t)size;
    if (taken <= 0)
        return error_set(error, "cannot write to \"%.400s\": %s; free some space on its disk",
                         unpack->folder, strerror(errno));
    *remainder -= (uint64_t)taken;
    return (size_t)taken;
}

bool backup_unpack_add(struct backup_unpack *unpack, const uint8_t *bytes, size_t size,
                       struct error *error)
{
    for (size_t at = 0; at < size && !unpack->has_ended;) {
        size_t taken = take(unpack, bytes + at, size - at, error);
        if (taken == 0)
            return false;
        at += taken;
    }
    return true;
}

bool backup_unpack_end(const struct backup_unpack *unpack, struct error *error)
{
    if (unpack->entries_count > 0 && !unpack->has_ended)
        return error_set(error, "the file is incomplete: " COPY_AGAIN);
    return backup_has(unpack->folder, BACKUP_DOCUMENT) || refuse_foreign(unpack, error);
}
