// Records that this node stores for others (docs/protocol/p2p.md, Finding nodes): node records
// under the node's id or under topic keys, for 2 hours at most.
//
// The size is fixed. Each network of requesters may fill only a part of it. When the store is full,
// the record farthest from our id is replaced. The caller has verified the record and checked that
// it belongs under its key.
#ifndef SHOAL_DHT_KADEMLIA_RECORD_STORE_H
#define SHOAL_DHT_KADEMLIA_RECORD_STORE_H

#include <stddef.h>
#include <stdint.h>
#include "dht/kademlia/message.h"
#include "dht/transport/record.h"
#include "node/base/env.h"
#include "node/base/time.h"

#define RECORD_STORE_MAX         1024
#define RECORD_STORE_NEAR_MAX    8  // from requesters in one /24 or /48
#define RECORD_STORE_KEY_MAX     64 // under one key
#define RECORD_STORE_LIFETIME_MS (1000 * (int64_t)RECORD_LIFETIME_SECONDS)

struct record_store;

struct record_store_config {
    struct node_id own;
    size_t count_max; // 1..RECORD_STORE_MAX
    bool is_crowded;  // no limit per network, see routing_table.h
};

struct record_put {
    struct hash256 key;
    struct sign_key maker;
    uint64_t seq;
    uint32_t expiry; // seconds since 1970
    struct bytes_view record;
    struct ip requester; // the requester, whose network is charged
};

struct record_store *record_store_new(const struct record_store_config *config);
void record_store_free(struct record_store *store);

// Returns DHT_OK (stored or renewed), DHT_OLD or DHT_FULL. Records have at most RECORD_SIZE_MAX
// bytes.
enum dht_status record_store_put(struct record_store *store, const struct record_put *put,
                                 struct now now);
// Returns up to `count_max` records under a key; a random selection if there are more. Expired
// records are included until record_store_expire has removed them. The pointers are valid until the
// store changes.
size_t record_store_get(struct record_store *store, const struct hash256 *key,
                        const struct env *env, struct bytes_view *out, size_t count_max);
// Removes expired records. Call a few times an hour.
void record_store_expire(struct record_store *store, struct now now);
size_t record_store_count(const struct record_store *store);

#endif
