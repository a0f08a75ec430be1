// The checksums of records. In the file, each value is followed by a checksum of table, key and
// value. Two records of STORE_META belong to the file itself:
//
//   schema   has no checksum, so that older versions can read it and refuse a newer file
//   seal     states that all other records have a checksum
//
// Schema 1 had no checksums. A file without the seal is still being migrated from it, or has lost
// the seal by damage: lmdb_damage_find tells the two apart.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_CHECKSUM_H
#define SHOAL_SHARECHAIN_STORE_LMDB_CHECKSUM_H

#include "sharechain/store/store.h"

#define LMDB_CHECKSUM_SIZE 8
#define LMDB_SEALED_SCHEMA 2 // the first one with checksums
#define LMDB_SEAL_KEY      "checksums"
#define LMDB_SEAL          {(const uint8_t *)LMDB_SEAL_KEY, sizeof LMDB_SEAL_KEY - 1, nullptr, 0}

struct lmdb_item { // borrowed
    const uint8_t *key;
    size_t key_size;
    const uint8_t *value;
    size_t value_size;
};

enum lmdb_record {
    LMDB_RECORD_INTACT,
    LMDB_RECORD_OLD, // of schema 1, without a checksum
    LMDB_RECORD_DAMAGED,
    LMDB_RECORD_SCHEMA,
    LMDB_RECORD_SEAL, // the seal, even if it is damaged
};

// Detects every change within one of the 8-byte words of key or value, and other accidents almost
// always. It does not resist forgery.
uint64_t lmdb_checksum_compute(enum store_table table, const struct lmdb_item *item);
// Classifies a record of the file, and removes the checksum from the value of an intact one. In a
// file without the seal, a wrong checksum means LMDB_RECORD_OLD, unless one changed byte or two
// flipped bits in one word explain it.
enum lmdb_record lmdb_checksum_check(enum store_table table, bool is_sealed,
                                     struct lmdb_item *item);

// Borrows key and value of the entry.
struct lmdb_item lmdb_item_of(const struct store_entry *entry);
// The record that marks a loss in these tables (STORE_DAMAGE_KEY). Fills and borrows `key`.
struct lmdb_item lmdb_mark_of(uint8_t tables, uint8_t key[sizeof STORE_DAMAGE_KEY]);

#endif
