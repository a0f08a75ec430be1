#include "node/view/work/work.h"
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>
#include "node/base/text/units.h"
#include "node/coin/chain_names.h"
#include "node/coin/pow/target.h"
#include "node/view/work/borrowing.h"
#include "node/view/work/chain.h"
#include "node/view/work/choice.h"
#include "node/view/work/daemons.h"
#include "node/view/state.h"

#define UNSHARED "If the pool finds a block before that, it pays only its finder."

struct view_work view_work(const struct view *view)
{
    const struct node_work *work = &view->mining->work;
    bool is_behind = work->stale_since.ms != MONO_NEVER.ms;
    return (struct view_work){
        .templates = {work->block_template, view->mining->merged.block_template},
        .mint = work->mint,
        .is_served = !hash_is_zero(&work->prev),
        .behind_ms = is_behind ? view_now(view).mono.ms - work->stale_since.ms : 0,
    };
}

static size_t count_outputs(const struct mint *mint, enum coin coin)
{
    if (coin == COIN_AUX)
        return mint->is_aux_solo ? 1 : payout_plan_count(mint->aux_plan);
    return mint->is_solo ? 1 : payout_plan_count(mint->plan);
}

// Explains which payouts are exact and which are drawn by lot.
static const char *explain_branch(const struct view_next_block *block,
                                  const struct payout_plan *plan)
{
    if (block->mint->is_alone)
        return "while this node mines solo, a block pays only the miner that finds it";
    if (plan == nullptr)
        return "the pool records no work at the moment: a block pays only the miner that finds it";
    if (block->is_solo && block->coin == COIN_AUX)
        return "no work counts for this coin yet: a block pays only the miner that finds it";
    if (block->is_solo)
        return "shared payouts have not started: a block pays only the miner that finds it";
    switch (payout_plan_branch(plan)) {
    case PAYOUT_EMPTY:
        return "no recent work counts: a block pays only the miner that finds it";
    case PAYOUT_ALL_EXACT:
        return "every miner is paid exactly for its part of the work";
    case PAYOUT_SAMPLED:
        if (payout_plan_exact(plan) == 0)
            return "all payouts are drawn by lot: they are equal, and each miner's chance is its "
                   "part of the work";
        return "the largest miners are paid exactly for their part of the work; the other payouts "
               "are equal and drawn by lot, and each miner's chance is its part of the work";
    case PAYOUT_REMAINDER_HIT:
        return "the largest miners are paid by their part of the work; the others together earned "
               "less than one minimum payout, which goes to one of them, drawn by lot";
    case PAYOUT_REMAINDER_MISS:
        return "the largest miners share the block by their part of the work; the others together "
               "earned less than one minimum payout and were not drawn this time";
    case PAYOUT_ONE_WINNER:
        return "the block is worth less than the minimum payout: one miner, drawn by lot, receives "
               "all of it";
    }
    return "";
}

struct view_next_block view_next_block(const struct view *view, enum coin coin)
{
    const struct mint *mint = view->mining->work.mint;
    if (mint == nullptr)
        return (struct view_next_block){.coin = coin};
    bool is_own = coin == COIN_OWN;
    struct view_next_block block = {
        .coin = coin,
        .has_work = true,
        .height = is_own ? mint->height : mint->aux_work.height,
        .value_sats = is_own ? mint->coinbase_value : mint->aux_work.value,
        .is_solo = is_own ? mint->is_solo : mint->is_aux_solo,
        .outputs_count = count_outputs(mint, coin),
        .mint = mint,
    };
    block.explanation =
        work_disagrees(&view->mining->work)
            ? "while the full node has other rules, a block pays only the miner that finds it"
            : explain_branch(&block, is_own ? mint->plan : mint->aux_plan);
    if (view_choice_is_elsewhere(view, coin))
        block.explanation = "miners do not work on this block now, and the status says why";
    return block;
}

// Blocks until credits are paid; -1 while nothing is credited. The first links of a pool may credit
// nothing: those found after more than five levels without a link.
static int64_t solo_blocks_left(const struct view *view, const struct mint *mint)
{
    struct hash256 epoch = view_epoch(view);
    struct link_view link = {.height = 0};
    sharechain_link(view->core->sharechain, &epoch, &link);
    while (sharechain_link_at(view->core->sharechain, link.height + 1, &link)) {
        struct level counted = level_add(link.tip_level, EPOCH_LEVELS);
        int64_t left = pace_first_height(mint->pace, counted) - (mint->height - 1);
        if (!u256_is_zero(&link.credits))
            return left > 0 ? left : 0;
    }
    return -1;
}

