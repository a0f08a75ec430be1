// What the blocks of the pool's miners and of solo miners pay, as the daemon has accepted them.
#include <stdlib.h>
#include "tests/world/actors/scene.h"

#define PAYEES 60

static int64_t paid_by_tip(const struct coin_daemon *daemon, const char *address)
{
    return coin_daemon_paid(daemon, coin_daemon_height(daemon), address);
}

WORLD_TEST(block_pays_subsidy_and_fees_in_proportion_to_the_credits)
{
    struct scene scene = scene_begin(world);
    scene_wake_pool(&scene);
    struct rig *rigs[] = {scene.rig, rig_start_with(scene.node, "ben", RIG_V2_STANDARD, nullptr),
                          rig_start_with(scene.node, "cleo", RIG_V2_EXTENDED, nullptr)};
    // Links that are further apart than the pool's spacing all have the easiest target.
    struct rig *finders[] = {rigs[0], rigs[2], rigs[2], rigs[2], rigs[1], rigs[1]};
    for (size_t i = 0; i < 6; i++) {
        world_advance(world, MINUTE);
        rig_submit(finders[i], SHARE_LINK);
    }
    coin_daemon_mine(scene.daemon, 1);
    world_advance(world, SECOND);
    scene_share_payouts(&scene);

    for (size_t i = 0; i < 3; i++) {
        rig_submit(rigs[i], SHARE_BLOCK);
        struct coin_block block = coin_daemon_tip(scene.daemon);
        int64_t ben = paid_by_tip(scene.daemon, rig_address(rigs[1]));
        int64_t cleo = paid_by_tip(scene.daemon, rig_address(rigs[2]));
        assert_int_equal(block.payouts, 3);
        assert_in_range(2 * cleo, 3 * ben - 3 * ben / 1000, 3 * ben + 3 * ben / 1000);
        assert_true(block.value_sats >
                    (int64_t)chain_subsidy(scene.pool.chain, PACE_USUAL, block.height));
    }
}

// Sixty miners with a grain each, in a pool that pays at most 48 in a block.
static struct scene begin_crowded(struct world *world)
{
    struct scene scene = scene_begin(world);
    scene_wake_pool(&scene);
    for (int i = 0; i < PAYEES; i++) {
        struct rig *rig = rig_start(scene.node, world_text(world, "payee%d", i));
        rig_submit(rig, SHARE_GRAIN);
        rig_disconnect(rig);
    }
    rig_submit(scene.rig, SHARE_LINK);
    scene_share_payouts(&scene);
    return scene;
}

WORLD_TEST(small_miners_take_turns_when_there_are_more_than_outputs)
{
    struct scene scene = begin_crowded(world);
    bool is_paid[PAYEES] = {false};
    size_t paid_count = 0;
    for (int blocks = 0; blocks < 3; blocks++) {
        rig_submit(scene.rig, SHARE_BLOCK);
        assert_int_equal(coin_daemon_tip(scene.daemon).payouts, scene.pool.outputs);
        for (int i = 0; i < PAYEES; i++) {
            const char *address = owner_address(world, "devchain", world_text(world, "payee%d", i));
            bool is_new = !is_paid[i] && paid_by_tip(scene.daemon, address) > 0;
            is_paid[i] = is_paid[i] || is_new;
            paid_count += is_new;
        }
    }
    assert_true(paid_count > scene.pool.outputs);
}

