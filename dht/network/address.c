// This node's public address (docs/protocol/p2p.md, Own address).
//
// Nodes that we queried report the address they see, and another node dials back. Such an address
// enters the node record only if it is reachable. One that is saved, mapped by the router or set by
// the operator enters it at once, but is *confirmed* only when another node has reached it.
//
// Each family has its own state. It follows from the fields of `struct own_address`:
//
//   state       current   candidate   is_confirmed   a check is about
//   UNKNOWN     none      none        false          nothing
//   HIDDEN      none      set         false          the candidate
//   PUBLISHED   set       none        false          current
//   CONFIRMED   set       none        true           current
//   MOVING      set       set         either         the candidate
//
//   state                  event                                      next state
//   UNKNOWN                an address was saved, or is fixed          PUBLISHED
//   any                    the router maps another endpoint           PUBLISHED
//   UNKNOWN, HIDDEN        another address wins the vote              HIDDEN
//   the other three        another address wins the vote              MOVING
//   MOVING                 current wins the vote again                by is_confirmed
//   any but UNKNOWN        a check succeeds                           CONFIRMED
//   PUBLISHED, CONFIRMED   a peer dials us (is_caller)                CONFIRMED
//   HIDDEN, MOVING         the same, if the candidate is the mapping  CONFIRMED
//   CONFIRMED              a check fails                              PUBLISHED
//   MOVING                 a check fails                              MOVING, not confirmed
//   PUBLISHED, MOVING      a second check in a row fails              HIDDEN
//
// Any other event keeps the state, except a check that proves nothing (leave_undecided). After it,
// `current` is confirmed only if a caller is connected and `failures` is 0. A success, a new
// mapping and a new winner of the vote set `failures` to 0.
//
// A fixed address ignores votes and the router, and is only ever PUBLISHED or CONFIRMED. If the
// candidate has the mapping's IP address, each failure switches its port between the mapped and the
// listening one, and a check that proves nothing returns to the mapped one.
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

static struct own_address *address_of(struct network *network, enum ip_family family)
{
    switch (family) {
    case IP_NONE:
        return nullptr;
    case IP_V4:
        return &network->addresses[0];
    case IP_V6:
        return &network->addresses[1];
    }
    return nullptr;
}

static bool is_set(const struct endpoint *endpoint)
{
    return endpoint->address.family != IP_NONE;
}

static bool is_mapping_current(const struct own_address *own)
{
    return is_set(&own->mapped) && endpoint_equal(&own->current, &own->mapped);
}

static bool is_mapping_dropped(const struct own_address *own)
{
    return is_set(&own->mapped) && ip_equal(&own->candidate.address, &own->mapped.address);
}

static void update_record(struct network *network, struct now now)
{
    dht_set_endpoint(network->dht, &(struct endpoint){}, now);
    for (unsigned i = 0; i < 2; i++) {
        if (is_set(&network->addresses[i].current))
            dht_set_endpoint(network->dht, &network->addresses[i].current, now);
    }
}

static void publish_unconfirmed(struct network *network, struct own_address *own,
                                const struct endpoint *endpoint, struct now now)
{
    own->current = *endpoint;
    own->candidate = (struct endpoint){};
    own->is_confirmed = false;
    own->failures = 0;
    own->check_at = mono_after(now.mono, RETRY_FIRST_MS);
    update_record(network, now);
}

void network_use_mapping(struct network *network, const struct endpoint *endpoint, struct now now)
{
    struct own_address *own = address_of(network, IP_V4);
    if (own->is_fixed || endpoint_equal(&own->mapped, endpoint))
        return;
    // After a restart, peers may dial a mapping before the router has reported it. In any other
    // case, the present peers have dialled another endpoint.
    bool is_other = is_set(&own->mapped) || endpoint->port != network->config.port;
    for (size_t i = 0; i < network->streams_count && is_other; i++)
        network->summaries[i].stream->is_unsolicited = false;
    own->mapped = *endpoint;
    own->votes_count = 0; // they may be for the router's former address
    publish_unconfirmed(network, own, endpoint, now);
}

void network_fix_configured(struct network *network, struct now now)
{
    const struct endpoint *given[2] = {&network->config.public_ipv4, &network->config.public_ipv6};
    for (unsigned i = 0; i < 2; i++) {
        network->addresses[i].is_fixed = is_set(given[i]);
        if (is_set(given[i]))
            publish_unconfirmed(network, &network->addresses[i], given[i], now);
    }
}

// Saved addresses.
//
// Without them, the first record after a restart would say "unreachable", and other nodes would
// remove this node from their books.

void network_write_addresses(const struct network *network, struct buffer *out)
{
    for (unsigned i = 0; i < 2; i++) {
        const struct own_address *own = &network->addresses[i];
        bool is_kept = !own->is_fixed && !is_mapping_current(own);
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
        if (own[i].family != IP_NONE && !at->is_fixed && network->config.port != 0)
            publish_unconfirmed(network, at, &(struct endpoint){own[i], network->config.port}, now);
    }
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
// network anyway, but not against the router's word.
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
    return is_few && rivals == 0 && !is_mapping_current(own);
}

