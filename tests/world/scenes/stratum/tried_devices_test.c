// What an owner sees of a device for which the coinbase is too long, and "Try it anyway".
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/fall_back/alerts.h"

#define PAYEES    24
#define S19       "Antminer S19 XP/Fri Apr 12 14:53:57 CST 2024"
#define NOTIFIED  "notify = http://hook/\nnotify-away = 1\n"
#define ONLY_V1   "stock firmware has no Stratum V2"
#define FALL_BACK "upstream-url = old:3333\nupstream-user = {address}.{worker}"

static struct scene begin_crowded(struct world *world, const char *settings)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "%s", settings);
    scene_start(&scene);
    scene_wake_pool(&scene);
    for (int i = 0; i < PAYEES; i++)
        rig_submit(rig_start(scene.node, world_text(world, "payee%d", i)), SHARE_GRAIN);
    rig_submit(scene.rig, SHARE_LINK);
    scene_share_payouts(&scene);
    return scene;
}

static struct rig *device_of(const struct scene *scene, const char *agent)
{
    return rig_new(scene->node, &(struct rig_options){.name = "ben.attic", .agent = agent});
}

static bool has_solo_job(struct rig *rig)
{
    return rig_has_job(rig) && rig_job(rig)->bits != FOREIGN_POOL_BITS &&
           rig_coinbase_size(rig) <= 255;
}

// The device then leaves, so that its entry in the list ages.
static void assert_gets_solo_job(const struct scene *scene, struct rig *rig)
{
    assert_true(rig_connect(rig));
    world_until(scene->world, has_solo_job(rig), SECOND);
    rig_disconnect(rig);
}

static struct answer change(const struct scene *scene, const char *member, const char *value)
{
    return client_post(client_with_role(scene->node, "admin"), "settings/tried-devices",
                       world_text(scene->world, "{'%s':'%s'}", member, value));
}

static struct json_value refusal(const struct scene *scene)
{
    return value_at(shoal_ask(scene->node, "miners"), "refused.0");
}

static size_t count_problems(const struct scene *scene)
{
    return count_at(shoal_ask(scene->node, "status"), "device_problems");
}

static const char *problem(const struct scene *scene, const char *member)
{
    return text_at(value_at(shoal_ask(scene->node, "status"), "device_problems.0"), member);
}

static const char *entries(const struct scene *scene)
{
    struct json_value value = json_first(value_at(shoal_ask(scene->node, "config"), "values"));
    while (strcmp(text_at(value, "name"), "stratum-device-override") != 0)
        value = json_next(value);
    return text_at(value, "value");
}

WORLD_TEST_V1(current_antminers_luxos_and_the_s9_mine_on_a_long_coinbase, ONLY_V1)
{
    static const char *const models[] = {"S9", "S21", "S21 Pro", "S21+", "S21 XP", "T21", "LuxOS"};
    struct scene scene = begin_crowded(world, "");
    for (size_t i = 0; i < sizeof(models) / sizeof(models[0]); i++) {
        struct rig *rig = device_of(&scene, device_model_get(models[i])->agent);
        assert_true(rig_connect(rig));
        world_until(world, rig_has_job(rig), SECOND);
        assert_true(rig_coinbase_size(rig) > 758);
        rig_submit(rig, SHARE_GRAIN);
    }
    assert_int_equal(count_problems(&scene), 0);
}

WORLD_TEST_V1(presumed_limit_is_told_with_both_sizes_and_outlasts_a_restart, ONLY_V1)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_crowded(world, NOTIFIED);
    assert_gets_solo_job(&scene, device_of(&scene, S19));
    assert_string_equal(text_at(refusal(&scene), "cause"), "presumed_limit");
    const char *sizes =
        world_text(world, "presumed to accept at most 758 bytes, and the coinbase has %d",
                   (int)integer_at(refusal(&scene), "coinbase_size"));
    assert_contains(problem(&scene, "text"), sizes);
    assert_contains(problem(&scene, "text"), "\"attic\"");
    assert_contains(problem(&scene, "advice"), "Try it anyway");
    assert_string_equal(problem(&scene, "level"), "error");
    assert_contains(shoal_run(scene.node, "miners"), "To try it anyway");
    world_until(world, inbox_count(hook, sizes) == 1, MINUTE);

    shoal_run(scene.node, "drain"); // which takes the banner
    assert_contains(shoal_run(scene.node, "status"), "may be too long for a miner");
    shoal_stop(scene.node);
    shoal_start(scene.node);
    world_advance(world, 10 * MINUTE);
    assert_int_equal(inbox_count(hook, "No miner is kept out"), 0);
    world_until(world, inbox_count(hook, "No miner is kept out") == 1, 10 * MINUTE);
}

