// An admin resets the best share of a worker or an address.
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/document.h"
#include "tests/world/scenes/network/cluster.h"

struct home {
    struct scene scene;
    struct rig *second; // "ana.small", whose shares are all worse than ten of "ana.rig"
};

// 0 for null.
static double best_at(struct json_value value, const char *path)
{
    double best = 0;
    (void)json_to_double(value_at(value, path), &best);
    return best;
}

static struct json_value read_page(const struct home *home, const char *before, const char *after)
{
    world_advance(home->scene.world, 3 * SECOND); // the life of a cached document
    return client_read(client_new(home->scene.node, "visitor"), "%s%s%s", before,
                       rig_address(home->scene.rig), after);
}

static double best_of_worker(const struct home *home, const char *query)
{
    return best_at(read_page(home, "workers/", query), "worker.best_difficulty");
}

static double best_of_address(const struct home *home)
{
    double best = best_at(read_page(home, "addresses/", ""), "best_difficulty");
    assert_true(best ==
                best_at(read_page(home, "activity?address=", ""), "best_shares.0.difficulty"));
    return best;
}

static struct home begin(struct scene scene)
{
    scene_start(&scene);
    struct home home = {scene, rig_start(scene.node, "ana.small")};
    rig_submit(home.second, SHARE_PLAIN);
    for (int i = 0; i < 11; i++) {
        rig_submit(scene.rig, SHARE_LINK);
        world_advance(scene.world, 30 * SECOND);
    }
    return home;
}

static void restart(const struct home *home)
{
    shoal_kill(home->scene.node);
    shoal_start(home->scene.node);
    scene_await_work(home->scene.node);
}

static const char *best_of_pool(const struct home *home)
{
    return json_as_text(home->scene.world, value_at(shoal_ask(home->scene.node, "standings"),
                                                    "standings.0.best_hash"));
}

WORLD_TEST(reset_of_a_worker_keeps_the_others_and_survives_a_kill)
{
    struct home home = begin(scene_prepare(world));
    double small = best_of_worker(&home, "?name=small");
    const char *standings = best_of_pool(&home);
    assert_true(small > 0 && best_of_address(&home) > small);
    shoal_slow_disk(home.scene.node, SECOND);
    shoal_run(home.scene.node, "reset-best rig <y");
    restart(&home);
    assert_true(best_of_worker(&home, "?name=rig") == 0);
    assert_true(best_of_worker(&home, "?name=small") == small);
    assert_true(best_of_address(&home) == small);
    assert_string_equal(best_of_pool(&home), standings);
}

WORLD_TEST(reset_of_an_address_clears_its_workers_and_counts_anew)
{
    struct home home = begin(scene_prepare(world));
    shoal_run(home.scene.node, "reset-best %s --yes", rig_address(home.scene.rig));
    restart(&home);
    assert_true(best_of_address(&home) == 0 && best_of_worker(&home, "?name=small") == 0);
    rig_submit(rig_start(home.scene.node, "ana.rig"), SHARE_PLAIN);
    assert_true(best_of_address(&home) > 0);
    assert_true(best_of_address(&home) == best_of_worker(&home, "?name=rig"));
}

