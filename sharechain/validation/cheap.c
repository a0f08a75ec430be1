// Cheap shares of peers (protocol section 9, Cheap shares).
//
// A share's target follows from its anchor. Late times on a side branch, easing, and anchors from
// before a rise of the hashrate make valid shares thousands of times cheaper than the pool's
// current ones. Honest nodes find such shares too, on the small side of a partition, and nothing in
// a share tells the two apart. So a cheap share is kept only if work has paid for its bytes:
//
//   1. Each share earns bytes in proportion to its weight.
//   2. What a share of a side branch does not use itself remains for the later ones of that branch.
//      The target of a partition falls slowly, so its first shares pay for most of its first hour.
//   3. A small budget, common to all peers, pays the remainder while it lasts.
//
// In a surge the current target itself is far too easy, and a faulty miner need not slow down as
// honest nodes do. The earnings are then capped: for each best link, all shares together earn only
// as many bytes as one link's work.
//
// A dropped share is fetched again if the best chain needs it. None of this affects a verdict.
#include "node/coin/header.h"
#include "sharechain/state.h"

#define CHEAP_PART      0.5  // of the current work; a share with at least this much is always kept
#define EARNED_BYTES    3072 // by the work of one current grain: about four times its size
#define SHARE_OVERHEAD  100  // bytes of a record besides the share
#define LINK_OVERHEAD   800  // bytes of a link besides its body: mostly the skeleton
#define BUDGET_BYTES    524288 // the most that the common budget holds
#define BUDGET_PER_LINK 2048   // bytes that each new best link adds: 6 MB a day
// A surge: this many links came this many times too fast. One miner can put a link 60 seconds ahead
// of the clock, so with fewer links, ordinary luck would pass for a surge.
#define SURGE_LINKS 16
#define SURGE_SPEED 8

struct charge {
    struct link *branch; // the first link of the share's side branch; nullptr: nothing is saved
    double bytes;        // negative: the share earns more than it uses
};

void sharechain_drop_cheap_shares(struct sharechain *chain)
{
    chain->home->drops_cheap = true;
}

static double target_of(uint32_t bits)
{
    struct u256 target = link_target_of(bits);
    return u256_to_double(&target);
}

double work_part(const struct link *tip, uint32_t bits)
{
    double last = target_of(tip->bits);
    double next = target_of(tip->child_bits);
    return (last > next ? last : next) / target_of(bits);
}

static bool is_in_surge(const struct sharechain *chain)
{
    const struct link *best = chain->best;
    return best->height > chain->root->height + SURGE_LINKS &&
           best->time - best_at(chain, best->height - SURGE_LINKS)->time <=
               SURGE_LINKS * chain->pool->link_spacing / SURGE_SPEED;
}

static double kept_at_best(const struct sharechain *chain)
{
    return chain->cheap.kept_height == chain->best->height ? chain->cheap.kept : 0;
}

static void count_kept(struct sharechain *chain, double bytes)
{
    chain->cheap.kept = kept_at_best(chain) + bytes;
    chain->cheap.kept_height = chain->best->height;
}

// The part of the current work that a share with these bits counts for.
static double paying_part(const struct sharechain *chain, uint32_t bits)
{
    bool is_used_up = kept_at_best(chain) >= (double)chain->pool->grains_per_link * EARNED_BYTES;
    return is_used_up && is_in_surge(chain) ? 0 : work_part(chain->best, bits);
}

// Savings do not apply in a surge: they would multiply the bytes that each best link allows.
static struct link *branch_of(const struct sharechain *chain, struct link *anchor)
{
    if (is_in_surge(chain))
        return nullptr;
    const struct link *fork = link_common_ancestor(anchor, chain->best);
    return fork == anchor ? nullptr : link_ancestor(anchor, fork->height + 1);
}

static double budget_left(const struct sharechain *chain)
{
    double links = (double)chain->best->height - chain->cheap.spent_height;
    double spent = chain->cheap.spent - (links > 0 ? links : 0) * BUDGET_PER_LINK;
    return BUDGET_BYTES - (spent > 0 ? spent : 0);
}

static bool can_pay(const struct sharechain *chain, const struct charge *charge)
{
    double saved = charge->branch != nullptr ? charge->branch->spare_bytes : 0;
    return charge->bytes <= saved + budget_left(chain);
}

// Charges the branch's savings first, then the common budget. If both are too small, they are
// emptied: the caller keeps the share in any case.
static void pay(struct sharechain *chain, const struct charge *charge)
{
    double remainder =
        charge->bytes - (charge->branch != nullptr ? charge->branch->spare_bytes : 0);
    if (charge->branch != nullptr)
        charge->branch->spare_bytes = remainder < 0 ? (float)-remainder : 0;
    if (remainder <= 0)
        return;
    double left = budget_left(chain);
    chain->cheap.spent = BUDGET_BYTES - (left > remainder ? left - remainder : 0);
    chain->cheap.spent_height = chain->best->height;
}

// The share need not be checked yet: its bits are taken from the anchor, and a grain_shift that is
// too large only makes it invalid.
static struct charge charge_of(const struct sharechain *chain, const struct copy *copy,
                               struct link *anchor, double part)
{
    uint8_t shift = copy->share->info.grain_shift;
    double grains = part * (double)(1u << (shift < 16 ? shift : 16));
    return (struct charge){branch_of(chain, anchor),
                           (double)copy->size + SHARE_OVERHEAD - grains * EARNED_BYTES};
}

