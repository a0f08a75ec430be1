// Coin daemons that pause, are slow, or lack blocks. Miners work on the newest block that can be
// had or at the fall-back pool, the status says why, and everything returns by itself.
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

#define TEMPLATE_MS (25 * SECOND)
#define AT_ONCE_MS  (SECOND / 5) // sooner than polls would notice each block
#define BACK_MS     (6 * MINUTE) // until miners return from a fall-back pool, or long-polls do

// Bitcoin's daemons report a block before its template; those of the other two only with it.
enum mined { BITCOIN, LITECOIN, DOGECOIN };
enum spare { NO_SPARE, FALL_BACK, SECOND_DAEMON };

struct site {
    struct scene scene;
    enum mined mined;
    struct coin_daemon *first;  // of the mined coin; the one with the fault
    struct coin_daemon *second; // only with SECOND_DAEMON
    struct foreign_pool *other; // only with FALL_BACK
};

static struct scene prepare_litecoin(struct world *world)
{
    struct scene scene = {.world = world, .daemon = coin_daemon_new(world, "daemon", "litecoin")};
    coin_daemon_set_version(scene.daemon, 220000, nullptr);
    scene.pool = coin_daemon_pool(scene.daemon);
    scene.node = scene_add_node(&scene, "node");
    shoal_give_identity(scene.node);
    return scene;
}

static struct site prepare(struct world *world, enum mined mined, enum spare spare)
{
    static const char *const chains[] = {"devchain", "litecoin", "devchain-aux"};
    struct site site = {.mined = mined,
                        .scene = mined == BITCOIN    ? scene_prepare(world)
                                 : mined == LITECOIN ? prepare_litecoin(world)
                                                     : scene_prepare_merged(world)};
    site.first = mined == DOGECOIN ? site.scene.aux_daemon : site.scene.daemon;
    if (spare == FALL_BACK) {
        site.other = foreign_pool_new(world, "other");
        shoal_configure(site.scene.node, "upstream-url = %s\nupstream-user = {address}.{worker}",
                        foreign_pool_url(site.other));
    } else if (spare == SECOND_DAEMON) {
        const char *key = mined == DOGECOIN ? "aux-daemon" : "daemon";
        site.second = coin_daemon_new(world, "second", chains[mined]);
        coin_daemon_set_version(site.second, 220000, nullptr);
        shoal_configure(site.scene.node, "%s = %s\n%s = %s", key, coin_daemon_url(site.first), key,
                        coin_daemon_url(site.second));
    }
    return site;
}

static struct site begin(struct world *world, enum mined mined, enum spare spare)
{
    struct site site = prepare(world, mined, spare);
    scene_start(&site.scene);
    world_advance(world, 7 * SECOND);
    return site;
}

static void for_each_coin(struct world *world, enum spare spare, void (*story)(struct site *site))
{
    // A fall-back pool does not replace the auxiliary chain.
    for (enum mined mined = BITCOIN; mined <= (spare == FALL_BACK ? LITECOIN : DOGECOIN); mined++) {
        struct site site = begin(world, mined, spare);
        story(&site);
        world = world_begin_again(world);
    }
}

static struct json_value status_of(const struct site *site)
{
    return shoal_ask(site->scene.node, "status");
}

static struct json_value first_daemon(const struct site *site)
{
    return value_at(shoal_ask(site->scene.node, "daemons"),
                    site->mined == DOGECOIN ? "aux_daemons.0" : "daemons.0");
}

static bool is_first(const struct site *site, const char *state)
{
    return strcmp(text_at(first_daemon(site), "state"), state) == 0;
}

static bool has_banner(const struct site *site)
{
    return json_is_present(value_at(status_of(site), "banner"));
}

static void assert_status_says(const struct site *site, const char *words)
{
    assert_contains(text_at(status_of(site), "banner.advice"), words);
}

