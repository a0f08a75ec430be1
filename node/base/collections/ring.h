// Index arithmetic for a circular buffer: a queue, or a history of the latest items. The caller
// owns the array, of any type, and passes its capacity; these functions return indices into it. A
// zeroed ring is empty.
#ifndef SHOAL_NODE_BASE_COLLECTIONS_RING_H
#define SHOAL_NODE_BASE_COLLECTIONS_RING_H

#include <assert.h>
#include <stddef.h>

struct ring {
    size_t first; // index of the oldest item
    size_t count;
};

// The index of the item that has `older` items before it; older <= capacity.
static inline size_t ring_at(const struct ring *ring, size_t older, size_t capacity)
{
    size_t index = ring->first + older;
    return index < capacity ? index : index - capacity;
}

// The index of the item that has `newer` items after it; newer < count.
static inline size_t ring_from_newest(const struct ring *ring, size_t newer, size_t capacity)
{
    return ring_at(ring, ring->count - 1 - newer, capacity);
}

// Removes the oldest item and returns its index.
static inline size_t ring_pop(struct ring *ring, size_t capacity)
{
    assert(ring->count > 0);
    size_t index = ring->first;
    ring->first = ring_at(ring, 1, capacity);
    ring->count--;
    return index;
}

// Returns the index for a new item. In a full ring it replaces the oldest one.
static inline size_t ring_push(struct ring *ring, size_t capacity)
{
    if (ring->count == capacity)
        ring_pop(ring, capacity);
    ring->count++;
    return ring_from_newest(ring, 0, capacity);
}

// Doubles the capacity of a full ring (at least 16 items) and returns its new array. `size` is
// that of an item.
void *ring_grow(struct ring *ring, void *array, size_t *capacity, size_t size);

#endif
