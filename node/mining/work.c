#include "node/mining/work.h"
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/mining/borrower.h"
#include "node/mining/clock.h"
#include "node/mining/daemons.h"
#include "node/base/log_limit.h"
#include "node/mining/merged.h"
#include "node/coin/pow/target.h"
#include "node/mining/stopwatch.h"
#include "node/mining/swarm/swarm.h"
#include "node/mining/upstream/feeds.h"

// Work is renewed with the daemon's template, every 30 s. This is the limit if that template is
// late.
#define WORK_AGE_MAX_MS 35000
#define WORK_RETRY_MS   1000
// Longest time that work on an old block is served.
#define WORK_STALE_MAX_MS 60000
// Longest wait for a new template when the template does not match its headers.
#define TEMPLATE_WAIT_MS 10000
// Time for the daemon to send a template on a block that was found here.
#define NEXT_BLOCK_MS 1000
// Two blocks in quick succession are normal. A daemon that lacks them for this long follows another
// chain.
#define SHORT_CHAIN_MS    600000
#define STORE_PENDING_MAX (256u << 20)

#define LOST_HEADER_EVERY_MS 60000

bool work_is_alone(const struct node_work *work)
{
    return work->mint != NULL && work->mint->is_alone && !hash_is_zero(&work->prev);
}

// Why this node of a built-in pool may not mint; NULL if it may, and in other pools.
static const char *alone_reason(const struct node_work *work)
{
    return work->core->is_built_in ? swarm_refuses_work(work->swarm) : NULL;
}

// Why miners mine solo; NULL if they do not. A fall-back pool comes first.
static const char *solo_reason(const struct node_work *work)
{
    return feeds_has_no_pool(work->feeds) ? alone_reason(work) : NULL;
}

static void make(struct node_work *work, const char *solo);

static void try_solo(void *context)
{
    struct node_work *work = context;
    if (alone_reason(work) != NULL && !work->core->is_stopping)
        make(work, alone_reason(work));
}

// Solo work ends without an event when a sync has come close enough, so the timer polls.
static void on_timer(void *context, struct now now)
{
    struct node_work *work = context;
    if (!mono_is_due(work->renew_at, now) && solo_reason(work) != NULL)
        net_timer_start(work->timer, mono_after(now.mono, WORK_RETRY_MS));
    else
        work_want(work);
}

void work_open(struct node_work *work)
{
    work->stale_since = MONO_NEVER;
    work->short_chain_since = MONO_NEVER;
    work->timer = net_timer_new(work->core->loop, on_timer, work);
    feeds_on_last_failure(work->feeds, try_solo, work);
}

void work_close(struct node_work *work)
{
    mint_release(work->mint);
    block_template_release(work->block_template);
    address_parts_clear(&work->parts);
    net_timer_free(work->timer);
}

void work_want(struct node_work *work)
{
    work->is_wanted = true;
}

bool work_is_almost_replaced(const struct node_work *work)
{
    return work->block_template != NULL && work->block_template->is_provisional &&
           work->daemons->backend != NULL && backend_is_parsing(work->daemons->backend);
}

