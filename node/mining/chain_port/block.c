// Checks that bytes are the complete block of a share, before megabytes are relayed and submitted
// to a daemon. The daemon validates the rest. The blocks of the auxiliary chain come last.
#include <stdlib.h>
#include <string.h>
#include "node/base/collections/sorted.h"
#include "node/base/memory.h"
#include "node/coin/handed_block.h"
#include "node/coin/header.h"
#include "node/coin/tx.h"
#include "node/mining/chain_port/state.h"
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"

#define TX_SIZE_MIN 60 // smallest possible transaction

struct block_parts {
    struct hash256 *txids;
    struct hash256 *wtxids; // zero for the coinbase, as in BIP 141
    size_t count;
    bool has_witness;
    bool has_nonce; // the coinbase has the witness nonce of docs/protocol/protocol.md, section 3
    bool is_read_whole;
    size_t hogex_first; // index of the first transaction with the MWEB flag; `count`: none
};

static void parts_clear(struct block_parts *parts)
{
    free(parts->txids);
    free(parts->wtxids);
}

// A block with witnesses carries a nonce of 32 zero bytes in its coinbase.
static bool carries_nonce(const uint8_t *tx, const struct tx_summary *summary)
{
    static const uint8_t nonce[1 + 1 + 32] = {1, 32};
    return summary->has_witness && summary->size == summary->base_size + 2 + sizeof(nonce) &&
           memcmp(tx + summary->size - 4 - sizeof(nonce), nonce, sizeof(nonce)) == 0;
}

// Reads the transactions after the header. False if they are malformed or missing.
static bool parts_read(const uint8_t *block, size_t size, struct block_parts *parts)
{
    *parts = (struct block_parts){};
    struct reader reader = reader_init(block, size);
    read_view(&reader, HEADER_SIZE);
    uint64_t count = read_varint(&reader);
    if (reader.failed || count == 0 || count > reader.left / TX_SIZE_MIN)
        return false;
    parts->count = (size_t)count;
    parts->hogex_first = parts->count;
    parts->txids = memory_new(parts->count, sizeof(*parts->txids));
    parts->wtxids = memory_new(parts->count, sizeof(*parts->wtxids));
    for (size_t i = 0; i < parts->count; i++) {
        struct tx_summary tx;
        const uint8_t *bytes = reader.at;
        if (!tx_read(&reader, &tx))
            return false;
        parts->has_nonce = parts->has_nonce || (i == 0 && carries_nonce(bytes, &tx));
        parts->txids[i] = tx.txid;
        if (i > 0)
            parts->wtxids[i] = tx.wtxid;
        parts->has_witness = parts->has_witness || tx.has_witness;
        if (tx.is_hogex && i < parts->hogex_first)
            parts->hogex_first = i;
    }
    parts->is_read_whole = reader_is_done(&reader);
    return true;
}

// A list of transactions and the same list with a repeated end can have the same merkle root. Sorts
// the ids to detect duplicates.
static bool are_distinct(struct hash256 *txids, size_t count)
{
    qsort(txids, count, sizeof(*txids), sorted_compare_hashes);
    for (size_t i = 1; i < count; i++) {
        if (hash_equal(&txids[i - 1], &txids[i]))
            return false;
    }
    return true;
}

// BIP 141: SHA256d(root of the wtxids || nonce), with a nonce of 32 zero bytes
// (docs/protocol/protocol.md, section 3).
static bool witnesses_match(const struct share *share, const struct block_parts *parts)
{
    if (!share->has_witness || !parts->has_nonce)
        return !share->has_witness && !parts->has_witness;
    uint8_t bytes[64] = {};
    struct hash256 commitment;
    struct hash256 root = merkle_root(parts->wtxids, parts->count);
    memcpy(bytes, root.bytes, sizeof(root.bytes));
    sha256d_64(bytes, &commitment);
    return hash_equal(&commitment, &share->witness_commitment);
}

