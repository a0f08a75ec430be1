#include "node/books/payments/tip_trail.h"
#include <string.h>
#include "node/base/collections/sorted.h"
#include "node/coin/pow/target.h"

static bool is_lower(const void *tip, const void *height)
{
    return ((const struct trail_tip *)tip)->height < *(const int64_t *)height;
}

static size_t index_of(const struct tip_trail *trail, int64_t height)
{
    return sorted_index(&height, trail->tips, trail->count, sizeof(trail->tips[0]), is_lower);
}

bool tip_trail_add(struct tip_trail *trail, const struct trail_tip *tip)
{
    if (trail->count > 0 && hash_equal(&trail->tips[trail->count - 1].id, &tip->id))
        return false;
    trail->count = index_of(trail, tip->height);
    if (trail->count == TIP_TRAIL_MAX)
        memmove(&trail->tips[0], &trail->tips[1], --trail->count * sizeof(trail->tips[0]));
    trail->tips[trail->count++] = *tip;
    // Daemons write bits in their canonical form, which has the order of the targets.
    trail->easiest_bits = 0;
    for (size_t i = 0; i < trail->count; i++) {
        if (trail->tips[i].bits > trail->easiest_bits)
            trail->easiest_bits = trail->tips[i].bits;
    }
    return true;
}

const struct trail_tip *tip_trail_find(const struct tip_trail *trail, int64_t height)
{
    size_t i = index_of(trail, height);
    return i < trail->count ? &trail->tips[i] : nullptr;
}

bool tip_trail_is_met(const struct tip_trail *trail, const struct hash256 *pow)
{
    return target_bits_are_met(pow, trail->easiest_bits);
}
