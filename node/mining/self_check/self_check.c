#include "node/mining/self_check/self_check.h"
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/pacing/backoff.h"
#include "node/base/limits.h"
#include "node/base/memory.h"
#include "node/coin/aux_check.h"
#include "node/coin/block_payouts.h"
#include "node/io/net/lane.h"
#include "node/io/pool/coins.h"
#include "node/mining/daemons/daemons.h"
#include "node/mining/work/merged.h"
#include "node/mining/self_check/sample.h"
#include "node/mining/work/share_block.h"

#define EVERY_MS         3600000
#define STOPPED_EVERY_MS 60000
#define RETRY_FIRST_MS   10000
#define RETRY_MOST_MS    600000
// The daemon holds its main lock during a check, and is busiest after a new block.
#define QUIET_MS 5000
#define POLL_MS  1000
// A check waits this long for a share of another miner before it uses the same miner's again, and
// this long for any share before it uses a fresh job.
#define PATIENCE_MS 30000
// A daemon goes on with a call that the node has given up, and makes no template meanwhile. So a
// call that has taken this long without a verdict is not repeated soon.
#define SLOW_MS 30000
#define CALM_MS 86400000

// These kinds of coinbase differ in their structure, so each has its own checks.
enum coinbase_kind { KIND_SOLO, KIND_PAYS_FINDER, KIND_SHARED, KINDS_COUNT };

enum self_check_step { STEP_IDLE, STEP_WAITING, STEP_BUILDING, STEP_BUILT, STEP_ASKING };

// The lane owns this during STEP_BUILDING.
struct self_check_attempt {
    enum coin coin;
    struct self_check_sample *sample;
    struct proposal *proposal;
    size_t payouts_count;
    const char *fault; // that the node has found itself; nullptr: none
};

struct self_check {
    // Borrowed
    const struct node_core *core;
    struct node_work *work;
    struct node_daemons *daemons;
    struct self_check_result *result;
    // The check under way
    enum self_check_step step;
    struct self_check_attempt attempt;
    struct mono_time asked_at; // of STEP_ASKING
    struct net_lane *lane;
    struct net_timer *timer;
    // The next checks
    char daemon[PROPOSAL_URL_SIZE];   // the last one whose template was in use
    struct hash256 tips[COINS_COUNT]; // the last ones seen
    struct mono_time quiet_until;
    struct mono_time paused_until; // checks pause until then after a slow call
    struct mono_time share_at[KINDS_COUNT];
    struct mono_time fresh_at;              // MONO_NEVER: no fresh job is wanted
    struct mono_time guest_at;              // the next time at which a guest can ask for one
    int64_t retry_ms;                       // the last wait; 0 after a valid share
    char passed_over[SELF_CHECK_TEXT_SIZE]; // the last miner whose block was not valid
    // Verdicts, without counters
    struct self_check_result passed;    // the last one that was no refusal
    struct self_check_result suspicion; // of a share, while its state is SELF_CHECK_REFUSED
    struct self_check_result refusal;
    struct mono_time refusal_until;
    struct mono_time calm_until; // no refused share opens a refusal before this time
    bool has_failed_over; // a daemon was left for a refusal, and the next one has not answered yet
    bool is_stopped;
};

static bool is_aux(const struct self_check *check)
{
    return check->daemons->coin == COIN_AUX;
}

static const char *chain_name(const struct self_check *check)
{
    return pool_coins_chain(check->core->pool, check->daemons->coin)->name;
}

static const struct block_template *newest_template(const struct self_check *check, enum coin coin)
{
    return coin == COIN_AUX ? check->work->merged->block_template : check->work->block_template;
}

static const struct block_template *template_of(const struct self_check *check,
                                                const struct stratum_share *share)
{
    const struct node_workbase *base = share->owner;
    return is_aux(check) ? base->aux_template : base->block_template;
}

