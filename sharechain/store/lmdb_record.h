// The records of an LMDB store as the file has them: the value is followed by a checksum of table,
// key and value. Two records of STORE_META belong to the file itself: the schema, which has no
// checksum so that older versions can read it, and the seal. A file with the seal has a checksum on
// every other record. A file without it is being migrated from schema 1, which had none, or has
// lost the seal by damage: lmdb_scan_first tells the two apart.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_RECORD_H
#define SHOAL_SHARECHAIN_STORE_LMDB_RECORD_H

#include "sharechain/store/store.h"

#define LMDB_CHECKSUM_SIZE 8
#define LMDB_SEAL_KEY      "checksums"
#define LMDB_SEAL                                                                                  \
    {                                                                                              \
        (const uint8_t *)LMDB_SEAL_KEY, sizeof LMDB_SEAL_KEY - 1, NULL, 0                          \
    }

struct lmdb_item { // borrowed
    const uint8_t *key;
    size_t key_size;
    const uint8_t *value;
    size_t value_size;
};

enum lmdb_record {
    LMDB_RECORD_INTACT,
    LMDB_RECORD_OLD, // of schema 1
    LMDB_RECORD_DAMAGED,
    LMDB_RECORD_SCHEMA,
    LMDB_RECORD_SEAL, // also a damaged one
};

// Detects every change within one of the 8-byte words of key or value, and other accidents almost
// always. It does not resist forgery.
uint64_t lmdb_record_checksum(enum store_table table, const struct lmdb_item *item);
// Classifies a record of the file, and removes the checksum from the value of an intact one. In a
// file without the seal, a wrong checksum means LMDB_RECORD_OLD, unless one changed byte or two
// flipped bits in one word explain it.
enum lmdb_record lmdb_record_open(enum store_table table, bool is_sealed, struct lmdb_item *item);

// Puts and removals for one transaction, linked by next. A zeroed struct is empty.
struct lmdb_batch {
    struct store_entry *first, *last;
    uint64_t bytes;
};

// Appends a copy of the item.
void lmdb_batch_add(struct lmdb_batch *batch, enum store_table table, const struct lmdb_item *item,
                    bool is_removal);
void lmdb_batch_clear(struct lmdb_batch *batch);
struct lmdb_item lmdb_item_of(const struct store_entry *entry);

#endif
