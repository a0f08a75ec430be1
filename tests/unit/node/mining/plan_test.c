// The promises of plan_choose, for every combination of facts.
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include "node/mining/plan.h"

static unsigned take(uint64_t *number, unsigned count)
{
    unsigned digit = (unsigned)(*number % count);
    *number /= count;
    return digit;
}

// False after the last combination.
static bool make_facts(uint64_t number, struct work_facts *facts)
{
    *facts = (struct work_facts){.pools = take(&number, POOLS_OFFER_FAILED + 1)};
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        facts->coins[coin].daemon = take(&number, DAEMON_OFFER_GOOD + 1);
        facts->coins[coin].peers = take(&number, PEERS_OFFER_AHEAD + 1);
        facts->coins[coin].is_refused = take(&number, 2);
    }
    facts->lacks_solo_peer = take(&number, 2);
    facts->coins[COIN_OWN].is_dubious = take(&number, 2);
    facts->has_split = take(&number, 2);
    facts->is_aux_required = take(&number, 2);
    facts->not_synced = take(&number, 2) ? "not synced" : NULL;
    facts->is_built_in = take(&number, 2);
    unsigned stop = take(&number, 5); // any of these stops all jobs, so one at a time is enough
    facts->is_drained = stop == 1;
    facts->is_disk_full = stop == 2;
    facts->wrong_clock = stop == 3 ? "clock" : NULL;
    facts->no_jobs = stop == 4 ? "no jobs" : NULL;
    return number == 0;
}

static void check_coin(const struct coin_facts *facts, const struct coin_plan *plan)
{
    if (facts->peers == PEERS_OFFER_FORBIDDEN || facts->daemon == DAEMON_OFFER_GOOD)
        assert_false(plan->seeks_peers || plan->source == WORK_SOURCE_PEERS);
    if (facts->peers == PEERS_OFFER_AHEAD && facts->daemon != DAEMON_OFFER_GOOD)
        assert_true(plan->seeks_peers && plan->source == WORK_SOURCE_PEERS && plan->is_mined);
    if (facts->is_refused || facts->is_dubious || facts->daemon < DAEMON_OFFER_TRAILING)
        assert_false(plan->may_lend);
}

static void check_supply(const struct work_facts *facts, const struct work_plan *plan,
                         enum work_supply supply)
{
    if (facts->is_drained)
        assert_int_equal(supply, SUPPLY_NONE);
    else if (facts->pools == POOLS_OFFER_USABLE)
        assert_int_not_equal(supply, SUPPLY_NONE);
    if (facts->pools == POOLS_OFFER_NONE)
        assert_true(supply == SUPPLY_OWN || supply == SUPPLY_NONE);
    if (supply <= SUPPLY_RESERVE)
        assert_true(plan->jobs != WORK_JOBS_NONE && plan->coins[COIN_OWN].is_mined);
}

static void miners_get_only_allowed_work_and_a_pool_before_they_are_disconnected(void **state)
{
    (void)state;
    struct work_facts facts;
    for (uint64_t number = 0; make_facts(number, &facts); number++) {
        const struct work_plan plan = plan_choose(&facts);
        enum work_supply one = plan.supply[STRATUM_ONE_COIN],
                         both = plan.supply[STRATUM_BOTH_COINS];
        assert_true(plan.text != NULL && plan_reason_code(plan.reason) != NULL);
        assert_true(facts.is_aux_required ? both >= one : both == one);
        if (facts.lacks_solo_peer && plan.coins[COIN_OWN].source == WORK_SOURCE_PEERS)
            assert_false(plan.allows_solo || plan.jobs == WORK_JOBS_SOLO);
        assert_true(plan.jobs != WORK_JOBS_POOL || facts.not_synced == NULL);
        for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
            check_coin(&facts.coins[coin], &plan.coins[coin]);
        check_supply(&facts, &plan, one);
        check_supply(&facts, &plan, both);
    }
}

