#include "testnet/devchain/block.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/header.h"
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"
#include "testnet/devchain/cash.h"

#define TX_SIZE_MIN         60 // 4 + 1 + 41 + 1 + 9 + 4
#define WITNESS_SCALE       4
#define COMMITMENT_SIZE_MIN 38

static const uint8_t commitment_head[] = {0x6a, 0x24, 0xaa, 0x21, 0xa9, 0xed};

// Reads the header and the AuxPoW, if its flag is set.
static bool read_head(struct reader *reader, struct block *block)
{
    const uint8_t *header = read_view(reader, HEADER_SIZE);
    if (header == nullptr)
        return false;
    block->header = header_decode(header);
    block->id = header_id(header);
    block->has_auxpow = block->kind == BLOCK_AUX && (block->header.version & AUXPOW_FLAG) != 0;
    return !block->has_auxpow || auxpow_read(reader, &block->auxpow);
}

// Bitcoin Cash has no encoding for witnesses. Its daemon reads them as other fields, and refuses
// the block for the fault that results.
static bool read_tx(struct reader *reader, enum block_kind kind, struct tx_view *tx)
{
    return tx_view_read(reader, tx) && !(kind == BLOCK_CASH && tx->summary.has_witness);
}

bool block_decode(struct block *block, enum block_kind kind, const uint8_t *bytes, size_t size)
{
    struct reader reader = reader_init(bytes, size);
    *block = (struct block){.kind = kind, .bytes = bytes, .size = size};
    bool has_head = read_head(&reader, block);
    uint64_t count = read_varint(&reader);
    if (!has_head || reader.failed || count == 0 || count > size / TX_SIZE_MIN)
        return false;
    block->txs = memory_new(count, sizeof *block->txs);
    while (block->txs_count < count && read_tx(&reader, kind, &block->txs[block->txs_count]))
        block->txs_count++;
    if (block->txs_count != count || !reader_is_done(&reader)) {
        block_clear(block);
        return false;
    }
    if (kind == BLOCK_CASH)
        block->by_ancestry = cash_order_by_ancestry(block->txs, block->txs_count);
    return true;
}

void block_clear(struct block *block)
{
    free(block->by_ancestry);
    free(block->txs);
    *block = (struct block){};
}

const struct tx_view *block_tx_to_connect(const struct block *block, size_t i)
{
    return &block->txs[block->by_ancestry != nullptr ? block->by_ancestry[i] : i];
}

uint64_t block_weight(const struct block *block)
{
    const uint8_t *first_tx = block->txs[0].bytes;
    uint64_t weight = WITNESS_SCALE * (uint64_t)(first_tx - block->bytes);
    for (size_t i = 0; i < block->txs_count; i++)
        weight += tx_weight(&block->txs[i].summary);
    return weight;
}

static bool meets_bits(const uint8_t header[HEADER_SIZE], uint32_t bits, struct pow_memory *memory)
{
    struct u256 target;
    struct hash256 hash;
    if (!target_expand(bits, &target))
        return false;
    pow_hash(memory, header, &hash);
    return target_is_met(&hash, &target);
}

enum block_verdict block_check_work(const struct block *block, struct pow_memory *memory)
{
    uint32_t chain_id = block->header.version >> AUXPOW_CHAIN_ID_SHIFT;
    if (block->kind == BLOCK_AUX && chain_id != AUXPOW_CHAIN_ID)
        return VERDICT_AUX_CHAIN;
    if (!block->has_auxpow)
        return meets_bits(block->bytes, block->header.bits, memory) ? VERDICT_OK
                                                                    : VERDICT_HIGH_HASH;
    enum block_verdict verdict = auxpow_check(&block->auxpow, &block->id);
    if (verdict != VERDICT_OK)
        return verdict;
    bool is_met = meets_bits(block->auxpow.parent, block->header.bits, memory);
    return is_met ? VERDICT_OK : VERDICT_AUX_PARENT_HASH;
}

static int compare_hashes(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct hash256));
}

