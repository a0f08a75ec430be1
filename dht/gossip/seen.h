// Ids of recently seen shares, and which peers have each: a ring that grows up to a limit and then
// replaces the oldest entries. It stores a keyed 64-bit hash instead of the id; without the key, an
// attacker cannot make two ids collide. For gossip only.
#ifndef SHOAL_DHT_GOSSIP_SEEN_H
#define SHOAL_DHT_GOSSIP_SEEN_H

#include <stddef.h>
#include <stdint.h>
#include "dht/gossip/peer_set.h"
#include "node/base/env.h"
#include "node/base/encoding/hash.h"

struct seen_entry {
    uint64_t fingerprint;
    struct peer_set has;     // peers that sent or announced it, or got it from us
    struct peer_set offered; // peers that got our announcement and may request it once
    uint32_t sequence;       // number among the shares received from peers; 0: not one of them
    bool is_announced;
    uint8_t copies; // for an ignored id: the number of peers that sent a copy
    uint8_t steps;  // number of further hops that push it to all peers
};

struct gossip_seen;

// The peer sent or announced it, so do not send it there.
static inline void seen_entry_has(struct seen_entry *entry, unsigned slot)
{
    peer_set_add(&entry->has, slot);
    peer_set_remove(&entry->offered, slot);
}

// Keeps at least 16 entries, whatever entries_max is.
struct gossip_seen *gossip_seen_new(const struct env *env, size_t entries_max);
// Like gossip_seen_new, but uses the hash key of `other`.
struct gossip_seen *gossip_seen_new_like(const struct gossip_seen *other, size_t entries_max);
void gossip_seen_free(struct gossip_seen *seen);
// nullptr if not found. Valid until the next gossip_seen_add.
struct seen_entry *gossip_seen_find(const struct gossip_seen *seen, const struct hash256 *id);
// The id must not be present. Replaces the oldest entry if the ring is full.
struct seen_entry *gossip_seen_add(struct gossip_seen *seen, const struct hash256 *id);
// Removes these peers from all entries.
void gossip_seen_remove_peers(struct gossip_seen *seen, const struct peer_set *peers);
size_t gossip_seen_memory(const struct gossip_seen *seen);

#endif
