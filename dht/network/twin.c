// Twins: two nodes with one identity, as after a disk was cloned (docs/protocol/p2p.md,
// Connections).
//
// Peers keep one connection for each identity, so twins displace each other. A peer cannot
// distinguish that from a restart, so it only passes the record of the newer connection to the
// older one. A record that has the receiver's signature, and is newer than all that the receiver
// has signed, proves a twin.
#include <string.h>
#include "dht/network/state.h"
#include "node/base/telemetry/log.h"

#define REMEDY(file)                                                                               \
    "stop one of the two, delete " file " in its data directory, and start it again"

// Also bounds the signature checks that a peer can cause with forged notices.
static const struct token_limit notices_allowed = {.count = 1, .per_ms = 600000, .burst = 1};

// A notice bypasses the throttle, because the greeting may have used up its limit for PEERS
// messages.
static void send_notice(struct stream *stream, const struct node_record *record)
{
    uint8_t bytes[RECORD_SIZE_MAX], item[2 + RECORD_SIZE_MAX];
    struct buffer encoded = buffer_init_fixed(bytes, sizeof bytes);
    struct buffer items = buffer_init_fixed(item, sizeof item);
    record_encode(record, &encoded);
    peer_item_write(PEER_PEERS, bytes, encoded.size, &items);
    struct shared_bytes *packed =
        peer_message_pack(&(struct peer_message){.type = PEER_PEERS, .items = {item, items.size}});
    network_touch(stream);
    if (packed != nullptr &&
        transport_send_shared(stream->transport, TRANSPORT_LANE_URGENT, PEER_PEERS, packed))
        network_count_sent(stream->network, PEER_PEERS, packed->size);
    shared_bytes_release(packed);
}

// Two nodes that dial each other at once have two connections, too. That is no sign of a twin. In
// that case we have dialled the older connection, and the record received on it is at least as new
// as `record`.
static bool may_be_twin(const struct stream *older, const struct node_record *record)
{
    return older->kind == STREAM_INBOUND ||
           (older->record_seq != 0 && record->seq > older->record_seq);
}

void network_notify_twin(struct network *network, const struct node_record *record, struct now now)
{
    for (size_t i = 0; i < network->streams_count; i++) {
        struct stream *older = network->summaries[i].stream;
        if (older->is_admitted && older->end.reason == nullptr &&
            memcmp(transport_peer(older->transport), &record->transport_key,
                   sizeof record->transport_key) == 0 &&
            may_be_twin(older, record) &&
            token_bucket_take(&older->notices_sent, &notices_allowed, 1, now.mono))
            send_notice(older, record);
    }
}

bool network_receive_twin(struct stream *stream, const struct peer_message *message, struct now now)
{
    struct network *network = stream->network;
    const struct sign_key *own = &network->config.identity->sign_key;
    struct node_record record;
    struct bytes_view item;
    size_t offset = 0;
    if (!peer_item_next(message, &offset, &item) || !record_decode(item.data, item.size, &record) ||
        memcmp(&record.sign_key, own, sizeof *own) != 0)
        return false;
    if (!token_bucket_take(&stream->notices_received, &notices_allowed, 1, now.mono))
        return true;
    // Dial again soon, so that the twin gets a notice too. Our record must be newer than the
    // twin's, so the dial must not be in the same second.
    if (token_bucket_take(&network->twin_redials, &notices_allowed, 1, now.mono))
        peers_redial_soon(network->peers, stream->number);
    if (!dht_is_of_twin(network->dht, &record, now) ||
        record_verify(item.data, item.size, network->config.membership, now.wall, &record) !=
            RECORD_VALID)
        return true;
    if (!network_has_twin(network, now))
        log_event(network->env.log, LOG_ERROR, "network",
                  "another node has the identity of this one",
                  LOG_TEXT("what_to_do", network->config.is_proxied ? REMEDY("identity-proxy.key")
                                                                    : REMEDY("identity.key")));
    network->twin_until = mono_after(now.mono, NETWORK_TWIN_MS);
    return true;
}

bool network_has_twin(const struct network *network, struct now now)
{
    return !mono_is_due(network->twin_until, now);
}
