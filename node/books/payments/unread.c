#include "node/books/payments/unread.h"
#include <string.h>
#include "node/base/encoding/codec.h"

#define VERSION 1

void unread_remove(struct unread *unread, struct unread_range *range)
{
    const struct unread_range *end = &unread->items[--unread->count];
    memmove(range, range + 1, (size_t)(end - range) * sizeof(*range));
}

static int64_t earlier(int64_t a_s, int64_t b_s)
{
    return a_s < b_s ? a_s : b_s;
}

static int64_t stop_of(const struct unread_range *range)
{
    return range->stop_s != 0 ? range->stop_s : range->since_s;
}

// The joined range includes the blocks in between. They are read a second time, which is harmless.
static void join(struct unread_range *older, const struct unread_range *newer)
{
    older->low = newer->low < older->low ? newer->low : older->low;
    older->high = newer->high > older->high ? newer->high : older->high;
    if (older->stop_s != 0 || newer->stop_s != 0)
        older->stop_s = earlier(stop_of(older), stop_of(newer));
    older->since_s = earlier(older->since_s, newer->since_s);
    // Ranges that are known by their times can overlap others.
    if (older->stop_s == 0 || newer->until_s == 0 || newer->until_s > older->until_s)
        older->until_s = newer->until_s;
    older->cause = newer->cause;
    older->refusals = newer->refusals;
    older->is_seeking = false;
}

static void keep_within_limit(struct unread *unread)
{
    struct unread_range *items = unread->items, *closest = items;
    if (unread->count <= UNREAD_MAX)
        return;
    for (size_t i = 1; i + 1 < unread->count; i++) {
        if (items[i + 1].since_s - items[i].until_s < closest[1].since_s - closest->until_s)
            closest = &items[i];
    }
    join(closest, closest + 1);
    unread_remove(unread, closest + 1);
}

bool unread_add(struct unread *unread, const struct unread_range *range)
{
    struct unread_range *last = unread->count == 0 ? nullptr : &unread->items[unread->count - 1];
    // A range that is known only by its times has bounds instead of heights, so it joins no other.
    if (last != nullptr && last->stop_s == 0 && range->stop_s == 0 &&
        last->high + 1 >= range->low) {
        bool is_new = last->cause != range->cause;
        join(last, range);
        return is_new;
    }
    // A failing disk brings one repair after another, and their blocks are read only once.
    struct unread_range *first = unread->items;
    if (last != nullptr && first->stop_s != 0 && range->stop_s != 0 &&
        first->cause == range->cause && first->since_s == range->since_s) {
        join(first, range);
        return false;
    }
    size_t at = range->stop_s != 0 ? 0 : unread->count;
    memmove(&unread->items[at + 1], &unread->items[at], (unread->count++ - at) * sizeof(*range));
    unread->items[at] = *range;
    keep_within_limit(unread);
    return true;
}

bool unread_end(struct unread *unread, int64_t time_s)
{
    bool has_ended = false;
    for (size_t i = 0; i < unread->count; i++) {
        if (unread->items[i].until_s == 0) {
            unread->items[i].until_s = time_s;
            has_ended = true;
        }
    }
    return has_ended;
}

bool unread_has_open_outage(const struct unread *unread)
{
    const struct unread_range *last =
        unread->count == 0 ? nullptr : &unread->items[unread->count - 1];
    return last != nullptr && last->until_s == 0 && last->cause == GAP_NO_DAEMON;
}

// A range is read from the top down, past the blocks that were refused.
static int64_t next_height(const struct unread_range *range)
{
    return range->is_seeking ? (range->below + range->high + 1) / 2 : range->high - range->refusals;
}

struct unread_range *unread_next(struct unread *unread, int64_t tip_height, int64_t *height)
{
    for (size_t i = unread->count; i > 0; i--) {
        struct unread_range *range = &unread->items[i - 1];
        *height = next_height(range);
        if (range->refusals < REFUSALS_MAX && *height >= range->low && *height <= tip_height)
            return range;
    }
    return nullptr;
}

