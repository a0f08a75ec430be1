// Guests are marked wherever miners are listed, and what they earn is never the owner's.
#include <math.h>
#include <string.h>
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"

static void mine(struct world *world, struct rig *rig)
{
    for (int i = 0; i < 5; i++) {
        rig_submit(rig, SHARE_PLAIN);
        world_advance(world, 10 * SECOND);
    }
}

static struct rig *start_with_guest(struct scene *scene)
{
    shoal_configure(scene->node, "stratum-public = 1");
    scene_start(scene);
    struct rig *guest =
        rig_new(scene->node, &(struct rig_options){.name = "ben.rig", .port = SHOAL_PEER_PORT});
    assert_true(rig_connect(guest));
    world_until(scene->world, rig_has_job(guest), SECOND);
    return guest;
}

WORLD_TEST(income_of_the_status_leaves_out_guests_and_lists_mark_them)
{
    struct scene scene = scene_prepare(world);
    struct rig *guest = start_with_guest(&scene);
    struct client *client = client_new(scene.node, "visitor");
    mine(world, guest);
    struct json_value income = json_get(client_read(client, "status"), "income");
    assert_true(json_is_null(json_get(income, "own")));
    assert_int_equal(integer_at(income, "addresses"), 1);
    assert_int_equal(integer_at(income, "guest_addresses"), 1);

    mine(world, scene.rig);
    income = json_get(client_read(client, "status"), "income");
    struct json_value own = client_read(client, "addresses/%s", rig_address(scene.rig));
    assert_true(number_at(income, "own.hashrate") > 0);
    assert_true(number_at(income, "own.hashrate") < 1.01 * number_at(own, "hashrate_1h"));
    assert_false(truth_at(own, "is_guest"));
    assert_true(truth_at(client_read(client, "addresses/%s", rig_address(guest)), "is_guest"));

    struct json_value listed = client_read(client, "addresses?miners=own");
    assert_int_equal(integer_at(listed, "total"), 1);
    assert_int_equal(integer_at(listed, "guests_count"), 1);
    assert_string_equal(text_at(listed, "addresses.0.address"), rig_address(scene.rig));
    assert_true(truth_at(client_read(client, "workers?address=%s", rig_address(guest)),
                         "workers.0.is_guest"));

    assert_true(client_metric(client, "shoal_guest_sessions") == 1);
    const char *metrics = client_get(client, "/metrics/workers").text;
    assert_non_null(strstr(
        metrics, world_text(world, "shoal_worker_guest{address=\"%s\"", rig_address(guest))));
    assert_null(strstr(
        metrics, world_text(world, "shoal_worker_guest{address=\"%s\"", rig_address(scene.rig))));
}

static int64_t accepted_in(struct json_value chart)
{
    int64_t sum = 0;
    for (struct json_value step = json_first(chart); json_exists(step); step = json_next(step))
        sum += integer_at(step, "2");
    return sum;
}

WORLD_TEST(activity_of_the_owner_adds_up_its_addresses_without_guests)
{
    struct scene scene = scene_prepare(world);
    struct rig *guest = start_with_guest(&scene);
    struct client *client = client_new(scene.node, "visitor");
    const int64_t own_count = 10; // more than one step adds
    mine(world, guest);
    for (int64_t i = 1; i < own_count; i++)
        rig_submit(rig_start(scene.node, world_text(world, "own%d.rig", (int)i)), SHARE_PLAIN);
    rig_submit(scene.rig, SHARE_PLAIN);
    rig_submit(guest, SHARE_LINK);
    world_advance(world, MINUTE);
    struct json_value own = client_read(client, "activity?miners=own");
    struct json_value all = client_read(client, "activity");
    struct json_value of_guest = client_read(client, "activity?address=%s", rig_address(guest));
    assert_int_equal(integer_at(own, "shares.accepted"), own_count);
    assert_int_equal(integer_at(all, "shares.accepted"), own_count + 6);
    assert_int_equal(integer_at(own, "workers_mining"), own_count);
    static const char *const charts[] = {"history.hour", "history.day", "history.week"};
    for (size_t i = 0; i < 3; i++)
        assert_int_equal(accepted_in(value_at(own, charts[i])), own_count);
    assert_true(fabs((number_at(own, "hashrate_here") + number_at(of_guest, "hashrate_here")) /
                         number_at(all, "hashrate_here") -
                     1) < 0.02);
    assert_int_equal(count_at(own, "best_shares"), own_count);
    for (int i = 0; i < own_count; i++)
        assert_string_not_equal(text_at(own, world_text(world, "best_shares.%d.address", i)),
                                rig_address(guest));
}

WORLD_TEST(total_hashrate_for_tools_includes_guests_before_the_first_link)
{
    struct scene scene = scene_prepare(world);
    struct rig *guest = start_with_guest(&scene);
    mine(world, guest);
    struct client *client = client_new(scene.node, "display");
    double rate =
        number_at(client_read(client, "addresses/%s", rig_address(guest)), "hashrate_10m");
    assert_true(rate > 0);
    assert_true(fabs(number_at(client_read(client, "/api/pool"), "totalHashRate") / rate - 1) <
                0.2);
}

WORLD_TEST(payments_of_the_owner_leave_out_guests_and_need_a_sign_in_beside_them)
{
    struct scene scene = scene_prepare(world);
    struct rig *guest = start_with_guest(&scene);
    struct rig *finders[] = {scene.rig, guest, rig_start(scene.node, "cho.rig")};
    for (size_t i = 0; i < 3; i++) {
        rig_submit(finders[i], SHARE_BLOCK);
        world_advance(world, MINUTE);
    }
    struct client *owner = client_with_role(scene.node, "viewer");
    struct json_value paid = client_read(owner, "own-payments?limit=1");
    assert_int_equal(integer_at(paid, "coins.0.total"), 2);
    assert_string_equal(text_at(paid, "payments.0.address"), rig_address(finders[2]));
    paid =
        client_read(owner, "own-payments?limit=1&from=%lld", (long long)integer_at(paid, "next"));
    assert_string_equal(text_at(paid, "payments.0.address"), rig_address(scene.rig));
    assert_true(json_is_null(value_at(paid, "next")));
    assert_int_equal(client_get(client_new(scene.node, "ben"), "own-payments?limit=1").status, 401);
}
