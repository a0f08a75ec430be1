// Streams: accept, connect, read, write and close.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "dht/network/state.h"
#include "node/base/memory.h"
#include "node/base/collections/sorted.h"

#define GOODBYE_SIZE 4096 // data sent before and with BYE
// Time limit for a dial through a proxy. It is longer than the caller's own limit, because only the
// caller can detect that the proxy hangs.
#define PROXIED_MS (NETWORK_PROXY_MS + CONNECT_MS)

// Address by which inbound handshakes are counted. In crowded pools many nodes share one address,
// so each port gets a made-up address of its own, which avoids the limits per address.
static struct ip stranger_of(const struct network *network, const struct endpoint *from)
{
    uint8_t bytes[16] = {0xfd, (uint8_t)(from->port >> 8), (uint8_t)from->port};
    if (!network->config.is_crowded)
        return from->address;
    memcpy(bytes + 3, from->address.bytes, sizeof bytes - 3);
    return ip_v6(bytes);
}

static void leave_half_open(struct stream *stream)
{
    const struct ip counted_as = stranger_of(stream->network, &stream->endpoint);
    if (stream->is_half_open)
        half_open_leave(stream->network->half_open, &counted_as);
    stream->is_half_open = false;
}

static void on_opened(void *context, const struct node_record *record, struct now now)
{
    struct stream *stream = context;
    leave_half_open(stream);
    stream->phase = STREAM_GREETING;
    stream->since = now.mono;
    network_greet(stream, record, now);
}

static void on_received(void *context, uint8_t type, const uint8_t *data, size_t size,
                        struct now now)
{
    struct stream *stream = context;
    if (stream->end.reason == nullptr)
        network_receive_message(stream, type, data, size, now);
}

static bool on_admits(void *context, const struct transport_announcement *announcement)
{
    struct stream *stream = context;
    return stream->end.reason == nullptr &&
           network_admits(stream, announcement, stream->network->now);
}

static void on_closed(void *context, enum transport_close reason, struct now now)
{
    struct stream *stream = context;
    // Only these two results are authenticated, so a third party cannot have forged them.
    if (stream->is_admitted &&
        (reason == TRANSPORT_CLOSE_MALFORMED || reason == TRANSPORT_CLOSE_MESSAGE_REFUSED))
        network_fault(stream->network, stream->number, PEER_FAULT_MALFORMED, now);
    network_end(stream, transport_close_text(reason));
}

static const struct transport_events transport_handlers = {
    .opened = on_opened, .received = on_received, .admits = on_admits, .closed = on_closed};

static bool is_before(const void *item, const void *number)
{
    return ((const struct stream_summary *)item)->number < *(const uint32_t *)number;
}

// Index of this stream, or where it would be inserted.
static size_t index_of(const struct network *network, uint32_t number)
{
    return sorted_index(&number, network->summaries, network->streams_count,
                        sizeof *network->summaries, is_before);
}

struct stream *network_stream(const struct network *network, uint32_t number)
{
    const struct stream_summary *summary = &network->summaries[index_of(network, number)];
    bool is_there =
        summary < network->summaries + network->streams_count && summary->number == number;
    return is_there && summary->stream->end.reason == nullptr ? summary->stream : nullptr;
}

void network_touch(struct stream *stream)
{
    struct network *network = stream->network;
    size_t index = index_of(network, stream->number);
    assert(index < network->streams_count && network->summaries[index].stream == stream);
    network->summaries[index].is_touched = true;
}

void network_touch_all(struct network *network)
{
    for (size_t i = 0; i < network->streams_count; i++)
        network->summaries[i].is_touched = true;
}

struct stream *network_stream_new(struct network *network, enum stream_kind kind,
                                  const struct endpoint *endpoint, struct now now)
{
    if (network->streams_count == STREAMS_MAX)
        return nullptr;
    struct stream *stream = memory_new(1, sizeof *stream);
    stream->network = network;
    stream->number = ++network->numbers_used;
    assert(stream->number != 0); // 2^32 streams
    stream->kind = kind;
    stream->endpoint = *endpoint;
    stream->since = now.mono;
    stream->unsent_since = MONO_NEVER;
    network->summaries[network->streams_count++] =
        (struct stream_summary){.stream = stream, .number = stream->number, .is_touched = true};
    return stream;
}

