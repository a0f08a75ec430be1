// A fall-back pool is judged by its answers to shares.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/fall_back/alerts.h"
#include "tests/world/scenes/notifications/lasting.h"

#define DIFFICULTY (256 / 4294967296.0) // of both pools: these tests need many shares
#define FAILED     "fall-back pool failed"
#define REJECTS    "pool rejects most shares: Rejected"

struct stage {
    struct world *world;
    struct shoal *node;
    struct foreign_pool *first, *second;
    struct rig *rig;
};

static struct rig *add_miner(const struct stage *stage, const char *name)
{
    struct rig *rig = rig_new(stage->node, &(struct rig_options){.name = name});
    assert_true(rig_connect(rig));
    world_until(stage->world, rig_works_on(rig, foreign_pool_tip(stage->first)), MINUTE);
    return rig;
}

// A node without a daemon, whose miner works for the first of two pools.
static struct stage begin(struct world *world, const char *configuration)
{
    struct scene scene = scene_prepare(world);
    struct stage stage = {.world = world,
                          .node = scene.node,
                          .first = foreign_pool_new(world, "first"),
                          .second = foreign_pool_new(world, "second")};
    foreign_pool_settings(stage.first)->difficulty = DIFFICULTY;
    foreign_pool_settings(stage.second)->difficulty = DIFFICULTY;
    coin_daemon_stop(scene.daemon);
    shoal_configure(stage.node, "%s", configuration);
    shoal_start(stage.node);
    stage.rig = add_miner(&stage, "ana.rig");
    return stage;
}

#define ONE_POOL  "upstream-url = first:3333"
#define TWO_POOLS "upstream-url = first:3333, second:3333"

static void send_share(const struct stage *stage, struct rig *rig, bool is_rejected)
{
    struct rig_share share = rig_find_difficulty(rig, DIFFICULTY);
    if (is_rejected)
        foreign_pool_settings(stage->first)->rejected = share.hit.hash;
    assert_string_equal(rig_send(rig, &share), "accepted");
}

static void reject_four_of_five_until_it_fails(const struct stage *stage, int64_t pause_ms)
{
    size_t failures = shoal_logged(stage->node, FAILED);
    for (int i = 0; shoal_logged(stage->node, FAILED) == failures; i++) {
        assert_in_range(i, 0, 80);
        world_advance(stage->world, pause_ms);
        send_share(stage, stage->rig, i % 5 != 0);
    }
}

static struct json_value status_of(const struct stage *stage)
{
    return shoal_ask(stage->node, "status");
}

static void assert_first_has_not_failed(const struct stage *stage)
{
    assert_int_equal(shoal_logged(stage->node, FAILED), 0);
    assert_int_equal(foreign_pool_counts(stage->second).connections, 0);
}

WORLD_TEST(pool_that_rejects_four_shares_of_five_is_left_and_reported)
{
    struct stage stage = begin(world, TWO_POOLS);
    reject_four_of_five_until_it_fails(&stage, SECOND);
    world_until(world, rig_works_on(stage.rig, foreign_pool_tip(stage.second)), SECOND);
    send_share(&stage, stage.rig, false);

    struct foreign_counts counts = foreign_pool_counts(stage.first);
    struct json_value pools = value_at(status_of(&stage), "upstream.pools");
    assert_string_equal(text_at(pools, "0.url"), "first:3333");
    assert_string_equal(text_at(pools, "0.problem"), REJECTS);
    assert_int_equal(integer_at(pools, "0.shares_accepted"), counts.accepted);
    assert_int_equal(integer_at(pools, "0.shares_rejected"), counts.rejected);
    assert_true(truth_at(pools, "1.is_in_use") && !truth_at(pools, "0.is_in_use"));
    assert_int_equal(integer_at(pools, "1.shares_accepted"), 1);

    const char *text = shoal_run(stage.node, "status");
    assert_contains(text, world_text(world, "first:3333: shares: %zu accepted, %zu rejected",
                                     counts.accepted, counts.rejected));
    assert_contains(text, REJECTS);
    struct client *client = client_with_role(stage.node, "viewer");
    assert_true(client_metric(client, "shoal_upstream_shares_rejected_total{pool=\"1\"}") ==
                (double)counts.rejected);
    assert_true(client_metric(client, "shoal_upstream_shares_accepted_total{pool=\"2\"}") == 1);
}

