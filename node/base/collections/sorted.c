#include "node/base/collections/sorted.h"
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/hash.h"

#define SORTED_WHOLE_MAX 32 // a range of up to this many items is sorted without partitioning
#define DIVISIONS_MAX    48 // depth limit: an attacker can choose values that partition badly

struct sorting {
    uint8_t *items;
    size_t size;
    int (*compare)(const void *a, const void *b);
};

static int compare_at(const struct sorting *sorting, size_t a, size_t b)
{
    return sorting->compare(sorting->items + a * sorting->size, sorting->items + b * sorting->size);
}

static void swap(const struct sorting *sorting, size_t a, size_t b)
{
    uint8_t *left = sorting->items + a * sorting->size, *right = sorting->items + b * sorting->size;
    for (size_t i = 0; i < sorting->size; i += sizeof(uint32_t)) {
        uint32_t words[2];
        memcpy(&words[0], left + i, sizeof(words[0]));
        memcpy(&words[1], right + i, sizeof(words[1]));
        memcpy(left + i, &words[1], sizeof(words[1]));
        memcpy(right + i, &words[0], sizeof(words[0]));
    }
}

// Partitions the range as quicksort does, around the median of three items. Returns the pivot's
// final index.
static size_t divide(const struct sorting *sorting, struct sorted_range all)
{
    size_t quarter = (all.end - all.begin) / 4, a = all.begin + quarter, b = a + quarter,
           c = b + quarter;
    bool is_a_first = compare_at(sorting, a, b) < 0;
    size_t pivot = is_a_first == (compare_at(sorting, b, c) < 0)   ? b
                   : is_a_first == (compare_at(sorting, a, c) < 0) ? c
                                                                   : a;
    swap(sorting, all.begin, pivot);
    size_t low = all.begin, high = all.end;
    for (;;) {
        while (++low < all.end && compare_at(sorting, low, all.begin) < 0)
            continue;
        while (--high > all.begin && compare_at(sorting, high, all.begin) > 0)
            continue;
        if (low >= high)
            break;
        swap(sorting, low, high);
    }
    swap(sorting, all.begin, high);
    return high;
}

static void sort(const struct sorting *sorting, struct sorted_range all, struct sorted_range wanted,
                 unsigned divisions)
{
    if (all.end <= wanted.begin || all.begin >= wanted.end || all.begin == all.end)
        return;
    if (all.end - all.begin <= SORTED_WHOLE_MAX || divisions == DIVISIONS_MAX ||
        (all.begin >= wanted.begin && all.end <= wanted.end)) {
        qsort(sorting->items + all.begin * sorting->size, all.end - all.begin, sorting->size,
              sorting->compare);
        return;
    }
    size_t place = divide(sorting, all);
    sort(sorting, (struct sorted_range){all.begin, place}, wanted, divisions + 1);
    sort(sorting, (struct sorted_range){place + 1, all.end}, wanted, divisions + 1);
}

void sorted_part(void *array, size_t count, size_t size,
                 int (*compare)(const void *a, const void *b), struct sorted_range wanted)
{
    assert(size % sizeof(uint32_t) == 0);
    sort(&(struct sorting){array, size, compare}, (struct sorted_range){0, count}, wanted, 0);
}

int sorted_compare_hashes(const void *a, const void *b)
{
    return hash_compare(a, b);
}
