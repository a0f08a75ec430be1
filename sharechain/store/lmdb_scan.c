#include "sharechain/store/lmdb_scan.h"

#include <stdlib.h>
#include "node/base/memory.h"

// So many wrong checksums do not yet show that a file has records of schema 1.
#define ACCIDENTS_MAX 2

struct file_scanner {
    const struct lmdb_snapshot *snapshot;
    struct lmdb_scan *scan;
    uint8_t *marks; // pages that are in a tree, or free
    unsigned tree;
    uint64_t entries; // of this tree so far
    int result;
};

static bool is_marked(const struct file_scanner *scanner, uint64_t number)
{
    return (scanner->marks[number / 8] >> number % 8 & 1) != 0;
}

// The value is a count and that many page numbers.
static void mark_free(struct file_scanner *scanner, const struct lmdb_item *item)
{
    size_t slots = item->value_size / sizeof(uint64_t);
    uint64_t count = slots > 0 ? lmdb_number_at(item->value, 8) : 0;
    if (count >= slots)
        scanner->scan->is_broken = true;
    for (size_t i = 1; i <= count && i < slots; i++) {
        uint64_t number = lmdb_number_at(item->value + i * sizeof(uint64_t), 8);
        if (number < scanner->snapshot->pages.count && is_marked(scanner, number))
            scanner->scan->has_stale_page = true;
        if (!lmdb_tree_mark(&scanner->snapshot->pages, scanner->marks, number, 1))
            scanner->scan->is_broken = true;
    }
}

static bool visit(void *context, struct lmdb_item *item)
{
    struct file_scanner *scanner = context;
    struct lmdb_scan *scan = scanner->scan;
    scanner->entries++;
    if (scanner->tree == LMDB_TREE_FREE)
        mark_free(scanner, item);
    if (scanner->tree >= STORE_TABLES_COUNT)
        return true;
    enum store_table table = (enum store_table)scanner->tree;
    enum lmdb_record record = lmdb_record_open(table, scanner->snapshot->is_sealed, item);
    scan->damaged[table] += record == LMDB_RECORD_DAMAGED;
    scan->intact[table] += record == LMDB_RECORD_INTACT;
    scan->old[table] += record == LMDB_RECORD_OLD;
    scan->has_seal = scan->has_seal || record == LMDB_RECORD_SEAL;
    if (scan->rescue != NULL && (record == LMDB_RECORD_INTACT || record == LMDB_RECORD_OLD))
        scanner->result = scan->rescue(scan->context, table, item);
    return scanner->result == 0;
}

static void scan_tree(struct file_scanner *scanner, unsigned tree)
{
    const struct lmdb_walk walk = {
        .tree = tree, .visitor = visit, .context = scanner, .marks = scanner->marks};
    scanner->tree = tree;
    scanner->entries = 0;
    int result = lmdb_tree_walk(scanner->snapshot, &walk);
    if (result != 0 && result != LMDB_DAMAGED)
        scanner->result = result;
    if (result == 0 && scanner->entries == scanner->snapshot->trees[tree].entries)
        return;
    scanner->scan->is_broken = true;
    if (tree < STORE_TABLES_COUNT)
        scanner->scan->is_table_broken[tree] = true;
}

// LMDB takes new pages from the free ones, and from behind the last one.
static bool is_each_page_accounted(const struct file_scanner *scanner)
{
    for (uint64_t number = LMDB_META_PAGES; number < scanner->snapshot->pages.count; number++) {
        if (is_marked(scanner, number) != (number <= scanner->snapshot->last_page))
            return false;
    }
    return true;
}

// Only its checksum shows that these bytes are a record, and of which table.
static int rescue_node(struct file_scanner *scanner, struct lmdb_node *node, struct buffer *value)
{
    struct lmdb_scan *scan = scanner->scan;
    int result = lmdb_node_read_value(&scanner->snapshot->pages, node, value);
    if (result != 0)
        return result == LMDB_DAMAGED ? 0 : result;
    for (enum store_table table = 0; table < STORE_TABLES_COUNT; table++) {
        if (scan->is_table_broken[table] &&
            lmdb_record_open(table, true, &node->item) == LMDB_RECORD_INTACT)
            return scan->rescue(scan->context, table, &node->item);
    }
    return 0;
}

// Searches the pages that are neither in a tree nor free. If the list of free pages is damaged too,
// records that were removed or replaced may return.
static void rescue_unmarked(struct file_scanner *scanner)
{
    const struct lmdb_pages *pages = &scanner->snapshot->pages;
    uint8_t *page = memory_resize(NULL, 1, pages->size);
    struct buffer value;
    buffer_init(&value, SIZE_MAX);
    uint64_t end = scanner->snapshot->file_size / pages->size;
    if (end > scanner->snapshot->last_page)
        end = scanner->snapshot->last_page + 1;
    for (uint64_t number = LMDB_META_PAGES; number < end && scanner->result == 0; number++) {
        struct lmdb_node node;
        size_t index = 0;
        if (is_marked(scanner, number))
            continue;
        scanner->result = lmdb_pages_read(pages, number * pages->size, page, pages->size);
        while (scanner->result == 0 && lmdb_page_guess_node(pages, page, &index, &node))
            scanner->result = rescue_node(scanner, &node, &value);
    }
    buffer_clear(&value);
    free(page);
}

int lmdb_scan(const struct lmdb_snapshot *snapshot, struct lmdb_scan *scan)
{
    struct file_scanner scanner = {
        .snapshot = snapshot, .scan = scan, .marks = memory_new(snapshot->pages.count / 8 + 1, 1)};
    // The free pages come last: a wrong number there must not hide a page of a table.
    for (unsigned tree = 0; tree < LMDB_TREES_COUNT && scanner.result == 0; tree++)
        scan_tree(&scanner, tree);
    if (snapshot->is_damaged || !is_each_page_accounted(&scanner))
        scan->is_broken = true;
    // Its damaged records may be those of another table, to which a wrong page number leads.
    for (size_t i = 0; i < STORE_TABLES_COUNT && scan->is_broken; i++)
        scan->is_table_broken[i] = scan->is_table_broken[i] || scan->damaged[i] > 0;
    if (scan->is_broken && scan->rescue != NULL)
        rescue_unmarked(&scanner);
    free(scanner.marks);
    return scanner.result;
}

// Only a whole STORE_META shows that there is no seal. Otherwise the majority of the records
// decides. Those of a broken table may belong to another one, so their wrong checksums count only
// if the file has no right one.
static bool has_lost_seal(const struct lmdb_scan *scan)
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

int lmdb_scan_first(struct lmdb_snapshot *snapshot, struct lmdb_scan *scan)
{
    *scan = (struct lmdb_scan){.rescue = NULL};
    int result = lmdb_scan(snapshot, scan);
    if (result != 0 || snapshot->is_sealed || !has_lost_seal(scan))
        return result;
    snapshot->is_sealed = snapshot->is_damaged = true;
    *scan = (struct lmdb_scan){.rescue = NULL};
    return lmdb_scan(snapshot, scan);
}