static enum coinbase_kind kind_of(const struct self_check *check, const struct stratum_share *share)
{
    const struct mint *mint = ((const struct node_workbase *)share->owner)->mint;
    if (share->commitment->is_solo)
        return KIND_SOLO;
    return (is_aux(check) ? mint->is_aux_solo : mint->is_solo) ? KIND_PAYS_FINDER : KIND_SHARED;
}

// True if the share has a block that the daemon in use can judge.
static bool is_current(const struct self_check *check, const struct stratum_share *share)
{
    const struct node_workbase *base = share->owner;
    const struct block_template *own = template_of(check, share);
    const struct block_template *newest = newest_template(check, check->daemons->coin);
    const char *daemon = proposal_daemon(check->daemons->backend);
    return own != nullptr && newest != nullptr && !own->is_provisional &&
           hash_equal(&own->prev, &newest->prev) && daemon[0] != '\0' &&
           strcmp(base->daemons[check->daemons->coin], daemon) == 0;
}

static void want_shares_at(struct self_check *check, struct mono_time time)
{
    for (size_t i = 0; i < KINDS_COUNT; i++)
        check->share_at[i] = time;
}

// Verdicts

static bool is_refusal_open(const struct self_check *check, struct now now)
{
    return check->is_stopped || !mono_is_due(check->refusal_until, now);
}

static void publish(struct self_check *check, struct now now)
{
    struct self_check_result *result = check->result;
    const struct self_check_result old = *result;
    *result = is_refusal_open(check, now) ? check->refusal : check->passed;
    result->state = check->is_stopped ? SELF_CHECK_STOPPED : result->state;
    result->valid_count = old.valid_count;
    result->refused_count = old.refused_count;
    result->inconclusive_count = old.inconclusive_count;
    if (result->state != old.state)
        core_publish(check->core, &(struct event){.kind = EVENT_SELF_CHECK});
}

static void open_refusal(struct self_check *check, const struct self_check_result *refusal,
                         struct now now)
{
    bool is_news =
        !is_refusal_open(check, now) || strcmp(check->refusal.reason, refusal->reason) != 0;
    check->refusal = *refusal;
    check->refusal_until = mono_after(now.mono, SELF_CHECK_REFUSAL_MS);
    if (is_news)
        log_event(check->core->log, LOG_ERROR, "check", "coin daemon refused a block of this node",
                  LOG_TEXT("chain", chain_name(check)), LOG_TEXT("daemon", refusal->daemon),
                  LOG_TEXT("reason", refusal->reason), LOG_TEXT("user", refusal->user),
                  LOG_TEXT("what_to_do", refusal->user[0] != '\0'
                                             ? "check the firmware of this miner"
                                             : "update the daemon and shoal; if that does not "
                                               "help, please report it with both logs"));
}

static void set_stopped(struct self_check *check, bool is_stopped)
{
    if (check->is_stopped != is_stopped)
        work_set_refused(check->work, check->daemons->coin, is_stopped);
    check->is_stopped = is_stopped;
}

// Opens the refusal of a miner's share, once the check of a fresh job has given no reason to stop.
static void report_suspicion(struct self_check *check, struct now now)
{
    if (check->suspicion.state == SELF_CHECK_REFUSED &&
        (is_refusal_open(check, now) || mono_is_due(check->calm_until, now))) {
        open_refusal(check, &check->suspicion, now);
        check->calm_until = mono_after(now.mono, CALM_MS);
    }
    check->suspicion.state = SELF_CHECK_NOT_YET;
}

static struct mono_time next_retry(struct self_check *check, struct now now)
{
    check->retry_ms = backoff_next(check->retry_ms, RETRY_FIRST_MS, RETRY_MOST_MS);
    return mono_after(now.mono, check->retry_ms);
}

static void retry_with_later_share(struct self_check *check, struct now now)
{
    const struct self_check_sample *sample = check->attempt.sample;
    check->share_at[kind_of(check, &sample->share)] = next_retry(check, now);
    memcpy(check->passed_over, sample->user, sizeof(check->passed_over));
}

