// Blocks that never reach the chain: what their finder, its lender and all other nodes report.
#include <string.h>
#include "tests/world/actors/cheat.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/notifications/lasting.h"
#include "tests/world/scenes/loans/loans.h"

struct member {
    struct shoal *node;
    struct inbox *hook;
};

static struct member with_hook(struct shoal *node, const char *host)
{
    shoal_configure(node, "notify = http://%s/", host);
    return (struct member){node, inbox_new(shoal_world(node), host)};
}

static size_t notified(struct member member, const char *kind)
{
    return inbox_count(member.hook, world_text(shoal_world(member.node), "\"event\":\"%s\"", kind));
}

// The notifications of the problem, and of its end.
static size_t alarms(struct member member)
{
    return inbox_count(member.hook, "block_lost\"");
}

static struct json_value lost_of(struct member member, enum coin coin)
{
    return value_at(shoal_ask(member.node, "blocks"), coin == COIN_AUX ? "aux.lost" : "lost");
}

static void assert_loss(struct member member, enum coin coin, const char *loss)
{
    assert_int_equal(count_at(lost_of(member, coin), ""), 1);
    assert_string_equal(text_at(lost_of(member, coin), "0.loss"), loss);
}

static struct json_value problems_of(struct member member)
{
    return value_at(shoal_ask(member.node, "status"), "block_problems");
}

static void assert_calm(struct member member)
{
    assert_int_equal(count_at(problems_of(member), "") + alarms(member), 0);
}

static void restart(struct member member)
{
    shoal_stop(member.node);
    shoal_start(member.node);
    world_advance(shoal_world(member.node), MINUTE);
}

// Other pools find blocks, and the notifications take their next look.
static void go_on(struct world *world, struct coin_daemon *daemon, unsigned blocks)
{
    for (unsigned i = 0; i < blocks; i++) {
        coin_daemon_mine(daemon, 1);
        world_advance(world, 5 * SECOND);
    }
    world_advance(world, 40 * SECOND);
}

static struct member join(const struct scene *scene, const char *name)
{
    struct member member =
        with_hook(scene_add_node(scene, name), world_text(scene->world, "%s-hook", name));
    shoal_seed(member.node, scene->node);
    shoal_start(member.node);
    scene_await_work(member.node);
    return member;
}

// A lender, its borrower, and a third node with the lender's daemons.
struct trio {
    struct scene scene;
    struct member lender, borrower, other;
    struct cheat *cheat; // of the lender
    struct rig *rig;     // of the borrower
};

static struct trio begin_loan(struct world *world, enum coin coin, cheat_edit *edit)
{
    struct trio trio = {.scene = scene_prepare_merged(world)};
    struct scene *scene = &trio.scene;
    trio.lender = with_hook(scene->node, "lender-hook");
    trio.cheat = cheat_new(scene->node);
    cheat_lend_edited(trio.cheat, coin, edit);
    shoal_configure(scene->node, "lend-templates = 1");
    scene_start(scene);
    trio.other = join(scene, "other");
    trio.borrower = with_hook(loans_add_borrower(scene, "borrower", scene->node), "hook");
    trio.rig = loans_start(scene, trio.borrower.node, "ben.rig");
    rig_submit(trio.rig, SHARE_LINK);
    world_advance(world, MINUTE);
    return trio;
}

static void raise_value(struct block_template *lent)
{
    lent->coinbase_value *= 1000;
}

