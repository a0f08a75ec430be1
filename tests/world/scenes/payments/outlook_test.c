// What an address is told about the next block and about past ones, against the coinbases.
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

#define ONE_PROTOCOL "no figure depends on it"
#define SECRET       "5ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2"

// All but the stranger have credit, once shared payouts have started.
enum member { POOLED, SOLOIST, STOPPED, FRIEND, STRANGER, MEMBERS_COUNT };

struct club {
    struct scene scene;
    struct shoal *friend;
    struct coin_daemon *friends_daemon;
    struct rig *rigs[MEMBERS_COUNT];
};

static struct json_value page_of(struct shoal *node, const struct rig *rig)
{
    return shoal_ask(node, "{\"command\":\"address\",\"address\":\"%s\"}", rig_address(rig));
}

static int64_t sats_at(struct json_value document, const char *path)
{
    return strtoll(text_at(document, path), nullptr, 10);
}

static int64_t paid_by_tip(const struct coin_daemon *daemon, const struct rig *rig)
{
    return coin_daemon_paid(daemon, coin_daemon_height(daemon), rig_address(rig));
}

static struct club found_club(struct world *world)
{
    struct club club = {.scene = scene_prepare(world),
                        .friends_daemon = coin_daemon_new(world, "bens", "devchain")};
    struct shoal *node = club.scene.node;
    coin_daemon_connect(club.friends_daemon, club.scene.daemon);
    club.friend = scene_add_node(&club.scene, "friend");
    shoal_configure(node, "secret = " SECRET "\nborrow-templates = 0");
    shoal_configure(club.friend, "secret = " SECRET "\ndaemon = %s",
                    coin_daemon_url(club.friends_daemon));
    scene_start(&club.scene);
    scene_wake_pool(&club.scene);
    shoal_seed(club.friend, node);
    shoal_start(club.friend);
    scene_await_work(club.friend);
    rig_disconnect(club.scene.rig);
    // At a tiny difficulty, its many links would look like work at another node.
    club.rigs[POOLED] = rig_start_with(node, "ana.rig", RIG_ANY, "d=0.00000005");
    club.rigs[SOLOIST] = rig_start(node, "sol.rig");
    club.rigs[STOPPED] = rig_start(node, "ida.rig");
    club.rigs[FRIEND] = rig_start(club.friend, "ben.rig");
    club.rigs[STRANGER] = rig_new(node, &(struct rig_options){.name = "nobody"});
    for (enum member each = POOLED; each < STRANGER; each++) {
        world_advance(world, 10 * SECOND);
        rig_submit(club.rigs[each], SHARE_LINK);
    }
    rig_disconnect(club.rigs[STOPPED]);
    rig_disconnect(club.rigs[SOLOIST]);
    world_advance(world, SECOND);
    club.rigs[SOLOIST] = rig_start_with(node, "sol.rig", RIG_ANY, "solo");
    rig_submit(club.rigs[SOLOIST], SHARE_PLAIN);
    return club;
}

// What the page promises for a block of this finder; -1: it names no exact amount.
static int64_t promise_of(struct json_value page, enum member member, enum member finder)
{
    if (member == finder && finder != FRIEND)
        return sats_at(page, "own_block_sats");
    return finder == SOLOIST ? 0 : finder == FRIEND ? -1 : sats_at(page, "next_block_sats");
}

