// The common hash prefix of all keys that only members of a pool can derive (docs/protocol/wire.md,
// Datagrams).
#ifndef SHOAL_DHT_TRANSPORT_POOL_HASH_H
#define SHOAL_DHT_TRANSPORT_POOL_HASH_H

#include "dht/transport/identity.h"

struct crypto_generichash_blake2b_state;

// Begins a BLAKE2b-256 hash: label || u8 private || pool_id || secret hash.
void pool_hash_begin(struct crypto_generichash_blake2b_state *state, const char *label,
                     const struct membership *membership);

#endif
