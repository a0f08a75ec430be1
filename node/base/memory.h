// Memory allocation. The program ends with a message if memory runs out, so no caller checks for
// nullptr: a node that went on after a failed allocation could lose shares. The service manager
// restarts it from its stored state. Sizes that come from outside are checked against limits first.
#ifndef SHOAL_NODE_BASE_MEMORY_H
#define SHOAL_NODE_BASE_MEMORY_H

#include <stddef.h>

// Zeroed memory; release it with free(). alloc_size lets _FORTIFY_SOURCE check copies into it.
[[gnu::alloc_size(1, 2)]] void *memory_new(size_t count, size_t size);
[[gnu::alloc_size(2)]] void *memory_copy(const void *data, size_t size);
// Frees memory that has held a password or a key, after it has overwritten `size` bytes with zeros.
// Accepts nullptr.
void memory_free_secret(void *memory, size_t size);
// Changes the size of an array to `count` elements; new ones are not zeroed.
[[gnu::alloc_size(2, 3)]] void *memory_resize(void *array, size_t count, size_t size);
// Doubles the capacity of a full array (at least 16 elements).
void *memory_grow(void *array, size_t count, size_t *capacity, size_t size);
// Appends the last argument to an array, which grows if it is full.
#define MEMORY_APPEND(array, count, capacity, ...)                                                 \
    do {                                                                                           \
        (array) = memory_grow(array, count, &(capacity), sizeof(*(array)));                        \
        (array)[(count)++] = __VA_ARGS__;                                                          \
    } while (0)

// Prefetches all cache lines of an object. With thousands of miners, their state is not in the CPU
// cache, and each member access would stall on memory.
static inline void memory_prefetch(const void *object, size_t size)
{
    for (size_t at = 0; at < size; at += 64)
        __builtin_prefetch((const char *)object + at);
    __builtin_prefetch((const char *)object + size - 1);
}

#endif