void work_daemons_changed(struct node_work *work)
{
    work->is_fetching_headers = false;
    work_want(work);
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

void work_released(void *context, void *owner)
{
    (void)context;
    work_clear_base(owner);
    free(owner);
}

void work_continue(struct node_work *work, const struct node_workbase *base)
{
    work->mint = mint_hold(base->mint);
    work->block_template = block_template_hold(base->block_template);
    work->prev = base->mint->prev;
    address_parts_update(&work->parts, work->core->env, work->core->sharechain, base->mint);
    borrower_note_template(work->borrower, COIN_OWN, base->block_template);
    if (!block_template_is_borrowed(base->block_template))
        backend_continue(work->daemons->backend, base->block_template);
    if (merged_continue(work->merged, base->aux_template))
        borrower_note_template(work->borrower, COIN_AUX, base->aux_template);
    work_want(work);
}

static struct block_template *make_empty(const struct node_work *work,
                                         const struct header_node *tip)
{
    int64_t clock = wall_seconds(net_loop_now(work->core->loop).wall);
    const struct header_chain *headers = sharechain_headers(work->core->sharechain);
    uint32_t min_time = header_chain_time_min(headers, tip);
    struct header header = {
        // The latest one stays valid: a change of the wanted version bits is no consensus rule.
        .version = work->block_template->version,
        .prev = tip->id,
        .time = clock > min_time ? (uint32_t)clock : min_time,
    };
    header.bits = header_chain_required_bits(headers, tip, header.time);
    return block_template_new_empty(work->core->pool->chain, &header, tip->height + 1, min_time);
}

static void use_new_tip(struct node_work *work)
{
    const struct header_node *tip =
        header_chain_find(sharechain_headers(work->core->sharechain), &work->new_tip);
    memset(&work->new_tip, 0, sizeof(work->new_tip));
    if (tip == NULL || work->block_template == NULL || tip->height < work->block_template->height ||
        borrower_is_needed(work->borrower, COIN_OWN))
        return;
    struct block_template *empty = make_empty(work, tip);
    if (empty == NULL)
        return;
    log_event(work->core->log, LOG_DEBUG, "work",
              "new tip: empty block until the daemon's template", LOG_I64("height", empty->height));
    block_template_release(work->block_template);
    work->block_template = empty;
    backend_use_provisional(work->daemons->backend, empty);
    swarm_daemon_tip(work->swarm, &empty->prev);
    work_want(work);
}

void work_tip_changed(void *context, const struct hash256 *tip)
{
    struct node_work *work = context;
    stopwatch_tip_seen(work->stopwatch);
    work->new_tip = *tip;
    if (work_has_header(work, tip)) {
        use_new_tip(work);
        return;
    }
    work->is_fetching_headers = true;
    backend_fetch_headers(work->daemons->backend, tip);
}

// Headers: the share-chain needs the header of the block that the template builds on.

void work_headers_arrived(void *context, const uint8_t *headers, size_t count)
{
    struct node_work *work = context;
    enum verdict verdict = sharechain_add_daemon_headers(work->core->sharechain, headers, count);
    if (verdict == VERDICT_INVALID &&
        log_take_turn(&work->chain_log_again_at, net_loop_now(work->core->loop)))
        log_event(work->core->log, LOG_ERROR, "work",
                  "coin daemon is on a chain that violates the pool's rules",
                  LOG_TEXT("chain", work->core->pool->chain->name),
                  LOG_TEXT("what_to_do", "check that the daemon runs the chain named in the pool "
                                         "file and that this chain contains the pool's anchor "
                                         "header"));
}

bool work_has_header(void *context, const struct hash256 *id)
{
    struct node_work *work = context;
    const struct header_node *node; // after a late read, the daemon is asked for the header
    return header_chain_recall(sharechain_headers(work->core->sharechain), id, &node) == FOUND_YES;
}

// Asks the daemon for a stored header that is damaged; for the same one once a minute.
static void fetch_lost_header(struct node_work *work, struct now now)
{
    struct hash256 id;
    if (work->is_fetching_headers ||
        !header_chain_lost(sharechain_headers(work->core->sharechain), &id) ||
        (hash_equal(&id, &work->lost_header) && now.mono.ms < work->lost_header_due.ms))
        return;
    work->lost_header = id;
    work->lost_header_due = mono_after(now.mono, LOST_HEADER_EVERY_MS);
    work->is_fetching_headers = true;
    backend_fetch_headers(work->daemons->backend, &id);
}

void work_headers_finished(void *context, const struct hash256 *tip, enum headers_result result)
{
    struct node_work *work = context;
    work->is_fetching_headers = false;
    if (result == HEADERS_NO_ANCHOR &&
        log_take_turn(&work->chain_log_again_at, net_loop_now(work->core->loop)))
        log_event(work->core->log, LOG_ERROR, "work",
                  "the daemon's chain lacks the pool's anchor header",
                  LOG_U64("anchor_height", work->core->pool->anchor_height),
                  LOG_TEXT("what_to_do", "the daemon runs another chain than the one in the pool "
                                         "file; correct one of them"));
    if (result == HEADERS_NO_ANCHOR && work->mint == NULL)
        work_stop(work, "the coin daemon has another chain than the one in the pool file");
    use_new_tip(work);
    if (work->block_template == NULL || result == HEADERS_NO_ANCHOR)
        return;
    const struct hash256 *prev = &work->block_template->prev;
    if (hash_equal(&work->prev, prev))
        return; // miners have work on it
    bool has_moved_on = result == HEADERS_DONE && !hash_equal(tip, prev);
    // Asking again does not help if the pool's rules refuse the header. The timer retries in a
    // second.
    if (has_moved_on || work_has_header(work, prev))
        work_want(work);
}

void work_template_changed(void *context, struct block_template *block_template, bool is_new_block)
{
    struct node_work *work = context;
    const struct block_template *before = work->block_template;
    bool is_first = before == NULL;
    if (borrower_is_far_ahead(work->borrower, block_template))
        return;
    // Each source compares with its own last template. Blocks on the jobs of the former source may
    // not be delivered, so these jobs are replaced now.
    if (!is_first && !hash_equal(&before->lender, &block_template->lender)) {
        is_new_block = !hash_equal(&before->prev, &block_template->prev);
        work_want(work);
    }
    block_template_release(work->block_template);
    work->block_template = block_template_hold(block_template);
    work->is_template_new = true;
    borrower_note_template(work->borrower, COIN_OWN, block_template);
    if (!block_template_is_borrowed(block_template))
        swarm_daemon_tip(work->swarm, &block_template->prev);
    else if (is_first && work->mint == NULL)
        merged_await(work->merged);
    core_publish(work->core,
                 &(struct event){.kind = EVENT_TEMPLATE, .is_new_block = is_new_block || is_first});
    if (!is_new_block && !is_first)
        return; // more fees; the next job includes them
    stopwatch_template_seen(work->stopwatch);
    char prev[65];
    hash_to_display(&block_template->prev, prev);
    log_event(work->core->log, LOG_INFO, "work", "new block",
              LOG_I64("height", block_template->height), LOG_TEXT("prev", prev),
              LOG_U64("transactions", block_template->txs_count),
              LOG_U64("dropped", block_template->txs_dropped),
              LOG_U64("value_sats", block_template->coinbase_value));
    if (work->stale_since.ms == MONO_NEVER.ms)
        work->stale_since = net_loop_now(work->core->loop).mono;
    work_want(work);
}

void work_stop(struct node_work *work, const char *reason)
{
    const char *drained = work_drain_reason(work);
    memset(&work->prev, 0, sizeof(work->prev));
    if (drained != NULL)
        stratum_pause(work->stratum, drained, net_loop_now(work->core->loop));
    else
        feeds_work_stopped(work->feeds, reason);
}

const char *work_drain_reason(const struct node_work *work)
{
    return work->is_drained ? "drained by the operator" : NULL;
}

void work_drain(struct node_work *work)
{
    work->is_drained = true;
    memset(&work->prev, 0, sizeof(work->prev));
    feeds_drained(work->feeds);
    stratum_send_away(work->stratum, work_drain_reason(work), net_loop_now(work->core->loop));
}

void work_undrain(struct node_work *work)
{
    work->is_drained = false;
    work_stop(work, "preparing the first work");
    work_want(work);
}

void work_stay_drained(struct node_work *work)
{
    work->is_drained = true;
}

void work_aux_template_changed(void *context, struct block_template *block_template,
                               bool is_new_block)
{
    struct node_work *work = context;
    borrower_note_template(work->borrower, COIN_AUX, block_template);
    if (merged_set_template(work->merged, block_template, is_new_block))
        work_want(work);
}

void work_aux_template_expired(void *context, const char *reason)
{
    struct node_work *work = context;
    merged_drop_template(work->merged, reason);
    work_want(work);
}

void work_aux_unsafe(void *context, const char *reason)
{
    struct node_work *work = context;
    if (!borrower_takes_over(work->borrower, COIN_AUX, reason))
        work_aux_template_expired(work, reason);
}

static const char *no_template_reason(const struct node_work *work)
{
    return borrower_is_needed(work->borrower, COIN_OWN) ? BORROWER_NO_LENDER
                                                        : "no working coin daemon";
}

void work_template_expired(void *context, const char *reason)
{
    struct node_work *work = context;
    log_event(work->core->log, LOG_ERROR, "work", "no valid work for miners",
              LOG_TEXT("reason", reason));
    block_template_release(work->block_template);
    work->block_template = NULL;
    work_stop(work, no_template_reason(work));
    feeds_count_lost_time(work->feeds, daemons_unsafe_after_ms(work->core->config));
}

void work_unsafe(void *context, const char *reason)
{
    struct node_work *work = context;
    if (!borrower_takes_over(work->borrower, COIN_OWN, reason))
        work_template_expired(work, reason);
}

void work_set_refused(struct node_work *work, enum coin coin, bool is_refused)
{
    if (coin == COIN_AUX)
        merged_set_refused(work->merged, is_refused);
    else
        work->is_refused = is_refused;
    work_want(work);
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
    buffer_init(&base->prefix, coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX));
    // If each miner has its own prefix, this one is never served.
    static const struct payee no_payee;
    mint_write_prefix(mint, &no_payee, &base->prefix);
    base->mint = mint_hold(mint);
    base->block_template = block_template_hold(work->block_template);
    if (mint->aux_work.height > 0)
        base->aux_template = block_template_hold(work->merged->block_template);
    name_daemon(base, work->daemons, base->block_template);
    name_daemon(base, work->merged->daemons, base->aux_template);
    if (!base->prefix.failed)
        return base;
    work_released(NULL, base);
    return NULL;
}

