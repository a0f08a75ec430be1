#include "tests/sim/events.h"

#include <assert.h>
#include <stdlib.h>

#define CHILDREN  4
#define SLOT_BITS 6 // of 64 microseconds

static void reserve(struct event_list *list)
{
    if (list->count < list->capacity)
        return;
    list->capacity = list->capacity == 0 ? 8 : 2 * list->capacity;
    list->events = realloc(list->events, list->capacity * sizeof list->events[0]);
    if (list->events == nullptr)
        abort();
}

static bool is_before(const struct event *a, const struct event *b)
{
    return a->at_us < b->at_us || (a->at_us == b->at_us && a->number < b->number);
}

static void heap_push(struct event_list *heap, const struct event *event)
{
    reserve(heap);
    size_t at = heap->count++;
    while (at > 0 && is_before(event, &heap->events[(at - 1) / CHILDREN])) {
        heap->events[at] = heap->events[(at - 1) / CHILDREN];
        at = (at - 1) / CHILDREN;
    }
    heap->events[at] = *event;
}

static struct event heap_pop(struct event_list *heap)
{
    assert(heap->count > 0);
    struct event first = heap->events[0];
    struct event last = heap->events[--heap->count];
    size_t at = 0;
    for (;;) {
        size_t child = CHILDREN * at + 1;
        size_t end = child + CHILDREN < heap->count ? child + CHILDREN : heap->count;
        size_t least = child;
        for (; child < end; child++) {
            if (is_before(&heap->events[child], &heap->events[least]))
                least = child;
        }
        if (least >= end || !is_before(&heap->events[least], &last))
            break;
        heap->events[at] = heap->events[least];
        at = least;
    }
    if (heap->count > 0)
        heap->events[at] = last;
    return first;
}

static int64_t slot_of(const struct event *event)
{
    return event->at_us >> SLOT_BITS;
}

static void slot_push(struct events *events, const struct event *event)
{
    size_t index = (size_t)slot_of(event) % EVENTS_SLOTS;
    struct event_list *list = &events->slots[index];
    reserve(list);
    list->events[list->count++] = *event;
    events->filled[index / 64] |= (uint64_t)1 << (index % 64);
}

// The next slot with an event; INT64_MAX if there is none.
static int64_t next_filled(const struct events *events)
{
    const size_t words = EVENTS_SLOTS / 64;
    size_t begin = (size_t)(events->slot + 1) % EVENTS_SLOTS;
    uint64_t ahead = events->filled[begin / 64] >> (begin % 64);
    if (ahead != 0)
        return events->slot + 1 + __builtin_ctzll(ahead);
    // Includes the first word again: its lower bits are the farthest slots.
    for (size_t i = 1; i <= words; i++) {
        uint64_t word = events->filled[(begin / 64 + i) % words];
        if (word != 0)
            return events->slot + 1 + (int64_t)(64 * i - begin % 64) + __builtin_ctzll(word);
    }
    return INT64_MAX;
}

// Fills the heap of present events from the next slot if it is empty.
static void advance(struct events *events)
{
    if (events->present.count > 0)
        return;
    struct event_list *later = &events->later;
    int64_t next = next_filled(events);
    if (later->count > 0 && slot_of(&later->events[0]) < next)
        next = slot_of(&later->events[0]);
    if (next == INT64_MAX)
        return;
    events->slot = next;
    size_t index = (size_t)next % EVENTS_SLOTS;
    struct event_list *list = &events->slots[index];
    for (size_t i = 0; i < list->count; i++)
        heap_push(&events->present, &list->events[i]);
    list->count = 0;
    events->filled[index / 64] &= ~((uint64_t)1 << (index % 64));
    while (later->count > 0 && slot_of(&later->events[0]) <= next) {
        struct event event = heap_pop(later);
        heap_push(&events->present, &event);
    }
}

void events_push(struct events *events, struct event event)
{
    event.number = events->pushed++;
    int64_t slot = slot_of(&event);
    if (slot <= events->slot)
        heap_push(&events->present, &event);
    else if (slot < events->slot + EVENTS_SLOTS)
        slot_push(events, &event);
    else
        heap_push(&events->later, &event);
}

const struct event *events_first(struct events *events)
{
    advance(events);
    return events->present.count == 0 ? nullptr : &events->present.events[0];
}

struct event events_pop(struct events *events)
{
    advance(events);
    return heap_pop(&events->present);
}

void events_clear(struct events *events)
{
    free(events->present.events);
    free(events->later.events);
    for (size_t i = 0; i < EVENTS_SLOTS; i++)
        free(events->slots[i].events);
    *events = (struct events){};
}

size_t events_memory(const struct events *events)
{
    size_t capacity = events->present.capacity + events->later.capacity;
    for (size_t i = 0; i < EVENTS_SLOTS; i++)
        capacity += events->slots[i].capacity;
    return capacity * sizeof(struct event);
}
