// In each table, the first row that applies decides.
//
// 1. The source of each coin's template. The peers count only if the owner allows borrowing.
//
//   daemons               peers         source  seeks peers  may lend
//   outdated              LEVEL, AHEAD  peers   yes          no
//   outdated              other         below   yes          no
//   lagging               AHEAD         peers   yes          as GOOD while that lead is new
//   lagging               other         daemon  yes          as GOOD
//   GOOD                  any           daemon  no           unless refusing or forked
//   MAYBE_BEHIND          AHEAD         peers   yes          no
//   MAYBE_BEHIND          other         daemon  no           as GOOD
//   BEHIND                AHEAD         peers   yes          no
//   BEHIND                other         daemon  yes          no
//   any other             LEVEL, AHEAD  peers   yes          no
//   FAILED_SINCE          other         daemon  yes          no
//   EXPIRED               UNTRIED       daemon  yes          no
//   STARTING              other         none    no           no
//   SLOW, NONE, EXPIRED   other         none    yes          no
//
// An *outdated* daemon lacks a consensus rule, and otherwise counts as one on a fork.
//
// A *still* daemon has had no new block for too long. In this table, it counts as BEHIND.
//
// A *lagging* daemon is GOOD or MAYBE_BEHIND, but steadily gets blocks late. The node then keeps a
// loan open, which bridges the delay of each block. It goes on lending while the peers' lead is
// new, because a withdrawn offer costs borrowers seconds.
//
// MAYBE_BEHIND neither begins a loan nor ends one. A working daemon that refuses the node's blocks
// begins none either: that fault may lie in the node's own coinbases. While the daemon disagrees
// about the coin's upgrade, the node neither borrows nor lends, and needs no sync.
//
// 2. The node's own jobs, and where miners work.
//
//   fact                                    own jobs      miners
//   drained                                 none          disconnected
//   the clock is wrong                      none          leave
//   the daemon refuses the node's blocks    none          leave
//   a club's site is not synced             none          leave
//   no source                               none          leave
//   the source is a daemon that has stalled none          leave
//   the disk is full, at a site             none          leave
//   the template gives no jobs              none          leave
//   the source is a daemon that is behind   solo          prefer a fall-back pool
//   the daemon disagrees about the upgrade  solo          prefer a fall-back pool
//   the source is a daemon that is still    solo          prefer a fall-back pool
//   the source is a daemon on a fork        solo          prefer a fall-back pool
//   old tips                                solo          prefer a fall-back pool
//   resting                                 solo          prefer one; with a split, stay
//   the disk is full                        solo          prefer one; with a split, stay
//   not synced                              solo          prefer one; with a split, stay
//   apart: no peer shares the chain         solo          prefer one; with a split, stay
//   the payout window is incomplete         solo          prefer one; with a split, stay
//   in doubt about the internet line        solo          stay
//   otherwise                               pool          stay
//
// 3. With aux-required, the miners of both coins get the worse of that result and this one.
//
//   the auxiliary chain is not mined, but an own daemon
//   of it has once worked                                 leave
//   it is not mined                                       prefer a fall-back pool
//   its source is a daemon that is behind                 prefer a fall-back pool
//
// Miners that *leave* get a fall-back pool, and are disconnected only if none works. Miners that
// *prefer* one keep the own jobs until it serves them. Headers are no proof of valid blocks, so a
// daemon that is behind sends no miner to its backup pool until it has *stalled*: only the coin's
// whole network can make such a lead. Until then its jobs are solo: in a node that outweighs the
// others, links on its old block would push theirs off the best chain. If the daemon is right after
// all, solo work earns the same. This also holds for a fork, for old tips, for a doubt, and for a
// still daemon, whose coin may have paused. In a doubt, miners stay: it ends within minutes if the
// line works, and otherwise no fall-back pool can be reached.
#include "node/mining/plan.h"

