// Fetching from peers that are late, lack data or alter it.
#include "dht/sync/batch.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/sync/hostile.h"

// Connects the honest peers after node 1 has been detected.
static void link_after_fault(struct sync_toynet *toynet)
{
    toynet_connect(toynet, 0, 1);
    for (unsigned i = 0; i < 1000 && toynet->nodes[0].faults_of[1] == 0; i++)
        toynet_run(toynet, 10);
    for (size_t i = 2; i < toynet->count; i++)
        toynet_connect(toynet, 0, i);
}

UNIT_TEST(fetch_goes_on_at_once_after_the_only_peer_has_paused)
{
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    struct toynet_node *peer = &toynet->nodes[1];
    peer->bytes_ms = 1000;
    connect_all(toynet);
    while (toy_tip(&node->toy).height < 20)
        toynet_run(toynet, 10);
    peer->busy_until_ms = toynet->ms + 13000;
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 16000));
    assert_true(toynet_same_tip(toynet, 0, 1));
    assert_int_equal(node->toy.proofs_begun, 1);
    assert_int_equal(node->faults_of[1], 0);
    toynet_free(toynet);
}

UNIT_TEST(fetch_from_a_peer_that_stays_silent_is_given_up)
{
    struct sync_toynet *toynet = toynet_of(2);
    connect_all(toynet);
    while (toy_tip(&toynet->nodes[0].toy).height < 20)
        toynet_run(toynet, 10);
    toynet->nodes[1].answers_left = 0;
    assert_true(toynet_run_until(toynet, 0, SYNC_COMPARING, 90000));
    assert_int_equal(toynet->nodes[0].faults_of[1], 0);
    assert_int_equal(toynet->nodes[0].toy.stuck, 0);
    toynet_free(toynet);
}

// Requests that timed out leave no room beside an open one, so the claim cannot be checked yet.
UNIT_TEST(claim_of_a_peer_without_room_sets_no_deadline)
{
    struct sync_toynet *toynet = toynet_of(2);
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 120000));
    struct sync *sync = toynet->nodes[0].sync;
    struct sync_peer *peer = sync_find_peer(sync, 2);
    peer->claims_more = true;
    peer->better_since = toynet_now(toynet).mono;
    peer->late_queued = REQUESTS_PEER_MAX;
    peer->requests_count = 1;
    assert_true(sync_claim_deadline(sync).ms == MONO_NEVER.ms);
    peer->requests_count = 0;
    assert_true(sync_claim_deadline(sync).ms < MONO_NEVER.ms);
    toynet_free(toynet);
}

UNIT_TEST(peer_that_stalls_in_the_middle_is_replaced)
{
    struct sync_toynet *toynet = toynet_of(4);
    // Enough answers to prove its chain and for the bodies of one batch.
    toynet->nodes[1].answers_left = 4;
    connect_all(toynet);
    expect_synced(toynet, PEER_FAULT_BAD_ANSWER, 0);
    toynet_run(toynet, 60000);
    assert_int_equal(toynet->nodes[0].faults_of[1], 0); // a time-out proves nothing
    assert_true(toynet->nodes[0].done_ms < TOYNET_START_MS + 8000);
    toynet_free(toynet);
}

static struct hash256 id_of_a_grain(const struct toy_chain *toy)
{
    struct hash256 id;
    memcpy(id.bytes, toy_link_at(toy, 10)->body + 1, sizeof id.bytes);
    return id;
}

static enum found all_but_one_share(void *context, const struct hash256 *id, struct buffer *out)
{
    struct network_chain honest = toy_table(context);
    struct hash256 kept_back = id_of_a_grain(context);
    return hash_equal(id, &kept_back) ? FOUND_NO : honest.share_bytes(context, id, out);
}

UNIT_TEST(grain_that_one_leaves_out_comes_from_another)
{
    struct sync_toynet *toynet = toynet_of(3);
    toynet->nodes[1].served.share_bytes = all_but_one_share;
    connect_all(toynet);
    expect_synced(toynet, PEER_FAULT_BAD_ANSWER, 0);
    toynet_free(toynet);
}

static enum found altered_share(void *context, const struct hash256 *id, struct buffer *out)
{
    struct network_chain honest = toy_table(context);
    struct hash256 altered = id_of_a_grain(context);
    enum found found = honest.share_bytes(context, id, out);
    if (hash_equal(id, &altered))
        out->data[out->size - 1] ^= 1;
    return found;
}

