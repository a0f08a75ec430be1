// A node whose authority key of Stratum V2 is offline. The test signs certificates of a few hours
// itself; tests/e2e/stratum_v2.mjs has the commands of the offline machine.
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/coin/base58.h"
#include "stratum/v2/certificate_text.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/notifications/lasting.h"

// The pair in the example configuration of SRI's pool, and the secret 1.
#define SECRET       "mkDLTBBRxdBv998612qipDYoTK3YUrqLe8uWw7gu3iXbSrn2n"
#define PUBLIC       "9auqWEzQDVyd2oe1JVGFLMLHZtCo2FFqZwtKA5gd9xbuEu7PH72"
#define OTHER_SECRET "11111111111111111111111111111118qjnEr"
#define OTHER_NODE   "server-" PUBLIC

#define EXPIRY_METRIC "shoal_certificate_expiry_timestamp_seconds"

struct signing {
    const char *secret, *server; // nullptr: SECRET; the node's key
    int64_t from_ms, until_ms;   // counted from now
};

static const struct signing usual = {.from_ms = -HOUR, .until_ms = 9 * HOUR};

static const char *file_of(struct shoal *node, const char *name)
{
    return world_text(shoal_world(node), "%s/%s", shoal_data(node), name);
}

static bool has_file(struct shoal *node, const char *name)
{
    return access(file_of(node, name), F_OK) == 0;
}

static void write_file(const char *path, const char *text)
{
    int file = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    assert_int_equal(write(file, text, strlen(text)), strlen(text));
    close(file);
}

static int64_t now_s(struct world *world)
{
    return wall_seconds(net_loop_now(host_loop(world_host(world, "offline"))).wall);
}

static const char *sign(struct shoal *node, struct signing signing)
{
    struct world *world = shoal_world(node);
    const char *key = signing.secret != nullptr ? signing.secret : SECRET;
    const char *server =
        signing.server != nullptr ? signing.server : shoal_run(node, "certificate request");
    uint8_t secret[CURVE_SECRET_SIZE];
    char text[V2_CERTIFICATE_TEXT_SIZE];
    struct v2_whole_certificate whole = {
        .sent = {.valid_from = (uint32_t)(now_s(world) + signing.from_ms / SECOND),
                 .valid_until = (uint32_t)(now_s(world) + signing.until_ms / SECOND)}};
    assert_int_equal(base58check_decode(key, strlen(key), secret, sizeof(secret)), BASE58_OK);
    assert_true(curve_public(secret, &whole.authority));
    assert_true(v2_server_key_read(server, &whole.server));
    assert_true(v2_certificate_sign_period(&whole.sent, secret, &whole.server, world_env(world)));
    v2_certificate_text_write(&whole, text);
    return world_text(world, "%s", text);
}

static struct command_output try_install(struct shoal *node, const char *text)
{
    return shoal_try(node, "certificate install - <%s", text);
}

static void install(struct shoal *node, struct signing signing)
{
    shoal_run(node, "certificate install - <%s", sign(node, signing));
}

static struct scene prepare(struct world *world)
{
    struct scene scene = scene_prepare(world);
    assert_int_equal(mkdir(shoal_data(scene.node), 0700), 0);
    return scene;
}

// The node has never had an authority key.
static struct scene begin_offline(struct world *world, struct signing signing)
{
    struct scene scene = prepare(world);
    shoal_configure(scene.node, "notify = http://hook/");
    install(scene.node, signing);
    scene_start(&scene);
    return scene;
}

static const char *problem_of(struct shoal *node)
{
    struct json_value status = shoal_ask(node, "status");
    return json_is_null(value_at(status, "banner")) ? "" : text_at(status, "banner.code");
}

static const char *authority_of(struct shoal *node)
{
    return text_at(shoal_ask(node, "status"), "stratum.authority_key");
}

// A miner's verdict on the time of the certificate that the node sends.
static bool is_accepted(struct shoal *node)
{
    struct rig *rig =
        rig_new(node, &(struct rig_options){.name = "ben.new", .protocol = RIG_V2_STANDARD});
    if (!rig_connect(rig)) {
        assert_contains(rig_error(rig), "certificate not valid at this time");
        return false;
    }
    rig_disconnect(rig);
    return true;
}

static void assert_is_offline(struct shoal *node)
{
    assert_string_equal(authority_of(node), PUBLIC);
    assert_false(has_file(node, "authority.key"));
    assert_true(is_accepted(node));
}

