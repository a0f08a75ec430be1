#include "sharechain/store/sorted_map.h"

#include <assert.h>
#include <endian.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"

// A quarter of the nodes of each level reaches the next one. Twelve levels serve 4^12 entries, more
// than any store has.
#define HEIGHT_MAX 12u

struct sorted_node {
    void *item;
    const void *key; // part of the item
    size_t key_size;
    struct sorted_node *next[]; // one per level of this node
};

struct sorted_map {
    struct sorted_node *head; // before all keys, on every level
    unsigned height;          // levels in use
    uint64_t random;          // state of xorshift64
};

static struct sorted_node *new_node(unsigned height)
{
    return memory_new(1, sizeof(struct sorted_node) + height * sizeof(struct sorted_node *));
}

struct sorted_map *sorted_map_new(void)
{
    struct sorted_map *map = memory_new(1, sizeof *map);
    map->head = new_node(HEIGHT_MAX);
    map->height = 1;
    map->random = UINT64_C(0x9e3779b97f4a7c15);
    return map;
}

void sorted_map_free(struct sorted_map *map)
{
    if (map == nullptr)
        return;
    struct sorted_node *node = map->head;
    while (node != nullptr) {
        struct sorted_node *next = node->next[0];
        free(node);
        node = next;
    }
    free(map);
}

// Keys are short, so that a call of memcmp would cost more than the comparison.
int sorted_map_compare(const void *a, size_t a_size, const void *b, size_t b_size)
{
    const uint8_t *x = a, *y = b;
    size_t shared = a_size < b_size ? a_size : b_size, at = 0;
    for (; shared - at >= sizeof(uint64_t); at += sizeof(uint64_t)) {
        uint64_t x_word, y_word;
        memcpy(&x_word, x + at, sizeof x_word);
        memcpy(&y_word, y + at, sizeof y_word);
        if (x_word != y_word)
            return be64toh(x_word) < be64toh(y_word) ? -1 : 1;
    }
    for (; at < shared; at++) {
        if (x[at] != y[at])
            return x[at] < y[at] ? -1 : 1;
    }
    return (a_size > b_size) - (a_size < b_size);
}

// The last node before this key on the lowest level. before[] (may be nullptr) receives that of
// each level in use.
static struct sorted_node *descend(const struct sorted_map *map, const void *key, size_t key_size,
                                   struct sorted_node *before[HEIGHT_MAX])
{
    struct sorted_node *node = map->head;
    for (unsigned level = map->height; level-- > 0;) {
        const struct sorted_node *next;
        while ((next = node->next[level]) != nullptr &&
               sorted_map_compare(next->key, next->key_size, key, key_size) < 0)
            node = node->next[level];
        if (before != nullptr)
            before[level] = node;
    }
    return node;
}

static bool has_key(const struct sorted_node *node, const void *key, size_t key_size)
{
    return node != nullptr && sorted_map_compare(node->key, node->key_size, key, key_size) == 0;
}

void *sorted_map_find(const struct sorted_map *map, const void *key, size_t key_size)
{
    const struct sorted_node *node = descend(map, key, key_size, nullptr)->next[0];
    return has_key(node, key, key_size) ? node->item : nullptr;
}

static unsigned random_height(struct sorted_map *map)
{
    map->random ^= map->random << 13;
    map->random ^= map->random >> 7;
    map->random ^= map->random << 17;
    unsigned height = 1;
    for (uint64_t bits = map->random >> 16; (bits & 3) == 0 && height < HEIGHT_MAX; bits >>= 2)
        height++;
    return height;
}

void *sorted_map_set(struct sorted_map *map, const void *key, size_t key_size, void *item)
{
    assert(item != nullptr);
    struct sorted_node *before[HEIGHT_MAX];
    struct sorted_node *node = descend(map, key, key_size, before)->next[0];
    if (has_key(node, key, key_size)) {
        void *old = node->item;
        node->item = item;
        node->key = key; // the old key is freed with the old item
        return old;
    }
    unsigned height = random_height(map);
    for (; map->height < height; map->height++)
        before[map->height] = map->head;
    node = new_node(height);
    node->item = item;
    node->key = key;
    node->key_size = key_size;
    for (unsigned level = 0; level < height; level++) {
        node->next[level] = before[level]->next[level];
        before[level]->next[level] = node;
    }
    return nullptr;
}

void *sorted_map_remove(struct sorted_map *map, const void *key, size_t key_size)
{
    struct sorted_node *before[HEIGHT_MAX];
    struct sorted_node *node = descend(map, key, key_size, before)->next[0];
    if (!has_key(node, key, key_size))
        return nullptr;
    // A node is linked on every level up to its height.
    for (unsigned level = 0; level < map->height && before[level]->next[level] == node; level++)
        before[level]->next[level] = node->next[level];
    void *item = node->item;
    free(node);
    return item;
}

const struct sorted_node *sorted_map_seek(const struct sorted_map *map, const void *key,
                                          size_t key_size)
{
    return descend(map, key, key_size, nullptr)->next[0];
}

const struct sorted_node *sorted_node_next(const struct sorted_node *node)
{
    return node->next[0];
}

void *sorted_node_item(const struct sorted_node *node)
{
    return node->item;
}
