// A backup in which one file has any content; the first byte chooses the file. The others are those
// of a release whose backups have no hashes, so that a check parses them all. The last choices are
// changed bytes in its store, a part of a downloaded store, the journal of an interrupted
// restore, and an uploaded tar file. Each is accepted, or refused with a message.
#include <assert.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/base/json/json.h"
#include "node/api/backup/check.h"
#include "node/api/backup/parts.h"
#include "node/api/backup/unpack.h"
#include "node/api/actions/backup_archive.h"
#include "node/base/memory.h"
#include "node/api/backup/replacement.h"
#include "node/config/config.h"
#include "node/mining/miners/v2_keys.h"
#include "node/mining/miners/tls.h"
#include "node/mining/swarm/identity_file.h"
#include "sharechain/store/copy.h"
#include "tests/fuzz/scratch.h"

#define RELEASE     TEST_DATA "/tests/released/7abf79fc/data/"
#define DATA        "data" // the directory that a restore writes
#define CHANGE_SIZE 4
#define CHANGES_MAX 8

int LLVMFuzzerInitialize(int *argc, char ***argv);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum {
    DOCUMENT,
    POOL,
    CONFIG,
    STORE = 8,
    FILES_COUNT,
    PART = FILES_COUNT,
    JOURNAL,
    ARCHIVE,
    CHOICES_COUNT
};

static const char *const names[FILES_COUNT] = {
    BACKUP_DOCUMENT,    BACKUP_POOL,         CONFIG_SETUP_FILE,
    IDENTITY_FILE_NAME, AUTHORITY_FILE_NAME, MINERS_TLS_FILE_NAME,
    BACKUP_ACCOUNTS,    BACKUP_AUDIT,        BACKUP_STORE};

static struct buffer *originals(void)
{
    static struct buffer files[FILES_COUNT];
    return files;
}

static void make_document(struct buffer *out)
{
    const struct buffer *text = &originals()[POOL];
    struct pool pool;
    struct pool_error wrong;
    if (!pool_parse((const char *)text->data, text->size, &pool, &wrong))
        abort();
    *out = buffer_init(SIZE_MAX);
    struct json_writer writer = json_writer_init(out);
    json_begin_object(&writer, nullptr);
    json_write_text(&writer, "document", "backup");
    json_write_u64(&writer, "schema", 1);
    json_write_hex(&writer, "pool_id", pool.id.bytes, sizeof pool.id.bytes);
    json_write_u64(&writer, "store_bytes", originals()[STORE].size);
    json_end_object(&writer);
}

// The check of the store takes most of the time. A wrong size ends it at once.
static bool check(bool has_store)
{
    struct error error = {};
    struct backup_document document;
    bool is_good = backup_document_read(scratch_folder(), &document, &error);
    for (size_t i = 0; is_good && i < document.files.count; i++) {
        const char *name = document.files.items[i].name;
        assert(strchr(name, '/') == nullptr || strcmp(name, BACKUP_STORE) == 0);
    }
    if (!has_store)
        document.store_bytes = 0;
    is_good = is_good && backup_check(scratch_folder(), &document, &error);
    assert(is_good || strstr(error.text, scratch_folder()) != nullptr);
    backup_files_clear(&document.files);
    return is_good;
}

int LLVMFuzzerInitialize(int *, char ***)
{
    char path[SCRATCH_PATH_SIZE];
    struct buffer *files = originals();
    files[POOL] = scratch_read(RELEASE BACKUP_POOL);
    files[CONFIG] = buffer_init(SIZE_MAX);
    write_text(&files[CONFIG], "upnp = 0\n");
    for (size_t i = CONFIG + 1; i < FILES_COUNT; i++) {
        snprintf(path, sizeof path, RELEASE "node/%s", names[i]);
        files[i] = scratch_read(path);
    }
    make_document(&files[DOCUMENT]);
    if (mkdir(scratch_path(BACKUP_CHAIN, path), 0700) != 0 ||
        mkdir(scratch_path(DATA, path), 0700) != 0)
        abort();
    for (size_t i = 0; i < FILES_COUNT; i++)
        scratch_write(names[i], files[i].data, files[i].size);
    assert(check(true));
    return 0;
}

