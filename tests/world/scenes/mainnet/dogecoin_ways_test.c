// Dogecoin has one set of rules in the public Litecoin pool. The result for a miner depends on its
// login and on the full nodes that work, but never on the way in which the node has got them.
#include <string.h>
#include "node/coin/address.h"
#include "tests/world/scenes/loans/loans.h"
#include "tests/world/scenes/mainnet/home.h"
#include "tests/world/scenes/notifications/lasting.h"

enum result { NO_WORK, LITECOIN_HERE, BOTH_HERE, AT_FALL_BACK };

enum phase {
    ONLY_LITECOIN, // Dogecoin Core has never run
    ONLY_DOGECOIN,
    BOTH,
    RESTART_WITHOUT_DOGECOIN,
    RESTART_WITHOUT_LITECOIN,
    PHASES_COUNT
};

// A new address with the password "x" never gets work.
static const struct {
    enum result with_address[2], with_none[2]; // without and with a fall-back pool
    const char *alert;                         // it names the missing full node
} table[PHASES_COUNT] = {
    [ONLY_LITECOIN] = {{LITECOIN_HERE, AT_FALL_BACK}, {LITECOIN_HERE, LITECOIN_HERE}, "aux_daemon"},
    [ONLY_DOGECOIN] = {{NO_WORK, AT_FALL_BACK}, {NO_WORK, AT_FALL_BACK}, "daemon"},
    [BOTH] = {{BOTH_HERE, BOTH_HERE}, {LITECOIN_HERE, LITECOIN_HERE}, nullptr},
    [RESTART_WITHOUT_DOGECOIN] = {{NO_WORK, AT_FALL_BACK},
                                  {LITECOIN_HERE, LITECOIN_HERE},
                                  "aux_daemon"},
    [RESTART_WITHOUT_LITECOIN] = {{NO_WORK, AT_FALL_BACK}, {NO_WORK, AT_FALL_BACK}, "daemon"},
};

static bool is_paid(const struct home *home, enum coin coin, const char *address)
{
    const struct pool *pool = &home->net.pool;
    const struct mainnet_tx *coinbase = &home->daemons[coin]->state.last.coinbase;
    struct script script;
    assert_int_equal(address_decode(coin == COIN_AUX ? &pool->aux_chain->params : pool->chain,
                                    address, strlen(address), &script),
                     ADDRESS_OK);
    return memmem(coinbase->outputs.data, coinbase->outputs.size, script.bytes, script.size) !=
           nullptr;
}

// The pool is young, so each block pays its finder.
static enum result result_of(struct home *home, struct rig *rig)
{
    if (!rig_has_job(rig))
        return NO_WORK;
    if (home->pool != nullptr && rig_works_on(rig, foreign_pool_tip(home->pool)))
        return AT_FALL_BACK;
    size_t aux_count = home->daemons[COIN_AUX]->state.chain.count;
    const struct rig_share share = rig_find_bits(rig, rig_job(rig)->bits, 0);
    assert_string_equal(rig_send(rig, &share), "accepted");
    world_advance(home->net.world, 2 * SECOND);
    assert_true(
        hash_equal(&mainnet_tip(&home->daemons[COIN_OWN]->state.chain)->id, &share.hit.hash));
    assert_true(is_paid(home, COIN_OWN, rig_address(rig)));
    bool has_aux = home->daemons[COIN_AUX]->state.chain.count > aux_count &&
                   is_paid(home, COIN_AUX, rig_aux_address(rig));
    home_pass(home, SECOND);
    return has_aux ? BOTH_HERE : LITECOIN_HERE;
}

