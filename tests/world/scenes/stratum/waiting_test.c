// A request waits for the data of its document, and is refused only if the disk is silent.
#include <string.h>
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

#define LINKS       4
#define VISITORS    128 // whose requests may wait
#define SILENT_TEXT "has not answered a read for several seconds"

struct stored {
    struct scene scene;
    const char *address, *link;
};

// A node whose shares and payments are on the disk only.
static struct stored stored_begin(struct world *world)
{
    struct stored stored = {.scene = scene_begin(world)};
    rig_submit(stored.scene.rig, SHARE_BLOCK);
    world_advance(world, 5 * SECOND);
    for (int i = 1; i < LINKS; i++) {
        rig_submit(stored.scene.rig, SHARE_GRAIN);
        stored.link = rig_submit(stored.scene.rig, SHARE_LINK);
    }
    world_advance(world, MINUTE);
    stored.address = text_at(shoal_ask(stored.scene.node, "shares"), "shares.0.address");
    shoal_stop(stored.scene.node);
    scene_start(&stored.scene);
    return stored;
}

static void on_release(void *node, struct now)
{
    shoal_hold_disk(node, false);
}

static void on_idle_processor(void *node, struct now)
{
    shoal_hold_tasks(node, false);
}

static void on_long_turn(void *node, struct now)
{
    host_skip_time(shoal_host(node), 40 * SECOND);
    host_skip_time(world_host(shoal_world(node), "operator"), 40 * SECOND); // where commands run
}

static void free_timer(void *timer)
{
    net_timer_free(timer);
}

// For what must happen while a command waits.
static void call_in(struct shoal *node, int64_t ms, net_timer_fired *fired)
{
    struct net_loop *loop = host_loop(world_host(shoal_world(node), "operator"));
    struct net_timer *timer = net_timer_new(loop, fired, node);
    net_timer_start(timer, mono_after(net_loop_now(loop).mono, ms));
    world_at_end(shoal_world(node), free_timer, timer);
}

// The text without the time of the answer.
static const char *content_of(struct answer answer)
{
    const char *now = strstr(answer.text, "\"now\":");
    assert_int_equal(answer.status, 200);
    return now == nullptr ? answer.text : strchr(now, ',');
}

WORLD_TEST(late_documents_and_files_arrive_whole)
{
    struct stored stored = stored_begin(world);
    struct shoal *node = stored.scene.node;
    struct client *client = client_with_role(node, "viewer");
    const char *paths[] = {
        "shares",
        world_text(world, "shares/%s", stored.link),
        world_text(world, "links/%s", stored.link),
        "payees",
        world_text(world, "addresses/%s/payments", stored.address),
        world_text(world, "addresses/%s/payments.csv", stored.address),
    };
    enum { COUNT = sizeof(paths) / sizeof(paths[0]) };
    struct request *requests[COUNT];
    shoal_hold_disk(node, true);
    for (size_t i = 0; i < COUNT; i++)
        requests[i] = client_begin_get(client, paths[i]);
    world_advance(world, 3 * SECOND);
    for (size_t i = 0; i < COUNT; i++)
        assert_false(request_is_answered(requests[i]));
    shoal_hold_disk(node, false);
    world_advance(world, 100);
    for (size_t i = 0; i < COUNT; i++)
        assert_true(request_is_answered(requests[i]));

    shoal_stop(node);
    shoal_delay_reads(node, 7);
    scene_start(&stored.scene);
    for (size_t i = 0; i < COUNT; i++) {
        struct answer first = request_answer(requests[i]), second = client_get(client, paths[i]);
        assert_string_equal(content_of(first), content_of(second));
        assert_string_equal(first.reply.content_type, second.reply.content_type);
    }
    assert_int_equal(count_at(request_answer(requests[0]).json, "shares"), 2 * LINKS - 1);
    assert_true(integer_at(request_answer(requests[0]).json, "shares.0.time") > 0);
}

WORLD_TEST(command_waits_for_a_slow_disk_on_a_busy_machine)
{
    struct shoal *node = stored_begin(world).scene.node;
    shoal_hold_disk(node, true);
    call_in(node, SECOND, on_long_turn);
    call_in(node, 3 * SECOND, on_release);
    const char *file = shoal_run(node, "payouts --csv --all");
    assert_true(strchr(file, '\n') != strrchr(file, '\n'));
    assert_string_equal(file, shoal_run(node, "payouts --csv --all"));
}

static void occupy_processor(struct shoal *node, int64_t ms)
{
    shoal_hold_tasks(node, true);
    call_in(node, ms, on_idle_processor);
}

WORLD_TEST(actions_and_backups_succeed_on_a_busy_machine)
{
    struct shoal *node = scene_begin(world).node;
    struct client *admin = client_with_role(node, "admin");
    occupy_processor(node, 50 * SECOND);
    assert_int_equal(client_post(admin, "config/reload", nullptr).status, 200);
    occupy_processor(node, 50 * SECOND);
    shoal_run(node, "backup %s/copy", world_folder(world));
    occupy_processor(node, 50 * SECOND);
    shoal_run(node, "drain");
}

// The answer comes when the limit for idle clients is over.
WORLD_TEST(command_learns_why_its_action_has_failed)
{
    struct shoal *node = scene_begin(world).node;
    occupy_processor(node, 70 * SECOND);
    assert_contains(shoal_try(node, "drain").error, "Nothing was changed");
    world_advance(world, MINUTE);
}