WORLD_TEST(spoiled_block_is_a_fault_at_every_node_and_is_reported_once)
{
    struct trio trio = begin_loan(world, COIN_OWN, raise_value);
    const struct rig_share share = rig_find(trio.rig, SHARE_BLOCK);
    rig_send(trio.rig, &share);
    world_advance(world, 2 * MINUTE);
    assert_loss(trio.lender, COIN_OWN, "rejected");
    assert_loss(trio.other, COIN_OWN, "rejected");
    assert_loss(trio.borrower, COIN_OWN, "undelivered");
    struct json_value luck = value_at(shoal_ask(trio.other.node, "luck"), "spans.2");
    assert_int_equal(integer_at(luck, "found"), 0); // it has never been in the chain
    assert_false(truth_at(shoal_ask(trio.borrower.node, "blocks"), "blocks.0.is_unconfirmed"));
    assert_contains(shoal_run(trio.borrower.node, "blocks"), "lost: undelivered");
    assert_string_equal(text_at(problems_of(trio.borrower), "0.level"), "error");
    assert_contains(shoal_run(trio.other.node, "status --check"), "block 2101 of the pool is lost");
    assert_contains(shoal_run(trio.other.node, "blocks"), "fault, rejected");
    struct client *admin = client_with_role(trio.other.node, "admin");
    assert_string_equal(text_at(client_get(admin, "blocks").json, "lost.0.finder.address"),
                        rig_address(trio.rig));
    struct answer page = client_get(admin, world_text(world, "blocks/%s", share.block_id));
    assert_string_equal(text_at(page.json, "pool.loss"), "rejected");
    assert_true(client_metric(admin, "shoal_blocks_lost{loss=\"rejected\"}") == 1);

    go_on(world, trio.scene.daemon, 2);
    rig_submit(trio.scene.rig, SHARE_LINK); // brings the headers to the borrower
    world_advance(world, MINUTE);
    const struct member all[] = {trio.lender, trio.borrower, trio.other};
    for (size_t i = 0; i < 3; i++) {
        restart(all[i]);
        assert_string_equal(text_at(lost_of(all[i], COIN_OWN), "0.id"), share.block_id);
        assert_string_equal(text_at(problems_of(all[i]), "0.code"), "block_lost");
        assert_int_equal(count_at(lost_of(all[i], COIN_AUX), ""), 0);
        assert_int_equal(alarms(all[i]), 1);
        assert_int_equal(notified(all[i], "lost_block"), all[i].node == trio.borrower.node);
    }
    host_set_clock(shoal_host(trio.other.node), DAY);
    world_advance(world, SECOND);
    assert_int_equal(count_at(problems_of(trio.other), ""), 0);
}

WORLD_TEST(lender_reports_a_rejected_solo_block_and_checks_its_own_work)
{
    struct trio trio = begin_loan(world, COIN_OWN, raise_value);
    uint64_t proposals = coin_daemon_proposals(trio.scene.daemon);
    rig_submit(rig_start_with(trio.borrower.node, "cho", RIG_ANY, "solo"), SHARE_BLOCK);
    world_advance(world, 2 * MINUTE);
    assert_int_equal(coin_daemon_proposals(trio.scene.daemon), proposals + 1);
    assert_int_equal(inbox_count(trio.lender.hook, "block 2101 of a borrower is lost"), 1);
    assert_int_equal(inbox_count(trio.borrower.hook, "solo block 2101 of this node may be lost"),
                     1);
    const struct lasting lasting = {
        .node = trio.lender.node, .hook = trio.lender.hook, .span_ms = 2 * MINUTE};
    lasting_keep("block_lost", &lasting);
    assert_contains(text_at(problems_of(trio.lender), "0.advice"), "bad-cb-amount");
    assert_calm(trio.other);
    shoal_stop(trio.other.node);
    shoal_stop(trio.borrower.node);
    shoal_stop(trio.lender.node);
    world_advance(world, DAY);
    shoal_start(trio.lender.node);
    lasting_end("block_lost", &lasting);
}

