// The fault report has enough to name a cause, and nothing that identifies its owner.
// With FAULT_REPORTS=FOLDER, the reports of the faults are saved there for a reader to diagnose.
#include <ctype.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/config/table.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

#define OWN_PROTOCOL "it chooses the protocols"
#define HEX(digits)  digits digits digits digits digits digits digits digits

static const char *report_of(struct shoal *node, const char *name)
{
    const char *text = shoal_run(node, "report"), *folder = getenv("FAULT_REPORTS");
    if (folder != nullptr) {
        FILE *file = fopen(world_text(shoal_world(node), "%s/%s.txt", folder, name), "w");
        assert_true(file != nullptr && fputs(text, file) >= 0 && fclose(file) == 0);
    }
    return text;
}

// Also in the other letter case, in hex and in Base64.
static void assert_absent(const char *report, const char *value)
{
    char hex[512], base64[512];
    size_t size = strnlen(value, 24);
    sodium_bin2hex(hex, sizeof(hex), (const uint8_t *)value, size);
    sodium_bin2base64(base64, sizeof(base64), (const uint8_t *)value, size / 3 * 3,
                      sodium_base64_VARIANT_ORIGINAL);
    if (strcasestr(report, value) != nullptr || strcasestr(report, hex) != nullptr ||
        strstr(report, base64) != nullptr) {
        fputs(report, stderr);
        fail_msg("the report has %s", value);
    }
}

// Ids, keys, tokens and addresses are all longer than this. Targets are the only such thing shown.
static void assert_no_long_code(const char *report)
{
    for (const char *at = report; *at != '\0'; at++) {
        size_t size = 0, digits = 0;
        for (; isalnum((unsigned char)at[size]); size++)
            digits += isdigit((unsigned char)at[size]) != 0;
        if (size > 11 && digits > 0 && at[-1] != '.' && strncmp(at - 8, "target:\"", 8) != 0)
            fail_msg("the report has %.60s", at - 20);
        at += size > 0 ? size - 1 : 0;
    }
}

// Each planted text has "zq", which no encoding of a URL or of JSON changes.
static const char *const planted[] = {
    "leave-pool = zqleave",
    "node-name = zqnode",
    "seed = zqseed.example:18401/" HEX("5eed5eed"),
    "rendezvous-node = zqrendezvous.example:18402",
    "secret = " HEX("5ec2e711"),
    "replaced-secrets = zqreplaced",
    "setup-code = zqsetupcode12345",
    "daemon = http://zqlogin:5550123@daemon:8332\ndaemon = http://zqfull.lan:18403/zqwallet",
    "daemon-user = zquser",
    "daemon-password = first block of the chain",
    "daemon-cookie = /zqhome/zq folder/.cookie",
    "aux-daemon = http://zqauxlogin:zqauxword@aux-daemon:8332",
    "aux-daemon-user = zqauxuser",
    "aux-daemon-password = zq\"aux\\\xc3\xa9",
    "aux-daemon-cookie = /zqhome/zqcookie",
    "lender = " HEX("1e4de21e"),
    "peer-listen = 0.0.0.0:18404",
    "peer-public = 93.184.77.66",
    "stratum-listen = 0.0.0.0:3333\nstratum-listen = 0.0.0.0:18405",
    "stratum-address = zqstratum.example:18407",
    "stratum-device-override = zqoverride",
    "upstream-url = stratum+tcp://zqpool:3333",
    "upstream-user = 7770123.{worker}",
    "upstream-allow = bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4",
    "upstream-password = zqupstream",
    "http-listen = 0.0.0.0:18408",
    "http-host = homeassistant.local",
    "http-origin = https://zqorigin.example",
    "power-price = 0.3172",
    "coin-price = 61234.5",
    "aux-coin-price = 0.2719",
    "currency = zqc",
    "notify = https://zqhook.example/zqtopic?token=zqtoken",
    "notify-secret = " HEX("407f5ec2"),
    "otlp-url = https://zqtraces.example/?key=zqkey",
};
// The node of the scene cannot run with these.
static const char *const planted_later[] = {
    "proxy = socks5://zqproxyuser:zqproxyword@zqproxy.example:18409",
    "pool = /zqhome/zqpoolfile",
    "notify-program = /zqhome/zqprogram",
    "stratum-listen-proxied = 127.0.0.1:18406",
    "stratum-listen-customers = 127.0.0.1:18400",
    "stratum-fee-address = zqfee",
    "stratum-fee-aux-address = zqauxfee",
    "http-tls-cert = /zqhome/zqcert",
    "http-tls-key = /zqhome/zqkey",
};
static const char *const marks[] = {
    "zq",       "5eed5eed", "5ec2e711",  "1e4de21e",      "407f5ec2",      "5550123",
    "7770123",  "0.3172",   "61234.5",   "0.2719",        "93.184",        "2a01",
    "48151623", ":1840",    "port 1840", "homeassistant", "first block of"};
