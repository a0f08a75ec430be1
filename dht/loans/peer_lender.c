#include "dht/loans/peer_lender.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"

// Requests and blocks above these rates get no answer. They are not penalised: a stalled connection
// delivers many at once, and a borrower cannot tell whether its block fits a template that a third
// party has altered.
static const struct token_limit requests_allowed = {.count = 1, .per_ms = 1000, .burst = 16};
static const struct token_limit blocks_allowed = {.count = 1, .per_ms = 1000, .burst = 8};

// How long, and how many, delayed receipts (LOAN_RECEIPT_LATER) are remembered. Beyond these
// limits, the borrower gets its receipt when it repeats the block.
#define OWED_MS  2000
#define OWED_MAX 16

struct owed_receipt {
    struct shared_bytes *block; // nullptr: a free slot
    enum coin coin;
    uint32_t peer;
    uint32_t request;
    struct mono_time until;
};

struct loan_slot {
    uint32_t peer;
    struct mono_time until; // the slot is free from then on
};

struct offer {
    struct shared_bytes *message; // TEMPLATE; without a template if there is none
    bool has_template;
    bool is_new; // the borrowers do not have it yet
    bool was_lent;
    struct mono_time refused_until; // the last refusal is forgotten then
    struct loan_slot borrowers[LOAN_BORROWERS_MAX];
};

struct peer_lender {
    struct peer_lender_config config;
    struct offer offers[COINS_COUNT];
    struct owed_receipt owed[OWED_MAX];
};

static struct shared_bytes *pack_template(enum coin coin, const struct bytes_view *bytes)
{
    struct peer_message message = {.type = PEER_TEMPLATE, .coin = coin};
    if (bytes != nullptr)
        message.block_template = *bytes;
    return peer_message_pack(&message);
}

struct peer_lender *peer_lender_new(const struct peer_lender_config *config)
{
    struct peer_lender *lender = memory_new(1, sizeof *lender);
    lender->config = *config;
    for (enum coin coin = 0; coin < COINS_COUNT; coin++)
        lender->offers[coin].message = pack_template(coin, nullptr);
    return lender;
}

void peer_lender_free(struct peer_lender *lender)
{
    if (lender == nullptr)
        return;
    for (enum coin coin = 0; coin < COINS_COUNT; coin++)
        shared_bytes_release(lender->offers[coin].message);
    for (size_t i = 0; i < OWED_MAX; i++)
        shared_bytes_release(lender->owed[i].block);
    free(lender);
}

void peer_lender_set(struct peer_lender *lender, enum coin coin, const struct bytes_view *bytes)
{
    struct offer *offer = &lender->offers[coin];
    assert(bytes == nullptr || (bytes->size > 0 && bytes->size <= LOAN_TEMPLATE_MAX));
    if (bytes == nullptr && !offer->has_template)
        return;
    struct shared_bytes *message = pack_template(coin, bytes);
    if (message->size != offer->message->size ||
        memcmp(message->data, offer->message->data, message->size) != 0) {
        offer->is_new = true;
        offer->was_lent = false;
    }
    shared_bytes_release(offer->message);
    offer->message = message;
    offer->has_template = bytes != nullptr;
}

bool peer_lender_has_news(const struct peer_lender *lender)
{
    return lender->offers[COIN_OWN].is_new || lender->offers[COIN_AUX].is_new;
}

// A template that does not fit into the peer's queue is sent again at its next request.
static void lend(struct peer_lender *lender, enum coin coin, uint32_t peer)
{
    const struct peer_lender_config *config = &lender->config;
    struct offer *offer = &lender->offers[coin];
    if (!config->send(config->context, peer, TRANSPORT_LANE_URGENT, PEER_TEMPLATE,
                      offer->message) ||
        !offer->has_template || offer->was_lent)
        return;
    offer->was_lent = true;
    config->node.template_lent(config->node.context, coin);
}

void peer_lender_flush(struct peer_lender *lender, struct now now)
{
    for (enum coin coin = 0; coin < COINS_COUNT; coin++) {
        struct offer *offer = &lender->offers[coin];
        if (!offer->is_new)
            continue;
        offer->is_new = false;
        for (size_t i = 0; i < LOAN_BORROWERS_MAX; i++) {
            if (mono_is_due(offer->borrowers[i].until, now))
                continue;
            if (!offer->has_template)
                offer->borrowers[i].until = now.mono;
            lend(lender, coin, offer->borrowers[i].peer);
        }
    }
}

static void end_loan(struct offer *offer, uint32_t peer)
{
    for (size_t i = 0; i < LOAN_BORROWERS_MAX; i++) {
        if (offer->borrowers[i].peer == peer)
            offer->borrowers[i] = (struct loan_slot){};
    }
}

// False if all slots are taken.
static bool begin_loan(struct offer *offer, uint32_t peer, struct now now)
{
    for (size_t i = 0; i < LOAN_BORROWERS_MAX; i++) {
        if (mono_is_due(offer->borrowers[i].until, now)) {
            offer->borrowers[i] = (struct loan_slot){peer, mono_after(now.mono, LOAN_EXPIRY_MS)};
            return true;
        }
    }
    return false;
}

static void answer(const struct peer_lender *lender, uint32_t peer,
                   const struct peer_message *message)
{
    struct shared_bytes *bytes = peer_message_pack(message);
    lender->config.send(lender->config.context, peer, TRANSPORT_LANE_URGENT, message->type, bytes);
    shared_bytes_release(bytes);
}

