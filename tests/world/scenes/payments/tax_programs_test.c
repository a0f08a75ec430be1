// The files that tax programs import, and the notes beside them.
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

static struct answer get(const struct scene *scene, const char *document, const char *query)
{
    return client_get(
        client_new(scene->node, "visitor"),
        world_text(scene->world, "addresses/%s/%s?%s", rig_address(scene->rig), document, query));
}

static void ripen(const struct scene *scene)
{
    coin_daemon_mine(scene->daemon, 100);
    if (scene->aux_daemon != nullptr)
        coin_daemon_mine(scene->aux_daemon, 100);
    world_advance(scene->world, MINUTE);
}

WORLD_TEST(tax_programs_get_a_payment_only_when_it_is_mature)
{
    static const char *const queries[] = {"format=koinly", "format=cointracking"};
    struct scene scene = scene_begin(world);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 10 * SECOND);
    const char *txid = coin_daemon_tip(scene.daemon).txid;
    for (size_t i = 0; i < 2; i++) {
        const struct command_output output =
            shoal_try(scene.node, "payouts --csv --%s", queries[i]);
        const char *note = text_at(get(&scene, "payments/notes", queries[i]).json, "notes.0.text");
        assert_null(strstr(output.out, txid));
        assert_string_equal(get(&scene, "payments.csv", queries[i]).text, output.out);
        assert_contains(output.error, note);
        assert_contains(note, "(1)");
        assert_contains(note, "2027-01-02");
    }
    assert_int_equal(get(&scene, "payments.csv", "format=plain").reply.notes_count, 0);
    ripen(&scene);
    assert_contains(get(&scene, "payments.csv", "").text, world_text(world, "%s,true\r\n", txid));
    assert_contains(get(&scene, "payments.csv", queries[0]).text, txid);
}

WORLD_TEST(koinly_gets_all_that_a_coinbase_pays_and_no_value_without_a_currency)
{
    struct scene scene = scene_begin(world);
    scene_wake_pool(&scene);
    struct rig *ben = rig_start(scene.node, "ben");
    rig_submit(ben, SHARE_LINK);
    scene_share_payouts(&scene);
    rig_submit(ben, SHARE_BLOCK);
    world_advance(world, 10 * SECOND);
    const struct coin_block block = coin_daemon_tip(scene.daemon);
    const long long sats = coin_daemon_paid(scene.daemon, block.height, rig_address(ben)) +
                           coin_daemon_paid(scene.daemon, block.height, rig_address(scene.rig));
    ripen(&scene);
    const struct command_output output =
        shoal_try(scene.node, "payouts --csv --format koinly --price 90");
    assert_contains(output.error, "left out because they name no currency");
    assert_contains(
        output.out,
        world_text(world, ",%lld.%08lld,devchain,,,mining,Block %lld to 2 addresses,%s\n",
                   sats / 100000000, sats % 100000000, (long long)block.height, block.txid));
}

WORLD_TEST(income_of_a_guest_is_left_out_until_the_owner_uses_its_address)
{
    static const char *const flags[] = {"--format koinly", "--format cointracking", "--no-guests"};
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "stratum-public = 1");
    scene_start(&scene);
    struct rig *guest =
        rig_new(scene.node,
                &(struct rig_options){.name = "ben", .password = "solo", .port = SHOAL_PEER_PORT});
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 10 * SECOND);
    const char *own = coin_daemon_tip(scene.daemon).txid;
    ripen(&scene);
    const char *before = shoal_run(scene.node, "payouts --csv --format koinly");
    assert_true(rig_connect(guest));
    rig_submit(guest, SHARE_BLOCK);
    world_advance(world, 10 * SECOND);
    const char *foreign = coin_daemon_tip(scene.daemon).txid;
    ripen(&scene);
    assert_true(shoal_upgrade(scene.node));
    for (size_t i = 0; i < sizeof(flags) / sizeof(flags[0]); i++) {
        const struct command_output output = shoal_try(scene.node, "payouts --csv %s", flags[i]);
        assert_contains(output.out, own);
        assert_null(strstr(output.out, foreign));
        assert_contains(output.error, rig_address(guest));
        assert_contains(output.error, rig_aux_address(guest));
        assert_null(strstr(output.error, rig_address(scene.rig)));
    }
    assert_string_equal(shoal_run(scene.node, "payouts --csv --format koinly"), before);
    const char *usual = shoal_run(scene.node, "payouts --csv");
    assert_contains(usual, foreign);
    assert_contains(strstr(usual, "Note:"), rig_address(guest));
    assert_string_equal(shoal_try(scene.node, "payouts --csv --format plain").error, "");
    assert_contains(shoal_run(scene.node, "payouts %s --csv --format koinly", rig_address(guest)),
                    foreign);

    rig_start(scene.node, "ben");
    assert_string_equal(shoal_run(scene.node, "payouts --csv --format koinly"),
                        shoal_run(scene.node, "payouts --csv --format koinly --all"));
}