UNIT_TEST(altered_share_costs_its_sender_and_comes_from_another)
{
    struct sync_toynet *toynet = toynet_of(3);
    toynet->nodes[1].served.share_bytes = altered_share;
    link_after_fault(toynet);
    expect_synced(toynet, PEER_FAULT_BAD_ANSWER, 1);
    toynet_free(toynet);
}

// A node that has started from a base could not check the coinbases of old shares.
UNIT_TEST(old_altered_share_of_a_pruned_peer_costs_nothing)
{
    struct sync_toynet *toynet = toynet_of(3);
    struct toynet_node *carrier = &toynet->nodes[1];
    struct toynet_node *node = &toynet->nodes[0];
    node->served.checked_links = 40;
    carrier->served.share_bytes = altered_share;
    carrier->claim = toy_tip(&carrier->toy);
    carrier->claim.oldest = 2;
    toy_grow(&node->toy, &(struct toy_growth){.links = 5, .grains = 10, .work = 1000});
    toynet_connect(toynet, 0, 1);
    while (toy_tip(&node->toy).height < 9)
        toynet_run(toynet, 10);
    toynet_run(toynet, 1000);
    toynet_connect(toynet, 0, 2);
    expect_synced(toynet, PEER_FAULT_BAD_ANSWER, 0);
    assert_int_equal(node->toy.stuck, 0);
    toynet_free(toynet);
}

UNIT_TEST(link_that_fails_with_most_peers_asks_for_a_start_from_the_base)
{
    struct sync_toynet *toynet = toynet_of(4);
    for (size_t i = 1; i < 4; i++)
        toynet->nodes[i].served.share_bytes = altered_share;
    connect_all(toynet);
    toynet_run(toynet, 15000);
    assert_true(toynet->nodes[0].toy.stuck > 0);
    toynet_free(toynet);
}

UNIT_TEST(altered_share_of_the_only_peer_is_never_taken)
{
    struct sync_toynet *toynet = toynet_of(2);
    toynet->nodes[1].served.share_bytes = altered_share;
    connect_all(toynet);
    toynet_run(toynet, 100000);
    assert_true(toynet->nodes[0].faults[PEER_FAULT_BAD_ANSWER] >= 1);
    assert_true(toynet->nodes[0].requests_of[1] < 150);
    // The chain is incomplete: the node keeps what it has and goes on.
    assert_int_equal(toy_tip(&toynet->nodes[0].toy).height, 9);
    toynet_free(toynet);
}

static enum found altered_body(void *context, const struct hash256 *id, struct buffer *out)
{
    struct network_chain honest = toy_table(context);
    enum found found = honest.body_bytes(context, id, out);
    if (hash_equal(id, &toy_link_at(context, 10)->id))
        out->data[out->size - 32] ^= 1; // of the last grain's id
    return found;
}

UNIT_TEST(altered_body_costs_its_sender_and_comes_from_another)
{
    struct sync_toynet *toynet = toynet_of(4);
    for (size_t i = 1; i < 3; i++) {
        toynet->nodes[i].served.body_bytes = altered_body;
        toynet->nodes[i].latency_ms = 1;
    }
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 60000));
    assert_true(toynet_same_tip(toynet, 0, 3));
    // The sender is identified once the right body has led to a link.
    assert_int_equal(toynet->nodes[0].faults[PEER_FAULT_BAD_ANSWER], 2);
    assert_int_equal(toynet->nodes[0].faults_of[1], 1);
    assert_int_equal(toynet->nodes[0].faults_of[2], 1);
    toynet_free(toynet);
}

UNIT_TEST(body_that_names_a_share_of_nobody_ends_in_giving_up)
{
    struct sync_toynet *toynet = toynet_of(3);
    struct toynet_node *node = &toynet->nodes[0];
    toynet->nodes[1].served.body_bytes = altered_body;
    toynet_connect(toynet, 0, 1);
    assert_true(toynet_run_until(toynet, 0, SYNC_FETCHING, 10000));
    assert_true(toynet_run_until(toynet, 0, SYNC_COMPARING, 60000));
    assert_true(toy_tip(&node->toy).height < 10);
    assert_int_equal(node->toy.proofs, 0);
    assert_true(node->requests_of[1] < 80);
    // Later, with an honest peer.
    toynet_connect(toynet, 0, 2);
    toynet_run(toynet, 120000);
    assert_true(toynet_same_tip(toynet, 0, 2));
    assert_int_equal(node->faults_of[2], 0);
    toynet_free(toynet);
}