static void check(struct home *home, enum phase phase, const char *story)
{
    bool has_pool = home->pool != nullptr;
    enum result results[LOGINS_COUNT];
    home_pass(home, phase == BOTH ? 12 * MINUTE : 3 * MINUTE);
    for (enum home_login login = 0; login < LOGINS_COUNT; login++)
        results[login] = result_of(home, home->rigs[login]);
    // A node without any work closes connections before their login.
    bool reads_logins = results[LOGIN_NONE] != NO_WORK;
    const char *alert = table[phase].alert;
    if (results[LOGIN_X] != NO_WORK ||
        results[LOGIN_ADDRESS] != table[phase].with_address[has_pool] ||
        results[LOGIN_NONE] != table[phase].with_none[has_pool] ||
        (reads_logins && !home_has_alert(home, "login_refused")) ||
        (alert != nullptr ? !home_has_alert(home, alert)
                          : json_size(json_get(shoal_ask(home->node, "status"), "alerts")) != 1))
        fail_msg(
            "%s, phase %d: results %d %d %d, alerts %s", story, phase, results[0], results[1],
            results[2],
            json_as_text(home->net.world, json_get(shoal_ask(home->node, "status"), "alerts")));
}

static void restart_without(struct home *home, enum coin coin, enum phase phase, const char *story)
{
    shoal_stop(home->node);
    mainnet_daemon_stop(home->daemons[coin]);
    shoal_start(home->node);
    check(home, phase, story);
    home_start_daemon(home, coin);
    check(home, BOTH, story);
}

static void play(struct world *world, enum home_way own, enum home_way aux, enum coin first,
                 bool has_pool)
{
    static const char *const names[LOGINS_COUNT] = {"xena", "ana", "nora"};
    const char *story =
        world_text(world, "ways %d and %d, first %d, pool %d", own, aux, first, has_pool);
    struct home home = home_prepare(world, MAINNET_LITECOIN, own, aux);
    if (has_pool)
        home_add_pool(&home);
    shoal_start(home.node);
    for (enum home_login login = 0; login < LOGINS_COUNT; login++)
        home_add_rig(&home, names[login], login);
    home_start_daemon(&home, first);
    check(&home, first == COIN_OWN ? ONLY_LITECOIN : ONLY_DOGECOIN, story);
    home_start_daemon(&home, first == COIN_OWN ? COIN_AUX : COIN_OWN);
    check(&home, BOTH, story);
    restart_without(&home, COIN_AUX, RESTART_WITHOUT_DOGECOIN, story);
    restart_without(&home, COIN_OWN, RESTART_WITHOUT_LITECOIN, story);
}

WORLD_TEST(way_to_give_the_full_nodes_never_changes_the_result)
{
    for (unsigned i = 0; i < WAYS_COUNT * WAYS_COUNT * 4; i++) {
        play(world, i / 4 / WAYS_COUNT, i / 4 % WAYS_COUNT, i & 1 ? COIN_AUX : COIN_OWN, i & 2);
        world = world_begin_again(world);
    }
}

static struct home begin(struct world *world, bool has_dogecoin)
{
    struct home home = home_prepare(world, MAINNET_LITECOIN, WAY_FILE, WAY_FOUND);
    home_start_daemon(&home, COIN_OWN);
    if (has_dogecoin)
        home_start_daemon(&home, COIN_AUX);
    return home;
}

static struct rig *log_in(struct home *home, const char *name, enum home_login login)
{
    struct rig *rig = home_add_rig(home, name, login);
    home_pass(home, MINUTE);
    return rig;
}

static void mine_and_leave(struct home *home, const char *name, enum home_login login)
{
    struct rig *rig = log_in(home, name, login);
    assert_int_not_equal(result_of(home, rig), NO_WORK);
    home_remove_rig(home, rig);
}

static bool is_accepted_with_x(struct home *home, const char *name)
{
    struct rig *rig = log_in(home, name, LOGIN_X);
    bool has_job = rig_has_job(rig);
    assert_int_equal(home_has_alert(home, "no_aux_address"), has_job);
    home_remove_rig(home, rig);
    return has_job;
}

