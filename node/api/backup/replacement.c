#include "node/api/backup/replacement.h"
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/io/descriptor.h"
#include "sharechain/store/copy.h"
#include "sharechain/store/lmdb_lock.h"

// The journal has a line for each file: one of these characters, then the name.
#define EXISTED '='
#define CREATED '+'
#define MOVED   '>' // the new name follows after a space

#define EARLIER_STORE BACKUP_CHAIN "/????????????????.mdb*"

#define ACCOUNTS_LOCK "accounts.lock"

static const char *const folders[] = {".", BACKUP_CHAIN};
#define FOLDERS_COUNT (sizeof(folders) / sizeof(folders[0]))

struct replacement {
    const char *data;
    struct lmdb_lock chain; // holds the lock of the store
    int accounts_lock;
    struct backup_files added, removed;
    char moved_from[BACKUP_NAME_SIZE], moved_to[BACKUP_NAME_SIZE]; // "": no store moves
};

static void path_of(const char *data, const char *name, const char *ending,
                    char out[BACKUP_PATH_SIZE])
{
    snprintf(out, BACKUP_PATH_SIZE, "%s/%s%s", data, name, ending);
}

// Changes the ending of a name, or deletes the file if `to` is nullptr. A missing file is not an
// error.
static bool move(const char *data, const char *name, const char *from, const char *to,
                 struct error *error)
{
    char from_path[BACKUP_PATH_SIZE], to_path[BACKUP_PATH_SIZE];
    path_of(data, name, from, from_path);
    path_of(data, name, to == nullptr ? "" : to, to_path);
    backup_use_rights_of(data);
    bool is_moved = (to == nullptr ? unlink(from_path) : rename(from_path, to_path)) == 0 ||
                    errno == ENOENT ||
                    backup_fail(to == nullptr ? "delete" : "replace", data, name, error);
    backup_use_own_rights();
    return is_moved;
}

static bool move_all(const char *data, const struct backup_files *files, const char *from,
                     const char *to, struct error *error)
{
    for (size_t i = 0; i < files->count; i++) {
        if (!move(data, files->items[i].name, from, to, error))
            return false;
    }
    return true;
}

static bool sync_folders(const char *data, struct error *error)
{
    for (size_t i = 0; i < FOLDERS_COUNT; i++) {
        if (!backup_sync(data, folders[i], error))
            return false;
    }
    return true;
}

static bool is_leftover(const char *name)
{
    const char *ending = strrchr(name, '.');
    return ending != nullptr &&
           (strcmp(ending, BACKUP_STAGED) == 0 || strcmp(ending, BACKUP_REPLACED) == 0);
}

// Counts the leftover *.shoal-new and *.shoal-old files. With `deletes`, deletes them and counts
// only the failures.
static size_t count_leftovers(const char *data, bool deletes)
{
    char path[BACKUP_PATH_SIZE];
    size_t count = 0;
    if (deletes)
        backup_use_rights_of(data);
    for (size_t i = 0; i < FOLDERS_COUNT; i++) {
        DIR *folder = opendir(backup_path(data, folders[i], path));
        for (const struct dirent *entry;
             folder != nullptr && (entry = readdir(folder)) != nullptr;) {
            if (is_leftover(entry->d_name) &&
                !(deletes && unlinkat(dirfd(folder), entry->d_name, 0) == 0))
                count++;
        }
        if (folder != nullptr)
            closedir(folder);
    }
    backup_use_own_rights();
    return count;
}

const char *replacement_kept_name(const char *data, char out[BACKUP_NAME_SIZE])
{
    snprintf(out, BACKUP_NAME_SIZE, BACKUP_CHAIN "/" STORE_REPLACED_NAME);
    for (unsigned i = 2; backup_has(data, out); i++)
        snprintf(out, BACKUP_NAME_SIZE, BACKUP_CHAIN "/" STORE_REPLACED_NAME ".%u", i);
    return out;
}