// Work is tried every second and may fail and succeed in turn, so the message appears once a
// minute.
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
    work_stop(work, reason);
}

static struct mint *make_mint(struct node_work *work, bool is_alone, bool wants_aux)
{
    const struct block_template *block_template = work->block_template;
    struct mint_spec spec = {
        .prev = block_template->prev,
        .coinbase_value = block_template->coinbase_value,
        .has_witness = block_template->has_witness,
        .witness_commitment = block_template->witness_commitment,
        .now = net_loop_now(work->core->loop).wall,
        .is_alone = is_alone,
    };
    struct aux_work aux_work;
    if (wants_aux && merged_work(work->merged, &aux_work))
        spec.aux_work = &aux_work;
    memcpy(spec.node_tag, swarm_node_tag(work->swarm), sizeof(spec.node_tag));
    struct mint *mint = NULL;
    enum mint_result result = sharechain_mint(work->core->sharechain, &spec, &mint);
    log_mint_failure(work, result);
    if (result == MINT_PREV_UNKNOWN && !work->is_fetching_headers) {
        work->is_fetching_headers = true;
        backend_fetch_headers(work->daemons->backend, &block_template->prev);
    }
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

// On testnet4 a template expires 20 minutes after the last block, when the minimum difficulty
// applies. The next template has the new bits. The work that miners have stays valid for its range
// of times.
static void wait_for_template(struct node_work *work, const struct mint *mint)
{
    const struct block_template *block_template = work->block_template;
    struct mono_time now = net_loop_now(work->core->loop).mono;
    if (work->stale_since.ms == MONO_NEVER.ms)
        work->stale_since = now;
    if (block_template_is_borrowed(block_template)) { // a lender cannot be asked for a new one
        stop_if_stale(work, "the borrowed template has expired");
        return;
    }
    backend_refresh(work->daemons->backend);
    if (now.ms - work->stale_since.ms < TEMPLATE_WAIT_MS)
        return;
    work_stop(work, "the daemon's template does not match the pool: check that the daemon runs the "
                    "chain named in the pool file");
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
    if (work->block_template == NULL || work->block_template->is_provisional ||
        borrower_is_needed(work->borrower, coin))
        return NULL;
    struct mint *mint = make_mint(work, alone_reason(work) != NULL,
                                  coin == COIN_AUX || merged_has_work(work->merged));
    bool is_usable = mint != NULL && template_agrees(work, mint) &&
                     (coin != COIN_AUX || mint->aux_work.height > 0);
    struct node_workbase *base = is_usable ? work_new(work, mint) : NULL;
    mint_release(mint);
    return base;
}

static uint32_t time_min(const struct node_workbase *base)
{
    uint32_t of_pool = base->mint->header_time_min, of_daemon = base->block_template->min_time;
    return of_pool > of_daemon ? of_pool : of_daemon;
}

// The earlier of the daemon's clock and this machine's clock. With a clock that is hours ahead,
// miners could not roll the time any further and other nodes would refuse the blocks.
uint32_t work_time(const struct node_workbase *base)
{
    uint32_t of_node = base->mint->info.time, of_daemon = base->block_template->time;
    uint32_t time = of_node < of_daemon ? of_node : of_daemon;
    return time > time_min(base) ? time : time_min(base);
}

enum trace_source work_template_source(const struct block_template *block_template)
{
    if (block_template_is_borrowed(block_template))
        return TRACE_LENDER;
    return block_template->is_provisional ? TRACE_PROVISIONAL : TRACE_DAEMON;
}

static void serve(struct node_work *work, struct mint *mint, const char *solo)
{
    struct block_template *block_template = work->block_template;
    struct u256 network_target;
    bool is_good = target_expand(block_template->bits, &network_target);
    assert(is_good); // header_chain has verified these bits
    struct node_workbase *base = work_new(work, mint);
    if (base == NULL)
        return;
    // Compared with the last work served, also before a pause: shares on it are still valid.
    bool is_new_block = work->mint == NULL || !hash_equal(&work->mint->prev, &block_template->prev);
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
        .is_clean = is_new_block,
        .prefix = base->prefix.data,
        .prefix_size = base->prefix.size,
        .new_template_size = work->is_template_new ? block_template_memory_size(block_template) : 0,
        .owner = base,
    };
    work->is_template_new = false;
    merged_serve(work->merged, base->aux_template, &stratum_work);
    work->prev = block_template->prev;
    work->stale_since = MONO_NEVER;
    mint_release(work->mint);
    work->mint = mint_hold(mint);
    const struct trace_block tip = {COIN_OWN, block_template->prev, block_template->height - 1,
                                    work_template_source(block_template)};
    stopwatch_work_made(work->stopwatch, is_new_block ? &tip : NULL);
    stratum_set_work(work->stratum, &stratum_work, net_loop_now(work->core->loop));
    if (solo == NULL)
        feeds_work_served(work->feeds);
    else
        feeds_solo_served(work->feeds, solo);
    core_publish(work->core,
                 &(struct event){.kind = EVENT_JOB, .job = mint, .is_new_block = is_new_block});
    // After the first jobs, which must not wait for it: the parts change slowly.
    address_parts_update(&work->parts, work->core->env, work->core->sharechain, mint);
}

