// Answers to requests for missing objects: which of them are a fault of the peer.
#include "tests/unit/dht/sync/sync_hostile.h"

// Node 0 is synced with node 1, which then gets one more link, on a new coin header.
static struct world *world_one_link_behind(uint32_t oldest)
{
    struct world *world = world_of(2);
    struct world_node *peer = &world->nodes[1];
    toy_copy(&peer->toy, &world->nodes[0].toy);
    peer->claim = toy_tip(&peer->toy);
    peer->claim.oldest = oldest;
    connect_all(world);
    assert_true(world_run_until(world, 0, SYNC_DONE, 10000));
    toy_grow(&peer->toy, &(struct toy_growth){.links = 1, .work = 1000, .salt = 3});
    return world;
}

static void give_share(struct world *world, const uint8_t *bytes)
{
    const struct share_arrival arrival = {.source = 2, .bytes = bytes, .size = TOY_SHARE_SIZE};
    toy_add_share(&world->nodes[0].toy, &arrival, world_now(world));
    sync_poke(world->nodes[0].sync, world_now(world));
}

static const uint8_t *new_link(const struct world *world)
{
    return toy_link_at(&world->nodes[1].toy, plain.links + 1)->bytes;
}

static void give_new_header(struct world *world)
{
    toy_add_headers(&world->nodes[0].toy, 0, world->nodes[1].toy.best_header->bytes, 1,
                    world_now(world));
}

// Node 0 then lacks the new link.
static void give_grain_on_new_link(struct world *world)
{
    const struct toy_chain *toy = &world->nodes[1].toy;
    const struct toy_spec spec = {
        .anchor = toy_tip(toy).id, .coin = toy->best_header->id, .height = plain.links + 2};
    uint8_t bytes[TOY_SHARE_SIZE];
    toy_make(&spec, bytes);
    give_new_header(world);
    give_share(world, bytes);
}

static enum found altered_share(void *context, const struct hash256 *id, struct buffer *out)
{
    enum found found = toy_table(context).share_bytes(context, id, out);
    out->data[out->size - 1] ^= 1;
    return found;
}

static unsigned faults_for_altered_share(uint32_t oldest)
{
    struct world *world = world_one_link_behind(oldest);
    struct world_node *node = &world->nodes[0];
    // The peer claims a height far above the share, and so need not have checked that.
    node->served.checked_links = 10;
    world->nodes[1].claim.height += 1000;
    world_hello(world, 1);
    world->nodes[1].served.share_bytes = altered_share;
    give_grain_on_new_link(world);
    world_run(world, 500);
    assert_int_equal(REQUESTS(node, PEER_GET_SHARES), 1);
    unsigned faults = node->faults[PEER_FAULT_BAD_ANSWER];
    world_free(world);
    return faults;
}

static void invalid_share_is_a_fault_only_if_the_peer_has_checked_it(void **state)
{
    (void)state;
    assert_int_equal(faults_for_altered_share(1), 1);
    assert_int_equal(faults_for_altered_share(2), 0);
}

static void share_that_gossip_brings_before_the_answer_is_no_fault(void **state)
{
    (void)state;
    struct world *world = world_one_link_behind(1);
    struct world_node *node = &world->nodes[0];
    world->nodes[1].latency_ms = 1000;
    give_grain_on_new_link(world);
    run_until_requests(world, PEER_GET_SHARES, 1);
    give_share(world, new_link(world));
    world_run(world, 5000);
    assert_true(world_same_tip(world, 0, 1));
    assert_int_equal(node->faults_of[1], 0);
    world_free(world);
}

static enum found bad_header(void *context, const struct hash256 *wanted,
                             const struct locator *locator, size_t count_max, struct buffer *out)
{
    enum found found = toy_table(context).headers_after(context, wanted, locator, count_max, out);
    out->data[out->size - 1] = 1;
    return found;
}

