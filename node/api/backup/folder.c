#include "node/api/backup/folder.h"
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/api/actions/backup_archive.h"
#include "node/base/memory.h"
#include "node/io/descriptor.h"
#include "node/io/private_file.h"

#define STEP_BYTES (1u << 20)

static bool is_name(const char *name)
{
    return strcmp(name, ".") != 0 && strcmp(name, "..") != 0;
}

void backup_use_rights_of(const char *folder)
{
    struct stat status;
    if (geteuid() != 0 || stat(folder, &status) != 0 ||
        (status.st_uid == 0 && status.st_gid == getegid()))
        return;
    // Cannot fail for root. If it did, the files would belong to root.
    if (setegid(status.st_gid) == 0 && seteuid(status.st_uid) == 0)
        return;
}

void backup_use_own_rights(void)
{
    if (geteuid() == getuid() && getegid() == getgid()) // a sandbox may forbid the calls below
        return;
    if (seteuid(getuid()) == 0 && setegid(getgid()) == 0)
        return;
}

const char *backup_path(const char *folder, const char *name, char out[BACKUP_PATH_SIZE])
{
    snprintf(out, BACKUP_PATH_SIZE, "%s/%s", folder, name);
    return out;
}

bool backup_has(const char *folder, const char *name)
{
    char path[BACKUP_PATH_SIZE];
    return access(backup_path(folder, name, path), F_OK) == 0;
}

bool backup_fail(const char *verb, const char *folder, const char *name, struct error *error)
{
    return error_set(error, "cannot %s \"%.400s/%.250s\": %s", verb, folder, name, strerror(errno));
}

// The owner may be unable to enter a parent of the folder, such as /root. The path then begins at a
// descriptor that root has opened.
int backup_enter(const char *folder, const char *name, char out[BACKUP_PATH_SIZE])
{
    int entered = geteuid() == 0 ? open(folder, O_PATH | O_DIRECTORY | O_CLOEXEC) : -1;
    backup_use_rights_of(folder);
    if (entered >= 0 && faccessat(AT_FDCWD, folder, F_OK, AT_EACCESS) != 0)
        snprintf(out, BACKUP_PATH_SIZE, "/proc/self/fd/%d/%s", entered, name);
    else
        backup_path(folder, name, out);
    return entered;
}

void backup_leave(int entered)
{
    int reason = errno;
    backup_use_own_rights();
    if (entered >= 0)
        close(entered);
    errno = reason;
}

static int open_as_owner(const char *folder, const char *name, int flags)
{
    char path[BACKUP_PATH_SIZE];
    int entered = backup_enter(folder, name, path);
    int file = open(path, flags | O_CLOEXEC, 0600);
    backup_leave(entered);
    return file;
}

static DIR *open_folder(const char *path)
{
    int file = open_as_owner(path, "", O_RDONLY | O_DIRECTORY);
    return file < 0 ? nullptr : fdopendir(file);
}

bool backup_list(const char *folder, struct backup_files *files, struct error *error)
{
    DIR *entries = open_folder(folder);
    if (entries == nullptr)
        return backup_fail("read", folder, "", error);
    bool is_read = backup_files_list(entries, files) || backup_fail("read", folder, "", error);
    closedir(entries);
    return is_read;
}

int backup_open(const char *folder, const char *name, struct error *error)
{
    struct stat status;
    int file = open_as_owner(folder, name, O_RDONLY | O_NONBLOCK); // a pipe would block
    if (file < 0) {
        backup_fail("read", folder, name, error);
        return -1;
    }
    if (fstat(file, &status) == 0 && S_ISREG(status.st_mode))
        return file;
    error_set(error, "\"%.400s/%.250s\" is not a regular file", folder, name);
    close(file);
    return -1;
}

int backup_create(const char *folder, const char *name, struct error *error)
{
    int file = open_as_owner(folder, name, O_WRONLY | O_CREAT | O_EXCL);
    if (file < 0)
        backup_fail("create", folder, name, error);
    return file;
}

static bool fail_copy(const struct backup_file *file, struct error *error)
{
    return error_set(error,
                     "cannot write the copy of \"%s\": %s; free some space, or use another disk",
                     file->name, strerror(errno));
}

