// The credit watch in a whole node. The stranger is an unchanged node with twice the hashrate,
// which disconnects for a minute.
#include <string.h>
#include "sharechain/pool/built_in.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"
#include "tests/world/scenes/notifications/lasting.h"

#define LINK_BITS 0x2000ffffu // harder than all links of these scenes

struct credit_stage {
    struct scene own;
    struct shoal *stranger;
    struct rig *large;
    struct inbox *hook;
};

static struct json_value status_of(const struct credit_stage *stage)
{
    return shoal_ask(stage->own.node, "status");
}

static bool has_pool_jobs(struct shoal *node)
{
    return strcmp(text_at(shoal_ask(node, "status"), "choice.jobs"), "pool") == 0;
}

static struct credit_stage begin(struct world *world, bool is_built_in, const char *settings)
{
    struct credit_stage stage = {.own.world = world, .hook = inbox_new(world, "hook")};
    struct scene *own = &stage.own;
    struct pool_error error;
    coin_daemon_set_history(world, 0);
    assert_true(pool_built_in_find("regtest", &own->pool));
    own->daemon = coin_daemon_new_built_in(world, "daemon", &own->pool);
    own->pool.genesis_time += is_built_in ? 0 : 1;
    assert_true(pool_finish(&own->pool, &error));
    stage.stranger = scene_add_node(own, "stranger");
    if (is_built_in)
        shoal_configure(stage.stranger, "first-node =\nrendezvous-node = 127.0.0.1:6881");
    shoal_start(stage.stranger);
    own->node = scene_add_node(own, "node");
    shoal_seed(own->node, stage.stranger);
    shoal_configure(own->node, "rendezvous-node = 127.0.0.1:6881\nnotify = http://hook/\n%s",
                    settings);
    shoal_start(own->node);
    world_until(world, has_pool_jobs(own->node) && has_pool_jobs(stage.stranger), MINUTE);
    own->rig = rig_start(own->node, "ana.rig");
    stage.large = rig_start(stage.stranger, "max.rig");
    return stage;
}

// On regtest, each link is also a block.
static void find_link(struct world *world, struct rig *rig)
{
    const struct rig_share share = rig_find_bits(rig, LINK_BITS, 0);
    assert_string_equal(rig_send(rig, &share), "accepted");
    world_advance(world, 1500);
}

static void mine_slots(const struct credit_stage *stage, int count)
{
    for (int i = 0; i < 6 * count; i++)
        find_link(stage->own.world, i % 3 == 0 ? stage->own.rig : stage->large);
}

static void erase_work(const struct credit_stage *stage)
{
    struct world *world = stage->own.world;
    world_cut(world, shoal_host(stage->own.node), shoal_host(stage->stranger));
    mine_slots(stage, 6);
    world_heal(world);
    world_until(world, node_height(stage->own.node) == node_height(stage->stranger), 5 * MINUTE);
    for (int i = 0; i < 12; i++)
        find_link(world, stage->large);
    world_advance(world, 3 * MINUTE);
}

static size_t warnings(const struct credit_stage *stage)
{
    return inbox_count(stage->hook, "\"code\":\"not_credited\"");
}

static void assert_rests_solo(const struct credit_stage *stage)
{
    const struct scene *own = &stage->own;
    int64_t links = node_height(own->node), height = coin_daemon_height(own->daemon) + 1;
    assert_string_equal(text_at(status_of(stage), "choice.code"), "not_credited");
    assert_string_equal(text_at(status_of(stage), "verdict.code"), "not_credited");
    find_link(own->world, own->rig);
    assert_int_equal(coin_daemon_paid(own->daemon, height, rig_address(own->rig)),
                     coin_daemon_block(own->daemon, height).value_sats);
    assert_int_equal(node_height(own->node), links);
}

