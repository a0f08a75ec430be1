// Checks whether a share with a link's work (a *candidate*) is a valid link, and computes its
// credits (protocol section 7). Also keeps the list of loose grains, and chooses those for a new
// link.
#include <math.h>
#include <stdlib.h>
#include "node/base/collections/sorted.h"
#include "node/base/memory.h"
#include "sharechain/rules/retarget.h"
#include "sharechain/state.h"

// True if `link` or one of its ancestors credits the share. The search ends at the height of
// `link`, so its many competing children cost nothing, although they all credit the same grains.
static bool entry_is_credited(const struct entry *entry, struct link *link)
{
    const struct inclusion *at = entry->inclusions;
    for (; at != nullptr && at->link->height <= link->height; at = at->next) {
        if (link_is_ancestor(at->link, link))
            return true;
    }
    return false;
}

// True if `link` or one of its ancestors is or credits the share.
static bool entry_is_settled(const struct entry *entry, struct link *link)
{
    return entry_is_credited(entry, link) ||
           (entry->link != nullptr && link_is_ancestor(entry->link, link));
}

// Section 7, rules 1, 2, 3 and 5, for a grain included by a link with this anchor.
static bool grain_is_includable(const struct sharechain *chain, const struct entry *grain,
                                struct link *anchor)
{
    int64_t height = (int64_t)anchor->height + 1;
    int64_t grain_height = (int64_t)grain->anchor->height + 1;
    // Rules 1 and 2: valid, not detached, within the horizon. Rule 3: not an ancestor link and not
    // credited by one. Rule 5: the epoch of its payout list is that of this branch.
    return !grain->is_detached && grain_height <= height &&
           grain_height >= height - chain->pool->horizon && !entry_is_settled(grain, anchor) &&
           link_epoch(grain->anchor, grain->prev) == link_epoch(anchor, grain->prev);
}

// Rule 4: the grain's anchor is an ancestor link or was credited by one. Otherwise the same body
// must include it.
static bool grain_anchor_is_credited(const struct entry *grain, struct link *anchor)
{
    return link_is_ancestor(grain->anchor, anchor) ||
           entry_is_credited(grain->anchor->entry, anchor);
}

// Rule 6: the grain's branch left that of the link recently. The grain must be includable.
static bool grain_branch_is_recent(const struct sharechain *chain, const struct entry *grain,
                                   struct link *anchor)
{
    int64_t lowest = (int64_t)anchor->height + 1 - history_margin(chain->pool);
    return link_common_ancestor(grain->anchor, anchor)->height >= lowest;
}

// In versions 1 and 2, rule 6 is not a consensus rule, but this node follows it in its own links.
bool grain_is_wanted(const struct sharechain *chain, const struct entry *grain, struct link *anchor)
{
    return grain_is_includable(chain, grain, anchor) &&
           grain_branch_is_recent(chain, grain, anchor);
}

// Section 7, tip(L): the header with more chain work; tip(A) on a tie.
static const struct header_node *link_tip(const struct link *anchor, const struct header_node *prev)
{
    return u256_compare(&prev->chainwork, &anchor->tip->chainwork) > 0 ? prev : anchor->tip;
}

struct credit_list {
    struct credit *credits;
    uint32_t count;
};

static int compare_credits(const void *a, const void *b)
{
    const struct credit *left = a;
    const struct credit *right = b;
    return left->script < right->script ? -1 : left->script > right->script;
}

static void credit_add(struct credit_list *list, uint32_t script, const struct u256 *weight)
{
    list->credits[list->count].script = script;
    list->credits[list->count].weight = *weight;
    list->count++;
}

