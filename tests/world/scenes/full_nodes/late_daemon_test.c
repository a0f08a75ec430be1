// A full node gets each block late, while a peer mines on time.
#include <math.h>
#include "tests/world/command.h"
#include "tests/world/scenes/loans/loans.h"
#include "tests/world/scenes/full_nodes/two_homes.h"

#define OWN_PROTOCOL "each model has its own protocol"
#define LOOK_MS      (5 * SECOND)

// Parts of the time in which the owner's miner had a job on an old block.
struct seen {
    double old;
    double known; // while its node had a newer header
};

// The chain has no forks, so the number of the node's headers tells the best one.
static struct seen watch(struct two_homes *homes, int64_t duration_ms)
{
    struct seen seen = {0, 0};
    const double part = (double)LOOK_MS / (double)duration_ms;
    for (int64_t ms = 0; ms < duration_ms; ms += LOOK_MS) {
        homes_run(homes, LOOK_MS);
        if (rig_works_on(homes->own.rig, coin_daemon_tip(homes->peer.daemon).id))
            continue;
        int64_t best = (int64_t)homes_figure(homes, "counts.headers") - 1;
        seen.old += part;
        if (!rig_works_on(homes->own.rig, coin_daemon_block(homes->peer.daemon, best).id))
            seen.known += part;
    }
    return seen;
}

// The waste is a loss, and so gives its code to a message that it shares with the late daemon.
static size_t told_of_delay(const struct two_homes *homes)
{
    return inbox_count(homes->hook, "gets new blocks late");
}

// Only all-clears count: the beginning has this code too, if the waste is found at another time.
static size_t told_of_aux_end(const struct two_homes *homes)
{
    struct json_value messages = inbox_messages(homes->hook, "\"code\":\"aux_daemon_late\"");
    size_t count = 0;
    for (struct json_value each = json_first(messages); json_exists(each); each = json_next(each))
        count += json_text_equals(value_at(each, "body.event"), "solved") ? 1 : 0;
    return count;
}

static void assert_measured_then_bridged(struct world *world, enum homes_coin coin,
                                         int64_t delay_ms, int64_t period_ms)
{
    struct two_homes homes = homes_prepare(world, coin);
    homes_start(&homes);
    coin_daemon_set_delay(homes.own.daemon, delay_ms);
    const struct seen seen = watch(&homes, period_ms);
    double shown = 1 - homes_figure(&homes, "efficiency.useful_part");
    print_message("on old blocks %.1f %%, after the header %.1f %%, shown %.1f %%\n",
                  100 * seen.old, 100 * seen.known, 100 * shown);
    assert_true(fabs(shown - seen.known) < 0.05);
    assert_true(fabs(shown - homes_figure(&homes, "efficiency.late_part")) < 0.001);
    assert_true(homes_figure(&homes, "efficiency.unchecked_part") < 0.05);
    if (seen.known > 0.15) {
        assert_string_equal(homes_alert(&homes, "work_wasted"), "loss");
        assert_int_not_equal(shoal_try(homes.own.node, "status --check --strict").status, 0);
    }
    assert_int_equal(told_of_delay(&homes), 1);
    assert_true(inbox_count(homes.hook, "set borrow-templates = 1") > 0);

    // A restart forgets nothing, so the lender bridges the very next delay.
    shoal_stop(homes.own.node);
    shoal_configure(homes.own.node, "borrow-templates = 1");
    shoal_start(homes.own.node);
    assert_true(watch(&homes, HOUR).old < 0.03);
    assert_int_equal(told_of_delay(&homes), 1);
    assert_int_equal(homes_told(&homes, "borrowing"), 0);
}

WORLD_TEST_V1(ten_minute_blocks_five_minutes_late, OWN_PROTOCOL)
{
    assert_measured_then_bridged(world, HOMES_BITCOIN, 5 * MINUTE, 4 * HOUR);
}

WORLD_TEST_V1(litecoin_blocks_two_minutes_late, OWN_PROTOCOL)
{
    assert_measured_then_bridged(world, HOMES_LITECOIN, 2 * MINUTE, 2 * HOUR);
}

WORLD_TEST_V1(one_minute_blocks_twenty_seconds_late, OWN_PROTOCOL)
{
    assert_measured_then_bridged(world, HOMES_FAST_CASH, 20 * SECOND, 2 * HOUR);
}

WORLD_TEST_V1(one_minute_blocks_ten_minutes_late, OWN_PROTOCOL)
{
    assert_measured_then_bridged(world, HOMES_FAST_CASH, 10 * MINUTE, 2 * HOUR);
}

