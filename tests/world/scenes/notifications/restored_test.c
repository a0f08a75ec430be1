// A backup holds what was reported until then. The owner may have read since that it has ended,
// which a new machine cannot know.
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/command.h"

#define PROBLEM "\"event\":\"problem\""
#define SOLVED  "\"event\":\"solved\""
#define AWAY    "\"event\":\"worker_away\""
#define BACK    "\"event\":\"worker_back\""
#define WAIT    (5 * MINUTE) // longer than any delay with `notify-away = 1`

static struct scene begin(struct world *world)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "notify-away = 1\nnotify = http://hook/");
    scene_start(&scene);
    rig_submit(scene.rig, SHARE_PLAIN);
    world_advance(world, 10 * SECOND);
    return scene;
}

static void back_up(const struct scene *scene)
{
    world_advance(scene->world, WAIT);
    shoal_run(scene->node, "backup %s.backup", shoal_data(scene->node));
}

static void move(struct shoal *node)
{
    shoal_lose_data(node);
    shoal_run(node, "restore %s.backup", shoal_data(node));
    shoal_start(node);
    shoal_run(node, "first-node on");
}

static void restore(const struct scene *scene)
{
    move(scene->node);
    world_advance(scene->world, WAIT);
}

static void restore_briefly(const struct scene *scene)
{
    shoal_stop(scene->node);
    move(scene->node);
    world_advance(scene->world, SECOND);
}

static void restart(const struct scene *scene)
{
    shoal_stop(scene->node);
    shoal_start(scene->node);
    world_advance(scene->world, WAIT);
}

static const char *last_event(const struct inbox *hook)
{
    struct json_value messages = inbox_messages(hook, "\"code\":\"daemon\"");
    struct json_value last = json_first(messages);
    while (json_exists(json_next(last)))
        last = json_next(last);
    return text_at(last, "body.event");
}

WORLD_TEST(problem_that_was_solved_after_the_backup_is_reported_again)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin(world);
    coin_daemon_stop(scene.daemon);
    back_up(&scene);
    coin_daemon_start(scene.daemon);
    world_advance(world, WAIT);
    assert_string_equal(last_event(hook), "solved");
    shoal_stop(scene.node);
    coin_daemon_stop(scene.daemon);
    restore(&scene);
    assert_string_equal(last_event(hook), "problem");
    size_t count = inbox_count(hook, PROBLEM);
    world_advance(world, WAIT);
    restart(&scene);
    assert_int_equal(inbox_count(hook, PROBLEM), count);
}

WORLD_TEST(restart_just_after_a_restore_silences_no_alarm)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin(world);
    coin_daemon_stop(scene.daemon);
    back_up(&scene);
    size_t count = inbox_count(hook, PROBLEM);
    restore_briefly(&scene);
    restart(&scene);
    assert_true(inbox_count(hook, PROBLEM) > count);
    count = inbox_count(hook, PROBLEM);
    restart(&scene);
    assert_int_equal(inbox_count(hook, PROBLEM), count);

    coin_daemon_start(scene.daemon);
    restore_briefly(&scene);
    restart(&scene);
    assert_string_equal(last_event(hook), "solved");
}

WORLD_TEST(restart_just_after_a_restore_silences_no_alarm_about_a_worker)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin(world);
    rig_disconnect(scene.rig);
    back_up(&scene);
    restore_briefly(&scene);
    assert_int_equal(inbox_count(hook, AWAY), 1);
    for (int i = 0; i < 2; i++) {
        restart(&scene);
        assert_int_equal(inbox_count(hook, AWAY), 2);
    }
}

WORLD_TEST(problem_that_ends_with_the_restore_is_reported_as_solved)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin(world);
    coin_daemon_stop(scene.daemon);
    back_up(&scene);
    size_t count = inbox_count(hook, PROBLEM);
    shoal_stop(scene.node);
    coin_daemon_start(scene.daemon);
    restore(&scene);
    assert_int_equal(inbox_count(hook, PROBLEM), count);
    assert_int_equal(inbox_count(hook, SOLVED), 1);
}

WORLD_TEST(worker_that_was_back_after_the_backup_is_reported_again)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin(world);
    rig_disconnect(scene.rig);
    back_up(&scene);
    assert_int_equal(inbox_count(hook, AWAY), 1);
    assert_true(rig_connect(scene.rig));
    world_until(world, rig_has_job(scene.rig), MINUTE);
    rig_submit(scene.rig, SHARE_PLAIN);
    world_until(world, inbox_count(hook, BACK) == 1, WAIT);
    shoal_stop(scene.node);
    rig_disconnect(scene.rig);
    restore(&scene);
    assert_int_equal(inbox_count(hook, AWAY), 2);
    restart(&scene);
    assert_int_equal(inbox_count(hook, AWAY), 2);
}

WORLD_TEST(return_of_a_worker_is_reported_whenever_it_follows_the_restore)
{
    for (int64_t delay_ms = 135 * SECOND; delay_ms < 200 * SECOND; delay_ms += 20 * SECOND) {
        world = world_begin_again(world);
        struct inbox *hook = inbox_new(world, "hook");
        struct scene scene = begin(world);
        rig_disconnect(scene.rig);
        back_up(&scene);
        shoal_stop(scene.node);
        move(scene.node);
        world_advance(world, delay_ms);
        assert_true(rig_connect(scene.rig));
        rig_submit(scene.rig, SHARE_PLAIN);
        world_until(world, inbox_count(hook, BACK) == 1, WAIT);
    }
}

WORLD_TEST(restore_over_the_same_node_repeats_no_alarm)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin(world);
    rig_disconnect(scene.rig);
    back_up(&scene);
    shoal_stop(scene.node);
    shoal_run(scene.node, "restore %s.backup --replace", shoal_data(scene.node));
    shoal_start(scene.node);
    shoal_run(scene.node, "first-node on");
    world_advance(world, 2 * WAIT);
    assert_int_equal(inbox_count(hook, AWAY), 1);
}
