// The share-chain needs the header of the block that a template builds on. This file fetches it
// from the daemon, and makes the provisional template of a new tip.
#include <string.h>
#include "node/base/telemetry/log_limit.h"
#include "node/io/daemon/activation.h"
#include "node/mining/empty_block.h"
#include "node/mining/work/coin_mining.h"
#include "node/mining/stopwatch.h"
#include "node/mining/work/work.h"

#define FETCH_AGAIN_MS 60000
#define FETCH_RETRY_MS 2000 // after the daemon has failed to supply the header of its own template

void work_fetch_headers(struct node_work *work, const struct hash256 *tip)
{
    work->is_fetching_headers = true;
    work->fetched_tip = *tip;
    backend_fetch_headers(work->coins[COIN_OWN].daemons.backend, tip);
}

void work_daemons_changed(struct node_work *work)
{
    work->is_fetching_headers = false;
    work->daemon_header = (struct paced_fetch){};
    struct coin_sources *sources = &work->coins[COIN_OWN].sources;
    if (sources->agreement.state == AGREEMENT_DIFFERS) // That template would renew the verdict.
        sources_drop_own(sources);
    sources->agreement.state = AGREEMENT_UNKNOWN;
    work_want(work);
}

static struct block_template *make_empty(const struct node_work *work,
                                         const struct header_node *tip)
{
    struct now now = net_loop_now(work->core->loop);
    // The last template's version stays valid: consensus does not require changed version bits.
    uint32_t version = work->coins[COIN_OWN].sources.own->version;
    return empty_block_template(work->core->sharechain, version, tip, now.mono, now);
}

// Only a template shows whether the daemon changes to fast blocks together with the pool.
static bool are_rules_in_doubt(const struct coin_sources *sources, const struct header_node *tip)
{
    const struct backend *backend = sources->daemons->backend;
    const struct chain_params *chain = sources->daemons->core->pool->chain;
    if (chain->fast_time == 0)
        return false;
    if (sources->agreement.state == AGREEMENT_DIFFERS || backend_has_other_activation(backend))
        return true;
    // Fees can hide a smaller subsidy, and a larger one may be halved sooner than the pool's.
    if (!block_template_has_pace(sources->own, chain, tip->pace))
        return true;
    if (pace_is_fast(tip->pace, tip->height + 1))
        return !pace_is_fast(tip->pace, sources->own->height);
    return activation_may_be_early(backend);
}

static void use_new_tip(struct node_work *work)
{
    const struct header_node *tip =
        header_chain_find(sharechain_headers(work->core->sharechain), &work->new_tip);
    memset(&work->new_tip, 0, sizeof(work->new_tip));
    struct coin_sources *sources = &work->coins[COIN_OWN].sources;
    if (tip == nullptr || sources->own == nullptr || tip->height < sources->own->height ||
        sources->seeks_peers || are_rules_in_doubt(sources, tip))
        return;
    struct block_template *empty = make_empty(work, tip);
    if (empty == nullptr)
        return;
    log_event(work->core->log, LOG_DEBUG, "work",
              "new tip: empty block until the daemon's template", LOG_I64("height", empty->height));
    sources_template_changed(sources, empty, true);
    backend_use_provisional(sources->daemons->backend, empty);
    block_template_release(empty);
}

static enum found recall_header(struct node_work *work, const struct hash256 *id)
{
    const struct header_node *node;
    return header_chain_recall(sharechain_headers(work->core->sharechain), id, &node);
}

void work_tip_changed(void *context, const struct hash256 *tip)
{
    struct node_work *work = context;
    stopwatch_tip_seen(work->stopwatch);
    work->new_tip = *tip;
    if (recall_header(work, tip) == FOUND_YES) {
        use_new_tip(work);
        return;
    }
    work_fetch_headers(work, tip);
}

// A daemon with other rules may run for months, and each of its tips causes a fetch. The headers
// above a refused one are of no use.
static void refuse_tip(struct node_work *work)
{
    struct coin_mining *own = &work->coins[COIN_OWN];
    own->sources.agreement.refused_tip = work->fetched_tip;
    work->is_fetching_headers = false;
    backend_cancel_headers(own->daemons.backend);
}

