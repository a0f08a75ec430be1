// Pages of a list whose entries arrive in any order.
#include "node/base/collections/shortlist.h"
#include "tests/support/unit.h"

#define COUNT 23 // a prime, so that each stride is an order

// Three entries have each key.
static void check_page(size_t stride, size_t begin, size_t end)
{
    struct shortlist list = {};
    size_t kept[COUNT];
    for (size_t i = 0; i < COUNT; i++) {
        size_t place = i * stride % COUNT;
        size_t slot = shortlist_offer(&list, end, (double)(place - place % 3), place % 3);
        if (slot != SHORTLIST_OUT)
            kept[slot] = place;
    }
    shortlist_sort_from(&list, begin);
    assert_int_equal(list.count, end < COUNT ? end : COUNT);
    for (size_t i = begin; i < list.count; i++)
        assert_int_equal(kept[list.entries[i].slot], i);
    shortlist_clear(&list);
}

UNIT_TEST(each_page_is_that_of_the_sorted_list)
{
    for (size_t stride = 1; stride < COUNT; stride++) {
        for (size_t end = 0; end < COUNT + 3; end++) {
            for (size_t begin = 0; begin <= end; begin++)
                check_page(stride, begin, end);
        }
    }
}