// Merges credits of the same script and removes zeros.
static void credits_merge(struct credit_list *list)
{
    qsort(list->credits, list->count, sizeof(*list->credits), compare_credits);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < list->count; i++) {
        const struct credit credit = list->credits[i];
        if (u256_is_zero(&credit.weight))
            continue;
        if (kept > 0 && list->credits[kept - 1].script == credit.script) {
            struct u256 *sum = &list->credits[kept - 1].weight;
            *sum = u256_add(sum, &credit.weight);
            continue;
        }
        list->credits[kept] = credit;
        kept++;
    }
    list->count = kept;
}

struct u256 inclusion_fee(const struct pool *pool, const struct u256 *weight)
{
    // Valid shares weigh less than 2^240: more work than there is, so the product does not
    // overflow.
    struct u256 fee = u256_multiply_u64(weight, pool->inclusion_fee_bp, nullptr);
    return u256_divide_u64(&fee, 10000);
}

// Section 7: a fee of the grain's weight goes to the link's script, the remainder to the grain's.
static void credit_grain(const struct pool *pool, struct credit_list *list,
                         const struct u256 *weight, uint32_t link_script, uint32_t grain_script)
{
    struct u256 fee = inclusion_fee(pool, weight);
    struct u256 remainder = u256_subtract(weight, &fee);
    if (link_script != SCRIPT_NONE)
        credit_add(list, link_script, &fee);
    credit_add(list, grain_script, &remainder);
}

// Grains whose prev is further than this behind the link's tip earn nothing on the auxiliary chain.
// It counts blocks, not levels, because each block has a draw.
#define AUX_BLOCKS 5

bool grain_is_late_for_aux(const struct entry *grain, const struct header_node *tip)
{
    return grain->prev->height < tip->height - AUX_BLOCKS;
}

// Section 7, credits of L: the link's own scripts receive its weight, unless detached.
static void credits_make(const struct sharechain *chain, const struct entry *entry,
                         const struct body *body, struct credit_list *list)
{
    const struct header_node *tip = link_tip(entry->anchor, entry->prev);
    list->count = 0;
    list->credits = memory_resize(nullptr, 4 * body->count + 2, sizeof(*list->credits));
    struct u256 weight = entry_weight(chain, entry);
    if (!entry->is_detached)
        credit_add(list, entry->script, &weight);
    if (!entry->is_detached && entry->aux_script != SCRIPT_NONE)
        credit_add(list, entry->aux_script, &weight);
    for (size_t i = 0; i < body->count; i++) {
        struct hash256 id = body_id_at(body, i);
        const struct entry *grain = map_find(chain->entries, &id);
        weight = entry_weight(chain, grain);
        credit_grain(chain->pool, list, &weight, entry->script, grain->script);
        if (grain->aux_script != SCRIPT_NONE && !grain_is_late_for_aux(grain, tip))
            credit_grain(chain->pool, list, &weight, entry->aux_script, grain->aux_script);
    }
    credits_merge(list);
    list->credits = memory_resize(list->credits, list->count, sizeof(*list->credits));
}

void links_append(struct sharechain *chain, struct link *link)
{
    MEMORY_APPEND(chain->links, chain->links_count, chain->links_capacity, link);
}

static void link_sum_up(const struct sharechain *chain, struct link *link,
                        const struct credit_list *list)
{
    struct u256 target = link_target_of(link->bits);
    struct u256 work = target_work(&target);
    link->work = u256_add(&link->parent->work, &work);
    link->credits_to = link->parent->credits_to;
    for (uint32_t i = 0; i < list->count; i++) {
        if (!chain->scripts[list->credits[i].script].is_aux)
            link->credits_to = u256_add(&link->credits_to, &list->credits[i].weight);
    }
    link->credits = list->credits;
    link->credits_count = list->count;
}

void inclusions_forget_dead(struct inclusion **inclusions)
{
    while (*inclusions != nullptr) {
        struct inclusion *inclusion = *inclusions;
        if (inclusion->link->is_dead)
            *inclusions = inclusion->next;
        else
            inclusions = &inclusion->next;
    }
}

