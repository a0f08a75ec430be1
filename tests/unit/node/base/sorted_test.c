#include "node/base/sorted.h"
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

static bool is_less(const void *item, const void *key)
{
    return *(const int *)item < *(const int *)key;
}

static void index_is_the_number_of_items_before_the_key(void **state)
{
    (void)state;
    static const int items[] = {1, 3, 3, 3, 4, 7, 9};
    for (size_t count = 0; count <= sizeof(items) / sizeof(items[0]); count++) {
        for (int key = 0; key <= 10; key++) {
            size_t before = 0;
            while (before < count && items[before] < key)
                before++;
            assert_int_equal(sorted_index(&key, items, count, sizeof(int), is_less), before);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(index_is_the_number_of_items_before_the_key),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