#define ECHO                                                                                       \
    "denied zqerror 5550123 7770123 first block of the chain 48151623 93.184.77.66 2a01:4f8::7 "   \
    "0.3172 port 18404 homeassistant.local"
#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static void assert_nothing_planted(struct world *world, const char *report)
{
    assert_null(strcasestr(report, marks[0]));
    assert_null(strstr(report, "7a71"));
    for (size_t i = 1; i < COUNT(marks); i++)
        assert_absent(report, marks[i]);
    assert_absent(report, strrchr(world_folder(world), '/'));
    assert_no_long_code(report);
}

// A new setting fails here until it has a planted value, or is a switch or a number that is no
// price. The scene itself gives "config" and "data" their paths.
WORLD_TEST_V1(each_setting_with_a_text_or_a_price_is_planted, "it has no miner")
{
    const char *all = "\nconfig =\ndata =";
    const struct config_row *row;
    for (size_t i = 0; i < COUNT(planted) + COUNT(planted_later); i++)
        all = world_text(world, "%s\n%s", all,
                         i < COUNT(planted) ? planted[i] : planted_later[i - COUNT(planted)]);
    for (size_t i = 0; (row = config_row(i)) != nullptr; i++) {
        if (row->kind < CONFIG_SWITCH || row->is_price)
            assert_contains(all, world_text(world, "\n%s =", row->name));
    }
}

static struct scene begin_planted(struct world *world)
{
    struct scene scene = scene_prepare_merged(world);
    snprintf(scene.pool.name, sizeof(scene.pool.name), "zqclub");
    assert_true(pool_finish(&scene.pool, &(struct pool_error){}));
    scene.node = scene_add_node(&scene, "zqhost");
    for (size_t i = 0; i < COUNT(planted); i++)
        shoal_configure(scene.node, "%s", planted[i]);
    shoal_start(scene.node);
    struct shoal *peer = scene_add_node(&scene, "zqpeer");
    shoal_configure(peer, "secret = " HEX("5ec2e711") "\nseed = zqhost:18404");
    shoal_start(peer);
    world_until(world, count_at(shoal_ask(scene.node, "peers"), "peers") > 0, MINUTE);
    scene_await_work(scene.node);
    shoal_run(scene.node, "account add zqaccount --role admin <zqaccount password");
    shoal_run(scene.node, "ban 93.184.1.2 --reason zqreason");
    return scene;
}

static struct rig *connect_planted(const struct scene *scene, enum rig_protocol protocol)
{
    struct rig *rig = rig_new(
        scene->node,
        &(struct rig_options){.name = "ana.zqworker",
                              .protocol = protocol,
                              .host = "zqrigs",
                              .agent = "cpuminer/2.5.1/zqserial (93.184.5.5)",
                              .password = protocol == RIG_V1 ? "zqsecret,team=zqteam,zqkey=zqvalue"
                                                             : "team=zqteam"});
    assert_true(rig_connect(rig));
    world_until(scene->world, rig_has_job(rig), SECOND);
    return rig;
}

