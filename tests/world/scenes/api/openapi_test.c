// Real answers and events of a node match the description that it serves.
#include <string.h>
#include "node/api/accounts/totp.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/described.h"

#define NO_HASH "0000000000000000000000000000000000000000000000000000000000000000"
#define EACH(at, container)                                                                        \
    struct json_value(at) = json_first(container);                                                 \
    json_exists(at);                                                                               \
    (at) = json_next(at)

struct tour {
    struct scene scene;
    struct description api;
    struct client *client; // an admin
    const char *visited;   // " operationId " of each route that was used
};

static struct tour begin_tour(struct scene scene)
{
    scene_start(&scene);
    struct client *client = client_with_role(scene.node, "admin");
    return (struct tour){scene, {scene.world, client_read(client, "openapi.json")}, client, " "};
}

static enum http_method method_of(const char *name)
{
    return strcmp(name, "get") == 0    ? HTTP_GET
           : strcmp(name, "post") == 0 ? HTTP_POST
           : strcmp(name, "put") == 0  ? HTTP_PUT
                                       : HTTP_DELETE;
}

static struct json_value component(const struct tour *tour, const char *name)
{
    return json_get(value_at(tour->api.root, "components.schemas"), name);
}

static void assert_described(const struct tour *tour, const char *what, struct json_value schema,
                             struct json_value value)
{
    assert_true(json_is_object(schema));
    assert_true(json_is_object(value));
    const char *difference = described_difference(&tour->api, schema, value);
    if (difference != nullptr)
        fail_msg("%s%s", what, difference);
}

// The path with `value` in place of its parameter.
static const char *fill_path(struct world *world, const char *path, const char *value)
{
    const char *brace = strchr(path, '{');
    return brace == nullptr ? path
                            : world_text(world, "%.*s%s%s", (int)(brace - path), path, value,
                                         strchr(brace, '}') + 1);
}

// Sends "METHOD PATH", and compares body and answer with the description.
static struct json_value visit(struct tour *tour, const char *request, const char *value,
                               const char *body)
{
    struct world *world = tour->scene.world;
    const char *method = world_text(world, "%.*s", (int)strcspn(request, " "), request);
    const char *url = strchr(request, '/');
    const char *path = world_text(world, "%.*s", (int)strcspn(url, "?"), url);
    struct json_value route = json_get(json_get(json_get(tour->api.root, "paths"), path), method);
    tour->visited = world_text(world, "%s%s ", tour->visited, text_at(route, "operationId"));
    if (body != nullptr)
        assert_described(tour, request,
                         value_at(route, "requestBody.content.application/json.schema"),
                         document_parse(world, body, strlen(body)));
    world_advance(world, SECOND); // stays below the rate limit
    struct answer answer =
        client_send(tour->client, method_of(method), fill_path(world, url + 1, value), body);
    if (answer.status != 200)
        fail_msg("%s: %s", request, answer.text);
    struct json_value content = json_first(value_at(route, "responses.200.content"));
    assert_contains(answer.reply.content_type, member_name(world, content));
    if (json_exists(answer.json))
        assert_described(tour, request, json_get(content, "schema"), answer.json);
    return answer.json;
}

// A value for the parameter in the path of a document.
static const char *path_value(struct tour *tour, const char *path)
{
    if (strstr(path, "{address}") != nullptr)
        return rig_address(tour->scene.rig);
    if (strcmp(path, "/teams/{name}") == 0)
        return "red";
    if (strstr(path, "/{id}") == nullptr)
        return nullptr;
    const char *list = world_text(tour->scene.world, "%.*s", (int)strcspn(path + 1, "/"), path + 1);
    return text_at(json_get(client_read(tour->client, "%s", list), list), "0.id");
}

static void visit_documents(struct tour *tour, bool with_parameters)
{
    struct world *world = tour->scene.world;
    for (EACH(routes, json_get(tour->api.root, "paths"))) {
        const char *path = member_name(world, routes);
        if (!json_exists(json_get(routes, "get")) || strcmp(path, "/events") == 0 ||
            (!with_parameters && strchr(path, '{') != nullptr))
            continue;
        const char *query = strstr(path, "/statement") != nullptr     ? "?sum=1"
                            : strcmp(path, "/workers/{address}") == 0 ? "?name=rig"
                                                                      : "";
        visit(tour, world_text(world, "get %s%s", path, query), path_value(tour, path), nullptr);
    }
}