static const struct {
    const char *code;
    const char *text; // nullptr: the facts have it
} reasons[REASONS_COUNT] = {
    [REASON_STARTING] = {"starting", "waiting for the first block template of a full node"},
    [REASON_DRAINED] = {"drained", "drained by the operator"},
    [REASON_CLOCK] = {"clock", nullptr},
    [REASON_REFUSED] = {"work_refused", "the full node refuses the blocks of this node"},
    [REASON_NOT_CREDITED] = {"not_credited", "the pool has not credited the work of this node"},
    [REASON_NOT_SYNCED] = {"not_synced", nullptr},
    [REASON_NO_DAEMON] = {"no_daemon", "no working full node"},
    [REASON_NO_LENDER] = {"no_lender", "no working full node, and no peer lends a template"},
    [REASON_DISK] = {"disk", "the disk is full"},
    [REASON_NO_WINDOW] = {"no_window", "the node lacks old shares that the payouts depend on"},
    [REASON_NO_JOBS] = {"no_jobs", nullptr},
    [REASON_DISAGREES] = {"daemon_disagrees",
                          "the full node and this release disagree about the upgrade: update both"},
    [REASON_BEHIND] = {"daemon_behind", "the full node does not get new blocks"},
    [REASON_STILL] = {"daemon_dubious", "the full node has had no new block for too long"},
    [REASON_FORKED] = {"daemon_dubious",
                       "the full node is outdated, or may have left the coin's chain"},
    [REASON_OLD_TIPS] = {"old_tips", "new blocks look old"},
    [REASON_ALONE] = {"alone", nullptr},
    [REASON_APART] = {"apart", "no peer has the share-chain of this node"},
    [REASON_IN_DOUBT] = {"in_doubt", "the node has lost its last peer on the internet"},
    [REASON_NO_AUX] = {"no_aux_work", "the full node for merged mining provides no work"},
    [REASON_AUX_BEHIND] = {"aux_daemon_behind",
                           "the full node for merged mining does not get new blocks"},
    [REASON_LATE_BLOCKS] = {"daemon_late", "the full node gets new blocks late"},
    [REASON_BORROWING] = {"borrowing", "no full node provides work, so the node has borrowed it"},
    [REASON_DAEMON_FAILED] = {"daemon_failed", "the full node has just failed"},
    [REASON_DAEMON] = {"daemon", "the full node works"},
};

const char *plan_reason_code(enum work_reason reason)
{
    return reasons[reason].code;
}

static bool is_working(const struct coin_facts *facts)
{
    return (facts->daemon == DAEMON_OFFER_GOOD || facts->daemon == DAEMON_OFFER_MAYBE_BEHIND) &&
           !facts->is_still;
}

static bool is_forked(const struct coin_facts *facts)
{
    return facts->is_forked || facts->is_outdated;
}

bool plan_has_late_blocks(const struct coin_facts *facts)
{
    return facts->has_late_blocks && is_working(facts) && !facts->is_refused;
}

static enum work_source choose_source(const struct coin_facts *facts)
{
    bool has_loan = facts->peers == PEERS_OFFER_LEVEL || facts->peers == PEERS_OFFER_AHEAD;
    if (facts->is_outdated && has_loan)
        return WORK_SOURCE_PEERS;
    switch (facts->daemon) {
    case DAEMON_OFFER_GOOD:
        if (!facts->is_still && !plan_has_late_blocks(facts))
            return WORK_SOURCE_DAEMON;
        [[fallthrough]];
    case DAEMON_OFFER_MAYBE_BEHIND:
    case DAEMON_OFFER_BEHIND:
        return facts->peers == PEERS_OFFER_AHEAD ? WORK_SOURCE_PEERS : WORK_SOURCE_DAEMON;
    case DAEMON_OFFER_FAILED_SINCE:
        return has_loan ? WORK_SOURCE_PEERS : WORK_SOURCE_DAEMON;
    case DAEMON_OFFER_EXPIRED:
        if (facts->peers == PEERS_OFFER_UNTRIED)
            return WORK_SOURCE_DAEMON;
        break;
    case DAEMON_OFFER_STARTING:
    case DAEMON_OFFER_SLOW:
    case DAEMON_OFFER_NONE:
        break;
    }
    return has_loan ? WORK_SOURCE_PEERS : WORK_SOURCE_NONE;
}

static struct coin_plan choose_coin(const struct coin_facts *facts)
{
    enum work_source source = choose_source(facts);
    bool is_content = source == WORK_SOURCE_DAEMON && is_working(facts) && !facts->is_outdated;
    bool may_offer = is_content || (plan_has_late_blocks(facts) && facts->is_lead_new);
    bool is_starting = source == WORK_SOURCE_NONE && facts->daemon == DAEMON_OFFER_STARTING;
    return (struct coin_plan){.source = source,
                              .is_mined = source == WORK_SOURCE_PEERS ||
                                          (source == WORK_SOURCE_DAEMON && !facts->is_refused),
                              .seeks_peers = facts->peers != PEERS_OFFER_FORBIDDEN &&
                                             (!is_content || plan_has_late_blocks(facts)) &&
                                             !is_starting,
                              .may_lend = may_offer && !facts->is_refused && !is_forked(facts)};
}

static struct coin_plan choose_without_peers(struct coin_facts facts)
{
    facts.peers = PEERS_OFFER_FORBIDDEN;
    struct coin_plan plan = choose_coin(&facts);
    plan.may_lend = false;
    return plan;
}

