// The port for customers, and the operator's fee there. fee_month_test.c has a whole month.
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/command.h"
#include "tests/world/client.h"
#include "tests/world/scenes/loans/loans.h"
#include "tests/world/scenes/stratum/hosting.h"

#define SAMPLES 48 // with a fee of 50 %, these cover whole rounds of slices

static struct scene begin(struct scene scene, unsigned percent)
{
    hosting_configure(&scene, scene.node, "olga", percent);
    scene_start(&scene);
    scene_wake_pool(&scene);
    scene_share_payouts(&scene);
    return scene;
}

static const char *fee_address(const struct scene *scene)
{
    return owner_address(scene->world, scene->pool.chain->name, "olga");
}

// The work in the statement of an address.
static double work_of(const struct scene *scene, const char *address)
{
    const char *text = shoal_run(scene->node, "statement %s --json", address);
    struct json_value workers =
        value_at(document_parse(scene->world, text, strlen(text)), "workers");
    double work = 0;
    for (struct json_value row = json_first(workers); json_exists(row); row = json_next(row))
        work += number_at(row, "shares");
    return work;
}

// The part of a customer's shares that the statement of the fee gets, in eight minutes.
static double measure_fee(const struct scene *scene, struct rig *rig)
{
    double fee = -work_of(scene, fee_address(scene)), own = -work_of(scene, rig_address(rig));
    for (int i = 0; i < SAMPLES; i++) {
        int64_t next = world_elapsed(scene->world) + 10 * SECOND;
        rig_submit(rig, SHARE_PLAIN);
        world_advance(scene->world, next - world_elapsed(scene->world));
    }
    fee += work_of(scene, fee_address(scene));
    own += work_of(scene, rig_address(rig));
    return fee / (fee + own);
}

WORLD_TEST(customers_are_guests_with_each_protocol_and_the_node_is_not_public)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "stratum-listen-customers = 0.0.0.0:%d", CUSTOMER_PORT);
    scene_start(&scene);
    struct rig *rigs[3];
    for (enum rig_protocol protocol = RIG_V1; protocol <= RIG_V2_EXTENDED; protocol++) {
        const struct rig_options options = {
            .name = "ben", .protocol = protocol, .port = CUSTOMER_PORT};
        rigs[protocol - RIG_V1] = rig_new(scene.node, &options);
        assert_true(rig_connect(rigs[protocol - RIG_V1]));
    }
    assert_true(shoal_upgrade(scene.node));
    for (size_t i = 0; i < 3; i++)
        rig_submit(rigs[i], SHARE_PLAIN);
    struct json_value stratum = value_at(shoal_ask(scene.node, "status"), "stratum");
    assert_int_equal(integer_at(stratum, "sessions_of_guests"), 3);
    assert_int_equal(integer_at(stratum, "customer_port"), CUSTOMER_PORT);
    assert_int_equal(integer_at(stratum, "fee_percent"), 0);
    assert_int_equal(count_at(stratum, "ports"), 1);
    assert_false(rig_connect(
        rig_new(scene.node, &(struct rig_options){.name = "cem", .port = SHOAL_PEER_PORT})));
}

WORLD_TEST(fee_follows_the_settings_through_upgrades_and_reloads)
{
    struct scene scene = begin(scene_prepare(world), 50);
    struct rig *ben = hosting_connect(scene.node, "ben", nullptr);
    assert_true(shoal_upgrade(scene.node));
    assert_float_equal(measure_fee(&scene, ben), 0.5, 0.05);

    shoal_configure(scene.node, "stratum-fee = 25\nstratum-fee-address = typo");
    assert_contains(shoal_try(scene.node, "reload").out, "stratum-fee-address: ");
    assert_float_equal(measure_fee(&scene, ben), 0.5, 0.05);

    hosting_configure(&scene, scene.node, "olga", 25);
    shoal_run(scene.node, "reload");
    world_advance(world, MINUTE);
    assert_float_equal(measure_fee(&scene, ben), 0.25, 0.05);
}