static enum found body_of_the_next_link(void *context, const struct hash256 *id, struct buffer *out)
{
    struct network_chain honest = toy_table(context);
    const struct hash256 *served = id;
    if (hash_equal(id, &toy_link_at(context, 10)->id))
        served = &toy_link_at(context, 11)->id;
    return honest.body_bytes(context, served, out);
}

UNIT_TEST(true_body_in_the_wrong_place_is_a_fault)
{
    struct sync_toynet *toynet = toynet_of(3);
    toynet->nodes[1].served.body_bytes = body_of_the_next_link;
    link_after_fault(toynet);
    expect_synced(toynet, PEER_FAULT_BAD_ANSWER, 1);
    toynet_free(toynet);
}

static enum found unasked_share(void *context, const struct hash256 *, struct buffer *out)
{
    struct network_chain honest = toy_table(context);
    return honest.share_bytes(context, &toy_link_at(context, 1)->id, out);
}

UNIT_TEST(shares_that_were_not_asked_for_are_a_fault)
{
    struct sync_toynet *toynet = toynet_of(3);
    toynet->nodes[1].served.share_bytes = unasked_share;
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 60000));
    assert_true(toynet_same_tip(toynet, 0, 2));
    assert_true(toynet->nodes[0].faults_of[1] >= 1);
    assert_int_equal(toynet->nodes[0].faults_of[2], 0);
    toynet_free(toynet);
}

UNIT_TEST(answers_without_a_question_are_a_fault)
{
    struct sync_toynet *toynet = toynet_of(3);
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 60000));
    struct peer_message message = {.type = PEER_SHARES, .request = 12345};
    toynet_send(toynet, 1, 0, &message);
    toynet_run(toynet, 1000);
    assert_int_equal(toynet->nodes[0].faults[PEER_FAULT_BAD_ANSWER], 1);
    // An answer to a request that was sent to another peer is also unrequested.
    message.request = 1;
    toynet_send(toynet, 1, 0, &message);
    toynet_run(toynet, 1000);
    assert_int_equal(toynet->nodes[0].faults[PEER_FAULT_BAD_ANSWER], 2);
    toynet_free(toynet);
}

UNIT_TEST(proven_chain_that_nobody_shows_does_not_stop_the_pool)
{
    struct sync_toynet *toynet = toynet_of(4);
    toy_copy(&toynet->nodes[1].toy, &toynet->nodes[0].toy);
    toy_grow(&toynet->nodes[1].toy, &(struct toy_growth){.links = 100, .work = 1000, .salt = 4});
    toynet->nodes[1].served.body_bytes = no_body;
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_FETCHING, 10000));
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 30000));
    assert_int_equal(toy_tip(&toynet->nodes[0].toy).height, 200);
    toynet_run(toynet, 20000);
    assert_int_equal(toynet->nodes[0].toy.proofs_begun, 1); // not tried again for a while
    assert_int_equal(toynet->nodes[0].toy.proofs, 0);
    toynet_free(toynet);
}

// Its skeletons are valid, but all its peers serve an invalid grain of link 10.
UNIT_TEST(chain_that_three_peers_show_to_be_invalid_is_not_followed)
{
    struct sync_toynet *toynet = toynet_of(5);
    for (size_t i = 1; i < 4; i++)
        toynet->nodes[i].served.share_bytes = altered_share;
    struct toynet_node *honest = &toynet->nodes[4];
    toy_clear(&honest->toy);
    toy_init(&honest->toy, 77);
    honest->served = toy_table(&honest->toy);
    toy_grow(&honest->toy, &(struct toy_growth){.links = 150, .grains = 2, .work = 900, .salt = 8});
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 120000));
    assert_true(toynet_same_tip(toynet, 0, 4));
    assert_int_equal(toynet->nodes[0].faults[PEER_FAULT_BAD_ANSWER], 3);
    assert_int_equal(toynet->nodes[0].faults_of[4], 0);
    for (size_t i = 1; i < 4; i++)
        assert_int_equal(toynet->nodes[0].faults_of[i], 1);
    toynet_free(toynet);
}

