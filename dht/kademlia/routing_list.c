#include "dht/kademlia/routing_list.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#define LINE_SIZE 64

static_assert(sizeof(struct routing_node) % LINE_SIZE == 0, "nodes share no line of a cache");

void routing_list_clear(struct routing_list *list)
{
    free(list->nodes);
    *list = (struct routing_list){};
}

// All arrays share one allocation, nodes first. The capacity is a multiple of 4, so that the size
// is a multiple of LINE_SIZE.
static void grow(struct routing_list *list)
{
    uint32_t capacity = list->capacity == 0 ? 4 : 2 * list->capacity;
    size_t size = sizeof list->nodes[0] + sizeof list->starts[0] + sizeof list->next_checks[0];
    struct routing_list grown = *list;
    assert(capacity <= ROUTING_LIST_MAX);
    grown.nodes = aligned_alloc(LINE_SIZE, capacity * size);
    assert(grown.nodes != nullptr); // memory ran out
    grown.starts = (struct id_start *)(grown.nodes + capacity);
    grown.next_checks = (struct mono_time *)(grown.starts + capacity);
    grown.capacity = capacity;
    if (list->count > 0) {
        memcpy(grown.nodes, list->nodes, list->count * sizeof list->nodes[0]);
        memcpy(grown.starts, list->starts, list->count * sizeof list->starts[0]);
        memcpy(grown.next_checks, list->next_checks, list->count * sizeof list->next_checks[0]);
    }
    free(list->nodes);
    *list = grown;
}

void routing_list_renew(struct routing_list *list, size_t i)
{
    list->next_checks[i] = MONO_NEVER;
    list->suspects &= ~((uint64_t)1 << i);
}

void routing_list_suspect(struct routing_list *list, size_t i, struct mono_time next_check)
{
    list->next_checks[i] = next_check;
    list->suspects |= (uint64_t)1 << i;
}

void routing_list_add(struct routing_list *list, const struct routing_node *node)
{
    if (list->count == list->capacity)
        grow(list);
    list->nodes[list->count] = *node;
    list->starts[list->count] = id_start_of(&node->contact.id.hash);
    routing_list_renew(list, list->count++);
}

// Keeps the order: saved tables begin with the oldest nodes.
void routing_list_remove(struct routing_list *list, size_t i)
{
    size_t after = --list->count - i;
    uint64_t before = ((uint64_t)1 << i) - 1;
    memmove(&list->nodes[i], &list->nodes[i + 1], after * sizeof list->nodes[0]);
    memmove(&list->starts[i], &list->starts[i + 1], after * sizeof list->starts[0]);
    memmove(&list->next_checks[i], &list->next_checks[i + 1], after * sizeof list->next_checks[0]);
    list->suspects = (list->suspects & before) | (list->suspects >> 1 & ~before);
}

size_t routing_list_find(const struct routing_list *list, const struct node_id *id)
{
    struct id_start start = id_start_of(&id->hash);
    size_t i = 0;
    while (i < list->count && (list->starts[i].value != start.value ||
                               !hash_equal(&list->nodes[i].contact.id.hash, &id->hash)))
        i++;
    return i;
}