// Headers also arrive from peers. Their proof of work does not show that the blocks are valid; only
// the daemon verifies that. So a longer chain is logged and has no other effect.
static void watch_daemon_chain(struct node_work *work)
{
    const struct header_chain *headers = sharechain_headers(work->core->sharechain);
    const struct header_node *best = header_chain_best(headers);
    const struct header_node *tip = header_chain_find(headers, &work->block_template->prev);
    struct mono_time now = net_loop_now(work->core->loop).mono;
    if (tip == NULL || block_template_is_borrowed(work->block_template) ||
        best->height < tip->height + 2 || !header_node_leads(best, tip, 2)) {
        work->short_chain_since = MONO_NEVER;
        return;
    }
    if (work->short_chain_since.ms == MONO_NEVER.ms)
        work->short_chain_since = now;
    if (now.ms - work->short_chain_since.ms < SHORT_CHAIN_MS ||
        !log_take_turn(&work->chain_log_again_at, net_loop_now(work->core->loop)))
        return;
    log_event(work->core->log, LOG_ERROR, "work", "peers have a longer chain than the coin daemon",
              LOG_I64("height", tip->height), LOG_I64("longer_height", best->height),
              LOG_TEXT("what_to_do", "check the daemon's network connection and version; blocks "
                                     "found on its chain may be orphaned"));
}