static void withhold(struct world *world, enum coin coin)
{
    struct trio trio = begin_loan(world, coin, nullptr);
    cheat_keep_blocks(trio.cheat, coin);
    rig_submit(trio.rig, SHARE_BLOCK);
    world_advance(world, 40 * SECOND);
    shoal_stop(trio.other.node);
    go_on(world, coin == COIN_AUX ? trio.scene.aux_daemon : trio.scene.daemon, 1);
    shoal_start(trio.other.node);
    struct member newcomer = join(&trio.scene, "newcomer");
    world_advance(world, MINUTE);
    assert_loss(trio.other, coin, "undelivered");
    assert_loss(trio.borrower, coin, "undelivered");
    assert_loss(newcomer, coin, "unknown");
    assert_int_equal(alarms(trio.other), 1);
    assert_calm(newcomer);
}

WORLD_TEST(withheld_block_is_a_fault_for_the_nodes_that_watched)
{
    withhold(world, COIN_OWN);
    withhold(world_begin_again(world), COIN_AUX);
}

WORLD_TEST(false_payment_is_retracted_also_at_a_node_that_did_not_find_it)
{
    struct trio trio = begin_loan(world, COIN_AUX, raise_value);
    struct member payee =
        with_hook(loans_add_borrower(&trio.scene, "payee", trio.scene.node), "payee-hook");
    rig_submit(loans_start(&trio.scene, payee.node, "ben.shed"), SHARE_LINK);
    world_advance(world, MINUTE);
    rig_submit(trio.rig, SHARE_AUX_BLOCK);
    world_until(world, notified(payee, "unconfirmed_payment") == 1, MINUTE);
    restart(payee);
    assert_int_equal(notified(payee, "lost_payment"), 0);
    go_on(world, trio.scene.aux_daemon, 2);
    assert_int_equal(notified(payee, "lost_payment"), 1);
    assert_calm(payee);
    restart(payee);
    const char *path = world_text(world, "addresses/%s/payments", rig_address(trio.rig));
    struct answer payments = client_get(client_with_role(payee.node, "admin"), path);
    assert_int_equal(count_at(payments.json, "unconfirmed"), 0);
    assert_int_equal(notified(payee, "lost_payment"), 1);
    world_until(world, notified(trio.borrower, "lost_payment") == 1, 12 * MINUTE);
    assert_int_equal(notified(trio.borrower, "lost_block"), 1);
    assert_string_equal(text_at(problems_of(trio.other), "0.code"), "aux_block_lost");
}

static void ease_bits(struct block_template *lent)
{
    lent->bits = 0x2003ffff; // half the work
}

WORLD_TEST(auxiliary_block_counts_by_its_hash_and_not_by_its_claim)
{
    struct trio trio = begin_loan(world, COIN_AUX, nullptr);
    cheat_lend_edited(trio.cheat, COIN_AUX, ease_bits);
    go_on(world, trio.scene.aux_daemon, 1);
    for (int i = 0; integer_at(shoal_ask(trio.borrower.node, "blocks"), "aux.total") == 0; i++) {
        assert_in_range(i, 0, 200);
        rig_submit(trio.rig, SHARE_LINK); // it misses the daemon's bits
    }
    rig_submit(rig_start(trio.borrower.node, "cho"), SHARE_BLOCK);
    assert_int_equal(integer_at(shoal_ask(trio.borrower.node, "blocks"), "aux.total"), 2);
    world_advance(world, MINUTE);
    go_on(world, trio.scene.aux_daemon, 1);
    assert_loss(trio.other, COIN_AUX, "undelivered");
    assert_string_equal(text_at(lost_of(trio.other, COIN_AUX), "0.finder.address"),
                        owner_address(world, "devchain-scrypt", "cho"));
}

static void harden_bits(struct block_template *lent)
{
    lent->bits = 0x1a01ffff;
}

static void harden_bits_on_unknown_tip(struct block_template *lent)
{
    harden_bits(lent);
    lent->prev.bytes[0] ^= 1;
}

