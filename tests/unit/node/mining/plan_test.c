// The promises of plan_choose, for all values of all facts.
#include "node/mining/plan.h"
#include "tests/support/unit.h"

#define SIGNS      5 // none, or a daemon that is forked, outdated, stalled or still
#define COIN_CASES ((DAEMON_OFFER_GOOD + 1) * (PEERS_OFFER_AHEAD + 1) * SIGNS * 16)
#define STOPS      5 // any of these ends the jobs for the pool, so one at a time is enough
#define NODE_CASES ((POOLS_OFFER_FAILED + 1) * STOPS * 64)
#define STRIDE     7919 // a prime, so that it reaches all cases

static unsigned take(unsigned *number, unsigned count)
{
    unsigned digit = *number % count;
    *number /= count;
    return digit;
}

// These two have no designators, so the compiler reports a fact that they lack.
static struct coin_facts make_coin(unsigned n)
{
    enum daemon_offer daemon = take(&n, DAEMON_OFFER_GOOD + 1);
    enum peers_offer peers = take(&n, PEERS_OFFER_AHEAD + 1);
    unsigned sign = take(&n, SIGNS);
    return (struct coin_facts){daemon,    peers, sign == 1, sign == 2, sign == 3,
                               sign == 4, n & 1, n & 2,     n & 4,     n & 8};
}

static struct work_facts make_facts(unsigned n, unsigned own, unsigned aux)
{
    enum pools_offer pools = take(&n, POOLS_OFFER_FAILED + 1);
    unsigned stop = take(&n, STOPS);
    unsigned doubts = (own + aux) % 7; // they vary with the third group, which saves time
    return (struct work_facts){{make_coin(own), make_coin(aux)},
                               pools,
                               n & 1,
                               n & 2,
                               (own + aux) % 3 == 0,
                               stop == 1,
                               stop == 2,
                               n & 4,
                               doubts == 5,
                               doubts == 1 || doubts == 2,
                               doubts == 2 || doubts == 3,
                               doubts == 4,
                               n & 8,
                               (own + aux) % 11 < 4,
                               n & 16,
                               stop == 3 ? "clock" : nullptr,
                               n & 32 ? "not synced" : nullptr,
                               stop == 4 ? "no jobs" : nullptr};
}

static void check_coin(const struct coin_facts *facts, const struct coin_plan *plan)
{
    bool may_borrow = facts->peers != PEERS_OFFER_FORBIDDEN && !facts->disagrees;
    bool is_good = !facts->is_outdated && !facts->is_still && facts->daemon == DAEMON_OFFER_GOOD &&
                   (!facts->has_late_blocks || facts->is_refused);
    if (!may_borrow || is_good)
        assert_false(plan->seeks_peers || plan->source == WORK_SOURCE_PEERS);
    else if (facts->peers == PEERS_OFFER_AHEAD)
        assert_true(plan->seeks_peers && plan->source == WORK_SOURCE_PEERS && plan->is_mined);
    if (facts->is_refused || facts->is_forked || facts->is_still || facts->disagrees ||
        facts->is_outdated || facts->daemon < DAEMON_OFFER_MAYBE_BEHIND)
        assert_false(plan->may_lend);
}

