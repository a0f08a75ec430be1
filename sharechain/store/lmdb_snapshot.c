// The meta pages have no checksum, so each is compared with the trees that it leads to. A search
// for the last commit ends in one of these states:
//
//   intact           Both meta pages are valid and of consecutive commits; the newer one counts.
//   is_damaged       A meta page, the list of tables, the schema or the seal is wrong or missing.
//                    The snapshot is of the newest commit whose tables can be found.
//   may_lack_commit  Like is_damaged, and a later commit may have existed.
//   error            The disk has failed, and nothing is known.
//
// Invariants:
// - A snapshot remembers the highest commit and the seal of its file, so that their loss is damage.
// - Damage never ends the search, because a rescue needs all that can still be found.
#include "sharechain/store/lmdb_snapshot.h"

#include <errno.h>
#include <inttypes.h>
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
// The offset of the magic number in files of 32-bit programs and of LMDB 1.0.
#define META_MAGIC_OF_32_BITS 12
#define META_MAGIC_OF_1_0     24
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

// Damage only marks the snapshot, and the result is then 0.
static int note_damage(struct lmdb_snapshot *snapshot, int result)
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

// Reads both meta pages, and sets the size of a page. The offset of the second meta page reveals
// the page size, even if the first page is damaged. The size stated in the first page is used only
// if the second page is not found.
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

static bool has_meta_header(const uint8_t *meta, uint64_t number, size_t page_size)
{
    return lmdb_number_at(meta, 8) == number && lmdb_number_at(meta + META_FLAGS, 2) == IS_META &&
           lmdb_number_at(meta + META_MAGIC, 4) == MAGIC &&
           lmdb_number_at(meta + META_VERSION, 4) == 1 &&
           lmdb_number_at(meta + META_FREE, 4) == page_size;
}

// One meta page. It has no checksum, but the number of its commit is also the highest key
// in its tree of free pages.
struct meta {
    struct lmdb_snapshot snapshot;
    bool has_header;
    uint64_t stated; // the number of the commit as the page states it
    uint64_t commit; // that number by the tree, if is_in_tree; else as stated
    bool is_in_tree;
};

static int decode_meta(struct meta *meta, const uint8_t *bytes)
{
    struct lmdb_snapshot *snapshot = &meta->snapshot;
    struct lmdb_pages *pages = &snapshot->pages;
    uint8_t last[STORE_KEY_SIZE_MAX];
    size_t last_size = 0;
    pages->count = snapshot->file_size / pages->size;
    snapshot->last_page = lmdb_number_at(bytes + META_LAST_PAGE, 8);
    if (snapshot->last_page < LMDB_META_PAGES ||
        snapshot->last_page > 2 * pages->count + UNWRITTEN_PAGES_MAX) {
        snapshot->is_damaged = true;
        snapshot->last_page = pages->count;
    }
    if (pages->count <= snapshot->last_page)
        pages->count = snapshot->last_page + 1;
    decode_tree(snapshot, LMDB_TREE_FREE, bytes + META_FREE);
    decode_tree(snapshot, LMDB_TREE_NAMES, bytes + META_NAMES);
    int result = lmdb_tree_find_last(snapshot, LMDB_TREE_FREE, last, &last_size);
    meta->stated = lmdb_number_at(bytes + META_COMMIT, 8);
    meta->is_in_tree = last_size > 0;
    meta->commit = meta->is_in_tree ? lmdb_number_at(last, 8) : meta->stated;
    return note_damage(snapshot,
                       result == 0 && meta->commit != meta->stated ? LMDB_DAMAGED : result);
}

struct page_search {
    uint64_t number;
    bool is_free;
};

// The value is a count and that many page numbers.
static bool search_free_pages(void *context, struct lmdb_item *item)
{
    struct page_search *search = context;
    size_t slots = item->value_size / sizeof(uint64_t);
    for (size_t i = 1; i < slots && i <= lmdb_number_at(item->value, 8) && !search->is_free; i++)
        search->is_free = lmdb_number_at(item->value + i * sizeof(uint64_t), 8) == search->number;
    return !search->is_free;
}

