// Estimates the error of our clock from refused records. A node whose clock is wrong by hours gets
// no peer, and so no time from a HELLO. Nodes sign a new record every half hour, so if a pool
// member's record has expired or is dated in the future, one of the two clocks is wrong.
//
// One seed is enough, as the operator has chosen it. Other nodes must agree in several networks.
#include <stdlib.h>
#include "dht/kademlia/dht_state.h"

#define REPORTED_MS 600000 // a node that cannot join asks again every minute

// Returns the entry of this network, or else the oldest entry.
static struct reported_time *place_of(struct dht *dht, struct address_group from)
{
    struct reported_time *oldest = &dht->reported[0];
    for (size_t i = 0; i < REPORTED_TIMES_MAX; i++) {
        if (dht->reported[i].from.value == from.value)
            return &dht->reported[i];
        if (dht->reported[i].until.ms < oldest->until.ms)
            oldest = &dht->reported[i];
    }
    return oldest;
}

// nullptr if the verdict says nothing about the time.
static struct reported_time *note(struct dht *dht, const struct endpoint *teller,
                                  enum record_verdict verdict, const struct node_record *record,
                                  struct now now)
{
    bool is_untimely = verdict == RECORD_EXPIRED || verdict == RECORD_EXPIRY_TOO_FAR;
    if (!is_untimely && verdict != RECORD_VALID)
        return nullptr;
    int64_t signed_ms = 1000 * ((int64_t)record->expiry - RECORD_LIFETIME_SECONDS);
    struct address_group from = address_group_voter(teller, dht->config.is_crowded);
    struct reported_time *reported = place_of(dht, from);
    *reported = (struct reported_time){.from = from,
                                       .ahead_ms = is_untimely ? now.wall.ms - signed_ms : 0,
                                       .clock_ms = now.wall.ms - now.mono.ms,
                                       .until = mono_after(now.mono, REPORTED_MS)};
    return reported;
}

void dht_note_seed_time(struct dht *dht, const struct endpoint *seed, enum record_verdict verdict,
                        const struct node_record *record, struct now now)
{
    struct reported_time *reported = note(dht, seed, verdict, record, now);
    if (reported != nullptr)
        reported->is_seed = true;
}

void dht_clock_note(struct dht *dht, const struct query *query, enum record_verdict verdict,
                    const struct node_record *record, struct now now)
{
    bool is_boot = query->purpose == QUERY_BOOT;
    if (query->is_seed || (is_boot && !query->has_id_start))
        dht_note_seed_time(dht, &query->to.endpoint, verdict, record, now);
    else if (is_boot)
        note(dht, &query->to.endpoint, verdict, record, now);
}

static bool is_current(const struct reported_time *reported, struct now now)
{
    int64_t jumped_ms = now.wall.ms - now.mono.ms - reported->clock_ms;
    return !mono_is_due(reported->until, now) && llabs(jumped_ms) < DHT_CLOCK_JUMP_MS;
}

// The least difference with this sign, if enough reports have one; else 0.
static int64_t agreed_ms(const struct dht *dht, int sign, size_t voters_min, struct now now)
{
    int64_t least_ms = INT64_MAX;
    size_t count = 0;
    size_t agreeing = 0;
    bool has_seed = false;
    for (size_t i = 0; i < REPORTED_TIMES_MAX; i++) {
        const struct reported_time *reported = &dht->reported[i];
        int64_t off_ms = sign * reported->ahead_ms;
        if (!is_current(reported, now))
            continue;
        count++;
        if (off_ms <= 0)
            continue;
        agreeing++;
        has_seed = has_seed || reported->is_seed;
        least_ms = off_ms < least_ms ? off_ms : least_ms;
    }
    return 2 * agreeing > count && (has_seed || agreeing >= voters_min) ? least_ms : 0;
}

int64_t dht_clock_ahead_ms(const struct dht *dht, size_t voters_min, struct now now)
{
    return agreed_ms(dht, 1, voters_min, now) - agreed_ms(dht, -1, voters_min, now);
}
