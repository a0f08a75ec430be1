#include "stratum/duplicates.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"

#define LIST_STEP      2 // entries by which a list grows
#define LIST_MAX       16
#define CAPACITY_FIRST 32
#define CAPACITY_MAX   8192 // DUPLICATES_MAX is three quarters of it

// The members of a key, without padding.
struct duplicates_entry {
    uint32_t extranonce2_low, extranonce2_high, time, nonce, version;
};

struct duplicates_slot {
    struct duplicates_entry entry;
    bool is_used;
};

static struct duplicates_entry entry_of(const struct duplicates_key *key)
{
    return (struct duplicates_entry){(uint32_t)key->extranonce2, (uint32_t)(key->extranonce2 >> 32),
                                     key->time, key->nonce, key->version};
}

static struct duplicates_key key_in(const struct duplicates_entry *entry)
{
    return (struct duplicates_key){(uint64_t)entry->extranonce2_high << 32 | entry->extranonce2_low,
                                   entry->time, entry->nonce, entry->version};
}

static uint64_t mix(uint64_t value)
{
    value ^= value >> 32;
    value *= 0x9fb21c651e98df25u;
    value ^= value >> 29;
    value *= 0xd6e8feb86659fd93u;
    return value ^ value >> 32;
}

static uint32_t first_slot(const struct duplicates *set, const struct duplicates_key *key,
                           uint64_t seed)
{
    uint64_t state = mix(key->extranonce2 ^ seed);
    state = mix(state ^ ((uint64_t)key->time << 32 | key->nonce));
    state = mix(state ^ key->version ^ seed);
    return (uint32_t)state & (set->capacity - 1);
}

static bool key_equal(const struct duplicates_entry *entry, const struct duplicates_key *key)
{
    const struct duplicates_entry other = entry_of(key);
    return memcmp(entry, &other, sizeof(other)) == 0;
}

// The slot with this key, or the free slot for it. There is always a free one.
static struct duplicates_slot *slot_of(const struct duplicates *set,
                                       const struct duplicates_key *key, uint64_t seed)
{
    uint32_t i = first_slot(set, key, seed);
    while (set->slots[i].is_used && !key_equal(&set->slots[i].entry, key))
        i = (i + 1) & (set->capacity - 1);
    return &set->slots[i];
}

static bool grow(struct duplicates *set, uint64_t seed)
{
    uint32_t capacity = set->capacity == 0 ? CAPACITY_FIRST : set->capacity * 2;
    struct duplicates larger = {.capacity = capacity, .count = set->count};
    if (capacity > CAPACITY_MAX)
        return false;
    larger.slots = memory_new(capacity, sizeof(*larger.slots));
    struct duplicates_key key;
    for (uint32_t cursor = 0; duplicates_next(set, &cursor, &key);)
        *slot_of(&larger, &key, seed) = (struct duplicates_slot){entry_of(&key), true};
    free(set->slots);
    *set = larger;
    return true;
}

enum duplicates_result duplicates_insert(struct duplicates *set, const struct duplicates_key *key,
                                         uint64_t seed)
{
    if (duplicates_has(set, key, seed))
        return DUPLICATES_SEEN;
    if (set->capacity == 0 && set->count < LIST_MAX) {
        if (set->count % LIST_STEP == 0)
            set->list = memory_resize(set->list, set->count + LIST_STEP, sizeof(*set->list));
        set->list[set->count++] = entry_of(key);
        return DUPLICATES_NEW;
    }
    if (set->count >= set->capacity / 4 * 3 && !grow(set, seed))
        return DUPLICATES_FULL;
    *slot_of(set, key, seed) = (struct duplicates_slot){entry_of(key), true};
    set->count++;
    return DUPLICATES_NEW;
}

bool duplicates_has(const struct duplicates *set, const struct duplicates_key *key, uint64_t seed)
{
    if (set->capacity > 0)
        return slot_of(set, key, seed)->is_used;
    for (uint32_t i = 0; i < set->count; i++) {
        if (key_equal(&set->list[i], key))
            return true;
    }
    return false;
}

void duplicates_prefetch(const struct duplicates *set, const struct duplicates_key *key,
                         uint64_t seed)
{
    if (set->capacity > 0)
        memory_prefetch(&set->slots[first_slot(set, key, seed)], sizeof(*set->slots));
    else if (set->count > 0)
        memory_prefetch(set->list, set->count * sizeof(*set->list));
}

bool duplicates_next(const struct duplicates *set, uint32_t *cursor, struct duplicates_key *key)
{
    if (set->capacity == 0 && *cursor < set->count) {
        *key = key_in(&set->list[(*cursor)++]);
        return true;
    }
    while (*cursor < set->capacity) {
        const struct duplicates_slot *slot = &set->slots[(*cursor)++];
        if (slot->is_used) {
            *key = key_in(&slot->entry);
            return true;
        }
    }
    return false;
}

void duplicates_clear(struct duplicates *set)
{
    free(set->slots);
    *set = (struct duplicates){.slots = NULL};
}