void network_stream_handshake(struct stream *stream, struct now now)
{
    const struct network *network = stream->network;
    uint8_t record[RECORD_SIZE_MAX];
    struct transport_config config = {.env = &network->env,
                                      .membership = network->config.membership,
                                      .identity = network->config.identity,
                                      .queue_bytes_max = PEER_QUEUE_MAX,
                                      .events = &transport_handlers,
                                      .context = stream};
    if (stream->kind == STREAM_OUTBOUND && !stream->lets_peer_begin) {
        struct buffer out = buffer_init_fixed(record, sizeof record);
        dht_own_record(network->dht, &out, now);
        config.peer = &stream->dial.key;
        config.record = record;
        config.record_size = out.size;
    }
    transport_free(stream->transport);
    stream->transport = transport_new(&config, now);
    stream->phase = STREAM_HANDSHAKE;
    stream->since = now.mono;
}

static struct stream *refuse(const struct network *network, const struct endpoint *from,
                             const char *reason, struct now now)
{
    if (network->events.inbound_refused != nullptr)
        network->events.inbound_refused(network->events.context, from, reason, now);
    return nullptr;
}

// When all handshake slots are in use, replaces the oldest handshake, if it has had its minimum
// time. So idle connections cannot block new peers.
static bool free_handshake_slot(struct network *network, struct now now)
{
    for (size_t i = 0; i < network->streams_count; i++) { // ordered by age
        struct stream *stream = network->summaries[i].stream;
        if (!stream->is_half_open || stream->end.reason != nullptr)
            continue;
        if (now.mono.ms - stream->since.ms < HALF_OPEN_MS)
            return false;
        leave_half_open(stream);
        network_end(stream, "handshake too slow: replaced by a newer one");
        return true;
    }
    return false;
}

struct stream *network_accept(struct network *network, const struct endpoint *from, struct now now)
{
    const struct ip counted_as = stranger_of(network, from);
    // Our own dial may have opened the router for this connection, which then does not prove that
    // this node is reachable.
    bool is_unsolicited = !network_is_punching(network, from);
    if (is_unsolicited)
        network_reached(network, from, now);
    if (network->config.port == 0)
        return nullptr;
    if (!peers_may_accept(network->peers, &from->address, now))
        return refuse(network, from, "connection refused: banned", now);
    enum half_open_verdict verdict = half_open_enter(network->half_open, &counted_as, now.mono);
    if (verdict == HALF_OPEN_FULL && free_handshake_slot(network, now))
        verdict = half_open_enter(network->half_open, &counted_as, now.mono);
    if (verdict != HALF_OPEN_ADMITTED)
        return refuse(network, from, half_open_verdict_text(verdict), now);
    struct stream *stream = network_stream_new(network, STREAM_INBOUND, from, now);
    if (stream == nullptr) {
        half_open_leave(network->half_open, &counted_as);
        return nullptr;
    }
    stream->is_unsolicited = is_unsolicited;
    stream->is_half_open = true;
    stream->opening.is_awaited = true;
    network_stream_handshake(stream, now);
    return stream;
}

void network_stream_connected(struct stream *stream, struct now now)
{
    network_touch(stream);
    network_seed_dialled(stream->network, &stream->endpoint, false);
    if (stream->kind == STREAM_DIAL_BACK) {
        dht_dialled(stream->network->dht, stream->ticket, true, now);
        stream->ticket = 0;
        network_end(stream, "dial-back finished");
    } else if (stream->kind == STREAM_KNOCK) {
        network_knock_connected(stream, now);
    } else {
        network_stream_handshake(stream, now);
    }
}

void network_stream_received(struct stream *stream, const void *data, size_t size, struct now now)
{
    struct bytes_view remainder = {data, size};
    network_touch(stream);
    if (stream->kind == STREAM_KNOCK) {
        network_knock_received(stream, remainder, now);
        return;
    }
    if (stream->opening.is_awaited)
        remainder = network_receive_opening(stream, remainder, now);
    // In hole punching, the dials of both nodes form one connection. Both nodes must count it the
    // same way: as dialled by the one that began the handshake.
    if (stream->lets_peer_begin) {
        stream->lets_peer_begin = false;
        stream->kind = STREAM_INBOUND;
    }
    transport_receive(stream->transport, remainder.data, remainder.size, now);
    network_limit_blocks(stream, now);
    if (stream->end.reason != nullptr)
        return;
    network_count_frames(stream, now);
    throttle_received(&stream->throttle, stream->transport, now);
    uint32_t ms = transport_round_trip_ms(stream->transport);
    if (ms == stream->round_trip_ms || !stream->is_admitted)
        return;
    stream->round_trip_ms = ms;
    peers_round_trip(stream->network->peers, stream->number, ms);
    if (stream->phase == STREAM_OPEN)
        gossip_peer_round_trip(stream->network->gossip, stream->number, ms);
}

