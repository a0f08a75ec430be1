// Onion addresses at a node without a proxy: none is looked up, and each message leads to Tor.
#include <string.h>
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

#define REMEDY "Hide the IP address (Tor)"
#define ONION  "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaad.Onion"

static const char *warnings_of(struct shoal *node)
{
    return shoal_try(node, "config --config %s.conf", shoal_data(node)).error;
}

WORLD_TEST(status_names_the_onion_seed_of_an_invitation)
{
    struct scene scene = scene_begin(world);
    struct shoal *node = scene_add_node(&scene, "member");
    const char *invitation = shoal_run(scene.node, "invite --address abc.onion");
    shoal_configure(node, "first-node =\npool = %.*s", (int)strcspn(invitation, "\n"), invitation);
    shoal_start(node);
    world_advance(world, MINUTE);
    struct json_value banner = value_at(shoal_ask(node, "status"), "banner");
    assert_contains(text_at(banner, "text"), "The seed has an onion address: abc.onion:8400");
    assert_contains(text_at(banner, "advice"), REMEDY);
    assert_contains(warnings_of(node), "seed: an onion address needs Tor");

    shoal_stop(node);
    shoal_configure(node, "pool = %s.pool\nseed = misspelt.example", shoal_data(node));
    shoal_start(node);
    world_advance(world, MINUTE);
    assert_contains(text_at(shoal_ask(node, "status"), "banner.text"), "is not found");
}

WORLD_TEST(no_configured_onion_address_is_looked_up)
{
    struct scene scene = scene_prepare(world);
    struct shoal *node = scene.node;
    shoal_configure(node, "seed = a.onion.\ndaemon = ana:secret@b.ONION\n"
                          "upstream-url = c.Onion.:3333\notlp-url = d.onion\n"
                          "notify = ntfy://e.onion/shoal\nnotify = smtp://f.onion/ana@example.org\n"
                          "rendezvous = 0\nrendezvous-node = g.onion:6881");
    const char *warnings = warnings_of(node);
    assert_contains(warnings, "seed, daemon, upstream-url, notify, otlp-url: an onion address");
    assert_contains(warnings, "rendezvous-node: an onion address");
    assert_contains(warnings, REMEDY);
    shoal_start(node);
    world_advance(world, 10 * MINUTE);
    assert_contains(text_at(shoal_ask(node, "status"), "banner.advice"), REMEDY);
    assert_contains(shoal_log(node), "host=a.onion. reason=\"an onion address needs Tor");
    struct json_value sent = shoal_ask(node, "notifications");
    assert_contains(text_at(sent, "receivers.0.answer.text"), REMEDY);
    assert_contains(text_at(sent, "receivers.1.answer.text"), REMEDY);
    assert_int_equal(host_lookups(shoal_host(node)), 0);

    shoal_configure(node, "proxy = tor:9050");
    assert_null(strstr(warnings_of(node), REMEDY));
}

WORLD_TEST(tests_of_settings_look_up_no_onion_address)
{
    static const char *const cards[][2] = {
        {"settings/daemon", "{'url':'" ONION "','user':'a','password':'b'}"},
        {"settings/seeds", "{'seeds':'" ONION ".'}"},
        {"settings/fall-back", "{'urls':'" ONION ":3333'}"}};
    struct scene scene = scene_prepare(world);
    scene_use_setup(&scene);
    scene_start(&scene);
    struct client *admin = client_with_role(scene.node, "admin");
    size_t lookups = host_lookups(shoal_host(scene.node));
    for (size_t i = 0; i < sizeof(cards) / sizeof(cards[0]); i++) {
        const char *answer = client_post(admin, cards[i][0], cards[i][1]).text;
        assert_contains(answer, REMEDY "\\\" in Settings");
        assert_null(strstr(answer, "Check its"));
    }
    assert_int_equal(host_lookups(shoal_host(scene.node)), lookups);
}
