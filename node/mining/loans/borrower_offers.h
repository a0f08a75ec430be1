// Offers the empty blocks that were found here without a daemon to all peers, and reports their
// fate. The ledger keeps their bytes, so the offers continue after a restart.
//
// The node never adds the header of such a block itself. It arrives when a peer builds on it.
//
//   OPEN, MISSING -> FOLLOWED   the best headers have the block
//   OPEN -> MISSING             they lack it after a minute
//   FOLLOWED -> MISSING         they have left it
//   any -> (end)                they are OFFERS_DEPTH levels above it
//
// A followed block is still offered, because a faulty peer can follow it and withhold it.
#ifndef SHOAL_NODE_MINING_LOANS_BORROWER_OFFERS_H
#define SHOAL_NODE_MINING_LOANS_BORROWER_OFFERS_H

#include "node/mining/daemons/blocks.h"

#define OFFERS_DEPTH 6
#define OFFERS_MAX   16 // a further block ends the offer of the oldest

enum offer_state { OFFER_OPEN, OFFER_FOLLOWED, OFFER_MISSING };

struct empty_offer {
    struct hash256 id;
    int64_t height;
    struct buffer bytes; // kept until they are passed to the network engine
    bool is_offered;
    enum offer_state state;
    struct mono_time missing_at;
};

struct borrower_offers {
    struct node_blocks *blocks; // borrowed, as is `swarm`
    struct swarm *swarm;
    struct empty_offer items[OFFERS_MAX]; // oldest first
    size_t count;
    struct mono_time look_at;
};

// bytes: the whole block. Without any, they are read from the ledger, and ignored unless the block
// is empty.
void borrower_offers_add(struct borrower_offers *offers, const struct hash256 *id, int64_t height,
                         struct bytes_view bytes);
// Returns when to call it again.
struct mono_time borrower_offers_step(struct borrower_offers *offers, struct now now);
void borrower_offers_clear(struct borrower_offers *offers);

#endif
