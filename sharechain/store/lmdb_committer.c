// Opens the data file, commits to it, and decides which chore runs next.
#include "sharechain/store/lmdb_committer.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/base/private.h"
#include "node/base/thread.h"
#include "sharechain/store/lmdb_committer_state.h"
#include "sharechain/store/lmdb_read_ahead.h"

#define MAP_SIZE_FIRST (64u << 20)

static void pause_chores(struct lmdb_committer *committer)
{
    lmdb_file_discard_chore(committer);
    committer->paused_until_us = thread_clock_us() + LMDB_PAUSE_US;
}

// Takes over the damage that reads have found. A pass in progress may be beyond a damaged record
// already, so such a report waits for the end of the pass, and then starts another one.
static void take_found_damage(struct lmdb_committer *committer)
{
    if (!lmdb_view_has_new_damage(committer->view))
        return;
    committer->has_damage = true;
    if (lmdb_view_take_damaged_page(committer->view)) {
        committer->damage = DAMAGE_PAGES;
        lmdb_report_publish(committer, nullptr,
                            nullptr); // the health text then names the repair while it runs
    }
    if (committer->pass.kind == PASS_NONE && lmdb_view_take_damaged_record(committer->view) &&
        committer->damage == DAMAGE_NONE)
        committer->damage = DAMAGE_RECORDS;
}

// The new file of a compaction does not count, because it is removed when a commit needs its room.
static bool is_nearly_full(const struct lmdb_committer *committer)
{
    const struct lmdb_snapshot *snapshot = &committer->snapshot;
    if (snapshot->error != 0 || committer->pass.kind == PASS_COMPACTION)
        return false;
    uint64_t unused = snapshot->file_size - lmdb_snapshot_used_bytes(snapshot);
    return unused < STORE_ROOM_MIN && !lmdb_file_has_room(committer, STORE_ROOM_MIN - unused);
}

int lmdb_committer_commit(struct lmdb_committer *committer, const struct store_entry *first,
                          const struct store_entry *last)
{
    take_found_damage(committer);
    if (committer->damage == DAMAGE_PAGES && lmdb_rescue_is_blocked(committer))
        lmdb_rescue_check_again(committer);
    int result = committer->damage == DAMAGE_PAGES
                     ? LMDB_DAMAGED
                     : lmdb_file_write(committer, first, last, committer->schema);
    if (lmdb_result_is_damage(result)) {
        result = lmdb_rescue_run(committer);
        if (result == 0)
            result = lmdb_file_write(committer, first, last, committer->schema);
    }
    // A failed commit may need the space of the new file, and a new file that lacks a commit must
    // never replace the old one.
    if (committer->pass.kind == PASS_COMPACTION &&
        (result != 0 || lmdb_pass_repeat_commit(committer, first, last) != 0))
        pause_chores(committer);
    committer->has_committed = committer->has_committed || result == 0;
    committer->is_nearly_full = lmdb_result_is_full(result) || is_nearly_full(committer);
    if (lmdb_result_is_full(result))
        lmdb_file_list_old(committer);
    lmdb_report_publish(committer, result == 0 ? first : nullptr, last);
    return result;
}

bool lmdb_committer_has_chore(struct lmdb_committer *committer)
{
    take_found_damage(committer);
    if (thread_clock_us() < committer->paused_until_us)
        return false;
    bool needs_migration = committer->has_committed && !committer->snapshot.is_sealed;
    return committer->damage != DAMAGE_NONE || committer->pass.kind != PASS_NONE ||
           needs_migration || lmdb_pass_needs_compaction(committer);
}

static int do_chore(struct lmdb_committer *committer)
{
    int result = committer->damage == DAMAGE_PAGES ? LMDB_DAMAGED : lmdb_pass_continue(committer);
    if (lmdb_result_is_damage(result))
        result = lmdb_rescue_run(committer);
    if (result != 0)
        pause_chores(committer);
    lmdb_report_publish(committer, nullptr, nullptr);
    return result;
}

// A failed chore is not reported. If the disk is at fault, the next commit fails too and says so.
void lmdb_committer_do_chore(struct lmdb_committer *committer)
{
    (void)do_chore(committer);
}

// The file is made under another name, so that store.mdb appears complete or not at all.
static int create_data(struct lmdb_committer *committer)
{
    int result = lmdb_file_create_new(committer);
    if (result == 0)
        result = lmdb_file_adopt_new(committer);
    if (result == 0)
        result = lmdb_file_sync_name(committer);
    lmdb_file_discard_chore(committer);
    return result != 0 ? result : committer->snapshot.error;
}

// A missing schema is damage, which a rescue repairs. So is schema 0 in a sealed file, because only
// later schemas have the seal.
static bool is_supported(const struct lmdb_committer *committer, struct error *error)
{
    const struct lmdb_snapshot *snapshot = &committer->snapshot;
    if (lmdb_snapshot_has_other_format(snapshot, committer->data_path, error))
        return false;
    if (!snapshot->has_schema)
        return true;
    if (snapshot->schema > STORE_SCHEMA)
        return error_set(error,
                         "%s has schema %u of a newer shoal; this version supports schemas up to "
                         "%u: install the newer version, or restore a backup of this one",
                         committer->data_path, snapshot->schema, (unsigned)STORE_SCHEMA);
    if (snapshot->schema == 0 && !snapshot->is_sealed)
        return error_set(error,
                         "%s has a format that this version does not support: move it away, or "
                         "install the version that created it",
                         committer->data_path);
    return true;
}