// Its jobs, which prove that other failures have ended, say nothing about its answers.
WORLD_TEST(rejecting_pool_gets_the_slow_miner_back_only_after_its_suspension)
{
    struct stage stage = begin(world, TWO_POOLS);
    reject_four_of_five_until_it_fails(&stage, 40 * SECOND);
    world_advance(world, 9 * MINUTE);
    assert_int_equal(foreign_pool_counts(stage.first).connections, 1);
    world_until(world, rig_works_on(stage.rig, foreign_pool_tip(stage.first)), 8 * MINUTE);
    assert_true(json_is_null(value_at(status_of(&stage), "upstream.pools.0.problem")));
    send_share(&stage, stage.rig, true); // the earlier rejections no longer count
    assert_int_equal(shoal_logged(stage.node, FAILED), 1);
}

// The slow miner has sent too few shares for a verdict of its own.
WORLD_TEST(miners_reach_their_backup_pool_if_the_only_pool_rejects)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct stage stage = begin(world, ONE_POOL "\nnotify = http://hook/shoal");
    struct rig *slow = add_miner(&stage, "ben.slow");
    for (int i = 0; i < 2; i++) {
        world_advance(world, MINUTE);
        send_share(&stage, slow, true);
    }
    reject_four_of_five_until_it_fails(&stage, 10 * SECOND);
    world_until(world, !rig_is_connected(stage.rig) && !rig_is_connected(slow), 70 * SECOND);
    world_advance(world, 8 * MINUTE);
    assert_false(rig_connect(stage.rig));
    assert_string_equal(text_at(status_of(&stage), "upstream.problem"), "first:3333: " REJECTS);
    assert_int_equal(inbox_count(hook, "Fall-back to first:3333 failed: " REJECTS), 1);

    world_advance(world, 2 * MINUTE);
    send_share(&stage, add_miner(&stage, "ana.again"), false);
}

// ckpool ends connections whose shares it rejects, often before a slow miner has sent enough.
WORLD_TEST(rejections_add_up_over_several_connections)
{
    struct stage stage = begin(world, TWO_POOLS);
    for (int i = 0; i < 12; i++) {
        foreign_pool_send_reconnect(stage.first, "[]");
        world_advance(world, 20 * SECOND);
        send_share(&stage, stage.rig, true);
    }
    world_until(world, rig_works_on(stage.rig, foreign_pool_tip(stage.second)), SECOND);
}

// The pool sets one difficulty for the connection, so each of its miners seldom finds a share.
WORLD_TEST(pool_that_rejects_the_rare_shares_of_many_miners_is_left)
{
    struct stage stage = begin(world, TWO_POOLS "\nupstream-user = account");
    struct rig *rigs[15];
    for (size_t i = 0; i < 15; i++)
        rigs[i] = add_miner(&stage, world_text(world, "ana.rig%zu", i));
    for (size_t i = 0; i < 15; i++) {
        assert_first_has_not_failed(&stage);
        world_advance(world, 5 * SECOND);
        send_share(&stage, rigs[i], i % 5 != 0);
    }
    world_until(world, rig_works_on(stage.rig, foreign_pool_tip(stage.second)), SECOND);
}

WORLD_TEST(bursts_of_stale_shares_do_not_fail_a_pool)
{
    struct stage stage = begin(world, TWO_POOLS);
    for (int block = 0; block < 15; block++) {
        struct rig_share shares[3];
        for (size_t i = 0; i < 3; i++)
            shares[i] = rig_find_difficulty(stage.rig, DIFFICULTY);
        foreign_pool_send_job(stage.first, true);
        world_advance(world, SECOND);
        for (size_t i = 0; i < 3; i++)
            assert_string_equal(rig_send(stage.rig, &shares[i]), "accepted");
        world_advance(world, 20 * SECOND);
    }
    assert_int_equal(integer_at(status_of(&stage), "upstream.pools.0.shares_rejected"), 45);
    assert_first_has_not_failed(&stage);
}

WORLD_TEST(login_whose_shares_are_rejected_leaves_the_pool_alone)
{
    struct stage stage = begin(world, TWO_POOLS);
    struct rig *broken = add_miner(&stage, "ben.broken");
    for (int i = 0; i < 12; i++) {
        assert_first_has_not_failed(&stage);
        world_advance(world, 5 * SECOND);
        send_share(&stage, stage.rig, i == 11); // one rejection is chance
        send_share(&stage, broken, true);
    }
    world_until(world, rig_works_on(broken, foreign_pool_tip(stage.second)), SECOND);
    assert_true(rig_works_on(stage.rig, foreign_pool_tip(stage.first)));
    assert_int_equal(shoal_logged(stage.node, FAILED), 0);
    assert_string_equal(alert_severity(stage.node, "upstream_rejects"), "warning");
    assert_contains(text_at(status_of(&stage), "upstream.warning"), REJECTS);
    const char *named = world_text(world, "miner=%s reason=", rig_user(broken));
    assert_int_equal(shoal_logged(stage.node, named), 1);
}

