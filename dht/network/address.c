// What this node learns about itself from others: its public address, and whether its clock is
// wrong.
//
// Address (docs/protocol/p2p.md, Own address): nodes that we queried report the address they see,
// and another node dials back. Only a reachable address enters the node record. An address set by
// the operator or by port mapping needs no votes.
//
// Clock: the time in the HELLO messages of peers is compared with ours, and a difference reported
// to the operator. The clock is never corrected by peers: shares are minted and validated by local
// time only. It takes the false times of three networks to cause a false alarm.
#include <stdlib.h>
#include "dht/network/state.h"
#include "node/base/pacing/backoff.h"

#define VOTE_MS          1200000 // lifetime of a vote
#define YOUNG_MS         60000   // this long after the first vote, fewer votes suffice if all agree
#define REQUESTED_MAX    4       // nodes asked to dial back before a check fails
#define REFUSED_MIN      2       // of these, nodes that must report a failed connection
#define FAILURES_MAX     2       // failed checks in a row before the address is dropped
#define REQUEST_AGAIN_MS (DHT_DIAL_BACK_GIVE_UP_MS + 2000)
#define CLAIM_MS         1000    // the answer may arrive before the connection it reports
#define CHECK_MS         1800000 // between checks, if no other connection arrives
#define RETRY_FIRST_MS   60000   // after a failed check, doubling up to:
#define RETRY_MAX_MS     3840000
#define CALLED_MIN       3 // with this many outbound votes, inbound peers have none

static struct own_address *address_of(struct network *network, enum ip_family family)
{
    switch (family) {
    case IP_NONE:
        return NULL;
    case IP_V4:
        return &network->addresses[0];
    case IP_V6:
        return &network->addresses[1];
    }
    return NULL;
}

static bool is_set(const struct endpoint *endpoint)
{
    return endpoint->address.family != IP_NONE;
}

void network_fix_endpoint(struct network *network, const struct endpoint *endpoint, struct now now)
{
    if (!is_set(endpoint)) {
        // Without a port mapping, the operator's setting applies, or else the votes of other nodes.
        for (unsigned i = 0; i < 2; i++)
            network->addresses[i] = (struct own_address){0};
        dht_set_endpoint(network->dht, endpoint, now);
        network_fix_configured(network, now);
        return;
    }
    struct own_address *own = address_of(network, endpoint->address.family);
    own->is_fixed = true;
    own->current = *endpoint;
    own->candidate = (struct endpoint){0};
    dht_set_endpoint(network->dht, endpoint, now);
}

void network_fix_configured(struct network *network, struct now now)
{
    if (is_set(&network->config.public_ipv4))
        network_fix_endpoint(network, &network->config.public_ipv4, now);
    if (is_set(&network->config.public_ipv6))
        network_fix_endpoint(network, &network->config.public_ipv6, now);
}

// Saved addresses.
//
// Without them, the first record after a restart would say "unreachable", and other nodes would
// remove this node from their books.

void network_write_addresses(const struct network *network, struct buffer *out)
{
    for (unsigned i = 0; i < 2; i++) {
        const struct own_address *own = &network->addresses[i];
        bool is_kept = is_set(&own->current) && !own->is_fixed;
        write_u8(out, is_kept ? (uint8_t)own->current.address.family : IP_NONE);
        write_bytes(out, own->current.address.bytes, sizeof own->current.address.bytes);
    }
}

void network_read_addresses(struct reader *reader, struct ip own[2])
{
    for (unsigned i = 0; i < 2; i++) {
        bool is_kept = read_u8(reader) != IP_NONE;
        own[i].family = !is_kept ? IP_NONE : i == 0 ? IP_V4 : IP_V6;
        read_bytes(reader, own[i].bytes, sizeof own[i].bytes);
    }
}

