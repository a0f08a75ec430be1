// A pool of lenders, and one borrower that no other node can dial.
#ifndef SHOAL_TESTS_UNIT_DHT_LOANS_FIXTURE_H
#define SHOAL_TESTS_UNIT_DHT_LOANS_FIXTURE_H

#include <sodium.h>
#include "tests/support/toy_loans.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/network/fixture.h"

#define TRIP_MS 250  // more than two round trips
#define SOON_MS 2500 // two steps of the borrower, and some round trips

struct loans {
    struct network_toynet *toynet;
    size_t lenders; // number of lenders, which are the first nodes
    struct toy_party *borrower;
    struct toy_borrowed *own; // the borrower's loans of the pool's own coin
};

static inline void loans_trust_all(const struct loans *loans)
{
    network_trust(loans->borrower->node->network, &(struct loan_trust){.trusts_all = true});
}

// Each lender has a template on header 0. The borrower is connected and trusts all peers, but does
// not borrow yet.
// outbound_max: of the borrower; 0 for the default.
static inline struct loans loans_open(size_t lenders, size_t outbound_max)
{
    struct loans loans = {toy_loans_new(lenders), lenders, nullptr, nullptr};
    for (size_t i = 0; i < lenders; i++) {
        struct toy_party *lender = toy_party_add(loans.toynet);
        lender->node->config.public_ipv4 = lender->node->endpoint;
        net_start(lender->node);
        toy_lend(lender, COIN_OWN, (struct toy_template){});
        net_run(loans.toynet, 500);
    }
    loans.borrower = toy_party_add(loans.toynet);
    loans.own = &loans.borrower->borrowed[COIN_OWN];
    loans.borrower->node->is_closed_in = true;
    loans.borrower->node->config.outbound_max = outbound_max;
    net_start(loans.borrower->node);
    loans_trust_all(&loans);
    net_run(loans.toynet, 30000);
    return loans;
}

// Asserts that no peer has penalty points. A test that expects some calls toy_loans_free instead.
static inline void loans_close(struct loans *loans)
{
    for (size_t i = 0; i < loans->toynet->nodes_count; i++) {
        const struct net_node *node = &loans->toynet->nodes[i];
        struct network_peer_view view;
        assert_int_equal(node->banned, 0);
        for (uint32_t at = 0;
             node->network != nullptr && network_next_peer(node->network, &at, &view);)
            assert_int_equal(view.peer.score, 0);
    }
    toy_loans_free(loans->toynet);
}

static inline void loans_borrow(struct loans *loans, int64_t run_ms)
{
    network_borrow(loans->borrower->node->network, COIN_OWN, true);
    net_run(loans->toynet, run_ms);
}

// Mines shares while it runs, because a node that receives none dials additional peers.
static inline void loans_run_with_shares(struct loans *loans, int64_t ms)
{
    for (; ms > 0; ms -= 10000) {
        net_mine(&loans->toynet->nodes[0], false);
        net_run(loans->toynet, ms < 10000 ? ms : 10000);
    }
}

static inline struct toy_party *loans_present(const struct loans *loans)
{
    assert_int_not_equal(loans->own->lender, TOY_NO_LENDER);
    return toy_party(loans->toynet, loans->own->lender);
}

// Moves the lender's tip to this height, and lends a template on it.
static inline void loans_move(struct toy_party *lender, uint32_t height)
{
    lender->height = height;
    toy_lend(lender, COIN_OWN, (struct toy_template){.height = height});
}

static inline struct loan_stats loan_stats_of(const struct toy_party *party)
{
    return network_loans(party->node->network, COIN_OWN, net_now(party->node));
}

static inline uint64_t sent_by(const struct toy_party *party, enum peer_message_type type)
{
    return stats_of(party->node).traffic[type - PEER_HELLO].messages_sent;
}

#endif
