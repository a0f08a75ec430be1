// Blocks without their transactions, as a borrower hands them over.
#include "node/coin/handed_block.h"

#include <stdio.h>
#include "tests/support/unit.h"
#include "tests/unit/node/coin/support.h"

#define ZEROS "0000000000000000000000000000000000000000000000000000000000000000"
#define HEAD  "04016200" ZEROS ZEROS "00f15365ffff7f2007000000"
// The header of the parent has another nonce.
#define PARENT "00000020" ZEROS ZEROS "00f15365ffff7f2009000000"
#define AUX_POW(first)                                                                             \
    first ZEROS "01" ZEROS "00000000"                                                              \
                "00"                                                                               \
                "00000000" PARENT

static bool decode(const char *hex, enum coin coin, struct handed_block *block)
{
    static uint8_t bytes[2000];
    return handed_block_decode(bytes, unhex(hex, bytes, sizeof(bytes)), coin, block);
}

static void assert_completed(const struct handed_block *block, const char *hex)
{
    uint8_t tx[400], mweb[] = {0xab, 0xcd}, bytes[2000], expected[2000];
    struct template_tx txs = {.data = tx, .size = (uint32_t)unhex(HOGEX_TX, tx, sizeof(tx))};
    const struct block_template lent = {
        .txs = &txs, .txs_count = 1, .mweb = mweb, .mweb_size = sizeof(mweb)};
    struct buffer whole = buffer_init_fixed(bytes, sizeof(bytes));
    assert_true(handed_block_complete(block, &lent, &whole));
    assert_int_equal(whole.size, unhex(hex, expected, sizeof(expected)));
    assert_memory_equal(bytes, expected, whole.size);
}

UNIT_TEST(block_gets_the_transactions_of_the_template)
{
    struct handed_block block;
    const struct hash256 txid = shown_hash(BLOCK_1_COINBASE_TXID);
    assert_true(decode(HEAD BLOCK_1_COINBASE, COIN_OWN, &block));
    assert_hash_equal(&block.coinbase_txid, &txid);
    assert_int_equal(block.header.nonce, 7);
    assert_ptr_equal(block.proof, block.head);
    assert_completed(&block, HEAD "02" BLOCK_1_COINBASE HOGEX_TX "01abcd");
}

UNIT_TEST(auxiliary_block_is_proven_by_its_parent)
{
    struct handed_block block;
    const struct hash256 txid = shown_hash(FIRST_PAYMENT_TXID);
    assert_true(decode(HEAD AUX_POW(BLOCK_1_COINBASE) FIRST_PAYMENT, COIN_AUX, &block));
    assert_hash_equal(&block.coinbase_txid, &txid);
    struct header parent = header_decode(block.proof);
    assert_int_equal(parent.nonce, 9);
    assert_completed(&block, HEAD AUX_POW(BLOCK_1_COINBASE) "02" FIRST_PAYMENT HOGEX_TX "01abcd");
}

UNIT_TEST(missing_and_trailing_bytes_are_refused)
{
    static const char *const whole[] = {[COIN_OWN] = HEAD BLOCK_1_COINBASE "00",
                                        [COIN_AUX] =
                                            HEAD AUX_POW(BLOCK_1_COINBASE) BLOCK_1_COINBASE "00"};
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        uint8_t bytes[2000];
        struct handed_block block;
        size_t all = unhex(whole[coin], bytes, sizeof(bytes));
        for (size_t size = 0; size <= all; size++)
            assert_int_equal(handed_block_decode(bytes, size, coin, &block), size == all - 1);
    }
}

UNIT_TEST(bytes_that_no_txid_covers_are_refused)
{
    struct handed_block block;
    assert_false(decode(HEAD BIP143_TX, COIN_OWN, &block));
    assert_false(decode(HEAD HOGEX_TX, COIN_OWN, &block));
    // The coinbase of block 1 with the MWEB flag.
    const char *plain = BLOCK_1_COINBASE;
    char hex[2000];
    snprintf(hex, sizeof(hex), HEAD "%.8s0008%s00" AUX_POW("") BLOCK_1_COINBASE, plain, plain + 8);
    assert_false(decode(hex, COIN_AUX, &block));
}
