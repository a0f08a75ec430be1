// Hostile claims and proofs: each one is detected after a limited time, and the honest chain is
// reached.
#include "tests/support/no_headers.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/sync/hostile.h"

UNIT_TEST(liar_with_a_high_claim_is_found_out)
{
    struct sync_toynet *toynet = toynet_of(4);
    claim(toynet, 1, 1000000000);
    connect_all(toynet);
    expect_synced(toynet, PEER_FAULT_FALSE_CLAIM, 1);
    toynet_free(toynet);
}

UNIT_TEST(claims_alone_do_not_end_the_state_of_being_synced)
{
    struct sync_toynet *toynet = toynet_of(4);
    toy_copy(&toynet->nodes[1].toy, &toynet->nodes[0].toy);
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 10000));
    unsigned changes = toynet->nodes[0].phase_changes;
    for (uint64_t i = 1; i <= 20; i++) {
        claim(toynet, 1, 1000000000 * i);
        toynet_hello(toynet, 1);
        toynet_run(toynet, 3000);
    }
    assert_int_equal(toynet->nodes[0].phase_changes, changes);
    // After each false claim, the next one is checked later: after 15 s, 30 s, 60 s.
    unsigned faults = toynet->nodes[0].faults[PEER_FAULT_FALSE_CLAIM];
    assert_true(faults >= 2 && faults <= 3);
    toynet_free(toynet);
}

UNIT_TEST(false_claim_counts_again_unless_it_is_retracted)
{
    struct sync_toynet *toynet = toynet_of(4);
    struct toynet_node *node = &toynet->nodes[0];
    toy_copy(&toynet->nodes[1].toy, &node->toy);
    claim(toynet, 1, 1000000000);
    claim(toynet, 2, 1000000000);
    connect_all(toynet);
    toynet_run(toynet, 5000);
    toynet_tell(toynet, 2);
    toynet_run(toynet, 14000);
    toynet_tell(toynet, 2); // the claims are looked at with the next message
    toynet_run(toynet, 1000);
    assert_int_equal(node->faults_of[1], 2);
    assert_int_equal(node->faults_of[2], 1);
    assert_int_equal(node->toy.proofs_begun, 2);
    toynet_free(toynet);
}

UNIT_TEST(unproven_claim_of_the_only_peer_delays_mining_by_a_minute)
{
    struct sync_toynet *toynet = toynet_of(2);
    struct sync_stats stats;
    toy_copy(&toynet->nodes[1].toy, &toynet->nodes[0].toy);
    claim(toynet, 1, 1000000000);
    toynet->nodes[1].answers_left = 0;
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, SYNC_COMPARE_MS + SYNC_UNPROVEN_MS + 100));
    for (unsigned i = 0; i < 300; i++) {
        toynet_run(toynet, 1000);
        sync_stats(toynet->nodes[0].sync, &stats);
        assert_false(stats.is_behind);
    }
    assert_int_equal(toynet->nodes[0].faults_of[1], 0);
    toynet_free(toynet);
}

// 600 easy links have less work than 200 hard ones.
UNIT_TEST(flood_of_light_links_is_followed_to_its_end_and_never_fetched)
{
    struct sync_toynet *toynet = toynet_of(4);
    struct toynet_node *node = &toynet->nodes[0];
    struct toynet_node *liar = &toynet->nodes[1];
    toy_copy(&liar->toy, &node->toy);
    toy_clear(&liar->toy);
    toy_init(&liar->toy, 55);
    liar->served = toy_table(&liar->toy);
    toy_grow(&liar->toy, &(struct toy_growth){.links = 600, .grains = 2, .work = 1, .salt = 9});
    claim(toynet, 1, 1000000000);
    connect_all(toynet);
    expect_synced(toynet, PEER_FAULT_FALSE_CLAIM, 1);
    assert_int_equal(REQUESTS(node, PEER_GET_BODIES), 0);
    assert_int_equal(REQUESTS(node, PEER_GET_SHARES), 0);
    assert_int_equal(node->toy.proofs, 0);
    toynet_free(toynet);
}