// Neither the txid nor the wtxid covers a transaction's MWEB flag. Only the last transaction of a
// Litecoin block may have the flag, and the MWEB data follows it. A copy that lacks both flag and
// data looks complete, so no copy of a Litecoin block is certain until the daemon has the block.
static enum chain_copy check_parts(const struct chain_port *port, const struct share *share,
                                   struct block_parts *parts)
{
    struct header header = header_decode(share->header);
    struct hash256 root = merkle_root(parts->txids, parts->count);
    if (!hash_equal(&root, &header.merkle_root) || !are_distinct(parts->txids, parts->count))
        return CHAIN_COPY_WRONG;
    bool has_hogex = parts->hogex_first < parts->count;
    if (!port->pool->chain->has_mweb) {
        if (!parts->is_read_whole || !witnesses_match(share, parts))
            return CHAIN_COPY_WRONG;
        return has_hogex ? CHAIN_COPY_ALTERED : CHAIN_COPY_FINAL;
    }
    bool has_right_end = has_hogex ? parts->hogex_first + 1 == parts->count : parts->is_read_whole;
    if (!has_right_end || !witnesses_match(share, parts))
        return CHAIN_COPY_ALTERED;
    struct hash256 id = header_id(share->header);
    return hash_equal(&id, &port->daemon_tip) ? CHAIN_COPY_FINAL : CHAIN_COPY_LIKELY;
}

// A share of the store and the hash that proves its work.
struct block_share {
    struct share share;
    struct hash256 pow;
};

// Returns the header's parent. nullptr if the parent is unknown, or if the block is old: a peer
// could send an old header again to reuse its proof of work. Age is measured from the daemon's
// height, because on a test chain a peer can supply cheap headers above it.
static const struct header_node *find_recent_parent(const struct chain_port *port,
                                                    const struct header *header)
{
    const struct header_node *parent =
        header_chain_find(sharechain_headers(port->chain), &header->prev);
    return parent != nullptr && parent->height + 1 >= sharechain_coin_height(port->chain) ? parent
                                                                                          : nullptr;
}

// A valid share has the bits that the coin requires.
static bool awaits_own_block(const struct chain_port *port, const struct block_share *found)
{
    struct header header = header_decode(found->share.header);
    return find_recent_parent(port, &header) != nullptr &&
           target_bits_are_met(&found->pow, header.bits);
}

// Reserves a slot in `admitted` for the block. False if it has one already, or if none is free.
// This bounds the daemon's load from repeated blocks, and from the cheap ones of a test chain.
static bool take_place(struct chain_port *port, const struct hash256 *id, struct now now)
{
    struct admitted_block *place = nullptr;
    for (size_t i = 0; i < CHAIN_PORT_EMPTY_BLOCKS; i++) {
        if (mono_is_due(port->admitted[i].until, now))
            place = &port->admitted[i];
        else if (hash_equal(&port->admitted[i].id, id))
            return false;
    }
    if (place != nullptr)
        *place = (struct admitted_block){*id, mono_after(now.mono, CHAIN_PORT_EMPTY_MS)};
    return place != nullptr;
}

// The header is not added: only the daemon can tell whether the coinbase is valid.
bool port_admit_empty_block(void *context, const struct chain_block *block, struct hash256 *id,
                            struct now now)
{
    struct chain_port *port = context;
    struct handed_block empty;
    if (!chain_allows_empty_blocks(port->pool->chain) ||
        !handed_block_decode_empty(block->data, block->size, &empty))
        return false;
    const struct header *header = &empty.header;
    const struct header_node *parent = find_recent_parent(port, header);
    *id = empty.id;
    if (parent == nullptr || hash_equal(id, &port->daemon_tip) ||
        header->bits !=
            header_chain_required_bits(sharechain_headers(port->chain), parent, header->time) ||
        !target_bits_are_met(id, header->bits) || !take_place(port, id, now))
        return false;
    bool is_second_copy = hash_equal(id, &port->relayed);
    port->relayed = (struct hash256){};
    return !is_second_copy;
}