// Nothing else causes solo jobs: neither a late daemon, nor the auxiliary one.
static void check_jobs(const struct work_facts *facts, const struct work_plan *plan)
{
    const struct coin_facts *own = &facts->coins[COIN_OWN];
    bool is_borrowed = plan->coins[COIN_OWN].source == WORK_SOURCE_PEERS;
    bool is_solo = facts->not_synced != nullptr || facts->is_resting || own->disagrees ||
                   facts->is_in_doubt || facts->has_old_tips || facts->is_disk_full ||
                   facts->lacks_window || facts->is_apart ||
                   ((own->daemon == DAEMON_OFFER_BEHIND || own->is_forked || own->is_outdated ||
                     own->is_still) &&
                    !is_borrowed);
    if (plan->jobs != WORK_JOBS_NONE)
        assert_int_equal(plan->jobs, is_solo ? WORK_JOBS_SOLO : WORK_JOBS_POOL);
    bool sends_away = facts->is_site &&
                      (facts->is_disk_full ||
                       (facts->not_synced != nullptr && !facts->is_built_in && !own->disagrees));
    bool must_stop = facts->is_drained || facts->wrong_clock != nullptr ||
                     facts->no_jobs != nullptr ||
                     (own->daemon == DAEMON_OFFER_BEHIND && own->is_stalled && !own->disagrees &&
                      own->peers != PEERS_OFFER_UNTRIED);
    if (plan->coins[COIN_OWN].source == WORK_SOURCE_DAEMON && !own->is_refused)
        assert_int_equal(plan->jobs == WORK_JOBS_NONE, must_stop || sends_away);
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

static void check(struct work_facts facts)
{
    const struct work_plan plan = plan_choose(&facts);
    enum work_supply one = plan.supply[STRATUM_ONE_COIN], both = plan.supply[STRATUM_BOTH_COINS];
    assert_true(plan.text != nullptr && plan_reason_code(plan.reason) != nullptr);
    assert_true(facts.is_aux_required ? both >= one : both == one);
    if (!facts.has_had_aux_daemon && plan.jobs != WORK_JOBS_NONE)
        assert_true(both <= SUPPLY_RESERVE);
    if (facts.is_aux_required && !plan.coins[COIN_AUX].is_mined && facts.pools != POOLS_OFFER_NONE)
        assert_int_not_equal(both, SUPPLY_OWN);
    check_jobs(&facts, &plan);
    if (plan_is_behind(&facts, &plan, COIN_AUX) && !facts.coins[COIN_AUX].is_refused)
        assert_int_equal(plan.coins[COIN_AUX].is_mined, plan.jobs != WORK_JOBS_POOL);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        check_coin(&facts.coins[coin], &plan.coins[coin]);
    check_supply(&facts, &plan, one);
    check_supply(&facts, &plan, both);
}

// The facts of the node and of both coins have billions of combinations. So this takes all of
// each two of these groups, while the third group runs through its own.
UNIT_TEST(miners_get_only_allowed_work_and_a_pool_before_they_are_disconnected)
{
    for (unsigned coin = 0; coin < COIN_CASES; coin++) {
        for (unsigned node = 0; node < NODE_CASES; node++) {
            unsigned other = (coin + node * STRIDE) % COIN_CASES;
            check(make_facts(node, coin, other));
            check(make_facts(node, other, coin));
        }
        for (unsigned aux = 0; aux < COIN_CASES; aux++)
            check(make_facts((coin + aux * STRIDE) % NODE_CASES, coin, aux));
    }
}

UNIT_TEST(expired_template_serves_only_until_the_peers_have_had_their_chance)
{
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

UNIT_TEST(lender_that_is_as_far_behind_as_the_daemon_is_no_way_out)
{
    const struct work_facts facts = {
        .coins = {{.daemon = DAEMON_OFFER_BEHIND, .peers = PEERS_OFFER_LEVEL}},
        .pools = POOLS_OFFER_USABLE};
    const struct work_plan plan = plan_choose(&facts);
    assert_int_equal(plan.reason, REASON_BEHIND);
    assert_int_equal(plan.supply[STRATUM_ONE_COIN], SUPPLY_RESERVE);
}

UNIT_TEST(lagging_daemon_yields_only_to_a_higher_template)
{
    for (enum peers_offer peers = 0; peers <= PEERS_OFFER_AHEAD; peers++) {
        const struct work_facts facts = {
            .coins = {{.daemon = DAEMON_OFFER_GOOD, .peers = peers, .has_late_blocks = true}},
            .pools = POOLS_OFFER_USABLE};
        const struct work_plan plan = plan_choose(&facts);
        const struct coin_plan *own = &plan.coins[COIN_OWN];
        assert_int_equal(own->source == WORK_SOURCE_PEERS, peers == PEERS_OFFER_AHEAD);
        assert_int_equal(own->may_lend, peers != PEERS_OFFER_AHEAD);
        assert_int_equal(own->seeks_peers, peers != PEERS_OFFER_FORBIDDEN);
        assert_int_equal(plan.reason, REASON_LATE_BLOCKS);
        assert_int_equal(plan.supply[STRATUM_ONE_COIN], SUPPLY_OWN);
    }
}

UNIT_TEST(outdated_daemon_yields_to_any_loan_and_otherwise_counts_as_forked)
{
    for (enum peers_offer peers = 0; peers <= PEERS_OFFER_AHEAD; peers++) {
        const struct work_facts facts = {
            .coins = {{.daemon = DAEMON_OFFER_GOOD, .peers = peers, .is_outdated = true}},
            .pools = POOLS_OFFER_USABLE};
        const struct work_plan plan = plan_choose(&facts);
        bool has_loan = peers >= PEERS_OFFER_LEVEL;
        assert_int_equal(plan.reason, has_loan ? REASON_BORROWING : REASON_FORKED);
        assert_int_equal(plan.supply[STRATUM_ONE_COIN], has_loan ? SUPPLY_OWN : SUPPLY_RESERVE);
        assert_int_equal(plan.coins[COIN_OWN].seeks_peers, peers != PEERS_OFFER_FORBIDDEN);
    }
}

UNIT_TEST(still_daemon_yields_to_a_higher_template_or_a_pool_and_disconnects_nobody)
{
    for (enum peers_offer peers = 0; peers <= PEERS_OFFER_AHEAD; peers++) {
        const struct work_facts facts = {
            .coins = {{.daemon = DAEMON_OFFER_GOOD, .peers = peers, .is_still = true}},
            .pools = POOLS_OFFER_FAILED,
            .has_split = true};
        const struct work_plan plan = plan_choose(&facts);
        bool has_loan = peers == PEERS_OFFER_AHEAD;
        assert_int_equal(plan.reason, has_loan ? REASON_BORROWING : REASON_STILL);
        assert_int_equal(plan.supply[STRATUM_ONE_COIN], has_loan ? SUPPLY_OWN : SUPPLY_RESERVE);
    }
}

UNIT_TEST(borrower_of_a_club_that_is_apart_or_alone_mines_solo_if_it_has_a_template)
{
    for (int is_apart = 0; is_apart < 2; is_apart++) {
        struct work_facts facts = {.coins = {{DAEMON_OFFER_NONE, PEERS_OFFER_AHEAD}},
                                   .is_apart = is_apart,
                                   .not_synced = is_apart ? nullptr : "alone"};
        assert_int_equal(plan_choose(&facts).jobs, WORK_JOBS_SOLO);
        assert_int_equal(plan_choose(&facts).reason, is_apart ? REASON_APART : REASON_ALONE);
        facts.coins[COIN_OWN].peers = PEERS_OFFER_NONE;
        assert_int_equal(plan_choose(&facts).supply[STRATUM_ONE_COIN], SUPPLY_NONE);
    }
}

UNIT_TEST(doubt_keeps_the_miners_and_yields_to_each_other_reason)
{
    struct work_facts facts = {
        .coins = {{.daemon = DAEMON_OFFER_GOOD}}, .pools = POOLS_OFFER_USABLE, .is_in_doubt = true};
    assert_int_equal(plan_choose(&facts).reason, REASON_IN_DOUBT);
    assert_int_equal(plan_choose(&facts).supply[STRATUM_ONE_COIN], SUPPLY_OWN);
    facts.is_built_in = true;
    facts.not_synced = "alone";
    assert_int_equal(plan_choose(&facts).reason, REASON_ALONE);
    assert_int_equal(plan_choose(&facts).supply[STRATUM_ONE_COIN], SUPPLY_RESERVE);
}

UNIT_TEST(fork_and_old_tips_move_miners_at_once_even_with_a_split)
{
    for (int is_forked = 0; is_forked < 2; is_forked++) {
        const struct work_facts facts = {
            .coins = {{DAEMON_OFFER_GOOD, PEERS_OFFER_UNTRIED, .is_forked = is_forked}},
            .pools = POOLS_OFFER_USABLE,
            .has_split = true,
            .has_old_tips = !is_forked};
        const struct work_plan plan = plan_choose(&facts);
        assert_true(plan.jobs == WORK_JOBS_SOLO && plan.is_lasting);
        assert_int_equal(plan.supply[STRATUM_ONE_COIN], SUPPLY_RESERVE);
    }
}

UNIT_TEST(resting_node_makes_no_jobs_for_the_pool)
{
    struct work_facts facts = {.coins = {{.daemon = DAEMON_OFFER_GOOD}},
                               .pools = POOLS_OFFER_USABLE,
                               .is_built_in = true,
                               .is_resting = true};
    struct work_plan plan = plan_choose(&facts);
    assert_true(plan.jobs == WORK_JOBS_SOLO && plan.is_lasting);
    assert_int_equal(plan.supply[STRATUM_ONE_COIN], SUPPLY_RESERVE);
    facts.has_split = true;
    assert_int_equal(plan_choose(&facts).supply[STRATUM_ONE_COIN], SUPPLY_OWN);
}

UNIT_TEST(missing_second_coin_hides_no_reason_that_concerns_all_miners)
{
    struct work_facts facts = {
        .coins = {{.daemon = DAEMON_OFFER_GOOD}, {.daemon = DAEMON_OFFER_NONE}},
        .pools = POOLS_OFFER_USABLE,
        .is_aux_required = true};
    assert_int_equal(plan_choose(&facts).reason, REASON_NO_AUX);
    facts.is_resting = true;
    assert_int_equal(plan_choose(&facts).reason, REASON_NOT_CREDITED);
    facts.pools = POOLS_OFFER_NONE;
    facts.has_old_tips = true;
    assert_int_equal(plan_choose(&facts).reason, REASON_OLD_TIPS);
}
