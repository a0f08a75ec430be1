// The traces of a running node agree with what happened and with its metrics, and a collector that
// fails costs only traces. tests/e2e/traces.mjs checks their format.
#include <stdlib.h>
#include <string.h>
#include "node/io/http/server.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/socks_proxy.h"
#include "tests/world/client.h"
#include "tests/world/scenes/loans/loans.h"

#define MS          INT64_C(1000000) // in the unit of spans
#define NEW_BLOCK   "\"new block\""
#define FOUND_BLOCK "\"found block\""
#define QUEUE_MAX   32
#define SENT        "shoal_traces_sent_total"
#define DROPPED     "shoal_traces_dropped_total"
#define FAILURE     "cannot send traces to the collector"

static struct inbox *add_collector(struct shoal *node)
{
    shoal_configure(node, "otlp-url = http://collector");
    return inbox_new(shoal_world(node), "collector");
}

// Returns the collector of a scene that has just begun, once the trace of the first work is there.
static struct inbox *start_traced(struct scene *scene)
{
    struct inbox *collector = add_collector(scene->node);
    scene_start(scene);
    world_until(scene->world, inbox_count(collector, NEW_BLOCK) == 1, 5 * SECOND);
    return collector;
}

// Advances until the newest request with this text is not an earlier one, and returns its spans.
static struct json_value await_spans(struct world *world, struct inbox *collector, const char *text,
                                     size_t count)
{
    world_until(world, inbox_count(collector, text) >= count, 2 * MINUTE);
    assert_int_equal(inbox_count(collector, text), count);
    return value_at(inbox_messages(collector, text),
                    world_text(world, "%zu.body.resourceSpans.0.scopeSpans.0.spans", count - 1));
}

static void assert_names(struct world *world, struct json_value spans, const char *wanted)
{
    const char *names = "";
    for (struct json_value span = json_first(spans); json_exists(span); span = json_next(span))
        names =
            world_text(world, "%s%s%s", names, *names == '\0' ? "" : ", ", text_at(span, "name"));
    assert_string_equal(names, wanted);
}

static const char *attribute(struct json_value span, const char *key)
{
    for (struct json_value one = json_first(value_at(span, "attributes")); json_exists(one);
         one = json_next(one)) {
        if (json_text_equals(value_at(one, "key"), key))
            return text_at(json_first(value_at(one, "value")), "");
    }
    return "(none)";
}

static int64_t began_ns(struct json_value span)
{
    return strtoll(text_at(span, "startTimeUnixNano"), nullptr, 10);
}

static int64_t ended_ns(struct json_value span)
{
    return strtoll(text_at(span, "endTimeUnixNano"), nullptr, 10);
}

static int64_t length_ns(struct json_value span)
{
    return ended_ns(span) - began_ns(span);
}

static int64_t unix_ns(struct world *world)
{
    return (WORLD_START_S * SECOND + world_elapsed(world)) * MS;
}

static int64_t metric_ns(struct client *client, const char *series)
{
    return (int64_t)(client_metric(client, series) * 1000 + 0.5) * MS;
}

static bool is_error(struct json_value span)
{
    return json_exists(value_at(span, "status"));
}

WORLD_TEST(new_block_is_traced_with_the_times_of_the_metrics)
{
    struct scene scene = scene_prepare(world);
    struct inbox *collector = start_traced(&scene);
    struct client *client = client_new(scene.node, "prometheus");
    const char *sum = "shoal_new_block_seconds_sum{stage=\"last_notified\"}";
    int64_t before_ns = metric_ns(client, sum), mined_ns = unix_ns(world);
    coin_daemon_mine(scene.daemon, 1);
    struct json_value spans = await_spans(world, collector, NEW_BLOCK, 2);
    struct json_value root = value_at(spans, "0");
    assert_names(world, spans, "new block, make work, notify first miner, notify other miners");
    assert_string_equal(attribute(root, "shoal.block.hash"), coin_daemon_tip(scene.daemon).id);
    assert_string_equal(attribute(root, "shoal.block.height"), "2101");
    assert_string_equal(attribute(root, "shoal.chain"), "devchain");
    assert_string_equal(attribute(root, "shoal.outcome"), "notified");
    assert_in_range(began_ns(root) - mined_ns, WORLD_DELAY * MS, 100 * MS);
    assert_true(length_ns(root) > 0); // the header comes from the daemon
    assert_int_equal(length_ns(root), metric_ns(client, sum) - before_ns);
    assert_int_equal(ended_ns(value_at(spans, "3")), ended_ns(root));

    struct json_value request = value_at(inbox_messages(collector, NEW_BLOCK), "1");
    assert_string_equal(text_at(request, "path"), "/v1/traces");
    assert_string_equal(
        attribute(value_at(request, "body.resourceSpans.0.resource"), "service.instance.id"),
        text_at(shoal_ask(scene.node, "dht"), "own.node_id"));
}