WORLD_TEST_V1(late_dogecoind_yields_to_the_lender_until_it_is_fast_again, OWN_PROTOCOL)
{
    struct two_homes homes = homes_prepare(world, HOMES_LITECOIN);
    shoal_configure(homes.own.node, "borrow-templates = 1");
    homes_start(&homes);
    coin_daemon_set_delay(homes.own.aux_daemon, 2 * MINUTE);
    coin_daemon_mine(homes.peer.aux_daemon, 1); // by chance, the first block may take minutes
    homes_run(&homes, 10 * MINUTE);
    assert_true(homes_figure(&homes, "aux_efficiency.late_part") > 0.4);
    homes_run(&homes, 90 * MINUTE);
    assert_true(homes_figure(&homes, "aux_efficiency.late_part") < 0.2);
    assert_true(homes_figure(&homes, "efficiency.useful_part") > 0.99);
    assert_string_equal(homes_alert(&homes, "aux_daemon_late"), "warning");
    assert_string_equal(homes_alert(&homes, "daemon_late"), "");
    coin_daemon_set_delay(homes.own.aux_daemon, 0);
    homes_run(&homes, 150 * MINUTE);
    assert_int_equal(count_at(shoal_ask(homes.own.node, "status"), "alerts"), 0);
    assert_int_equal(homes_told(&homes, "aux_work_wasted"), 2);
    assert_int_equal(told_of_aux_end(&homes), 1);
    assert_int_equal(told_of_delay(&homes), 2);
    assert_int_equal(integer_at(shoal_ask(homes.peer.node, "status"), "lending.aux_borrowers"), 0);
}

WORLD_TEST_V1(block_found_during_a_bridged_delay_reaches_the_chain, OWN_PROTOCOL)
{
    struct two_homes homes = homes_prepare(world, HOMES_FAST_CASH);
    shoal_configure(homes.own.node, "borrow-templates = 1");
    homes_start(&homes);
    coin_daemon_set_delay(homes.own.daemon, 3 * MINUTE);
    homes_run(&homes, 30 * MINUTE);
    assert_string_equal(text_at(shoal_ask(homes.own.node, "status"), "choice.code"), "daemon_late");
    coin_daemon_mine(homes.peer.daemon, 1);
    world_advance(world, SECOND);
    const struct rig_share block = rig_find(homes.own.rig, SHARE_BLOCK);
    assert_string_equal(rig_send(homes.own.rig, &block), "accepted");
    world_advance(world, SECOND);
    assert_string_equal(coin_daemon_tip(homes.peer.daemon).id, block.block_id);
    assert_true(shoal_upgrade(homes.own.node));
    assert_true(watch(&homes, 20 * MINUTE).old < 0.03);
    assert_int_equal(homes_told(&homes, "block_lost") + homes_told(&homes, "block_rejected"), 0);

    // The counts age while the node is off.
    const struct lasting lasting = homes_lasting(&homes);
    shoal_stop(homes.own.node);
    world_advance(world, 2 * HOUR);
    coin_daemon_mine(homes.peer.daemon, 1);
    world_advance(world, 3 * MINUTE);
    shoal_start(homes.own.node);
    lasting_keep("daemon_late", &lasting);
    coin_daemon_set_delay(homes.own.daemon, 0);
    homes.miners[1].hashrate = 0; // with a miner, the end takes an hour
    rig_disconnect(homes.own.rig);
    lasting_end("daemon_late", &lasting);
}

WORLD_TEST_V1(daemon_without_a_url_stays_late_while_it_is_down, OWN_PROTOCOL)
{
    struct two_homes homes = homes_prepare(world, HOMES_FAST_CASH);
    struct coin_daemon *local =
        coin_daemon_new_bits(world, "node", COIN_DAEMON_CASH, HOMES_BLOCK_BITS);
    coin_daemon_use_usual_port(local);
    coin_daemon_connect(homes.peer.daemon, local);
    shoal_configure(homes.own.node, "daemon =\nborrow-templates = 1");
    homes_start(&homes);
    coin_daemon_set_delay(local, 3 * MINUTE);
    homes_run(&homes, 30 * MINUTE);
    coin_daemon_stop(local);
    const struct lasting lasting = homes_lasting(&homes);
    lasting_keep("daemon_late", &lasting);
    coin_daemon_set_delay(local, 0);
    coin_daemon_start(local);
    lasting_end("daemon_late", &lasting);
}

static struct two_homes begin_late(struct world *world, const char *settings)
{
    struct two_homes homes = homes_prepare(world, HOMES_FAST_CASH);
    shoal_configure(homes.own.node, "%s", settings);
    homes_start(&homes);
    coin_daemon_set_delay(homes.own.daemon, 3 * MINUTE);
    homes_run(&homes, 30 * MINUTE);
    assert_string_equal(homes_alert(&homes, "daemon_late"), "warning");
    return homes;
}

