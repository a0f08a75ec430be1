// A node without a configured daemon looks for the daemons on its own machine.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include "node/io/daemon/cookie.h"
#include "node/io/daemon/own_login.h"
#include "sharechain/pool/built_in.h"
#include "tests/world/actors/mainline_dht.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"
#include "tests/world/scenes/notifications/lasting.h"

static struct coin_daemon *add_local_daemon(struct world *world, const char *chain)
{
    struct coin_daemon *daemon = coin_daemon_new(world, "node", chain);
    coin_daemon_use_usual_port(daemon);
    return daemon;
}

// Restarts the daemon with a new cookie.
static const char *renew_cookie(struct world *world, struct coin_daemon *daemon, const char *login)
{
    const char *folder = world_text(world, "%s/.devchain", world_folder(world));
    const char *path = world_text(world, "%s/.cookie", folder);
    (void)mkdir(folder, 0700);
    FILE *file = fopen(path, "w");
    assert_non_null(file);
    fputs(login, file);
    assert_int_equal(fclose(file), 0);
    coin_daemon_require(daemon, login);
    return path;
}

static bool advises(struct shoal *node, const char *text)
{
    struct json_value banner = value_at(shoal_ask(node, "status"), "banner");
    return json_is_present(banner) && strstr(text_at(banner, "advice"), text) != nullptr;
}

WORLD_TEST(node_finds_a_daemon_that_starts_later_and_its_cookie_file)
{
    world_use_own_home(world);
    struct scene scene = {.world = world, .daemon = add_local_daemon(world, "devchain")};
    scene.pool = coin_daemon_pool(scene.daemon);
    scene.node = scene_add_node(&scene, "node");
    shoal_configure(scene.node, "daemon =");
    coin_daemon_stop(scene.daemon);
    shoal_start(scene.node);
    world_until(world, advises(scene.node, "on this machine (tried http://127.0.0.1:18643"),
                MINUTE);

    coin_daemon_require(scene.daemon, "user:configured");
    world_until(world, advises(scene.node, "/.devchain/.cookie, devchain.conf, /var/lib/"),
                10 * SECOND);
    assert_true(advises(scene.node, "set daemon-cookie, or daemon-user and daemon-password"));

    const char *path = renew_cookie(world, scene.daemon, "__cookie__:first");
    scene_await_work(scene.node);
    assert_int_equal(shoal_logged(scene.node, "coin daemon found on this machine"), 1);
    assert_contains(shoal_log(scene.node), world_text(world, "cookie_file=%s", path));
    struct rig *rig = rig_start(scene.node, "ana.rig");
    renew_cookie(world, scene.daemon, "__cookie__:second");
    rig_submit(rig, SHARE_BLOCK);
    world_until(world, coin_daemon_height(scene.daemon) == HISTORY + 1, 10 * SECOND);
    assert_null(strstr(shoal_log(scene.node), "__cookie__"));
}

WORLD_TEST(node_uses_a_configured_password_for_the_daemon_that_it_finds)
{
    struct scene scene = {.world = world, .daemon = add_local_daemon(world, "devchain")};
    scene.pool = coin_daemon_pool(scene.daemon);
    scene.node = scene_add_node(&scene, "node");
    coin_daemon_require(scene.daemon, "ana:secret");
    shoal_configure(scene.node, "daemon =\ndaemon-user = ana\ndaemon-password = secret");
    scene_start(&scene);
    assert_true(rig_works_on(scene.rig, coin_daemon_tip(scene.daemon).id));
}

static struct scene start_without_daemon(struct world *world)
{
    struct scene scene = {.world = world};
    world_use_own_home(world);
    assert_true(pool_built_in_find("bitcoincash-regtest", &scene.pool));
    scene.daemon = coin_daemon_new_built_in(world, "node", &scene.pool);
    coin_daemon_use_usual_port(scene.daemon);
    coin_daemon_stop(scene.daemon);
    scene.node = scene_add_node(&scene, "node");
    mainline_dht_new(world);
    shoal_configure(scene.node, "daemon =\nfirst-node = 0\nrendezvous-node = " MAINLINE_DHT_NODE);
    shoal_start(scene.node);
    world_advance(world, 10 * SECOND);
    return scene;
}