WORLD_TEST(only_a_miner_that_has_mined_without_a_dogecoin_address_needs_none)
{
    struct home home = begin(world, true);
    shoal_start(home.node);
    mine_and_leave(&home, "nora.one", LOGIN_NONE);
    mine_and_leave(&home, "ana.one", LOGIN_ADDRESS);
    mine_and_leave(&home, "mia.one", LOGIN_ADDRESS);
    mine_and_leave(&home, "mia.one", LOGIN_NONE);
    mine_and_leave(&home, "mia.one", LOGIN_ADDRESS);
    home_remove_rig(&home, log_in(&home, "ida.one", LOGIN_NONE)); // without a share
    for (int run = 0; run < 2; run++) {
        assert_false(is_accepted_with_x(&home, "ana.one"));
        assert_true(is_accepted_with_x(&home, "nora.one"));
        assert_true(is_accepted_with_x(&home, "nora.two"));
        assert_true(is_accepted_with_x(&home, "mia.one"));
        assert_false(is_accepted_with_x(&home, "ida.one"));
        shoal_stop(home.node);
        shoal_start(home.node);
    }
    struct rig *rig = log_in(&home, "nora.one", LOGIN_X);
    assert_true(shoal_upgrade(home.node));
    world_advance(world, MINUTE);
    assert_int_equal(result_of(&home, rig), LITECOIN_HERE);
    assert_true(mainnet_reports(home.node, "alerts.0.severity", "loss"));
    assert_true(home_has_alert(&home, "no_aux_address"));
}

WORLD_TEST(node_without_dogecoin_has_no_problem_until_a_miner_asks_for_it)
{
    struct home home = begin(world, false);
    home_add_pool(&home);
    struct inbox *hook = inbox_new(world, "hook");
    shoal_configure(home.node, "stratum-public = 1\nnotify = http://hook/");
    shoal_start(home.node);
    struct rig *none = log_in(&home, "nora", LOGIN_NONE);
    home_pass(&home, 10 * MINUTE);
    assert_int_equal(json_size(json_get(shoal_ask(home.node, "status"), "alerts")), 0);
    assert_true(mainnet_reports(home.node, "choice.code", "daemon"));

    struct rig *guest =
        mainnet_rig(home.node, (struct rig_options){.name = "guest", .port = SHOAL_PEER_PORT});
    home_pass(&home, MINUTE);
    assert_int_equal(result_of(&home, guest), AT_FALL_BACK);
    size_t notified = inbox_attempts(hook);
    home_pass(&home, 20 * MINUTE);
    assert_int_equal(inbox_attempts(hook), notified);
    foreign_pool_stop(home.pool);
    home_pass(&home, 3 * MINUTE);
    assert_int_equal(result_of(&home, guest), LITECOIN_HERE);
    assert_true(mainnet_reports(home.node, "alerts.0.code", "aux_daemon"));
    assert_true(mainnet_reports(home.node, "alerts.0.severity", "warning"));
    foreign_pool_start(home.pool);
    home_pass(&home, 10 * MINUTE);

    struct rig *both = log_in(&home, "ana", LOGIN_ADDRESS);
    assert_int_equal(result_of(&home, both), AT_FALL_BACK);
    foreign_pool_stop(home.pool);
    home_pass(&home, 3 * MINUTE);
    assert_int_equal(result_of(&home, both), LITECOIN_HERE);
    assert_int_equal(result_of(&home, none), LITECOIN_HERE);
    assert_true(mainnet_reports(home.node, "alerts.0.code", "aux_daemon"));
    assert_true(mainnet_reports(home.node, "alerts.0.severity", "loss"));
}

WORLD_TEST(owner_can_keep_miners_here_and_still_learns_of_the_loss)
{
    struct home home = begin(world, true);
    home_add_pool(&home);
    shoal_configure(home.node, "aux-required = 0");
    shoal_start(home.node);
    struct rig *rig = log_in(&home, "ana", LOGIN_ADDRESS);
    shoal_stop(home.node);
    mainnet_daemon_stop(home.daemons[COIN_AUX]);
    shoal_start(home.node);
    home_pass(&home, 10 * MINUTE);
    assert_int_equal(result_of(&home, rig), LITECOIN_HERE);
    assert_true(mainnet_reports(home.node, "alerts.0.code", "aux_daemon"));
}