// After the pool has refused the daemon's tip, only the template on that tip shows whether the
// daemon runs another chain or merely disagrees about the upgrade. If that template has not arrived
// yet, it will cause another fetch.
static bool is_on_other_chain(struct node_work *work)
{
    struct coin_sources *sources = &work->coins[COIN_OWN].sources;
    if (work->core->pool->chain->fast_time == 0)
        return true;
    if (sources->own == nullptr || !hash_equal(&sources->own->prev, &work->fetched_tip))
        return false;
    agreement_judge(&sources->agreement, work->core, nullptr, sources->own);
    return sources->agreement.state != AGREEMENT_DIFFERS;
}

static void refuse_first_invalid(struct node_work *work, const uint8_t *headers, size_t count)
{
    const struct header_chain *chain = sharechain_headers(work->core->sharechain);
    struct header header;
    struct hash256 id;
    do {
        header = header_decode(headers);
        id = header_id(headers);
        headers += HEADER_SIZE;
    } while (--count > 0 && header_chain_has(chain, &id));
    backend_refuse_block(work->coins[COIN_OWN].daemons.backend,
                         header_chain_height_of(chain, &header.prev) + 1, &id);
}

void work_headers_arrived(void *context, const uint8_t *headers, size_t count)
{
    struct node_work *work = context;
    if (sharechain_add_daemon_headers(work->core->sharechain, headers, count) != VERDICT_INVALID)
        return;
    refuse_tip(work);
    if (is_on_other_chain(work))
        refuse_first_invalid(work, headers, count);
}

// A header whose read is still pending counts as known. Otherwise the search for the last common
// header would end at an old one that the disk has not returned yet, and years of headers would be
// fetched again.
bool work_has_header(void *context, const struct hash256 *id)
{
    return recall_header(context, id) != FOUND_NO;
}

void work_fetch_now_and_then(struct node_work *work, struct paced_fetch *last,
                             const struct hash256 *id, struct now now)
{
    if (hash_equal(id, &last->id) && !mono_is_due(last->again_at, now))
        return;
    *last = (struct paced_fetch){*id, mono_after(now.mono, FETCH_AGAIN_MS)};
    work_fetch_headers(work, id);
}

void work_fetch_lost_header(struct node_work *work, struct now now)
{
    struct hash256 id;
    if (!work->is_fetching_headers &&
        header_chain_lost(sharechain_headers(work->core->sharechain), &id))
        work_fetch_now_and_then(work, &work->lost_header, &id, now);
}

void work_headers_finished(void *context, const struct hash256 *tip, enum headers_result result)
{
    struct node_work *work = context;
    work->is_fetching_headers = false;
    if (result == HEADERS_NO_TIP && hash_equal(tip, &work->daemon_header.id))
        work->daemon_header.again_at =
            mono_after(net_loop_now(work->core->loop).mono, FETCH_RETRY_MS);
    if (result == HEADERS_NO_ANCHOR &&
        log_take_turn(&work->chain_log_again_at, net_loop_now(work->core->loop)))
        log_event(work->core->log, LOG_ERROR, "work",
                  "the daemon's chain lacks the pool's anchor header",
                  LOG_U64("anchor_height", work->core->pool->anchor_height),
                  LOG_TEXT("what_to_do", "the daemon runs another chain than the one in the pool "
                                         "file; correct one of them"));
    if (result == HEADERS_NO_ANCHOR && work->mint == nullptr)
        work->facts.no_jobs = "the full node has another chain than the one in the pool file";
    use_new_tip(work);
    if (work->block_template == nullptr || result == HEADERS_NO_ANCHOR)
        return;
    const struct hash256 *prev = &work->block_template->prev;
    if (hash_equal(&work->prev, prev))
        return; // miners have work on it
    bool has_moved_on = result == HEADERS_DONE && !hash_equal(tip, prev);
    // Asking again does not help if the pool's rules refuse the header. The timer retries in a
    // second.
    if (has_moved_on || recall_header(work, prev) == FOUND_YES)
        work_want(work);
}
