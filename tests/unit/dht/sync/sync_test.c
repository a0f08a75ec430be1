// Sync between honest nodes: requests, their order and receivers, and the same chain everywhere in
// the end.
#include <string.h>
#include "tests/support/unit.h"
#include "tests/unit/dht/sync/toynet.h"

#define REQUESTS(node, type) ((node)->requests[(type) - PEER_HELLO])

static const struct toy_growth plain = {.links = 300, .grains = 20, .work = 1000};

// Nodes 1.. have the same chain, node 0 has only an engine. All are its peers.
static struct sync_toynet *toynet_of(size_t count, const struct toy_growth *growth)
{
    struct sync_toynet *toynet = toynet_new(count);
    toynet_add_sync(toynet, 0);
    toy_grow(&toynet->nodes[1].toy, growth);
    for (size_t i = 2; i < count; i++)
        toy_copy(&toynet->nodes[1].toy, &toynet->nodes[i].toy);
    return toynet;
}

static void connect_all(struct sync_toynet *toynet)
{
    for (size_t i = 1; i < toynet->count; i++)
        toynet_connect(toynet, 0, i);
}

static unsigned all_faults(const struct toynet_node *node)
{
    unsigned sum = 0;
    for (size_t i = 0; i < 4; i++)
        sum += node->faults[i];
    return sum;
}

UNIT_TEST(new_node_catches_up_from_four_peers_at_once)
{
    struct sync_toynet *toynet = toynet_of(5, &plain);
    struct toynet_node *node = &toynet->nodes[0];
    assert_int_equal(node->phase, SYNC_ALONE);
    connect_all(toynet);
    assert_int_equal(node->phase, SYNC_COMPARING);
    assert_true(toynet_run_until(toynet, 0, SYNC_FETCHING, 5000));
    assert_true(sync_is_far_behind(node->sync));
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 20000));
    assert_false(sync_is_far_behind(node->sync));
    assert_true(toynet_same_tip(toynet, 0, 1));
    assert_true(toy_is_whole(&node->toy, 1));
    assert_int_equal(all_faults(node), 0);
    for (size_t i = 1; i < 5; i++)
        assert_true(node->requests_of[i] >= 4); // bodies and shares of at least two batches
    // Each link and grain arrived once and was validated once.
    assert_int_equal(node->toy.shares_judged, 300 * 21);
    toynet_free(toynet);
}

static enum verdict add_without_body(void *context, const struct share_arrival *arrival,
                                     struct now now)
{
    struct share_arrival bare = *arrival;
    bare.body = nullptr;
    return toy_add_share(context, &bare, now);
}

// Such as a link that was held until its time had come.
UNIT_TEST(link_that_comes_without_its_body_is_nobodys_fault)
{
    struct sync_toynet *toynet = toynet_of(3, &plain);
    toynet->nodes[0].served.add_share = add_without_body;
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 60000));
    assert_true(toynet_same_tip(toynet, 0, 1));
    assert_int_equal(all_faults(&toynet->nodes[0]), 0);
    toynet_free(toynet);
}

UNIT_TEST(equal_tips_need_no_request)
{
    struct sync_toynet *toynet = toynet_of(4, &plain);
    struct toynet_node *node = &toynet->nodes[0];
    toy_copy(&toynet->nodes[1].toy, &node->toy);
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, SYNC_COMPARE_MS));
    toynet_run(toynet, 100000);
    for (size_t i = 1; i < 4; i++)
        assert_int_equal(node->requests_of[i], 0);
    toynet_free(toynet);
}

UNIT_TEST(one_peer_is_waited_with_for_others)
{
    struct sync_toynet *toynet = toynet_of(2, &plain);
    connect_all(toynet);
    toynet_run(toynet, SYNC_COMPARE_MS - 100);
    assert_int_equal(toynet->nodes[0].requests_of[1], 0);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 20000));
    assert_true(toynet_same_tip(toynet, 0, 1));
    toynet_free(toynet);
}

UNIT_TEST(peer_that_mined_on_since_its_hello_is_asked_at_once)
{
    static const struct toy_growth more = {.links = 3, .grains = 20, .work = 1000};
    static const struct toy_growth few = {.links = 12, .grains = 20, .work = 1000};
    struct sync_toynet *toynet = toynet_of(2, &few);
    connect_all(toynet);
    toynet_run(toynet, 1000);
    toy_grow(&toynet->nodes[1].toy, &more); // without announcing it
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, SYNC_COMPARE_MS + 1000));
    assert_true(toynet_same_tip(toynet, 0, 1));
    assert_int_equal(all_faults(&toynet->nodes[0]), 0);
    toynet_free(toynet);
}

