// Hole punching: connects two nodes that are both behind routers (docs/protocol/wire.md, Two nodes
// behind routers).
//
// A node that answered a knock is dialled from our listening port, again and again. That node dials
// us in the same way. A router that preserves port numbers then accepts the other node's SYN as the
// answer to ours. streams.c decides which side begins the handshake.
//
// If the node's record has the address, an ordinary dial comes first. But that address may be a
// mapping that no node has checked, so a punch follows while we lack reachable peers.
#include <string.h>
#include "dht/network/state.h"

#define PUNCH_MS      60000 // how long one node is dialled, and how long it may wait for its turn
#define RUNNING_MAX   4
#define HEAD_START_MS 2000 // of an ordinary dial
// From start to start, if attempts are refused at once. Between routers that answer with a reset,
// the two SYNs must cross on their way. The sides have different gaps, so their offset takes every
// value in 32 s, in steps of 8 ms.
#define BEGINNER_GAP_MS 496
#define ANSWERER_GAP_MS 504

static bool has_key(const struct punch *punch, const struct transport_key *key)
{
    return memcmp(punch->dial.key.bytes, key->bytes, sizeof key->bytes) == 0;
}

static struct punch *find(struct punches *punches, const struct peers_dial *dial)
{
    for (size_t i = 0; i < punches->count; i++) {
        struct punch *punch = &punches->items[i];
        if (has_key(punch, &dial->key) || endpoint_equal(&punch->dial.endpoint, &dial->endpoint))
            return punch;
    }
    return nullptr;
}

// A seed without an address in its record is a fixed peer, as if it had been given with its key.
static void fix_seed(struct network *network, const struct punch *punch)
{
    if (punch->is_seed && peers_add_fixed(network->peers, &punch->dial.endpoint, &punch->dial.key))
        network->wants_dial = true;
}

void network_knock_answered(void *context, const struct endpoint *knocked,
                            const struct node_record *record, bool is_seed, struct now now)
{
    struct network *network = context;
    struct punches *punches = &network->punches;
    const struct dht_key *own = &network->config.identity->dht_key;
    struct punch wanted = {.dial = {.endpoint = *knocked,
                                    .key = record->transport_key,
                                    .role = PEER_ROLE_TRIED,
                                    .has_id = true,
                                    .sign_key = record->sign_key},
                           .begins =
                               memcmp(own->bytes, record->dht_key.bytes, sizeof own->bytes) < 0,
                           .until = mono_after(now.mono, PUNCH_MS)};
    wanted.dial.id = record_node_id(record);
    network_rendezvous_answered(network, now);
    peers_retry_node(network->peers, &wanted.dial.id, now);
    network->wants_dial = true;
    // A node cannot learn its new address while it has no peer, so its record may name the old one.
    wanted.has_address = is_seed ? (record->flags & (RECORD_HAS_IPV4 | RECORD_HAS_IPV6)) != 0
                                 : ip_equal(&record->ipv4.address, &knocked->address) ||
                                       ip_equal(&record->ipv6.address, &knocked->address);
    wanted.is_seed = is_seed && !wanted.has_address;
    wanted.next_at = mono_after(now.mono, wanted.has_address ? HEAD_START_MS : 0);
    if (wanted.is_seed)
        network_seed_key_reported(network, knocked, &record->dht_key, now);
    else if (is_seed)
        network_seed_answered(network, knocked, record, now);
    struct punch *punch = find(punches, &wanted.dial);
    if (punch == nullptr && punches->count < PUNCHES_MAX) {
        punch = &punches->items[punches->count++];
        punch->is_running = false;
    }
    if (punch == nullptr) {
        fix_seed(network, &wanted);
    } else if (!punch->is_running) {
        *punch = wanted;
    } else if (has_key(punch, &wanted.dial.key)) {
        punch->is_seed |= wanted.is_seed;
        punch->has_answered_again |= endpoint_equal(&punch->dial.endpoint, knocked);
    }
}

static void remove_punch(struct network *network, struct punch *punch)
{
    struct punches *punches = &network->punches;
    fix_seed(network, punch);
    punches->count--;
    memmove(punch, punch + 1, (size_t)(punches->items + punches->count - punch) * sizeof *punch);
}

