#include "sharechain/store/lmdb_record.h"

#include <stdlib.h>
#include <string.h>

#define LANES      4 // independent chains of multiplications, which the processor overlaps
#define BLOCK_SIZE (LANES * sizeof(uint64_t))

// Reversible in each argument, so a single changed word always changes the result.
static uint64_t mix(uint64_t state, uint64_t word)
{
    state = (state ^ word) * UINT64_C(0x9e3779b97f4a7c15);
    state = (state ^ state >> 32) * UINT64_C(0x9e3779b97f4a7c15);
    return state ^ state >> 29;
}

static inline void mix_block(uint64_t lanes[LANES], const uint8_t *block)
{
    struct reader words = reader_init(block, BLOCK_SIZE);
    lanes[0] = mix(lanes[0], read_u64(&words));
    lanes[1] = mix(lanes[1], read_u64(&words));
    lanes[2] = mix(lanes[2], read_u64(&words));
    lanes[3] = mix(lanes[3], read_u64(&words));
}

static uint64_t mix_bytes(uint64_t state, const uint8_t *bytes, size_t size)
{
    uint64_t lanes[LANES] = {1, 2, 3, 4};
    state = mix(state, size);
    for (; size >= BLOCK_SIZE; bytes += BLOCK_SIZE, size -= BLOCK_SIZE)
        mix_block(lanes, bytes);
    if (size > 0) {
        uint8_t last[BLOCK_SIZE] = {0};
        memcpy(last, bytes, size);
        mix_block(lanes, last);
    }
    for (size_t i = 0; i < LANES; i++)
        state = mix(state, lanes[i]);
    return state;
}

uint64_t lmdb_record_checksum(enum store_table table, const struct lmdb_item *item)
{
    uint64_t state = mix_bytes(mix(0, (uint64_t)table + 1), item->key, item->key_size);
    return mix_bytes(state, item->value, item->value_size);
}

static bool remove_checksum(enum store_table table, struct lmdb_item *item)
{
    if (item->value_size < LMDB_CHECKSUM_SIZE)
        return false;
    struct lmdb_item plain = *item;
    plain.value_size -= LMDB_CHECKSUM_SIZE;
    struct reader checksum = reader_init(plain.value + plain.value_size, LMDB_CHECKSUM_SIZE);
    if (read_u64(&checksum) != lmdb_record_checksum(table, &plain))
        return false;
    *item = plain;
    return true;
}

enum lmdb_record lmdb_record_open(enum store_table table, bool is_sealed, struct lmdb_item *item)
{
    if (store_is_schema_record(table, item->key, item->key_size))
        return LMDB_RECORD_SCHEMA;
    if (table == STORE_META && item->key_size == strlen(LMDB_SEAL_KEY) &&
        memcmp(item->key, LMDB_SEAL_KEY, item->key_size) == 0)
        return LMDB_RECORD_SEAL;
    if (remove_checksum(table, item))
        return LMDB_RECORD_INTACT;
    return is_sealed ? LMDB_RECORD_DAMAGED : LMDB_RECORD_OLD;
}

void lmdb_batch_add(struct lmdb_batch *batch, enum store_table table, const struct lmdb_item *item,
                    bool is_removal)
{
    struct store_entry *entry = store_entry_new(table, item->key, item->key_size, item->value,
                                                is_removal ? 0 : item->value_size);
    entry->is_removal = is_removal;
    *(batch->first == NULL ? &batch->first : &batch->last->next) = entry;
    batch->last = entry;
    batch->bytes += sizeof *entry + store_entry_size(entry);
}

void lmdb_batch_clear(struct lmdb_batch *batch)
{
    while (batch->first != NULL) {
        struct store_entry *next = batch->first->next;
        free(batch->first);
        batch->first = next;
    }
    *batch = (struct lmdb_batch){.first = NULL};
}

struct lmdb_item lmdb_item_of(const struct store_entry *entry)
{
    return (struct lmdb_item){entry->bytes, entry->key_size, store_entry_value(entry),
                              entry->value_size};
}