void network_vote(void *context, const struct endpoint *teller, const struct endpoint *own_endpoint)
{
    struct network *network = context;
    struct now now = network->now;
    struct own_address *own = address_of(network, own_endpoint->address.family);
    struct endpoint candidate = {own_endpoint->address, network->config.port};
    if (own == nullptr || own->is_fixed)
        return;
    // Members of a club in the same home must not replace a mapping with a private address.
    if (!ip_is_public(&candidate.address) && (!network->config.is_crowded || is_set(&own->mapped)))
        return;
    if (ip_equal(&candidate.address, &own->mapped.address))
        candidate = own->mapped;
    if (own->votes_count == 0)
        own->first_vote = now.mono;
    const struct address_vote vote = {address_group_voter(teller, network->config.is_crowded),
                                      candidate.address, now.mono};
    keep_vote(own, &vote);
    if (ip_equal(&candidate.address, &own->current.address)) {
        if (is_set(&own->candidate) && has_won(network, own, &candidate.address, now))
            own->candidate = (struct endpoint){};
        return;
    }
    if (candidate.port == 0 || ip_equal(&candidate.address, &own->candidate.address) ||
        !has_won(network, own, &candidate.address, now))
        return;
    own->candidate = candidate;
    own->failures = 0;
    own->check_at = now.mono;
}

