// Money in a pool with two coins, as its miners see it: files, terminal, documents and messages.
#include <string.h>
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

static void mine_both(const struct scene *scene, int count)
{
    for (int i = 0; i < count; i++) {
        coin_daemon_mine(scene->daemon, 1);
        coin_daemon_mine(scene->aux_daemon, 1);
        rig_submit(scene->rig, SHARE_LINK);
        world_advance(scene->world, 10 * SECOND);
    }
}

WORLD_TEST(message_of_a_payment_names_its_coin_and_the_address_that_was_paid)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "notify = http://hook/");
    coin_daemon_mine(scene.aux_daemon, 10);
    scene_start(&scene);
    scene_share_payouts(&scene);
    world_advance(world, MINUTE); // what happens before the first look is history
    rig_submit(scene.rig, SHARE_BLOCK);
    mine_both(&scene, 8);
    world_until(world, inbox_count(hook, "\"event\":\"payment\"") == 2, MINUTE);
    const char *const paid[][2] = {{"coins", rig_address(scene.rig)},
                                   {"aux coins", rig_aux_address(scene.rig)}};
    for (size_t i = 0; i < 2; i++) {
        const char *address = paid[i][1];
        const char *to = world_text(world, "To %.8s...%s,", address, address + strlen(address) - 6);
        assert_int_equal(inbox_count(hook, to), 1);
        assert_string_equal(text_at(inbox_messages(hook, to), "0.body.coin"), paid[i][0]);
    }
}