struct neighbours {
    struct scene scene;
    struct rig *friend;          // at its own node
    const char *txid, *aux_txid; // of the coinbases that pay it
};

static struct neighbours begin_neighbours(struct scene scene)
{
    scene_start(&scene);
    struct shoal *other = scene_add_node(&scene, "other");
    shoal_seed(other, scene.node);
    shoal_start(other);
    scene_await_work(other);
    struct rig *friend = rig_start(other, "ben");
    rig_submit(friend, SHARE_BLOCK);
    world_advance(scene.world, 10 * SECOND);
    return (struct neighbours){
        scene, friend, coin_daemon_tip(scene.daemon).txid,
        scene.aux_daemon == nullptr ? nullptr : coin_daemon_tip(scene.aux_daemon).txid};
}

static void assert_only_named(const struct neighbours *both)
{
    static const char *const flags[] = {"--format koinly", "--format plain",
                                        "--format plain --no-guests"};
    struct shoal *node = both->scene.node;
    for (size_t i = 0; i < sizeof(flags) / sizeof(flags[0]); i++) {
        const struct command_output output = shoal_try(node, "payouts --csv %s", flags[i]);
        assert_null(strstr(output.out, both->txid));
        assert_null(strstr(output.out, both->aux_txid));
        assert_contains(output.error, rig_address(both->friend));
        assert_contains(output.error, rig_aux_address(both->friend));
    }
    const char *const wholes[] = {"--all", rig_address(both->friend)};
    for (size_t i = 0; i < 2; i++) {
        const char *file = shoal_run(node, "payouts %s --csv", wholes[i]);
        assert_contains(file, both->txid);
        assert_contains(file, both->aux_txid);
    }
    assert_null(strstr(shoal_run(node, "work --scope"), rig_address(both->friend)));
}

WORLD_TEST(login_adds_no_income_until_a_share_is_accepted)
{
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "stratum-public = 1");
    const struct neighbours both = begin_neighbours(scene);
    assert_null(strstr(shoal_run(scene.node, "payouts --csv"), rig_address(both.friend)));
    assert_true(rig_connect(
        rig_new(scene.node, &(struct rig_options){.name = "ben", .port = SHOAL_PEER_PORT})));
    assert_only_named(&both);
    struct rig *rig = rig_start_with(scene.node, "ben", RIG_ANY, "d=1");
    const struct rig_share rejected = rig_find(rig, SHARE_TOO_EASY);
    assert_string_not_equal(rig_send(rig, &rejected), "accepted");
    rig_start(scene.node, "unpaid");
    assert_only_named(&both);
    assert_true(shoal_upgrade(scene.node));
    assert_only_named(&both);

    rig_submit(rig_start_with(scene.node, "ben", RIG_ANY, "solo"), SHARE_PLAIN);
    ripen(&scene); // and the next commit
    shoal_kill(scene.node);
    shoal_start(scene.node);
    scene_await_work(scene.node);
    const struct command_output output = shoal_try(scene.node, "payouts --csv --format koinly");
    assert_contains(output.out, both.txid);
    assert_contains(output.out, both.aux_txid);
    assert_null(strstr(output.error, rig_address(both.friend)));
    assert_null(strstr(output.error, owner_address(world, scene.pool.chain->name, "unpaid")));
}

