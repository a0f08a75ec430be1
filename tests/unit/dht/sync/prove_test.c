// Proofs that meet a slow disk, a full queue or a peer that changes its chain. None of these is a
// fault of the peer.
#include "tests/support/unit.h"
#include "tests/unit/dht/sync/hostile.h"

#define ANSWERS 3 // with skeletons, for a long chain

static const struct toy_growth long_chain = {.links = 1200, .work = 5};

static struct sync_toynet *toynet_with_long_chain(size_t count)
{
    struct sync_toynet *toynet = toynet_new(count);
    toynet_add_sync(toynet, 0);
    toy_grow(&toynet->nodes[1].toy, &long_chain);
    for (size_t i = 2; i < count; i++)
        toy_copy(&toynet->nodes[1].toy, &toynet->nodes[i].toy);
    return toynet;
}

static void expect_synced_without_fault(struct sync_toynet *toynet)
{
    expect_synced(toynet, PEER_FAULT_BAD_PROOF, 0);
    assert_int_equal(toynet->nodes[0].faults_of[1], 0);
}

static struct chain_proof *no_proof(void *, const struct hash256 *)
{
    return nullptr;
}

static bool no_link(void *, const struct hash256 *)
{
    return false;
}

static enum found unknown_unless_late(void *context, const struct hash256 *)
{
    return ((const struct toy_chain *)context)->is_disk_late ? FOUND_LATER : FOUND_NO;
}

UNIT_TEST(start_of_a_proof_is_no_fault_until_the_disk_has_denied_the_link)
{
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    node->served.proof_new = no_proof;
    node->served.has_link = no_link;
    node->served.is_old_link = unknown_unless_late;
    node->toy.is_disk_late = true;
    connect_all(toynet);
    toynet_run(toynet, 5000);
    assert_int_equal(REQUESTS(node, PEER_GET_LINKS), 1);
    assert_int_equal(node->faults_of[1], 0);
    node->toy.is_disk_late = false;
    toynet_run(toynet, 10000);
    assert_int_equal(node->faults[PEER_FAULT_BAD_PROOF], 1);
    toynet_free(toynet);
}

UNIT_TEST(proof_that_cannot_start_at_an_own_link_is_no_fault)
{
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    node->served.proof_new = no_proof;
    connect_all(toynet);
    toynet_run(toynet, 5000);
    assert_int_equal(REQUESTS(node, PEER_GET_LINKS), 1);
    node->served = toy_table(&node->toy);
    expect_synced_without_fault(toynet);
    toynet_free(toynet);
}

// The node waits for 40 s, which would make the peer slow, while the other peers could be asked.
static void expect_wait_is_not_charged(struct sync_toynet *toynet, bool *waits)
{
    struct toynet_node *node = &toynet->nodes[0];
    *waits = true;
    toynet_run(toynet, 40000);
    assert_int_equal(REQUESTS(node, PEER_GET_LINKS), 1);
    assert_int_equal(node->phase, SYNC_PROVING);
    *waits = false;
    expect_synced_without_fault(toynet);
    assert_int_equal(REQUESTS(node, PEER_GET_LINKS), ANSWERS);
    assert_int_equal(REQUESTS(node, PEER_GET_HEADERS), 1);
    toynet_free(toynet);
}

UNIT_TEST(skeletons_wait_for_a_late_read)
{
    struct sync_toynet *toynet = toynet_with_long_chain(4);
    connect_all(toynet);
    expect_wait_is_not_charged(toynet, &toynet->nodes[0].toy.is_disk_late);
}

UNIT_TEST(skeletons_wait_until_the_chain_is_ready)
{
    struct sync_toynet *toynet = toynet_with_long_chain(4);
    connect_all(toynet);
    expect_wait_is_not_charged(toynet, &toynet->nodes[0].toy.is_busy);
}

UNIT_TEST(headers_wait_until_the_chain_is_ready)
{
    struct sync_toynet *toynet = toynet_with_long_chain(4);
    connect_all(toynet);
    run_until_requests(toynet, PEER_GET_HEADERS, 1);
    expect_wait_is_not_charged(toynet, &toynet->nodes[0].toy.is_busy);
}

