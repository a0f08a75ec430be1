// A file is intact if each page up to the last is in exactly one tree or in the list of free pages,
// and each tree has as many records as it states. A scan walks all trees and marks their pages.
//
// A rescue first takes the records of the trees. It then searches the pages without a mark, because
// a damaged branch cuts off intact leaves. Such a page may also be left from an earlier commit, so
// a record from it never replaces one from a tree.
#include "sharechain/store/lmdb_damage.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "sharechain/store/lmdb_snapshot.h"

#define RESCUE_BYTES (4u << 20) // of one commit to the new file
#define COPY_BYTES   4096u      // the smallest page
// In a file with hardly any records, this many wrong checksums still count as damage rather than as
// records of schema 1.
#define ACCIDENTS_MAX 2

struct file_scan {
    const struct lmdb_snapshot *snapshot;
    struct lmdb_env *new_file; // of a rescue; nullptr: the scan only checks
    struct lmdb_batch rescued; // not written to it yet
    uint8_t *marks;            // one bit for each page that is in a tree, or free
    unsigned tree;
    uint64_t entries; // of this tree so far
    int result;       // a failure of the disk, which ends the scan
    // The findings.
    struct lmdb_damage damage;
    bool is_table_broken[STORE_TABLES_COUNT];
    bool has_stale_page; // a tree contains a free page, which an earlier commit has written
    bool has_seal;
    bool has_rescued;
    uint64_t intact[STORE_TABLES_COUNT], old[STORE_TABLES_COUNT];
};

static bool is_marked(const struct file_scan *scan, uint64_t number)
{
    return (scan->marks[number / 8] >> number % 8 & 1) != 0;
}

// The value of an entry in the tree of free pages is a count and that many page numbers.
static void mark_free(struct file_scan *scan, const struct lmdb_item *item)
{
    size_t slots = item->value_size / sizeof(uint64_t);
    uint64_t count = slots > 0 ? lmdb_number_at(item->value, 8) : 0;
    if (count >= slots)
        scan->damage.is_in_pages = true;
    for (size_t i = 1; i <= count && i < slots; i++) {
        uint64_t number = lmdb_number_at(item->value + i * sizeof(uint64_t), 8);
        if (number < scan->snapshot->pages.count && is_marked(scan, number))
            scan->has_stale_page = true;
        if (!lmdb_pages_mark(&scan->snapshot->pages, scan->marks, number, 1))
            scan->damage.is_in_pages = true;
    }
}

static void rescue_record(struct file_scan *scan, enum store_table table,
                          const struct lmdb_item *item)
{
    scan->has_rescued = true;
    lmdb_batch_add(&scan->rescued, table, item, false);
    if (scan->rescued.bytes >= RESCUE_BYTES)
        scan->result = lmdb_batch_write(&scan->rescued, scan->new_file);
}

static bool visit(void *context, struct lmdb_item *item)
{
    struct file_scan *scan = context;
    scan->entries++;
    if (scan->tree == LMDB_TREE_FREE)
        mark_free(scan, item);
    if (scan->tree >= STORE_TABLES_COUNT)
        return true;
    enum store_table table = (enum store_table)scan->tree;
    enum lmdb_record record = lmdb_checksum_check(table, scan->snapshot->is_sealed, item);
    scan->damage.records[table] += record == LMDB_RECORD_DAMAGED;
    scan->intact[table] += record == LMDB_RECORD_INTACT;
    scan->old[table] += record == LMDB_RECORD_OLD;
    scan->has_seal = scan->has_seal || record == LMDB_RECORD_SEAL;
    if (scan->new_file != nullptr && (record == LMDB_RECORD_INTACT || record == LMDB_RECORD_OLD))
        rescue_record(scan, table, item);
    return scan->result == 0;
}

static void scan_tree(struct file_scan *scan, unsigned tree)
{
    const struct lmdb_walk walk = {
        .tree = tree, .visitor = visit, .context = scan, .marks = scan->marks};
    scan->tree = tree;
    scan->entries = 0;
    int result = lmdb_tree_walk(scan->snapshot, &walk);
    if (result != 0 && result != LMDB_DAMAGED)
        scan->result = result;
    if (result == 0 && scan->entries == scan->snapshot->trees[tree].entries)
        return;
    scan->damage.is_in_pages = true;
    if (tree < STORE_TABLES_COUNT)
        scan->is_table_broken[tree] = true;
}

