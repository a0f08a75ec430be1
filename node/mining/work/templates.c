// Asks plan_choose for the source of each coin at each turn of the loop, and makes the template of
// that source the one of new jobs.
#include "node/mining/loans/borrower.h"
#include "node/mining/work/coin_mining.h"
#include "node/mining/work/merged.h"
#include "node/mining/stopwatch.h"
#include "node/mining/swarm/swarm.h"
#include "node/mining/upstream/feeds.h"
#include "node/mining/work/work.h"

void work_continue(struct node_work *work, const struct node_workbase *base)
{
    work->mint = mint_hold(base->mint);
    work->block_template = block_template_hold(base->block_template);
    work->prev = base->mint->prev;
    address_parts_update(&work->parts, work->core->env, work->core->sharechain, base->mint);
    sources_continue(&work->coins[COIN_OWN].sources, base->block_template);
    if (sources_continue(&work->coins[COIN_AUX].sources, base->aux_template))
        merged_continue(work->merged, base->aux_template);
    work_want(work);
}

void work_set_refused(struct node_work *work, enum coin coin, bool is_refused)
{
    work->coins[coin].sources.is_refused = is_refused;
    if (coin == COIN_AUX && is_refused)
        log_plain(work->core->log, LOG_ERROR, "merged",
                  "no work of the auxiliary chain while its daemon refuses the node's blocks");
    work_follow_sources(work);
}

static void announce_block(struct node_work *work)
{
    const struct block_template *block_template = work->block_template;
    char prev[65];
    stopwatch_template_seen(work->stopwatch);
    hash_to_display(&block_template->prev, prev);
    log_event(work->core->log, LOG_INFO, "work", "new block",
              LOG_I64("height", block_template->height), LOG_TEXT("prev", prev),
              LOG_U64("transactions", block_template->txs_count),
              LOG_U64("dropped", block_template->txs_dropped),
              LOG_U64("value_sats", block_template->coinbase_value));
    if (work->stale_since.ms == MONO_NEVER.ms)
        work->stale_since = net_loop_now(work->core->loop).mono;
}

static void set_template(struct node_work *work, struct block_template *next, bool is_new_block)
{
    if (work->block_template == nullptr && work->mint == nullptr &&
        block_template_is_borrowed(next))
        merged_await(work->merged);
    block_template_release(work->block_template);
    work->block_template = next == nullptr ? nullptr : block_template_hold(next);
    if (next == nullptr || next->is_provisional)
        return;
    work->is_template_new = true;
    core_publish(work->core, &(struct event){.kind = EVENT_TEMPLATE, .is_new_block = is_new_block});
    if (is_new_block)
        announce_block(work);
}

static void log_loss(const struct node_work *work, enum coin coin,
                     const struct block_template *lost)
{
    const struct coin_sources *sources = &work->coins[coin].sources;
    const char *reason = sources->expiry.text;
    if (block_template_is_borrowed(lost))
        reason = sources->seeks_peers ? "no working full node, and no peer lends a template"
                                      : "no working full node, and borrowing is off";
    if (reason[0] == '\0')
        return; // the owner has removed the daemon
    if (coin == COIN_OWN)
        log_event(work->core->log, LOG_ERROR, "work", "no valid work for miners",
                  LOG_TEXT("reason", reason));
    else
        log_event(
            work->core->log, LOG_ERROR, "merged",
            work->facts.is_aux_required
                ? "no valid work of the auxiliary chain"
                : "no valid work of the auxiliary chain: miners earn the pool's own coin only",
            LOG_TEXT("reason", reason));
}

// A lender sends an empty block for a new tip, and its daemon's template a moment later.
static bool ends_empty_loan(const struct block_template *before, const struct block_template *next)
{
    return block_template_is_borrowed(next) && before->branch.count == 0 && next->branch.count > 0;
}