WORLD_TEST(login_with_the_address_of_the_owner_adds_no_auxiliary_address)
{
    const struct neighbours both = begin_neighbours(scene_prepare_merged(world));
    struct shoal *node = both.scene.node;
    rig_submit(both.scene.rig, SHARE_PLAIN);
    struct rig *rig = rig_new(node, &(struct rig_options){.name = "ana.two", .aux_name = "ben"});
    assert_true(rig_connect(rig));
    for (int starts = 0; starts < 2; starts++) {
        const struct command_output output = shoal_try(node, "payouts --csv --format koinly");
        assert_contains(output.error, rig_aux_address(rig));
        assert_null(strstr(shoal_run(node, "payouts --csv"), both.aux_txid));
        rig_disconnect(rig);
        shoal_stop(node);
        shoal_start(node);
        scene_await_work(node);
    }
    assert_true(rig_connect(rig));
    rig_submit(rig, SHARE_PLAIN);
    assert_contains(shoal_run(node, "payouts --csv"), both.aux_txid);
}

WORLD_TEST(share_for_a_fall_back_pool_makes_an_address_count)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *pool = foreign_pool_new(world, "pool");
    const struct neighbours both = begin_neighbours(scene);
    shoal_configure(
        scene.node,
        "upstream-url = %s\nupstream-user = anna\nupstream-allow = all\nupstream-share = 100",
        foreign_pool_url(pool));
    shoal_run(scene.node, "reload");
    struct rig *rig = rig_start(scene.node, "ben");
    world_until(world, rig_works_on(rig, foreign_pool_tip(pool)), MINUTE);
    assert_null(strstr(shoal_run(scene.node, "payouts --csv"), both.txid));
    rig_submit(rig, SHARE_FOREIGN);
    assert_contains(shoal_run(scene.node, "payouts --csv"), both.txid);
}

WORLD_TEST(gap_is_stated_beside_the_file)
{
    static const char *const formats[] = {"koinly", "cointracking"};
    struct scene scene = scene_begin(world);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 10 * SECOND);
    const char *txid = coin_daemon_tip(scene.daemon).txid;
    ripen(&scene);
    assert_int_equal(get(&scene, "payments.csv", "format=koinly").reply.notes_count, 0);
    coin_daemon_stop(scene.daemon);
    world_advance(world, 30 * MINUTE - world_elapsed(world)); // the text has whole seconds
    const char *gap = text_at(get(&scene, "payments", "").json, "gaps.0.text");
    for (size_t i = 0; i < 2; i++) {
        const char *query = world_text(world, "format=%s", formats[i]);
        const struct command_output output = shoal_try(scene.node, "payouts --csv --%s", query);
        assert_contains(output.out, txid);
        assert_null(strstr(output.out, gap));
        assert_contains(output.error, gap);
        const struct json_value both = get(&scene, "payments/file", query).json;
        assert_string_equal(text_at(both, "text"), output.out);
        assert_string_equal(text_at(both, "notes.0.text"), gap);
        for (int repeated = 0; repeated < 2; repeated++) // the second answer is from the cache
            assert_int_equal(get(&scene, "payments.csv", query).reply.notes_count, 1);
    }
    assert_string_equal(text_at(get(&scene, "payments/file", "").json, "text"),
                        get(&scene, "payments.csv", "").text);
}

WORLD_TEST(route_and_command_refuse_prices_that_would_give_wrong_values)
{
    static const struct {
        const char *format, *price, *aux_price, *cause;
    } cases[] = {
        {"koinly", "2026;90EUR;2027;99USD", "1EUR", "both EUR and USD"},
        {"cointracking", "90EUR", "0.2USD", "in EUR and in USD"},
        {"comma", "0.0012BTC", "0.2", "mention BTC"},
    };
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct answer answer =
            get(&scene, "payments.csv",
                world_text(world, "format=%s&price=%s&aux_price=%s", cases[i].format,
                           cases[i].price, cases[i].aux_price));
        assert_int_equal(answer.status, 400);
        assert_contains(answer.text, cases[i].cause);
        const struct command_output output =
            shoal_try(scene.node, "payouts --csv --format %s --price %s --price aux=%s",
                      cases[i].format, cases[i].price, cases[i].aux_price);
        assert_int_equal(output.status, 2);
        assert_string_equal(output.out, "");
        assert_contains(output.error, cases[i].cause);
    }
}
