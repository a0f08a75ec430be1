// The recent hashrate of an address. A large miner has enough shares in an hour and a small one
// needs days, so the period grows by hours and then by days until it has enough of them.
#include <math.h>
#include "node/books/standings/state.h"

#define SHARES_WANTED 100u // luck varies a count of 100 by about 10 %
#define PERIOD_MIN_S  600  // keeps two quick first shares from giving a high hashrate

static void add_tally(struct standings_pace *pace, const struct credited_work *ring, size_t count,
                      uint32_t number)
{
    const struct credited_work *tally = &ring[number % count];
    if (tally->number != number)
        return;
    pace->work += u256_to_double(&tally->work);
    pace->shares += tally->shares;
}

static bool is_enough(const struct standings_pace *pace, uint32_t end)
{
    return pace->shares >= SHARES_WANTED && end - pace->since >= HOUR_S;
}

static struct standings_pace sum_recent(const struct standings_row *row, uint32_t end)
{
    struct standings_pace hours = {.since = end}, days = {.since = end};
    for (uint32_t i = 0; i < HOURS_COUNT && i <= end / HOUR_S; i++) {
        add_tally(&hours, row->hours, HOURS_COUNT, end / HOUR_S - i);
        hours.since = (end / HOUR_S - i) * HOUR_S;
        if (is_enough(&hours, end))
            return hours;
    }
    for (uint32_t i = 0; i < DAYS_COUNT && i <= end / DAY_S && !is_enough(&days, end); i++) {
        add_tally(&days, row->days, DAYS_COUNT, end / DAY_S - i);
        days.since = (end / DAY_S - i) * DAY_S;
    }
    return days;
}

struct standings_pace standings_pace(const struct standings *standings, const struct script *script)
{
    const struct standings_state *state = standings_state(standings);
    const struct standings_row *row =
        state_find(state, STANDINGS_ADDRESSES, script, &(struct team){.name = ""});
    if (row == nullptr)
        return (struct standings_pace){.shares = 0};
    struct standings_pace pace = sum_recent(row, state->at.time);
    double work = pace.work;
    // The work for the first share was done before it, in an unknown time.
    if (pace.shares > 0 && row->first_at >= pace.since) {
        pace.since = row->first_at;
        work -= work / (double)pace.shares;
    }
    pace.last_at = row->last_at;
    pace.hashrate = work / fmax((double)state->at.time - pace.since, PERIOD_MIN_S);
    return pace;
}

struct standings_day standings_day(const struct standings *standings, const struct script *script,
                                   int64_t day)
{
    const struct standings_row *row = state_find(standings_state(standings), STANDINGS_ADDRESSES,
                                                 script, &(struct team){.name = ""});
    struct standings_pace sum = {.shares = 0};
    if (row != nullptr)
        add_tally(&sum, row->days, DAYS_COUNT, (uint32_t)day);
    return (struct standings_day){sum.work, sum.shares};
}