WORLD_TEST_V1(no_planted_value_is_in_the_report, OWN_PROTOCOL)
{
    struct foreign_settings *other = foreign_pool_settings(foreign_pool_new(world, "zqpool"));
    other->fault = FOREIGN_REFUSES;
    other->error = "24,\"" ECHO "\"";
    struct scene scene = begin_planted(world);
    shoal_run(scene.node, "record zqworker");
    coin_daemon_set_warning(scene.daemon, ECHO);
    struct rig_share shares[3];
    for (size_t i = 0; i < 3; i++) {
        scene.rig = connect_planted(&scene, (enum rig_protocol)(RIG_V1 + i));
        shares[i] = rig_find(scene.rig, SHARE_LINK);
        assert_string_equal(rig_send(scene.rig, &shares[i]), "accepted");
    }
    assert_false(rig_connect(rig_new(scene.node, &(struct rig_options){.name = "ben.zqworker",
                                                                       .address = "zqnoaddress",
                                                                       .protocol = RIG_V1})));
    const char *reports[3] = {report_of(scene.node, "planted")};
    coin_daemon_script_proposals(scene.daemon, (struct proposal_script){1000, .text = ECHO});
    world_advance(world, 70 * MINUTE);
    reports[1] = report_of(scene.node, "planted-errors");
    assert_contains(strstr(reports[1], "## Self-check"), "reason: denied <name-");
    assert_contains(strstr(reports[1], "## Fall-back pools"), "denied <name-");
    shoal_stop(scene.node);
    for (size_t i = 0; i < COUNT(planted_later); i++)
        shoal_configure(scene.node, "%s", planted_later[i]);
    reports[2] = shoal_run(scene.node, "report --config %s.conf", shoal_data(scene.node));
    assert_contains(reports[2], "\nproxy = socks5://***@<name-");
    assert_contains(reports[2], "\nnotify = (left out)\n");
    for (size_t i = 0; i < 3; i++) {
        assert_nothing_planted(world, reports[i]);
        assert_absent(reports[i], rig_address(scene.rig));
        assert_absent(reports[i], rig_aux_address(scene.rig));
        assert_absent(reports[i], host_ip(world_host(world, "zqrigs")));
        assert_absent(reports[i], host_ip(world_host(world, "zqpeer")));
        assert_absent(reports[i], host_ip(shoal_host(scene.node)));
        assert_absent(reports[0], shares[i].id);
    }
}

// Connects a stock Antminer, whose presumed limit the pool's coinbase exceeds.
static struct rig *outgrow_antminer(struct scene *scene)
{
    scene_start(scene);
    scene_wake_pool(scene);
    for (int i = 0; i < 24; i++)
        rig_submit(rig_start(scene->node, world_text(scene->world, "payee%d", i)), SHARE_GRAIN);
    rig_submit(scene->rig, SHARE_LINK);
    scene_share_payouts(scene);
    struct rig *rig =
        rig_new(scene->node,
                &(struct rig_options){.name = "ben.attic",
                                      .agent = "Antminer S19 XP/Fri Apr 12 14:53:57 CST 2024"});
    assert_true(rig_connect(rig));
    return rig;
}

WORLD_TEST_V1(report_says_that_a_presumed_limit_is_too_low, "stock firmware has no Stratum V2")
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "stratum-device-override = presumed");
    struct rig *rig = outgrow_antminer(&scene);
    assert_contains(report_of(scene.node, "untried"), "limit_verdict: not reached");
    rig_submit(rig, SHARE_PLAIN);
    const char *report = report_of(scene.node, "tried");
    assert_contains(report, world_text(world, "coinbase_good: %zu", rig_coinbase_size(rig)));
    assert_contains(report, "presumed_limit: 758");
    assert_contains(report, "limit_verdict: too low");
}

WORLD_TEST_V1(report_says_that_a_presumed_limit_has_held, "stock firmware has no Stratum V2")
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "stratum-device-override = presumed");
    struct rig *rig = outgrow_antminer(&scene);
    size_t size = rig_coinbase_size(rig);
    for (int i = 0; i < 300; i++) { // it hashes only jobs within the limit
        if (rig_coinbase_size(rig) <= 758)
            rig_submit(rig, SHARE_PLAIN);
        world_advance(world, 2 * SECOND);
    }
    const char *report = report_of(scene.node, "held");
    assert_contains(report, world_text(world, "coinbase_bad: %zu", size));
    assert_contains(report, "limit_verdict: held");
}

WORLD_TEST_V1(report_names_a_refused_coinbase, "stock firmware has no Stratum V2")
{
    struct scene scene = scene_prepare(world);
    outgrow_antminer(&scene);
    const char *report = report_of(scene.node, "coinbase");
    assert_contains(report, "code: device_limit");
    assert_contains(report, "user_agent: Antminer S19 XP/");
    assert_contains(report, "cause: presumed_limit");
    assert_contains(report, "coinbase_max: 758");
    assert_contains(report, "is_solo: true");
    assert_contains(strstr(report, "## Kinds"), "connections: 25");
}

WORLD_TEST_V1(report_names_an_extranonce_that_is_too_large, OWN_PROTOCOL)
{
    struct scene scene = scene_begin(world);
    shoal_run(scene.node, "record shed");
    assert_false(rig_connect(rig_new(scene.node, &(struct rig_options){.name = "ben.shed",
                                                                       .protocol = RIG_V2_EXTENDED,
                                                                       .extranonce_min = 16})));
    const char *report = report_of(scene.node, "extranonce");
    assert_contains(report, "min_extranonce_size:16");
    assert_contains(report, "min-extranonce-size-too-large");
}

