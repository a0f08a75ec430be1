// Sorted arrays: a binary search for where a key belongs, to insert it or to visit the items from
// there on, and the sorting of one page. To find an equal item, bsearch is enough.
#ifndef SHOAL_NODE_BASE_COLLECTIONS_SORTED_H
#define SHOAL_NODE_BASE_COLLECTIONS_SORTED_H

#include <stddef.h>
#include <stdint.h>

// The index of the first item that is not before the key; `count` if there is none. `size` is that
// of an item.
static inline size_t sorted_index(const void *key, const void *array, size_t count, size_t size,
                                  bool (*is_before)(const void *item, const void *key))
{
    size_t low = 0, high = count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (is_before((const uint8_t *)array + middle * size, key))
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

// hash_compare for qsort and bsearch. Each item is a struct hash256, or begins with one.
int sorted_compare_hashes(const void *a, const void *b);

struct sorted_range {
    size_t begin, end;
};
// Partial sort: the range `wanted` gets the items that qsort would put there, with about three
// comparisons per item of a long array. The other items end up on the correct side, in any order.
void sorted_part(void *array, size_t count, size_t size,
                 int (*compare)(const void *a, const void *b), struct sorted_range wanted);

#endif
