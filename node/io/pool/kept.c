// RECORD_RULES has no key. Its value is the pool file. RECORD_RULES_SPARE repeats it in another
// table, because the payments and gaps of a store cannot be assigned to a coin without its pool.
#include "node/io/pool/kept.h"
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/base/encoding/hex.h"
#include "node/base/limits.h"
#include "node/base/memory.h"
#include "sharechain/history/stored_pool.h"
#include "sharechain/pool/built_in.h"
#include "sharechain/store/record.h"

#define PATH_SIZE   (CONFIG_PATH_SIZE + 64)
#define FOLDERS_MAX 1000 // temporary ones at one time

static int compare_ages(const void *a, const void *b)
{
    const struct pool_kept *left = a, *right = b;
    if (left->changed_ns != right->changed_ns)
        return left->changed_ns > right->changed_ns ? -1 : 1;
    return strcmp(left->name, right->name);
}

static bool read_entry(DIR *folder, const char *name, struct pool_kept *kept)
{
    struct stat status = {.st_mode = S_IFREG}; // if it is unknown, pool_kept_open reports why
    *kept = (struct pool_kept){.store = nullptr};
    if ((fnmatch("????????????????.mdb", name, 0) != 0 &&
         fnmatch("????????????????.mdb.[0-9]*", name, 0) != 0) ||
        strlen(name) >= sizeof(kept->name) ||
        !hex_decode(name, 2 * sizeof(kept->id), kept->id, sizeof(kept->id)))
        return false;
    memcpy(kept->name, name, strlen(name));
    (void)fstatat(dirfd(folder), name, &status, 0);
    kept->bytes = (uint64_t)status.st_size;
    kept->changed_ns =
        (int64_t)((uint64_t)status.st_mtim.tv_sec * 1000000000 + (uint64_t)status.st_mtim.tv_nsec);
    return S_ISREG(status.st_mode);
}

bool pool_kept_list(const char *data, struct pool_kept **items, size_t *count)
{
    char path[PATH_SIZE];
    size_t capacity = 0;
    snprintf(path, sizeof(path), "%s/chain", data);
    *items = nullptr;
    *count = 0;
    DIR *folder = opendir(path);
    if (folder == nullptr)
        return false;
    for (const struct dirent *entry; errno = 0, (entry = readdir(folder)) != nullptr;) {
        *items = memory_grow(*items, *count, &capacity, sizeof(**items));
        *count += read_entry(folder, entry->d_name, &(*items)[*count]) ? 1 : 0;
    }
    int failure = errno;
    closedir(folder);
    if (*count > 0)
        qsort(*items, *count, sizeof(**items), compare_ages);
    errno = failure;
    return failure == 0;
}

static bool copy_file(int from, const char *path)
{
    int to = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    bool is_copied = to >= 0 && store_lmdb_copy_file(from, to);
    return to >= 0 && close(to) == 0 && is_copied;
}

static void empty_folder(const char *path)
{
    DIR *folder = opendir(path);
    for (const struct dirent *entry; folder != nullptr && (entry = readdir(folder)) != nullptr;)
        (void)unlinkat(dirfd(folder), entry->d_name, 0);
    if (folder != nullptr)
        closedir(folder);
}

