// Fetches the header that a template builds on, and its ancestors, from the lender. Sync fetches
// only headers that shares build on, and a pool may have no shares yet.
//
// Each loan requests a few headers at a time, so a silent peer delays no other. After a full answer
// with new headers, one loan changes to large requests, whose hashes are computed on other threads.
// The candidates wait meanwhile, as they would bring the same headers. A scout may stall on purpose
// for as long as it likes, so no loan waits for one.
//
// A *poll* asks some peers, in turn, for the next few headers of their best chain. It needs no
// loan.
#include "dht/loans/peer_borrower_state.h"
#include "node/coin/pow/sha256.h"

#define HEADERS_FEW   32   // the share-chain hashes this many at once
#define USELESS_MS    1000 // after an answer that brought nothing new
#define READY_POLL_MS 10
#define POLLED_PEERS  8

void peer_borrower_end_bulk(struct peer_borrower *borrower, const struct loan *loan)
{
    if (borrower->bulk.loan != loan)
        return;
    borrower->bulk.loan = nullptr;
    buffer_clear(&borrower->bulk.held);
}

static bool must_wait(const struct peer_borrower *borrower, const struct loan *loan)
{
    const struct bulk_headers *bulk = &borrower->bulk;
    if (bulk->loan == loan)
        return bulk->held.size > 0;
    return bulk->loan != nullptr && !bulk->loan->is_scout &&
           loan != borrower->coins[COIN_OWN].present;
}

// wanted: zeros for the peer's best chain.
static void send_request(const struct peer_borrower *borrower, uint32_t peer,
                         struct header_fetch *fetch, const struct hash256 *wanted)
{
    const struct network_chain *chain = borrower->config.chain;
    struct hash256 ids[CHAIN_LOCATOR_MAX];
    size_t count = chain->header_locator(chain->context, ids);
    // If the best header has changed, other peers may have brought thousands of headers after
    // `last`. Passing them again would take a second for each HEADERS_FEW. But a fetch that still
    // brings new headers keeps its place, which may be far along a side branch.
    if (!fetch->was_new && !hash_equal(&ids[0], &fetch->best)) {
        fetch->last = (struct hash256){};
        fetch->best = ids[0];
    }
    if (!hash_is_zero(&fetch->last)) // it may be on a branch that the locator leaves out
        ids[0] = fetch->last;
    const struct peer_message request = {.type = PEER_GET_HEADERS,
                                         .request = PEER_BORROWER_REQUEST,
                                         .max = (uint32_t)fetch->requested,
                                         .ids = {ids[0].bytes, count * sizeof ids[0]},
                                         .wanted = *wanted};
    peer_borrower_send(borrower, peer, &request);
}

void peer_borrower_request_headers(struct peer_borrower *borrower, struct loan *loan,
                                   struct now now)
{
    struct header_fetch *fetch = &loan->fetch;
    if (must_wait(borrower, loan) || !mono_is_due(fetch->again_at, now))
        return;
    if (loan->is_scout && fetch->requested > 0) // its last request has timed out
        peer_borrower_end_bulk(borrower, loan);
    fetch->requested = borrower->bulk.loan == loan ? CHAIN_HEADERS_MAX : HEADERS_FEW;
    fetch->again_at = mono_after(now.mono, LOAN_SILENT_MS);
    send_request(borrower, loan->peer.number, fetch, &loan->check.prev);
}

// Returns whether the last header is new to the share-chain, and was accepted. *last is its id.
static bool add(const struct peer_borrower *borrower, uint32_t peer,
                const struct bytes_view *headers, struct hash256 *last, struct now now)
{
    const struct network_chain *chain = borrower->config.chain;
    if (headers->size == 0)
        return false;
    sha256d_80(headers->data + headers->size - CHAIN_HEADER_SIZE, last);
    if (chain->has_header(chain->context, last))
        return false;
    if (chain->add_headers(chain->context, peer, headers->data, headers->size / CHAIN_HEADER_SIZE,
                           now) == VERDICT_INVALID)
        borrower->config.fault(borrower->config.context, peer, PEER_FAULT_BAD_HEADERS, now);
    return chain->has_header(chain->context, last);
}