UNIT_TEST(nothing_is_fetched_before_it_is_proven)
{
    struct toy_growth growth = {.links = 1400, .work = 5};
    struct sync_toynet *toynet = toynet_of(2, &growth);
    struct toynet_node *node = &toynet->nodes[0];
    // Two requests for skeletons and one for headers; the whole chain takes three answers.
    toynet->nodes[1].answers_left = 3;
    connect_all(toynet);
    toynet_run(toynet, SYNC_COMPARE_MS + 5000);
    assert_int_equal(node->phase, SYNC_PROVING);
    struct sync_stats stats;
    sync_stats(node->sync, &stats);
    assert_true(stats.proven_height >= 512);
    assert_int_equal(stats.target_height, 1400);
    toynet_run(toynet, 60000);
    assert_int_equal(REQUESTS(node, PEER_GET_BODIES), 0);
    assert_int_equal(REQUESTS(node, PEER_GET_SHARES), 0);
    assert_int_equal(node->toy.shares_judged, 0);
    assert_int_equal(node->faults_of[1], 0);
    // The part that is proven shows that the node is behind.
    assert_int_equal(node->phase, SYNC_COMPARING);
    toynet_free(toynet);
}

UNIT_TEST(headers_are_asked_for_when_a_skeleton_needs_them)
{
    struct sync_toynet *toynet = toynet_of(2, &plain);
    struct toynet_node *node = &toynet->nodes[0];
    assert_int_equal(node->toy.best_header->height, 0);
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 30000));
    assert_true(REQUESTS(node, PEER_GET_HEADERS) >= 1);
    assert_int_equal(node->toy.best_header->height, toynet->nodes[1].toy.best_header->height);
    toynet_free(toynet);
}

UNIT_TEST(more_headers_than_one_answer_holds_are_fetched)
{
    struct sync_toynet *toynet = toynet_of(2, &(struct toy_growth){.links = 3, .work = 1});
    struct toy_chain *toy = &toynet->nodes[1].toy;
    struct network_chain table = toy_table(toy);
    for (uint64_t i = 0; i < 5000; i++) {
        uint8_t header[CHAIN_HEADER_SIZE];
        toy_make_header(&toy->best_header->id, 900000 + i, header);
        assert_int_equal(table.add_headers(toy, 0, header, 1, (struct now){}), VERDICT_VALID);
    }
    toy_grow(toy, &(struct toy_growth){.links = 3, .work = 1, .salt = 1});
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 30000));
    assert_true(toynet_same_tip(toynet, 0, 1));
    assert_true(REQUESTS(&toynet->nodes[0], PEER_GET_HEADERS) >= 3);
    assert_int_equal(all_faults(&toynet->nodes[0]), 0);
    toynet_free(toynet);
}

UNIT_TEST(grains_on_blocks_that_lost_are_fetched_with_their_headers)
{
    struct toy_growth growth = {.links = 60, .grains = 4, .work = 9, .has_stale_headers = true};
    struct sync_toynet *toynet = toynet_of(3, &growth);
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 60000));
    assert_true(toynet_same_tip(toynet, 0, 1));
    assert_true(toy_is_whole(&toynet->nodes[0].toy, 1));
    assert_int_equal(all_faults(&toynet->nodes[0]), 0);
    toynet_free(toynet);
}

UNIT_TEST(links_that_lost_bring_their_bodies)
{
    struct toy_growth growth = {.links = 100, .grains = 6, .work = 9, .lost_every = 7};
    struct sync_toynet *toynet = toynet_of(4, &growth);
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 60000));
    assert_true(toynet_same_tip(toynet, 0, 1));
    assert_true(toy_is_whole(&toynet->nodes[0].toy, 1));
    assert_int_equal(all_faults(&toynet->nodes[0]), 0);
    toynet_free(toynet);
}

UNIT_TEST(heavier_fork_is_switched_to_though_it_is_shorter)
{
    struct sync_toynet *toynet = toynet_of(3, &plain);
    struct toynet_node *node = &toynet->nodes[0];
    toy_copy(&toynet->nodes[1].toy, &node->toy);
    toy_grow(&node->toy, &(struct toy_growth){.links = 40, .grains = 3, .work = 1000, .salt = 5});
    toy_grow(&toynet->nodes[1].toy,
             &(struct toy_growth){.links = 30, .grains = 3, .work = 2000, .salt = 6});
    toy_copy(&toynet->nodes[1].toy, &toynet->nodes[2].toy);
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 30000));
    assert_true(toynet_same_tip(toynet, 0, 1));
    assert_int_equal(toy_tip(&node->toy).height, 330);
    assert_true(toy_is_whole(&node->toy, 1));
    // From the fork on, not from the beginning.
    assert_int_equal(node->toy.shares_judged, 40 * 4 + 30 * 4);
    toynet_free(toynet);
}