WORLD_TEST_V1(read_limit_offers_no_trial_and_a_guest_is_no_problem, ONLY_V1)
{
    struct scene scene = begin_crowded(world, "stratum-public = 1");
    assert_gets_solo_job(
        &scene, rig_new(scene.node, &(struct rig_options){
                                        .name = "eve", .agent = S19, .port = SHOAL_PEER_PORT}));
    assert_false(
        rig_connect(rig_new(scene.node, &(struct rig_options){.name = "ben", .address = "typo"})));
    assert_false(json_is_present(value_at(refusal(&scene), "cause")));
    assert_int_equal(count_problems(&scene), 0);

    assert_gets_solo_job(&scene, device_of(&scene, "NerdMinerV2/V1.7.0"));
    assert_string_equal(text_at(refusal(&scene), "cause"), "known_limit");
    assert_null(strstr(problem(&scene, "advice"), "Try it anyway"));
    world_advance(world, 16 * MINUTE);
    assert_int_equal(count_problems(&scene), 0);
}

WORLD_TEST_V1(trial_needs_an_admin_begins_at_once_persists_and_can_be_undone, ONLY_V1)
{
    struct scene scene = begin_crowded(world, "");
    struct rig *rig = device_of(&scene, S19);
    assert_gets_solo_job(&scene, rig);
    struct client *staff = client_with_role(scene.node, "operator");
    assert_int_equal(client_post(staff, "settings/tried-devices", "{'add':'" S19 "'}").status, 403);
    assert_gets_solo_job(&scene, rig);

    assert_false(truth_at(change(&scene, "add", S19).json, "restarts"));
    assert_true(truth_at(refusal(&scene), "is_overridden"));
    assert_int_equal(count_problems(&scene), 0);
    assert_true(rig_connect(rig));
    assert_gets_solo_job(&scene, device_of(&scene, "Antminer S19k Pro/Tue Jun 24"));

    shoal_stop(scene.node);
    shoal_start(scene.node);
    scene_await_work(scene.node);
    assert_true(rig_connect(rig));
    world_until(world, rig_has_job(rig), SECOND);
    assert_true(rig_coinbase_size(rig) > 758);

    assert_int_equal(change(&scene, "agents", "").status, 200);
    world_until(world, has_solo_job(rig), MINUTE);
    assert_string_equal(problem(&scene, "code"), "device_limit");
}

