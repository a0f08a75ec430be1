// Notifications: which receiver gets which message, when, and what happens if it fails.
#include <string.h>
#include "node/notify/messages/digest.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/notifications/lasting.h"

#define SECRET "T0kenOfTheBot"
#define AWAY   MINUTE // the limit in these tests

static struct scene begin_with(struct world *world, const char *receivers)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "notify-away = 1\nnotify = %s", receivers);
    scene_start(&scene);
    rig_submit(scene.rig, SHARE_PLAIN);
    world_advance(world, 10 * SECOND); // a worker that stops earlier counts as lost in an outage
    return scene;
}

static struct rig *start_worker(const struct scene *scene, const char *name)
{
    struct rig *rig = rig_start(scene->node, name);
    rig_submit(rig, SHARE_PLAIN);
    return rig;
}

static void stop_worker(const struct scene *scene, struct rig *rig)
{
    rig_disconnect(rig);
    world_advance(scene->world, AWAY + 10 * SECOND);
}

static struct json_value only_message(const struct inbox *inbox, const char *text)
{
    assert_int_equal(inbox_count(inbox, text), 1);
    return value_at(inbox_messages(inbox, text), "0");
}

WORLD_TEST(each_kind_of_receiver_gets_one_message_also_beside_one_that_hangs)
{
    struct inbox *hook = inbox_new(world, "hook"), *ntfy = inbox_new(world, "ntfy");
    struct inbox *telegram = inbox_new(world, "api.telegram.org");
    struct inbox *discord = inbox_new(world, "discord.com"), *mail = inbox_new(world, "mail");
    struct inbox *hanging = inbox_new(world, "hanging");
    inbox_set(hanging, INBOX_HANGS);
    struct scene scene =
        begin_with(world, "http://hanging/, http://hook/shoal, ntfy://:tk_1@ntfy/rigs, "
                          "telegram://1:" SECRET "/-5, https://discord.com/api/webhooks/1/" SECRET
                          ", smtp://ana:" SECRET "@mail/ana@example.org");
    struct rig *rig = start_worker(&scene, "ana.rig_1");
    rig_disconnect(rig);
    world_advance(world, AWAY - 5 * SECOND);
    assert_int_equal(inbox_attempts(hook), 0);
    world_advance(world, 15 * SECOND);

    struct json_value message = only_message(hook, "worker_away");
    assert_string_equal(text_at(message, "path"), "/shoal");
    assert_int_equal(count_at(message, "body.workers"), 1);
    assert_string_equal(text_at(message, "body.workers.0"), "rig_1");
    assert_true(json_is_null(value_at(message, "body.address")));
    message = only_message(ntfy, "has stopped mining");
    assert_string_equal(text_at(message, "body.topic"), "rigs");
    assert_string_equal(text_at(message, "authorization"), "Basic OnRrXzE="); // ":tk_1"
    message = only_message(telegram, "\"rig_1 has stopped mining\\n");
    assert_string_equal(text_at(message, "path"), "/bot1:" SECRET "/sendMessage");
    assert_string_equal(text_at(message, "body.chat_id"), "-5");
    only_message(discord, "\"rig\\\\_1 has stopped mining");
    message = only_message(mail, "Check its power");
    assert_string_equal(text_at(message, "to"), "ana@example.org");
    assert_string_equal(text_at(message, "password"), SECRET);
    assert_int_equal(inbox_attempts(hanging), 1);

    assert_true(rig_connect(rig));
    rig_submit(rig, SHARE_PLAIN);
    world_advance(world, AWAY);
    struct inbox *const all[] = {hook, ntfy, telegram, discord, mail};
    for (size_t i = 0; i < 5; i++) {
        only_message(all[i], "is mining again");
        only_message(all[i], "do not reach webhook, hanging");
        assert_int_equal(inbox_attempts(all[i]), 3);
    }
    assert_int_equal(shoal_logged(scene.node, "notification not delivered"), 1);
    assert_int_equal(shoal_logged(scene.node, SECRET), 0);
    assert_null(
        strstr(client_get(client_with_role(scene.node, "admin"), "notifications").text, SECRET));
}

