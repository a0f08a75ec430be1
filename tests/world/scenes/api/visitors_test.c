// Visitors find no private value of a node, by any route (docs/guides/remote-access.md, What
// visitors see). The routes come from the node's own description, so a new one is covered.
#include <stdio.h>
#include <string.h>
#include "node/base/private.h"
#include "node/notify/messages/history.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/actors/socks_proxy.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/described.h"
#include "tests/world/scenes/network/cluster.h"

#define ONLY_V1       "one protocol is enough"
#define UNKNOWN_VALUE "unknown"
#define PLANTS_MAX    32
#define SECRET        "5ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2"

struct plant {
    const char *value;
    bool is_seen; // by the owner, or no route shows it to anyone
};

struct walk {
    struct scene scene;
    struct client *visitor, *owner;
    struct stream *visitors_events, *owners_events;
    const char *share, *block; // their ids
    struct plant plants[PLANTS_MAX];
    size_t count;
};

static const char *plant(struct walk *walk, const char *value)
{
    assert_true(walk->count < PLANTS_MAX);
    walk->plants[walk->count++] = (struct plant){value, false};
    return value;
}

// A password or key that even the owner cannot read back.
static const char *plant_password(struct walk *walk, const char *value)
{
    plant(walk, value);
    walk->plants[walk->count - 1].is_seen = true;
    return value;
}

// In JSON, a mark would appear as a replacement character.
static void assert_no_mark(const char *text)
{
    assert_false(private_has_marks(text));
    assert_null(strstr(text, "\\ufffd"));
}

static void search(struct walk *walk, const char *path, const char *public, const char *private)
{
    assert_no_mark(public);
    assert_no_mark(private);
    for (struct plant *each = walk->plants; each < walk->plants + walk->count; each++) {
        const char *found = strstr(public, each->value);
        if (found != nullptr)
            fail_msg("%s shows %s: %.300s", path, each->value,
                     found - public > 150 ? found - 150 : public);
        each->is_seen |= strstr(private, each->value) != nullptr;
    }
}

// The owner is first, so that a shared cache would pass its answer on.
static void visit(struct walk *walk, const char *path)
{
    world_advance(walk->scene.world, SECOND / 5); // stays below the rate limit
    struct answer private = client_get(walk->owner, path);
    struct answer public = client_get(walk->visitor, path);
    if (private.status == 404 && strstr(path, "/" UNKNOWN_VALUE) != nullptr)
        fail_msg("%s needs a value in value_for", path);
    bool is_refused = public.status == 401 || public.status == 404;
    if (public.status != 200 && !is_refused && !(path[0] == '/' && public.status == 503))
        fail_msg("%s: %s", path, public.text);
    search(walk, path, public.text, private.text);
}

static const char *value_for(const struct walk *walk, const char *path)
{
    if (strstr(path, "{address}") != nullptr)
        return rig_address(walk->scene.rig);
    if (strstr(path, "{id}") != nullptr)
        return strncmp(path, "blocks/", 7) == 0 ? walk->block : walk->share;
    return strncmp(path, "teams/", 6) == 0 ? "red" : UNKNOWN_VALUE;
}

static void visit_all(struct walk *walk)
{
    static const char *const others[] = {"/", "/metrics", "/healthz", "/readyz", "/livez"};
    struct world *world = walk->scene.world;
    struct json_value paths = json_get(client_read(walk->visitor, "openapi.json"), "paths");
    for (struct json_value at = json_first(paths); json_exists(at); at = json_next(at)) {
        const char *path = member_name(world, at) + 1, *brace = strchr(path, '{');
        if (!json_exists(json_get(at, "get")) || strcmp(path, "events") == 0)
            continue;
        if (brace != nullptr)
            path = world_text(world, "%.*s%s%s", (int)(brace - path), path, value_for(walk, path),
                              strchr(brace, '}') + 1);
        const char *query = strstr(path, "/statement") != nullptr ? "?sum=1"
                            : strncmp(path, "workers/", 8) == 0   ? "?name=rig"
                                                                  : "";
        visit(walk, world_text(world, "%s%s", path, query));
    }
    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
        visit(walk, others[i]);
    visit(walk, world_text(world, "connect?address=%s", rig_address(walk->scene.rig)));
    search(walk, "events", stream_text(walk->visitors_events), stream_text(walk->owners_events));
}

