// Peer handling: dialling, admission, the first messages, and penalties for faults.
#include <assert.h>
#include <string.h>
#include "dht/network/state.h"

#define DIALS_ONCE 32     // dials started in one turn
#define REQUEST_MS 120000 // between two requests for records

// Points and reasons of all faults. PEERS_SCORE_BAN points are a ban.
static const struct {
    unsigned points;
    const char *reason;
} faults[PEER_FAULTS_COUNT] = {
    [PEER_FAULT_MALFORMED] = {100, "sent a malformed message"},
    [PEER_FAULT_OUT_OF_ORDER] = {100, "sent a message before HELLO"},
    [PEER_FAULT_INVALID_SHARE] = {50, "sent an invalid share"},
    [PEER_FAULT_JUNK_ID] = {20, "announced an id that cannot be a share"},
    [PEER_FAULT_FLOOD] = {10, "sent too many messages"},
    [PEER_FAULT_BAD_PROOF] = {100, "sent an invalid proof of work"},
    [PEER_FAULT_BAD_HEADERS] = {100, "sent invalid block headers"},
    [PEER_FAULT_BAD_ANSWER] = {50, "sent an unrequested answer"},
    // Less than a ban: the peer may have changed its chain since its HELLO.
    [PEER_FAULT_FALSE_CLAIM] = {60, "did not prove the work it claimed"},
};

static const struct token_limit records_allowed = {.count = 1, .per_ms = 60000, .burst = 2};

void network_fault(void *context, uint32_t peer, enum peer_fault fault, struct now now)
{
    struct network *network = context;
    struct stream *stream = network_stream(network, peer);
    assert((unsigned)fault < PEER_FAULTS_COUNT);
    if (stream == nullptr || !stream->is_admitted ||
        !peers_fault(network->peers, peer, faults[fault].points, now))
        return;
    network_end_bye(stream, PEER_BYE_BANNED, faults[fault].reason);
    stream->end.is_banned = true;
}

static bool check_work(struct stream *stream)
{
    const struct network_chain *chain = stream->network->config.chain;
    struct work_claim *claim = &stream->work_claim;
    enum found found = chain->proves_work(chain->context, &claim->share, claim->node_tag);
    claim->is_late = found == FOUND_LATER;
    return found == FOUND_YES;
}

static bool proves_work(struct stream *stream, const struct node_record *record)
{
    if ((record->flags & RECORD_HAS_WORK) == 0 ||
        stream->network->config.chain->proves_work == nullptr)
        return false;
    stream->work_claim.share = record->work_share;
    record_node_tag(&record->sign_key, record->work_salt, stream->work_claim.node_tag);
    return check_work(stream);
}

void network_check_late_work(struct network *network)
{
    for (size_t i = 0; i < network->streams_count; i++) {
        struct stream *stream = network->summaries[i].stream;
        if (stream->work_claim.is_late && stream->is_admitted && check_work(stream))
            peers_proved_work(network->peers, stream->number);
    }
}

void network_add_record_bytes(void *context, const struct node_record *record, const uint8_t *bytes,
                              size_t size, struct now now)
{
    struct network *network = context;
    if (peers_add_record(network->peers, record, bytes, size, now))
        network->wants_dial = true;
}

void network_add_record(struct network *network, const struct node_record *record, struct now now)
{
    struct buffer out = BUFFER_ON_STACK(RECORD_SIZE_MAX);
    record_encode(record, &out);
    network_add_record_bytes(network, record, out.data, out.size, now);
}

// Describes the authenticated peer to the peer manager.
static struct peers_connection describe(struct stream *stream, const struct node_record *record,
                                        struct now now)
{
    struct network *network = stream->network;
    struct peers_connection connection = {.peer = stream->number,
                                          .way = PEER_OUTBOUND,
                                          .endpoint = stream->endpoint,
                                          .id = stream->dial.id,
                                          .sign_key = stream->dial.sign_key,
                                          .key = stream->dial.key,
                                          .is_punched = stream->is_punch};
    if (record == nullptr)
        return connection;
    network_add_record(network, record, now);
    connection.way = PEER_INBOUND;
    connection.id = record_node_id(record);
    connection.sign_key = record->sign_key;
    connection.key = record->transport_key;
    connection.has_work = proves_work(stream, record);
    return connection;
}

static void evict(struct network *network, uint32_t number, enum peer_bye bye)
{
    struct stream *stream = network_stream(network, number);
    if (stream == nullptr)
        return;
    stream->is_admitted = false; // peers.c has already removed it
    network_end_bye(stream, bye, peer_bye_text(bye));
}

