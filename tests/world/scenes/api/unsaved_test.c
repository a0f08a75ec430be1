// Each action of the table says if the disk lacks a change that it has made.
#include <string.h>
#include "node/api/actions/action.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

#define ONLY_V1  "one protocol is enough"
#define STRANGER "{'address':'192.0.2.7'}"
#define NO_HASH  "0000000000000000000000000000000000000000000000000000000000000000"

struct bench {
    struct scene scene;
    struct client *admin;
    const char *visited; // " name " of each action that has run
    bool has_room;
};

static const struct api_route *find_route(const char *name)
{
    const struct api_route *route;
    for (size_t i = 0; (route = action_route(i)) != nullptr; i++) {
        if (strcmp(route->name, name) == 0)
            break;
    }
    assert_non_null(route);
    return route;
}

// `value` is that of the parameter in the path.
static struct json_value act(struct bench *bench, const char *name, const char *value,
                             const char *body)
{
    struct world *world = bench->scene.world;
    const struct api_route *route = find_route(name);
    const char *path = route->path;
    if (value != nullptr)
        path = world_text(world, "%.*s%s%s", (int)strcspn(path, "{"), path, value,
                          strchr(path, '}') + 1);
    world_advance(world, SECOND); // stays below the rate limit
    size_t puts = shoal_puts(bench->scene.node);
    struct answer answer = client_send(bench->admin, route->method, path, body);
    if (answer.status != 200)
        fail_msg("%s: %s", name, answer.text);
    bool has_written = shoal_puts(bench->scene.node) != puts;
    bool is_reported = json_exists(json_get(answer.json, "is_on_disk"));
    bool is_unsaved = is_reported && !truth_at(answer.json, "is_on_disk");
    // The flag puts the member into the API's description.
    if ((has_written && !is_reported) || is_reported != route->changes_store ||
        is_unsaved != (has_written && !bench->has_room))
        fail_msg("%s %s to the store: %s", name, has_written ? "writes" : "does not write",
                 answer.text);
    bench->visited = world_text(world, "%s%s ", bench->visited, name);
    return answer.json;
}

static void act_on_miners(struct bench *bench)
{
    struct world *world = bench->scene.world;
    const char *own = world_text(world, "{'address':'%s'}", rig_address(bench->scene.rig));
    int session = (int)integer_at(client_read(bench->admin, "miners"), "miners.0.session");
    act(bench, "miners/ban", nullptr, STRANGER);
    act(bench, "miners/unban", nullptr, STRANGER);
    act(bench, "miners/record", nullptr, "{'device':'rig'}");
    act(bench, "workers/reset-best", nullptr, own);
    const char *pair = world_text(world, "{'address':'%s','aux_address':'%s'}",
                                  rig_address(bench->scene.rig), rig_aux_address(bench->scene.rig));
    act(bench, "pairs/remove", nullptr, pair);
    act(bench, "pairs/add", nullptr, pair);
    act(bench, "miners/disconnect", world_text(world, "%d", session), nullptr);
    act(bench, "drain", nullptr, nullptr);
    act(bench, "workers/remove", nullptr, own);
    act(bench, "undrain", nullptr, nullptr);
}

static void act_on_node(struct bench *bench)
{
    const char *id =
        text_at(act(bench, "notifications/add", nullptr, "{'url':'http://hook/x'}"), "id");
    act(bench, "notifications/test", id, nullptr);
    act(bench, "notifications/remove", id, nullptr);
    act(bench, "peers/ban", nullptr, STRANGER);
    act(bench, "peers/unban", nullptr, STRANGER);
    act(bench, "log-level", nullptr, "{'level':'warn'}");
    shoal_configure(bench->scene.node, "notify = http://hook/y");
    act(bench, "config/reload", nullptr, nullptr);
    act(bench, "new-block", NO_HASH, nullptr);
    act(bench, "rejoin", nullptr, nullptr);
    act(bench, "first-node", nullptr, "{'state':'off'}");
}