bool unread_refuse(struct unread_range *range)
{
    bool is_new = range->cause == GAP_NO_DAEMON;
    range->cause = is_new ? GAP_NO_BLOCKS : range->cause;
    // A pruned daemon lacks the old blocks, so the search goes on above this one.
    if (range->is_seeking)
        range->below = next_height(range);
    else
        range->refusals++;
    range->is_seeking &= range->below < range->high;
    return is_new;
}

bool unread_seek(struct unread_range *range, int64_t time_s)
{
    int64_t height = next_height(range);
    // A block that is clearly newer than the range lowers its upper bound, and begins or continues
    // the bisection. Any other block is within the range or below it.
    if (range->stop_s != 0 && range->until_s != 0 && time_s > range->until_s + DISORDER_S &&
        height > range->low) {
        range->below = range->is_seeking ? range->below : range->low;
        range->high = height - 1;
        range->refusals = 0;
    } else if (range->is_seeking) {
        range->below = height;
    } else {
        return false;
    }
    range->is_seeking = range->below < range->high;
    return true;
}

bool unread_take(struct unread *unread, struct unread_range *range, int64_t time_s)
{
    int64_t height = next_height(range);
    bool is_exact = range->stop_s == 0 || range->until_s == 0;
    struct unread_range refused = {.low = height + 1,
                                   .high = range->high,
                                   .since_s = time_s,
                                   .until_s = range->until_s,
                                   .cause = range->cause,
                                   .refusals = range->refusals};
    // The refused blocks above this one need a range of their own. Without room for that, the whole
    // range waits for the next retry.
    if (range->refusals > 0 && unread->count == UNREAD_MAX) {
        range->refusals = REFUSALS_MAX;
        return false;
    }
    if (range->refusals > 0) {
        const struct unread_range *end = &unread->items[unread->count++];
        memmove(range + 2, range + 1, (size_t)(end - range - 1) * sizeof(*range));
        range[1] = refused;
    }
    range->high = height - 1;
    range->until_s = is_exact || time_s < range->until_s ? time_s : range->until_s;
    range->cause = range->cause == GAP_NO_BLOCKS ? GAP_NO_DAEMON : range->cause;
    range->refusals = 0;
    return true;
}

void unread_cut(struct unread *unread, int64_t height)
{
    for (size_t i = 0; i < unread->count; i++) {
        struct unread_range *range = &unread->items[i];
        if (range->high <= height)
            continue;
        range->high = height;
        range->until_s = 0;
        range->refusals = 0;
        range->is_seeking = false;
    }
}

void unread_retry(struct unread *unread)
{
    for (size_t i = 0; i < unread->count; i++)
        unread->items[i].refusals = 0;
}

void unread_add_gaps(const struct unread *unread, int64_t now_s, struct gaps *gaps)
{
    for (size_t i = 0; i < unread->count; i++) {
        const struct unread_range *range = &unread->items[i];
        int64_t until_s = range->until_s == 0 ? now_s : range->until_s;
        // A range that ends before the pool began has no payments.
        if (range->is_first && range->until_s != 0 && until_s <= range->since_s)
            continue;
        gaps_add(gaps, &(struct gap){range->cause, range->since_s,
                                     until_s > range->since_s ? until_s : range->since_s});
    }
}

void unread_fields(struct codec *codec, struct unread *unread)
{
    codec_version(codec, VERSION);
    codec_count(codec, "count", &unread->count, UNREAD_MAX);
    for (size_t i = 0; i < unread->count; i++) {
        struct unread_range *range = &unread->items[i];
        codec_i64(codec, "low", &range->low);
        codec_i64(codec, "high", &range->high);
        codec_i64(codec, "since", &range->since_s);
        codec_i64(codec, "until", &range->until_s);
        range->cause = codec_enum(codec, "cause", range->cause, GAP_CAUSES_COUNT);
        codec_u32(codec, "mark", &range->mark);
        codec_bool(codec, "is_first", &range->is_first);
        codec_i64(codec, "stop", &range->stop_s);
    }
}