// False if the connection is refused.
static bool admit(struct stream *stream, const struct node_record *record, struct now now)
{
    struct network *network = stream->network;
    uint32_t evicted = 0;
    const struct peers_connection connection = describe(stream, record, now);
    switch (peers_opened(network->peers, &connection, now, &evicted)) {
    case PEERS_ADMITTED:
        return true;
    case PEERS_ADMITTED_EVICTS:
        evict(network, evicted, PEER_BYE_EVICTED);
        return true;
    case PEERS_DUPLICATE_EVICTS:
        evict(network, evicted, PEER_BYE_DUPLICATE);
        return true;
    case PEERS_FULL:
        network_end_bye(stream, PEER_BYE_FULL, "connection refused: no free slot");
        return false;
    case PEERS_DUPLICATE:
        network_end_bye(stream, PEER_BYE_DUPLICATE, peer_bye_text(PEER_BYE_DUPLICATE));
        return false;
    case PEERS_BANNED:
        network_end(stream, "connection refused: banned");
        return false;
    case PEERS_IS_SELF:
        network_end(stream, transport_close_text(TRANSPORT_CLOSE_SELF));
        return false;
    }
    return false;
}

void network_send_hello(struct stream *stream, struct now now)
{
    const struct network *network = stream->network;
    const struct peer_message hello = {.type = PEER_HELLO,
                                       .version = PEER_VERSION,
                                       .capabilities =
                                           PEER_CAN_LOAN | PEER_CAN_EMPTY_BLOCK | PEER_CAN_AUX_IDS,
                                       .port = network->config.port,
                                       .time = (uint32_t)wall_seconds(now.wall),
                                       .switch_level = network->config.switch_level,
                                       .tip = network->tip};
    stream->hello_sent = now.mono;
    if (!network_send(stream, TRANSPORT_LANE_URGENT, &hello))
        return;
    stream->sent_tip = network->tip.id;
    stream->sent_work = network->tip.work;
}

// Send our own record first: a peer that was dialled by its key alone identifies itself with it. A
// node behind a proxy sends no other records, because the nodes that it knows could link it to its
// earlier runs.
void network_write_records(struct network *network, size_t count_max, struct now now,
                           struct buffer *out)
{
    struct buffer record = BUFFER_ON_STACK(RECORD_SIZE_MAX);
    dht_own_record(network->dht, &record, now);
    peer_item_write(PEER_PEERS, record.data, record.size, out);
    if (!network->config.is_proxied)
        peers_sample(network->peers, count_max - 1, now, out);
}

static void send_records(struct stream *stream, struct now now)
{
    struct buffer items = buffer_init(PEER_RECORDS_MAX * (2 + RECORD_SIZE_MAX));
    network_write_records(stream->network, PEER_RECORDS_MAX, now, &items);
    const struct peer_message message = {.type = PEER_PEERS, .items = {items.data, items.size}};
    if (!items.failed)
        network_send(stream, TRANSPORT_LANE_ANSWER, &message);
    buffer_clear(&items);
}

// Inbound peers are not asked: an attacker can be most of them.
void network_request_records(struct network *network, struct now now)
{
    struct stream *oldest = nullptr;
    if (!mono_is_due(network->request_at, now))
        return;
    for (size_t i = 0; i < network->streams_count; i++) {
        struct stream *stream = network->summaries[i].stream;
        if (stream->kind == STREAM_OUTBOUND && stream->phase == STREAM_OPEN &&
            stream->end.reason == nullptr &&
            (oldest == nullptr || stream->records_requested.ms < oldest->records_requested.ms))
            oldest = stream;
    }
    if (oldest == nullptr || !mono_is_due(mono_after(oldest->records_requested, REQUEST_MS), now))
        return;
    network->request_at = mono_after(now.mono, REQUEST_MS);
    oldest->records_requested = now.mono;
    network_send(oldest, TRANSPORT_LANE_ANSWER, &(struct peer_message){.type = PEER_PEERS});
}

void network_announce_record(struct network *network, struct now now)
{
    for (size_t i = 0; i < network->streams_count; i++) {
        struct stream *stream = network->summaries[i].stream;
        if (stream->phase == STREAM_OPEN && stream->end.reason == nullptr)
            send_records(stream, now);
    }
}

