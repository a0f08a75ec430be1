// The node's HTTP routes as a browser sees them: errors, files and the stream of events.
#include <string.h>
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"

static void assert_problem(struct answer answer, int status, const char *detail)
{
    assert_int_equal(answer.status, status);
    assert_string_equal(answer.reply.content_type, "application/problem+json");
    assert_int_equal(integer_at(answer.json, "status"), status);
    assert_contains(text_at(answer.json, "detail"), detail);
}

WORLD_TEST(wrong_request_gets_a_problem_that_names_what_is_valid)
{
    static const struct {
        const char *path, *detail;
        enum http_method method;
        int status;
    } cases[] = {
        {"nothing", "openapi", HTTP_GET, 404},
        {"/../etc/passwd", "dashboard", HTTP_GET, 404},
        {"links?colour=red", "limit", HTTP_GET, 400},
        {"links?limit=many", "from 1 to", HTTP_GET, 400},
        {"links?limit=501", "500", HTTP_GET, 400},
        {"links?limit=1&limit=2", "once", HTTP_GET, 400},
        {"links?limit=%00", "limit", HTTP_GET, 400},
        {"blocks/xyz", "64 hex", HTTP_GET, 400},
        {"links", "GET", HTTP_OTHER, 405},
        {"/", "GET", HTTP_PUT, 405},
    };
    struct client *client = client_new(scene_begin(world).node, "visitor");
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_problem(client_send(client, cases[i].method, cases[i].path, nullptr),
                       cases[i].status, cases[i].detail);
    assert_string_equal(client_post(client, "links", nullptr).reply.allow, "GET, HEAD");
    assert_problem(client_send(client, HTTP_GET, "links", "{}"), 400, "body");
    client_set_field(client, HTTP_ACCEPT, "text/html");
    assert_problem(client_get(client, "events"), 406, "event-stream");
    client_set_field(client, HTTP_ACCEPT, "text/event-stream");
    assert_problem(client_get(client, "events?kinds=link,gossip"), 400, "miner_up");
    client_set_field(client, HTTP_LAST_EVENT_ID, "x");
    assert_problem(client_get(client, "events"), 400, "Last-Event-ID");
    client_set_field(client, HTTP_LAST_EVENT_ID, "18446744073709551615");
    assert_problem(client_get(client, "events"), 400, "Last-Event-ID");
}

WORLD_TEST(without_tls_only_private_addresses_and_configured_names_are_served)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "http-host = https://Pool.Example.org:8443/shoal/"); // as copied
    scene_start(&scene);
    struct client *client = client_new(scene.node, "visitor");
    client_set_field(client, HTTP_HOST, "pool.example.org");
    assert_int_equal(client_get(client, "status").status, 200);
    client_set_field(client, HTTP_HOST, "evil.example");
    assert_problem(client_get(client, "status"), 403, "http-host");
    world_host(world, "stranger");
    struct client *stranger = client_new(scene.node, "stranger");
    assert_problem(client_get(stranger, "status"), 403, "private addresses");
    assert_problem(client_get(stranger, "status"), 403, host_ip(world_host(world, "stranger")));
    assert_int_equal(client_get(stranger, "/readyz").status, 200);
}

WORLD_TEST(file_is_compressed_for_clients_that_accept_it_and_each_form_has_its_tag)
{
    struct client *client = client_new(scene_begin(world).node, "visitor");
    assert_contains(client_get(client, "/?theme.js").text, "location.pathname");
    struct answer plain = client_get(client, "/style.css");
    assert_true(plain.reply.has_etag && plain.reply.varies && !plain.reply.is_gzip);
    assert_true(client_get(client, "luck").reply.has_etag);
    client_set_field(client, HTTP_ACCEPT_ENCODING, "gzip;q=0, br");
    assert_string_equal(client_get(client, "/style.css").text, plain.text);
    client_set_field(client, HTTP_ACCEPT_ENCODING, "br, gzip");
    struct answer packed = client_get(client, "/style.css");
    assert_true(packed.reply.is_gzip);
    assert_string_not_equal(packed.etag, plain.etag);
    // RFC 1952: it begins with these bytes and ends with the size of the original.
    assert_memory_equal(packed.text, "\x1f\x8b", 2);
    struct reader end = reader_init(packed.text + packed.size - 4, 4);
    assert_int_equal(read_u32(&end), plain.size);
}

