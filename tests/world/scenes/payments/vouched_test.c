// The tax file of a member without a full node, in a club of two with merged mining.
#include <string.h>
#include "node/books/payments/payments.h"
#include "sharechain/store/store.h"
#include "tests/world/actors/cheat.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/loans/loans.h"

#define SECRET     "secret = 5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a"
#define MATURITY   100           // of the pool's own coin; that of the auxiliary chain is lower
#define ANSWER_MS  (35 * SECOND) // until the lender has been asked again
#define BY_HEADERS "block headers"
#define BY_LENDER  "trusted lender"
#define NO_SOLO    "Solo blocks"
#define UNPAIRED   "without their miner"

struct club {
    struct scene scene; // its node has the full nodes
    struct cheat *founder;
    struct shoal *friend;
    struct rig *rig; // at the friend's node
    struct inbox *hook;
};

// A block of both coins.
struct paid {
    struct coin_block of[COINS_COUNT];
};

static void await_work(const struct club *club)
{
    world_until(club->scene.world, loans_is_current(&club->scene, club->friend), 3 * MINUTE);
}

static struct club begin(struct world *world)
{
    coin_daemon_set_history(world, HISTORY_SHORT);
    struct club club = {.scene = scene_prepare_merged(world), .hook = inbox_new(world, "hook")};
    club.founder = cheat_new(club.scene.node);
    shoal_configure(club.scene.node, SECRET "\nlend-templates = 1");
    scene_start(&club.scene);
    club.friend = loans_add_newcomer(&club.scene, "friend", club.scene.node);
    shoal_configure(club.friend, SECRET "\nnotify = http://hook/");
    club.rig = loans_start(&club.scene, club.friend, "bo.rig");
    scene_wake_pool(&club.scene);
    world_advance(world, SECOND);
    rig_submit(club.rig, SHARE_LINK);
    world_advance(world, SECOND);
    scene_share_payouts(&club.scene);
    world_advance(world, 5 * MINUTE);
    return club;
}

static struct paid find_block(const struct club *club, struct rig *rig)
{
    await_work(club);
    assert_true(loans_find_block(&club->scene, rig));
    const struct paid paid = {
        {coin_daemon_tip(club->scene.daemon), coin_daemon_tip(club->scene.aux_daemon)}};
    world_advance(club->scene.world, 5 * MINUTE);
    return paid;
}

static void bury(const struct club *club, unsigned blocks)
{
    coin_daemon_mine(club->scene.daemon, blocks);
    coin_daemon_mine(club->scene.aux_daemon, blocks);
    world_advance(club->scene.world, ANSWER_MS);
}

static void restart(struct club *club, int64_t away_ms)
{
    shoal_stop(club->friend);
    world_advance(club->scene.world, away_ms);
    shoal_start(club->friend);
}

static void add_full_nodes(const struct club *club)
{
    shoal_configure(club->friend, "daemon = %s\naux-daemon = %s",
                    coin_daemon_url(club->scene.daemon), coin_daemon_url(club->scene.aux_daemon));
    shoal_reload(club->friend);
    world_advance(club->scene.world, 2 * MINUTE);
}

// The rows of the friend's address, with the notes as the errors.
static struct command_output file_at(const struct club *club, struct shoal *node)
{
    struct command_output file =
        shoal_try(node, "payouts %s --csv --format plain", rig_address(club->rig));
    assert_int_equal(file.status, 0);
    return file;
}

static bool has_row(const struct club *club, struct coin_block block)
{
    return strstr(file_at(club, club->friend).out, block.id) != nullptr;
}

static bool has_note(const struct club *club, const char *text)
{
    return strstr(file_at(club, club->friend).error, text) != nullptr;
}

static void assert_same_files(const struct club *club, size_t rows)
{
    const char *text = file_at(club, club->friend).out;
    size_t mature = 0;
    assert_string_equal(text, file_at(club, club->scene.node).out);
    for (const char *at = text; (at = strstr(at, ",true,")) != nullptr; at++)
        mature++;
    assert_int_equal(mature, rows);
}

static bool is_in_gap(const struct club *club, enum coin coin, int64_t time_s)
{
    struct json_value gaps =
        json_get(shoal_ask(club->friend, "{\"command\":\"payments\",\"address\":\"%s\"}",
                           rig_address(club->rig)),
                 "gaps");
    for (struct json_value gap = json_first(gaps); json_exists(gap); gap = json_next(gap)) {
        if (truth_at(gap, "is_aux") == (coin == COIN_AUX) && integer_at(gap, "since") <= time_s &&
            time_s <= integer_at(gap, "until"))
            return true;
    }
    return false;
}

static int64_t now_s(const struct club *club)
{
    return wall_seconds(net_loop_now(coin_daemon_loop(club->scene.daemon)).wall);
}

static size_t notified(const struct club *club, const char *kind)
{
    return inbox_count(club->hook, world_text(club->scene.world, "\"event\":\"%s\"", kind));
}

