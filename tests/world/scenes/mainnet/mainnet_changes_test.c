// The blocks at which a main network changes its difficulty, its subsidy or its rules. A node
// without a template has to compute these itself, so its empty blocks show a wrong constant in
// either direction.
#include "tests/world/scenes/mainnet/mainnet.h"

#define SUBSIDY_OF_2027 312500000

static struct rig *add_rig(struct shoal *node)
{
    return mainnet_rig(node, (struct rig_options){.name = "ana"});
}

// Of the three retargets, the first depends on the anchor's times, the second reaches its limit
// because of the history's gap, and the miners cross the third.
static void cross_retarget(struct world *world, enum mainnet_kind kind, enum mainnet_peer peer)
{
    struct mainnet net = mainnet_prepare(
        world, kind, mainnet_coin(kind)->anchor_height + INT64_C(3) * MAINNET_PERIOD - 2);
    mainnet_start(&net);
    mainnet_join(&net, peer);
    struct rig *own = add_rig(net.node), *other = add_rig(net.peer);
    uint32_t bits = rig_job(other)->bits;
    mainnet_find_pool_block(&net, own);
    assert_int_not_equal(rig_job(other)->bits, bits);
    assert_int_equal(mainnet_find_pool_block(&net, other).txs == 0, peer == PEER_WITH_HEADERS);
    mainnet_find_pool_block(&net, own);
}

WORLD_TEST(empty_bitcoin_block_has_the_bits_of_a_retarget)
{
    cross_retarget(world, MAINNET_BITCOIN, PEER_WITH_HEADERS);
}

WORLD_TEST(borrowed_litecoin_block_has_the_bits_of_a_retarget)
{
    cross_retarget(world, MAINNET_LITECOIN, PEER_WITH_LENDER);
}

WORLD_TEST(bitcoin_blocks_claim_the_subsidy_on_both_sides_of_the_next_halving)
{
    struct mainnet net = mainnet_prepare(world, MAINNET_BITCOIN, 1050000 - 2);
    mainnet_start(&net);
    mainnet_join(&net, PEER_WITH_HEADERS);
    struct rig *empty = add_rig(net.peer);
    assert_int_equal(mainnet_find_pool_block(&net, empty).coinbase.value, SUBSIDY_OF_2027);
    assert_int_equal(mainnet_find_pool_block(&net, empty).coinbase.value, SUBSIDY_OF_2027 / 2);
    assert_true(mainnet_find_pool_block(&net, add_rig(net.node)).txs > 0);
}

// The 227,000 headers since the built-in anchor would cost each node several seconds.
WORLD_TEST(litecoin_blocks_claim_the_subsidy_on_both_sides_of_the_next_halving)
{
    struct mainnet net = mainnet_prepare(world, MAINNET_LITECOIN, 3360000 - 2);
    mainnet_use_recent_anchor(&net);
    mainnet_start(&net);
    mainnet_join(&net, PEER_WITH_LENDER);
    assert_int_equal(mainnet_find_pool_block(&net, add_rig(net.node)).subsidy, 625000000);
    assert_int_equal(mainnet_find_pool_block(&net, add_rig(net.peer)).subsidy, 312500000);
}

WORLD_TEST(cash_pool_mines_the_last_slow_block_and_fast_ones)
{
    struct mainnet net = mainnet_prepare_15_may(world, true);
    mainnet_start(&net);
    mainnet_join(&net, PEER_WITH_HEADERS);
    struct rig *own = add_rig(net.node), *empty = add_rig(net.peer);
    assert_int_equal(mainnet_find_pool_block(&net, empty).coinbase.value, SUBSIDY_OF_2027);
    net.daemon->state.block_size = 4000000; // as in the manual; the daemon now fills a tenth
    for (int i = 0; i < 6; i++) {
        assert_int_equal(mainnet_find_pool_block(&net, empty).coinbase.value, SUBSIDY_OF_2027 / 10);
        assert_in_range(mainnet_find_pool_block(&net, own).weight / 4, 390000, 400000);
    }
    net.daemon->state.holds_templates = true;
    mainnet_mine(&net);
    assert_int_equal(mainnet_find_pool_block(&net, own).txs, 0); // a provisional job
}

WORLD_TEST(cash_pool_mines_slow_blocks_again_after_one_solo_block_if_the_upgrade_is_dropped)
{
    struct mainnet net = mainnet_prepare_15_may(world, false);
    mainnet_start(&net);
    mainnet_join(&net, PEER_WITH_HEADERS);
    struct rig *own = add_rig(net.node), *empty = add_rig(net.peer);
    mainnet_find_pool_block(&net, own);
    assert_true(mainnet_reports(net.node, "choice.jobs", "solo"));
    assert_int_equal(mainnet_find_block(&net, own).subsidy, SUBSIDY_OF_2027);
    assert_int_equal(mainnet_find_pool_block(&net, own).subsidy, SUBSIDY_OF_2027);
    assert_int_equal(mainnet_find_pool_block(&net, empty).coinbase.value, SUBSIDY_OF_2027);
    net.daemon->state.holds_templates = true;
    mainnet_mine(&net);
    const struct hash256 *tip = &mainnet_tip(&net.daemon->state.chain)->id;
    world_until(world, hash_equal(&rig_job(own)->prev, tip), 10 * SECOND);
    assert_int_equal(mainnet_find_pool_block(&net, own).txs, 0); // a provisional job
}
