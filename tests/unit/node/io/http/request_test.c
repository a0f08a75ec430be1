#include "node/io/http/request.h"
#include "tests/support/unit.h"

UNIT_TEST(lists_are_searched_word_by_word)
{
    assert_true(http_list_has("gzip, deflate, br", "gzip"));
    assert_true(http_list_has("deflate,GZIP;q=0.5", "gzip"));
    assert_true(http_list_has(" , gzip ", "gzip"));
    assert_false(http_list_has("gzip;q=0", "gzip"));
    assert_false(http_list_has("gzip; q=0.000, br", "gzip"));
    assert_false(http_list_has("xgzip, gzipx", "gzip"));
    assert_false(http_list_has("", "gzip"));
    assert_false(http_list_has(",,,", "gzip"));
}
