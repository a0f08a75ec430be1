// Answers to requests for missing objects: which of them are a fault of the peer.
#include "tests/support/unit.h"
#include "tests/unit/dht/sync/hostile.h"

// Node 0 is synced with node 1, which then gets one more link, on a new coin header.
static struct sync_toynet *toynet_one_link_behind(uint32_t oldest)
{
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *peer = &toynet->nodes[1];
    toy_copy(&peer->toy, &toynet->nodes[0].toy);
    peer->claim = toy_tip(&peer->toy);
    peer->claim.oldest = oldest;
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 10000));
    toy_grow(&peer->toy, &(struct toy_growth){.links = 1, .work = 1000, .salt = 3});
    return toynet;
}

static void give_share(struct sync_toynet *toynet, const uint8_t *bytes)
{
    const struct share_arrival arrival = {.source = 2, .bytes = bytes, .size = TOY_SHARE_SIZE};
    toy_add_share(&toynet->nodes[0].toy, &arrival, toynet_now(toynet));
    sync_poke(toynet->nodes[0].sync, toynet_now(toynet));
}

static const uint8_t *new_link(const struct sync_toynet *toynet)
{
    return toy_link_at(&toynet->nodes[1].toy, plain.links + 1)->bytes;
}

static void give_new_header(struct sync_toynet *toynet)
{
    toy_add_headers(&toynet->nodes[0].toy, 0, toynet->nodes[1].toy.best_header->bytes, 1,
                    toynet_now(toynet));
}

// Node 0 then lacks the new link.
static void give_grain_on_new_link(struct sync_toynet *toynet)
{
    const struct toy_chain *toy = &toynet->nodes[1].toy;
    const struct toy_spec spec = {
        .anchor = toy_tip(toy).id, .coin = toy->best_header->id, .height = plain.links + 2};
    uint8_t bytes[TOY_SHARE_SIZE];
    toy_make(&spec, bytes);
    give_new_header(toynet);
    give_share(toynet, bytes);
}

static enum found altered_share(void *context, const struct hash256 *id, struct buffer *out)
{
    enum found found = toy_table(context).share_bytes(context, id, out);
    out->data[out->size - 1] ^= 1;
    return found;
}

static unsigned faults_for_altered_share(uint32_t oldest)
{
    struct sync_toynet *toynet = toynet_one_link_behind(oldest);
    struct toynet_node *node = &toynet->nodes[0];
    // The peer claims a height far above the share, and so need not have checked that.
    node->served.checked_links = 10;
    toynet->nodes[1].claim.height += 1000;
    toynet_hello(toynet, 1);
    toynet->nodes[1].served.share_bytes = altered_share;
    give_grain_on_new_link(toynet);
    toynet_run(toynet, 500);
    assert_int_equal(REQUESTS(node, PEER_GET_SHARES), 1);
    unsigned faults = node->faults[PEER_FAULT_BAD_ANSWER];
    toynet_free(toynet);
    return faults;
}

UNIT_TEST(invalid_share_is_a_fault_only_if_the_peer_has_checked_it)
{
    assert_int_equal(faults_for_altered_share(1), 1);
    assert_int_equal(faults_for_altered_share(2), 0);
}

UNIT_TEST(share_that_gossip_brings_before_the_answer_is_no_fault)
{
    struct sync_toynet *toynet = toynet_one_link_behind(1);
    struct toynet_node *node = &toynet->nodes[0];
    toynet->nodes[1].latency_ms = 1000;
    give_grain_on_new_link(toynet);
    run_until_requests(toynet, PEER_GET_SHARES, 1);
    give_share(toynet, new_link(toynet));
    toynet_run(toynet, 5000);
    assert_true(toynet_same_tip(toynet, 0, 1));
    assert_int_equal(node->faults_of[1], 0);
    toynet_free(toynet);
}

static enum found bad_header(void *context, const struct hash256 *wanted,
                             const struct locator *locator, size_t count_max, struct buffer *out)
{
    enum found found = toy_table(context).headers_after(context, wanted, locator, count_max, out);
    out->data[out->size - 1] = 1;
    return found;
}