static bool store_has_room(struct node_work *work)
{
    bool has_room = store_pending_bytes(work->core->store) < STORE_PENDING_MAX;
    if (!has_room && !work->is_paused_for_store) {
        log_event(work->core->log, LOG_ERROR, "work",
                  "too much data waits for the disk, no work for miners",
                  LOG_U64("pending_bytes", store_pending_bytes(work->core->store)));
        work_stop(work, "the disk is full");
    }
    work->is_paused_for_store = !has_room;
    return has_room;
}

// Work that the pool would not credit is not served. Checked every second, logged when the reason
// changes.
static bool may_serve(struct node_work *work, bool is_alone)
{
    const char *refusal = clock_refuses_work(work->clock, work->block_template);
    if (refusal == NULL && work->is_refused)
        refusal = "the coin daemon refuses the blocks of this node";
    if (refusal == NULL && !is_alone)
        refusal = swarm_refuses_work(work->swarm);
    if (refusal != NULL && refusal != work->refusal_logged)
        log_event(work->core->log, LOG_WARN, "work", "not serving miners",
                  LOG_TEXT("reason", refusal));
    if (refusal == NULL && work->refusal_logged != NULL) {
        log_plain(work->core->log, LOG_INFO, "work", "serving miners");
        work_stop(work, work->block_template == NULL
                            ? "waiting for the first block template of a coin daemon"
                            : "preparing the first work");
    }
    work->refusal_logged = refusal;
    if (refusal == NULL)
        return true;
    work->solo_logged = NULL;
    work_stop(work, refusal);
    if (work->is_refused || swarm_lacks_many_links(work->swarm))
        feeds_expect_none(work->feeds);
    return false;
}