WORLD_TEST(fee_spares_solo_work_and_the_other_ports)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "stratum-public = 1");
    scene = begin(scene, 50);
    struct rig *guest =
        rig_new(scene.node, &(struct rig_options){.name = "cem", .port = SHOAL_PEER_PORT});
    assert_true(rig_connect(guest));
    assert_true(measure_fee(&scene, guest) == 0);
    assert_true(measure_fee(&scene, rig_start(scene.node, "ana")) == 0);
    assert_true(measure_fee(&scene, hosting_connect(scene.node, "dora", "solo")) == 0);
    assert_float_equal(measure_fee(&scene, hosting_connect(scene.node, "eva", "solo=50")), 0.25,
                       0.05);
}

WORLD_TEST_V1(fee_spares_work_for_a_fall_back_pool, "the difficulty is that of the other pool")
{
    struct foreign_pool *pool = foreign_pool_new(world, "old");
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "upstream-url = %s", foreign_pool_url(pool));
    scene = begin(scene, 99);
    struct rig *ben = hosting_connect(scene.node, "ben", nullptr);
    coin_daemon_stop(scene.daemon);
    world_advance(world, 3 * MINUTE);
    for (int i = 0; i < 3; i++) {
        rig_submit(ben, SHARE_FOREIGN);
        world_advance(world, MINUTE);
    }
    assert_int_equal(foreign_pool_counts(pool).accepted, 3);
    assert_true(work_of(&scene, fee_address(&scene)) == 0);
}

// Only Litecoin has credit at first, so a Dogecoin block pays only its finder.
WORLD_TEST(fee_spares_dogecoin_work_until_its_payouts_are_shared)
{
    struct scene scene = scene_prepare_merged(world);
    hosting_configure(&scene, scene.node, "olga", 50);
    shoal_start(scene.node);
    scene_await_work(scene.node);
    scene.rig =
        rig_new(scene.node, &(struct rig_options){.name = "ana", .has_no_aux_address = true});
    assert_true(rig_connect(scene.rig));
    scene_wake_pool(&scene);
    scene_share_payouts(&scene);
    struct client *client = client_new(scene.node, "visitor");
    struct rig *ben = hosting_connect(scene.node, "ben", nullptr);
    assert_true(truth_at(shoal_ask(scene.node, "status"), "job.aux.is_solo"));
    assert_true(measure_fee(&scene, ben) == 0);
    assert_string_equal(text_at(client_read(client, "addresses/%s", fee_address(&scene)), "state"),
                        "absent");

    struct rig *cem = rig_new(
        scene.node,
        &(struct rig_options){.name = "cem", .port = CUSTOMER_PORT, .has_no_aux_address = true});
    assert_true(rig_connect(cem));
    assert_float_equal(measure_fee(&scene, cem), 0.5, 0.05);
    assert_string_equal(text_at(client_read(client, "addresses/%s", fee_address(&scene)), "state"),
                        "pool");

    for (int i = 0; i < 8; i++) {
        rig_submit(ben, SHARE_LINK);
        coin_daemon_mine(scene.daemon, 1);
        world_advance(world, 30 * SECOND);
    }
    assert_float_equal(measure_fee(&scene, ben), 0.5, 0.05);
}

WORLD_TEST(fee_is_taken_on_borrowed_templates)
{
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "lend-templates = 1");
    scene = begin(scene, 0);
    struct scene borrowing = scene;
    borrowing.node = loans_add_borrower(&scene, "borrower", scene.node);
    hosting_configure(&scene, borrowing.node, "olga", 50);
    loans_start(&scene, borrowing.node, "bea");
    struct rig *ben = hosting_connect(borrowing.node, "ben", nullptr);
    assert_float_equal(measure_fee(&borrowing, ben), 0.5, 0.05);
    // Of two blocks that are a slice apart, one is found on a job of the fee.
    for (int i = 0; i < 2; i++) {
        int64_t next = world_elapsed(world) + MINUTE;
        assert_true(loans_find_block(&scene, ben));
        world_advance(world, next - world_elapsed(world));
    }
    assert_true(number_at(shoal_ask(scene.node, "{\"command\":\"address\",\"address\":\"%s\"}",
                                    fee_address(&scene)),
                          "credited.shares") == 1);
    loans_assert_harmless(scene.node);
    loans_assert_harmless(borrowing.node);
}