static bool has_daemon_state(struct shoal *node, const char *state)
{
    return json_text_equals(value_at(shoal_ask(node, "status"), "borrowing.daemon"), state);
}

static struct json_value card_of(struct shoal *node)
{
    return value_at(shoal_ask(node, "settings"), "daemons.0");
}

static void save_card(struct world *world, struct client *admin, const char *card,
                      const char *members)
{
    world_advance(world, SECOND); // stays below the rate limit
    assert_contains(client_post(admin, world_text(world, "settings/%s", card),
                                world_text(world, "{'mode':'save',%s}", members))
                        .text,
                    "\"is_saved\":true");
}

WORLD_TEST(daemon_with_the_offered_login_is_found_and_is_saved_when_borrowing_ends)
{
    struct scene scene = start_without_daemon(world);
    struct client *admin = client_with_role(scene.node, "admin");
    assert_true(has_daemon_state(scene.node, "none"));
    assert_true(advises(scene.node, "https://bitcoincashnode.org/"));
    save_card(world, admin, "templates", "'borrow':'1'");
    world_advance(world, 10 * SECOND);
    const char *advice = text_at(shoal_ask(scene.node, "status"), "borrowing.advice");
    assert_contains(advice, "Install Bitcoin Cash Node (https://bitcoincashnode.org/)");
    assert_null(strstr(advice, "ask a member"));

    const char *offered = text_at(card_of(scene.node), "configuration");
    assert_contains(offered, "blockmaxsize=4000000\nserver=1\nrpcauth=shoal:");
    assert_string_equal(text_at(card_of(scene.node), "namesake"), "Bitcoin Core");
    assert_int_equal(client_get(client_new(scene.node, "guest"), "settings").status, 401);
    struct cookie own = {.params = scene.pool.chain};
    snprintf(own.path, sizeof(own.path), "%s/daemon.cookie", shoal_data(scene.node));
    cookie_read(&own);
    assert_null(strstr(client_get(admin, "settings").text, own.password));

    coin_daemon_require(scene.daemon, world_text(world, "shoal:%s", own.password));
    world_until(world, has_daemon_state(scene.node, "ready"), 10 * SECOND);
    assert_null(strstr(shoal_log(scene.node), own.password));

    shoal_configure(scene.node, "setup = 1");
    save_card(world, admin, "templates", "'borrow':'0'");
    assert_string_equal(text_at(card_of(scene.node), "cookie"), own.path);
    world_until(world, has_daemon_state(scene.node, "ready"), 10 * SECOND);
    assert_string_equal(text_at(card_of(scene.node), "configuration"), offered);
}

static bool has_job(struct shoal *node)
{
    return json_is_present(value_at(shoal_ask(node, "status"), "job"));
}

