// A simple chain for networks of thousands, where only the spreading of messages is measured:
// shares of 636 bytes that become valid two milliseconds after arrival, and no links. All nodes
// share one list of shares; each stores two bits per share. Implements struct network_chain.
#ifndef SHOAL_TESTS_SIM_TOY_CHAIN_H
#define SHOAL_TESTS_SIM_TOY_CHAIN_H

#include <stddef.h>
#include <stdint.h>
#include "dht/gossip/chain.h"
#include "dht/gossip/gossip.h"
#include "tests/sim/sim.h"

#define TOY_SHARE_SIZE 636 // with the merkle branch of a full block
#define TOY_SHARES_MAX 1024
#define TOY_CHECK_US   2000

struct toy_share {
    struct hash256 id;
    uint8_t bytes[TOY_SHARE_SIZE];
    int64_t made_us;
};

struct toy_pool {
    struct hash256 pool_id;
    struct toy_share shares[TOY_SHARES_MAX];
    size_t count;
    uint16_t by_id[4 * TOY_SHARES_MAX]; // hash table of indexes + 1
};

void toy_pool_init(struct toy_pool *pool, const struct hash256 *pool_id);
// Creates a valid share and returns its index. All other shares are invalid.
size_t toy_pool_make(struct toy_pool *pool, struct random *random, int64_t now_us);

struct toy_chain {
    struct toy_pool *pool;
    struct host *host;
    bool is_hole; // accepts shares, but does not relay them
    uint8_t here[TOY_SHARES_MAX / 8];
    uint8_t coming[TOY_SHARES_MAX / 8]; // being validated
    size_t checked;
    struct network_chain table;
    // Called when a share became valid at this node.
    void (*became_valid)(void *context, size_t share, bool is_own);
    void *context;
};

void toy_chain_init(struct toy_chain *chain, struct toy_pool *pool, struct host *host);
bool toy_chain_has(const struct toy_chain *chain, size_t share);
// Adds a share found at this node: valid at once, and relayed.
void toy_chain_add_own(struct toy_chain *chain, size_t share);
// For network_share_became_valid; borrowed from the pool.
struct new_share toy_gossip_share(const struct toy_pool *pool, size_t share, bool is_own);

#endif
