// A fixed user at a fall-back pool serves only the owner's addresses, and an alert names the
// others.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/address.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/client.h"
#include "tests/world/scenes/fall_back/alerts.h"
#include "tests/world/scenes/notifications/lasting.h"

#define ALERT    "upstream_barred"
#define ALONE    "first-node = 0\nseed = 203.0.113.9"
#define RELEASED TEST_DATA "/tests/released/6c7eda50/data" // what 0.9.0 has stored

struct stage {
    struct scene scene;
    struct foreign_pool *pool;
    struct inbox *hook;
    struct rig *ana, *ben;
};

static struct stage prepare(struct scene scene, const char *configuration)
{
    struct stage stage = {.scene = scene,
                          .pool = foreign_pool_new(scene.world, "other"),
                          .hook = inbox_new(scene.world, "hook")};
    foreign_pool_settings(stage.pool)->pow = scene.pool.chain->pow;
    world_home_host(scene.world, "rigs");
    shoal_configure(scene.node, "notify = http://hook/\nupstream-url = other:3333\n"
                                "upstream-user = account.{worker}");
    shoal_configure(scene.node, "%s", configuration);
    stage.ana = rig_new(scene.node, &(struct rig_options){.name = "ana.mine"});
    stage.ben = rig_new(scene.node, &(struct rig_options){.name = "ben.flatmate"});
    return stage;
}

static struct stage begin(struct world *world, const char *configuration)
{
    struct stage stage = prepare(scene_prepare(world), configuration);
    shoal_start(stage.scene.node);
    world_advance(world, MINUTE);
    return stage;
}

static bool is_at_pool(const struct stage *stage, const struct rig *rig)
{
    return rig_works_on(rig, foreign_pool_tip(stage->pool));
}

static bool is_at_node(const struct stage *stage, const struct rig *rig)
{
    return rig_works_on(rig, coin_daemon_tip(stage->scene.daemon).id);
}

// Connects the rig anew, and returns true if it gets the pool's jobs.
static bool gets_pool(const struct stage *stage, struct rig *rig)
{
    rig_disconnect(rig);
    (void)rig_connect(rig);
    world_advance(stage->scene.world, 3 * SECOND);
    return is_at_pool(stage, rig);
}

static bool is_named(const struct stage *stage, const struct rig *rig)
{
    struct json_value alert =
        json_first(json_get(shoal_ask(stage->scene.node, "status"), "alerts"));
    while (json_exists(alert) && !json_text_equals(json_get(alert, "code"), ALERT))
        alert = json_next(alert);
    return json_exists(alert) && strstr(text_at(alert, "text"), rig_address(rig)) != nullptr;
}

static void restart(const struct stage *stage)
{
    shoal_stop(stage->scene.node);
    shoal_start(stage->scene.node);
    world_advance(stage->scene.world, MINUTE);
}

static void reconfigure(const struct stage *stage, const char *key, const char *value)
{
    shoal_configure(stage->scene.node, "%s = %s", key, value);
    shoal_reload(stage->scene.node);
    world_advance(stage->scene.world, 3 * SECOND);
}