// A team, a solo block, and blocks that pay several miners.
static void mine(struct tour *tour)
{
    struct rig *member = rig_start_with(tour->scene.node, "ben.s19", RIG_V2_EXTENDED, "");
    struct rig *teamed = rig_start_with(tour->scene.node, "cleo", RIG_ANY, "team=red");
    rig_submit(rig_start_with(tour->scene.node, "dan", RIG_ANY, "solo"), SHARE_BLOCK);
    rig_submit(tour->scene.rig, SHARE_LINK);
    rig_submit(member, SHARE_GRAIN);
    rig_submit(teamed, SHARE_GRAIN);
    scene_share_payouts(&tour->scene);
    rig_submit(tour->scene.rig, SHARE_BLOCK);
    rig_submit(teamed, SHARE_BLOCK);
    world_advance(tour->scene.world, MINUTE);
}

static void visit_operator_actions(struct tour *tour)
{
    struct world *world = tour->scene.world;
    const char *address = "{\"address\":\"192.0.2.7\"}";
    inbox_new(world, "hook");
    const char *id = text_at(
        visit(tour, "post /notifications/add", nullptr, "{\"url\":\"http://hook/x\"}"), "id");
    visit(tour, "post /notifications/{id}/test", id, nullptr);
    assert_true(json_is_object(
        value_at(visit(tour, "get /notifications", nullptr, nullptr), "receivers.0.answer")));
    visit(tour, "post /notifications/{id}/remove", id, nullptr);
    visit(tour, "post /peers/ban", nullptr,
          "{\"address\":\"192.0.2.7\",\"seconds\":60,\"reason\":\"test\"}");
    assert_int_equal(count_at(visit(tour, "get /peers", nullptr, nullptr), "bans"), 1);
    visit(tour, "post /peers/unban", nullptr, address);
    visit(tour, "post /miners/ban", nullptr, address);
    struct json_value miners = visit(tour, "get /miners", nullptr, nullptr);
    assert_true(json_is_text(value_at(miners, "miners.0.peer")));
    visit(tour, "post /miners/unban", nullptr, address);
    visit(tour, "post /miners/record", nullptr, "{\"device\":\"rig\"}");
    visit(tour, "post /miners/{session}/disconnect",
          world_text(world, "%d", (int)integer_at(miners, "miners.0.session")), nullptr);
    visit(tour, "post /log-level", nullptr, "{\"level\":\"warn\"}");
    assert_int_equal(count_at(visit(tour, "post /config/reload", nullptr, nullptr), "changed"), 1);
    visit(tour, "post /new-block/{hash}", NO_HASH, nullptr);
    visit(tour, "post /workers/reset-best", nullptr,
          world_text(world, "{\"address\":\"%s\"}", rig_address(tour->scene.rig)));
    visit(tour, "post /drain", nullptr, nullptr);
    world_advance(world, MINUTE);
    visit(tour, "post /workers/remove", nullptr,
          world_text(world, "{\"address\":\"%s\"}", rig_address(tour->scene.rig)));
    visit(tour, "post /undrain", nullptr, nullptr);
    visit(tour, "post /rejoin", nullptr, nullptr);
    visit(tour, "post /first-node", nullptr, "{\"state\":\"off\"}");
    visit(tour, "post /restore?bytes=1", nullptr, nullptr);
}

static const char *confirmation(struct world *world, const char *secret)
{
    uint8_t bytes[TOTP_SECRET_SIZE];
    char code[TOTP_CODE_SIZE];
    assert_true(totp_secret_read(secret, bytes));
    totp_code(bytes, (WORLD_START_S + world_elapsed(world) / SECOND) / TOTP_STEP_S, code);
    return world_text(world, "{\"code\":\"%s\"}", code);
}

