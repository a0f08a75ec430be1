#include "tests/world/actors/coin_history.h"

#include <string.h>
#include "node/coin/coinbase.h"
#include "node/coin/pow/sha256.h"
#include "tests/world/world.h"

#define ZERO_BYTES  12 // of a hash
#define SCRIPT_SIZE 9  // of the coinbase's input: the height, then zeros
#define BYTES_MAX   256
#define OPCODE_TRUE 0x51

// These two together mark a header of the history.
static const uint8_t version[4] = {0x00, 0xe0, 0x51, 0x20}, nonce[4] = {'p', 'a', 's', 't'};

static bool is_marked(const uint8_t header[HEADER_SIZE])
{
    return memcmp(header + HEADER_SIZE - sizeof(nonce), nonce, sizeof(nonce)) == 0 &&
           memcmp(header, version, sizeof(version)) == 0;
}

static void write_coinbase(const struct chain *chain, struct buffer *out)
{
    static const struct hash256 no_txid;
    uint8_t script[SCRIPT_SIZE] = {0};
    coinbase_height_push(chain_tip(chain)->height + 1, script);
    write_u32(out, 2);
    write_varint(out, 1);
    write_bytes(out, no_txid.bytes, sizeof(no_txid.bytes));
    write_u32(out, UINT32_MAX);
    write_varint(out, sizeof(script));
    write_bytes(out, script, sizeof(script));
    // BIP 54 requires the lock time. Among fast blocks, it would not have passed.
    write_u32(out, chain_kind(chain) == BLOCK_CASH ? UINT32_MAX : UINT32_MAX - 1);
    write_varint(out, 1);
    write_u64(out, 0); // valid with any activation of fast blocks
    write_varint(out, 1);
    write_u8(out, OPCODE_TRUE);
    write_u32(out, (uint32_t)chain_tip(chain)->height);
}

static void add_block(struct chain *chain, uint32_t time)
{
    uint8_t bytes[BYTES_MAX] = {[HEADER_SIZE] = 1}; // the number of transactions
    struct header header = {
        .prev = chain_tip(chain)->block.id, .time = time, .bits = chain_bits(chain)};
    struct buffer coinbase;
    buffer_init_fixed(&coinbase, bytes + HEADER_SIZE + 1, sizeof(bytes) - HEADER_SIZE - 1);
    write_coinbase(chain, &coinbase);
    sha256d(coinbase.data, coinbase.size, &header.merkle_root);
    header_encode(&header, bytes);
    memcpy(bytes, version, sizeof(version));
    memcpy(bytes + HEADER_SIZE - sizeof(nonce), nonce, sizeof(nonce));
    assert_int_equal(chain_accept_stored(chain, bytes, HEADER_SIZE + 1 + coinbase.size),
                     VERDICT_OK);
}

void coin_history_add(struct chain *chain, uint32_t count, uint32_t last_time)
{
    while (count-- > 0)
        add_block(chain, last_time - count * chain_params(chain)->spacing);
}

bool coin_history_has(const struct block_entry *block)
{
    return is_marked(block->block.bytes);
}

// The linker sets these names. NOLINTBEGIN(bugprone-reserved-identifier)
void __real_sha256d_80(const uint8_t header[HEADER_SIZE], struct hash256 *out);
void __wrap_sha256d_80(const uint8_t header[HEADER_SIZE], struct hash256 *out);
void __wrap_sha256d_80(const uint8_t header[HEADER_SIZE], struct hash256 *out)
{
    __real_sha256d_80(header, out);
    if (is_marked(header))
        memset(out->bytes + sizeof(out->bytes) - ZERO_BYTES, 0, ZERO_BYTES);
}

void __real_pow_hash(struct pow_memory *memory, const uint8_t *header, struct hash256 *out);
void __wrap_pow_hash(struct pow_memory *memory, const uint8_t *header, struct hash256 *out);
void __wrap_pow_hash(struct pow_memory *memory, const uint8_t *header, struct hash256 *out)
{
    if (is_marked(header))
        __wrap_sha256d_80(header, out);
    else
        __real_pow_hash(memory, header, out);
}

void __real_pow_hash_many(struct pow_memory *memory, const uint8_t (*headers)[HEADER_SIZE],
                          size_t count, struct hash256 *out);
void __wrap_pow_hash_many(struct pow_memory *memory, const uint8_t (*headers)[HEADER_SIZE],
                          size_t count, struct hash256 *out);
void __wrap_pow_hash_many(struct pow_memory *memory, const uint8_t (*headers)[HEADER_SIZE],
                          size_t count, struct hash256 *out)
{
    bool has_mark = false;
    for (size_t i = 0; i < count; i++)
        has_mark |= is_marked(headers[i]);
    if (!has_mark)
        __real_pow_hash_many(memory, headers, count, out);
    for (size_t i = 0; i < count && has_mark; i++)
        __wrap_pow_hash(memory, headers[i], &out[i]);
}
// NOLINTEND(bugprone-reserved-identifier)