static bool is_awaited(const struct coin_facts *facts)
{
    return facts->daemon == DAEMON_OFFER_STARTING || facts->daemon == DAEMON_OFFER_SLOW;
}

// Miners that have left stay away for minutes, so the peers get their seconds first.
static bool awaits_peers(const struct coin_facts *facts)
{
    return facts->peers == PEERS_OFFER_UNTRIED;
}

bool plan_is_behind(const struct work_facts *facts, const struct work_plan *plan, enum coin coin)
{
    return facts->coins[coin].daemon == DAEMON_OFFER_BEHIND &&
           plan->coins[coin].source == WORK_SOURCE_DAEMON;
}

// Why the node makes no jobs; REASONS_COUNT if it does.
static enum work_reason find_stop(const struct work_facts *facts, const struct work_plan *plan)
{
    const struct coin_plan *own = &plan->coins[COIN_OWN];
    if (facts->is_drained)
        return REASON_DRAINED;
    if (facts->wrong_clock != nullptr)
        return REASON_CLOCK;
    if (facts->coins[COIN_OWN].is_refused && !own->is_mined)
        return REASON_REFUSED;
    // A club's borrower without a template waits for the other members, not only for a lender.
    bool awaits_members =
        !facts->is_built_in && own->source == WORK_SOURCE_NONE && own->seeks_peers;
    bool may_be_alone =
        facts->coins[COIN_OWN].disagrees || (plan_is_alone(facts) && !awaits_members);
    if (facts->not_synced != nullptr && !may_be_alone)
        return REASON_NOT_SYNCED;
    if (!own->is_mined && own->seeks_peers)
        return REASON_NO_LENDER;
    if (!own->is_mined)
        return is_awaited(&facts->coins[COIN_OWN]) ? REASON_STARTING : REASON_NO_DAEMON;
    if (plan_is_behind(facts, plan, COIN_OWN) && facts->coins[COIN_OWN].is_stalled &&
        !facts->coins[COIN_OWN].disagrees && !awaits_peers(&facts->coins[COIN_OWN]))
        return REASON_BEHIND;
    if (facts->is_disk_full && facts->is_site)
        return REASON_DISK;
    return facts->no_jobs != nullptr ? REASON_NO_JOBS : REASONS_COUNT;
}

bool plan_is_alone(const struct work_facts *facts)
{
    return facts->not_synced != nullptr && (facts->is_built_in || !facts->is_site);
}

static enum work_reason find_solo_reason(const struct work_facts *facts,
                                         const struct work_plan *plan)
{
    if (plan_is_behind(facts, plan, COIN_OWN))
        return REASON_BEHIND;
    if (facts->coins[COIN_OWN].disagrees)
        return REASON_DISAGREES;
    bool uses_daemon = plan->coins[COIN_OWN].source == WORK_SOURCE_DAEMON;
    if (uses_daemon && facts->coins[COIN_OWN].is_still)
        return REASON_STILL;
    if (uses_daemon && is_forked(&facts->coins[COIN_OWN]))
        return REASON_FORKED;
    if (facts->has_old_tips)
        return REASON_OLD_TIPS;
    if (facts->is_resting)
        return REASON_NOT_CREDITED;
    if (facts->is_disk_full)
        return REASON_DISK;
    if (plan_is_alone(facts))
        return REASON_ALONE;
    if (facts->is_apart)
        return REASON_APART;
    if (facts->lacks_window)
        return REASON_NO_WINDOW;
    return facts->is_in_doubt ? REASON_IN_DOUBT : REASONS_COUNT;
}

// True if the jobs are solo because their template may not build on the coin's newest block.
static bool has_dubious_tip(const struct work_plan *plan)
{
    return plan->solo_reason == REASON_BEHIND || plan->solo_reason == REASON_STILL ||
           plan->solo_reason == REASON_FORKED || plan->solo_reason == REASON_OLD_TIPS;
}

static enum work_supply leave(const struct work_facts *facts)
{
    return facts->pools == POOLS_OFFER_USABLE && !facts->is_drained ? SUPPLY_FALL_BACK
                                                                    : SUPPLY_NONE;
}

static enum work_supply prefer_pool(const struct work_facts *facts)
{
    return facts->pools == POOLS_OFFER_NONE ? SUPPLY_OWN : SUPPLY_RESERVE;
}

