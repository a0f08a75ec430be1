#include "node/mining/work/work.h"
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/config/setup.h"
#include "node/io/net/cores.h"
#include "node/mining/clock.h"
#include "node/mining/work/coin_mining.h"
#include "node/base/telemetry/log_limit.h"
#include "node/mining/work/merged.h"
#include "node/mining/work/daemon_mint.h"
#include "node/coin/pow/target.h"
#include "node/mining/stopwatch.h"
#include "node/mining/swarm/swarm.h"
#include "node/mining/upstream/feeds.h"

// Each new template of the daemon renews the work, usually every 30 s. If none arrives, the work is
// renewed at this age.
#define WORK_AGE_MAX_MS 35000
#define WORK_RETRY_MS   1000
#define WINDOW_RETRY_MS 5000 // so that a short gap moves no miner to a fall-back pool
// Longest time that work on an old block is served.
#define WORK_STALE_MAX_MS 60000
// Longest wait for a new template when the template does not match its headers.
#define TEMPLATE_WAIT_MS 10000
// Time for the daemon to send a template on a block that was found here.
#define NEXT_BLOCK_MS     1000
#define STORE_PENDING_MAX (256u << 20)

bool work_is_alone(const struct node_work *work)
{
    return work->mint != nullptr && work->mint->is_alone && !hash_is_zero(&work->prev);
}

bool work_disagrees(const struct node_work *work)
{
    return work->facts.coins[COIN_OWN].disagrees;
}

// A node that has not synced with a peer mines solo. No event reports the end of the sync, so this
// timer checks for it every second.
static void on_timer(void *context, struct now now)
{
    struct node_work *work = context;
    if (!mono_is_due(work->renew_at, now) && work->plan.jobs == WORK_JOBS_SOLO &&
        !swarm_is_synced(work->swarm))
        net_timer_start(work->timer, mono_after(now.mono, WORK_RETRY_MS));
    else
        work_want(work);
}

void work_open(struct node_work *work)
{
    work->stale_since = MONO_NEVER;
    work->timer = net_timer_new(work->core->loop, on_timer, work);
    work->facts_timer = net_timer_new(work->core->loop, nullptr, nullptr);
    work->facts.pools = feeds_offer(work->feeds);
    work->plan = plan_choose(&work->facts);
    feeds_follow(work->feeds, &work->plan);
    work_want(work);
}

void work_close(struct node_work *work)
{
    mint_release(work->mint);
    block_template_release(work->block_template);
    address_parts_clear(&work->parts);
    net_timer_free(work->timer);
    net_timer_free(work->facts_timer);
}

void work_want(struct node_work *work)
{
    work->is_wanted = true;
}

// After a new block, miners first get a job without transactions, while another thread parses the
// daemon's template. On a single core, sending these jobs would make the parsing take three times
// as long, and each miner would need a second job afterwards. So the jobs wait for the parser. With
// more cores, waiting would only keep miners on the old block for longer.
bool work_waits_for_parser(const struct node_work *work)
{
    const struct backend *backend = work->coins[COIN_OWN].daemons.backend;
    return work->block_template != nullptr && work->block_template->is_provisional &&
           backend != nullptr && backend_is_parsing(backend) &&
           net_loop_cores(work->core->loop) == 1;
}

// A found block that is also a link needs no new job yet: a job on that link would still build on
// the previous block, and notifying all miners would delay the block on its way to the daemon.
void work_leave_to_next_block(struct node_work *work)
{
    struct mono_time now = net_loop_now(work->core->loop).mono;
    work->is_wanted = false;
    work->renew_at = now;
    net_timer_start(work->timer, mono_after(now, NEXT_BLOCK_MS));
}

void work_clear_base(struct node_workbase *base)
{
    mint_release(base->mint);
    block_template_release(base->block_template);
    block_template_release(base->aux_template);
    buffer_clear(&base->prefix);
}

void work_released(void *, void *owner)
{
    work_clear_base(owner);
    free(owner);
}

const char *work_drain_reason(const struct node_work *work)
{
    return work->facts.is_drained ? work->plan.text : nullptr;
}