WORLD_TEST(receiver_of_one_address_gets_only_its_messages)
{
    struct inbox *of_ana = inbox_new(world, "ana"), *of_all = inbox_new(world, "all");
    const char *ana = owner_address(world, "devchain", "ana");
    struct scene scene = begin_with(world, world_text(world, "%s http://ana/, http://all/", ana));
    stop_worker(&scene, start_worker(&scene, "ben.first"));
    assert_int_equal(inbox_count(of_all, "first has stopped"), 1);
    assert_int_equal(inbox_attempts(of_ana), 0);

    rig_disconnect(start_worker(&scene, "ben.second"));
    stop_worker(&scene, scene.rig);
    assert_int_equal(inbox_count(of_all, "2 workers have stopped"), 1);
    struct json_value message = only_message(of_ana, "");
    assert_string_equal(text_at(message, "body.title"), "rig has stopped mining");
    assert_string_equal(text_at(message, "body.address"), ana);
}

WORLD_TEST(receiver_of_one_address_gets_its_worker_among_more_than_a_message_keeps)
{
    struct inbox *of_ana = inbox_new(world, "ana"), *of_all = inbox_new(world, "all");
    const char *ana = owner_address(world, "devchain", "ana");
    struct scene scene = begin_with(world, world_text(world, "%s http://ana/, http://all/", ana));
    struct rig *rigs[DIGEST_FACTS_MAX];
    for (size_t i = 0; i < DIGEST_FACTS_MAX; i++)
        rigs[i] = start_worker(&scene, world_text(world, "ben.a%zu", i));
    for (size_t i = 0; i < DIGEST_FACTS_MAX; i++)
        rig_disconnect(rigs[i]);
    stop_worker(&scene, scene.rig);
    only_message(of_all, world_text(world, "%d workers have stopped", DIGEST_FACTS_MAX + 1));
    assert_string_equal(text_at(only_message(of_ana, ""), "body.title"), "rig has stopped mining");
}

// As the page of the owner shows it.
static const char *topic_of(struct shoal *node, const char *owner)
{
    const char *address = owner_address(shoal_world(node), "devchain", owner);
    struct json_value page = client_read(client_new(node, owner), "addresses/%s", address);
    return strrchr(text_at(page, "notifications_url"), '/') + 1;
}

WORLD_TEST(each_owner_has_a_topic_that_only_this_node_can_derive)
{
    struct inbox *ntfy = inbox_new(world, "ntfy");
    struct scene scene = begin_with(world, "owners ntfy://ntfy");
    const char *of_ana = topic_of(scene.node, "ana"), *of_ben = topic_of(scene.node, "ben");
    rig_disconnect(start_worker(&scene, "ben.s19"));
    stop_worker(&scene, scene.rig);
    assert_string_equal(text_at(only_message(ntfy, of_ana), "body.title"),
                        "rig has stopped mining");
    assert_string_equal(text_at(only_message(ntfy, of_ben), "body.title"),
                        "s19 has stopped mining");

    struct shoal *other = scene_add_node(&scene, "other");
    shoal_configure(other, "notify = owners ntfy://ntfy");
    shoal_start(other);
    assert_string_not_equal(topic_of(other, "ana"), of_ana);
    shoal_kill(scene.node);
    shoal_start(scene.node);
    assert_string_equal(topic_of(scene.node, "ana"), of_ana);
}

WORLD_TEST(failed_message_is_repeated_after_a_restart_and_a_refused_one_is_not)
{
    struct inbox *late = inbox_new(world, "late"), *strict = inbox_new(world, "strict");
    inbox_set(late, INBOX_FAILS);
    inbox_set(strict, INBOX_REFUSES);
    struct scene scene = begin_with(world, "http://late/, smtp://late/a@example.org?from=b@late, "
                                           "http://strict/");
    stop_worker(&scene, start_worker(&scene, "ben.s19"));
    world_advance(world, 20 * SECOND);
    assert_in_range(inbox_attempts(late), 4, 8);
    shoal_stop(scene.node);
    inbox_set(late, INBOX_ACCEPTS);
    world_advance(world, 5 * MINUTE);
    shoal_start(scene.node);
    world_advance(world, 5 * SECOND);
    assert_int_equal(inbox_count(late, "s19 has stopped mining"), 2);
    assert_int_equal(inbox_count(late, "min late"), 2); // the mail, and `message` of the webhook
    assert_int_equal(inbox_attempts(strict), 1);
}