static void header_is_requested_late_and_an_invalid_one_is_a_fault(void **state)
{
    (void)state;
    struct world *world = world_one_link_behind(1);
    struct world_node *node = &world->nodes[0];
    world->nodes[1].served.headers_after = bad_header;
    give_share(world, new_link(world));
    world_run(world, SYNC_LACK_RETRY_MS - 1);
    assert_int_equal(REQUESTS(node, PEER_GET_HEADERS), 0);
    world_run(world, 500);
    assert_int_equal(node->faults[PEER_FAULT_BAD_HEADERS], 1);
    world_free(world);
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
    struct world *world = world_one_link_behind(1);
    struct world_node *node = &world->nodes[0];
    const struct toy_spec spec = {.anchor = toy_tip(&node->toy).id,
                                  .coin = node->toy.best_header->id,
                                  .height = plain.links + 1,
                                  .work = 1,
                                  .body = item,
                                  .body_size = sizeof item};
    uint8_t link[TOY_SHARE_SIZE];
    toy_make(&spec, link);
    give_share(world, link);
    run_until_requests(world, PEER_GET_BODIES, 1);
    sync_receive(node->sync, 2, &answer, world_now(world));
    unsigned faults = node->faults[PEER_FAULT_BAD_ANSWER];
    world_free(world);
    return faults;
}

static void body_of_another_link_or_without_an_id_is_a_fault(void **state)
{
    (void)state;
    assert_int_equal(faults_for_wrong_body(1), 1);
    assert_int_equal(faults_for_wrong_body(0), 1);
}

static void give_invented_grains(struct world *world)
{
    for (size_t i = 0; i < CHAIN_LACKING_MAX; i++) {
        const struct toy_spec spec = {.anchor = {{9, (uint8_t)i}},
                                      .coin = world->nodes[0].toy.best_header->id};
        uint8_t bytes[TOY_SHARE_SIZE];
        toy_make(&spec, bytes);
        give_share(world, bytes);
    }
}

static void answer_for_a_share_that_a_full_list_has_dropped_is_no_fault(void **state)
{
    (void)state;
    struct world *world = world_one_link_behind(1);
    struct world_node *node = &world->nodes[0];
    world->nodes[1].latency_ms = 1000;
    give_grain_on_new_link(world);
    run_until_requests(world, PEER_GET_SHARES, 1);
    toy_forget_source(&node->toy, 2);
    give_invented_grains(world);
    world_run(world, 900);
    assert_int_equal(REQUESTS(node, PEER_GET_SHARES), 1); // one request of a kind at a time
    world_run(world, 500);
    assert_int_equal(node->faults_of[1], 0);
    world_free(world);
}

static void answer_for_a_batch_is_dropped_after_the_fetch_has_ended(void **state)
{
    (void)state;
    struct world *world = world_new(2);
    struct world_node *node = &world->nodes[0];
    struct sync_stats stats = {.lacking = 0};
    world_add_sync(world, 0);
    toy_grow(&world->nodes[1].toy,
             &(struct toy_growth){.links = 20, .grains = 2, .work = 5, .lost_every = 5});
    connect_all(world);
    while (stats.lacking == 0 && world->ms < 60000) {
        world_run(world, 1);
        sync_stats(node->sync, &stats);
    }
    assert_int_equal(node->phase, SYNC_FETCHING);
    toy_copy(&world->nodes[1].toy, &node->toy);
    expect_synced(world, PEER_FAULT_BAD_ANSWER, 0);
    world_run(world, 1000);
    assert_int_equal(node->toy.shares_judged, 0);
    assert_int_equal(node->faults_of[1], 0);
    world_free(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(invalid_share_is_a_fault_only_if_the_peer_has_checked_it),
        cmocka_unit_test(share_that_gossip_brings_before_the_answer_is_no_fault),
        cmocka_unit_test(header_is_requested_late_and_an_invalid_one_is_a_fault),
        cmocka_unit_test(body_of_another_link_or_without_an_id_is_a_fault),
        cmocka_unit_test(answer_for_a_share_that_a_full_list_has_dropped_is_no_fault),
        cmocka_unit_test(answer_for_a_batch_is_dropped_after_the_fetch_has_ended),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
