// A member whose links may be worthless mines solo, and so erases no credit of the others: without
// its internet line, on a fork, and with a clock that is ahead.
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/scenes/loans/loans.h"
#include "tests/world/scenes/notifications/lasting.h"

#define LINK_BITS 0x1f7fffffu // harder than all links of these scenes
#define FALL_BACK "upstream-url = other:3333"
#define SITE      "site = 1" // so that only a doubt ends its pool jobs

// Two members, each with a full node. New blocks reach that of the small one first. That one is a
// site, and so mines for the pool without peers, as two members would.
struct club {
    struct world *world;
    struct scene small, large;
    struct inbox *hook; // of the large one
};

static struct club begin(struct world *world, const char *settings)
{
    struct club club = {world, scene_prepare(world), .hook = inbox_new(world, "hook")};
    shoal_configure(club.small.node, "site = 1");
    scene_start(&club.small);
    scene_wake_pool(&club.small);
    club.large = club.small;
    club.large.daemon = coin_daemon_new(world, "large-daemon", "devchain");
    coin_daemon_connect(club.large.daemon, club.small.daemon);
    club.large.node = scene_add_node(&club.large, "large");
    shoal_configure(club.large.node, "notify = http://hook/\n%s", settings);
    shoal_seed(club.large.node, club.small.node);
    club.large.rig = loans_start(&club.large, club.large.node, "ben");
    return club;
}

// "solo in_doubt"
static const char *choice_of(struct shoal *node)
{
    struct json_value status = shoal_ask(node, "status");
    return world_text(shoal_world(node), "%s %s", text_at(status, "choice.jobs"),
                      text_at(status, "choice.code"));
}

#define AWAIT_CHOICE(node, choice, limit_ms)                                                       \
    world_until(shoal_world(node), strcmp(choice_of(node), choice) == 0, limit_ms)

static void mine_outside(const struct club *club)
{
    coin_daemon_mine(club->small.daemon, 1);
    world_advance(club->world, 2 * SECOND);
}

// Finds shares that are links unless the job is solo.
static void mine_large(const struct club *club, int count, int64_t pause_ms)
{
    for (int i = 0; i < count; i++) {
        world_advance(club->world, pause_ms);
        rig_submit(club->small.rig, SHARE_PLAIN); // or the node would close its connection
        struct rig_share share =
            rig_find_bits(club->large.rig, LINK_BITS, COIN_DAEMON_SHA256D_BITS);
        assert_string_equal(rig_send(club->large.rig, &share), "accepted");
    }
}

// A block of the coin, a link of the small member, which is returned, and three times that work.
// A round takes ten minutes.
static const char *mine_round(const struct club *club)
{
    mine_outside(club);
    const char *link = rig_submit(club->small.rig, SHARE_LINK);
    mine_large(club, 3, 200 * SECOND);
    return link;
}

// A second node on the large member's LAN, not started.
static struct shoal *add_sibling(const struct club *club)
{
    world_home_host(club->world, "sibling");
    struct shoal *node = scene_add_node(&club->large, "sibling");
    shoal_seed(node, club->large.node);
    return node;
}

static void cut_line(const struct club *club)
{
    coin_daemon_isolate(club->large.daemon, true);
    world_cut(club->world, shoal_host(club->small.node), shoal_host(club->large.node));
    world_cut(club->world, shoal_host(club->small.node), world_home_host(club->world, "sibling"));
    AWAIT_CHOICE(club->large.node, "solo in_doubt", 2 * MINUTE);
    world_until(club->world, node_peers(club->small.node) == 0, 2 * MINUTE);
}

static void restore_line(const struct club *club)
{
    coin_daemon_isolate(club->large.daemon, false);
    world_heal(club->world);
}

// The fault lasts for twelve more blocks, and through a live upgrade.
static void assert_credit_is_kept(const struct club *club, void (*repair)(const struct club *))
{
    const char *links[12], *choice = choice_of(club->large.node);
    for (size_t i = 0; i < 12; i++) {
        links[i] = mine_round(club);
        assert_true(i != 2 || shoal_upgrade(club->large.node));
        assert_string_equal(choice_of(club->large.node), choice);
    }
    repair(club);
    AWAIT_CHOICE(club->large.node, "pool daemon", MINUTE);
    world_until(club->world, node_credits(club->large.node, links[11]), 10 * MINUTE);
    world_advance(club->world, 2 * SECOND);
    const char *link = rig_submit(club->large.rig, SHARE_LINK);
    world_until(club->world, node_credits(club->small.node, link), MINUTE);
    for (size_t i = 0; i < 12; i++)
        assert_true(node_credits(club->small.node, links[i]));
}

