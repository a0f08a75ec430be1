// What the commands print of a running node into a pipe, and names of workers in all outputs.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/io/net/tcp.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

static void assert_document(struct world *world, const char *json, const char *name)
{
    assert_string_equal(text_at(document_parse(world, json, strlen(json)), "document"), name);
}

WORLD_TEST(each_query_prints_plain_text_or_its_document)
{
    static const char *const names[] = {"status", "miners",    "addresses", "payouts", "blocks",
                                        "luck",   "standings", "template",  "peers",   "dht",
                                        "chain",  "daemons",   "workers"};
    struct scene scene = scene_begin(world);
    rig_submit(scene.rig, SHARE_BLOCK);
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        assert_document(world, shoal_run(scene.node, "%s --json", names[i]), names[i]);
        const char *text = shoal_run(scene.node, "%s", names[i]);
        assert_true(strlen(text) > 20 && text[0] != '{');
        assert_null(strchr(text, '\x1b'));
        assert_null(strstr(text, "…"));
    }
}

WORLD_TEST(queries_of_an_address_show_it_and_unknown_ones_fail)
{
    struct scene scene = scene_begin(world);
    const char *address = rig_address(scene.rig);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, SECOND);
    assert_contains(shoal_run(scene.node, "address %s", address), "\npool's block ");
    assert_contains(shoal_run(scene.node, "address %s", address), "\nrig ");
    assert_contains(shoal_run(scene.node, "payouts %s", address), "50.000");
    assert_contains(shoal_run(scene.node, "statement %s", address), "rig ");
    assert_document(world, shoal_run(scene.node, "payouts %s --json", address), "payments");
    assert_document(world, shoal_run(scene.node, "statement %s --json", address), "statement");
    struct command_output nobody = shoal_try(scene.node, "address nonsense");
    assert_int_equal(nobody.status, 1);
    assert_contains(nobody.error, "nonsense");
    assert_int_equal(shoal_try(scene.node, "block %064d", 1).status, 1);
}

WORLD_TEST(block_is_found_by_its_height)
{
    coin_daemon_set_history(world, 0); // both chains have the same height
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    rig_submit(scene.rig, SHARE_AUX_BLOCK);
    world_advance(world, MINUTE);
    const char *id = text_at(shoal_ask(scene.node, "blocks"), "aux.blocks.0.id");
    assert_string_equal(shoal_run(scene.node, "block 1"), shoal_run(scene.node, "block %s", id));
    struct command_output none = shoal_try(scene.node, "block 912,345");
    assert_contains(none.error, "no block of this pool has the height 912345");
    assert_int_equal(none.status, 1);
    assert_contains(shoal_try(scene.node, "block 1.5").error, "neither a height nor");
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, MINUTE);
    assert_contains(shoal_try(scene.node, "block 1").error, "several blocks have this height");
}

WORLD_TEST(period_is_read_as_in_tables_of_prices_and_errors_name_the_flag)
{
    static const char *const wrong[][2] = {
        {"--from 01/02/2026", "--from: \"01/02/2026\" could begin with the day or with the month"},
        {"--to soon", "--to: \"soon\" is not a date"},
        {"--to 2026-12-31T12:00", "is not a date"},
        {"--from 2026 --to 2025", "--to: 2025-12-31 is earlier than --from"},
    };
    struct scene scene = scene_begin(world);
    const char *address = rig_address(scene.rig);
    assert_contains(shoal_run(scene.node, "statement %s --from 26.12.2026 --to 2026-12", address),
                    "2026-12-26 to 2026-12-31");
    assert_contains(shoal_run(scene.node, "statement %s --from 12/26/2026", address),
                    "2026-12-26 to");
    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
        assert_contains(shoal_try(scene.node, "payouts --csv %s", wrong[i][0]).error, wrong[i][1]);
}

WORLD_TEST(common_commands_cover_the_subjects_of_the_rarer_ones)
{
    struct scene scene = scene_begin(world);
    rig_submit(scene.rig, SHARE_PLAIN);
    const struct rig_options wrong = {.name = "ben", .password = "x,slo=20"};
    assert_false(rig_connect(rig_new(scene.node, &wrong)));
    world_advance(world, SECOND);
    assert_contains(shoal_run(scene.node, "workers"), "\nrefused ");
    assert_string_equal(shoal_run(scene.node, "workers --away"), "No worker.\n");
    assert_contains(shoal_run(scene.node, "address"), rig_address(scene.rig));
    assert_contains(shoal_run(scene.node, "peers"), "\nseed line ");
    assert_contains(shoal_run(scene.node, "peers"), "\nsync ");
}

