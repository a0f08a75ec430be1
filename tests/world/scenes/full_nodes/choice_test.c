// The choice of work when a daemon gets no blocks, or only one of two daemons works.
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"
#include "tests/world/scenes/notifications/lasting.h"
#include "tests/world/scenes/loans/loans.h"

#define BEHIND    "does not get new blocks"
#define LINK_BITS 0x1f7fffffu // harder than all links of these scenes

struct site {
    struct scene scene; // a healthy node that lends
    struct shoal *node;
    struct coin_daemon *daemon; // of `node`; in a merged scene, that of the auxiliary chain
    struct rig *rig;
    struct inbox *hook;
};

static struct site begin(struct scene scene, const char *settings)
{
    bool is_aux = scene.aux_daemon != nullptr;
    struct site site = {.scene = scene, .hook = inbox_new(scene.world, "hook")};
    shoal_configure(scene.node, "lend-templates = 1");
    scene_start(&site.scene);
    site.daemon =
        coin_daemon_new(scene.world, "own", is_aux ? "devchain-aux" : scene.pool.chain->name);
    coin_daemon_connect(site.daemon, is_aux ? scene.aux_daemon : scene.daemon);
    site.node = scene_add_node(&scene, "site");
    shoal_configure(site.node, "%s = %s\nnotify = http://hook/\n%s",
                    is_aux ? "aux-daemon" : "daemon", coin_daemon_url(site.daemon), settings);
    shoal_seed(site.node, scene.node);
    site.rig = loans_start(&scene, site.node, "ben");
    return site;
}

// The coin gets blocks, and a link of the healthy node shows them to the pool.
static void grow(const struct site *site, unsigned blocks)
{
    const struct scene *scene = &site->scene;
    coin_daemon_mine(scene->aux_daemon != nullptr ? scene->aux_daemon : scene->daemon, blocks);
    world_advance(scene->world, 2 * SECOND);
    rig_submit(scene->rig,
               strcmp(scene->pool.chain->name, COIN_DAEMON_CASH) == 0 ? SHARE_BLOCK : SHARE_LINK);
}

static bool has_reason(struct shoal *node, const char *code)
{
    return strcmp(text_at(shoal_ask(node, "status"), "choice.code"), code) == 0;
}

static bool is_behind(const struct site *site)
{
    return truth_at(shoal_ask(site->node, "status"), site->scene.aux_daemon != nullptr
                                                         ? "choice.is_aux_behind"
                                                         : "choice.is_behind");
}

static void stall(const struct site *site)
{
    struct world *world = site->scene.world;
    grow(site, 1);
    coin_daemon_isolate(site->daemon, true);
    grow(site, 2);
    world_advance(world, (site->scene.aux_daemon != nullptr ? 20 : 10) * MINUTE - 10 * SECOND);
    assert_false(is_behind(site));
    world_until(world, is_behind(site), 20 * SECOND);
}

static int health_of(struct shoal *node)
{
    return client_get(client_new(node, "probe"), "/healthz").status;
}

static bool works_on(struct rig *rig, const struct coin_daemon *daemon)
{
    return rig_works_on(rig, coin_daemon_tip(daemon).id);
}