// For a job that credits nothing until the next link: the pool is new, or found no link for long.
static void explain_detached(const struct view *view, const struct mint *mint, char *out,
                             size_t size)
{
    char when[UNITS_TEXT_SIZE + 40] = "";
    char duration[UNITS_TEXT_SIZE];
    struct link_view tip = sharechain_tip(view->core->sharechain);
    struct u256 work = target_work(&mint->link_target);
    double link_s = u256_to_double(&work) / view_forecast_hashrate(view, COIN_OWN);
    if (link_s >= 1 && link_s < 1e9) {
        units_duration((int64_t)link_s, duration);
        snprintf(when, sizeof(when), ", expected in about %s at this hashrate", duration);
    }
    if (tip.height == 0)
        snprintf(out, size,
                 "This pool is new. It records work from its first large share on%s. " UNSHARED,
                 when);
    else
        snprintf(out, size,
                 "The pool has recorded no work for more than %s %s blocks. It continues with its "
                 "next large share%s. " UNSHARED,
                 view_blocks_per_level(view) > 1 ? "fifty" : "five", chain_title(view->pool->chain),
                 when);
}

static void explain_job(const struct view *view, const struct mint *mint, char *out, size_t size)
{
    const char *chain = chain_title(view->pool->chain);
    int64_t left = mint->is_solo && !mint->is_detached ? solo_blocks_left(view, mint) : 0;
    if (mint->is_alone)
        snprintf(out, size,
                 "Miners mine solo until %s. A block pays only the miner that finds it, and the "
                 "pool does not record this work.",
                 view_choice_solo_end(view));
    else if (mint->is_detached)
        explain_detached(view, mint, out, size);
    else if (mint->is_solo && left < 0)
        snprintf(out, size,
                 "No work is recorded yet. Shared payouts start %s %s blocks after the first "
                 "record. " UNSHARED,
                 view_blocks_per_level(view) > 1 ? "sixty" : "six", chain);
    else if (mint->is_solo)
        snprintf(out, size,
                 "Shared payouts start in about %" PRId64 " %s block%s. " UNSHARED
                 " Current work is recorded and paid later.",
                 left, chain, left == 1 ? "" : "s");
    else
        snprintf(out, size, "The pool's next block pays %zu address%s recent work.",
                 payout_plan_count(mint->plan),
                 payout_plan_count(mint->plan) == 1 ? " for its" : "es for their");
}

uint32_t view_usual_bits(const struct view *view, const struct hash256 *prev, uint32_t bits)
{
    if (!chain_bits_are_easy(view->pool->chain, bits))
        return bits;
    const struct header_chain *headers = sharechain_headers(view->core->sharechain);
    const struct header_node *parent = header_chain_find(headers, prev);
    return header_chain_usual_bits(headers,
                                   parent != nullptr ? parent : header_chain_best(headers));
}

// The average time in which the pool finds a block with these bits; 0: unknown bits.
static double expected_s(const struct view *view, enum coin coin, uint32_t bits)
{
    double work = ledger_block_work(bits);
    return work > 0 ? work / view_forecast_hashrate(view, coin) : NAN;
}

static bool is_outdated(const struct view *view, enum coin coin)
{
    struct view_daemons daemons;
    view_daemons(view, coin, &daemons);
    const struct node_work *work = &view->mining->work;
    return plan_is_behind(&work->facts, &work->plan, coin) ||
           (daemons.backend.is_failing && !view_is_borrowing(view, coin));
}

static struct view_aux_job make_aux_job(const struct view *view, const struct mint *mint)
{
    const struct node_work *work = &view->mining->work;
    return (struct view_aux_job){
        .height = mint->aux_work.height,
        .is_stale = mint->aux_work.height > 0 ? is_outdated(view, COIN_AUX)
                                              : plan_is_behind(&work->facts, &work->plan, COIN_AUX),
        .value_sats = mint->aux_work.value,
        .outputs = count_outputs(mint, COIN_AUX),
        .is_solo = mint->is_aux_solo,
        .expected_s = expected_s(view, COIN_AUX, mint->aux_work.bits),
    };
}