UNIT_TEST(altered_answers_to_lacks_are_a_fault)
{
    struct sync_toynet *toynet = toynet_of(3);
    struct toynet_node *node = &toynet->nodes[0];
    toy_copy(&toynet->nodes[1].toy, &node->toy);
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 10000));
    toynet->nodes[1].served.share_bytes = unasked_share;
    struct toy_spec spec = {
        .anchor = {{9}}, .coin = node->toy.best_header->id, .height = 3, .nonce = 4};
    uint8_t bytes[TOY_SHARE_SIZE];
    toy_make(&spec, bytes);
    struct share_arrival arrival = {.source = 2, .bytes = bytes, .size = sizeof bytes};
    node->served.add_share(&node->toy, &arrival, toynet_now(toynet));
    sync_poke(node->sync, toynet_now(toynet));
    toynet_run(toynet, 500);
    assert_int_equal(node->faults[PEER_FAULT_BAD_ANSWER], 1);
    assert_int_equal(node->faults_of[1], 1);
    toynet_free(toynet);
}

// Gossip has brought the true body, so the link becomes valid while the batch holds a false one.
UNIT_TEST(suspect_body_is_compared_with_that_of_the_valid_link)
{
    struct sync_toynet *toynet = toynet_of(3);
    struct toynet_node *node = &toynet->nodes[0];
    struct toynet_node *honest = &toynet->nodes[1];
    const struct toy_share *link = toy_link_at(&honest->toy, 10);
    toy_add_body(&node->toy, 3, link->body, link->body_size, false);
    honest->served.share_bytes = all_but_one_share;
    toynet->nodes[2].served.share_bytes = all_but_one_share;
    toynet->nodes[2].served.body_bytes = body_of_the_next_link;
    connect_all(toynet);
    while (toy_tip(&node->toy).height < 9)
        toynet_run(toynet, 1);
    honest->served = toy_table(&honest->toy);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 60000));
    assert_true(toynet_same_tip(toynet, 0, 1));
    assert_int_equal(node->faults_of[1], 0);
    toynet_free(toynet);
}

UNIT_TEST(true_body_that_does_not_fit_a_stored_share_costs_nothing)
{
    struct sync_toynet *toynet = toynet_of(3);
    struct toynet_node *node = &toynet->nodes[0];
    const struct toy_share *link = toy_link_at(&toynet->nodes[1].toy, 10);
    struct toy_spec spec = {
        link->anchor_id, link->coin_id, link->height, link->work, 0, nullptr, 0};
    uint8_t bytes[TOY_SHARE_SIZE];
    memcpy(&spec.nonce, link->bytes + 73, sizeof spec.nonce);
    struct hash256 id = toy_make(&spec, bytes); // with another body root
    assert_true(hash_equal(&id, &link->id));
    const struct share_arrival altered = {.source = 9, .bytes = bytes, .size = sizeof bytes};
    toy_add_share(&node->toy, &altered, toynet_now(toynet));
    connect_all(toynet);
    toynet_run(toynet, 15000);
    assert_true(node->toy.stuck > 0);
    assert_int_equal(node->faults[PEER_FAULT_BAD_ANSWER], 0);
    toynet_free(toynet);
}

// Node 1 has proven a chain of its own, and answers just often enough.
static void begin_slow_chain(struct sync_toynet *toynet, uint32_t link_work)
{
    struct toynet_node *slow = &toynet->nodes[1];
    toy_clear(&slow->toy);
    toy_init(&slow->toy, 55);
    toy_grow(&slow->toy, &(struct toy_growth){.links = 10000, .work = link_work, .salt = 9});
    toynet_connect(toynet, 0, 1);
    assert_true(toynet_run_until(toynet, 0, SYNC_FETCHING, 20000));
    slow->latency_ms = 4000;
    for (size_t i = 2; i < toynet->count; i++)
        toynet_connect(toynet, 0, i);
    for (size_t i = 1; i < toynet->count; i++)
        sync_peer_set_outbound(toynet->nodes[0].sync, (uint32_t)i + 1);
}

static uint32_t height_after_a_slow_chain(struct sync_toynet *toynet, uint32_t link_work)
{
    begin_slow_chain(toynet, link_work);
    toynet_run(toynet, 60000);
    return toy_tip(&toynet->nodes[0].toy).height;
}

UNIT_TEST(slow_light_chain_does_not_keep_a_node_from_that_of_most_peers)
{
    struct sync_toynet *toynet = toynet_of(4);
    assert_int_equal(height_after_a_slow_chain(toynet, 1), 200);
    assert_true(toynet_same_tip(toynet, 0, 3));
    toynet_free(toynet);
}

