// The status and settings of a node with a proxy (docs/reference/proxy.md).
#include <string.h>
#include "sharechain/pool/built_in.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/socks_proxy.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"
#include "tests/world/scenes/notifications/lasting.h"

struct hideout {
    struct scene scene; // its node is the seed
    struct socks_proxy *tor;
    struct shoal *node;
};

static struct hideout prepare(struct scene scene)
{
    struct hideout hideout = {scene, socks_proxy_new(scene.world, "tor"),
                              scene_add_node(&scene, "hidden")};
    shoal_configure(hideout.node, "first-node =");
    return hideout;
}

static void join_by_invitation(const struct hideout *hideout)
{
    const char *invitation = shoal_run(hideout->scene.node, "invite --address node");
    shoal_configure(hideout->node, "pool = %.*s\nproxy = %s", (int)strcspn(invitation, "\n"),
                    invitation, socks_proxy_url(hideout->tor));
    shoal_start(hideout->node);
    scene_await_work(hideout->node);
}

static const char *banner_code(struct shoal *node)
{
    struct json_value banner = value_at(shoal_ask(node, "status"), "banner");
    return json_is_object(banner) ? text_at(banner, "code") : "";
}

static void assert_no_advice_on_ports(struct shoal *node)
{
    static const char *const commands[] = {"status", "peers", "dht", "chain", "invite"};
    static const char *const words[] = {"orward", "UPnP",      "endezvous",  "reachable",
                                        "UDP",    "peer-list", "DNS of this"};
    for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
        struct command_output output = shoal_try(node, "%s", commands[i]);
        const char *text = world_text(shoal_world(node), "%s%s", output.out, output.error);
        for (size_t j = 0; j < sizeof(words) / sizeof(words[0]); j++) {
            if (strstr(text, words[j]) != nullptr)
                fail_msg("\"%s\" in: %s", words[j], text);
        }
    }
}

WORLD_TEST(node_behind_a_proxy_is_healthy_and_gets_no_advice_on_ports)
{
    struct hideout hideout = prepare(scene_begin(world));
    struct shoal *node = hideout.node;
    join_by_invitation(&hideout);
    world_advance(world, 5 * MINUTE);
    assert_string_equal(banner_code(node), "");
    assert_contains(shoal_run(node, "status --check"), "it hides the IP address");
    assert_contains(shoal_try(node, "invite").error, "invitation of another member");
    assert_no_advice_on_ports(node);
    assert_true(json_is_null(value_at(shoal_ask(hideout.scene.node, "status"), "proxy")));

    socks_proxy_stop(hideout.tor);
    socks_proxy_settings(hideout.tor)->fault = SOCKS_PROXY_IS_OFFLINE;
    socks_proxy_start(hideout.tor);
    world_advance(world, 5 * MINUTE);
    assert_contains(shoal_try(node, "status").out, "The proxy answers, but reaches no node");
    assert_no_advice_on_ports(node);
}

WORLD_TEST(proxy_that_is_down_is_reported_everywhere)
{
    struct hideout hideout = prepare(scene_begin(world));
    struct shoal *node = hideout.node;
    const char *home_ip = host_ip(world_home_host(world, "home"));
    struct inbox *home = inbox_new(world, "home"), *far = inbox_new(world, "far.example");
    shoal_configure(node, "notify = http://%s/shoal\nnotify = http://far.example/shoal", home_ip);
    join_by_invitation(&hideout);
    struct client *visitor = client_new(node, "visitor");
    assert_true(client_metric(visitor, "shoal_proxy_up") == 1);

    socks_proxy_stop(hideout.tor);
    world_until(world, strcmp(banner_code(node), "proxy") == 0, 15 * SECOND);
    world_until(world, inbox_count(home, "The proxy is down") > 0, 2 * MINUTE);
    world_advance(world, 3 * MINUTE);
    struct command_output status = shoal_try(node, "status");
    assert_contains(status.out, "The proxy is down");
    assert_contains(status.out, "Start Tor");
    assert_null(strstr(status.out, "seed"));
    assert_null(strstr(shoal_log(node), "Check the internet connection"));
    assert_true(client_metric(visitor, "shoal_proxy_up") == 0);
    struct answer shown = client_get(visitor, "status");
    assert_string_equal(text_at(shown.json, "network.problem"), "the proxy is down");
    assert_null(strstr(shown.text, ":9050"));
    assert_int_equal(inbox_count(far, ""), 0);

    socks_proxy_start(hideout.tor);
    world_until(world, inbox_count(home, "proxy works again") == 1, 5 * MINUTE);
    world_until(world, inbox_count(far, "The proxy is down") > 0, HOUR);
}