// Takes the first of the folders NAME, NAME.1, NAME.2 and so on that no other process has locked.
// The names repeat, so that what a crash has left is removed. Returns the lock, or -1 with errno.
static int claim_folder(const char *data, const char *name, char path[PATH_SIZE])
{
    for (unsigned i = 0; i < FOLDERS_MAX; i++) {
        struct stat locked, named;
        snprintf(path, PATH_SIZE, "%s/chain/%s%s%.0u", data, name, i == 0 ? "" : ".", i);
        if (mkdir(path, 0700) != 0 && errno != EEXIST)
            return -1;
        int lock = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        if (lock < 0)
            continue;
        // Its last user may have removed the folder since it was opened.
        if ((flock(lock, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK) &&
            fstat(lock, &locked) == 0 && stat(path, &named) == 0 && locked.st_ino == named.st_ino) {
            empty_folder(path);
            return lock;
        }
        close(lock);
    }
    return -1;
}

// A store can only be opened in a folder of its own, so the file is hard-linked into a temporary
// folder. A damaged store is copied instead, because opening it would repair, and thus change, the
// original. The file is also copied if the file system has no hard links.
static void open_store(struct pool_kept *kept, const char *data, const char *folder_name)
{
    char path[PATH_SIZE], folder[PATH_SIZE], place[PATH_SIZE + 16];
    snprintf(path, sizeof(path), "%s/chain/%s", data, kept->name);
    int lock = claim_folder(data, folder_name, folder);
    if (lock < 0) {
        error_set(&kept->error, "%s", strerror(errno));
        return;
    }
    snprintf(place, sizeof(place), "%s/store.mdb", folder);
    int file = open(path, O_RDONLY | O_CLOEXEC);
    bool is_intact = file >= 0 && store_lmdb_is_intact(file);
    const struct store_lmdb_options options = {.path = folder,
                                               .lock = is_intact ? STORE_READ_ONLY : 0};
    if (file >= 0 &&
        ((is_intact && linkat(AT_FDCWD, path, AT_FDCWD, place, AT_SYMLINK_FOLLOW) == 0) ||
         copy_file(file, place)))
        kept->store = store_lmdb_open(&options, &kept->error);
    else
        error_set(&kept->error, "%s", strerror(errno));
    if (file >= 0)
        close(file);
    empty_folder(folder);
    (void)rmdir(folder);
    close(lock);
}

static bool note_loss(void *context, struct bytes_view key, struct bytes_view)
{
    struct pool_kept *kept = context;
    kept->has_lost |= key.size == 1 && (key.data[0] & STORE_OWN_TABLES) != 0;
    return true;
}

// Sets has_lost from the store's RECORD_DAMAGE records. They come from the repair when the store
// was just opened, or from an earlier repair that no node has handled.
static enum found read_losses(struct pool_kept *kept)
{
    return record_each(
        kept->store,
        &(struct record_walk){.kind = RECORD_DAMAGE, .visitor = note_loss, .context = kept});
}

static enum found read_copy(struct store *store, enum record_kind kind, struct pool *pool)
{
    struct pool_error error;
    struct buffer text = buffer_init(LIMIT_POOL_FILE_SIZE);
    enum found found = record_get(store, kind, RECORD_NO_KEY, &text);
    if (found == FOUND_YES && !pool_parse((const char *)text.data, text.size, pool, &error))
        found = FOUND_NO;
    buffer_clear(&text);
    return found;
}

static enum found read_rules(struct store *store, struct pool *pool)
{
    enum found found = read_copy(store, RECORD_RULES, pool);
    return found == FOUND_NO ? read_copy(store, RECORD_RULES_SPARE, pool) : found;
}

static bool has_id(const struct pool *pool, const struct hash256 *id)
{
    return memcmp(pool->id.bytes, id->bytes, POOL_KEPT_ID_SIZE) == 0;
}

static bool find_known(const char *data, const struct hash256 *id, struct pool *pool)
{
    if (pool_earlier_read(data, id, pool) && has_id(pool, id))
        return true;
    for (size_t i = 0; pool_built_in_name(i) != nullptr; i++) {
        if (pool_built_in_find(pool_built_in_name(i), pool) && has_id(pool, id))
            return true;
    }
    return false;
}

static bool find_pool(struct pool_kept *kept, const char *data, const struct pool *current)
{
    struct hash256 id = {};
    memcpy(id.bytes, kept->id, sizeof(kept->id));
    kept->pool = *current;
    return has_id(current, &id) || find_known(data, &id, &kept->pool);
}

void pool_kept_open(struct pool_kept *kept, const char *data, const struct pool *current)
{
    open_store(kept, data, "reading");
    enum found rules = kept->store == nullptr ? FOUND_NO : read_rules(kept->store, &kept->pool);
    if (rules == FOUND_LATER || (kept->store != nullptr && read_losses(kept) == FOUND_LATER)) {
        error_set(&kept->error, "a read has failed");
        (void)store_close(kept->store);
        kept->store = nullptr;
    }
    kept->has_rules = rules == FOUND_YES;
    kept->has_pool = kept->has_rules || find_pool(kept, data, current);
}

void pool_kept_identify(struct store *store, const char *data, const struct hash256 *id,
                        struct pool *pool)
{
    if (read_rules(store, pool) != FOUND_YES && !find_known(data, id, pool))
        *pool = (struct pool){.id = *id};
}

struct store *pool_kept_open_active(const char *data)
{
    struct pool_kept kept = {.name = "store.mdb"};
    open_store(&kept, data, "checking");
    return kept.store;
}

void pool_kept_read_active(const char *data, struct pool *pool)
{
    struct store *store = pool_kept_open_active(data);
    struct hash256 id;
    *pool = (struct pool){.chain = nullptr};
    if (store != nullptr && stored_pool_read(store, &id) == FOUND_YES)
        pool_kept_identify(store, data, &id, pool);
    (void)store_close(store);
}

static bool save_copy(struct store *store, enum record_kind kind, const struct pool *pool)
{
    struct pool saved;
    enum found found = read_copy(store, kind, &saved);
    if (found != FOUND_NO)
        return found == FOUND_YES;
    struct buffer text = buffer_init(LIMIT_POOL_FILE_SIZE);
    pool_write_text(pool, &text);
    record_put(store, kind, RECORD_NO_KEY, buffer_view(&text));
    buffer_clear(&text);
    return true;
}

bool pool_kept_save_rules(struct store *store, const struct pool *pool)
{
    return save_copy(store, RECORD_RULES, pool) && save_copy(store, RECORD_RULES_SPARE, pool);
}