WORLD_TEST(stream_reports_each_kind_of_event_and_a_link_before_its_job)
{
    struct scene scene = scene_begin(world);
    struct stream *stream = client_stream(client_new(scene.node, "visitor"), "events");
    const char *grain = rig_submit(scene.rig, SHARE_GRAIN);
    const char *link = rig_submit(scene.rig, SHARE_LINK);
    world_advance(world, SECOND);
    struct json_value links = stream_events(stream, "link"), jobs = stream_events(stream, "job");
    assert_string_equal(text_at(stream_events(stream, "grain"), "0.id"), grain);
    assert_string_equal(text_at(links, "0.id"), link);
    const char *last = world_text(world, "%zu", json_size(jobs) - 1);
    struct json_value job = value_at(jobs, last);
    assert_int_equal(integer_at(job, "link_height"), integer_at(links, "0.height") + 1);
    assert_true(integer_at(links, "0.number") < integer_at(job, "number"));
    assert_contains(stream_text(stream), world_text(world, "id: %lld\nevent: job\n",
                                                    (long long)integer_at(job, "number")));
    assert_in_range(integer_at(job, "at") - WORLD_START_S * SECOND, 1, world_elapsed(world));

    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 5 * SECOND);
    assert_string_equal(text_at(stream_events(stream, "block"), "0.id"),
                        coin_daemon_tip(scene.daemon).id);
    assert_int_equal(json_size(stream_events(stream, "share")), 3);
    assert_int_equal(integer_at(stream_events(stream, "status"), "0.sessions_authorized"), 1);
}

WORLD_TEST(reader_gets_the_chosen_kinds_and_what_it_missed_once)
{
    struct scene scene = scene_begin(world);
    struct client *client = client_new(scene.node, "visitor");
    const char *path = "events?kinds=miner_up,miner_down";
    struct stream *stream = client_stream(client, path);
    struct rig *rig = rig_start(scene.node, "ben.new");
    rig_submit(rig, SHARE_PLAIN);
    rig_disconnect(rig);
    world_advance(world, 5 * SECOND);
    struct json_value events = stream_events(stream, nullptr);
    assert_int_equal(json_size(events), 2);
    assert_string_equal(text_at(events, "0.event"), "miner_up");
    assert_string_equal(text_at(events, "1.worker"), "new");
    assert_string_not_equal(text_at(events, "1.reason"), "");

    const char *first = world_text(world, "%lld", (long long)integer_at(events, "0.number"));
    struct stream *by_query = client_stream(client, world_text(world, "%s&after=%s", path, first));
    client_set_field(client, HTTP_LAST_EVENT_ID, first);
    struct stream *by_field = client_stream(client, path);
    client_set_field(client, HTTP_LAST_EVENT_ID, "17");
    struct stream *too_late = client_stream(client, path);
    world_advance(world, SECOND);
    assert_int_equal(json_size(stream_events(by_field, nullptr)), 1);
    assert_string_equal(text_at(stream_events(by_field, nullptr), "0.event"), "miner_down");
    assert_string_equal(stream_text(by_query), stream_text(by_field));
    assert_string_equal(text_at(stream_events(too_late, nullptr), "0.event"), "missed");
}

// The id with which a browser would reconnect.
static const char *last_id(struct world *world, struct stream *stream)
{
    const char *id = nullptr;
    for (const char *at = stream_text(stream); (at = strstr(at, "id: ")) != nullptr; at++)
        id = at + strlen("id: ");
    assert_non_null(id);
    return world_text(world, "%.*s", (int)strcspn(id, "\n"), id);
}

WORLD_TEST(reader_without_any_event_yet_learns_of_a_block_and_of_an_upgrade)
{
    struct scene scene = scene_begin(world);
    struct client *client = client_new(scene.node, "visitor");
    struct stream *first = client_stream(client, "events?kinds=block");
    world_advance(world, SECOND);
    assert_int_equal(json_size(stream_events(first, nullptr)), 0);
    client_set_field(client, HTTP_LAST_EVENT_ID, last_id(world, first));
    rig_submit(scene.rig, SHARE_BLOCK);
    struct stream *second = client_stream(client, "events?kinds=block");
    world_advance(world, SECOND);
    assert_string_equal(text_at(stream_events(second, nullptr), "0.id"),
                        coin_daemon_tip(scene.daemon).id);

    client_set_field(client, HTTP_LAST_EVENT_ID, last_id(world, second));
    assert_true(shoal_upgrade(scene.node));
    struct stream *third = client_stream(client, "events?kinds=block");
    world_advance(world, SECOND);
    assert_string_equal(text_at(stream_events(third, nullptr), "0.cause"), "restart");
}

WORLD_TEST(first_reader_gets_the_status_events_from_before_it_came)
{
    struct scene scene = scene_begin(world);
    struct client *client = client_new(scene.node, "visitor");
    world_advance(world, 20 * SECOND);
    struct stream *late = client_stream(client, "events?kinds=status&after=0");
    assert_true(json_size(stream_events(late, "status")) >= 10);
}

WORLD_TEST(reader_can_count_all_miners_that_leave_at_once)
{
    struct scene scene = scene_begin(world);
    struct rig *rigs[25];
    for (int i = 0; i < 25; i++)
        rigs[i] = rig_start(scene.node, world_text(world, "ben.%d", i));
    struct stream *stream =
        client_stream(client_new(scene.node, "visitor"), "events?kinds=miner_down");
    for (int i = 0; i < 25; i++)
        rig_disconnect(rigs[i]);
    world_advance(world, 3 * SECOND);
    assert_int_equal(json_size(stream_events(stream, nullptr)), 20 + 1);
    assert_string_equal(text_at(stream_events(stream, "skipped"), "0.kind"), "miner_down");
    assert_int_equal(integer_at(stream_events(stream, "skipped"), "0.count"), 5);
}