// With an account, both miners use one connection to the pool.
WORLD_TEST(login_stays_while_the_pool_accepts_most_of_its_shares)
{
    struct stage stage = begin(world, TWO_POOLS "\nupstream-user = account\nupstream-allow = all");
    struct rig *broken = add_miner(&stage, "ben.broken");
    for (int i = 0; i < 40; i++) {
        send_share(&stage, broken, true);
        send_share(&stage, stage.rig, false);
        send_share(&stage, stage.rig, false);
        world_advance(world, 5 * SECOND);
    }
    assert_first_has_not_failed(&stage);
    assert_int_equal(foreign_pool_counts(stage.first).connections, 1);
}

WORLD_TEST(suspension_ends_all_connections_to_its_pool_and_no_other)
{
    struct stage stage = begin(world, TWO_POOLS);
    struct foreign_settings *settings = foreign_pool_settings(stage.first);
    struct rig *elsewhere = rig_new(stage.node, &(struct rig_options){.name = "ben.rig"});
    struct rig *late = rig_new(stage.node, &(struct rig_options){.name = "cho.rig"});
    settings->refused_user = rig_user(elsewhere);
    assert_true(rig_connect(elsewhere));
    for (int i = 0; i < 11; i++) {
        world_advance(world, 5 * SECOND);
        send_share(&stage, elsewhere, false);
        send_share(&stage, stage.rig, true);
    }
    settings->fault = FOREIGN_SILENT;
    assert_true(rig_connect(late));
    world_advance(world, 5 * SECOND);
    send_share(&stage, stage.rig, true);
    settings->fault = FOREIGN_WORKS;
    foreign_pool_send_job(stage.first, false);
    world_advance(world, SECOND);
    assert_true(rig_works_on(late, foreign_pool_tip(stage.second)));
    assert_string_equal(text_at(status_of(&stage), "upstream.pools.0.problem"), REJECTS);
    assert_int_equal(foreign_pool_counts(stage.second).connections, 3);
}

// The pool sends a job right behind the answer that suspends it. Connections that still wait for
// their first job receive it in the same turn of the node's loop.
static void suspend_with_a_job(const struct stage *stage, struct rig *rig)
{
    foreign_pool_settings(stage->first)->fault = FOREIGN_WORKS;
    foreign_pool_settings(stage->first)->sends_job_after_share = true;
    send_share(stage, rig, true);
    world_advance(stage->world, SECOND);
    assert_string_equal(text_at(status_of(stage), "upstream.pools.0.problem"), REJECTS);
}

static void reject_eleven_shares(const struct stage *stage, struct rig *rig)
{
    for (int i = 0; i < 11; i++) {
        send_share(stage, rig, true);
        world_advance(stage->world, 5 * SECOND);
    }
}

WORLD_TEST(first_job_of_a_login_does_not_clear_a_pool_that_was_just_suspended)
{
    struct stage stage = begin(world, TWO_POOLS);
    reject_eleven_shares(&stage, stage.rig);
    foreign_pool_settings(stage.first)->fault = FOREIGN_SILENT;
    foreign_pool_send_reconnect(stage.first, "[]");
    world_advance(world, SECOND);
    assert_int_equal(foreign_pool_counts(stage.first).open, 2);
    suspend_with_a_job(&stage, stage.rig);
}

// The node has chosen the second pool, and tests the first. One miner works there already, because
// the second refuses its name.
WORLD_TEST(first_job_of_a_test_does_not_clear_a_pool_that_was_just_suspended)
{
    struct stage stage = begin(world, TWO_POOLS);
    struct rig *refused = rig_new(stage.node, &(struct rig_options){.name = "ben.rig"});
    foreign_pool_settings(stage.second)->refused_user = rig_user(refused);
    foreign_pool_stop(stage.first);
    world_until(world, rig_works_on(stage.rig, foreign_pool_tip(stage.second)), MINUTE);
    foreign_pool_start(stage.first);
    assert_true(rig_connect(refused));
    world_until(world, rig_works_on(refused, foreign_pool_tip(stage.first)), MINUTE);
    reject_eleven_shares(&stage, refused);
    foreign_pool_settings(stage.first)->fault = FOREIGN_SILENT;
    world_until(world, foreign_pool_counts(stage.first).open == 2, MINUTE);
    world_advance(world, SECOND);
    assert_true(rig_works_on(stage.rig, foreign_pool_tip(stage.second)));
    suspend_with_a_job(&stage, refused);
}

