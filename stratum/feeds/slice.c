// Divides a miner's time into slices that alternate: for solo by choice, for the split with another
// pool, and for the operator's fee. The slices follow from the clock and the miner's identity, so
// they need no state and continue after a live upgrade.
#include "stratum/feeds/feeds.h"

// Least length of the shorter one of the two slices. A device receives new jobs more often than
// that anyway.
#define SLICE_MS 60000
// A change of the pool interrupts the device, so a split has at most two in this time.
#define SPLIT_PERIOD_MS 600000

static struct slice slice_at(unsigned percent, uint64_t period_min, uint64_t seed,
                             struct mono_time now)
{
    if (percent == 0 || percent >= 100)
        return (struct slice){.is_apart = percent > 0, .until = MONO_NEVER, .pool_clock = now};
    unsigned least = percent <= 50 ? percent : 100 - percent;
    uint64_t period = SLICE_MS * 100 / least;
    period = period > period_min ? period : period_min;
    uint64_t apart = period * percent / 100;
    // Not all miners change at the same moment, so that the pool's hashrate stays even.
    uint64_t shifted = (uint64_t)now.ms + (seed * UINT64_C(0x9e3779b97f4a7c15) >> 32) % period;
    uint64_t at = shifted % period;
    bool is_apart = at < apart;
    uint64_t pool_clock = shifted / period * (period - apart) + (is_apart ? 0 : at - apart);
    return (struct slice){.is_apart = is_apart,
                          .until = mono_after(now, (int64_t)((is_apart ? apart : period) - at)),
                          .pool_clock = {(int64_t)pool_clock}};
}

struct slice slice_solo_at(unsigned percent, uint64_t seed, struct mono_time now)
{
    return slice_at(percent, 2 * SLICE_MS, seed, now);
}

// The channels of a group have the same jobs, so they need the same seed. A customer's seed is its
// payout address: the fee's slices lie within all others, and a reconnect must not move them.
static uint64_t seed_of(const struct channel *channel)
{
    const struct session *session = channel->session;
    const struct script *payout = &channel->payee.payout;
    return session->peer.is_customer
               ? job_keyed_hash(&session->engine->secret, payout->bytes, payout->size)
               : session->id;
}

struct slice slice_split_of(const struct channel *channel)
{
    return slice_at(channel->split_percent, SPLIT_PERIOD_MS, seed_of(channel),
                    channel->session->engine->now.mono);
}

// Divides the time that `outer` leaves for the pool. On the same clock as `outer`, the slices could
// always fall into its time apart, or never.
static struct slice slice_within(struct slice outer, unsigned percent, uint64_t seed,
                                 struct mono_time now)
{
    struct slice slice = slice_solo_at(percent, seed, outer.pool_clock);
    if (slice.until.ms != MONO_NEVER.ms)
        slice.until = mono_after(now, slice.until.ms - outer.pool_clock.ms);
    return slice;
}

struct slice slice_solo_of(const struct channel *channel)
{
    const struct stratum *stratum = channel->session->engine;
    unsigned percent = channel->feed == stratum->own ? channel->solo_percent : 0;
    return slice_within(slice_split_of(channel), percent, seed_of(channel), stratum->now.mono);
}

struct slice slice_fee_of(const struct channel *channel)
{
    const struct stratum *stratum = channel->session->engine;
    const struct slice none = {.until = MONO_NEVER};
    unsigned percent = channel_fee_percent(channel);
    if (percent == 0 || channel->feed != stratum->own)
        return none;
    struct slice solo = slice_solo_of(channel);
    return solo.is_apart ? none : slice_within(solo, percent, seed_of(channel), stratum->now.mono);
}
