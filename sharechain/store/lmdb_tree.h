// The B-trees of one commit of an LMDB file, read with the checks of lmdb_page.h. A snapshot
// is plain data that any thread can use. Its pages stay as they are during the next commit; LMDB
// reuses them from the one after it. Results are 0, an errno, or LMDB_DAMAGED.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_TREE_H
#define SHOAL_SHARECHAIN_STORE_LMDB_TREE_H

#include "sharechain/store/lmdb_page.h"

// The store's tables have their own numbers. LMDB's two trees follow.
enum { LMDB_TREE_NAMES = STORE_TABLES_COUNT, LMDB_TREE_FREE, LMDB_TREES_COUNT };

struct lmdb_tree {
    bool is_known;   // false: its description is damaged
    unsigned height; // 0: empty
    uint64_t root;
    uint64_t entries;
    uint64_t pages;
};

struct lmdb_snapshot {
    struct lmdb_pages pages;
    uint64_t file_size;
    uint64_t last_page;
    struct lmdb_tree trees[LMDB_TREES_COUNT];
    int error;            // an errno: nothing can be read
    bool is_damaged;      // LMDB must not open the file
    uint64_t commit;      // the highest number that the file has had
    bool may_lack_commit; // the trees may be those of an earlier one
    bool has_schema;
    uint32_t schema;
    bool is_sealed; // see lmdb_record.h
};

struct lmdb_walk {
    unsigned tree;
    struct lmdb_key from;
    struct lmdb_key end; // no page or value is read for this key and higher ones
    // Receives the records as the file has them, in key order. Returns false to stop the walk.
    bool (*visitor)(void *context, struct lmdb_item *item);
    void *context;
    // NULL, or one bit for each page. The walk then marks its pages, counts a page that is marked
    // already as damage, and continues behind damage.
    uint8_t *marks;
};

int lmdb_tree_walk(const struct lmdb_snapshot *snapshot, const struct lmdb_walk *walk);
// Marks pages. Returns false if one does not exist or was marked before.
bool lmdb_tree_mark(const struct lmdb_pages *pages, uint8_t *marks, uint64_t first, uint64_t count);

// The keys of one leaf. A zeroed struct contains none.
struct lmdb_span {
    bool is_set;
    uint8_t low[STORE_KEY_SIZE_MAX], high[STORE_KEY_SIZE_MAX], last[STORE_KEY_SIZE_MAX];
    size_t low_size, high_size; // 0: no limit
    size_t last_size;           // of the highest key that exists; 0: the tree is empty
};

// Checks the pages that LMDB reads to put or remove this key (none: the highest): those from the
// root to the leaf, and their neighbours. Does nothing if the span contains the key, else sets it.
int lmdb_tree_check_path(const struct lmdb_snapshot *snapshot, unsigned tree, struct lmdb_key key,
                         struct lmdb_span *span);

#endif