bool work_refuses_both_coins(const struct node_work *work)
{
    return work->facts.is_aux_required && !work->plan.coins[COIN_AUX].is_mined &&
           work->plan.supply[STRATUM_BOTH_COINS] == SUPPLY_NONE;
}

void work_drain(struct node_work *work)
{
    work_stay_drained(work);
    stratum_send_away(work->stratum, work->plan.text, net_loop_now(work->core->loop));
    work_make(work);
}

void work_undrain(struct node_work *work)
{
    work->facts.is_drained = false;
    work->plan = plan_choose(&work->facts);
    work_want(work);
}

void work_set_resting(struct node_work *work, bool is_resting)
{
    if (is_resting == work->facts.is_resting)
        return;
    work->facts.is_resting = is_resting;
    feeds_skip_own_pool(work->feeds, is_resting);
    work_want(work);
    net_timer_start(work->facts_timer, net_loop_now(work->core->loop).mono);
}

void work_set_doubts(struct node_work *work, bool is_in_doubt, bool has_old_tips)
{
    if (is_in_doubt != work->facts.is_in_doubt || has_old_tips != work->facts.has_old_tips)
        work_want(work);
    work->facts.is_in_doubt = is_in_doubt;
    work->facts.has_old_tips = has_old_tips;
}

void work_stay_drained(struct node_work *work)
{
    work->facts.is_drained = true;
    work->plan = plan_choose(&work->facts);
}

static void name_daemon(struct node_workbase *base, const struct node_daemons *daemons,
                        const struct block_template *block_template)
{
    if (!block_template_is_borrowed(block_template))
        snprintf(base->daemons[daemons->coin], PROPOSAL_URL_SIZE, "%s",
                 proposal_daemon(daemons->backend));
}

static struct node_workbase *work_new(const struct node_work *work, struct mint *mint)
{
    struct node_workbase *base = memory_new(1, sizeof(*base));
    base->prefix = buffer_init(coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX));
    // Solo jobs do not use this prefix: each has its own, which pays its miner.
    static const struct payee no_payee;
    mint_write_prefix(mint, &no_payee, &base->prefix);
    env_random_bytes(work->core->env, &base->solo_salt, sizeof(base->solo_salt));
    base->solo_text = plan_solo_text(&work->facts);
    base->mint = mint_hold(mint);
    base->block_template = block_template_hold(work->block_template);
    if (mint->aux_work.height > 0)
        base->aux_template = block_template_hold(work->merged->block_template);
    name_daemon(base, &work->coins[COIN_OWN].daemons, base->block_template);
    name_daemon(base, &work->coins[COIN_AUX].daemons, base->aux_template);
    if (!base->prefix.failed)
        return base;
    work_released(nullptr, base);
    return nullptr;
}

// The node tries to make work every second, and attempts may fail and succeed in turn. The same
// failure is therefore logged only once a minute.
static void log_mint_failure(struct node_work *work, enum mint_result result)
{
    if (result == MINT_OK || result == MINT_PREV_UNKNOWN)
        return;
    if (result != work->mint_logged)
        work->mint_log_again_at = (struct mono_time){INT64_MIN};
    if (!log_take_turn(&work->mint_log_again_at, net_loop_now(work->core->loop)))
        return;
    work->mint_logged = result;
    log_event(work->core->log, LOG_ERROR, "work", "cannot create new work",
              LOG_TEXT("reason", mint_result_text(result)));
}

// Stops serving work on an old block if there has been no work on the newest block for a minute.
static void stop_if_stale(struct node_work *work, const char *reason)
{
    struct mono_time now = net_loop_now(work->core->loop).mono;
    if (hash_is_zero(&work->prev) || work->stale_since.ms == MONO_NEVER.ms ||
        now.ms - work->stale_since.ms < WORK_STALE_MAX_MS)
        return;
    log_event(work->core->log, LOG_ERROR, "work", "no work on the newest block for miners",
              LOG_TEXT("reason", reason));
    work->facts.no_jobs = reason;
}