// Competing links credit the same grains. Inclusions of a missing grain are kept for later
// (trust.c).
static void inclusion_add(struct sharechain *chain, const struct hash256 *id,
                          struct inclusion *inclusion)
{
    struct entry *grain = map_find(chain->entries, id);
    struct inclusion *first =
        grain != nullptr ? grain->inclusions : map_find(chain->trust.early, id);
    struct inclusion **place = &first;
    while (*place != nullptr && (*place)->link->height < inclusion->link->height)
        place = &(*place)->next;
    inclusion->next = *place;
    *place = inclusion;
    if (grain == nullptr) {
        map_set(chain->trust.early, id, first);
        return;
    }
    grain->inclusions = first;
    uint32_t distance = inclusion->link->height - grain->anchor->height;
    if (distance > grain->credited_within)
        grain->credited_within = distance < UINT8_MAX ? (uint8_t)distance : UINT8_MAX;
}

static struct link *link_new(struct sharechain *chain, struct entry *entry, uint32_t time,
                             const struct body *body)
{
    struct credit_list list = {};
    struct link *anchor = entry->anchor;
    struct link *link = memory_new(1, sizeof(*link) + body->count * sizeof(struct inclusion));
    if (!trusts_body(chain, anchor))
        credits_make(chain, entry, body, &list);
    link->entry = entry;
    link->tip = link_tip(anchor, entry->prev);
    link->time = time;
    link->bits = link_required_bits(chain, anchor, entry->prev);
    link->grains_count = (uint32_t)body->count;
    link_join(chain, link, anchor);
    link_sum_up(chain, link, &list);
    link->child_bits = retarget_link_bits(chain->pool, link->bits, link->time, anchor->time);
    links_append(chain, link);
    for (size_t i = 0; i < body->count; i++) {
        struct hash256 id = body_id_at(body, i);
        link->inclusions[i].link = link;
        inclusion_add(chain, &id, &link->inclusions[i]);
    }
    for (uint32_t i = 0; i < list.count; i++)
        script_hold(chain, list.credits[i].script);
    return link;
}

// Checks that all grains are present and registers missing ones. One invalid grain makes the link
// invalid, whatever else is missing.
static enum verdict grains_are_here(struct sharechain *chain, struct candidate *candidate,
                                    const struct body *body)
{
    enum verdict all = VERDICT_VALID;
    for (size_t i = 0; i < body->count; i++) {
        struct hash256 id = body_id_at(body, i);
        enum verdict verdict = share_id_verdict(chain, &id);
        if (verdict == VERDICT_INVALID)
            return VERDICT_INVALID;
        if (verdict == VERDICT_UNKNOWN) {
            waiting_add(chain, &candidate->waiter, WAIT_SHARE, &id);
            all = VERDICT_UNKNOWN;
        }
    }
    return all;
}

static enum verdict body_check(struct sharechain *chain, struct candidate *candidate,
                               const struct body *body)
{
    if (trusts_body(chain, candidate->entry->anchor))
        return VERDICT_VALID;
    enum verdict verdict = grains_are_here(chain, candidate, body);
    if (verdict != VERDICT_VALID)
        return verdict;
    for (size_t i = 0; i < body->count; i++) {
        struct hash256 id = body_id_at(body, i);
        const struct entry *grain = map_find(chain->entries, &id);
        struct link *anchor = candidate->entry->anchor;
        if (!grain_is_includable(chain, grain, anchor) ||
            (chain->pool->version >= 3 && !grain_branch_is_recent(chain, grain, anchor)) ||
            (!grain_anchor_is_credited(grain, anchor) &&
             !body_contains(body, &grain->anchor->entry->id)))
            return VERDICT_INVALID;
    }
    return VERDICT_VALID;
}

void candidate_free(struct sharechain *chain, struct candidate *candidate)
{
    waiting_cancel(chain, &candidate->waiter);
    candidate->entry->is_candidate = false;
    map_remove(chain->candidates, &candidate->entry->id);
    free(candidate->share);
    free(candidate);
}

