// Checks a share against the consensus rules (protocol sections 3 and 5). This includes rebuilding
// its coinbase from the payout list.
#include <assert.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/header.h"
#include "sharechain/rules/retarget.h"
#include "sharechain/state.h"

#define HEADER_TIME_AHEAD_MAX 7200

struct link *find_entry_link(const struct sharechain *chain, const struct hash256 *id)
{
    const struct entry *entry = map_find(chain->entries, id);
    return entry == nullptr ? nullptr : entry->link;
}

struct link *find_link(struct sharechain *chain, const struct hash256 *id)
{
    if (hash_equal(id, &chain->pool->id))
        return chain->root == chain->genesis ? chain->genesis : nullptr;
    return find_entry_link(chain, id);
}

enum verdict share_id_verdict(const struct sharechain *chain, const struct hash256 *id)
{
    if (map_find(chain->entries, id) != nullptr)
        return VERDICT_VALID;
    return hash_set_has(&chain->bad_ids, id) ? VERDICT_INVALID : VERDICT_UNKNOWN;
}

enum verdict link_verdict(const struct sharechain *chain, const struct hash256 *id)
{
    if (hash_equal(id, &chain->pool->id))
        return chain->root == chain->genesis ? VERDICT_VALID : VERDICT_UNKNOWN;
    const struct entry *entry = map_find(chain->entries, id);
    if (entry == nullptr)
        return hash_set_has(&chain->bad_ids, id) ? VERDICT_INVALID : VERDICT_UNKNOWN;
    if (entry->link != nullptr)
        return VERDICT_VALID;
    return entry->misses_link || entry->is_invalid_link ? VERDICT_INVALID : VERDICT_UNKNOWN;
}

struct u256 entry_weight(const struct sharechain *chain, const struct entry *entry)
{
    // The root is a link without its anchor.
    struct u256 link_target = link_target_of(
        entry->link != nullptr ? entry->link->bits
                               : link_required_bits(chain, entry->anchor, entry->prev));
    struct u256 target;
    bool is_good = retarget_grain_target(chain->pool, &link_target, entry->grain_shift, &target);
    assert(is_good); // the share is valid
    return target_work(&target);
}

// Section 5: detached shares.
bool is_detached(const struct link *anchor, const struct header_node *prev)
{
    return levels_above(header_level(prev), link_tip_level(anchor)) > DETACHED_LEVELS;
}

// Coinbases.
//
// They are not part of shares: every node rebuilds them from the payout lists (section 3). What all
// shares of a template have in common is rebuilt once.

// The data besides a share that determines its coinbase.
struct coinbase_context {
    struct link *epoch;
    const struct header_node *prev;
    const struct plan_slot *plans; // nullptr if detached: its own scripts receive everything
    bool is_solo;         // its own script receives everything: detached, or an empty window
    bool is_aux_solo;     // like is_solo, for the auxiliary chain
    bool is_out_of_reach; // the window is incomplete here, so the payout list cannot be checked
};

// The prefix cache identifies an epoch by its pointer. That is safe because the cache is cleared
// when a link is freed.
static const struct link *epoch_name(const struct coinbase_context *context)
{
    return context->plans == nullptr ? nullptr : context->epoch;
}

// True if the share's prefix is that of the slot.
static bool slot_fits(const struct prefix_slot *slot, const struct share *share,
                      const struct coinbase_context *context)
{
    const struct share *like = &slot->share;
    if (slot->epoch != epoch_name(context) || !hash_equal(&slot->prev, &context->prev->id) ||
        like->coinbase_value != share->coinbase_value || like->is_early != share->is_early ||
        like->has_witness != share->has_witness || like->info.has_aux != share->info.has_aux)
        return false;
    if (share->has_witness && !hash_equal(&like->witness_commitment, &share->witness_commitment))
        return false;
    if (share->info.has_aux && memcmp(like->info.aux, share->info.aux, COINBASE_AUX_SIZE) != 0)
        return false;
    if (context->is_solo && !script_equal(&like->info.payout_script, &share->info.payout_script))
        return false;
    return !share->has_aux_work ||
           (aux_work_equal(&like->aux_work, &share->aux_work) &&
            (!context->is_aux_solo ||
             script_equal(&like->info.aux_script, &share->info.aux_script)));
}