WORLD_TEST(key_moves_offline_and_back_while_miners_stay)
{
    struct scene scene = prepare(world);
    struct shoal *node = scene.node;
    struct stat status;
    write_file(file_of(node, "authority.key"), SECRET);
    scene_start(&scene);
    struct rig *rig = rig_start_with(node, "ben.v2", RIG_V2_STANDARD, nullptr);
    assert_true(json_is_null(value_at(shoal_ask(node, "status"), "stratum.certificate")));
    const char *server = shoal_run(node, "certificate request");
    assert_string_equal(shoal_run(node, "certificate request"), server);
    assert_int_equal(stat(file_of(node, "miners-v2.key"), &status), 0);
    assert_int_equal(status.st_mode & 0777, 0600);
    assert_string_equal(shoal_run(node, "reload"), "no changes\n");

    struct command_output output = try_install(node, sign(node, usual));
    assert_contains(output.out, "miners-v2.cert: applied");
    assert_contains(output.error, "delete the file");
    assert_contains(server, text_at(shoal_ask(node, "status"), "stratum.certificate.server_key"));
    assert_string_equal(problem_of(node), "authority_key");
    assert_contains(text_at(shoal_ask(node, "status"), "banner.advice"), "delete authority.key");
    assert_int_equal(unlink(file_of(node, "authority.key")), 0);
    shoal_run(node, "reload");
    assert_string_equal(problem_of(node), "");
    assert_is_offline(node);
    assert_contains(shoal_run(node, "status"), "for Stratum V2, expires at ");

    write_file(file_of(node, "authority.key"), SECRET);
    assert_int_equal(unlink(file_of(node, "miners-v2.cert")), 0);
    assert_string_equal(shoal_run(node, "reload"), "authority.key: applied\n");
    assert_true(json_is_null(value_at(shoal_ask(node, "status"), "stratum.certificate")));
    assert_true(is_accepted(node));
    rig_submit(rig, SHARE_PLAIN);
}

WORLD_TEST(expiry_is_notified_in_time_and_a_renewal_ends_it)
{
    struct inbox *hook = inbox_new(world, "hook");
    // Of these 120 minutes, the last 40 have a warning, and the last 4 a second one.
    const int64_t until_s = now_s(world) + 45 * 60;
    struct scene scene =
        begin_offline(world, (struct signing){.from_ms = -75 * MINUTE, .until_ms = 45 * MINUTE});
    struct shoal *node = scene.node;
    struct rig *rig = rig_start_with(node, "ben.v2", RIG_V2_STANDARD, nullptr);
    assert_int_equal((int64_t)client_metric(client_new(node, "monitor"), EXPIRY_METRIC), until_s);
    world_advance(world, 4 * MINUTE);
    assert_string_equal(problem_of(node), "");
    world_advance(world, 4 * MINUTE);
    assert_string_equal(text_at(shoal_ask(node, "status"), "banner.level"), "warning");
    assert_int_equal(inbox_count(hook, "Stratum V2 expires at"), 1);
    for (int i = 0; i < 6; i++) { // a silent miner would be disconnected
        rig_submit(rig, SHARE_PLAIN);
        assert_int_equal(inbox_count(hook, "Stratum V2 expires at"), 1);
        world_advance(world, 6 * MINUTE);
    }
    assert_int_equal(inbox_count(hook, "Stratum V2 expires at"), 2);
    assert_true(is_accepted(node));

    world_advance(world, 3 * MINUTE);
    assert_false(is_accepted(node));
    assert_int_equal(inbox_count(hook, "Stratum V2 expired at"), 1);
    assert_string_equal(text_at(shoal_ask(node, "status"), "banner.level"), "error");
    assert_contains(shoal_run(node, "status"), "for Stratum V2, expired at ");
    assert_string_equal(shoal_run(node, "reload"), "no changes\n");

    install(node, usual);
    assert_is_offline(node);
    rig_submit(rig, SHARE_PLAIN);
    world_until(world, inbox_count(hook, "Stratum V2 is current") == 1, 2 * MINUTE);
}

WORLD_TEST_V1(node_starts_with_a_certificate_outside_its_time,
              "miners of V2 refuse such a certificate")
{
    struct scene scene = prepare(world);
    struct shoal *node = scene.node;
    write_file(file_of(node, "miners-v2.cert"),
               sign(node, (struct signing){.from_ms = 2 * MINUTE, .until_ms = 9 * HOUR}));
    scene_start(&scene);
    assert_contains(text_at(shoal_ask(node, "status"), "banner.text"), "is not valid before");
    assert_false(is_accepted(node));
    world_advance(world, 2 * MINUTE);
    assert_is_offline(node);
    assert_string_equal(problem_of(node), "");

    shoal_stop(node);
    write_file(file_of(node, "miners-v2.cert"),
               sign(node, (struct signing){.from_ms = -HOUR, .until_ms = -MINUTE}));
    shoal_start(node);
    scene_await_work(node);
    rig_submit(rig_start(node, "ben.v1"), SHARE_PLAIN);
    assert_contains(text_at(shoal_ask(node, "status"), "banner.text"), "expired at");
}

