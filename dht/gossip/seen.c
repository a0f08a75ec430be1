#include "dht/gossip/seen.h"

#include <assert.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/collections/ring.h"

#define ENTRIES_FIRST 16u
#define ENTRIES_MAX   (1u << 24)

// Entries are stored in order of arrival; the ring wraps around only at its full size. A hash
// table of positions finds them: open addressing by fingerprint, at most half full.
struct gossip_seen {
    unsigned char hash_key[crypto_shorthash_KEYBYTES];
    struct seen_entry *entries;
    uint32_t *slots; // position of an entry plus one; 0: free
    uint32_t slots_count;
    uint32_t capacity;
    struct ring ring;
    uint32_t entries_max;
};

static uint32_t slots_for(uint32_t capacity)
{
    uint32_t count = 2 * ENTRIES_FIRST;
    while (count < 2 * capacity)
        count *= 2;
    return count;
}

static struct gossip_seen *new_without_key(size_t entries_max)
{
    struct gossip_seen *seen = memory_new(1, sizeof *seen);
    seen->entries_max = entries_max < ENTRIES_FIRST ? ENTRIES_FIRST
                        : entries_max > ENTRIES_MAX ? ENTRIES_MAX
                                                    : (uint32_t)entries_max;
    seen->capacity = ENTRIES_FIRST;
    seen->slots_count = slots_for(ENTRIES_FIRST);
    seen->entries = memory_new(seen->capacity, sizeof *seen->entries);
    seen->slots = memory_new(seen->slots_count, sizeof *seen->slots);
    return seen;
}

struct gossip_seen *gossip_seen_new(const struct env *env, size_t entries_max)
{
    struct gossip_seen *seen = new_without_key(entries_max);
    env_random_bytes(env, seen->hash_key, sizeof seen->hash_key);
    return seen;
}

struct gossip_seen *gossip_seen_new_like(const struct gossip_seen *other, size_t entries_max)
{
    struct gossip_seen *seen = new_without_key(entries_max);
    memcpy(seen->hash_key, other->hash_key, sizeof seen->hash_key);
    return seen;
}

void gossip_seen_free(struct gossip_seen *seen)
{
    if (seen == nullptr)
        return;
    free(seen->entries);
    free(seen->slots);
    sodium_memzero(seen->hash_key, sizeof seen->hash_key);
    free(seen);
}

static uint64_t fingerprint_of(const struct gossip_seen *seen, const struct hash256 *id)
{
    unsigned char out[crypto_shorthash_BYTES];
    uint64_t fingerprint;
    crypto_shorthash(out, id->bytes, sizeof id->bytes, seen->hash_key);
    memcpy(&fingerprint, out, sizeof fingerprint);
    return fingerprint;
}

// The slot of the entry, or the free slot for it.
static uint32_t find_slot(const struct gossip_seen *seen, uint64_t fingerprint)
{
    uint32_t mask = seen->slots_count - 1;
    uint32_t i = (uint32_t)fingerprint & mask;
    while (seen->slots[i] != 0 && seen->entries[seen->slots[i] - 1].fingerprint != fingerprint)
        i = (i + 1) & mask;
    return i;
}

struct seen_entry *gossip_seen_find(const struct gossip_seen *seen, const struct hash256 *id)
{
    uint32_t position = seen->slots[find_slot(seen, fingerprint_of(seen, id))];
    return position == 0 ? nullptr : &seen->entries[position - 1];
}

// Frees a slot and moves later ones back, so that every entry can still be found.
static void close_gap(struct gossip_seen *seen, uint32_t gap)
{
    uint32_t mask = seen->slots_count - 1;
    for (uint32_t i = (gap + 1) & mask; seen->slots[i] != 0; i = (i + 1) & mask) {
        uint32_t home = (uint32_t)seen->entries[seen->slots[i] - 1].fingerprint & mask;
        if (((i - home) & mask) < ((i - gap) & mask))
            continue;
        seen->slots[gap] = seen->slots[i];
        gap = i;
    }
    seen->slots[gap] = 0;
}

static void grow(struct gossip_seen *seen)
{
    uint32_t capacity = seen->capacity * 2;
    seen->capacity = capacity < seen->entries_max ? capacity : seen->entries_max;
    seen->entries = memory_resize(seen->entries, seen->capacity, sizeof *seen->entries);
    free(seen->slots);
    seen->slots_count = slots_for(seen->capacity);
    seen->slots = memory_new(seen->slots_count, sizeof *seen->slots);
    for (uint32_t i = 0; i < seen->ring.count; i++)
        seen->slots[find_slot(seen, seen->entries[i].fingerprint)] = i + 1;
}

struct seen_entry *gossip_seen_add(struct gossip_seen *seen, const struct hash256 *id)
{
    uint64_t fingerprint = fingerprint_of(seen, id);
    if (seen->ring.count == seen->entries_max) {
        const struct seen_entry *oldest = &seen->entries[ring_pop(&seen->ring, seen->capacity)];
        close_gap(seen, find_slot(seen, oldest->fingerprint));
    } else if (seen->ring.count == seen->capacity) {
        grow(seen);
    }
    uint32_t position = (uint32_t)ring_push(&seen->ring, seen->capacity);
    seen->entries[position] = (struct seen_entry){.fingerprint = fingerprint};
    uint32_t slot = find_slot(seen, fingerprint);
    assert(seen->slots[slot] == 0);
    seen->slots[slot] = position + 1;
    return &seen->entries[position];
}

void gossip_seen_remove_peers(struct gossip_seen *seen, const struct peer_set *peers)
{
    for (uint32_t i = 0; i < seen->ring.count; i++) {
        peer_set_remove_all(&seen->entries[i].has, peers);
        peer_set_remove_all(&seen->entries[i].offered, peers);
    }
}

size_t gossip_seen_memory(const struct gossip_seen *seen)
{
    return sizeof *seen + seen->capacity * sizeof *seen->entries +
           seen->slots_count * sizeof *seen->slots;
}
