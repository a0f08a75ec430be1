// A club of three passes 15 May 2027 on Bitcoin Cash, with the upgrade and without it. Ana and Ben
// have full nodes, and Cem borrows from both. Ana's full node always has the coin's rules.
#include <string.h>
#include "tests/world/command.h"
#include "tests/world/scenes/loans/loans.h"
#include "tests/world/scenes/mainnet/mainnet.h"

#define ONE_PROTOCOL "no rule of the day depends on it"
#define PAID_LEVELS  8 // credits count from the sixth level on

enum { ANA, BEN, CEM, MEMBERS, NEWCOMER = MEMBERS };
static const char *const names[] = {"ana", "ben", "cem", "newcomer"};

struct club {
    struct mainnet net; // with Ana's node and full node
    struct mainnet_daemon *bens;
    struct shoal *nodes[MEMBERS];
    struct rig *rigs[MEMBERS];
    bool comes;
};

static struct mainnet_chain *coin_of(const struct club *club)
{
    return &club->net.daemon->state.chain;
}

static bool mines_for_pool(struct shoal *node)
{
    return mainnet_reports(node, "choice.jobs", "pool");
}

static bool has_alert(struct shoal *node, const char *code)
{
    struct json_value alert = json_first(json_get(shoal_ask(node, "status"), "alerts"));
    while (json_exists(alert) && !json_text_equals(json_get(alert, "code"), code))
        alert = json_next(alert);
    return json_exists(alert);
}

static struct shoal *add_node(const struct club *club, size_t member)
{
    const struct mainnet_daemon *daemon = member == BEN ? club->bens : nullptr;
    struct shoal *node = shoal_new(club->net.world, names[member], &club->net.pool);
    shoal_give_peer_identity(node, member - BEN);
    shoal_configure(node, "first-node =\nrendezvous = 0");
    shoal_seed(node, club->nodes[ANA]);
    if (daemon != nullptr)
        shoal_configure(node, "daemon = http://%s", host_ip(daemon->host));
    else
        shoal_configure(node, "borrow-templates = 1\nlender = %s\nlender = %s",
                        loans_key(club->nodes[ANA]), loans_key(club->nodes[BEN]));
    shoal_start(node);
    world_until(club->net.world, mines_for_pool(node), 10 * MINUTE);
    return node;
}

static struct rig *rig_of(struct club *club, size_t member)
{
    if (club->rigs[member] == nullptr || !rig_has_job(club->rigs[member]))
        club->rigs[member] =
            mainnet_rig(club->nodes[member], (struct rig_options){.name = names[member]});
    return club->rigs[member];
}

static bool has_same_rules(const struct club *club)
{
    return club->bens->state.chain.has_upgrade == coin_of(club)->has_upgrade;
}

// Other pools find blocks at the coin's pace. A full node with other rules gets none above U.
static void mine(const struct club *club, uint32_t blocks)
{
    for (uint32_t i = 0; i < blocks; i++) {
        world_advance(club->net.world, 10 * MINUTE / mainnet_speed(coin_of(club)) - 5 * SECOND);
        mainnet_daemon_mine(club->net.daemon);
        if (has_same_rules(club) ||
            mainnet_median_time(&club->bens->state.chain) < MAINNET_FAST_TIME)
            mainnet_daemon_follow(club->bens, club->net.daemon);
        world_advance(club->net.world, 5 * SECOND);
    }
}

static void mine_levels(const struct club *club, uint32_t levels)
{
    mine(club, levels * mainnet_speed(coin_of(club)));
}

// The member has a job on the coin's newest block, and Ana and Cem credit its link.
static void assert_shares(struct club *club, size_t member)
{
    struct rig *rig = rig_of(club, member);
    assert_true(hash_equal(&rig_job(rig)->prev, &mainnet_tip(coin_of(club))->id));
    assert_int_equal(rig_job(rig)->bits, mainnet_next_bits(coin_of(club)));
    const struct rig_share share = rig_find(rig, SHARE_LINK);
    assert_string_equal(rig_send(rig, &share), "accepted");
    world_advance(club->net.world, 2 * SECOND);
    assert_true(node_credits(club->nodes[ANA], share.id));
    assert_true(node_credits(club->nodes[CEM], share.id));
}