UNIT_TEST(slow_heavy_chain_is_fetched_although_most_peers_lack_it)
{
    struct sync_toynet *toynet = toynet_of(4);
    assert_in_range(height_after_a_slow_chain(toynet, 30), 1, 9999);
    assert_int_equal(toynet->nodes[0].toy.proofs_begun, 1);
    toynet_free(toynet);
}

// The honest peers are late, so only the faulty one has shown a failure.
UNIT_TEST(one_witness_of_three_causes_no_start_from_the_base)
{
    struct sync_toynet *toynet = toynet_of(4);
    toynet->nodes[1].served.share_bytes = altered_share;
    toynet->nodes[2].answers_left = 0;
    toynet->nodes[3].answers_left = 0;
    connect_all(toynet);
    toynet_run(toynet, 200000);
    assert_true(toynet->nodes[0].faults_of[1] > 0);
    assert_int_equal(toynet->nodes[0].toy.stuck, 0);
    toynet_free(toynet);
}

UNIT_TEST(batch_waits_until_the_chain_is_ready_and_no_peer_is_blamed)
{
    struct sync_toynet *toynet = toynet_of(3);
    struct toynet_node *node = &toynet->nodes[0];
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_FETCHING, 10000));
    node->toy.is_busy = true;
    toynet_run(toynet, 45000);
    assert_int_equal(node->toy.shares_judged, 0);
    unsigned requests = REQUESTS(node, PEER_GET_SHARES);
    node->toy.is_busy = false;
    expect_synced(toynet, PEER_FAULT_BAD_ANSWER, 0);
    assert_int_equal(REQUESTS(node, PEER_GET_SHARES), requests);
    toynet_free(toynet);
}

// The last link stays invalid, and lacks nothing. If the disk is late, the link lacks its body
// instead, and the chain is busy with it.
static enum verdict add_all_but_the_tip(void *context, const struct share_arrival *arrival,
                                        struct now now)
{
    struct toy_chain *toy = context;
    if (arrival->body == nullptr || toy->best_count + 1 < plain.links)
        return toy_add_share(context, arrival, now);
    struct share_arrival alone = *arrival;
    alone.body = nullptr;
    toy->is_busy = toy->is_disk_late;
    return toy->is_disk_late ? toy_add_share(context, &alone, now) : VERDICT_UNKNOWN;
}

// Returns when node 0 has added all shares, and waits for the last link.
static struct sync_toynet *toynet_with_pending_tip(bool is_disk_late)
{
    struct sync_toynet *toynet = toynet_of(3);
    struct toynet_node *node = &toynet->nodes[0];
    node->served.add_share = add_all_but_the_tip;
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_FETCHING, 10000));
    node->toy.is_disk_late = is_disk_late;
    toynet_run(toynet, 5000);
    assert_int_equal(toy_tip(&node->toy).height, plain.links - 1);
    return toynet;
}

UNIT_TEST(link_that_stays_invalid_is_fetched_again_after_half_a_minute)
{
    struct sync_toynet *toynet = toynet_with_pending_tip(false);
    struct toynet_node *node = &toynet->nodes[0];
    node->served.add_share = toy_add_share;
    assert_false(toynet_run_until(toynet, 0, SYNC_DONE, 20000));
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 15000));
    assert_true(toynet_same_tip(toynet, 0, 1));
    assert_int_equal(node->faults[PEER_FAULT_BAD_ANSWER], 0);
    toynet_free(toynet);
}

UNIT_TEST(link_is_not_judged_while_it_waits_for_the_disk)
{
    struct sync_toynet *toynet = toynet_with_pending_tip(true);
    toynet->nodes[0].toy.is_busy = false;
    expect_synced(toynet, PEER_FAULT_BAD_ANSWER, 0);
    toynet_free(toynet);
}

UNIT_TEST(time_in_which_a_link_waits_for_the_disk_does_not_count)
{
    struct sync_toynet *toynet = toynet_with_pending_tip(false);
    struct toynet_node *node = &toynet->nodes[0];
    unsigned requests = REQUESTS(node, PEER_GET_BODIES);
    node->toy.is_busy = true;
    toynet_run(toynet, 45000);
    node->toy.is_busy = false;
    toynet_run(toynet, 20000);
    assert_int_equal(REQUESTS(node, PEER_GET_BODIES), requests);
    toynet_free(toynet);
}

// No chain of the tests is then far ahead.
static void tip_with_heavy_links(void *context, struct chain_tip *tip)
{
    toy_table(context).tip(context, tip);
    tip->link_work = u256_from_u64(1000000);
}