WORLD_TEST(second_address_mines_solo_and_is_named_until_the_owner_allows_it)
{
    for (int allows_all = 0; allows_all < 2; allows_all++) {
        struct stage stage = begin(world = world_begin_again(world), ALONE);
        const struct lasting lasting = {
            .node = stage.scene.node, .hook = stage.hook, .rig = stage.ben, .span_ms = 3 * MINUTE};
        assert_true(gets_pool(&stage, stage.ana));
        assert_false(gets_pool(&stage, stage.ben));
        assert_true(is_at_node(&stage, stage.ben));
        rig_submit(stage.ben, SHARE_PLAIN); // sooner than the device that came first
        rig_submit(stage.ana, SHARE_FOREIGN);
        assert_int_equal(foreign_pool_credited(stage.pool, "account.mine"), 1);
        assert_int_equal(
            integer_at(shoal_ask(stage.scene.node, "status"), "stratum.sessions_of_guests"), 0);
        lasting_keep("upstream_barred", &lasting);
        assert_true(is_named(&stage, stage.ben) && !is_named(&stage, stage.ana));
        assert_true(is_at_node(&stage, stage.ben));
        assert_null(foreign_pool_password(stage.pool, "account.flatmate"));
        assert_true(gets_pool(&stage, stage.ana));

        reconfigure(&stage, "upstream-allow", allows_all ? "All" : rig_address(stage.ben));
        assert_true(is_at_pool(&stage, stage.ben) && is_at_pool(&stage, stage.ana));
        lasting_end("upstream_barred", &lasting);
        struct rig *eve = rig_new(stage.scene.node, &(struct rig_options){.name = "eve.rig"});
        assert_int_equal(gets_pool(&stage, eve), allows_all);
        reconfigure(&stage, "upstream-allow", "");
        assert_true(is_at_node(&stage, stage.ben) && is_at_pool(&stage, stage.ana));
    }
}

// Without {worker}, both would have the same login.
WORLD_TEST(second_address_is_disconnected_without_own_jobs_and_takes_the_pool_from_no_miner)
{
    struct stage stage = begin(world, "upstream-url =\nupstream-user = account");
    assert_false(gets_pool(&stage, stage.ben)); // a login is no share
    assert_false(gets_pool(&stage, stage.ana));
    rig_submit(stage.ana, SHARE_PLAIN);
    rig_submit(stage.ben, SHARE_PLAIN);
    assert_false(is_named(&stage, stage.ben));
    reconfigure(&stage, "upstream-url", "other:3333");
    assert_string_equal(alert_severity(stage.scene.node, ALERT), "warning");
    coin_daemon_stop(stage.scene.daemon);
    restart(&stage);
    for (int i = 0; i < 30; i++) {
        assert_false(gets_pool(&stage, stage.ben));
        assert_false(rig_is_connected(stage.ben));
    }
    assert_int_equal(foreign_pool_counts(stage.pool).connections, 0);
    assert_string_equal(alert_severity(stage.scene.node, ALERT), "loss");
    assert_true(gets_pool(&stage, stage.ana));
    assert_false(gets_pool(&stage, stage.ben));
    assert_true(is_at_pool(&stage, stage.ana));
}

WORLD_TEST(user_serves_the_address_that_it_contains_unless_that_is_of_another_coin)
{
    static const struct {
        const char *chain;
        bool is_owners;
    } rows[] = {{"devchain", true}, {"litecoin", false}};
    for (size_t i = 0; i < 2; i++) {
        world = world_begin_again(world);
        struct stage stage = begin(world, world_text(world, ALONE "\nupstream-user = %s.{worker}",
                                                     owner_address(world, rows[i].chain, "ana")));
        assert_int_equal(gets_pool(&stage, stage.ben), !rows[i].is_owners);
        rig_submit(stage.ben, rows[i].is_owners ? SHARE_PLAIN : SHARE_FOREIGN);
        world_advance(world, 5 * MINUTE);
        assert_int_equal(gets_pool(&stage, stage.ana), rows[i].is_owners);
        assert_int_equal(is_named(&stage, stage.ben), rows[i].is_owners);
    }
}

WORLD_TEST(address_that_only_logs_in_gives_way_to_the_first_that_mines)
{
    struct stage stage = begin(world, ALONE "\nupstream-user = account");
    assert_true(gets_pool(&stage, stage.ben));
    assert_false(gets_pool(&stage, stage.ana));
    world_until(world, is_at_pool(&stage, stage.ana), 2 * MINUTE);
    rig_submit(stage.ana, SHARE_FOREIGN);
    world_until(world, is_at_node(&stage, stage.ben), SECOND);
    assert_true(is_at_pool(&stage, stage.ana));
}