static void link_is_valid(struct sharechain *chain, struct candidate *candidate,
                          struct body_entry *bytes, const struct body *body)
{
    struct entry *entry = candidate->entry;
    struct link *link = link_new(chain, entry, candidate->time, body);
    entry->link = link;
    persist_put(chain, RECORD_BODY, entry, bytes->bytes, bytes->size);
    if (!chain->is_loading)
        persist_skeleton(chain, candidate);
    link->is_own = candidate->source == SHARECHAIN_OWN && !chain->is_loading;
    announce_candidate(chain, candidate, bytes);
    candidate_free(chain, candidate);
    waiting_wake(chain, WAIT_LINK, &entry->id, false);
    body_entry_mark_used(chain, bytes);
}

// A candidate stays for weeks if a link credits it, and its body can name thousands of grains that
// do not exist. So only the newest candidates wait for grains; an older one waits for its body
// again, which is requested if a share needs it. A load is exempt: it reads each body only once.
static void candidate_keep_young(struct sharechain *chain, struct candidate *candidate)
{
    if (candidate->is_young)
        return;
    bool is_full = chain->young_ring.count == YOUNG_CANDIDATES_MAX;
    struct hash256 *id = &chain->young[ring_push(&chain->young_ring, YOUNG_CANDIDATES_MAX)];
    struct candidate *old = is_full ? map_find(chain->candidates, id) : nullptr;
    if (old != nullptr) {
        old->is_young = false;
        free(old->share);
        old->share = nullptr;
    }
    if (old != nullptr && old != candidate && !chain->is_loading && !old->waiter.is_queued) {
        waiting_cancel(chain, &old->waiter);
        waiting_add(chain, &old->waiter, WAIT_BODY, &old->body_root);
    }
    *id = candidate->entry->id;
    candidate->is_young = true;
}

void candidate_check(struct sharechain *chain, struct candidate *candidate)
{
    // A link gets its skeleton and is announced only once, and both need the share.
    if (!chain->is_loading && candidate_read_share(chain, candidate) == FOUND_LATER) {
        waiting_add_disk(chain, &candidate->waiter);
        return;
    }
    struct body_entry *bytes = map_find(chain->bodies, &candidate->body_root);
    struct body body;
    enum verdict verdict = bytes == nullptr ? VERDICT_UNKNOWN : VERDICT_INVALID;
    if (bytes != nullptr &&
        body_decode(bytes->bytes, bytes->size, chain->pool->body_grains_max, &body))
        verdict = body_check(chain, candidate, &body);
    if (verdict == VERDICT_VALID && cheap_admit_link(chain, candidate, bytes->size)) {
        link_is_valid(chain, candidate, bytes, &body);
        return;
    }
    if (bytes == nullptr || verdict == VERDICT_VALID)
        waiting_add(chain, &candidate->waiter, WAIT_BODY, &candidate->body_root);
    announce_candidate(chain, candidate, nullptr);
    if (verdict != VERDICT_INVALID) {
        candidate_keep_young(chain, candidate);
        return;
    }
    struct entry *entry = candidate->entry;
    entry->is_invalid_link = true;
    candidate_free(chain, candidate);
    waiting_wake(chain, WAIT_LINK, &entry->id, true);
}

// Loose grains.
//
// These are valid shares that the best chain has not credited and can still include (sections 7
// and 9). The list follows the best chain. What a new link may include is decided when it is
// minted.

// Returns for how many links after a fork the shares of the losing branch stay loose.
static int64_t branch_reach(const struct pool *pool)
{
    return (int64_t)history_margin(pool) + pool->horizon;
}

