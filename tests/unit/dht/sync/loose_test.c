// Fetching of uncredited shares that were announced while a node was offline: from which peers, how
// many at a time, and which of them it relays.
#include "tests/support/unit.h"
#include "tests/unit/dht/sync/toynet.h"

#define REQUESTS(node, type) ((node)->requests[(type) - PEER_HELLO])

static const struct toy_growth plain = {.links = 30, .grains = 2, .work = 1000};

// A toy chain with uncredited shares, which counts those that would be relayed.

static bool is_loose(const struct toy_chain *toy, const struct toy_share *share)
{
    return share->work == 0 && share->height == toy->best_count + 1;
}

static size_t loose_of(void *context, struct hash256 *ids, size_t count_max)
{
    const struct toy_chain *toy = context;
    size_t count = 0;
    for (const struct toy_share *at = toy->first; at != nullptr && count < count_max;
         at = at->next) {
        if (is_loose(toy, at))
            ids[count++] = at->id;
    }
    return count;
}

static size_t count_loose(struct toy_chain *toy)
{
    struct hash256 ids[PEER_LOOSE_IDS_MAX];
    return loose_of(toy, ids, PEER_LOOSE_IDS_MAX);
}

// A full answer of ids that do not exist.
static size_t invented(void *, struct hash256 *ids, size_t count_max)
{
    for (size_t i = 0; i < count_max; i++)
        ids[i] = (struct hash256){{1, (uint8_t)i, (uint8_t)(i >> 8)}};
    return count_max;
}

static void add_grains(struct toynet_node *node, uint64_t first, uint64_t count)
{
    struct chain_tip tip = toy_tip(&node->toy);
    for (uint64_t i = first; i < first + count; i++) {
        uint8_t bytes[TOY_SHARE_SIZE];
        struct toy_spec spec = {
            .anchor = tip.id, .coin = toy_anchor_header(), .height = tip.height + 1, .nonce = i};
        struct share_arrival arrival = {.bytes = bytes, .size = sizeof bytes};
        toy_make(&spec, bytes);
        assert_int_equal(toy_add_share(&node->toy, &arrival, (struct now){.mono = {}}),
                         VERDICT_VALID);
    }
    node->toy.shares_judged = 0;
}

static enum verdict add_and_note(void *context, const struct share_arrival *arrival, struct now now)
{
    struct toynet_node *node =
        (struct toynet_node *)(void *)((uint8_t *)context - offsetof(struct toynet_node, toy));
    node->passed_on += !sync_is_catching_up(node->sync);
    return toy_add_share(context, arrival, now);
}

// Node 0 has an engine; all nodes have the same chain.
static struct sync_toynet *toynet_of(size_t count)
{
    struct sync_toynet *toynet = toynet_new(count);
    toy_grow(&toynet->nodes[1].toy, &plain);
    for (size_t i = 0; i < count; i++) {
        if (i != 1)
            toy_copy(&toynet->nodes[1].toy, &toynet->nodes[i].toy);
        toynet->nodes[i].served.loose = loose_of;
        toynet->nodes[i].toy.shares_judged = 0;
    }
    toynet->nodes[0].served.add_share = add_and_note;
    toynet_add_sync(toynet, 0);
    return toynet;
}

UNIT_TEST(new_node_fetches_all_once_and_relays_nothing)
{
    struct sync_toynet *toynet = toynet_of(4);
    struct toynet_node *node = &toynet->nodes[0];
    for (size_t i = 1; i < 4; i++)
        add_grains(&toynet->nodes[i], 0, 1500);
    add_grains(&toynet->nodes[3], 5000, 1);
    for (size_t i = 1; i < 4; i++)
        toynet_connect(toynet, 0, i);
    toynet_run(toynet, 5000);
    assert_int_equal(count_loose(&node->toy), 1501);
    assert_int_equal(node->toy.shares_judged, 1501);
    assert_int_equal(node->passed_on, 0);
    assert_int_equal(REQUESTS(node, PEER_GET_LOOSE), 3);
    assert_int_equal(REQUESTS(node, PEER_GET_SHARES), 13); // 1500 / 128, rounded up, plus 1
    // One peer a minute is asked again, for what gossip has lost.
    add_grains(&toynet->nodes[2], 6000, 1);
    toynet_run(toynet, 630000);
    assert_int_equal(REQUESTS(node, PEER_GET_LOOSE), 13);
    assert_int_equal(node->toy.shares_judged, 1502);
    toynet_free(toynet);
}