// The old files are needed until the removal of the journal is on disk.
static bool delete_leftovers(const char *data, struct error *error)
{
    char kept[BACKUP_NAME_SIZE], work[BACKUP_PATH_SIZE];
    backup_remove_folder(backup_path(data, BACKUP_WORK, work));
    if (!backup_sync(data, ".", error) ||
        !move(data, "", BACKUP_STORE BACKUP_REPLACED, replacement_kept_name(data, kept), error))
        return false;
    return count_leftovers(data, true) == 0 ? sync_folders(data, error)
                                            : backup_fail("delete", data, "*.shoal-*", error);
}

static bool is_name(const char *name)
{
    return backup_is_file_name(name) || fnmatch(EARLIER_STORE, name, FNM_PATHNAME) == 0;
}

static bool move_back(const char *data, char *names, struct error *error)
{
    char *to = strchr(names, ' ');
    if (to == nullptr)
        return true;
    *to++ = '\0';
    return !is_name(names) || !is_name(to) || move(data, "", to, names, error);
}

// Puts the old files back, as the journal lists them. Can be repeated after an interruption.
static bool undo(const char *data, struct error *error)
{
    struct buffer journal;
    bool is_undone = backup_read(data, BACKUP_JOURNAL, &journal, error);
    for (size_t at = 0, end = 0; is_undone && end < journal.size; end++) {
        char *line = (char *)journal.data + at;
        if (journal.data[end] != '\n')
            continue;
        journal.data[end] = '\0';
        at = end + 1;
        if (line[0] == EXISTED && is_name(line + 1))
            is_undone = move(data, line + 1, BACKUP_REPLACED, "", error);
        else if (line[0] == CREATED && is_name(line + 1))
            is_undone = move(data, line + 1, "", nullptr, error);
        else if (line[0] == MOVED)
            is_undone = move_back(data, line + 1, error);
    }
    buffer_clear(&journal);
    return is_undone && sync_folders(data, error) && move(data, BACKUP_JOURNAL, "", nullptr, error);
}

static bool lock(struct replacement *replacement, struct error *error)
{
    char path[BACKUP_PATH_SIZE];
    backup_path(replacement->data, BACKUP_CHAIN, path);
    if (!lmdb_lock_open(&replacement->chain, path, 0, error))
        return false;
    backup_path(replacement->data, ACCOUNTS_LOCK, path);
    replacement->accounts_lock = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    return (replacement->accounts_lock >= 0 &&
            flock(replacement->accounts_lock, LOCK_EX | LOCK_NB) == 0) ||
           backup_fail("lock", replacement->data, ACCOUNTS_LOCK, error);
}

static void release(struct replacement *replacement)
{
    if (replacement->accounts_lock >= 0)
        close(replacement->accounts_lock);
    lmdb_lock_close(&replacement->chain);
    backup_files_clear(&replacement->added);
    backup_files_clear(&replacement->removed);
    free(replacement);
}

struct replacement *replacement_open(const char *data, struct error *error)
{
    struct replacement *replacement = memory_new(1, sizeof(*replacement));
    replacement->data = data;
    replacement->accounts_lock = -1;
    backup_use_rights_of(data);
    bool is_locked = lock(replacement, error);
    backup_use_own_rights();
    if (is_locked && (!backup_has(data, BACKUP_JOURNAL) || undo(data, error)) &&
        delete_leftovers(data, error))
        return replacement;
    release(replacement);
    return nullptr;
}

int replacement_add(struct replacement *replacement, const char *name, struct error *error)
{
    char staged[BACKUP_NAME_SIZE + sizeof(BACKUP_STAGED)];
    snprintf(staged, sizeof(staged), "%s" BACKUP_STAGED, name);
    backup_files_add(&replacement->added, name);
    return backup_create(replacement->data, staged, error);
}

bool replacement_write(struct replacement *replacement, const char *name, const struct buffer *text,
                       struct error *error)
{
    int file = replacement_add(replacement, name, error);
    if (file < 0)
        return false;
    errno = EFBIG;
    bool is_written =
        (!text->failed && descriptor_write_all(file, text->data, text->size) && fsync(file) == 0) ||
        backup_fail("write", replacement->data, name, error);
    close(file);
    return is_written;
}