void network_restore_addresses(struct network *network, const struct ip own[2], struct now now)
{
    for (unsigned i = 0; i < 2; i++) {
        struct own_address *at = &network->addresses[i];
        if (own[i].family == IP_NONE || at->is_fixed || network->config.port == 0)
            continue;
        at->current = (struct endpoint){own[i], network->config.port};
        at->check_at.ms = now.mono.ms + RETRY_FIRST_MS;
        dht_set_endpoint(network->dht, &at->current, now);
    }
}

static struct address_group voter_of(const struct network *network, const struct endpoint *teller)
{
    return address_group_voter(teller, network->config.is_crowded);
}

static void keep_vote(struct own_address *own, const struct address_vote *vote)
{
    size_t oldest = 0;
    for (size_t i = 0; i < own->votes_count; i++) {
        if (own->votes[i].voter.value == vote->voter.value) {
            own->votes[i] = *vote;
            return;
        }
        if (own->votes[i].at.ms < own->votes[oldest].at.ms)
            oldest = i;
    }
    own->votes[own->votes_count < VOTES_MAX ? own->votes_count++ : oldest] = *vote;
}

static unsigned count_votes(const struct own_address *own, const struct ip *address, struct now now)
{
    unsigned count = 0;
    for (size_t i = 0; i < own->votes_count; i++)
        count += ip_equal(&own->votes[i].address, address) &&
                 own->votes[i].at.ms + VOTE_MS > now.mono.ms;
    return count;
}

// An address wins with the votes of three networks, and more than 1.5 times as many as any other
// address. Fewer are enough if no other node could be asked for a while, or if all nodes share one
// network anyway.
static bool has_won(const struct network *network, const struct own_address *own,
                    const struct ip *address, struct now now)
{
    bool is_few = network->config.is_crowded || now.mono.ms >= own->first_vote.ms + YOUNG_MS;
    unsigned count = count_votes(own, address, now);
    unsigned rivals = 0;
    for (size_t i = 0; i < own->votes_count; i++) {
        const struct ip *other = &own->votes[i].address;
        unsigned others = ip_equal(other, address) ? 0 : count_votes(own, other, now);
        rivals = others > rivals ? others : rivals;
    }
    if (count >= VOTERS_MIN)
        return 2 * count > 3 * rivals;
    return is_few && count > 0 && rivals == 0;
}

void network_vote(void *context, const struct endpoint *teller, const struct endpoint *own_endpoint)
{
    struct network *network = context;
    struct now now = network->now;
    struct own_address *own = address_of(network, own_endpoint->address.family);
    const struct endpoint candidate = {own_endpoint->address, network->config.port};
    if (own == NULL || own->is_fixed ||
        !(network->config.is_crowded || ip_is_public(&candidate.address)))
        return;
    if (own->votes_count == 0)
        own->first_vote = now.mono;
    const struct address_vote vote = {voter_of(network, teller), candidate.address, now.mono};
    keep_vote(own, &vote);
    if (candidate.port == 0 || endpoint_equal(&candidate, &own->current) ||
        endpoint_equal(&candidate, &own->candidate) ||
        !has_won(network, own, &candidate.address, now))
        return;
    own->candidate = candidate;
    own->failures = 0;
    own->check_at = now.mono;
}

static bool is_same_host(const struct ip *a, const struct ip *b)
{
    return b->family != IP_NONE && address_group_host(a).value == address_group_host(b).value;
}

// The votes for public addresses count here even if these are not reachable, and at any age,
// because an outage brings no new ones.
static bool is_own_host(const struct network *network, const struct ip *address)
{
    const struct own_address *own = &network->addresses[address->family == IP_V6];
    int lead = 0;
    for (size_t i = 0; i < own->votes_count; i++) {
        if (ip_is_public(&own->votes[i].address))
            lead += is_same_host(address, &own->votes[i].address) ? 1 : -1;
    }
    return lead > 0 || is_same_host(address, &own->current.address);
}

