// The files that tax programs import, and the notes beside them.
#include <string.h>
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

static struct answer get(const struct scene *scene, const char *document, const char *query)
{
    return client_get(
        client_new(scene->node, "visitor"),
        world_text(scene->world, "addresses/%s/%s?%s", rig_address(scene->rig), document, query));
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
    const char *before = shoal_run(scene.node, "payouts --csv --format koinly");
    assert_true(rig_connect(guest));
    rig_submit(guest, SHARE_BLOCK);
    world_advance(world, 10 * SECOND);
    const char *foreign = coin_daemon_tip(scene.daemon).txid;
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

WORLD_TEST(gap_is_stated_beside_the_file)
{
    static const char *const formats[] = {"koinly", "cointracking"};
    struct scene scene = scene_begin(world);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 10 * SECOND);
    assert_int_equal(get(&scene, "payments.csv", "format=koinly").reply.notes_count, 0);
    coin_daemon_stop(scene.daemon);
    world_advance(world, 30 * MINUTE - world_elapsed(world)); // the text has whole seconds
    const char *gap = text_at(get(&scene, "payments", "").json, "gaps.0.text");
    for (size_t i = 0; i < 2; i++) {
        const char *query = world_text(world, "format=%s", formats[i]);
        const struct command_output output = shoal_try(scene.node, "payouts --csv --%s", query);
        assert_contains(output.out, coin_daemon_tip(scene.daemon).txid);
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
