#include "sharechain/store/lmdb_snapshot.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

// A meta page (MDB_meta in LMDB's mdb.c), from the start of the page.
#define META_FLAGS     10
#define META_MAGIC     16
#define META_VERSION   20
#define META_FREE      40 // a tree; its first four bytes are the size of a page
#define META_NAMES     88 // a tree
#define META_LAST_PAGE 136
#define META_COMMIT    144
#define META_SIZE      152
#define IS_META        8
#define MAGIC          0xbeefc0deu
// The description of a tree (MDB_db).
#define TREE_FLAGS   4
#define TREE_HEIGHT  6
#define TREE_PAGES   8 // three counts: branches, leaves, large values
#define TREE_ENTRIES 32
#define TREE_ROOT    40
#define TREE_SIZE    48
#define HEIGHT_MAX   32
// The flags of the tree of free pages are MDB_INTEGERKEY, and those that the file was created with.
#define INTEGER_KEY 0x0008u
#define NO_SUBDIR   0x4000u

#define PAGE_SIZE_MIN 4096u
#define PAGE_SIZE_MAX 32768u
// The file may end before its last page, if one commit allocated and freed the last ones.
#define UNWRITTEN_PAGES_MAX 65536

const char *lmdb_table_name(enum store_table table)
{
    static const char *const names[STORE_TABLES_COUNT] = {
        [STORE_META] = "meta",           [STORE_HEADERS] = "headers",
        [STORE_SHARES] = "shares",       [STORE_BODIES] = "bodies",
        [STORE_BLOCKS] = "blocks",       [STORE_WORKERS] = "workers",
        [STORE_SKELETONS] = "skeletons", [STORE_OLD_LINKS] = "old_links",
    };
    return names[table];
}

// Notes damage, so that only errors of the disk remain.
static int note(struct lmdb_snapshot *snapshot, int result)
{
    if (result != LMDB_DAMAGED)
        return result;
    snapshot->is_damaged = true;
    return 0;
}

static void decode_tree(struct lmdb_snapshot *snapshot, unsigned number, const uint8_t *bytes)
{
    struct lmdb_tree *tree = &snapshot->trees[number];
    uint64_t flags = lmdb_number_at(bytes + TREE_FLAGS, 2);
    *tree = (struct lmdb_tree){.height = (unsigned)lmdb_number_at(bytes + TREE_HEIGHT, 2),
                               .root = lmdb_number_at(bytes + TREE_ROOT, 8),
                               .entries = lmdb_number_at(bytes + TREE_ENTRIES, 8)};
    for (size_t i = 0; i < 3; i++)
        tree->pages += lmdb_number_at(bytes + TREE_PAGES + 8 * i, 8);
    tree->is_known =
        tree->height <= HEIGHT_MAX && (tree->height == 0) == (tree->root == UINT64_MAX);
    if (number == LMDB_TREE_FREE ? (flags & ~(uint64_t)NO_SUBDIR) != INTEGER_KEY : flags != 0)
        snapshot->is_damaged = true;
}

// A meta page that the file lacks reads as zeros.
static int read_meta(const struct lmdb_pages *pages, uint64_t offset, uint8_t meta[META_SIZE])
{
    memset(meta, 0, META_SIZE);
    int result = lmdb_pages_read(pages, offset, meta, META_SIZE);
    return result == LMDB_DAMAGED ? 0 : result;
}

// The second one also shows the size of a page. Without it, the first one states the size.
static int read_metas(struct lmdb_pages *pages, uint8_t metas[LMDB_META_PAGES][META_SIZE])
{
    int result = read_meta(pages, 0, metas[0]);
    size_t fallback = PAGE_SIZE_MIN;
    for (size_t size = PAGE_SIZE_MIN; size <= PAGE_SIZE_MAX && result == 0; size *= 2) {
        pages->size = size;
        result = read_meta(pages, size, metas[1]);
        if (lmdb_number_at(metas[1] + META_MAGIC, 4) == MAGIC)
            return result;
        if (lmdb_number_at(metas[0] + META_FREE, 4) == size)
            fallback = size;
    }
    pages->size = fallback;
    return result == 0 ? read_meta(pages, fallback, metas[1]) : result;
}

static bool has_valid_header(const uint8_t *meta, uint64_t number, size_t page_size)
{
    return lmdb_number_at(meta, 8) == number && lmdb_number_at(meta + META_FLAGS, 2) == IS_META &&
           lmdb_number_at(meta + META_MAGIC, 4) == MAGIC &&
           lmdb_number_at(meta + META_VERSION, 4) == 1 &&
           lmdb_number_at(meta + META_FREE, 4) == page_size;
}