// A valid block of any kind disproves a fault of the daemon's templates. A fault that only a share
// has shown needs a share of the same kind.
static bool ends_refusal(const struct self_check *check, const struct self_check_result *valid)
{
    const struct self_check_result *refusal = &check->refusal;
    return strcmp(refusal->daemon, valid->daemon) == 0 &&
           (refusal->user[0] == '\0' ||
            (valid->user[0] != '\0' && valid->is_solo == refusal->is_solo));
}

// The daemon that has taken over does not refuse the block, so the next refusal is a first one.
static void end_fail_over(struct self_check *check)
{
    if (check->has_failed_over) // miners still have jobs on the template of the former daemon
        work_want(check->work);
    check->has_failed_over = false;
}

static void take_valid(struct self_check *check, const struct self_check_result *verdict,
                       struct now now)
{
    const struct self_check_sample *sample = check->attempt.sample;
    check->result->valid_count++;
    log_event(check->core->log, LOG_INFO, "check", "block checked by the coin daemon: valid",
              LOG_TEXT("chain", chain_name(check)), LOG_TEXT("daemon", verdict->daemon),
              LOG_I64("height", verdict->height), LOG_U64("payouts", verdict->payouts_count),
              LOG_BOOL("solo", verdict->is_solo));
    if (ends_refusal(check, verdict))
        check->refusal_until = now.mono;
    check->passed = *verdict;
    check->fresh_at = MONO_NEVER;
    set_stopped(check, false);
    if (sample->is_fresh)
        return;
    check->retry_ms = 0;
    check->share_at[kind_of(check, &sample->share)] = mono_after(now.mono, EVERY_MS);
}

static void take_refused(struct self_check *check, const struct self_check_result *verdict,
                         struct now now)
{
    check->result->refused_count++;
    if (!check->attempt.sample->is_fresh) {
        check->suspicion = *verdict;
        check->fresh_at = now.mono;
        retry_with_later_share(check, now);
        return;
    }
    check->suspicion.state = SELF_CHECK_NOT_YET; // the miner was not at fault
    open_refusal(check, verdict, now);
    // While the work is stopped, this gives each daemon its turn.
    bool has_other = proposal_fail_over(check->daemons->backend, verdict->reason);
    if (has_other && !check->has_failed_over && !check->is_stopped) {
        check->has_failed_over = true;
        check->fresh_at = mono_after(now.mono, QUIET_MS);
        return;
    }
    set_stopped(check, true);
    check->fresh_at = mono_after(now.mono, STOPPED_EVERY_MS);
}

static void pause_if_slow(struct self_check *check, struct now now)
{
    if (check->step == STEP_ASKING && mono_is_due(mono_after(check->asked_at, SLOW_MS), now))
        check->paused_until = mono_after(now.mono, RETRY_MOST_MS);
}

static void take_inconclusive(struct self_check *check, const char *reason, struct now now)
{
    pause_if_slow(check, now);
    check->result->inconclusive_count++;
    log_event(check->core->log, LOG_INFO, "check", "block check without a result, trying again",
              LOG_TEXT("chain", chain_name(check)), LOG_TEXT("daemon", check->daemon),
              LOG_TEXT("reason", reason));
    if (check->passed.state == SELF_CHECK_NOT_YET)
        snprintf(check->passed.reason, sizeof(check->passed.reason), "%s", reason);
    if (check->attempt.sample->is_fresh) {
        check->fresh_at =
            check->is_stopped ? mono_after(now.mono, STOPPED_EVERY_MS) : next_retry(check, now);
        return;
    }
    retry_with_later_share(check, now);
    check->fresh_at = mono_min(check->fresh_at, mono_after(now.mono, PATIENCE_MS));
}