WORLD_TEST(claim_of_harder_bits_hides_no_auxiliary_block)
{
    cheat_edit *const edits[] = {harden_bits, harden_bits_on_unknown_tip};
    for (size_t i = 0; i < 2; i++) {
        world = world_begin_again(world);
        struct trio trio = begin_loan(world, COIN_AUX, edits[i]);
        assert_calm(trio.other); // a mere link has come so far
        rig_submit(trio.rig, SHARE_BLOCK);
        world_advance(world, MINUTE);
        assert_loss(trio.other, COIN_AUX, "undelivered");
        assert_int_equal(alarms(trio.other), 1);
    }
}

WORLD_TEST(headers_retract_the_news_of_a_replaced_block_without_a_problem)
{
    struct trio trio = begin_loan(world, COIN_OWN, nullptr);
    assert_true(loans_find_block(&trio.scene, trio.rig));
    go_on(world, trio.scene.daemon, 6);
    assert_int_equal(notified(trio.borrower, "lost_block"), 0);
    coin_daemon_reorganise(trio.scene.daemon, 7);
    world_advance(world, MINUTE);
    assert_int_equal(notified(trio.borrower, "lost_block"), 1);
    assert_int_equal(notified(trio.borrower, "lost_payment"), 1);
    assert_loss(trio.borrower, COIN_OWN, "race");
    assert_loss(trio.other, COIN_OWN, "race");
    struct json_value luck = value_at(shoal_ask(trio.other.node, "luck"), "spans.2");
    assert_int_equal(integer_at(luck, "lost"), 1);
    assert_calm(trio.borrower);
    assert_calm(trio.other);
}

// Two nodes with daemons of their own. Those of the finder are isolated.
struct pair {
    struct scene scene, apart;
    struct member watcher, finder;
    struct rig *rig;
};

static void isolate(const struct pair *pair, bool is_isolated)
{
    coin_daemon_isolate(pair->apart.daemon, is_isolated);
    coin_daemon_isolate(pair->apart.aux_daemon, is_isolated);
}

static struct pair begin_apart(struct world *world)
{
    struct pair pair = {.scene = scene_prepare_merged(world)};
    pair.watcher = with_hook(pair.scene.node, "hook");
    scene_start(&pair.scene);
    pair.apart = pair.scene;
    pair.apart.daemon = coin_daemon_new(world, "apart", "devchain-scrypt");
    pair.apart.aux_daemon = coin_daemon_new(world, "aux-apart", "devchain-aux");
    coin_daemon_connect(pair.apart.daemon, pair.scene.daemon);
    coin_daemon_connect(pair.apart.aux_daemon, pair.scene.aux_daemon);
    pair.finder = join(&pair.apart, "finder");
    pair.rig = rig_start(pair.finder.node, "ben.rig");
    world_advance(world, MINUTE);
    isolate(&pair, true);
    return pair;
}

// The finder's blocks of both coins come this long after their rivals.
static struct pair find_late(struct world *world, int64_t late_ms)
{
    struct pair pair = begin_apart(world);
    coin_daemon_mine(pair.scene.daemon, 1);
    coin_daemon_mine(pair.scene.aux_daemon, 1);
    world_advance(world, late_ms);
    rig_submit(pair.rig, SHARE_BLOCK);
    world_advance(world, MINUTE);
    isolate(&pair, false);
    go_on(world, pair.scene.daemon, 1);
    go_on(world, pair.scene.aux_daemon, 1);
    assert_int_equal(notified(pair.finder, "lost_block"), 2);
    return pair;
}

WORLD_TEST(lost_race_is_listed_and_no_problem)
{
    struct pair pair = find_late(world, SECOND);
    assert_true(shoal_upgrade(pair.watcher.node));
    restart(pair.finder);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        assert_loss(pair.watcher, coin, "race");
        assert_loss(pair.finder, coin, "race");
    }
    assert_int_equal(integer_at(shoal_ask(pair.finder.node, "status"), "found.lost_blocks"), 1);
    assert_calm(pair.watcher);
    assert_calm(pair.finder);
    assert_int_equal(notified(pair.finder, "lost_payment"), 0); // none was reported
}