// Returns true if the coin has another template than before.
static bool follow_coin(struct node_work *work, enum coin coin, struct now now)
{
    const struct block_template *before =
        coin == COIN_AUX ? work->merged->block_template : work->block_template;
    struct chosen_template chosen =
        sources_follow(&work->coins[coin].sources, &work->plan.coins[coin], now);
    struct block_template *next = chosen.block_template;
    if (next == before)
        return false;
    if (next == nullptr)
        log_loss(work, coin, before);
    bool has_both = before != nullptr && next != nullptr;
    bool is_same_source = has_both && hash_equal(&before->lender, &next->lender);
    // A daemon compares a template with its own last one only.
    bool is_new_block = !has_both || !hash_equal(&before->prev, &next->prev) ||
                        (coin == COIN_AUX && before->bits != next->bits) ||
                        (is_same_source && chosen.is_new_block);
    work->is_loan_broken |= has_both && block_template_is_borrowed(next) &&
                            block_template_needs_lender(before) &&
                            before->loans_lost != next->loans_lost;
    // Blocks on the jobs of a former source may not be delivered. Any other template only has more
    // fees, and the next job includes them.
    if (is_new_block || !is_same_source || before->bits != next->bits || work->is_loan_broken ||
        ends_empty_loan(before, next))
        work_want(work);
    if (coin == COIN_AUX)
        merged_set_template(work->merged, next, is_new_block);
    else
        set_template(work, next, is_new_block);
    return true;
}

// While the node seeks templates of peers, the best header stands in for the daemon's tip.
static void report_daemon_tip(const struct node_work *work)
{
    static const struct hash256 unknown;
    const struct coin_sources *sources = &work->coins[COIN_OWN].sources;
    const struct hash256 *tip = sources->own != nullptr ? &sources->own->prev : &unknown;
    swarm_daemon_tip(work->swarm, sources->seeks_peers ? nullptr : tip);
}

bool work_awaits_aux(const struct node_work *work)
{
    return work->merged->block_template == nullptr &&
           (work->facts.coins[COIN_AUX].daemon == DAEMON_OFFER_STARTING ||
            !mono_is_due(work->merged->awaited_until, net_loop_now(work->core->loop)));
}

// A node that has never had a daemon of the auxiliary chain lacks nothing until a miner asks.
static void require_aux(struct node_work *work, struct now now)
{
    const struct backend *backend = work->coins[COIN_AUX].daemons.backend;
    const struct stratum_aux_miners miners = stratum_aux_miners(work->stratum, now);
    bool may_require =
        backend != nullptr && work->core->config->aux_required && !work_awaits_aux(work);
    bool is_for_owner = may_require && (work->facts.has_had_aux_daemon ||
                                        !backend_is_only_sought(backend) || miners.is_wanted);
    work->is_aux_for_guests = may_require && !is_for_owner && miners.is_wanted_by_guest;
    work->facts.is_aux_required = is_for_owner || work->is_aux_for_guests;
}

void work_follow_sources(struct node_work *work)
{
    const struct work_plan before = work->plan;
    const struct coin_sources *own = &work->coins[COIN_OWN].sources;
    struct now now = net_loop_now(work->core->loop);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        work->facts.coins[coin] = sources_look(&work->coins[coin].sources, now);
    work->facts.pools = feeds_offer(work->feeds);
    work->facts.has_split = work->core->config->upstream_share > 0;
    require_aux(work, now);
    work->plan = plan_choose(&work->facts);
    if (!plan_moves_alike(&before, &work->plan))
        work_want(work);
    bool has_sought = own->seeks_peers;
    bool has_new_tip = follow_coin(work, COIN_OWN, now) && own->own != nullptr;
    if (has_new_tip || has_sought != own->seeks_peers)
        report_daemon_tip(work);
    follow_coin(work, COIN_AUX, now);
    net_timer_start(work->facts_timer,
                    mono_min(sources_deadline(own, now),
                             sources_deadline(&work->coins[COIN_AUX].sources, now)));
}
