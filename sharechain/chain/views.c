// Queries for reports.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/collections/sorted.h"
#include "sharechain/state.h"

static void view_link(const struct sharechain *chain, const struct link *link,
                      struct link_view *view)
{
    *view = (struct link_view){
        .id = *link_id(chain, link),
        .height = link->height,
        .time = link->time,
        .link_bits = link->bits,
        .work = link->work,
        .tip = link->tip->id,
        .tip_height = link->tip->height,
        .tip_level = link_tip_level(link),
        .grains_count = link->grains_count,
        .credits_to = link->credits_to,
    };
    if (link->parent == nullptr)
        return;
    view->anchor = *link_id(chain, link->parent);
    view->credits = u256_subtract(&link->credits_to, &link->parent->credits_to);
    view->is_detached = link->entry->is_detached;
    view->payout_script = chain->scripts[link->entry->script].script;
}

struct link_view sharechain_tip(const struct sharechain *chain)
{
    struct link_view view;
    view_link(chain, chain->best, &view);
    return view;
}

uint32_t sharechain_tip_height(const struct sharechain *chain)
{
    return chain->best->height;
}

bool sharechain_link(const struct sharechain *chain, const struct hash256 *id,
                     struct link_view *view)
{
    if (hash_equal(id, &chain->pool->id)) {
        view_link(chain, chain->genesis, view);
        return true;
    }
    const struct link *link = find_entry_link(chain, id);
    if (link != nullptr)
        view_link(chain, link, view);
    return link != nullptr;
}

bool sharechain_link_at(const struct sharechain *chain, uint32_t height, struct link_view *view)
{
    if (height > chain->best->height || height < chain->root->height)
        return false;
    view_link(chain, best_at(chain, height), view);
    return true;
}

struct u256 sharechain_link_weight(const struct sharechain *chain, const struct hash256 *id)
{
    const struct link *link = find_entry_link(chain, id);
    struct u256 weight = {};
    if (link != nullptr && link->parent != nullptr)
        weight = entry_weight(chain, link->entry);
    return weight;
}

void sharechain_link_credits(const struct sharechain *chain, const struct hash256 *id,
                             enum coin coin,
                             void (*visit)(void *context, const struct script *script,
                                           const struct u256 *weight),
                             void *context)
{
    const struct link *link = find_entry_link(chain, id);
    for (uint32_t i = 0; link != nullptr && i < link->credits_count; i++) {
        const struct known_script *known = &chain->scripts[link->credits[i].script];
        if (known->is_aux == (coin == COIN_AUX))
            visit(context, &known->script, &link->credits[i].weight);
    }
}

// Reads the body of a valid link into `bytes`, which the caller clears.
static enum found link_body(const struct sharechain *chain, const struct hash256 *id,
                            struct buffer *bytes, struct body *body)
{
    size_t grains_max = chain->pool->body_grains_max;
    *bytes = buffer_init(16 + sizeof(struct hash256) * grains_max);
    enum found found = sharechain_body_bytes(chain, id, bytes);
    return found == FOUND_YES && !body_decode(bytes->data, bytes->size, grains_max, body) ? FOUND_NO
                                                                                          : found;
}

static void fill_share_view(const struct sharechain *chain, const struct entry *entry,
                            struct share_view *view)
{
    const struct link *link = entry_crediting_link(entry, chain->best);
    *view = (struct share_view){
        .id = entry->id,
        .anchor = *link_id(chain, entry->anchor),
        .link_height = entry->anchor->height + 1,
        .pace = entry->prev->pace,
        .is_detached = entry->is_detached,
        .is_link = entry->link != nullptr,
        .credited_height = link == nullptr ? 0 : link->height,
        .payout_script = chain->scripts[entry->script].script,
    };
    if (entry->aux_script != SCRIPT_NONE)
        view->aux_script = chain->scripts[entry->aux_script].script;
    view->weight = entry_weight(chain, entry);
}

bool sharechain_is_credited(const struct sharechain *chain, const struct hash256 *id,
                            uint32_t links_max)
{
    const struct entry *entry = map_find(chain->entries, id);
    const struct link *link = entry == nullptr ? nullptr : entry_crediting_link(entry, chain->best);
    return link != nullptr && (uint64_t)link->height + links_max > chain->best->height;
}