WORLD_TEST(customer_has_no_part_in_the_split_of_the_owner)
{
    struct foreign_pool *pool = foreign_pool_new(world, "old");
    struct scene scene = begin(scene_prepare(world), 50);
    shoal_configure(scene.node, "upstream-url = %s\nupstream-share = 50", foreign_pool_url(pool));
    shoal_run(scene.node, "reload");
    assert_int_equal(integer_at(shoal_ask(scene.node, "status"), "upstream.split_percent"), 50);
    struct rig *ben = hosting_connect(scene.node, "ben", nullptr);
    for (int i = 0; i < 2; i++) // longer than a round of the split
        assert_float_equal(measure_fee(&scene, ben), 0.5, 0.05);
    assert_int_equal(foreign_pool_counts(pool).accepted, 0);
}

WORLD_TEST(fee_and_its_records_outlast_a_full_disk_and_a_kill)
{
    struct scene scene = begin(scene_prepare(world), 50);
    struct rig *ben = hosting_connect(scene.node, "ben", nullptr);
    shoal_fill_disk(scene.node, true);
    assert_float_equal(measure_fee(&scene, ben), 0.5, 0.05);
    shoal_fill_disk(scene.node, false);
    world_advance(world, 3 * MINUTE);
    double fee = work_of(&scene, fee_address(&scene)), own = work_of(&scene, rig_address(ben));

    shoal_kill(scene.node);
    shoal_start(scene.node);
    scene_await_work(scene.node);
    assert_true(work_of(&scene, fee_address(&scene)) == fee);
    assert_true(work_of(&scene, rig_address(ben)) == own);
    assert_true(rig_connect(ben));
    assert_float_equal(measure_fee(&scene, ben), 0.5, 0.05);
}

static bool is_fee_address_elsewhere(const struct scene *scene)
{
    struct json_value page =
        shoal_ask(scene->node, "{\"command\":\"address\",\"address\":\"%s\"}", fee_address(scene));
    assert_true(integer_at(page, "credited.shares") > 0);
    return truth_at(page, "credited.is_elsewhere");
}

static void find_links(struct rig *rig, struct world *world, int count)
{
    for (int i = 0; i < count; i++) {
        rig_submit(rig, SHARE_LINK);
        world_advance(world, 40 * SECOND);
    }
}

WORLD_TEST(fee_address_mines_elsewhere_only_if_the_fee_does_not_explain_its_credit)
{
    struct scene scene = begin(scene_prepare(world), 50);
    struct shoal *other = scene_add_node(&scene, "other");
    shoal_seed(other, scene.node);
    shoal_start(other);
    scene_await_work(other);
    struct rig *ben = hosting_connect(scene.node, "ben", nullptr);
    for (int i = 0; i < 24; i++) {
        rig_mine(ben, 256);
        world_advance(world, 40 * SECOND);
    }
    assert_false(is_fee_address_elsewhere(&scene));
    find_links(rig_start(other, "olga"), world, 50);
    assert_true(is_fee_address_elsewhere(&scene));
}

WORLD_TEST(fee_is_income_of_the_owner_and_its_payer_stays_a_guest)
{
    struct scene scene = begin(scene_prepare_merged(world), 50);
    struct rig *ben = hosting_connect(scene.node, "ben", nullptr);
    for (int i = 0; i < 8; i++) {
        struct rig_share share = rig_find(ben, SHARE_LINK);
        assert_true(shoal_upgrade(scene.node)); // the job keeps its payee
        assert_string_equal(rig_send(ben, &share), "accepted");
        world_advance(world, 30 * SECOND);
    }
    for (int i = 0; i < 8; i++) {
        coin_daemon_mine(scene.daemon, 1);
        world_advance(world, 30 * SECOND);
        rig_submit(scene.rig, SHARE_LINK);
    }
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 10 * SECOND);
    shoal_stop(scene.node);
    shoal_start(scene.node);
    const struct command_output file = shoal_try(scene.node, "payouts --csv --no-guests");
    assert_contains(file.out, fee_address(&scene));
    assert_contains(file.out, owner_address(world, "devchain-aux", "olga"));
    assert_contains(file.error, rig_address(ben));
    assert_contains(file.error, rig_aux_address(ben));
    assert_null(strstr(file.error, fee_address(&scene)));
    assert_contains(shoal_run(scene.node, "statement %s", fee_address(&scene)), "(fee)");
    assert_null(strstr(shoal_run(scene.node, "workers"), "(fee)"));
    assert_int_equal(shoal_logged(scene.node, "own share failed"), 0);
}