bool view_job(const struct view *view, struct view_job *job)
{
    const struct block_template *block_template = view->mining->work.block_template;
    const struct mint *mint = view->mining->work.mint;
    if (mint == nullptr || hash_is_zero(&view->mining->work.prev) ||
        view_choice_is_in_reserve(view, COIN_OWN))
        return false;
    uint32_t bits = block_template == nullptr
                        ? 0
                        : view_usual_bits(view, &block_template->prev, block_template->bits);
    *job = (struct view_job){
        .height = mint->height,
        .prev = mint->prev,
        .is_stale = is_outdated(view, COIN_OWN) || view_choice_is_still(view),
        .value_sats = mint->coinbase_value,
        .link_height = mint->info.link_height,
        .grains = mint->grains_count,
        .outputs = count_outputs(mint, COIN_OWN),
        .is_solo = mint->is_solo,
        .is_detached = mint->is_detached && !mint->is_alone,
        .is_alone = mint->is_alone,
        .has_blocks_left = mint->is_solo && !mint->is_detached,
        .expected_s = expected_s(view, COIN_OWN, bits),
        .has_aux = mint->has_aux_work,
    };
    if (job->has_blocks_left)
        job->solo_blocks_left = solo_blocks_left(view, mint);
    explain_job(view, mint, job->explanation, sizeof(job->explanation));
    if (job->has_aux)
        job->aux = make_aux_job(view, mint);
    return true;
}

static void add_device(void *context, const struct stratum_session_line *session)
{
    struct view_coinbase *coinbase = context;
    size_t i = 0;
    if (session->payee == nullptr)
        return;
    struct stratum_device device = stratum_line_device(session);
    while (i < coinbase->limits_count && (strcmp(coinbase->limits[i].kind, device.kind) != 0 ||
                                          coinbase->limits[i].coinbase_max != device.coinbase_max))
        i++;
    if (i == VIEW_DEVICE_LIMITS_MAX)
        return;
    if (i == coinbase->limits_count) {
        coinbase->limits[i] = (struct view_device_limit){device.kind, device.coinbase_max, 0};
        coinbase->limits_count++;
    }
    coinbase->limits[i].connections++;
}

bool view_coinbase_step(struct view_coinbase *coinbase, const struct view *view)
{
    return stratum_next_lines(view->mining->miners.stratum, &coinbase->walk, view_now(view),
                              add_device, coinbase);
}

static size_t measure_coinbase(const struct mint *mint)
{
    // If each miner's own script receives everything: assume the largest kind of script.
    const struct payee own = {.payout = {.size = 34, .bytes = {0x51, 0x20}}};
    struct buffer prefix = buffer_init(coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX));
    mint_write_prefix(mint, &own, &prefix);
    size_t size = prefix.failed ? 0 : coinbase_size(prefix.size);
    buffer_clear(&prefix);
    return size;
}

bool view_template(const struct view *view, const struct view_coinbase *counted,
                   struct view_template *made)
{
    const struct node_work *work = &view->mining->work;
    struct view_daemons daemons;
    if (work->block_template == nullptr || work->mint == nullptr)
        return false;
    view_daemons(view, COIN_OWN, &daemons);
    struct view_borrowing borrowing = view_borrowing(view, COIN_OWN);
    bool is_borrowed = block_template_is_borrowed(work->block_template);
    *made = (struct view_template){
        .block = *work->block_template,
        .has_weight_limit = !view->pool->chain->has_sorted_txs,
        .is_borrowed = is_borrowed,
        .age_ms = is_borrowed ? borrowing.template_age_ms : daemons.backend.template_age_ms,
        .mint = work->mint,
        .coinbase = *counted,
    };
    made->coinbase.size = measure_coinbase(work->mint);
    made->coinbase.outputs_count = count_outputs(work->mint, COIN_OWN);
    for (size_t i = 0; i < made->block.txs_count; i++) {
        made->fees_sats += made->block.txs[i].fee;
        made->size += made->block.txs[i].size;
        made->weight += made->block.txs[i].weight;
        made->sigops += made->block.txs[i].sigops;
    }
    return true;
}