bool sharechain_share(const struct sharechain *chain, const struct hash256 *id,
                      struct share_view *view)
{
    const struct entry *entry = map_find(chain->entries, id);
    if (entry != nullptr)
        fill_share_view(chain, entry, view);
    return entry != nullptr;
}

void sharechain_each_loose(const struct sharechain *chain,
                           void (*visit)(void *context, const struct share_view *view),
                           void *context)
{
    for (size_t i = 0; i < chain->loose_count; i++) {
        struct share_view view;
        fill_share_view(chain, chain->loose[i], &view);
        visit(context, &view);
    }
}

static void view_window(const struct sharechain *chain, struct link *epoch,
                        struct window_view *view)
{
    uint32_t low = link_window_low(chain, epoch);
    view->epoch = *link_id(chain, epoch);
    view->epoch_height = epoch->height;
    view->links_count = epoch->height + 1 - low;
    link_window_sum(epoch, low, &view->sum);
}

bool sharechain_window(const struct sharechain *chain, const struct hash256 *id,
                       struct window_view *view)
{
    struct link *link = find_entry_link(chain, id);
    if (link == nullptr || !link_window_is_whole(chain, link))
        return false;
    view_window(chain, link, view);
    return true;
}

bool sharechain_window_weights(struct sharechain *chain, const struct hash256 *id, enum coin coin,
                               void (*visit)(void *context, const struct script *script,
                                             const struct u256 *weight),
                               void *context)
{
    struct link *link = find_entry_link(chain, id);
    if (link == nullptr || !link_window_is_whole(chain, link))
        return false;
    window_move(chain, link);
    for (size_t i = 0; i < chain->scripts_count; i++) {
        if (chain->scripts[i].is_aux == (coin == COIN_AUX) &&
            !u256_is_zero(&chain->window.weights[i]))
            visit(context, &chain->scripts[i].script, &chain->window.weights[i]);
    }
    return true;
}

bool sharechain_share_window(const struct sharechain *chain, const struct hash256 *id,
                             struct window_view *view)
{
    const struct entry *entry = map_find(chain->entries, id);
    if (entry == nullptr)
        return false;
    struct link *epoch = link_epoch(entry->anchor, entry->prev);
    if (!link_window_is_whole(chain, epoch))
        return false;
    view_window(chain, epoch, view);
    return true;
}

struct sharechain_counts sharechain_counts(const struct sharechain *chain)
{
    return (struct sharechain_counts){
        .headers = header_chain_count(chain->headers),
        .shares = map_count(chain->entries),
        .links = chain->links_count,
        .scripts = chain->scripts_count - chain->free_scripts_count,
        .loose = chain->loose_count,
        .waiting = map_count(chain->copies),
        .waiting_bytes = chain->held_bytes,
        .sequence = chain->sequence,
    };
}

// Newest shares, shares of one script, weights of a script, credits of a link
//
// The cost is that of the results plus at most one look at each link's credits, never a walk over
// all shares.

// A position in the list of shares: the height of the crediting link (tip height + 1 for loose
// shares) and the index within that height.
#define POSITION_BITS 16
#define POSITION_LAST ((UINT64_C(1) << POSITION_BITS) - 1)

struct browse {
    const struct sharechain *chain;
    const struct share_browse *wanted;
    share_visitor *visit;
    void *context;
    size_t count;
    uint64_t next; // position of the first share that did not fit; 0: none yet
    uint32_t script;
};

static uint64_t make_position(uint32_t height, size_t behind)
{
    return ((uint64_t)height << POSITION_BITS) + (POSITION_LAST - behind);
}

// Returns false if the page is full.
static bool visit_share(struct browse *browse, const struct entry *entry, uint64_t position)
{
    if (browse->wanted->from != 0 && position > browse->wanted->from)
        return true;
    if (browse->wanted->script != nullptr && entry->script != browse->script)
        return true;
    if (browse->count == browse->wanted->count_max) {
        browse->next = position;
        return false;
    }
    struct share_view view;
    fill_share_view(browse->chain, entry, &view);
    browse->visit(browse->context, &view);
    browse->count++;
    return true;
}