UNIT_TEST(small_lead_that_fails_with_all_peers_causes_no_start_from_the_base)
{
    struct sync_toynet *toynet = toynet_of(3);
    struct toynet_node *node = &toynet->nodes[0];
    node->served.tip = tip_with_heavy_links;
    toynet->nodes[1].served.share_bytes = altered_share;
    toynet->nodes[2].served.share_bytes = altered_share;
    connect_all(toynet);
    toynet_run(toynet, 60000);
    assert_true(node->faults_of[1] > 0 && node->faults_of[2] > 0);
    assert_int_equal(node->toy.stuck, 0);
    toynet_free(toynet);
}

// Two of three peers alter a share, and the third is silent.
static size_t calls_of_stuck_with_voter(size_t voter)
{
    struct sync_toynet *toynet = toynet_of(4);
    toynet->nodes[1].served.share_bytes = altered_share;
    toynet->nodes[2].served.share_bytes = altered_share;
    toynet->nodes[3].answers_left = 0;
    toynet->nodes[voter].has_vote = true;
    connect_all(toynet);
    toynet_run(toynet, 200000);
    size_t calls = toynet->nodes[0].toy.stuck;
    toynet_free(toynet);
    return calls;
}

UNIT_TEST(only_voters_cause_a_start_from_the_base)
{
    assert_true(calls_of_stuck_with_voter(1) > 0);
    assert_int_equal(calls_of_stuck_with_voter(3), 0);
}

UNIT_TEST(start_from_the_base_begins_at_once)
{
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    node->toy.starts_from_base = true;
    toynet->nodes[1].served.share_bytes = altered_share;
    connect_all(toynet);
    while (node->toy.stuck == 0 && toynet->ms < 60000)
        toynet_run(toynet, 100);
    toynet_run(toynet, 1000);
    assert_int_equal(node->toy.proofs_begun, 2);
    toynet_free(toynet);
}

static enum found body_with_a_wrong_count(void *context, const struct hash256 *id,
                                          struct buffer *out)
{
    size_t start = out->size;
    enum found found = toy_table(context).body_bytes(context, id, out);
    out->data[start]++;
    return found;
}

UNIT_TEST(malformed_body_is_a_fault_at_once)
{
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    toynet->nodes[1].served.body_bytes = body_with_a_wrong_count;
    connect_all(toynet);
    toynet_run(toynet, 5000);
    assert_true(node->faults[PEER_FAULT_BAD_ANSWER] > 0);
    assert_int_equal(REQUESTS(node, PEER_GET_SHARES), 0);
    toynet_free(toynet);
}

// The empty links make the node expect small bodies, so one batch gets too many shares.
UNIT_TEST(batch_with_too_many_shares_is_fetched_in_parts)
{
    struct sync_toynet *toynet = toynet_new(2);
    toynet_add_sync(toynet, 0);
    toy_grow(&toynet->nodes[1].toy, &(struct toy_growth){.links = 800, .work = 5});
    toy_grow(&toynet->nodes[1].toy,
             &(struct toy_growth){.links = 40, .grains = 300, .work = 5, .salt = 3});
    connect_all(toynet);
    expect_synced(toynet, PEER_FAULT_BAD_ANSWER, 0);
    assert_int_equal(toynet->nodes[0].toy.proofs_begun, 1);
    toynet_free(toynet);
}

static enum chain_fetch never_done(struct chain_proof *, struct now)
{
    return CHAIN_FETCH_LACKS_LINKS;
}

static enum chain_fetch refused(struct chain_proof *, struct now)
{
    return CHAIN_FETCH_REFUSED;
}

UNIT_TEST(fetch_ends_if_the_chain_wants_more_links_than_were_proven)
{
    struct sync_toynet *toynet = toynet_of(2);
    toynet->nodes[0].served.proof_fetched = never_done;
    connect_all(toynet);
    expect_synced(toynet, PEER_FAULT_BAD_ANSWER, 0);
    assert_int_equal(toynet->nodes[0].toy.proofs, 0);
    toynet_free(toynet);
}

UNIT_TEST(chain_that_is_not_followed_is_ignored_for_a_minute)
{
    struct sync_toynet *toynet = toynet_of(3);
    struct toynet_node *node = &toynet->nodes[0];
    node->served.proof_fetched = refused;
    connect_all(toynet);
    toynet_run(toynet, 60000);
    assert_int_equal(node->toy.proofs_begun, 1);
    toynet_run(toynet, 10000);
    assert_int_equal(node->toy.proofs_begun, 2);
    toynet_free(toynet);
}