// A power cut can leave a meta page that is partly new, and partly that of two commits before. Its
// tables are then on pages that it lists as free. Returns LMDB_DAMAGED for such a page, and for one
// that leads to no tables.
static int check_meta(const struct meta *meta)
{
    if (meta->is_in_tree && meta->commit == meta->stated)
        return 0;
    struct page_search search = {.number = meta->snapshot.trees[LMDB_TREE_NAMES].root};
    const struct lmdb_walk walk = {
        .tree = LMDB_TREE_FREE, .visitor = search_free_pages, .context = &search};
    uint8_t last[STORE_KEY_SIZE_MAX];
    size_t last_size = 0;
    int result = lmdb_tree_walk(&meta->snapshot, &walk);
    if (result == 0 || result == LMDB_DAMAGED)
        result = lmdb_tree_find_last(&meta->snapshot, LMDB_TREE_NAMES, last, &last_size);
    return result == 0 && (search.is_free || last_size == 0) ? LMDB_DAMAGED : result;
}

// True if the meta page that was not chosen is known to be that of the commit before. A zeroed one
// may as well have been the newer one.
static bool is_surely_older(const struct meta *meta, uint64_t commit)
{
    return (meta->has_header || meta->is_in_tree) && meta->commit == commit - 1 &&
           meta->stated != commit + 1;
}

// Takes the newest commit whose meta page can be used.
static int choose_among_damaged(struct lmdb_snapshot *snapshot, const struct meta *newer,
                                const struct meta *older)
{
    int of_newer = check_meta(newer), of_older = check_meta(older);
    bool is_newer = of_newer == 0 || of_older != 0;
    const struct meta *chosen = is_newer ? newer : older, *other = is_newer ? older : newer;
    *snapshot = chosen->snapshot;
    snapshot->is_damaged = true;
    snapshot->may_lack_commit =
        chosen->commit < snapshot->commit || !is_surely_older(other, chosen->commit);
    return note_damage(snapshot, of_newer) != 0 ? of_newer : note_damage(snapshot, of_older);
}