UNIT_TEST(heavy_links_take_several_requests)
{
    struct toy_growth growth = {.links = 8, .grains = 3000, .work = 9};
    struct sync_toynet *toynet = toynet_of(3, &growth);
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 60000));
    assert_true(toynet_same_tip(toynet, 0, 1));
    assert_true(toy_is_whole(&toynet->nodes[0].toy, 1));
    assert_int_equal(all_faults(&toynet->nodes[0]), 0);
    toynet_free(toynet);
}

UNIT_TEST(old_links_stay_skeletons)
{
    struct sync_toynet *toynet = toynet_of(3, &plain);
    toynet->nodes[0].toy.window = 50;
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 30000));
    assert_true(toynet_same_tip(toynet, 0, 1));
    assert_true(toy_is_whole(&toynet->nodes[0].toy, 251));
    assert_int_equal(toynet->nodes[0].toy.shares_judged, 50 * 21);
    toynet_free(toynet);
}

UNIT_TEST(chain_that_policy_refuses_is_left_alone)
{
    struct sync_toynet *toynet = toynet_of(4, &plain);
    toynet->nodes[0].toy.refuses_proofs = true;
    connect_all(toynet);
    assert_false(toynet_run_until(toynet, 0, SYNC_DONE, 50000)); // all peers have that chain
    assert_int_equal(toynet->nodes[0].toy.proofs_begun, 1);
    assert_int_equal(REQUESTS(&toynet->nodes[0], PEER_GET_BODIES), 0);
    assert_int_equal(all_faults(&toynet->nodes[0]), 0);
    toynet_free(toynet);
}

UNIT_TEST(peers_that_vanish_are_replaced)
{
    struct sync_toynet *toynet = toynet_of(5, &plain);
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_FETCHING, 10000));
    toynet_run(toynet, 30);
    for (size_t i = 1; i < 4; i++)
        toynet_disconnect(toynet, 0, i);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 1000)); // without waiting for a time-out
    assert_true(toynet_same_tip(toynet, 0, 4));
    assert_int_equal(all_faults(&toynet->nodes[0]), 0);
    toynet_free(toynet);
}

UNIT_TEST(the_last_peer_takes_everything_with_it)
{
    struct sync_toynet *toynet = toynet_of(2, &plain);
    struct toynet_node *node = &toynet->nodes[0];
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_FETCHING, 10000));
    toynet_disconnect(toynet, 0, 1);
    assert_int_equal(node->phase, SYNC_ALONE);
    assert_false(sync_is_far_behind(node->sync));
    assert_int_equal(node->toy.proofs, 0);
    assert_int_equal(sync_next_deadline(node->sync).ms, MONO_NEVER.ms);
    toynet_run(toynet, 10000);
    toynet_connect(toynet, 0, 1);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 30000));
    assert_true(toynet_same_tip(toynet, 0, 1));
    toynet_free(toynet);
}

UNIT_TEST(synced_node_follows_a_growing_chain_without_a_break)
{
    struct sync_toynet *toynet = toynet_of(4, &plain);
    struct toynet_node *node = &toynet->nodes[0];
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 20000));
    unsigned changes = node->phase_changes;
    for (uint64_t i = 1; i <= 5; i++) {
        toy_grow(&toynet->nodes[1].toy,
                 &(struct toy_growth){.links = 4, .grains = 2, .work = 1000, .salt = 10 + i});
        toynet_tell(toynet, 1);
        toynet_run(toynet, 10000);
        assert_true(toynet_same_tip(toynet, 0, 1));
    }
    assert_int_equal(node->phase_changes, changes); // never more than 20 links behind
    toy_grow(&toynet->nodes[1].toy, &(struct toy_growth){.links = 40, .work = 1000, .salt = 99});
    node->was_fetching = false;
    toy_copy(&toynet->nodes[1].toy, &toynet->nodes[2].toy);
    toynet_tell(toynet, 1);
    toynet_tell(toynet, 2);
    toynet_run(toynet, 20000);
    assert_true(node->was_fetching);
    assert_int_equal(node->phase, SYNC_DONE);
    assert_true(toynet_same_tip(toynet, 0, 1));
    toynet_free(toynet);
}

