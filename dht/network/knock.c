// Finds nodes without datagrams: knocks at the TCP ports of seeds, and answers such knocks
// (docs/protocol/p2p.md, Without UDP).
//
// The stream of a knock connects, sends the knock, and waits for the answer. The records in the
// answer enter the peer book. The stream then continues as a dial to the seed, unless the seed is
// connected or banned. The state of each seed is called its *door*: it has at most one stream, and
// the result of the last knock.
#include <stdlib.h>
#include <string.h>
#include "dht/network/state.h"
#include "node/base/memory.h"

#define UDP_FIRST_MS  3000  // time for a new seed to answer a datagram
#define UDP_AGAIN_MS  8000  // time for UDP after the last peer was lost; the DHT asks within 5 s
#define LOOK_ALONE_MS 1000  // interval of checks for due knocks, without a peer
#define LOOK_MS       30000 // that interval with a peer

static_assert(STREAM_KNOCK_SIZE == TRANSPORT_HANDSHAKE_1, "either can begin a stream");

size_t network_find_door(const struct network *network, const struct network_seed *seed)
{
    for (size_t i = 0; i < network->doors_count; i++) {
        const struct network_seed *known = &network->doors[i].seed;
        if (endpoint_equal(&known->endpoint, &seed->endpoint) &&
            dht_key_equal(&known->key, &seed->key))
            return i;
    }
    return network->doors_count;
}

static struct mono_time after_udp(const struct network *network, int64_t ms, struct now now)
{
    return mono_after(now.mono, network->config.has_ipv4 || network->config.has_ipv6 ? ms : 0);
}

// One address may have several keys, as from an old and a new invitation. A seed with a key
// replaces a door that has the same address and no key. As in the DHT, if the list is full, it
// replaces a door with the same key and another address.
void network_add_door(struct network *network, const struct network_seed *seed, struct now now)
{
    if (network_find_door(network, seed) < network->doors_count)
        return;
    size_t index = network_find_door(network, &(struct network_seed){.endpoint = seed->endpoint});
    for (size_t i = 0; i < network->doors_count && index == DHT_SEEDS_MAX; i++) {
        if (dht_key_equal(&network->doors[i].seed.key, &seed->key))
            index = i;
    }
    if (index == DHT_SEEDS_MAX)
        return;
    struct stream *stream = network_stream(network, network->doors[index].stream);
    if (stream != nullptr && stream->kind == STREAM_KNOCK)
        network_end(stream, "the seed has changed");
    network->doors[index] =
        (struct seed_door){.seed = *seed, .first_at = after_udp(network, UDP_FIRST_MS, now)};
    network->doors_count += index == network->doors_count;
    network->knock_at = mono_min(network->knock_at, network->doors[index].first_at);
}

void network_knock_soon(struct network *network, struct now now)
{
    for (size_t i = 0; i < network->doors_count; i++)
        network->doors[i].first_at = after_udp(network, UDP_AGAIN_MS, now);
    network->knock_at = now.mono;
}

static bool is_due(const struct network *network, const struct seed_door *door, struct now now)
{
    struct mono_time again = mono_after(door->knocked, network_discovery_ms(network));
    return mono_is_due(door->first_at, now) && (door->stream == 0 || mono_is_due(again, now));
}

// A node with peers and a working DHT leaves its seeds to the DHT, unless one has no UDP.
static bool is_wanted(const struct network *network, const struct seed_door *door, struct now now)
{
    const struct endpoint *endpoint = &door->seed.endpoint;
    if (network_has_peer(network) && dht_has_live_node(network->dht) && !door->is_tcp_only)
        return false;
    return !door->is_own && network_stream(network, door->stream) == nullptr &&
           !network_seed_has_udp(network, endpoint, now) &&
           !peers_is_connected(network->peers, &door->key) &&
           !peers_is_banned(network->peers, &endpoint->address, now);
}