WORLD_TEST(outage_of_the_large_member_erases_no_credit)
{
    for (int is_site = 0; is_site < 2; is_site++, world = world_begin_again(world)) {
        struct club club = begin(world, is_site ? SITE : "");
        cut_line(&club);
        AWAIT_CHOICE(club.large.node, is_site ? "solo in_doubt" : "solo alone", 3 * MINUTE);
        assert_credit_is_kept(&club, restore_line);
        assert_int_equal(integer_at(shoal_ask(club.large.node, "status"), "credit.strikes"), 0);
    }
}

// After 80 minutes, peer and full node return eight minutes apart. The large member goes on mining,
// with 30 times the hashrate of the small one.
static void return_apart(struct world *world, bool is_peer_first)
{
    const char *links[8];
    struct club club = begin(world, "");
    cut_line(&club);
    for (size_t i = 0; i < 8; i++)
        links[i] = mine_round(&club);
    if (is_peer_first)
        world_heal(world);
    else
        coin_daemon_isolate(club.large.daemon, false);
    mine_large(&club, 24, 20 * SECOND);
    restore_line(&club);
    world_until(world, node_peers(club.large.node) == 1, 5 * MINUTE);
    mine_large(&club, 3, MINUTE);
    assert_string_equal(choice_of(club.large.node), "pool daemon");
    for (size_t i = 0; i < 8; i++)
        assert_true(node_credits(club.small.node, links[i]));
}

WORLD_TEST(peer_that_returns_before_the_full_node_erases_no_credit)
{
    return_apart(world, true);
}

WORLD_TEST(full_node_that_returns_before_the_peer_erases_no_credit)
{
    return_apart(world, false);
}

WORLD_TEST(wait_for_the_peers_after_an_outage_ends_despite_further_blocks)
{
    struct club club = begin(world, SITE);
    shoal_stop(club.small.node);
    world_advance(world, 31 * MINUTE);
    for (int i = 0; i < 2; i++) {
        mine_outside(&club);
        assert_true(shoal_upgrade(club.large.node));
        world_advance(world, 4 * MINUTE);
        assert_string_equal(choice_of(club.large.node), "solo in_doubt");
    }
    assert_true(loans_find_block(&club.large, rig_start(club.large.node, "cho")));
    AWAIT_CHOICE(club.large.node, "pool daemon", 2 * MINUTE);
}

WORLD_TEST(peer_on_the_same_lan_does_not_end_a_doubt_which_is_a_problem_only_after_hours)
{
    struct club club = begin(world, "notify-away = 200");
    struct shoal *sibling = add_sibling(&club);
    shoal_start(sibling);
    scene_await_work(sibling);
    cut_line(&club);
    assert_int_equal(node_peers(club.large.node), 1);
    world_advance(world, 115 * MINUTE);
    assert_int_equal(count_at(shoal_ask(club.large.node, "status"), "alerts"), 0);
    assert_int_equal(inbox_attempts(club.hook), 0);
    assert_true(shoal_upgrade(club.large.node));
    const struct lasting lasting = {.node = club.large.node, .hook = club.hook};
    lasting_keep("cut_off", &lasting);
    restore_line(&club);
    lasting_end("cut_off", &lasting);
}

WORLD_TEST(short_doubt_moves_no_miner_and_its_own_block_does_not_end_it)
{
    struct foreign_pool *other = foreign_pool_new(world, "other");
    struct club club = begin(world, SITE "\n" FALL_BACK);
    size_t stops = shoal_logged(club.large.node, "not serving miners");
    shoal_stop(club.small.node);
    AWAIT_CHOICE(club.large.node, "solo in_doubt", SECOND);
    assert_contains(text_at(shoal_ask(club.large.node, "status"), "choice.reason"), "mine solo:");
    world_advance(world, 8 * MINUTE);
    assert_int_equal(foreign_pool_counts(other).connections, 0);
    // The lack of any peer is reported, whether or not the node is in doubt.
    assert_int_equal(inbox_attempts(club.hook), inbox_count(club.hook, "\"network"));

    assert_true(loans_find_block(&club.large, club.large.rig));
    assert_true(truth_at(shoal_ask(club.large.node, "blocks"), "blocks.0.is_solo"));
    assert_string_equal(choice_of(club.large.node), "solo in_doubt");
    const char *cause =
        strstr(text_at(shoal_ask(club.large.node, "status"), "choice.reason"), ": ");
    mine_outside(&club);
    assert_string_equal(choice_of(club.large.node), "pool daemon");
    world_until(world, inbox_count(club.hook, cause + 2) == 1, MINUTE);
    assert_int_equal(shoal_logged(club.large.node, "not serving miners"), stops);
}