UNIT_TEST(synced_node_relays_the_grains_of_a_new_peer_slowly)
{
    struct sync_toynet *toynet = toynet_of(3);
    struct toynet_node *node = &toynet->nodes[0];
    toynet_connect(toynet, 0, 2);
    toynet_run(toynet, 100000);
    add_grains(&toynet->nodes[1], 0, 150);
    toynet_connect(toynet, 0, 1);
    toynet_run(toynet, 900);
    assert_int_equal(node->toy.shares_judged, 64);
    toynet_run(toynet, 1000);
    assert_int_equal(node->toy.shares_judged, 128);
    toynet_run(toynet, 1000);
    assert_int_equal(node->toy.shares_judged, 150);
    assert_int_equal(node->passed_on, 150);
    toynet_free(toynet);
}

UNIT_TEST(peer_that_is_ahead_is_asked_after_its_links_are_fetched)
{
    static const struct toy_growth more = {.links = 40, .grains = 2, .work = 1000};
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    toy_grow(&toynet->nodes[1].toy, &more);
    add_grains(&toynet->nodes[1], 0, 7);
    toynet_connect(toynet, 0, 1);
    assert_true(toynet_run_until(toynet, 0, SYNC_FETCHING, 10000));
    assert_int_equal(REQUESTS(node, PEER_GET_LOOSE), 0);
    toynet_run(toynet, 30000);
    assert_true(toynet_same_tip(toynet, 0, 1));
    assert_int_equal(count_loose(&node->toy), 7);
    toynet_free(toynet);
}

UNIT_TEST(silent_peer_is_passed_over)
{
    struct sync_toynet *toynet = toynet_of(3);
    struct toynet_node *node = &toynet->nodes[0];
    toynet->nodes[1].answers_left = 0;
    add_grains(&toynet->nodes[2], 0, 5);
    toynet_connect(toynet, 0, 1);
    toynet_connect(toynet, 0, 2);
    toynet_run(toynet, 30000);
    assert_int_equal(node->faults_of[1], 0);
    assert_int_equal(count_loose(&node->toy), 5);
    toynet_free(toynet);
}

UNIT_TEST(reconnecting_peer_takes_no_turn_of_another)
{
    struct sync_toynet *toynet = toynet_of(4);
    toynet->nodes[1].answers_left = 0;
    toynet->nodes[2].answers_left = 0;
    add_grains(&toynet->nodes[3], 0, 5);
    for (size_t i = 1; i < 4; i++)
        toynet_connect(toynet, 0, i);
    for (size_t i = 0; i < 20; i++) {
        toynet_run(toynet, 4000);
        toynet_disconnect(toynet, 0, 1 + i % 2);
        toynet_connect(toynet, 0, 1 + i % 2);
    }
    assert_int_equal(count_loose(&toynet->nodes[0].toy), 5);
    toynet_free(toynet);
}

UNIT_TEST(invented_ids_cost_few_requests)
{
    struct sync_toynet *toynet = toynet_of(3);
    struct toynet_node *node = &toynet->nodes[0];
    toynet->nodes[1].served.loose = invented;
    add_grains(&toynet->nodes[2], 0, 5);
    toynet_connect(toynet, 0, 1);
    toynet_connect(toynet, 0, 2);
    toynet_run(toynet, 30000);
    assert_int_equal(count_loose(&node->toy), 5);
    assert_true(node->requests_of[1] <= 3);
    toynet_free(toynet);
}

static enum verdict refuse(void *, const struct share_arrival *, struct now)
{
    return VERDICT_INVALID;
}

