// Work that grows with the size of a chain, done in steps of a few milliseconds. The node calls
// sharechain_tidy until sharechain_is_tidy. Each call performs those of these tasks that are due,
// from top to bottom:
//
//   work                        due after
//   choose the best link again  a new level: version 3 counts only the work of recent levels
//   prune old links             a change of the best link
//   one step of `enum chore`    a change of chains, a load or a proof
//   free old coin headers       a new best header, or many reads of old ones
//
// This file decides what is next; the files that own the data do the work. Nothing here is saved,
// because the node finds the remaining work again when it loads the chain.
#include "sharechain/history/tidy.h"

#include <stdlib.h>
#include "node/base/memory.h"
#include "sharechain/state.h"

#define PRUNED_AT_ONCE  64   // links
#define REMOVED_AT_ONCE 2048 // shares or links

// Work that changes many records, the most urgent first.
enum chore {
    // A chain that is being fetched from a peer begins with links that this node already has. Copy
    // their skeletons (short proofs of their work) to that chain.
    CHORE_COPY_SKELETONS,
    CHORE_RETIRED, // free the memory and disk space of a replaced or discarded chain
    CHORE_LOST,    // remove the records that were found at the start and belong to no chain
    CHORE_PROOFS,  // remove the skeletons that a finished check of a peer's chain has stored
    CHORE_NONE,
};

void tidy_init(struct tidy *tidy)
{
    *tidy = (struct tidy){.best_header = -1};
}

void tidy_clear(struct tidy *tidy)
{
    while (tidy->retired_count > 0)
        sharechain_free_one(tidy->retired[--tidy->retired_count]);
    free(tidy->retired);
    free(tidy->lost);
}

void tidy_add_retired(struct tidy *tidy, struct sharechain *chain)
{
    MEMORY_APPEND(tidy->retired, tidy->retired_count, tidy->retired_capacity, chain);
}

void tidy_add_lost(struct tidy *tidy, uint64_t record)
{
    MEMORY_APPEND(tidy->lost, tidy->lost_count, tidy->lost_capacity, record);
}

bool tidy_has_records(const struct tidy *tidy)
{
    return tidy->retired_count > 0 || tidy->lost_count > 0;
}

static void remove_retired(struct tidy *tidy)
{
    if (chain_dismantle(tidy->retired[tidy->retired_count - 1], REMOVED_AT_ONCE))
        sharechain_free_one(tidy->retired[--tidy->retired_count]);
}

static void remove_lost(struct tidy *tidy, struct sharechain *chain)
{
    for (size_t i = 0; i < REMOVED_AT_ONCE && tidy->lost_count > 0; i++)
        persist_drop_record(chain, tidy->lost[--tidy->lost_count], true);
    if (tidy->lost_count > 0)
        return;
    free(tidy->lost);
    tidy->lost = nullptr;
    tidy->lost_capacity = 0;
}

static enum chore next_chore(const struct chain_home *home)
{
    if (beside_awaits_skeletons(home))
        return CHORE_COPY_SKELETONS;
    if (home->tidy.retired_count > 0)
        return CHORE_RETIRED;
    if (home->tidy.lost_count > 0)
        return CHORE_LOST;
    return old_has_ended_proofs(home) ? CHORE_PROOFS : CHORE_NONE;
}

static void do_chore(struct sharechain *chain)
{
    switch (next_chore(chain->home)) {
    case CHORE_COPY_SKELETONS:
        beside_copy_skeletons(chain);
        return;
    case CHORE_RETIRED:
        remove_retired(&chain->home->tidy);
        return;
    case CHORE_LOST:
        remove_lost(&chain->home->tidy, chain);
        return;
    case CHORE_PROOFS:
        old_sweep(chain);
        return;
    case CHORE_NONE:
        return;
    }
}

static bool is_choice_due(const struct sharechain *chain)
{
    return chain->pool->version >= 3 &&
           levels_above(sharechain_coin_level(chain), chain->home->tidy.level) != 0;
}

static bool are_headers_due(const struct sharechain *chain)
{
    return chain->home->tidy.best_header != header_chain_best(chain->headers)->height ||
           header_chain_has_upkeep(chain->headers);
}

bool sharechain_is_tidy(const struct sharechain *chain)
{
    return !is_choice_due(chain) && !chain->home->wants_prune &&
           next_chore(chain->home) == CHORE_NONE && !are_headers_due(chain);
}

void sharechain_tidy(struct sharechain *chain, int64_t header_height)
{
    struct tidy *tidy = &chain->home->tidy;
    if (is_choice_due(chain)) {
        tidy->level = sharechain_coin_level(chain);
        best_update(chain, 0);
    }
    if (chain->home->wants_prune)
        sharechain_prune(chain, PRUNED_AT_ONCE);
    do_chore(chain);
    // Prune in each call, because the work above may have removed the last link that needed a
    // header.
    tidy->best_header = header_chain_best(chain->headers)->height;
    prune_headers(chain, header_height);
}
