// The states of a private club of two: each node and each full node is on or off, with and without
// a fall-back pool, before and after a restart. What the owner reads must fit the miner's real job.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

#define ONE_PROTOCOL "no message depends on it"
#define SECRET       "5ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2"

enum full_node { FULL_NODE_WORKS, FULL_NODE_IS_OFF, FULL_NODE_NONE, FULL_NODE_STATES };
enum friend { FRIEND_WORKS, FRIEND_LACKS_FULL_NODE, FRIEND_IS_OFF, FRIEND_STATES };
enum job { JOB_NONE, JOB_FALL_BACK, JOB_SOLO, JOB_POOL, JOBS };

static const char *const job_phrases[JOBS] = {"Miners get no work", "Miners work for other",
                                              "Miners mine solo", "Mining continues"};

struct state {
    bool is_founder, has_fall_back, has_restarted;
    enum full_node full_node;
    enum friend friend;
};

struct home {
    struct shoal *node;
    struct coin_daemon *daemon;
    struct rig *rig;
};

struct club {
    struct scene scene;
    struct home own, friend;
    struct inbox *phone;
};

static struct club found_club(struct world *world, struct state state)
{
    struct club club = {.scene = scene_prepare(world), .phone = inbox_new(world, "phone")};
    struct home *founder = state.is_founder ? &club.own : &club.friend;
    struct home *member = state.is_founder ? &club.friend : &club.own;
    founder->node = club.scene.node;
    member->node = scene_add_node(&club.scene, "member");
    for (struct home *home = &club.own; home <= &club.friend; home++) {
        home->daemon = coin_daemon_new(world, home == founder ? "anas" : "bens", "devchain");
        coin_daemon_connect(home->daemon, club.scene.daemon);
        shoal_configure(home->node, "secret = " SECRET "\nborrow-templates = 1\ndaemon = %s",
                        coin_daemon_url(home->daemon));
    }
    if (state.full_node == FULL_NODE_NONE)
        shoal_configure(club.own.node, "daemon =");
    shoal_configure(club.own.node, "notify = http://phone/");
    if (state.has_fall_back)
        shoal_configure(club.own.node, "upstream-url = %s\nupstream-user = {address}.{worker}",
                        foreign_pool_url(foreign_pool_new(world, "other")));
    scene_start(&club.scene);
    scene_wake_pool(&club.scene);
    shoal_seed(member->node, founder->node);
    shoal_start(member->node);
    scene_await_work(member->node);
    world_until(world, node_height(member->node) == 1, MINUTE);
    founder->rig = club.scene.rig;
    member->rig = rig_start(member->node, "ben.rig");
    rig_submit(member->rig, SHARE_LINK);
    world_advance(world, SECOND);
    rig_submit(founder->rig, SHARE_LINK);
    scene_share_payouts(&club.scene);
    world_advance(world, 3 * MINUTE);
    assert_true(rig_connect(club.own.rig));
    return club;
}

static void enter(struct club *club, struct state state)
{
    if (state.full_node == FULL_NODE_IS_OFF)
        coin_daemon_stop(club->own.daemon);
    if (state.friend == FRIEND_LACKS_FULL_NODE)
        coin_daemon_stop(club->friend.daemon);
    if (state.friend == FRIEND_IS_OFF)
        shoal_stop(club->friend.node);
    if (state.has_restarted) {
        shoal_stop(club->own.node);
        shoal_start(club->own.node);
    }
}

static void pass_minutes(const struct club *club, int minutes)
{
    for (int minute = 1; minute <= minutes; minute++) {
        if (!rig_is_connected(club->own.rig))
            rig_dial(club->own.rig);
        world_advance(club->scene.world, MINUTE);
        if (minute % 5 == 0)
            coin_daemon_mine(club->scene.daemon, 1);
    }
}

static enum job find_job(const struct club *club)
{
    if (!rig_has_job(club->own.rig))
        return JOB_NONE;
    if (rig_job(club->own.rig)->bits == FOREIGN_POOL_BITS)
        return JOB_FALL_BACK;
    int64_t links = node_height(club->own.node);
    rig_submit(club->own.rig, SHARE_LINK);
    world_advance(club->scene.world, SECOND);
    return node_height(club->own.node) > links ? JOB_POOL : JOB_SOLO;
}