static enum chain_copy check_own_block(struct chain_port *port, const struct block_share *found,
                                       const struct chain_block *block)
{
    struct block_parts parts;
    if (block->size < HEADER_SIZE || memcmp(block->data, found->share.header, HEADER_SIZE) != 0 ||
        !target_bits_are_met(&found->pow, header_decode(found->share.header).bits))
        return CHAIN_COPY_WRONG;
    enum chain_copy copy = CHAIN_COPY_WRONG;
    if (parts_read(block->data, block->size, &parts))
        copy = check_parts(port, &found->share, &parts);
    parts_clear(&parts);
    if (copy == CHAIN_COPY_FINAL)
        port->relayed = header_id(block->data);
    return copy;
}

void chain_port_add_aux_tip(struct chain_port *port, const struct hash256 *id, uint32_t bits)
{
    port->aux_tips[ring_push(&port->aux_tips_ring, CHAIN_PORT_AUX_TIPS)] =
        (struct aux_tip){*id, bits};
}

// The share-chain does not check the auxiliary tip and bits in a share, so they must match a tip
// that the local daemon has reported.
static bool awaits_aux_block(const struct chain_port *port, const struct block_share *found)
{
    const struct aux_work *aux = &found->share.aux_work;
    for (size_t i = 0; i < CHAIN_PORT_AUX_TIPS && found->share.has_aux_work; i++) {
        const struct aux_tip *tip = &port->aux_tips[i];
        if (tip->bits != 0 && tip->bits == aux->bits && hash_equal(&tip->id, &aux->prev))
            return target_bits_are_met(&found->pow, aux->bits);
    }
    return false;
}

// The transactions behind the coinbase must give the branch that the share commits to.
static enum chain_copy check_aux_block(const struct share *share, const struct chain_block *block)
{
    struct reader reader = reader_init(block->data, block->size);
    uint64_t count = read_varint(&reader);
    if (reader.failed || count > reader.left / TX_SIZE_MIN)
        return CHAIN_COPY_WRONG;
    struct merkle_branch branch;
    struct hash256 *txids = memory_new((size_t)count, sizeof(*txids));
    bool is_good = true;
    bool has_hogex = false;
    for (size_t i = 0; i < count && is_good; i++) {
        struct tx_summary tx;
        is_good = tx_read(&reader, &tx) && !tx.has_witness;
        has_hogex = has_hogex || tx.is_hogex;
        txids[i] = tx.txid;
    }
    is_good = is_good && reader_is_done(&reader) &&
              merkle_branch_build(txids, (size_t)count, &branch) &&
              branch.count == share->aux_work.branch.count &&
              memcmp(branch.hashes, share->aux_work.branch.hashes,
                     branch.count * sizeof(branch.hashes[0])) == 0 &&
              are_distinct(txids, (size_t)count);
    free(txids);
    if (!is_good)
        return CHAIN_COPY_WRONG;
    return has_hogex ? CHAIN_COPY_ALTERED : CHAIN_COPY_FINAL;
}

enum found port_awaits_block(void *context, const struct hash256 *share_id, enum coin coin)
{
    const struct chain_port *port = context;
    struct block_share found;
    enum found stored = sharechain_block_share(port->chain, share_id, &found.share, &found.pow);
    if (stored != FOUND_YES)
        return stored;
    return found_if(coin == COIN_AUX ? awaits_aux_block(port, &found)
                                     : awaits_own_block(port, &found));
}

enum chain_copy port_check_block(void *context, const struct hash256 *share_id,
                                 const struct chain_block *block)
{
    struct chain_port *port = context;
    struct block_share found;
    enum found stored = sharechain_block_share(port->chain, share_id, &found.share, &found.pow);
    if (stored != FOUND_YES)
        return stored == FOUND_LATER ? CHAIN_COPY_LATER : CHAIN_COPY_WRONG;
    if (block->coin == COIN_OWN)
        return check_own_block(port, &found, block);
    return awaits_aux_block(port, &found) ? check_aux_block(&found.share, block) : CHAIN_COPY_WRONG;
}
