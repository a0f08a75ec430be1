#include "tests/world/scenes/mainnet/chain.h"

#include <stdlib.h>
#include "node/base/encoding/hex.h"
#include "node/base/memory.h"
#include "node/coin/pow/sha256.h"
#include "tests/support/assertions.h"
#include "tests/support/cheap_pow.h"
#include "tests/world/scenes/mainnet/tx.h"

#define SATS_PER_COIN UINT64_C(100000000)
#define MEDIAN_BLOCKS 11

struct mainnet_block mainnet_header_read(struct reader *reader)
{
    struct mainnet_block block = {};
    read_bytes(reader, block.header, sizeof(block.header));
    struct reader fields = reader_init(block.header, sizeof(block.header));
    block.version = read_u32(&fields);
    read_bytes(&fields, &block.prev, sizeof(block.prev));
    read_bytes(&fields, &block.merkle_root, sizeof(block.merkle_root));
    block.time = read_u32(&fields);
    block.bits = read_u32(&fields);
    sha256d_80(block.header, &block.id);
    return block;
}

struct mainnet_block mainnet_anchor(const struct mainnet_coin *coin)
{
    uint8_t header[MAINNET_HEADER_SIZE];
    assert_true(hex_decode(coin->anchor, strlen(coin->anchor), header, sizeof(header)));
    struct reader reader = reader_init(header, sizeof(header));
    return mainnet_header_read(&reader);
}

struct u256 mainnet_target(uint32_t bits)
{
    const struct u256 mantissa = u256_from_u64(bits & 0xffffff);
    return u256_shift_left(&mantissa, 8 * ((bits >> 24) - 3));
}

static uint32_t bits_of(struct u256 target)
{
    unsigned size = u256_bit_length(&target) / 8 + 1; // with room for the sign
    target = u256_shift_right(&target, 8 * (size - 3));
    return size << 24 | (uint32_t)u256_low_u64(&target);
}

void mainnet_chain_init(struct mainnet_chain *chain, const struct mainnet_coin *coin,
                        const struct env *env)
{
    *chain = (struct mainnet_chain){.coin = coin, .by_id = map_new(env)};
    mainnet_chain_append(chain, mainnet_anchor(coin));
}

void mainnet_chain_clear(struct mainnet_chain *chain)
{
    for (size_t i = 0; i < chain->count; i++)
        buffer_clear(&chain->blocks[i]->bytes);
    map_free_with_values(chain->by_id);
    free((void *)chain->blocks);
}

const struct mainnet_block *mainnet_tip(const struct mainnet_chain *chain)
{
    return chain->blocks[chain->count - 1];
}

struct mainnet_block *mainnet_chain_append(struct mainnet_chain *chain, struct mainnet_block block)
{
    block.height = chain->coin->anchor_height + (int64_t)chain->count;
    block.bytes = buffer_init(SIZE_MAX);
    struct mainnet_block *added = memory_copy(&block, sizeof(block));
    chain->blocks = (struct mainnet_block **)memory_grow((void *)chain->blocks, chain->count,
                                                         &chain->capacity, sizeof(void *));
    chain->blocks[chain->count++] = added;
    map_set(chain->by_id, &block.id, added);
    if (chain->has_upgrade && chain->last_slow == 0 &&
        mainnet_median_time(chain) >= chain->coin->fast_time)
        chain->last_slow = block.height;
    return added;
}

static void write_coinbase(struct buffer *out, int64_t height)
{
    write_u32(out, 1);
    write_varint(out, 1);
    write_bytes(out, &(struct hash256){}, sizeof(struct hash256));
    write_u32(out, UINT32_MAX);
    write_varint(out, 4);
    mainnet_write_height(out, height);
    write_u32(out, UINT32_MAX);
    write_varint(out, 1);
    write_u64(out, 0);
    write_text(out, "\x01\x51"); // OP_TRUE
    write_u32(out, 0);
}

void mainnet_chain_mine(struct mainnet_chain *chain, int64_t time)
{
    uint8_t bytes[MAINNET_HEADER_SIZE];
    uint32_t median = mainnet_median_time(chain),
             dated = time > median ? (uint32_t)time : median + 1;
    uint32_t bits = mainnet_bits_at(chain, dated);
    const struct u256 target = mainnet_target(bits);
    struct buffer out = buffer_init_fixed(bytes, sizeof(bytes));
    write_coinbase(&out, mainnet_tip(chain)->height + 1);
    struct hash256 txid = sha256d(out.data, out.size);
    buffer_reset(&out);
    write_u32(&out, mainnet_next_version(chain));
    write_bytes(&out, &mainnet_tip(chain)->id, sizeof(txid));
    write_bytes(&out, &txid, sizeof(txid));
    write_u32(&out, dated);
    write_u32(&out, bits);
    write_u32(&out, CHEAP_POW_NONCE(257 - u256_bit_length(&target)));
    struct reader reader = reader_init(bytes, sizeof(bytes));
    mainnet_chain_append(chain, mainnet_header_read(&reader));
}

bool mainnet_chain_has(const struct mainnet_chain *chain, const struct mainnet_block *block)
{
    size_t i = (size_t)(block->height - chain->coin->anchor_height);
    return i < chain->count && hash_equal(&chain->blocks[i]->id, &block->id);
}

void mainnet_chain_follow(struct mainnet_chain *chain, const struct mainnet_chain *other)
{
    while (!mainnet_chain_has(other, mainnet_tip(chain)))
        buffer_clear(&chain->blocks[--chain->count]->bytes);
    if (chain->has_upgrade == other->has_upgrade)
        chain->last_slow = other->last_slow <= mainnet_tip(chain)->height ? other->last_slow : 0;
    while (chain->count < other->count &&
           other->blocks[chain->count]->bits ==
               mainnet_bits_at(chain, other->blocks[chain->count]->time)) {
        const struct mainnet_block *block = other->blocks[chain->count];
        mainnet_block_write(block, &mainnet_chain_append(chain, *block)->bytes);
    }
}

