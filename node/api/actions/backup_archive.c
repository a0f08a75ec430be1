#include "node/api/actions/backup_archive.h"
#include <fcntl.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/api/actions/backup_files.h"
#include "node/base/memory.h"
#include "node/base/secret.h"

#define READ_SIZE 65536

struct backup_archive {
    char data[CONFIG_TEXT_SIZE];
    struct pool pool;
    int64_t time_s;
    struct buffer content; // of the next file; at first the configuration
    bool has_begun;
    struct backup_files small; // of the data directory
    size_t small_done, parts_count;
    struct backup_files written;
};

unsigned backup_archive_checksum(const struct tar_header *header)
{
    struct tar_header blank = *header;
    unsigned sum = 0;
    memset(blank.checksum, ' ', sizeof(blank.checksum));
    for (size_t i = 0; i < sizeof(blank); i++)
        sum += ((const uint8_t *)&blank)[i];
    return sum;
}

static void write_zeros(struct buffer *out, size_t size)
{
    const uint8_t zeros[2 * TAR_BLOCK_SIZE] = {};
    write_bytes(out, zeros, size);
}

// Unpacked files are for their owner only. `name` nullptr: the folder itself.
static void write_header(const struct backup_archive *archive, const char *name, size_t size,
                         struct buffer *out)
{
    struct tar_header header = {.name = BACKUP_ARCHIVE_FOLDER "/",
                                .mode = "0000700",
                                .user = "0000000",
                                .group = "0000000",
                                .type = '5',
                                .magic = "ustar",
                                .version = {'0', '0'}};
    if (name != nullptr) {
        snprintf(header.prefix, sizeof(header.prefix), BACKUP_ARCHIVE_FOLDER);
        memset(header.name, 0, sizeof(header.name));
        memcpy(header.name, name, strlen(name));
        snprintf(header.mode, sizeof(header.mode), "0000600");
        header.type = '0';
    }
    snprintf(header.size, sizeof(header.size), "%011" PRIo32, (uint32_t)size);
    snprintf(header.time, sizeof(header.time), "%011" PRIo32, (uint32_t)archive->time_s);
    memset(header.checksum, ' ', sizeof(header.checksum));
    snprintf(header.checksum, sizeof(header.checksum), "%06o",
             backup_archive_checksum(&header) & 0777777);
    write_bytes(out, &header, sizeof(header));
}

// Writes archive->content as a file, and empties it.
static void write_file(struct backup_archive *archive, const char *name, struct buffer *out)
{
    struct buffer *content = &archive->content;
    struct backup_file *file = backup_files_add(&archive->written, name);
    file->bytes = content->size;
    crypto_hash_sha256(file->sha256.bytes, content->data, content->size);
    write_header(archive, name, content->size, out);
    write_bytes(out, content->data, content->size);
    write_zeros(out, (TAR_BLOCK_SIZE - content->size % TAR_BLOCK_SIZE) % TAR_BLOCK_SIZE);
    out->failed = out->failed || content->failed;
    sodium_memzero(content->data, content->size);
    buffer_reset(content);
}

static bool write_beginning(struct backup_archive *archive, struct buffer *out)
{
    DIR *folder = opendir(archive->data);
    bool is_listed = folder != nullptr && backup_files_list(folder, &archive->small);
    if (folder != nullptr)
        closedir(folder);
    archive->has_begun = true;
    write_header(archive, nullptr, 0, out);
    write_file(archive, CONFIG_SETUP_FILE, out);
    pool_write_text(&archive->pool, &archive->content);
    write_file(archive, BACKUP_POOL, out);
    return is_listed;
}

// Adds a small file of the data directory. A name that is too long for tar is skipped; the node's
// own files have short names.
static bool write_small(struct backup_archive *archive, const char *name, struct buffer *out)
{
    char path[BACKUP_PATH_SIZE];
    struct buffer *content = &archive->content;
    if (strlen(name) > TAR_NAME_MAX)
        return true;
    snprintf(path, sizeof(path), "%s/%s", archive->data, name);
    int file = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (file < 0)
        return false;
    ssize_t size = 1;
    while (size > 0 && buffer_reserve(content, READ_SIZE)) {
        size = read(file, content->data + content->size, READ_SIZE);
        content->size += size > 0 ? (size_t)size : 0;
    }
    close(file);
    write_file(archive, name, out);
    return size == 0;
}

// Adds the next part of the store. BACKUP_DOCUMENT follows the last part: without it, a restore
// refuses the folder of a broken download.
static enum store_copy_part write_part(struct backup_archive *archive, struct store_copy *copy,
                                       struct buffer *out)
{
    char name[BACKUP_NAME_SIZE];
    enum store_copy_part state = store_copy_next(copy, &archive->content);
    backup_part_name(++archive->parts_count, name);
    write_file(archive, name, out);
    if (state != STORE_COPY_LAST)
        return state;
    memcpy(archive->written.lost, store_copy_loss(copy).text, STORE_LOST_SIZE);
    backup_files_write(BACKUP_ARCHIVE_FOLDER, &archive->pool, STORE_SCHEMA, &archive->written,
                       &archive->content);
    write_file(archive, BACKUP_DOCUMENT, out);
    write_zeros(out, (size_t)2 * TAR_BLOCK_SIZE);
    return state;
}

enum store_copy_part backup_archive_next(struct backup_archive *archive, struct store_copy *copy,
                                         struct buffer *out)
{
    if (archive->has_begun && archive->small_done == archive->small.count)
        return write_part(archive, copy, out);
    bool is_read = archive->has_begun
                       ? write_small(archive, archive->small.items[archive->small_done++].name, out)
                       : write_beginning(archive, out);
    return is_read ? STORE_COPY_MORE : STORE_COPY_FAILED;
}

struct backup_archive *backup_archive_new(const struct config *config, const struct pool *pool,
                                          struct wall_time now)
{
    struct backup_archive *archive = memory_new(1, sizeof(*archive));
    memcpy(archive->data, config->data, sizeof(archive->data));
    archive->pool = *pool;
    archive->time_s = wall_seconds(now);
    archive->content = buffer_init(BACKUP_ARCHIVE_PIECE_MAX / 4 * 3);
    config_write_setup(config, &archive->content);
    return archive;
}

void backup_archive_free(struct backup_archive *archive)
{
    if (archive == nullptr)
        return;
    secret_clear(&archive->content);
    backup_files_clear(&archive->small);
    backup_files_clear(&archive->written);
    free(archive);
}