UNIT_TEST(invalid_grain_is_a_fault)
{
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    node->served.add_share = refuse;
    add_grains(&toynet->nodes[1], 0, 5);
    toynet_connect(toynet, 0, 1);
    toynet_run(toynet, 30000);
    assert_int_equal(node->faults[PEER_FAULT_BAD_ANSWER], 1);
    assert_int_equal(REQUESTS(node, PEER_GET_SHARES), 1);
    toynet_free(toynet);
}

UNIT_TEST(peer_that_leaves_in_its_turn_is_forgotten)
{
    struct sync_toynet *toynet = toynet_of(3);
    struct toynet_node *node = &toynet->nodes[0];
    for (size_t i = 1; i < 3; i++)
        add_grains(&toynet->nodes[i], 0, 3000);
    toynet_connect(toynet, 0, 1);
    toynet_connect(toynet, 0, 2);
    while (REQUESTS(node, PEER_GET_SHARES) == 0)
        toynet_run(toynet, 1);
    toynet_disconnect(toynet, 0, 1);
    toynet_run(toynet, 30000);
    assert_int_equal(count_loose(&node->toy), 3000);
    assert_int_equal(node->faults[PEER_FAULT_BAD_ANSWER], 0);
    toynet_free(toynet);
}

static enum found link_instead(void *context, const struct hash256 *, struct buffer *out)
{
    return toy_table(context).share_bytes(context, &toy_link_at(context, 1)->id, out);
}

UNIT_TEST(unrequested_share_is_a_fault)
{
    struct sync_toynet *toynet = toynet_of(2);
    toynet->nodes[1].served.share_bytes = link_instead;
    add_grains(&toynet->nodes[1], 0, 5);
    toynet_connect(toynet, 0, 1);
    toynet_run(toynet, 30000);
    assert_int_equal(toynet->nodes[0].faults[PEER_FAULT_BAD_ANSWER], 1);
    toynet_free(toynet);
}

UNIT_TEST(turn_continues_after_a_full_queue)
{
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    add_grains(&toynet->nodes[1], 0, 5);
    toynet_connect(toynet, 0, 1);
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 10000));
    node->is_full = true;
    toynet_run(toynet, 1000);
    node->is_full = false;
    toynet_run(toynet, 1000);
    assert_int_equal(count_loose(&node->toy), 5);
    assert_int_equal(REQUESTS(node, PEER_GET_LOOSE), 1);
    toynet_free(toynet);
}

UNIT_TEST(peer_that_comes_over_from_a_lighter_chain_is_asked_again)
{
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    toynet->nodes[1].claim = (struct chain_tip){.id = {{9}}, .height = 1, .work = u256_from_u64(1)};
    toynet_connect(toynet, 0, 1);
    toynet_run(toynet, 10000);
    assert_int_equal(REQUESTS(node, PEER_GET_LOOSE), 1);
    for (size_t i = 0; i < 2; i++) {
        toynet_tell(toynet, 1);
        toynet_run(toynet, 1000);
        assert_int_equal(REQUESTS(node, PEER_GET_LOOSE), 2);
    }
    toynet_free(toynet);
}

UNIT_TEST(more_bodies_than_requested_are_a_fault)
{
    static const uint8_t items[] = {1, 0, 0, 0, 0, 1, 0, 0, 0, 0};
    static const uint8_t ids[2 * sizeof(struct hash256)];
    struct sync_toynet *toynet = toynet_of(2);
    struct toynet_node *node = &toynet->nodes[0];
    add_grains(&toynet->nodes[1], 0, 1);
    toynet->nodes[1].answers_left = 1;
    toynet_connect(toynet, 0, 1);
    toynet_run(toynet, 5000);
    assert_int_equal(REQUESTS(node, PEER_GET_BODIES), 1);
    const struct peer_message answer = {.type = PEER_BODIES,
                                        .request = 2,
                                        .ids = {ids, sizeof ids},
                                        .items = {items, sizeof items}};
    toynet_send(toynet, 1, 0, &answer);
    toynet_run(toynet, 1000);
    assert_int_equal(node->faults[PEER_FAULT_BAD_ANSWER], 1);
    toynet_free(toynet);
}