UNIT_TEST(request_for_headers_is_repeated_after_a_full_queue)
{
    struct sync_toynet *toynet = toynet_with_long_chain(2);
    struct toynet_node *node = &toynet->nodes[0];
    connect_all(toynet);
    run_until_requests(toynet, PEER_GET_LINKS, 1);
    node->is_full = true;
    toynet_run(toynet, 1000);
    node->is_full = false;
    expect_synced_without_fault(toynet);
    assert_int_equal(REQUESTS(node, PEER_GET_LINKS), ANSWERS);
    toynet_free(toynet);
}

static enum verdict ignore_headers(void *, uint32_t, const uint8_t *, size_t, struct now)
{
    return VERDICT_IGNORED;
}

UNIT_TEST(headers_over_a_limit_of_the_node_are_no_fault)
{
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    node->served.add_headers = ignore_headers;
    connect_all(toynet);
    toynet_run(toynet, 5000);
    assert_int_equal(REQUESTS(node, PEER_GET_HEADERS), 1);
    node->served = toy_table(&node->toy);
    expect_synced_without_fault(toynet);
    toynet_free(toynet);
}

static enum found links_from_the_pool(void *context, const struct locator *locator,
                                      size_t count_max, struct hash256 *from, struct buffer *out)
{
    const struct locator none = {locator->ids, 0};
    return toy_table(context).links_after(context, &none, count_max, from, out);
}

UNIT_TEST(peer_that_restarts_its_proof_four_times_is_delayed)
{
    struct sync_toynet *toynet = toynet_with_long_chain(2);
    struct toynet_node *node = &toynet->nodes[0];
    toynet->nodes[1].served.links_after = links_from_the_pool;
    connect_all(toynet);
    toynet_run(toynet, SYNC_COMPARE_MS + 9000);
    assert_int_equal(node->toy.proofs_begun, 4);
    assert_int_equal(node->faults_of[1], 0);
    toynet_free(toynet);
}

// Node 1 has sent the first answer of a proof, and is gone.
static struct sync_toynet *toynet_with_paused_proof(const struct toy_growth *of_node_2)
{
    struct sync_toynet *toynet = toynet_new(3);
    toynet_add_sync(toynet, 0);
    toy_grow(&toynet->nodes[1].toy, &long_chain);
    toy_grow(&toynet->nodes[2].toy, of_node_2);
    toynet_connect(toynet, 0, 1);
    run_until_requests(toynet, PEER_GET_LINKS, 2);
    toynet_disconnect(toynet, 0, 1);
    assert_int_equal(toynet->nodes[0].toy.proofs, 1);
    return toynet;
}

UNIT_TEST(paused_proof_makes_way_for_another_chain_without_a_further_request)
{
    struct sync_toynet *toynet =
        toynet_with_paused_proof(&(struct toy_growth){.links = 100, .work = 500, .salt = 3});
    toynet_connect(toynet, 0, 2);
    expect_synced_without_fault(toynet);
    assert_int_equal(REQUESTS(&toynet->nodes[0], PEER_GET_LINKS), 3);
    toynet_free(toynet);
}

UNIT_TEST(paused_proof_is_freed_when_no_peer_claims_more)
{
    struct sync_toynet *toynet =
        toynet_with_paused_proof(&(struct toy_growth){.links = 0, .work = 1});
    toynet_connect(toynet, 0, 2);
    toynet_run(toynet, 5000);
    assert_int_equal(toynet->nodes[0].toy.proofs, 0);
    toynet_free(toynet);
}

UNIT_TEST(better_proof_whose_skeletons_were_not_kept_is_repeated_at_once)
{
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    node->toy.partial_proofs = 1;
    connect_all(toynet);
    expect_synced_without_fault(toynet);
    assert_int_equal(node->toy.proofs_begun, 2);
    assert_true(node->done_ms < TOYNET_START_MS + SYNC_COMPARE_MS + 5000);
    toynet_free(toynet);
}