WORLD_TEST(restart_of_the_node_repeats_and_invents_no_news_about_workers)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_with(world, "http://hook/");
    struct rig *absent = start_worker(&scene, "ben.s19");
    stop_worker(&scene, absent);
    shoal_stop(scene.node);
    shoal_start(scene.node);
    world_advance(world, 2 * AWAY); // miners have three times the limit to return
    assert_true(rig_connect(scene.rig));
    rig_submit(scene.rig, SHARE_PLAIN);
    world_advance(world, 2 * AWAY);
    assert_int_equal(inbox_count(hook, "\"event\":\"worker_"), 1);
    assert_true(rig_connect(absent));
    rig_submit(absent, SHARE_PLAIN);
    world_advance(world, AWAY);
    only_message(hook, "s19 is mining again");
}

WORLD_TEST(history_tells_when_a_worker_stopped_also_without_receivers_and_after_an_upgrade)
{
    struct scene scene = begin_with(world, "");
    struct client *visitor = client_new(scene.node, "visitor");
    struct rig *of_ben = start_worker(&scene, "ben.s19");
    int64_t stopped_at = integer_at(client_read(visitor, "notified"), "now");
    rig_disconnect(of_ben);
    stop_worker(&scene, scene.rig);
    shoal_stop(scene.node);
    shoal_start(scene.node);
    world_advance(world, SECOND);
    assert_true(rig_connect(of_ben));
    rig_submit(of_ben, SHARE_PLAIN);
    world_advance(world, AWAY);
    assert_true(shoal_upgrade(scene.node));

    struct json_value page = client_read(visitor, "notified?limit=1");
    assert_int_equal(count_at(page, "entries"), 1);
    assert_string_equal(text_at(page, "entries.0.title"), "s19 is mining again");
    assert_in_range(integer_at(page, "entries.0.until"), stopped_at + 70, stopped_at + 80);
    page = client_read(visitor, "notified?from=%d", (int)integer_at(page, "next"));
    assert_int_equal(count_at(page, "entries"), 1);
    assert_string_equal(text_at(page, "entries.0.title"), "2 workers have stopped mining");
    assert_in_range(integer_at(page, "entries.0.since"), stopped_at, stopped_at + 1);
    assert_true(json_is_null(value_at(page, "next")));
    page = client_read(visitor, "notified?address=%s", rig_address(scene.rig));
    assert_int_equal(count_at(page, "entries"), 1);
    assert_string_equal(text_at(page, "entries.0.title"), "rig has stopped mining");
    assert_int_equal(client_get(visitor, "notified?address=rig").status, 400);
}

WORLD_TEST(failing_program_is_a_problem_and_gets_each_worker_in_order_after_a_restart)
{
    struct inbox *program = inbox_new(world, "true"), *hook = inbox_new(world, "hook");
    inbox_set(program, INBOX_FAILS);
    struct scene scene = begin_with(world, "http://hook/\nnotify-program = /usr/bin/true");
    struct rig *first = start_worker(&scene, "ben.s19");
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 10 * SECOND);
    rig_disconnect(first);
    stop_worker(&scene, scene.rig);
    assert_contains(text_at(shoal_ask(scene.node, "status"), "banner.text"), "/usr/bin/true");
    only_message(hook, "Reason: exit status 1.");
    shoal_kill(scene.node);
    inbox_set(program, INBOX_ACCEPTS);
    shoal_start(scene.node);
    world_advance(world, 2 * SECOND);
    struct json_value runs = inbox_messages(program, "");
    assert_string_equal(text_at(runs, "0.body.event"), "block");
    assert_int_equal(inbox_count(program, "\"workers\":[\"s19\"]"), 1);
    assert_int_equal(inbox_count(program, "\"workers\":[\"rig\"]"), 1);
    assert_true(integer_at(runs, "1.body.since") > 0);

    inbox_set(program, INBOX_REFUSES);
    assert_contains(shoal_try(scene.node, "notify-test").out, "/usr/bin/true: exit status 65");
    struct client *client = client_with_role(scene.node, "admin");
    assert_int_equal(integer_at(client_read(client, "notifications"), "receivers.0.waiting"), 0);
    assert_int_equal(
        client_post(client, "notifications/add", "{'url':'program /usr/bin/false'}").status, 400);
}

