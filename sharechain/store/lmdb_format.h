// Reads LMDB's file format (LMDB 0.9, data version 1, 64 bits) with checks, and without the
// library. LMDB itself trusts page numbers, offsets and sizes, so one flipped bit can crash it or
// make it overwrite other pages. The store therefore reads through this code, and lets LMDB change
// only pages that this code has checked.
//
// The file begins with two meta pages, which commits write in turn. The newer one leads to two
// B-trees: the free pages, and the names of the tables, each with the root of the table's own tree.
// A commit writes its changes to free pages, so the trees of the commit before it stay whole.
//
// Results are 0, an errno, or LMDB_DAMAGED.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_FORMAT_H
#define SHOAL_SHARECHAIN_STORE_LMDB_FORMAT_H

#include "sharechain/store/lmdb_checksum.h"

#define LMDB_DAMAGED    (-30796) // MDB_CORRUPTED
#define LMDB_META_PAGES 2u

// Pages of one snapshot that have passed their checks. Seeks share most of their path, which is
// then read once. A zeroed struct is empty.
#define LMDB_CACHE_PAGES 128
struct lmdb_cache {
    uint64_t numbers[LMDB_CACHE_PAGES]; // 0: the slot is free
    uint64_t used[LMDB_CACHE_PAGES];    // `uses` at the last use of the slot
    uint64_t uses;
    uint8_t *bytes;
    size_t page_size;
};

// Empties the cache, for another snapshot. `clear` also frees its memory.
void lmdb_cache_reset(struct lmdb_cache *cache);
void lmdb_cache_clear(struct lmdb_cache *cache);

// The pages that the disk cannot read. Up to this many count as damage, enough for two 128 KB
// extents of btrfs. More indicate a failing disk, from which ddrescue saves more than a rescue.
#define LMDB_UNREADABLE_MAX 64
struct lmdb_unreadable {
    uint64_t numbers[LMDB_UNREADABLE_MAX];
    size_t count;
};

struct lmdb_pages {
    int fd;
    size_t size;              // of one page
    uint64_t count;           // all valid page numbers are below this
    struct lmdb_cache *cache; // may be nullptr; for the trees of the store's tables only
    bool must_not_wait;       // a read fails with EAGAIN unless its bytes are in the kernel's cache
    struct lmdb_unreadable *unreadable; // see lmdb_pages_read; nullptr: EIO is never damage
};

// The trees of the store's tables have the numbers of enum store_table. LMDB's two trees follow.
enum { LMDB_TREE_NAMES = STORE_TABLES_COUNT, LMDB_TREE_FREE, LMDB_TREES_COUNT };

struct lmdb_tree {
    bool is_known;   // false: its description is damaged
    unsigned height; // 0: empty
    uint64_t root;
    uint64_t entries;
    uint64_t pages;
};

// One commit of a file, as lmdb_snapshot.h finds it. It is plain data, which any thread can use
// until the next commit has ended.
struct lmdb_snapshot {
    struct lmdb_pages pages;
    uint64_t file_size;
    uint64_t last_page;
    struct lmdb_tree trees[LMDB_TREES_COUNT];
    int error;            // an errno: nothing can be read
    bool is_damaged;      // LMDB must not open the file
    uint64_t commit;      // the highest number of a commit that was seen intact in this file
    bool may_lack_commit; // the trees may be those of an earlier commit than the last
    bool has_schema;
    uint32_t schema;
    bool is_sealed; // see lmdb_checksum.h; it stays true if damage removes the seal
    // As in store_notice, for the repairs since the previous snapshot was published.
    uint8_t lost_tables;
};

// The name of a table in the file.
const char *lmdb_table_name(enum store_table table);

struct lmdb_key { // borrowed; size 0: none
    const uint8_t *bytes;
    size_t size;
};

// Receives a record as the file has it, with its checksum. Returns false to stop.
typedef bool lmdb_visitor(void *context, struct lmdb_item *item);

struct lmdb_walk {
    unsigned tree;
    struct lmdb_key from;
    struct lmdb_key end; // no page or value is read for this key and higher ones
    lmdb_visitor *visitor;
    void *context;
    // nullptr, or one bit for each page. The walk then marks its pages, counts a page that is
    // marked already as damage, and continues past damage.
    uint8_t *marks;
    size_t *skipped; // if not nullptr, the walk continues past damaged pages, and counts them here
};

// Visits records in key order.
int lmdb_tree_walk(const struct lmdb_snapshot *snapshot, const struct lmdb_walk *walk);
// Checks the pages that LMDB reads to write the entries from first to last.
int lmdb_tree_check_paths(const struct lmdb_snapshot *snapshot, const struct store_entry *first,
                          const struct store_entry *last);
// Checks the pages that lead to the highest key of a tree, and copies that key. *size is 0 if the
// tree is empty, or after a failure.
int lmdb_tree_find_last(const struct lmdb_snapshot *snapshot, unsigned tree,
                        uint8_t key[STORE_KEY_SIZE_MAX], size_t *size);

// The remaining functions are for the meta pages (lmdb_snapshot.c), and for the check of a whole
// file (lmdb_damage.c).
//
// Reads bytes without checking them. A file that is too short counts as damaged. So does a page
// that fails twice with EIO while the start of the file is readable, if pages->unreadable has room
// to record it. An unreadable meta page always counts as a disk failure.
int lmdb_pages_read(const struct lmdb_pages *pages, uint64_t offset, void *out, size_t size);
// Marks pages. Returns false if one does not exist or was marked before.
bool lmdb_pages_mark(const struct lmdb_pages *pages, uint8_t *marks, uint64_t first,
                     uint64_t count);
// Visits everything that looks like a record in a page, which may be damaged or not be a leaf. Only
// its checksum can confirm such a record.
int lmdb_pages_search(const struct lmdb_pages *pages, uint64_t number, lmdb_visitor *visitor,
                      void *context);
// A number of 2, 4 or 8 bytes in the machine's byte order, as LMDB writes it.
uint64_t lmdb_number_at(const uint8_t *bytes, size_t size);

#endif
