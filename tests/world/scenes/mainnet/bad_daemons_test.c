// On a main network, no device stays on the work of a full node that is known to be wrong.
#include "tests/world/scenes/loans/loans.h"
#include "tests/world/scenes/mainnet/home.h"

#define DEBIAN_LITECOIN 210201

static struct home begin(struct world *world, enum mainnet_kind kind)
{
    struct home home = home_prepare(world, kind, WAY_FILE, WAY_FILE);
    for (enum coin coin = 0; coin < COINS_COUNT && home.daemons[coin] != nullptr; coin++)
        home_start_daemon(&home, coin);
    home_add_rig(&home, "ana", LOGIN_ADDRESS);
    return home;
}

static bool works_for_pool(const struct home *home)
{
    return rig_has_job(home->rigs[0]) && mainnet_reports(home->node, "choice.jobs", "pool") &&
           hash_equal(&rig_job(home->rigs[0])->prev,
                      &mainnet_tip(&home->net.daemon->state.chain)->id);
}

static void start_mining(struct home *home)
{
    shoal_start(home->node);
    home_pass(home, 3 * MINUTE);
    assert_true(works_for_pool(home));
}

WORLD_TEST(miners_leave_a_full_node_that_is_far_behind_for_half_an_hour)
{
    struct home home = begin(world, MAINNET_LITECOIN);
    start_mining(&home);
    home.is_stalled[COIN_OWN] = true;
    home_pass(&home, 27 * MINUTE);
    assert_true(mainnet_reports(home.node, "choice.code", "daemon_behind"));
    assert_true(rig_has_job(home.rigs[0]));
    home_pass(&home, 5 * MINUTE);
    for (int run = 0; run < 2; run++) {
        assert_false(rig_has_job(home.rigs[0]));
        assert_true(mainnet_reports(home.node, "alerts.0.code", "daemon_behind"));
        assert_true(mainnet_reports(home.node, "alerts.0.severity", "loss"));
        shoal_stop(home.node);
        shoal_start(home.node);
        home_pass(&home, MINUTE);
    }
    home.is_stalled[COIN_OWN] = false;
    home_pass(&home, 2 * MINUTE);
    assert_true(works_for_pool(&home));
}

WORLD_TEST(lead_of_five_blocks_disconnects_nobody)
{
    struct home home = begin(world, MAINNET_BITCOIN);
    start_mining(&home);
    for (int i = 0; i < 5; i++)
        mainnet_daemon_mine(home.net.daemon);
    world_advance(world, 40 * MINUTE);
    assert_true(mainnet_reports(home.node, "choice.code", "daemon_behind"));
    assert_true(mainnet_reports(home.node, "choice.jobs", "solo"));
    mainnet_daemon_mine(home.net.daemon);
    world_until(world, mainnet_reports(home.node, "choice.jobs", "none"), 2 * MINUTE);
}

WORLD_TEST(stalled_dogecoin_core_disconnects_nobody)
{
    struct home home = begin(world, MAINNET_LITECOIN);
    start_mining(&home);
    home.is_stalled[COIN_AUX] = true;
    home_pass(&home, HOUR);
    assert_true(works_for_pool(&home) && home_has_alert(&home, "aux_daemon_behind"));
}

static bool mines_dogecoin(const struct home *home)
{
    bool has_job = json_is_present(value_at(shoal_ask(home->node, "status"), "job.aux.height"));
    assert_true(works_for_pool(home));
    assert_int_equal(home_has_alert(home, "aux_daemon_behind"), !has_job);
    return has_job;
}

WORLD_TEST(restart_does_not_hide_a_stalled_dogecoin_core)
{
    struct home home = begin(world, MAINNET_LITECOIN);
    start_mining(&home);
    home_pass(&home, 12 * MINUTE);
    home.is_stalled[COIN_AUX] = true;
    for (int minutes = 12; minutes <= 24; minutes += 12) {
        home_pass(&home, 10 * MINUTE);
        shoal_stop(home.node);
        shoal_start(home.node);
        home_pass(&home, 2 * MINUTE);
        assert_int_equal(mines_dogecoin(&home), minutes < 20);
    }
    home.is_stalled[COIN_AUX] = false;
    home_pass(&home, MINUTE);
    assert_true(mines_dogecoin(&home));
}

