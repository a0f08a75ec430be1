// The borrower's side of loans: chooses a lender for each coin, changes and leaves it, fetches the
// headers that its templates build on, and delivers found blocks. dht/network/loans.c calls it.
// It does no I/O. The top of peer_borrower.c describes the states.
#ifndef SHOAL_DHT_LOANS_PEER_BORROWER_H
#define SHOAL_DHT_LOANS_PEER_BORROWER_H

#include "dht/gossip/peer_message.h"
#include "dht/loans/loan.h"
#include "dht/transport/transport.h"
#include "node/base/env.h"

#define PEER_BORROWER_PEERS_MAX 96
#define PEER_BORROWER_REQUEST   0 // request number of its GET_HEADERS; sync never uses it

struct peer_borrower;

// A connected peer that supports the loan messages.
struct loan_peer {
    uint32_t number;
    bool is_outbound;
    struct loan_lender lender;
    bool knows_aux_ids; // it has PEER_CAN_AUX_IDS
};

struct peer_borrower_config {
    const struct network_chain *chain; // borrowed, must outlive the engine
    struct loan_borrower_events node;
    void *context;
    bool (*send)(void *context, uint32_t peer, enum transport_lane lane,
                 enum peer_message_type type, struct shared_bytes *bytes);
    void (*fault)(void *context, uint32_t peer, enum peer_fault fault, struct now now);
    // Writes the peers that support loans, and returns their number.
    size_t (*list_peers)(void *context, struct loan_peer peers[PEER_BORROWER_PEERS_MAX]);
    // Protects the peer from being replaced by a better one before `until`.
    void (*hold)(void *context, uint32_t peer, struct mono_time until);
    // Requests a connection to a named lender, or to a lender for which a found block waits.
    void (*dial)(void *context, const struct node_id *id, struct now now);
    // No connected peer is a suitable lender. Repeated while this lasts. needs_seeds: there is no
    // lender, and a seed that has failed may be one.
    void (*peers_wanted)(void *context, bool needs_seeds, struct now now);
};

// env is borrowed.
struct peer_borrower *peer_borrower_new(const struct env *env,
                                        const struct peer_borrower_config *config);
void peer_borrower_free(struct peer_borrower *borrower);

// The functions up to peer_borrower_has_news only record what the next peer_borrower_step does, so
// handlers may call them. network.h documents the first eight, as network_trust and so on.
void peer_borrower_trust(struct peer_borrower *borrower, const struct loan_trust *trust);
void peer_borrower_offer(struct peer_borrower *borrower, const struct loan_offer *offer);
void peer_borrower_withdraw(struct peer_borrower *borrower, const struct hash256 *id);
void peer_borrower_want(struct peer_borrower *borrower, enum coin coin, bool is_wanted);
void peer_borrower_hand_over(struct peer_borrower *borrower, const struct loan_block *block);
void peer_borrower_ask_aux_ids(struct peer_borrower *borrower, const struct hash256 *ids,
                               size_t count);
void peer_borrower_leave(struct peer_borrower *borrower, enum coin coin, const struct node_id *id);
void peer_borrower_poll_headers(struct peer_borrower *borrower);
void peer_borrower_peer_opened(struct peer_borrower *borrower);
void peer_borrower_peer_closed(struct peer_borrower *borrower, uint32_t peer);
bool peer_borrower_has_news(const struct peer_borrower *borrower);

// Accepts TEMPLATE of a known coin, RECEIPT, AUX_IDS, and HEADERS with PEER_BORROWER_REQUEST.
void peer_borrower_receive(struct peer_borrower *borrower, uint32_t peer,
                           const struct peer_message *message, struct now now);
// Call when peer_borrower_has_news is true, and at the deadline.
void peer_borrower_step(struct peer_borrower *borrower, struct now now);
struct mono_time peer_borrower_next_deadline(const struct peer_borrower *borrower);
// Fills all members except `borrowers` and `has_refused`.
void peer_borrower_stats(const struct peer_borrower *borrower, enum coin coin, struct now now,
                         struct loan_stats *stats);

#endif