static void expired_template_serves_only_until_the_peers_have_had_their_chance(void **state)
{
    (void)state;
    static const enum work_source sources[] = {[PEERS_OFFER_FORBIDDEN] = WORK_SOURCE_NONE,
                                               [PEERS_OFFER_UNTRIED] = WORK_SOURCE_DAEMON,
                                               [PEERS_OFFER_NONE] = WORK_SOURCE_NONE,
                                               [PEERS_OFFER_LEVEL] = WORK_SOURCE_PEERS,
                                               [PEERS_OFFER_AHEAD] = WORK_SOURCE_PEERS};
    for (enum peers_offer peers = 0; peers <= PEERS_OFFER_AHEAD; peers++) {
        const struct work_facts facts = {
            .coins = {{.daemon = DAEMON_OFFER_EXPIRED, .peers = peers}}};
        assert_int_equal(plan_choose(&facts).coins[COIN_OWN].source, sources[peers]);
    }
}

static void lender_that_is_as_far_behind_as_the_daemon_is_no_way_out(void **state)
{
    (void)state;
    const struct work_facts facts = {
        .coins = {{.daemon = DAEMON_OFFER_BEHIND, .peers = PEERS_OFFER_LEVEL}},
        .pools = POOLS_OFFER_USABLE};
    const struct work_plan plan = plan_choose(&facts);
    assert_int_equal(plan.reason, REASON_BEHIND);
    assert_int_equal(plan.supply[STRATUM_ONE_COIN], SUPPLY_RESERVE);
}

static void lagging_daemon_yields_only_to_a_higher_template(void **state)
{
    (void)state;
    for (enum peers_offer peers = 0; peers <= PEERS_OFFER_AHEAD; peers++) {
        const struct work_facts facts = {
            .coins = {{.daemon = DAEMON_OFFER_GOOD, .peers = peers, .lags = true}},
            .pools = POOLS_OFFER_USABLE};
        const struct work_plan plan = plan_choose(&facts);
        const struct coin_plan *own = &plan.coins[COIN_OWN];
        assert_int_equal(own->source == WORK_SOURCE_PEERS, peers == PEERS_OFFER_AHEAD);
        assert_int_equal(own->may_lend, peers != PEERS_OFFER_AHEAD);
        assert_int_equal(own->seeks_peers, peers != PEERS_OFFER_FORBIDDEN);
        assert_int_equal(plan.reason, REASON_LAGGING);
        assert_int_equal(plan.supply[STRATUM_ONE_COIN], SUPPLY_OWN);
    }
}

static void resting_node_makes_no_jobs_for_the_pool(void **state)
{
    (void)state;
    struct work_facts facts = {.coins = {{.daemon = DAEMON_OFFER_GOOD}},
                               .pools = POOLS_OFFER_USABLE,
                               .is_built_in = true,
                               .is_resting = true};
    struct work_plan plan = plan_choose(&facts);
    assert_true(plan.jobs == WORK_JOBS_SOLO && plan.is_lasting);
    assert_int_equal(plan.supply[STRATUM_ONE_COIN], SUPPLY_RESERVE);
    facts.has_split = true;
    assert_int_equal(plan_choose(&facts).supply[STRATUM_ONE_COIN], SUPPLY_OWN);
    facts.coins[COIN_OWN] =
        (struct coin_facts){.daemon = DAEMON_OFFER_NONE, .peers = PEERS_OFFER_AHEAD};
    facts.lacks_solo_peer = true;
    plan = plan_choose(&facts);
    assert_true(plan.jobs == WORK_JOBS_NONE && plan.reason == REASON_NOT_CREDITED &&
                plan.is_lasting);
    assert_int_equal(plan.supply[STRATUM_ONE_COIN], SUPPLY_FALL_BACK);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(miners_get_only_allowed_work_and_a_pool_before_they_are_disconnected),
        cmocka_unit_test(expired_template_serves_only_until_the_peers_have_had_their_chance),
        cmocka_unit_test(lender_that_is_as_far_behind_as_the_daemon_is_no_way_out),
        cmocka_unit_test(lagging_daemon_yields_only_to_a_higher_template),
        cmocka_unit_test(resting_node_makes_no_jobs_for_the_pool),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