static bool works_on_tip(const struct site *site, const struct coin_daemon *daemon)
{
    if (!rig_is_connected(site->scene.rig))
        return false;
    if (site->mined != DOGECOIN)
        return rig_works_on(site->scene.rig, coin_daemon_tip(daemon).id);
    struct json_value height = value_at(status_of(site), "job.aux.height");
    int64_t number = 0;
    return json_to_i64(height, &number) && number == coin_daemon_height(daemon) + 1;
}

static void assert_is_at_fall_back(const struct site *site)
{
    assert_true(rig_works_on(site->scene.rig, foreign_pool_tip(site->other)));
    assert_contains(text_at(status_of(site), "banner.text"), "Miners work for");
}

static void assert_recovers(const struct site *site)
{
    struct world *world = site->scene.world;
    world_advance(world, BACK_MS);
    if (!rig_is_connected(site->scene.rig))
        assert_true(rig_connect(site->scene.rig));
    struct json_value daemons =
        value_at(status_of(site), site->mined == DOGECOIN ? "aux_daemons" : "daemons");
    if (site->second != nullptr &&
        integer_at(daemons, "ready") == 1) // the test has stopped the spare
        assert_status_says(site, coin_daemon_url(site->second));
    else
        assert_false(has_banner(site));
    assert_true(truth_at(first_daemon(site), "is_active"));
    assert_true(truth_at(first_daemon(site), "has_longpoll"));
    for (int i = 0; i < 3; i++) {
        coin_daemon_mine(site->first, 1);
        world_advance(world, AT_ONCE_MS);
        assert_true(works_on_tip(site, site->first));
        world_advance(world, SECOND);
    }
}

// A daemon writes its coin cache directly after it has announced a block.
static void pause_after_a_block(struct site *site)
{
    struct world *world = site->scene.world;
    if (site->second != nullptr)
        coin_daemon_connect(site->first, site->second);
    coin_daemon_mine(site->first, 1);
    world_advance(world, AT_ONCE_MS);
    coin_daemon_break(site->first, FAULT_SLOW, nullptr);
    world_advance(world, 30 * SECOND);
    if (site->second != nullptr) {
        coin_daemon_mine(site->second, 1);
        world_advance(world, AT_ONCE_MS);
        assert_true(works_on_tip(site, site->second));
    } else {
        assert_status_says(site, coin_daemon_url(site->first));
        if (site->other != nullptr)
            assert_is_at_fall_back(site);
        else
            assert_true(works_on_tip(site, site->first));
    }
    world_advance(world, 30 * SECOND);
    coin_daemon_break(site->first, FAULT_OFF, nullptr);
    if (site->second != nullptr) { // it is needed again only when the second one fails
        world_advance(world, 10 * SECOND);
        coin_daemon_stop(site->second);
    }
    assert_recovers(site);
}

WORLD_TEST(pause_of_a_minute_costs_no_long_poll_for_good)
{
    for_each_coin(world, NO_SPARE, pause_after_a_block);
}

WORLD_TEST(pause_of_a_minute_sends_miners_to_the_fall_back_pool)
{
    for_each_coin(world, FALL_BACK, pause_after_a_block);
}

WORLD_TEST(pause_of_a_minute_leads_to_the_second_daemon)
{
    for_each_coin(world, SECOND_DAEMON, pause_after_a_block);
}