WORLD_TEST_V1(tried_device_leaves_the_fall_back_pool_and_returns_there_if_it_fails, ONLY_V1)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct foreign_pool *other = foreign_pool_new(world, "old");
    struct scene scene = begin_crowded(world, NOTIFIED FALL_BACK);
    struct device_model model = *device_model_get("S19");
    model.overflow = OVERFLOW_SPOILS;
    struct rig *rig = rig_new(scene.node, &(struct rig_options){.name = "ben", .model = &model});
    assert_true(rig_connect(rig));
    world_until(world, rig_works_on(rig, foreign_pool_tip(other)), MINUTE);
    assert_true(truth_at(refusal(&scene), "is_diverted"));
    assert_true(truth_at(shoal_ask(scene.node, "connect"), "refused.0.is_diverted"));
    assert_string_equal(problem(&scene, "level"), "warning");

    assert_int_equal(change(&scene, "add", model.agent).status, 200);
    world_until(world, rig_coinbase_size(rig) > 758, MINUTE);
    size_t failing = rig_coinbase_size(rig), working = 0;
    for (int i = 0; i < 75 && count_problems(&scene) == 0; i++) {
        struct rig_share share = rig_find(rig, SHARE_PLAIN);
        size_t size = rig_coinbase_size(rig);
        if (strcmp(rig_send(rig, &share), "accepted") == 0)
            working = size;
        world_advance(world, 4 * SECOND);
    }
    assert_string_equal(text_at(refusal(&scene), "cause"), "invalid_shares");
    assert_int_equal(integer_at(refusal(&scene), "coinbase_size"), failing);
    assert_int_equal(integer_at(refusal(&scene), "coinbase_good"), working);
    assert_false(truth_at(refusal(&scene), "is_overridden"));
    const char *told = world_text(
        world, "invalid shares at %zu bytes, and works at %zu. The device mines for a fall-back",
        failing, working);
    world_until(world, inbox_count(hook, told) == 1, MINUTE);
    world_advance(world, 20 * MINUTE);
    assert_contains(problem(&scene, "text"), told);
}

static int64_t solo_percent_of(const struct scene *scene, const struct rig *rig)
{
    return integer_at(
        shoal_ask(scene->node, "{\"command\":\"workers\",\"address\":\"%s\"}", rig_address(rig)),
        "workers.0.solo_percent");
}

// The device gets a solo job for each block, on one connection, and the owner is told.
static void assert_mines_solo(const struct scene *scene, struct rig *rig, int64_t ms)
{
    for (int64_t passed = 0; passed < ms; passed += SECOND) {
        assert_true(rig_is_connected(rig) && has_solo_job(rig));
        if (passed % (15 * SECOND) == 0) {
            coin_daemon_mine(scene->daemon, 1);
            world_advance(scene->world, SECOND);
            assert_true(rig_works_on(rig, coin_daemon_tip(scene->daemon).id));
            rig_submit(rig, SHARE_PLAIN);
            rig_submit(scene->rig, SHARE_LINK);
        }
        world_advance(scene->world, SECOND);
    }
    assert_string_equal(problem(scene, "code"), "device_limit");
    assert_true(truth_at(refusal(scene), "is_solo"));
    assert_false(truth_at(refusal(scene), "is_diverted"));
}

WORLD_TEST_V1(outgrown_device_without_a_fall_back_pool_mines_solo_and_its_alert_stays, ONLY_V1)
{
    struct scene scene = begin_crowded(world, "");
    struct rig *rig = device_of(&scene, S19);
    assert_true(rig_connect(rig));
    world_until(world, rig_has_job(rig), SECOND);
    assert_mines_solo(&scene, rig, 20 * MINUTE);
    assert_true(truth_at(shoal_ask(scene.node, "connect"), "refused.0.is_solo"));
    assert_int_equal(solo_percent_of(&scene, rig), 100);
    assert_true(shoal_upgrade(scene.node));
    assert_mines_solo(&scene, rig, 2 * MINUTE);

    assert_int_equal(change(&scene, "add", S19).status, 200);
    world_until(world, rig_coinbase_size(rig) > 758, MINUTE);
    rig_submit(rig, SHARE_GRAIN);
    assert_int_equal(count_problems(&scene), 0);
    assert_int_equal(solo_percent_of(&scene, rig), 0);
}

enum failure { IS_DOWN, REFUSES_NAME, SENDS_NO_JOB };

static void set_failure(struct foreign_pool *pool, const struct rig *rig, enum failure failure,
                        bool is_on)
{
    struct foreign_settings *settings = foreign_pool_settings(pool);
    settings->refused_user = is_on && failure == REFUSES_NAME ? rig_user(rig) : nullptr;
    settings->fault = is_on && failure == SENDS_NO_JOB ? FOREIGN_SILENT : FOREIGN_WORKS;
    if (is_on)
        foreign_pool_stop(pool);
    if (is_on != (failure == IS_DOWN))
        foreign_pool_start(pool);
}

