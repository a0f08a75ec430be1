#include "node/mining/work/grain_shift.h"
#include <math.h>
#include "node/base/collections/map.h"
#include "node/base/memory.h"
#include "node/coin/pow/target.h"
#include "sharechain/rules/trail.h"

// The aim for an address: one grain in this many links, ten minutes at the default spacing.
#define LINKS_PER_GRAIN 20.0
// A young or short window gets more, so that luck changes an address's weight by 6 % at most.
#define GRAINS_PER_WINDOW 250.0
// The highest aim. Shifts are rounded down, so an address finds up to twice its aim.
#define GRAINS_PER_LINK_MAX 15.0
// A new address shows its size in these links long before it does in the window.
#define RECENT_LINKS 120

struct address_part {
    uint64_t key; // must be first, for the map
    double of_window, of_recent;
};

struct parts_read {
    struct address_parts *parts;
    double sum; // of all weights that are visited
};

static struct address_part *part_get(struct address_parts *parts, const struct script *script)
{
    uint64_t key = map_number_of(parts->parts, script->bytes, script->size);
    struct address_part *part = map_find_number(parts->parts, key);
    if (part == nullptr) {
        part = memory_new(1, sizeof(*part));
        part->key = key;
        map_set_number(parts->parts, key, part);
    }
    return part;
}

static void add_window_weight(void *context, const struct script *script, const struct u256 *weight)
{
    const struct parts_read *reading = context;
    part_get(reading->parts, script)->of_window = u256_to_double(weight) / reading->sum;
}

static void add_recent_credit(void *context, const struct script *script, const struct u256 *weight)
{
    const struct parts_read *reading = context;
    part_get(reading->parts, script)->of_recent += u256_to_double(weight) / reading->sum;
}

// Reads the window that the mint pays: the share-chain has its sums at hand.
static void read_window(struct address_parts *parts, struct sharechain *chain,
                        const struct mint *mint, struct link_view epoch)
{
    struct window_view window;
    while (epoch.height > 0 &&
           levels_above(mint_prev_level(mint), epoch.tip_level) < EPOCH_LEVELS) {
        const struct hash256 anchor = epoch.anchor;
        if (!sharechain_link(chain, &anchor, &epoch))
            return;
    }
    if (!sharechain_window(chain, &epoch.id, &window))
        return;
    struct parts_read reading = {.parts = parts, .sum = u256_to_double(&window.sum)};
    parts->window_links = window.links_count;
    sharechain_window_weights(chain, &epoch.id, COIN_OWN, add_window_weight, &reading);
}

static void read_recent(struct address_parts *parts, const struct sharechain *chain,
                        struct link_view link)
{
    struct hash256 ids[RECENT_LINKS];
    struct parts_read reading = {.parts = parts};
    size_t count = 0;
    while (count < RECENT_LINKS && link.height > 0) {
        const struct hash256 anchor = link.anchor;
        ids[count++] = link.id;
        reading.sum += u256_to_double(&link.credits);
        if (!sharechain_link(chain, &anchor, &link))
            break;
    }
    for (size_t i = 0; i < count && reading.sum > 0; i++)
        sharechain_link_credits(chain, &ids[i], COIN_OWN, add_recent_credit, &reading);
}

void address_parts_update(struct address_parts *parts, const struct env *env,
                          struct sharechain *chain, const struct mint *mint)
{
    struct link_view anchor;
    if (mint->is_alone || hash_equal(&parts->anchor, &mint->info.anchor) ||
        !sharechain_link(chain, &mint->info.anchor, &anchor))
        return;
    address_parts_clear(parts);
    parts->parts = map_new_of_numbered(env);
    parts->anchor = anchor.id;
    read_window(parts, chain, mint, anchor);
    read_recent(parts, chain, anchor);
}

void address_parts_clear(struct address_parts *parts)
{
    map_free_with_values(parts->parts);
    *parts = (struct address_parts){.parts = nullptr};
}

double address_parts_get(const struct address_parts *parts, const struct script *script)
{
    if (parts->parts == nullptr)
        return 0;
    uint64_t key = map_number_of(parts->parts, script->bytes, script->size);
    const struct address_part *part = map_find_number(parts->parts, key);
    return part == nullptr ? 0 : fmax(part->of_window, part->of_recent);
}

static double hashes_for(const struct u256 *target)
{
    struct u256 work = target_work(target);
    return u256_to_double(&work);
}

static double grain_difficulty(const struct pool *pool, const struct mint *mint, uint8_t shift)
{
    struct u256 target = mint_grain_target(mint, shift);
    return target_to_difficulty(&target, pow_algorithm(pool->chain->pow));
}

static double grains_per_link_wanted(uint32_t window_links)
{
    double for_window = GRAINS_PER_WINDOW / fmax(window_links, 1);
    return fmin(fmax(for_window, 1 / LINKS_PER_GRAIN), GRAINS_PER_LINK_MAX);
}

uint8_t grain_shift_choose(const struct pool *pool, const struct mint *mint,
                           const struct grain_wish *wish)
{
    // Per link. The connection's own rate covers an address without credits.
    double hashes = wish->hashrate * pool->link_spacing;
    if (wish->part > 0)
        hashes = fmax(hashes, wish->part * hashes_for(&mint->link_target));
    double excess =
        hashes / hashes_for(&mint->grain_target) / grains_per_link_wanted(wish->window_links);
    double wanted = excess > 1 ? floor(log2(excess)) : 0;
    uint8_t shift = wanted < mint->grain_shift_max ? (uint8_t)wanted : mint->grain_shift_max;
    // Grains below the miner's minimum difficulty would not be submitted, so there must be none.
    while (shift < mint->grain_shift_max &&
           grain_difficulty(pool, mint, shift) < wish->difficulty_min)
        shift++;
    return shift;
}