static enum job expected_job(struct state state)
{
    bool has_templates = state.full_node == FULL_NODE_WORKS || state.friend == FRIEND_WORKS;
    if (has_templates && state.friend != FRIEND_IS_OFF)
        return JOB_POOL;
    return state.has_fall_back ? JOB_FALL_BACK : has_templates ? JOB_SOLO : JOB_NONE;
}

static struct json_value find_alert(struct json_value status, const char *code)
{
    struct json_value alert = json_first(json_get(status, "alerts"));
    while (json_exists(alert) && !json_text_equals(json_get(alert, "code"), code))
        alert = json_next(alert);
    return alert;
}

// The seed is right, so the link does not lead to it.
static void check_alone(struct json_value alert, struct state state, enum job job)
{
    static const char *const effects[] = {
        [JOB_NONE] = "no work", [JOB_FALL_BACK] = "fall-back", [JOB_SOLO] = "solo"};
    bool is_borrower = state.full_node == FULL_NODE_NONE;
    assert_contains(text_at(alert, "effect"), effects[job]);
    assert_string_equal(text_at(alert, "action.href"),
                        is_borrower ? "#/settings/daemon"
                                    : "#/manual/joining?at=while-you-are-alone");
    assert_int_equal(strstr(text_at(alert, "advice"), "(set daemon)") != nullptr, is_borrower);
    assert_int_equal(strstr(text_at(alert, "advice"), "(upstream-url)") != nullptr,
                     is_borrower && !state.has_fall_back);
}

static void check_codes(struct json_value status, struct state state, enum job job)
{
    bool lacks_lender = state.full_node == FULL_NODE_NONE && state.friend == FRIEND_LACKS_FULL_NODE;
    assert_int_equal(json_exists(find_alert(status, "network")), state.friend == FRIEND_IS_OFF);
    assert_int_equal(json_exists(find_alert(status, "daemon")),
                     state.full_node == FULL_NODE_IS_OFF);
    assert_int_equal(json_exists(find_alert(status, "no_lender")), lacks_lender);
    if (state.friend == FRIEND_IS_OFF)
        check_alone(find_alert(status, "network"), state, job);
    if (lacks_lender) // The friend's full node is the likely cause.
        assert_int_equal(
            strncmp(text_at(find_alert(status, "no_lender"), "advice"), "To borrow", 9), 0);
    assert_int_equal(json_text_equals(value_at(status, "verdict.severity"), "loss"),
                     job == JOB_NONE);
}

// Each text names the real job, and no other one. It needs none while the pool works as usual.
static void check_words(const char *text, enum job job)
{
    for (enum job each = 0; each < JOBS; each++) {
        if ((strstr(text, job_phrases[each]) != nullptr) != (each == job && job != JOB_POOL))
            fail_msg("the job is \"%s\", but the owner reads: %s", job_phrases[job], text);
    }
    const char *secret = strstr(text, "secret");
    assert_true(secret == nullptr || strstr(text, "may be off") < secret);
}

// In the first minute, most alerts still wait, and a lost lender's last template is in use.
static void check_first_words(const struct club *club, struct state state)
{
    for (int turn = 0; turn < 4; turn++) {
        if (!rig_is_connected(club->own.rig))
            rig_dial(club->own.rig);
        world_advance(club->scene.world, 15 * SECOND);
        if (rig_has_job(club->own.rig) && rig_job(club->own.rig)->bits != FOREIGN_POOL_BITS)
            rig_submit(club->own.rig, SHARE_PLAIN);
        struct json_value status = shoal_ask(club->own.node, "status");
        const char *jobs = text_at(status, "choice.jobs");
        const char *text = json_as_text(club->scene.world, status);
        if (strcmp(jobs, "none") != 0)
            assert_null(strstr(text, "This node has no"));
        if (strcmp(jobs, "solo") == 0 && !state.has_fall_back && rig_has_job(club->own.rig))
            assert_contains(json_as_text(club->scene.world, json_get(status, "verdict")),
                            job_phrases[JOB_SOLO]);
        struct json_value lack = find_alert(status, "no_lender");
        if (json_exists(lack)) // The friend is the likely cause.
            assert_int_equal(strncmp(text_at(lack, "advice"), "To borrow", 9), 0);
    }
}