// The visitor is in the home network, as it is behind a reverse proxy.
static void begin(struct walk *walk)
{
    struct scene *scene = &walk->scene;
    struct world *world = scene->world;
    shoal_configure(scene->node, "http-plain = 1");
    plant(walk, shoal_data(scene->node));
    plant(walk, host_ip(shoal_host(scene->node)));
    plant(walk, host_ip(world_host(world, "daemon")));
    scene_start(scene);
    shoal_run(scene->node, "account add %s --role admin <%s", plant(walk, "adalovelace"),
              plant_password(walk, "correct horse"));
    walk->visitor = client_new(scene->node, "visitor");
    walk->owner = client_with_role(scene->node, "admin");
    struct json_value dht = client_read(walk->owner, "dht");
    plant(walk, text_at(dht, "own.node_id"));
    plant(walk, text_at(dht, "own.dht_key"));
    shoal_run(scene->node, "token create --role viewer --label %s",
              plant(walk, "grafana-upstairs"));
    walk->visitors_events = client_stream(walk->visitor, "events?after=0");
    walk->owners_events = client_stream(walk->owner, "events?after=0");
    walk->share = rig_submit(scene->rig, SHARE_LINK);
    rig_submit(scene->rig, SHARE_BLOCK);
    walk->block = coin_daemon_tip(scene->daemon).id;
}

static void end(const struct walk *walk)
{
    assert_no_mark(shoal_log(walk->scene.node));
    for (size_t i = 0; i < walk->count; i++) {
        if (!walk->plants[i].is_seen)
            fail_msg("the owner has not seen %s", walk->plants[i].value);
    }
}

static void refuse(struct walk *walk, struct rig_options options)
{
    options.host = "garage";
    for (int i = 0; i < 3; i++)
        assert_false(rig_connect(rig_new(walk->scene.node, &options)));
}

static void assert_alert(const struct walk *walk, const char *code)
{
    struct json_value alerts = json_get(client_read(walk->visitor, "status"), "alerts");
    assert_contains(json_as_text(walk->scene.world, alerts),
                    world_text(walk->scene.world, "\"%s\"", code));
}

WORLD_TEST_V1(no_route_shows_the_settings_or_a_refused_name, ONLY_V1)
{
    struct walk walk = {.scene = scene_prepare_merged(world)};
    struct shoal *node = walk.scene.node;
    struct foreign_pool *pool = foreign_pool_new(world, "other-pool");
    foreign_pool_settings(pool)->fault = FOREIGN_REFUSES;
    inbox_set(inbox_new(world, plant(&walk, "hook.example")), INBOX_FAILS);
    world_home_host(world, "garage");
    plant(&walk, host_ip(world_host(world, "garage")));
    plant(&walk, host_ip(world_host(world, "aux-daemon")));
    shoal_configure(node, "daemon-user = %s\ndaemon-password = %s", plant(&walk, "rpc-anna"),
                    plant_password(&walk, "rpc-sesame"));
    shoal_configure(node, "upstream-url = %s\nupstream-user = %s.{worker}\nupstream-password = %s",
                    foreign_pool_url(pool), plant(&walk, "annasmith1984"),
                    plant_password(&walk, "pool-sesame"));
    shoal_configure(node, "secret = %s", plant_password(&walk, SECRET));
    shoal_configure(node, "notify = http://hook.example/%s", plant_password(&walk, "annas-topic"));
    shoal_configure(node, "stratum-address = %s\nupstream-share = 50", host_ip(shoal_host(node)));
    shoal_configure(node, "seed = %s:8400", plant(&walk, "friend.example"));
    shoal_configure(node, "first-node = 1\npeer-public = %s:8400", host_ip(shoal_host(node)));
    begin(&walk);
    // The certificate names the addresses of the machine. This is its second line.
    const char *certificate = text_at(client_read(walk.owner, "connect"), "certificate");
    plant(&walk, world_text(world, "%.60s", strchr(certificate, '\n') + 1));
    refuse(&walk, (struct rig_options){.name = "ben", .address = plant(&walk, "anna@example.org")});
    refuse(&walk,
           (struct rig_options){.name = "ana.bedroom", .aux_address = plant(&walk, "DMyTypo")});
    plant(&walk, "bedroom");
    world_advance(world, 3 * MINUTE);
    assert_alert(&walk, "login_refused");
    plant(&walk, text_at(client_read(walk.owner, "invitation"), "invitation"));
    visit_all(&walk);
    // The connection form still has the reason.
    assert_string_equal(text_at(client_read(walk.visitor, "connect"), "refused.0.reason"),
                        text_at(client_read(walk.owner, "connect"), "refused.0.reason"));

    coin_daemon_stop(walk.scene.daemon);
    coin_daemon_stop(walk.scene.aux_daemon);
    shoal_fill_disk(node, true);
    world_advance(world, 5 * MINUTE);
    assert_alert(&walk, "daemon");
    visit_all(&walk);
    end(&walk);
}