// The node has a stale cookie file and its own login, or a configured one. Another full node has
// the port, and logs each wrong login. The right one then replaces it, with or without a visible
// pause.
WORLD_TEST(search_sends_few_wrong_logins_and_finds_its_daemon_within_a_minute)
{
    for (int variant = 0; variant < 4; variant++) {
        bool is_configured = variant >= 2, pauses = variant % 2 == 1;
        world_use_own_home(world);
        struct scene scene = scene_prepare(world);
        struct coin_daemon *daemon = add_local_daemon(world, "devchain");
        renew_cookie(world, daemon, "__cookie__:stale");
        coin_daemon_require(daemon, "other:coin");
        shoal_configure(scene.node, "daemon =\n%s",
                        is_configured ? "daemon-user = ana\ndaemon-password = secret" : "");
        shoal_start(scene.node);
        struct own_login login;
        struct cookie own = {.params = scene.pool.chain};
        assert_true(own_login_open(shoal_data(scene.node), &login, &own.error));
        snprintf(own.path, sizeof(own.path), "%s/daemon.cookie", shoal_data(scene.node));
        cookie_read(&own);
        world_advance(world, 30 * MINUTE);
        assert_in_range(coin_daemon_wrong_logins(daemon), 30, is_configured ? 41 : 82);

        uint64_t count = coin_daemon_wrong_logins(daemon);
        world_until(world, coin_daemon_wrong_logins(daemon) > count, MINUTE);
        coin_daemon_stop(daemon);
        world_advance(world, pauses ? 6 * SECOND : 0);
        coin_daemon_require(daemon, is_configured ? "ana:secret"
                                                  : world_text(world, "shoal:%s", own.password));
        world_until(world, has_job(scene.node), pauses ? 11 * SECOND : MINUTE);
        world = world_begin_again(world);
    }
}

WORLD_TEST(borrower_is_told_that_its_new_daemon_rejects_the_login)
{
    world_use_own_home(world);
    struct scene scene = scene_prepare(world);
    struct coin_daemon *daemon = add_local_daemon(world, "devchain");
    coin_daemon_require(daemon, "ana:secret");
    shoal_configure(scene.node, "daemon =\nborrow-templates = 1");
    shoal_start(scene.node);
    card_of(scene.node); // creates the node's own login
    world_until(world, has_daemon_state(scene.node, "failing"), 10 * SECOND);
    for (int i = 0; i < 20; i++) {
        world_advance(world, SECOND);
        assert_true(has_daemon_state(scene.node, "failing"));
    }
    assert_true(advises(scene.node, "needs a password"));
    assert_true(advises(scene.node, "paste them again"));
    assert_contains(shoal_run(scene.node, "daemons"), "127.0.0.1:18643");
    coin_daemon_stop(daemon);
    world_until(world, has_daemon_state(scene.node, "none"), 10 * SECOND);
}

static bool reports_daemon(struct shoal *node, const char *document, const char *list)
{
    return strstr(json_as_text(shoal_world(node), value_at(shoal_ask(node, "%s", document), list)),
                  "\"code\":\"daemon\"") != nullptr;
}

WORLD_TEST(program_that_has_not_shown_the_coin_is_not_the_owners_full_node)
{
    for (int is_locked = 0; is_locked < 2; is_locked++) {
        struct scene scene = start_without_daemon(world);
        struct client *admin = client_with_role(scene.node, "admin");
        save_card(world, admin, "templates", "'borrow':'1'");
        if (is_locked) {
            coin_daemon_require(scene.daemon, "ana:secret");
            assert_contains(
                client_post(admin, "settings/daemon", "{'mode':'test','place':'local'}").text,
                "Bitcoin Core");
        } else {
            coin_daemon_start(scene.daemon);
            coin_daemon_break(scene.daemon, FAULT_OTHER_CHAIN, "getblockchaininfo");
        }
        for (int runs = 1; runs >= 0; runs--) {
            world_advance(world, 2 * MINUTE);
            assert_true(has_daemon_state(scene.node, "none"));
            assert_int_equal(truth_at(shoal_ask(scene.node, "status"), "borrowing.is_port_taken"),
                             runs);
            assert_false(reports_daemon(scene.node, "status", "alerts"));
            if (runs)
                coin_daemon_stop(scene.daemon);
        }
        assert_false(reports_daemon(scene.node, "notified", "entries"));
        world = world_begin_again(world);
    }
}