WORLD_TEST(reset_needs_an_admin_a_confirmation_and_a_known_worker)
{
    struct home home = begin(scene_prepare(world));
    struct shoal *node = home.scene.node;
    const char *address = rig_address(home.scene.rig);
    double best = best_of_address(&home);
    assert_int_not_equal(shoal_try(node, "reset-best rig <n").status, 0);
    assert_int_not_equal(shoal_try(node, "reset-best nobody --yes").status, 0);
    const char *whole = world_text(world, "{'address':'%s'}", address);
    const char *unnamed = world_text(world, "{'address':'%s','name':''}", address);
    assert_int_equal(
        client_post(client_with_role(node, "operator"), "workers/reset-best", whole).status, 403);
    struct client *admin = client_with_role(node, "admin");
    assert_int_equal(client_post(admin, "workers/reset-best", unnamed).status, 404);
    static const char *const suffixes[] = {
        ".rig'",        ".'",    "?name=rig'",     "?x=1&NAME=rig'",
        "?worker=rig'", "?rig'", "?amount=1.rig'", ".rig','name':'small'"};
    for (size_t i = 0; i < sizeof(suffixes) / sizeof(suffixes[0]); i++) {
        const char *joined = world_text(world, "{'address':'%s%s}", address, suffixes[i]);
        assert_int_equal(client_post(admin, "workers/reset-best", joined).status, 400);
    }
    rig_submit(rig_start(node, "ana"), SHARE_PLAIN);
    assert_true(best_of_worker(&home, "") > 0);
    assert_int_equal(client_post(admin, "workers/reset-best", unnamed).status, 200);
    assert_true(best_of_worker(&home, "") == 0 && best_of_address(&home) == best);
}

static size_t count_workers(const struct home *home)
{
    return json_size(json_get(shoal_ask(home->scene.node, "workers"), "workers"));
}

static size_t count_listed(struct world *world, struct shoal *node, const char *list,
                           const char *typed)
{
    const char *text = shoal_run(node, "%s %s --json", list, typed);
    return json_size(json_get(document_parse(world, text, strlen(text)), list));
}

WORLD_TEST(naming_one_worker_never_means_all)
{
    static const char *const suffixes[] = {
        ".", "_", "?name=", "?name=small", "?NAME=small", "?x=1&name=small", "?small"};
    struct home home = begin(scene_prepare(world));
    struct shoal *node = home.scene.node;
    const char *address = rig_address(home.scene.rig);
    struct rig *unnamed = rig_start(node, "ana");
    rig_submit(unnamed, SHARE_PLAIN);
    rig_disconnect(home.scene.rig);
    world_advance(world, SECOND);
    for (size_t i = 0; i < sizeof(suffixes) / sizeof(suffixes[0]); i++) {
        bool is_small = strstr(suffixes[i], "small") != nullptr;
        struct rig *rig = is_small ? home.second : unnamed;
        const char *typed = world_text(world, "%s%s", address, suffixes[i]);
        assert_int_equal(count_listed(world, node, "workers", address), 3);
        assert_int_equal(count_listed(world, node, "workers", typed), 1);
        assert_int_equal(count_listed(world, node, "miners", address), 2);
        assert_int_equal(count_listed(world, node, "miners", typed), 1);
        shoal_run(node, "reset-best %s%s --yes", address, suffixes[i]);
        assert_true(best_of_worker(&home, is_small ? "?name=small" : "?name=") == 0);
        assert_true(best_of_worker(&home, "?name=rig") > 0);
        rig_disconnect(rig);
        world_advance(world, SECOND);
        shoal_run(node, "forget %s%s", address, suffixes[i]);
        assert_int_equal(count_workers(&home), 2);
        assert_true(rig_connect(rig));
        rig_submit(rig, SHARE_PLAIN);
    }
    static const char *const errors[] = {
        "?nmae=small",     "?worker=small",     "?x=1&small", "？smal", "?amount=1&worker=small",
        "?amount=1.small", "？label=shop.small"};
    for (size_t i = 0; i < sizeof(errors) / sizeof(errors[0]); i++) {
        assert_int_not_equal(shoal_try(node, "forget %s%s", address, errors[i]).status, 0);
        assert_int_equal(count_workers(&home), 3);
        assert_int_not_equal(shoal_try(node, "reset-best %s%s --yes", address, errors[i]).status,
                             0);
        assert_true(best_of_worker(&home, "?name=rig") > 0);
    }
    const char *uri = world_text(world, "%s?amount=1&lightning=lnbc1", address);
    assert_int_equal(count_listed(world, node, "workers", uri), 3); // A list erases nothing.
    shoal_run(node, "reset-best %s --yes", address);
    assert_true(best_of_address(&home) == 0);
}

