// Reads a whole LMDB file, to check it before LMDB writes to it, or to rescue its intact records.
// Needs one bit of memory for each page. Changes nothing.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_SCAN_H
#define SHOAL_SHARECHAIN_STORE_LMDB_SCAN_H

#include "sharechain/store/lmdb_tree.h"

struct lmdb_scan {
    // NULL: only check. Receives the intact records in the order of tables and keys, and then those
    // in pages that damage has cut off from their table. Of two with the same key the first counts.
    // Returns 0, or an error that ends the scan.
    int (*rescue)(void *context, enum store_table table, const struct lmdb_item *item);
    void *context;
    // Results.
    bool is_broken; // LMDB's own structures are damaged
    bool is_table_broken[STORE_TABLES_COUNT];
    bool has_stale_page; // a tree contains a free page, which an earlier commit has written
    bool has_seal;
    uint64_t intact[STORE_TABLES_COUNT], old[STORE_TABLES_COUNT];
    uint64_t damaged[STORE_TABLES_COUNT]; // records with a wrong checksum in intact pages
};

// Returns 0, an errno, or the error of `rescue`.
int lmdb_scan(const struct lmdb_snapshot *snapshot, struct lmdb_scan *scan);
// Checks a file that was just opened, and sets snapshot->is_sealed if damage has hidden the seal.
// Until then, a damaged record of such a file passes for one of schema 1.
int lmdb_scan_first(struct lmdb_snapshot *snapshot, struct lmdb_scan *scan);

#endif