UNIT_TEST(full_connection_is_tried_again)
{
    struct sync_toynet *toynet = toynet_of(2, &plain);
    toynet->nodes[0].is_full = true;
    connect_all(toynet);
    toynet_run(toynet, 10000);
    toynet->nodes[0].is_full = false;
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 20000));
    assert_true(toynet_same_tip(toynet, 0, 1));
    assert_int_equal(all_faults(&toynet->nodes[0]), 0);
    toynet_free(toynet);
}

UNIT_TEST(slow_connections_do_not_count_as_silent)
{
    struct sync_toynet *toynet =
        toynet_of(3, &(struct toy_growth){.links = 600, .grains = 40, .work = 7});
    toynet->nodes[1].bytes_ms = 30; // 240 kbit/s: half a batch takes ten seconds
    toynet->nodes[2].bytes_ms = 30;
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 400000));
    assert_true(toynet_same_tip(toynet, 0, 1));
    assert_int_equal(all_faults(&toynet->nodes[0]), 0);
    toynet_free(toynet);
}

UNIT_TEST(what_is_downloaded_ahead_is_bounded)
{
    struct toy_growth growth = {.links = 2400, .grains = 70, .work = 3};
    struct sync_toynet *toynet = toynet_of(3, &growth);
    struct toynet_node *node = &toynet->nodes[0];
    // Node 1 is asked for the first batch like the others, and is very slow.
    toynet->nodes[1].bytes_ms = 2;
    toynet->nodes[2].latency_ms = 1;
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 600000));
    assert_true(toynet_same_tip(toynet, 0, 1));
    assert_true(node->memory_max < SYNC_AHEAD_BYTES_MAX + (1u << 20));
    toynet_free(toynet);
}

struct lacking_share {
    uint8_t bytes[TOY_SHARE_SIZE];
    struct hash256 anchor;
    struct hash256 id;
};

// Gives node 0 a grain on a link that only `maker` has, as if peer `source` had sent it.
static void give_orphan(struct sync_toynet *toynet, size_t maker, uint32_t source)
{
    struct toy_chain *toy = &toynet->nodes[maker].toy;
    struct chain_tip tip = toy_tip(toy);
    struct toy_spec spec = {
        .anchor = tip.id, .coin = toy->best_header->id, .height = tip.height + 1, .nonce = 77};
    uint8_t bytes[TOY_SHARE_SIZE];
    toy_make(&spec, bytes);
    struct network_chain *chain = &toynet->nodes[0].served;
    struct share_arrival arrival = {.source = source, .bytes = bytes, .size = sizeof bytes};
    assert_int_equal(chain->add_share(chain->context, &arrival, toynet_now(toynet)),
                     VERDICT_UNKNOWN);
    sync_poke(toynet->nodes[0].sync, toynet_now(toynet));
}

static struct sync_toynet *toynet_of_equals(size_t count)
{
    struct sync_toynet *toynet = toynet_of(count, &plain);
    toy_copy(&toynet->nodes[1].toy, &toynet->nodes[0].toy);
    connect_all(toynet);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 10000));
    return toynet;
}

UNIT_TEST(what_a_waiting_share_lacks_is_asked_of_its_source)
{
    struct sync_toynet *toynet = toynet_of_equals(4);
    struct toynet_node *node = &toynet->nodes[0];
    // Two links with their grains, on headers that all nodes have.
    toy_grow(&toynet->nodes[3].toy, &(struct toy_growth){.links = 2, .grains = 3, .work = 5});
    struct network_chain table = node->served;
    struct toy_chain *toy = &toynet->nodes[3].toy;
    assert_int_equal(table.add_headers(&node->toy, 0, toy->best_header->bytes, 1, (struct now){}),
                     VERDICT_VALID);
    give_orphan(toynet, 3, 4);
    toynet_run(toynet, 5000);
    assert_true(toynet_same_tip(toynet, 0, 3));
    assert_int_equal(node->requests_of[1] + node->requests_of[2], 0);
    struct sync_stats stats;
    sync_stats(node->sync, &stats);
    assert_int_equal(stats.lacking, 0);
    toynet_free(toynet);
}