// True if exactly the pages up to last_page are marked. LMDB allocates pages from its free list and
// from beyond last_page. It would overwrite a used page beyond last_page, and would never reuse a
// page that is neither in a tree nor free.
static bool is_each_page_accounted(const struct file_scan *scan)
{
    for (uint64_t number = LMDB_META_PAGES; number < scan->snapshot->pages.count; number++) {
        if (is_marked(scan, number) != (number <= scan->snapshot->last_page))
            return false;
    }
    return true;
}

// Only the checksum shows that these bytes are a record, and of which table. An intact table has
// all its records already, so one that it lacks was removed and must not return.
static bool rescue_if_record(void *context, struct lmdb_item *item)
{
    struct file_scan *scan = context;
    for (enum store_table table = 0; table < STORE_TABLES_COUNT; table++) {
        if (scan->is_table_broken[table] &&
            lmdb_checksum_check(table, true, item) == LMDB_RECORD_INTACT) {
            rescue_record(scan, table, item);
            break;
        }
    }
    return scan->result == 0;
}

// Searches the pages that are neither in a tree nor free. If the list of free pages is damaged too,
// records that were removed or replaced may return.
static void rescue_unmarked(struct file_scan *scan)
{
    const struct lmdb_snapshot *snapshot = scan->snapshot;
    uint64_t end = snapshot->file_size / snapshot->pages.size;
    if (end > snapshot->last_page) // the pages behind it belong to a commit that did not finish
        end = snapshot->last_page + 1;
    for (uint64_t number = LMDB_META_PAGES; number < end && scan->result == 0; number++) {
        if (is_marked(scan, number))
            continue;
        int result = lmdb_pages_search(&snapshot->pages, number, rescue_if_record, scan);
        if (result != 0 && result != LMDB_DAMAGED)
            scan->result = result;
    }
}

static int scan_file(struct file_scan *scan)
{
    scan->marks = memory_new(scan->snapshot->pages.count / 8 + 1, 1);
    // The free pages come last: a wrong number there must not hide a page of a table.
    for (unsigned tree = 0; tree < LMDB_TREES_COUNT && scan->result == 0; tree++)
        scan_tree(scan, tree);
    if (scan->snapshot->is_damaged || !is_each_page_accounted(scan))
        scan->damage.is_in_pages = true;
    // With damaged pages, wrong checksums may mean that a page number leads into another table. The
    // table's own page is then cut off, and must be searched for.
    for (size_t i = 0; i < STORE_TABLES_COUNT && scan->damage.is_in_pages; i++)
        scan->is_table_broken[i] = scan->is_table_broken[i] || scan->damage.records[i] > 0;
    if (scan->damage.is_in_pages && scan->new_file != nullptr)
        rescue_unmarked(scan);
    free(scan->marks);
    return scan->result;
}

// Decides whether a file in which no seal was found at its key once had one. Only an intact
// STORE_META proves that it had none. Otherwise the majority of the records decides. Records found
// in a broken table may belong to another table, so their wrong checksums count only if the file
// has no correct checksum at all.
static bool has_lost_seal(const struct file_scan *scan)
{
    if (scan->has_seal || !scan->is_table_broken[STORE_META])
        return scan->has_seal;
    uint64_t intact = 0, old = 0;
    for (size_t i = 0; i < STORE_TABLES_COUNT; i++)
        intact += scan->intact[i];
    for (size_t i = 0; i < STORE_TABLES_COUNT; i++)
        old += intact == 0 || !scan->is_table_broken[i] ? scan->old[i] : 0;
    return old <= intact + ACCIDENTS_MAX;
}

int lmdb_damage_find(struct lmdb_snapshot *snapshot, struct lmdb_damage *damage)
{
    struct file_scan scan = {.snapshot = snapshot};
    int result = scan_file(&scan);
    if (result == 0 && !snapshot->is_sealed && has_lost_seal(&scan)) {
        // The first scan took damaged records for those of schema 1, so they are counted again.
        snapshot->is_sealed = snapshot->is_damaged = true;
        scan = (struct file_scan){.snapshot = snapshot};
        result = scan_file(&scan);
    }
    *damage = scan.damage;
    return result;
}

