#include "node/io/http/request.h"
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

static void lists_are_searched_word_by_word(void **state)
{
    (void)state;
    assert_true(http_list_has("gzip, deflate, br", "gzip"));
    assert_true(http_list_has("deflate,GZIP;q=0.5", "gzip"));
    assert_true(http_list_has(" , gzip ", "gzip"));
    assert_false(http_list_has("gzip;q=0", "gzip"));
    assert_false(http_list_has("gzip; q=0.000, br", "gzip"));
    assert_false(http_list_has("xgzip, gzipx", "gzip"));
    assert_false(http_list_has("", "gzip"));
    assert_false(http_list_has(",,,", "gzip"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(lists_are_searched_word_by_word),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
