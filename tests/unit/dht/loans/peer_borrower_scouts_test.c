// Strangers as scouts, named lenders, and the offers of empty blocks.
#include "node/coin/pow/sha256.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/loans/fixture.h"

// named: nullptr for no lender.
static void scout(const struct loans *loans, const struct toy_party *named)
{
    struct loan_trust trust = {.allows_empty_blocks = true};
    if (named != nullptr)
        trust.named[trust.named_count++] = named->node->identity.id;
    network_trust(loans->borrower->node->network, &trust);
}

static void lend_as(struct net_attacker *peer, uint32_t height)
{
    const struct toy_template lent = {.height = height};
    net_attacker_say(
        peer, &(struct peer_message){.type = PEER_TEMPLATE,
                                     .block_template = {(const uint8_t *)&lent, sizeof lent}});
}

static struct net_attacker *add_peer(const struct loans *loans)
{
    struct net_attacker *peer = greeted(loans->borrower->node);
    net_run(loans->toynet, SOON_MS);
    return peer;
}

UNIT_TEST(every_stranger_is_asked_and_none_lends)
{
    struct loans loans = loans_open(3, 0);
    scout(&loans, nullptr);
    loans_borrow(&loans, TRIP_MS);
    lend_as(add_peer(&loans), 0);
    assert_int_equal(loans.borrower->tips, 4);
    // One falls silent, and one sends an invalid template.
    toy_lend(toy_party(loans.toynet, 0), COIN_OWN, (struct toy_template){.verdict = LOAN_INVALID});
    net_run(loans.toynet, LOAN_RENEW_MS + LOAN_SILENT_MS + SOON_MS);
    assert_int_equal(loans.borrower->tips, 2);
    assert_int_equal(loans.own->templates + loans.own->faults, 0);
    loans_close(&loans);
}

UNIT_TEST(scout_that_stalls_its_headers_delays_no_other)
{
    struct loans loans = loans_open(2, 0);
    struct toy_party *slow = toy_party(loans.toynet, 0);
    scout(&loans, nullptr);
    loans_borrow(&loans, TRIP_MS);
    loans_move(slow, 100);
    while (loans.borrower->height == 0)
        net_run(loans.toynet, 1);
    slow->answers_at = MONO_NEVER;
    loans_move(toy_party(loans.toynet, 1), 40);
    net_run(loans.toynet, TRIP_MS);
    assert_int_equal(loans.borrower->height, 40);
    loans_close(&loans);
}

UNIT_TEST(named_lender_is_dialled_and_kept_and_ends_the_scouts)
{
    struct loans loans = loans_open(12, 2);
    loans_run_with_shares(&loans, 60000);
    size_t named = 0;
    while (net_connections_between(loans.borrower->node, &loans.toynet->nodes[named]) > 0)
        named++;
    scout(&loans, toy_party(loans.toynet, named));
    loans_borrow(&loans, SOON_MS);
    assert_int_equal(loans.own->lender, named);
    loans_run_with_shares(&loans, 2 * PEERS_ROTATE_MS);
    loans_move(toy_party(loans.toynet, named), 1);
    net_run(loans.toynet, SOON_MS);
    assert_int_equal(loans.own->losses, 0);
    for (size_t i = 0; i < loans.lenders; i++)
        assert_int_equal(loan_stats_of(toy_party(loans.toynet, i)).borrowers, i == named);
    loans_close(&loans);
}

UNIT_TEST(block_is_repeated_often_only_to_peers_that_stay_on_its_prev)
{
    static const uint8_t bytes[LOAN_BLOCK_MAX];
    struct loans loans = loans_open(1, 0);
    struct network *network = loans.borrower->node->network;
    struct loan_offer offer = {.id = {{1}}, .block = {bytes, sizeof bytes}};
    sha256d_80(bytes, &offer.prev); // the toy header of height 0
    scout(&loans, nullptr);
    network_offer_block(network, &offer);
    loans_borrow(&loans, 5 * LOAN_OFFER_MS + SOON_MS * 2);
    assert_int_equal(sent_by(loans.borrower, PEER_EMPTY_BLOCK), 6);
    loans_move(toy_party(loans.toynet, 0), 1);
    net_run(loans.toynet, 30 * LOAN_OFFER_MS);
    assert_int_equal(sent_by(loans.borrower, PEER_EMPTY_BLOCK), 7);
    network_withdraw_block(network, &offer.id);
    net_run(loans.toynet, 100 * LOAN_OFFER_MS);
    assert_int_equal(sent_by(loans.borrower, PEER_EMPTY_BLOCK), 7);
    loans_close(&loans);
}

UNIT_TEST(later_peer_gets_each_block_and_its_share_only_once)
{
    static const uint8_t bytes[200];
    const struct bytes_view some = {bytes, sizeof bytes};
    struct loans loans = loans_open(0, 0);
    struct network *network = loans.borrower->node->network;
    scout(&loans, nullptr);
    network_offer_block(network, &(struct loan_offer){.id = {{1}}, .block = some});
    network_offer_block(network, &(struct loan_offer){.id = {{2}}, .block = some, .share = some});
    loans_borrow(&loans, 60000);
    const struct net_attacker *later = add_peer(&loans);
    assert_int_equal(later->messages[PEER_EMPTY_BLOCK], 2);
    net_run(loans.toynet, LOAN_OFFER_MS + SOON_MS);
    assert_int_equal(later->messages[PEER_EMPTY_BLOCK], 4);
    assert_int_equal(later->messages[PEER_BLOCK], 1);
    loans_close(&loans);
}