static void assert_all_share(struct club *club)
{
    for (size_t member = 0; member < MEMBERS; member++) {
        assert_shares(club, member);
        assert_false(has_alert(club->nodes[member], "daemon_disagrees"));
        assert_false(has_alert(club->nodes[member], "coin_upgrade"));
        loans_assert_harmless(club->nodes[member]);
    }
    assert_int_equal(node_height(club->nodes[BEN]), node_height(club->nodes[ANA]));
}

// Returns when the full nodes have U.
static struct club begin(struct world *world, bool comes, bool comes_for_ben)
{
    struct club club = {.net = mainnet_prepare_15_may(world, comes), .comes = comes};
    club.bens = mainnet_daemon_copy(club.net.daemon, "bens");
    club.bens->state.chain.has_upgrade = comes_for_ben;
    mainnet_use_recent_anchor(&club.net);
    mainnet_start(&club.net);
    club.nodes[ANA] = club.net.node;
    club.nodes[BEN] = add_node(&club, BEN);
    club.nodes[CEM] = add_node(&club, CEM);
    assert_shares(&club, ANA); // The first link of a pool is detached, and earns no credit.
    assert_all_share(&club);
    mine(&club, 1);
    return club;
}

static const char *tax_file(const struct club *club, size_t member)
{
    const char *user = rig_user(club->rigs[member]);
    return shoal_run(club->nodes[member], "payouts --csv %.*s", (int)strcspn(user, "."), user);
}

// Ana finds a block that pays all three, and the tax files list it without a gap. Only a full node
// confirms payments, so Cem has none.
static void assert_all_are_paid(struct club *club)
{
    char id[65];
    mine_levels(club, PAID_LEVELS);
    assert_all_share(club);
    assert_int_equal(mainnet_find_block(&club->net, rig_of(club, ANA)).coinbase.payouts, MEMBERS);
    hash_to_display(&mainnet_tip(coin_of(club))->id, id);
    mine(club, 2);
    for (size_t member = ANA; member <= BEN; member++) {
        assert_contains(tax_file(club, member), id);
        assert_null(strstr(tax_file(club, member), "Note: "));
    }
    // Two blocks are on top, and it can be spent 100 levels above its own height.
    assert_int_equal(integer_at(shoal_ask(club->nodes[ANA], "blocks"), "blocks.0.spendable_in_s"),
                     club->comes ? 997 * 60 : 97 * 600);
}

static void restart(const struct club *club, size_t member)
{
    shoal_kill(club->nodes[member]);
    shoal_start(club->nodes[member]);
    world_until(club->net.world, mines_for_pool(club->nodes[member]), 2 * MINUTE);
}

static void pass_the_day(struct world *world, bool comes)
{
    char first[65];
    struct club club = begin(world, comes, comes);
    club.bens->state.chain.is_postponed = !comes;
    world_advance(world, 3 * MINUTE);
    assert_true(shoal_upgrade(club.nodes[BEN]));
    mainnet_find_block(&club.net, rig_of(&club, ANA)); // solo, unless the upgrade comes
    hash_to_display(&mainnet_tip(coin_of(&club))->id, first);
    mainnet_daemon_follow(club.bens, club.net.daemon);
    world_advance(world, 10 * SECOND);
    assert_all_share(&club);
    assert_int_equal(shoal_logged(club.nodes[ANA], "gets new blocks again"), 0); // It never lagged.

    mine(&club, 2);
    restart(&club, ANA);
    restart(&club, CEM);
    assert_true(shoal_upgrade(club.nodes[BEN]));
    mine(&club, 1);
    assert_all_share(&club);
    assert_all_are_paid(&club);
    assert_contains(tax_file(&club, ANA), first);

    struct shoal *newcomer = add_node(&club, NEWCOMER);
    assert_int_equal(node_height(newcomer), node_height(club.nodes[ANA]));
    loans_assert_harmless(newcomer);
    struct json_value links = json_get(shoal_ask(newcomer, "credits"), "links");
    const char *last = world_text(world, "%zu.fast_above", json_size(links) - 1);
    int64_t fast_above = 0;
    assert_int_equal(json_to_i64(value_at(links, last), &fast_above), comes);
    assert_int_equal(fast_above, coin_of(&club)->last_slow);
}

// The store ends at U, like that of a release that knows only the fast rule.
static void return_after_the_day(struct world *world, bool comes)
{
    struct club club = begin(world, comes, comes);
    for (size_t member = 0; member < MEMBERS; member++)
        shoal_stop(club.nodes[member]);
    mine_levels(&club, 20);
    for (size_t member = 0; member < MEMBERS; member++)
        shoal_start(club.nodes[member]);
    for (size_t member = 0; member < MEMBERS; member++)
        world_until(world, mines_for_pool(club.nodes[member]), 10 * MINUTE);
    assert_all_share(&club);
    assert_all_are_paid(&club);
}

