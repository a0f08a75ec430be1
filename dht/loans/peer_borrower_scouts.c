// Scouts: loans of the pool's own coin whose templates only tell which headers the peers' daemons
// build on. They exist while the node may mine empty blocks and has no lender, and while the tip
// of a trusted lender stands still.
//
// Every peer that may not lend is a scout, and no scout is ever blamed or replaced. So faulty peers
// cannot take the place of an honest one, however many they are.
#include <stdlib.h>
#include "dht/loans/peer_borrower_state.h"

// The number of scouts that are protected from being dropped; a search adds as many connections. A
// peer with a daemon and no miners delivers no shares, so it would otherwise be dropped first.
#define HELD_MAX 4

struct loan *peer_borrower_find_scout(const struct peer_borrower *borrower, uint32_t peer)
{
    for (size_t i = 0; i < borrower->scouts_count; i++) {
        if (borrower->scouts[i]->peer.number == peer)
            return borrower->scouts[i];
    }
    return nullptr;
}

static void remove_unwanted(struct peer_borrower *borrower, bool are_wanted, struct now now)
{
    size_t kept = 0;
    for (size_t i = 0; i < borrower->scouts_count; i++) {
        struct loan *scout = borrower->scouts[i];
        // The id is checked again, because a peer's own record can correct the id by which it was
        // dialled.
        if (are_wanted &&
            peer_borrower_peer_of(borrower, &scout->peer.lender.id) == scout->peer.number &&
            !peer_borrower_may_lend(borrower, COIN_OWN, &scout->peer, now)) {
            borrower->scouts[kept++] = scout;
            continue;
        }
        if (!scout->is_closed)
            peer_borrower_send_borrow(borrower, COIN_OWN, scout, false);
        peer_borrower_end_bulk(borrower, scout);
        free(scout);
    }
    borrower->scouts_count = kept;
}

static void add_missing(struct peer_borrower *borrower, struct now now)
{
    for (size_t i = 0; i < borrower->peers_count; i++) {
        const struct loan_peer *peer = &borrower->peers[i];
        if (peer_borrower_find_scout(borrower, peer->number) != nullptr ||
            peer_borrower_may_lend(borrower, COIN_OWN, peer, now))
            continue;
        struct loan *scout = peer_borrower_begin_loan(borrower, COIN_OWN, peer, now);
        scout->is_scout = true;
        borrower->scouts[borrower->scouts_count++] = scout;
    }
}

bool peer_borrower_step_scouts(struct peer_borrower *borrower, bool are_wanted, struct now now)
{
    const struct peer_borrower_config *config = &borrower->config;
    struct hash256 tips[PEER_BORROWER_PEERS_MAX];
    size_t count = 0, held = 0;
    remove_unwanted(borrower, are_wanted, now);
    if (!are_wanted)
        return false;
    add_missing(borrower, now);
    for (size_t i = 0; i < borrower->scouts_count; i++) {
        struct loan *scout = borrower->scouts[i];
        peer_borrower_judge(borrower, COIN_OWN, scout, now);
        if (has_passed(scout->asked_at, scout->size == 0 ? LOAN_PAUSE_MS : LOAN_RENEW_MS, now))
            peer_borrower_request(borrower, COIN_OWN, scout, now);
        if (scout->size == 0 || !loan_is_usable(scout) || mono_is_due(scout->silent_at, now))
            continue;
        tips[count++] = scout->check.prev;
        if (scout->peer.is_outbound && scout->check.verdict == LOAN_CURRENT && held++ < HELD_MAX)
            config->hold(config->context, scout->peer.number, mono_after(now.mono, LOAN_BEHIND_MS));
    }
    if (borrower->coins[COIN_OWN].present != nullptr)
        return false;
    config->node.tips_seen(config->node.context, tips, count);
    return count > 0;
}