// The second table. Returns the supply of all miners.
static enum work_supply choose_jobs(const struct work_facts *facts, struct work_plan *plan)
{
    const struct coin_plan *own = &plan->coins[COIN_OWN];
    plan->solo_reason = find_solo_reason(facts, plan);
    plan->reason = find_stop(facts, plan);
    plan->is_lasting =
        plan->reason == REASON_REFUSED || plan->reason == REASON_BEHIND || facts->is_sync_long;
    if (plan->reason != REASONS_COUNT)
        return leave(facts);
    plan->jobs = plan->solo_reason == REASONS_COUNT ? WORK_JOBS_POOL : WORK_JOBS_SOLO;
    plan->reason = plan->solo_reason;
    if (plan->reason == REASON_DISAGREES) // not lasting at once: another daemon may take over
        return prefer_pool(facts);
    if (has_dubious_tip(plan)) {
        plan->is_lasting = !own->seeks_peers || !awaits_peers(&facts->coins[COIN_OWN]);
        return prefer_pool(facts);
    }
    if (plan->jobs == WORK_JOBS_SOLO) {
        plan->is_lasting |= facts->is_resting;
        return facts->has_split || plan->reason == REASON_IN_DOUBT ? SUPPLY_OWN
                                                                   : prefer_pool(facts);
    }
    if (plan_has_late_blocks(&facts->coins[COIN_OWN]) && !is_forked(&facts->coins[COIN_OWN]))
        plan->reason = REASON_LATE_BLOCKS;
    else if (own->source == WORK_SOURCE_PEERS)
        plan->reason = REASON_BORROWING;
    else
        plan->reason = own->may_lend ? REASON_DAEMON : REASON_DAEMON_FAILED;
    return SUPPLY_OWN;
}

// The third table. A reason that moves all miners stays the reason.
static void choose_for_both_coins(const struct work_facts *facts, struct work_plan *plan)
{
    bool is_missing = !plan->coins[COIN_AUX].is_mined;
    if (!facts->is_aux_required || plan->jobs == WORK_JOBS_NONE ||
        (!is_missing && !plan_is_behind(facts, plan, COIN_AUX)))
        return;
    plan->supply[STRATUM_BOTH_COINS] =
        is_missing && facts->has_had_aux_daemon ? leave(facts) : prefer_pool(facts);
    if (plan->supply[STRATUM_ONE_COIN] != SUPPLY_OWN || has_dubious_tip(plan))
        return;
    plan->reason = is_missing ? REASON_NO_AUX : REASON_AUX_BEHIND;
    plan->is_lasting =
        !is_awaited(&facts->coins[COIN_AUX]) && !awaits_peers(&facts->coins[COIN_AUX]);
}

const char *plan_reason_text(enum work_reason reason, const struct work_facts *facts)
{
    if (reasons[reason].text != nullptr)
        return reasons[reason].text;
    if (reason == REASON_CLOCK)
        return facts->wrong_clock;
    return reason == REASON_NO_JOBS ? facts->no_jobs : facts->not_synced;
}

struct work_plan plan_choose(const struct work_facts *facts)
{
    struct work_plan plan = {.jobs = WORK_JOBS_NONE};
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        plan.coins[coin] = facts->coins[coin].disagrees ? choose_without_peers(facts->coins[coin])
                                                        : choose_coin(&facts->coins[coin]);
    plan.supply[STRATUM_ONE_COIN] = plan.supply[STRATUM_BOTH_COINS] = choose_jobs(facts, &plan);
    choose_for_both_coins(facts, &plan);
    // Work on an old auxiliary block finds nothing, so it must not earn the others' coins.
    if (plan.jobs == WORK_JOBS_POOL && plan_is_behind(facts, &plan, COIN_AUX))
        plan.coins[COIN_AUX].is_mined = false;
    plan.text = plan_reason_text(plan.reason, facts);
    plan.has_dubious_tip = has_dubious_tip(&plan);
    return plan;
}

bool plan_is_solo(const struct work_facts *facts)
{
    return plan_choose(facts).solo_reason != REASONS_COUNT;
}

const char *plan_solo_text(const struct work_facts *facts)
{
    enum work_reason reason = plan_choose(facts).solo_reason;
    return reason == REASONS_COUNT ? nullptr : reasons[reason].text;
}

bool plan_moves_alike(const struct work_plan *a, const struct work_plan *b)
{
    return a->jobs == b->jobs &&
           (a->reason == REASON_DISAGREES) == (b->reason == REASON_DISAGREES) &&
           a->is_lasting == b->is_lasting &&
           a->coins[COIN_AUX].is_mined == b->coins[COIN_AUX].is_mined &&
           a->supply[STRATUM_ONE_COIN] == b->supply[STRATUM_ONE_COIN] &&
           a->supply[STRATUM_BOTH_COINS] == b->supply[STRATUM_BOTH_COINS];
}
