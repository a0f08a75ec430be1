// The list of all of the owner's payments, with guests, a fee, two coins and a change of coin.
#include <string.h>
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/loans/loans.h"
#include "tests/world/scenes/stratum/hosting.h"

#define ONLY_V1  "the protocol does not affect the books"
#define MATURITY 100

static struct json_value own_payments(struct shoal *node)
{
    world_advance(shoal_world(node), 2 * SECOND); // answers are cached
    return client_read(client_with_role(node, "viewer"), "own-payments");
}

static bool has_text(struct world *world, struct json_value list, const char *text)
{
    return strstr(json_as_text(world, list), text) != nullptr;
}

static struct rig *start_rig(struct shoal *node, const struct rig_options *options)
{
    struct rig *rig = rig_new(node, options);
    assert_true(rig_connect(rig));
    world_until(shoal_world(node), rig_has_job(rig), MINUTE);
    return rig;
}

static struct coin_block find_block(const struct scene *scene, struct shoal *node, struct rig *rig)
{
    world_until(scene->world, loans_is_current(scene, node), 3 * MINUTE);
    assert_true(loans_find_block(scene, rig));
    world_advance(scene->world, MINUTE);
    return coin_daemon_tip(scene->daemon);
}

// The node borrows its work in the next pool, too.
static void join(struct shoal *node, const struct scene *next)
{
    struct world *world = next->world;
    const char *left = text_at(shoal_ask(node, "status"), "pool.id");
    struct json_value invitation =
        shoal_ask(next->node, "{\"command\":\"invitation\",\"address\":\"%s\"}",
                  host_ip(shoal_host(next->node)));
    shoal_stop(node);
    shoal_configure(node, "pool = %s\nleave-pool = %.16s\nseed =\nlender = %s",
                    text_at(invitation, "invitation"), left, loans_key(next->node));
    shoal_start(node);
    world_until(world, loans_is_current(next, node), 3 * MINUTE);
}

WORLD_TEST_V1(member_without_a_full_node_keeps_its_payments_after_a_change_of_coin, ONLY_V1)
{
    coin_daemon_set_history(world, HISTORY_SHORT);
    struct scene scene = scene_prepare_merged(world), next = {.world = world};
    shoal_configure(scene.node, "lend-templates = 1");
    scene_start(&scene);
    struct shoal *member = loans_add_borrower(&scene, "member", scene.node);
    struct rig *rig = loans_start(&scene, member, "bo.rig");
    const char *address = rig_address(rig);
    const struct coin_block mature = find_block(&scene, member, rig);
    coin_daemon_mine(scene.daemon, MATURITY);
    coin_daemon_mine(scene.aux_daemon, MATURITY);
    world_advance(world, MINUTE);
    find_block(&scene, scene.node, scene.rig); // in a young pool, it pays only the lender's miner
    const struct coin_block recent = find_block(&scene, member, rig);
    const struct coin_block solo =
        find_block(&scene, member, rig_start_with(member, "bo.solo", RIG_ANY, "solo"));
    assert_int_equal(count_at(own_payments(member), "payments"), 2);
    assert_int_equal(count_at(own_payments(member), "unconfirmed"), 4);

    next.daemon = coin_daemon_new(world, "sha", "devchain");
    next.pool = coin_daemon_pool(next.daemon);
    next.node = scene_add_stranger(&next);
    shoal_configure(next.node, "lend-templates = 1");
    shoal_start(next.node);
    scene_await_work(next.node);
    join(member, &next);

    struct json_value own = own_payments(member);
    assert_int_equal(count_at(own, "payments"), 2);
    assert_true(has_text(world, json_get(own, "payments"), mature.id));
    assert_true(has_text(world, json_get(own, "payments"), rig_aux_address(rig)));
    // Of the auxiliary blocks that were not confirmed, the store has only the solo one.
    assert_int_equal(count_at(own, "unconfirmed"), 3);
    struct json_value one =
        client_read(client_new(member, "page"), "addresses/%s/payments", address);
    assert_int_equal(integer_at(one, "total"), 1);
    assert_int_equal(count_at(one, "unconfirmed"), 3);
    assert_true(truth_at(one, "unconfirmed.0.is_unconfirmed"));
    assert_string_equal(text_at(one, "unconfirmed.0.id"), solo.id);
    assert_string_equal(text_at(one, "unconfirmed.1.id"), recent.id);
    assert_true(has_text(world, json_get(own, "unconfirmed"), recent.id));
    assert_null(strstr(shoal_run(member, "payouts --csv"), recent.id));
    assert_contains(shoal_run(member, "payouts %s", address), "devchain-aux in block");
}

WORLD_TEST_V1(payments_to_an_auxiliary_address_that_does_not_count_get_a_note, ONLY_V1)
{
    struct scene scene = scene_prepare_merged(world);
    hosting_configure(&scene, scene.node, "olga", 2);
    scene_start(&scene);
    struct rig *guests[] = {
        start_rig(scene.node,
                  &(struct rig_options){"ana.guest", .aux_name = "eve", .port = CUSTOMER_PORT}),
        hosting_connect(scene.node, "ben", nullptr)};
    rig_submit(scene.rig, SHARE_PLAIN);
    for (size_t i = 0; i < 2; i++)
        find_block(&scene, scene.node, guests[i]);
    struct json_value own = own_payments(scene.node);
    assert_int_equal(integer_at(own, "coins.0.total"), 1); // the address is the owner's
    assert_int_equal(integer_at(own, "coins.1.total"), 0);
    assert_true(has_text(world, json_get(own, "notes"), rig_aux_address(guests[0])));
    assert_false(has_text(world, own, rig_aux_address(guests[1])));
}

// The first share for the fee makes its address the owner's, but a grain may take days.
WORLD_TEST_V1(guest_with_the_address_of_the_fee_does_not_add_to_its_auxiliary_income, ONLY_V1)
{
    struct scene scene = scene_prepare_merged(world);
    hosting_configure(&scene, scene.node, "olga", 50);
    scene_start(&scene);
    struct rig *guest = start_rig(
        scene.node, &(struct rig_options){"olga.guest", .aux_name = "eve", .port = CUSTOMER_PORT});
    find_block(&scene, scene.node,
               guest); // in a young pool, it pays only its finder, without a fee
    scene_wake_pool(&scene);
    scene_share_payouts(&scene);
    for (int i = 0; i < 12; i++) {
        rig_submit(guest, SHARE_PLAIN);
        world_advance(world, 20 * SECOND);
    }
    assert_contains(shoal_run(scene.node, "statement %s", rig_address(guest)), "(fee)");
    assert_int_equal(integer_at(own_payments(scene.node), "coins.1.total"), 0);
}