static void slow_templates(struct site *site)
{
    struct world *world = site->scene.world;
    if (site->second != nullptr)
        coin_daemon_connect(site->first, site->second);
    coin_daemon_set_slow(site->first, TEMPLATE_MS, 0);
    for (int i = 0; i < 4; i++) {
        coin_daemon_mine(site->first, 1);
        if (site->second != nullptr)
            world_until(world, works_on_tip(site, site->second), i == 0 ? 16 * SECOND : AT_ONCE_MS);
        else if (site->other == nullptr) // a template of the block before may be under way
            world_until(world, works_on_tip(site, site->first), 2 * TEMPLATE_MS + 3 * SECOND);
        world_advance(world, 47 * SECOND);
        if (site->other != nullptr)
            assert_is_at_fall_back(site);
        if (site->second == nullptr)
            assert_status_says(site, "is slow");
    }
    assert_contains(text_at(first_daemon(site), "error"), "is slow");
    assert_contains(text_at(first_daemon(site), "error"), "RPC connections");
    assert_int_equal(integer_at(first_daemon(site), "failures"), 0);
    assert_int_equal(shoal_logged(site->scene.node, "coin daemon is slow"), 1);
    assert_true(rig_is_connected(site->scene.rig));

    coin_daemon_set_slow(site->first, 0, 0);
    if (site->second != nullptr) {
        assert_false(has_banner(site));
        for (int i = 0; i < 6; i++) {
            coin_daemon_mine(site->first, 1);
            world_advance(world, 10 * MINUTE);
        }
    }
    world_advance(world, 2 * MINUTE);
    assert_recovers(site);
}

WORLD_TEST(template_that_takes_25_s_arrives)
{
    for_each_coin(world, NO_SPARE, slow_templates);
}

WORLD_TEST(template_that_takes_25_s_sends_miners_to_the_fall_back_pool)
{
    for_each_coin(world, FALL_BACK, slow_templates);
}

WORLD_TEST(template_that_takes_25_s_leads_to_the_second_daemon)
{
    for_each_coin(world, SECOND_DAEMON, slow_templates);
}

WORLD_TEST(slow_daemon_that_is_polled_shows_no_long_poll)
{
    struct site site = prepare(world, LITECOIN, NO_SPARE);
    coin_daemon_remove_wait(site.first);
    scene_start(&site.scene);
    world_advance(world, 7 * SECOND);
    coin_daemon_break(site.first, FAULT_SLOW, "getblocktemplate");
    world_until(world, has_banner(&site), MINUTE);
    assert_false(truth_at(first_daemon(&site), "has_longpoll"));
}

WORLD_TEST(wait_for_a_block_is_kept_after_one_slow_template)
{
    struct site site = begin(world, BITCOIN, NO_SPARE);
    coin_daemon_set_slow(site.first, TEMPLATE_MS, 0);
    coin_daemon_mine(site.first, 1);
    world_advance(world, TEMPLATE_MS + 10 * SECOND);
    assert_true(truth_at(first_daemon(&site), "has_longpoll"));
}

// Bitcoin Core writes its coin cache about once an hour.
WORLD_TEST(one_late_template_causes_no_notification)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct site site = prepare(world, BITCOIN, NO_SPARE);
    shoal_configure(site.scene.node, "notify = http://hook/");
    scene_start(&site.scene);
    coin_daemon_break(site.first, FAULT_SLOW, "getblocktemplate");
    coin_daemon_mine(site.first, 1);
    world_advance(world, TEMPLATE_MS);
    coin_daemon_break(site.first, FAULT_OFF, nullptr);
    world_advance(world, 3 * MINUTE);
    assert_int_equal(shoal_logged(site.scene.node, "coin daemon is slow"), 1);
    assert_int_equal(inbox_count(hook, "daemon_slow"), 0);
}

WORLD_TEST(daemon_that_stays_slow_is_asked_for_fewer_templates)
{
    struct site site = begin(world, BITCOIN, NO_SPARE);
    coin_daemon_set_slow(site.first, TEMPLATE_MS, 0);
    world_until(world, integer_at(status_of(&site), "daemons.template_age_ms") > 4 * TEMPLATE_MS,
                4 * MINUTE);
    assert_true(works_on_tip(&site, site.first));
}

WORLD_TEST(slow_daemon_is_an_error_while_miners_have_no_work)
{
    struct site site = begin(world, LITECOIN, NO_SPARE);
    coin_daemon_mine(site.first, 1); // a long-poll follows, for which it may be creating a template
    world_advance(world, 2 * SECOND);
    coin_daemon_break(site.first, FAULT_HANG, nullptr);
    world_advance(world, 30 * SECOND);
    assert_string_equal(text_at(status_of(&site), "banner.level"), "warning");
    world_until(world, !rig_is_connected(site.scene.rig), 35 * SECOND);
    assert_string_equal(text_at(status_of(&site), "banner.code"), "daemon_slow");
    assert_string_equal(text_at(status_of(&site), "banner.level"), "error");
}