// Fetches the header of the daemon's newest block even if no job needs it. It has three other uses:
// it shows whether the daemon follows other rules than the pool, the node needs it to lend
// templates, and the keys under which a new node searches for peers are derived from the headers.
static void fetch_daemon_header(struct node_work *work, struct now now)
{
    const struct coin_sources *sources = &work->coins[COIN_OWN].sources;
    const struct block_template *own = sources->own;
    enum daemon_offer offer = work->facts.coins[COIN_OWN].daemon;
    // While miners work on borrowed templates, only this header can show that the node's own daemon
    // has caught up.
    bool is_needed = own == work->block_template || offer == DAEMON_OFFER_MAYBE_BEHIND ||
                     offer == DAEMON_OFFER_BEHIND || work->facts.coins[COIN_OWN].is_still;
    if (own == nullptr || !is_needed || work->is_fetching_headers)
        return;
    if (header_chain_find(sharechain_headers(work->core->sharechain), &own->prev) == nullptr &&
        !hash_equal(&own->prev, &sources->agreement.refused_tip))
        work_fetch_now_and_then(work, &work->daemon_header, &own->prev, now);
}

// Sets *lacks_window if the mint is solo because the payout window is incomplete.
static struct mint *make_mint(struct node_work *work, bool wants_aux, bool *lacks_window)
{
    const struct block_template *block_template = work->block_template;
    struct work_facts hoped = work->facts;
    hoped.lacks_window = false; // try again: the window may be complete by now
    struct mint_spec spec = {
        .prev = block_template->prev,
        .coinbase_value = block_template->coinbase_value,
        .template_time = block_template->time,
        .has_witness = block_template->has_witness,
        .witness_commitment = block_template->witness_commitment,
        .now = net_loop_now(work->core->loop).wall,
        .lead_s = swarm_clock_lead_s(work->swarm),
        .is_alone = plan_is_solo(&hoped),
    };
    struct aux_work aux_work;
    if (wants_aux && merged_work(work->merged, &aux_work))
        spec.aux_work = &aux_work;
    memcpy(spec.node_tag, swarm_node_tag(work->swarm), sizeof(spec.node_tag));
    struct mint *mint = nullptr;
    enum mint_result result = work_disagrees(work)
                                  ? daemon_mint(work->core->sharechain, spec, block_template, &mint)
                                  : sharechain_mint(work->core->sharechain, &spec, &mint);
    bool is_incomplete =
        result == MINT_WINDOW_INCOMPLETE || (work->facts.lacks_window && result != MINT_OK);
    *lacks_window = is_incomplete && !work->facts.is_site;
    if (*lacks_window) {
        spec.is_alone = true;
        result = sharechain_mint(work->core->sharechain, &spec, &mint);
    }
    log_mint_failure(work, result);
    if (result == MINT_PREV_UNKNOWN && !work->is_fetching_headers)
        work_fetch_headers(work, &block_template->prev);
    if (result != MINT_OK)
        stop_if_stale(work, mint_result_text(result));
    return mint;
}

// The daemon's template and the pool's reading of the coin's rules must agree; otherwise every
// share would be worthless.
static bool template_agrees(const struct node_work *work, const struct mint *mint)
{
    const struct block_template *block_template = work->block_template;
    return mint->height == block_template->height && mint->header_bits == block_template->bits;
}

// Handles a template whose difficulty bits or height differ from what the headers require. Miners
// keep their current work while the node asks the daemon for a new template.
static void wait_for_template(struct node_work *work, const struct mint *mint)
{
    const struct block_template *block_template = work->block_template;
    struct mono_time now = net_loop_now(work->core->loop).mono;
    if (work->stale_since.ms == MONO_NEVER.ms)
        work->stale_since = now;
    if (block_template_is_borrowed(block_template)) { // a lender cannot be asked for a new one
        stop_if_stale(work, "the borrowed template does not match the headers");
        return;
    }
    backend_refresh(work->coins[COIN_OWN].daemons.backend);
    if (now.ms - work->stale_since.ms < TEMPLATE_WAIT_MS)
        return;
    work->facts.no_jobs =
        "the full node's template does not match the pool: check that the full node runs the "
        "chain named in the pool file";
    if (!log_take_turn(&work->chain_log_again_at, net_loop_now(work->core->loop)))
        return;
    log_event(
        work->core->log, LOG_ERROR, "work", "block template does not match the headers",
        LOG_I64("height", block_template->height), LOG_I64("height_by_headers", mint->height),
        LOG_U64("bits", block_template->bits), LOG_U64("bits_by_rules", mint->header_bits),
        LOG_TEXT("what_to_do", "check that the daemon runs the chain named in the pool file"));
}

