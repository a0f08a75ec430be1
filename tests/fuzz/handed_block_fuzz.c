// Blocks that a borrower hands over, read for both coins. The parts must cover the bytes, and the
// completed block must have exactly one more byte: the number of its transactions.
#include <stdlib.h>
#include "node/coin/aux_check.h"
#include "node/coin/handed_block.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void complete(const uint8_t *data, size_t size, enum coin coin)
{
    static const struct block_template empty;
    static const struct hash256 pow;
    struct handed_block block;
    if (!handed_block_decode(data, size, coin, &block))
        return;
    if (block.head + block.head_size != block.coinbase ||
        block.proof + HEADER_SIZE != block.coinbase ||
        block.coinbase + block.coinbase_size != data + size)
        abort();
    (void)aux_pow_fault(block.head, block.head_size, &pow);
    struct buffer whole = buffer_init(size + 1);
    if (!handed_block_complete(&block, &empty, &whole) || whole.size != size + 1)
        abort();
    buffer_clear(&whole);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct handed_block empty;
    if (handed_block_decode_empty(data, size, &empty) &&
        HEADER_SIZE + 1 + empty.coinbase_size != size)
        abort();
    complete(data, size, COIN_OWN);
    complete(data, size, COIN_AUX);
    return 0;
}