void network_greet(struct stream *stream, const struct node_record *record, struct now now)
{
    if (record != nullptr)
        network_notify_twin(stream->network, record, now);
    stream->is_admitted = admit(stream, record, now);
    network_punch_done(stream->network,
                       record == nullptr ? &stream->dial.key : &record->transport_key);
    if (!stream->is_admitted)
        return;
    stream->records_requested = now.mono;
    network_send_hello(stream, now);
    send_records(stream, now);
}

void network_open_peer(struct stream *stream, struct now now)
{
    struct network *network = stream->network;
    if (!gossip_peer_opened(network->gossip, stream->number)) {
        network_end_bye(stream, PEER_BYE_FULL, "connection refused: no free slot");
        return;
    }
    if (!sync_peer_opened(network->sync, stream->number, now)) {
        gossip_peer_closed(network->gossip, stream->number, now);
        network_end_bye(stream, PEER_BYE_FULL, "connection refused: no free slot");
        return;
    }
    if (stream->kind == STREAM_OUTBOUND)
        sync_peer_set_outbound(network->sync, stream->number);
    stream->phase = STREAM_OPEN;
    stream->turn = network->answers_count;
    network->open_count++;
    peer_borrower_peer_opened(network->borrower);
    network->events.peer_opened(network->events.context, stream->number, now);
    if (stream->round_trip_ms != 0)
        gossip_peer_round_trip(network->gossip, stream->number, stream->round_trip_ms);
}

// Handles the record that the peer sent about itself.
static void identify(struct stream *stream, const struct node_record *record, struct now now)
{
    struct network *network = stream->network;
    if (memcmp(record->transport_key.bytes, transport_peer(stream->transport)->bytes,
               sizeof record->transport_key.bytes) != 0)
        return;
    if (peers_identify(network->peers, stream->number, record) && proves_work(stream, record))
        peers_proved_work(network->peers, stream->number);
    stream->record_seq = record->seq;
    stream->has_address = (record->flags & (RECORD_HAS_IPV4 | RECORD_HAS_IPV6)) != 0;
    struct contact contact = {.key = record->dht_key, .endpoint = record->ipv4};
    contact.id = record_node_id(record);
    if ((record->flags & RECORD_HAS_IPV4) != 0)
        dht_add_connected(network->dht, &contact, now);
    contact.endpoint = record->ipv6;
    if ((record->flags & RECORD_HAS_IPV6) != 0)
        dht_add_connected(network->dht, &contact, now);
}

bool network_receive_record(struct network *network, struct bytes_view bytes,
                            struct node_record *record, struct now now)
{
    // No penalty: clocks differ, and records can expire on their way.
    if (record_verify(bytes.data, bytes.size, network->config.membership, now.wall, record) !=
        RECORD_VALID)
        return false;
    network_add_record_bytes(network, record, bytes.data, bytes.size, now);
    return true;
}

void network_receive_records(struct stream *stream, const struct peer_message *message,
                             struct now now)
{
    struct bytes_view item;
    if (network_receive_twin(stream, message, now))
        return;
    // Each record costs a signature check. A stalled connection can cause an excess: no fault.
    if (!token_bucket_take(&stream->records, &records_allowed, 1, now.mono))
        return;
    if (message->items.size == 0) // a request
        send_records(stream, now);
    // Only the first record identifies the peer. The others come from third parties, which may
    // falsely claim the peer's key.
    for (size_t offset = 0, i = 0; peer_item_next(message, &offset, &item); i++) {
        struct node_record record;
        if (network_receive_record(stream->network, item, &record, now) && i == 0)
            identify(stream, &record, now);
    }
}

void network_begin_dial(struct network *network, const struct peers_dial *dial, struct now now)
{
    struct stream *stream = network_stream_new(network, STREAM_OUTBOUND, &dial->endpoint, now);
    if (stream == nullptr) {
        peers_failed(network->peers, &dial->key, now);
        return;
    }
    dht_refresh_own(network->dht, now); // only a new record proves this node to its twin
    stream->dial = *dial;
    network->dialled++;
    network->events.connect(network->events.context, stream->number, &dial->endpoint, false);
}

void network_dial(struct network *network, struct now now)
{
    struct peers_dial dial;
    network_punch(network, now);
    network->wants_dial = false;
    for (unsigned i = 0; i < DIALS_ONCE && network->streams_count < STREAMS_MAX; i++) {
        if (!peers_next_dial(network->peers, now, &dial))
            return;
        network_begin_dial(network, &dial, now);
    }
}

void network_peers_tick(struct network *network, struct now now)
{
    uint32_t number;
    while (peers_next_drop(network->peers, now, &number))
        evict(network, number, PEER_BYE_NOT_NEEDED);
    network->wants_dial = true;
}