static struct rig *start_worker(struct shoal *node, const char *name, const char *host)
{
    struct rig *rig = rig_new(node, &(struct rig_options){.name = name, .host = host});
    assert_true(rig_connect(rig));
    world_until(shoal_world(node), rig_has_job(rig), MINUTE);
    rig_submit(rig, SHARE_PLAIN);
    return rig;
}

static void assert_refused(struct command_output output, const char *reason)
{
    assert_contains(output.error, reason);
    assert_int_equal(output.status, 1);
}

static void assert_disconnects(struct shoal *node, const char *typed, struct rig *rig)
{
    assert_true(rig_is_connected(rig));
    shoal_run(node, "disconnect %s", typed);
    world_advance(shoal_world(node), SECOND);
    assert_false(rig_is_connected(rig));
}

WORLD_TEST(address_shows_the_only_address_and_keeps_its_json)
{
    struct scene scene = scene_begin(world);
    rig_submit(scene.rig, SHARE_PLAIN);
    assert_contains(shoal_run(scene.node, "address"), "\npool's block ");
    assert_null(strstr(shoal_run(scene.node, "addresses"), "pool's block"));
    assert_document(world, shoal_run(scene.node, "address --json"), "addresses");
    start_worker(scene.node, "ben.axe", nullptr);
    assert_contains(shoal_run(scene.node, "address"), "shoal address NAME");
}

WORLD_TEST(queries_take_the_name_of_a_worker)
{
    static const char *const commands[] = {"address", "payouts", "statement", "workers", "miners"};
    struct scene scene = scene_begin(world);
    const char *ben = rig_address(start_worker(scene.node, "ben.Axe.1", nullptr));
    const char *eve = rig_address(start_worker(scene.node, "eve.axe.10", nullptr));
    const char *forms[] = {"Axe.1", "AXE.1", "“axe.1”", world_text(world, "%s.axe.1", ben), ben};
    for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
        for (size_t k = 0; k < sizeof(forms) / sizeof(forms[0]); k++) {
            const char *text = shoal_run(scene.node, "%s %s", commands[i], forms[k]);
            assert_contains(text, ben);
            assert_null(strstr(text, eve));
        }
        assert_refused(shoal_try(scene.node, "%s axe", commands[i]), "no worker is named \"axe\"");
        assert_refused(shoal_try(scene.node, "%s %sq", commands[i], ben), "\"address\" is");
    }
}

WORLD_TEST(ambiguous_name_is_refused_with_the_choices)
{
    struct scene scene = scene_begin(world);
    struct rig *ben = start_worker(scene.node, "ben.axe", nullptr);
    struct rig *eve = start_worker(scene.node, "eve.axe", nullptr);
    struct rig *capital = start_worker(scene.node, "eve.Axe", nullptr);
    assert_refused(shoal_try(scene.node, "disconnect axe"), rig_user(ben));
    assert_refused(shoal_try(scene.node, "payouts axe --csv"), rig_user(eve));
    assert_contains(shoal_run(scene.node, "workers axe"), "\nAxe ");
    assert_disconnects(scene.node, "Axe", capital);
    assert_refused(shoal_try(scene.node, "disconnect Axe"), "is not connected");
    assert_refused(shoal_try(scene.node, "miners Axe"), "is not connected");
    assert_disconnects(scene.node, rig_user(ben), ben);
    assert_disconnects(scene.node, "axe", eve); // the only one that is left
    assert_refused(shoal_try(scene.node, "forget axe"), "several workers");
    assert_string_equal(shoal_run(scene.node, "forget %s", rig_user(eve)), "removed workers: 1\n");
    assert_int_not_equal(shoal_try(scene.node, "forget %s.other AXE", rig_address(eve)).status, 0);
    shoal_run(scene.node, "forget %s AXE", rig_address(eve));
    shoal_run(scene.node, "forget axe");
    assert_refused(shoal_try(scene.node, "workers axe"), "no worker is named");
}