void network_end(struct stream *stream, const char *reason)
{
    if (stream->end.reason != nullptr)
        return;
    stream->end.reason = reason;
    stream->network->ending_count++;
}

void network_end_bye(struct stream *stream, enum peer_bye bye, const char *reason)
{
    if (stream->end.reason != nullptr)
        return;
    network_end(stream, reason);
    stream->end.sends_bye = stream->phase == STREAM_GREETING || stream->phase == STREAM_OPEN;
    stream->end.bye = bye;
}

void network_count_sent(struct network *network, enum peer_message_type type, size_t size)
{
    struct network_traffic *traffic = &network->traffic[type - PEER_HELLO];
    traffic->messages_sent++;
    traffic->bytes_sent += size;
}

static bool send_bytes(struct stream *stream, enum transport_lane lane, enum peer_message_type type,
                       struct shared_bytes *bytes)
{
    const struct throttle_message message = {lane, type, bytes};
    network_touch(stream);
    if (!throttle_send(&stream->throttle, stream->transport, &message, stream->network->now))
        return false;
    network_count_sent(stream->network, type, bytes->size);
    return true;
}

bool network_send(struct stream *stream, enum transport_lane lane,
                  const struct peer_message *message)
{
    struct shared_bytes *bytes = peer_message_pack(message);
    bool is_sent = bytes != nullptr && send_bytes(stream, lane, message->type, bytes);
    shared_bytes_release(bytes);
    return is_sent;
}

bool network_send_shared(void *context, uint32_t peer, enum transport_lane lane,
                         enum peer_message_type type, struct shared_bytes *bytes)
{
    struct stream *stream = network_stream(context, peer);
    if (stream == nullptr || stream->phase < STREAM_GREETING ||
        !send_bytes(stream, lane, type, bytes))
        return false;
    enum peer_message_type answer = peer_message_answer(type);
    if (answer != PEER_TYPES_END)
        stream->expected[answer - PEER_HELLO]++;
    return true;
}

void network_stream_write(struct stream *stream, const uint8_t *data, size_t size)
{
    struct network *network = stream->network;
    network->bytes_sent += size;
    stream->queued = network->events.write(network->events.context, stream->number, data, size);
}

static void write_piece(struct stream *stream, size_t size, struct now now)
{
    struct network *network = stream->network;
    uint8_t bytes[WRITE_PIECE + FRAME_SIZE_MAX + TRANSPORT_HANDSHAKE_3];
    assert(size <= WRITE_PIECE);
    struct buffer piece = buffer_init_fixed(bytes, sizeof bytes);
    transport_pull(stream->transport, &piece, size, now);
    if (piece.size > 0)
        stream->queued =
            network->events.write(network->events.context, stream->number, piece.data, piece.size);
}

static void write_stream(struct stream *stream, struct now now)
{
    size_t given = 0;
    if (!transport_has_output(stream->transport))
        throttle_written(&stream->throttle, stream->transport, now);
    while (transport_has_output(stream->transport) && stream->queued < NETWORK_WRITE_QUEUED &&
           given < WRITE_TURN) {
        write_piece(stream, WRITE_PIECE, now);
        given += WRITE_PIECE;
        if (!transport_has_output(stream->transport))
            throttle_written(&stream->throttle, stream->transport, now);
    }
    if (!transport_has_output(stream->transport)) {
        stream->unsent_since = MONO_NEVER;
        stream->answer_size = 0;
        return;
    }
    if (stream->unsent_since.ms == MONO_NEVER.ms)
        stream->unsent_since = now.mono;
    if (stream->queued < NETWORK_WRITE_QUEUED)
        stream->network->wake_at = now.mono;
}

void network_write_all(struct network *network, struct now now)
{
    for (size_t i = 0; i < network->streams_count; i++) {
        if (!network->summaries[i].is_touched)
            continue;
        struct stream *stream = network->summaries[i].stream;
        if (stream->transport != nullptr && stream->end.reason == nullptr)
            write_stream(stream, now);
    }
}