static enum found each_share_altered(void *context, const struct hash256 *id, struct buffer *out)
{
    enum found found = toy_table(context).share_bytes(context, id, out);
    out->data[out->size - 1] ^= 1;
    return found;
}

UNIT_TEST(batches_whose_links_arrive_by_gossip_are_dropped)
{
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    toy_grow(&toynet->nodes[1].toy, &(struct toy_growth){.links = 2000, .work = 5, .salt = 3});
    toynet->nodes[1].served.share_bytes = each_share_altered; // so that batches start again
    node->served.proof_fetched = never_done;
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_FETCHING, 10000));
    unsigned requests = REQUESTS(node, PEER_GET_BODIES);
    toy_copy(&toynet->nodes[1].toy, &node->toy);
    toynet_run(toynet, 2000);
    assert_int_equal(node->toy.proofs, 0);
    assert_int_equal(REQUESTS(node, PEER_GET_BODIES), requests);
    toynet_free(toynet);
}

UNIT_TEST(batch_is_requested_again_after_a_full_queue)
{
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_FETCHING, 10000));
    node->is_full = true;
    toynet_run(toynet, 1000);
    node->is_full = false;
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 3000));
    assert_true(toynet_same_tip(toynet, 0, 1));
    toynet_free(toynet);
}

UNIT_TEST(batch_that_reconnecting_peers_spoil_is_given_up_at_last)
{
    struct sync_toynet *toynet = toynet_new(3);
    struct toynet_node *node = &toynet->nodes[0];
    toynet_add_sync(toynet, 0);
    for (size_t i = 1; i < 3; i++) {
        toy_grow(&toynet->nodes[i].toy, &(struct toy_growth){.links = 10, .grains = 2, .work = 5});
        toynet->nodes[i].served.share_bytes = altered_share;
    }
    connect_all(toynet);
    for (size_t turn = 0; turn < 6000; turn++) {
        size_t peer = 1 + turn % 2;
        toynet_run(toynet, 5);
        if (node->faults_of[peer] == 0)
            continue;
        node->faults_of[peer] = 0;
        toynet_disconnect(toynet, 0, peer);
        toynet_connect(toynet, 0, peer);
    }
    assert_int_equal(node->faults[PEER_FAULT_BAD_ANSWER], FAILURES_MAX);
    toynet_free(toynet);
}

static bool no_recent_work(const struct chain_proof *, uint32_t, struct u256 *work)
{
    *work = u256_from_u64(0);
    return true;
}

// The chain has more work than that of the others, but none at the coin height of their claims.
UNIT_TEST(slow_chain_is_outvoted_by_its_recent_work)
{
    struct sync_toynet *toynet = toynet_of(4);
    begin_slow_chain(toynet, 30);
    toynet->nodes[0].served.proof_work = no_recent_work;
    toynet_run(toynet, 31000);
    assert_int_equal(sync_find_peer(toynet->nodes[0].sync, 2)->failed_fetches, 1);
    toynet_free(toynet);
}

UNIT_TEST(only_the_first_batch_grows_while_memory_is_full)
{
    const size_t large = 8u << 20;
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    const struct fetching *fetching = &node->sync->fetching;
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_FETCHING, 10000));
    node->toy.is_busy = true;
    toynet_run(toynet, 1);
    assert_true(fetching->count >= 3);
    for (size_t i = 0; i < 3; i++)
        assert_true(buffer_reserve(&fetching->batches[i]->bytes, large));
    toynet_run(toynet, 1000);
    assert_true(sync_batch_memory(fetching->batches[0]) > large);
    assert_true(sync_batch_memory(fetching->batches[1]) < large); // it has started again
    node->toy.is_busy = false;
    expect_synced(toynet, PEER_FAULT_BAD_ANSWER, 0);
    toynet_free(toynet);
}

// The last link stands for a side link: the peer has its body, and the first batch does not.
static bool anchor_on_the_last_link(const struct chain_proof *proof, const struct bytes_view *,
                                    struct hash256 *id)
{
    return toy_table(nullptr).proof_link(proof, plain.links, id);
}