WORLD_TEST_V1(late_daemon_with_invalid_templates_stops_the_work_beside_a_loan, OWN_PROTOCOL)
{
    struct two_homes homes = begin_late(world, "borrow-templates = 1");
    coin_daemon_set_delay(homes.own.daemon, 20 * SECOND);
    coin_daemon_break(homes.own.daemon, FAULT_OVERPAY, nullptr);
    homes_run(&homes, 70 * MINUTE);
    for (int i = 0; i < 60; i++) {
        homes_run(&homes, LOOK_MS);
        assert_string_equal(text_at(shoal_ask(homes.own.node, "status"), "choice.code"),
                            "work_refused");
    }
    coin_daemon_break(homes.own.daemon, FAULT_OFF, nullptr);
    homes_run(&homes, 10 * MINUTE);
    assert_true(rig_has_job(homes.own.rig));
}

WORLD_TEST_V1(late_daemon_that_gets_no_more_blocks_has_solved_nothing, OWN_PROTOCOL)
{
    struct two_homes homes = begin_late(world, "borrow-templates = 0");
    coin_daemon_isolate(homes.own.daemon, true);
    homes_run(&homes, 150 * MINUTE);
    assert_int_equal(inbox_count(homes.hook, "\"event\":\"solved\""), 0);
    assert_true(json_is_text(value_at(shoal_ask(homes.own.node, "status"), "efficiency.note")));
}

WORLD_TEST_V1(late_daemon_that_falls_behind_again_and_again_is_reported_once, OWN_PROTOCOL)
{
    struct two_homes homes = homes_prepare(world, HOMES_LITECOIN);
    homes_start(&homes);
    homes.block_ms = INT64_MAX;
    coin_daemon_set_delay(homes.own.daemon, 8 * MINUTE);
    for (int round = 0; round < 2; round++) {
        for (int i = 0; i < 10; i++) {
            coin_daemon_mine(homes.peer.daemon, 1);
            homes_run(&homes, 2 * MINUTE);
        }
        assert_string_equal(homes_alert(&homes, "daemon_behind"), "loss");
        homes_run(&homes, 15 * MINUTE);
        assert_string_equal(homes_alert(&homes, "daemon_behind"), "");
    }
    assert_int_equal(inbox_count(homes.hook, "\"event\":\"solved\""), 0);
}

WORLD_TEST_V1(late_dogecoind_yields_to_no_stranger_and_stays_unsolved_without_peers, OWN_PROTOCOL)
{
    struct two_homes homes = homes_prepare(world, HOMES_LITECOIN);
    shoal_configure(homes.own.node, "borrow-templates = 1\nlender =");
    homes_start(&homes);
    coin_daemon_set_delay(homes.own.aux_daemon, 2 * MINUTE);
    homes_run(&homes, 30 * MINUTE);
    assert_int_equal(told_of_delay(&homes), 1);
    assert_int_equal(homes_told(&homes, "aux_work_wasted"), 1);
    assert_int_equal(integer_at(shoal_ask(homes.peer.node, "status"), "lending.aux_borrowers"), 0);
    homes.miners[0].hashrate = 0;
    homes_run(&homes, 150 * MINUTE);
    assert_string_equal(homes_alert(&homes, "aux_daemon_late"), "");
    assert_int_equal(told_of_delay(&homes), 1);
    assert_int_equal(told_of_aux_end(&homes), 0);
}

WORLD_TEST_V1(late_lender_withdraws_its_offer_only_for_a_real_delay, OWN_PROTOCOL)
{
    struct two_homes homes = homes_prepare(world, HOMES_FAST_CASH);
    shoal_configure(homes.own.node, "borrow-templates = 1");
    homes_start(&homes);
    coin_daemon_set_delay(homes.own.daemon, 3 * MINUTE);
    homes_run(&homes, 30 * MINUTE);
    coin_daemon_set_delay(homes.own.daemon, 0);
    struct shoal *friend = loans_add_borrower(&homes.own, "friend", homes.own.node);
    struct rig *rig = loans_start(&homes.own, friend, "cem");
    world_advance(world, MINUTE);
    coin_daemon_set_delay(homes.own.daemon, SECOND);
    coin_daemon_mine(homes.peer.daemon, 1);
    world_advance(world, 3 * SECOND);
    assert_string_equal(text_at(shoal_ask(friend, "status"), "borrowing.source"), "trusted");
    coin_daemon_set_delay(homes.own.daemon, 40 * SECOND);
    coin_daemon_mine(homes.peer.daemon, 1);
    world_until(world, rig_works_on(rig, coin_daemon_tip(homes.peer.daemon).id), 10 * SECOND);
}