static void dial(struct network *network, struct seed_door *door, struct now now)
{
    struct stream *stream = network_stream_new(network, STREAM_KNOCK, &door->seed.endpoint, now);
    if (stream == nullptr)
        return;
    door->stream = stream->number;
    network->dialled++;
    network->events.connect(network->events.context, stream->number, &stream->endpoint, false);
}

void network_knock_tick(struct network *network, struct now now)
{
    bool has_dht = dht_has_live_node(network->dht);
    if (network->ending_count > 0) // a knock that has just ended lacks its result
        return;
    peers_keep_reached(network->peers, !has_dht);
    if (!has_dht)
        network_request_records(network, now);
    for (size_t i = 0; i < network->doors_count; i++) {
        struct seed_door *door = &network->doors[i];
        if (is_due(network, door, now) && is_wanted(network, door, now))
            dial(network, door, now);
    }
    network->knock_at = mono_after(now.mono, network_has_peer(network) ? LOOK_MS : LOOK_ALONE_MS);
}

// The door of this knock; nullptr if another seed has replaced it.
static struct seed_door *door_of(const struct stream *stream)
{
    struct network *network = stream->network;
    for (size_t i = 0; i < network->doors_count; i++) {
        if (network->doors[i].stream == stream->number)
            return &network->doors[i];
    }
    return nullptr;
}

void network_knock_connected(struct stream *stream, struct now now)
{
    struct network *network = stream->network;
    stream->phase = STREAM_KNOCKING;
    stream->since = now.mono;
    stream->knock = memory_new(1, sizeof *stream->knock);
    stream_knock_init(stream->knock, network->config.membership, &door_of(stream)->seed.key,
                      &network->env);
    network_stream_write(stream, stream->knock->bytes, sizeof stream->knock->bytes);
}

// Ends other dials to the seed that are still connecting, because the address in its record may not
// work from here. False if such a dial has already connected.
static bool displace_dials(const struct stream *stream, const struct transport_key *key)
{
    const struct network *network = stream->network;
    for (size_t i = 0; i < network->streams_count; i++) {
        struct stream *other = network->summaries[i].stream;
        if (other->kind != STREAM_OUTBOUND || other->end.reason != nullptr ||
            memcmp(&other->dial.key, key, sizeof *key) != 0 || other->is_punch)
            continue;
        if (other->phase != STREAM_CONNECTING)
            return false;
        other->end.is_replaced = true;
        network_end(other, peer_bye_text(PEER_BYE_DUPLICATE));
    }
    return true;
}

// False if the seed is not wanted as a peer.
static bool continue_as_dial(struct stream *stream, const struct node_record *seed, struct now now)
{
    struct network *network = stream->network;
    struct peers_dial dial = {.endpoint = stream->endpoint,
                              .key = seed->transport_key,
                              .role = PEER_ROLE_TRIED,
                              .has_id = true,
                              .sign_key = seed->sign_key};
    dial.id = record_node_id(seed);
    if (peers_is_connected(network->peers, &dial.key) ||
        peers_is_banned_node(network->peers, &dial.id, &dial.key, now) ||
        !displace_dials(stream, &dial.key))
        return false;
    peers_adopt_dial(network->peers, &dial);
    dht_refresh_own(network->dht, now); // only a new record proves this node to its twin
    stream->dial = dial;
    stream->kind = STREAM_OUTBOUND;
    network_stream_handshake(stream, now);
    return true;
}