WORLD_TEST(block_on_a_dead_tip_is_a_fault)
{
    struct pair pair = find_late(world, 8 * MINUTE);
    assert_loss(pair.watcher, COIN_OWN, "stale");
    assert_loss(pair.watcher, COIN_AUX, "stale");
    assert_loss(pair.finder, COIN_OWN, "stale");
    assert_loss(pair.finder, COIN_AUX, "stale");
    assert_int_equal(alarms(pair.watcher), 2);
}

// The pair's finder lends to the node of pair.rig. No daemon is isolated.
static struct pair begin_loan_apart(struct world *world)
{
    struct pair pair = begin_apart(world);
    isolate(&pair, false);
    loans_set_lending(pair.finder.node, true);
    struct shoal *home = loans_add_newcomer(&pair.scene, "home", pair.finder.node);
    shoal_configure(home, "lender = %s", loans_key(pair.finder.node));
    pair.rig = loans_start(&pair.scene, home, "cho");
    world_advance(world, MINUTE);
    return pair;
}

WORLD_TEST(auxiliary_block_on_a_frozen_template_is_stale)
{
    struct pair pair = begin_apart(world);
    isolate(&pair, false);
    coin_daemon_stop(pair.apart.aux_daemon);
    coin_daemon_mine(pair.scene.aux_daemon, 2);
    world_advance(world, 4 * MINUTE);
    rig_submit(pair.rig, SHARE_AUX_BLOCK);
    world_advance(world, MINUTE);
    assert_loss(pair.watcher, COIN_AUX, "stale");
    assert_int_equal(alarms(pair.watcher), 1);
}

WORLD_TEST(lender_tells_a_dead_auxiliary_tip_from_a_race)
{
    const struct {
        int64_t late_ms;
        unsigned rivals;
        bool restarts, is_stale;
    } cases[] = {
        {SECOND, 1, false, false}, {3 * MINUTE, 4, false, true}, {7 * MINUTE, 1, true, true}};
    for (size_t i = 0; i < 3; i++) {
        world = world_begin_again(world);
        struct pair pair = begin_loan_apart(world);
        isolate(&pair, true);
        coin_daemon_mine(pair.scene.aux_daemon, cases[i].rivals);
        world_advance(world, cases[i].late_ms);
        rig_submit(pair.rig, SHARE_AUX_BLOCK);
        world_advance(world, MINUTE);
        if (cases[i].restarts)
            restart(pair.finder);
        isolate(&pair, false);
        go_on(world, pair.scene.aux_daemon, 2);
        assert_loss(pair.finder, COIN_AUX, cases[i].is_stale ? "stale" : "race");
        assert_int_equal(alarms(pair.finder), cases[i].is_stale);
        assert_int_equal(inbox_count(pair.finder.hook, "of a borrower is lost"), cases[i].is_stale);
    }
}

// The finder's daemon accepts a block this long after its rival, and then syncs for a while.
static struct member find_before_sync(struct world *world, int64_t late_ms, const char *loss)
{
    struct pair pair = begin_apart(world);
    coin_daemon_mine(pair.scene.daemon, 1);
    world_advance(world, late_ms);
    rig_submit(rig_start_with(pair.finder.node, "cho", RIG_ANY, "solo"), SHARE_BLOCK);
    world_advance(world, 40 * SECOND);
    coin_daemon_set_headers(pair.apart.daemon, HISTORY + 1000);
    world_advance(world, MINUTE);
    go_on(world, pair.scene.daemon, 2);
    rig_submit(pair.scene.rig, SHARE_LINK);
    world_until(world, notified(pair.finder, "lost_block") == 1, 2 * MINUTE);
    assert_loss(pair.finder, COIN_OWN, loss);
    isolate(&pair, false);
    coin_daemon_set_headers(pair.apart.daemon, 0);
    world_advance(world, 2 * MINUTE);
    assert_loss(pair.finder, COIN_OWN, loss);
    assert_int_equal(notified(pair.finder, "lost_block"), 1);
    return pair.finder;
}

