// Borrowed templates: passes the node's requests to the network engine, and keeps them until the
// engine has started.
#include "node/mining/swarm/state.h"

#define POLL_MS 60000

void swarm_trust(struct swarm *swarm, const struct loan_trust *trust)
{
    swarm->trust = *trust;
    if (swarm->network != nullptr)
        network_trust(swarm->network, trust);
}

void swarm_borrow(struct swarm *swarm, enum coin coin, bool is_wanted)
{
    swarm->borrows[coin] = is_wanted;
    if (swarm->network != nullptr)
        network_borrow(swarm->network, coin, is_wanted);
}

void swarm_poll_headers(struct swarm *swarm, struct now now)
{
    if (swarm->network == nullptr || !mono_is_due(swarm->poll_headers_at, now))
        return;
    swarm->poll_headers_at = mono_after(now.mono, POLL_MS);
    network_poll_headers(swarm->network);
}

// Keeps a block that was found before the engine has started. After a live upgrade, miners have
// jobs while the names of the seeds are still being resolved.
static void keep_block(struct swarm *swarm, const struct loan_block *block)
{
    const struct loan_borrower_events *events = &swarm->events.borrower;
    if (swarm->early_blocks_count == SWARM_EARLY_BLOCKS_MAX) {
        events->handed_over(events->context, block, LOAN_RECEIPT_NONE);
        return;
    }
    struct shared_bytes *bytes = shared_bytes_new(block->bytes.data, block->bytes.size);
    swarm->early_blocks[swarm->early_blocks_count++] = (struct swarm_early_block){
        {block->coin, block->lender, block->id, {bytes->data, bytes->size}}, bytes};
}

void swarm_hand_over(struct swarm *swarm, const struct loan_block *block)
{
    if (swarm->network == nullptr) {
        keep_block(swarm, block);
        return;
    }
    network_hand_over(swarm->network, block);
    network_flush(swarm->network, net_loop_now(swarm->core->loop));
}

bool swarm_offer_block(struct swarm *swarm, struct bytes_view block, bool is_solo)
{
    struct share share;
    struct hash256 pow;
    struct header header = header_decode(block.data);
    struct loan_offer offer = {.prev = header.prev, .block = block};
    offer.id = header_id(block.data);
    enum found stored =
        is_solo ? FOUND_NO
                : sharechain_block_share(swarm->core->sharechain, &offer.id, &share, &pow);
    if (swarm->network == nullptr || stored == FOUND_LATER)
        return false;
    struct buffer encoded = BUFFER_ON_STACK(SHARE_SIZE_MAX);
    if (stored == FOUND_YES)
        share_encode(&share, &encoded);
    offer.share = buffer_view(&encoded);
    network_offer_block(swarm->network, &offer);
    return true;
}

void swarm_withdraw_block(struct swarm *swarm, const struct hash256 *id)
{
    if (swarm->network != nullptr)
        network_withdraw_block(swarm->network, id);
}

void swarm_ask_aux_ids(struct swarm *swarm, const struct hash256 *ids, size_t count)
{
    if (swarm->network != nullptr)
        network_ask_aux_ids(swarm->network, ids, count);
}

void swarm_leave_lender(struct swarm *swarm, enum coin coin, const struct node_id *id)
{
    if (swarm->network != nullptr)
        network_leave_lender(swarm->network, coin, id);
}

void swarm_lend(struct swarm *swarm, enum coin coin, const struct bytes_view *bytes)
{
    if (swarm->network != nullptr) {
        network_lend(swarm->network, coin, bytes);
        return;
    }
    shared_bytes_release(swarm->to_lend[coin]);
    swarm->to_lend[coin] = bytes == nullptr ? nullptr : shared_bytes_new(bytes->data, bytes->size);
}

void swarm_send_receipts(struct swarm *swarm, struct now now)
{
    if (swarm->network != nullptr)
        network_send_receipts(swarm->network, now);
}

struct loan_stats swarm_loans(const struct swarm *swarm, enum coin coin)
{
    if (swarm->network == nullptr)
        return (struct loan_stats){};
    return network_loans(swarm->network, coin, net_loop_now(swarm->core->loop));
}

void swarm_loans_begin(struct swarm *swarm)
{
    network_trust(swarm->network, &swarm->trust);
    for (enum coin coin = 0; coin < COINS_COUNT; coin++) {
        const struct shared_bytes *bytes = swarm->to_lend[coin];
        network_borrow(swarm->network, coin, swarm->borrows[coin]);
        if (bytes != nullptr)
            network_lend(swarm->network, coin, &(struct bytes_view){bytes->data, bytes->size});
    }
    for (size_t i = 0; i < swarm->early_blocks_count; i++)
        network_hand_over(swarm->network, &swarm->early_blocks[i].block);
}

void swarm_loans_clear(struct swarm *swarm)
{
    for (enum coin coin = 0; coin < COINS_COUNT; coin++)
        shared_bytes_release(swarm->to_lend[coin]);
    for (size_t i = 0; i < swarm->early_blocks_count; i++)
        shared_bytes_release(swarm->early_blocks[i].bytes);
}