// The payout list of section 8; for a detached share its own script alone.
static size_t list_outputs(struct sharechain *chain, const struct share *share,
                           const struct coinbase_context *context)
{
    return payout_plan_outputs(context->plans == nullptr ? nullptr : context->plans->plan,
                               share->coinbase_value, &share->info.payout_script, chain->outputs);
}

static size_t list_aux_outputs(struct sharechain *chain, const struct share *share,
                               const struct coinbase_context *context)
{
    return payout_aux_outputs(context->plans == nullptr ? nullptr : context->plans->aux_plan,
                              share->aux_work.value, &share->info.aux_script, chain->outputs);
}

// The commitment in the scriptSig; nullptr if there is none.
static const uint8_t *aux_of(struct sharechain *chain, const struct share *share,
                             const struct coinbase_context *context,
                             uint8_t commitment[COINBASE_AUX_SIZE])
{
    if (!share->has_aux_work)
        return share->info.has_aux ? share->info.aux : nullptr;
    uint8_t header[HEADER_SIZE];
    buffer_reset(&chain->scratch);
    size_t count = list_aux_outputs(chain, share, context);
    aux_block_make(&share->aux_work, chain->outputs, count, &chain->scratch, header);
    assert(!chain->scratch.failed); // it has room for any coinbase
    aux_commitment(header, commitment);
    return commitment;
}

static void write_prefix(struct sharechain *chain, const struct share *share,
                         const struct coinbase_context *context, struct buffer *out)
{
    uint8_t commitment[COINBASE_AUX_SIZE];
    struct coinbase_spec spec = {
        .height = context->prev->height + 1,
        .aux = aux_of(chain, share, context, commitment),
        .witness_commitment = share->has_witness ? &share->witness_commitment : nullptr,
        .is_final = pace_is_fast(context->prev->pace, context->prev->height + 1),
    };
    spec.outputs = chain->outputs;
    spec.outputs_count = list_outputs(chain, share, context);
    coinbase_write_prefix(&spec, out);
    assert(!out->failed);
}

static void slot_clear(struct prefix_slot *slot)
{
    buffer_clear(&slot->bytes);
    *slot = (struct prefix_slot){.epoch = nullptr};
}

// The coinbase prefix that all shares of a template have in common.
static const struct coinbase_prefix *prefix_find(struct sharechain *chain,
                                                 const struct share *share,
                                                 const struct coinbase_context *context)
{
    for (size_t i = 0; i < PREFIX_SLOTS; i++) {
        if (slot_fits(&chain->prefixes[i], share, context))
            return &chain->prefixes[i].prefix;
    }
    struct prefix_slot *slot = &chain->prefixes[ring_push(&chain->prefixes_ring, PREFIX_SLOTS)];
    slot_clear(slot);
    slot->bytes = buffer_init(coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX));
    write_prefix(chain, share, context, &slot->bytes);
    slot->epoch = epoch_name(context);
    slot->prev = context->prev->id;
    slot->share = *share;
    coinbase_prefix_init(&slot->prefix, slot->bytes.data, slot->bytes.size, share->is_early);
    return &slot->prefix;
}

void prefixes_clear(struct sharechain *chain)
{
    for (size_t i = 0; i < PREFIX_SLOTS; i++)
        slot_clear(&chain->prefixes[i]);
}

static struct coinbase_context context_of(struct sharechain *chain, struct link *anchor,
                                          const struct header_node *prev)
{
    struct coinbase_context context = {.epoch = link_epoch(anchor, prev), .prev = prev};
    context.is_solo = true;
    context.is_aux_solo = true;
    if (is_detached(anchor, prev))
        return context;
    context.plans = window_plans(chain, context.epoch, prev);
    context.is_out_of_reach = context.plans == nullptr;
    if (context.is_out_of_reach)
        return context;
    context.is_solo = context.plans->is_solo;
    context.is_aux_solo = context.plans->is_aux_solo;
    return context;
}

