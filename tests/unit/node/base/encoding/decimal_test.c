#include "node/base/encoding/decimal.h"

#include <string.h>
#include "tests/support/unit.h"

UNIT_TEST(numbers_are_read_up_to_the_limit)
{
    uint64_t number;
    assert_true(decimal_decode("00809", 4, 80, &number));
    assert_int_equal(number, 80);
    assert_false(decimal_decode("81", 2, 80, &number));
    assert_true(decimal_decode("18446744073709551615", 20, UINT64_MAX, &number));
    assert_int_equal(number, UINT64_MAX);
}

UNIT_TEST(other_text_leaves_the_number_unchanged)
{
    static const char *const texts[] = {"", "-1", "+1", " 1", "1/", "1:", "18446744073709551616"};
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        uint64_t number = 7;
        assert_false(decimal_decode(texts[i], strlen(texts[i]), UINT64_MAX, &number));
        assert_int_equal(number, 7);
    }
}
