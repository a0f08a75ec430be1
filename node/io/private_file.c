#include "node/io/private_file.h"
#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/io/descriptor.h"

#define PART_SIZE 4096

static bool fail(struct error *error, const char *what, const char *path)
{
    return error_set(error, "cannot %s \"%.300s\": %s", what, path, strerror(errno));
}

static void fresh_path(const char *path, char fresh[PRIVATE_FILE_PATH_SIZE])
{
    snprintf(fresh, PRIVATE_FILE_PATH_SIZE, "%s.new", path);
}

static bool read_whole(int file, struct buffer *out)
{
    uint8_t bytes[PART_SIZE];
    ssize_t part = 1;
    struct stat status;
    // Reserve all space first: a growing buffer would leave copies of the secret in memory.
    if (fstat(file, &status) == 0)
        (void)buffer_reserve(out, (size_t)status.st_size);
    while (part > 0 && !out->failed) {
        part = read(file, bytes, sizeof(bytes));
        if (part < 0 && errno == EINTR) {
            part = 1;
            continue;
        }
        if (part > 0)
            write_bytes(out, bytes, (size_t)part);
    }
    sodium_memzero(bytes, sizeof(bytes));
    return part >= 0;
}

// Removes the permissions of group and others. That is needed because Kubernetes gives the pod's
// group access to all files of a volume when it mounts it. The target of a symbolic link is left
// unchanged, because other programs may share it.
static bool make_private(int file, const struct stat *status, const char *path, struct log *log)
{
    struct stat named;
    char mode[8];
    if (log == nullptr || !log_wants(log, LOG_ERROR) || status->st_uid != geteuid() ||
        lstat(path, &named) != 0 || !S_ISREG(named.st_mode) || named.st_dev != status->st_dev ||
        named.st_ino != status->st_ino || fchmod(file, status->st_mode & 0700) != 0)
        return false;
    snprintf(mode, sizeof(mode), "%04o", status->st_mode & 0777);
    log_event(log, LOG_WARN, "data", "private file was open to other users, permissions removed",
              LOG_TEXT("path", path), LOG_TEXT("mode", mode),
              LOG_TEXT("what_to_do", "if untrusted users had access, replace its secrets"));
    return true;
}

static bool check_private(int file, const char *path, const char *holds, struct log *log,
                          struct error *error)
{
    struct stat status;
    if (fstat(file, &status) != 0)
        return fail(error, "read", path);
    if ((status.st_mode & 077) == 0 || make_private(file, &status, path, log))
        return true;
    return error_set(
        error,
        "other users of this machine can read \"%.300s\", which contains %s: run chmod 600 on it",
        path, holds);
}

enum private_file private_file_read(const char *path, const char *holds, struct log *log,
                                    struct buffer *out, struct error *error)
{
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0 && errno == ENOENT)
        return PRIVATE_FILE_MISSING;
    if (file < 0) {
        fail(error, "read", path);
        return PRIVATE_FILE_FAILED;
    }
    bool is_good = check_private(file, path, holds, log, error);
    if (is_good && !read_whole(file, out))
        is_good = fail(error, "read", path);
    close(file);
    return is_good ? PRIVATE_FILE_READ : PRIVATE_FILE_FAILED;
}

bool private_file_check_unused(const char *path, struct error *error)
{
    char fresh[PRIVATE_FILE_PATH_SIZE];
    struct stat status;
    fresh_path(path, fresh);
    const char *used = lstat(path, &status) == 0 ? path : fresh;
    return lstat(used, &status) != 0 || error_set(error, "\"%.300s\" already exists", used);
}

bool private_file_prepare(const char *path, const void *data, size_t size, struct error *error)
{
    char fresh[PRIVATE_FILE_PATH_SIZE];
    fresh_path(path, fresh);
    unlink(fresh); // left by an earlier attempt
    int file = open(fresh, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (file < 0)
        return fail(error, "make", fresh);
    bool is_written =
        (descriptor_write_all(file, data, size) && fsync(file) == 0) || fail(error, "write", fresh);
    close(file);
    if (!is_written)
        unlink(fresh);
    return is_written;
}

// The rename is on disk only after syncing the directory.
static void sync_directory(const char *path)
{
    char folder[PRIVATE_FILE_PATH_SIZE];
    const char *end = strrchr(path, '/');
    int size = end == nullptr ? 1 : end == path ? 1 : (int)(end - path);
    snprintf(folder, sizeof(folder), "%.*s", size, end == nullptr ? "." : path);
    int directory = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (directory < 0)
        return;
    fsync(directory);
    close(directory);
}

bool private_file_commit(const char *path, struct error *error)
{
    char fresh[PRIVATE_FILE_PATH_SIZE];
    fresh_path(path, fresh);
    if (rename(fresh, path) != 0) {
        fail(error, "write", path);
        unlink(fresh);
        return false;
    }
    sync_directory(path);
    return true;
}

void private_file_abandon(const char *path)
{
    char fresh[PRIVATE_FILE_PATH_SIZE];
    fresh_path(path, fresh);
    unlink(fresh);
}

bool private_file_write(const char *path, const void *data, size_t size, struct error *error)
{
    return private_file_prepare(path, data, size, error) && private_file_commit(path, error);
}