WORLD_TEST(daemon_without_new_blocks_is_a_problem_and_its_miners_stay)
{
    struct site site = begin(scene_prepare(world), "");
    stall(&site);
    struct json_value status = shoal_ask(site.node, "status");
    assert_string_equal(text_at(status, "banner.code"), "daemon_behind");
    assert_string_equal(text_at(status, "banner.level"), "error");
    assert_contains(text_at(status, "banner.text"), "at block 2101, and the pool is at block 2103");
    assert_true(truth_at(status, "job.is_stale"));
    assert_contains(text_at(shoal_ask(site.node, "daemons"), "daemons.0.error"), BEHIND);
    assert_contains(shoal_run(site.node, "status"), "Miners stay on an old block: the full node");
    struct client *client = client_new(site.node, "browser");
    assert_int_equal(client_get(client, "/healthz").status, 503);
    assert_int_equal(client_get(client, "/readyz").status, 200);
    assert_int_equal(shoal_try(site.node, "status --check").status, 1);
    world_until(world, inbox_count(site.hook, BEHIND) == 1, 2 * MINUTE);
    assert_true(works_on(site.rig, site.daemon));

    // Neither a new process nor a restart of the daemon solves it.
    const struct lasting lasting = {.node = site.node, .hook = site.hook, .span_ms = 3 * MINUTE};
    lasting_keep("daemon_behind", &lasting);
    assert_true(is_behind(&site));
    coin_daemon_stop(site.daemon);
    world_advance(world, 3 * MINUTE);
    coin_daemon_start(site.daemon);
    world_until(world, is_behind(&site), 20 * SECOND);
    world_advance(world, 3 * MINUTE);
    assert_int_equal(inbox_count(site.hook, BEHIND), 1);

    coin_daemon_isolate(site.daemon, false);
    world_until(world, has_reason(site.node, "daemon"), 10 * SECOND);
    lasting_end("daemon_behind", &lasting);
}

WORLD_TEST(larger_home_with_a_daemon_that_is_behind_mines_solo_and_erases_no_credit)
{
    struct site site = begin(scene_prepare(world), "");
    const struct scene *small = &site.scene;
    stall(&site);
    assert_string_equal(text_at(shoal_ask(site.node, "status"), "choice.jobs"), "solo");
    int64_t jobs = integer_at(shoal_ask(site.node, "status"), "stratum.jobs_sent");
    world_advance(world, 100 * SECOND);
    assert_in_range(integer_at(shoal_ask(site.node, "status"), "stratum.jobs_sent") - jobs, 2, 8);

    const char *link = rig_submit(small->rig, SHARE_LINK);
    int64_t height = node_height(small->node);
    for (int i = 0; i < 6; i++) { // enough to outweigh all links since the stall
        world_advance(world, 30 * SECOND);
        const struct rig_share share = rig_find_bits(site.rig, LINK_BITS, COIN_DAEMON_SHA256D_BITS);
        assert_string_equal(rig_send(site.rig, &share), "accepted");
    }
    world_advance(world, 5 * MINUTE);
    assert_int_equal(node_height(small->node), height);
    assert_true(node_credits(small->node, link));
    assert_int_equal(count_at(shoal_ask(site.node, "status"), "alerts"), 1);
    assert_int_equal(inbox_count(site.hook, "\"code\":\"solo\""), 0);

    coin_daemon_isolate(site.daemon, false);
    world_until(world, works_on(site.rig, small->daemon), 10 * SECOND);
    link = rig_submit(site.rig, SHARE_LINK);
    world_until(world, node_credits(small->node, link), 10 * SECOND);
}

WORLD_TEST(peers_come_before_a_fall_back_pool_and_both_before_a_daemon_that_is_behind)
{
    struct foreign_pool *other = foreign_pool_new(world, "other");
    struct site site =
        begin(scene_prepare(world), "borrow-templates = 1\nupstream-url = other:3333");
    stall(&site);
    world_until(world, works_on(site.rig, site.scene.daemon), 5 * SECOND);
    assert_int_equal(health_of(site.node), 200);
    assert_int_equal(foreign_pool_counts(other).connections, 0);
    assert_true(loans_find_block(&site.scene, site.rig));

    shoal_configure(site.node, "borrow-templates = 0");
    shoal_reload(site.node);
    world_until(world, rig_works_on(site.rig, foreign_pool_tip(other)), 5 * SECOND);
    assert_int_equal(health_of(site.node), 200);
    foreign_pool_stop(other);
    world_until(world, works_on(site.rig, site.daemon), 10 * SECOND);
    assert_int_equal(health_of(site.node), 503);
    world_advance(world, 5 * MINUTE);
    foreign_pool_start(other);
    world_until(world, rig_works_on(site.rig, foreign_pool_tip(other)), 3 * MINUTE);
    coin_daemon_isolate(site.daemon, false);
    world_until(world, works_on(site.rig, site.scene.daemon), 6 * MINUTE);
}

