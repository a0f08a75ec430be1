// Reads a whole LMDB file, to find its damage or to rescue its intact records into a new file. It
// never changes the file that it reads, and needs one bit of memory for each page. Results are as
// in lmdb_library.h.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_DAMAGE_H
#define SHOAL_SHARECHAIN_STORE_LMDB_DAMAGE_H

#include "sharechain/store/lmdb_format.h"
#include "sharechain/store/lmdb_library.h"

struct lmdb_damage {
    bool is_in_pages; // LMDB's own structures are damaged, so LMDB must not write to the file
    uint64_t records[STORE_TABLES_COUNT]; // with a wrong checksum, in intact pages
};

// Checks all pages and records. If damage has hidden the seal, it sets snapshot->is_sealed: until
// then, a damaged record of such a file passes for one of schema 1. It fails only if the disk does.
int lmdb_damage_find(struct lmdb_snapshot *snapshot, struct lmdb_damage *damage);

#define LMDB_LOSS_UNKNOWN UINT64_MAX

struct lmdb_loss {
    uint64_t records[STORE_TABLES_COUNT]; // or LMDB_LOSS_UNKNOWN
    bool may_include_commit;    // a whole commit may be lost; its records cannot be counted
    char kept[STORE_KEPT_SIZE]; // as in store_notice
};

// Writes all intact records to a new, open file, and counts the lost ones. Returns LMDB_DAMAGED if
// nothing shows that the damaged file was a store.
int lmdb_damage_rescue(const struct lmdb_snapshot *snapshot, struct lmdb_env *new_file,
                       struct lmdb_loss *loss);
// Returns the tables that may have lost records, as a bit set (1 << table).
uint8_t lmdb_damage_tables(const struct lmdb_loss *loss);
// Sets the members of the notice that describe the loss.
void lmdb_damage_describe(const struct lmdb_loss *loss, struct store_notice *notice);

#endif
