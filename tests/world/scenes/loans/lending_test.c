// Honest lenders and borrowers: blocks on their way to the daemons, and the lent templates.
#include <string.h>
#include "sharechain/pool/built_in.h"
#include "tests/world/scenes/notifications/lasting.h"
#include "tests/world/scenes/loans/loans.h"

#define RECEIVED "block received from peer"

struct loan {
    struct scene scene; // its node lends
    struct shoal *borrower;
    struct rig *rig; // of the borrower
};

static struct loan begin(struct scene scene)
{
    struct loan loan = {.scene = scene};
    shoal_configure(scene.node, "lend-templates = 1");
    scene_start(&loan.scene);
    loan.borrower = loans_add_borrower(&scene, "borrower", scene.node);
    loan.rig = loans_start(&scene, loan.borrower, "ben");
    return loan;
}

WORLD_TEST(lender_completes_blocks_of_both_coins_and_relays_those_of_the_pool)
{
    struct loan loan = begin(scene_prepare_merged(world));
    const struct scene *scene = &loan.scene;
    struct scene apart = *scene;
    apart.daemon = coin_daemon_new(world, "apart", "devchain-scrypt");
    apart.aux_daemon = coin_daemon_new(world, "aux-apart", "devchain-aux");
    struct shoal *peer = scene_add_node(&apart, "peer");
    shoal_seed(peer, scene->node);
    shoal_start(peer);
    scene_await_work(peer);
    rig_disconnect(scene->rig);

    assert_true(loans_find_block(scene, loan.rig));
    assert_int_equal(coin_daemon_paid(scene->daemon, HISTORY + 1, rig_address(loan.rig)),
                     coin_daemon_tip(scene->daemon).value_sats);
    assert_string_equal(coin_daemon_tip(apart.daemon).id, coin_daemon_tip(scene->daemon).id);
    assert_string_equal(coin_daemon_tip(apart.aux_daemon).id,
                        coin_daemon_tip(scene->aux_daemon).id);

    struct rig *solo = rig_start_with(loan.borrower, "cho", RIG_V2_EXTENDED, "solo");
    assert_true(loans_find_block(scene, solo));
    assert_int_equal(coin_daemon_paid(scene->aux_daemon, 2, rig_aux_address(solo)),
                     coin_daemon_tip(scene->aux_daemon).value_sats);
    world_advance(world, MINUTE);
    assert_int_equal(shoal_logged(peer, RECEIVED), 2);
    assert_int_equal(shoal_logged(scene->node, LOGGED_COMPLETED), 4);
    assert_int_equal(integer_at(shoal_ask(scene->node, "blocks"), "total"), 0);
    loans_assert_harmless(peer);
}

WORLD_TEST(block_has_the_transactions_of_its_job_although_newer_ones_are_lent)
{
    struct loan loan = begin(scene_prepare(world));
    struct coin_daemon *daemon = loan.scene.daemon;
    coin_daemon_mine(daemon, 3);
    coin_daemon_fill(daemon, 5, 200);
    world_advance(world, MINUTE);
    int64_t count = integer_at(shoal_ask(loan.scene.node, "template"), "template.transactions");
    const struct rig_share share = rig_find(loan.rig, SHARE_BLOCK);
    for (int i = 0; i < 3; i++) {
        coin_daemon_fill(daemon, 2, 200);
        world_advance(world, 40 * SECOND);
    }
    loans_set_lending(loan.scene.node, false);
    loans_set_lending(loan.scene.node, true);
    assert_string_equal(rig_send(loan.rig, &share), "accepted");
    assert_string_equal(coin_daemon_tip(daemon).id, share.block_id);
    assert_true(count >= 5);
    assert_int_equal(coin_daemon_tip(daemon).transactions, 1 + count);
}

WORLD_TEST(borrower_loses_no_time_if_the_lender_gets_a_template_before_its_header)
{
    const struct scene scene = scene_prepare(world);
    struct coin_daemon *daemon = scene.daemon;
    coin_daemon_remove_wait(daemon); // so the node uses long polls
    struct loan loan = begin(scene);
    coin_daemon_break(daemon, FAULT_SLOW, "getblockheader");
    coin_daemon_mine(daemon, 1);
    world_until(world, shoal_logged(loan.scene.node, "new block height=2102") == 1, 5 * SECOND);
    world_advance(world, 200);
    coin_daemon_break(daemon, FAULT_OFF, nullptr);
    world_until(world, rig_works_on(loan.rig, coin_daemon_tip(daemon).id), 300);
}