// No later check could end a stop, or a refusal by this daemon, so they end now.
static void take_unsupported(struct self_check *check, const struct self_check_result *verdict,
                             struct now now)
{
    if (check->passed.state != SELF_CHECK_UNSUPPORTED)
        log_event(check->core->log, LOG_WARN, "check", "coin daemon cannot check blocks",
                  LOG_TEXT("chain", chain_name(check)), LOG_TEXT("daemon", verdict->daemon),
                  LOG_TEXT("reason", verdict->reason));
    check->passed = *verdict;
    if (strcmp(check->refusal.daemon, verdict->daemon) == 0)
        check->refusal_until = now.mono;
    check->fresh_at = MONO_NEVER;
    want_shares_at(check, mono_after(now.mono, RETRY_MOST_MS));
    set_stopped(check, false);
}

static void end_attempt(struct self_check *check)
{
    proposal_free(check->attempt.proposal);
    self_check_sample_free(check->attempt.sample);
    check->attempt = (struct self_check_attempt){.coin = check->daemons->coin};
    check->step = STEP_IDLE;
}

static void conclude(struct self_check *check, enum proposal_verdict verdict, const char *reason,
                     struct now now)
{
    const struct self_check_sample *sample = check->attempt.sample;
    struct self_check_result facts = {.checked_at = now.wall,
                                      .height = template_of(check, &sample->share)->height,
                                      .payouts_count = check->attempt.payouts_count,
                                      .is_solo = sample->commitment.is_solo};
    snprintf(facts.daemon, sizeof(facts.daemon), "%s", sample->base.daemons[check->daemons->coin]);
    snprintf(facts.reason, sizeof(facts.reason), "%s", reason);
    memcpy(facts.user, sample->user, sizeof(facts.user));
    switch (verdict) {
    case PROPOSAL_PENDING:
        return;
    case PROPOSAL_VALID:
        facts.state = SELF_CHECK_VALID;
        take_valid(check, &facts, now);
        break;
    case PROPOSAL_REFUSED:
        facts.state = SELF_CHECK_REFUSED;
        take_refused(check, &facts, now);
        break;
    case PROPOSAL_INCONCLUSIVE:
        take_inconclusive(check, reason, now);
        break;
    case PROPOSAL_UNSUPPORTED:
        facts.state = SELF_CHECK_UNSUPPORTED;
        take_unsupported(check, &facts, now);
        break;
    }
    if (verdict == PROPOSAL_VALID || strcmp(facts.daemon, check->refusal.daemon) != 0)
        end_fail_over(check);
    if (sample->is_fresh)
        report_suspicion(check, now);
    end_attempt(check);
    publish(check, now);
}

// Steps

void self_check_offer(struct self_check *check, const struct stratum_share *share, bool is_guest)
{
    struct now now = net_loop_now(check->core->loop);
    enum coinbase_kind kind = kind_of(check, share);
    if (check->step != STEP_IDLE || !mono_is_due(check->share_at[kind], now) ||
        mono_is_due(check->fresh_at, now) || check->is_stopped || !is_current(check, share))
        return;
    if (is_guest && mono_is_due(check->guest_at, now)) {
        check->guest_at = mono_after(now.mono, EVERY_MS);
        check->fresh_at = mono_min(check->fresh_at, mono_after(now.mono, PATIENCE_MS));
    }
    if (is_guest)
        return;
    // A solo job without an address on the auxiliary chain has no block there.
    if (is_aux(check) && kind == KIND_SOLO && share->payee->aux.size == 0)
        return;
    // The miner has left, and a verdict without its name would look like that of a fresh job.
    if (share->user[0] == '\0')
        return;
    if (strncmp(share->user, check->passed_over, sizeof(check->passed_over) - 1) == 0 &&
        !mono_is_due(mono_after(check->share_at[kind], PATIENCE_MS), now))
        return;
    check->attempt.sample = self_check_sample_new(share);
    check->step = STEP_WAITING;
}

