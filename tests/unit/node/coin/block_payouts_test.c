// Payouts are read back from blocks as the node writes them.
#include "node/coin/block_payouts.h"
#include "node/coin/aux_block.h"
#include "tests/support/unit.h"

static void write_coinbase(int64_t height, bool is_solo, struct coinbase_output *paid, size_t count,
                           struct buffer *out)
{
    static const uint8_t extranonce[COINBASE_EXTRANONCE_SIZE];
    const struct hash256 hash = {{1}};
    for (size_t i = 0; i < count; i++) {
        const uint8_t program[32] = {(uint8_t)i, (uint8_t)(i >> 8)};
        paid[i].amount = 1000 + i;
        assert_true(script_witness(0, program, sizeof(program), &paid[i].script));
    }
    coinbase_write_prefix(
        &(struct coinbase_spec){height, nullptr, paid, count, &hash, is_solo, false}, out);
    coinbase_write_tail(&hash, extranonce, height, out);
}

static void assert_read(const struct buffer *block, bool is_aux, const struct coinbase_output *paid,
                        size_t count)
{
    static struct coinbase_output found[COINBASE_OUTPUTS_MAX];
    assert_false(block->failed);
    assert_int_equal(block_payouts_read(block->data, block->size, is_aux, found), count);
    for (size_t i = 0; i < count; i++) {
        assert_int_equal(found[i].amount, paid[i].amount);
        assert_true(script_equal(&found[i].script, &paid[i].script));
    }
}

UNIT_TEST(only_whole_coinbases_of_pools_have_payouts)
{
    static struct coinbase_output paid[3], found[COINBASE_OUTPUTS_MAX];
    static const int64_t heights[] = {1, 16, 17, 128, 3132864};
    // Miners roll the bit of the version that marks an AuxPoW on another chain.
    static const uint8_t header[HEADER_SIZE] = {0, 1};
    for (size_t i = 0; i < 2 * sizeof(heights) / sizeof(heights[0]); i++) {
        bool is_solo = i % 2 == 1;
        struct buffer block = buffer_init(BLOCK_PAYOUTS_SIZE_MAX);
        write_bytes(&block, header, sizeof(header));
        write_varint(&block, 3000);
        write_coinbase(heights[i / 2], is_solo, paid, 3, &block);
        assert_read(&block, false, paid, is_solo ? 0 : 3);
        for (size_t size = 0; size < block.size; size++)
            assert_int_equal(block_payouts_read(block.data, size, false, found), 0);
        buffer_clear(&block);
    }
}

UNIT_TEST(largest_auxiliary_block_fits_into_the_part_that_is_read)
{
    static struct coinbase_output paid[COINBASE_OUTPUTS_MAX];
    const struct aux_work work = {.version = 0x620004 | AUX_VERSION_AUXPOW, .height = 5000000};
    const struct merkle_branch branch = {.count = MERKLE_BRANCH_MAX};
    uint8_t header[HEADER_SIZE];
    struct buffer parent = buffer_init(BLOCK_PAYOUTS_SIZE_MAX);
    struct buffer coinbase = buffer_init(BLOCK_PAYOUTS_SIZE_MAX);
    struct buffer block = buffer_init(BLOCK_PAYOUTS_SIZE_MAX);
    write_coinbase(7, false, paid, COINBASE_OUTPUTS_MAX, &parent);
    paid[0].amount++; // so that the parent's list differs
    aux_block_make(&work, paid, COINBASE_OUTPUTS_MAX, &coinbase, header);
    aux_block_write_begin(header, &(struct aux_proof){parent.data, parent.size, &branch, header},
                          &block);
    write_varint(&block, 1);
    write_bytes(&block, coinbase.data, coinbase.size);
    assert_read(&block, true, paid, COINBASE_OUTPUTS_MAX);
    buffer_clear(&parent);
    buffer_clear(&coinbase);
    buffer_clear(&block);
}

UNIT_TEST(solo_block_has_its_tag_and_one_payout)
{
    static const uint8_t header[HEADER_SIZE + 1] = {[HEADER_SIZE] = 1};
    for (size_t i = 0; i < 3; i++) {
        struct coinbase_output paid[2];
        struct solo_payout solo;
        struct buffer block = buffer_init(BLOCK_PAYOUTS_SIZE_MAX);
        write_bytes(&block, header, sizeof(header));
        write_coinbase(900000, i != 1, paid, i == 2 ? 2 : 1, &block);
        assert_int_equal(block_payouts_read_solo(block.data, block.size, false, &solo), i == 0);
        assert_true(i > 0 || script_equal(&solo.miner, &paid[0].script));
        assert_false(block_payouts_read_solo(block.data, block.size - 1, false, &solo));
        assert_false(block_payouts_read_solo(block.data, block.size, true, &solo)); // no AuxPoW
        buffer_clear(&block);
    }
}
