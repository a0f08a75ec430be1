// Reads and checks single pages of an LMDB file (data version 1, 64 bits). LMDB itself trusts page
// numbers, offsets and sizes, so one flipped bit can crash it or make it overwrite other pages. The
// store therefore reads through this code, and lets LMDB change only pages that it has checked.
// Results are 0, an errno, or LMDB_DAMAGED.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_PAGE_H
#define SHOAL_SHARECHAIN_STORE_LMDB_PAGE_H

#include "sharechain/store/lmdb_record.h"

#define LMDB_DAMAGED     (-30796) // MDB_CORRUPTED
#define LMDB_HEADER_SIZE 16u      // of a page
#define LMDB_META_PAGES  2u       // the first pages of the file; commits write them in turn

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

struct lmdb_pages {
    int fd;
    size_t size;              // of one page
    uint64_t count;           // no valid page number is this high
    struct lmdb_cache *cache; // may be NULL; for pages of records only
    bool must_not_wait;       // a read fails with EAGAIN unless the kernel has its bytes at hand
};

struct lmdb_key { // borrowed; size 0: none
    const uint8_t *bytes;
    size_t size;
};

enum lmdb_content {
    LMDB_RECORDS,
    LMDB_TABLE_NAMES,
    LMDB_FREE_PAGES, // keys are commit numbers in the machine's byte order
};

// What its parent states about a page.
struct lmdb_page_ref {
    uint64_t number;
    enum lmdb_content content;
    unsigned height;      // 1: a leaf
    struct lmdb_key low;  // no key is below it
    struct lmdb_key high; // all keys are below it
};

struct lmdb_node {
    struct lmdb_item item; // of a branch: only the key. The value is NULL if it has its own pages
    uint64_t page;         // the child of a branch, or the first page of such a value
    uint32_t pages_count;  // of such a value, after lmdb_node_find_value
};

// A number of 2, 4 or 8 bytes in the machine's byte order, as LMDB writes it.
uint64_t lmdb_number_at(const uint8_t *bytes, size_t size);
int lmdb_key_compare(enum lmdb_content content, struct lmdb_key a, struct lmdb_key b);
// Reads `size` bytes. A file that ends before them is damaged.
int lmdb_pages_read(const struct lmdb_pages *pages, uint64_t offset, void *out, size_t size);

// Empties the cache, for another snapshot. `clear` also frees its memory.
void lmdb_cache_reset(struct lmdb_cache *cache);
void lmdb_cache_clear(struct lmdb_cache *cache);

// Reads a page, and checks its header, the layout of its nodes and the order of its keys.
int lmdb_page_load(const struct lmdb_pages *pages, const struct lmdb_page_ref *ref, uint8_t *page);
// The next three functions take a loaded page.
size_t lmdb_page_count(const uint8_t *page);
struct lmdb_node lmdb_page_node(const uint8_t *page, size_t index);
// What a branch states about a child. The keys are borrowed from the page and from `ref`.
struct lmdb_page_ref lmdb_page_child(const uint8_t *page, const struct lmdb_page_ref *ref,
                                     size_t index);

// For a page that may be damaged or no leaf: finds the next bytes that may be a node, from slot
// *index on. Only a checksum can confirm them. Returns false at the end.
bool lmdb_page_guess_node(const struct lmdb_pages *pages, const uint8_t *page, size_t *index,
                          struct lmdb_node *node);

// Checks the header of a value that has its own pages, and sets pages_count.
int lmdb_node_find_value(const struct lmdb_pages *pages, struct lmdb_node *node);
// The same, and reads such a value into `space`.
int lmdb_node_read_value(const struct lmdb_pages *pages, struct lmdb_node *node,
                         struct buffer *space);

#endif
