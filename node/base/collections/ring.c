#include "node/base/collections/ring.h"
#include <stdint.h>
#include <string.h>
#include "node/base/memory.h"

void *ring_grow(struct ring *ring, void *array, size_t *capacity, size_t size)
{
    assert(ring->count == *capacity);
    uint8_t *bytes = memory_grow(array, ring->count, capacity, size);
    // The items that had wrapped around now follow the others.
    memcpy(bytes + ring->count * size, bytes, ring->first * size);
    return bytes;
}
