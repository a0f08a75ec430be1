#include "node/base/collections/map.h"

#include <assert.h>
#include <sodium.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"

// Entries are stored densely in arrays; a table of slots refers to them by position. The table
// holds 32 bits of each hash, so a probe rarely reads a wrong entry, and growing does not hash
// again. Removal moves the last entry into the gap and closes the gap in the table, so there are no
// tombstones. An iteration from the end to the start can therefore remove the current entry.

#define SLOTS_FIRST 16u
#define SLOTS_MAX   (1u << 31)

struct slot {
    uint32_t hash;
    uint32_t position; // index into values plus one; 0: empty slot
};

struct map {
    unsigned char hash_key[crypto_shorthash_KEYBYTES];
    struct slot *slots;
    void **values;        // capacity: half the number of slots
    struct hash256 *keys; // parallel to `values`; nullptr if each value begins with its key
    uint32_t slots_count; // a power of two
    uint32_t count;
    bool is_numbered; // only the first 8 bytes of a key count
};

struct map *map_new_of_keyed(const struct env *env)
{
    struct map *map = memory_new(1, sizeof *map);
    env_random_bytes(env, map->hash_key, sizeof map->hash_key);
    map->slots_count = SLOTS_FIRST;
    map->slots = memory_new(SLOTS_FIRST, sizeof *map->slots);
    map->values = memory_new(SLOTS_FIRST / 2, sizeof *map->values);
    return map;
}

struct map *map_new_of_numbered(const struct env *env)
{
    struct map *map = map_new_of_keyed(env);
    map->is_numbered = true;
    return map;
}

struct map *map_new(const struct env *env)
{
    struct map *map = map_new_of_keyed(env);
    map->keys = memory_new(SLOTS_FIRST / 2, sizeof *map->keys);
    return map;
}

void map_free(struct map *map)
{
    if (map == nullptr)
        return;
    free(map->slots);
    free(map->values);
    free(map->keys);
    sodium_memzero(map->hash_key, sizeof map->hash_key);
    free(map);
}

void map_free_with_values(struct map *map)
{
    for (size_t i = map == nullptr ? 0 : map->count; i > 0; i--)
        free(map->values[i - 1]);
    map_free(map);
}

size_t map_count(const struct map *map)
{
    return map->count;
}

static const void *key_at(const struct map *map, size_t position)
{
    return map->keys != nullptr ? &map->keys[position - 1] : map->values[position - 1];
}

static size_t key_size(const struct map *map)
{
    return map->is_numbered ? sizeof(uint64_t) : sizeof(struct hash256);
}

static bool is_same(const struct map *map, const void *a, const void *b)
{
    return map->is_numbered ? memcmp(a, b, sizeof(uint64_t)) == 0 : hash_equal(a, b);
}

uint64_t map_number_of(const struct map *map, const void *bytes, size_t size)
{
    unsigned char out[crypto_shorthash_BYTES];
    crypto_shorthash(out, bytes, size, map->hash_key);
    uint64_t number;
    memcpy(&number, out, sizeof number);
    return number;
}

static uint32_t hash_of(const struct map *map, const void *key)
{
    return (uint32_t)map_number_of(map, key, key_size(map));
}

// Returns the slot of the key, or the empty slot where it belongs.
static uint32_t find_slot(const struct map *map, const void *key, uint32_t hash)
{
    uint32_t mask = map->slots_count - 1;
    uint32_t i = hash & mask;
    for (; map->slots[i].position != 0; i = (i + 1) & mask) {
        const struct slot *slot = &map->slots[i];
        if (slot->hash == hash && is_same(map, key_at(map, slot->position), key))
            return i;
    }
    return i;
}

void *map_find(const struct map *map, const struct hash256 *key)
{
    uint32_t position = map->slots[find_slot(map, key, hash_of(map, key))].position;
    return position == 0 ? nullptr : map->values[position - 1];
}

static void grow(struct map *map)
{
    assert(map->slots_count < SLOTS_MAX);
    uint32_t slots_count = map->slots_count * 2;
    uint32_t mask = slots_count - 1;
    struct slot *slots = memory_new(slots_count, sizeof *slots);
    for (uint32_t i = 0; i < map->slots_count; i++) {
        if (map->slots[i].position == 0)
            continue;
        uint32_t at = map->slots[i].hash & mask;
        while (slots[at].position != 0)
            at = (at + 1) & mask;
        slots[at] = map->slots[i];
    }
    free(map->slots);
    map->slots = slots;
    map->slots_count = slots_count;
    map->values = memory_resize(map->values, slots_count / 2, sizeof *map->values);
    if (map->keys != nullptr)
        map->keys = memory_resize(map->keys, slots_count / 2, sizeof *map->keys);
}