void mainnet_block_write(const struct mainnet_block *block, struct buffer *out)
{
    if (block->bytes.size > 0) {
        write_bytes(out, block->bytes.data, block->bytes.size);
        return;
    }
    write_bytes(out, block->header, sizeof(block->header));
    write_varint(out, 1);
    write_coinbase(out, block->height);
}

bool mainnet_has_segwit(const struct mainnet_chain *chain)
{
    return chain->coin->kind == MAINNET_BITCOIN || chain->coin->kind == MAINNET_LITECOIN;
}

uint32_t mainnet_median_time(const struct mainnet_chain *chain)
{
    uint32_t sorted[MEDIAN_BLOCKS] = {};
    size_t count = chain->count < MEDIAN_BLOCKS ? chain->count : MEDIAN_BLOCKS;
    for (size_t i = 0; i < count; i++) {
        uint32_t time = chain->blocks[chain->count - count + i]->time;
        size_t at = i;
        for (; at > 0 && sorted[at - 1] > time; at--)
            sorted[at] = sorted[at - 1];
        sorted[at] = time;
    }
    return sorted[count / 2];
}

uint32_t mainnet_speed(const struct mainnet_chain *chain)
{
    return chain->last_slow != 0 ? 10 : 1;
}

uint32_t mainnet_next_version(const struct mainnet_chain *chain)
{
    return chain->coin->kind == MAINNET_DOGECOIN ? 0x00620004 : 0x20000000;
}

// The seconds that all blocks up to the tip should have taken.
static int64_t scheduled_s(const struct mainnet_chain *chain)
{
    int64_t height = mainnet_tip(chain)->height;
    int64_t slow = chain->last_slow != 0 ? chain->last_slow : height;
    return chain->coin->spacing_s * slow + 60 * (height - slow);
}

static uint32_t asert_bits(const struct mainnet_chain *chain)
{
    const struct mainnet_coin *coin = chain->coin;
    int64_t due =
        coin->asert.parent_time + scheduled_s(chain) - coin->spacing_s * (coin->asert.height - 1);
    // The offset of 32 doublings keeps the exponent positive.
    uint64_t exponent =
        (uint64_t)((mainnet_tip(chain)->time - due) * 65536 / coin->asert.half_life_s + (32 << 16));
    if (exponent >> 16 > 48) // 65,536 times the reference, which no test but those of chipnet reach
        return CHIPNET_EASY_BITS;
    uint64_t x = exponent & 0xffff;
    uint64_t cubic = ((5127 * x + 971821376) * x + 195766423245049) * x;
    uint64_t factor = 65536 + ((cubic + (UINT64_C(1) << 47)) >> 48);
    struct u256 target = mainnet_target(coin->asert.bits);
    target = u256_multiply_u64(&target, factor * mainnet_speed(chain), nullptr);
    uint32_t bits = bits_of(u256_shift_right(&target, 48 - (unsigned)(exponent >> 16)));
    return bits < CHIPNET_EASY_BITS ? bits : CHIPNET_EASY_BITS;
}

static uint32_t retarget_bits(const struct mainnet_chain *chain)
{
    size_t back = MAINNET_PERIOD + (chain->coin->kind == MAINNET_LITECOIN);
    uint32_t first = back <= chain->count ? chain->blocks[chain->count - back]->time
                                          : chain->coin->time_before_anchor;
    uint64_t wanted = MAINNET_PERIOD * (uint64_t)chain->coin->spacing_s;
    uint64_t taken = mainnet_tip(chain)->time - first;
    assert_true(taken >= wanted / 4);
    struct u256 target = mainnet_target(mainnet_tip(chain)->bits);
    target = u256_multiply_u64(&target, taken < 4 * wanted ? taken : 4 * wanted, nullptr);
    return bits_of(u256_divide_u64(&target, wanted));
}

uint32_t mainnet_next_bits(const struct mainnet_chain *chain)
{
    const struct mainnet_block *tip = mainnet_tip(chain);
    if (chain->coin->kind == MAINNET_CASH)
        return asert_bits(chain);
    // A node takes Dogecoin's bits from the template, so they only have to change with each block.
    if (chain->coin->kind == MAINNET_DOGECOIN)
        return chain->blocks[0]->bits + 0x100 * (uint32_t)(tip->height % 16);
    return (tip->height + 1) % MAINNET_PERIOD == 0 ? retarget_bits(chain) : tip->bits;
}

uint32_t mainnet_bits_at(const struct mainnet_chain *chain, int64_t time)
{
    bool is_late = time - mainnet_tip(chain)->time > (chain->last_slow != 0 ? 120 : 1200);
    return chain->coin->is_chipnet && is_late ? CHIPNET_EASY_BITS : mainnet_next_bits(chain);
}

uint64_t mainnet_next_subsidy(const struct mainnet_chain *chain)
{
    if (chain->coin->kind == MAINNET_DOGECOIN)
        return 10000 * SATS_PER_COIN;
    int64_t slow_height = scheduled_s(chain) / chain->coin->spacing_s + 1;
    return (50 * SATS_PER_COIN >> slow_height / chain->coin->halving_blocks) / mainnet_speed(chain);
}

uint64_t mainnet_weight_limit(const struct mainnet_chain *chain)
{
    if (chain->coin->kind != MAINNET_CASH)
        return 4000000;
    return 4 * (chain->coin->is_chipnet ? 2000000u : 32000000u) / mainnet_speed(chain);
}
