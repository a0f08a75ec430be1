// The lender's side of loans: sends the newest template of each coin to the peers that have asked
// for it, and answers the blocks that they hand over. dht/network/loans.c calls it. It does no I/O.
#ifndef SHOAL_DHT_LOANS_PEER_LENDER_H
#define SHOAL_DHT_LOANS_PEER_LENDER_H

#include "dht/gossip/peer_message.h"
#include "dht/loans/loan.h"
#include "dht/transport/transport.h"
#include "node/base/pacing/token_bucket.h"

struct peer_lender;

struct peer_lender_config {
    struct loan_lender_events node;
    void *context;
    bool (*send)(void *context, uint32_t peer, enum transport_lane lane,
                 enum peer_message_type type, struct shared_bytes *bytes);
};

// Rate limits of one connection. The caller stores them, zeroed at first.
struct peer_lender_budget {
    struct token_bucket requests;
    struct token_bucket blocks;
};

struct peer_lender *peer_lender_new(const struct peer_lender_config *config);
void peer_lender_free(struct peer_lender *lender);

// Sets the template to lend (see network_lend). peer_lender_flush sends it.
void peer_lender_set(struct peer_lender *lender, enum coin coin, const struct bytes_view *bytes);
bool peer_lender_has_news(const struct peer_lender *lender);
void peer_lender_flush(struct peer_lender *lender, struct now now);
// Sends the delayed receipts that the node can now provide.
void peer_lender_send_receipts(struct peer_lender *lender, struct now now);
// Accepts GET_AUX_IDS, and BORROW and HAND_OVER of a known coin.
void peer_lender_receive(struct peer_lender *lender, uint32_t peer,
                         struct peer_lender_budget *budget, const struct peer_message *message,
                         struct now now);
void peer_lender_peer_closed(struct peer_lender *lender, uint32_t peer);
size_t peer_lender_borrowers(const struct peer_lender *lender, enum coin coin, struct now now);
bool peer_lender_has_refused(const struct peer_lender *lender, enum coin coin, struct now now);

#endif