WORLD_TEST(headers_overrule_the_last_answer_of_a_syncing_daemon)
{
    assert_calm(find_before_sync(world, SECOND, "race"));
    assert_int_equal(alarms(find_before_sync(world_begin_again(world), 6 * MINUTE, "stale")), 1);
}

// Replaces scene->rig with the miner of the new node.
static struct member join_for_empty_blocks(struct scene *scene)
{
    loans_set_lending(scene->node, true);
    struct member home = with_hook(loans_add_newcomer(scene, "home", scene->node), "hook");
    scene->rig = loans_start(scene, home.node, "ben");
    world_advance(scene->world, MINUTE);
    assert_string_equal(text_at(shoal_ask(home.node, "status"), "borrowing.source"), "empty");
    return home;
}

WORLD_TEST(empty_block_that_no_peer_received_is_lost)
{
    struct scene scene = scene_begin(world);
    struct member home = join_for_empty_blocks(&scene);
    const struct rig_share block = rig_find(scene.rig, SHARE_BLOCK);
    shoal_kill(scene.node);
    assert_string_equal(rig_send(scene.rig, &block), "accepted");
    world_until(world, alarms(home) == 1, 3 * MINUTE);
    assert_int_equal(notified(home, "lost_block"), 0); // it may still arrive
    coin_daemon_mine(scene.daemon, 2);
    shoal_start(scene.node);
    world_until(world, notified(home, "lost_block") == 1, 5 * MINUTE);
    restart(home);
    assert_loss(home, COIN_OWN, "undelivered");
    assert_string_equal(text_at(lost_of(home, COIN_OWN), "0.id"), block.block_id);
    assert_int_equal(alarms(home), 1);
}

WORLD_TEST(empty_block_that_is_replaced_at_once_has_lost_a_race)
{
    struct scene scene = scene_begin(world);
    struct member home = join_for_empty_blocks(&scene);
    const struct rig_share block = rig_find(scene.rig, SHARE_BLOCK);
    rig_send(scene.rig, &block);
    assert_string_equal(coin_daemon_tip(scene.daemon).id, block.block_id);
    coin_daemon_reorganise(scene.daemon, 1);
    world_advance(world, 3 * MINUTE);
    assert_loss(home, COIN_OWN, "race");
    assert_calm(home);
}

WORLD_TEST(block_that_arrives_after_all_ends_its_problem)
{
    struct scene scene = scene_prepare(world);
    struct member finder = with_hook(scene.node, "hook");
    scene_start(&scene);
    world_advance(world, MINUTE); // notifications begin at their next look
    coin_daemon_stop(scene.daemon);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 11 * MINUTE);
    assert_loss(finder, COIN_OWN, "undelivered");
    assert_int_equal(alarms(finder), 1);
    coin_daemon_start(scene.daemon);
    world_until(world, count_at(problems_of(finder), "") == 0, MINUTE);
    restart(finder);
    assert_int_equal(notified(finder, "lost_block"), 0);
    assert_int_equal(notified(finder, "block"), 1);
    assert_int_equal(count_at(lost_of(finder, COIN_OWN), ""), 0);
}

// The rival of a solo block comes this much later. Returns the finder's alarms.
static size_t lose_at_stuck_daemon(struct world *world, int64_t rival_ms, const char *loss)
{
    struct pair pair = begin_apart(world);
    rig_submit(rig_start_with(pair.finder.node, "cho", RIG_ANY, "solo"), SHARE_BLOCK);
    world_advance(world, rival_ms);
    go_on(world, pair.scene.daemon, 4);
    rig_submit(pair.scene.rig, SHARE_LINK);
    world_advance(world, 11 * MINUTE);
    restart(pair.finder);
    assert_loss(pair.finder, COIN_OWN, loss);
    assert_string_equal(text_at(shoal_ask(pair.finder.node, "blocks"), "blocks.0.place"),
                        "orphaned");
    assert_int_equal(notified(pair.finder, "lost_block"), 1);
    return alarms(pair.finder);
}