WORLD_TEST(lender_completes_a_block_of_sorted_transactions)
{
    struct loan loan = begin(scene_prepare_cash(world));
    coin_daemon_mine(loan.scene.daemon, 3);
    coin_daemon_fill(loan.scene.daemon, 200, 1000);
    world_advance(world, 70 * SECOND);
    assert_true(loans_find_block(&loan.scene, loan.rig));
    assert_true(coin_daemon_tip(loan.scene.daemon).transactions > 200);
}

static void assert_no_work(struct shoal *borrower)
{
    assert_true(truth_at(shoal_ask(borrower, "status"), "stratum.is_paused"));
}

static bool is_asked_to_lend(struct shoal *node)
{
    struct json_value alerts = value_at(shoal_ask(node, "status"), "alerts");
    return strstr(json_as_text(shoal_world(node), alerts), "lending_off") != nullptr;
}

WORLD_TEST(club_lends_by_default_and_both_sides_learn_of_the_switch)
{
    struct scene club = scene_begin(world);
    struct shoal *friend = loans_add_newcomer(&club, "friend", club.node);
    assert_true(loans_find_block(&club, loans_start(&club, friend, "ben")));
    assert_false(is_asked_to_lend(club.node));

    loans_set_lending(club.node, false);
    world_advance(world, 3 * MINUTE);
    assert_true(is_asked_to_lend(club.node));
    assert_contains(text_at(shoal_ask(friend, "status"), "banner.advice"), "lend-templates = 1");
    loans_set_lending(club.node, true);
    assert_false(is_asked_to_lend(club.node));

    shoal_stop(friend);
    loans_set_lending(club.node, false);
    world_advance(world, 5 * MINUTE);
    assert_true(is_asked_to_lend(club.node));
    world_advance(world, 56 * MINUTE);
    assert_false(is_asked_to_lend(club.node));
}

WORLD_TEST(refused_member_is_a_problem_until_lending_is_on)
{
    struct scene club = scene_prepare(world);
    const struct lasting lasting = {
        .node = club.node, .hook = inbox_new(world, "hook"), .span_ms = 3 * MINUTE};
    shoal_configure(club.node, "lend-templates = 0\nnotify = http://hook/");
    scene_start(&club);
    struct shoal *friend = loans_add_borrower(&club, "friend", club.node);
    shoal_start(friend);
    world_advance(world, 2 * MINUTE);
    coin_daemon_stop(club.daemon);
    world_advance(world, 15 * MINUTE);
    assert_int_equal(inbox_count(lasting.hook, "lending_off"), 1);
    coin_daemon_start(club.daemon);
    shoal_stop(friend); // a refusal counts for an hour
    lasting_keep("lending_off", &lasting);
    loans_set_lending(club.node, true);
    lasting_end("lending_off", &lasting);
}

WORLD_TEST(auto_lends_only_in_a_built_in_pool)
{
    struct scene own = scene_prepare(world);
    shoal_configure(own.node, "lend-templates = auto");
    scene_start(&own);
    struct shoal *borrower = loans_add_borrower(&own, "borrower", own.node);
    shoal_start(borrower);
    world_advance(world, 2 * MINUTE);
    assert_no_work(borrower);
    loans_set_lending(own.node, true);
    world_until(world, loans_is_current(&own, borrower), MINUTE);

    struct scene built_in = {.world = world};
    assert_true(pool_built_in_find("regtest", &built_in.pool));
    built_in.daemon = coin_daemon_new_built_in(world, "regtest", &built_in.pool);
    built_in.node = scene_add_node(&built_in, "member");
    shoal_configure(built_in.node, "first-node =\nrendezvous-node = 127.0.0.1:6881");
    shoal_configure(built_in.node, "lend-templates = auto");
    scene_start(&built_in);
    borrower = loans_add_borrower(&built_in, "newcomer", built_in.node);
    shoal_configure(borrower, "rendezvous = 0");
    assert_true(loans_find_block(&built_in, loans_start(&built_in, borrower, "ben")));
    loans_set_lending(built_in.node, false);
    world_advance(world, 2 * MINUTE);
    assert_no_work(borrower);
    assert_false(is_asked_to_lend(built_in.node));
}

