// Scrypt for one hash at a time, in general-purpose registers. Used without vector support, and for
// a single hash: Salsa20/8 is one long chain of additions, rotations and exclusive ors, which are
// fastest here.
#include "node/coin/pow/cpu.h"

#include "node/base/bytes.h"

enum { HALF_SIZE = SCRYPT_BLOCK_SIZE / 2 };

// The state is passed by value, so that it stays in registers also in a build with sanitizers.

// A row or column of Salsa20's matrix, from its word on the diagonal.
struct quarter {
    uint32_t a, b, c, d;
};

// The matrix: half of a block.
struct half {
    struct quarter p, q, r, s;
};

struct scrypt_block {
    struct half low, high;
};

static inline uint32_t rotate_left(uint32_t x, unsigned bits)
{
    return x << bits | x >> (32 - bits);
}

static inline struct quarter quarter_round(uint32_t a, uint32_t b, uint32_t c, uint32_t d)
{
    b ^= rotate_left(a + d, 7);
    c ^= rotate_left(b + a, 9);
    d ^= rotate_left(c + b, 13);
    a ^= rotate_left(d + c, 18);
    return (struct quarter){a, b, c, d};
}

static inline struct quarter quarter_xor(struct quarter x, struct quarter y)
{
    return (struct quarter){x.a ^ y.a, x.b ^ y.b, x.c ^ y.c, x.d ^ y.d};
}

static inline struct quarter quarter_add(struct quarter x, struct quarter y)
{
    return (struct quarter){x.a + y.a, x.b + y.b, x.c + y.c, x.d + y.d};
}

static inline struct half half_xor(struct half x, struct half y)
{
    return (struct half){quarter_xor(x.p, y.p), quarter_xor(x.q, y.q), quarter_xor(x.r, y.r),
                         quarter_xor(x.s, y.s)};
}

// Salsa20/8. Each round turns rows into columns, or columns into rows.
static inline struct half salsa(struct half first)
{
    struct half x = first;
    for (size_t round = 0; round < 8; round++)
        x = (struct half){
            quarter_round(x.p.a, x.q.d, x.r.c, x.s.b), quarter_round(x.q.a, x.r.d, x.s.c, x.p.b),
            quarter_round(x.r.a, x.s.d, x.p.c, x.q.b), quarter_round(x.s.a, x.p.d, x.q.c, x.r.b)};
    return (struct half){quarter_add(x.p, first.p), quarter_add(x.q, first.q),
                         quarter_add(x.r, first.r), quarter_add(x.s, first.s)};
}

static inline struct scrypt_block mix_block(struct half low, struct half high)
{
    low = salsa(half_xor(low, high));
    return (struct scrypt_block){low, salsa(half_xor(high, low))};
}

static uint32_t word_at(const uint8_t *row, size_t column)
{
    struct reader reader = reader_init(row + column % 4 * 4, 4);
    return read_u32(&reader);
}

static struct quarter row_load(const uint8_t *half, size_t r)
{
    const uint8_t *row = half + 16 * r;
    return (struct quarter){word_at(row, r), word_at(row, r + 1), word_at(row, r + 2),
                            word_at(row, r + 3)};
}

static void row_store(uint8_t *half, size_t r, struct quarter row)
{
    const uint32_t words[] = {row.a, row.b, row.c, row.d};
    for (size_t i = 0; i < 16; i++)
        half[16 * r + (4 * r + i) % 16] = (uint8_t)(words[i / 4] >> i % 4 * 8);
}

static struct half half_load(const uint8_t bytes[HALF_SIZE])
{
    return (struct half){row_load(bytes, 0), row_load(bytes, 1), row_load(bytes, 2),
                         row_load(bytes, 3)};
}

static void half_store(uint8_t bytes[HALF_SIZE], struct half half)
{
    row_store(bytes, 0, half.p);
    row_store(bytes, 1, half.q);
    row_store(bytes, 2, half.r);
    row_store(bytes, 3, half.s);
}

static void portable_mix(uint8_t (*blocks)[SCRYPT_BLOCK_SIZE], uint8_t *table)
{
    struct scrypt_block *entries = (void *)table;
    struct scrypt_block block = {half_load(blocks[0]), half_load(blocks[0] + HALF_SIZE)};
    for (size_t i = 0; i < SCRYPT_TABLE_ENTRIES; i++) {
        entries[i] = block;
        block = mix_block(block.low, block.high);
    }
    for (size_t i = 0; i < SCRYPT_TABLE_ENTRIES; i++) {
        const struct scrypt_block entry = entries[block.high.p.a % SCRYPT_TABLE_ENTRIES];
        block = mix_block(half_xor(block.low, entry.low), half_xor(block.high, entry.high));
    }
    half_store(blocks[0], block.low);
    half_store(blocks[0] + HALF_SIZE, block.high);
}

const struct scrypt_engine scrypt_engine_portable = {
    .name = "portable",
    .lanes = 1,
    .mix = portable_mix,
};
