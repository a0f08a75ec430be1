// The set of shares already received for one job. It compares the hashed values, not their text, so
// a share repeated with other capitals or padding is a duplicate. Bounded, freed with its job, and
// without memory before the first share.
#ifndef SHOAL_STRATUM_DUPLICATES_H
#define SHOAL_STRATUM_DUPLICATES_H

#include <stdbool.h>
#include <stdint.h>

#define DUPLICATES_MAX 6144 // shares per job

// All values that a miner can vary within a job. extranonce1 belongs to the connection.
struct duplicates_key {
    uint64_t extranonce2;
    uint32_t time;
    uint32_t nonce;
    uint32_t version;
};

// Most jobs get a few shares, which a list holds in half the memory of a table.
struct duplicates {
    union {
        struct duplicates_entry *list;
        struct duplicates_slot *slots;
    };
    uint32_t capacity; // of the table; 0 for a list
    uint32_t count;
};

enum duplicates_result { DUPLICATES_NEW, DUPLICATES_SEEN, DUPLICATES_FULL };

// A zeroed struct is an empty set. `seed` is secret, so that clients cannot construct colliding
// keys.
enum duplicates_result duplicates_insert(struct duplicates *set, const struct duplicates_key *key,
                                         uint64_t seed);
bool duplicates_has(const struct duplicates *set, const struct duplicates_key *key, uint64_t seed);
// Loads the place of the key into the cache, while the caller does other work.
void duplicates_prefetch(const struct duplicates *set, const struct duplicates_key *key,
                         uint64_t seed);
// Iterates over all keys in no particular order. Start with cursor 0.
bool duplicates_next(const struct duplicates *set, uint32_t *cursor, struct duplicates_key *key);
void duplicates_clear(struct duplicates *set);

#endif