WORLD_TEST(both_members_list_the_same_mature_payments_after_a_restart_and_a_reorganisation)
{
    struct club club = begin(world);
    const struct paid first = find_block(&club, club.scene.rig);
    find_block(&club, club.rig);
    const struct paid replaced = find_block(&club, club.scene.rig);
    coin_daemon_reorganise(club.scene.daemon, 1);
    coin_daemon_reorganise(club.scene.aux_daemon, 1);
    bury(&club, MATURITY - 5);
    assert_false(has_row(&club, first.of[COIN_OWN]));
    assert_true(is_in_gap(&club, COIN_OWN, first.of[COIN_OWN].time));
    bury(&club, 1);
    assert_true(has_row(&club, first.of[COIN_OWN]));

    restart(&club, 5 * SECOND);
    await_work(&club);
    bury(&club, 30);
    assert_same_files(&club, 4);
    assert_true(has_note(&club, BY_HEADERS) && has_note(&club, BY_LENDER));
    assert_contains(shoal_try(club.friend, "payouts --csv --format koinly").error, BY_LENDER);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        assert_false(has_row(&club, replaced.of[coin]));
        assert_false(is_in_gap(&club, coin, first.of[coin].time));
        assert_false(is_in_gap(&club, coin, now_s(&club) - 5));
    }

    // The records need no lender.
    const char *rows = file_at(&club, club.friend).out;
    shoal_stop(club.scene.node);
    restart(&club, 5 * SECOND);
    assert_string_equal(file_at(&club, club.friend).out, rows);
    assert_false(has_note(&club, UNPAIRED));
}

WORLD_TEST(warning_of_lost_pairs_ends_without_a_full_node)
{
    struct club club = begin(world);
    find_block(&club, club.scene.rig);
    bury(&club, MATURITY);
    shoal_stop(club.friend);
    struct store *store =
        store_lmdb_open(&(struct store_lmdb_options){.path = world_text(world, "%s/chain",
                                                                        shoal_data(club.friend))},
                        &(struct error){});
    assert_non_null(store);
    payments_mark_unpaired(store, now_s(&club));
    (void)store_close(store);
    shoal_start(club.friend);
    assert_true(has_note(&club, UNPAIRED));
    await_work(&club);
    world_advance(world, 2 * ANSWER_MS);
    assert_false(has_note(&club, UNPAIRED));
}

WORLD_TEST(watched_time_without_a_block_has_the_note_until_a_full_node_has_read_it)
{
    struct club club = begin(world);
    assert_true(has_note(&club, NO_SOLO) && has_note(&club, BY_HEADERS) &&
                has_note(&club, BY_LENDER));
    add_full_nodes(&club);
    assert_false(has_note(&club, NO_SOLO));
}

WORLD_TEST(break_in_which_the_other_member_goes_solo_is_a_gap_and_a_restart_is_none)
{
    struct club club = begin(world);
    for (int is_long = 0; is_long < 2; is_long++) {
        const int64_t away_s = now_s(&club) + 2;
        restart(&club, is_long ? 2 * MINUTE : 20 * SECOND);
        await_work(&club);
        world_advance(world, 2 * MINUTE);
        for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
            assert_int_equal(is_in_gap(&club, coin, away_s), is_long);
    }
}

WORLD_TEST(reorganisation_below_maturity_takes_the_payments_back)
{
    struct club club = begin(world);
    find_block(&club, club.scene.rig);
    find_block(&club, club.rig);
    bury(&club, MATURITY);
    assert_same_files(&club, 4);
    coin_daemon_reorganise(club.scene.daemon, MATURITY + 1);
    coin_daemon_reorganise(club.scene.aux_daemon, MATURITY + 1);
    world_advance(world, 2 * ANSWER_MS);
    assert_same_files(&club, 2);
    restart(&club, 5 * SECOND);
    assert_same_files(&club, 2);
}

// The lender's daemon gets a rival first, and that of a third member gets the friend's block.
WORLD_TEST(auxiliary_block_that_wins_its_race_late_is_paid_at_maturity)
{
    struct club club = begin(world);
    struct scene other = club.scene;
    other.aux_daemon = coin_daemon_new(world, "other-aux", "devchain-aux");
    coin_daemon_connect(other.aux_daemon, club.scene.aux_daemon);
    struct shoal *third = scene_add_node(&other, "third");
    shoal_configure(third, SECRET "\nlend-templates = 0");
    shoal_seed(third, club.scene.node);
    shoal_start(third);
    scene_await_work(third);
    world_advance(world, MINUTE);
    coin_daemon_isolate(other.aux_daemon, true);
    const struct rig_share share = rig_find(club.rig, SHARE_AUX_BLOCK);
    coin_daemon_mine(club.scene.aux_daemon, 1);
    rig_send(club.rig, &share);
    world_advance(world, MINUTE);
    const struct coin_block block = coin_daemon_tip(other.aux_daemon);
    assert_string_equal(text_at(shoal_ask(club.friend, "blocks"), "aux.lost.0.id"), block.id);
    restart(&club, 5 * SECOND);
    coin_daemon_mine(other.aux_daemon, 2);
    coin_daemon_isolate(other.aux_daemon, false);
    await_work(&club);
    bury(&club, MATURITY);
    assert_true(has_row(&club, block));
    assert_int_equal(count_at(shoal_ask(club.friend, "blocks"), "aux.lost"), 0);
}