WORLD_TEST(owner_sees_a_wrong_first_address_and_excludes_it)
{
    struct stage stage = begin(world, ALONE);
    assert_true(gets_pool(&stage, stage.ben));
    rig_submit(stage.ben, SHARE_FOREIGN);
    assert_false(gets_pool(&stage, stage.ana));
    world_until(world, inbox_count(stage.hook, rig_address(stage.ben)) > 0, 5 * MINUTE);
    reconfigure(&stage, "upstream-allow", world_text(world, "%s, only", rig_address(stage.ana)));
    assert_true(gets_pool(&stage, stage.ana) && !gets_pool(&stage, stage.ben));
    assert_true(is_named(&stage, stage.ben));
}

WORLD_TEST(allowed_address_of_another_coin_is_reported)
{
    struct stage stage = begin(world, ALONE);
    reconfigure(&stage, "upstream-allow", owner_address(world, "litecoin", "ben"));
    assert_int_equal(shoal_logged(stage.scene.node, "an allowed address is ignored"), 1);
}

WORLD_TEST(first_address_keeps_its_place_while_the_pool_is_down)
{
    struct stage stage = begin(world, "upstream-user = account");
    foreign_pool_stop(stage.pool);
    coin_daemon_stop(stage.scene.daemon);
    restart(&stage);
    assert_false(gets_pool(&stage, stage.ana));
    world_advance(world, 5 * MINUTE);
    foreign_pool_start(stage.pool);
    world_until(world, gets_pool(&stage, stage.ana), 5 * MINUTE);
    assert_false(gets_pool(&stage, stage.ben));
}

WORLD_TEST(dogecoin_address_in_the_password_serves_only_the_first_address)
{
    struct stage stage =
        prepare(scene_prepare_merged(world), ALONE "\nupstream-user = {address}.{worker}");
    shoal_configure(stage.scene.node, "upstream-password = c=LTC,doge=%s",
                    rig_aux_address(stage.ana));
    shoal_start(stage.scene.node);
    world_advance(world, MINUTE);
    assert_true(gets_pool(&stage, stage.ana));
    rig_submit(stage.ana, SHARE_FOREIGN);
    assert_false(gets_pool(&stage, stage.ben));
    assert_true(is_named(&stage, stage.ben));
    assert_null(foreign_pool_password(stage.pool, rig_user(stage.ben)));
}

WORLD_TEST(guest_is_neither_the_first_address_nor_named_nor_allowed)
{
    struct stage stage = begin(world, ALONE "\nstratum-public = 1");
    struct rig *guest = rig_new(stage.scene.node,
                                &(struct rig_options){.name = "eve.rig", .port = SHOAL_PEER_PORT});
    assert_false(gets_pool(&stage, guest));
    rig_submit(guest, SHARE_PLAIN);
    assert_true(gets_pool(&stage, stage.ana));
    rig_submit(stage.ana, SHARE_FOREIGN);
    assert_string_equal(alert_severity(stage.scene.node, ALERT), "");
    reconfigure(&stage, "upstream-allow", "all");
    assert_false(gets_pool(&stage, guest));
}

WORLD_TEST(split_leaves_out_the_second_address_at_every_pool)
{
    struct stage stage =
        begin(world, "upstream-share = 100\nupstream-url = other:3333\nupstream-url = next:3333");
    struct foreign_pool *next = foreign_pool_new(world, "next");
    assert_true(gets_pool(&stage, stage.ana));
    rig_submit(stage.ana, SHARE_FOREIGN);
    assert_false(gets_pool(&stage, stage.ben));
    foreign_pool_stop(stage.pool);
    world_advance(world, 5 * MINUTE);
    assert_true(rig_works_on(stage.ana, foreign_pool_tip(next)) && is_at_node(&stage, stage.ben));
    assert_int_equal(foreign_pool_counts(next).open, 1);
    assert_true(is_named(&stage, stage.ben));
    assert_string_equal(alert_severity(stage.scene.node, "split"), "");
}