// True if neither `best` nor a link within a horizon below it can get a descendant that includes
// shares on this anchor. While the best chain only grows, an expired share stays expired.
static bool is_expired_on(const struct sharechain *chain, struct link *anchor, struct link *best)
{
    if (anchor->height + 1 + 2 * (int64_t)chain->pool->horizon < best->height)
        return true;
    // Rule 6, for the lowest link that rule 2 allows. An abandoned branch can be the higher one.
    const struct link *fork = link_common_ancestor(anchor, best);
    uint32_t height = anchor->height > best->height ? anchor->height : best->height;
    return fork != best && fork->height + branch_reach(chain->pool) < height;
}

static bool is_expired(const struct sharechain *chain, const struct entry *entry)
{
    return is_expired_on(chain, entry->anchor, chain->best);
}

void loose_add(struct sharechain *chain, struct entry *entry)
{
    if (entry->loose_index != LOOSE_NONE || entry->is_detached || is_expired(chain, entry) ||
        entry_is_settled(entry, chain->best))
        return;
    chain->loose = memory_grow(chain->loose, chain->loose_count, &chain->loose_capacity,
                               sizeof(struct entry *));
    entry->loose_index = (uint32_t)chain->loose_count;
    chain->loose[chain->loose_count] = entry;
    chain->loose_count++;
}

void loose_remove(struct sharechain *chain, struct entry *entry)
{
    if (entry->loose_index == LOOSE_NONE)
        return;
    chain->loose_count--;
    struct entry *last = chain->loose[chain->loose_count];
    chain->loose[entry->loose_index] = last;
    last->loose_index = entry->loose_index;
    entry->loose_index = LOOSE_NONE;
}

static bool is_credited_above(const struct entry *entry, uint32_t height)
{
    // In a surge, the best link changes several times a second, and the lists are long.
    if (entry->credited_within < UINT8_MAX &&
        entry->anchor->height + entry->credited_within <= height)
        return false;
    const struct inclusion *at = entry->inclusions;
    while (at != nullptr && at->link->height <= height)
        at = at->next;
    return at != nullptr;
}

struct link_stack {
    struct link **links;
    size_t count, capacity;
};

static void stack_push(struct link_stack *stack, struct link *link)
{
    MEMORY_APPEND(stack->links, stack->count, stack->capacity, link);
}

// Walks only the branches that have not expired, so the cost does not grow with the history.
void loose_restore(struct sharechain *chain, struct link *former)
{
    struct link *best = chain->best;
    uint32_t fork_height = former == nullptr ? 0 : link_common_ancestor(former, best)->height;
    int64_t lowest = best->height - branch_reach(chain->pool);
    struct link_stack stack = {};
    stack_push(&stack,
               lowest > chain->root->height ? best_at(chain, (uint32_t)lowest) : chain->root);
    while (stack.count > 0) {
        struct link *anchor = stack.links[--stack.count];
        if (anchor->height > best->height && is_expired_on(chain, anchor, best))
            continue;
        bool was_expired = former == nullptr || is_expired_on(chain, anchor, former);
        for (struct entry *entry = anchor->anchored; entry != nullptr;
             entry = entry->anchored_next) {
            if (entry->link != nullptr)
                stack_push(&stack, entry->link);
            if (was_expired || is_credited_above(entry, fork_height))
                loose_add(chain, entry);
        }
    }
    free(stack.links);
}

// Updates the list after a change of the best link: shares that the abandoned links credited or let
// expire become loose again, shares that the new links credit leave the list. While the chain is
// loading, loose_restore is skipped here; it runs once at the end.
void loose_move(struct sharechain *chain, struct link *from, struct link *to)
{
    struct link *common = link_common_ancestor(from, to);
    for (struct link *link = from; link != common; link = link->parent)
        loose_add(chain, link->entry);
    if (from != common && !chain->is_loading)
        loose_restore(chain, from);
    for (size_t i = 0; i < chain->loose_count;) {
        struct entry *entry = chain->loose[i];
        if (entry_is_settled(entry, chain->best) || is_expired(chain, entry))
            loose_remove(chain, entry); // the last entry moves to the free index
        else
            i++;
    }
}