// An endless chain of little work is cut off.
UNIT_TEST(endless_flood_of_light_links_is_cut_off)
{
    struct sync_toynet *toynet = toynet_of(3);
    struct toynet_node *liar = &toynet->nodes[1];
    toy_copy(&liar->toy, &toynet->nodes[0].toy);
    toy_clear(&liar->toy);
    toy_init(&liar->toy, 55);
    liar->served = toy_table(&liar->toy);
    toy_grow(&liar->toy, &(struct toy_growth){.links = 130000, .work = 1, .salt = 9});
    claim(toynet, 1, 1000000000);
    connect_all(toynet);
    expect_synced(toynet, PEER_FAULT_BAD_PROOF, 1);
    assert_true(REQUESTS(&toynet->nodes[0], PEER_GET_LINKS) < 200); // of 254
    assert_int_equal(REQUESTS(&toynet->nodes[0], PEER_GET_BODIES), 0);
    toynet_free(toynet);
}

static enum found links_that_do_not_follow(void *context, const struct locator *locator,
                                           size_t count_max, struct hash256 *from,
                                           struct buffer *out)
{
    struct network_chain honest = toy_table(context);
    size_t start = out->size;
    enum found found = honest.links_after(context, locator, count_max, from, out);
    if (out->size - start > (size_t)100 * (2 + CHAIN_HEADER_SIZE))
        out->data[start + 100 * (2 + CHAIN_HEADER_SIZE) + 2] ^= 1; // the anchor of link 101
    return found;
}

UNIT_TEST(skeletons_that_do_not_follow_are_a_fault)
{
    struct sync_toynet *toynet = toynet_of(4);
    toynet->nodes[1].served.links_after = links_that_do_not_follow;
    claim(toynet, 1, 1000000000);
    connect_all(toynet);
    expect_synced(toynet, PEER_FAULT_BAD_PROOF, 1);
    toynet_free(toynet);
}

static enum found links_in_drops(void *context, const struct locator *locator, size_t,
                                 struct hash256 *from, struct buffer *out)
{
    struct network_chain honest = toy_table(context);
    return honest.links_after(context, locator, 2, from, out);
}

UNIT_TEST(skeletons_in_drops_are_a_fault)
{
    struct sync_toynet *toynet = toynet_of(4);
    toynet->nodes[1].served.links_after = links_in_drops;
    claim(toynet, 1, 1000000000);
    connect_all(toynet);
    expect_synced(toynet, PEER_FAULT_FALSE_CLAIM, 1);
    assert_true(REQUESTS(&toynet->nodes[0], PEER_GET_LINKS) < 10);
    toynet_free(toynet);
}

static enum found links_from_nowhere(void *context, const struct locator *locator, size_t count_max,
                                     struct hash256 *from, struct buffer *out)
{
    struct network_chain honest = toy_table(context);
    enum found found = honest.links_after(context, locator, count_max, from, out);
    memset(from->bytes, 0x77, sizeof from->bytes);
    return found;
}

UNIT_TEST(chain_that_begins_after_no_link_of_ours_is_a_fault)
{
    struct sync_toynet *toynet = toynet_of(4);
    toynet->nodes[1].served.links_after = links_from_nowhere;
    claim(toynet, 1, 1000000000);
    connect_all(toynet);
    expect_synced(toynet, PEER_FAULT_BAD_PROOF, 1);
    toynet_free(toynet);
}

static enum found bad_headers(void *context, const struct hash256 *wanted,
                              const struct locator *locator, size_t count_max, struct buffer *out)
{
    struct network_chain honest = toy_table(context);
    enum found found = honest.headers_after(context, wanted, locator, count_max, out);
    if (found == FOUND_YES)
        out->data[out->size - 1] = 1;
    return found;
}

UNIT_TEST(headers_that_break_the_rules_are_a_fault)
{
    struct sync_toynet *toynet = toynet_of(4);
    toynet->nodes[1].served.headers_after = bad_headers;
    claim(toynet, 1, 1000000000);
    connect_all(toynet);
    expect_synced(toynet, PEER_FAULT_BAD_HEADERS, 1);
    toynet_free(toynet);
}

UNIT_TEST(skeletons_on_headers_that_nobody_shows_are_a_fault)
{
    struct sync_toynet *toynet = toynet_of(4);
    toynet->nodes[1].served.headers_after = no_headers_after;
    claim(toynet, 1, 1000000000);
    connect_all(toynet);
    expect_synced(toynet, PEER_FAULT_FALSE_CLAIM, 1);
    toynet_free(toynet);
}

