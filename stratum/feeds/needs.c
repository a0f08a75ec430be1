// What miners need of another pool, and the refusal of those that no pool suits. The owner of the
// feeds compares these needs with each job of a pool before the engine gets it.
#include <math.h>
#include <string.h>
#include "node/base/error.h"
#include "stratum/devices/devices.h"
#include "stratum/feeds/feeds.h"
#include "stratum/jobs/jobs.h"
#include "stratum/shares/rolling.h"
#include "stratum/v2/session.h"

bool stratum_is_node(const char *user_agent)
{
    return strncmp(user_agent, STRATUM_NODE_AGENT, strlen(STRATUM_NODE_AGENT)) == 0;
}

// A fixed difficulty is only a wish, but it shows that the device works that low. The operator's
// minimum limits the node's load, and is no need of the device.
static double least_difficulty(const struct channel *channel)
{
    const struct difficulty_wishes *wishes = &channel->wishes;
    double least = fmax(wishes->min, channel->session->kind->difficulty_min);
    return fmax(wishes->fixed > 0 ? fmin(least, wishes->fixed) : least, wishes->easiest);
}

// Devices for slow algorithms roll no version, whatever they negotiate. ESP-Miner always does, but
// negotiates nothing in its probes, which must not pass where the device cannot mine.
static uint32_t rolled_bits(const struct session *session)
{
    if (session->engine->algorithm->is_slow)
        return 0;
    return session->kind->failover == MINER_FAILS_ON_CLOSE ? rolling_allowed(session)
                                                           : rolling_known(session);
}

struct stratum_needs needs_of(const struct channel *channel)
{
    return (struct stratum_needs){.room_min = extranonce_min(channel),
                                  .coinbase_max = device_coinbase_allowed(channel, false),
                                  .coinbase_presumed = device_coinbase_allowed(channel, true),
                                  .version_mask = rolled_bits(channel->session),
                                  .difficulty_min = least_difficulty(channel)};
}

void stratum_needs_add(struct stratum_needs *all, const struct stratum_needs *one)
{
    if (one->room_min > all->room_min)
        all->room_min = one->room_min;
    all->coinbase_max = device_lower_limit(all->coinbase_max, one->coinbase_max);
    all->coinbase_presumed = device_lower_limit(all->coinbase_presumed, one->coinbase_presumed);
    all->version_mask |= one->version_mask;
    all->difficulty_min = fmax(all->difficulty_min, one->difficulty_min);
}

// Returns the difficulty that the miner has suggested, raised to its minimum; 0 if there is none.
// Stratum V2 does not count, because there the engine derives the suggestion from the hashrate.
static double wished_difficulty(const struct channel *channel)
{
    const struct difficulty_wishes *wishes = &channel->wishes;
    bool has_wish = channel->v2 == nullptr && wishes->suggested > 0 && wishes->fixed <= 0;
    return has_wish
               ? fmax(fmax(wishes->suggested, floor_of_chips(channel)), least_difficulty(channel))
               : 0;
}

static void add_demand(struct demand_sum *sum, const struct channel *channel, struct mono_time now)
{
    struct stratum_demand *demand = &sum->demand;
    const struct stratum_needs needs = needs_of(channel);
    double wished = wished_difficulty(channel);
    struct mono_time turn_at = channel->feed == channel->assigned ? now : channel->switch_at;
    stratum_needs_add(&demand->needs, &needs);
    demand->difficulty_wished += wished;
    sum->lacks_wish |= wished <= 0;
    demand->difficulty_here += channel->vardiff.difficulty;
    demand->difficulty_floor = fmax(demand->difficulty_floor, floor_of_chips(channel));
    demand->turn_at = demand->miners++ == 0 ? turn_at : mono_min(demand->turn_at, turn_at);
}

void needs_count(const struct channel *channel)
{
    add_demand(&channel->list->counted, channel, channel->session->engine->now.mono);
    add_demand(&channel->list->counting, channel, channel->session->engine->now.mono);
}

void needs_recount(const struct channel *channel, uint64_t round)
{
    struct feed_miners *list = channel->list;
    if (list == nullptr)
        return;
    if (list->round != round) {
        list->round = round;
        list->counted = list->counting;
        list->counting = (struct demand_sum){.lacks_wish = false};
    }
    add_demand(&list->counting, channel, channel->session->engine->now.mono);
}

struct stratum_demand stratum_feed_demand(const struct stratum_feed *feed, struct now now)
{
    const struct feed_miners *list = feed->miners;
    if (list->count == 0)
        return (struct stratum_demand){.turn_at = MONO_NEVER};
    struct demand_sum sum = list->counted;
    if (walk_has_time(list->items[0]->session->engine, list->count, WALK_LOOK)) {
        sum = (struct demand_sum){.lacks_wish = false};
        for (size_t i = 0; i < list->count; i++)
            add_demand(&sum, list->items[i], now.mono);
    }
    struct stratum_demand demand = sum.demand;
    // The wish of one small miner must not make the large ones flood the pool.
    demand.difficulty_wished = sum.lacks_wish ? 0 : demand.difficulty_wished;
    // An earlier count includes miners that have left.
    double part = (double)list->count / (double)demand.miners;
    demand.difficulty_wished *= part;
    demand.difficulty_here *= part;
    demand.miners = list->count;
    return demand;
}

void needs_report_wish(const struct channel *channel)
{
    const struct stratum_feed_events *events = &channel->assigned->events;
    if (!channel->is_closed && events->miner_wished != nullptr && channel->wishes.suggested > 0)
        events->miner_wished(events->context);
}

void needs_refuse(struct channel *channel, const struct stratum_mismatch *mismatch)
{
    static const struct {
        const char *title, *code;
    } lacks[] = {
        [STRATUM_LACKS_ROOM] = {"Extranonce too short", V2_EXTRANONCE_TOO_LARGE},
        [STRATUM_LACKS_VERSION_BITS] = {"Too few version bits", "pool-lacks-version-rolling"},
        [STRATUM_LACKS_SHORT_COINBASE] = {"Coinbase too long", "coinbase-too-long"},
        [STRATUM_LACKS_DIFFICULTY] = {"Difficulty too low", "max-target-out-of-range"},
    };
    enum stratum_lack lack = mismatch->lack;
    struct error error;
    assert(lack != STRATUM_LACKS_NOTHING);
    error_set(&error, "%s: the fall-back %s. Use its backup pool, or add another fall-back pool",
              lacks[lack].title, mismatch->reason);
    if (lack == STRATUM_LACKS_SHORT_COINBASE)
        device_report_foreign_coinbase(channel, mismatch->coinbase_size, error.text);
    else
        device_report(channel, error.text);
    turned_away_add(channel, REBUFF_NO_WORK);
    device_refuse(channel, nullptr, error.text, lacks[lack].code);
}