WORLD_TEST(shares_and_further_jobs_have_no_trace_and_a_block_without_miners_has_a_short_one)
{
    struct scene scene = scene_prepare(world);
    struct inbox *collector = start_traced(&scene);
    rig_submit(scene.rig, SHARE_GRAIN);
    rig_submit(scene.rig, SHARE_LINK);
    world_advance(world, 2 * MINUTE);
    assert_int_equal(inbox_attempts(collector), 1);
    rig_disconnect(scene.rig);
    world_advance(world, SECOND);
    coin_daemon_mine(scene.daemon, 1);
    struct json_value spans = await_spans(world, collector, NEW_BLOCK, 2);
    assert_names(world, spans, "new block, make work");
    assert_string_equal(attribute(value_at(spans, "0"), "shoal.outcome"), "no miners");
}

WORLD_TEST(found_block_is_traced_to_the_daemon_and_the_peers)
{
    struct cluster cluster = cluster_begin(world, 3);
    struct inbox *collector = add_collector(cluster.nodes[0]);
    struct client *client = client_new(cluster.nodes[0], "prometheus");
    shoal_reload(cluster.nodes[0]);
    world_advance(world, SECOND);
    int64_t sent_ns = unix_ns(world);
    rig_submit(cluster.rigs[0], SHARE_BLOCK);
    struct json_value spans = await_spans(world, collector, FOUND_BLOCK, 1);
    struct json_value root = value_at(spans, "0"), submit = value_at(spans, "1");
    assert_names(world, spans,
                 "found block, submit block, send to first peer, send to other peers");
    assert_string_equal(attribute(root, "shoal.block.hash"),
                        coin_daemon_tip(cluster.scene.daemon).id);
    assert_string_equal(attribute(root, "shoal.peers"), "2");
    assert_string_equal(attribute(submit, "shoal.fate"), "accepted");
    assert_false(is_error(root) || is_error(submit));
    assert_int_equal(began_ns(root), sent_ns + WORLD_DELAY * MS);
    assert_true(length_ns(submit) >= 2 * WORLD_DELAY * MS);
    assert_int_equal(length_ns(submit), metric_ns(client, "shoal_block_answer_seconds_sum"));
    assert_int_equal(ended_ns(root), ended_ns(submit));
    // The node writes a block to its peers in the turn in which it is found.
    assert_int_equal(ended_ns(value_at(spans, "3")), began_ns(root));
    assert_int_equal(metric_ns(client, "shoal_share_relay_seconds_sum{stage=\"last_peer\"}"), 0);
    assert_int_equal(inbox_count(collector, rig_address(cluster.rigs[0])), 0);
}

