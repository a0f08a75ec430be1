// Work that grows with the size of a chain, done in steps of a few milliseconds.
#include <stdlib.h>
#include "sharechain/state.h"

#define PRUNED_AT_ONCE  64   // links
#define REMOVED_AT_ONCE 2048 // shares or links

static void entry_remove(struct sharechain *chain, struct entry *entry)
{
    map_remove(chain->entries, &entry->id);
    persist_drop(chain, entry);
    entry_free(chain, entry);
}

// Frees part of the first retired chain and removes its records. The order of the links is about
// that of the records, so a commit frees whole pages. In another order it would copy one page for
// each record, which a nearly full disk has no room for.
static void retired_shrink(struct chain_home *home)
{
    struct sharechain *chain = home->retired;
    size_t left = REMOVED_AT_ONCE;
    size_t cursor = 0;
    struct hash256 id;
    void *entry;
    for (; left > 0 && chain->links_count > 0; left--) {
        struct link *link = chain->links[chain->links_count - 1];
        struct entry *anchored = link->anchored;
        if (anchored != NULL) {
            link->anchored = anchored->anchored_next;
            entry_remove(chain, anchored);
            continue;
        }
        chain->links_count--;
        free(link->credits);
        free(link);
    }
    for (; left > 0 && map_next(chain->entries, &cursor, &id, &entry); left--)
        entry_remove(chain, entry);
    if (left == 0)
        return;
    home->retired = chain->retired_next;
    sharechain_free_one(chain);
}

static void lost_remove(struct sharechain *chain)
{
    struct chain_home *home = chain->home;
    for (size_t i = 0; i < REMOVED_AT_ONCE && home->lost_count > 0; i++)
        persist_drop_record(chain, home->lost_records[--home->lost_count], true);
    if (home->lost_count > 0)
        return;
    free(home->lost_records);
    home->lost_records = NULL;
    home->lost_capacity = 0;
}

static int64_t lower(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

// The lowest header to which a link or a share points. The anchor header always stays.
static int64_t lowest_header(const struct sharechain *chain)
{
    if (chain == NULL)
        return INT64_MAX;
    const struct link *root = chain->root;
    return lower(chain->fallen_header, root == chain->genesis
                                           ? chain->first_header
                                           : lower(root->tip->height, root->entry->prev->height));
}

static bool has_new_cut(const struct sharechain *chain)
{
    return chain->pool->version >= 3 && chain->home->tidied_blocks != sharechain_blocks(chain);
}

bool sharechain_is_tidy(const struct sharechain *chain)
{
    const struct chain_home *home = chain->home;
    return !home->wants_prune && home->retired == NULL && home->lost_count == 0 &&
           home->ended_count == 0 && !beside_awaits_skeletons(home) && !has_new_cut(chain) &&
           home->tidied_header == header_chain_best(chain->headers)->height &&
           !header_chain_has_upkeep(chain->headers);
}

void sharechain_tidy(struct sharechain *chain, int64_t header_height)
{
    struct chain_home *home = chain->home;
    if (has_new_cut(chain)) {
        home->tidied_blocks = sharechain_blocks(chain);
        best_update(chain, 0);
    }
    if (home->wants_prune)
        sharechain_prune(chain, PRUNED_AT_ONCE);
    if (beside_awaits_skeletons(home))
        beside_hand_over(chain);
    else if (home->retired != NULL)
        retired_shrink(home);
    else if (home->lost_count > 0)
        lost_remove(chain);
    else if (home->ended_count > 0)
        old_sweep(chain);
    home->tidied_header = header_chain_best(chain->headers)->height;
    header_height = lower(header_height, lower(lowest_header(chain), lowest_header(home->other)));
    header_chain_keep_from(chain->headers, header_height);
}