// Rule 6: the rebuilt coinbase hashes, with the branch, to the merkle root.
static bool coinbase_matches(struct sharechain *chain, const struct share *share,
                             const struct coinbase_context *context)
{
    struct hash256 txid;
    struct hash256 info_hash = share_info_hash(&share->info);
    struct coinbase_end end = {&info_hash, share->extranonce, context->prev->height + 1};
    coinbase_txid(prefix_find(chain, share, context), &end, &txid);
    struct hash256 root = merkle_branch_root(&share->branch, &txid);
    struct header header = header_decode(share->header);
    return hash_equal(&root, &header.merkle_root);
}

bool coinbase_rebuild(struct sharechain *chain, const struct entry *entry,
                      const struct share *share, struct buffer *out)
{
    struct coinbase_context context = context_of(chain, entry->anchor, entry->prev);
    if (context.is_out_of_reach)
        return false;
    struct hash256 info_hash = share_info_hash(&share->info);
    struct coinbase_end end = {&info_hash, share->extranonce, entry->prev->height + 1};
    coinbase_write(prefix_find(chain, share, &context), &end, out);
    return !out->failed;
}

static bool has_link_work(const struct sharechain *chain, const struct copy *copy,
                          const struct link *anchor, const struct header_node *prev)
{
    struct u256 target = link_target_of(link_required_bits(chain, anchor, prev));
    return target_is_met(&copy->pow, &target);
}

// Rule 7, and the limit of grain_shift. The share's link_bits must be right.
static bool has_grain_work(const struct pool *pool, const struct copy *copy)
{
    const struct share_info *info = &copy->share->info;
    struct u256 link_target = link_target_of(info->link_bits);
    struct u256 target;
    return retarget_grain_target(pool, &link_target, info->grain_shift, &target) &&
           target_is_met(&copy->pow, &target);
}

// The rules that need neither coinbase nor proof of work.
static bool follows_rules(const struct sharechain *chain, const struct share *share,
                          const struct link *anchor, const struct header_node *prev)
{
    const struct share_info *info = &share->info;
    struct header header = header_decode(share->header);
    bool has_aux_value =
        !share->has_aux_work ||
        share_value_is_valid(chain->pool->aux_chain->nominal_value, share->aux_work.value);
    return has_aux_value && info->link_height == anchor->height + 1 &&
           info->link_bits == link_required_bits(chain, anchor, prev) &&
           info->time > anchor->time &&
           u256_compare(&prev->chainwork, &anchor->tip->chainwork) >= 0 &&
           header.bits == header_chain_required_bits(chain->headers, prev, header.time) &&
           header.time > prev->median_time &&
           (int64_t)header.time <= (int64_t)info->time + HEADER_TIME_AHEAD_MAX &&
           share_value_is_valid(prev->child_subsidy, share->coinbase_value);
}

// True if the share's coinbase equals the mint's up to the commitment.
static bool has_prefix_of(const struct share *share, const struct header_node *prev,
                          const struct mint *mint)
{
    const struct share_info *info = &share->info;
    return hash_equal(&info->anchor, &mint->info.anchor) && hash_equal(&prev->id, &mint->prev) &&
           share->coinbase_value == mint->coinbase_value &&
           share->has_witness == mint->has_witness &&
           (!share->has_witness ||
            hash_equal(&share->witness_commitment, &mint->witness_commitment)) &&
           !info->has_aux &&
           (!share->has_aux_work || aux_work_equal(&share->aux_work, &mint->aux_work));
}

// True if the coinbase need not be rebuilt: the caller built it from this mint to hash the header,
// and another share of the mint has passed the full check. Never true if each miner has a coinbase
// of its own, nor for links, because other shares build on them.
static bool is_coinbase_known(const struct sharechain *chain, const struct copy *copy,
                              const struct link *anchor, const struct header_node *prev)
{
    const struct mint *mint = copy->mint;
    return mint != nullptr && mint->is_proven && !mint_is_own(mint) &&
           has_prefix_of(copy->share, prev, mint) && !has_link_work(chain, copy, anchor, prev);
}

// True if loading may skip the coinbase check of this share. Each block has its own payout draw,
// and repeating the draws of all fast blocks would make a start take many times as long. Stored
// shares were checked before they were written, so a load rebuilds only the coinbases up to the
// first link of each level. These checks prove the credits of their windows, and cut off any branch
// that was stored by a release without fast blocks.
static bool is_spared_by_load(const struct sharechain *chain, const struct link *anchor,
                              const struct header_node *prev)
{
    return chain->is_loading && pace_is_fast(anchor->tip->pace, anchor->tip->height) &&
           levels_above(header_level(prev), link_tip_level(anchor)) == 0;
}

