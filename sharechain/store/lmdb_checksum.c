#include "sharechain/store/lmdb_checksum.h"

#include <endian.h>
#include <string.h>

#define LANES      4 // independent chains of multiplications, which the processor overlaps
#define BLOCK_SIZE (LANES * sizeof(uint64_t))
#define FACTOR     UINT64_C(0x9e3779b97f4a7c15)
#define INVERSE    UINT64_C(0xf1de83e19937733d) // of FACTOR, modulo 2^64

// Reversible in each argument, so a single changed word always changes the result.
static uint64_t mix(uint64_t state, uint64_t word)
{
    state = (state ^ word) * FACTOR;
    state = (state ^ state >> 32) * FACTOR;
    return state ^ state >> 29;
}

// Returns one argument of mix from its result and the other argument.
static uint64_t unmix(uint64_t result, uint64_t other)
{
    result = (result ^ result >> 29 ^ result >> 58) * INVERSE;
    return (result ^ result >> 32) * INVERSE ^ other;
}

static inline uint64_t word_at(const uint8_t *block, size_t lane)
{
    uint64_t word;
    memcpy(&word, block + lane * sizeof word, sizeof word);
    return le64toh(word);
}

static inline void mix_block(uint64_t lanes[LANES], const uint8_t *block)
{
    lanes[0] = mix(lanes[0], word_at(block, 0));
    lanes[1] = mix(lanes[1], word_at(block, 1));
    lanes[2] = mix(lanes[2], word_at(block, 2));
    lanes[3] = mix(lanes[3], word_at(block, 3));
}

static inline void mix_lanes(uint64_t lanes[LANES], const uint8_t *bytes, size_t size)
{
    for (size_t i = 0; i < LANES; i++)
        lanes[i] = i + 1;
    for (; size >= BLOCK_SIZE; bytes += BLOCK_SIZE, size -= BLOCK_SIZE)
        mix_block(lanes, bytes);
    if (size > 0) {
        uint8_t last[BLOCK_SIZE] = {};
        memcpy(last, bytes, size);
        mix_block(lanes, last);
    }
}

static uint64_t mix_bytes(uint64_t state, const uint8_t *bytes, size_t size)
{
    uint64_t lanes[LANES];
    mix_lanes(lanes, bytes, size);
    state = mix(state, size);
    for (size_t i = 0; i < LANES; i++)
        state = mix(state, lanes[i]);
    return state;
}

uint64_t lmdb_checksum_compute(enum store_table table, const struct lmdb_item *item)
{
    uint64_t state = mix_bytes(mix(0, (uint64_t)table + 1), item->key, item->key_size);
    return mix_bytes(state, item->value, item->value_size);
}

// During a migration, a record with a wrong checksum is either damaged or of schema 1, and the
// latter gets a new checksum. Damage must not become valid in that way. The next four functions
// therefore test whether a slight change of one word, as a bad disk makes it, explains the
// checksum. A slight change is one of two bits at most, or within one byte.
static bool is_slight(uint64_t difference)
{
    uint64_t higher = difference & (difference - 1);
    if ((higher & (higher - 1)) == 0)
        return true;
    while ((difference & 0xff) == 0)
        difference >>= 8;
    return difference <= 0xff;
}

// Undoes the mixing of one lane word by word, starting from two final states: the actual one
// (`end`) and the one that the checksum requires. After each word, the difference between the two
// states is the change of that word that would make the checksum right.
static bool has_slight_change(struct bytes_view bytes, size_t lane, uint64_t end, uint64_t required)
{
    for (size_t block = (bytes.size + BLOCK_SIZE - 1) / BLOCK_SIZE; block-- > 0;) {
        uint8_t padded[sizeof(uint64_t)] = {};
        size_t offset = block * BLOCK_SIZE + lane * sizeof padded;
        size_t left = offset < bytes.size ? bytes.size - offset : 0;
        if (left > 0)
            memcpy(padded, bytes.data + offset, left < sizeof padded ? left : sizeof padded);
        struct reader reader = reader_init(padded, sizeof padded);
        uint64_t word = read_u64(&reader);
        end = unmix(end, word);
        required = unmix(required, word);
        if (is_slight(end ^ required))
            return true;
    }
    return false;
}