WORLD_TEST(unusable_certificate_is_neither_installed_nor_reloaded)
{
    struct shoal *node = begin_offline(world, usual).node;
    const char *good = sign(node, usual);
    const struct {
        const char *text, *reason;
    } rows[] = {
        {sign(node, (struct signing){.from_ms = -HOUR, .until_ms = -MINUTE}), "expired at"},
        {sign(node, (struct signing){.from_ms = HOUR, .until_ms = 2 * HOUR}), "not valid before"},
        {sign(node, (struct signing){.server = OTHER_NODE, .until_ms = HOUR}), "of another node"},
        {good + 1, "is incomplete"},
        {world_text(world, "1%s", good + 1), "is damaged"},
    };
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct command_output output = try_install(node, rows[i].text);
        assert_int_equal(output.status, 1);
        assert_contains(output.error, rows[i].reason);
        assert_string_equal(shoal_run(node, "reload"), "no changes\n");

        write_file(file_of(node, "miners-v2.cert"), rows[i].text);
        output = shoal_try(node, "reload");
        assert_int_equal(output.status, 1);
        assert_contains(output.out, "miners-v2.cert: not applied");
        assert_contains(output.out, rows[i].reason);
        assert_string_equal(problem_of(node), "certificate_files");
        assert_is_offline(node);
        assert_int_equal(try_install(node, good).status, 0);
        assert_string_equal(problem_of(node), "");
    }
    assert_int_equal(unlink(file_of(node, "miners-v2.cert")), 0);
    assert_int_equal(unlink(file_of(node, "miners-v2.key")), 0);
    assert_contains(shoal_try(node, "reload").out, "are missing");
}

WORLD_TEST(reload_names_the_cause_as_long_as_the_status_has_the_problem)
{
    struct shoal *node = scene_begin(world).node;
    write_file(file_of(node, "authority.key"), "abc");
    assert_contains(shoal_try(node, "reload").out, "is damaged");
    assert_int_equal(unlink(file_of(node, "authority.key")), 0);
    assert_contains(shoal_try(node, "reload").out,
                    "authority.key: not applied: the file is missing");
    assert_string_equal(problem_of(node), "certificate_files");
    write_file(file_of(node, "authority.key"), SECRET);
    shoal_run(node, "reload");
    assert_string_equal(problem_of(node), "");
}

static bool is_request_warned(struct shoal *node)
{
    return strstr(shoal_try(node, "certificate request").error, "cannot start") != nullptr;
}

WORLD_TEST(request_warns_while_the_node_could_not_start)
{
    struct shoal *node = prepare(world).node;
    assert_true(is_request_warned(node));
    write_file(file_of(node, "authority.key"), SECRET);
    assert_false(is_request_warned(node));
    install(node, usual);
    assert_false(is_request_warned(node));
    assert_int_equal(unlink(file_of(node, "miners-v2.key")), 0);
    assert_true(is_request_warned(node));
}

// As without sudo, where the command would otherwise make a second data directory.
WORLD_TEST(request_needs_the_data_directory)
{
    struct command_output output = shoal_try(scene_prepare(world).node, "certificate request");
    assert_int_equal(output.status, 1);
    assert_contains(output.error, "set --data DIR");
}

WORLD_TEST(files_that_root_makes_belong_to_the_user_of_the_node)
{
    static const char *const names[] = {"miners-v2.key", "miners-v2.cert"};
    struct shoal *node = prepare(world).node;
    struct stat status;
    if (geteuid() != 0 || chown(shoal_data(node), 65534, 65534) != 0)
        return; // needs root
    assert_int_equal(chmod(world_folder(world), 0755), 0);
    assert_int_equal(chmod(file_of(node, ".."), 0755), 0);
    install(node, usual);
    for (size_t i = 0; i < 2; i++) {
        assert_int_equal(stat(file_of(node, names[i]), &status), 0);
        assert_int_equal(status.st_uid, 65534);
    }
}

