#include "node/cli/command/backup_folder.h"
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/io/private_file.h"
#include "node/config/config.h"

// Larger files in a data directory are not the node's, for example its log.
#define FILE_SIZE_MAX (16u << 20)

void backup_use_rights_of(const char *folder)
{
    struct stat status;
    if (geteuid() != 0 || stat(folder, &status) != 0)
        return;
    // Cannot fail for root. If it did, the files would belong to root.
    if (setegid(status.st_gid) == 0 && seteuid(status.st_uid) == 0)
        return;
}

void backup_use_own_rights(void)
{
    if (seteuid(getuid()) == 0 && setegid(getgid()) == 0)
        return;
}

void backup_path(const char *folder, const char *name, char out[BACKUP_PATH_SIZE])
{
    snprintf(out, BACKUP_PATH_SIZE, "%s/%s", folder, name);
}

static bool fail(const char *what, const char *path, char error[BACKUP_ERROR_SIZE])
{
    snprintf(error, BACKUP_ERROR_SIZE, "cannot %s \"%.400s\": %s", what, path, strerror(errno));
    return false;
}

bool backup_read(const char *folder, const char *name, struct buffer *out,
                 char error[BACKUP_ERROR_SIZE])
{
    char path[BACKUP_PATH_SIZE];
    backup_path(folder, name, path);
    backup_use_rights_of(folder);
    int file = open(path, O_RDONLY | O_CLOEXEC);
    backup_use_own_rights();
    if (file < 0)
        return fail("read", path, error);
    ssize_t size = 1;
    while (size > 0 && buffer_reserve(out, 65536)) {
        size = read(file, out->data + out->size, 65536);
        out->size += size > 0 ? (size_t)size : 0;
    }
    bool is_read = size == 0 || fail("read", path, error);
    close(file);
    return is_read;
}

bool backup_write(const char *folder, const char *name, const struct buffer *text,
                  char error[BACKUP_ERROR_SIZE])
{
    char path[BACKUP_PATH_SIZE], wrong[PRIVATE_FILE_ERROR_SIZE] = "a file is too large";
    backup_path(folder, name, path);
    backup_use_rights_of(folder);
    bool is_written = !text->failed && private_file_write(path, text->data, text->size, wrong);
    backup_use_own_rights();
    if (!is_written)
        snprintf(error, BACKUP_ERROR_SIZE, "%s; free some space there, or use another disk", wrong);
    return is_written;
}

static bool ends_with(const char *name, const char *end)
{
    size_t size = strlen(name), end_size = strlen(end);
    return size >= end_size && strcmp(name + size - end_size, end) == 0;
}

// Lock files and unfinished files are not copied.
static bool is_copied(int folder, const char *name)
{
    static const char *const others[] = {BACKUP_DOCUMENT, BACKUP_POOL, CONFIG_SETUP_FILE};
    struct stat status;
    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        if (strcmp(name, others[i]) == 0)
            return false;
    }
    return !ends_with(name, ".lock") && !ends_with(name, ".new") &&
           fstatat(folder, name, &status, AT_SYMLINK_NOFOLLOW) == 0 && S_ISREG(status.st_mode) &&
           status.st_size <= FILE_SIZE_MAX;
}

static DIR *open_folder(const char *path)
{
    backup_use_rights_of(path);
    DIR *folder = opendir(path);
    backup_use_own_rights();
    return folder;
}

bool backup_copy_files(const char *from, const char *to, char error[BACKUP_ERROR_SIZE])
{
    DIR *folder = open_folder(from);
    if (folder == NULL)
        return fail("read", from, error);
    bool is_good = true;
    const struct dirent *entry;
    while (is_good && (entry = readdir(folder)) != NULL) {
        if (is_copied(dirfd(folder), entry->d_name)) {
            struct buffer text;
            buffer_init(&text, 2 * FILE_SIZE_MAX);
            is_good = backup_read(from, entry->d_name, &text, error) &&
                      backup_write(to, entry->d_name, &text, error);
            if (text.data != NULL)
                explicit_bzero(text.data, text.size);
            buffer_clear(&text);
        }
    }
    closedir(folder);
    return is_good;
}

static bool is_name(const char *name)
{
    return strcmp(name, ".") != 0 && strcmp(name, "..") != 0;
}

// One level: a backup has no deeper folders.
static void remove_entries(const char *path, bool has_folders)
{
    char inner[BACKUP_PATH_SIZE];
    DIR *folder = open_folder(path);
    const struct dirent *entry;
    while (folder != NULL && (entry = readdir(folder)) != NULL) {
        if (!is_name(entry->d_name) || unlinkat(dirfd(folder), entry->d_name, 0) == 0)
            continue;
        backup_path(path, entry->d_name, inner);
        if (has_folders)
            remove_entries(inner, false);
        (void)unlinkat(dirfd(folder), entry->d_name, AT_REMOVEDIR);
    }
    if (folder != NULL)
        closedir(folder);
}

void backup_remove_files(const char *folder)
{
    remove_entries(folder, true);
}

bool backup_is_empty(const char *path)
{
    DIR *folder = open_folder(path);
    const struct dirent *entry;
    size_t count = 0;
    while (folder != NULL && (entry = readdir(folder)) != NULL)
        count += is_name(entry->d_name) ? 1 : 0;
    if (folder != NULL)
        closedir(folder);
    return folder != NULL && count == 0;
}
