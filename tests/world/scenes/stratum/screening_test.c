// Devices with a coinbase limit that the node does not know, while the pool grows.
#include <string.h>
#include "tests/world/actors/cheat.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/scenes/loans/loans.h"

#define HIDDEN_LIMIT 1000
#define PAID_AFTER   7            // blocks
#define SHARE_MS     (4 * SECOND) // as at the default rate

static const char *const symptoms[DEVICE_OVERFLOWS] = {[OVERFLOW_SPOILS] = "sends invalid shares",
                                                       [OVERFLOW_SILENT] = "sends no shares",
                                                       [OVERFLOW_DISCONNECTS] = "disconnects"};

struct site {
    struct scene scene;
    struct foreign_pool *other; // nullptr: there is no fall-back pool
    // Each model with Stratum V1, then with an extended channel.
    struct rig *rigs[2 * DEVICE_OVERFLOWS];
};

static void add_payees(const struct scene *scene, int first, int end)
{
    if (first == 0)
        scene_wake_pool(scene);
    for (int i = first; i < end; i++) {
        struct rig *rig = rig_start(scene->node, world_text(scene->world, "payee%d", i));
        rig_submit(rig, SHARE_GRAIN);
        rig_disconnect(rig);
    }
    for (int i = 0; i < PAID_AFTER; i++) {
        rig_submit(scene->rig, SHARE_LINK);
        coin_daemon_mine(scene->daemon, 1);
        world_advance(scene->world, SECOND);
    }
    rig_submit(scene->rig, SHARE_BLOCK);
}

static bool is_away(const struct site *site, const struct rig *rig)
{
    return site->other != nullptr && rig_works_on(rig, foreign_pool_tip(site->other));
}

static void mine(const struct site *site, int64_t ms)
{
    struct world *world = site->scene.world;
    for (; ms > 0; ms -= SHARE_MS) {
        int64_t end_ms = world_elapsed(world) + SHARE_MS;
        for (size_t i = 0; i < 2 * DEVICE_OVERFLOWS; i++) {
            struct rig *rig = site->rigs[i];
            if (!rig_is_connected(rig)) {
                rig_dial(rig);
            } else if (rig_has_job(rig) && !is_away(site, rig)) {
                struct rig_share share = rig_find_difficulty(rig, rig_difficulty(rig));
                rig_send(rig, &share);
            }
        }
        world_advance(world, end_ms - world_elapsed(world));
    }
}

// Grows from 5 to 48 payouts, and asserts that each device is named five minutes later.
static void outgrow_devices(struct site *site, const char *outcome)
{
    struct scene *scene = &site->scene;
    size_t good[2 * DEVICE_OVERFLOWS];
    scene_start(scene);
    add_payees(scene, 0, 4);
    assert_int_equal(coin_daemon_tip(scene->daemon).payouts, 5);
    for (size_t i = 0; i < 2 * DEVICE_OVERFLOWS; i++) {
        struct device_model model = *device_model_get("S21 Pro");
        model.coinbase_max = HIDDEN_LIMIT;
        model.overflow = (enum device_overflow)(i % DEVICE_OVERFLOWS);
        const char *name = world_text(scene->world, "device%zu", i);
        site->rigs[i] = rig_new(
            scene->node,
            &(struct rig_options){.name = name,
                                  .host = name,
                                  .model = &model,
                                  .protocol = i < DEVICE_OVERFLOWS ? RIG_V1 : RIG_V2_EXTENDED});
    }
    mine(site, MINUTE);
    for (size_t i = 0; i < 2 * DEVICE_OVERFLOWS; i++)
        good[i] = rig_coinbase_size(site->rigs[i]);
    add_payees(scene, 4, 60);
    assert_int_equal(coin_daemon_tip(scene->daemon).payouts, 48);
    mine(site, 5 * MINUTE);
    struct json_value miners = shoal_ask(scene->node, "miners");
    assert_int_equal(count_at(miners, "refused"), 2 * DEVICE_OVERFLOWS);
    for (size_t n = 0; n < 2 * DEVICE_OVERFLOWS; n++) {
        struct json_value entry = value_at(miners, world_text(scene->world, "refused.%zu", n));
        size_t i = 0;
        while (strcmp(text_at(entry, "user"), rig_user(site->rigs[i])) != 0)
            assert_true(++i < 2 * DEVICE_OVERFLOWS);
        const char *reason = text_at(entry, "reason");
        assert_contains(reason, outcome);
        assert_contains(reason, symptoms[i % DEVICE_OVERFLOWS]);
        assert_contains(reason, world_text(scene->world, "works with %zu bytes", good[i]));
    }
}