WORLD_TEST(payment_is_notified_once_at_maturity)
{
    struct club club = begin(world);
    find_block(&club, club.scene.rig);
    bury(&club, 10);
    world_advance(world, MINUTE);
    assert_int_equal(notified(&club, "payment"), 0);
    bury(&club, MATURITY);
    world_until(world, notified(&club, "payment") == 2, 2 * MINUTE);
    restart(&club, 5 * SECOND);
    await_work(&club);
    world_advance(world, 2 * MINUTE);
    add_full_nodes(&club);
    assert_int_equal(notified(&club, "payment"), 2);
}

WORLD_TEST(time_that_the_node_was_away_stays_a_gap)
{
    struct club club = begin(world);
    const int64_t before_s = now_s(&club) - 120;
    restart(&club, 20 * MINUTE);
    const int64_t away_s = now_s(&club) - 600;
    await_work(&club);
    world_advance(world, 2 * MINUTE);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        assert_true(is_in_gap(&club, coin, away_s));
        assert_false(is_in_gap(&club, coin, before_s) || is_in_gap(&club, coin, now_s(&club) - 5));
    }
}

// A lender of an earlier release does not answer either.
WORLD_TEST(silent_lender_leaves_a_gap_in_the_second_coin_until_it_confirms)
{
    struct club club = begin(world);
    cheat_answer_aux_ids(club.founder, CHEAT_SAYS_NOTHING);
    world_advance(world, 3 * MINUTE);
    assert_true(is_in_gap(&club, COIN_AUX, now_s(&club) - 5));
    const struct paid paid = find_block(&club, club.scene.rig);
    bury(&club, MATURITY);
    assert_true(has_row(&club, paid.of[COIN_OWN]));
    assert_false(has_row(&club, paid.of[COIN_AUX]));
    assert_true(is_in_gap(&club, COIN_AUX, paid.of[COIN_AUX].time));
    cheat_answer_aux_ids(club.founder, CHEAT_SAYS_TRUTH);
    world_advance(world, ANSWER_MS);
    assert_same_files(&club, 2);
}

WORLD_TEST(false_denial_leaves_a_gap_and_a_full_node_brings_the_payment)
{
    struct club club = begin(world);
    cheat_answer_aux_ids(club.founder, CHEAT_DENIES_ALL);
    const struct coin_block denied = find_block(&club, club.scene.rig).of[COIN_AUX];
    bury(&club, 2 * MATURITY);
    restart(&club, 5 * SECOND);
    await_work(&club);
    world_advance(world, ANSWER_MS);
    assert_false(has_row(&club, denied));
    assert_true(is_in_gap(&club, COIN_AUX, denied.time));
    assert_false(is_in_gap(&club, COIN_AUX, now_s(&club) - 5));
    add_full_nodes(&club);
    assert_same_files(&club, 2);
}

WORLD_TEST(pruned_full_node_checks_old_payments_and_overrules_the_lender)
{
    struct club club = begin(world);
    cheat_answer_aux_ids(club.founder, CHEAT_CONFIRMS_ALL);
    find_block(&club, club.scene.rig);
    const struct coin_block replaced = find_block(&club, club.scene.rig).of[COIN_AUX];
    coin_daemon_reorganise(club.scene.aux_daemon, 1);
    bury(&club, 3 * MATURITY);
    assert_true(has_row(&club, replaced));
    restart(&club, 5 * SECOND);
    await_work(&club);
    coin_daemon_prune(club.scene.daemon, coin_daemon_height(club.scene.daemon) - 10);
    coin_daemon_prune(club.scene.aux_daemon, coin_daemon_height(club.scene.aux_daemon) - 10);
    add_full_nodes(&club);
    assert_same_files(&club, 3);
    assert_false(has_note(&club, BY_HEADERS) || has_note(&club, BY_LENDER));

    // The full node's word outlasts it.
    shoal_configure(club.friend, "daemon =\naux-daemon =");
    restart(&club, 5 * SECOND);
    await_work(&club);
    world_advance(world, 2 * ANSWER_MS);
    assert_same_files(&club, 3);
}

static void invent_height(struct block_template *lent)
{
    lent->height += 1000000;
}

WORLD_TEST(full_node_removes_a_payment_at_a_height_that_it_will_never_reach)
{
    struct club club = begin(world);
    cheat_answer_aux_ids(club.founder, CHEAT_CONFIRMS_ALL);
    cheat_lend_edited(club.founder, COIN_AUX, invent_height);
    bury(&club, 1);
    rig_submit(club.rig, SHARE_AUX_BLOCK);
    bury(&club, 2 * MATURITY);
    assert_contains(file_at(&club, club.friend).out, ",devchain-aux,1000002,");
    add_full_nodes(&club);
    assert_null(strstr(file_at(&club, club.friend).out, ",devchain-aux,1000002,"));
}