WORLD_TEST(program_runs_once_its_event_is_on_disk_or_the_disk_has_had_five_seconds)
{
    struct inbox *program = inbox_new(world, "true");
    struct scene scene = begin_with(world, "\nnotify-program = /usr/bin/true");
    shoal_hold_disk(scene.node, true);
    rig_disconnect(scene.rig);
    world_advance(world, AWAY - SECOND); // so that the wait has short steps
    world_until(world, shoal_logged(scene.node, "about=worker_away") == 1, 2 * AWAY);
    world_advance(world, 3 * SECOND);
    assert_int_equal(inbox_count(program, "worker_away"), 0);
    world_advance(world, 4 * SECOND);
    only_message(program, "worker_away");
    shoal_hold_disk(scene.node, false);
}

WORLD_TEST(lost_daemon_is_reported_with_the_advice_of_the_dashboard_and_a_drain_is_not)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_with(world, "http://hook/");
    coin_daemon_stop(scene.daemon);
    world_until(world, inbox_count(hook, "\"event\":\"problem\"") > 0, 2 * MINUTE);
    struct json_value message = only_message(hook, "");
    assert_string_equal(text_at(message, "body.code"), "daemon");
    assert_non_null(strcasestr(text_at(message, "body.text"),
                               text_at(shoal_ask(scene.node, "status"), "banner.advice")));
    coin_daemon_start(scene.daemon);
    world_until(world, inbox_count(hook, "\"event\":\"solved\"") == 1, 2 * MINUTE);
    shoal_run(scene.node, "drain");
    world_advance(world, 4 * AWAY);
    assert_int_equal(inbox_attempts(hook), 2);
}

WORLD_TEST(block_is_reported_at_once_and_its_payment_after_six_confirmations)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_with(world, "http://hook/");
    scene_share_payouts(&scene);
    world_advance(world, 10 * SECOND);
    rig_submit(scene.rig, SHARE_BLOCK);
    int64_t height = coin_daemon_height(scene.daemon);
    world_advance(world, 10 * SECOND);
    struct json_value message = only_message(hook, "\"event\":\"block\"");
    assert_int_equal(integer_at(message, "body.height"), height);
    assert_contains(text_at(message, "body.text"), "rig found block");
    for (int confirmations = 2; confirmations <= 6; confirmations++) {
        assert_int_equal(inbox_count(hook, "\"event\":\"payment\""), 0);
        coin_daemon_mine(scene.daemon, 1);
        world_advance(world, SECOND);
        rig_submit(scene.rig, SHARE_LINK);
        world_advance(world, 10 * SECOND);
    }
    int64_t paid = coin_daemon_paid(scene.daemon, height, rig_address(scene.rig));
    assert_string_equal(text_at(only_message(hook, "\"event\":\"payment\""), "body.amount_sats"),
                        world_text(world, "%lld", (long long)paid));
}

WORLD_TEST(orphaned_block_is_never_announced_as_a_payment)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_with(world, "http://hook/");
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 10 * SECOND);
    coin_daemon_reorganise(scene.daemon, 1);
    world_advance(world, 10 * SECOND);
    assert_string_equal(text_at(shoal_ask(scene.node, "blocks"), "blocks.0.place"), "orphaned");
    // The payment of a later block shows that the notifications have passed the orphan's height.
    rig_submit(scene.rig, SHARE_BLOCK);
    int64_t height = coin_daemon_height(scene.daemon);
    coin_daemon_mine(scene.daemon, 5);
    world_until(world, inbox_count(hook, "\"event\":\"payment\"") > 0, MINUTE);
    struct json_value message = only_message(hook, "\"event\":\"payment\"");
    int64_t paid = coin_daemon_paid(scene.daemon, height, rig_address(scene.rig));
    assert_int_equal(integer_at(message, "body.height"), height);
    assert_string_equal(text_at(message, "body.amount_sats"),
                        world_text(world, "%lld", (long long)paid));
}