// The pool fails at the login, through two further attempts, and again while the device mines
// there.
static void mine_beside_failing_pool(struct world *world, enum failure failure,
                                     enum rig_protocol protocol)
{
    struct foreign_pool *other = foreign_pool_new(world, "old");
    struct scene scene = begin_crowded(world, FALL_BACK);
    struct rig *rig = rig_new(
        scene.node, &(struct rig_options){.name = "ben.attic", .agent = S19, .protocol = protocol});
    set_failure(other, rig, failure, true);
    rig_dial(rig);
    world_until(world, has_solo_job(rig), 25 * SECOND);
    assert_mines_solo(&scene, rig, 22 * MINUTE);

    set_failure(other, rig, failure, false);
    world_until(world, rig_works_on(rig, foreign_pool_tip(other)), 12 * MINUTE);
    world_advance(world, 2 * MINUTE);
    assert_true(truth_at(refusal(&scene), "is_diverted"));
    assert_false(truth_at(refusal(&scene), "is_solo"));

    set_failure(other, rig, failure, true);
    world_until(world, has_solo_job(rig), 25 * SECOND);
    assert_mines_solo(&scene, rig, MINUTE);
}

#define BESIDE_FAILING_POOL(name, failure, protocol)                                               \
    WORLD_TEST_V1(outgrown_device_mines_solo_while_its_fall_back_pool_##name,                      \
                  "it sets its protocol")                                                          \
    {                                                                                              \
        mine_beside_failing_pool(world, failure, protocol);                                        \
    }
BESIDE_FAILING_POOL(is_down, IS_DOWN, RIG_V1)
BESIDE_FAILING_POOL(refuses_it, REFUSES_NAME, RIG_V1)
BESIDE_FAILING_POOL(sends_no_job, SENDS_NO_JOB, RIG_V1)
BESIDE_FAILING_POOL(is_down_with_v2, IS_DOWN, RIG_V2_EXTENDED)
BESIDE_FAILING_POOL(refuses_it_with_v2, REFUSES_NAME, RIG_V2_EXTENDED)

WORLD_TEST_V1(any_user_agent_gives_one_entry_or_the_reason_why_not, "it has no miner")
{
    static const char *const unnamed[] = {
        "", "*", "*;bosminer-plus", ",bosminer-plus", " bosminer-plus", "\\u0027bosminer-plus"};
    struct scene scene = scene_begin(world);
    for (size_t i = 0; i < sizeof(unnamed) / sizeof(unnamed[0]); i++)
        assert_contains(change(&scene, "add", unnamed[i]).text, "does not begin with a name");
    assert_int_equal(change(&scene, "add", "x\\nproxy = y").status, 400);
    assert_int_equal(change(&scene, "add", world_text(world, "%02000d", 1)).status, 400);
    assert_string_equal(entries(&scene), "");

    change(&scene, "add", "Antminer S19,*");
    change(&scene, "add", "ANTMINER S19 XP/2");
    change(&scene, "add", "bmminer\\u0022 # x");
    change(&scene, "add", "NerdOCTAXE-?\?/BM1370");
    change(&scene, "add", "<b>%s\\u0027s = $x");
    shoal_stop(scene.node);
    shoal_start(scene.node);
    assert_string_equal(entries(&scene), "Antminer S19, bmminer, NerdOCTAXE-??, <b>%s's = $x");

    change(&scene, "agents", " a 1\\r\\n\\n \\nb,c,d,e,f,g,h,");
    assert_contains(change(&scene, "add", "NiceHash/1.0.0").text, "room for 8 entries");
    assert_string_equal(entries(&scene), "a 1, b, c, d, e, f, g, h");
}

WORLD_TEST_V1(list_of_the_configuration_file_is_not_changed, "it has no miner")
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "stratum-device-override = NiceHash");
    scene_start(&scene);
    struct answer answer = change(&scene, "add", S19);
    assert_int_equal(answer.status, 409);
    assert_contains(answer.text, "sets stratum-device-override");
}