// states: those of the members, in their order. Reads their pages, and then finds a block.
static void check_block(struct club *club, enum member finder, const char *states, bool is_shared)
{
    struct world *world = club->scene.world;
    struct json_value pages[MEMBERS_COUNT];
    const char *shown = "";
    world_advance(world, 2 * SECOND);
    if (finder == FRIEND) // A node without a full node learns of the coin's blocks from shares.
        rig_submit(club->rigs[FRIEND], SHARE_LINK);
    world_advance(world, 3 * SECOND);
    for (enum member each = 0; each < MEMBERS_COUNT; each++) {
        pages[each] = page_of(club->scene.node, club->rigs[each]);
        shown =
            world_text(world, "%s%s%s", shown, each > 0 ? " " : "", text_at(pages[each], "state"));
        assert_int_equal(number_at(pages[each], "credit_part") > 0, each != STRANGER);
    }
    assert_string_equal(shown, states);
    const struct coin_daemon *daemon = finder == FRIEND ? club->friends_daemon : club->scene.daemon;
    int64_t height = coin_daemon_height(daemon);
    rig_submit(club->rigs[finder], SHARE_BLOCK);
    assert_int_equal(coin_daemon_height(daemon), height + 1);
    for (enum member each = 0; each < MEMBERS_COUNT; each++) {
        int64_t paid = paid_by_tip(daemon, club->rigs[each]);
        int64_t promised = promise_of(pages[each], each, finder);
        bool has_payment = json_is_present(value_at(pages[each], "earnings.payment"));
        if (promised >= 0)
            assert_int_equal(promised, paid);
        if (strstr(states, "alone") != nullptr &&
            !json_is_present(value_at(pages[each], "own_block_sats")))
            assert_string_equal(text_at(pages[each], "expected_sats"), "0");
        // A miner of the pool gets a forecast for a later window beside the exact amount.
        bool has_forecast = json_text_equals(json_get(pages[each], "state"), "pool") ||
                            (each == FRIEND && is_shared);
        if (finder == SOLOIST || has_forecast)
            continue;
        double estimate = has_payment ? number_at(pages[each], "earnings.payment.sats") : 0;
        // The friend's full node has other transactions, and so other fees.
        if (fabs(estimate - (double)paid) > (finder == FRIEND ? 1e-4 : 1e-8) * (double)paid)
            fail_msg("among \"%s\", member %d expects %.0f, but gets %.0f", states, (int)each,
                     estimate, (double)paid);
    }
}

static void await_jobs(const struct club *club, const char *jobs)
{
    world_until(
        club->scene.world,
        json_text_equals(value_at(shoal_ask(club->scene.node, "status"), "choice.jobs"), jobs),
        10 * MINUTE);
}

// Lets blocks of other pools pass. Without a link between them, shared payouts pause.
static void pass_blocks(const struct club *club, bool has_links)
{
    for (int i = 0; i < 8; i++) {
        if (has_links)
            rig_submit(club->rigs[i % 2 == 0 ? POOLED : FRIEND], SHARE_LINK);
        coin_daemon_mine(club->friends_daemon, 1);
        world_advance(club->scene.world, 2 * SECOND);
    }
}

WORLD_TEST_V1(promised_payment_is_paid_in_each_state_of_plan_and_address, ONE_PROTOCOL)
{
    struct club club = found_club(world);
    struct shoal *node = club.scene.node;
    check_block(&club, POOLED, "pool solo idle elsewhere absent", false);
    check_block(&club, SOLOIST, "pool solo idle elsewhere absent", false);
    pass_blocks(&club, false);
    assert_true(truth_at(shoal_ask(node, "status"), "job.is_detached"));
    check_block(&club, POOLED, "pool solo idle elsewhere absent", false);
    pass_blocks(&club, true);
    check_block(&club, POOLED, "pool solo idle elsewhere absent", true);
    check_block(&club, SOLOIST, "pool solo idle elsewhere absent", true);

    shoal_stop(club.friend);
    await_jobs(&club, "solo");
    check_block(&club, POOLED, "alone solo idle absent absent", false);
    check_block(&club, SOLOIST, "alone solo idle absent absent", false);
    const char *text = shoal_run(node, "address %s", rig_address(club.rigs[FRIEND]));
    assert_contains(text, "\ncredit ");
    assert_null(strstr(text, "\npayment "));

    shoal_start(club.friend);
    await_jobs(&club, "pool");
    scene_await_work(club.friend);
    assert_true(rig_connect(club.rigs[FRIEND]));
    world_until(world, rig_has_job(club.rigs[FRIEND]), MINUTE);
    pass_blocks(&club, true);
    coin_daemon_stop(club.scene.daemon);
    await_jobs(&club, "none");
    for (int i = 0; i < 8; i++) // so that the window moves on
        check_block(&club, FRIEND, "idle idle idle elsewhere absent", true);

    struct foreign_pool *other = foreign_pool_new(world, "other");
    foreign_pool_settings(other)->difficulty = 1e-9;
    shoal_configure(node, "upstream-url = %s\nupstream-user = {address}.{worker}",
                    foreign_pool_url(other));
    shoal_reload(node);
    world_advance(world, MINUTE);
    rig_disconnect(club.rigs[SOLOIST]);
    rig_disconnect(club.rigs[POOLED]);
    assert_true(rig_connect(club.rigs[POOLED]));
    world_until(world, rig_has_job(club.rigs[POOLED]), MINUTE);
    struct rig_share share =
        rig_find_difficulty(club.rigs[POOLED], 1.001 * rig_difficulty(club.rigs[POOLED]));
    assert_string_equal(rig_send(club.rigs[POOLED], &share), "accepted");
    check_block(&club, FRIEND, "fall_back idle idle elsewhere absent", true);
}