WORLD_TEST(disconnect_takes_a_number_only_as_a_session)
{
    struct scene scene = scene_begin(world);
    long long session = integer_at(shoal_ask(scene.node, "miners"), "miners.0.session");
    const char *number = world_text(world, "%lld", session);
    struct rig *named = start_worker(scene.node, world_text(world, "ben.%s", number), nullptr);
    struct rig *padded = start_worker(scene.node, world_text(world, "ben.0%s", number), nullptr);
    assert_contains(shoal_try(scene.node, "disconnect %s", number).error, "as a session number");
    world_until(world, !rig_is_connected(scene.rig), SECOND);
    assert_refused(shoal_try(scene.node, "disconnect %s", number),
                   world_text(world, "write ADDRESS.%s", number));
    assert_refused(shoal_try(scene.node, "disconnect 0%s", number), "write ADDRESS.0");
    world_advance(world, SECOND);
    assert_disconnects(scene.node, rig_user(named), named);
    assert_disconnects(scene.node, rig_user(padded), padded);
    assert_refused(shoal_try(scene.node, "disconnect 999"), "no connected miner has this number");
}

WORLD_TEST(name_disconnects_all_its_devices_but_bans_only_a_single_host)
{
    struct scene scene = scene_begin(world);
    struct rig *attic = start_worker(scene.node, "ben.axe", "attic");
    start_worker(scene.node, "ben.axe", "shed");
    assert_refused(shoal_try(scene.node, "ban axe"), "no single IP address");
    assert_contains(shoal_run(scene.node, "disconnect axe"), "closed: 2");
    world_advance(world, SECOND);
    assert_true(rig_connect(attic));
    const char *undo = world_text(world, "unban %s --miners", host_ip(world_host(world, "attic")));
    assert_contains(shoal_run(scene.node, "ban AXE"), undo);
    world_advance(world, SECOND);
    assert_false(rig_is_connected(attic));
    assert_true(rig_is_connected(scene.rig));
    assert_refused(shoal_try(scene.node, "unban axe"), "applies to an IP address");
    shoal_run(scene.node, "%s", undo);
    assert_true(rig_connect(attic));
}

// Two of them differ only in characters outside ASCII.
static const struct {
    const char *name;
    size_t columns; // in a terminal
} workers[] = {{"矿机一", 6}, {"矿机二", 6}, {"Ферма", 5}, {"Küche", 5}};
#define WORKERS_COUNT (sizeof(workers) / sizeof(workers[0]))

// The terminal column of the device in the row of worker i.
static size_t device_column(struct world *world, const char *table, size_t i)
{
    const char *begin = world_text(world, "\n%s ", workers[i].name);
    assert_contains(table, begin);
    const char *remainder = strstr(table, begin) + strlen(begin);
    return workers[i].columns + (size_t)(strstr(remainder, "shoal miner") - remainder);
}

WORLD_TEST(names_in_all_alphabets_are_the_same_everywhere_also_after_a_restart)
{
    struct scene scene = scene_begin(world);
    struct client *client = client_new(scene.node, "visitor");
    struct stream *stream = client_stream(client, "events?kinds=miner_up");
    const char *ben = owner_address(world, "devchain", "ben");
    for (size_t i = 0; i < WORKERS_COUNT; i++)
        rig_submit(rig_start(scene.node, world_text(world, "ben.%s", workers[i].name)),
                   SHARE_PLAIN);
    const char *table = shoal_run(scene.node, "address %s", ben);
    const char *miners = shoal_run(scene.node, "miners");
    shoal_stop(scene.node);
    shoal_start(scene.node);
    struct answer page = client_get(client, world_text(world, "addresses/%s", ben));
    assert_int_equal(count_at(page.json, "workers"), WORKERS_COUNT);
    for (size_t i = 0; i < WORKERS_COUNT; i++) {
        const char *user = world_text(world, ".%s", workers[i].name);
        const char *quoted = world_text(world, "\"%s\"", workers[i].name);
        assert_contains(page.text, quoted);
        assert_contains(stream_text(stream), quoted);
        assert_contains(shoal_log(scene.node), user);
        assert_contains(miners, user);
        assert_int_equal(device_column(world, table, i), device_column(world, table, 0));
    }
}

struct login {
    struct net_connection *connection;
    const char *lines;
    char answers[4096];
};

static void on_connected(void *context, struct net_connection *connection)
{
    struct login *login = context;
    login->connection = connection;
    net_connection_write(connection, login->lines, strlen(login->lines));
}