WORLD_TEST(miner_that_the_pool_refuses_stays_with_a_daemon_that_is_behind)
{
    struct foreign_pool *other = foreign_pool_new(world, "other");
    struct site site = begin(scene_prepare(world), "upstream-url = other:3333");
    foreign_pool_settings(other)->refused_user = rig_user(site.rig);
    stall(&site);
    world_advance(world, 5 * MINUTE);
    assert_true(rig_works_on(rig_start(site.node, "cho"), foreign_pool_tip(other)));
    world_advance(world, 5 * MINUTE);
    assert_true(works_on(site.rig, site.daemon));
    rig_submit(site.rig, SHARE_PLAIN);
    assert_int_equal(inbox_count(site.hook, "refuses the user name"), 1);
}

static void assert_stays_healthy(const struct site *site)
{
    world_advance(site->scene.world, 30 * MINUTE);
    assert_true(has_reason(site->node, "daemon"));
    assert_false(is_behind(site));
    assert_int_equal(inbox_count(site->hook, BEHIND), 0);
}

WORLD_TEST(daemon_that_lacks_one_block_is_not_behind)
{
    struct site site = begin(scene_prepare(world), "");
    coin_daemon_isolate(site.daemon, true);
    grow(&site, 1);
    assert_stays_healthy(&site);
}

WORLD_TEST(node_without_peers_warns_when_litecoin_stands_still_for_45_minutes)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = {.world = world, .daemon = coin_daemon_new(world, "daemon", "litecoin")};
    scene.pool = coin_daemon_pool(scene.daemon);
    scene.node = scene_add_node(&scene, "node");
    shoal_configure(scene.node, "notify = http://hook/");
    shoal_give_identity(scene.node);
    shoal_start(scene.node);
    world_advance(world, 34 * MINUTE); // block 0 is ten minutes older than the world
    assert_true(has_reason(scene.node, "daemon"));
    world_advance(world, 4 * MINUTE);
    assert_true(has_reason(scene.node, "daemon_dubious"));
    assert_int_equal(inbox_count(hook, "\"code\":\"daemon_behind\""), 1);
    const struct lasting lasting = {.node = scene.node, .hook = hook, .span_ms = 3 * MINUTE};
    lasting_keep("daemon_behind", &lasting);
    assert_int_equal(health_of(scene.node), 503);
    assert_int_equal(shoal_try(scene.node, "status --check").status, 1);
    coin_daemon_mine(scene.daemon, 1);
    lasting_end("daemon_behind", &lasting);
}

WORLD_TEST(daemon_that_calls_the_longer_branch_invalid_is_not_behind)
{
    struct site site = begin(scene_prepare(world), "");
    coin_daemon_reject_next_block(site.daemon);
    grow(&site, 3);
    assert_int_equal(coin_daemon_height(site.daemon), HISTORY);
    assert_stays_healthy(&site);
    assert_int_equal(inbox_count(site.hook, "daemon_fork"), 0);
    grow(&site, 3);
    world_advance(world, 30 * MINUTE);
    assert_true(has_reason(site.node, "daemon_dubious"));
    assert_false(is_behind(&site));
    assert_int_equal(inbox_count(site.hook, "daemon_fork"), 1);
    assert_int_equal(health_of(site.node), 200);

    const struct lasting lasting = {.node = site.node, .hook = site.hook, .span_ms = 3 * MINUTE};
    lasting_keep("daemon_fork", &lasting);
    shoal_configure(site.node, "daemon = %s", coin_daemon_url(site.scene.daemon));
    shoal_reload(site.node);
    lasting_end("daemon_fork", &lasting);
}

