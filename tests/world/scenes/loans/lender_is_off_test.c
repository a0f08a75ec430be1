// What the owner of a borrower reads while its lender is off.
#include <math.h>
#include <stdlib.h>
#include "tests/world/scenes/loans/loans.h"

#define ONE_PROTOCOL "no message depends on it"
#define LENDER_HELP  "#/manual/messages?at=no-work-for-miners"
#define SECRET       "5ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2"

struct club {
    struct scene scene; // its node lends
    struct shoal *node;
    struct rig *rig;
};

static struct club begin(struct scene scene)
{
    struct club club = {scene, scene_add_node(&scene, "member"), nullptr};
    shoal_configure(scene.node, "secret = " SECRET);
    shoal_configure(club.node, "secret = " SECRET "\ndaemon =\naux-daemon =");
    scene_start(&club.scene);
    scene_wake_pool(&club.scene);
    shoal_seed(club.node, scene.node);
    club.rig = loans_start(&club.scene, club.node, "ben.rig");
    rig_submit(club.rig, SHARE_LINK);
    world_advance(scene.world, 3 * MINUTE);
    return club;
}

static bool offers(const struct club *club, const char *code, const char *href)
{
    struct json_value alert = json_first(json_get(shoal_ask(club->node, "status"), "alerts"));
    while (json_exists(alert) && !json_text_equals(json_get(alert, "code"), code))
        alert = json_next(alert);
    return json_text_equals(value_at(alert, "action.href"), href);
}

WORLD_TEST_V1(button_leads_to_the_lender_that_has_stopped, ONE_PROTOCOL)
{
    const struct club club = begin(scene_prepare_merged(world));
    coin_daemon_stop(club.scene.aux_daemon);
    world_until(world, offers(&club, "aux_no_lender", LENDER_HELP), 20 * MINUTE);
    coin_daemon_stop(club.scene.daemon);
    world_until(world, offers(&club, "no_lender", LENDER_HELP), 5 * MINUTE);
}

WORLD_TEST_V1(button_leads_to_what_the_borrower_lacks, ONE_PROTOCOL)
{
    struct club club = {.scene = scene_prepare_merged(world)};
    scene_start(&club.scene);
    club.node = loans_add_borrower(&club.scene, "member", club.scene.node);
    loans_start(&club.scene, club.node, "ben.rig");
    loans_set_lending(club.scene.node, false);
    world_until(world, offers(&club, "no_lender", LENDER_HELP), 5 * MINUTE);
    loans_set_lending(club.scene.node, true);
    shoal_configure(club.node, "lender =");
    shoal_reload(club.node);
    world_until(world, offers(&club, "no_lender", "#/settings/lender"), 20 * MINUTE);
}

static struct json_value page_of(const struct club *club)
{
    return shoal_ask(club->node, "{\"command\":\"address\",\"address\":\"%s\"}",
                     rig_address(club->rig));
}

// The member has just raised its hashrate, which predicts nothing once its miner has no work.
WORLD_TEST_V1(next_payment_is_that_of_the_recorded_work, ONE_PROTOCOL)
{
    struct club club = begin(scene_prepare(world));
    for (int i = 0; i < 8; i++) {
        rig_submit(i % 4 == 0 ? club.rig : club.scene.rig, SHARE_LINK);
        world_advance(world, 30 * SECOND);
    }
    scene_share_payouts(&club.scene);
    for (int i = 0; i < 100; i++) {
        rig_submit(club.rig, SHARE_PLAIN);
        world_advance(world, SECOND);
    }
    shoal_stop(club.scene.node);
    world_until(world,
                json_text_equals(value_at(shoal_ask(club.node, "status"), "choice.jobs"), "none"),
                2 * MINUTE);
    struct json_value payee = value_at(shoal_ask(club.node, "payouts"), "upcoming.payees.1");
    assert_string_equal(text_at(payee, "address"), rig_address(club.rig));
    double recorded = strtod(text_at(payee, "expected_sats"), nullptr); // as on the Pool page
    for (int minute = 0; minute < 20; minute++) {
        rig_dial(club.rig);
        assert_true(fabs(number_at(page_of(&club), "earnings.payment.sats") - recorded) <= 1);
        world_advance(world, MINUTE);
    }
    shoal_stop(club.node);
    shoal_start(club.node);
    world_advance(world, MINUTE);
    // The node now knows no fees.
    assert_true(fabs(number_at(page_of(&club), "earnings.payment.sats") / recorded - 1) < 1e-4);
}