WORLD_TEST(program_of_the_other_coin_is_not_the_owners_full_node_below_the_fork)
{
    for (int is_cash = 0; is_cash < 2; is_cash++) {
        struct scene scene = {.world = world};
        world_use_own_home(world);
        assert_true(pool_built_in_find(is_cash ? "bitcoincash" : "bitcoin", &scene.pool));
        scene.daemon =
            coin_daemon_new_main(world, "node", is_cash ? MAIN_BITCOIN : MAIN_CASH, 300000);
        scene.node = scene_add_node(&scene, "node");
        mainline_dht_new(world);
        shoal_configure(scene.node, "daemon =\nborrow-templates = 1\nfirst-node = 0\n"
                                    "rendezvous-node = " MAINLINE_DHT_NODE);
        shoal_give_identity(scene.node);
        shoal_start(scene.node);
        world_advance(world, 2 * MINUTE);
        struct json_value status = shoal_ask(scene.node, "status");
        assert_string_not_equal(text_at(status, "checklist.1.state"), "done");
        assert_true(truth_at(status, "borrowing.is_port_taken"));
        assert_false(reports_daemon(scene.node, "status", "alerts"));
        struct client *admin = client_with_role(scene.node, "admin");
        assert_int_equal(
            client_post(admin, "settings/daemon", "{'mode':'save','place':'local'}").status, 400);

        coin_daemon_set_main(scene.daemon, is_cash ? MAIN_CASH : MAIN_BITCOIN, 300000);
        world_until(world, has_daemon_state(scene.node, "syncing"), MINUTE);
        assert_string_equal(text_at(shoal_ask(scene.node, "status"), "checklist.1.state"), "done");
        save_card(world, admin, "daemon", "'place':'local'");
        world = world_begin_again(world);
    }
}

WORLD_TEST(full_node_that_a_reboot_ends_in_its_first_sync_is_reported_as_stopped)
{
    struct scene scene = start_without_daemon(world);
    save_card(world, client_with_role(scene.node, "admin"), "templates", "'borrow':'1'");
    coin_daemon_start(scene.daemon);
    coin_daemon_set_headers(scene.daemon, 2 * coin_daemon_height(scene.daemon) + 2);
    world_until(world, has_daemon_state(scene.node, "syncing"), 10 * SECOND);
    shoal_stop(scene.node);
    coin_daemon_stop(scene.daemon);
    shoal_start(scene.node);
    world_advance(world, 3 * MINUTE);
    struct json_value status = shoal_ask(scene.node, "status");
    assert_string_equal(text_at(status, "verdict.code"), "daemon");
    assert_contains(json_as_text(world, value_at(status, "alerts")), "My full node keeps stopping");
    assert_string_equal(text_at(status, "checklist.1.state"), "done");
    assert_null(strstr(json_as_text(world, value_at(status, "alerts")), "nstall"));
    assert_true(reports_daemon(scene.node, "notified", "entries"));
    coin_daemon_start(scene.daemon);
    world_until(world, !reports_daemon(scene.node, "status", "alerts"), MINUTE);
}

WORLD_TEST(replaced_search_gets_no_blocks)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "daemon =");
    shoal_start(scene.node);
    save_card(world, client_with_role(scene.node, "admin"), "daemon",
              world_text(world, "'url':'%s'", coin_daemon_url(scene.daemon)));
    scene_await_work(scene.node);
    size_t errors = shoal_logged(scene.node, "Z error ");
    rig_submit(rig_start(scene.node, "ana.rig"), SHARE_BLOCK);
    world_advance(world, 11 * MINUTE);
    assert_int_equal(coin_daemon_height(scene.daemon), HISTORY + 1);
    assert_int_equal(shoal_logged(scene.node, "Z error "), errors);
}

static struct scene prepare_merged(struct world *world)
{
    struct pool_error error;
    struct scene scene = {.world = world, .daemon = add_local_daemon(world, "devchain-scrypt")};
    scene.pool = coin_daemon_pool(scene.daemon);
    scene.pool.aux_chain = aux_chain_by_name("devchain-aux");
    assert_true(pool_finish(&scene.pool, &error));
    scene.node = scene_add_node(&scene, "node");
    return scene;
}

