// Shares and blocks that wait to be relayed (docs/protocol/p2p.md, Shares and blocks). A node can
// get valid shares from many peers at once, but each peer accepts only so many from it. The queue
// lets them out at a rate that leaves room for answers and requests; throttle.h enforces the limit
// itself.
//
// Items leave in the order in which they came, so parents leave before their children. Only when
// the rate holds back the oldest item do blocks, own shares and links overtake it. Used by
// network/network.c only.
#ifndef SHOAL_DHT_GOSSIP_RELAY_QUEUE_H
#define SHOAL_DHT_GOSSIP_RELAY_QUEUE_H

#include <stddef.h>
#include <stdint.h>
#include "dht/gossip/chain.h"
#include "node/base/time.h"
#include "node/base/pacing/token_bucket.h"

#define RELAY_RATE        90         // tokens per second (peer_message_tokens)
#define RELAY_SHARE_BYTES (1u << 20) // memory for each rank of shares
#define RELAY_BLOCK_BYTES (32u << 20)

enum relay_rank { RELAY_GRAIN, RELAY_LINK, RELAY_OWN, RELAY_BLOCK, RELAY_RANKS_COUNT };

// One queued share or block. `data` holds the bytes of the share, the body and the block.
struct relay_item {
    struct relay_item *next;
    uint64_t number; // order of arrival, across all ranks
    struct new_share share;
    struct chain_block block; // has no data if only the share is relayed
    size_t size;              // of the whole allocation
    uint8_t data[];
};

// A zeroed queue is empty.
struct relay_queue {
    size_t bytes;
    uint64_t items_count; // number of items ever added
    struct token_bucket tokens;
    struct relay_list {
        struct relay_item *first;
        struct relay_item *last;
        size_t bytes;
    } lists[RELAY_RANKS_COUNT];
};

void relay_queue_clear(struct relay_queue *queue);
// Adds a copy; `block` may be nullptr. If the memory of its rank is used up, the oldest items of
// that rank are dropped: peers request the shares that they lack.
void relay_queue_add(struct relay_queue *queue, const struct new_share *share,
                     const struct chain_block *block);
// Removes the next item that may leave now, or returns nullptr. The caller frees it.
struct relay_item *relay_queue_take(struct relay_queue *queue, struct now now);
// When the next item may leave; MONO_NEVER if there is none.
struct mono_time relay_queue_deadline(const struct relay_queue *queue, struct now now);

#endif