struct node_workbase *work_draft(struct node_work *work, enum coin coin)
{
    const struct coin_plan *plan = &work->plan.coins[coin];
    // A node whose daemon gets blocks late keeps looking for a lender (seeks_peers), even while it
    // uses that daemon's templates.
    bool uses_daemon = !plan->seeks_peers || (plan->source == WORK_SOURCE_DAEMON &&
                                              plan_has_late_blocks(&work->facts.coins[coin]));
    if (work->block_template == nullptr || work->block_template->is_provisional || !uses_daemon)
        return nullptr;
    bool ignored; // Miners never get a draft, so it must not change work->facts.lacks_window.
    struct mint *mint =
        make_mint(work, coin == COIN_AUX || work->plan.coins[COIN_AUX].is_mined, &ignored);
    bool is_usable = mint != nullptr && template_agrees(work, mint) &&
                     (coin != COIN_AUX || mint->aux_work.height > 0);
    struct node_workbase *base = is_usable ? work_new(work, mint) : nullptr;
    mint_release(mint);
    return base;
}

static uint32_t time_min(const struct node_workbase *base)
{
    uint32_t of_pool = base->mint->header_time_min, of_daemon = base->block_template->min_time;
    return of_pool > of_daemon ? of_pool : of_daemon;
}

// The time in the block header: the earlier of the daemon's clock and this machine's clock. If it
// were hours ahead, miners could not raise it any further, and other nodes would refuse the block.
// The clocks of peers are not used, because a peer could lie.
uint32_t work_time(const struct node_workbase *base)
{
    uint32_t of_node = base->mint->info.time + base->mint->early_s;
    uint32_t of_daemon = base->block_template->time;
    uint32_t time = of_node < of_daemon ? of_node : of_daemon;
    return time > time_min(base) ? time : time_min(base);
}

enum trace_source work_template_source(const struct block_template *block_template)
{
    if (block_template_is_borrowed(block_template))
        return TRACE_LENDER;
    return block_template->is_provisional ? TRACE_PROVISIONAL : TRACE_DAEMON;
}

static void serve(struct node_work *work, struct node_workbase *base)
{
    struct mint *mint = base->mint;
    struct block_template *block_template = work->block_template;
    struct u256 network_target;
    bool is_good = target_expand(block_template->bits, &network_target);
    assert(is_good); // the bits of every template are a valid target
    // Compare with the last work that was served, even if mining has paused since: shares on that
    // work are still valid.
    bool is_new_block =
        work->mint == nullptr || !hash_equal(&work->mint->prev, &block_template->prev);
    struct stratum_work stratum_work = {
        .prev = block_template->prev,
        .height = block_template->height,
        .version = block_template->version,
        .bits = block_template->bits,
        .time = work_time(base),
        .min_time = time_min(base),
        .branch = block_template->branch,
        .network_target = network_target,
        .has_toy_blocks = chain_is_toy(work->core->pool->chain),
        // When work switches between the pool's rules and the daemon's, miners must drop their old
        // jobs, because the daemon would refuse those blocks.
        .is_clean = is_new_block || work->has_daemon_rules != work_disagrees(work),
        .prefix = base->prefix.data,
        .prefix_size = base->prefix.size,
        .new_template_size = work->is_template_new ? block_template_memory_size(block_template) : 0,
        .owner = base,
    };
    work->is_template_new = false;
    work->has_daemon_rules = work_disagrees(work);
    merged_serve(work->merged, base->aux_template, &stratum_work);
    // On test networks, the difficulty drops when no block has been found for a while. A miner that
    // raises the time in an old job would then make invalid blocks, so it gets the new job at once.
    bool has_new_bits = !is_new_block && work->mint->header_bits != mint->header_bits;
    stratum_work.is_urgent |= work->is_loan_broken || has_new_bits;
    work->is_loan_broken = false;
    work->prev = block_template->prev;
    work->stale_since = MONO_NEVER;
    mint_release(work->mint);
    work->mint = mint_hold(mint);
    const struct trace_block tip = {COIN_OWN, block_template->prev, block_template->height - 1,
                                    work_template_source(block_template)};
    stopwatch_work_made(work->stopwatch, is_new_block ? &tip : nullptr);
    stratum_set_work(work->stratum, &stratum_work, net_loop_now(work->core->loop));
    core_publish(work->core,
                 &(struct event){.kind = EVENT_JOB, .job = mint, .is_new_block = is_new_block});
    // This comes last so that it does not delay the first jobs, for which the old values will do.
    address_parts_update(&work->parts, work->core->env, work->core->sharechain, mint);
}