static void send_bye(struct stream *stream, struct now now)
{
    const struct peer_message message = {.type = PEER_BYE, .bye = stream->end.bye};
    if (stream->end.sends_bye && !stream->end.is_gone && transport_is_open(stream->transport) &&
        network_send(stream, TRANSPORT_LANE_URGENT, &message))
        write_piece(stream, GOODBYE_SIZE, now);
}

// Dial-backs, and knocks without a handshake, are not reported as refused connections.
static bool has_spoken(const struct stream *stream)
{
    bool has_begun = stream->opening.is_awaited && stream->opening.size > 0;
    return stream->transport != nullptr &&
           (has_begun || transport_bytes_received(stream->transport) > 0 || !stream->end.is_gone);
}

// Reports a dial that has ended before its handshake was done.
static void end_dial(const struct stream *stream, struct now now)
{
    struct peers *peers = stream->network->peers;
    network_seed_dialled(stream->network, &stream->endpoint,
                         stream->phase == STREAM_CONNECTING && !stream->end.is_replaced);
    if (stream->end.is_postponed)
        peers_postpone(peers, &stream->dial.key, now);
    else if (!stream->is_punch && !stream->end.is_replaced)
        peers_failed(peers, &stream->dial.key, now);
}

// Removes the peer from the engines. This may end other streams, but not this one again.
static void forget_peer(struct stream *stream, struct now now)
{
    struct network *network = stream->network;
    const struct network_chain *chain = network->config.chain;
    uint32_t number = stream->number;
    if (stream->end.is_banned) // first, while peers_view has the peer
        network->events.peer_banned(network->events.context, number, stream->end.reason, now);
    if (stream->is_admitted)
        peers_closed(network->peers, number, now);
    else if (stream->kind == STREAM_OUTBOUND && stream->phase < STREAM_GREETING)
        end_dial(stream, now);
    if (stream->kind == STREAM_KNOCK)
        network_knock_ended(stream, now);
    if (stream->kind == STREAM_DIAL_BACK && stream->ticket != 0)
        dht_dialled(network->dht, stream->ticket, false, now);
    if (stream->kind == STREAM_INBOUND && stream->phase == STREAM_HANDSHAKE && has_spoken(stream))
        refuse(network, &stream->endpoint, stream->end.reason, now);
    if (stream->phase != STREAM_OPEN)
        return;
    gossip_peer_closed(network->gossip, number, now);
    sync_peer_closed(network->sync, number, now);
    peer_borrower_peer_closed(network->borrower, number);
    peer_lender_peer_closed(network->lender, number);
    chain->forget_source(chain->context, number);
    network->events.peer_closed(network->events.context, number, stream->end.reason, now);
}

static void free_stream(struct stream *stream)
{
    if (stream->transport != nullptr) {
        struct transport_stats stats = transport_stats(stream->transport);
        stream->network->bytes_received += stats.bytes_received;
        stream->network->bytes_sent += stats.bytes_sent;
        transport_close(stream->transport);
    }
    if (stream->knock != nullptr)
        stream_knock_clear(stream->knock);
    free(stream->knock);
    network_requests_free(stream);
    transport_free(stream->transport);
    free(stream);
}

static void end_stream(struct network *network, size_t index, struct now now)
{
    struct stream *stream = network->summaries[index].stream;
    send_bye(stream, now);
    size_t after = --network->streams_count - index;
    memmove(&network->summaries[index], &network->summaries[index + 1],
            after * sizeof network->summaries[0]);
    network->ending_count--;
    network->open_count -= stream->phase == STREAM_OPEN;
    network->wants_dial = true;
    leave_half_open(stream);
    // Close a dial-back gracefully: after a reset, the other side might not see which node it came
    // from.
    bool is_graceful = stream->end.sends_bye || stream->kind == STREAM_DIAL_BACK;
    if (!stream->end.is_gone)
        network->events.close(network->events.context, stream->number, is_graceful);
    forget_peer(stream, now);
    free_stream(stream);
}

void network_end_marked(struct network *network, struct now now)
{
    for (size_t i = 0; i < network->streams_count;) {
        if (network->summaries[i].stream->end.reason != nullptr)
            end_stream(network, i, now);
        else
            i++;
    }
}

void network_streams_free(struct network *network)
{
    while (network->streams_count > 0)
        free_stream(network->summaries[--network->streams_count].stream);
}

