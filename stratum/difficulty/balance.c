// Keeps the shares of all miners within the node's limit. One walk adds up the rates that they
// want. If the sum exceeds the limit, a second walk asks the largest miners for fewer, harder
// shares: they lose least by it.
#include <math.h>
#include "node/base/memory.h"
#include "stratum/admission/admission.h"
#include "stratum/feeds/feeds.h"
#include "stratum/jobs/jobs.h"

// Each step divides a miner's rate of shares by RATE_STEP. There are at most RATE_STEPS steps.
#define RATE_STEP  8.0
#define RATE_STEPS 3

// The wanted rate of shares per second for a channel. It grows with the number of workers, because
// a proxy may pass the difficulty on to all of them, but stays well below the flood limit.
static double rate_base(const struct stratum_config *config, const struct channel *channel)
{
    double base = config->shares_per_minute / 60;
    double most = config->lines_per_second / FLOOD_PART;
    double rate = base * (double)channel->users.count;
    return most > 0 && rate > most ? fmax(most, base) : fmax(rate, base);
}

static void prefetch(struct channel *const *channels, size_t count, size_t i)
{
    if (i + CHANNELS_AHEAD >= count)
        return;
    const struct channel *ahead = channels[i + CHANNELS_AHEAD];
    rank_prefetch(ahead);
    memory_prefetch(&ahead->users, sizeof(ahead->users));
    memory_prefetch(&ahead->vardiff.rate_wanted, 1);
}

void balance_begin(struct stratum *stratum)
{
    struct balance *balance = &stratum->balance;
    if (stratum->walks[WALK_COUNT_RATES].state != WALK_IDLE ||
        stratum->walks[WALK_SET_RATES].state != WALK_IDLE)
        return;
    *balance = (struct balance){.round = balance->round + 1, .is_limited = balance->is_limited};
    walk_begin(stratum, WALK_COUNT_RATES);
}

size_t balance_count_some(struct stratum *stratum, struct channel *const *channels, size_t count)
{
    struct balance *balance = &stratum->balance;
    for (size_t i = 0; i < count; i++) {
        struct channel *channel = channels[i];
        prefetch(channels, count, i);
        double rate = rate_base(&stratum->config, channel);
        if (!balance->is_limited)
            channel->vardiff.rate_wanted = rate;
        if (channel->is_mining)
            balance->rates[rank_band(stratum, channel)] += rate;
        needs_recount(channel, balance->round);
    }
    return count;
}

static double part_of(const struct balance *balance, size_t band)
{
    return balance->part * (band >= RANK_BANDS / 2 ? balance->guests_part : 1);
}

void balance_decide(struct stratum *stratum)
{
    struct balance *balance = &stratum->balance;
    double limit = stratum->config.shares_per_second_max, sum = 0, guests = 0;
    for (size_t band = 0; band < RANK_BANDS / 2; band++) {
        sum += balance->rates[band];
        guests += balance->rates[RANK_BANDS / 2 + band];
    }
    balance->guests_part = guests > limit / 2 ? limit / 2 / guests : 1;
    sum += fmin(guests, limit / 2);
    bool was_limited = balance->is_limited;
    balance->is_limited = sum > limit || guests > limit / 2;
    if (!balance->is_limited && !was_limited)
        return;
    balance->part = 1;
    for (int step = 1; step < RATE_STEPS && sum * balance->part / RATE_STEP > limit; step++)
        balance->part /= RATE_STEP;
    balance->excess = sum * balance->part - limit;
    for (; balance->band < RANK_BANDS; balance->band++) {
        double rate = balance->rates[balance->band] * part_of(balance, balance->band);
        if (rate - rate / RATE_STEP >= balance->excess)
            break;
        balance->excess -= rate - rate / RATE_STEP;
    }
    walk_begin(stratum, WALK_SET_RATES);
}

size_t balance_set_some(struct stratum *stratum, struct channel *const *channels, size_t count)
{
    struct balance *balance = &stratum->balance;
    for (size_t i = 0; i < count; i++) {
        struct channel *channel = channels[i];
        prefetch(channels, count, i);
        if (!channel->is_mining)
            continue;
        size_t band = rank_band(stratum, channel);
        double rate = rate_base(&stratum->config, channel) * part_of(balance, band);
        bool is_lowered = band < balance->band || (band == balance->band && balance->excess > 0);
        if (band == balance->band)
            balance->excess -= rate - rate / RATE_STEP;
        channel->vardiff.rate_wanted = is_lowered ? rate / RATE_STEP : rate;
    }
    return count;
}
