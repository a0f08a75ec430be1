// The daily summary says whether all is well, and tells each receiver only what concerns it.
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/command.h"

#define SUMMARY "\"event\":\"summary\""

static const char *read_summary(struct world *world, const struct inbox *inbox)
{
    struct json_value body = value_at(inbox_messages(inbox, SUMMARY), "0.body");
    return world_text(world, "%s. %s", text_at(body, "title"), text_at(body, "text"));
}

// The rig sends a share every four minutes, so that it is never silent.
static const char *mine_until_summary(const struct scene *scene, const struct inbox *inbox)
{
    for (int i = 0; i < 25 * 15 && inbox_count(inbox, SUMMARY) == 0; i++) {
        struct rig_share share =
            rig_find_difficulty(scene->rig, 1.001 * rig_difficulty(scene->rig));
        rig_send(scene->rig, &share);
        world_advance(scene->world, 4 * MINUTE);
    }
    return read_summary(scene->world, inbox);
}

WORLD_TEST(summary_names_stopped_workers_and_time_spent_solo_to_those_whom_they_concern)
{
    struct inbox *hook = inbox_new(world, "hook"), *of_ana = inbox_new(world, "of-ana");
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "notify = http://hook/, %s http://of-ana/",
                    owner_address(world, "devchain", "ana"));
    scene_start(&scene);
    struct rig *shed = rig_start(scene.node, "ben.shed");
    struct rig *solo =
        rig_new(scene.node, &(struct rig_options){.name = "ben.attic", .password = "solo"});
    assert_true(rig_connect(solo));
    world_until(world, rig_has_job(solo), SECOND);
    rig_submit(shed, SHARE_PLAIN);
    rig_submit(solo, SHARE_PLAIN);
    world_advance(world, 4 * MINUTE);
    rig_disconnect(shed);
    world_advance(world, 20 * MINUTE);
    rig_disconnect(solo);
    assert_true(shoal_upgrade(scene.node)); // the time is saved

    const char *summary = mine_until_summary(&scene, hook);
    assert_non_null(strstr(summary, "Warning: 1 of 3"));
    assert_non_null(strstr(summary, "Stopped: attic and shed."));
    assert_non_null(strstr(summary, "spent solo"));
    assert_null(strstr(summary, "fall-back"));
    assert_non_null(strstr(summary, "Average wait"));

    summary = read_summary(world, of_ana);
    assert_non_null(strstr(summary, "All is well: 1 of 1"));
    assert_null(strstr(summary, "shed"));
    assert_null(strstr(summary, "solo"));
    assert_non_null(strstr(summary, "Average wait"));

    assert_non_null(strstr(shoal_run(scene.node, "events"), "Stopped: attic and shed."));
    const char *events = shoal_run(scene.node, "events --json");
    assert_string_equal(text_at(document_parse(world, events, strlen(events)), "entries.0.event"),
                        "summary");
}

WORLD_TEST(summary_has_the_time_at_a_fall_back_pool)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    foreign_pool_settings(foreign_pool_new(world, "old"))->difficulty = 1e-9;
    shoal_configure(scene.node,
                    "notify = http://hook/\nupstream-url = old:3333\nupstream-share = 50");
    scene_start(&scene);
    const char *summary = mine_until_summary(&scene, hook);
    assert_non_null(strstr(summary, "All is well"));
    assert_non_null(strstr(summary, "Time at a fall-back pool: "));
    assert_null(strstr(summary, "solo"));
}