bool replacement_has(const struct replacement *replacement, const char *name)
{
    return backup_files_find(&replacement->added, name) != nullptr;
}

bool replacement_adopt(struct replacement *replacement, const char *name, const char *path,
                       struct error *error)
{
    char staged[BACKUP_PATH_SIZE];
    path_of(replacement->data, name, BACKUP_STAGED, staged);
    backup_files_add(&replacement->added, name);
    backup_use_rights_of(replacement->data);
    bool is_moved =
        rename(path, staged) == 0 || backup_fail("create", replacement->data, name, error);
    backup_use_own_rights();
    return is_moved;
}

void replacement_move(struct replacement *replacement, const char *from, const char *to)
{
    snprintf(replacement->moved_from, sizeof(replacement->moved_from), "%s", from);
    snprintf(replacement->moved_to, sizeof(replacement->moved_to), "%s", to);
}

const char *replacement_folder(const struct replacement *replacement)
{
    return replacement->data;
}

void replacement_remove(struct replacement *replacement, const char *name)
{
    backup_files_add(&replacement->removed, name);
}

static bool write_lines(const char *data, const struct backup_files *files, struct buffer *out,
                        struct error *error)
{
    for (size_t i = 0; i < files->count; i++) {
        const char *name = files->items[i].name;
        char path[BACKUP_PATH_SIZE];
        struct stat status;
        bool exists = lstat(backup_path(data, name, path), &status) == 0;
        if (exists)
            errno = S_ISDIR(status.st_mode) ? EISDIR : 0;
        if (errno != 0 && errno != ENOENT)
            return backup_fail("replace", data, name, error);
        write_format(out, "%c%s\n", exists ? EXISTED : CREATED, name);
    }
    return true;
}

static bool write_journal(const struct replacement *replacement, struct error *error)
{
    const char *data = replacement->data;
    struct buffer journal = buffer_init(BACKUP_SMALL_MAX);
    if (replacement->moved_from[0] != '\0')
        write_format(&journal, "%c%s %s\n", MOVED, replacement->moved_from, replacement->moved_to);
    bool is_written = write_lines(data, &replacement->added, &journal, error) &&
                      write_lines(data, &replacement->removed, &journal, error) &&
                      backup_write(data, BACKUP_JOURNAL, &journal, error);
    buffer_clear(&journal);
    return is_written;
}

bool replacement_commit(struct replacement *replacement, struct error *error)
{
    const char *data = replacement->data;
    struct error ignored;
    if (!write_journal(replacement, error))
        return false;
    if (sync_folders(data, error) &&
        (replacement->moved_from[0] == '\0' ||
         move(data, "", replacement->moved_from, replacement->moved_to, error)) &&
        move_all(data, &replacement->added, "", BACKUP_REPLACED, error) &&
        move_all(data, &replacement->removed, "", BACKUP_REPLACED, error) &&
        sync_folders(data, error) &&
        move_all(data, &replacement->added, BACKUP_STAGED, "", error) &&
        sync_folders(data, error) && move(data, BACKUP_JOURNAL, "", nullptr, error))
        return true;
    (void)undo(data, &ignored); // if this fails, too, the next command tries again
    return false;
}

void replacement_close(struct replacement *replacement)
{
    struct error ignored;
    if (replacement == nullptr)
        return;
    if (!backup_has(replacement->data, BACKUP_JOURNAL))
        (void)delete_leftovers(replacement->data, &ignored); // else the next command does it
    release(replacement);
}

enum replacement_recovery replacement_recover(const char *data, struct error *error)
{
    if (!backup_has(data, BACKUP_JOURNAL))
        return REPLACEMENT_WHOLE;
    replacement_close(replacement_open(data, error));
    return backup_has(data, BACKUP_JOURNAL) ? REPLACEMENT_MIXED : REPLACEMENT_UNDONE;
}

void replacement_tidy(const char *data)
{
    struct error ignored;
    if (count_leftovers(data, false) > 0 || backup_has(data, BACKUP_WORK))
        replacement_close(replacement_open(data, &ignored));
}