// True for a new node that will not get work soon. It has no template and no configured daemon, and
// it either may not borrow or must first search the DHT for a lender, which takes minutes.
static bool begins_with_nothing(const struct node_work *work)
{
    const struct config *config = work->core->config;
    bool may_borrow_soon = config_borrows(config) && config->seed.count > 0;
    return work->block_template == nullptr && config->daemon.urls.count == 0 && !may_borrow_soon &&
           config_setup_needs_no_daemon(config) && swarm_is_newcomer(work->swarm);
}

// Updates the facts about the disk, the sync and the clock. They cost more to compute than the
// facts about daemons and lenders, so they are updated only when new work is made.
static void look_at_node(struct node_work *work)
{
    struct work_facts *facts = &work->facts;
    facts->is_site = config_is_site(work->core->config);
    size_t pending = store_pending_bytes(work->core->store);
    if (pending >= STORE_PENDING_MAX && !facts->is_disk_full)
        log_event(work->core->log, LOG_ERROR, "work",
                  "too much data waits for the disk, no work for the pool",
                  LOG_U64("pending_bytes", pending));
    facts->is_disk_full = pending >= STORE_PENDING_MAX;
    facts->is_built_in = work->core->is_built_in;
    bool is_synced = swarm_is_synced(work->swarm);
    facts->not_synced = is_synced ? nullptr : swarm_problem(work->swarm).text;
    assert(is_synced || facts->not_synced != nullptr);
    facts->is_apart = swarm_is_apart(work->swarm);
    facts->is_sync_long =
        !is_synced && (swarm_lacks_many_links(work->swarm) || begins_with_nothing(work));
    facts->wrong_clock =
        clock_refuses_work(work->clock, work->block_template, facts->is_built_in && !is_synced);
}

// Tries to make the workbase that the plan calls for, ignoring the last failure. nullptr if there
// is none. Only an attempt shows whether jobs can be made, so this updates the facts `no_jobs` and
// `lacks_window`.
static struct node_workbase *try_plan(struct node_work *work)
{
    struct work_facts hoped = work->facts;
    hoped.no_jobs = nullptr;
    hoped.lacks_window = false;
    const struct work_plan plan = plan_choose(&hoped);
    struct node_workbase *base = nullptr;
    struct mint *mint = nullptr;
    if (plan.jobs != WORK_JOBS_NONE && (work->mint != nullptr || !work_awaits_aux(work)))
        mint = make_mint(work, plan.coins[COIN_AUX].is_mined, &work->facts.lacks_window);
    if (mint != nullptr && template_agrees(work, mint))
        base = work_new(work, mint);
    else if (mint != nullptr)
        wait_for_template(work, mint);
    mint_release(mint);
    if (base != nullptr || plan.jobs == WORK_JOBS_NONE)
        work->facts.no_jobs = nullptr;
    else if (work->facts.no_jobs == nullptr && hash_is_zero(&work->prev))
        work->facts.no_jobs = "preparing the first work";
    return base;
}