WORLD_TEST(found_block_reaches_a_daemon_that_is_slow)
{
    struct site site = begin(world, BITCOIN, NO_SPARE);
    coin_daemon_set_slow(site.first, TEMPLATE_MS, 0);
    world_until(world, has_banner(&site), MINUTE);
    rig_submit(site.scene.rig, SHARE_BLOCK);
    world_until(world, coin_daemon_height(site.first) == HISTORY + 1, TEMPLATE_MS);
}

WORLD_TEST(found_block_reaches_a_daemon_that_counts_as_syncing)
{
    struct site site = begin(world, BITCOIN, SECOND_DAEMON);
    coin_daemon_set_headers(site.first, HISTORY + 100);
    world_until(world, is_first(&site, "syncing"), 75 * SECOND);
    world_advance(world, SECOND);
    rig_submit(site.scene.rig, SHARE_BLOCK);
    world_until(world, coin_daemon_height(site.first) == HISTORY + 1, AT_ONCE_MS);
}

WORLD_TEST(two_slow_daemons_do_not_cancel_each_others_templates)
{
    struct site site = prepare(world, LITECOIN, SECOND_DAEMON);
    coin_daemon_connect(site.first, site.second);
    coin_daemon_set_slow(site.first, TEMPLATE_MS, 0);
    coin_daemon_set_slow(site.second, TEMPLATE_MS, 0);
    scene_start(&site.scene);
    for (int i = 0; i < 3; i++) {
        coin_daemon_mine(site.first, 1);
        world_until(world, works_on_tip(&site, site.first), TEMPLATE_MS + 3 * SECOND);
    }
    assert_int_equal(shoal_logged(site.scene.node, "using this coin daemon"), 2);
}

WORLD_TEST(slow_daemon_is_preferred_to_one_that_gives_no_templates)
{
    struct site site = prepare(world, BITCOIN, SECOND_DAEMON);
    coin_daemon_set_slow(site.first, TEMPLATE_MS, 0);
    coin_daemon_break(site.second, FAULT_WARMUP, "getblocktemplate");
    shoal_start(site.scene.node);
    world_until(world, json_is_present(value_at(status_of(&site), "job")), 2 * MINUTE);
}

WORLD_TEST(slow_daemon_is_preferred_to_one_that_is_behind)
{
    struct site site = begin(world, BITCOIN, SECOND_DAEMON);
    coin_daemon_set_slow(site.second, TEMPLATE_MS, 0);
    coin_daemon_mine(site.second, 1);
    world_advance(world, 10 * MINUTE);
    assert_true(works_on_tip(&site, site.second));
    assert_false(truth_at(first_daemon(&site), "is_active"));
}

static void slow_proposal(struct site *site)
{
    struct world *world = site->scene.world;
    coin_daemon_set_slow(site->first, 0, TEMPLATE_MS);
    world_advance(world, 12 * SECOND); // a request for a template falls into it, too
    rig_submit(site->scene.rig, SHARE_PLAIN);
    world_advance(world, MINUTE);
    assert_int_equal(shoal_logged(site->scene.node, "checked by the coin daemon: valid"),
                     site->mined == DOGECOIN ? 2 : 1);
    assert_int_equal(integer_at(first_daemon(site), "failures"), 0);
    assert_true(truth_at(first_daemon(site), "is_active"));
    assert_int_equal(shoal_logged(site->scene.node, "is slow"), 0);
}

WORLD_TEST(slow_proposal_does_not_count_against_a_daemon)
{
    for_each_coin(world, SECOND_DAEMON, slow_proposal);
}