// Tokens cannot change accounts, so an admin signs in.
static void visit_account_actions(struct tour *tour)
{
    struct client *program = tour->client;
    shoal_run(tour->scene.node, "account add ada --role admin <correct horse");
    tour->client = client_new(tour->scene.node, "browser");
    struct json_value session =
        visit(tour, "post /session", nullptr, "{\"name\":\"ada\",\"password\":\"correct horse\"}");
    assert_string_equal(text_at(session, "role"), "admin");
    assert_int_equal(client_sign_in(tour->client, "ada", "correct horse", nullptr).status, 200);
    visit(tour, "post /accounts", nullptr,
          "{\"name\":\"eve\",\"role\":\"viewer\",\"password\":\"correct horse\"}");
    visit(tour, "put /accounts/{name}/password", "eve", "{\"password\":\"battery staple\"}");
    const char *id = text_at(
        visit(tour, "post /tokens", nullptr, "{\"label\":\"one\",\"role\":\"viewer\"}"), "id");
    visit(tour, "delete /tokens/{id}", id, nullptr);
    const char *secret = text_at(visit(tour, "post /accounts/{name}/totp", "eve", "{}"), "secret");
    visit(tour, "post /accounts/{name}/totp", "eve", confirmation(tour->scene.world, secret));
    visit(tour, "get /accounts", nullptr, nullptr);
    visit(tour, "delete /accounts/{name}/totp", "eve", nullptr);
    visit(tour, "delete /accounts/{name}", "eve", nullptr);
    visit(tour, "get /audit", nullptr, nullptr);
    visit(tour, "delete /session", nullptr, nullptr);
    tour->client = program;
}

// The pool is the same, with a secret.
static void visit_settings(struct tour *tour)
{
    struct world *world = tour->scene.world;
    struct shoal *peer = scene_add_node(&tour->scene, "peer");
    shoal_configure(peer, "secret = 1%.63s", NO_HASH);
    shoal_start(peer);
    scene_await_work(peer);
    struct json_value invited =
        shoal_ask(peer, "{\"command\":\"invitation\",\"address\":\"peer\"}");
    visit(tour, "post /settings/pool", nullptr,
          world_text(world, "{\"mode\":\"test\",\"pool\":\"%s\"}", text_at(invited, "invitation")));
    visit(tour, "post /settings/daemon", nullptr,
          world_text(world, "{\"url\":\"%s\"}", coin_daemon_url(tour->scene.daemon)));
    visit(tour, "post /settings/aux-daemon", nullptr,
          world_text(world, "{\"url\":\"%s\"}", coin_daemon_url(tour->scene.aux_daemon)));
    visit(tour, "post /settings/ports", nullptr, "{\"mode\":\"test\"}");
    visit(tour, "post /settings/seeds", nullptr, "{\"seeds\":\"\"}");
    visit(tour, "post /settings/fall-back", nullptr, "{\"urls\":\"pool\"}");
    visit(tour, "post /settings/templates", nullptr, "{\"lend\":\"1\"}");
    visit(tour, "post /settings/prices", nullptr, "{\"coin_price\":\"2\"}");
    visit(tour, "post /settings/proxy", nullptr, "{\"mode\":\"test\",\"use\":\"0\"}");
    visit(tour, "post /settings/tried-devices", nullptr,
          "{\"mode\":\"test\",\"add\":\"NiceHash\"}");
    visit(tour, "post /settings/public", nullptr, "{\"mode\":\"test\",\"public\":\"1\"}");
    visit(tour, "post /settings/hosts", nullptr, "{\"stratum_address\":\"node\"}");
}

static void assert_parameters(struct world *world, const char *path, struct json_value route)
{
    for (EACH(parameter, json_get(route, "parameters"))) {
        bool is_required = false;
        const char *place = world_text(world, "{%s}", text_at(parameter, "name"));
        json_to_bool(json_get(parameter, "required"), &is_required);
        assert_int_equal(is_required, strstr(path, place) != nullptr);
    }
}

WORLD_TEST(each_route_answers_as_described)
{
    struct tour tour = begin_tour(scene_prepare(world));
    visit_documents(&tour, false);
    mine(&tour);
    visit_documents(&tour, true);
    visit_operator_actions(&tour);
    visit_account_actions(&tour);
    visit(&tour, "post /upgrade", nullptr, nullptr);
    size_t count = 0;
    for (EACH(routes, json_get(tour.api.root, "paths"))) {
        for (EACH(route, routes)) {
            const char *id = text_at(route, "operationId");
            if (strcmp(id, "events") != 0 &&
                strncmp(member_name(world, routes), "/pairs/", 7) != 0 &&
                strncmp(member_name(world, routes), "/settings/", 10) != 0)
                assert_contains(tour.visited, world_text(world, " %s ", id));
            assert_parameters(world, member_name(world, routes), route);
            count++;
        }
    }
    assert_int_equal(count_at(shoal_ask(tour.scene.node, "routes"), "routes"), count);
}