// Each action that changes the store takes effect, and says whether it is on the disk.
static void act(const struct home *home, struct client *admin, bool is_on_disk)
{
    const char *small =
        world_text(home->scene.world, "{'address':'%s','name':'small'}", rig_address(home->second));
    const char *const stranger = "{'address':'192.0.2.1'}";
    const char *const actions[][2] = {{"workers/reset-best", small},
                                      {"workers/remove", small},
                                      {"miners/ban", stranger},
                                      {"miners/unban", stranger},
                                      {"peers/ban", stranger},
                                      {"peers/unban", stranger},
                                      {"rejoin", nullptr}};
    for (size_t i = 0; i < sizeof(actions) / sizeof(actions[0]); i++) {
        struct answer answer = client_post(admin, actions[i][0], actions[i][1]);
        assert_int_equal(answer.status, 200);
        assert_int_equal(truth_at(answer.json, "is_on_disk"), is_on_disk);
    }
    struct command_output output = shoal_try(home->scene.node, "reset-best rig --yes");
    assert_int_equal(output.status, 0);
    assert_int_equal(output.error[0] == '\0', is_on_disk);
    assert_true(best_of_worker(home, "?name=rig") == 0);
}

WORLD_TEST(action_says_if_it_is_not_on_the_disk)
{
    struct home home = begin(scene_prepare(world));
    struct client *admin = client_with_role(home.scene.node, "admin");
    for (int is_full = 0; is_full <= 1; is_full++) {
        rig_disconnect(home.second);
        shoal_fill_disk(home.scene.node, is_full);
        act(&home, admin, !is_full);
        assert_true(rig_connect(home.second));
        rig_submit(home.second, SHARE_PLAIN);
    }
}

WORLD_TEST(removal_of_a_farm_is_answered_once_all_of_it_is_on_the_disk)
{
    struct home home = begin(scene_prepare(world));
    for (int i = 0; i < 1500; i++) { // Their removal takes longer than a commit.
        struct rig *rig = rig_start(home.scene.node, world_text(world, "ana.r%d", i));
        rig_submit(rig, SHARE_PLAIN);
        rig_disconnect(rig);
    }
    shoal_stop(home.scene.node);
    shoal_start(home.scene.node);
    assert_int_equal(integer_at(shoal_ask(home.scene.node, "workers"), "total"), 1502);
    assert_string_equal(shoal_try(home.scene.node, "forget %s", rig_address(home.second)).error,
                        "");
    restart(&home);
    assert_int_equal(count_workers(&home), 0);
}

WORLD_TEST(record_after_a_reset_is_notified_although_an_earlier_one_was_higher)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "notify = http://hook/");
    scene_start(&scene);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 2 * MINUTE);
    shoal_run(scene.node, "reset-best rig --yes");
    rig_submit(scene.rig, SHARE_PLAIN);
    world_advance(world, 2 * MINUTE);
    coin_daemon_skip(scene.daemon, 3 * 144 + 1);
    scene_await_work(scene.node);
    assert_int_equal(inbox_count(hook, "\"event\":\"best_share\""), 0);
    rig_submit(rig_start(scene.node, "ana.rig"), SHARE_GRAIN);
    world_until(world, inbox_count(hook, "\"event\":\"best_share\"") == 1, 2 * MINUTE);
}

WORLD_TEST(removed_worker_takes_its_best_shares_along_and_a_kill_brings_none_back)
{
    struct home home = begin(scene_prepare(world));
    double small = best_of_worker(&home, "?name=small");
    rig_switch_off(home.scene.rig);
    assert_true(best_of_address(&home) > small);
    shoal_run(home.scene.node, "forget %s.rig", rig_address(home.scene.rig));
    assert_true(best_of_address(&home) == small);
    restart(&home);
    assert_true(best_of_address(&home) == small);
}