void *map_set(struct map *map, const struct hash256 *key, void *value)
{
    assert(value != nullptr);
    uint32_t hash = hash_of(map, key);
    uint32_t i = find_slot(map, key, hash);
    if (map->slots[i].position != 0) {
        void **stored = &map->values[map->slots[i].position - 1];
        void *before = *stored;
        *stored = value;
        return before;
    }
    if (map->count == map->slots_count / 2) {
        grow(map);
        i = find_slot(map, key, hash);
    }
    if (map->keys != nullptr)
        map->keys[map->count] = *key;
    map->values[map->count++] = value;
    map->slots[i] = (struct slot){.hash = hash, .position = map->count};
    return nullptr;
}

// Empties a slot and moves later entries back, so that each can be found from its home slot.
static void close_gap(struct map *map, uint32_t gap)
{
    uint32_t mask = map->slots_count - 1;
    for (uint32_t i = (gap + 1) & mask; map->slots[i].position != 0; i = (i + 1) & mask) {
        uint32_t from_home = (i - map->slots[i].hash) & mask;
        uint32_t from_gap = (i - gap) & mask;
        if (from_home < from_gap)
            continue; // its home slot is after the gap
        map->slots[gap] = map->slots[i];
        gap = i;
    }
    map->slots[gap] = (struct slot){};
}

void *map_remove(struct map *map, const struct hash256 *key)
{
    uint32_t i = find_slot(map, key, hash_of(map, key));
    uint32_t position = map->slots[i].position;
    if (position == 0)
        return nullptr;
    void *value = map->values[position - 1];
    if (position != map->count) {
        const void *last = key_at(map, map->count);
        map->slots[find_slot(map, last, hash_of(map, last))].position = position;
        map->values[position - 1] = map->values[map->count - 1];
        if (map->keys != nullptr)
            map->keys[position - 1] = map->keys[map->count - 1];
    }
    map->count--;
    close_gap(map, i);
    return value;
}

static struct hash256 key_of(uint64_t number)
{
    struct hash256 key = {};
    memcpy(key.bytes, &number, sizeof number);
    return key;
}

void *map_find_number(const struct map *map, uint64_t key)
{
    struct hash256 padded = key_of(key);
    return map_find(map, &padded);
}

void *map_set_number(struct map *map, uint64_t key, void *value)
{
    struct hash256 padded = key_of(key);
    return map_set(map, &padded, value);
}

void *map_remove_number(struct map *map, uint64_t key)
{
    struct hash256 padded = key_of(key);
    return map_remove(map, &padded);
}

// The cursor is the position (index plus one) of the entry returned last.
void *map_next(const struct map *map, size_t *cursor)
{
    size_t position = *cursor == 0 ? map->count : *cursor - 1;
    if (position == 0)
        return nullptr;
    *cursor = position;
    return map->values[position - 1];
}

struct hash256 map_current_key(const struct map *map, size_t cursor)
{
    struct hash256 key = key_of(0);
    memcpy(&key, key_at(map, cursor), key_size(map));
    return key;
}

void *map_remove_current(struct map *map, size_t cursor)
{
    const struct hash256 key = map_current_key(map, cursor);
    return map_remove(map, &key);
}

void hash_set_init(struct hash_set *set, const struct env *env, size_t capacity)
{
    *set = (struct hash_set){.map = map_new(env), .capacity = capacity};
}

void hash_set_clear(struct hash_set *set)
{
    map_free(set->map);
    free(set->hashes);
    *set = (struct hash_set){};
}

bool hash_set_has(const struct hash_set *set, const struct hash256 *hash)
{
    return map_find(set->map, hash) != nullptr;
}

void hash_set_add(struct hash_set *set, const struct hash256 *hash)
{
    if (hash_set_has(set, hash))
        return;
    if (set->ring.count == set->capacity)
        map_remove(set->map, &set->hashes[ring_pop(&set->ring, set->capacity)]);
    size_t at = ring_push(&set->ring, set->capacity);
    set->hashes = memory_grow(set->hashes, at, &set->room, sizeof(*set->hashes));
    set->hashes[at] = *hash;
    map_set(set->map, hash, set->map); // any value but nullptr
}

void hash_set_empty(struct hash_set *set)
{
    while (set->ring.count > 0)
        map_remove(set->map, &set->hashes[ring_pop(&set->ring, set->capacity)]);
}
