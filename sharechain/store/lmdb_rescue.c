// Checks the whole data file for damage. If its pages are damaged, a rescue copies all records that
// it can find to a new file.
#include <errno.h>
#include "node/base/thread.h"
#include "sharechain/store/lmdb_committer_state.h"

#define RETRY_US UINT64_C(60000000)

static int finish_rescue(struct lmdb_committer *committer, struct lmdb_loss *loss)
{
    struct lmdb_batch batch = {.first = nullptr};
    int directory = committer->lock.directory;
    uint8_t tables = lmdb_report_lost_tables(committer, loss);
    lmdb_report_add_mark(&batch, tables);
    int result = lmdb_batch_write(&batch, &committer->new_env);
    if (result == 0)
        result = lmdb_file_settle_old(directory);
    if (result == 0 && committer->unreadable.count > 0) {
        lmdb_file_kept_name(directory, loss->kept);
        result = lmdb_file_set_aside(directory);
    }
    if (result == 0)
        result = lmdb_file_adopt_new(committer);
    (void)lmdb_file_settle_old(directory); // lmdb_file_open_env repeats it after a failure
    if (result != 0)
        return result;
    committer->snapshot.lost_tables = tables;
    lmdb_report_loss(committer, loss, true);
    return 0;
}

// A rescue or a check reads the whole file, which strains the disk. So a pause follows a failed
// attempt. Commits wait for the next attempt, so the pause is long only if the failure is likely to
// last.
static uint64_t end_of_pause(const struct lmdb_committer *committer)
{
    bool is_lasting = committer->unreadable.count == LMDB_UNREADABLE_MAX;
    return thread_clock_us() + (is_lasting ? LMDB_PAUSE_US : RETRY_US);
}

// If the rescue fails, the damaged file stays in use, and reads of its intact pages succeed.
int lmdb_rescue_run(struct lmdb_committer *committer)
{
    struct lmdb_loss loss = {.may_include_commit = false};
    committer->damage = DAMAGE_PAGES;
    if (thread_clock_us() < committer->next_rescue_us)
        return committer->rescue_result;
    committer->unreadable.count = 0;
    lmdb_file_discard_chore(committer);
    int result = lmdb_snapshot_renew(&committer->snapshot);
    if (result == 0 &&
        !lmdb_file_has_room(committer, lmdb_snapshot_used_bytes(&committer->snapshot)))
        result = ENOSPC;
    if (result == 0)
        result = lmdb_file_create_new(committer);
    bool is_copying = result == 0;
    if (result == 0)
        result = lmdb_damage_rescue(&committer->snapshot, &committer->new_env, &loss);
    if (result == 0)
        result = finish_rescue(committer, &loss);
    if (result != 0)
        result = lmdb_file_real_reason(committer->new_path, result);
    if (is_copying) {
        committer->rescue_result = result;
        committer->next_rescue_us = result == 0 ? 0 : end_of_pause(committer);
    }
    lmdb_file_discard_chore(committer);
    return result;
}

int lmdb_rescue_check_file(struct lmdb_committer *committer)
{
    struct lmdb_damage damage;
    int result = lmdb_damage_find(&committer->snapshot, &damage);
    if (result != 0)
        return result;
    if (damage.is_in_pages) { // the rescue counts the lost records itself
        committer->damage = DAMAGE_PAGES;
        return 0;
    }
    for (size_t i = 0; i < STORE_TABLES_COUNT; i++) {
        if (damage.records[i] > committer->found.records[i])
            committer->found.records[i] = damage.records[i];
        if (damage.records[i] > 0)
            committer->damage = DAMAGE_RECORDS;
    }
    return 0;
}

bool lmdb_rescue_is_blocked(const struct lmdb_committer *committer)
{
    const struct lmdb_snapshot *snapshot = &committer->snapshot;
    return lmdb_result_is_full(committer->rescue_result) ||
           (snapshot->error == 0 &&
            !lmdb_file_has_room(committer, lmdb_snapshot_used_bytes(snapshot)));
}

// Checks the whole file again. A read error may have been temporary, and then no rescue is needed.
void lmdb_rescue_check_again(struct lmdb_committer *committer)
{
    if (thread_clock_us() < committer->next_check_us)
        return;
    lmdb_file_discard_chore(committer);
    committer->unreadable.count = 0;
    committer->damage = DAMAGE_NONE;
    if (lmdb_snapshot_renew(&committer->snapshot) != 0 || lmdb_rescue_check_file(committer) != 0)
        committer->damage = DAMAGE_PAGES;
    committer->next_check_us = end_of_pause(committer);
}