WORLD_TEST(each_daemon_has_a_span_and_a_silent_one_ends_after_a_minute)
{
    struct scene scene = scene_prepare(world);
    struct coin_daemon *refusing = coin_daemon_new(world, "refusing", "devchain");
    struct coin_daemon *silent = coin_daemon_new(world, "silent", "devchain");
    shoal_configure(scene.node, "daemon = %s\ndaemon = %s\ndaemon = %s",
                    coin_daemon_url(scene.daemon), coin_daemon_url(refusing),
                    coin_daemon_url(silent));
    struct inbox *collector = start_traced(&scene);
    coin_daemon_break(refusing, FAULT_REJECT, "submitblock");
    coin_daemon_break(silent, FAULT_HANG, "submitblock");
    rig_submit(scene.rig, SHARE_BLOCK);
    struct json_value spans = await_spans(world, collector, FOUND_BLOCK, 1);
    assert_names(world, spans, "found block, submit block, submit block, submit block");
    assert_false(is_error(value_at(spans, "0")) || is_error(value_at(spans, "1")));
    assert_string_equal(attribute(value_at(spans, "0"), "shoal.peers"), "0");
    assert_string_equal(attribute(value_at(spans, "2"), "shoal.daemon"), "2");
    assert_string_equal(attribute(value_at(spans, "2"), "shoal.fate"), "rejected");
    assert_string_equal(text_at(spans, "2.status.message"), "bad-cb-amount");
    assert_true(length_ns(value_at(spans, "2")) < 100 * MS);
    assert_string_equal(text_at(spans, "3.status.message"), "no answer");
    assert_in_range(length_ns(value_at(spans, "3")), MINUTE * MS, (MINUTE + 5 * SECOND) * MS);
}

WORLD_TEST(refused_block_is_an_error)
{
    struct scene scene = scene_prepare(world);
    struct inbox *collector = start_traced(&scene);
    coin_daemon_break(scene.daemon, FAULT_REJECT, "submitblock");
    rig_submit(scene.rig, SHARE_BLOCK);
    struct json_value spans = await_spans(world, collector, FOUND_BLOCK, 1);
    assert_string_equal(text_at(spans, "0.status.message"), "not accepted");
    assert_true(length_ns(value_at(spans, "0")) < 100 * MS);
}

WORLD_TEST(share_that_is_a_block_of_both_chains_has_a_trace_for_each)
{
    struct scene scene = scene_prepare_merged(world);
    struct inbox *collector = start_traced(&scene);
    coin_daemon_break(scene.aux_daemon, FAULT_REJECT, "submitblock");
    rig_submit(scene.rig, SHARE_BLOCK);
    await_spans(world, collector, FOUND_BLOCK, 2);
    struct json_value spans = await_spans(world, collector, "devchain-aux", 1);
    assert_names(world, spans, "found block, submit block");
    assert_string_equal(attribute(value_at(spans, "1"), "shoal.fate"), "rejected");
    assert_int_equal(inbox_count(collector, "\"accepted\""), 1);
}

WORLD_TEST(block_on_a_borrowed_template_is_traced_to_the_lender)
{
    struct scene scene = scene_begin(world);
    struct shoal *borrower = loans_add_borrower(&scene, "borrower", scene.node);
    struct inbox *collector = add_collector(borrower);
    loans_set_lending(scene.node, true);
    assert_true(loans_find_block(&scene, loans_start(&scene, borrower, "ben")));
    struct json_value spans = await_spans(world, collector, FOUND_BLOCK, 1);
    assert_names(world, spans,
                 "found block, hand over to lender, send to first peer, send to other peers");
    assert_false(is_error(value_at(spans, "0")));
    assert_in_range(length_ns(value_at(spans, "1")), 2 * WORLD_DELAY * MS, SECOND * MS);
    spans = await_spans(world, collector, NEW_BLOCK, 2);
    assert_string_equal(attribute(value_at(spans, "0"), "shoal.template"), "borrowed");
}

// Returns the time until the miner has its job.
static int64_t mine_one(struct scene *scene)
{
    int64_t began_ms = world_elapsed(scene->world);
    coin_daemon_mine(scene->daemon, 1);
    const char *tip = coin_daemon_tip(scene->daemon).id;
    world_until(scene->world, rig_works_on(scene->rig, tip), 10 * SECOND);
    int64_t took_ms = world_elapsed(scene->world) - began_ms;
    world_advance(scene->world, 2 * SECOND);
    return took_ms;
}