WORLD_TEST(each_change_of_the_settings_answers_as_described)
{
    struct scene scene = scene_prepare_merged(world);
    scene_use_setup(&scene);
    struct tour tour = begin_tour(scene);
    visit_settings(&tour);
    for (EACH(routes, json_get(tour.api.root, "paths"))) {
        if (strncmp(member_name(world, routes), "/settings/", 10) == 0)
            assert_contains(tour.visited, text_at(routes, "post.operationId"));
    }
}

WORLD_TEST(documents_of_a_pool_with_an_auxiliary_chain_are_as_described)
{
    struct tour tour = begin_tour(scene_prepare_merged(world));
    mine(&tour);
    visit_documents(&tour, true);
    const char *id = text_at(client_read(tour.client, "blocks"), "aux.blocks.0.id");
    struct json_value block = visit(&tour, "get /blocks/{id}", id, nullptr);
    assert_true(truth_at(block, "is_aux"));
    assert_true(count_at(block, "outputs") > 1);

    const char *own = rig_address(tour.scene.rig), *aux = rig_aux_address(tour.scene.rig);
    visit(&tour, "get /addresses/{address}/payments?coin=aux", aux, nullptr);
    const char *pair = world_text(world, "{\"address\":\"%s\",\"aux_address\":\"%s\"}", own, aux);
    visit(&tour, "post /pairs/remove", nullptr, pair);
    visit(&tour, "post /pairs/add", nullptr, pair);
    const char *file = shoal_run(tour.scene.node, "payouts --csv");
    assert_contains(file, world_text(world, ",%s,", own));
    assert_contains(file, world_text(world, ",%s,", aux));
}

static bool allows(const struct tour *tour, const char *type, const char *text)
{
    const char *json = world_text(tour->scene.world, "\"%s\"", text);
    struct json_value value = document_parse(tour->scene.world, json, strlen(json));
    return described_difference(&tour->api, component(tour, type), value) == nullptr;
}

WORLD_TEST(description_gives_the_form_of_amounts_and_ids)
{
    struct tour tour = begin_tour(scene_prepare(world));
    assert_true(allows(&tour, "Sats", "312500000"));
    assert_false(allows(&tour, "Sats", "3.125"));
    assert_true(allows(&tour, "BlockId", NO_HASH));
    assert_false(allows(&tour, "BlockId", NO_HASH "0"));
}

WORLD_TEST(pages_of_blocks_hold_each_block_once_the_newest_first)
{
    struct tour tour = begin_tour(scene_prepare(world));
    for (int i = 0; i < 3; i++)
        rig_submit(tour.scene.rig, SHARE_BLOCK);
    struct json_value first = client_read(tour.client, "blocks?limit=2");
    struct json_value last =
        client_read(tour.client, "blocks?limit=2&from=%d", (int)integer_at(first, "next"));
    assert_int_equal(integer_at(first, "blocks.0.number"), 3);
    assert_int_equal(integer_at(first, "blocks.1.number"), 2);
    assert_int_equal(count_at(last, "blocks"), 1);
    assert_int_equal(integer_at(last, "blocks.0.number"), 1);
    assert_true(json_is_null(value_at(last, "next")));
}

// Generated clients send their token only where an operation names it.
WORLD_TEST(each_operation_names_the_token_and_each_reference_a_whole_schema)
{
    struct tour tour = begin_tour(scene_prepare(world));
    for (EACH(routes, json_get(tour.api.root, "paths"))) {
        for (EACH(route, routes)) {
            bool is_public = strcmp(text_at(route, "x-role"), "public") == 0;
            assert_int_equal(count_at(route, "security"), is_public ? 3 : 2);
            assert_int_equal(count_at(route, "security.0.token"), 0);
            assert_true(json_is_object(value_at(route, "responses.401")));
        }
    }
    assert_null(strstr(client_get(tour.client, "openapi.json").text, "/properties/"));
}

WORLD_TEST(configuration_names_the_source_of_each_value)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "log-level = debug");
    struct tour tour = begin_tour(scene);
    const char *text = client_get(tour.client, "config").text;
    assert_contains(text, "\"name\":\"log-level\",\"value\":\"debug\",\"source\":\"file\"");
    assert_contains(text, "\"source\":\"default\"");
}

