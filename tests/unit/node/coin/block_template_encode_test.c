#include <stdlib.h>
#include "node/coin/block_template.h"
#include "tests/support/unit.h"

#define WITNESS_AT 60 // offset of has_witness

static const struct hash256 lender = {{7}};

static struct block_template largest(void)
{
    struct block_template made = {.height = 0x01020304,
                                  .prev = {{0xaa}},
                                  .version = 0x20000000,
                                  .bits = 0x1d00ffff,
                                  .time = 1700000020,
                                  .min_time = 1700000001,
                                  .coinbase_value = 0x0100000002,
                                  .has_witness = true,
                                  .witness_commitment = {{0xbb}},
                                  .branch = {.count = MERKLE_BRANCH_MAX},
                                  .txs_count = 40000};
    for (uint8_t i = 0; i < MERKLE_BRANCH_MAX; i++)
        made.branch.hashes[i].bytes[31] = i;
    return made;
}

struct encoded {
    uint8_t bytes[TEMPLATE_ENCODED_SIZE_MAX + 32];
    size_t size;
};

static struct encoded encode(const struct block_template *made)
{
    struct encoded encoded = {.size = 0};
    struct buffer out = buffer_init_fixed(encoded.bytes, TEMPLATE_ENCODED_SIZE_MAX);
    block_template_encode(made, &out);
    assert_false(out.failed);
    encoded.size = out.size;
    return encoded;
}

static bool decodes(const uint8_t *bytes, size_t size)
{
    struct block_template *made = block_template_decode(bytes, size, &lender);
    bool is_made = made != nullptr;
    block_template_release(made);
    return is_made;
}

UNIT_TEST(fields_have_the_documented_order)
{
    struct block_template made = largest();
    made.has_witness = false;
    made.branch.count = 0;
    struct encoded encoded = encode(&made);
    assert_int_equal(encoded.size, 62);
    assert_memory_equal(encoded.bytes, "\x04\x03\x02\x01\xaa", 5);
    assert_memory_equal(encoded.bytes + 36,
                        "\x00\x00\x00\x20\xff\xff\x00\x1d\x14\xf1\x53\x65\x01\xf1\x53\x65"
                        "\x02\x00\x00\x00\x01\x00\x00\x00\x00\x00",
                        26);
}

UNIT_TEST(decoded_template_has_all_but_the_transactions)
{
    const struct block_template sent = largest();
    struct encoded encoded = encode(&sent);
    assert_int_equal(encoded.size, TEMPLATE_ENCODED_SIZE_MAX);
    struct block_template *made = block_template_decode(encoded.bytes, encoded.size, &lender);
    assert_memory_equal(encode(made).bytes, encoded.bytes, encoded.size);
    assert_memory_equal(&made->branch, &sent.branch, sizeof(sent.branch));
    assert_memory_equal(&made->witness_commitment, &sent.witness_commitment, 32);
    assert_int_equal(made->txs_count, 0);
    assert_true(block_template_is_borrowed(made));
    assert_false(block_template_is_borrowed(&sent));
    block_template_release(made);
}

UNIT_TEST(malformed_bytes_are_refused)
{
    struct block_template made = largest();
    struct encoded encoded = encode(&made);
    for (size_t size = 0; size <= encoded.size + 1; size++)
        assert_int_equal(decodes(encoded.bytes, size), size == encoded.size);
    encoded.bytes[WITNESS_AT + 33] = MERKLE_BRANCH_MAX + 1;
    assert_false(decodes(encoded.bytes, encoded.size + 32));
    made.has_witness = false;
    encoded = encode(&made);
    encoded.bytes[WITNESS_AT] = 2;
    assert_false(decodes(encoded.bytes, encoded.size));
}

UNIT_TEST(values_that_no_daemon_sends_are_refused)
{
    struct block_template bad[] = {largest(), largest(), largest(), largest(), largest()};
    bad[0].height = 0;
    bad[1].min_time = bad[1].time + 1;
    bad[2].bits = 0;
    bad[3].bits = 0x1d80ffff; // negative
    bad[4].bits = 0xff00ffff; // overflows
    for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
        assert_false(decodes(encode(&bad[i]).bytes, TEMPLATE_ENCODED_SIZE_MAX));
}
