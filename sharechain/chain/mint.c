#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/codec.h"
#include "node/base/memory.h"
#include "sharechain/rules/retarget.h"
#include "sharechain/state.h"

#define CLOCK_AHEAD_MAX_S   60
#define DATED_EARLY_MAX_S   600
#define HEADER_TIME_AHEAD_S 7200
#define HEADER_TIME_ROOM_S  3600 // that an early date leaves to the miners' ntime

const char *mint_result_text(enum mint_result result)
{
    switch (result) {
    case MINT_OK:
        return "ok";
    case MINT_PREV_UNKNOWN:
        return "the block header of the full node's tip has not arrived yet";
    case MINT_CLOCK_BEHIND:
        return "the clock of this computer is before the pool's start, or more than two hours "
               "behind the coin's blocks: set the clock";
    case MINT_VALUE_BAD:
        return "the coinbase value of a template is below the subsidy or above 2^53";
    case MINT_WINDOW_INCOMPLETE:
        return "the payout window is still being fetched from other nodes";
    }
    return "unknown";
}

// Protocol section 9, Minting and Time: a link can be the anchor if its tip has no more work than
// the daemon's best valid tip and its time leaves room before the limit.
static bool is_anchor(const struct link *link, const struct header_node *prev, int64_t clock)
{
    return u256_compare(&link->tip->chainwork, &prev->chainwork) <= 0 &&
           (int64_t)link->time + 1 <= clock + CLOCK_AHEAD_MAX_S;
}

// True if the best link cannot be the anchor now, but in the next second of the clock. This is the
// usual state while links arrive faster than one per second.
static bool is_best_ahead(const struct sharechain *chain, const struct header_node *prev,
                          int64_t clock)
{
    return !is_anchor(chain->best, prev, clock) && is_anchor(chain->best, prev, clock + 1);
}

// Chooses the link that new shares build on. An older anchor loses nothing, because grains on it
// are credited too. If the best link becomes usable within a second, its nearest usable ancestor is
// taken. If the daemon lacks a block or the clock was set back, a side branch must be able to grow,
// so all links are candidates.
static struct link *mint_anchor(struct sharechain *chain, const struct header_node *prev,
                                int64_t clock)
{
    struct link *heaviest = chain->best;
    while (heaviest != chain->root && !is_anchor(heaviest, prev, clock))
        heaviest = heaviest->parent;
    if (heaviest == chain->best || is_best_ahead(chain, prev, clock))
        return heaviest;
    for (size_t i = 0; i < chain->links_count; i++) {
        struct link *link = chain->links[i];
        bool is_on_best =
            link->height <= chain->best->height && best_at(chain, link->height) == link;
        if (!is_on_best && is_anchor(link, prev, clock) && link_is_better(chain, link, heaviest))
            heaviest = link;
    }
    return heaviest;
}

static void mint_body(struct sharechain *chain, struct link *anchor, struct mint *mint)
{
    size_t count = 0;
    // In a surge, most mints are just below the best link, and the search would be too slow.
    bool is_side = anchor != chain->best && !mint->is_best_ahead;
    struct hash256 *ids = mint->is_alone ? nullptr : loose_choose(chain, anchor, is_side, &count);
    struct buffer bytes = buffer_init(9 + 32 * count);
    body_encode(ids, count, &bytes);
    free(ids);
    mint->grains_count = (uint32_t)count;
    mint->body = bytes.data;
    mint->body_size = bytes.size;
    mint->info.body_root = body_root(bytes.data, bytes.size);
}

// Section 9, Time: a peer holds back a link that is ahead of its clock, but no node refuses an
// early one. With easy blocks, the time selects the bits of the header.
static int64_t early_clock(const struct sharechain *chain, const struct mint_spec *spec,
                           const struct header_node *prev)
{
    int64_t clock = wall_seconds(spec->now);
    int64_t early = clock - (spec->lead_s < DATED_EARLY_MAX_S ? spec->lead_s : DATED_EARLY_MAX_S);
    bool has_room = early + HEADER_TIME_AHEAD_S >=
                    (int64_t)header_chain_time_min(chain->headers, prev) + HEADER_TIME_ROOM_S;
    return has_room && !chain->pool->chain->has_easy_blocks ? early : clock;
}