// The polls are answered meanwhile, as on a slow connection.
WORLD_TEST(late_template_is_not_taken_for_one_that_ignores_the_tip)
{
    struct site site = begin(world, BITCOIN, NO_SPARE);
    coin_daemon_break(site.first, FAULT_SLOW, "getblocktemplate");
    coin_daemon_mine(site.first, 1);
    world_advance(world, 40 * SECOND);
    assert_status_says(&site, "is slow");
    assert_int_equal(integer_at(first_daemon(&site), "failures"), 0);
}

WORLD_TEST(daemon_that_hangs_during_a_template_fails_in_the_end)
{
    struct site site = begin(world, LITECOIN, NO_SPARE);
    coin_daemon_break(site.first, FAULT_HANG, nullptr);
    world_until(world, is_first(&site, "down"), 80 * SECOND);
    assert_status_says(&site, "No answer from");
    coin_daemon_break(site.first, FAULT_OFF, nullptr);
    assert_recovers(&site);
}

WORLD_TEST(templates_that_never_arrive_are_logged_once)
{
    struct site site = begin(world, BITCOIN, NO_SPARE);
    coin_daemon_break(site.first, FAULT_HANG, "getblocktemplate");
    world_advance(world, 5 * MINUTE);
    assert_int_equal(shoal_logged(site.scene.node, "coin daemon is slow"), 1);
    assert_int_equal(shoal_logged(site.scene.node, "coin daemon not usable"), 1);
}

// Its headers turn out to be invalid in the end, which spares the test a hundred blocks.
static void fall_behind(struct site *site)
{
    struct world *world = site->scene.world;
    coin_daemon_set_headers(site->first, coin_daemon_height(site->first) + 100);
    world_advance(world, 55 * SECOND);
    assert_true(is_first(site, "ready"));
    world_advance(world, 20 * SECOND);
    assert_true(is_first(site, "syncing"));
    assert_contains(text_at(first_daemon(site), "error"), "100 blocks behind");
    if (site->second != nullptr) {
        coin_daemon_connect(site->first, site->second);
        coin_daemon_mine(site->second, 1);
        world_advance(world, AT_ONCE_MS);
        assert_true(works_on_tip(site, site->second));
        assert_int_equal(shoal_logged(site->scene.node, "no valid work"), 0);
    } else {
        assert_contains(shoal_run(site->scene.node, "status"), "100 blocks behind");
        assert_false(works_on_tip(site, site->first));
    }
    if (site->other != nullptr)
        assert_is_at_fall_back(site);
    coin_daemon_set_headers(site->first, 0);
    coin_daemon_mine(site->first, 1);
    assert_recovers(site);
}

WORLD_TEST(daemon_100_blocks_behind_gives_miners_no_work)
{
    for_each_coin(world, NO_SPARE, fall_behind);
}

WORLD_TEST(daemon_100_blocks_behind_sends_miners_to_the_fall_back_pool)
{
    for_each_coin(world, FALL_BACK, fall_behind);
}

WORLD_TEST(daemon_100_blocks_behind_leads_to_the_second_daemon)
{
    for_each_coin(world, SECOND_DAEMON, fall_behind);
}

WORLD_TEST(daemon_that_is_behind_at_the_start_is_used_only_when_it_has_caught_up)
{
    struct site site = prepare(world, BITCOIN, NO_SPARE);
    coin_daemon_set_headers(site.first, HISTORY + 100);
    host_set_clock(world_host(world, "daemon"), -5 * MINUTE); // its blocks are old ones
    shoal_start(site.scene.node);
    for (int missing = 100; missing > 1; missing -= 33) {
        world_advance(world, 11 * SECOND);
        assert_status_says(&site, world_text(world, "%d blocks behind", missing));
        assert_false(json_is_present(value_at(status_of(&site), "job")));
        coin_daemon_mine(site.first, 33);
    }
    world_until(world, json_is_present(value_at(status_of(&site), "job")), 11 * SECOND);
    assert_int_equal(shoal_logged(site.scene.node, "coin daemon not usable"), 1);
    assert_int_equal(integer_at(first_daemon(&site), "failures"), 1);
}

