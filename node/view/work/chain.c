#include "node/view/work/chain.h"
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/io/pool/coins.h"
#include "node/view/work/hashrate.h"
#include "node/view/state.h"

#define SPACING_BLOCKS  100          // over which the pace of a chain for development is measured
#define RATE_LINKS      60           // over which the hashrate of the pool is measured
#define SHORT_PAUSE_S   300          // ten usual times between links, or a restart
#define SURELY_MATURE_S (30 * 86400) // each coin needs less than a day
// Dogecoin's difficulty changes with each block, but by much less than this factor within weeks.
#define CLAIM_EASIER_MAX 16

// The tip of the chain that miners work on.
static const struct header_node *find_tip(const struct view *view)
{
    struct header_chain *headers = sharechain_headers(view->core->sharechain);
    const struct header_node *tip = view->mining->work.mint != nullptr
                                        ? header_chain_find(headers, &view->mining->work.mint->prev)
                                        : nullptr;
    return tip != nullptr ? tip : header_chain_best(headers);
}

uint32_t view_blocks_per_level(const struct view *view)
{
    const struct header_node *tip = find_tip(view);
    return pace_blocks_per_level(tip->pace, tip->height + 1);
}

int64_t view_spacing(const struct view *view, enum coin coin)
{
    int64_t usual = pool_coins_chain(view->pool, coin)->spacing;
    const struct header_node *tip = find_tip(view);
    // The anchor can be much older than the blocks after it.
    int64_t low = header_chain_anchor(sharechain_headers(view->core->sharechain))->height + 1;
    int64_t first = tip->height - SPACING_BLOCKS > low ? tip->height - SPACING_BLOCKS : low;
    if (coin == COIN_AUX || !chain_is_toy(view->pool->chain) || first >= tip->height)
        return usual;
    int64_t passed_s = (int64_t)tip->time - header_node_ancestor(tip, first)->time;
    int64_t ticks = pace_ticks(tip->pace, tip->height) - pace_ticks(tip->pace, first);
    int64_t measured = passed_s > 0 ? passed_s * TICKS_PER_LEVEL / ticks : 0;
    return measured < usual ? measured : usual;
}

// Returns the pool's hashrate from its newest links. The measured period includes the time since
// the last link, less pause_s seconds.
static double measure(const struct view *view, const struct link_view *tip, int64_t pause_s)
{
    // The period begins at the time of link `first`, so only the work of later links counts. The
    // duration of link 1 is unknown, because link 0 has the time of the pool file.
    uint32_t first = tip->height > RATE_LINKS ? tip->height - RATE_LINKS : 1;
    struct link_view link;
    double work = 0;
    for (uint32_t height = tip->height; height > first; height--) {
        if (sharechain_link_at(view->core->sharechain, height, &link))
            work += u256_to_double(&link.credits);
    }
    bool has_first = sharechain_link_at(view->core->sharechain, first, &link);
    double end = fmax(tip->time, (double)(wall_seconds(view_now(view).wall) - pause_s));
    return has_first && tip->time > link.time ? work / (end - link.time) : 0;
}

double view_pool_hashrate(const struct view *view, const struct link_view *tip)
{
    return measure(view, tip, 0);
}

double view_forecast_hashrate(const struct view *view, enum coin coin)
{
    struct link_view tip = sharechain_tip(view->core->sharechain);
    struct stratum_totals totals = stratum_totals(view->mining->miners.stratum, view_now(view));
    double all = fmax(measure(view, &tip, SHORT_PAUSE_S), totals.pool_hashrate_10m);
    const struct mint *mint = view->mining->work.mint;
    // Both averages lag behind miners that have just come from a fall-back pool.
    if (mint != nullptr && !mint->is_alone)
        all = fmax(all, totals.hashrate_10m * view_parts(view, nullptr, RATE_10M).pool);
    // Nodes without a template of the auxiliary chain find none of its blocks.
    return coin == COIN_AUX ? all * aux_book_merged_part(view->books->aux_book) : all;
}

static struct view_maturity mature(int64_t confirmations)
{
    return (struct view_maturity){.state = "mature", .confirmations = confirmations};
}

static struct view_maturity by_depth(const struct view *view, enum coin coin, int64_t height)
{
    int64_t depth = ledger_tip_height(view->books->ledger, coin) - height + 1;
    int64_t confirmations = depth > 1 ? depth : 1;
    int64_t needed = ledger_maturity(view->books->ledger, coin, height);
    struct pace pace = ledger_depth_pace(view->books->ledger, coin);
    int64_t ticks =
        pace_ticks(pace, height + needed - 1) - pace_ticks(pace, height + confirmations - 1);
    if (ticks <= 0)
        return mature(confirmations);
    return (struct view_maturity){.state = "in_chain",
                                  .confirmations = confirmations,
                                  .spendable_in_s =
                                      ticks * view_spacing(view, coin) / TICKS_PER_LEVEL};
}

struct view_maturity view_paid_maturity(const struct view *view, enum coin coin, int64_t height,
                                        uint32_t time)
{
    if (coin >= COINS_COUNT) {
        // The node has no headers of an earlier pool's coin, so the time of the block decides.
        const struct chain_params *chain = pool_coins_chain(view->pool, coin);
        struct pace pace = chain_pace_at(chain, PACE_USUAL, height, time);
        return mature((int64_t)chain->maturity * pace_blocks_per_level(pace, height + 1));
    }
    const struct ledger *ledger = view->books->ledger;
    struct view_maturity maturity = by_depth(view, coin, height);
    // The tip may be too low. The block's age then decides, or the depth of a later block.
    bool is_old = wall_seconds(view_now(view).wall) - time >= SURELY_MATURE_S;
    if (!view_is_mature(maturity) && (is_old || ledger_has_mature_from(ledger, coin, height)))
        return mature(ledger_maturity(ledger, coin, height));
    return maturity;
}