WORLD_TEST(daemon_that_returns_without_the_new_blocks_calls_no_miner_back)
{
    struct foreign_pool *other = foreign_pool_new(world, "other");
    struct site site = begin(scene_prepare(world), "upstream-url = other:3333");
    coin_daemon_isolate(site.daemon, true);
    coin_daemon_stop(site.daemon);
    world_advance(world, MINUTE);
    grow(&site, 3);
    world_advance(world, 15 * MINUTE);
    coin_daemon_start(site.daemon);
    world_advance(world, 7 * MINUTE);
    assert_true(rig_works_on(site.rig, foreign_pool_tip(other)));
}

WORLD_TEST(daemon_that_has_parked_the_longer_branch_is_not_behind)
{
    struct site site = begin(scene_prepare_cash(world), "");
    coin_daemon_isolate(site.daemon, true);
    coin_daemon_mine(site.daemon, 5);
    world_advance(world, 2 * SECOND);
    grow(&site, 7);
    coin_daemon_isolate(site.daemon, false);
    assert_stays_healthy(&site);
    assert_int_equal(coin_daemon_height(site.daemon), HISTORY + 5);
}

WORLD_TEST(daemon_of_a_test_chain_that_gets_blocks_on_another_branch_is_not_behind)
{
    struct site site = begin(scene_prepare(world), "");
    coin_daemon_isolate(site.daemon, true);
    grow(&site, 5);
    world_advance(world, MINUTE);
    coin_daemon_mine(site.daemon, 1);
    assert_stays_healthy(&site);
}

WORLD_TEST(own_block_on_the_old_tip_solves_nothing)
{
    struct site site = begin(scene_prepare(world), "");
    stall(&site);
    grow(&site, 1);
    world_advance(world, SECOND);
    rig_submit(site.rig, SHARE_BLOCK);
    world_advance(world, MINUTE);
    assert_true(is_behind(&site));
}

WORLD_TEST(pause_of_an_auxiliary_test_chain_is_no_problem)
{
    struct site site = begin(scene_prepare_merged(world), "");
    grow(&site, 3);
    assert_stays_healthy(&site);
}

static struct rig *start_one_coin_rig(struct shoal *node)
{
    struct rig *rig =
        rig_new(node, &(struct rig_options){.name = "cho", .has_no_aux_address = true});
    assert_true(rig_connect(rig));
    return rig;
}

WORLD_TEST(auxiliary_daemon_that_is_behind_lends_nothing_and_loses_the_miners_of_both_coins)
{
    struct foreign_pool *other = foreign_pool_new(world, "other");
    struct site site =
        begin(scene_prepare_merged(world),
              "lend-templates = 1\nupstream-url = other:3333\nupstream-user = {address}.{worker}");
    foreign_pool_settings(other)->pow = POW_SCRYPT;
    struct rig *one_coin = start_one_coin_rig(site.node);
    struct shoal *borrower = loans_add_borrower(&site.scene, "borrower", site.node);
    loans_set_lending(site.scene.node, false);
    loans_start(&site.scene, borrower, "dan");
    stall(&site);
    world_until(world, rig_works_on(site.rig, foreign_pool_tip(other)), 5 * SECOND);
    world_advance(world, 2 * MINUTE);
    assert_true(works_on(one_coin, site.scene.daemon));
    assert_int_equal(inbox_count(site.hook, "aux_daemon_behind"), 1);
    assert_string_equal(text_at(shoal_ask(borrower, "status"), "aux_borrowing.state"), "seeking");
    assert_string_equal(text_at(shoal_ask(borrower, "status"), "borrowing.state"), "active");

    const struct lasting lasting = {.node = site.node, .hook = site.hook, .span_ms = 3 * MINUTE};
    shoal_stop(borrower);
    lasting_keep("aux_daemon_behind", &lasting);
    coin_daemon_isolate(site.daemon, false);
    lasting_end("aux_daemon_behind", &lasting);
}

// Finds a link, and returns true if the healthy node records an auxiliary address for it.
static bool link_earns_both_coins(const struct site *site)
{
    struct world *world = site->scene.world;
    const char *id = rig_submit(site->rig, SHARE_LINK);
    world_until(world, node_credits(site->scene.node, id), MINUTE);
    struct json_value share =
        client_read(client_with_role(site->scene.node, "viewer"), "shares/%s", id);
    return json_is_text(json_get(share, "aux_address"));
}