static size_t full_locator(void *context, uint32_t, struct hash256 *ids)
{
    for (size_t i = 0; i + 1 < CHAIN_LOCATOR_MAX; i++)
        ids[i] = (struct hash256){{9, (uint8_t)i}};
    ids[CHAIN_LOCATOR_MAX - 1] = ((const struct toy_chain *)context)->pool_id;
    return CHAIN_LOCATOR_MAX;
}

static enum found links_if_pool_is_last(void *context, const struct locator *locator,
                                        size_t count_max, struct hash256 *from, struct buffer *out)
{
    const struct toy_chain *toy = context;
    assert_true(hash_equal(&locator->ids[locator->count - 1], &toy->pool_id));
    return toy_table(context).links_after(context, locator, count_max, from, out);
}

UNIT_TEST(full_locator_makes_room_for_the_last_proven_link)
{
    struct sync_toynet *toynet = toynet_with_long_chain(2);
    toynet->nodes[0].served.link_locator = full_locator;
    toynet->nodes[1].served.links_after = links_if_pool_is_last;
    connect_all(toynet);
    expect_synced_without_fault(toynet);
    toynet_free(toynet);
}

UNIT_TEST(claim_of_an_own_link_needs_no_proof_whatever_its_recent_work)
{
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    node->served.work_at = same_work_at;
    toy_copy(&toynet->nodes[1].toy, &node->toy);
    toynet->nodes[1].claim = toy_tip(&node->toy);
    toynet->nodes[1].claim.work = u256_from_u64(1000000000);
    connect_all(toynet);
    expect_synced_without_fault(toynet);
    assert_int_equal(REQUESTS(node, PEER_GET_LINKS), 0);
    toynet_free(toynet);
}

// Node 0 has the chain of node 1, and has just requested the proof of a slightly higher claim.
static struct sync_toynet *toynet_with_false_claim(void)
{
    struct sync_toynet *toynet = toynet_of(2);
    toy_copy(&toynet->nodes[1].toy, &toynet->nodes[0].toy);
    claim(toynet, 1, plain.links * plain.work + 1);
    connect_all(toynet);
    run_until_requests(toynet, PEER_GET_LINKS, 1);
    return toynet;
}

static unsigned faults_at_the_end(struct sync_toynet *toynet)
{
    toynet_run(toynet, 1000);
    unsigned faults = toynet->nodes[0].faults_of[1];
    toynet_free(toynet);
    return faults;
}

UNIT_TEST(claim_that_the_own_chain_overtakes_during_the_proof_is_no_fault)
{
    assert_int_equal(faults_at_the_end(toynet_with_false_claim()), 1);
    struct sync_toynet *toynet = toynet_with_false_claim();
    toy_grow(&toynet->nodes[0].toy, &(struct toy_growth){.links = 1, .work = 1000, .salt = 3});
    assert_int_equal(faults_at_the_end(toynet), 0);
}

UNIT_TEST(claim_that_is_retracted_during_the_proof_is_no_fault)
{
    struct sync_toynet *toynet = toynet_with_false_claim();
    toynet->nodes[1].claim = (struct chain_tip){.id = toynet->nodes[1].toy.pool_id};
    toynet_hello(toynet, 1);
    assert_int_equal(faults_at_the_end(toynet), 0);
}

static bool work_is_unknown(const struct chain_proof *, uint32_t, struct u256 *)
{
    return false;
}

UNIT_TEST(proof_that_is_too_short_to_show_recent_work_is_no_fault)
{
    struct sync_toynet *toynet = toynet_with_false_claim();
    toynet->nodes[0].served.proof_work = work_is_unknown;
    assert_int_equal(faults_at_the_end(toynet), 0);
}

UNIT_TEST(answer_of_another_type_is_a_fault)
{
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    connect_all(toynet);
    run_until_requests(toynet, PEER_GET_LINKS, 1);
    toynet_send(toynet, 1, 0, &(struct peer_message){.type = PEER_SHARES, .request = 1});
    expect_synced(toynet, PEER_FAULT_BAD_ANSWER, 1);
    assert_int_equal(REQUESTS(node, PEER_GET_LINKS), 1); // the true answer was still expected
    toynet_free(toynet);
}