bool view_is_mature(struct view_maturity maturity)
{
    return maturity.state != nullptr && strcmp(maturity.state, "mature") == 0;
}

const char *view_loss_sentence(enum block_loss loss)
{
    static const char *const sentences[] = {
        [LOSS_FALSE_CLAIM] = "It lacks the work that the chain requires.",
        [LOSS_UNKNOWN] = "The chain has another block in its place.",
        [LOSS_RACE] = "It lost the race against another block, which happens now and then.",
        [LOSS_REJECTED] = "The full node rejected it.",
        [LOSS_UNDELIVERED] = "It was withheld, invalid or not submitted in time.",
        [LOSS_STALE] = "It was mined on an outdated block."};
    return sentences[loss];
}

// A share can claim an auxiliary block with any bits, and without a daemon nothing refutes it. A
// claim that is far easier than the block in work would show a payment that anyone can invent.
static bool is_cheap_claim(const struct view *view, const struct ledger_block *block)
{
    const struct block_template *in_work = view->mining->merged.block_template;
    return block->coin == COIN_AUX && !block_is_found_here(block) &&
           (in_work == nullptr ||
            CLAIM_EASIER_MAX * block->work_expected < ledger_block_work(in_work->bits));
}

static struct view_maturity outside_chain(const struct view *view, const struct ledger_block *block)
{
    const struct ledger *ledger = view->books->ledger;
    bool is_orphan = block->state == BLOCK_ORPHANED
                         ? !ledger_is_unseen(block)
                         : ledger_header_evidence(ledger, block) == HEADERS_HAVE_OTHER &&
                               !block_is_refused(block);
    // A daemon that is behind may still have a block that the coin's chain has replaced.
    is_orphan |= block_is_paying(block);
    bool is_open = block->state == BLOCK_PENDING && !is_orphan && !block_is_refused(block) &&
                   block->loss.verdict == LOSS_NONE;
    return (struct view_maturity){.state = is_orphan ? "orphaned" : nullptr,
                                  .spendable_in_s = -1,
                                  .loss = block_loss_text(block->loss.verdict),
                                  .is_unconfirmed = is_open &&
                                                    !ledger_has_tip(ledger, block->coin) &&
                                                    !is_cheap_claim(view, block)};
}

struct view_maturity view_maturity(const struct view *view, const struct ledger_block *block)
{
    if (!block_is_paying(block) || block_is_lost(block))
        return outside_chain(view, block);
    if (block_is_disputed(block))
        return (struct view_maturity){.spendable_in_s = -1, .is_unconfirmed = true};
    struct view_maturity maturity = by_depth(view, block->coin, block->height);
    // The tip of a daemon that has not answered yet, or is catching up, is too low.
    int64_t needed = ledger_maturity(view->books->ledger, block->coin, block->height);
    if (block->state == BLOCK_VOUCHED) {
        int64_t depth = ledger_vouched_height(view->books->ledger, block->coin) - block->height + 1;
        return mature(depth > needed ? depth : needed);
    }
    if (block->state == BLOCK_MATURE)
        return maturity.confirmations < needed ? mature(needed) : maturity;
    // A database keeps a mature payment for good, so its depth is not enough: after an outage, the
    // ledger has the new tip before it has checked that the block is still in the chain.
    maturity.state = "in_chain";
    return maturity;
}

// The last link with level(tip) <= level(prev) - 6 (docs/protocol/protocol.md, section 8).
struct hash256 view_epoch(const struct view *view)
{
    const struct mint *mint = view->mining->work.mint;
    if (mint == nullptr)
        return view->pool->id;
    // Without jobs the mint is not renewed, while the blocks of other nodes move on.
    bool is_served = view->mining->work.plan.jobs != WORK_JOBS_NONE;
    const struct sharechain *chain = view->core->sharechain;
    const struct level level =
        is_served ? mint_prev_level(mint)
                  : header_level(header_chain_best(sharechain_headers(view->core->sharechain)));
    struct link_view link = sharechain_tip(chain);
    bool is_found = !is_served || sharechain_link(chain, &mint->info.anchor, &link);
    while (is_found && link.height > 0 && levels_above(level, link.tip_level) < EPOCH_LEVELS) {
        struct hash256 anchor = link.anchor;
        is_found = sharechain_link(view->core->sharechain, &anchor, &link);
    }
    return is_found ? link.id : view->pool->id;
}

static void add_payee(void *context, const struct script *script, const struct u256 *weight)
{
    struct view_payees *payees = context;
    MEMORY_APPEND(payees->items, payees->count, payees->capacity,
                  (struct payout_weight){*script, *weight});
}

// Most work first, then by script: the order in which payouts are computed.
static int compare_payees(const void *a, const void *b)
{
    const struct payout_weight *left = a, *right = b;
    int order = u256_compare(&right->weight, &left->weight);
    return order != 0 ? order : script_compare(&left->script, &right->script);
}

void view_payees_read(const struct view *view, const struct hash256 *epoch, enum coin coin,
                      struct view_payees *payees)
{
    *payees = (struct view_payees){};
    sharechain_window_weights(view->core->sharechain, epoch, coin, add_payee, payees);
    if (payees->count > 0)
        qsort(payees->items, payees->count, sizeof(payees->items[0]), compare_payees);
}
