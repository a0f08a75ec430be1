// In a pool with a secret, a node borrows unless its owner has turned that off.
#include <string.h>
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/loans/loans.h"

#define ONE_PROTOCOL "no setting depends on it"
#define SECRET       "5ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2"

static bool has(struct shoal *node, const char *path, const char *text)
{
    return json_text_equals(value_at(shoal_ask(node, "status"), path), text);
}

// `value` is what the API shows, and `source` where it comes from.
static void assert_key(struct shoal *node, const char *value, const char *source)
{
    world_advance(shoal_world(node), 2 * SECOND); // an answer is reused for a second
    struct json_value row =
        json_first(json_get(client_read(client_with_role(node, "viewer"), "config"), "values"));
    while (strcmp(text_at(row, "name"), "borrow-templates") != 0)
        row = json_next(row);
    assert_string_equal(text_at(row, "value"), value);
    assert_string_equal(text_at(row, "source"), source);
    assert_int_equal(has(node, "borrowing.state", "off"), value[0] == '0');
}

static void save(struct shoal *node, const char *card, const char *members)
{
    struct world *world = shoal_world(node);
    struct answer answer =
        client_post(client_with_role(node, "admin"), world_text(world, "settings/%s", card),
                    world_text(world, "{'mode':'save',%s}", members));
    assert_contains(answer.text, "\"is_saved\":true");
    world_advance(world, 10 * SECOND); // it may restart
}

static void restart(struct shoal *node)
{
    shoal_stop(node);
    shoal_start(node);
}

// Starts the founder, and returns a member that has not started.
static struct shoal *found_club(struct scene *scene)
{
    struct shoal *member = scene_add_node(scene, "member");
    shoal_configure(scene->node, "secret = " SECRET);
    shoal_configure(member, "secret = " SECRET);
    scene_start(scene);
    scene_wake_pool(scene);
    shoal_seed(member, scene->node);
    return member;
}

WORLD_TEST_V1(member_borrows_while_its_full_node_is_down_unless_that_is_off, ONE_PROTOCOL)
{
    struct scene scene = scene_prepare(world);
    struct shoal *member = found_club(&scene);
    struct coin_daemon *own = coin_daemon_new(world, "own", "devchain");
    coin_daemon_connect(own, scene.daemon);
    shoal_configure(member, "daemon = %s", coin_daemon_url(own));
    struct rig *rig = loans_start(&scene, member, "ben.rig");
    assert_key(member, "1", "default");
    coin_daemon_stop(own);
    world_until(world, has(member, "borrowing.source", "trusted"), 2 * MINUTE);
    assert_true(loans_find_block(&scene, rig));

    shoal_configure(member, "borrow-templates = 0");
    shoal_reload(member);
    assert_key(member, "0", "file");
    world_until(world, has(member, "choice.jobs", "none"), 2 * MINUTE);
    shoal_configure(member, "borrow-templates =");
    shoal_reload(member);
    world_until(world, has(member, "borrowing.source", "trusted"), MINUTE);
}

WORLD_TEST_V1(default_changes_with_the_restart_that_changes_the_secret, ONE_PROTOCOL)
{
    struct scene scene = scene_begin(world);
    for (int is_private = 1; is_private >= 0; is_private--) {
        shoal_configure(scene.node, "secret = %s", is_private ? SECRET : "");
        shoal_reload(scene.node);
        save(scene.node, "templates", is_private ? "'borrow':'0'" : "'borrow':'1'");
        assert_key(scene.node, is_private ? "0" : "1", "default");
        restart(scene.node);
        assert_key(scene.node, is_private ? "1" : "0", "default");
    }
}

WORLD_TEST_V1(only_a_changed_switch_outlasts_a_change_of_pool, ONE_PROTOCOL)
{
    struct scene scene = scene_prepare(world);
    scene_use_setup(&scene);
    scene_start(&scene);
    save(scene.node, "templates", "'borrow':'0','lend':'1'");
    for (int i = 1; i <= 4; i++) {
        save(scene.node, "pool",
             world_text(world,
                        "'pool':'new','hashrate':'1 MH/s','pool_name':'club%d','rendezvous':'0',"
                        "'private':'%d'",
                        i, i != 2));
        assert_key(scene.node, i % 2 == 1 ? "1" : "0", i < 4 ? "default" : "setup");
        save(scene.node, "templates", i == 1 ? "'borrow':'1'" : "'borrow':'0'");
    }
}

WORLD_TEST_V1(club_without_dogecoin_misses_no_lender_until_it_has_had_one, ONE_PROTOCOL)
{
    struct scene scene = scene_prepare_merged(world);
    struct inbox *phone = inbox_new(world, "phone");
    struct shoal *member = found_club(&scene);
    loans_set_lending(scene.node, false);
    shoal_configure(member, "aux-daemon =\nnotify = http://phone/");
    shoal_start(member);
    world_advance(world, 10 * MINUTE);
    assert_true(has(member, "aux_borrowing.state", "off"));
    assert_int_equal(inbox_count(phone, "aux_"), 0);
    shoal_run(member, "status --check");

    loans_set_lending(scene.node, true);
    world_until(world, has(member, "aux_borrowing.source", "trusted"), 2 * MINUTE);
    loans_set_lending(scene.node, false);
    world_until(world, inbox_count(phone, "aux_no_lender") > 0, 20 * MINUTE);
}
