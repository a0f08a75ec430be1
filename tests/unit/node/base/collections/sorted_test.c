#include "node/base/collections/sorted.h"
#include "tests/support/unit.h"

static bool is_less(const void *item, const void *key)
{
    return *(const int *)item < *(const int *)key;
}

UNIT_TEST(index_is_the_number_of_items_before_the_key)
{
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

struct counted {
    size_t value;
    size_t *comparisons;
};

static int compare_counted(const void *a, const void *b)
{
    const struct counted *left = a, *right = b;
    ++*left->comparisons;
    return (left->value > right->value) - (left->value < right->value);
}

UNIT_TEST(page_is_sorted_with_few_comparisons)
{
    enum { COUNT = 10007 };
    static struct counted items[COUNT];
    static const size_t steps[] = {1, COUNT - 1, 4099}; // rising, falling, mixed
    static const size_t repeats[] = {1, 100, COUNT};    // of each value
    static const struct sorted_range pages[] = {{0, 50}, {5000, 5050}, {COUNT - 9, SIZE_MAX}};
    for (size_t n = 0; n < 27; n++) {
        size_t comparisons = 0, repeat = repeats[n / 3 % 3];
        struct sorted_range page = pages[n / 9];
        for (size_t i = 0; i < COUNT; i++)
            items[i] = (struct counted){i * steps[n % 3] % COUNT / repeat, &comparisons};
        sorted_part(items, COUNT, sizeof(items[0]), compare_counted, page);
        for (size_t i = page.begin; i < page.end && i < COUNT; i++)
            assert_int_equal(items[i].value, i / repeat);
        assert_in_range(comparisons, COUNT, 5 * COUNT);
    }
}