WORLD_TEST_V1(report_names_a_fall_back_pool_with_too_small_an_extranonce, OWN_PROTOCOL)
{
    struct foreign_pool *other = foreign_pool_new(world, "other");
    foreign_pool_settings(other)->extranonce2_size = 4;
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "upstream-url = %s\nupstream-share = 50", foreign_pool_url(other));
    shoal_start(scene.node);
    scene_await_work(scene.node);
    assert_true(rig_connect(rig_new(scene.node, &(struct rig_options){.name = "ben.shed",
                                                                      .protocol = RIG_V2_EXTENDED,
                                                                      .extranonce_min = 8})));
    world_advance(world, 20 * MINUTE);
    assert_contains(report_of(scene.node, "split"), "extranonce");
}

WORLD_TEST(report_names_a_stalled_full_node)
{
    struct scene scene = scene_begin(world);
    coin_daemon_set_headers(scene.daemon, HISTORY + 100);
    world_advance(world, 15 * MINUTE);
    const char *report = report_of(scene.node, "stalled");
    assert_contains(report, "state: syncing");
    assert_contains(report, "is_paused: true");
}

WORLD_TEST(report_names_a_full_node_that_refuses_the_blocks)
{
    struct scene scene = scene_prepare(world);
    coin_daemon_break(scene.daemon, FAULT_OVERPAY, nullptr);
    coin_daemon_set_version(scene.daemon, 270100, nullptr);
    scene_start(&scene);
    rig_submit(scene.rig, SHARE_PLAIN);
    world_advance(world, 3 * MINUTE);
    const char *report = report_of(scene.node, "overpay");
    assert_contains(report, "state: stopped");
    assert_contains(report, "version: 270100");
    assert_contains(report, "reason: bad-cb-amount");
}

WORLD_TEST(report_names_a_wrong_password_also_if_the_log_has_no_warnings)
{
    struct scene scene = scene_begin(world);
    shoal_run(scene.node, "log-level error");
    coin_daemon_require(scene.daemon, "rpc:changed");
    world_advance(world, 3 * MINUTE);
    assert_contains(strstr(report_of(scene.node, "password"), "## Latest warnings"),
                    "event: backend: ");
}

WORLD_TEST(report_names_an_address_of_another_coin)
{
    struct scene scene = scene_begin(world);
    assert_false(rig_connect(rig_new(
        scene.node, &(struct rig_options){.name = "ben.desk",
                                          .address = owner_address(world, "litecoin", "ben")})));
    assert_contains(report_of(scene.node, "address"), "user: <litecoin-p2wpkh-address-");
}

WORLD_TEST(report_names_a_wrong_clock)
{
    struct scene scene = scene_begin(world);
    host_set_clock(shoal_host(scene.node), -3 * HOUR);
    coin_daemon_mine(scene.daemon, 1);
    world_advance(world, 5 * MINUTE);
    assert_contains(report_of(scene.node, "clock"), "code: clock");
}

WORLD_TEST(report_comes_while_the_disk_hangs)
{
    struct scene scene = scene_begin(world);
    shoal_hold_disk(scene.node, true);
    rig_submit(scene.rig, SHARE_LINK);
    world_advance(world, 2 * MINUTE);
    assert_contains(report_of(scene.node, "disk"), "code: disk");
    shoal_hold_disk(scene.node, false);
}

WORLD_TEST(report_needs_an_admin_and_a_recording_an_operator_and_is_audited)
{
    struct scene scene = scene_begin(world);
    struct client *viewer = client_with_role(scene.node, "viewer");
    struct client *staff = client_with_role(scene.node, "operator");
    struct client *admin = client_with_role(scene.node, "admin");
    assert_int_equal(client_get(staff, "report").status, 403);
    assert_int_equal(client_get(viewer, "recording").status, 403);
    assert_int_equal(client_post(viewer, "miners/record", "{'device':'desk'}").status, 403);
    assert_int_equal(client_post(staff, "miners/record", "{'device':'desk'}").status, 200);
    assert_contains(client_get(admin, "audit").text, "miners/record");
    struct rig *rig = rig_start(scene.node, "ben.desk");
    assert_contains(client_get(staff, "recording").text, rig_user(rig));
    assert_contains(shoal_run(scene.node, "recording"), "PRIVATE");
    assert_contains(client_get(admin, "report").text, "#1 device: ");
}