static struct mono_time hello_deadline(const struct stream *stream)
{
    bool is_told =
        hash_equal(&stream->sent_tip, &stream->network->tip.id) && !network_owes_work(stream);
    if (is_told && llabs(stream->ahead_ms) > CLOCK_APART_MS) // the peer needs our time again
        return mono_after(stream->hello_sent, 6 * HELLO_AGAIN_MS);
    return is_told ? MONO_NEVER : mono_after(stream->hello_sent, HELLO_AGAIN_MS);
}

// Deadline of the stream's current phase.
static struct mono_time patience(const struct stream *stream)
{
    struct mono_time deadline = mono_after(stream->unsent_since, WRITE_STUCK_MS);
    if (network_is_arriving(stream))
        deadline = mono_min(deadline, mono_after(stream->arriving_since, ASSEMBLY_MS));
    if (stream->phase == STREAM_CONNECTING)
        deadline =
            mono_after(stream->since, stream->network->config.is_proxied ? PROXIED_MS : CONNECT_MS);
    if (stream->phase == STREAM_KNOCKING)
        deadline = mono_after(stream->since, TRANSPORT_HANDSHAKE_MS);
    if (stream->phase == STREAM_GREETING)
        deadline = mono_min(deadline, mono_after(stream->since, GREETING_MS));
    return deadline;
}

static const char *impatience_text(const struct stream *stream, struct now now)
{
    if (stream->phase == STREAM_CONNECTING)
        return "connection attempt timed out";
    if (stream->phase == STREAM_KNOCKING)
        return "no answer to a knock";
    if (stream->phase == STREAM_GREETING)
        return "no HELLO received";
    if (now.mono.ms >= mono_after(stream->unsent_since, WRITE_STUCK_MS).ms)
        return "does not read the data sent to it";
    return "did not complete a message in time";
}

// When a stream from the listening port stops waiting for the peer's handshake message 1.
static struct mono_time begin_deadline(const struct stream *stream)
{
    bool is_waiting = stream->lets_peer_begin && stream->phase == STREAM_HANDSHAKE;
    return is_waiting ? mono_after(stream->since, PUNCH_LISTEN_MS) : MONO_NEVER;
}

static void stream_tick(struct stream *stream, struct now now)
{
    if (mono_is_due(begin_deadline(stream), now)) {
        stream->lets_peer_begin = false;
        network_stream_handshake(stream, now);
    }
    if (stream->transport != nullptr &&
        transport_next_deadline(stream->transport).ms <= now.mono.ms)
        transport_tick(stream->transport, now);
    if (stream->end.reason != nullptr)
        return;
    if (patience(stream).ms <= now.mono.ms) {
        stream->network->dial_failures += stream->phase == STREAM_CONNECTING;
        network_end(stream, impatience_text(stream, now));
    } else if (stream->phase == STREAM_OPEN && hello_deadline(stream).ms <= now.mono.ms) {
        network_send_hello(stream, now);
    }
}

void network_streams_tick(struct network *network, struct now now)
{
    for (size_t i = 0; i < network->streams_count; i++) {
        struct stream_summary *summary = &network->summaries[i];
        bool may_be_due = summary->is_touched || summary->deadline.ms <= now.mono.ms;
        if (!may_be_due || summary->stream->end.reason != nullptr)
            continue;
        summary->is_touched = true;
        stream_tick(summary->stream, now);
    }
}

static struct mono_time deadline_of(const struct stream *stream)
{
    struct mono_time deadline = mono_min(patience(stream), begin_deadline(stream));
    if (stream->transport != nullptr)
        deadline = mono_min(deadline, transport_next_deadline(stream->transport));
    if (stream->phase == STREAM_OPEN)
        deadline = mono_min(deadline, hello_deadline(stream));
    return deadline;
}

struct mono_time network_streams_deadline(struct network *network)
{
    struct mono_time deadline = MONO_NEVER;
    for (size_t i = 0; i < network->streams_count; i++) {
        struct stream_summary *summary = &network->summaries[i];
        if (summary->is_touched) {
            const struct stream *stream = summary->stream;
            summary->deadline = deadline_of(stream);
            summary->is_touched = stream->transport != nullptr &&
                                  stream->queued < NETWORK_WRITE_QUEUED &&
                                  transport_has_output(stream->transport);
        }
        deadline = mono_min(deadline, summary->deadline);
    }
    return deadline;
}