// Ends the unfinished dials to this node. An ordinary dial may run beside a punch, and if both
// succeeded, the peer would keep the newer connection and we the older one. The peer has not yet
// admitted the connections that are ended here.
static void end_dials(struct network *network, const struct punch *punch)
{
    for (size_t i = 0; i < network->streams_count; i++) {
        struct stream *stream = network->summaries[i].stream;
        if (stream->kind == STREAM_OUTBOUND && stream->phase < STREAM_GREETING &&
            has_key(punch, &stream->dial.key))
            network_end(stream, peer_bye_text(PEER_BYE_DUPLICATE));
    }
}

void network_punch_done(struct network *network, const struct transport_key *key)
{
    for (size_t i = 0; i < network->punches.count; i++) {
        struct punch *punch = &network->punches.items[i];
        if (!has_key(punch, key))
            continue;
        end_dials(network, punch);
        remove_punch(network, punch);
        network->wants_dial = true;
        return;
    }
}

// As with other outbound peers, one network must not get many of the slots.
static bool is_wanted(const struct network *network, const struct punch *punch, struct now now)
{
    const struct peers_dial *dial = &punch->dial;
    return !peers_is_connected(network->peers, &dial->key) &&
           (punch->is_seed ||
            !peers_is_network_taken(network->peers, &dial->endpoint.address, &dial->key)) &&
           (!punch->has_address || network_is_searching(network)) &&
           !peers_is_banned(network->peers, &dial->endpoint.address, now) &&
           !peers_is_banned_node(network->peers, &dial->id, &dial->key, now);
}

static void attempt(struct network *network, struct punch *punch, struct now now)
{
    struct stream *stream =
        network_stream_new(network, STREAM_OUTBOUND, &punch->dial.endpoint, now);
    punch->next_at = mono_after(now.mono, punch->begins ? BEGINNER_GAP_MS : ANSWERER_GAP_MS);
    if (stream == nullptr)
        return; // the end of any stream brings the next attempt
    stream->dial = punch->dial;
    stream->is_punch = true;
    stream->lets_peer_begin = !punch->begins;
    punch->stream = stream->number;
    network->dialled++;
    network->events.connect(network->events.context, stream->number, &stream->endpoint, true);
}

// False if the punch has ended.
static bool advance(struct network *network, struct punch *punch, struct now now)
{
    struct punches *punches = &network->punches;
    if (network_stream(network, punch->stream) != nullptr)
        return true;
    if (!is_wanted(network, punch, now))
        return false;
    if (mono_is_due(punch->until, now)) {
        punches->failed += punch->is_running;
        // A SYN that arrives in a pause between two punches can spoil the router's entry for the
        // next one. So the attempts go on, unless other nodes wait for their turn.
        if (!punch->has_answered_again || punches->count > RUNNING_MAX)
            return false;
        punch->has_answered_again = false;
        punch->until = mono_after(now.mono, PUNCH_MS);
    }
    // An ordinary dial may succeed where the first attempt has failed, or has to wait.
    bool has_turn = punch->is_running || network_punches_running(network) < RUNNING_MAX;
    if (punch->is_running || !has_turn)
        fix_seed(network, punch);
    if (!has_turn)
        return true;
    if (!punch->is_running)
        punch->until = mono_after(now.mono, PUNCH_MS);
    punch->is_running = true;
    if (mono_is_due(punch->next_at, now))
        attempt(network, punch, now);
    else
        punches->wake_at = mono_min(punches->wake_at, punch->next_at);
    return true;
}

void network_punch(struct network *network, struct now now)
{
    struct punches *punches = &network->punches;
    punches->wake_at = MONO_NEVER;
    for (size_t i = 0; i < punches->count;) {
        if (advance(network, &punches->items[i], now))
            i++;
        else
            remove_punch(network, &punches->items[i]);
    }
}

bool network_is_punching(const struct network *network, const struct endpoint *endpoint)
{
    for (size_t i = 0; i < network->punches.count; i++) {
        if (endpoint_equal(&network->punches.items[i].dial.endpoint, endpoint))
            return true;
    }
    return false;
}

size_t network_punches_running(const struct network *network)
{
    size_t count = 0;
    for (size_t i = 0; i < network->punches.count; i++)
        count += network->punches.items[i].is_running;
    return count;
}

struct mono_time network_punch_deadline(const struct network *network)
{
    return network->punches.count == 0 ? MONO_NEVER : network->punches.wake_at;
}