static bool mines_aux(struct shoal *node)
{
    return json_is_present(value_at(shoal_ask(node, "status"), "job.aux.height"));
}

WORLD_TEST(miners_earn_one_coin_until_the_auxiliary_daemon_is_found)
{
    struct scene scene = prepare_merged(world);
    struct inbox *hook = inbox_new(world, "hook");
    shoal_configure(scene.node, "daemon =\nnotify = http://hook/");
    scene_start(&scene);
    world_advance(world, 15 * MINUTE);
    assert_true(rig_is_connected(scene.rig)); // despite its address there, and aux-required
    assert_string_equal(text_at(shoal_ask(scene.node, "status"), "banner.code"), "aux_daemon");
    assert_int_equal(inbox_count(hook, "\"aux_daemon\""), 1);
    assert_int_equal(shoal_logged(scene.node, "(tried http://127.0.0.1:20643"), 1);

    struct coin_daemon *aux = add_local_daemon(world, "devchain-aux");
    world_until(world, mines_aux(scene.node), 10 * SECOND);
    world_until(world, inbox_count(hook, "\"aux_daemon\"") == 2, 10 * MINUTE);
    assert_true(shoal_upgrade(scene.node));
    rig_submit(scene.rig, SHARE_AUX_BLOCK);
    assert_true(coin_daemon_paid(aux, 1, rig_aux_address(scene.rig)) > 0);
    assert_contains(shoal_run(scene.node, "daemons"), "127.0.0.1:20643");

    const struct lasting lasting = {.node = scene.node, .hook = hook, .span_ms = 2 * MINUTE};
    coin_daemon_stop(aux);
    lasting_keep("aux_daemon", &lasting);
    coin_daemon_start(aux);
    lasting_end("aux_daemon", &lasting);
}

WORLD_TEST(one_click_adds_an_auxiliary_daemon_that_has_the_offered_login)
{
    world_use_own_home(world);
    struct scene scene = prepare_merged(world);
    struct coin_daemon *aux = add_local_daemon(world, "devchain-aux");
    scene_start(&scene);
    struct own_login login;
    struct cookie own = {.params = scene.pool.chain};
    assert_true(own_login_open(shoal_data(scene.node), &login, &own.error));
    snprintf(own.path, sizeof(own.path), "%s/daemon.cookie", shoal_data(scene.node));
    cookie_read(&own);
    coin_daemon_require(aux, world_text(world, "shoal:%s", own.password));
    save_card(world, client_with_role(scene.node, "admin"), "aux-daemon", "'place':'local'");
    world_until(world, mines_aux(scene.node), 10 * SECOND);
    assert_string_equal(text_at(shoal_ask(scene.node, "settings"), "daemons.1.cookie"), own.path);
}

WORLD_TEST(node_with_a_configured_daemon_looks_for_the_other_one)
{
    struct scene scene = prepare_merged(world);
    add_local_daemon(world, "devchain-aux");
    scene_start(&scene);
    world_advance(world, MINUTE);
    assert_true(mines_aux(scene.node));
}

static const char *test_local_daemon(struct world *world, struct client *admin)
{
    world_advance(world, SECOND); // stays below the rate limit
    return client_post(admin, "settings/daemon", "{'mode':'test','place':'local'}").text;
}

WORLD_TEST(refused_login_leads_to_the_commands)
{
    const char *again = "paste them again";
    struct scene scene = start_without_daemon(world);
    struct client *admin = client_with_role(scene.node, "admin");
    assert_contains(test_local_daemon(world, admin), again); // the service may have the spare port
    assert_false(advises(scene.node, again));
    coin_daemon_require(scene.daemon, "shoal:earlier");
    world_until(world, advises(scene.node, again), 2 * MINUTE);
    assert_contains(text_at(shoal_ask(scene.node, "status"), "checklist.1.text"),
                    "paste the commands");
    assert_contains(test_local_daemon(world, admin), "refuses the login");
    assert_contains(test_local_daemon(world, admin), again);
}