bool network_has_outside_peer(const struct network *network, const struct ip *local, size_t count)
{
    for (size_t i = 0; i < network->streams_count; i++) {
        const struct stream *stream = network->summaries[i].stream;
        const struct ip *address = &stream->endpoint.address;
        bool is_outside =
            stream->phase == STREAM_OPEN && ip_is_public(address) && !is_own_host(network, address);
        for (size_t n = 0; is_outside && n < count; n++)
            is_outside = !is_same_host(address, &local[n]);
        if (is_outside)
            return true;
    }
    return false;
}

// Whether a check of this address is due.
static bool is_in_question(const struct own_address *own, struct now now)
{
    return !own->is_fixed && (is_set(&own->candidate) || is_set(&own->current)) &&
           own->check_at.ms <= now.mono.ms;
}

static void confirm(struct network *network, struct own_address *own, struct now now)
{
    own->failures = 0;
    own->check_at.ms = now.mono.ms + CHECK_MS;
    if (!is_set(&own->candidate))
        return;
    own->current = own->candidate;
    own->candidate = (struct endpoint){0};
    dht_set_endpoint(network->dht, &own->current, now);
    network_announce_record(network, now);
    network_discover_soon(network, now);
    network->events.address_learned(network->events.context, &own->current, true, now);
}

// Removes an unreachable address from our record.
static void give_up(struct network *network, struct own_address *own, struct now now)
{
    const struct endpoint none = {0};
    own->candidate = own->current; // keep checking it
    own->current = none;
    dht_set_endpoint(network->dht, &none, now);
    for (unsigned i = 0; i < 2; i++) {
        if (is_set(&network->addresses[i].current))
            dht_set_endpoint(network->dht, &network->addresses[i].current, now);
    }
}

static void fail(struct network *network, struct own_address *own, struct now now)
{
    const struct address_check *check = &network->check;
    bool is_alone = check->asked == 0 && !network_has_peer(network);
    if (is_alone || (check->refused < REFUSED_MIN && check->refused < check->asked)) {
        own->check_at.ms =
            now.mono.ms + RETRY_FIRST_MS; // no node answered, so the check proves nothing
        return;
    }
    own->failures++;
    if (is_set(&own->current) && !is_set(&own->candidate) && own->failures >= FAILURES_MAX)
        give_up(network, own, now);
    own->check_at =
        mono_after(now.mono, backoff_after(own->failures, RETRY_FIRST_MS, RETRY_MAX_MS));
    if (is_set(&own->candidate))
        network->events.address_learned(network->events.context, &own->candidate, false, now);
}

// The family to check next. A node can only dial the address that the request came from. If both
// families need a check, they alternate, unreached ones first.
static enum ip_family family_to_check(const struct network *network, struct now now)
{
    static const enum ip_family families[2] = {IP_V4, IP_V6};
    enum ip_family reached = IP_NONE;
    for (unsigned i = 0; i < 2; i++) {
        unsigned turn = (network->check.asked + i) % 2;
        const struct own_address *own = &network->addresses[turn];
        if (!is_in_question(own, now))
            continue;
        if (own->reached.ms < network->check.since.ms)
            return families[turn];
        reached = families[turn];
    }
    return reached;
}

static void request_next(struct network *network, struct now now)
{
    if (network->check.asked == REQUESTED_MAX ||
        !dht_request_dial_back(network->dht, family_to_check(network, now), network->config.port,
                               now)) {
        network->check.is_running = false;
        for (unsigned i = 0; i < 2; i++) {
            if (is_in_question(&network->addresses[i], now))
                fail(network, &network->addresses[i], now);
        }
        return;
    }
    network->check.asked++;
    network->check.is_claimed = false;
    network->check.again_at.ms = now.mono.ms + REQUEST_AGAIN_MS;
}