WORLD_TEST_V1(advice_and_user_agents_stay_readable, ONLY_V1)
{
    struct walk walk = {.scene = scene_prepare(world)};
    const char *agent = "cpuminer / 2 (+https://example.org/x)";
    begin(&walk);
    assert_true(rig_connect(
        rig_new(walk.scene.node, &(struct rig_options){.name = "ben", .agent = agent})));
    assert_contains(client_get(walk.visitor, "miners").text, agent);
    coin_daemon_stop(walk.scene.daemon);
    world_advance(world, MINUTE);
    const char *error = text_at(client_read(walk.owner, "daemons"), "daemons.0.error");
    const char *advice = strchr(strstr(error, "http://"), ' ');
    assert_contains(text_at(client_read(walk.visitor, "daemons"), "daemons.0.error"), advice);
    // The marks of a URL do not make the log put it in quotes.
    assert_contains(shoal_log(walk.scene.node), " daemon=http://");
}

WORLD_TEST_V1(no_problem_of_a_full_node_shows_its_url, ONLY_V1)
{
    static const enum fault_kind faults[] = {FAULT_HANG, FAULT_GARBAGE, FAULT_OTHER_CHAIN};
    struct walk walk = {.scene = scene_prepare(world)};
    struct coin_daemon *daemon = walk.scene.daemon;
    coin_daemon_set_blocks_only(daemon, true);
    coin_daemon_set_warning(daemon, "Disk space is low. Free some.");
    begin(&walk);
    assert_alert(&walk, "blocks_only");
    visit_all(&walk);
    coin_daemon_break(daemon, FAULT_ERROR500, "submitblock");
    walk.block = rig_submit(walk.scene.rig, SHARE_BLOCK);
    world_advance(world, 20 * MINUTE);
    visit_all(&walk);
    for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
        coin_daemon_break(daemon, faults[i], nullptr);
        world_advance(world, 3 * MINUTE);
        assert_alert(&walk, "daemon");
        visit_all(&walk);
        // Advice that names only a scheme is nothing private.
        assert_int_equal(strstr(client_get(walk.visitor, "status").text, "https:// ") != nullptr,
                         strstr(client_get(walk.owner, "status").text, "https:// ") != nullptr);
    }

    // The history of notifications still has the earlier URL.
    shoal_configure(walk.scene.node, "daemon = http://%s:8332\ndaemon-cookie = %s",
                    plant(&walk, "attic.example"), "/mnt/My Disk/anna/.cookie");
    plant(&walk, "anna/.cookie");
    shoal_run(walk.scene.node, "reload");
    world_advance(world, 3 * MINUTE);
    visit_all(&walk);
    assert_contains(client_get(walk.owner, "notified").text, coin_daemon_url(daemon));
    end(&walk);
}

static const char *refuse_test_blocks(struct walk *walk, unsigned count, const char *reason)
{
    struct world *world = walk->scene.world;
    coin_daemon_script_proposals(walk->scene.daemon,
                                 (struct proposal_script){.count = count, .text = reason});
    begin(walk);
    world_advance(world, 3 * MINUTE);
    return json_as_text(world, json_get(client_read(walk->visitor, "status"), "alerts"));
}

WORLD_TEST_V1(advice_stays_readable_after_a_reason_that_is_cut_in_its_private_part, ONLY_V1)
{
    struct walk walk = {.scene = scene_prepare(world)};
    const char *reason = world_text(world, "no route to %s %0130d", plant(&walk, "10.9.8.7"), 0);
    const char *alerts = refuse_test_blocks(&walk, 1000, reason);
    const char *advice = text_at(client_read(walk.owner, "status"), "alerts.0.advice");
    assert_contains(alerts, world_text(world, "no route to [hidden]%s", strrchr(advice, '0') + 1));
    visit_all(&walk);
    end(&walk);
}