WORLD_TEST_V1(failing_devices_are_named_and_mine_solo, "it chooses its protocols")
{
    struct site site = {.scene = scene_prepare(world)};
    outgrow_devices(&site, "Device mines solo");
    for (size_t i = 0; i < 2 * DEVICE_OVERFLOWS; i++) {
        rig_disconnect(site.rigs[i]);
        assert_true(rig_connect(site.rigs[i]));
        world_until(world, rig_has_job(site.rigs[i]), SECOND);
        rig_submit(site.rigs[i], SHARE_BLOCK);
        struct coin_block block = coin_daemon_tip(site.scene.daemon);
        assert_int_equal(
            coin_daemon_paid(site.scene.daemon, block.height, rig_address(site.rigs[i])),
            block.value_sats);
    }
}

static void assert_all_away(const struct site *site)
{
    for (size_t i = 0; i < 2 * DEVICE_OVERFLOWS; i++) {
        size_t before = foreign_pool_credited(site->other, rig_user(site->rigs[i]));
        assert_true(is_away(site, site->rigs[i]));
        rig_submit(site->rigs[i], SHARE_FOREIGN);
        assert_int_equal(foreign_pool_credited(site->other, rig_user(site->rigs[i])), before + 1);
    }
    assert_false(is_away(site, site->scene.rig));
}

WORLD_TEST_V1(failing_devices_get_the_fall_back_pool_until_their_next_test,
              "it chooses its protocols")
{
    struct site site = {.scene = scene_prepare(world), .other = foreign_pool_new(world, "other")};
    shoal_configure(site.scene.node, "upstream-url = %s\nupstream-user = {address}.{worker}",
                    foreign_pool_url(site.other));
    outgrow_devices(&site, "Device moved to the fall-back pool");
    assert_all_away(&site);
    assert_true(shoal_upgrade(site.scene.node));
    mine(&site, 20 * SECOND);
    assert_all_away(&site);
    world_advance(world, 50 * MINUTE);
    assert_true(is_away(&site, site.rigs[OVERFLOW_SILENT]));
    world_until(world, !is_away(&site, site.rigs[OVERFLOW_SILENT]), 15 * MINUTE);
    assert_true(rig_is_connected(site.rigs[OVERFLOW_SILENT]));
}

WORLD_TEST_V1(shares_for_the_pool_of_a_split_do_not_hide_a_failure,
              "a standard channel gets no control")
{
    struct site site = {.scene = scene_begin(world), .other = foreign_pool_new(world, "other")};
    struct shoal *node = site.scene.node;
    struct device_model model = *device_model_get("S21 Pro");
    model.coinbase_max = HIDDEN_LIMIT;
    add_payees(&site.scene, 0, 40);
    shoal_configure(node, "upstream-url = %s\nupstream-share = 80", foreign_pool_url(site.other));
    shoal_reload(node);
    struct rig *rig = rig_new(node, &(struct rig_options){.name = "ben", .model = &model});
    assert_true(rig_connect(rig));
    for (int64_t ms = 0; shoal_logged(node, "it sends no shares") == 0; ms += SHARE_MS) {
        assert_true(ms < 2 * HOUR);
        world_advance(world, SHARE_MS);
        if (!is_away(&site, rig)) {
            struct rig_share share = rig_find_difficulty(rig, rig_difficulty(rig));
            rig_send(rig, &share);
        } else if (ms % (4 * MINUTE) == 0) {
            rig_submit(rig, SHARE_FOREIGN);
        }
    }
    assert_true(foreign_pool_credited(site.other, rig_user(rig)) > 0);
    for (int i = 0; i < 12; i++) {
        world_advance(world, MINUTE);
        assert_true(is_away(&site, rig));
    }
}

WORLD_TEST_V1(block_on_a_control_pays_its_finder, "a standard channel gets no control")
{
    struct scene scene = scene_begin(world);
    add_payees(&scene, 0, 20);
    struct rig *rig = rig_start(scene.node, "ben");
    world_advance(world, 31 * SECOND);
    rig_submit(rig, SHARE_BLOCK);
    struct coin_block block = coin_daemon_tip(scene.daemon);
    assert_int_equal(coin_daemon_paid(scene.daemon, block.height, rig_address(rig)),
                     block.value_sats);
    assert_true(truth_at(shoal_ask(scene.node, "blocks"), "blocks.0.is_solo"));
    rig_submit(rig, SHARE_BLOCK);
    assert_int_equal(coin_daemon_tip(scene.daemon).payouts, 21);
}
