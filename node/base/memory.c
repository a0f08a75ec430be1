#include "node/base/memory.h"

#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CAPACITY_FIRST 16

static void *check(void *memory, size_t count, size_t size)
{
    if (memory == nullptr) {
        fprintf(stderr, "out of memory: cannot allocate %zu elements of %zu bytes\n", count, size);
        abort();
    }
    return memory;
}

void *memory_new(size_t count, size_t size)
{
    size_t count_min = count > 0 ? count : 1; // calloc may return nullptr for size 0
    return check(calloc(count_min, size), count, size);
}

void *memory_copy(const void *data, size_t size)
{
    void *copy = check(malloc(size > 0 ? size : 1), size, 1);
    if (size > 0)
        memcpy(copy, data, size);
    return copy;
}

void memory_free_secret(void *memory, size_t size)
{
    if (memory != nullptr)
        explicit_bzero(memory, size);
    free(memory);
}

void *memory_resize(void *array, size_t count, size_t size)
{
    size_t bytes;
    void *resized = ckd_mul(&bytes, count > 0 ? count : 1, size) ? nullptr : realloc(array, bytes);
    return check(resized, count, size);
}

void *memory_grow(void *array, size_t count, size_t *capacity, size_t size)
{
    if (count < *capacity)
        return array;
    *capacity = *capacity == 0 ? CAPACITY_FIRST : *capacity * 2;
    return memory_resize(array, *capacity, size);
}