WORLD_TEST(silent_disk_is_named_and_refuses_only_what_needs_it)
{
    struct stored stored = stored_begin(world);
    struct shoal *node = stored.scene.node;
    struct client *client = client_new(node, "visitor");
    struct stream *stream = client_stream(client, "events?kinds=link,status");
    struct rig_share link = rig_find(stored.scene.rig, SHARE_LINK);
    shoal_hold_disk(node, true);
    struct answer answer = client_get(client, "shares");
    assert_int_equal(answer.status, 503);
    assert_contains(answer.text, SILENT_TEXT);
    int64_t before_ms = world_elapsed(world);
    assert_contains(shoal_try(node, "payouts --csv --all").error, SILENT_TEXT);
    assert_true(world_elapsed(world) - before_ms < 100);

    const char *paths[] = {"status",           "/metrics",
                           "/metrics/workers", "/api/pool",
                           "/api/network",     world_text(world, "/api/client/%s", stored.address)};
    for (size_t i = 0; i < sizeof(paths) / sizeof(paths[0]); i++)
        assert_int_equal(client_get(client, paths[i]).status, 200);
    assert_string_equal(rig_send(stored.scene.rig, &link), "accepted");
    world_advance(world, SECOND);
    assert_int_equal(count_at(stream_events(stream, "link"), ""), 1);
    assert_true(count_at(stream_events(stream, "status"), "") > 1);

    shoal_hold_disk(node, false);
    world_advance(world, 100);
    assert_int_equal(client_get(client, "shares").status, 200);
}

WORLD_TEST(request_that_has_waited_for_a_minute_ends_without_blaming_the_disk)
{
    struct shoal *node = stored_begin(world).scene.node;
    shoal_hold_disk(node, true);
    struct request *request = client_begin_get(client_new(node, "visitor"), "shares");
    world_advance(world, SECOND);
    host_skip_time(shoal_host(node), 50 * SECOND);
    world_advance(world, SECOND);
    assert_false(request_is_answered(request));
    host_skip_time(shoal_host(node), 10 * SECOND);
    struct answer answer = request_answer(request);
    assert_int_equal(answer.status, 500);
    assert_contains(answer.text, "overloaded");
    shoal_hold_disk(node, false);
}

WORLD_TEST(waiting_visitors_are_limited_and_delay_neither_miners_nor_the_operator)
{
    struct scene scene = stored_begin(world).scene;
    struct client *visitor = client_new(scene.node, "visitor");
    struct client *owner = client_with_role(scene.node, "viewer");
    struct request *requests[VISITORS];
    struct rig_share share = rig_find(scene.rig, SHARE_PLAIN);
    shoal_hold_disk(scene.node, true);
    for (int i = 0; i < VISITORS; i++)
        requests[i] = client_begin_get(visitor, world_text(world, "shares?limit=%d", i + 1));
    world_advance(world, 100);
    struct answer refused = client_get(visitor, "shares");
    assert_int_equal(refused.status, 429);
    assert_int_equal(refused.reply.retry_after_s, 1);
    struct request *own = client_begin_get(owner, "payees");
    assert_string_equal(rig_send(scene.rig, &share), "accepted");

    request_abandon(requests[0]);
    world_advance(world, 100);
    requests[0] = client_begin_get(visitor, "shares");
    world_advance(world, 100);
    shoal_hold_disk(scene.node, false);
    assert_int_equal(request_answer(own).status, 200);
    for (int i = 0; i < VISITORS; i++)
        assert_int_equal(request_answer(requests[i]).status, 200);
}

WORLD_TEST(node_that_stops_tells_waiting_clients)
{
    struct shoal *node = stored_begin(world).scene.node;
    shoal_hold_disk(node, true);
    struct request *request = client_begin_get(client_new(node, "visitor"), "shares");
    world_advance(world, SECOND);
    shoal_terminate(node);
    struct answer answer = request_answer(request);
    assert_int_equal(answer.status, 503);
    assert_contains(answer.text, "the node is stopping");
    shoal_hold_disk(node, false);
}

WORLD_TEST(reload_that_replaces_the_server_forgets_its_waiting_requests)
{
    struct shoal *node = stored_begin(world).scene.node;
    struct client *client = client_new(node, "visitor");
    shoal_hold_disk(node, true);
    struct request *request = client_begin_get(client, "shares");
    shoal_configure(node, "http-host = pool.example");
    shoal_reload(node);
    assert_int_equal(request_answer(request).status, 0);
    shoal_hold_disk(node, false);
    assert_int_equal(client_get(client, "shares").status, 200);
}

WORLD_TEST(upgrade_does_not_wait_for_requests_and_the_new_process_answers)
{
    struct shoal *node = stored_begin(world).scene.node;
    struct client *client = client_new(node, "visitor");
    shoal_stop(node);
    shoal_delay_reads(node, 7);
    shoal_start(node);
    scene_await_work(node);
    struct request *request = client_begin_get(client, "shares");
    world_advance(world, WORLD_DELAY);
    assert_true(shoal_upgrade(node));
    int status = request_answer(request).status;
    assert_true(status == 200 || status == 0);
    assert_int_equal(count_at(client_read(client, "shares"), "shares"), 2 * LINKS - 1);
}