WORLD_TEST(estimates_move_the_fee_from_the_customer_to_the_owner)
{
    struct scene scene = begin(scene_prepare(world), 25);
    struct client *client = client_new(scene.node, "visitor");
    struct rig *ben = hosting_connect(scene.node, "ben", nullptr);
    rig_disconnect(scene.rig);
    measure_fee(&scene, ben);
    struct json_value customer = client_read(client, "addresses/%s", rig_address(ben));
    struct json_value owner = client_read(client, "addresses/%s", fee_address(&scene));
    double all = number_at(customer, "hashrate_1h");
    assert_int_equal(integer_at(customer, "workers.0.fee_percent"), 25);
    assert_float_equal((number_at(customer, "earnings.hashrate") / all), 0.75, 0.01);
    assert_float_equal((number_at(owner, "earnings.hashrate") / all), 0.25, 0.01);
    assert_string_equal(text_at(owner, "state"), "pool");
    assert_float_equal((number_at(client_read(client, "status"), "income.own.hashrate") / all),
                       0.25, 0.01);
}

WORLD_TEST(node_names_the_setting_that_keeps_it_from_charging)
{
    struct scene scene = scene_prepare_merged(world);
    const char *const faults[][2] = {
        {"stratum-listen-customers =", "stratum-fee: needs"},
        {"stratum-listen-customers = 0.0.0.0:3333", "of stratum-listen-customers"},
        {"stratum-fee-address =", "stratum-fee-address: missing"},
        {"stratum-fee-aux-address =", "stratum-fee-aux-address: missing"},
        {"stratum-fee-aux-address = 1BoatSLRHtKNngkdXEeobR76b53LETtpyT",
         "stratum-fee-aux-address: "}};
    for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
        hosting_configure(&scene, scene.node, "olga", 2);
        shoal_configure(scene.node, "%s", faults[i][0]);
        size_t before = shoal_logged(scene.node, faults[i][1]);
        assert_false(shoal_try_start(scene.node));
        assert_true(shoal_logged(scene.node, faults[i][1]) > before);
    }
}

WORLD_TEST(settings_refuse_a_pool_in_which_the_fee_would_stop_the_start)
{
    struct scene scene = scene_prepare_merged(world), other = scene;
    struct pool_error error;
    scene_use_setup(&scene);
    scene = begin(scene, 2);
    other.pool.aux_chain = nullptr;
    other.aux_daemon = nullptr;
    assert_true(pool_finish(&other.pool, &error));
    struct shoal *first = scene_add_stranger(&other);
    shoal_start(first);
    scene_await_work(first);
    struct json_value invitation = shoal_ask(
        first, "{\"command\":\"invitation\",\"address\":\"%s\"}", host_ip(shoal_host(first)));
    struct answer answer =
        client_post(client_with_role(scene.node, "admin"), "settings/pool",
                    world_text(world, "{'pool':'%s'}", text_at(invitation, "invitation")));
    assert_int_equal(answer.status, 409);
    assert_contains(answer.text, "stratum-fee-aux-address");
}

WORLD_TEST(payouts_at_another_node_confirm_the_fee)
{
    hosting_assert_fee(world, 30, 16 * HOUR);
}

// The owner's miners would pay the fee there, and count as guests.
WORLD_TEST(port_for_customers_is_never_named_as_the_port_for_miners)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "stratum-listen = \"\"\nstratum-listen-customers = 0.0.0.0:%d",
                    CUSTOMER_PORT);
    shoal_start(scene.node);
    struct json_value stratum = value_at(shoal_ask(scene.node, "status"), "stratum");
    assert_int_equal(integer_at(stratum, "customer_port"), CUSTOMER_PORT);
    assert_true(json_is_null(json_get(stratum, "port")));
}