// Ben is told, and his node mines solo by the rules of his full node.
static void assert_ben_is_out(struct club *club)
{
    assert_true(has_alert(club->nodes[BEN], "daemon_disagrees"));
    assert_true(mainnet_reports(club->nodes[BEN], "choice.jobs", "solo"));
    assert_int_equal(rig_job(rig_of(club, BEN))->bits, mainnet_next_bits(&club->bens->state.chain));
    assert_shares(club, ANA);
    assert_shares(club, CEM);
    assert_false(has_alert(club->nodes[ANA], "daemon_disagrees"));
}

static void update_bens_full_node(struct club *club)
{
    club->bens->state.chain.has_upgrade = club->comes;
    mine(club, 1);
    world_advance(club->net.world, 30 * SECOND);
    assert_all_share(club);
}

static void have_other_full_node(struct world *world, bool comes)
{
    struct club club = begin(world, comes, !comes);
    mine_levels(&club, 3);
    assert_ben_is_out(&club);
    restart(&club, CEM);
    shoal_stop(club.nodes[BEN]);
    shoal_start(club.nodes[BEN]);
    mine(&club, 1);
    assert_ben_is_out(&club);
    update_bens_full_node(&club);
    assert_all_are_paid(&club);
}

// A stray slow header leads for ten fast blocks. Ben's link carries it to the others.
static void have_stray_header(struct world *world, bool comes)
{
    struct club club = begin(world, comes, !comes);
    mainnet_daemon_mine(club.bens);
    world_advance(world, 5 * SECOND);
    rig_submit(rig_of(&club, BEN), SHARE_LINK);
    for (uint32_t i = 0; i < 2 * mainnet_speed(coin_of(&club)); i++) {
        mine(&club, 1);
        assert_true(mines_for_pool(club.nodes[ANA]) && mines_for_pool(club.nodes[CEM]));
        assert_true(mines_for_pool(club.nodes[BEN]));
        rig_submit(rig_of(&club, ANA), SHARE_LINK);
    }
    mine_levels(&club, 2);
    assert_ben_is_out(&club);
    // Its fast blocks soon are the higher ones, but have less work.
    for (int i = 0; i < 8 && !comes; i++) {
        world_advance(world, SECOND);
        mainnet_daemon_mine(club.bens);
    }
    mine(&club, 1);
    assert_ben_is_out(&club);
    update_bens_full_node(&club);
    assert_all_are_paid(&club);
}

// The whole club has shared on a first header of the other kind, which the coin then replaces.
static void leave_first_header(struct world *world, bool comes)
{
    struct club club = begin(world, !comes, !comes);
    struct mainnet_daemon *network = mainnet_daemon_copy(club.net.daemon, "network");
    network->state.chain.has_upgrade = club.comes = comes;
    network->state.chain.last_slow = comes ? mainnet_tip(coin_of(&club))->height : 0;
    mine(&club, 1);
    assert_all_share(&club);
    for (int i = 0; i < (comes ? 11 : 1); i++) {
        world_advance(world, 5 * SECOND);
        mainnet_daemon_mine(network);
    }
    coin_of(&club)->has_upgrade = comes;
    mainnet_daemon_follow(club.net.daemon, network);
    update_bens_full_node(&club);
    restart(&club, ANA);
    assert_all_are_paid(&club);
}

#define BOTH_WAYS(scene)                                                                           \
    scene(world, true);                                                                            \
    scene(world_begin_again(world), false)

WORLD_TEST_V1(club_shares_again_from_the_second_block, ONE_PROTOCOL)
{
    BOTH_WAYS(pass_the_day);
}

WORLD_TEST_V1(club_that_stopped_at_the_day_joins_again, ONE_PROTOCOL)
{
    BOTH_WAYS(return_after_the_day);
}

WORLD_TEST_V1(member_with_the_other_kind_of_full_node_is_told, ONE_PROTOCOL)
{
    BOTH_WAYS(have_other_full_node);
}

WORLD_TEST_V1(stray_first_header_stops_nobody, ONE_PROTOCOL)
{
    BOTH_WAYS(have_stray_header);
}