bool candidate_would_be_best(const struct sharechain *chain, const struct candidate *candidate)
{
    const struct entry *entry = candidate->entry;
    uint32_t bits = link_required_bits(chain, entry->anchor, entry->prev);
    return link_would_be_best(chain, entry->anchor, bits, &entry->id);
}

// A link that extends the best chain has paid for the grains of its body, whatever they are.
static bool is_needed(const struct sharechain *chain, const struct hash256 *id)
{
    const struct wait_list *list = map_find(chain->waits[WAIT_SHARE], id);
    for (const struct wait *wait = list != nullptr ? list->first : nullptr; wait != nullptr;
         wait = wait->list_next) {
        if (candidate_would_be_best(chain, (const struct candidate *)(const void *)wait->waiter))
            return true;
    }
    return false;
}

static bool is_eased(const struct sharechain *chain, const struct link *anchor,
                     const struct header_node *prev)
{
    return chain->pool->version >= 3 && is_detached(anchor, prev);
}

static bool is_paid(const struct sharechain *chain, const struct copy *copy, struct link *anchor,
                    uint32_t bits)
{
    double part = paying_part(chain, bits);
    const struct charge charge = charge_of(chain, copy, anchor, part);
    return part >= CHEAP_PART || can_pay(chain, &charge) || is_needed(chain, &copy->id);
}

// True if these bits require at least half the work of the best chain's link at the same height.
// When several nodes restart an idle pool at once, their links have about equal work. All must be
// kept, because the next link decides between them.
static bool rivals_best_link(const struct sharechain *chain, const struct link *anchor,
                             uint32_t bits)
{
    return anchor->height < chain->best->height &&
           target_of(bits) <= 2 * target_of(best_at(chain, anchor->height + 1)->bits);
}

// An easy block proves no work. Nor does one on a cheap branch, which easy blocks can begin, so the
// best header sets the measure.
static bool is_costly_block(const struct sharechain *chain, const struct copy *copy)
{
    const struct header_chain *headers = chain->headers;
    return target_bits_are_met(&copy->pow, header_decode(copy->share->header).bits) &&
           (!chain->pool->chain->has_easy_blocks ||
            target_bits_are_met(&copy->pow,
                                header_chain_usual_bits(headers, header_chain_best(headers))));
}

static bool is_worth_keeping(const struct sharechain *chain, const struct copy *copy,
                             struct link *anchor, const struct header_node *prev)
{
    uint32_t bits = copy->share->info.link_bits;
    if (is_costly_block(chain, copy))
        return true;
    bool is_link = target_bits_are_met(&copy->pow, bits);
    if (is_link && link_would_be_best(chain, anchor, bits, &copy->id))
        return true;
    // The weight of a detached share is never credited.
    if (is_eased(chain, anchor, prev) && !(is_link && rivals_best_link(chain, anchor, bits)))
        return false;
    return is_paid(chain, copy, anchor, bits);
}

bool cheap_admit_share(struct sharechain *chain, const struct copy *copy, struct link *anchor,
                       const struct header_node *prev)
{
    if (!chain->home->drops_cheap || copy->source == SHARECHAIN_OWN || copy->is_proven)
        return true;
    if (!is_worth_keeping(chain, copy, anchor, prev)) {
        hash_set_add(&chain->cheap.dropped, &copy->id);
        return false;
    }
    double part = paying_part(chain, copy->share->info.link_bits);
    const struct charge charge = charge_of(chain, copy, anchor, part);
    pay(chain, &charge);
    // Only earned bytes count, or shares without work could displace current ones.
    count_kept(chain, (double)copy->size + SHARE_OVERHEAD - (charge.bytes > 0 ? charge.bytes : 0));
    return true;
}

bool cheap_admit_link(struct sharechain *chain, const struct candidate *candidate, size_t body_size)
{
    const struct entry *entry = candidate->entry;
    if (!chain->home->drops_cheap || chain->is_loading || candidate->is_wanted)
        return true;
    struct charge charge = {branch_of(chain, entry->anchor), (double)body_size + LINK_OVERHEAD};
    uint32_t bits = link_required_bits(chain, entry->anchor, entry->prev);
    if (paying_part(chain, bits) >= CHEAP_PART || candidate_would_be_best(chain, candidate)) {
        count_kept(chain, charge.bytes);
        return true;
    }
    if (!can_pay(chain, &charge))
        return false;
    pay(chain, &charge);
    return true;
}

enum share_outlook sharechain_share_outlook(struct sharechain *chain,
                                            const struct share_arrival *arrival)
{
    const struct copy copy = {.id = *arrival->id, .share = arrival->share, .size = arrival->size};
    struct header header = header_decode(arrival->share->header);
    struct link *anchor = find_link(chain, &arrival->share->info.anchor);
    const struct header_node *prev = header_chain_find(chain->headers, &header.prev);
    // With a false height, the anchor may be so old that the coinbase cannot be checked.
    if (anchor == nullptr || prev == nullptr ||
        arrival->share->info.link_height != anchor->height + 1)
        return SHARE_DOUBTFUL;
    if (!is_eased(chain, anchor, prev) && is_paid(chain, &copy, anchor, anchor->child_bits))
        return SHARE_DECIDABLE;
    return hash_set_has(&chain->cheap.dropped, arrival->id) ? SHARE_DROPPED : SHARE_DOUBTFUL;
}