static void log_solo(struct node_work *work, const char *reason)
{
    if (reason != NULL && reason != work->solo_logged)
        log_event(work->core->log, LOG_WARN, "work",
                  "miners mine solo until the node has synced with a peer",
                  LOG_TEXT("reason", reason));
    if (reason == NULL && work->solo_logged != NULL)
        log_plain(work->core->log, LOG_INFO, "work",
                  "synced with a peer, miners work for the pool");
    work->solo_logged = reason;
}

// solo: why the work is solo; NULL for work of the pool.
static void make(struct node_work *work, const char *solo)
{
    work->is_wanted = false;
    struct now now = net_loop_now(work->core->loop);
    work->renew_at = now.mono;
    net_timer_start(work->timer, mono_after(now.mono, WORK_RETRY_MS));
    fetch_lost_header(work, now);
    const char *refusal = work_drain_reason(work);
    if (refusal != NULL) {
        work_stop(work, refusal);
        return;
    }
    if (!may_serve(work, solo != NULL))
        return;
    if (work->block_template == NULL && borrower_is_needed(work->borrower, COIN_OWN))
        work_stop(work, BORROWER_NO_LENDER);
    if (work->block_template == NULL || (work->mint == NULL && merged_is_awaited(work->merged)) ||
        !store_has_room(work))
        return;
    watch_daemon_chain(work);
    struct mint *mint = make_mint(work, solo != NULL, merged_has_work(work->merged));
    if (mint == NULL)
        return;
    if (template_agrees(work, mint)) {
        serve(work, mint, solo);
        log_solo(work, solo);
        work->renew_at =
            mono_after(now.mono, surge_job_ms(&work->surge, mint, now, WORK_AGE_MAX_MS));
        if (solo == NULL)
            net_timer_start(work->timer, work->renew_at);
    } else {
        wait_for_template(work, mint);
    }
    mint_release(mint);
}

void work_make(struct node_work *work)
{
    make(work, solo_reason(work));
}