struct grain_choice {
    struct entry *entry;
    int halvings; // how far the work of the grain's link target is below the current work
    bool is_chosen;
};

static struct grain_choice choice_of(struct entry *grain, const struct link *anchor)
{
    int halvings = -ilogb(work_part(anchor, grain->anchor->child_bits)) - 1;
    return (struct grain_choice){grain, halvings > 0 ? halvings : 0, false};
}

static int compare_choices(const void *a, const void *b)
{
    const struct grain_choice *left = a;
    const struct grain_choice *right = b;
    if (left->halvings != right->halvings)
        return left->halvings < right->halvings ? -1 : 1;
    return hash_compare(&left->entry->id, &right->entry->id);
}

static bool is_chosen(const struct grain_choice *choices, size_t count, struct grain_choice key)
{
    const struct grain_choice *found =
        bsearch(&key, choices, count, sizeof(*choices), compare_choices);
    return found != nullptr && found->is_chosen;
}

// Chooses in id order, so that no size of miner is disadvantaged; but grains on cheap anchors come
// after the others, because a miner can afford to choose their ids. Repeats while a chosen anchor
// makes other grains includable.
static size_t choose(struct grain_choice *choices, size_t count, struct link *anchor,
                     size_t chosen_max)
{
    size_t chosen = 0;
    bool is_changed = true;
    while (is_changed && chosen < chosen_max) {
        is_changed = false;
        for (size_t i = 0; i < count && chosen < chosen_max; i++) {
            struct entry *grain = choices[i].entry;
            if (choices[i].is_chosen ||
                (!grain_anchor_is_credited(grain, anchor) &&
                 !is_chosen(choices, count, choice_of(grain->anchor->entry, anchor))))
                continue;
            choices[i].is_chosen = true;
            is_changed = true;
            chosen++;
        }
    }
    return chosen;
}

struct choice_list {
    struct grain_choice *choices;
    size_t count, capacity;
};

static void consider(const struct sharechain *chain, struct entry *grain, struct link *anchor,
                     struct choice_list *list)
{
    if (!grain_is_wanted(chain, grain, anchor))
        return;
    MEMORY_APPEND(list->choices, list->count, list->capacity, choice_of(grain, anchor));
}

// The loose list lacks the shares that only the best branch has credited. Without them, they would
// lose their credit whenever the side branch wins.
static void consider_all(const struct sharechain *chain, struct link *anchor,
                         struct choice_list *list)
{
    for (size_t i = 0; i < chain->links_count; i++) {
        const struct link *link = chain->links[i];
        if (link->height > anchor->height || link->height + chain->pool->horizon < anchor->height)
            continue;
        for (struct entry *entry = link->anchored; entry != nullptr; entry = entry->anchored_next)
            consider(chain, entry, anchor, list);
    }
}

struct hash256 *loose_choose(struct sharechain *chain, struct link *anchor, bool is_side,
                             size_t *count)
{
    *count = 0;
    struct choice_list list = {.capacity = chain->loose_count};
    list.choices = memory_resize(nullptr, list.capacity, sizeof(*list.choices));
    if (is_side)
        consider_all(chain, anchor, &list);
    for (size_t i = 0; !is_side && i < chain->loose_count; i++)
        consider(chain, chain->loose[i], anchor, &list);
    struct grain_choice *choices = list.choices;
    size_t candidates = list.count;
    qsort(choices, candidates, sizeof(*choices), compare_choices);
    size_t chosen = choose(choices, candidates, anchor, chain->pool->body_grains_max);
    struct hash256 *ids = memory_resize(nullptr, chosen, sizeof(*ids));
    for (size_t i = 0; i < candidates; i++) {
        if (choices[i].is_chosen)
            ids[(*count)++] = choices[i].entry->id;
    }
    free(choices);
    qsort(ids, *count, sizeof(*ids), sorted_compare_hashes);
    return ids;
}
