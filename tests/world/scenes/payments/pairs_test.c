// Other miners name the owner's payout address with their own auxiliary addresses.
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

#define ONLY_V1 "the protocol does not affect the books"

struct club {
    struct scene scene;
    struct shoal *other;
    struct rig *stranger; // with the payout address of scene.rig
};

static struct rig *start_rig(struct shoal *node, const struct rig_options *options)
{
    struct rig *rig = rig_new(node, options);
    assert_true(rig_connect(rig));
    world_until(shoal_world(node), rig_has_job(rig), MINUTE);
    return rig;
}

// No miner has sent a share yet.
static struct club begin(struct world *world, const char *settings)
{
    struct club club = {.scene = scene_prepare_merged(world)};
    inbox_new(world, "hook");
    shoal_configure(club.scene.node, "notify = http://hook/\n%s", settings);
    scene_start(&club.scene);
    club.other = scene_add_node(&club.scene, "other");
    shoal_seed(club.other, club.scene.node);
    shoal_start(club.other);
    scene_await_work(club.other);
    club.stranger = start_rig(club.other, &(struct rig_options){"ana.thief", .aux_name = "eve"});
    return club;
}

// In a young pool, a block pays only its finder.
static void find_block(const struct club *club, struct rig *rig)
{
    rig_submit(rig, SHARE_AUX_BLOCK);
    world_advance(club->scene.world, 10 * SECOND);
}

static void confirm(const struct club *club)
{
    coin_daemon_mine(club->scene.aux_daemon, 40);
    world_advance(club->scene.world, 3 * MINUTE);
}

static struct json_value payments_of(const struct club *club, const char *address, const char *coin)
{
    return shoal_ask(club->scene.node,
                     "{\"command\":\"payments\",\"address\":\"%s\",\"coin\":\"%s\"}", address,
                     coin);
}

// Each file has either the rows of the rig's auxiliary address, or a note with their sum.
static void assert_counts(const struct club *club, const struct rig *rig, bool counts)
{
    struct world *world = club->scene.world;
    struct shoal *node = club->scene.node;
    const char *own = rig_address(club->scene.rig), *aux = rig_aux_address(rig);
    world_advance(world, 10 * SECOND); // answers are cached
    const uint64_t sats =
        strtoull(text_at(payments_of(club, aux, "aux"), "sums.0.amount_sats"), nullptr, 10);
    const char *sum =
        world_text(world, "%" PRIu64 ".%08" PRIu64 " ", sats / 100000000, sats % 100000000);
    const char *const files[] = {
        shoal_run(node, "payouts %s --csv", own), shoal_run(node, "payouts --csv"),
        client_get(client_new(node, "browser"), world_text(world, "addresses/%s/payments.csv", own))
            .text};
    assert_true(sats > 0);
    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
        assert_int_equal(strstr(files[i], world_text(world, ",%s,", aux)) != nullptr, counts);
        assert_int_equal(strstr(files[i], world_text(world, "pair add %s %s", own, aux)) == nullptr,
                         counts);
        assert_true(counts || strstr(files[i], sum) != nullptr);
    }
    struct json_value page = payments_of(club, own, "own");
    assert_int_equal(strstr(json_as_text(world, json_get(page, "related")), aux) != nullptr,
                     counts);
    assert_int_equal(strstr(json_as_text(world, json_get(page, "notes")), aux) == nullptr, counts);
}

WORLD_TEST_V1(stranger_is_left_out_of_files_news_and_the_page, ONLY_V1)
{
    struct club club = begin(world, "");
    struct rig *solo = start_rig(
        club.other, &(struct rig_options){"ana.solo", .aux_name = "mallory", .password = "solo"});
    find_block(&club, club.stranger);
    find_block(&club, club.scene.rig);
    find_block(&club, club.stranger);
    find_block(&club, solo);
    confirm(&club);
    for (int round = 0; round < 2; round++) {
        assert_counts(&club, club.scene.rig, true);
        assert_counts(&club, club.stranger, false);
        assert_counts(&club, solo, false);
        if (round > 0)
            break;
        struct json_value paid =
            value_at(shoal_ask(club.scene.node, "{\"command\":\"address\",\"address\":\"%s\"}",
                               rig_address(club.scene.rig)),
                     "aux.paid");
        assert_int_equal(json_size(paid), 1);
        assert_contains(json_as_text(world, paid), rig_aux_address(club.scene.rig));
        assert_int_equal(shoal_logged(club.scene.node, "about=payment"), 1);
        assert_int_equal(shoal_logged(club.scene.node, "about=payment count=1"), 1);
        shoal_stop(club.scene.node);
        shoal_delay_reads(club.scene.node, SHOAL_ALL_LATE);
        shoal_start(club.scene.node);
    }
    assert_null(strstr(shoal_run(club.scene.node, "payouts --csv --from 2030"), "pair add"));
}

WORLD_TEST_V1(guest_cannot_open_an_address_that_mines_without_dogecoin, ONLY_V1)
{
    struct club club = begin(world, "stratum-public = 1");
    rig_submit(
        start_rig(club.scene.node, &(struct rig_options){"ana.plain", .has_no_aux_address = true}),
        SHARE_PLAIN);
    struct rig *guest =
        start_rig(club.scene.node, &(struct rig_options){"ana.guest", .aux_name = "mallory",
                                                         .port = SHOAL_PEER_PORT});
    find_block(&club, guest);
    find_block(&club, club.stranger);
    confirm(&club);
    assert_counts(&club, guest, false);
    assert_counts(&club, club.stranger, false);
}

WORLD_TEST_V1(owner_adds_and_removes_a_pair, ONLY_V1)
{
    struct club club = begin(world, "");
    struct shoal *node = club.scene.node;
    const char *own = rig_address(club.scene.rig), *aux = rig_aux_address(club.scene.rig);
    const char *rented = rig_aux_address(club.stranger);
    assert_int_not_equal(shoal_try(node, "pair remove %s %s", own, rented).status, 0);
    find_block(&club, club.scene.rig);
    find_block(&club, club.stranger);
    shoal_run(node, "pair add %s %s", own, rented);
    shoal_run(node, "pair remove %s %s", own, aux);
    shoal_kill(node);
    shoal_start(node);
    rig_disconnect(club.scene.rig);
    scene_await_work(node);
    assert_true(rig_connect(club.scene.rig));
    world_until(world, rig_has_job(club.scene.rig), 5 * MINUTE);
    rig_submit(club.scene.rig, SHARE_PLAIN);
    confirm(&club);
    assert_counts(&club, club.stranger, true);
    assert_counts(&club, club.scene.rig, false);

    const char *body = world_text(world, "{'address':' %s','aux_address':'%s '}", own, aux);
    struct client *admin = client_with_role(node, "admin");
    assert_int_equal(client_post(client_with_role(node, "operator"), "pairs/add", body).status,
                     403);
    struct answer wrong = client_post(
        admin, "pairs/add", world_text(world, "{'address':'%s','aux_address':'D0'}", own));
    assert_int_equal(wrong.status, 400);
    assert_contains(wrong.text, "aux_address");
    assert_int_equal(client_post(admin, "pairs/add", body).status, 200);
    assert_counts(&club, club.scene.rig, true);
}

WORLD_TEST_V1(pool_of_one_coin_has_no_pairs, ONLY_V1)
{
    struct scene scene = scene_begin(world);
    const char *own = rig_address(scene.rig);
    assert_int_equal(client_post(client_with_role(scene.node, "admin"), "pairs/add",
                                 world_text(world, "{'address':'%s','aux_address':'%s'}", own, own))
                         .status,
                     409);
}
