// Hash map from 32-byte keys, or from numbers, to pointers. Open addressing; keys are hashed by
// SipHash with a random key, so that peers cannot cause collisions on purpose. Does not own the
// values.
#ifndef SHOAL_NODE_BASE_COLLECTIONS_MAP_H
#define SHOAL_NODE_BASE_COLLECTIONS_MAP_H

#include <stddef.h>
#include "node/base/env.h"
#include "node/base/encoding/hash.h"
#include "node/base/collections/ring.h"

struct map;

// Reads the random key from env and does not keep env.
struct map *map_new(const struct env *env);
// A map whose values begin with their keys, which it does not copy: a third of the memory. A value
// must be removed before it is freed.
struct map *map_new_of_keyed(const struct env *env);
// Like map_new_of_keyed, for values that begin with their number, a uint64_t.
struct map *map_new_of_numbered(const struct env *env);
void map_free(struct map *map);
// Also calls free() on each value. nullptr is allowed.
void map_free_with_values(struct map *map);
size_t map_count(const struct map *map);
// nullptr if the key is absent.
void *map_find(const struct map *map, const struct hash256 *key);
// `value` must not be nullptr. Returns the previous value or nullptr.
void *map_set(struct map *map, const struct hash256 *key, void *value);
// Returns the removed value or nullptr.
void *map_remove(struct map *map, const struct hash256 *key);

// Find, set and remove for a map whose keys are numbers.
void *map_find_number(const struct map *map, uint64_t key);
void *map_set_number(struct map *map, uint64_t key, void *value);
void *map_remove_number(struct map *map, uint64_t key);
// A number for these bytes. It depends on the map's random key, so two inputs get the same one only
// with a chance of 2^-64.
uint64_t map_number_of(const struct map *map, const void *bytes, size_t size);

// Iterates over all values in arbitrary order; start with cursor 0. nullptr at the end. During the
// iteration the map must not change, except that the entry just returned may be removed or
// replaced.
void *map_next(const struct map *map, size_t *cursor);
// For the entry that map_next has just returned.
struct hash256 map_current_key(const struct map *map, size_t cursor);
void *map_remove_current(struct map *map, size_t cursor);

// A bounded set of hashes: a new one replaces the oldest. It remembers verdicts on objects of
// peers, who can invent any number of them.
struct hash_set {
    struct map *map;
    struct hash256 *hashes; // grows, because most sets stay almost empty
    size_t room;            // allocated entries of `hashes`
    struct ring ring;
    size_t capacity;
};

void hash_set_init(struct hash_set *set, const struct env *env, size_t capacity);
void hash_set_clear(struct hash_set *set);
bool hash_set_has(const struct hash_set *set, const struct hash256 *hash);
void hash_set_add(struct hash_set *set, const struct hash256 *hash);
// Removes all hashes. Unlike after hash_set_clear, the set stays usable.
void hash_set_empty(struct hash_set *set);

#endif