WORLD_TEST(second_address_keeps_its_credit_at_another_node_of_the_pool)
{
    struct stage stage =
        prepare(scene_prepare(world), "upstream-url = other:3333\nupstream-url = pool");
    struct shoal *public = scene_add_node(&stage.scene, "public");
    shoal_configure(public, "stratum-public = 1");
    shoal_start(public);
    scene_await_work(public);
    shoal_configure(stage.scene.node, "daemon = http://nowhere:8332\nborrow-templates = 0");
    shoal_seed(stage.scene.node, public);
    shoal_start(stage.scene.node);
    world_advance(world, 2 * MINUTE);
    assert_true(gets_pool(&stage, stage.ana));
    assert_false(gets_pool(&stage, stage.ben));
    assert_true(is_at_node(&stage, stage.ben));
    assert_int_equal(integer_at(shoal_ask(public, "status"), "stratum.sessions_of_guests"), 1);
}

WORLD_TEST(card_allows_an_address_at_once_and_refuses_other_text)
{
    struct stage stage = prepare(scene_prepare(world), "upstream-share = 100");
    scene_use_setup(&stage.scene);
    shoal_start(stage.scene.node);
    scene_await_work(stage.scene.node);
    struct client *admin = client_with_role(stage.scene.node, "admin");
    assert_true(gets_pool(&stage, stage.ana));
    rig_submit(stage.ana, SHARE_FOREIGN);
    assert_false(gets_pool(&stage, stage.ben));
    assert_int_equal(client_post(admin, "settings/fall-back", "{'allow':'ben'}").status, 400);
    const char *of_litecoin =
        world_text(world, "{'allow':'%s'}", owner_address(world, "litecoin", "ben"));
    assert_int_equal(client_post(admin, "settings/fall-back", of_litecoin).status, 400);
    const char *body = world_text(world, "{'allow':'%s\\n%s'}",
                                  owner_address(world, "devchain", "eve"), rig_address(stage.ben));
    assert_int_equal(client_post(admin, "settings/fall-back", body).status, 200);
    world_until(world, is_at_pool(&stage, stage.ben), 5 * SECOND);
    restart(&stage);
    assert_true(gets_pool(&stage, stage.ben));
}

WORLD_TEST(addresses_of_the_release_before_stay_allowed_and_no_later_one_joins_them)
{
    struct pool_error error;
    struct scene scene = {.world = world};
    world_set_start(world, 1799600000);
    char text[4096];
    FILE *file = fopen(RELEASED "/pool", "re");
    assert_non_null(file);
    size_t size = fread(text, 1, sizeof(text), file);
    fclose(file);
    assert_true(pool_parse(text, size, &scene.pool, &error));
    scene.node = shoal_new(world, "node", &scene.pool);
    struct stage stage = prepare(scene, "daemon = http://nowhere:9332");
    const char *data = shoal_data(scene.node);
    const char *copy = world_text(world,
                                  "install -d -m 700 '%s' '%s/chain' && install -m 600 '" RELEASED
                                  "/node/chain/store.mdb' '%s/chain'",
                                  data, data, data);
    assert_int_equal(system(copy), 0); // NOLINT(cert-env33-c): copies a file
    shoal_start(scene.node);
    world_advance(world, MINUTE);
    struct json_value miners = shoal_ask(scene.node, "addresses");
    assert_true(count_at(miners, "addresses") >= 2);
    for (int start = 0; start < 2; start++) {
        assert_false(gets_pool(&stage, stage.ben));
        for (size_t i = 0; i < count_at(miners, "addresses"); i++) {
            const char *address = text_at(miners, world_text(world, "addresses.%zu.address", i));
            struct rig *rig =
                rig_new(scene.node, &(struct rig_options){.name = "old.rig", .address = address});
            assert_true(gets_pool(&stage, rig));
            assert_false(is_named(&stage, rig));
        }
        assert_true(is_named(&stage, stage.ben));
        restart(&stage);
    }
}
