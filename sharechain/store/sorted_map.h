// An ordered map from byte-string keys to items, implemented as a skip list. Both stores keep their
// puts in it. The order is that of LMDB: memcmp, a prefix before its extensions.
//
// Keys and items are borrowed. A key is part of its item and must not change while the item is in
// the map. Node heights come from a fixed seed, so simulator runs are reproducible.
#ifndef SHOAL_SHARECHAIN_STORE_SORTED_MAP_H
#define SHOAL_SHARECHAIN_STORE_SORTED_MAP_H

#include <stddef.h>
#include <stdint.h>

struct sorted_map;
struct sorted_node; // a position in the map, valid until its key is removed

struct sorted_map *sorted_map_new(void);
// Does not free the items. Accepts nullptr.
void sorted_map_free(struct sorted_map *map);

// Returns nullptr if the key is not in the map.
void *sorted_map_find(const struct sorted_map *map, const void *key, size_t key_size);
// key is part of item, which must not be nullptr. Returns the previous item with this key, or
// nullptr.
void *sorted_map_set(struct sorted_map *map, const void *key, size_t key_size, void *item);
// Returns the removed item, or nullptr.
void *sorted_map_remove(struct sorted_map *map, const void *key, size_t key_size);

// The first position with a key >= this one (size 0: the first of all). nullptr if there is none.
const struct sorted_node *sorted_map_seek(const struct sorted_map *map, const void *key,
                                          size_t key_size);
const struct sorted_node *sorted_node_next(const struct sorted_node *node);
void *sorted_node_item(const struct sorted_node *node);

// Compares two keys in the order of the map: negative, 0 or positive.
int sorted_map_compare(const void *a, size_t a_size, const void *b, size_t b_size);

#endif