WORLD_TEST(first_strike_warns_and_the_second_begins_a_rest_until_rejoin)
{
    struct credit_stage stage = begin(world, true, "");
    struct shoal *node = stage.own.node;
    mine_slots(&stage, 5);
    assert_true(number_at(status_of(&stage), "credit.credited_part") >= 1);
    assert_int_equal(count_at(status_of(&stage), "alerts"), 0);
    erase_work(&stage);
    assert_int_equal(warnings(&stage), 1);
    assert_true(has_pool_jobs(node));
    assert_string_equal(text_at(status_of(&stage), "banner.code"), "not_credited");
    assert_string_equal(text_at(status_of(&stage), "banner.level"), "warning");
    assert_int_equal(count_at(client_read(client_new(node, "probe"), "/healthz"), "problems"), 0);
    shoal_run(node, "status --check --strict");

    erase_work(&stage);
    assert_int_equal(warnings(&stage), 2);
    assert_int_equal(count_at(status_of(&stage), "alerts"), 1);
    assert_rests_solo(&stage);
    int64_t jobs = integer_at(status_of(&stage), "stratum.jobs_sent");
    world_advance(world, 100 * SECOND);
    assert_in_range(integer_at(status_of(&stage), "stratum.jobs_sent") - jobs, 2, 8);

    shoal_run(node, "drain");
    shoal_run(node, "undrain");
    shoal_kill(node);
    scene_start(&stage.own);
    world_advance(world, 3 * MINUTE);
    assert_rests_solo(&stage);
    const struct lasting lasting = {
        .node = node, .hook = stage.hook, .rig = stage.own.rig, .span_ms = 3 * MINUTE};
    lasting_keep("not_credited", &lasting);
    assert_rests_solo(&stage);
    assert_int_equal(warnings(&stage), 2);

    shoal_run(node, "rejoin");
    world_advance(world, 2 * SECOND);
    assert_int_equal(integer_at(status_of(&stage), "credit.strikes"), 0);
    int64_t links = node_height(stage.stranger);
    find_link(world, stage.own.rig);
    assert_int_equal(node_height(stage.stranger), links + 1);
    lasting_end("not_credited", &lasting);
}

WORLD_TEST(restore_of_an_earlier_backup_keeps_the_rest)
{
    struct credit_stage stage = begin(world, true, "");
    struct shoal *node = stage.own.node;
    mine_slots(&stage, 5);
    shoal_run(node, "backup %s.saved", shoal_data(node));
    erase_work(&stage);
    erase_work(&stage);
    assert_rests_solo(&stage);

    shoal_stop(node);
    shoal_run(node, "restore %s.saved --replace", shoal_data(node));
    scene_start(&stage.own);
    world_advance(world, 3 * MINUTE);
    assert_int_equal(integer_at(status_of(&stage), "credit.strikes"), 2);
    assert_rests_solo(&stage);
    assert_int_equal(warnings(&stage), 2);
}

WORLD_TEST(rest_uses_a_foreign_pool_but_no_public_node_and_ends_after_a_window)
{
    struct foreign_pool *foreign = foreign_pool_new(world, "foreign");
    struct credit_stage stage = begin(world, true, "upstream-url = pool");
    struct scene *own = &stage.own;
    erase_work(&stage);
    erase_work(&stage);
    assert_string_equal(text_at(status_of(&stage), "choice.supply"), "own");
    assert_rests_solo(&stage);
    shoal_configure(own->node,
                    "upstream-url = pool\nupstream-url = %s\nupstream-user = {address}.{worker}",
                    foreign_pool_url(foreign));
    shoal_reload(own->node);
    world_until(world, rig_works_on(own->rig, foreign_pool_tip(foreign)), MINUTE);
    assert_int_equal(count_at(status_of(&stage), "upstream.pools"), 1);

    coin_daemon_mine(own->daemon, own->pool.window_blocks - 20);
    world_advance(world, MINUTE);
    assert_true(truth_at(status_of(&stage), "credit.is_resting"));
    coin_daemon_mine(own->daemon, 20);
    world_until(world, has_pool_jobs(own->node), MINUTE);
    assert_int_equal(count_at(status_of(&stage), "upstream.pools"), 2);
    assert_int_equal(integer_at(status_of(&stage), "credit.strikes"), 2);
    world_until(world, rig_works_on(own->rig, coin_daemon_tip(own->daemon).id), 10 * MINUTE);
}