WORLD_TEST(late_answer_does_not_count_for_the_pool_that_has_taken_the_place)
{
    struct stage stage = begin(world, ONE_POOL);
    struct rig_share share = rig_find_difficulty(stage.rig, DIFFICULTY);
    shoal_configure(stage.node, "upstream-url = second:3333");
    shoal_reload(stage.node);
    assert_string_equal(rig_send(stage.rig, &share), "accepted");
    assert_int_equal(foreign_pool_counts(stage.first).accepted, 1);
    assert_int_equal(integer_at(status_of(&stage), "upstream.pools.0.shares_accepted"), 0);
}

WORLD_TEST(visitors_do_not_read_the_account_in_the_words_of_a_pool)
{
    static const char *const documents[] = {"status", "miners", "notified"};
    for (int refuses = 0; refuses < 2; refuses++) {
        struct stage stage = begin(world, ONE_POOL "\nupstream-user = Smith_{worker}");
        foreign_pool_settings(stage.first)->error = "24,\"Account smith is locked\"";
        if (refuses) {
            foreign_pool_settings(stage.first)->fault = FOREIGN_REFUSES;
            rig_dial(rig_new(stage.node, &(struct rig_options){.name = "ana.other"}));
        } else {
            reject_four_of_five_until_it_fails(&stage, SECOND);
        }
        world_advance(world, 2 * MINUTE);
        struct client *visitor = client_new(stage.node, "visitor");
        assert_contains(client_get(visitor, "status").text, "Account ***** is locked");
        for (size_t i = 0; i < sizeof(documents) / sizeof(documents[0]); i++)
            assert_null(strstr(client_get(visitor, documents[i]).text, "mith"));
        world = world_begin_again(world);
    }
}

// No search of the finished sentence could tell this URL from that of the pool, which is public.
// The full stop after it divides the private part between the title and the text of a notification.
WORLD_TEST(url_in_the_words_of_a_pool_is_only_for_the_owner_also_after_a_restart)
{
    static const char *const documents[] = {"status", "notified"};
    static const char *const values[] = {"stratum+tcp://anna.example", "It is in Oslo"};
    struct inbox *hook = inbox_new(world, "hook");
    struct stage stage = begin(world, ONE_POOL "\nnotify = http://hook/");
    foreign_pool_settings(stage.first)->error =
        world_text(world, "24,\"use %s. %s\"", values[0], values[1]);
    reject_four_of_five_until_it_fails(&stage, SECOND);
    world_advance(world, 3 * MINUTE);
    for (size_t i = 0; i < 2; i++) {
        const char *public = client_get(client_new(stage.node, "visitor"), documents[i]).text;
        const char *private = client_get(client_with_role(stage.node, "viewer"), documents[i]).text;
        assert_contains(public, "use [hidden]");
        for (size_t j = 0; j < 2; j++) {
            assert_null(strstr(public, values[j]));
            assert_contains(private, values[j]);
            assert_true(inbox_count(hook, values[j]) > 0);
        }
        shoal_stop(stage.node);
        shoal_start(stage.node);
    }
}

static void send_any_share(void *context)
{
    const struct stage *stage = context;
    if (!rig_has_job(stage->rig))
        return;
    struct rig_share share = rig_find_difficulty(stage->rig, DIFFICULTY);
    rig_send(stage->rig, &share);
}

// The miner stays at the second pool between the attempts.
WORLD_TEST(only_an_accepted_share_solves_a_pool_that_rejects)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct stage stage = begin(world, TWO_POOLS "\nnotify = http://hook/");
    const struct lasting lasting = {stage.node,
                                    hook,
                                    stage.rig,
                                    send_any_share,
                                    &stage,
                                    .limit_ms = 2 * HOUR,
                                    .span_ms = 30 * MINUTE};
    foreign_pool_settings(stage.first)->fault = FOREIGN_REJECTS;
    lasting_keep("upstream_rejects", &lasting);
    foreign_pool_settings(stage.first)->fault = FOREIGN_WORKS;
    lasting_end("upstream_rejects", &lasting);
}