WORLD_TEST(another_authority_needs_a_flag)
{
    struct scene scene = prepare(world);
    struct shoal *node = scene.node;
    const char *other = sign(node, (struct signing){.secret = OTHER_SECRET, .until_ms = HOUR});
    write_file(file_of(node, "authority.key"), SECRET);
    assert_contains(try_install(node, other).error, "this node has " PUBLIC);
    scene_start(&scene);
    assert_int_equal(unlink(file_of(node, "authority.key")), 0);
    assert_contains(try_install(node, other).error, "this node has " PUBLIC);
    shoal_run(node, "certificate install --new-authority - <%s", other);
    assert_string_not_equal(authority_of(node), PUBLIC);
    shoal_stop(node);
    assert_contains(try_install(node, sign(node, usual)).error, "--new-authority");
}

static void assert_start_fails(struct shoal *node, const char *reason)
{
    assert_int_equal(shoal_logged(node, reason), 0);
    assert_false(shoal_try_start(node));
    assert_int_equal(shoal_logged(node, reason), 1);
    assert_false(has_file(node, "authority.key"));
}

WORLD_TEST(unusable_files_end_the_start_and_no_authority_key_is_made)
{
    struct shoal *node = prepare(world).node;
    const char *good = sign(node, usual);
    const char *certificate = file_of(node, "miners-v2.cert"),
               *key = file_of(node, "miners-v2.key");
    assert_start_fails(node, "has no certificate");
    write_file(certificate, good + 1);
    assert_start_fails(node, "is incomplete");
    write_file(certificate, sign(node, (struct signing){.server = OTHER_NODE, .until_ms = HOUR}));
    assert_start_fails(node, "is for the key of another node");
    write_file(certificate, good);
    write_file(key, "abc");
    assert_start_fails(node, "is damaged");
    assert_int_equal(unlink(key), 0);
    assert_start_fails(node, "is missing");
    assert_int_equal(unlink(certificate), 0);
    assert_int_equal(symlink("not-mounted", certificate), 0);
    assert_start_fails(node, "cannot be read");
}

WORLD_TEST(restore_brings_no_authority_key_back_that_has_gone_offline)
{
    struct scene scene = prepare(world);
    struct shoal *node = scene.node;
    write_file(file_of(node, "authority.key"), SECRET);
    scene_start(&scene);
    shoal_run(node, "backup %s.saved", shoal_data(node));
    install(node, usual);
    shoal_stop(node);
    assert_int_equal(unlink(file_of(node, "authority.key")), 0);
    shoal_run(node, "restore %s.saved --replace", shoal_data(node));
    shoal_start(node);
    scene_resume_alone(node);
    assert_is_offline(node);
    shoal_stop(node);
    shoal_run(node, "restore %s.saved --replace --all", shoal_data(node));
    assert_true(has_file(node, "authority.key") && !has_file(node, "miners-v2.cert"));
}

WORLD_TEST(certificate_survives_an_upgrade_and_a_restore)
{
    struct scene scene = begin_offline(world, usual);
    struct shoal *node = scene.node, *second = scene_add_node(&scene, "second");
    const char *offline = world_text(world, "%s/offline", world_folder(world));
    const char *online = world_text(world, "%s/online", world_folder(world));
    const char *good = sign(node, usual);
    write_file(file_of(node, "miners-v2.cert"), good + 1);
    assert_false(shoal_upgrade(node));
    assert_is_offline(node);
    write_file(file_of(node, "miners-v2.cert"), good);
    assert_true(shoal_upgrade(node));
    assert_is_offline(node);

    shoal_start(second);
    const char *own = authority_of(second);
    shoal_run(node, "backup %s", offline);
    shoal_run(second, "backup %s", online);
    shoal_stop(node);
    shoal_stop(second);
    shoal_run(second, "restore %s --replace", offline);
    shoal_run(node, "restore %s --replace", online);
    shoal_start(second);
    shoal_start(node);
    scene_resume_alone(second);
    assert_is_offline(second);
    assert_string_equal(authority_of(node), own);
    assert_false(has_file(node, "miners-v2.key"));
}

WORLD_TEST(only_their_remedies_solve_the_problems_of_certificate_and_key)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct shoal *node =
        begin_offline(world, (struct signing){.from_ms = -HOUR, .until_ms = MINUTE}).node;
    const struct lasting lasting = {node, hook, .span_ms = 3 * MINUTE};
    lasting_keep("certificate", &lasting);
    install(node, usual);
    lasting_end("certificate", &lasting);
    write_file(file_of(node, "authority.key"), SECRET);
    shoal_run(node, "reload");
    lasting_keep("authority_key", &lasting);
    assert_int_equal(unlink(file_of(node, "authority.key")), 0);
    shoal_run(node, "reload");
    lasting_end("authority_key", &lasting);
}
