#include "sharechain/store/lmdb_pass.h"

#include <inttypes.h>
#include <string.h>
#include "sharechain/store/sorted_map.h"
#include "sharechain/store/lmdb_scan.h"

// A commit of the node waits for one step at most.
#define STEP_BYTES   (1u << 20)
#define RESCUE_BYTES (4u << 20) // of one commit

struct pass_step {
    struct lmdb_pass *pass;
    bool is_sealed;
    struct lmdb_batch *batch;
    size_t bytes;
    bool is_full;
};

static bool take_record(void *context, struct lmdb_item *item)
{
    struct pass_step *step = context;
    struct lmdb_pass *pass = step->pass;
    step->is_full = step->bytes >= STEP_BYTES;
    if (step->is_full) {
        memcpy(pass->key, item->key, item->key_size);
        pass->key_size = item->key_size;
        return false;
    }
    step->bytes += sizeof(struct store_entry) + item->key_size + item->value_size;
    enum lmdb_record record = lmdb_record_open(pass->table, step->is_sealed, item);
    if (record == LMDB_RECORD_DAMAGED)
        pass->loss.records[pass->table]++;
    if (record == LMDB_RECORD_OLD ||
        record == (pass->is_copy ? LMDB_RECORD_INTACT : LMDB_RECORD_DAMAGED))
        lmdb_batch_add(step->batch, pass->table, item, record == LMDB_RECORD_DAMAGED);
    return true;
}

int lmdb_pass_step(struct lmdb_pass *pass, const struct lmdb_snapshot *snapshot,
                   struct lmdb_batch *batch)
{
    struct pass_step step = {.pass = pass, .is_sealed = snapshot->is_sealed, .batch = batch};
    for (; pass->table < STORE_TABLES_COUNT; pass->table++, pass->key_size = 0) {
        const struct lmdb_walk walk = {.tree = pass->table,
                                       .from = {pass->key, pass->key_size},
                                       .visitor = take_record,
                                       .context = &step};
        int result = lmdb_tree_walk(snapshot, &walk);
        if (result != 0 || step.is_full)
            return result;
    }
    const struct lmdb_item seal = LMDB_SEAL;
    if (!pass->is_copy && !snapshot->is_sealed)
        lmdb_batch_add(batch, STORE_META, &seal, false);
    return 0;
}

void lmdb_pass_select(const struct lmdb_pass *pass, const struct store_entry *first,
                      const struct store_entry *last, struct lmdb_batch *batch)
{
    for (const struct store_entry *entry = first;; entry = entry->next) {
        const struct lmdb_item item = lmdb_item_of(entry);
        if (entry->table < pass->table ||
            (entry->table == pass->table &&
             sorted_map_compare(item.key, item.key_size, pass->key, pass->key_size) < 0))
            lmdb_batch_add(batch, entry->table, &item, entry->is_removal);
        if (entry == last)
            return;
    }
}

struct rescue {
    struct lmdb_env *copy;
    struct lmdb_batch batch;
    bool has_records;
};

static int write_rescued(struct rescue *rescue)
{
    struct lmdb_batch *batch = &rescue->batch;
    int result = batch->first == NULL ? 0 : lmdb_env_write(rescue->copy, batch->first, batch->last);
    lmdb_batch_clear(batch);
    return result;
}

static int rescue_record(void *context, enum store_table table, const struct lmdb_item *item)
{
    struct rescue *rescue = context;
    rescue->has_records = true;
    lmdb_batch_add(&rescue->batch, table, item, false);
    return rescue->batch.bytes < RESCUE_BYTES ? 0 : write_rescued(rescue);
}

static uint64_t count_lost(const struct lmdb_snapshot *snapshot, enum store_table table,
                           uint64_t kept)
{
    const struct lmdb_tree *tree = &snapshot->trees[table];
    if (!tree->is_known || tree->entries > snapshot->last_page * snapshot->pages.size)
        return LMDB_LOSS_UNKNOWN;
    return tree->entries > kept ? tree->entries - kept : 0;
}

int lmdb_pass_rescue(const struct lmdb_snapshot *snapshot, struct lmdb_env *copy,
                     struct lmdb_loss *loss)
{
    struct rescue rescue = {.copy = copy};
    struct lmdb_scan scan = {.rescue = rescue_record, .context = &rescue};
    copy->keeps_values = true;
    int result = lmdb_scan(snapshot, &scan);
    if (result == 0)
        result = write_rescued(&rescue);
    lmdb_batch_clear(&rescue.batch);
    if (result != 0)
        return result;
    for (enum store_table table = 0; table < STORE_TABLES_COUNT; table++)
        loss->records[table] = scan.is_table_broken[table]
                                   ? count_lost(snapshot, table, lmdb_env_count(copy, table))
                                   : scan.damaged[table];
    loss->may_include_commit = snapshot->may_lack_commit || scan.has_stale_page;
    return rescue.has_records || snapshot->has_schema ? 0 : LMDB_DAMAGED;
}

void lmdb_pass_describe_loss(const struct lmdb_loss *loss, struct store_notice *notice)
{
    static const char *const names[STORE_TABLES_COUNT] = {
        [STORE_META] = "payments and other records",
        [STORE_HEADERS] = "coin headers",
        [STORE_SHARES] = "shares",
        [STORE_BODIES] = "link bodies",
        [STORE_BLOCKS] = "found blocks",
        [STORE_WORKERS] = "miners' histories",
        [STORE_SKELETONS] = "link skeletons",
        [STORE_OLD_LINKS] = "old links",
    };
    const uint64_t *lost = loss->records;
    struct buffer text;
    memset(notice->lost, 0, sizeof notice->lost);
    buffer_init_fixed(&text, notice->lost, sizeof notice->lost - 1);
    if (loss->may_include_commit)
        write_text(&text, "possibly the last commit with own records such as payments (it may be "
                          "intact)");
    for (enum store_table table = 0; table < STORE_TABLES_COUNT; table++) {
        const char *comma = text.size > 0 ? ", " : "";
        if (lost[table] == LMDB_LOSS_UNKNOWN)
            write_format(&text, "%s%s: unknown", comma, names[table]);
        else if (lost[table] > 0)
            write_format(&text, "%s%s: %" PRIu64, comma, names[table], lost[table]);
    }
    if (text.size == 0)
        write_text(&text, "no known record");
    notice->may_lack_own = loss->may_include_commit || lost[STORE_META] > 0 ||
                           lost[STORE_BLOCKS] > 0 || lost[STORE_WORKERS] > 0;
}