// Sets the range of ntime: section 5's rules on header_time, and one side of the mark after which a
// block is easy. The template's time chooses the side, because its bits must be those of the jobs,
// and its maker has another clock.
static void mint_header_times(const struct sharechain *chain, const struct mint_spec *spec,
                              const struct header_node *prev, struct mint *mint)
{
    uint32_t time = spec->template_time != 0 ? spec->template_time : mint->info.time;
    int64_t mark = header_chain_easy_mark(chain->headers, prev);
    mint->header_time_min = header_chain_time_min(chain->headers, prev);
    mint->header_time_max = mint->info.time + HEADER_TIME_AHEAD_S;
    if (time < mint->header_time_min)
        time = mint->header_time_min;
    mint->header_bits = header_chain_required_bits(chain->headers, prev, time);
    if (time > mark && mark + 1 > mint->header_time_min)
        mint->header_time_min = (uint32_t)mark + 1;
    if (time <= mark && mark < mint->header_time_max)
        mint->header_time_max = (uint32_t)mark;
}

// Section 4: the targets and the largest grain_shift that follow from link_bits.
static void mint_targets(const struct pool *pool, struct mint *mint)
{
    uint8_t shift = 0;
    struct u256 target;
    mint->link_target = link_target_of(mint->info.link_bits);
    (void)retarget_grain_target(pool, &mint->link_target, 0, &mint->grain_target);
    while (shift < UINT8_MAX &&
           retarget_grain_target(pool, &mint->link_target, (uint8_t)(shift + 1), &target))
        shift++;
    mint->grain_shift_max = shift;
}

// Returns false if the window is incomplete here.
static bool mint_plans(struct sharechain *chain, struct link *anchor,
                       const struct header_node *prev, struct mint *mint)
{
    mint->is_solo = mint->is_detached;
    mint->is_aux_solo = mint->is_detached && mint->has_aux_work;
    if (mint->is_detached)
        return true;
    const struct plan_slot *plans = window_plans(chain, link_epoch(anchor, prev), prev);
    if (plans == nullptr)
        return false;
    mint->is_solo = plans->is_solo;
    mint->is_aux_solo = plans->is_aux_solo;
    mint->plan = payout_plan_hold(plans->plan);
    if (plans->aux_plan != nullptr)
        mint->aux_plan = payout_plan_hold(plans->aux_plan);
    return true;
}

// Without a template of the auxiliary daemon the work is worth its nominal value and all other
// fields are zero (protocol section 9).
static void mint_aux_work(const struct pool *pool, const struct mint_spec *spec, struct mint *mint)
{
    mint->has_aux_work = pool->aux_chain != nullptr;
    if (!mint->has_aux_work)
        return;
    if (spec->aux_work != nullptr)
        mint->aux_work = *spec->aux_work;
    else
        mint->aux_work.value = pool->aux_chain->nominal_value;
}

static bool has_good_values(const struct pool *pool, const struct mint *mint)
{
    uint64_t subsidy = chain_subsidy(pool->chain, mint->pace, mint->height);
    return share_value_is_valid(subsidy, mint->coinbase_value) &&
           (!mint->has_aux_work ||
            share_value_is_valid(pool->aux_chain->nominal_value, mint->aux_work.value));
}

static enum mint_result mint_fill(struct sharechain *chain, const struct mint_spec *spec,
                                  const struct header_node *prev, struct mint *mint)
{
    int64_t clock = wall_seconds(spec->now);
    struct link *anchor = mint_anchor(chain, prev, clock);
    int64_t early = early_clock(chain, spec, prev);
    int64_t time = early > anchor->time ? early : (int64_t)anchor->time + 1;
    if (time > clock + CLOCK_AHEAD_MAX_S)
        return MINT_CLOCK_BEHIND;
    mint->info.anchor = *link_id(chain, anchor);
    mint->info.link_height = anchor->height + 1;
    mint->info.time = (uint32_t)time;
    mint->early_s = clock > time ? (uint32_t)(clock - time) : 0;
    mint->info.link_bits = link_required_bits(chain, anchor, prev);
    memcpy(mint->info.node_tag, spec->node_tag, SHARE_NODE_TAG_SIZE);
    mint_targets(chain->pool, mint);
    mint->is_best_ahead = is_best_ahead(chain, prev, clock);
    mint->is_alone = spec->is_alone;
    mint->is_detached = spec->is_alone || is_detached(anchor, prev);
    if (!mint_plans(chain, anchor, prev, mint))
        return MINT_WINDOW_INCOMPLETE;
    mint_header_times(chain, spec, prev, mint);
    if (mint->header_time_min > mint->header_time_max)
        return MINT_CLOCK_BEHIND;
    mint_body(chain, anchor, mint);
    return MINT_OK;
}