UNIT_TEST(header_is_requested_late_and_an_invalid_one_is_a_fault)
{
    struct sync_toynet *toynet = toynet_one_link_behind(1);
    struct toynet_node *node = &toynet->nodes[0];
    toynet->nodes[1].served.headers_after = bad_header;
    give_share(toynet, new_link(toynet));
    toynet_run(toynet, SYNC_LACK_RETRY_MS - 1);
    assert_int_equal(REQUESTS(node, PEER_GET_HEADERS), 0);
    toynet_run(toynet, 500);
    assert_int_equal(node->faults[PEER_FAULT_BAD_HEADERS], 1);
    toynet_free(toynet);
}

// Node 1 answers the first request of node 0 with an empty body and this many ids of another link.
static unsigned faults_for_wrong_body(size_t ids_count)
{
    static const uint8_t item[] = {1, 0, 0, 0, 0};
    const struct hash256 other = {{9}};
    const struct peer_message answer = {.type = PEER_BODIES,
                                        .request = 1,
                                        .ids = {other.bytes, ids_count * sizeof other},
                                        .items = {item, sizeof item}};
    struct sync_toynet *toynet = toynet_one_link_behind(1);
    struct toynet_node *node = &toynet->nodes[0];
    const struct toy_spec spec = {.anchor = toy_tip(&node->toy).id,
                                  .coin = node->toy.best_header->id,
                                  .height = plain.links + 1,
                                  .work = 1,
                                  .body = item,
                                  .body_size = sizeof item};
    uint8_t link[TOY_SHARE_SIZE];
    toy_make(&spec, link);
    give_share(toynet, link);
    run_until_requests(toynet, PEER_GET_BODIES, 1);
    sync_receive(node->sync, 2, &answer, toynet_now(toynet));
    unsigned faults = node->faults[PEER_FAULT_BAD_ANSWER];
    toynet_free(toynet);
    return faults;
}

UNIT_TEST(body_of_another_link_or_without_an_id_is_a_fault)
{
    assert_int_equal(faults_for_wrong_body(1), 1);
    assert_int_equal(faults_for_wrong_body(0), 1);
}

static void give_invented_grains(struct sync_toynet *toynet)
{
    for (size_t i = 0; i < CHAIN_LACKING_MAX; i++) {
        const struct toy_spec spec = {.anchor = {{9, (uint8_t)i}},
                                      .coin = toynet->nodes[0].toy.best_header->id};
        uint8_t bytes[TOY_SHARE_SIZE];
        toy_make(&spec, bytes);
        give_share(toynet, bytes);
    }
}

UNIT_TEST(answer_for_a_share_that_a_full_list_has_dropped_is_no_fault)
{
    struct sync_toynet *toynet = toynet_one_link_behind(1);
    struct toynet_node *node = &toynet->nodes[0];
    toynet->nodes[1].latency_ms = 1000;
    give_grain_on_new_link(toynet);
    run_until_requests(toynet, PEER_GET_SHARES, 1);
    toy_forget_source(&node->toy, 2);
    give_invented_grains(toynet);
    toynet_run(toynet, 900);
    assert_int_equal(REQUESTS(node, PEER_GET_SHARES), 1); // one request of a kind at a time
    toynet_run(toynet, 500);
    assert_int_equal(node->faults_of[1], 0);
    toynet_free(toynet);
}

UNIT_TEST(answer_for_a_batch_is_dropped_after_the_fetch_has_ended)
{
    struct sync_toynet *toynet = toynet_new(2);
    struct toynet_node *node = &toynet->nodes[0];
    struct sync_stats stats = {.lacking = 0};
    toynet_add_sync(toynet, 0);
    toy_grow(&toynet->nodes[1].toy,
             &(struct toy_growth){.links = 20, .grains = 2, .work = 5, .lost_every = 5});
    connect_all(toynet);
    while (stats.lacking == 0 && toynet->ms < 60000) {
        toynet_run(toynet, 1);
        sync_stats(node->sync, &stats);
    }
    assert_int_equal(node->phase, SYNC_FETCHING);
    toy_copy(&toynet->nodes[1].toy, &node->toy);
    expect_synced(toynet, PEER_FAULT_BAD_ANSWER, 0);
    toynet_run(toynet, 1000);
    assert_int_equal(node->toy.shares_judged, 0);
    assert_int_equal(node->faults_of[1], 0);
    toynet_free(toynet);
}
