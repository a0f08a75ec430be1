#include "node/coin/handed_block.h"

#include "node/coin/aux_check.h"
#include "node/coin/tx.h"

static bool read_coinbase(struct reader *reader, struct handed_block *block)
{
    struct tx_summary coinbase;
    block->coinbase = reader->at;
    // The txid covers neither a witness nor the MWEB flag, so they could spoil a good block.
    if (!tx_read(reader, &coinbase) || !reader_is_done(reader) ||
        coinbase.size != coinbase.base_size)
        return false;
    block->coinbase_size = coinbase.size;
    block->coinbase_txid = coinbase.txid;
    block->header = header_decode(block->head);
    block->id = header_id(block->head);
    return true;
}

bool handed_block_decode(const uint8_t *bytes, size_t size, enum coin coin,
                         struct handed_block *block)
{
    struct reader reader = reader_init(bytes, size);
    *block = (struct handed_block){.head = bytes, .proof = read_view(&reader, HEADER_SIZE)};
    if (coin == COIN_AUX)
        block->proof = aux_pow_read(&reader);
    block->head_size = size - reader.left;
    return block->proof != nullptr && read_coinbase(&reader, block);
}

bool handed_block_decode_empty(const uint8_t *bytes, size_t size, struct handed_block *block)
{
    struct reader reader = reader_init(bytes, size);
    *block = (struct handed_block){
        .head = bytes, .head_size = HEADER_SIZE, .proof = read_view(&reader, HEADER_SIZE)};
    return block->proof != nullptr && read_u8(&reader) == 1 && read_coinbase(&reader, block) &&
           hash_equal(&block->coinbase_txid, &block->header.merkle_root);
}

bool handed_block_complete(const struct handed_block *block,
                           const struct block_template *block_template, struct buffer *out)
{
    write_bytes(out, block->head, block->head_size);
    return block_template_write_txs(block_template, block->coinbase, block->coinbase_size, out);
}
