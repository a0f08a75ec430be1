#include "tests/world/actors/coin_history.h"

#include "node/coin/coinbase.h"
#include "node/coin/pow/sha256.h"
#include "tests/support/cheap_pow.h"
#include "tests/world/world.h"

#define SCRIPT_SIZE 9 // of the coinbase's input: the height, then zeros
#define BYTES_MAX   256
#define OPCODE_TRUE 0x51

// These two together mark a header of the history. Other values would change the luck of all kept
// seeds.
#define VERSION 0x2051e000
#define NONCE   (CHEAP_POW_NONCE(96) + 0x70)

static void write_coinbase(const struct chain *chain, struct buffer *out)
{
    static const struct hash256 no_txid;
    uint8_t script[SCRIPT_SIZE] = {};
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
    struct header header = {.version = VERSION,
                            .prev = chain_tip(chain)->block.id,
                            .time = time,
                            .bits = chain_bits(chain),
                            .nonce = NONCE};
    struct buffer coinbase =
        buffer_init_fixed(bytes + HEADER_SIZE + 1, sizeof(bytes) - HEADER_SIZE - 1);
    write_coinbase(chain, &coinbase);
    header.merkle_root = sha256d(coinbase.data, coinbase.size);
    header_encode(&header, bytes);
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
    return block->block.header.version == VERSION && block->block.header.nonce == NONCE;
}