static void visit(const struct club *club, int64_t ms)
{
    shoal_start(club->small.node);
    world_until(club->world, node_peers(club->large.node) == 1, 5 * MINUTE);
    assert_string_equal(choice_of(club->large.node), "pool daemon");
    world_advance(club->world, ms);
    shoal_stop(club->small.node);
}

WORLD_TEST(after_a_new_level_only_a_long_visit_arms_the_rule)
{
    struct club club = begin(world, "");
    shoal_stop(club.small.node);
    visit(&club, SECOND); // a line that comes and goes
    assert_string_equal(choice_of(club.large.node), "solo in_doubt");
    mine_outside(&club);
    for (int i = 0; i < 3; i++) {
        visit(&club, 8 * MINUTE);
        assert_string_equal(choice_of(club.large.node), "pool daemon");
        assert_true(i != 1 || shoal_upgrade(club.large.node));
    }
    visit(&club, 11 * MINUTE);
    assert_string_equal(choice_of(club.large.node), "solo in_doubt");
}

WORLD_TEST(peers_that_a_live_upgrade_drops_start_no_doubt)
{
    struct club club = begin(world, "");
    world_cut(world, shoal_host(club.small.node), shoal_host(club.large.node));
    assert_true(shoal_upgrade(club.large.node));
    world_advance(world, 5 * SECOND);
    assert_int_equal(node_peers(club.large.node), 0);
    assert_string_equal(choice_of(club.large.node), "pool daemon");
}

WORLD_TEST(club_on_one_lan_has_no_doubts)
{
    world_home_host(world, "node");
    world_home_host(world, "large");
    struct club club = begin(world, "");
    shoal_stop(club.small.node);
    assert_int_equal(node_peers(club.large.node), 0);
    assert_string_equal(choice_of(club.large.node), "pool daemon");
}

WORLD_TEST(block_of_a_borrower_on_the_same_lan_ends_no_doubt)
{
    world_home_host(world, "large");
    struct club club = begin(world, "lend-templates = 1");
    world_home_host(world, "sibling");
    struct shoal *borrower = loans_add_borrower(&club.large, "sibling", club.large.node);
    struct rig *rig = loans_start(&club.large, borrower, "cho");
    world_until(world, node_peers(borrower) == 2, 5 * MINUTE);
    cut_line(&club);
    AWAIT_CHOICE(borrower, "solo in_doubt", 2 * MINUTE);
    world_advance(world, 2 * SECOND);
    assert_true(loans_find_block(&club.large, rig));
    world_advance(world, HOUR);
    assert_string_equal(choice_of(club.large.node), "solo in_doubt");
    assert_string_equal(choice_of(borrower), "solo in_doubt");
}

static void use_other_daemon(const struct club *club)
{
    shoal_configure(club->large.node, "daemon = %s", coin_daemon_url(club->small.daemon));
    shoal_reload(club->large.node);
}

WORLD_TEST(majority_on_a_fork_costs_credit_only_until_the_detection)
{
    struct club club = begin(world, "");
    coin_daemon_reject_next_block(club.large.daemon);
    for (int i = 0; i < 6; i++) {
        assert_string_equal(choice_of(club.large.node), "pool daemon");
        mine_round(&club);
    }
    assert_string_equal(choice_of(club.large.node), "solo daemon_dubious");
    mine_round(&club); // the best link has an old block, so this one is detached
    assert_credit_is_kept(&club, use_other_daemon);
}

WORLD_TEST(refused_branch_with_less_work_is_no_fork)
{
    struct club club = begin(world, "");
    coin_daemon_reject_next_block(club.large.daemon);
    mine_outside(&club);
    coin_daemon_isolate(club.large.daemon, true);
    for (int i = 0; i < 8; i++) {
        coin_daemon_mine(club.large.daemon, i == 0 ? 3 : 1);
        mine_round(&club);
        assert_string_equal(choice_of(club.large.node), "pool daemon");
    }
}

static void set_clock(const struct club *club)
{
    host_set_clock(shoal_host(club->large.node), 0);
}