// The records have no checksums, so the changed ones reach the code that loads a share-chain.
static void write_changed_store(struct reader *input)
{
    struct buffer file = buffer_init(SIZE_MAX);
    write_bytes(&file, originals()[STORE].data, originals()[STORE].size);
    for (size_t i = 0; i < CHANGES_MAX && input->left >= CHANGE_SIZE; i++) {
        uint32_t change = read_u32(input);
        file.data[(change >> 8) % file.size] ^= (uint8_t)change;
    }
    scratch_write(BACKUP_STORE, file.data, file.size);
    buffer_clear(&file);
}

// The store that a restore makes of a part must open without a repair.
static void join(const uint8_t *data, size_t size)
{
    char name[BACKUP_NAME_SIZE];
    struct error error = {};
    char folder[SCRATCH_PATH_SIZE], path[SCRATCH_PATH_SIZE];
    struct backup_files files = {.count = 0};
    backup_part_name(1, name);
    scratch_write(name, data, size);
    if (mkdir(scratch_path(DATA "/joined", folder), 0700) != 0 ||
        !backup_measure(scratch_folder(), backup_files_add(&files, name), &error))
        abort();
    if (backup_parts_build(scratch_folder(), &files, folder, &error)) {
        int joined = open(scratch_path(DATA "/joined/" BACKUP_STORE, path), O_RDONLY);
        assert(store_lmdb_is_intact(joined));
        close(joined);
    } else {
        assert(strstr(error.text, name) != nullptr);
    }
    backup_remove_folder(folder);
    backup_files_clear(&files);
}

// No journal may reach a file outside the data directory.
static void recover(const uint8_t *data, size_t size)
{
    char folder[SCRATCH_PATH_SIZE];
    struct error error = {};
    scratch_write(DATA "/" BACKUP_JOURNAL, data, size);
    if (replacement_recover(scratch_path(DATA, folder), &error) == REPLACEMENT_MIXED)
        assert(error.text[0] != '\0');
    assert(backup_has(scratch_folder(), BACKUP_POOL));
}

// No fuzzer finds checksums, so they are corrected unless the first byte is odd.
static void seal_headers(uint8_t *archive, size_t size)
{
    for (size_t at = 0; at + TAR_BLOCK_SIZE <= size; at += TAR_BLOCK_SIZE) {
        struct tar_header *header = (struct tar_header *)(archive + at);
        if (header->magic[0] == 'u')
            snprintf(header->checksum, sizeof header->checksum, "%06o",
                     backup_archive_checksum(header) & 0777777);
    }
}

// The first byte chooses the size of the pieces. No archive may write outside its folder, or leave
// a file that the removal of the folder misses.
static void unpack_archive(const uint8_t *data, size_t size)
{
    char outer[SCRATCH_PATH_SIZE], folder[SCRATCH_PATH_SIZE];
    struct error error = {};
    if (size < 2 || mkdir(scratch_path("outer", outer), 0700) != 0 ||
        mkdir(scratch_path("outer/upload", folder), 0700) != 0)
        return;
    size_t step = 1 + (size_t)data[0] * 3;
    uint8_t *archive = memory_copy(data + 1, --size);
    if (data[0] % 2 == 0)
        seal_headers(archive, size);
    struct backup_unpack *unpack = backup_unpack_new(folder);
    bool is_good = true;
    for (size_t at = 0; is_good && at < size; at += step)
        is_good =
            backup_unpack_add(unpack, archive + at, size - at < step ? size - at : step, &error);
    is_good = is_good && backup_unpack_end(unpack, &error);
    assert(is_good != error_is_set(&error));
    backup_unpack_free(unpack);
    free(archive);
    backup_remove_folder(folder);
    if (rmdir(outer) != 0)
        abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0)
        return 0;
    size_t choice = data[0] % CHOICES_COUNT;
    struct reader input = reader_init(data + 1, size - 1);
    if (choice >= FILES_COUNT) {
        (choice == PART ? join : choice == JOURNAL ? recover : unpack_archive)(data + 1, size - 1);
        return 0;
    }
    if (choice == STORE)
        write_changed_store(&input);
    else
        scratch_write(names[choice], data + 1, size - 1);
    (void)check(choice == STORE);
    scratch_write(names[choice], originals()[choice].data, originals()[choice].size);
    return 0;
}
