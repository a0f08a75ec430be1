#include "tests/support/heap.h"

#include <malloc.h>
#include <stddef.h>

void *__real_malloc(size_t size);
void *__real_calloc(size_t count, size_t size);
void *__real_realloc(void *memory, size_t size);
void __real_free(void *memory);
void *__wrap_malloc(size_t size);
void *__wrap_calloc(size_t count, size_t size);
void *__wrap_realloc(void *memory, size_t size);
void __wrap_free(void *memory);

struct heap *heap(void)
{
    static struct heap counted = {};
    return &counted;
}

// Including the allocator's overhead for each block.
static int64_t cost_of(void *memory)
{
    return memory == nullptr ? 0 : (int64_t)malloc_usable_size(memory) + 8;
}

void *__wrap_malloc(size_t size)
{
    void *memory = __real_malloc(size);
    heap()->bytes += cost_of(memory);
    return memory;
}

void *__wrap_calloc(size_t count, size_t size)
{
    void *memory = __real_calloc(count, size);
    heap()->bytes += cost_of(memory);
    return memory;
}

void *__wrap_realloc(void *memory, size_t size)
{
    int64_t before = cost_of(memory);
    void *larger = __real_realloc(memory, size);
    if (larger != nullptr)
        heap()->bytes += cost_of(larger) - before;
    return larger;
}

void __wrap_free(void *memory)
{
    heap()->bytes -= cost_of(memory);
    __real_free(memory);
}
