// The passes over all records, in steps between commits. A sweep removes damaged records in place,
// and a compaction copies the intact ones to a new file.
#include <string.h>
#include "sharechain/store/lmdb_committer_state.h"
#include "sharechain/store/sorted_map.h"

#define STEP_BYTES (1u << 20)
// A file is compacted if a third of it is free, and at least this much.
#define FREE_PART      3
#define FREE_BYTES_MIN (32u << 20)
// The disk must have room for the new file, and this much for what the node writes meanwhile.
#define SPARE_BYTES (64u << 20)

static bool has_passed(const struct pass *pass, const struct store_entry *entry)
{
    if (entry->table != pass->table)
        return entry->table < pass->table;
    return sorted_map_compare(entry->bytes, entry->key_size, pass->key, pass->key_size) < 0;
}

// A compaction does not return to keys that it has copied, so a commit repeats their changes in the
// new file.
int lmdb_pass_repeat_commit(struct lmdb_committer *committer, const struct store_entry *first,
                            const struct store_entry *last)
{
    struct lmdb_batch batch = {.first = nullptr};
    for (const struct store_entry *entry = first;; entry = entry->next) {
        const struct lmdb_item item = lmdb_item_of(entry);
        if (has_passed(&committer->pass, entry))
            lmdb_batch_add(&batch, entry->table, &item, entry->is_removal);
        if (entry == last)
            return lmdb_batch_write(&batch, &committer->new_env);
    }
}

bool lmdb_pass_needs_compaction(const struct lmdb_committer *committer)
{
    const struct lmdb_snapshot *snapshot = &committer->snapshot;
    if (!committer->has_committed || snapshot->error != 0)
        return false;
    uint64_t size = snapshot->file_size, used = lmdb_snapshot_used_bytes(snapshot);
    return size - used >= FREE_BYTES_MIN && size - used >= size / FREE_PART &&
           lmdb_file_has_room(committer, used + SPARE_BYTES);
}

// A wrong page number can lead to intact records of another table, which a sweep must not remove.
// Only a check of the whole file tells that from damaged records.
static int begin_pass(struct lmdb_committer *committer)
{
    int result = committer->damage == DAMAGE_RECORDS ? lmdb_rescue_check_file(committer) : 0;
    if (result != 0)
        return result;
    if (committer->damage == DAMAGE_PAGES)
        return LMDB_DAMAGED;
    bool is_compaction = lmdb_pass_needs_compaction(committer);
    result = is_compaction ? lmdb_file_create_new(committer) : 0;
    if (result == 0)
        committer->pass = (struct pass){.kind = is_compaction ? PASS_COMPACTION : PASS_SWEEP};
    return result;
}

struct pass_step {
    struct pass *pass;
    bool is_sealed;
    struct lmdb_batch batch;
    size_t bytes;
    bool is_full;
};

// A compaction puts all good records into the new file. A sweep removes the damaged ones, and puts
// those of schema 1 again, which gives them a checksum.
static bool add_to_step(void *context, struct lmdb_item *item)
{
    struct pass_step *step = context;
    struct pass *pass = step->pass;
    step->is_full = step->bytes >= STEP_BYTES;
    if (step->is_full) {
        memcpy(pass->key, item->key, item->key_size);
        pass->key_size = item->key_size;
        return false;
    }
    step->bytes += sizeof(struct store_entry) + item->key_size + item->value_size;
    enum lmdb_record record = lmdb_checksum_check(pass->table, step->is_sealed, item);
    if (record == LMDB_RECORD_DAMAGED) {
        pass->loss.records[pass->table]++;
        lmdb_batch_add(&step->batch, pass->table, item, true); // has no effect on a new file
    }
    if (record == LMDB_RECORD_OLD ||
        (record == LMDB_RECORD_INTACT && pass->kind == PASS_COMPACTION))
        lmdb_batch_add(&step->batch, pass->table, item, false);
    return true;
}

// The seal is in the last commit of a sweep: from then on, a record without a checksum is damaged.
static int read_step(const struct lmdb_snapshot *snapshot, struct pass_step *step)
{
    struct pass *pass = step->pass;
    for (; pass->table < STORE_TABLES_COUNT; pass->table++, pass->key_size = 0) {
        const struct lmdb_walk walk = {.tree = pass->table,
                                       .from = {pass->key, pass->key_size},
                                       .visitor = add_to_step,
                                       .context = step};
        int result = lmdb_tree_walk(snapshot, &walk);
        if (result != 0 || step->is_full)
            return result;
    }
    const struct lmdb_item seal = LMDB_SEAL;
    if (pass->kind == PASS_SWEEP && !snapshot->is_sealed)
        lmdb_batch_add(&step->batch, STORE_META, &seal, false);
    return 0;
}

static int finish_pass(struct lmdb_committer *committer, bool was_sealed)
{
    bool is_compaction = committer->pass.kind == PASS_COMPACTION;
    int result = is_compaction ? lmdb_file_adopt_new(committer) : 0;
    if (result != 0)
        return result;
    committer->pass.kind = PASS_NONE;
    committer->damage = DAMAGE_NONE;
    lmdb_report_loss(committer, &committer->pass.loss, false);
    if (!was_sealed)
        lmdb_report_notice(committer, STORE_MIGRATED);
    if (is_compaction)
        lmdb_report_notice(committer, STORE_COMPACTED);
    return 0;
}

int lmdb_pass_continue(struct lmdb_committer *committer)
{
    struct pass *pass = &committer->pass;
    int result = lmdb_snapshot_renew(&committer->snapshot);
    bool was_sealed = committer->snapshot.is_sealed;
    if (result == 0 && committer->snapshot.is_damaged)
        result = LMDB_DAMAGED;
    if (result == 0 && pass->kind == PASS_NONE)
        result = begin_pass(committer);
    struct pass_step step = {.pass = pass, .is_sealed = committer->snapshot.is_sealed};
    if (result == 0)
        result = read_step(&committer->snapshot, &step);
    uint8_t tables = lmdb_report_lost_tables(committer, &pass->loss);
    if (result == 0 && tables != pass->marked) {
        lmdb_report_add_mark(&step.batch, tables);
        pass->marked = tables;
    }
    if (result == 0 && step.batch.first != nullptr)
        result = pass->kind == PASS_COMPACTION
                     ? lmdb_batch_write(&step.batch, &committer->new_env)
                     : lmdb_file_write(committer, step.batch.first, step.batch.last,
                                       lmdb_file_schema_of_chore(committer));
    lmdb_batch_clear(&step.batch);
    if (result == 0 && pass->table == STORE_TABLES_COUNT)
        result = finish_pass(committer, was_sealed);
    committer->snapshot.lost_tables |= tables;
    return result;
}
