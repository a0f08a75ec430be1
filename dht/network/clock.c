// Whether our clock is wrong, by the votes of peers.
//
// The time in the HELLO messages of peers is compared with ours, and a difference reported to the
// operator. The clock is never corrected by peers: shares are validated by local time only. It
// takes the false times of three networks to cause a false alarm.
#include <stdlib.h>
#include "dht/network/state.h"

#define CALLED_MIN 3      // with this many outbound votes, inbound peers have none
#define LASTING_MS 150000 // longer than the delay of a message, or the wait for NTP after a boot

// Collects the peers that have a vote on facts that the node cannot check itself: the difference of
// clocks, and whether the up-link is saturated. An attacker has many addresses but few networks,
// and cannot make this node dial them.
static size_t collect_witnesses(const struct network *network, bool asks_strangers,
                                network_is_witness *is_witness, struct now now,
                                struct stream *witnesses[STREAMS_MAX])
{
    struct address_group from[STREAMS_MAX];
    size_t count = 0;
    for (size_t i = 0; i < network->streams_count; i++) {
        struct stream *stream = network->summaries[i].stream;
        if ((stream->kind == STREAM_INBOUND && !asks_strangers) || !is_witness(stream, now))
            continue;
        from[count] = address_group_voter(&stream->endpoint, network->config.is_crowded);
        size_t other = 0;
        while (from[other].value != from[count].value)
            other++;
        if (other == count)
            witnesses[count++] = stream;
    }
    return count;
}

size_t network_witnesses(const struct network *network, network_is_witness *is_witness,
                         struct now now, struct stream *witnesses[STREAMS_MAX])
{
    size_t count = collect_witnesses(network, false, is_witness, now, witnesses);
    return count >= CALLED_MIN ? count
                               : collect_witnesses(network, true, is_witness, now, witnesses);
}

// A peer's time is void after our clock was set or the machine was suspended. The next HELLO brings
// a new one.
bool network_is_clock_witness(const struct stream *stream, struct now now)
{
    int64_t jumped_ms = now.wall.ms - now.mono.ms - stream->clock_ms;
    return stream->phase == STREAM_OPEN && stream->has_clock && jumped_ms > -DHT_CLOCK_JUMP_MS &&
           jumped_ms < DHT_CLOCK_JUMP_MS;
}

static int compare(const void *a, const void *b)
{
    const int64_t *left = a;
    const int64_t *right = b;
    return (*left > *right) - (*left < *right);
}

static int64_t find_clock_ahead_ms(const struct network *network, size_t voters_min, bool must_last,
                                   struct now now)
{
    struct stream *witnesses[STREAMS_MAX];
    int64_t offsets[STREAMS_MAX]; // how far our clock is ahead of each peer's
    size_t count = network_witnesses(network, network_is_clock_witness, now, witnesses);
    if (count == 0) // a clock that is wrong by hours may prevent all connections
        return must_last ? 0 : dht_clock_ahead_ms(network->dht, voters_min, now);
    size_t needed = count / 2 + 1 > voters_min ? count / 2 + 1 : voters_min;
    if (count < needed)
        return 0;
    for (size_t i = 0; i < count; i++)
        offsets[i] = must_last ? witnesses[i]->apart_ms : witnesses[i]->ahead_ms;
    qsort(offsets, count, sizeof offsets[0], compare);
    // The needed number of peers differ by at least this much.
    int64_t ahead_ms = offsets[count - needed];
    int64_t behind_ms = -offsets[needed - 1];
    if (ahead_ms > NETWORK_CLOCK_MS)
        return ahead_ms;
    return behind_ms > NETWORK_CLOCK_MS ? -behind_ms : 0;
}

int64_t network_clock_ahead_ms(const struct network *network, struct now now)
{
    return find_clock_ahead_ms(network, VOTERS_MIN, false, now);
}

int64_t network_clock_hint_ms(const struct network *network, bool must_last, struct now now)
{
    return find_clock_ahead_ms(network, 1, must_last, now);
}

// A peer's time runs on with the monotonic clock, so the result is right at once if ours jumps.
int64_t network_clock_lead_s(const struct network *network, struct now now)
{
    int64_t most_ms = 0;
    for (size_t i = 0; i < network->streams_count; i++) {
        const struct stream *stream = network->summaries[i].stream;
        int64_t lead_ms = stream->ahead_ms + now.wall.ms - now.mono.ms - stream->clock_ms;
        if (stream->phase == STREAM_OPEN && stream->has_clock && lead_ms > most_ms)
            most_ms = lead_ms;
    }
    return most_ms > NETWORK_CLOCK_MS ? most_ms / 1000 : 0;
}

void network_receive_clock(struct stream *stream, uint32_t seconds, struct now now)
{
    int64_t ahead_ms = seconds == 0 ? 0 : now.wall.ms - 1000 * (int64_t)seconds;
    if (llabs(stream->ahead_ms) <= CLOCK_APART_MS || llabs(ahead_ms) <= CLOCK_APART_MS)
        stream->apart_since = now.mono;
    // Our repetitions end, but the peer has yet to see our corrected time.
    if (llabs(stream->ahead_ms) > CLOCK_APART_MS && llabs(ahead_ms) <= CLOCK_APART_MS)
        stream->sent_tip = (struct hash256){};
    stream->has_clock = seconds != 0;
    stream->ahead_ms = ahead_ms;
    stream->apart_ms = now.mono.ms - stream->apart_since.ms >= LASTING_MS ? ahead_ms : 0;
    stream->clock_ms = now.wall.ms - now.mono.ms;
}

void network_clock_was_set(struct network *network, struct now now)
{
    dht_clock_was_set(network->dht, now);
    network->wake_at = now.mono;
    network->is_deadline_old = true;
}

void network_check_clock(struct network *network, struct now now)
{
    int64_t ahead_ms = network_clock_ahead_ms(network, now);
    network->clock_at = mono_after(now.mono, NETWORK_CLOCK_LOG_MS);
    if (ahead_ms != 0)
        network->events.clock_wrong(network->events.context, ahead_ms, now);
}