static bool is_same_host(const struct ip *a, const struct ip *b)
{
    return address_group_host(a).value == address_group_host(b).value;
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

// The endpoint that the next check is about; no family: none.
static const struct endpoint *subject_of(const struct own_address *own)
{
    return is_set(&own->candidate) ? &own->candidate : &own->current;
}

// Whether a check of this address is due.
static bool is_in_question(const struct own_address *own, struct now now)
{
    return is_set(subject_of(own)) && own->check_at.ms <= now.mono.ms;
}

// True if the operator or the router names the address, so that it needs no votes.
static bool is_given(const struct own_address *own)
{
    return own->is_fixed || is_set(&own->mapped);
}

// A node in our own home proves nothing about a public address, even if it comes through the
// router. But all nodes of a crowded pool may share a server, and need each other's addresses.
static bool is_prover(void *context, const struct ip *from, const struct ip *own)
{
    const struct network *network = context;
    bool may_share =
        network->config.is_crowded && !is_given(&network->addresses[own->family == IP_V6]);
    return !ip_is_public(own) || (ip_is_public(from) && (may_share || !is_same_host(from, own)));
}

// Whether the peer has dialled us in a way that shows this address to be reachable.
static bool is_caller(const struct stream *stream, const struct ip *own)
{
    const struct ip *from = &stream->endpoint.address;
    return stream->phase == STREAM_OPEN && stream->is_unsolicited && from->family == own->family &&
           is_prover(stream->network, from, own);
}

static bool has_caller(const struct network *network, const struct ip *own)
{
    for (size_t i = 0; i < network->streams_count; i++) {
        if (is_caller(network->summaries[i].stream, own))
            return true;
    }
    return false;
}

// A node whose peers are all unreachable gets no votes. Their dials still show that its port is
// open.
static bool is_open_at_unknown_address(const struct network *network, const struct own_address *own)
{
    for (size_t i = 0; i < network->streams_count && own->votes_count == 0 && !is_given(own); i++) {
        const struct stream *stream = network->summaries[i].stream;
        const struct ip *from = &stream->endpoint.address;
        if (stream->phase == STREAM_OPEN && stream->is_unsolicited && from->family == IP_V4 &&
            ip_is_public(from) && !is_same_host(from, &subject_of(own)->address))
            return true;
    }
    return false;
}

enum network_reach network_reach(const struct network *network)
{
    const struct own_address *own = &network->addresses[0];
    if ((own->is_confirmed && ip_is_public(&own->current.address)) ||
        is_open_at_unknown_address(network, own))
        return NETWORK_REACHED;
    return own->failures > 0 ? NETWORK_NOT_REACHED : NETWORK_UNCONFIRMED;
}

static void confirm(struct network *network, struct own_address *own, struct now now)
{
    bool is_news = !own->is_confirmed || is_set(&own->candidate);
    own->is_confirmed = true;
    own->failures = 0;
    own->check_at.ms = now.mono.ms + CHECK_MS;
    if (is_set(&own->candidate)) {
        own->current = own->candidate;
        own->candidate = (struct endpoint){};
        update_record(network, now);
        network_announce_record(network, now);
        network_discover_soon(network, now);
    }
    if (is_news)
        network->events.address_learned(network->events.context, &own->current, true, now);
}

// Removes an unreachable address from our record.
static void give_up(struct network *network, struct own_address *own, struct now now)
{
    if (!is_set(&own->candidate))
        own->candidate = own->current; // keep checking it
    own->current = (struct endpoint){};
    update_record(network, now);
    network_announce_record(network, now);
}

// A check that asked no node proves nothing. But a node that has peers and none to ask would never
// learn of a new address, so it drops one that neither the router nor the operator has given.
static bool has_failed(const struct network *network, const struct own_address *own)
{
    const struct address_check *check = &network->check;
    if (check->asked == 0)
        return network_has_peer(network) && !is_given(own);
    return check->refused >= REFUSED_MIN || check->refused >= check->asked;
}

static void leave_undecided(const struct network *network, struct own_address *own, struct now now)
{
    if (is_mapping_dropped(own))
        own->candidate = own->mapped; // which a caller can confirm
    own->is_confirmed = own->failures == 0 && has_caller(network, &own->current.address);
    own->check_at = mono_after(now.mono, RETRY_FIRST_MS);
}

static void fail(struct network *network, struct own_address *own, struct now now)
{
    own->is_confirmed = false;
    own->failures++;
    if (is_set(&own->current) && !own->is_fixed && own->failures >= FAILURES_MAX)
        give_up(network, own, now);
    own->check_at =
        mono_after(now.mono, backoff_after(own->failures, RETRY_FIRST_MS, RETRY_MAX_MS));
    if (network->check.asked > 0 && (is_set(&own->candidate) || own->failures >= FAILURES_MAX))
        network->events.address_learned(network->events.context, subject_of(own), false, now);
    // The mapping may have got another port because the owner has forwarded the listening one.
    if (is_mapping_dropped(own))
        own->candidate.port =
            own->candidate.port == own->mapped.port ? network->config.port : own->mapped.port;
}

static void request_next(struct network *network, struct now now)
{
    struct own_address *own = network->check.own;
    if (network->check.asked == REQUESTED_MAX ||
        !dht_request_dial_back(network->dht, subject_of(own), is_prover, now)) {
        network->check.own = nullptr;
        if (has_failed(network, own))
            fail(network, own, now);
        else
            leave_undecided(network, own, now);
        return;
    }
    network->check.asked++;
    network->check.is_claimed = false;
    network->check.again_at.ms = now.mono.ms + REQUEST_AGAIN_MS;
}

// An answer alone is not enough: the connection must have arrived.
static bool is_proven(const struct address_check *check)
{
    return check->is_claimed && check->own->reached.ms >= check->since.ms;
}

void network_reached(struct network *network, const struct endpoint *from, struct now now)
{
    struct own_address *own = address_of(network, from->address.family);
    // A connection from our own network does not prove that the address is public.
    if (own == nullptr || !(network->config.is_crowded || ip_is_public(&from->address)))
        return;
    own->reached = now.mono;
    if (network->check.own == own && network->check.is_claimed)
        network->check.again_at = now.mono;
}

// A peer that comes from its listening port has punched, and an earlier punch of ours may have let
// it in. Any other one proves an open port. It may have dialled a seed address and not the mapping,
// so it does not postpone the check of that.
void network_peer_arrived(struct stream *stream, uint16_t port, struct now now)
{
    struct own_address *own = &stream->network->addresses[stream->endpoint.address.family == IP_V6];
    const struct endpoint *subject = subject_of(own);
    bool is_published = subject == &own->current || endpoint_equal(subject, &own->mapped);
    stream->is_unsolicited &= stream->endpoint.port != port;
    if (!is_published || !is_caller(stream, &subject->address))
        return;
    const struct mono_time planned = own->check_at;
    confirm(stream->network, own, now);
    if (is_set(&own->mapped))
        own->check_at = mono_min(own->check_at, planned);
}

void network_dialled_back(void *context, const struct ip *dialled, bool is_reachable,
                          struct now now)
{
    struct address_check *check = &((struct network *)context)->check;
    if (check->own == nullptr)
        return;
    const struct ip *subject = &subject_of(check->own)->address;
    if (ip_is_public(subject) && !ip_equal(dialled, subject)) {
        if (check->own->is_fixed)
            return; // a server may send from another address than the one at which it is reached
        is_reachable = false;
    }
    check->refused += !is_reachable;
    check->is_claimed = is_reachable;
    check->again_at = mono_after(now.mono, is_reachable && !is_proven(check) ? CLAIM_MS : 0);
}

// The families are checked one after the other, because an answer does not name its family.
void network_address_tick(struct network *network, struct now now)
{
    struct address_check *check = &network->check;
    if (check->own != nullptr && !is_in_question(check->own, now))
        check->own = nullptr; // a peer has arrived, or the mapping has changed
    for (unsigned i = 0; i < 2 && check->own == nullptr; i++) {
        if (is_in_question(&network->addresses[i], now))
            *check = (struct address_check){
                .own = &network->addresses[i], .since = now.mono, .again_at = now.mono};
    }
    if (check->own == nullptr || !mono_is_due(check->again_at, now))
        return;
    if (is_proven(check)) {
        confirm(network, check->own, now);
        check->own = nullptr;
    } else {
        request_next(network, now);
    }
}

struct mono_time network_address_deadline(const struct network *network)
{
    struct mono_time deadline = MONO_NEVER;
    if (network->check.own != nullptr)
        return network->check.again_at;
    for (unsigned i = 0; i < 2; i++) {
        const struct own_address *own = &network->addresses[i];
        if (is_set(subject_of(own)))
            deadline = mono_min(deadline, own->check_at);
    }
    return deadline;
}