// After a start, the first handshake hangs for longer than the all-clear waits.
WORLD_TEST(only_a_handshake_solves_a_proxy_that_hangs)
{
    struct hideout hideout = prepare(scene_begin(world));
    const char *home_ip = host_ip(world_home_host(world, "home"));
    const struct lasting lasting = {.node = hideout.node,
                                    .hook = inbox_new(world, "home"),
                                    .step_ms = SECOND,
                                    .span_ms = MINUTE};
    shoal_configure(hideout.node, "notify = http://%s/shoal\nnotify-away = 1", home_ip);
    join_by_invitation(&hideout);
    socks_proxy_settings(hideout.tor)->fault = SOCKS_PROXY_HANGS;
    lasting_keep("proxy", &lasting);
    socks_proxy_settings(hideout.tor)->fault = SOCKS_PROXY_WORKS;
    lasting_end("proxy", &lasting);
}

WORLD_TEST(wrong_proxy_is_the_reason_why_miners_mine_solo_or_wait)
{
    struct hideout hideout = prepare(scene_begin(world));
    struct shoal *node = hideout.node;
    socks_proxy_settings(hideout.tor)->fault = SOCKS_PROXY_IS_HTTP;
    shoal_configure(node, "seed = node\nproxy = %s", socks_proxy_url(hideout.tor));
    shoal_start(node);
    world_advance(world, 15 * SECOND);
    assert_string_equal(
        text_at(shoal_ask(node, "status"), "banner.text"),
        "The proxy does not speak SOCKS5. Miners mine solo. A block pays only its finder.");
    shoal_configure(node, "site = 1");
    shoal_reload(node);
    world_until(world, truth_at(shoal_ask(node, "status"), "stratum.is_paused"), MINUTE);
    struct json_value banner = value_at(shoal_ask(node, "status"), "banner");
    assert_contains(text_at(banner, "text"),
                    "The proxy does not speak SOCKS5. Miners get no work.");
    assert_true(truth_at(banner, "is_pause_cause"));
    *socks_proxy_settings(hideout.tor) = (struct socks_settings){.login = "ana:secret"};
    world_advance(world, 15 * SECOND);
    assert_contains(shoal_try(node, "chain").out, "the proxy refuses the login");
}

static struct answer post(struct shoal *node, const char *card, const char *body)
{
    struct world *world = shoal_world(node);
    world_advance(world, 2 * SECOND); // for a restart, and the rate limit
    return client_post(client_with_role(node, "admin"), world_text(world, "settings/%s", card),
                       body);
}

static void assert_refused(struct answer answer, const char *member, const char *words)
{
    assert_contains(answer.text, words);
    assert_string_equal(text_at(answer.json, "parameter"), member);
}

static bool has_proxy(struct shoal *node)
{
    world_advance(shoal_world(node), 2 * SECOND);
    return json_is_object(value_at(shoal_ask(node, "status"), "proxy"));
}