// LMDB uses the meta page that states the higher commit, and checks neither.
static int choose_meta(struct lmdb_snapshot *snapshot)
{
    uint8_t bytes[LMDB_META_PAGES][META_SIZE];
    struct meta metas[LMDB_META_PAGES];
    bool is_intact = true;
    int result = read_metas(&snapshot->pages, bytes);
    for (size_t i = 0; i < LMDB_META_PAGES && result == 0; i++) {
        metas[i] = (struct meta){.snapshot = *snapshot,
                                 .has_header = has_meta_header(bytes[i], i, snapshot->pages.size)};
        result = decode_meta(&metas[i], bytes[i]);
        is_intact = is_intact && metas[i].has_header && metas[i].stated % 2 == i;
    }
    if (result != 0)
        return result;
    size_t index = metas[1].stated > metas[0].stated ? 1 : 0;
    const struct meta *newer = &metas[index], *older = &metas[1 - index];
    // A damaged number in a meta page can make the older commit look like the newer one.
    if (older->commit > newer->commit)
        return choose_among_damaged(snapshot, &metas[1 - index], &metas[index]);
    if (!is_intact || newer->snapshot.is_damaged || newer->stated - older->stated != 1 ||
        newer->commit < snapshot->commit)
        return choose_among_damaged(snapshot, newer, older);
    *snapshot = newer->snapshot;
    snapshot->commit = newer->commit;
    return 0;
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

struct own_records {
    struct lmdb_snapshot *snapshot;
    bool has_seal;
};

static bool note_own_record(void *context, struct lmdb_item *item)
{
    struct own_records *own = context;
    enum lmdb_record record = lmdb_checksum_check(STORE_META, true, item);
    if (record == LMDB_RECORD_SEAL && memcmp(item->key, LMDB_SEAL_KEY, item->key_size) == 0)
        own->has_seal = own->snapshot->is_sealed = true;
    if (record == LMDB_RECORD_SCHEMA) {
        struct reader value = reader_init(item->value, item->value_size);
        own->snapshot->schema = read_u32(&value);
        own->snapshot->has_schema = reader_is_done(&value);
    }
    return false;
}

static int find_own_record(struct own_records *own, const char *key)
{
    const struct lmdb_walk walk = {.tree = STORE_META,
                                   .from = {(const uint8_t *)key, strlen(key)},
                                   .visitor = note_own_record,
                                   .context = own};
    return note_damage(own->snapshot, lmdb_tree_walk(own->snapshot, &walk));
}

int lmdb_snapshot_renew(struct lmdb_snapshot *snapshot)
{
    const struct lmdb_walk names = {
        .tree = LMDB_TREE_NAMES, .visitor = note_table, .context = snapshot};
    struct own_records own = {.snapshot = snapshot};
    struct stat file = {.st_size = 0};
    int result = fstat(snapshot->pages.fd, &file) == 0 ? 0 : errno;
    *snapshot = (struct lmdb_snapshot){.pages.fd = snapshot->pages.fd,
                                       .pages.unreadable = snapshot->pages.unreadable,
                                       .file_size = (uint64_t)file.st_size,
                                       .commit = snapshot->commit,
                                       .is_sealed = snapshot->is_sealed,
                                       .lost_tables = snapshot->lost_tables};
    if (result == 0)
        result = choose_meta(snapshot);
    if (result == 0)
        result = note_damage(snapshot, lmdb_tree_walk(snapshot, &names));
    if (result == 0)
        result = find_own_record(&own, LMDB_SEAL_KEY);
    if (result == 0)
        result = find_own_record(&own, STORE_SCHEMA_KEY);
    for (size_t i = 0; i < LMDB_TREES_COUNT; i++)
        snapshot->is_damaged = snapshot->is_damaged || !snapshot->trees[i].is_known;
    if (!snapshot->has_schema ||
        (snapshot->is_sealed && (!own.has_seal || snapshot->schema < LMDB_SEALED_SCHEMA)))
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

// A meta page of LMDB 1.0 has a longer header, and one of a 32-bit program a shorter one.
static size_t find_magic(const uint8_t meta[META_SIZE])
{
    size_t offset = META_MAGIC_OF_32_BITS;
    while (offset <= META_MAGIC_OF_1_0 && lmdb_number_at(meta + offset, 4) != MAGIC)
        offset += 4;
    return offset;
}

bool lmdb_snapshot_has_other_format(const struct lmdb_snapshot *snapshot, const char *path,
                                    struct error *error)
{
    uint8_t metas[LMDB_META_PAGES][META_SIZE];
    struct lmdb_pages pages = snapshot->pages;
    if (read_metas(&pages, metas) != 0)
        return false;
    size_t offset = find_magic(metas[0]);
    uint64_t version = lmdb_number_at(metas[0] + offset + 4, 4);
    // Only damage makes the two meta pages differ in their format, or leaves the schema readable.
    if (offset > META_MAGIC_OF_1_0 || (offset == META_MAGIC && version == 1) ||
        has_meta_header(metas[1], 1, pages.size) || snapshot->has_schema)
        return false;
    error_set(error,
              "%s has the file format of %s (data version %" PRIu64 "), but shoal reads that of "
              "LMDB 0.9 with 64 bits: convert it with \"mdb_dump -n -a\" of that LMDB and "
              "\"mdb_load -n\" of 0.9",
              path,
              offset == META_MAGIC_OF_1_0       ? "LMDB 1.0 or later"
              : offset == META_MAGIC_OF_32_BITS ? "an LMDB with 32 bits"
                                                : "another LMDB",
              version);
    return true;
}