enum mint_result sharechain_mint(struct sharechain *chain, const struct mint_spec *spec,
                                 struct mint **result)
{
    *result = nullptr;
    const struct header_node *prev = header_chain_find(chain->headers, &spec->prev);
    if (prev == nullptr)
        return MINT_PREV_UNKNOWN;
    struct mint *mint = memory_new(1, sizeof(*mint));
    mint->references = 1;
    mint->height = prev->height + 1;
    mint->pace = prev->pace;
    mint->prev = spec->prev;
    mint->coinbase_value = spec->coinbase_value;
    mint->has_witness = spec->has_witness;
    mint->witness_commitment = spec->witness_commitment;
    mint->info.version = chain->pool->version;
    mint->info.pool_id = chain->pool->id;
    mint_aux_work(chain->pool, spec, mint);
    enum mint_result outcome =
        has_good_values(chain->pool, mint) ? mint_fill(chain, spec, prev, mint) : MINT_VALUE_BAD;
    if (outcome != MINT_OK) {
        mint_release(mint);
        return outcome;
    }
    *result = mint;
    return MINT_OK;
}

struct mint *mint_hold(struct mint *mint)
{
    mint->references++;
    return mint;
}

void mint_release(struct mint *mint)
{
    if (mint == nullptr)
        return;
    mint->references--;
    if (mint->references > 0)
        return;
    payout_plan_release(mint->plan);
    payout_plan_release(mint->aux_plan);
    free(mint->body);
    free(mint);
}

struct level mint_prev_level(const struct mint *mint)
{
    return pace_level(mint->pace, mint->height - 1);
}

bool mint_is_own(const struct mint *mint)
{
    return mint->is_solo || mint->is_aux_solo;
}

size_t mint_outputs(const struct mint *mint, enum coin coin, const struct payee *payee,
                    struct coinbase_output *outputs)
{
    if (coin == COIN_AUX)
        return payout_aux_outputs(mint->aux_plan, mint->aux_work.value,
                                  payee != nullptr ? &payee->aux : nullptr, outputs);
    return payout_plan_outputs(mint->plan, mint->coinbase_value,
                               payee != nullptr ? &payee->payout : nullptr, outputs);
}

// Room for the outputs of a plan. nullptr is the plan of a detached share, which has one.
static struct coinbase_output *outputs_new(const struct payout_plan *plan)
{
    return memory_new(plan != nullptr ? payout_plan_count(plan) : 1,
                      sizeof(struct coinbase_output));
}

void mint_aux_block(const struct mint *mint, const struct payee *payee, struct buffer *coinbase,
                    uint8_t header[HEADER_SIZE])
{
    struct coinbase_output *outputs = outputs_new(mint->aux_plan);
    size_t count = mint_outputs(mint, COIN_AUX, payee, outputs);
    aux_block_make(&mint->aux_work, outputs, count, coinbase, header);
    free(outputs);
}

// The commitment in the scriptSig; nullptr without an auxiliary chain.
static const uint8_t *aux_of(const struct mint *mint, const struct payee *payee,
                             uint8_t commitment[COINBASE_AUX_SIZE])
{
    if (!mint->has_aux_work)
        return nullptr;
    uint8_t header[HEADER_SIZE];
    struct buffer coinbase = buffer_init(coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX));
    mint_aux_block(mint, payee, &coinbase, header);
    aux_commitment(header, commitment);
    buffer_clear(&coinbase);
    return commitment;
}

void mint_write_head(const struct mint *mint, const struct payee *payee, struct buffer *out)
{
    uint8_t commitment[COINBASE_AUX_SIZE];
    coinbase_write_head(mint->height, aux_of(mint, payee, commitment), out);
}

void mint_write_prefix(const struct mint *mint, const struct payee *payee, struct buffer *out)
{
    uint8_t commitment[COINBASE_AUX_SIZE];
    struct coinbase_output *outputs = outputs_new(mint->plan);
    struct coinbase_spec spec = {
        .height = mint->height,
        .aux = aux_of(mint, payee, commitment),
        .outputs = outputs,
        .outputs_count = mint_outputs(mint, COIN_OWN, payee, outputs),
        .witness_commitment = mint->has_witness ? &mint->witness_commitment : nullptr,
        .is_final = pace_is_fast(mint->pace, mint->height),
    };
    coinbase_write_prefix(&spec, out);
    free(outputs);
}

void mint_share_info(const struct mint *mint, const struct payee *payee, uint8_t grain_shift,
                     struct share_info *info)
{
    *info = mint->info;
    info->payout_script = payee->payout;
    if (mint->has_aux_work)
        info->aux_script = payee->aux;
    info->grain_shift = grain_shift;
}