WORLD_TEST_V1(long_coinbase_suits_a_bitaxe_and_an_old_antminer_mines_solo,
              "stock firmware has no Stratum V2")
{
    struct scene scene = begin_crowded(world);
    struct rig *bitaxe =
        rig_new(scene.node, &(struct rig_options){.name = "ben", .agent = "bitaxe/BM1370/v2.16.0"});
    assert_true(rig_connect(bitaxe));
    world_until(world, rig_has_job(bitaxe), SECOND);
    assert_true(rig_job(bitaxe)->coinbase1_size <= 1024 && rig_job(bitaxe)->coinbase2_size > 1040);
    rig_submit(bitaxe, SHARE_BLOCK);
    assert_int_equal(coin_daemon_tip(scene.daemon).payouts, scene.pool.outputs);

    struct rig *antminer =
        rig_new(scene.node, &(struct rig_options){.name = "ben", .agent = "Antminer S19/x"});
    assert_true(rig_connect(antminer));
    world_until(world, rig_has_job(antminer), SECOND);
    assert_true(rig_coinbase_size(antminer) <= 758);
    rig_submit(antminer, SHARE_BLOCK);
    assert_int_equal(coin_daemon_tip(scene.daemon).payouts, 1);
}

static void assert_solo_payment(const struct scene *scene, const struct rig *rig, int index,
                                int64_t height)
{
    struct coin_block block = coin_daemon_block(scene->daemon, height);
    assert_int_equal(block.payouts, 1);
    assert_int_equal(coin_daemon_paid(scene->daemon, height, rig_address(rig)), block.value_sats);
    struct json_value payments =
        shoal_ask(scene->node, "{\"command\":\"payments\",\"address\":\"%s\"}", rig_address(rig));
    struct json_value payment = value_at(payments, world_text(scene->world, "payments.%d", index));
    assert_int_equal(count_at(payments, "payments"), 2);
    assert_int_equal(integer_at(payment, "height"), height);
    assert_int_equal(strtoll(text_at(payment, "amount_sats"), nullptr, 10), block.value_sats);
}

WORLD_TEST(solo_blocks_pay_their_miners_alone_before_and_after_a_kill)
{
    struct scene scene = scene_begin(world);
    scene_share_payouts(&scene);
    int64_t height = coin_daemon_height(scene.daemon);
    struct rig *v1 = nullptr, *v2 = nullptr;
    for (int run = 0; run < 2; run++) {
        v1 = rig_start_with(scene.node, "ben", RIG_V1, "solo");
        v2 = rig_start_with(scene.node, "cleo", RIG_V2_EXTENDED, "solo=100");
        rig_submit(v1, SHARE_BLOCK);
        rig_submit(v2, SHARE_BLOCK);
        world_advance(world, 10 * SECOND);
        shoal_kill(scene.node);
        shoal_start(scene.node);
        scene_await_work(scene.node);
    }
    world_advance(world, 10 * SECOND);
    assert_solo_payment(&scene, v1, 1, height + 1);
    assert_solo_payment(&scene, v2, 1, height + 2);
    assert_solo_payment(&scene, v1, 0, height + 3);
    assert_solo_payment(&scene, v2, 0, height + 4);
    assert_true(truth_at(shoal_ask(scene.node, "blocks"), "blocks.0.is_solo"));
}

WORLD_TEST(solo_work_earns_no_credit_and_other_nodes_count_only_blocks_of_the_pool)
{
    struct scene scene = scene_begin(world);
    struct shoal *peer = scene_add_node(&scene, "peer");
    shoal_seed(peer, scene.node);
    shoal_start(peer);
    scene_await_work(peer);
    scene_share_payouts(&scene);
    struct rig *solo = rig_start_with(scene.node, "ben", RIG_ANY, "solo");
    int64_t shares = integer_at(shoal_ask(scene.node, "status"), "counts.shares");
    rig_submit(solo, SHARE_GRAIN);
    rig_submit(solo, SHARE_LINK);
    rig_submit(solo, SHARE_BLOCK);
    assert_int_equal(integer_at(shoal_ask(scene.node, "status"), "counts.shares"), shares);

    rig_submit(scene.rig, SHARE_BLOCK);
    struct coin_block block = coin_daemon_tip(scene.daemon);
    assert_int_equal(paid_by_tip(scene.daemon, rig_address(scene.rig)), block.value_sats);
    world_advance(world, MINUTE);
    struct json_value history = shoal_ask(peer, "payouts_history");
    assert_int_equal(count_at(history, "blocks"), 1);
    assert_string_equal(text_at(history, "blocks.0.id"), block.id);
}