WORLD_TEST(settings_try_the_proxy_and_remove_it_only_on_request)
{
    struct hideout hideout = prepare(scene_begin(world));
    struct shoal *node = hideout.node;
    struct socks_settings *tor = socks_proxy_settings(hideout.tor);
    shoal_seed(node, hideout.scene.node);
    shoal_start(node);
    assert_refused(post(node, "proxy", "{'proxy':'http://tor:9050'}"), "proxy", "socks5://");
    assert_refused(post(node, "proxy", "{'proxy':'tor:9051'}"), "proxy",
                   "No proxy answers at tor:9051");
    tor->fault = SOCKS_PROXY_IS_HTTP;
    assert_refused(post(node, "proxy", "{'proxy':'tor:9050'}"), "proxy", "not a SOCKS5 proxy");
    *tor = (struct socks_settings){.login = "ana:secret"};
    assert_refused(post(node, "proxy", "{'proxy':'tor:9050'}"), "proxy", "refuses the login");
    shoal_stop(hideout.scene.node);
    assert_refused(post(node, "proxy", "{'proxy':'ana:secret@tor:9050'}"), "seeds",
                   "does not answer through the proxy");
    shoal_start(hideout.scene.node);
    assert_false(has_proxy(node));

    assert_contains(post(node, "proxy", "{'use':'1','proxy':' ana:secret@tor:9050 '}").text,
                    "\"restarts\":true");
    assert_true(has_proxy(node));
    world_until(world, node_peers(node) == 1, MINUTE);
    assert_contains(post(node, "proxy", "{'use':'1','proxy':'socks5://***@tor:9050'}").text,
                    "\"restarts\":false");
    assert_refused(post(node, "proxy", "{'use':'1','proxy':''}"), "proxy", "Enter HOST:PORT");
    assert_true(has_proxy(node));
    assert_contains(post(node, "proxy", "{'use':'0'}").text, "\"restarts\":true");
    assert_false(has_proxy(node));
}

WORLD_TEST(first_node_with_members_needs_a_seed_for_its_proxy)
{
    struct hideout hideout = prepare(scene_begin(world));
    struct shoal *first = hideout.scene.node;
    assert_contains(post(first, "proxy", "{'mode':'test','proxy':'tor:9050'}").text,
                    "The proxy at tor:9050 answers");
    shoal_seed(hideout.node, first);
    shoal_start(hideout.node);
    world_until(world, node_peers(first) == 1, MINUTE);
    assert_refused(post(first, "proxy", "{'proxy':'tor:9050'}"), "seeds", "Enter a seed");
    assert_contains(post(first, "proxy", "{'proxy':'tor:9050','seeds':'hidden'}").text,
                    "\"restarts\":true");
    assert_true(has_proxy(first));
    world_until(world, node_peers(first) == 1, MINUTE);
}

WORLD_TEST(public_pool_gets_its_seed_together_with_the_proxy)
{
    struct scene scene = {.world = world};
    assert_true(pool_built_in_find("regtest", &scene.pool));
    scene.daemon = coin_daemon_new_built_in(world, "daemon", &scene.pool);
    scene.node = scene_add_node(&scene, "node");
    struct hideout hideout = prepare(scene);
    struct shoal *const nodes[] = {scene.node, hideout.node};
    for (size_t i = 0; i < 2; i++) {
        shoal_configure(nodes[i], "first-node =\nrendezvous-node = 127.0.0.1:6881");
        shoal_start(nodes[i]);
    }
    assert_refused(post(hideout.node, "proxy", "{'proxy':'tor:9050'}"), "seeds",
                   "Behind a proxy, the node cannot search");
    assert_contains(post(hideout.node, "proxy", "{'proxy':'tor:9050','seeds':'node'}").text,
                    "The seed node:8400 answers");
    assert_int_equal(socks_proxy_requests(hideout.tor, "node:8400"), 1);
    assert_true(has_proxy(hideout.node));
    world_until(world, node_peers(hideout.node) == 1, MINUTE);
    assert_int_equal(shoal_logged(hideout.node, "the address of the proxy instead of yours"), 1);
    assert_no_advice_on_ports(hideout.node);
}