// Reads a file, sets its size and hash, and copies it to the descriptor `to`, unless that is -1.
static bool read_through(const char *folder, struct backup_file *file, int to, struct error *error)
{
    int from = backup_open(folder, file->name, error);
    if (from < 0)
        return false;
    crypto_hash_sha256_state hash;
    uint8_t *bytes = memory_resize(nullptr, STEP_BYTES, 1);
    bool is_good = true;
    crypto_hash_sha256_init(&hash);
    file->bytes = 0;
    for (ssize_t size; is_good && (size = read(from, bytes, STEP_BYTES)) != 0;) {
        if (size < 0) {
            is_good = backup_fail("read", folder, file->name, error);
            break;
        }
        crypto_hash_sha256_update(&hash, bytes, (size_t)size);
        file->bytes += (uint64_t)size;
        is_good = to < 0 || descriptor_write_all(to, bytes, (size_t)size) || fail_copy(file, error);
    }
    crypto_hash_sha256_final(&hash, file->sha256.bytes);
    memory_free_secret(bytes, file->bytes < STEP_BYTES ? (size_t)file->bytes : STEP_BYTES);
    close(from);
    return is_good;
}

bool backup_measure(const char *folder, struct backup_file *file, struct error *error)
{
    return read_through(folder, file, -1, error);
}

bool backup_copy(const char *folder, struct backup_file *file, int to, struct error *error)
{
    bool is_copied =
        read_through(folder, file, to, error) && (fsync(to) == 0 || fail_copy(file, error));
    close(to);
    return is_copied;
}

bool backup_read(const char *folder, const char *name, struct buffer *out, struct error *error)
{
    *out = buffer_init(backup_is_part(name) ? BACKUP_ARCHIVE_PIECE_MAX : BACKUP_SMALL_MAX);
    int file = backup_open(folder, name, error);
    if (file < 0)
        return false;
    // Reserve all space at once, because a growing buffer would leave copies of secrets in memory.
    size_t total = (size_t)lseek(file, 0, SEEK_END);
    errno = EFBIG;
    ssize_t size = buffer_reserve(out, total) ? 1 : -1;
    while (size > 0 && out->size < total) {
        size = pread(file, out->data + out->size, total - out->size, (off_t)out->size);
        out->size += size > 0 ? (size_t)size : 0;
    }
    bool is_read = size >= 0 || backup_fail("read", folder, name, error);
    close(file);
    return is_read;
}

bool backup_write(const char *folder, const char *name, const struct buffer *text,
                  struct error *error)
{
    char path[BACKUP_PATH_SIZE];
    struct error wrong = {.text = "a file is too large"};
    int entered = backup_enter(folder, name, path);
    bool is_written = !text->failed && private_file_write(path, text->data, text->size, &wrong);
    backup_leave(entered);
    if (!is_written)
        error_set(error, "%s; free some space there, or use another disk", wrong.text);
    return is_written;
}

bool backup_sync(const char *folder, const char *name, struct error *error)
{
    int file = open_as_owner(folder, name, O_RDONLY | O_DIRECTORY);
    // Some network file systems cannot sync a directory.
    bool is_synced = (file >= 0 && (fsync(file) == 0 || errno == EINVAL)) ||
                     backup_fail("sync", folder, name, error);
    if (file >= 0)
        close(file);
    return is_synced;
}

// Descends only one level, because a backup has no deeper folders.
static void remove_entries(const char *path, bool has_folders)
{
    char inner[BACKUP_PATH_SIZE];
    DIR *folder = open_folder(path);
    const struct dirent *entry;
    while (folder != nullptr && (entry = readdir(folder)) != nullptr) {
        if (!is_name(entry->d_name) || unlinkat(dirfd(folder), entry->d_name, 0) == 0)
            continue;
        if (has_folders)
            remove_entries(backup_path(path, entry->d_name, inner), false);
        (void)unlinkat(dirfd(folder), entry->d_name, AT_REMOVEDIR);
    }
    if (folder != nullptr)
        closedir(folder);
}

void backup_remove_files(const char *folder)
{
    remove_entries(folder, true);
}

// Does not follow a symbolic link, which may point anywhere.
void backup_remove_folder(const char *folder)
{
    struct stat status;
    if (lstat(folder, &status) == 0 && S_ISDIR(status.st_mode))
        backup_remove_files(folder);
    (void)remove(folder);
}

bool backup_is_empty(const char *path)
{
    DIR *folder = open_folder(path);
    const struct dirent *entry;
    size_t count = 0;
    while (folder != nullptr && (entry = readdir(folder)) != nullptr)
        count += is_name(entry->d_name) ? 1 : 0;
    if (folder != nullptr)
        closedir(folder);
    return folder != nullptr && count == 0;
}