WORLD_TEST(reload_changes_the_receivers_and_notify_test_prints_each_answer)
{
    struct inbox *old = inbox_new(world, "old"), *added = inbox_new(world, "added");
    struct scene scene = begin_with(world, "http://old/");
    world_host(world, "closed");
    shoal_configure(scene.node, "notify = http://added/" SECRET ", http://closed/");
    assert_contains(shoal_run(scene.node, "reload"), "notify");
    struct command_output test = shoal_try(scene.node, "notify-test");
    assert_int_equal(test.status, 1);
    assert_contains(test.out, "added: accepted (HTTP 200)\n");
    assert_contains(test.out, "closed: connection refused\n");
    assert_null(strstr(test.out, SECRET));
    only_message(added, "\"event\":\"test\"");
    assert_int_equal(inbox_attempts(old), 0);
}

WORLD_TEST(receiver_added_in_the_dashboard_stays_until_it_is_removed)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_begin(world);
    struct client *client = client_with_role(scene.node, "operator");
    const char *receiver = "{'url':'http://hook/'}";
    assert_int_equal(
        client_post(client_with_role(scene.node, "viewer"), "notifications/add", receiver).status,
        403);
    struct answer added = client_post(client, "notifications/add", receiver);
    const char *id = text_at(added.json, "id");
    shoal_kill(scene.node);
    shoal_start(scene.node);
    assert_int_equal(
        client_post(client, world_text(world, "notifications/%s/test", id), nullptr).status, 200);
    world_until(world, inbox_count(hook, "Test message") == 1, 5 * SECOND);
    assert_int_equal(
        client_post(client, world_text(world, "notifications/%s/remove", id), nullptr).status, 200);
    shoal_kill(scene.node);
    shoal_start(scene.node);
    assert_int_equal(count_at(client_read(client, "notifications"), "receivers"), 0);
}

WORLD_TEST(only_a_delivery_solves_the_failure_of_a_receiver)
{
    struct inbox *hook = inbox_new(world, "hook"), *strict = inbox_new(world, "strict");
    inbox_set(strict, INBOX_REFUSES);
    struct scene scene = begin_with(world, "http://hook/, http://strict/");
    const struct lasting lasting = {scene.node, hook, .span_ms = 3 * MINUTE};
    lasting_keep("notify", &lasting); // its message is about the worker that has stopped
    inbox_set(strict, INBOX_ACCEPTS);
    shoal_run(scene.node, "notify-test");
    lasting_end("notify", &lasting);
}

WORLD_TEST(first_deferral_after_a_start_does_not_solve_the_failure_of_a_receiver)
{
    struct inbox *hook = inbox_new(world, "hook"), *busy = inbox_new(world, "busy");
    inbox_refuse(busy, (struct inbox_refusal){.status = 429, .text = "{\"retry_after\":50}"});
    struct scene scene = begin_with(world, "http://hook/, http://busy/");
    const struct lasting lasting = {scene.node, hook, .span_ms = 3 * MINUTE};
    lasting_keep("notify", &lasting);
    inbox_set(busy, INBOX_ACCEPTS);
    lasting_end("notify", &lasting);
}

WORLD_TEST(only_a_commit_solves_a_full_disk)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_with(world, "http://hook/");
    const struct lasting lasting = {scene.node, hook, .span_ms = 3 * MINUTE,
                                    .prevents_upgrade = true};
    shoal_fill_disk(scene.node, true);
    lasting_keep("disk", &lasting);
    shoal_fill_disk(scene.node, false);
    lasting_end("disk", &lasting);
}