// Runs on the lane.
static void build(void *data, struct net_call *)
{
    struct self_check_attempt *attempt = data;
    bool is_aux_block = attempt->coin == COIN_AUX;
    struct buffer block = buffer_init(LIMIT_RPC_REPLY_SIZE);
    bool is_written = share_block_write(&attempt->sample->share, attempt->coin, &block);
    assert(is_written); // its transactions came in a reply of this limit, as hex
    // Dogecoin Core skips the AuxPoW of a proposal. A hash of zero meets every target.
    if (is_aux_block)
        attempt->fault = aux_block_fault(block.data, block.size, &(struct hash256){});
    if (attempt->fault == nullptr)
        proposal_write(attempt->proposal, block.data, block.size);
    struct coinbase_output *outputs = memory_new(COINBASE_OUTPUTS_MAX, sizeof(*outputs));
    attempt->payouts_count =
        attempt->sample->commitment.is_solo
            ? 1
            : block_payouts_read(block.data, block.size, is_aux_block, outputs);
    free(outputs);
    buffer_clear(&block);
}

static void on_built(void *context, void *)
{
    struct self_check *check = context;
    check->step = STEP_BUILT;
}

static void begin_building(struct self_check *check)
{
    const struct net_task task = {
        .run = build, .done = on_built, .context = check, .data = &check->attempt};
    if (check->attempt.proposal == nullptr)
        check->attempt.proposal = proposal_new(check->daemons->backend);
    if (net_lane_submit(check->lane, &task))
        check->step = STEP_BUILDING;
}

// A new block of the pool's own chain keeps the node busy, too, so both coins wait after it.
static void watch_tips(struct self_check *check, struct now now)
{
    for (enum coin coin = COIN_OWN; coin <= check->daemons->coin; coin++) {
        const struct block_template *newest = newest_template(check, coin);
        if (newest == nullptr || hash_equal(&newest->prev, &check->tips[coin]))
            continue;
        check->tips[coin] = newest->prev;
        check->quiet_until = mono_after(now.mono, QUIET_MS);
    }
}

// Schedules checks after a start or a change of daemon, when no template has been checked yet. A
// fresh job is scheduled too, because shares may never come: miners have left if the work was
// stopped before the start. While a refusal is open, the check does not wait for a share at all.
static void watch_daemon(struct self_check *check, struct now now)
{
    const char *daemon = proposal_daemon(check->daemons->backend);
    bool has_served = check->work->mint != nullptr;
    if (!has_served || daemon[0] == '\0' || strcmp(daemon, check->daemon) == 0)
        return;
    snprintf(check->daemon, sizeof(check->daemon), "%s", daemon);
    want_shares_at(check, now.mono);
    check->paused_until = now.mono;
    if (check->is_stopped)
        return;
    int64_t wait_ms = is_refusal_open(check, now) ? 0 : PATIENCE_MS;
    check->fresh_at = mono_min(check->fresh_at, mono_after(now.mono, wait_ms));
}

// The daemon that refused has failed or is gone, so no check could end the stop. The refusal stays
// open, and a daemon that returns is checked at once.
static void end_stop_if_borrowing(struct self_check *check, struct now now)
{
    if (!check->is_stopped ||
        !block_template_is_borrowed(newest_template(check, check->daemons->coin)))
        return;
    set_stopped(check, false);
    check->fresh_at = now.mono;
    publish(check, now);
}

static bool is_quiet(const struct self_check *check, struct now now)
{
    bool is_paused = !check->is_stopped && !mono_is_due(check->paused_until, now);
    return !is_paused && mono_is_due(check->quiet_until, now) && !check->work->is_wanted &&
           !stratum_owes_clean_jobs(check->work->stratum) &&
           proposal_is_welcome(check->daemons->backend);
}

static void drop_if_overtaken(struct self_check *check, struct now now)
{
    if (check->step == STEP_IDLE || check->step == STEP_BUILDING)
        return;
    if (is_current(check, &check->attempt.sample->share) &&
        (check->step != STEP_ASKING || !proposal_is_in_the_way(check->daemons->backend)))
        return;
    if (check->daemons->backend != nullptr)
        check->fresh_at = mono_min(check->fresh_at, mono_after(now.mono, PATIENCE_MS));
    pause_if_slow(check, now);
    end_attempt(check);
}