WORLD_TEST(borrowed_template_is_not_lent_again)
{
    struct loan loan = begin(scene_prepare(world));
    loans_set_lending(loan.borrower, true);
    struct shoal *second = loans_add_borrower(&loan.scene, "second", loan.borrower);
    world_cut(world, shoal_host(second), shoal_host(loan.scene.node));
    shoal_start(second);
    world_advance(world, 2 * MINUTE);
    assert_int_equal(node_peers(second), 1);
    assert_no_work(second);
}

static struct shoal *join_stopped_lender(const struct scene *scene, const char *state)
{
    struct world *world = scene->world;
    shoal_configure(scene->node, "lend-templates = 1");
    shoal_start(scene->node);
    world_until(world,
                json_text_equals(value_at(shoal_ask(scene->node, "status"), state), "stopped"),
                10 * MINUTE);
    struct shoal *borrower = loans_add_borrower(scene, "borrower", scene->node);
    shoal_start(borrower);
    world_advance(world, MINUTE);
    return borrower;
}

WORLD_TEST(template_is_not_lent_while_the_daemon_refuses_its_blocks)
{
    struct scene scene = scene_prepare(world);
    coin_daemon_script_proposals(scene.daemon,
                                 (struct proposal_script){.count = 100, .text = "bad-txns"});
    struct shoal *borrower = join_stopped_lender(&scene, "self_check.state");
    assert_no_work(borrower);
    coin_daemon_script_proposals(scene.daemon, (struct proposal_script){});
    world_until(world, loans_is_current(&scene, borrower), 3 * MINUTE);
}

WORLD_TEST(template_of_a_failed_daemon_is_withdrawn)
{
    struct loan loan = begin(scene_prepare_merged(world));
    coin_daemon_stop(loan.scene.aux_daemon);
    world_until(world, shoal_logged(loan.borrower, "it has no template") == 1, 20 * SECOND);
    world_advance(world, 5 * MINUTE);
    assert_int_equal(shoal_logged(loan.borrower, "lender lost"), 1);
    coin_daemon_start(loan.scene.aux_daemon);
    coin_daemon_mine(loan.scene.aux_daemon, 1);
    world_until(world, loans_is_current(&loan.scene, loan.borrower), MINUTE);
}

WORLD_TEST(auxiliary_template_is_not_lent_while_the_daemon_refuses_its_blocks)
{
    struct scene scene = scene_prepare_merged(world);
    coin_daemon_script_proposals(scene.aux_daemon,
                                 (struct proposal_script){.count = 100, .text = "bad-txns"});
    struct shoal *borrower = join_stopped_lender(&scene, "aux_self_check.state");
    struct json_value status = shoal_ask(borrower, "status");
    assert_string_equal(text_at(status, "borrowing.state"), "active");
    assert_string_equal(text_at(status, "aux_borrowing.state"), "seeking");
    coin_daemon_script_proposals(scene.aux_daemon, (struct proposal_script){});
    world_until(world, loans_is_current(&scene, borrower), 3 * MINUTE);
}

static bool has_receipts(const struct loan *loan)
{
    struct json_value blocks = shoal_ask(loan->borrower, "blocks");
    return json_text_equals(value_at(blocks, "blocks.0.fate"), "accepted") &&
           json_text_equals(value_at(blocks, "aux.blocks.0.fate"), "accepted");
}

static void find_while_daemons_are_away(const struct loan *loan)
{
    coin_daemon_stop(loan->scene.daemon);
    coin_daemon_stop(loan->scene.aux_daemon);
    rig_submit(loan->rig, SHARE_BLOCK);
}

static void await_delivery(const struct scene *scene)
{
    coin_daemon_start(scene->daemon);
    coin_daemon_start(scene->aux_daemon);
    world_until(scene->world,
                coin_daemon_height(scene->daemon) == HISTORY + 1 &&
                    coin_daemon_height(scene->aux_daemon) == 1,
                MINUTE);
}

WORLD_TEST(block_is_acknowledged_only_when_it_survives_a_kill)
{
    struct loan loan = begin(scene_prepare_merged(world));
    shoal_hold_disk(loan.scene.node, true);
    find_while_daemons_are_away(&loan);
    world_advance(world, 10 * SECOND);
    assert_false(has_receipts(&loan));
    shoal_hold_disk(loan.scene.node, false);
    world_until(world, has_receipts(&loan), 10 * SECOND);
    shoal_kill(loan.scene.node);
    shoal_delay_reads(loan.scene.node, SHOAL_ALL_LATE);
    shoal_start(loan.scene.node);
    await_delivery(&loan.scene);
}