void mint_share(const struct mint *mint, const struct share_info *info, struct share *share)
{
    *share = (struct share){
        .coinbase_value = mint->coinbase_value,
        .has_witness = mint->has_witness,
        .witness_commitment = mint->witness_commitment,
        .has_aux_work = mint->has_aux_work,
        .aux_work = mint->aux_work,
        .info = *info,
    };
}

// Section 4, grain target.
struct u256 mint_grain_target(const struct mint *mint, uint8_t grain_shift)
{
    return u256_shift_right(&mint->grain_target, grain_shift);
}

// Passing a mint to another process (node/mining/upgrade).
//
// The payout plans follow from the anchor and the block that the mint builds on, so they are
// computed again.

static void aux_work_fields(struct codec *codec, struct aux_work *work)
{
    codec_u32(codec, "aux_work.version", &work->version);
    codec_hash(codec, "aux_work.prev", &work->prev);
    codec_u32(codec, "aux_work.time", &work->time);
    codec_u32(codec, "aux_work.bits", &work->bits);
    codec_u32(codec, "aux_work.height", &work->height);
    codec_u64(codec, "aux_work.value", &work->value);
    codec_count(codec, "aux_work.branch.count", &work->branch.count, AUX_BRANCH_MAX);
    codec_bytes(codec, "aux_work.branch.hashes", work->branch.hashes, sizeof(work->branch.hashes));
}

static void mint_fields(struct codec *codec, struct mint *mint, struct bytes_view *body)
{
    codec_u8(codec, "info.version", &mint->info.version);
    codec_hash(codec, "info.anchor", &mint->info.anchor);
    codec_u32(codec, "info.link_height", &mint->info.link_height);
    codec_u32(codec, "info.time", &mint->info.time);
    codec_u32(codec, "info.link_bits", &mint->info.link_bits);
    codec_bytes(codec, "info.node_tag", mint->info.node_tag, sizeof(mint->info.node_tag));
    codec_hash(codec, "info.body_root", &mint->info.body_root);
    codec_u256(codec, "link_target", &mint->link_target);
    codec_u256(codec, "grain_target", &mint->grain_target);
    codec_u8(codec, "grain_shift_max", &mint->grain_shift_max);
    codec_i64(codec, "height", &mint->height);
    codec_i64(codec, "pace.fast_above", &mint->pace.fast_above);
    codec_u64(codec, "coinbase_value", &mint->coinbase_value);
    codec_u32(codec, "header_time_min", &mint->header_time_min);
    codec_u32(codec, "header_time_max", &mint->header_time_max);
    codec_u32(codec, "header_bits", &mint->header_bits);
    codec_u32(codec, "early_s", &mint->early_s);
    codec_hash(codec, "prev", &mint->prev);
    codec_bool(codec, "has_witness", &mint->has_witness);
    codec_hash(codec, "witness_commitment", &mint->witness_commitment);
    codec_bool(codec, "is_solo", &mint->is_solo);
    codec_bool(codec, "is_detached", &mint->is_detached);
    codec_bool(codec, "is_alone", &mint->is_alone);
    codec_bool(codec, "has_aux_work", &mint->has_aux_work);
    aux_work_fields(codec, &mint->aux_work);
    codec_bool(codec, "is_aux_solo", &mint->is_aux_solo);
    codec_u32(codec, "grains_count", &mint->grains_count);
    codec_view(codec, "body", body);
}

void mint_save(const struct mint *mint, struct codec *codec)
{
    struct mint copy = *mint;
    mint_fields(codec, &copy, &(struct bytes_view){mint->body, mint->body_size});
}

static bool restore_plans(struct sharechain *chain, struct mint *mint)
{
    struct link *link = find_link(chain, &mint->info.anchor);
    const struct header_node *prev = header_chain_find(chain->headers, &mint->prev);
    // A release that follows another draft of the fast blocks may have saved another pace. Its jobs
    // then yield no valid share or block.
    if (prev != nullptr && prev->pace.fast_above != mint->pace.fast_above)
        return false;
    return mint->is_detached ||
           (link != nullptr && prev != nullptr && mint_plans(chain, link, prev, mint));
}

struct mint *sharechain_mint_restore(struct sharechain *chain, struct codec *codec)
{
    struct mint *mint = memory_new(1, sizeof(*mint));
    struct bytes_view body = {nullptr, 0};
    mint->references = 1;
    mint_fields(codec, mint, &body);
    mint->info.pool_id = chain->pool->id;
    if (!codec_is_ok(codec) || body.data == nullptr || !restore_plans(chain, mint)) {
        mint_release(mint);
        return nullptr;
    }
    mint->body = memory_copy(body.data, body.size);
    mint->body_size = body.size;
    return mint;
}