// Newest first, in the order of storage.
static int compare_records(const void *a, const void *b)
{
    const struct entry *const *left = a, *const *right = b;
    if ((*left)->record != (*right)->record)
        return (*left)->record < (*right)->record ? 1 : -1;
    return hash_compare(&(*left)->id, &(*right)->id);
}

static bool browse_loose(struct browse *browse)
{
    const struct sharechain *chain = browse->chain;
    uint32_t height = chain->best->height + 1;
    if (chain->loose_count == 0 ||
        (browse->wanted->from != 0 && browse->wanted->from >> POSITION_BITS < height))
        return true;
    struct entry **sorted = memory_copy(chain->loose, chain->loose_count * sizeof(*sorted));
    qsort(sorted, chain->loose_count, sizeof(*sorted), compare_records);
    bool has_room = true;
    for (size_t i = 0; i < chain->loose_count && i < POSITION_LAST && has_room; i++)
        has_room = visit_share(browse, sorted[i], make_position(height, i));
    free(sorted);
    return has_room;
}

static bool is_before(const void *credit, const void *script)
{
    return ((const struct credit *)credit)->script < *(const uint32_t *)script;
}

// Finds a script among a link's credits, which are sorted by script. nullptr if it has none.
static const struct credit *find_credit(const struct link *link, uint32_t script)
{
    size_t i = sorted_index(&script, link->credits, link->credits_count, sizeof(*link->credits),
                            is_before);
    return i < link->credits_count && link->credits[i].script == script ? &link->credits[i]
                                                                        : nullptr;
}

// Visits the link's own share and those in its body. FOUND_NO: the page is full.
static enum found browse_link(struct browse *browse, const struct link *link)
{
    const struct sharechain *chain = browse->chain;
    struct body body;
    struct buffer bytes;
    if (!visit_share(browse, link->entry, make_position(link->height, 0)))
        return FOUND_NO;
    if (link->grains_count == 0)
        return FOUND_YES;
    bool has_room = true;
    enum found found = link_body(chain, &link->entry->id, &bytes, &body);
    for (size_t i = 0; found == FOUND_YES && i < body.count && has_room; i++) {
        struct hash256 id = body_id_at(&body, i);
        const struct entry *entry = map_find(chain->entries, &id);
        has_room =
            entry == nullptr || visit_share(browse, entry, make_position(link->height, i + 1));
    }
    buffer_clear(&bytes);
    if (found == FOUND_LATER)
        return found;
    return found_if(has_room);
}

enum found sharechain_browse(const struct sharechain *chain, const struct share_browse *wanted,
                             share_visitor *visit, void *context, uint64_t *next)
{
    struct browse browse = {.chain = chain, .wanted = wanted, .visit = visit, .context = context};
    *next = 0;
    if (wanted->script != nullptr && !script_find(chain, wanted->script, false, &browse.script))
        return FOUND_NO;
    enum found room = found_if(browse_loose(&browse));
    uint64_t from_height = wanted->from >> POSITION_BITS;
    uint32_t height = chain->best->height;
    if (wanted->from != 0 && from_height < height)
        height = (uint32_t)from_height;
    for (; height >= chain->root->height && height > 0 && room == FOUND_YES; height--) {
        const struct link *link = best_at(chain, height);
        if (wanted->script == nullptr || link->entry->script == browse.script ||
            find_credit(link, browse.script) != nullptr)
            room = browse_link(&browse, link);
    }
    *next = browse.next;
    if (room == FOUND_LATER)
        return room;
    return found_if(browse.count > 0);
}

enum found sharechain_each_included(const struct sharechain *chain, const struct hash256 *link,
                                    share_visitor *visit, void *context)
{
    struct body body;
    struct buffer bytes;
    enum found found = link_body(chain, link, &bytes, &body);
    for (size_t i = 0; found == FOUND_YES && i < body.count; i++) {
        struct share_view view;
        struct hash256 id = body_id_at(&body, i);
        if (sharechain_share(chain, &id, &view))
            visit(context, &view);
    }
    buffer_clear(&bytes);
    return found;
}

