#include "node/mining/loans/borrower_offers.h"
#include <string.h>
#include "node/coin/handed_block.h"
#include "node/mining/swarm/swarm.h"

#define LOOK_MS    1000
#define MISSING_MS 60000
#define NOT_TAKEN  "no peer's daemon has accepted it"

static void remove_at(struct borrower_offers *offers, size_t index)
{
    struct empty_offer *offer = &offers->items[index];
    swarm_withdraw_block(offers->swarm, &offer->id);
    buffer_clear(&offer->bytes);
    offers->count--;
    memmove(offer, offer + 1, (offers->count - index) * sizeof(*offer));
}

void borrower_offers_add(struct borrower_offers *offers, const struct hash256 *id, int64_t height,
                         struct bytes_view bytes)
{
    struct mono_time now = net_loop_now(offers->blocks->core->loop).mono;
    for (size_t i = 0; i < offers->count; i++) {
        if (hash_equal(&offers->items[i].id, id))
            return;
    }
    if (offers->count == OFFERS_MAX) {
        if (offers->items[0].is_offered && offers->items[0].state == OFFER_OPEN)
            blocks_lender_result(offers->blocks, &offers->items[0].id, NOT_TAKEN);
        remove_at(offers, 0);
    }
    struct empty_offer *offer = &offers->items[offers->count++];
    *offer = (struct empty_offer){
        .id = *id, .height = height, .missing_at = mono_after(now, MISSING_MS)};
    offer->bytes = buffer_init(LIMIT_RPC_REPLY_SIZE);
    if (bytes.size > 0)
        write_bytes(&offer->bytes, bytes.data, bytes.size);
    offers->look_at = now;
}

// Passes the block to the network. False if its bytes are gone, or if it is not empty. While the
// disk read is pending or the network has not started, `is_offered` stays false for another try.
static bool begin(struct borrower_offers *offers, struct empty_offer *offer,
                  const struct ledger_block *block)
{
    struct buffer *bytes = &offer->bytes;
    struct handed_block empty;
    if (bytes->size == 0) {
        enum found kept = ledger_read_bytes(offers->blocks->books->ledger, block, bytes);
        if (kept != FOUND_YES)
            return kept == FOUND_LATER;
    }
    if (bytes->size > LOAN_BLOCK_MAX ||
        !handed_block_decode_empty(bytes->data, bytes->size, &empty))
        return false;
    offer->is_offered = swarm_offer_block(offers->swarm, buffer_view(bytes), block->is_solo);
    if (offer->is_offered)
        buffer_clear(bytes);
    // An earlier process has already reported the block as missing.
    if (block->find.has_fate && !block_is_taken(block))
        offer->state = OFFER_MISSING;
    return true;
}

// False if the offer has ended.
static bool judge(struct borrower_offers *offers, struct empty_offer *offer,
                  struct ledger_block *block, struct now now)
{
    const struct header_chain *headers = sharechain_headers(offers->blocks->core->sharechain);
    const struct header_node *best = header_chain_best(headers);
    bool is_reached = best->height >= offer->height;
    bool is_buried =
        levels_above(header_level(best), pace_level(best->pace, offer->height)) >= OFFERS_DEPTH;
    enum found followed =
        is_reached ? header_chain_is_on_branch(headers, best, offer->height, &offer->id) : FOUND_NO;
    if (followed == FOUND_LATER || (followed == FOUND_NO && offer->state == OFFER_OPEN &&
                                    !is_buried && !mono_is_due(offer->missing_at, now)))
        return true;
    if (followed == FOUND_YES && !block_is_taken(block))
        blocks_lender_result(offers->blocks, &offer->id, nullptr);
    if (followed == FOUND_NO && offer->state != OFFER_MISSING)
        blocks_lender_result(offers->blocks, &offer->id,
                             is_reached ? "the coin's chain has another block at its height"
                                        : NOT_TAKEN);
    offer->state = followed == FOUND_YES ? OFFER_FOLLOWED : OFFER_MISSING;
    // Once a daemon has judged the block, blocks.c decides on its bytes.
    if (is_buried && block->state == BLOCK_PENDING)
        ledger_drop_bytes(offers->blocks->books->ledger, block);
    return !is_buried;
}

struct mono_time borrower_offers_step(struct borrower_offers *offers, struct now now)
{
    if (offers->count == 0)
        return MONO_NEVER;
    if (!mono_is_due(offers->look_at, now))
        return offers->look_at;
    for (size_t i = 0; i < offers->count;) {
        struct empty_offer *offer = &offers->items[i];
        struct ledger_block *block =
            ledger_find(offers->blocks->books->ledger, COIN_OWN, &offer->id);
        if (block != nullptr &&
            (offer->is_offered ? judge(offers, offer, block, now) : begin(offers, offer, block)))
            i++;
        else
            remove_at(offers, i);
    }
    offers->look_at = mono_after(now.mono, LOOK_MS);
    return offers->look_at;
}

void borrower_offers_clear(struct borrower_offers *offers)
{
    for (size_t i = 0; i < offers->count; i++)
        buffer_clear(&offers->items[i].bytes);
}