WORLD_TEST(auxiliary_daemon_that_is_behind_earns_no_auxiliary_credit)
{
    for (int is_required = 0; is_required <= 1; is_required++) {
        struct site site =
            begin(scene_prepare_merged(world),
                  world_text(world, "borrow-templates = 0\naux-required = %d", is_required));
        scene_wake_pool(&site.scene);
        world_advance(world, 5 * SECOND);
        assert_true(link_earns_both_coins(&site));
        stall(&site);
        world_advance(world, SECOND);
        assert_false(link_earns_both_coins(&site));
        struct json_value status = shoal_ask(site.node, "status");
        assert_string_equal(text_at(status, "banner.code"), "aux_daemon_behind");
        assert_string_equal(text_at(status, "choice.jobs"), "pool");
        assert_string_equal(text_at(status, "choice.merged_supply"), "own");
        assert_true(json_is_null(value_at(status, "job.aux.height")));
        assert_int_equal(shoal_try(site.node, "status --check").status, 1);
        assert_int_equal(health_of(site.node), 503);
        assert_null(strstr(shoal_run(site.node, "status"), "counts as useful"));
        assert_null(strstr(shoal_run(site.node, "status"), "aux-daemon")); // that setting is right

        assert_true(shoal_upgrade(site.node));
        world_advance(world, 10 * SECOND);
        assert_false(link_earns_both_coins(&site));

        coin_daemon_isolate(site.daemon, false);
        world_until(world, !is_behind(&site), 10 * SECOND);
        world_advance(world, SECOND);
        assert_true(link_earns_both_coins(&site));
        world = world_begin_again(world);
    }
}

WORLD_TEST(miners_of_both_coins_stay_at_the_fall_back_pool_until_both_daemons_work)
{
    struct foreign_pool *other = foreign_pool_new(world, "other");
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "upstream-url = other:3333");
    shoal_start(scene.node);
    scene_await_work(scene.node);
    shoal_stop(scene.node);
    coin_daemon_stop(scene.daemon);
    coin_daemon_stop(scene.aux_daemon);
    shoal_start(scene.node);
    world_advance(world, MINUTE);
    struct rig *both = rig_start(scene.node, "ana"), *one_coin = start_one_coin_rig(scene.node);
    coin_daemon_start(scene.daemon);
    world_until(world, works_on(one_coin, scene.daemon), 6 * MINUTE);
    world_advance(world, 10 * MINUTE);
    assert_true(rig_works_on(both, foreign_pool_tip(other)));
    assert_true(rig_works_on(rig_start(scene.node, "ben"), foreign_pool_tip(other)));
    assert_contains(text_at(shoal_ask(scene.node, "status"), "choice.reason"),
                    "Miners of both coins work for a fall-back pool");

    foreign_pool_stop(other);
    world_until(world, !rig_is_connected(both), 65 * SECOND);
    rig_connect(both);
    world_until(world, !rig_is_connected(both), SECOND);
    rig_submit(one_coin, SHARE_LINK);
    foreign_pool_start(other);
    world_advance(world, 3 * MINUTE);
    assert_true(rig_connect(both));
    world_until(world, rig_works_on(both, foreign_pool_tip(other)), 5 * SECOND);
    coin_daemon_start(scene.aux_daemon);
    world_until(world, works_on(both, scene.daemon), 6 * MINUTE);
}

WORLD_TEST(split_goes_on_for_one_coin_while_the_auxiliary_daemon_is_down)
{
    struct foreign_pool *other = foreign_pool_new(world, "other");
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "upstream-url = other:3333\nupstream-share = 70");
    scene_start(&scene);
    struct rig *one_coin = start_one_coin_rig(scene.node);
    coin_daemon_stop(scene.aux_daemon);
    world_advance(world, 10 * MINUTE);
    int here = 0;
    for (int minute = 0; minute < 10; minute++) {
        world_advance(world, MINUTE);
        assert_true(rig_works_on(scene.rig, foreign_pool_tip(other)));
        here += works_on(one_coin, scene.daemon);
    }
    assert_int_equal(here, 3);
}