WORLD_TEST(block_that_a_daemon_has_taken_is_acknowledged_without_the_disk)
{
    struct loan loan = begin(scene_prepare_merged(world));
    shoal_hold_disk(loan.scene.node, true);
    rig_submit(loan.rig, SHARE_BLOCK);
    world_until(world, has_receipts(&loan), SECOND); // before the borrower repeats it
    shoal_hold_disk(loan.scene.node, false);
}

WORLD_TEST(block_survives_an_upgrade_and_leaves_the_store_once_it_is_buried)
{
    struct loan loan = begin(scene_prepare_merged(world));
    find_while_daemons_are_away(&loan);
    assert_true(shoal_upgrade(loan.scene.node));
    await_delivery(&loan.scene);
    coin_daemon_mine(loan.scene.daemon, 3);
    coin_daemon_mine(loan.scene.aux_daemon, 3);
    world_advance(world, 10 * SECOND);
    shoal_stop(loan.scene.node);
    shoal_start(loan.scene.node);
    world_advance(world, 10 * SECOND);
    assert_int_equal(shoal_logged(loan.scene.node, "submitting a borrower's block again"), 2);
}

WORLD_TEST(block_outlasts_a_submission_that_was_given_up)
{
    struct loan loan = begin(scene_prepare_merged(world));
    find_while_daemons_are_away(&loan);
    world_advance(world, 11 * MINUTE);
    await_delivery(&loan.scene);
}

WORLD_TEST(borrower_leaves_the_empty_job_of_a_new_tip_as_soon_as_its_lender)
{
    struct loan loan = begin(scene_prepare(world));
    struct coin_daemon *daemon = loan.scene.daemon;
    coin_daemon_break(daemon, FAULT_SLOW, "getblocktemplate");
    coin_daemon_mine(daemon, 1);
    world_until(world, rig_works_on(loan.rig, coin_daemon_tip(daemon).id), 2 * SECOND);
    coin_daemon_fill(daemon, 5, 200);
    coin_daemon_break(daemon, FAULT_OFF, nullptr);
    world_advance(world, 2 * SECOND);
    assert_true(loans_find_block(&loan.scene, loan.rig));
    assert_true(coin_daemon_tip(daemon).transactions > 5);
}

static void assert_loan_follows_without_jobs(const struct loan *loan, const char *reason)
{
    const struct scene *scene = &loan->scene;
    world_until(scene->world,
                json_text_equals(value_at(shoal_ask(scene->node, "status"), "choice.code"), reason),
                MINUTE);
    for (int i = 0; i < 3; i++) {
        coin_daemon_mine(scene->daemon, 1);
        coin_daemon_mine(scene->aux_daemon, 1);
        world_until(scene->world, loans_is_current(scene, loan->borrower), 3 * SECOND);
        world_advance(scene->world, 20 * SECOND);
    }
    assert_true(loans_find_block(scene, loan->rig));
    assert_int_equal(shoal_logged(loan->borrower, "lender lost"), 0);
}

WORLD_TEST(drained_lender_lends_each_new_block)
{
    struct loan loan = begin(scene_prepare_merged(world));
    shoal_ask(loan.scene.node, "drain");
    assert_loan_follows_without_jobs(&loan, "drained");
}

WORLD_TEST(lender_whose_clock_allows_no_jobs_lends_each_new_block)
{
    struct loan loan = begin(scene_prepare_merged(world));
    host_set_clock(shoal_host(loan.scene.node), -DAY);
    assert_loan_follows_without_jobs(&loan, "clock");
}

WORLD_TEST(old_block_is_withdrawn_while_the_lender_lacks_the_header_of_the_new_one)
{
    struct loan loan = begin(scene_prepare_merged(world));
    shoal_ask(loan.scene.node, "drain");
    coin_daemon_break(loan.scene.daemon, FAULT_WARMUP, "getblockheader");
    coin_daemon_mine(loan.scene.daemon, 1);
    world_advance(world, 8 * SECOND);
    assert_string_equal(text_at(shoal_ask(loan.borrower, "status"), "borrowing.state"), "seeking");
    coin_daemon_break(loan.scene.daemon, FAULT_OFF, nullptr);
    world_until(world, loans_is_current(&loan.scene, loan.borrower), 20 * SECOND);
}
