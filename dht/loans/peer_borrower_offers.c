// Offers found empty blocks to each peer, until the node withdraws them. No answer is awaited,
// since the answer of an untrusted peer would prove nothing. A connection gets a block at once, and
// again after growing pauses. The pause stays short while the peer's template shows that its daemon
// lacks it.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "dht/loans/peer_borrower_state.h"
#include "node/base/memory.h"

#define PAUSE_FACTOR 4

struct offer_receiver {
    uint32_t peer;
    struct mono_time first_at, last_at;
};

struct offered_block {
    struct offered_block *next; // the next newer one, which may build on this one
    struct hash256 id, prev;
    struct shared_bytes *alone;      // EMPTY_BLOCK
    struct shared_bytes *with_share; // BLOCK; nullptr for a solo block
    struct offer_receiver receivers[PEER_BORROWER_PEERS_MAX];
    size_t receivers_count;
};

void peer_borrower_offer(struct peer_borrower *borrower, const struct loan_offer *offer)
{
    assert(offer->block.size > 0 && offer->block.size <= LOAN_BLOCK_MAX);
    struct offered_block *block = memory_new(1, sizeof *block);
    block->id = offer->id;
    block->prev = offer->prev;
    block->alone =
        peer_message_pack(&(struct peer_message){.type = PEER_EMPTY_BLOCK, .body = offer->block});
    if (offer->share.size > 0)
        block->with_share = peer_message_pack(&(struct peer_message){
            .type = PEER_BLOCK, .share = offer->share, .body = offer->block});
    struct offered_block **place = &borrower->offers;
    while (*place != nullptr)
        place = &(*place)->next;
    *place = block;
    borrower->has_news = true;
}

void peer_borrower_withdraw(struct peer_borrower *borrower, const struct hash256 *id)
{
    struct offered_block **place = &borrower->offers;
    while (*place != nullptr && !hash_equal(&(*place)->id, id))
        place = &(*place)->next;
    struct offered_block *block = *place;
    if (block == nullptr)
        return;
    *place = block->next;
    shared_bytes_release(block->alone);
    shared_bytes_release(block->with_share);
    free(block);
}

void peer_borrower_free_offers(struct peer_borrower *borrower)
{
    while (borrower->offers != nullptr)
        peer_borrower_withdraw(borrower, &borrower->offers->id);
}

// A peer accepts and relays BLOCK, which includes the share, but only its first copy. So it gets
// the repetitions only as EMPTY_BLOCK.
static void send_block(const struct peer_borrower *borrower, const struct offered_block *block,
                       const struct loan_peer *peer, bool is_first)
{
    const struct peer_borrower_config *config = &borrower->config;
    if (block->with_share != nullptr && is_first)
        config->send(config->context, peer->number, TRANSPORT_LANE_URGENT, PEER_BLOCK,
                     block->with_share);
    config->send(config->context, peer->number, TRANSPORT_LANE_URGENT, PEER_EMPTY_BLOCK,
                 block->alone);
}

static bool is_due(const struct peer_borrower *borrower, const struct offered_block *block,
                   const struct offer_receiver *receiver, struct now now)
{
    if (!has_passed(receiver->last_at, LOAN_OFFER_MS, now))
        return false;
    const struct loan *loan = peer_borrower_find_loan(borrower, COIN_OWN, receiver->peer);
    int64_t offered_ms = receiver->last_at.ms - receiver->first_at.ms;
    return (loan != nullptr && loan->size > 0 && hash_equal(&loan->check.prev, &block->prev)) ||
           has_passed(receiver->first_at, PAUSE_FACTOR * offered_ms, now);
}

static struct offer_receiver offer_to(const struct peer_borrower *borrower,
                                      const struct offered_block *block,
                                      const struct loan_peer *peer, struct now now)
{
    for (size_t i = 0; i < block->receivers_count; i++) {
        struct offer_receiver receiver = block->receivers[i];
        if (receiver.peer != peer->number)
            continue;
        if (is_due(borrower, block, &receiver, now)) {
            send_block(borrower, block, peer, false);
            receiver.last_at = now.mono;
        }
        return receiver;
    }
    send_block(borrower, block, peer, true);
    return (struct offer_receiver){peer->number, now.mono, now.mono};
}

void peer_borrower_send_offers(struct peer_borrower *borrower, struct now now)
{
    struct offer_receiver connected[PEER_BORROWER_PEERS_MAX];
    for (struct offered_block *block = borrower->offers; block != nullptr; block = block->next) {
        for (size_t i = 0; i < borrower->peers_count; i++)
            connected[i] = offer_to(borrower, block, &borrower->peers[i], now);
        block->receivers_count = borrower->peers_count;
        memcpy(block->receivers, connected, block->receivers_count * sizeof connected[0]);
        peer_borrower_wake(borrower, mono_after(now.mono, LOAN_OFFER_MS));
    }
}