// Its group is unknown when it gets its extranonce, and the node has work for the other group.
WORLD_TEST(miner_of_both_coins_reconnects_only_once_for_a_short_extranonce)
{
    struct foreign_pool *other = foreign_pool_new(world, "other");
    struct scene scene = scene_prepare_merged(world);
    foreign_pool_settings(other)->extranonce2_size = 4;
    shoal_configure(scene.node, "upstream-url = other:3333\nupstream-user = {address}.{worker}");
    coin_daemon_stop(scene.aux_daemon);
    shoal_start(scene.node);
    world_advance(world, MINUTE);
    for (enum rig_protocol protocol = RIG_V1; protocol <= RIG_V2_EXTENDED; protocol++) {
        struct rig *rig = rig_new(
            scene.node,
            &(struct rig_options){.name = "ana", .protocol = protocol, .keeps_extranonce = true});
        for (int i = 0; i < 2 && !rig_is_connected(rig); i++) {
            rig_connect(rig);
            world_advance(world, 10 * SECOND);
        }
        assert_true(rig_works_on(rig, foreign_pool_tip(other)));
    }
}

WORLD_TEST(last_template_of_a_syncing_daemon_is_a_problem_also_for_a_borrower)
{
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "borrow-templates = 1");
    scene_start(&scene);
    coin_daemon_set_headers(scene.aux_daemon, 10);
    assert_true(shoal_upgrade(scene.node));
    world_advance(world, MINUTE);
    struct json_value status = shoal_ask(scene.node, "status");
    assert_string_equal(text_at(status, "choice.aux_source"), "daemon");
    assert_string_equal(text_at(status, "banner.code"), "aux_daemon");
}

WORLD_TEST(new_node_without_daemon_and_seed_uses_the_fall_back_pool_at_once)
{
    struct foreign_pool *other = foreign_pool_new(world, "other");
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "daemon =\nfirst-node =\nborrow-templates = 1\nrendezvous = 1\n"
                                "rendezvous-node = 127.0.0.1:6881\nupstream-url = other:3333");
    shoal_start(scene.node);
    int64_t begun_ms = world_elapsed(world);
    assert_true(rig_works_on(rig_start(scene.node, "ann"), foreign_pool_tip(other)));
    assert_true(world_elapsed(world) - begun_ms < 3 * SECOND);
}

static struct site begin_with_lender(struct world *world)
{
    struct site site = begin(scene_prepare(world), "borrow-templates = 1");
    shoal_configure(site.node, "lender = %s", loans_key(site.scene.node));
    shoal_reload(site.node);
    return site;
}

// No peer has the header of the daemon's tip, and the lender leads by only one block.
WORLD_TEST(daemon_that_returns_on_an_unknown_branch_ends_the_loan)
{
    struct site site = begin_with_lender(world);
    coin_daemon_isolate(site.daemon, true);
    coin_daemon_stop(site.daemon);
    grow(&site, 2);
    world_advance(world, 5 * MINUTE);
    assert_true(has_reason(site.node, "borrowing"));
    coin_daemon_mine(site.daemon, 1);
    coin_daemon_start(site.daemon);
    world_until(world, works_on(site.rig, site.daemon), MINUTE);
}

WORLD_TEST(daemon_of_a_borrower_that_syncs_again_is_notified)
{
    struct site site = begin_with_lender(world);
    world_advance(world, 10 * MINUTE);
    coin_daemon_set_headers(site.daemon, HISTORY + 100);
    world_until(world, has_reason(site.node, "borrowing"), 2 * MINUTE);
    world_until(world, inbox_count(site.hook, "\"code\":\"daemon\"") == 1, 5 * MINUTE);
}