UNIT_TEST(what_nobody_has_is_asked_for_ever_more_rarely)
{
    struct sync_toynet *toynet = toynet_of_equals(4);
    struct toynet_node *node = &toynet->nodes[0];
    struct toy_chain *away = &toynet->nodes[3].toy;
    toynet_disconnect(toynet, 0, 3);
    toy_grow(away, &(struct toy_growth){.links = 1, .grains = 0, .work = 5});
    struct network_chain table = node->served;
    assert_int_equal(table.add_headers(&node->toy, 0, away->best_header->bytes, 1, (struct now){}),
                     VERDICT_VALID);
    give_orphan(toynet, 3, 2);
    toynet_run(toynet, 500);
    assert_int_equal(node->requests_of[1], 1); // the source of the waiting grain
    assert_int_equal(node->requests_of[2], 0);
    toynet_run(toynet, 1000);
    assert_int_equal(node->requests_of[2], 1); // then the next peer
    toynet_run(toynet, 3600000);
    unsigned requests = node->requests_of[1] + node->requests_of[2];
    assert_true(requests >= 12 && requests <= 18); // after 1, 2, 4 .. 512 seconds, then every 600
    // At last a peer has it.
    toynet_connect(toynet, 0, 3);
    toynet_run(toynet, 2000000);
    assert_true(toynet_same_tip(toynet, 0, 3));
    struct sync_stats stats;
    sync_stats(node->sync, &stats);
    assert_int_equal(stats.lacking, 0);
    assert_int_equal(all_faults(node), 0);
    toynet_free(toynet);
}

UNIT_TEST(what_is_lacking_no_more_is_forgotten)
{
    struct sync_toynet *toynet = toynet_of_equals(3);
    struct toynet_node *node = &toynet->nodes[0];
    struct toy_chain other;
    struct sync_stats stats;
    toy_init(&other, 9);
    struct toy_spec spec = {.anchor = {{9}}, .coin = node->toy.best_header->id, .height = 3};
    uint8_t bytes[TOY_SHARE_SIZE];
    toy_make(&spec, bytes);
    struct share_arrival arrival = {.source = 2, .bytes = bytes, .size = sizeof bytes};
    node->served.add_share(&node->toy, &arrival, toynet_now(toynet));
    sync_poke(node->sync, toynet_now(toynet));
    toynet_run(toynet, 300);
    sync_stats(node->sync, &stats);
    assert_int_equal(stats.lacking, 1);
    node->served.forget_source(&node->toy, 2);
    sync_poke(node->sync, toynet_now(toynet));
    toynet_run(toynet, 300);
    sync_stats(node->sync, &stats);
    assert_int_equal(stats.lacking, 0);
    toy_clear(&other);
    toynet_free(toynet);
}

UNIT_TEST(the_same_events_give_the_same_requests)
{
    struct sync_toynet *toynets[2];
    struct toy_growth growth = {.links = 200, .grains = 9, .work = 9, .lost_every = 9};
    for (size_t i = 0; i < 2; i++) {
        toynets[i] = toynet_of(5, &growth);
        toynets[i]->nodes[2].answers_left = 4;
        connect_all(toynets[i]);
        toynet_run(toynets[i], 60000);
        assert_int_equal(toynets[i]->nodes[0].phase, SYNC_DONE);
    }
    const struct toynet_node *a = &toynets[0]->nodes[0];
    const struct toynet_node *b = &toynets[1]->nodes[0];
    assert_int_equal(toynets[0]->steps, toynets[1]->steps);
    assert_int_equal(a->done_ms, b->done_ms);
    assert_memory_equal(a->requests_of, b->requests_of, sizeof a->requests_of);
    assert_memory_equal(a->requests, b->requests, sizeof a->requests);
    toynet_free(toynets[0]);
    toynet_free(toynets[1]);
}

UNIT_TEST(peer_without_a_free_slot_is_refused_and_ignored)
{
    struct sync_toynet *toynet = toynet_of(2, &plain);
    struct toynet_node *node = &toynet->nodes[0];
    const uint32_t extra = SYNC_PEERS_MAX + 1;
    for (uint32_t number = 1; number <= SYNC_PEERS_MAX; number++)
        assert_true(sync_peer_opened(node->sync, number, toynet_now(toynet)));
    assert_false(sync_peer_opened(node->sync, extra, toynet_now(toynet)));
    sync_peer_set_outbound(node->sync, extra);
    sync_receive(node->sync, extra, &(struct peer_message){.type = PEER_SHARES},
                 toynet_now(toynet));
    sync_peer_closed(node->sync, extra, toynet_now(toynet));
    assert_false(sync_peer_opened(node->sync, extra + 1, toynet_now(toynet)));
    assert_int_equal(all_faults(node), 0);
    toynet_free(toynet);
}