static void on_received(void *context, struct net_connection *, const uint8_t *data, size_t size)
{
    struct login *login = context;
    size_t at = strlen(login->answers);
    snprintf(login->answers + at, sizeof(login->answers) - at, "%.*s", (int)size, data);
}

static void on_closed(void *, struct net_connection *, const char *)
{
}

// Signs in with any user name, which a rig cannot. It stays connected.
static struct login *sign_in(struct shoal *node, const char *user)
{
    static const struct net_connection_events events = {
        .connected = on_connected, .received = on_received, .closed = on_closed};
    struct world *world = shoal_world(node);
    struct login *login = memory_new(1, sizeof(*login));
    world_at_end(world, free, login);
    login->lines = world_text(world,
                              "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[]}\n"
                              "{\"id\":2,\"method\":\"mining.authorize\",\"params\":[\"%s\"]}\n",
                              user);
    const struct net_connect_options to = {.host = host_ip(shoal_host(node)),
                                           .port = SHOAL_STRATUM_PORT};
    net_connect(host_loop(world_host(world, "stranger")), &to, &events, login);
    world_advance(world, SECOND);
    return login;
}

WORLD_TEST(refused_user_name_is_explained_to_the_miner_and_the_operator)
{
    struct scene scene = scene_begin(world);
    const char *reason = "an MWEB address cannot be paid";
    char user[130] = "ltcmweb1";
    memset(user + 8, 'q', 113);
    assert_contains(sign_in(scene.node, user)->answers, reason);
    assert_int_equal(shoal_logged(scene.node, reason), 1);
    assert_contains(shoal_run(scene.node, "miners"), reason);
}

// A proxy either logs in with the second user name, or only sends shares with it.
static void assert_loss_while_shares_arrive(struct scene scene, const char *first,
                                            const char *second)
{
    struct world *world = scene.world;
    world_home_host(world, "stranger");
    for (int i = 0; i < 2; i++) {
        const struct login *proxy = sign_in(scene.node, first);
        const char *line = world_text(
            world, "{\"id\":3,\"method\":\"mining.%s\",\"params\":[\"%s\",%s]}\n",
            i == 0 ? "authorize" : "submit", second, i == 0 ? "\"x\"" : "\"1\",\"0\",\"0\",\"0\"");
        net_connection_write(proxy->connection, line, strlen(line));
        world_advance(world, 3 * MINUTE);
        rig_submit(scene.rig, SHARE_PLAIN);
        assert_string_equal(text_at(shoal_ask(scene.node, "status"), "verdict.code"),
                            "login_refused");
        assert_contains(shoal_run(scene.node, "status"), "another address");
        assert_contains(shoal_run(scene.node, "workers"), world_text(world, "%.30s", second));
        assert_int_equal(count_at(shoal_ask(scene.node, "miners"), "miners"), 2);
        net_connection_close(proxy->connection);
        world_advance(world, 15 * MINUTE);
        assert_string_not_equal(text_at(shoal_ask(scene.node, "status"), "verdict.code"),
                                "login_refused");
    }
}

WORLD_TEST(second_address_of_a_proxy_is_a_loss_while_its_shares_arrive)
{
    struct scene scene = scene_begin(world);
    assert_loss_while_shares_arrive(scene, rig_address(scene.rig),
                                    owner_address(world, "devchain", "ben"));
}

WORLD_TEST(second_auxiliary_address_of_a_proxy_is_a_loss_too)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    const char *own = rig_address(scene.rig), *other = owner_address(world, "devchain-aux", "ben");
    assert_loss_while_shares_arrive(scene,
                                    world_text(world, "%s,%s", own, rig_aux_address(scene.rig)),
                                    world_text(world, "%s,%s", own, other));
}

WORLD_TEST(hostile_name_puts_no_control_character_into_a_table)
{
    // A bidirectional override, a zero-width space, a control character and invalid UTF-8
    static const char override[] = {'\xe2', '\x80', '\xae', '\0'};
    static const char *const hostile[] = {override, "\xe2\x80\x8b", "\xc2\x9b", "\xff"};
    struct scene scene = scene_begin(world);
    sign_in(scene.node, world_text(world, "%s.%sgnorw%s%s31m%s", rig_address(scene.rig), hostile[0],
                                   hostile[1], hostile[2], hostile[3]));
    const char *table = shoal_run(scene.node, "miners");
    assert_contains(table, "gnorw");
    for (size_t i = 0; i < 4; i++)
        assert_null(strstr(table, hostile[i]));
}