WORLD_TEST_V1(address_learns_why_each_recent_block_did_not_pay_it, ONE_PROTOCOL)
{
    struct scene scene = scene_begin(world);
    struct rig *crowd[70];
    const size_t count = sizeof(crowd) / sizeof(crowd[0]);
    scene_wake_pool(&scene);
    for (size_t i = 0; i < count; i++) {
        crowd[i] = rig_start(scene.node, world_text(world, "payee%zu", i));
        rig_submit(crowd[i], SHARE_GRAIN);
        rig_disconnect(crowd[i]);
    }
    world_advance(world, MINUTE);
    rig_submit(scene.rig, SHARE_BLOCK);
    scene_share_payouts(&scene);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, MINUTE);
    size_t unlucky = 0;
    while (paid_by_tip(scene.daemon, crowd[unlucky]) > 0)
        assert_in_range(++unlucky, 0, count - 1);
    struct json_value recent = value_at(page_of(scene.node, crowd[unlucky]), "recent");
    assert_int_equal(count_at(recent, "blocks"), 2);
    assert_string_equal(text_at(recent, "blocks.0.outcome"), "not_drawn");
    assert_string_equal(text_at(recent, "blocks.1.outcome"), "finder_only");
    assert_true(number_at(recent, "blocks.0.chance") < 1 && sats_at(recent, "due_sats") > 0);
    assert_int_equal(sats_at(recent, "amount_sats"), 0);
    assert_contains(shoal_run(scene.node, "address %s", rig_address(crowd[unlucky])),
                    text_at(recent, "blocks.0.text"));
    struct rig *stranger = rig_new(scene.node, &(struct rig_options){.name = "nobody"});
    assert_string_equal(text_at(page_of(scene.node, stranger), "recent.blocks.0.outcome"),
                        "no_work");
    assert_int_equal(sats_at(page_of(scene.node, scene.rig), "recent.blocks.0.amount_sats"),
                     paid_by_tip(scene.daemon, scene.rig));
    coin_daemon_reorganise(scene.daemon, 1);
    world_advance(world, MINUTE);
    assert_string_equal(text_at(page_of(scene.node, scene.rig), "recent.blocks.0.outcome"), "lost");
}

static double statement_sum(const struct scene *scene, const char *flags)
{
    const char *text =
        shoal_run(scene->node, "statement %s --json %s", rig_address(scene->rig), flags);
    return strtod(text_at(document_parse(scene->world, text, strlen(text)), "sum"), nullptr);
}

WORLD_TEST_V1(statement_without_a_sum_divides_the_payments_of_its_period, ONE_PROTOCOL)
{
    struct scene scene = scene_prepare_merged(world);
    shoal_delay_reads(scene.node, SHOAL_ALL_LATE);
    scene_start(&scene);
    double paid = 0;
    for (int i = 0; i < 2; i++) {
        rig_submit(scene.rig, SHARE_BLOCK);
        paid += (double)paid_by_tip(scene.daemon, scene.rig) / 1e8;
        world_advance(world, MINUTE);
    }
    assert_true(paid > 0 && fabs(statement_sum(&scene, "--groups") - paid) < 1e-9);
    assert_true(statement_sum(&scene, "--decimals 0 --method pplns --last 5") == floor(paid));
    assert_true(statement_sum(&scene, "--sum 7") == 7);
    assert_true(statement_sum(&scene, "--method fixed --price 1") == 0);
    assert_true(statement_sum(&scene, "--from 2020-01-01 --to 2020-01-31") == 0);
    // Programs that ask the API without a sum keep their amounts of zero.
    struct json_value statement = shoal_ask(
        scene.node, "{\"command\":\"statement\",\"address\":\"%s\"}", rig_address(scene.rig));
    assert_string_equal(text_at(statement, "sum"), "0.00000000");
}