// A change that restarts the node is only tested.
static void act_on_settings(struct bench *bench)
{
    const struct scene *scene = &bench->scene;
    assert_false(
        truth_at(act(bench, "settings/seeds", nullptr, "{'first_node':'1'}"), "is_on_disk"));
    act(bench, "settings", nullptr, nullptr);
    act(bench, "settings/daemon", nullptr,
        world_text(scene->world, "{'url':'%s'}", coin_daemon_url(scene->daemon)));
    act(bench, "settings/aux-daemon", nullptr,
        world_text(scene->world, "{'url':'%s'}", coin_daemon_url(scene->aux_daemon)));
    act(bench, "settings/fall-back", nullptr, "{'urls':'pool'}");
    act(bench, "settings/templates", nullptr, "{'lend':'1'}");
    act(bench, "settings/prices", nullptr, "{'coin_price':'2'}");
    act(bench, "settings/hosts", nullptr, "{'stratum_address':'node'}");
    act(bench, "settings/tried-devices", nullptr, "{'add':'NiceHash'}");
    act(bench, "settings/ports", nullptr, "{'mode':'test'}");
    act(bench, "settings/proxy", nullptr, "{'mode':'test','use':'0'}");
    act(bench, "settings/public", nullptr, "{'mode':'test','public':'1'}");
    act(bench, "settings/pool", nullptr,
        "{'mode':'test','pool':'new','pool_name':'orchard','hashrate':'5 TH/s'}");
}

static struct bench begin_on_full_disk(struct world *world)
{
    struct bench bench = {.scene = scene_prepare_merged(world), .visited = " "};
    inbox_new(world, "hook");
    scene_use_setup(&bench.scene);
    scene_start(&bench.scene);
    bench.admin = client_with_role(bench.scene.node, "admin");
    rig_submit(bench.scene.rig, SHARE_PLAIN);
    world_advance(world, 2 * MINUTE);
    shoal_fill_disk(bench.scene.node, true);
    return bench;
}

WORLD_TEST_V1(each_action_that_writes_to_the_store_reports_it, ONLY_V1)
{
    struct bench bench = begin_on_full_disk(world);
    const struct api_route *route;
    act_on_miners(&bench);
    act_on_node(&bench);
    act_on_settings(&bench);
    shoal_fill_disk(bench.scene.node, false); // a full disk prevents an upgrade
    bench.has_room = true;
    world_advance(world, MINUTE);
    act(&bench, "upgrade", nullptr, nullptr);
    for (size_t i = 0; (route = action_route(i)) != nullptr; i++) {
        if (strstr(bench.visited, world_text(world, " %s ", route->name)) == nullptr)
            fail_msg("the action %s needs a sample request", route->name);
    }
}

WORLD_TEST_V1(repeated_request_is_still_unsaved, ONLY_V1)
{
    struct bench bench = begin_on_full_disk(world);
    for (int i = 0; i < 2; i++) {
        struct answer answer = client_post(bench.admin, "first-node", "{'state':'off'}");
        assert_false(truth_at(answer.json, "is_on_disk"));
    }
}

WORLD_TEST_V1(command_warns_of_an_unsaved_change, ONLY_V1)
{
    struct bench bench = begin_on_full_disk(world);
    act(&bench, "notifications/add", nullptr, "{'url':'http://hook/x'}");
    assert_string_not_equal(shoal_try(bench.scene.node, "notify-test").error, "");
    shoal_fill_disk(bench.scene.node, false);
    world_advance(world, MINUTE);
    assert_string_equal(shoal_try(bench.scene.node, "notify-test").error, "");
}

WORLD_TEST_V1(unsaved_change_that_restarts_the_node_is_answered, ONLY_V1)
{
    struct bench bench = begin_on_full_disk(world);
    struct answer answer =
        client_post(bench.admin, "settings/seeds", "{'first_node':'0','private':'1'}");
    assert_true(truth_at(answer.json, "restarts"));
    assert_false(truth_at(answer.json, "is_on_disk"));
}