WORLD_TEST(work_on_the_newest_block_outlasts_a_daemon_that_returns_without_it)
{
    struct site site = begin(world, BITCOIN, NO_SPARE);
    coin_daemon_mine(site.first, 3);
    world_advance(world, SECOND);
    coin_daemon_stop(site.first);
    world_advance(world, 6 * SECOND);
    coin_daemon_set_headers(coin_daemon_new(world, "daemon", "devchain"), HISTORY + 3);
    world_advance(world, 20 * SECOND);
    assert_status_says(&site, "3 blocks behind");
    assert_true(works_on_tip(&site, site.first));
}

WORLD_TEST(one_header_ahead_is_normal)
{
    struct site site = begin(world, BITCOIN, NO_SPARE);
    coin_daemon_set_headers(site.first, HISTORY + 1);
    world_advance(world, 5 * MINUTE);
    assert_int_equal(integer_at(first_daemon(&site), "failures"), 0);
}

// Each of these lasts over several probes, and all together for longer than a minute.
static void ordinary_events(struct site *site)
{
    struct world *world = site->scene.world;
    for (int i = 0; i < 4; i++) {
        coin_daemon_set_headers(site->first, coin_daemon_height(site->first) + 2);
        world_advance(world, 25 * SECOND);
        coin_daemon_mine(site->first, i % 2 == 0 ? 2 : 1);
        if (i % 2 != 0)
            coin_daemon_reorganise(site->first, 2);
    }
    world_advance(world, SECOND);
    assert_true(works_on_tip(site, site->first));
    assert_int_equal(integer_at(first_daemon(site), "failures"), 0);
}

WORLD_TEST(two_blocks_at_once_and_reorganisations_are_normal)
{
    for_each_coin(world, NO_SPARE, ordinary_events);
}

WORLD_TEST(daemon_that_keeps_pace_with_fast_blocks_is_ready)
{
    struct site site = begin(world, BITCOIN, NO_SPARE);
    for (int i = 0; i < 30; i++) {
        coin_daemon_set_headers(site.first, HISTORY + i + 5);
        coin_daemon_mine(site.first, 1);
        world_advance(world, 5 * SECOND);
    }
    assert_int_equal(integer_at(first_daemon(&site), "failures"), 0);
}

WORLD_TEST(headers_without_blocks_stop_the_work_only_until_the_next_block)
{
    struct site site = begin(world, BITCOIN, NO_SPARE);
    coin_daemon_set_headers(site.first, HISTORY + 100);
    world_advance(world, 5 * MINUTE);
    assert_true(is_first(&site, "syncing"));
    coin_daemon_mine(site.first, 1);
    assert_recovers(&site);

    coin_daemon_set_headers(site.first, HISTORY + 101); // these may be the network's
    world_until(world, is_first(&site, "syncing"), 75 * SECOND);
}

static int64_t payments_of(const struct site *site)
{
    bool is_aux = site->mined == DOGECOIN;
    const struct rig *rig = site->scene.rig;
    return integer_at(
        shoal_ask(site->scene.node, "{\"command\":\"payments\",\"address\":\"%s\",\"coin\":\"%s\"}",
                  is_aux ? rig_aux_address(rig) : rig_address(rig), is_aux ? "aux" : "own"),
        "total");
}