// With WORLD_LOG, it prints the state, the real job, and the first alert.
static void play(struct world *world, struct state state)
{
    static const char *const full_nodes[] = {"on", "off", "none"};
    static const char *const friends[] = {"on", "on, full node off", "off"};
    struct club club = found_club(world, state);
    enter(&club, state);
    check_first_words(&club, state);
    pass_minutes(&club, 3);
    enum job job = find_job(&club);
    check_words(json_as_text(world, inbox_messages(club.phone, "")), job);
    check_words(json_as_text(world, json_get(shoal_ask(club.own.node, "status"), "alerts")), job);
    pass_minutes(&club, 16);
    job = find_job(&club);
    assert_int_equal(job, expected_job(state));
    struct json_value status = shoal_ask(club.own.node, "status");
    check_codes(status, state, job);
    if (state.friend == FRIEND_IS_OFF) // Only a member with a full node can mine alone.
        assert_int_equal(strstr(text_at(find_alert(status, "network"), "advice"),
                                "shoal first-node on") != nullptr,
                         state.full_node != FULL_NODE_NONE);
    check_words(json_as_text(world, json_get(status, "alerts")), job);
    const char *payouts = shoal_run(club.own.node, "payouts");
    assert_int_equal(strstr(payouts, "paid exactly") != nullptr, job == JOB_POOL);
    assert_int_equal(strstr(payouts, "mines solo") != nullptr, job == JOB_SOLO);
    assert_null(strstr(payouts, " 0.00000000"));
    const char *outlook =
        text_at(shoal_ask(club.own.node, "{\"command\":\"address\",\"address\":\"%s\"}",
                          rig_address(club.own.rig)),
                "explanation");
    assert_int_equal(strstr(outlook, "pays exactly") != nullptr, job == JOB_POOL);
    assert_int_equal(strstr(outlook, "mine solo") != nullptr, job == JOB_SOLO);
    if (getenv("WORLD_LOG") != nullptr)
        printf("%s, full node %s, friend %s%s%s: %s: %s\n", state.is_founder ? "founder" : "member",
               full_nodes[state.full_node], friends[state.friend],
               state.has_fall_back ? ", fall-back pool" : "",
               state.has_restarted ? ", restarted" : "", job_phrases[job],
               json_as_text(world, json_get(status, "alerts")));
}

WORLD_TEST_V1(messages_fit_the_jobs_in_each_state, ONE_PROTOCOL)
{
    for (unsigned i = 0; i < 8 * FULL_NODE_STATES * FRIEND_STATES; i++) {
        const struct state state = {.has_restarted = i & 1,
                                    .has_fall_back = i & 2,
                                    .is_founder = i & 4,
                                    .full_node = i / 8 % FULL_NODE_STATES,
                                    .friend = i / 8 / FULL_NODE_STATES};
        if (!state.is_founder || state.full_node != FULL_NODE_NONE)
            play(world = world_begin_again(world), state);
    }
}

WORLD_TEST_V1(member_that_has_lost_its_borrowed_dogecoin_is_told_that_first, ONE_PROTOCOL)
{
    struct scene scene = scene_prepare_merged(world);
    struct inbox *phone = inbox_new(world, "phone");
    struct shoal *member = scene_add_node(&scene, "member");
    shoal_configure(scene.node, "secret = " SECRET);
    shoal_configure(member, "secret = " SECRET "\naux-daemon =\nborrow-templates = 1\n"
                            "notify = http://phone/");
    scene_start(&scene);
    scene_wake_pool(&scene);
    shoal_seed(member, scene.node);
    shoal_start(member);
    world_advance(world, 20 * SECOND);
    struct rig *rig = rig_start(member, "ben.rig");
    assert_string_equal(text_at(shoal_ask(member, "status"), "choice.aux_source"), "peers");
    shoal_stop(scene.node);
    shoal_stop(member);
    shoal_start(member);
    world_advance(world, 10 * SECOND);
    assert_true(rig_connect(rig));
    rig_submit(rig, SHARE_LINK);
    world_advance(world, 4 * MINUTE);
    assert_true(rig_has_job(rig));
    assert_string_equal(text_at(shoal_ask(member, "status"), "verdict.code"), "aux_no_lender");
    assert_string_equal(text_at(inbox_messages(phone, ""), "0.body.code"), "aux_no_lender");
}
