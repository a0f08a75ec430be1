// Nodes of one bucket, or its replacements, in the order of arrival. For routing_table.c only.
//
// The fields that searches need are in arrays of their own, beside the nodes. A search of 64 nodes
// then reads 8 cache lines. This matters because the table is rarely in the cache when a datagram
// arrives.
#ifndef SHOAL_DHT_KADEMLIA_ROUTING_LIST_H
#define SHOAL_DHT_KADEMLIA_ROUTING_LIST_H

#include <stddef.h>
#include <stdint.h>
#include "dht/kademlia/routing_table.h"

#define ROUTING_LIST_MAX 64

// A zeroed list is empty.
struct routing_list {
    struct routing_node *nodes; // two cache lines each
    // Arrays with the same indexes as `nodes`:
    struct id_start *starts;       // first bits of their ids
    struct mono_time *next_checks; // MONO_NEVER: not suspect
    uint64_t suspects;             // bit set
    uint32_t count;
    uint32_t capacity;
};

void routing_list_clear(struct routing_list *list);
// Adds a node that is not suspect. There are at most ROUTING_LIST_MAX.
void routing_list_add(struct routing_list *list, const struct routing_node *node);
void routing_list_remove(struct routing_list *list, size_t i);
// Index of the node, or list->count.
size_t routing_list_find(const struct routing_list *list, const struct node_id *id);
// The node answered and is no longer suspect.
void routing_list_renew(struct routing_list *list, size_t i);
// The node did not answer; next check at this time.
void routing_list_suspect(struct routing_list *list, size_t i, struct mono_time next_check);

static inline bool routing_list_is_suspect(const struct routing_list *list, size_t i)
{
    return (list->suspects >> i & 1) != 0;
}

#endif
