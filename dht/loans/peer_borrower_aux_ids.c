// Asks the present lender of the auxiliary chain where its daemon has some blocks. Nothing proves
// the answer, so it counts only from a peer that was asked and may still lend.
#include <assert.h>
#include "dht/loans/peer_borrower_state.h"

void peer_borrower_ask_aux_ids(struct peer_borrower *borrower, const struct hash256 *ids,
                               size_t count)
{
    assert(count <= LOAN_AUX_IDS_MAX);
    const struct peer_message message = {.type = PEER_GET_AUX_IDS,
                                         .ids = {(const uint8_t *)ids, count * sizeof *ids}};
    shared_bytes_release(borrower->question);
    borrower->question = peer_message_pack(&message);
    borrower->has_news = true;
}

void peer_borrower_send_question(struct peer_borrower *borrower)
{
    const struct peer_borrower_config *config = &borrower->config;
    struct loan *loan = borrower->coins[COIN_AUX].present;
    struct shared_bytes *question = borrower->question;
    borrower->question = nullptr;
    if (question != nullptr && loan != nullptr && loan->peer.knows_aux_ids) {
        loan->owes_aux_ids = true;
        config->send(config->context, loan->peer.number, TRANSPORT_LANE_URGENT, PEER_GET_AUX_IDS,
                     question);
    }
    shared_bytes_release(question);
}

// An answer may still be on its way after the end of its loan, so an unexpected one is no fault.
void peer_borrower_receive_aux_ids(const struct peer_borrower *borrower, uint32_t peer,
                                   const struct peer_message *message, struct now now)
{
    const struct loan_borrower_events *node = &borrower->config.node;
    struct loan *loan = peer_borrower_find_loan(borrower, COIN_AUX, peer);
    struct hash256 ids[LOAN_AUX_IDS_MAX];
    enum loan_place places[LOAN_AUX_IDS_MAX];
    const size_t count = peer_ids_count(&message->ids);
    if (loan == nullptr || !loan->owes_aux_ids ||
        !peer_borrower_may_lend(borrower, COIN_AUX, &loan->peer, now))
        return;
    loan->owes_aux_ids = false;
    for (size_t i = 0; i < count; i++) {
        const uint8_t place = message->items.data[i];
        ids[i] = peer_id_at(&message->ids, i);
        places[i] = place <= LOAN_PLACE_REPLACED ? (enum loan_place)place : LOAN_PLACE_OPEN;
    }
    node->aux_ids_arrived(node->context, ids, places, count);
}
