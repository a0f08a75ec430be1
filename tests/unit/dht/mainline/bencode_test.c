#include <string.h>
#include "dht/mainline/bencode.h"
#include "tests/support/unit.h"

static bool decodes(const char *text)
{
    struct bencode value;
    return bencode_decode(text, strlen(text), &value);
}

UNIT_TEST(values_of_all_kinds_are_found_in_any_order)
{
    static const char text[] = "d1:zi-42e4:listl0:i0ed1:ai1eee1:a3:e:e1:zi1ee";
    struct bencode top, value, item;
    assert_true(bencode_decode(text, sizeof text - 1, &top));
    assert_true(bencode_find(&top, "z", BENCODE_INTEGER, &value));
    assert_int_equal(value.integer, -42);
    assert_true(bencode_find(&top, "a", BENCODE_STRING, &value));
    assert_true(bencode_is_text(&value, "e:e"));
    assert_false(bencode_find(&top, "a", BENCODE_INTEGER, &value));
    assert_false(bencode_find(&top, "lis", BENCODE_LIST, &value));
    assert_true(bencode_find(&top, "list", BENCODE_LIST, &value));
    assert_true(bencode_take(&value, &item) && bencode_is_text(&item, ""));
    assert_true(bencode_take(&value, &item) && item.kind == BENCODE_INTEGER);
    assert_true(bencode_take(&value, &item) && item.kind == BENCODE_DICTIONARY);
    assert_false(bencode_take(&value, &item));
    for (size_t size = 0; size < sizeof text - 1; size++)
        assert_false(bencode_decode(text, size, &top));
}

UNIT_TEST(malformed_input_is_refused)
{
    static const char *const wrong[] = {"ie",   "i-e",  "i-0e",     "i01e",  "i+1e",   "i1.5e",
                                        "01:a", "-1:a", "2:a",      ":",     "1:ab",   "lee",
                                        "e",    "x",    "di1ei2ee", "d1:ae", "dlei1ee"};
    for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++)
        assert_false(decodes(wrong[i]));
    assert_false(decodes("i1:e"));
    assert_false(decodes("i1/e"));
    assert_false(decodes("dxi1ee"));
    assert_false(bencode_is_text(&(struct bencode){.kind = BENCODE_LIST}, ""));
}

UNIT_TEST(numbers_and_nesting_are_bounded)
{
    assert_true(decodes("i9223372036854775807e"));
    assert_false(decodes("i9223372036854775808e"));
    assert_false(decodes("9223372036854775807:a"));
    assert_false(decodes("18446744073709551617:a"));
    assert_true(decodes("lllllllleeeeeeee"));
    assert_false(decodes("llllllllleeeeeeeee"));
}