// Its links become due an hour late, so the loss begins and ends that much later.
WORLD_TEST(majority_with_a_fast_clock_costs_no_more_credit_than_that_until_the_detection)
{
    struct club club = begin(world, SITE);
    host_set_clock(shoal_host(club.large.node), HOUR);
    const char *links[10 + 7];
    for (size_t i = 0; i < 10 + 7; i++) {
        assert_string_equal(choice_of(club.large.node), i < 10 ? "pool daemon" : "solo old_tips");
        links[i] = mine_round(&club);
    }
    assert_credit_is_kept(&club, set_clock);
    size_t lost = 0;
    for (size_t i = 0; i < 10 + 7; i++)
        lost += !node_credits(club.small.node, links[i]);
    assert_in_range(lost, 0, 10);
}

static void restart_large(const struct club *club)
{
    shoal_stop(club->large.node);
    shoal_start(club->large.node);
    world_until(club->world, node_peers(club->large.node) > 0, MINUTE);
    world_advance(club->world, MINUTE);
}

WORLD_TEST(old_tips_outlast_a_restart_until_a_block_is_current)
{
    struct club club = begin(world, "");
    host_set_clock(shoal_host(club.large.node), HOUR);
    for (int i = 0; i < 10; i++) {
        world_advance(world, MINUTE);
        mine_outside(&club);
    }
    restart_large(&club);
    assert_string_equal(choice_of(club.large.node), "solo old_tips");

    // The newest block is too old to show that the clock is right.
    shoal_stop(club.large.node);
    set_clock(&club);
    world_advance(world, 6 * MINUTE);
    shoal_start(club.large.node);
    AWAIT_CHOICE(club.large.node, "solo old_tips", MINUTE);
    // The age of that block at the start is not its age on arrival, so the alert does not give it.
    world_advance(world, MINUTE);
    assert_contains(json_as_text(world, value_at(shoal_ask(club.large.node, "status"), "alerts")),
                    "over 10 min");
    mine_outside(&club);
    AWAIT_CHOICE(club.large.node, "pool daemon", MINUTE);
    world_advance(world, 6 * MINUTE);
    restart_large(&club);
    assert_string_equal(choice_of(club.large.node), "pool daemon");
}

// The first block after the daemon's return is too old to show that the clock is right.
WORLD_TEST(clock_that_is_set_while_the_daemon_is_down_ends_old_tips)
{
    struct club club = begin(world, "");
    host_set_clock(shoal_host(club.large.node), HOUR);
    for (int i = 0; i < 10; i++) {
        world_advance(world, MINUTE);
        mine_outside(&club);
    }
    assert_string_equal(choice_of(club.large.node), "solo old_tips");
    coin_daemon_stop(club.large.daemon);
    world_advance(world, 2 * MINUTE);
    set_clock(&club);
    mine_outside(&club);
    world_advance(world, 6 * MINUTE);
    coin_daemon_start(club.large.daemon);
    AWAIT_CHOICE(club.large.node, "pool daemon", MINUTE);
}

WORLD_TEST(old_tips_move_miners_to_a_fall_back_pool_until_another_source_has_a_current_one)
{
    struct foreign_pool *other = foreign_pool_new(world, "other");
    struct club club = begin(world, FALL_BACK);
    coin_daemon_set_delay(club.large.daemon, 11 * MINUTE);
    for (int i = 0; i < 10; i++) {
        mine_outside(&club);
        rig_submit(club.large.rig, SHARE_PLAIN);
        world_advance(world, 12 * MINUTE);
    }
    assert_string_equal(choice_of(club.large.node), "solo old_tips");
    assert_true(rig_works_on(club.large.rig, foreign_pool_tip(other)));
    mine_outside(&club);
    use_other_daemon(&club);
    world_until(world, rig_works_on(club.large.rig, coin_daemon_tip(club.small.daemon).id),
                6 * MINUTE);
    assert_string_equal(text_at(shoal_ask(club.large.node, "status"), "choice.jobs"), "pool");
}

WORLD_TEST(lender_cannot_make_current_blocks_look_old)
{
    struct club club = begin(world, "lend-templates = 1");
    struct shoal *borrower = loans_add_borrower(&club.large, "borrower", club.large.node);
    loans_start(&club.large, borrower, "cho");
    coin_daemon_set_delay(club.large.daemon, 11 * MINUTE);
    for (int i = 0; i < 12; i++) {
        mine_outside(&club);
        rig_submit(club.small.rig, SHARE_LINK);
        world_advance(world, 12 * MINUTE);
    }
    assert_string_equal(choice_of(club.large.node), "solo old_tips");
    assert_string_equal(choice_of(borrower), "pool borrowing");
}
