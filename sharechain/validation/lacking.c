// What to request from peers: the missing objects that waiting ones refer to.
//
// Waiting shares can be invented without work, and shares can commit to bodies that do not exist.
// The lists are short, so their order matters: no peer may fill them and hide what others need.
#include "sharechain/state.h"

#define YOUNG_LISTED 64 // of the newest candidates; older ones only if a share needs them

struct search {
    struct sharechain *chain;
    enum missing_kind kind;
    struct hash256 *ids;
    uint32_t *sources;
    size_t count;
    size_t limit; // of count, in this pass
    // The copies that count as present while they wait. nullptr: all that waited recently.
    struct map *present;
    bool takes_present; // this pass lists only the shares that count as present
};

static bool is_full(const struct search *search)
{
    return search->count >= search->limit;
}

static void add(struct search *search, const struct hash256 *id, uint32_t source)
{
    search->ids[search->count] = *id;
    search->sources[search->count++] = source;
}

// Adds the id unless this search has added one for the same wait list.
static void add_once(struct search *search, struct wait_list *list, const struct hash256 *id,
                     uint32_t source)
{
    if (list->search == search->chain->searches_count)
        return;
    list->search = search->chain->searches_count;
    add(search, id, source);
}

// A share that was dropped as cheap is listed only for a proven chain, or if it would be kept now.
static bool is_share_listed(const struct search *search, const struct hash256 *id, bool is_needed)
{
    const struct sharechain *chain = search->chain;
    bool is_present = search->present != nullptr ? map_find(search->present, id) != nullptr
                                                 : hash_set_has(&chain->waiting_ids, id);
    return is_present == search->takes_present && map_find(chain->entries, id) == nullptr &&
           (is_needed || search->present != nullptr || !hash_set_has(&chain->cheap.dropped, id));
}

// A candidate waits either for its body or for grains.
static void search_candidate(struct search *search, const struct candidate *candidate,
                             uint32_t source)
{
    const struct wait *wait = candidate != nullptr ? candidate->waiter.waits : nullptr;
    if (wait == nullptr || is_full(search))
        return;
    if (wait->list->kind == WAIT_BODY && search->kind == MISSING_BODY)
        add_once(search, wait->list, &candidate->entry->id, source);
    if (wait->list->kind != WAIT_SHARE || search->kind != MISSING_SHARE)
        return;
    bool is_needed = candidate_would_be_best(search->chain, candidate);
    for (; wait != nullptr && !is_full(search); wait = wait->waiter_next) {
        if (is_share_listed(search, &wait->list->key, is_needed))
            add_once(search, wait->list, &wait->list->key, source);
    }
}

// A copy waits for its anchor or its prev. The anchor may be a valid share that is no link yet.
static void search_copy(struct search *search, const struct waiting_copy *waiting)
{
    uint32_t source = waiting->copy.source;
    const struct wait *wait = waiting->waiter.waits;
    for (; wait != nullptr && !is_full(search); wait = wait->waiter_next) {
        struct wait_list *list = wait->list;
        if (list->kind == WAIT_HEADER && search->kind == MISSING_HEADER)
            add_once(search, list, &list->key, source);
        if (list->kind != WAIT_LINK || search->kind == MISSING_HEADER)
            continue;
        if (search->kind == MISSING_SHARE && is_share_listed(search, &list->key, false))
            add_once(search, list, &list->key, source);
        else
            search_candidate(search, map_find(search->chain->candidates, &list->key), source);
    }
}

static void search_source(struct search *search, const struct source *source)
{
    for (struct holding *at = source->oldest; at != nullptr && !is_full(search); at = at->newer) {
        if (!at->is_body)
            search_copy(search, holding_copy(at));
    }
}

// Each source that is not proven adds at most `quota` ids.
static void search_sources(struct search *search, size_t quota, size_t count_max)
{
    for (const struct source *source = search->chain->sources; source != nullptr;
         source = source->next) {
        search->limit = search->count + quota < count_max ? search->count + quota : count_max;
        if (!source->is_proven)
            search_source(search, source);
    }
}

// Lists what the newest candidates lack, newest first. With wants_best, it considers only
// candidates that would become the best link; otherwise all that a link could still credit.
static void search_young(struct search *search, bool wants_best, size_t limit)
{
    const struct sharechain *chain = search->chain;
    // A heavier branch with fewer links is left to a proof.
    uint32_t depth_max = wants_best ? 2 : chain->pool->horizon;
    search->limit = limit;
    size_t count = search->kind == MISSING_HEADER ? 0 : chain->young_ring.count;
    for (size_t age = 0; age < count && age < YOUNG_LISTED && !is_full(search); age++) {
        size_t index = ring_from_newest(&chain->young_ring, age, YOUNG_CANDIDATES_MAX);
        const struct candidate *candidate = map_find(chain->candidates, &chain->young[index]);
        if (candidate != nullptr &&
            (uint64_t)candidate->entry->anchor->height + depth_max >= chain->best->height &&
            (!wants_best || candidate_would_be_best(chain, candidate)))
            search_candidate(search, candidate, candidate->source);
    }
}

size_t sharechain_lacking(struct sharechain *chain, enum missing_kind kind, struct hash256 *ids,
                          uint32_t *sources, size_t count_max)
{
    struct search search = {.chain = chain, .kind = kind, .ids = ids, .sources = sources};
    size_t sources_count = 1;
    chain->searches_count++;
    if (kind == MISSING_HEADER && count_max > 0 && header_chain_lost(chain->headers, &ids[0]))
        sources[search.count++] = SHARECHAIN_OWN;
    for (const struct source *source = chain->sources; source != nullptr; source = source->next)
        sources_count++;
    search_young(&search, true, (count_max + 1) / 2);
    size_t quota = (count_max - search.count) / sources_count;
    search_sources(&search, quota > 0 ? quota : 1, count_max);
    search_young(&search, false, count_max);
    search_sources(&search, count_max, count_max);
    if (kind != MISSING_SHARE)
        return search.count;
    // Ids of waiting copies come last. They cannot be skipped, since the waiting copy may be an
    // altered one; but in a chain of orphans only the first one's parent is missing.
    search.takes_present = true;
    search_young(&search, false, count_max);
    search_sources(&search, count_max, count_max);
    return search.count;
}

static struct map *proven_copies(const struct sharechain *chain)
{
    struct map *copies = map_new(chain->env);
    for (const struct source *source = chain->sources; source != nullptr; source = source->next) {
        struct holding *at = source->is_proven ? source->oldest : nullptr;
        for (; at != nullptr; at = at->newer) {
            if (!at->is_body)
                map_set(copies, &holding_copy(at)->copy.id, at);
        }
    }
    return copies;
}

size_t sharechain_link_lacking(struct sharechain *chain, const struct link_lack *wanted,
                               struct hash256 *ids, uint32_t *sources, size_t count_max)
{
    struct search search = {.chain = chain,
                            .kind = wanted->kind,
                            .ids = ids,
                            .sources = sources,
                            .limit = count_max,
                            .present = proven_copies(chain)};
    chain->searches_count++;
    // The link's own share is missing if its copy turned out to be invalid after it had waited.
    if (wanted->kind == MISSING_SHARE && count_max > 0 &&
        is_share_listed(&search, &wanted->link, true))
        add(&search, &wanted->link, wanted->source);
    search_candidate(&search, map_find(chain->candidates, &wanted->link), wanted->source);
    for (const struct source *source = chain->sources; source != nullptr; source = source->next) {
        if (source->is_proven)
            search_source(&search, source);
    }
    map_free(search.present);
    return search.count;
}