static void use_answer(struct peer_borrower *borrower, struct loan *loan,
                       const struct bytes_view *headers, struct now now)
{
    struct header_fetch *fetch = &loan->fetch;
    struct hash256 last = {};
    bool is_full = headers->size == fetch->requested * CHAIN_HEADER_SIZE;
    bool is_new = add(borrower, loan->peer.number, headers, &last, now);
    *fetch = (struct header_fetch){.again_at = mono_after(now.mono, is_new ? 0 : USELESS_MS),
                                   .best = fetch->best,
                                   .was_new = is_new};
    borrower->has_news = true;
    // Far below the tip the locator is sparse, so a full answer can end before a deep fork begins.
    if (is_full)
        fetch->last = last;
    if (!is_new || !is_full) {
        peer_borrower_end_bulk(borrower, loan);
        return;
    }
    // This node lacks many headers. The time to fetch them does not count against the lender.
    loan->usable_at = now.mono;
    loan->current_at = now.mono;
    if (borrower->bulk.loan == nullptr)
        borrower->bulk.loan = loan;
}

void peer_borrower_receive_headers(struct peer_borrower *borrower, struct loan *loan,
                                   const struct bytes_view *headers, struct now now)
{
    const struct network_chain *chain = borrower->config.chain;
    struct bulk_headers *bulk = &borrower->bulk;
    bool is_bulk = bulk->loan == loan;
    // The answer may be that to a request which has timed out.
    if (headers->size > loan->fetch.requested * CHAIN_HEADER_SIZE ||
        (is_bulk && bulk->held.size > 0))
        return;
    if (!is_bulk || chain->hash_ahead == nullptr || headers->size == 0) {
        use_answer(borrower, loan, headers, now);
        return;
    }
    bulk->held = buffer_init(headers->size);
    write_bytes(&bulk->held, headers->data, headers->size);
    for (size_t offset = 0; offset < headers->size; offset += CHAIN_HEADER_SIZE)
        bulk->hashes = chain->hash_ahead(chain->context, headers->data + offset);
    borrower->has_news = true;
}

void peer_borrower_add_held_headers(struct peer_borrower *borrower, struct now now)
{
    const struct network_chain *chain = borrower->config.chain;
    struct bulk_headers *bulk = &borrower->bulk;
    if (bulk->held.size == 0)
        return;
    if (!chain->is_ready(chain->context, bulk->hashes)) {
        bulk->loan->usable_at = now.mono; // the delay is this node's own
        peer_borrower_wake(borrower, mono_after(now.mono, READY_POLL_MS));
        return;
    }
    use_answer(borrower, bulk->loan, &(struct bytes_view){bulk->held.data, bulk->held.size}, now);
    buffer_clear(&bulk->held);
}

void peer_borrower_poll_headers(struct peer_borrower *borrower)
{
    borrower->wants_poll = true;
    borrower->has_news = true;
}

// A peer that owes headers for a template is left out, because its two answers would have the same
// request number.
void peer_borrower_send_polls(struct peer_borrower *borrower)
{
    for (size_t i = 0; borrower->wants_poll && i < POLLED_PEERS && i < borrower->peers_count; i++) {
        uint32_t peer = borrower->peers[borrower->polled_count++ % borrower->peers_count].number;
        const struct loan *loan = peer_borrower_find_loan(borrower, COIN_OWN, peer);
        if (loan == nullptr || loan->fetch.requested == 0)
            send_request(borrower, peer, &(struct header_fetch){.requested = HEADERS_FEW},
                         &(struct hash256){});
    }
    borrower->wants_poll = false;
}

// The network passes on no more answers than there were requests.
void peer_borrower_receive_polled(const struct peer_borrower *borrower, uint32_t peer,
                                  const struct bytes_view *headers, struct now now)
{
    struct hash256 last;
    if (headers->size / CHAIN_HEADER_SIZE <= HEADERS_FEW)
        (void)add(borrower, peer, headers, &last, now);
}