WORLD_TEST(collector_that_hangs_costs_only_traces)
{
    struct scene scene = scene_prepare(world);
    struct inbox *hook = inbox_new(world, "hook");
    shoal_configure(scene.node, "notify = http://hook/shoal");
    struct inbox *collector = start_traced(&scene);
    struct client *client = client_new(scene.node, "prometheus");
    int64_t usual_ms = mine_one(&scene);
    inbox_set(collector, INBOX_HANGS);
    for (int i = 0; i < QUEUE_MAX + 8; i++)
        assert_true(mine_one(&scene) <= usual_ms);
    assert_int_equal(client_metric(client, DROPPED), 8);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_until(world, inbox_count(hook, "\"block\"") == 1, 31 * SECOND); // as without traces

    world_advance(world, 7 * MINUTE);
    assert_int_equal(client_metric(client, DROPPED), QUEUE_MAX + 8 + 2);
    assert_in_range(inbox_attempts(collector), 2 + 6, 2 + 16);
    assert_int_equal(shoal_logged(scene.node, FAILURE), 1);
    inbox_set(collector, INBOX_ACCEPTS);
    mine_one(&scene);
    assert_int_equal(client_metric(client, SENT), 3);
    assert_int_equal(shoal_logged(scene.node, "the collector accepts traces again"), 1);
}

WORLD_TEST(upgrade_and_stop_do_not_wait_for_the_collector)
{
    struct scene scene = scene_prepare(world);
    struct inbox *collector = start_traced(&scene);
    inbox_set(collector, INBOX_HANGS);
    mine_one(&scene);
    assert_int_equal(inbox_attempts(collector), 2);
    int64_t began_ms = world_elapsed(world);
    assert_true(shoal_upgrade(scene.node));
    mine_one(&scene);
    assert_int_equal(inbox_attempts(collector), 3); // the new process sends traces, too
    shoal_stop(scene.node);
    assert_true(world_elapsed(world) - began_ms < 6 * SECOND); // a request may take ten
}

WORLD_TEST(busy_collector_gets_the_trace_again_and_one_that_refuses_does_not)
{
    struct scene scene = scene_prepare(world);
    struct inbox *collector = start_traced(&scene);
    struct client *client = client_new(scene.node, "prometheus");
    inbox_refuse(collector, (struct inbox_refusal){503, .text = "{\"message\":\"queue is full\"}"});
    mine_one(&scene);
    assert_int_equal(shoal_logged(scene.node, "HTTP status 503: queue is full"), 1);
    inbox_set(collector, INBOX_ACCEPTS);
    await_spans(world, collector, NEW_BLOCK, 2);
    for (int i = 0; i < 3; i++) { // a collector that fails every second time
        size_t attempts = inbox_attempts(collector);
        inbox_set(collector, INBOX_REFUSES);
        mine_one(&scene);
        inbox_set(collector, INBOX_ACCEPTS);
        mine_one(&scene);
        assert_int_equal(inbox_attempts(collector), attempts + 2);
    }
    assert_int_equal(client_metric(client, DROPPED), 3);
    assert_int_equal(client_metric(client, SENT), 5);
    assert_int_equal(shoal_logged(scene.node, FAILURE), 1);
}

struct throttle {
    struct http_server *server;
    int64_t retry_after_s;
    size_t requests;
};

static void on_throttled(void *context, const struct http_request *, struct http_reply *reply)
{
    struct throttle *throttle = context;
    throttle->requests++;
    reply->status = 429;
    reply->retry_after_s = throttle->retry_after_s;
}

WORLD_TEST(collector_can_ask_for_a_pause_of_up_to_five_minutes)
{
    struct scene scene = scene_prepare(world);
    struct throttle throttle = {.retry_after_s = 40};
    struct error error;
    const struct http_server_options options = {.address = "0.0.0.0:4318",
                                                .names = {"collector"},
                                                .names_count = 1,
                                                .body_size_max = 65536,
                                                .reply_size_max = 65536,
                                                .handler = on_throttled,
                                                .context = &throttle,
                                                .log = world_env(world)->log};
    throttle.server = http_server_open(host_loop(world_host(world, "collector")), &options, &error);
    shoal_configure(scene.node, "otlp-url = collector");
    scene_start(&scene);
    world_until(world, throttle.requests == 1, 5 * SECOND);
    throttle.retry_after_s = INT64_MAX;
    world_advance(world, 39 * SECOND);
    assert_int_equal(throttle.requests, 1);
    world_advance(world, 4 * MINUTE);
    mine_one(&scene);
    assert_int_equal(throttle.requests, 2);
    world_until(world, throttle.requests == 3, 2 * MINUTE);
    http_server_close(throttle.server);
}