// True if mix_bytes gives *required after a slight change of one word. Otherwise, *required becomes
// the state with which mix_bytes would have to begin.
static bool nearly_mixes_to(uint64_t state, struct bytes_view bytes, uint64_t *required)
{
    uint64_t lanes[LANES], before[LANES];
    mix_lanes(lanes, bytes.data, bytes.size);
    for (size_t i = 0; i < LANES; i++)
        before[i] = i == 0 ? mix(state, bytes.size) : mix(before[i - 1], lanes[i - 1]);
    for (size_t i = LANES; i-- > 0;) {
        if (has_slight_change(bytes, i, lanes[i], unmix(*required, before[i])))
            return true;
        *required = unmix(*required, lanes[i]);
    }
    *required = unmix(*required, bytes.size);
    return false;
}

// The last bytes of a record of schema 1 pass this test by chance once in 10^15 words.
static bool is_nearly_right(enum store_table table, const struct lmdb_item *item, uint64_t checksum)
{
    const struct bytes_view key = {item->key, item->key_size};
    const struct bytes_view value = {item->value, item->value_size};
    uint64_t state = mix(0, (uint64_t)table + 1);
    return is_slight(checksum ^ lmdb_checksum_compute(table, item)) ||
           nearly_mixes_to(mix_bytes(state, key.data, key.size), value, &checksum) ||
           nearly_mixes_to(state, key, &checksum);
}

// A damaged seal must still count as the seal, or the file would pass for one of schema 1. It does
// if about half of the 17 bytes of its key and checksum are right.
static bool is_seal(const struct lmdb_item *item)
{
    const struct lmdb_item seal = LMDB_SEAL;
    if (item->key_size != seal.key_size)
        return false;
    if (item->value_size != LMDB_CHECKSUM_SIZE)
        return memcmp(item->key, seal.key, seal.key_size) == 0;
    uint64_t checksum = lmdb_checksum_compute(STORE_META, &seal);
    size_t same = 0;
    for (size_t i = 0; i < seal.key_size; i++)
        same += item->key[i] == seal.key[i];
    for (size_t i = 0; i < LMDB_CHECKSUM_SIZE; i++)
        same += item->value[i] == (uint8_t)(checksum >> 8 * i);
    return same >= LMDB_CHECKSUM_SIZE;
}

enum lmdb_record lmdb_checksum_check(enum store_table table, bool is_sealed, struct lmdb_item *item)
{
    if (store_is_schema_record(table, item->key, item->key_size))
        return LMDB_RECORD_SCHEMA;
    if (table == STORE_META && is_seal(item))
        return LMDB_RECORD_SEAL;
    if (item->value_size < LMDB_CHECKSUM_SIZE)
        return is_sealed ? LMDB_RECORD_DAMAGED : LMDB_RECORD_OLD;
    struct lmdb_item plain = *item;
    plain.value_size -= LMDB_CHECKSUM_SIZE;
    struct reader end = reader_init(plain.value + plain.value_size, LMDB_CHECKSUM_SIZE);
    uint64_t checksum = read_u64(&end);
    if (checksum != lmdb_checksum_compute(table, &plain))
        return is_sealed || is_nearly_right(table, &plain, checksum) ? LMDB_RECORD_DAMAGED
                                                                     : LMDB_RECORD_OLD;
    *item = plain;
    return LMDB_RECORD_INTACT;
}

struct lmdb_item lmdb_item_of(const struct store_entry *entry)
{
    return (struct lmdb_item){entry->bytes, entry->key_size, store_entry_value(entry),
                              entry->value_size};
}

struct lmdb_item lmdb_mark_of(uint8_t tables, uint8_t key[sizeof STORE_DAMAGE_KEY])
{
    memcpy(key, STORE_DAMAGE_KEY, sizeof STORE_DAMAGE_KEY);
    key[sizeof STORE_DAMAGE_KEY - 1] = tables;
    return (struct lmdb_item){.key = key, .key_size = sizeof STORE_DAMAGE_KEY};
}
