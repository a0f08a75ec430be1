#include "node/coin/cashaddr.h"

#include "node/coin/bech32.h"
#include "tests/support/seeded.h"
#include "tests/support/unit.h"
#include "tests/unit/node/coin/support.h"

#define PREFIX    "bitcoincash"
#define BARE      "qr6m7j9njldwwzlg9v7v53unlr4jkmx6eylep8ekg2" // the example of the specification
#define TEXT_SIZE 160

static enum cashaddr_result verdict(const char *text)
{
    struct cashaddr cashaddr;
    return cashaddr_decode(PREFIX, text, strlen(text), &cashaddr);
}

UNIT_TEST(example_of_the_specification_converts_both_ways)
{
    struct cashaddr expected, read;
    char text[TEXT_SIZE];
    expected.size = unhex("00f5bf48b397dae70be82b3cca4793f8eb2b6cdac9", expected.payload, 21);
    cashaddr_encode(PREFIX, &expected, text, sizeof(text));
    assert_string_equal(text, PREFIX ":" BARE);
    assert_int_equal(cashaddr_decode(PREFIX, BARE, strlen(BARE), &read), CASHADDR_OK);
    assert_int_equal(read.size, expected.size);
    assert_memory_equal(read.payload, expected.payload, expected.size);
}

UNIT_TEST(payloads_of_every_size_read_back)
{
    struct seeded seeded = {1};
    for (size_t size = 1; size <= CASHADDR_PAYLOAD_MAX; size++) {
        struct cashaddr written = {.size = size}, read;
        char text[TEXT_SIZE];
        seeded_bytes(&seeded, written.payload, size);
        cashaddr_encode(PREFIX, &written, text, sizeof(text));
        assert_int_equal(cashaddr_decode(PREFIX, text, strlen(text), &read), CASHADDR_OK);
        assert_int_equal(read.size, size);
        assert_memory_equal(read.payload, written.payload, size);
    }
}

UNIT_TEST(up_to_five_wrong_characters_are_detected)
{
    struct seeded seeded = {2};
    for (int round = 0; round < 5000; round++) {
        char text[] = BARE;
        for (int i = 0; i <= round % 5; i++)
            text[seeded_below(&seeded, strlen(BARE))] =
                bech32_character((uint8_t)seeded_below(&seeded, 32));
        assert_int_equal(verdict(text),
                         strcmp(text, BARE) == 0 ? CASHADDR_OK : CASHADDR_BAD_CHECKSUM);
    }
}

UNIT_TEST(malformed_texts_are_refused_for_what_is_wrong)
{
    assert_int_equal(verdict("bchreg:" BARE), CASHADDR_OTHER_PREFIX);
    assert_int_equal(verdict(":" BARE), CASHADDR_OTHER_PREFIX);
    assert_int_equal(verdict(PREFIX "x:" BARE), CASHADDR_OTHER_PREFIX);
    assert_int_equal(verdict(PREFIX ":" PREFIX ":" BARE), CASHADDR_OTHER_PREFIX);
    assert_int_equal(verdict("BITCOINCASH:" BARE), CASHADDR_MIXED_CASE);
    assert_int_equal(verdict(BARE "b"), CASHADDR_BAD_CHARACTER);
    assert_int_equal(verdict(BARE "\xc3\xa4"), CASHADDR_BAD_CHARACTER);
    assert_int_equal(verdict(BARE BARE BARE), CASHADDR_BAD_LENGTH);
    assert_int_equal(verdict("qqvt7et3tsgd3l9kel9rffj8y3zc5yms6eq7n7fy09"), CASHADDR_BAD_PADDING);
    // A valid checksum without a version byte.
    char text[TEXT_SIZE];
    cashaddr_encode(PREFIX, &(struct cashaddr){.size = 0}, text, sizeof(text));
    assert_int_equal(verdict(text), CASHADDR_BAD_LENGTH);
}

UNIT_TEST(shape_needs_length_alphabet_and_type)
{
    assert_true(cashaddr_has_shape("rr6m7j9njldwwzlg9v7v53unlr4jkmx6eylep8ekg2", 42));
    assert_false(cashaddr_has_shape("yr6m7j9njldwwzlg9v7v53unlr4jkmx6eylep8ekg2", 42));
    assert_false(cashaddr_has_shape("qr6m7j9njldwwzlg9v7v53unlr4jkmx6eylep8ekgb", 42));
    assert_false(cashaddr_has_shape(BARE, 41));
}