bool sharechain_script_weights(struct sharechain *chain, const struct script *script,
                               const struct hash256 *epoch, struct script_weights *weights)
{
    uint32_t index;
    struct link *link = find_link(chain, epoch);
    *weights = (struct script_weights){.loose_count = 0};
    if (link == nullptr || !script_find(chain, script, false, &index))
        return false;
    if (link->parent != nullptr && link_window_is_whole(chain, link)) {
        window_move(chain, link);
        weights->window = chain->window.weights[index];
    }
    for (uint32_t height = chain->best->height;
         height > link->height && height >= chain->root->height; height--) {
        const struct credit *credit = find_credit(best_at(chain, height), index);
        if (credit != nullptr)
            weights->credited_after = u256_add(&weights->credited_after, &credit->weight);
    }
    for (size_t i = 0; i < chain->loose_count; i++) {
        const struct entry *entry = chain->loose[i];
        if (entry->script != index)
            continue;
        struct u256 weight = entry_weight(chain, entry);
        weights->loose = u256_add(&weights->loose, &weight);
        weights->loose_count++;
    }
    return true;
}

enum found sharechain_share_tag(const struct sharechain *chain, const struct hash256 *id,
                                uint8_t tag[SHARE_NODE_TAG_SIZE])
{
    struct share share;
    struct hash256 pow;
    enum found found = sharechain_share_stored(chain, id, &share, &pow);
    if (found == FOUND_YES)
        memcpy(tag, share.info.node_tag, SHARE_NODE_TAG_SIZE);
    return found;
}

// The shares that a link credits (protocol section 7).
//
// Read from the store, because memory has no copy of their bytes.

// FOUND_NO if the share is not in the store, as for the root.
static enum found read_share(const struct sharechain *chain, const struct hash256 *id,
                             struct credited_share *credited)
{
    const struct entry *entry = map_find(chain->entries, id);
    struct share share;
    memset(credited, 0, sizeof(*credited));
    enum found found =
        entry == nullptr ? FOUND_NO : sharechain_share_stored(chain, id, &share, &credited->pow);
    if (found != FOUND_YES)
        return found;
    struct header header = header_decode(share.header);
    credited->id = *id;
    credited->payout_script = share.info.payout_script;
    credited->aux_script = share.info.aux_script;
    if (share.has_aux_work) {
        credited->aux_prev = share.aux_work.prev;
        credited->aux_bits = share.aux_work.bits;
    }
    memcpy(credited->node_tag, share.info.node_tag, sizeof(credited->node_tag));
    credited->time = share.info.time;
    credited->link_height = share.info.link_height;
    credited->weight = entry_weight(chain, entry);
    credited->is_block = target_bits_are_met(&credited->pow, header.bits);
    return FOUND_YES;
}

// The loop continues if the read of a grain is pending, so that one attempt asks the disk for all
// of them.
static enum found visit_grains(const struct sharechain *chain, const struct body *body,
                               sharechain_credited_visitor *visit, void *context)
{
    bool is_late = false;
    for (size_t i = 0; i < body->count; i++) {
        struct credited_share credited;
        struct hash256 id = body_id_at(body, i);
        enum found found = read_share(chain, &id, &credited);
        if (found == FOUND_NO)
            return is_late ? FOUND_LATER : FOUND_NO;
        is_late = is_late || found == FOUND_LATER;
        if (is_late)
            continue;
        credited.is_credited = true;
        credited.fee = inclusion_fee(chain->pool, &credited.weight);
        visit(context, &credited);
    }
    return is_late ? FOUND_LATER : FOUND_YES;
}

enum found sharechain_link_shares(const struct sharechain *chain, const struct hash256 *id,
                                  sharechain_credited_visitor *visit, void *context)
{
    const struct entry *entry = map_find(chain->entries, id);
    struct credited_share own;
    enum found found =
        entry == nullptr || entry->link == nullptr ? FOUND_NO : read_share(chain, id, &own);
    if (found != FOUND_YES)
        return found;
    struct buffer bytes;
    struct body body;
    found = link_body(chain, id, &bytes, &body);
    if (found == FOUND_YES) {
        own.is_link = true;
        own.is_credited = !entry->is_detached;
        visit(context, &own);
        found = visit_grains(chain, &body, visit, context);
    }
    buffer_clear(&bytes);
    return found;
}