// Sets *is_on_trust if the coinbase was accepted unchecked.
static enum verdict check_coinbase(struct sharechain *chain, const struct copy *copy,
                                   struct link *anchor, const struct header_node *prev,
                                   bool *is_on_trust)
{
    *is_on_trust = is_spared_by_load(chain, anchor, prev);
    if (*is_on_trust || is_coinbase_known(chain, copy, anchor, prev))
        return VERDICT_VALID;
    struct coinbase_context context = context_of(chain, anchor, prev);
    // While a proven chain is fetched, coinbases that cannot be rebuilt are accepted. Later ones
    // prove them (trust.c).
    *is_on_trust = context.is_out_of_reach && trusts_coinbase(chain, anchor);
    if (*is_on_trust)
        return trust_check_link(chain, copy);
    if (context.is_out_of_reach)
        return VERDICT_UNKNOWN;
    if (!coinbase_matches(chain, copy->share, &context))
        return VERDICT_INVALID; // the copy may be altered, so the id is not marked invalid
    if (copy->mint != nullptr && has_prefix_of(copy->share, prev, copy->mint))
        copy->mint->is_proven = true;
    return VERDICT_VALID;
}

void entry_set_scripts(struct sharechain *chain, struct entry *entry, const struct share_info *info)
{
    entry->script = script_index(chain, &info->payout_script, false);
    script_hold(chain, entry->script);
    entry->aux_script = SCRIPT_NONE;
    if (info->aux_script.size == 0)
        return;
    entry->aux_script = script_index(chain, &info->aux_script, true);
    script_hold(chain, entry->aux_script);
}

static struct entry *entry_new(struct sharechain *chain, const struct copy *copy,
                               struct link *anchor, const struct header_node *prev)
{
    struct entry *entry = memory_new(1, sizeof(*entry));
    entry->id = copy->id;
    memcpy(&entry->object, copy->object.bytes, sizeof(entry->object));
    entry->has_object = copy->has_object;
    entry->anchor = anchor;
    entry->prev = prev;
    entry_set_scripts(chain, entry, &copy->share->info);
    entry->grain_shift = copy->share->info.grain_shift;
    entry->is_detached = is_detached(anchor, prev);
    entry->misses_link = !has_link_work(chain, copy, anchor, prev);
    entry->loose_index = LOOSE_NONE;
    entry->anchored_next = anchor->anchored;
    anchor->anchored = entry;
    if (anchor == chain->genesis && prev->height < chain->first_header)
        chain->first_header = prev->height;
    if (prev->height < anchor->tip->height && prev->height < chain->fallen_header)
        chain->fallen_header = prev->height;
    if (chain->trust.early != nullptr)
        entry->inclusions = map_remove(chain->trust.early, &entry->id);
    entry->credited_within = entry->inclusions != nullptr ? UINT8_MAX : 0;
    map_set(chain->entries, &entry->id, entry);
    block_shares_add(chain, copy);
    return entry;
}

static enum verdict check_in_context(struct sharechain *chain, const struct copy *copy,
                                     struct link *anchor, const struct header_node *prev,
                                     struct entry **made)
{
    bool is_on_trust;
    enum verdict coinbase = check_coinbase(chain, copy, anchor, prev, &is_on_trust);
    if (coinbase != VERDICT_VALID)
        return coinbase;
    if (!follows_rules(chain, copy->share, anchor, prev) || !has_grain_work(chain->pool, copy)) {
        // Only a copy with a matching coinbase proves that the id itself is invalid.
        if (!is_on_trust)
            hash_set_add(&chain->bad_ids, &copy->id);
        return VERDICT_INVALID;
    }
    if (map_find(chain->entries, &copy->id) != nullptr)
        return VERDICT_VALID;
    if (!cheap_admit_share(chain, copy, anchor, prev))
        return VERDICT_IGNORED;
    *made = entry_new(chain, copy, anchor, prev);
    return VERDICT_VALID;
}