// Sets *commit to the number of the commit that wrote this meta page. The page states it, and it is
// also the highest key in the tree of free pages.
static int decode_meta(struct lmdb_snapshot *snapshot, const uint8_t *meta, uint64_t *commit)
{
    struct lmdb_pages *pages = &snapshot->pages;
    struct lmdb_span span = {.is_set = false};
    pages->count = snapshot->file_size / pages->size;
    snapshot->last_page = lmdb_number_at(meta + META_LAST_PAGE, 8);
    if (snapshot->last_page < LMDB_META_PAGES ||
        snapshot->last_page > 2 * pages->count + UNWRITTEN_PAGES_MAX) {
        snapshot->is_damaged = true;
        snapshot->last_page = pages->count;
    }
    if (pages->count <= snapshot->last_page)
        pages->count = snapshot->last_page + 1;
    decode_tree(snapshot, LMDB_TREE_FREE, meta + META_FREE);
    decode_tree(snapshot, LMDB_TREE_NAMES, meta + META_NAMES);
    *commit = lmdb_number_at(meta + META_COMMIT, 8);
    int result = lmdb_tree_check_path(snapshot, LMDB_TREE_FREE, (struct lmdb_key){NULL, 0}, &span);
    if (result == 0 && span.last_size > 0 && lmdb_number_at(span.last, 8) != *commit) {
        *commit = lmdb_number_at(span.last, 8);
        result = LMDB_DAMAGED;
    }
    return note(snapshot, result);
}

// LMDB uses the meta page that states the higher commit.
static int choose_meta(struct lmdb_snapshot *snapshot)
{
    uint8_t metas[LMDB_META_PAGES][META_SIZE];
    uint64_t commits[LMDB_META_PAGES];
    int result = read_metas(&snapshot->pages, metas);
    if (result != 0)
        return result;
    for (size_t i = 0; i < LMDB_META_PAGES; i++) {
        commits[i] = lmdb_number_at(metas[i] + META_COMMIT, 8);
        if (!has_valid_header(metas[i], i, snapshot->pages.size) || commits[i] % 2 != i)
            snapshot->is_damaged = true;
    }
    size_t newer = commits[1] > commits[0] ? 1 : 0, older = 1 - newer;
    if (commits[newer] - commits[older] != 1)
        snapshot->is_damaged = true;
    result = decode_meta(snapshot, metas[newer], &commits[newer]);
    if (result != 0 || !snapshot->is_damaged)
        return result;
    result = decode_meta(snapshot, metas[older], &commits[older]);
    if (result != 0 || commits[older] > commits[newer])
        return result;
    return decode_meta(snapshot, metas[newer], &commits[newer]);
}

static bool note_table(void *context, struct lmdb_item *item)
{
    for (enum store_table table = 0; table < STORE_TABLES_COUNT; table++) {
        const char *name = lmdb_table_name(table);
        if (item->key_size == strlen(name) && memcmp(item->key, name, item->key_size) == 0 &&
            item->value_size == TREE_SIZE)
            decode_tree(context, table, item->value);
    }
    return true;
}

static bool note_own_record(void *context, struct lmdb_item *item)
{
    struct lmdb_snapshot *snapshot = context;
    enum lmdb_record record = lmdb_record_open(STORE_META, true, item);
    if (record == LMDB_RECORD_SEAL)
        snapshot->is_sealed = true;
    if (record == LMDB_RECORD_SCHEMA) {
        struct reader value = reader_init(item->value, item->value_size);
        snapshot->schema = read_u32(&value);
        snapshot->has_schema = reader_is_done(&value);
    }
    return false;
}

static int find_own_record(struct lmdb_snapshot *snapshot, const char *key)
{
    const struct lmdb_walk walk = {.tree = STORE_META,
                                   .from = {(const uint8_t *)key, strlen(key)},
                                   .visitor = note_own_record,
                                   .context = snapshot};
    return note(snapshot, lmdb_tree_walk(snapshot, &walk));
}

int lmdb_snapshot_renew(struct lmdb_snapshot *snapshot)
{
    const struct lmdb_walk names = {
        .tree = LMDB_TREE_NAMES, .visitor = note_table, .context = snapshot};
    struct stat file = {.st_size = 0};
    int result = fstat(snapshot->pages.fd, &file) == 0 ? 0 : errno;
    *snapshot = (struct lmdb_snapshot){.pages.fd = snapshot->pages.fd,
                                       .file_size = (uint64_t)file.st_size,
                                       .is_sealed = snapshot->is_sealed};
    if (result == 0)
        result = choose_meta(snapshot);
    if (result == 0)
        result = note(snapshot, lmdb_tree_walk(snapshot, &names));
    if (result == 0 && !snapshot->is_sealed)
        result = find_own_record(snapshot, LMDB_SEAL_KEY);
    if (result == 0)
        result = find_own_record(snapshot, STORE_SCHEMA_KEY);
    for (size_t i = 0; i < LMDB_TREES_COUNT; i++)
        snapshot->is_damaged = snapshot->is_damaged || !snapshot->trees[i].is_known;
    if (!snapshot->has_schema || (snapshot->is_sealed && snapshot->schema < STORE_SCHEMA))
        snapshot->is_damaged = true;
    snapshot->error = result;
    return result;
}

uint64_t lmdb_snapshot_used_bytes(const struct lmdb_snapshot *snapshot)
{
    uint64_t pages = LMDB_META_PAGES;
    for (size_t i = 0; i < LMDB_TREES_COUNT; i++)
        pages += snapshot->trees[i].pages;
    return pages < snapshot->file_size / snapshot->pages.size ? pages * snapshot->pages.size
                                                              : snapshot->file_size;
}
