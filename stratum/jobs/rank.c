// Sorts channels by hashrate. The jobs of a new block wait for the result, so this is a radix sort
// that reads each channel only once.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "stratum/jobs/jobs.h"

#define DIGIT_BITS   8
#define DIGITS       (1u << DIGIT_BITS)
#define KEY_LATER    (UINT32_C(1) << 31)
#define KEY_GUEST    (UINT32_C(1) << 30)
#define KEY_FRACTION ((UINT32_C(1) << 22) - 1) // the bits below the exponent of the hashrate

// Returns a key that sorts by class, then guests last, then by falling hashrate. Positive floats
// sort like their bit patterns. Reading the session would miss the CPU cache, so it is read only if
// the node has guests.
static uint32_t make_key(const struct channel *channel, enum rank_class class, bool has_guests)
{
    float hashrate = (float)channel_hashrate(channel);
    uint32_t bits;
    memcpy(&bits, &hashrate, sizeof(bits));
    bool is_guest = has_guests && channel->session->peer.is_guest;
    return (~bits & ~KEY_LATER) >> 1 | (is_guest ? KEY_GUEST : 0) |
           (class == RANK_LATER ? KEY_LATER : 0);
}

size_t rank_band(const struct stratum *stratum, const struct channel *channel)
{
    return make_key(channel, RANK_FIRST, stratum->guests.count > 0) / (KEY_LATER / RANK_BANDS);
}

void rank_prefetch(const struct channel *channel)
{
    memory_prefetch(&channel->id,
                    offsetof(struct channel, answers_held) - offsetof(struct channel, id));
    memory_prefetch(&channel->vardiff, offsetof(struct vardiff, silent_since));
}

// One pass of a radix sort; it keeps the order of equal digits.
static void sort_by_digit(const struct ranked *from, struct ranked *to, size_t count,
                          unsigned shift)
{
    size_t places[DIGITS + 1] = {};
    for (size_t i = 0; i < count; i++)
        places[(from[i].key >> shift) % DIGITS + 1]++;
    for (size_t digit = 1; digit < DIGITS; digit++)
        places[digit] += places[digit - 1];
    for (size_t i = 0; i < count; i++)
        to[places[(from[i].key >> shift) % DIGITS]++] = from[i];
}

struct channel_ranking rank_channels(struct stratum *stratum, struct channel *const *channels,
                                     size_t count, rank_choose *choose, bool is_coarse)
{
    struct channel_ranking ranking = {
        .items = memory_resize(nullptr, count + 1, sizeof(*ranking.items))};
    for (size_t i = 0; i < count; i++) {
        if (i + CHANNELS_AHEAD < count)
            rank_prefetch(channels[i + CHANNELS_AHEAD]);
        enum rank_class class = choose(stratum, channels[i]);
        if (class == RANK_NONE)
            continue;
        uint32_t key = make_key(channels[i], class, stratum->guests.count > 0);
        ranking.items[ranking.count++] =
            (struct ranked){channels[i]->id, is_coarse ? key | KEY_FRACTION : key};
        ranking.first_count += class == RANK_FIRST ? 1 : 0;
    }
    struct ranked *spare = memory_resize(nullptr, ranking.count + 1, sizeof(*spare));
    for (unsigned shift = 0; shift < 32; shift += 2 * DIGIT_BITS) {
        sort_by_digit(ranking.items, spare, ranking.count, shift);
        sort_by_digit(spare, ranking.items, ranking.count, shift + DIGIT_BITS);
    }
    free(spare);
    return ranking;
}
