// The list of valid shares that meet the target of a block, credited or not, in the order in which
// they became valid. Their proof-of-work hash is at hand only then.
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/pow/target.h"
#include "sharechain/state.h"

// Pruning removes the oldest shares, which are at the beginning.
static void drop_pruned(struct sharechain *chain)
{
    struct block_shares *list = &chain->block_shares;
    size_t gone = 0;
    while (gone < list->count && map_find(chain->entries, &list->items[gone].id) == nullptr)
        gone++;
    if (gone == 0)
        return;
    list->count -= gone;
    list->dropped += gone;
    memmove(list->items, list->items + gone, list->count * sizeof(list->items[0]));
}

static void keep_whole(struct block_shares *list, const struct copy *copy, enum coin coin)
{
    if (list->newest == nullptr)
        list->newest = memory_new((size_t)COINS_COUNT * WHOLE_BLOCK_SHARES, sizeof(*list->newest));
    size_t index = (size_t)coin * WHOLE_BLOCK_SHARES +
                   ring_push(&list->newest_rings[coin], WHOLE_BLOCK_SHARES);
    list->newest[index] = (struct whole_share){copy->id, copy->pow, *copy->share};
}

void block_shares_add(struct sharechain *chain, const struct copy *copy)
{
    struct block_shares *list = &chain->block_shares;
    const struct share *share = copy->share;
    struct header header = header_decode(share->header);
    struct block_share_id item = {.id = copy->id};
    item.is_block[COIN_OWN] = target_bits_are_met(&copy->pow, header.bits);
    item.is_block[COIN_AUX] =
        share->has_aux_work && target_bits_are_met(&copy->pow, share->aux_work.bits);
    if (!item.is_block[COIN_OWN] && !item.is_block[COIN_AUX])
        return;
    if (list->count == list->capacity)
        drop_pruned(chain);
    MEMORY_APPEND(list->items, list->count, list->capacity, item);
    keep_whole(list, copy, item.is_block[COIN_OWN] ? COIN_OWN : COIN_AUX);
}

enum found sharechain_block_share(const struct sharechain *chain, const struct hash256 *id,
                                  struct share *share, struct hash256 *pow)
{
    const struct whole_share *newest = chain->block_shares.newest;
    if (map_find(chain->entries, id) == nullptr)
        return FOUND_NO;
    for (size_t i = 0; newest != nullptr && i < (size_t)COINS_COUNT * WHOLE_BLOCK_SHARES; i++) {
        if (!hash_equal(&newest[i].id, id))
            continue;
        *share = newest[i].share;
        *pow = newest[i].pow;
        return FOUND_YES;
    }
    return sharechain_share_stored(chain, id, share, pow);
}

bool sharechain_next_block_share(const struct sharechain *chain, enum coin coin, uint64_t *cursor,
                                 struct hash256 *id)
{
    const struct block_shares *list = &chain->block_shares;
    if (*cursor < list->dropped)
        *cursor = list->dropped;
    while (*cursor - list->dropped < list->count) {
        const struct block_share_id *item = &list->items[(*cursor)++ - list->dropped];
        if (item->is_block[coin] && map_find(chain->entries, &item->id) != nullptr) {
            *id = item->id;
            return true;
        }
    }
    return false;
}