WORLD_TEST(solo_block_is_lost_although_a_stuck_daemon_still_has_it)
{
    assert_int_equal(lose_at_stuck_daemon(world, SECOND, "unknown"), 0); // it may have been a race
    assert_int_equal(lose_at_stuck_daemon(world_begin_again(world), 3 * MINUTE, "undelivered"), 1);
}

WORLD_TEST(block_of_a_peer_has_lost_a_race_although_a_stuck_daemon_still_has_it)
{
    struct pair pair = begin_apart(world);
    const struct member stuck = pair.finder;
    isolate(&pair, false);
    rig_submit(pair.scene.rig, SHARE_BLOCK);
    world_advance(world, 10 * SECOND);
    isolate(&pair, true);
    coin_daemon_reorganise(pair.scene.daemon, 1);
    go_on(world, pair.scene.daemon, 3);
    rig_submit(pair.scene.rig, SHARE_LINK);
    world_advance(world, 12 * MINUTE);
    assert_loss(stuck, COIN_OWN, "race");
    assert_calm(stuck);
}

WORLD_TEST(block_that_a_peer_delivered_raises_no_alarm_after_a_long_outage)
{
    struct pair pair = begin_apart(world);
    isolate(&pair, false);
    coin_daemon_stop(pair.apart.daemon);
    rig_submit(pair.rig, SHARE_BLOCK);
    shoal_kill(pair.finder.node);
    world_advance(world, 12 * MINUTE);
    shoal_start(pair.finder.node);
    world_advance(world, MINUTE);
    coin_daemon_start(pair.apart.daemon);
    world_until(world, notified(pair.finder, "block") == 2, MINUTE);
    assert_calm(pair.finder);
}

WORLD_TEST(idle_peer_shows_that_it_has_delivered_a_block)
{
    struct pair pair = begin_apart(world);
    coin_daemon_stop(pair.apart.daemon);
    rig_submit(pair.rig, SHARE_BLOCK);
    world_advance(world, 2 * MINUTE);
    go_on(world, pair.scene.daemon, 1);
    world_advance(world, 12 * MINUTE);
    assert_int_equal(count_at(lost_of(pair.finder, COIN_OWN), ""), 0);
    assert_calm(pair.finder);
}

WORLD_TEST(races_of_a_chain_with_cheap_blocks_raise_no_alarm)
{
    struct scene scene = scene_prepare_cash(world);
    struct member first = with_hook(scene.node, "hook");
    scene_start(&scene);
    struct member second = join(&scene, "second");
    struct rig *rigs[] = {scene.rig, rig_start(second.node, "ben")};
    const char *saved = world_text(world, "%s/saved", world_folder(world));
    for (int i = 0; i < 20; i++) {
        struct scan_hits hits = {};
        const struct client_task task = rig_take(rigs[i % 2], 64);
        rig_hash(rigs[i % 2], &task, &hits);
        if (i == 9) // its newest blocks are still under way
            shoal_run(second.node, "backup %s", saved);
        world_advance(world, i % 2 * SECOND);
    }
    world_advance(world, 5 * MINUTE);
    struct member newcomer = join(&scene, "newcomer");
    shoal_stop(second.node);
    shoal_run(second.node, "restore %s --replace", saved);
    shoal_start(second.node);
    world_advance(world, 12 * MINUTE);
    assert_true(count_at(lost_of(first, COIN_OWN), "") >= 10);
    assert_calm(first);
    assert_calm(second);
    assert_calm(newcomer);
}