WORLD_TEST(resting_split_shows_its_own_part_as_solo)
{
    struct credit_stage stage = begin(world, true, "");
    erase_work(&stage);
    erase_work(&stage);
    shoal_configure(stage.own.node, "upstream-url = %s\nupstream-share = 50",
                    foreign_pool_url(foreign_pool_new(world, "foreign")));
    shoal_reload(stage.own.node);
    world_advance(world, MINUTE);
    assert_contains(shoal_try(stage.own.node, "status").out, "50 % solo");
}

WORLD_TEST(daemon_that_falls_behind_during_a_rest_solves_nothing)
{
    struct credit_stage stage = begin(world, true, "");
    struct scene *own = &stage.own;
    struct coin_daemon *daemon = coin_daemon_new_built_in(world, "own", &own->pool);
    coin_daemon_connect(daemon, own->daemon);
    shoal_stop(own->node);
    shoal_configure(own->node, "daemon = %s", coin_daemon_url(daemon));
    scene_start(own);
    world_until(world, has_pool_jobs(own->node), 3 * MINUTE);
    erase_work(&stage);
    erase_work(&stage);
    world_advance(world, 20 * MINUTE);
    coin_daemon_isolate(daemon, true);
    coin_daemon_mine(own->daemon, 3);
    world_advance(world, 30 * MINUTE);
    assert_string_equal(text_at(status_of(&stage), "choice.code"), "daemon_behind");
    assert_int_equal(inbox_count(stage.hook, "\"solved\""), 0);
}

WORLD_TEST(club_warns_once_a_window_and_moves_no_miner)
{
    struct credit_stage stage = begin(world, false, "");
    erase_work(&stage);
    erase_work(&stage);
    assert_int_equal(warnings(&stage), 1);
    assert_string_equal(text_at(status_of(&stage), "verdict.code"), "not_credited");
    assert_true(has_pool_jobs(stage.own.node));
}

WORLD_TEST(loss_of_a_guest_warns_owner_and_visitors_and_is_not_counted)
{
    struct credit_stage stage = begin(world, true, "stratum-public = 1");
    stage.own.rig =
        rig_new(stage.own.node, &(struct rig_options){.name = "gus.rig", .port = SHOAL_PEER_PORT});
    assert_true(rig_connect(stage.own.rig));
    world_until(world, rig_has_job(stage.own.rig), SECOND);
    erase_work(&stage);
    erase_work(&stage);
    assert_int_equal(inbox_count(stage.hook, "\"code\":\"guests_not_credited\""), 1);
    struct json_value seen = client_read(client_new(stage.own.node, "visitor"), "status");
    assert_string_equal(text_at(seen, "alerts.0.code"), "guests_not_credited");
    assert_int_equal(integer_at(seen, "credit.strikes"), 0);

    const struct lasting lasting = {
        .node = stage.own.node, .hook = stage.hook, .span_ms = 3 * MINUTE};
    lasting_keep("guests_not_credited", &lasting);
    coin_daemon_mine(stage.own.daemon, stage.own.pool.window_blocks);
    lasting_end("guests_not_credited", &lasting);
}

WORLD_TEST(resting_borrower_mines_solo_and_promises_no_credit)
{
    struct credit_stage stage = begin(world, true, "");
    erase_work(&stage);
    erase_work(&stage);
    shoal_stop(stage.own.node);
    shoal_configure(stage.own.node, "daemon =\nborrow-templates = 1");
    shoal_start(stage.own.node);
    world_advance(world, 3 * MINUTE);
    assert_true(rig_connect(stage.own.rig));
    world_advance(world, MINUTE);
    assert_rests_solo(&stage);
    const char *status = json_as_text(world, status_of(&stage));
    assert_null(strstr(status, "earn credit"));
    assert_contains(status, "Their finder gives up the fees");
}