WORLD_TEST_V1(typed_entry_that_no_user_agent_can_match_is_refused, "it has no miner")
{
    struct scene scene = scene_begin(world);
    assert_contains(change(&scene, "agents", "\\u0022bmminer\\u0022 # attic\\nNiceHash").text,
                    "as the Workers page shows it");
    assert_int_equal(change(&scene, "agents", "NerdOCTAXE-\\u03b3").status, 400);
    assert_int_equal(change(&scene, "agents", "\\u201cbmminer\\u201d\\n26 ;bos #1").status, 200);
    shoal_stop(scene.node);
    shoal_start(scene.node);
    assert_string_equal(entries(&scene), "bmminer, 26 ;bos #1");
}

WORLD_TEST_V1(unfit_device_takes_the_banner_from_a_failing_receiver, ONLY_V1)
{
    inbox_set(inbox_new(world, "hook"), INBOX_REFUSES);
    struct scene scene = begin_crowded(world, NOTIFIED);
    assert_gets_solo_job(&scene, device_of(&scene, S19));
    world_advance(world, 10 * MINUTE);
    struct json_value status = shoal_ask(scene.node, "status");
    assert_string_equal(text_at(status, "banner.code"), "device_limit");
    assert_string_equal(text_at(status, "alerts.1.code"), "notify");
    assert_int_equal(count_problems(&scene), 1);
}

WORLD_TEST_V1(further_unfit_device_is_notified_once, ONLY_V1)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_crowded(world, NOTIFIED);
    struct rig *rigs[] = {device_of(&scene, S19), device_of(&scene, "NerdMinerV2/V1.7.0")};
    world_advance(world, 15 * MINUTE);
    for (size_t i = 0; i < 8; i++) {
        if (i == 4) {
            shoal_stop(scene.node);
            shoal_start(scene.node);
            scene_await_work(scene.node);
        }
        assert_gets_solo_job(&scene, rigs[i % 2]);
        world_advance(world, 5 * MINUTE);
        assert_int_equal(inbox_count(hook, "device_limit"), i == 0 ? 1 : 2);
    }
    assert_int_equal(inbox_count(hook, "The NerdMiner device"), 1);
}

WORLD_TEST_V1(problem_of_a_refusal_neither_ends_nor_returns_when_the_clock_is_set, ONLY_V1)
{
    struct scene scene = begin_crowded(world, "");
    assert_gets_solo_job(&scene, device_of(&scene, S19));
    host_set_clock(shoal_host(scene.node), 20 * MINUTE);
    world_advance(world, MINUTE);
    assert_int_equal(count_problems(&scene), 1);
    assert_gets_solo_job(&scene, device_of(&scene, S19));
    world_advance(world, 16 * MINUTE);
    assert_int_equal(count_problems(&scene), 0);
    host_set_clock(shoal_host(scene.node), 0);
    world_advance(world, MINUTE);
    assert_int_equal(count_problems(&scene), 0);
}

WORLD_TEST_V1(problem_ends_when_the_device_follows_the_advice_to_mine_solo, ONLY_V1)
{
    struct scene scene = begin_crowded(world, "");
    assert_gets_solo_job(&scene, device_of(&scene, S19));
    assert_true(rig_connect(rig_new(
        scene.node, &(struct rig_options){.name = "ben.attic", .agent = S19, .password = "solo"})));
    assert_int_equal(count_problems(&scene), 0);
}

WORLD_TEST_V1(device_mines_solo_rather_than_for_a_pool_that_may_not_pay_it, ONLY_V1)
{
    struct foreign_pool *other = foreign_pool_new(world, "old");
    struct scene scene = begin_crowded(world, "upstream-url = old:3333");
    struct rig *rig = rig_new(scene.node, &(struct rig_options){.name = "ben", .agent = S19});
    rig_dial(rig);
    world_until(world, has_solo_job(rig), 2 * SECOND);
    assert_mines_solo(&scene, rig, 22 * MINUTE);
    assert_string_equal(alert_severity(scene.node, "upstream_unpaid"), "warning");
    shoal_configure(scene.node, FALL_BACK);
    shoal_reload(scene.node);
    world_until(world, rig_works_on(rig, foreign_pool_tip(other)), 12 * MINUTE);
}