UNIT_TEST(side_body_that_is_no_longer_awaited_costs_its_sender_nothing)
{
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    node->served.side_anchor = anchor_on_the_last_link;
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_FETCHING, 10000));
    node->toy.is_busy = true;
    const struct batch *batch = node->sync->fetching.batches[0];
    while (batch->stage < BATCH_WANTS_SIDE_BODIES)
        toynet_run(toynet, 1);
    toynet->nodes[1].latency_ms = 4000;
    toynet_run(toynet, 3000);
    assert_true(sync_batch_is_received(batch) && batch->requests == 1);
    toynet->nodes[1].latency_ms = 20;
    toynet_run(toynet, 2000);
    assert_int_equal(batch->requests, 0);
    node->toy.is_busy = false;
    expect_synced(toynet, PEER_FAULT_BAD_ANSWER, 0);
    toynet_free(toynet);
}

// A share of node 2 waits for one that no peer has.
static size_t lack_of_node_2(void *, const struct link_lack *wanted, struct hash256 *ids,
                             uint32_t *sources, size_t)
{
    ids[0] = (struct hash256){{9}};
    sources[0] = 3;
    return wanted->kind == MISSING_SHARE ? 1 : 0;
}

UNIT_TEST(sender_of_a_waiting_share_is_suspected_before_that_of_the_link)
{
    struct sync_toynet *toynet = toynet_of(3);
    struct toynet_node *node = &toynet->nodes[0];
    node->served.add_share = add_all_but_the_tip;
    toynet_connect(toynet, 0, 1);
    toynet_run(toynet, 8000);
    assert_int_equal(toy_tip(&node->toy).height, plain.links - 1);
    toynet_connect(toynet, 0, 2);
    node->served.link_lacking = lack_of_node_2;
    const struct batch *batch = node->sync->fetching.batches[0];
    for (unsigned failures = 1; failures <= 2; failures++) {
        while (batch->failures < failures)
            toynet_run(toynet, 1);
        assert_true(peer_set_has(&batch->failed, 1));
        assert_int_equal(peer_set_has(&batch->failed, 0), failures == 2);
    }
    toynet_free(toynet);
}

UNIT_TEST(body_that_does_not_fit_into_its_batch_stays_missing)
{
    static const uint8_t items[] = {1, 0, 0, 0, 0}; // one body without grains
    struct hash256 id = {{9}};
    const struct peer_message answer = {
        .type = PEER_BODIES, .ids = {id.bytes, sizeof id}, .items = {items, sizeof items}};
    for (size_t room = 0; room <= 1; room++) {
        size_t added;
        struct batch *batch = sync_batch_new(1);
        batch->bodies[batch->links_count++].id = id;
        assert_true(buffer_reserve(&batch->bytes, BATCH_BYTES_MAX));
        batch->bytes.size = BATCH_BYTES_MAX - room;
        assert_true(sync_batch_add_bodies(batch, &answer, 2, &added));
        assert_int_equal(added, room);
        assert_int_equal(batch->bodies[0].size, room);
        sync_batch_free(batch);
    }
}

// A batch outlasts FAILURES_MAX failures if the share-chain waits for the daemon at that time.
UNIT_TEST(batch_remembers_a_bounded_number_of_suspects)
{
    struct batch *batch = sync_batch_new(1);
    write_u8(&batch->bytes, 0);
    batch->bodies[batch->links_count++].size = 1;
    for (size_t i = 0; i <= FAILURES_MAX; i++)
        sync_batch_suspect(batch, 0);
    assert_int_equal(batch->suspects_count, FAILURES_MAX);
    assert_int_equal(batch->rounds, 0);
    sync_batch_free(batch);
}

// Without this deadline, the engine would look at the claim every millisecond.
UNIT_TEST(claim_of_a_peer_with_a_full_queue_waits_for_its_retry)
{
    struct sync_toynet *toynet = toynet_of(2);
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 120000));
    struct sync *sync = toynet->nodes[0].sync;
    struct sync_peer *peer = sync_find_peer(sync, 2);
    peer->claims_more = true;
    peer->better_since = (struct mono_time){};
    peer->full_until = mono_after(toynet_now(toynet).mono, FULL_RETRY_MS);
    assert_int_equal(sync_claim_deadline(sync).ms, peer->full_until.ms);
    toynet_free(toynet);
}

UNIT_TEST(request_numbers_wrap_around)
{
    struct sync_toynet *toynet = toynet_of(2);
    toynet->nodes[0].sync->last_request = UINT32_MAX;
    connect_all(toynet);
    expect_synced(toynet, PEER_FAULT_BAD_ANSWER, 0);
    toynet_free(toynet);
}