// The reasons for a stop that log_plan reports. The others are logged elsewhere, with details.
static bool is_refusal(const struct work_plan *plan)
{
    enum work_reason reason = plan->reason;
    return plan->jobs == WORK_JOBS_NONE && (reason == REASON_CLOCK || reason == REASON_REFUSED ||
                                            reason == REASON_NOT_SYNCED || reason == REASON_BEHIND);
}

static void log_plan(struct node_work *work)
{
    const struct work_plan *plan = &work->plan, *logged = &work->logged;
    struct log *log = work->core->log;
    if (plan->jobs == WORK_JOBS_NONE && !is_refusal(plan))
        return;
    bool is_news = plan->jobs != logged->jobs || plan->reason != logged->reason ||
                   strcmp(plan->text, logged->text) != 0;
    if (is_refusal(plan) && is_news)
        log_event(log, LOG_WARN, "work", "not serving miners", LOG_TEXT("reason", plan->text));
    if (logged->jobs == WORK_JOBS_NONE && plan->jobs != WORK_JOBS_NONE)
        log_plain(log, LOG_INFO, "work", "serving miners");
    if (plan->reason == REASON_ALONE && is_news)
        log_event(log, LOG_WARN, "work",
                  plan->supply[STRATUM_ONE_COIN] == SUPPLY_OWN
                      ? "miners mine solo until the node has synced with a peer"
                      : "own work is solo until the node has synced with a peer",
                  LOG_TEXT("reason", plan->text));
    bool is_dubious = plan->reason == REASON_STILL || plan->reason == REASON_FORKED ||
                      plan->reason == REASON_OLD_TIPS || plan->reason == REASON_NO_WINDOW;
    if ((is_dubious || plan->reason == REASON_APART || plan->reason == REASON_IN_DOUBT) && is_news)
        log_event(log, is_dubious ? LOG_WARN : LOG_INFO, "work", "own work is solo",
                  LOG_TEXT("reason", plan->text));
    if (plan->reason == REASON_NOT_CREDITED && is_news)
        log_event(log, LOG_WARN, "work", "resting from the pool", LOG_TEXT("reason", plan->text));
    if (plan->reason == REASON_DISAGREES && is_news)
        log_event(log, LOG_ERROR, "work", "no work for the pool", LOG_TEXT("reason", plan->text));
    if (logged->reason == REASON_DISAGREES && !work_disagrees(work))
        log_plain(log, LOG_INFO, "work", "the daemon in use has the pool's rules again");
    else if (logged->jobs == WORK_JOBS_SOLO && plan->jobs == WORK_JOBS_POOL)
        log_plain(log, LOG_INFO, "work",
                  logged->solo_reason == REASON_ALONE && swarm_has_peers(work->swarm)
                      ? "synced with a peer, miners work for the pool"
                      : "miners work for the pool again");
    work->logged = *plan;
}

void work_make(struct node_work *work)
{
    struct now now = net_loop_now(work->core->loop);
    work->is_wanted = false;
    work->renew_at = now.mono;
    net_timer_start(work->timer, mono_after(now.mono, WORK_RETRY_MS));
    work_fetch_lost_header(work, now);
    look_at_node(work);
    struct node_workbase *base = try_plan(work);
    work->plan = plan_choose(&work->facts);
    fetch_daemon_header(work, now);
    log_plan(work);
    feeds_follow(work->feeds, &work->plan);
    // The template has just expired, so miners have already spent this long on work that no daemon
    // confirmed. That time counts towards their wait for a fall-back pool.
    if (work->block_template == nullptr && !hash_is_zero(&work->prev))
        feeds_count_lost_time(work->feeds, daemons_unsafe_after_ms(work->core->config));
    if (work->plan.jobs == WORK_JOBS_NONE)
        memset(&work->prev, 0, sizeof(work->prev));
    if (base == nullptr)
        return;
    serve(work, base);
    int64_t age_max_ms = work->facts.lacks_window ? WINDOW_RETRY_MS : WORK_AGE_MAX_MS;
    work->renew_at = mono_after(now.mono, surge_job_ms(&work->surge, work->mint, now, age_max_ms));
    if (work->plan.solo_reason != REASON_ALONE)
        net_timer_start(work->timer, work->renew_at);
}