WORLD_TEST_V1(club_follows_a_reorganisation_from_the_first_header, ONE_PROTOCOL)
{
    BOTH_WAYS(leave_first_header);
}

WORLD_TEST_V1(slow_full_node_that_stalls_at_the_day_is_only_behind, ONE_PROTOCOL)
{
    struct club club = begin(world, false, false);
    for (int i = 0; i < 4; i++) {
        mainnet_daemon_mine(club.net.daemon);
        world_advance(world, 10 * SECOND);
        assert_shares(&club, ANA);
        world_advance(world, MINUTE);
        assert_true(has_alert(club.nodes[BEN], "daemon_behind"));
        assert_false(has_alert(club.nodes[BEN], "daemon_disagrees"));
        assert_false(has_alert(club.nodes[BEN], "coin_upgrade"));
        assert_true(rig_has_job(club.rigs[BEN]));
        world_advance(world, 9 * MINUTE);
    }
    mine(&club, 1);
    assert_all_share(&club);
    assert_false(has_alert(club.nodes[BEN], "daemon_behind"));
}

// The median of fast blocks may be 13 minutes ahead of a right clock, and that of slow ones not.
WORLD_TEST_V1(clock_is_judged_by_the_pace_of_the_branch, ONE_PROTOCOL)
{
    for (int comes = 0; comes < 2; comes++, world = world_begin_again(world)) {
        struct club club = begin(world, comes, comes);
        mine(&club, 12);
        int64_t now = world_start(world) + world_elapsed(world) / SECOND;
        int64_t behind_ms = (now - mainnet_median_time(coin_of(&club))) * SECOND + 5 * MINUTE;
        host_set_clock(shoal_host(club.nodes[ANA]), -behind_ms);
        world_advance(world, 10 * SECOND);
        assert_int_equal(mainnet_reports(club.nodes[ANA], "choice.code", "clock"), !comes);
    }
}

// The pool refuses these headers, so only the template shows that a block needs 1,000 on top.
WORLD_TEST_V1(solo_block_after_a_later_upgrade_does_not_mature_too_soon, ONE_PROTOCOL)
{
    struct club club = begin(world, false, false);
    mine(&club, 2);
    coin_of(&club)->has_upgrade = club.bens->state.chain.has_upgrade = true;
    mine(&club, 2);
    assert_true(has_alert(club.nodes[ANA], "daemon_disagrees"));
    mainnet_find_block(&club.net, rig_of(&club, ANA));
    mine(&club, 110);
    assert_true(integer_at(shoal_ask(club.nodes[ANA], "blocks"), "blocks.0.spendable_in_s") > 0);
}

WORLD_TEST_V1(member_borrows_after_removing_the_other_kind_of_full_node, ONE_PROTOCOL)
{
    struct club club = begin(world, true, false);
    mine(&club, 2);
    assert_ben_is_out(&club);
    shoal_configure(club.nodes[BEN], "daemon =\nborrow-templates = 1");
    shoal_reload(club.nodes[BEN]);
    mine(&club, 2);
    assert_all_share(&club);
}

WORLD_TEST_V1(borrower_without_lenders_expects_slow_blocks_after_a_slow_decision, ONE_PROTOCOL)
{
    struct club club = begin(world, false, false);
    mine(&club, 2);
    double work = number_at(shoal_ask(club.nodes[CEM], "status"), "income.block_work");
    for (size_t member = ANA; member <= BEN; member++) {
        shoal_configure(club.nodes[member], "daemon =");
        shoal_reload(club.nodes[member]);
    }
    world_advance(world, 5 * MINUTE);
    assert_true(mainnet_reports(club.nodes[CEM], "choice.code", "no_lender"));
    assert_false(has_alert(club.nodes[CEM], "coin_upgrade"));
    shoal_stop(club.nodes[CEM]); // It keeps the figures of its last job.
    shoal_start(club.nodes[CEM]);
    assert_true(number_at(shoal_ask(club.nodes[CEM], "status"), "income.block_work") > work / 2);
}

WORLD_TEST_V1(member_borrows_if_its_slow_full_node_goes_down_on_the_day, ONE_PROTOCOL)
{
    struct club club = begin(world, false, false);
    shoal_configure(club.nodes[BEN], "borrow-templates = 1");
    shoal_reload(club.nodes[BEN]);
    world_cut(world, club.bens->host, nullptr);
    mine(&club, 2);
    assert_all_share(&club);
}