UNIT_TEST(peer_whose_chain_moves_while_it_is_followed_is_not_at_fault)
{
    struct sync_toynet *toynet = toynet_new(2);
    struct toynet_node *node = &toynet->nodes[0];
    struct toynet_node *peer = &toynet->nodes[1];
    struct toy_chain other;
    toynet_add_sync(toynet, 0);
    toy_grow(&peer->toy, &(struct toy_growth){.links = 1200, .work = 1});
    toy_init(&other, 5);
    toy_grow(&other, &(struct toy_growth){.links = 1300, .work = 1, .salt = 3});
    toynet_connect(toynet, 0, 1);
    assert_true(toynet_run_until(toynet, 0, SYNC_PROVING, 10000));
    struct sync_stats stats = {.proven_height = 0};
    while (stats.proven_height == 0) {
        toynet_run(toynet, 5);
        sync_stats(node->sync, &stats);
    }
    toy_copy(&other, &peer->toy);
    toynet_tell(toynet, 1);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 60000));
    assert_true(toynet_same_tip(toynet, 0, 1));
    assert_int_equal(toy_tip(&node->toy).height, 1300);
    assert_int_equal(node->faults_of[1], 0);
    toy_clear(&other);
    toynet_free(toynet);
}

// Only a request that continues the proof begins with a link below the newest ones.
static enum found links_from_the_first(void *context, const struct locator *locator,
                                       size_t count_max, struct hash256 *from, struct buffer *out)
{
    const struct toy_share *first = toy_find_share(context, &locator->ids[0]);
    const struct locator used = {locator->ids, first->height + 1 < toy_tip(context).height};
    return toy_table(context).links_after(context, &used, count_max, from, out);
}

// A peer connects twelve times and sends the node's own 20,000 links, and this many new ones that
// it withholds. The budget suffices for five times, and for two more in a quarter of an hour.
static void expect_few_replays(uint32_t new_links)
{
    struct sync_toynet *toynet = toynet_new(2);
    struct toynet_node *node = &toynet->nodes[0];
    struct toynet_node *liar = &toynet->nodes[1];
    node->served.work_at = same_work_at;
    toynet_add_sync(toynet, 0);
    toy_grow(&liar->toy, &(struct toy_growth){.links = 20000, .work = 1});
    toy_copy(&liar->toy, &node->toy);
    toy_grow(&liar->toy, &(struct toy_growth){.links = new_links, .work = 1, .salt = 3});
    liar->served.links_after = links_from_the_first;
    liar->served.body_bytes = no_body;
    claim(toynet, 1, 20001);
    for (unsigned i = 0; i < 12; i++) {
        toynet_connect(toynet, 0, 1);
        toynet_run(toynet, 8000);
        toynet_disconnect(toynet, 0, 1);
        toynet_run(toynet, 62000);
    }
    unsigned requests = REQUESTS(node, PEER_GET_LINKS);
    assert_in_range(requests, 5 * 40, 8 * 40);
    // A new connection does not get a first answer for free either.
    for (unsigned i = 0; i < 100; i++) {
        toynet_connect(toynet, 0, 1);
        toynet_run(toynet, 3500);
        toynet_disconnect(toynet, 0, 1);
    }
    assert_in_range(REQUESTS(node, PEER_GET_LINKS) - requests, 1, 60);
    toynet_free(toynet);
}

UNIT_TEST(replayed_skeletons_come_from_a_budget)
{
    expect_few_replays(0);
}

UNIT_TEST(one_new_link_does_not_pay_for_replayed_skeletons)
{
    expect_few_replays(1);
}

UNIT_TEST(invented_shares_cause_two_requests_a_second)
{
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    toy_copy(&toynet->nodes[1].toy, &node->toy);
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 10000));
    for (uint32_t i = 0; i < 300; i++) {
        struct toy_spec spec = {.anchor = {{(uint8_t)i, (uint8_t)(i >> 8), 9}},
                                .coin = node->toy.best_header->id};
        uint8_t bytes[TOY_SHARE_SIZE];
        toy_make(&spec, bytes);
        const struct share_arrival arrival = {.source = 2, .bytes = bytes, .size = sizeof bytes};
        toy_forget_source(&node->toy, 2);
        toy_add_share(&node->toy, &arrival, toynet_now(toynet));
        sync_poke(node->sync, toynet_now(toynet));
        toynet_run(toynet, 100);
    }
    assert_in_range(REQUESTS(node, PEER_GET_SHARES), 60, 40 + 60);
    toynet_free(toynet);
}