static void take_step(struct self_check *check, struct now now)
{
    struct self_check_attempt *attempt = &check->attempt;
    if (check->step == STEP_IDLE && mono_is_due(check->fresh_at, now) && is_quiet(check, now)) {
        attempt->sample = self_check_sample_new_fresh(check->work, attempt->coin);
        if (attempt->sample != nullptr)
            check->step = STEP_WAITING;
        else
            check->quiet_until = mono_after(now.mono, POLL_MS);
    }
    if (check->step == STEP_WAITING && is_quiet(check, now))
        begin_building(check);
    if (check->step == STEP_BUILT && attempt->fault != nullptr)
        conclude(check, PROPOSAL_REFUSED, attempt->fault, now);
    if (check->step == STEP_BUILT && is_quiet(check, now)) {
        proposal_send(attempt->proposal, check->daemons->backend);
        check->step = STEP_ASKING;
        check->asked_at = now.mono;
    }
}

static struct mono_time next_deadline(const struct self_check *check, struct now now)
{
    if (check->step != STEP_IDLE || mono_is_due(check->fresh_at, now))
        return mono_after(now.mono, POLL_MS);
    bool is_ending = check->result->state == SELF_CHECK_REFUSED;
    return mono_min(check->fresh_at, is_ending ? check->refusal_until : MONO_NEVER);
}

void self_check_turn_ended(struct self_check *check, struct now now)
{
    watch_tips(check, now);
    watch_daemon(check, now);
    end_stop_if_borrowing(check, now);
    drop_if_overtaken(check, now);
    if (check->step == STEP_ASKING && proposal_verdict(check->attempt.proposal) != PROPOSAL_PENDING)
        conclude(check, proposal_verdict(check->attempt.proposal),
                 proposal_reason(check->attempt.proposal), now);
    take_step(check, now);
    if (check->result->state == SELF_CHECK_REFUSED && !is_refusal_open(check, now))
        publish(check, now);
    net_timer_start(check->timer, next_deadline(check, now));
}

void self_check_soon(struct self_check *check, struct now now)
{
    check->fresh_at = now.mono;
}

void self_check_daemons_changed(struct self_check *check)
{
    struct now now = net_loop_now(check->core->loop);
    check->refusal_until = now.mono;
    check->suspicion.state = SELF_CHECK_NOT_YET;
    check->passed = (struct self_check_result){.state = SELF_CHECK_NOT_YET};
    check->daemon[0] = '\0'; // the same URL may now have another login
    want_shares_at(check, now.mono);
    set_stopped(check, check->is_stopped && !check->daemons->is_removed);
    check->fresh_at = check->is_stopped ? now.mono : MONO_NEVER;
    publish(check, now);
}

struct self_check *self_check_new(struct node_work *work, struct node_daemons *daemons,
                                  struct self_check_result *result)
{
    struct self_check *check = memory_new(1, sizeof(*check));
    struct net_loop *loop = work->core->loop;
    const struct mono_time now = net_loop_now(loop).mono;
    *check = (struct self_check){
        .core = work->core,
        .work = work,
        .daemons = daemons,
        .result = result,
        .attempt = {.coin = daemons->coin},
        .lane = net_lane_new(
            &(struct net_lane_options){.loop = loop, .load_max = 1, .is_low_priority = true}),
        .timer = net_timer_new(loop, nullptr, nullptr),
        .fresh_at = MONO_NEVER,
        .refusal_until = now,
        .calm_until = now,
    };
    return check;
}

void self_check_free(struct self_check *check)
{
    if (check == nullptr)
        return;
    (void)net_lane_free(check->lane, NET_LANE_FOREVER);
    end_attempt(check);
    net_timer_free(check->timer);
    free(check);
}