WORLD_TEST(test_of_a_local_daemon_names_the_setting_that_is_in_the_way)
{
    world_use_own_home(world);
    struct scene scene = scene_prepare(world);
    struct coin_daemon *daemon = add_local_daemon(world, "devchain");
    scene_use_setup(&scene);
    scene_start(&scene);
    struct client *admin = client_with_role(scene.node, "admin");
    struct own_login login; // is tried after the cookie, and is wrong
    struct error error;
    assert_true(own_login_open(shoal_data(scene.node), &login, &error));
    coin_daemon_require(daemon, "ana:secret");
    assert_contains(test_local_daemon(world, admin), "rpcauth");

    renew_cookie(world, daemon, "__cookie__:first");
    coin_daemon_break(daemon, FAULT_DENIED, nullptr);
    assert_contains(test_local_daemon(world, admin), "rpcwhitelist");

    coin_daemon_set_blocks_only(daemon, true);
    coin_daemon_break(daemon, FAULT_DENIED, "getnetworkinfo");
    assert_contains(test_local_daemon(world, admin), "\"problem\":null");
    coin_daemon_break(daemon, FAULT_OFF, nullptr);
    assert_contains(test_local_daemon(world, admin), "blocksonly");
}

// Its node is a borrower that has found its daemon without a URL.
static struct lasting begin_with_found_daemon(struct world *world, struct coin_daemon *daemon)
{
    struct scene scene = {.world = world, .daemon = daemon, .pool = coin_daemon_pool(daemon)};
    struct inbox *hook = inbox_new(world, "hook");
    scene.node = scene_add_node(&scene, "node");
    shoal_configure(scene.node, "daemon =\nborrow-templates = 1\nnotify = http://hook/");
    scene_start(&scene);
    world_advance(world, 3 * MINUTE);
    return (struct lasting){.node = scene.node, .hook = hook, .span_ms = 3 * MINUTE};
}

WORLD_TEST(restart_of_a_borrower_does_not_solve_the_failure_of_a_daemon_without_a_url)
{
    struct coin_daemon *daemon = add_local_daemon(world, "devchain");
    const struct lasting lasting = begin_with_found_daemon(world, daemon);
    coin_daemon_stop(daemon);
    lasting_keep("daemon", &lasting);
    coin_daemon_start(daemon);
    lasting_end("daemon", &lasting);
}

WORLD_TEST(failed_daemon_of_a_borrower_works_again_only_after_its_sync)
{
    struct coin_daemon *daemon = add_local_daemon(world, "devchain");
    const struct lasting lasting = begin_with_found_daemon(world, daemon);
    coin_daemon_stop(daemon);
    world_advance(world, 15 * MINUTE);
    coin_daemon_set_headers(daemon, HISTORY + 100);
    coin_daemon_start(daemon);
    lasting_keep("daemon", &lasting);
    coin_daemon_set_headers(daemon, 0);
    lasting_end("daemon", &lasting);
}

WORLD_TEST(daemon_without_a_url_keeps_its_problems_while_it_is_down)
{
    static const char *const codes[] = {"blocks_only", "work_refused"};
    for (size_t i = 0; i < 2; i++) {
        struct coin_daemon *daemon = add_local_daemon(world, "devchain");
        coin_daemon_set_blocks_only(daemon, i == 0);
        coin_daemon_break(daemon, i == 0 ? FAULT_OFF : FAULT_OVERPAY, nullptr);
        const struct lasting lasting = begin_with_found_daemon(world, daemon);
        coin_daemon_stop(daemon);
        lasting_keep(codes[i], &lasting);
        coin_daemon_set_blocks_only(daemon, false);
        coin_daemon_break(daemon, FAULT_OFF, nullptr);
        coin_daemon_start(daemon);
        lasting_end(codes[i], &lasting);
        world = world_begin_again(world);
    }
}
