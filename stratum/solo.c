// Solo by choice: for a part of its time, a miner works for its own address alone.
#include "stratum/engine.h"

// Length of the shorter one of the two slices that alternate. A device receives new jobs more often
// than that anyway.
#define SLICE_MS 60000

struct solo_slice solo_slice_at(unsigned percent, uint64_t seed, struct mono_time now)
{
    if (percent == 0 || percent >= 100)
        return (struct solo_slice){.is_solo = percent > 0, .until = MONO_NEVER};
    unsigned least = percent <= 50 ? percent : 100 - percent;
    uint64_t period = SLICE_MS * 100 / least;
    uint64_t solo = period * percent / 100;
    // Not all miners change at the same moment, so that the pool's hashrate stays even.
    uint64_t offset = (seed * UINT64_C(0x9e3779b97f4a7c15) >> 32) % period;
    uint64_t at = ((uint64_t)now.ms + offset) % period;
    bool is_solo = at < solo;
    return (struct solo_slice){.is_solo = is_solo,
                               .until = mono_after(now, (int64_t)((is_solo ? solo : period) - at))};
}

// The channels of a connection change together, because those of a group have the same jobs.
struct solo_slice solo_slice_of(const struct channel *channel)
{
    return solo_slice_at(channel->solo_percent, channel->session->id,
                         channel->session->engine->now.mono);
}