WORLD_TEST(borrower_of_dogecoin_that_loses_its_lender_is_never_disconnected)
{
    for (int has_pool = 0; has_pool < 2; has_pool++, world = world_begin_again(world)) {
        struct home home = begin(world, false);
        if (has_pool)
            home_add_pool(&home);
        shoal_configure(home.node, "borrow-templates = 1\nlender = %s", loans_key(home.net.node));
        shoal_start(home.node);
        struct rig *rig = log_in(&home, "ana", LOGIN_ADDRESS);
        home_pass(&home, 6 * MINUTE);
        assert_true(mainnet_reports(home.node, "choice.aux_source", "peers"));
        assert_false(home.pool != nullptr && rig_works_on(rig, foreign_pool_tip(home.pool)));
        mainnet_daemon_stop(home.net.aux_daemon);
        home_pass(&home, 12 * MINUTE); // the last template serves for ten minutes
        assert_int_equal(result_of(&home, rig), has_pool ? AT_FALL_BACK : LITECOIN_HERE);
        assert_true(home_has_alert(&home, "aux_no_lender"));
    }
}

static void pass_step(void *home)
{
    home_pass(home, SECOND);
}

WORLD_TEST(missing_address_lasts_until_the_miner_has_one)
{
    struct home home = begin(world, true);
    const struct lasting lasting = {
        .node = home.node, .hook = inbox_new(world, "hook"), .step = pass_step, .context = &home};
    shoal_configure(home.node, "notify = http://hook/");
    shoal_start(home.node);
    mine_and_leave(&home, "nora", LOGIN_NONE);
    struct rig *rig = log_in(&home, "nora", LOGIN_X);
    lasting_keep("no_aux_address", &lasting);
    home_remove_rig(&home, rig);
    log_in(&home, "nora", LOGIN_ADDRESS);
    lasting_end("no_aux_address", &lasting);
}

WORLD_TEST(found_dogecoin_core_is_like_a_named_one_at_a_reload_and_without_miners)
{
    struct home home = begin(world, true);
    shoal_start(home.node);
    struct rig *rig = log_in(&home, "ana", LOGIN_ADDRESS);
    shoal_configure(home.node, "aux-daemon-poll = 2");
    shoal_reload(home.node);
    world_advance(world, 5 * SECOND);
    assert_int_equal(result_of(&home, rig), BOTH_HERE);
    home_remove_rig(&home, rig);
    shoal_stop(home.node);
    mainnet_daemon_stop(home.daemons[COIN_AUX]);
    shoal_start(home.node);
    home_pass(&home, 30 * MINUTE);
    assert_true(home_has_alert(&home, "aux_daemon"));
    assert_true(mainnet_reports(home.node, "choice.code", "no_aux_work"));
}

WORLD_TEST(new_borrower_without_a_lender_is_told_so)
{
    struct home home = home_prepare(world, MAINNET_LITECOIN, WAY_FOUND, WAY_FOUND);
    shoal_configure(home.node, "borrow-templates = 1");
    shoal_start(home.node);
    log_in(&home, "ana", LOGIN_ADDRESS);
    assert_true(home_has_alert(&home, "no_lender"));
}

WORLD_TEST(fixed_litecoin_address_at_a_fall_back_pool_needs_a_dogecoin_address)
{
    struct home home = home_prepare(world, MAINNET_LITECOIN, WAY_FILE, WAY_FILE);
    home_add_pool(&home);
    struct rig *rig = home_add_rig(&home, "ana", LOGIN_ADDRESS);
    shoal_configure(home.node, "upstream-user = %s.rig\nupstream-password = x", rig_address(rig));
    shoal_start(home.node);
    home_pass(&home, 3 * MINUTE);
    assert_true(home_has_alert(&home, "upstream_no_aux"));
    shoal_configure(home.node, "upstream-password = c=LTC,doge=%s",
                    owner_address(world, "dogecoin", "ben"));
    shoal_reload(home.node);
    home_pass(&home, MINUTE);
    assert_int_equal(result_of(&home, rig), AT_FALL_BACK);
    assert_false(home_has_alert(&home, "upstream_no_aux"));
}