WORLD_TEST(reload_moves_waiting_traces_to_the_new_url_and_hides_its_secrets)
{
    struct scene scene = scene_prepare(world);
    struct inbox *first = start_traced(&scene), *second = inbox_new(world, "second");
    struct client *client = client_new(scene.node, "prometheus");
    inbox_set(first, INBOX_HANGS);
    mine_one(&scene);
    shoal_configure(scene.node, "otlp-url = http://7:hush@second/otlp?token=hush");
    shoal_reload(scene.node);
    world_until(world, inbox_count(second, NEW_BLOCK) == 1, 2 * SECOND);
    struct json_value request = value_at(inbox_messages(second, NEW_BLOCK), "0");
    assert_string_equal(text_at(request, "path"), "/otlp/v1/traces");
    assert_string_equal(text_at(request, "query"), "token=hush");
    assert_string_equal(text_at(request, "authorization"), "Basic NzpodXNo");

    inbox_refuse(second, (struct inbox_refusal){503, .text = "{\"message\":\"token=hush\"}"});
    mine_one(&scene);
    assert_int_equal(shoal_logged(scene.node, "HTTP status 503"), 1);
    assert_int_equal(shoal_logged(scene.node, "hush"), 0);
    assert_null(strstr(json_as_text(world, shoal_ask(scene.node, "config")), "hush"));

    shoal_configure(scene.node, "otlp-url =");
    shoal_reload(scene.node);
    world_advance(world, 100);
    size_t attempts = inbox_attempts(second);
    mine_one(&scene);
    world_advance(world, MINUTE);
    assert_int_equal(inbox_attempts(second), attempts);
    assert_int_equal(shoal_logged(scene.node, FAILURE), 1);
    assert_int_equal(client_metric(client, DROPPED), 1);
}

WORLD_TEST(url_that_no_request_can_have_is_named_as_the_cause)
{
    struct scene scene = scene_prepare(world);
    struct inbox *collector = start_traced(&scene);
    world_advance(world, SECOND); // the first trace gets its answer
    shoal_configure(scene.node, "otlp-url = http://7:%0256d@collector", 0);
    shoal_reload(scene.node);
    mine_one(&scene);
    assert_int_equal(shoal_logged(scene.node, "over 255 characters in its user or password"), 1);
    assert_int_equal(client_metric(client_new(scene.node, "prometheus"), DROPPED), 1);
    shoal_configure(scene.node, "otlp-url = http://7:%0255d@collector", 0);
    shoal_reload(scene.node);
    mine_one(&scene);
    await_spans(world, collector, NEW_BLOCK, 2);
}

WORLD_TEST(only_a_private_collector_is_reached_without_the_proxy)
{
    struct scene scene = scene_prepare(world);
    struct socks_proxy *tor = socks_proxy_new(world, "tor");
    struct inbox *collector = inbox_new(world, "collector.example.org");
    shoal_configure(scene.node, "proxy = %s\notlp-url = http://collector.example.org",
                    socks_proxy_url(tor));
    scene_start(&scene);
    await_spans(world, collector, NEW_BLOCK, 1);
    socks_proxy_stop(tor);
    mine_one(&scene);
    assert_int_equal(inbox_attempts(collector), 1);
    assert_null(strstr(host_contacts(shoal_host(scene.node)), "collector"));
    assert_int_equal(shoal_logged(scene.node, "no connection through the proxy"), 1);

    const char *address = host_ip(world_home_host(world, "nas"));
    struct inbox *at_home = inbox_new(world, "nas");
    shoal_configure(scene.node, "otlp-url = http://%s", address);
    shoal_reload(scene.node);
    await_spans(world, at_home, NEW_BLOCK, 1);
}