bool store_lmdb_is_intact(int file)
{
    struct lmdb_snapshot snapshot = {.pages.fd = file};
    struct lmdb_damage damage;
    if (lmdb_snapshot_renew(&snapshot) != 0 || lmdb_damage_find(&snapshot, &damage) != 0)
        return false;
    for (size_t i = 0; i < STORE_TABLES_COUNT; i++) {
        if (damage.records[i] > 0)
            return false;
    }
    return !damage.is_in_pages && snapshot.schema > 0 && snapshot.schema <= STORE_SCHEMA;
}

bool store_lmdb_copy_file(int from, int to)
{
    uint8_t block[COPY_BYTES];
    struct lmdb_unreadable unreadable = {.count = 0};
    const struct lmdb_pages pages = {.fd = from, .size = sizeof block, .unreadable = &unreadable};
    off_t end = lseek(from, 0, SEEK_END);
    for (off_t at = 0, written = 0; at < end; at += written) {
        size_t size = end - at < COPY_BYTES ? (size_t)(end - at) : COPY_BYTES;
        errno = lmdb_pages_read(&pages, (uint64_t)at, block, size);
        if (errno == LMDB_DAMAGED)
            memset(block, 0, size);
        else if (errno != 0)
            return false;
        written = write(to, block, size);
        if (written <= 0)
            return false;
    }
    return end >= 0;
}

// A tree that states more records than the file has bytes has a damaged count.
static uint64_t count_lost(const struct lmdb_snapshot *snapshot, enum store_table table,
                           uint64_t kept)
{
    const struct lmdb_tree *tree = &snapshot->trees[table];
    if (!tree->is_known || tree->entries > snapshot->last_page * snapshot->pages.size)
        return LMDB_LOSS_UNKNOWN;
    return tree->entries > kept ? tree->entries - kept : 0;
}

int lmdb_damage_rescue(const struct lmdb_snapshot *snapshot, struct lmdb_env *new_file,
                       struct lmdb_loss *loss)
{
    struct file_scan scan = {.snapshot = snapshot, .new_file = new_file};
    // The records of the trees come first, and an older copy from another page must not replace
    // them.
    new_file->keeps_values = true;
    int result = scan_file(&scan);
    if (result == 0)
        result = lmdb_batch_write(&scan.rescued, new_file);
    lmdb_batch_clear(&scan.rescued);
    if (result != 0)
        return result;
    for (enum store_table table = 0; table < STORE_TABLES_COUNT; table++)
        loss->records[table] =
            scan.is_table_broken[table]
                ? count_lost(snapshot, table, lmdb_library_count(new_file, table))
                : scan.damage.records[table];
    loss->may_include_commit = snapshot->may_lack_commit || scan.has_stale_page;
    // A file with neither a record nor the schema may be something else, and must not be replaced.
    return scan.has_rescued || snapshot->has_schema ? 0 : LMDB_DAMAGED;
}

uint8_t lmdb_damage_tables(const struct lmdb_loss *loss)
{
    unsigned tables = 0;
    for (enum store_table table = 0; table < STORE_TABLES_COUNT; table++)
        tables |= loss->may_include_commit || loss->records[table] > 0 ? 1u << table : 0;
    return (uint8_t)tables;
}

void lmdb_damage_describe(const struct lmdb_loss *loss, struct store_notice *notice)
{
    static const char *const names[STORE_TABLES_COUNT] = {
        [STORE_META] = "payments and other records",
        [STORE_HEADERS] = "coin headers",
        [STORE_SHARES] = "shares",
        [STORE_BODIES] = "link bodies",
        [STORE_BLOCKS] = "found blocks",
        [STORE_WORKERS] = "miners' work and histories",
        [STORE_SKELETONS] = "link skeletons",
        [STORE_OLD_LINKS] = "old links",
    };
    const uint64_t *lost = loss->records;
    memset(notice->lost, 0, sizeof notice->lost);
    struct buffer text = buffer_init_fixed(notice->lost, sizeof notice->lost - 1);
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
    snprintf(notice->kept, sizeof notice->kept, "%s", loss->kept);
    notice->lost_tables = lmdb_damage_tables(loss);
}