WORLD_TEST_V1(name_of_a_worker_is_public_even_if_it_looks_like_a_host, ONLY_V1)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "http-plain = 1");
    coin_daemon_script_proposals(scene.daemon,
                                 (struct proposal_script){.count = 1, .text = "bad-version"});
    shoal_start(scene.node);
    world_advance(world, 5 * SECOND);
    rig_submit(rig_start(scene.node, "ben.shed.left"), SHARE_GRAIN);
    world_advance(world, MINUTE);
    struct json_value status = client_read(client_new(scene.node, "visitor"), "status");
    assert_string_equal(text_at(status, "alerts.0.code"), "share_refused");
    assert_contains(text_at(status, "alerts.0.text"), "shed.left");
}

WORLD_TEST_V1(no_problem_shows_the_proxy, ONLY_V1)
{
    struct walk walk = {.scene = scene_prepare(world)};
    struct socks_proxy *proxy = socks_proxy_new(world, "proxy");
    plant(&walk, host_ip(world_host(world, "proxy")));
    shoal_configure(walk.scene.node, "proxy = %s", socks_proxy_url(proxy));
    begin(&walk);
    socks_proxy_stop(proxy);
    world_advance(world, 3 * MINUTE);
    assert_alert(&walk, "proxy");
    visit_all(&walk);
    end(&walk);
}

WORLD_TEST_V1(problem_does_not_name_a_device_whose_coinbase_is_too_long, ONLY_V1)
{
    struct walk walk = {.scene = scene_begin(world)};
    walk.visitor = client_new(walk.scene.node, "visitor");
    scene_wake_pool(&walk.scene);
    for (int i = 0; i < 24; i++)
        rig_submit(rig_start(walk.scene.node, world_text(world, "payee%d", i)), SHARE_GRAIN);
    rig_submit(walk.scene.rig, SHARE_LINK);
    scene_share_payouts(&walk.scene);
    rig_connect(
        rig_new(walk.scene.node,
                &(struct rig_options){.name = "ben.attic",
                                      .agent = "Antminer S19 XP/Fri Apr 12 14:53:57 CST 2024"}));
    world_advance(world, MINUTE);
    assert_alert(&walk, "device_limit");
    assert_contains(shoal_run(walk.scene.node, "status --json"), "attic");
    assert_null(strstr(client_get(walk.visitor, "status").text, "attic"));
}

WORLD_TEST_V1(owner_and_visitor_get_each_event_of_a_full_node_once, ONLY_V1)
{
    struct walk walk = {.scene = scene_prepare(world)};
    begin(&walk);
    coin_daemon_stop(walk.scene.daemon);
    world_advance(world, MINUTE);
    struct json_value public = stream_events(walk.visitors_events, "daemon");
    struct json_value private = stream_events(walk.owners_events, "daemon");
    size_t count = count_at(private, "");
    assert_int_equal(count_at(public, ""), count);
    public = value_at(public, world_text(world, "%zu", count - 1));
    private = value_at(private, world_text(world, "%zu", count - 1));
    assert_string_equal(text_at(public, "state"), "down");
    assert_int_equal(integer_at(public, "number"), integer_at(private, "number"));
    assert_string_equal(text_at(public, "url"), "");
    assert_string_equal(text_at(private, "url"), coin_daemon_url(walk.scene.daemon));
}

WORLD_TEST_V1(history_of_an_earlier_release_shows_no_url_path_or_device, ONLY_V1)
{
    const struct notify_message unmarked = {
        .kind = notify_kind_find("problem"),
        .title = "The disk of /home/anna is full",
        .text =
            "The S19 device \"in the attic\" fails. A call to http://cellar/ failed: no garage"};
    static const char *const values[] = {"anna", "attic", "cellar", "garage"};
    struct scene scene = scene_begin(world);
    struct error error;
    shoal_stop(scene.node);
    const char *path = world_text(world, "%s/chain", shoal_data(scene.node));
    struct store *store = store_lmdb_open(&(struct store_lmdb_options){.path = path}, &error);
    struct notify_history *history = history_new(store);
    history_add(history, nullptr, &unmarked);
    history_free(history);
    store_close(store);
    shoal_start(scene.node);
    const char *public = client_get(client_new(scene.node, "visitor"), "notified").text;
    const char *private = client_get(client_with_role(scene.node, "viewer"), "notified").text;
    assert_contains(public, "The disk of [hidden] is full");
    for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++) {
        assert_null(strstr(public, values[i]));
        assert_contains(private, values[i]);
    }
}
