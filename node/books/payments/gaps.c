#include "node/books/payments/gaps.h"
#include <string.h>
#include "node/base/encoding/codec.h"

#define VERSION 1

static const struct {
    const char *word, *text;
} causes[GAP_CAUSES_COUNT] = {
    [GAP_JOINED_LATER] = {"joined_later", "the node began to check the coin's blocks later"},
    [GAP_NO_BLOCKS] = {"no_blocks", "the full node does not supply the blocks of that time"},
    [GAP_NO_SHARES] = {"no_shares",
                       "an earlier release has left out a block whose shares the node lacked"},
    [GAP_NO_DAEMON] = {"no_daemon", "the node has not read these blocks from a full node yet"},
    [GAP_LEFT_POOL] = {"left_pool", "the node had left a pool that could still pay for its work"},
    [GAP_DAMAGED] =
        {"damaged",
         "the disk has damaged records of that time, and the node has not read their blocks again"},
    [GAP_NOT_TAKEN] = {"not_taken", "the node could not take in the payments of a previous pool; "
                                    "it tries again at each start"},
    [GAP_NO_SOLO] = {"no_solo", "an earlier release did not search the chain for solo blocks. This "
                                "affects only solo blocks found at another node, or forgotten in a "
                                "restore or on a full disk"},
};

const char *gap_cause_word(enum gap_cause cause)
{
    return causes[cause].word;
}

const char *gap_cause_text(enum gap_cause cause)
{
    return causes[cause].text;
}

void gaps_remove(struct gaps *gaps, size_t index)
{
    gaps->count--;
    memmove(&gaps->items[index], &gaps->items[index + 1],
            (gaps->count - index) * sizeof(gaps->items[0]));
}

bool gaps_equal(const struct gaps *a, const struct gaps *b)
{
    for (size_t i = 0; i < a->count && i < b->count; i++) {
        const struct gap *left = &a->items[i], *right = &b->items[i];
        if (left->cause != right->cause || left->since_s != right->since_s ||
            left->until_s != right->until_s)
            return false;
    }
    return a->count == b->count;
}

// The joined gap keeps the cause of the first one.
static void join_with_next(struct gaps *gaps, size_t i)
{
    struct gap *gap = &gaps->items[i];
    if (gap[1].until_s > gap->until_s)
        gap->until_s = gap[1].until_s;
    gaps_remove(gaps, i + 1);
}

// The time between a gap and the next one.
static int64_t distance_s(const struct gap *gap)
{
    return gap[1].since_s - gap->until_s;
}

void gaps_add(struct gaps *gaps, const struct gap *gap)
{
    struct gap *items = gaps->items;
    size_t at = gaps->count++;
    for (; at > 0 && items[at - 1].since_s > gap->since_s; at--)
        items[at] = items[at - 1];
    items[at] = *gap;
    for (size_t i = gaps->count - 1; i > 0; i--) {
        if (items[i - 1].cause == items[i].cause && distance_s(&items[i - 1]) <= 0)
            join_with_next(gaps, i - 1);
    }
    if (gaps->count <= GAPS_MAX)
        return;
    size_t closest = 0;
    for (size_t i = 1; i + 1 < gaps->count; i++) {
        if (distance_s(&items[i]) < distance_s(&items[closest]))
            closest = i;
    }
    join_with_next(gaps, closest);
}

void gaps_fields(struct codec *codec, struct gaps *gaps)
{
    codec_version(codec, VERSION);
    codec_count(codec, "count", &gaps->count, GAPS_MAX);
    for (size_t i = 0; i < gaps->count; i++) {
        struct gap *gap = &gaps->items[i];
        gap->cause = codec_enum(codec, "cause", gap->cause, GAP_CAUSES_COUNT);
        codec_i64(codec, "since", &gap->since_s);
        codec_i64(codec, "until", &gap->until_s);
        codec_i64(codec, "height", &(int64_t){}); // only earlier releases use it
    }
}