// True if the stream continues as a dial.
static bool use_answer(struct stream *stream, const struct stream_knock_answer *answer,
                       struct now now)
{
    struct network *network = stream->network;
    struct seed_door *door = door_of(stream);
    struct node_record record;
    enum record_verdict verdict = record_verify(answer->records[0].data, answer->records[0].size,
                                                network->config.membership, now.wall, &record);
    dht_note_seed_time(network->dht, &stream->endpoint, verdict, &record, now);
    door->is_own = dht_key_equal(&record.dht_key, &network->config.identity->dht_key);
    if (door->is_own)
        door->state = NETWORK_SEED_SILENT; // as over UDP, where a node ignores its own knock
    if (verdict != RECORD_VALID || door->is_own)
        return false;
    door->state = NETWORK_SEED_ANSWERS;
    door->key = record.transport_key;
    door->is_tcp_only = true;
    network_add_record(network, &record, now);
    for (size_t i = 1; i < answer->records_count; i++)
        network_receive_record(network, answer->records[i], &record, now);
    return continue_as_dial(stream, &answer->seed, now);
}

void network_knock_received(struct stream *stream, struct bytes_view data, struct now now)
{
    struct network *network = stream->network;
    struct seed_door *door = door_of(stream);
    struct stream_knock_answer answer;
    network->bytes_received += data.size;
    enum stream_knock_result result =
        stream_knock_receive(stream->knock, network->config.membership, data, &answer);
    if (result == STREAM_KNOCK_WAITING)
        return;
    door->knocked = now.mono;
    door->state = result == STREAM_KNOCK_OTHER_KEY ? NETWORK_SEED_OTHER_KEY : NETWORK_SEED_REFUSES;
    if (result != STREAM_KNOCK_ANSWERED || !use_answer(stream, &answer, now))
        network_end(stream, "knock finished");
    stream_knock_clear(stream->knock);
    free(stream->knock);
    stream->knock = nullptr;
}

void network_knock_ended(const struct stream *stream, struct now now)
{
    struct seed_door *door = door_of(stream);
    if (door == nullptr)
        return;
    door->knocked = now.mono;
    if (stream->end.is_postponed) {
        door->stream = 0;
        door->state = NETWORK_SEED_UNKNOWN;
        door->first_at = mono_after(now.mono, PEERS_POSTPONE_MS);
        peers_postpone(stream->network->peers, nullptr, now);
    } else if (stream->phase == STREAM_CONNECTING) {
        door->state = NETWORK_SEED_SILENT;
    } else if (stream->knock != nullptr) { // no answer has arrived
        door->state = NETWORK_SEED_REFUSES;
    }
}

// The handshake gets its full time after the answer, but the stream keeps its age.
static void answer_knock(struct stream *stream, struct stream_knock_keys *keys, struct now now)
{
    struct network *network = stream->network;
    uint8_t bytes[STREAM_KNOCK_RECORDS_SIZE], answer[STREAM_KNOCK_ANSWER_SIZE];
    struct mono_time since = stream->since;
    struct buffer records = buffer_init_fixed(bytes, sizeof bytes);
    network_write_records(network, STREAM_KNOCK_RECORDS_MAX, now, &records);
    stream_knock_answer(keys, buffer_view(&records), &network->env, answer);
    network->bytes_received += STREAM_KNOCK_SIZE;
    network_stream_write(stream, answer, sizeof answer);
    network_stream_handshake(stream, now);
    stream->since = since;
}

struct bytes_view network_receive_opening(struct stream *stream, struct bytes_view data,
                                          struct now now)
{
    const struct network_config *config = &stream->network->config;
    struct stream_opening *opening = &stream->opening;
    struct stream_knock_keys keys;
    size_t missing = sizeof opening->bytes - opening->size;
    size_t taken = data.size < missing ? data.size : missing;
    if (taken == 0)
        return data;
    memcpy(opening->bytes + opening->size, data.data, taken);
    opening->size += (uint8_t)taken;
    opening->is_awaited = taken < missing;
    if (opening->is_awaited)
        return (struct bytes_view){nullptr, 0};
    if (stream_knock_open(opening->bytes, config->identity, config->membership, &keys))
        answer_knock(stream, &keys, now);
    else
        transport_receive(stream->transport, opening->bytes, sizeof opening->bytes, now);
    return (struct bytes_view){data.data + taken, data.size - taken};
}