// Section 5, Verdicts: invalid if it refers to something invalid, else unknown if something is
// missing, else the rules decide.
enum verdict share_check(struct sharechain *chain, const struct copy *copy, struct entry **made)
{
    struct header header = header_decode(copy->share->header);
    const struct hash256 *anchor_id = &copy->share->info.anchor;
    struct link *anchor = find_link(chain, anchor_id);
    const struct header_node *prev;
    *made = nullptr;
    // A grain on link 0 can build on an older header than any link does, which memory may lack.
    enum found found = anchor != nullptr && copy->is_proven
                           ? header_chain_recall(chain->headers, &header.prev, &prev)
                           : header_chain_read(chain->headers, &header.prev, &prev);
    if (found == FOUND_LATER)
        return VERDICT_LATER;
    if (anchor != nullptr && found == FOUND_YES)
        return check_in_context(chain, copy, anchor, prev, made);
    bool is_bad = link_verdict(chain, anchor_id) == VERDICT_INVALID ||
                  header_chain_verdict(chain->headers, &header.prev) == VERDICT_INVALID;
    return is_bad ? VERDICT_INVALID : VERDICT_UNKNOWN;
}

void share_wait(struct sharechain *chain, struct waiting_copy *waiting, enum verdict verdict)
{
    const struct share *share = waiting->copy.share;
    struct header header = header_decode(share->header);
    hash_set_add(&chain->waiting_ids, &waiting->copy.id);
    if (verdict == VERDICT_LATER) {
        waiting_add_disk(chain, &waiting->waiter);
        return;
    }
    if (find_link(chain, &share->info.anchor) == nullptr)
        waiting_add(chain, &waiting->waiter, WAIT_LINK, &share->info.anchor);
    if (header_chain_find(chain->headers, &header.prev) == nullptr)
        waiting_add(chain, &waiting->waiter, WAIT_HEADER, &header.prev);
}

// A share of the store, and what its coinbases depend on. FOUND_NO: one of them is missing.
static enum found find_share(struct sharechain *chain, const struct hash256 *id,
                             struct share *share, struct coinbase_context *context)
{
    struct entry *entry = map_find(chain->entries, id);
    struct hash256 pow;
    enum found found = entry == nullptr ? FOUND_NO : sharechain_block_share(chain, id, share, &pow);
    if (found != FOUND_YES)
        return found;
    *context = context_of(chain, entry->anchor, entry->prev);
    return found_if(!context->is_out_of_reach);
}

enum found sharechain_share_outputs(struct sharechain *chain, const struct hash256 *id,
                                    enum coin coin, struct coinbase_output *outputs,
                                    size_t *outputs_count)
{
    struct share share;
    struct coinbase_context context;
    enum found found = find_share(chain, id, &share, &context);
    if (found != FOUND_YES)
        return found;
    if (coin == COIN_AUX && !share.has_aux_work)
        return FOUND_NO;
    *outputs_count = coin == COIN_AUX ? list_aux_outputs(chain, &share, &context)
                                      : list_outputs(chain, &share, &context);
    memcpy(outputs, chain->outputs, *outputs_count * sizeof(*outputs));
    return FOUND_YES;
}

enum found sharechain_aux_block(struct sharechain *chain, const struct hash256 *id,
                                const struct aux_txs *txs, struct buffer *out)
{
    struct share share;
    struct coinbase_context context;
    uint8_t header[HEADER_SIZE];
    enum found found = find_share(chain, id, &share, &context);
    if (found != FOUND_YES)
        return found;
    if (!share.has_aux_work)
        return FOUND_NO;
    struct buffer parent = buffer_init(coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX) +
                                       COINBASE_EARLY_SIZE + COINBASE_TAIL_SIZE);
    bool is_made = coinbase_rebuild(chain, map_find(chain->entries, id), &share, &parent);
    size_t outputs_count = list_aux_outputs(chain, &share, &context);
    buffer_reset(&chain->scratch);
    aux_block_make(&share.aux_work, chain->outputs, outputs_count, &chain->scratch, header);
    const struct aux_proof proof = {parent.data, parent.size, &share.branch, share.header};
    if (is_made) {
        aux_block_write_begin(header, &proof, out);
        write_varint(out, txs->count + 1);
        write_bytes(out, chain->scratch.data, chain->scratch.size);
        write_bytes(out, txs->bytes, txs->size);
    }
    buffer_clear(&parent);
    return found_if(is_made && !out->failed);
}