// The new daemon knows no header either, and does not accept the blocks again yet.
static void lose_blocks(struct site *site)
{
    struct world *world = site->scene.world;
    bool is_aux = site->mined == DOGECOIN;
    struct inbox *hook = inbox_new(world, "hook");
    shoal_configure(site->scene.node, "notify = http://hook/");
    shoal_reload(site->scene.node);
    for (int i = 0; i < 2; i++)
        rig_submit(site->scene.rig, is_aux ? SHARE_AUX_BLOCK : SHARE_BLOCK);
    world_until(world, payments_of(site) == 2, MINUTE);

    coin_daemon_stop(site->first);
    const char *chain = is_aux ? "devchain-aux" : site->mined == BITCOIN ? "devchain" : "litecoin";
    struct coin_daemon *empty = coin_daemon_new(world, is_aux ? "aux-daemon" : "daemon", chain);
    coin_daemon_break(empty, FAULT_WARMUP, "submitblock");
    world_advance(world, 2 * MINUTE);
    assert_int_equal(payments_of(site), 2);
    assert_null(strstr(shoal_run(site->scene.node, "blocks"), "orphaned"));
    assert_int_equal(shoal_logged(site->scene.node, "not on the best chain"), 0);
    assert_int_equal(inbox_count(hook, "orphan"), 0);

    coin_daemon_break(empty, FAULT_OFF, nullptr);
    world_until(world, coin_daemon_height(empty) == coin_daemon_height(site->first), MINUTE);
    coin_daemon_reorganise(empty, 1);
    world_until(world, payments_of(site) == 1, MINUTE);
}

WORLD_TEST(only_another_block_at_its_height_makes_an_orphan)
{
    for_each_coin(world, NO_SPARE, lose_blocks);
}

static struct scene prepare_long_chain(struct world *world, unsigned blocks)
{
    struct scene scene = {.world = world,
                          .daemon = coin_daemon_new_bip54(world, "daemon", BIP54_OFF)};
    scene.pool = coin_daemon_pool(scene.daemon);
    scene.node = scene_add_node(&scene, "node");
    coin_daemon_mine(scene.daemon, blocks);
    return scene;
}

WORLD_TEST(payments_are_notified_after_a_tip_that_was_far_too_high)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = prepare_long_chain(world, 400);
    shoal_configure(scene.node, "notify = http://hook/");
    scene_start(&scene);
    world_advance(world, 2 * MINUTE);
    coin_daemon_stop(scene.daemon);
    struct coin_daemon *right = coin_daemon_new_bip54(world, "daemon", BIP54_OFF);
    world_advance(world, MINUTE);
    rig_submit(rig_start_with(scene.node, "ben", RIG_ANY, "solo"), SHARE_PLAIN);
    coin_daemon_mine(right, 6);
    world_until(world, inbox_count(hook, "\"event\":\"payment\"") == 1, 2 * MINUTE);
}

WORLD_TEST(status_shows_the_progress_of_fetching_headers)
{
    struct site site = {.scene = scene_prepare(world)};
    shoal_start(site.scene.node);
    struct json_value banner;
    world_until(world,
                json_text_equals(json_get(banner = value_at(status_of(&site), "banner"), "code"),
                                 "headers"),
                5 * SECOND);
    coin_daemon_break(site.scene.daemon, FAULT_SLOW, "getblockheader");
    assert_contains(text_at(banner, "text"), "is fetching block headers");
    assert_contains(text_at(banner, "advice"), " of 2100 headers, ");
    assert_contains(shoal_run(site.scene.node, "status"), "% done");
    struct json_value daemons = shoal_ask(site.scene.node, "daemons");
    assert_in_range(integer_at(daemons, "headers_fetched"), 0, HISTORY - 1);
    assert_int_equal(integer_at(daemons, "headers_wanted"), HISTORY);
    struct client *client = client_with_role(site.scene.node, "viewer");
    assert_true(client_metric(client, "shoal_headers_wanted") == HISTORY);
    struct json_value chain = shoal_ask(site.scene.node, "chain");
    assert_false(truth_at(chain, "may_mint"));
    assert_true(json_is_text(value_at(chain, "problem")));

    coin_daemon_break(site.scene.daemon, FAULT_OFF, nullptr);
    scene_await_work(site.scene.node);
    assert_false(has_banner(&site));
    assert_true(truth_at(shoal_ask(site.scene.node, "chain"), "may_mint"));
    assert_int_equal(integer_at(shoal_ask(site.scene.node, "daemons"), "headers_wanted"), 0);
}