WORLD_TEST(crawling_dogecoin_core_gives_no_dogecoin_work_until_it_has_caught_up)
{
    struct home home = begin(world, MAINNET_LITECOIN);
    start_mining(&home);
    home_pass(&home, 12 * MINUTE);
    home.is_stalled[COIN_AUX] = true;
    for (int minutes = 15; minutes <= 75; minutes += 15) {
        home_pass(&home, 14 * MINUTE);
        mainnet_daemon_mine(home.daemons[COIN_AUX]);
        home_pass(&home, MINUTE);
        assert_int_equal(mines_dogecoin(&home), minutes < 40);
    }
    for (int i = 0; i < 6; i++)
        mainnet_daemon_mine(home.daemons[COIN_AUX]);
    home_pass(&home, MINUTE);
    assert_true(mines_dogecoin(&home));
}

WORLD_TEST(release_without_a_consensus_rule_counts_as_forked)
{
    struct home home = begin(world, MAINNET_LITECOIN);
    struct mainnet_state *state = &home.daemons[COIN_OWN]->state;
    state->version = DEBIAN_LITECOIN;
    shoal_start(home.node);
    home_pass(&home, 3 * MINUTE);
    assert_true(rig_has_job(home.rigs[0]) && mainnet_reports(home.node, "choice.jobs", "solo"));
    assert_true(home_has_alert(&home, "daemon_version"));

    home_add_pool(&home);
    shoal_reload(home.node);
    home_pass(&home, MINUTE);
    assert_true(rig_works_on(home.rigs[0], foreign_pool_tip(home.pool)));

    state->version = 210507; // it lacks only a fix
    home_pass(&home, 7 * MINUTE);
    assert_true(works_for_pool(&home) && home_has_alert(&home, "daemon_version"));
    state->version = 1;
    state->subversion = "/ltcd:0.0.1/"; // another program counts its own releases
    home_pass(&home, MINUTE);
    assert_true(works_for_pool(&home));
}

WORLD_TEST(outdated_release_yields_to_a_second_full_node)
{
    struct home home = begin(world, MAINNET_LITECOIN);
    home.daemons[COIN_OWN]->state.version = DEBIAN_LITECOIN;
    shoal_configure(home.node, "daemon = http://server\ndaemon = http://%s",
                    host_ip(home.net.daemon->host));
    start_mining(&home);
    home_pass(&home, 10 * MINUTE);
    assert_true(works_for_pool(&home));
}

WORLD_TEST(outdated_release_yields_to_a_trusted_lender)
{
    struct home home = begin(world, MAINNET_LITECOIN);
    home.daemons[COIN_OWN]->state.version = DEBIAN_LITECOIN;
    shoal_configure(home.node, "borrow-templates = 1\nlender = %s", loans_key(home.net.node));
    start_mining(&home);
    assert_true(mainnet_reports(home.node, "choice.source", "peers"));
    mainnet_find_block(&home.net, home.rigs[0]);
    home.daemons[COIN_OWN]->state.version = 0;
    home_pass(&home, MINUTE);
    assert_true(works_for_pool(&home) && mainnet_reports(home.node, "choice.source", "daemon"));
}

WORLD_TEST(knots_that_has_left_bitcoin_gives_no_work)
{
    struct home home = begin(world, MAINNET_BITCOIN);
    home.daemons[COIN_OWN]->state.subversion = "/Satoshi:29.4.0/Knots:20260508/";
    shoal_start(home.node);
    home_pass(&home, 30 * SECOND);
    assert_false(rig_has_job(home.rigs[0]));
    home_pass(&home, 3 * MINUTE);
    assert_true(mainnet_reports(home.node, "alerts.0.code", "daemon"));
    home.daemons[COIN_OWN]->state.subversion = nullptr;
    home_pass(&home, 3 * MINUTE);
    assert_true(works_for_pool(&home));
}