// A list with repeated transactions at its end can have the root of the shorter list
// (CVE-2012-2459). All transactions of a block must differ, so any repetition is refused.
static enum block_verdict check_merkle_root(const struct block *block)
{
    struct hash256 *txids = memory_new(block->txs_count, sizeof *txids);
    for (size_t i = 0; i < block->txs_count; i++)
        txids[i] = block->txs[i].summary.txid;
    struct hash256 root = merkle_root(txids, block->txs_count);
    enum block_verdict verdict = VERDICT_OK;
    if (!hash_equal(&root, &block->header.merkle_root))
        verdict = VERDICT_MERKLE_ROOT;
    qsort(txids, block->txs_count, sizeof *txids, compare_hashes);
    for (size_t i = 1; i < block->txs_count && verdict == VERDICT_OK; i++) {
        if (hash_equal(&txids[i - 1], &txids[i]))
            verdict = VERDICT_DUPLICATE_TXS;
    }
    free(txids);
    return verdict;
}

enum block_verdict block_check(const struct block *block)
{
    enum block_verdict verdict = check_merkle_root(block);
    if (verdict != VERDICT_OK)
        return verdict;
    if (block->kind == BLOCK_AUX && block->size > BLOCK_AUX_SIZE_MAX)
        return VERDICT_SIZE;
    if (!tx_is_coinbase(&block->txs[0]))
        return VERDICT_NO_COINBASE_FIRST;
    uint64_t sigop_cost = 0;
    for (size_t i = 0; i < block->txs_count; i++) {
        if (i > 0 && tx_is_coinbase(&block->txs[i]))
            return VERDICT_COINBASE_MULTIPLE;
        verdict = tx_check(&block->txs[i]);
        if (verdict != VERDICT_OK)
            return verdict;
        sigop_cost += tx_sigop_cost(&block->txs[i]);
    }
    // Bitcoin Cash counts executed signature checks, and open scripts have none.
    if (block->kind == BLOCK_CASH)
        return cash_check_txs(block->txs, block->txs_count);
    if (sigop_cost > BLOCK_SIGOP_COST_MAX)
        return VERDICT_SIGOPS;
    return block_weight(block) > BLOCK_WEIGHT_MAX ? VERDICT_WEIGHT : VERDICT_OK;
}

static void hash_commitment(struct hash256 *wtxids, size_t count, const uint8_t nonce[32],
                            struct hash256 *commitment)
{
    uint8_t pair[64];
    wtxids[0] = (struct hash256){};
    struct hash256 root = merkle_root(wtxids, count);
    memcpy(pair, root.bytes, 32);
    memcpy(pair + 32, nonce, 32);
    sha256d_64(pair, commitment);
}

void block_witness_commitment(const struct hash256 *wtxids, size_t count,
                              struct hash256 *commitment)
{
    static const uint8_t nonce[32];
    struct hash256 *leaves = memory_new(count + 1, sizeof *leaves);
    if (count > 0)
        memcpy(leaves + 1, wtxids, count * sizeof *wtxids);
    hash_commitment(leaves, count + 1, nonce, commitment);
    free(leaves);
}

// If several outputs look like a commitment, the last one counts.
static const uint8_t *find_commitment(const struct tx_view *coinbase)
{
    const uint8_t *commitment = nullptr;
    struct tx_outputs walk = tx_outputs_begin(coinbase);
    struct tx_output output;
    while (tx_outputs_next(&walk, &output)) {
        if (output.script_size >= COMMITMENT_SIZE_MIN &&
            memcmp(output.script, commitment_head, sizeof commitment_head) == 0)
            commitment = output.script + sizeof commitment_head;
    }
    return commitment;
}

enum block_verdict block_check_witness(const struct block *block)
{
    const uint8_t *claimed =
        block->kind == BLOCK_SEGWIT ? find_commitment(&block->txs[0]) : nullptr;
    if (claimed == nullptr) {
        for (size_t i = 0; i < block->txs_count; i++) {
            if (block->txs[i].summary.has_witness)
                return VERDICT_WITNESS_UNEXPECTED;
        }
        return VERDICT_OK;
    }
    struct tx_inputs walk = tx_inputs_begin(&block->txs[0]);
    struct tx_input input;
    tx_inputs_next(&walk, &input);
    if (input.witness_count != 1 || input.witness_size != 32)
        return VERDICT_WITNESS_NONCE;
    struct hash256 *wtxids = memory_new(block->txs_count, sizeof *wtxids);
    for (size_t i = 0; i < block->txs_count; i++)
        wtxids[i] = block->txs[i].summary.wtxid;
    struct hash256 commitment;
    hash_commitment(wtxids, block->txs_count, input.witness, &commitment);
    free(wtxids);
    bool is_right = memcmp(commitment.bytes, claimed, sizeof commitment.bytes) == 0;
    return is_right ? VERDICT_OK : VERDICT_WITNESS_COMMITMENT;
}