static void receive_borrow(struct peer_lender *lender, uint32_t peer, struct token_bucket *requests,
                           const struct peer_message *message, struct now now)
{
    struct offer *offer = &lender->offers[message->coin];
    if (message->is_wanted == 0) {
        end_loan(offer, peer);
        return;
    }
    if (!token_bucket_take(requests, &requests_allowed, 1, now.mono))
        return;
    end_loan(offer, peer);
    if (offer->has_template && begin_loan(offer, peer, now)) {
        lend(lender, message->coin, peer);
        return;
    }
    offer->refused_until = mono_after(now.mono, LOAN_REFUSAL_KEPT_MS);
    answer(lender, peer, &(struct peer_message){.type = PEER_TEMPLATE, .coin = message->coin});
}

static void send_receipt(const struct peer_lender *lender, uint32_t peer, uint32_t request,
                         enum loan_receipt receipt)
{
    if (receipt < LOAN_RECEIPT_NONE)
        answer(
            lender, peer,
            &(struct peer_message){.type = PEER_RECEIPT, .request = request, .receipt = receipt});
}

static void owe_receipt(struct peer_lender *lender, uint32_t peer,
                        const struct peer_message *message, struct now now)
{
    for (size_t i = 0; i < OWED_MAX; i++) {
        if (lender->owed[i].block != nullptr)
            continue;
        lender->owed[i] =
            (struct owed_receipt){.block = shared_bytes_new(message->body.data, message->body.size),
                                  .coin = message->coin,
                                  .peer = peer,
                                  .request = message->request,
                                  .until = mono_after(now.mono, OWED_MS)};
        return;
    }
}

void peer_lender_send_receipts(struct peer_lender *lender, struct now now)
{
    const struct loan_lender_events *node = &lender->config.node;
    for (size_t i = 0; i < OWED_MAX; i++) {
        struct owed_receipt *owed = &lender->owed[i];
        if (owed->block == nullptr)
            continue;
        const struct bytes_view bytes = {owed->block->data, owed->block->size};
        enum loan_receipt receipt = node->block_handed_over(node->context, owed->coin, &bytes);
        if (receipt >= LOAN_RECEIPT_NONE && !mono_is_due(owed->until, now))
            continue;
        shared_bytes_release(owed->block);
        owed->block = nullptr;
        send_receipt(lender, owed->peer, owed->request, receipt);
    }
}

// Any peer may hand over a block: its loan may have ended, or have used an earlier connection.
static void receive_block(struct peer_lender *lender, uint32_t peer, struct token_bucket *blocks,
                          const struct peer_message *message, struct now now)
{
    const struct loan_lender_events *node = &lender->config.node;
    enum loan_receipt receipt = LOAN_RECEIPT_NO_TEMPLATE;
    if (!token_bucket_take(blocks, &blocks_allowed, 1, now.mono))
        return;
    if (node->block_handed_over != nullptr)
        receipt = node->block_handed_over(node->context, message->coin, &message->body);
    // Refund the token: a submitted block has cost a miner real work.
    if (receipt == LOAN_RECEIPT_SUBMITTED || receipt == LOAN_RECEIPT_LATER)
        token_bucket_charge(blocks, &blocks_allowed, -1);
    if (receipt == LOAN_RECEIPT_LATER)
        owe_receipt(lender, peer, message, now);
    send_receipt(lender, peer, message->request, receipt);
}

// Only the daemon whose templates are lent confirms blocks.
static void receive_aux_ids(const struct peer_lender *lender, uint32_t peer,
                            struct token_bucket *requests, const struct bytes_view *asked,
                            struct now now)
{
    const struct loan_lender_events *node = &lender->config.node;
    struct hash256 ids[LOAN_AUX_IDS_MAX];
    enum loan_place places[LOAN_AUX_IDS_MAX];
    uint8_t bytes[LOAN_AUX_IDS_MAX];
    const size_t count = peer_ids_count(asked);
    if (!lender->offers[COIN_AUX].has_template ||
        !token_bucket_take(requests, &requests_allowed, 1, now.mono))
        return;
    for (size_t i = 0; i < count; i++)
        ids[i] = peer_id_at(asked, i);
    if (!node->aux_ids_requested(node->context, ids, places, count))
        return;
    for (size_t i = 0; i < count; i++)
        bytes[i] = (uint8_t)places[i];
    answer(lender, peer,
           &(struct peer_message){.type = PEER_AUX_IDS, .ids = *asked, .items = {bytes, count}});
}

void peer_lender_receive(struct peer_lender *lender, uint32_t peer,
                         struct peer_lender_budget *budget, const struct peer_message *message,
                         struct now now)
{
    if (message->type == PEER_BORROW)
        receive_borrow(lender, peer, &budget->requests, message, now);
    else if (message->type == PEER_GET_AUX_IDS)
        receive_aux_ids(lender, peer, &budget->requests, &message->ids, now);
    else
        receive_block(lender, peer, &budget->blocks, message, now);
}

void peer_lender_peer_closed(struct peer_lender *lender, uint32_t peer)
{
    for (enum coin coin = 0; coin < COINS_COUNT; coin++)
        end_loan(&lender->offers[coin], peer);
}

size_t peer_lender_borrowers(const struct peer_lender *lender, enum coin coin, struct now now)
{
    size_t count = 0;
    for (size_t i = 0; i < LOAN_BORROWERS_MAX; i++)
        count += !mono_is_due(lender->offers[coin].borrowers[i].until, now);
    return count;
}

bool peer_lender_has_refused(const struct peer_lender *lender, enum coin coin, struct now now)
{
    return !mono_is_due(lender->offers[coin].refused_until, now);
}
