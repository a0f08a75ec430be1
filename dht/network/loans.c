// Borrowed templates: joins the borrower and the lender of dht/loans/ with streams and peers.
#include "dht/network/state.h"

#define SEEDS_RETRY_MS 20000

static_assert(PEER_BORROWER_PEERS_MAX >= SYNC_PEERS_MAX, "no peer can hide another one");
static_assert(LOAN_BORROWERS_MAX >= SYNC_PEERS_MAX, "no peer can take the loan of another one");

// A peer that was dialled by its key alone has no id until its record arrives.
static size_t list_peers(void *context, struct loan_peer peers[PEER_BORROWER_PEERS_MAX])
{
    const struct network *network = context;
    size_t count = 0;
    for (size_t i = 0; i < network->streams_count && count < PEER_BORROWER_PEERS_MAX; i++) {
        const struct stream *stream = network->summaries[i].stream;
        struct peers_view view;
        if (stream->phase != STREAM_OPEN || stream->end.reason != nullptr ||
            !peers_view(network->peers, stream->number, &view) ||
            hash_is_zero(&view.connection.id.hash))
            continue;
        // In hole punching both sides dial, so the resulting connection may be recorded as inbound.
        // For loans it counts as outbound, because this node has dialled too.
        peers[count++] =
            (struct loan_peer){.number = stream->number,
                               .is_outbound = view.role != PEER_ROLE_NONE || stream->is_punch,
                               .lender = {view.connection.id, view.connection.endpoint},
                               .knows_aux_ids = (stream->capabilities & PEER_CAN_AUX_IDS) != 0};
    }
    return count;
}

static void hold(void *context, uint32_t peer, struct mono_time until)
{
    const struct network *network = context;
    peers_hold(network->peers, peer, until);
}

static void dial_lender(void *context, const struct node_id *id, struct now now)
{
    struct network *network = context;
    struct peers_dial dial;
    if (network->is_stopped)
        return;
    if (peers_dial_node(network->peers, id, now, &dial))
        network_begin_dial(network, &dial, now);
    network_find_node(network, id, now); // it may be unknown, or have moved
}

static void retry_seeds(struct network *network, struct now now)
{
    if (!mono_is_due(network->seeds_retry_at, now))
        return;
    network->seeds_retry_at = mono_after(now.mono, SEEDS_RETRY_MS);
    dht_query_seeds(network->dht, now);
    peers_retry_fixed(network->peers, now);
}

static void find_more_peers(void *context, bool needs_seeds, struct now now)
{
    struct network *network = context;
    peers_add_more(network->peers, now);
    if (needs_seeds)
        retry_seeds(network, now);
}

void network_make_loans(struct network *network)
{
    const struct peer_borrower_config borrower = {.chain = network->config.chain,
                                                  .node = network->config.borrower,
                                                  .context = network,
                                                  .send = network_send_shared,
                                                  .fault = network_fault,
                                                  .list_peers = list_peers,
                                                  .hold = hold,
                                                  .dial = dial_lender,
                                                  .peers_wanted = find_more_peers};
    const struct peer_lender_config lender = {
        .node = network->config.lender, .context = network, .send = network_send_shared};
    network->borrower = peer_borrower_new(&network->env, &borrower);
    network->lender = peer_lender_new(&lender);
}

void network_receive_loan(struct stream *stream, const struct peer_message *message, struct now now)
{
    struct network *network = stream->network;
    if (message->coin >= COINS_COUNT) // a coin of a later protocol version
        return;
    if (message->type == PEER_BORROW || message->type == PEER_HAND_OVER ||
        message->type == PEER_GET_AUX_IDS)
        peer_lender_receive(network->lender, stream->number, &stream->loan_budget, message, now);
    else
        peer_borrower_receive(network->borrower, stream->number, message, now);
}

bool network_loans_have_news(const struct network *network)
{
    return !network->is_stopped &&
           (peer_borrower_has_news(network->borrower) || peer_lender_has_news(network->lender));
}

void network_loans_step(struct network *network, struct now now)
{
    if (peer_borrower_has_news(network->borrower))
        peer_borrower_step(network->borrower, now);
    peer_lender_flush(network->lender, now);
}

void network_trust(struct network *network, const struct loan_trust *trust)
{
    peer_borrower_trust(network->borrower, trust);
}

void network_offer_block(struct network *network, const struct loan_offer *offer)
{
    peer_borrower_offer(network->borrower, offer);
    network->is_deadline_old = true;
}

void network_withdraw_block(struct network *network, const struct hash256 *id)
{
    peer_borrower_withdraw(network->borrower, id);
}

void network_poll_headers(struct network *network)
{
    peer_borrower_poll_headers(network->borrower);
    network->is_deadline_old = true;
}

void network_borrow(struct network *network, enum coin coin, bool is_wanted)
{
    peer_borrower_want(network->borrower, coin, is_wanted);
    network->is_deadline_old |= network_loans_have_news(network);
}

void network_hand_over(struct network *network, const struct loan_block *block)
{
    peer_borrower_hand_over(network->borrower, block);
    network->is_deadline_old = true;
}

void network_ask_aux_ids(struct network *network, const struct hash256 *ids, size_t count)
{
    peer_borrower_ask_aux_ids(network->borrower, ids, count);
    network->is_deadline_old = true;
}

void network_leave_lender(struct network *network, enum coin coin, const struct node_id *id)
{
    peer_borrower_leave(network->borrower, coin, id);
    network->is_deadline_old = true;
}

void network_send_receipts(struct network *network, struct now now)
{
    if (!network->is_stopped)
        peer_lender_send_receipts(network->lender, now);
}

void network_lend(struct network *network, enum coin coin, const struct bytes_view *bytes)
{
    peer_lender_set(network->lender, coin, bytes);
    network->is_deadline_old |= network_loans_have_news(network);
}

struct loan_stats network_loans(const struct network *network, enum coin coin, struct now now)
{
    struct loan_stats stats = {.borrowers = peer_lender_borrowers(network->lender, coin, now),
                               .has_refused = peer_lender_has_refused(network->lender, coin, now)};
    peer_borrower_stats(network->borrower, coin, now, &stats);
    return stats;
}
