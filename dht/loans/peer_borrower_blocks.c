// Hands over found blocks. A block is sent to its lender at once, and again until a receipt arrives
// or LOAN_HAND_OVER_MS have passed. Any connection with that node will do, and a disconnected
// lender is dialled again.
#include <assert.h>
#include <stdlib.h>
#include "dht/loans/peer_borrower_state.h"
#include "node/base/pacing/backoff.h"
#include "node/base/memory.h"

#define HAND_OVERS_MAX 16 // of one coin that wait for a receipt; older ones are given up
#define AGAIN_MIN_MS   2000
#define AGAIN_MAX_MS   8000

void peer_borrower_hand_over(struct peer_borrower *borrower, const struct loan_block *block)
{
    struct coin_loans *borrowing = &borrower->coins[block->coin];
    assert(block->bytes.size > 0 && block->bytes.size <= LOAN_BLOCK_MAX);
    const struct peer_message message = {.type = PEER_HAND_OVER,
                                         .request = ++borrower->last_request,
                                         .coin = block->coin,
                                         .body = block->bytes};
    struct unanswered_block *hand_over = memory_new(1, sizeof *hand_over);
    *hand_over =
        (struct unanswered_block){.next = borrowing->hand_overs,
                                  .block = {block->coin, block->lender, block->id, {nullptr, 0}},
                                  .message = peer_message_pack(&message),
                                  .request = message.request,
                                  .until = MONO_NEVER};
    borrowing->hand_overs = hand_over;
    borrower->has_news = true;
}

static void remove_at(struct unanswered_block **place)
{
    struct unanswered_block *hand_over = *place;
    *place = hand_over->next;
    shared_bytes_release(hand_over->message);
    free(hand_over);
}

void peer_borrower_free_blocks(struct coin_loans *borrowing)
{
    while (borrowing->hand_overs != nullptr)
        remove_at(&borrowing->hand_overs);
}

static void finish(const struct peer_borrower *borrower, struct unanswered_block **place,
                   enum loan_receipt receipt)
{
    const struct loan_block block = (*place)->block;
    remove_at(place);
    borrower->config.node.handed_over(borrower->config.node.context, &block, receipt);
}

// Sends the block if it is due, or dials its lender.
static void attempt(const struct peer_borrower *borrower, struct unanswered_block *hand_over,
                    struct now now)
{
    const struct peer_borrower_config *config = &borrower->config;
    uint32_t peer = peer_borrower_peer_of(borrower, &hand_over->block.lender);
    bool is_new_connection = peer != 0 && peer != hand_over->peer;
    if (!is_new_connection && !mono_is_due(hand_over->again_at, now))
        return;
    hand_over->until = mono_min(hand_over->until, mono_after(now.mono, LOAN_HAND_OVER_MS));
    hand_over->peer = peer;
    hand_over->wait_ms = backoff_next(hand_over->wait_ms, AGAIN_MIN_MS, AGAIN_MAX_MS);
    hand_over->again_at = mono_after(now.mono, hand_over->wait_ms);
    if (peer == 0) {
        config->dial(config->context, &hand_over->block.lender, now);
        return;
    }
    config->hold(config->context, peer, hand_over->until);
    config->send(config->context, peer, TRANSPORT_LANE_URGENT, PEER_HAND_OVER, hand_over->message);
}

void peer_borrower_send_blocks(struct peer_borrower *borrower, struct coin_loans *borrowing,
                               struct now now)
{
    size_t count = 0;
    for (struct unanswered_block **place = &borrowing->hand_overs; *place != nullptr;) {
        struct unanswered_block *hand_over = *place;
        if (!mono_is_due(hand_over->until, now))
            attempt(borrower, hand_over, now);
        if (mono_is_due(hand_over->until, now) || count == HAND_OVERS_MAX) {
            finish(borrower, place, LOAN_RECEIPT_NONE);
            continue;
        }
        peer_borrower_wake(borrower, mono_min(hand_over->again_at, hand_over->until));
        place = &hand_over->next;
        count++;
    }
}

// A repeated block can get several receipts, so an unexpected one is no fault.
void peer_borrower_receive_receipt(struct peer_borrower *borrower, uint32_t peer,
                                   const struct peer_message *message)
{
    enum loan_receipt receipt =
        message->receipt < LOAN_RECEIPT_NONE ? message->receipt : LOAN_RECEIPT_NONE;
    for (enum coin coin = 0; coin < COINS_COUNT; coin++) {
        struct unanswered_block **place = &borrower->coins[coin].hand_overs;
        while (*place != nullptr &&
               ((*place)->request != message->request || (*place)->peer != peer))
            place = &(*place)->next;
        if (*place != nullptr)
            finish(borrower, place, receipt);
    }
}