static bool fail_open(struct lmdb_committer *committer, int result, struct error *error)
{
    if (!lmdb_result_is_full(result))
        return lmdb_result_describe(result, committer->data_path, error);
    lmdb_file_list_old(committer);
    lmdb_committer_describe_full(committer, result, error);
    private_unmark(error->text); // it ends a start or a command, so visitors never read it
    return false;
}

// A shared file belongs to another process or to a backup, so LMDB does not open it yet.
static bool open_data(struct lmdb_committer *committer, bool is_shared, struct error *error)
{
    int result = is_shared ? 0 : lmdb_file_settle_old(committer->lock.directory);
    bool exists = is_shared || faccessat(committer->lock.directory, DATA_NAME, F_OK, 0) == 0;
    if (result == 0)
        result = exists ? lmdb_file_open_snapshot(committer) : create_data(committer);
    if (result == 0) {
        lmdb_read_ahead(committer->snapshot.pages.fd);
        result = lmdb_rescue_check_file(committer);
    }
    if (result == 0 && !is_supported(committer, error))
        return false;
    if (result == 0 && !is_shared && committer->damage != DAMAGE_PAGES)
        result = lmdb_file_open_env(committer);
    if (result != 0)
        return fail_open(committer, result, error);
    lmdb_report_publish(committer, nullptr, nullptr);
    return true;
}

// Opening the store fails if damaged pages cannot be repaired. Damaged records are tolerated,
// because reads leave them out. If the file is shared or the disk is full, they are removed later.
static bool repair(struct lmdb_committer *committer, bool is_shared, struct error *error)
{
    const char *path = committer->data_path;
    int result = 0;
    while (!is_shared && result == 0 && committer->damage != DAMAGE_NONE)
        result = do_chore(committer);
    if (committer->damage != DAMAGE_PAGES)
        return true;
    if (is_shared)
        return error_set(error, "%s is damaged: restart the node, which repairs it", path);
    return fail_open(committer, result, error);
}

static char *join(const char *directory, const char *name)
{
    size_t capacity = strlen(directory) + strlen(name) + 2;
    char *path = memory_new(capacity, 1);
    snprintf(path, capacity, "%s/%s", directory, name);
    return path;
}

struct lmdb_committer *lmdb_committer_open(const struct store_lmdb_options *options,
                                           struct error *error)
{
    struct lmdb_committer *committer = memory_new(1, sizeof *committer);
    bool is_shared = options->lock != 0;
    committer->data_path = join(options->path, DATA_NAME);
    committer->new_path = join(options->path, NEW_NAME);
    committer->map_size_first =
        options->map_size_first > 0 ? options->map_size_first : MAP_SIZE_FIRST;
    committer->schema = options->schema > 0 ? options->schema : STORE_SCHEMA;
    if (committer->schema < LMDB_SEALED_SCHEMA) // each put gets a checksum
        committer->schema = LMDB_SEALED_SCHEMA;
    committer->view = lmdb_view_new();
    committer->snapshot.pages.fd = committer->published_fd = -1;
    pthread_mutex_init(&committer->notices_mutex, nullptr);
    if (lmdb_library_check_version(error) &&
        lmdb_lock_open(&committer->lock, options->path, options->lock, error) &&
        open_data(committer, is_shared, error) && repair(committer, is_shared, error))
        return committer;
    lmdb_committer_close(committer);
    return nullptr;
}

void lmdb_committer_close(struct lmdb_committer *committer)
{
    if (!lmdb_view_close(committer->view))
        return; // a copy still reads the file, from a disk that does not respond
    if (committer->pass.kind == PASS_COMPACTION)
        lmdb_file_discard_chore(committer);
    lmdb_library_close(&committer->env);
    if (committer->snapshot.pages.fd >= 0)
        close(committer->snapshot.pages.fd);
    lmdb_lock_close(&committer->lock);
    pthread_mutex_destroy(&committer->notices_mutex);
    free(committer->data_path);
    free(committer->new_path);
    free(committer);
}

// The file is opened by its name again, because the other process may have replaced it.
bool lmdb_committer_reread(struct lmdb_committer *committer)
{
    int result = lmdb_file_open_snapshot(committer);
    lmdb_report_publish(committer, nullptr, nullptr);
    return result == 0;
}

struct lmdb_view *lmdb_committer_view(const struct lmdb_committer *committer)
{
    return committer->view;
}

const char *lmdb_committer_directory(const struct lmdb_committer *committer)
{
    return committer->lock.path;
}

int lmdb_committer_lock(const struct lmdb_committer *committer)
{
    return committer->lock.fd;
}

uint64_t lmdb_committer_rescue_bytes(const struct lmdb_committer *committer)
{
    return committer->rescue_bytes;
}

bool lmdb_committer_is_nearly_full(const struct lmdb_committer *committer)
{
    return committer->is_nearly_full;
}