WORLD_TEST(each_kind_of_event_is_as_described)
{
    struct tour tour = begin_tour(scene_prepare_merged(world));
    struct stream *stream = client_stream(tour.client, "events?after=1");
    struct shoal *peer = scene_add_node(&tour.scene, "peer");
    shoal_seed(peer, tour.scene.node);
    shoal_start(peer);
    scene_await_work(peer);
    rig_submit(tour.scene.rig, SHARE_GRAIN);
    rig_submit(tour.scene.rig, SHARE_BLOCK);
    world_advance(world, SECOND);
    assert_true(json_size(stream_events(stream, "block")) > 0);
    assert_true(json_size(stream_events(stream, "aux_block")) > 0);
    // Programs that know only the pool's own coin take every "block" for one of that coin.
    for (EACH(event, stream_events(stream, "block")))
        assert_string_equal(text_at(event, "id"), coin_daemon_tip(tour.scene.daemon).id);
    for (EACH(event, stream_events(stream, "aux_block")))
        assert_string_equal(text_at(event, "id"), coin_daemon_tip(tour.scene.aux_daemon).id);
    struct client_task flood = rig_take(tour.scene.rig, 20); // It may find further blocks.
    struct scan_hits hits = {};
    rig_hash(tour.scene.rig, &flood, &hits);
    world_advance(world, SECOND);
    rig_disconnect(tour.scene.rig);
    shoal_stop(peer);
    world_advance(world, 5 * SECOND);
    for (EACH(event, stream_events(stream, nullptr)))
        assert_described(&tour, text_at(event, "event"), component(&tour, "Event"), event);
    for (EACH(kind, json_get(component(&tour, "Event"), "oneOf")))
        assert_contains(stream_text(stream),
                        world_text(world, "event: %s\n", strchr(text_at(kind, "$ref"), '_') + 1));
}

static void assert_problem(const struct tour *tour, struct answer answer, int status)
{
    assert_int_equal(answer.status, status);
    assert_int_equal(integer_at(answer.json, "status"), status);
    assert_string_equal(answer.reply.content_type, "application/problem+json");
    assert_described(tour, answer.text, component(tour, "Problem"), answer.json);
}

WORLD_TEST(wrong_value_gets_a_problem_as_described)
{
    static const struct {
        const char *path, *parameter;
        int status;
    } cases[] = {
        {"blocks?limit=501", "limit", 400},
        {"shares/7", "id", 400},
        {"shares/" NO_HASH, "id", 404},
        {"links/" NO_HASH, "id", 404},
        {"blocks/" NO_HASH, "id", 404},
        {"blocks/" NO_HASH "/breakdown", "id", 404},
        {"blocks/" NO_HASH "/evidence", "id", 404},
        {"addresses/%3Cb%3E%22%27", "address", 400},
        {"shares?address=1A1zP1eP5QGefi2DMPTfTL5SLmv7DivfNa", "address", 400},
    };
    struct tour tour = begin_tour(scene_prepare(world));
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct answer answer = client_get(tour.client, cases[i].path);
        assert_problem(&tour, answer, cases[i].status);
        assert_string_equal(text_at(answer.json, "parameter"), cases[i].parameter);
    }
}

// The number of bodies that the description refuses; the node must refuse them too.
static size_t send_wrong_bodies(struct tour *tour, const char *path, struct json_value route)
{
    static const char *const bodies[] = {"{\"unknown\":1}", "{}", "{\"address\":7}",
                                         "{\"level\":\"loud\"}", "{\"name\":\"\"}"};
    struct world *world = tour->scene.world;
    struct json_value schema = value_at(route, "requestBody.content.application/json.schema");
    size_t count = 0;
    for (size_t i = 0; i < sizeof(bodies) / sizeof(bodies[0]); i++) {
        if (described_difference(&tour->api, schema,
                                 document_parse(world, bodies[i], strlen(bodies[i]))) == nullptr)
            continue;
        world_advance(world, SECOND);
        assert_problem(tour,
                       client_send(tour->client, method_of(member_name(world, route)),
                                   fill_path(world, path + 1, "nobody"), bodies[i]),
                       400);
        count++;
    }
    return count;
}

WORLD_TEST(body_that_is_not_as_described_is_refused)
{
    struct tour tour = begin_tour(scene_prepare(world));
    size_t count = 0;
    for (EACH(routes, json_get(tour.api.root, "paths"))) {
        for (EACH(route, routes))
            count += send_wrong_bodies(&tour, member_name(world, routes), route);
    }
    assert_true(count > 50);
}
