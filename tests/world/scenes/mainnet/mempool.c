#include "tests/world/scenes/mainnet/mempool.h"

#include <stdlib.h>
#include "node/base/memory.h"

#define RESERVED_WEIGHT 4000
#define USUAL_WEIGHT    10000
#define TX_WEIGHT_MAX   1200
#define INPUT_SATS      1000000
// The first transactions have all sigops, so that dropping the last ones frees only weight.
#define TXS_WITH_SIGOPS ((MAINNET_SIGOPS_MAX - 400) / 80)

// Returns its weight.
static uint64_t add_tx(struct mainnet_mempool *mempool, const struct mainnet_chain *chain,
                       uint8_t flags)
{
    static const uint8_t padding[200];
    struct buffer *out = &mempool->bytes;
    size_t start = out->size, number = mempool->count++;
    write_u32(out, 2);
    if (flags != 0)
        write_u16(out, (uint16_t)(flags << 8));
    write_varint(out, 1);
    write_bytes(out, &mainnet_tip(chain)->merkle_root, sizeof(struct hash256));
    write_u32(out, (uint32_t)number);
    write_varint(out, sizeof(padding));
    write_bytes(out, padding, sizeof(padding));
    write_u32(out, UINT32_MAX);
    write_varint(out, 1);
    write_u64(out, INPUT_SATS - 5000 + number % 4000);
    bool has_sigops = number < TXS_WITH_SIGOPS;
    write_text(out, has_sigops ? "\x01\xae" : "\x01\x51"); // OP_CHECKMULTISIG or OP_TRUE
    if (flags == MAINNET_FLAG_WITNESS)
        write_text(out, "\x01\x01\x51");
    if (flags == MAINNET_FLAG_MWEB)
        write_u8(out, 0);
    write_u32(out, 0);
    struct reader reader = reader_init(out->data + start, out->size - start);
    return mainnet_tx_read(&reader).weight;
}

static int compare_txids(const void *a, const void *b)
{
    const struct u256 first = u256_from_bytes_le(((const struct mainnet_tx *)a)->txid.bytes);
    const struct u256 second = u256_from_bytes_le(((const struct mainnet_tx *)b)->txid.bytes);
    return u256_compare(&first, &second);
}

void mainnet_mempool_renew(struct mainnet_mempool *mempool, const struct mainnet_chain *chain,
                           uint64_t block_size)
{
    mainnet_mempool_clear(mempool);
    mempool->bytes = buffer_init(SIZE_MAX);
    uint64_t left =
        block_size > 0 ? 4 * block_size / mainnet_speed(chain) - RESERVED_WEIGHT : USUAL_WEIGHT;
    while (left / 2 > TX_WEIGHT_MAX)
        left -= add_tx(mempool, chain, mainnet_has_segwit(chain) ? MAINNET_FLAG_WITNESS : 0);
    add_tx(mempool, chain, chain->coin->kind == MAINNET_LITECOIN ? MAINNET_FLAG_MWEB : 0);
    struct reader reader = reader_init(mempool->bytes.data, mempool->bytes.size);
    mempool->txs = memory_new(mempool->count, sizeof(*mempool->txs));
    for (size_t i = 0; i < mempool->count; i++)
        mempool->txs[i] = mainnet_tx_read(&reader);
    if (chain->coin->kind == MAINNET_CASH)
        qsort(mempool->txs, mempool->count, sizeof(*mempool->txs), compare_txids);
}

void mainnet_mempool_clear(struct mainnet_mempool *mempool)
{
    buffer_clear(&mempool->bytes);
    free(mempool->txs);
    *mempool = (struct mainnet_mempool){};
}

uint64_t mainnet_fee(const struct mainnet_tx *tx)
{
    return INPUT_SATS - tx->value;
}
