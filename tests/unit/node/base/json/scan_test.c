// The scanner reads strings eight bytes at a time; json_test.c has the grammar.
#include <stdlib.h>
#include "node/base/json/scan.h"
#include "tests/support/unit.h"

UNIT_TEST(each_byte_is_judged_at_each_place_of_a_long_string)
{
    for (size_t at = 1; at <= 24; at++) {
        for (int byte = 0; byte < 256; byte++) {
            char text[] = "\"xxxxxxxxxxxxxxxxxxxxxxxxxxx\"";
            text[at] = (char)byte;
            struct json_token *tokens = json_scan(text, sizeof text - 1, 10);
            assert_int_equal(tokens != nullptr, byte >= ' ' && byte != '"' && byte != '\\');
            free(tokens);
        }
    }
}