// Confirms the addresses that were reached since the check began. True if none is left to check.
static bool confirm_reached(struct network *network, struct now now)
{
    bool is_left = false;
    for (unsigned i = 0; i < 2; i++) {
        struct own_address *own = &network->addresses[i];
        if (!is_in_question(own, now))
            continue;
        if (own->reached.ms >= network->check.since.ms)
            confirm(network, own, now);
        else
            is_left = true;
    }
    return !is_left;
}

void network_reached(struct network *network, const struct endpoint *from, struct now now)
{
    struct own_address *own = address_of(network, from->address.family);
    // A connection from our own network does not prove that the address is public.
    if (own == NULL || !(network->config.is_crowded || ip_is_public(&from->address)))
        return;
    own->reached = now.mono;
    if (network->check.is_running && network->check.is_claimed)
        network->check.again_at = now.mono;
}

void network_dialled_back(void *context, bool is_reachable, struct now now)
{
    struct network *network = context;
    if (!network->check.is_running)
        return;
    network->check.refused += !is_reachable;
    // An answer alone is not enough: the connection must have arrived.
    if (is_reachable && confirm_reached(network, now)) {
        network->check.is_running = false;
        return;
    }
    if (is_reachable) {
        network->check.is_claimed = true;
        network->check.again_at.ms = now.mono.ms + CLAIM_MS;
    } else {
        request_next(network, now);
    }
}

void network_address_tick(struct network *network, struct now now)
{
    bool is_due = false;
    if (network->check.is_running) {
        if (network->check.again_at.ms > now.mono.ms)
            return;
        if (network->check.is_claimed && confirm_reached(network, now))
            network->check.is_running = false;
        else
            request_next(network, now);
        return;
    }
    for (unsigned i = 0; i < 2; i++) {
        struct own_address *own = &network->addresses[i];
        bool was_reached = own->reached.ms != 0 && own->reached.ms + CHECK_MS > now.mono.ms;
        // An address that was reached recently needs no check.
        if (is_in_question(own, now) && !is_set(&own->candidate) && was_reached)
            confirm(network, own, now);
        is_due = is_due || is_in_question(own, now);
    }
    if (!is_due)
        return;
    network->check = (struct address_check){.is_running = true, .since = now.mono};
    request_next(network, now);
}

struct mono_time network_address_deadline(const struct network *network)
{
    struct mono_time deadline = MONO_NEVER;
    if (network->check.is_running)
        return network->check.again_at;
    for (unsigned i = 0; i < 2; i++) {
        const struct own_address *own = &network->addresses[i];
        if (!own->is_fixed && (is_set(&own->candidate) || is_set(&own->current)))
            deadline = mono_min(deadline, own->check_at);
    }
    return deadline;
}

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
        from[count] = voter_of(network, &stream->endpoint);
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

static int64_t find_clock_ahead_ms(const struct network *network, size_t voters_min, struct now now)
{
    struct stream *witnesses[STREAMS_MAX];
    int64_t offsets[STREAMS_MAX]; // how far our clock is ahead of each peer's
    size_t count = network_witnesses(network, network_is_clock_witness, now, witnesses);
    if (count == 0) // a clock that is wrong by hours may prevent all connections
        return dht_clock_ahead_ms(network->dht, voters_min, now);
    size_t needed = count / 2 + 1 > voters_min ? count / 2 + 1 : voters_min;
    if (count < needed)
        return 0;
    for (size_t i = 0; i < count; i++)
        offsets[i] = witnesses[i]->ahead_ms;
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
    return find_clock_ahead_ms(network, VOTERS_MIN, now);
}

int64_t network_clock_hint_ms(const struct network *network, struct now now)
{
    return find_clock_ahead_ms(network, 1, now);
}

void network_receive_clock(struct stream *stream, uint32_t seconds, struct now now)
{
    stream->has_clock = seconds != 0;
    stream->ahead_ms = now.wall.ms - 1000 * (int64_t)seconds;
    stream->clock_ms = now.wall.ms - now.mono.ms;
}

void network_clock_was_set(struct network *network, struct now now)
{
    if (network->is_stopped)
        return;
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
