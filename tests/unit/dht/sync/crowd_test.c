// Sync with peers that claim much work, stay silent, and reconnect with a new identity before this
// counts as a fault.
#include "tests/support/unit.h"
#include "tests/unit/dht/sync/toynet.h"

// Node 0 has only an engine. The first `liars` of the others are silent, the rest have the same
// chain.
static struct sync_toynet *crowded_toynet(size_t count, size_t liars,
                                          const struct toy_growth *growth)
{
    struct sync_toynet *toynet = toynet_new(count);
    toynet_add_sync(toynet, 0);
    toy_grow(&toynet->nodes[count - 1].toy, growth);
    for (size_t i = 1; i < count; i++) {
        struct toynet_node *node = &toynet->nodes[i];
        if (i < count - 1)
            toy_copy(&toynet->nodes[count - 1].toy, &node->toy);
        if (i > liars)
            continue;
        node->answers_left = 0;
        node->claim = toy_tip(&node->toy);
        node->claim.work = u256_from_u64(1000000000 + i);
        node->claim.id.bytes[0] ^= (uint8_t)i;
    }
    for (size_t i = 1; i < count; i++)
        toynet_connect(toynet, 0, i);
    return toynet;
}

static void sync_while_they_come_and_go(struct sync_toynet *toynet, size_t liars)
{
    int64_t end_ms = toynet->ms + 120000;
    for (size_t i = 0; toynet->nodes[0].phase != SYNC_DONE && toynet->ms < end_ms; i++) {
        size_t liar = 1 + i % liars;
        toynet_run(toynet, 2000);
        toynet_disconnect(toynet, 0, liar);
        toynet_connect(toynet, 0, liar);
    }
    assert_int_equal(toynet->nodes[0].phase, SYNC_DONE);
    assert_true(toynet_same_tip(toynet, 0, toynet->count - 1));
}

UNIT_TEST(claims_of_reconnecting_peers_do_not_delay_mining)
{
    const struct toy_growth growth = {.links = 200, .grains = 10, .work = 1000};
    struct sync_toynet *toynet = crowded_toynet(5, 2, &growth);
    sync_while_they_come_and_go(toynet, 2);
    toynet_free(toynet);
}

UNIT_TEST(outbound_peer_is_asked_before_many_inbound_ones)
{
    const struct toy_growth growth = {.links = 200, .grains = 10, .work = 1000};
    struct sync_toynet *toynet = crowded_toynet(12, 10, &growth);
    sync_peer_set_outbound(toynet->nodes[0].sync, 12);
    // The first peer that sent HELLO has had its turn.
    assert_true(toynet_run_until(toynet, 0, SYNC_FETCHING, 15000));
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 120000));
    assert_true(toynet_same_tip(toynet, 0, 11));
    toynet_free(toynet);
}

UNIT_TEST(batches_do_not_wait_for_reconnecting_peers)
{
    const struct toy_growth growth = {.links = 100, .grains = 1, .work = 1000};
    struct sync_toynet *toynet = crowded_toynet(12, 5, &growth);
    sync_while_they_come_and_go(toynet, 5);
    toynet_free(toynet);
}

// A peer with the honest chain that claims more work. Following its chain can take an hour.
UNIT_TEST(what_a_liar_proves_is_not_proven_again)
{
    const struct toy_growth growth = {.links = 2000, .work = 1000};
    struct sync_toynet *toynet = crowded_toynet(4, 1, &growth);
    toynet->nodes[1].answers_left = -1;
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 60000));
    assert_true(toynet_same_tip(toynet, 0, 3));
    assert_int_equal(toynet->nodes[0].faults[PEER_FAULT_FALSE_CLAIM], 1);
    assert_int_equal(toynet->nodes[0].toy.proofs_begun, 1);
    toynet_free(toynet);
}
