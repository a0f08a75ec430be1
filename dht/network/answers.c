// Requests of peers: their queues, and the answers.
//
// All answers share one upload rate, so that new shares do not wait behind them
// (docs/protocol/p2p.md, Room on the up-link).
//
// A connection sends urgent messages first, but sent data can queue once more in the home router,
// where a share cannot overtake answers to other peers. While answers are sent, the node therefore
// pings peers. If hardly any ping returns at its usual speed, the router's queue is long, and the
// rate falls.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "dht/network/state.h"
#include "node/base/memory.h"

#define ROUND_MS 200  // minimum time between two evaluations
#define PAUSE_MS 2000 // after a pause this long, old pings do not count
#define BURST_MS 50   // the burst is what the rate allows in this time
// A read is retried after this time even without network_disk_answered, for example while a damaged
// header is fetched.
#define DISK_MS  1000
#define RATE_MIN (64 << 10)
#define RATE_MAX (128 << 20)

enum uplink { UPLINK_UNKNOWN, UPLINK_FREE, UPLINK_FULL };

// Peers without pending answers serve as witnesses: only answers to other peers can delay their
// pings.
static bool is_witness(const struct stream *stream, struct now now)
{
    return stream->phase == STREAM_OPEN && stream->end.reason == nullptr &&
           stream->requests == nullptr && now.mono.ms - stream->answered.ms >= PAUSE_MS &&
           transport_round_trip_ms(stream->transport) != 0;
}

// A single peer may be slow for its own reasons, or delay its pongs. If a quarter of the pings are
// fast, the up-link is free.
static enum uplink judge(struct stream *const *witnesses, size_t all, struct now now)
{
    size_t late = 0;
    size_t quick = 0;
    for (size_t i = 0; i < all; i++) {
        enum gossip_pong pong = gossip_pong_of(witnesses[i]->transport, now);
        late += pong == GOSSIP_PONG_LATE;
        quick += pong == GOSSIP_PONG_QUICK;
    }
    if (4 * quick >= all)
        return UPLINK_FREE;
    return 4 * late > 3 * all ? UPLINK_FULL : UPLINK_UNKNOWN;
}

static struct token_limit limit_of(const struct upload *upload)
{
    int64_t burst = upload->rate * BURST_MS / 1000;
    return (struct token_limit){(double)upload->rate, 1000, (double)burst};
}

// The rate changes in large steps until the up-link is saturated for the first time, then in small
// ones. With few witnesses, a single late ping is ignored: a real queue delays the next one, too.
static void adapt(struct upload *upload, enum uplink uplink)
{
    const struct token_limit before = limit_of(upload);
    bool is_full = uplink == UPLINK_FULL;
    if (is_full && upload->is_late) {
        upload->rate -= upload->rate / (upload->was_full ? 4 : 2);
        upload->was_full = true;
    } else if (!is_full && upload->was_short) {
        upload->rate += upload->rate / (upload->was_full ? 16 : 4);
    }
    upload->is_late = is_full;
    upload->rate = upload->rate < RATE_MIN ? RATE_MIN : upload->rate;
    upload->rate = upload->rate > RATE_MAX ? RATE_MAX : upload->rate;
    upload->was_short = false;
    // The bytes available now stay the same.
    token_bucket_charge(&upload->bytes, &before, limit_of(upload).burst - before.burst);
}

static void look(struct network *network, struct now now)
{
    struct upload *upload = &network->upload;
    int64_t passed_ms = now.mono.ms - upload->looked.ms;
    if (passed_ms < ROUND_MS)
        return;
    struct stream *witnesses[STREAMS_MAX];
    size_t count = network_witnesses(network, is_witness, now, witnesses);
    if (passed_ms < PAUSE_MS) {
        enum uplink uplink = judge(witnesses, count, now);
        if (uplink == UPLINK_UNKNOWN)
            return;
        adapt(upload, uplink);
    }
    upload->looked = now.mono;
    for (size_t i = 0; i < count; i++) {
        transport_ping(witnesses[i]->transport, now);
        network_touch(witnesses[i]);
    }
    network_write_all(network, now);
}

// Whether the upload rate allows another answer now. If not, the network wakes up when it does.
static bool may_answer(struct network *network, struct now now)
{
    struct upload *upload = &network->upload;
    look(network, now);
    const struct token_limit limit = limit_of(upload);
    struct mono_time when;
    if (token_bucket_is_ready(&upload->bytes, &limit, now.mono, &when))
        return true;
    upload->was_short = true;
    network->wake_at = mono_min(network->wake_at, when);
    return false;
}

static void remove_first(struct stream *stream)
{
    struct stored_request *request = stream->requests;
    serve_drop_draft(&stream->serve);
    stream->requests = request->next;
    stream->network->requests_count--;
    stream->requests_count--;
    stream->requests_bytes -= request->size;
    free(request);
}

void network_requests_free(struct stream *stream)
{
    while (stream->requests != nullptr)
        remove_first(stream);
}

// A full queue is no fault. If our disk or line is slow, the peer gives up its oldest requests and
// sends new ones.
void network_receive_request(struct stream *stream, uint8_t type, const uint8_t *data, size_t size)
{
    while (stream->requests != nullptr && (stream->requests_count == SERVE_QUEUE_MAX ||
                                           stream->requests_bytes + size > REQUESTS_MAX))
        remove_first(stream);
    struct stored_request *request = memory_resize(nullptr, 1, sizeof *request + size);
    *request = (struct stored_request){.type = type, .size = size};
    memcpy(request->data, data, size);
    struct stored_request **last = &stream->requests;
    while (*last != nullptr)
        last = &(*last)->next;
    *last = request;
    stream->requests_count++;
    stream->requests_bytes += size;
    stream->network->requests_count++;
}

static size_t answers_size(const struct network *network)
{
    size_t size = 0;
    for (size_t i = 0; i < network->streams_count; i++)
        size += network->summaries[i].stream->answer_size;
    return size;
}

// Only one answer per peer at a time; the next one waits until the last has left completely.
static bool is_ready(struct stream *stream, struct now now)
{
    struct mono_time when;
    if (stream->requests == nullptr || stream->phase != STREAM_OPEN ||
        stream->end.reason != nullptr || transport_has_output(stream->transport) ||
        stream->queued >= NETWORK_WRITE_QUEUED)
        return false;
    if (stream->serve.draft != nullptr && !mono_is_due(stream->disk_until, now))
        when = stream->disk_until;
    else if (serve_is_allowed(&stream->serve, now, &when))
        return true;
    stream->network->wake_at = mono_min(stream->network->wake_at, when);
    return false;
}

static void send_answer(struct stream *stream, enum peer_message_type type,
                        const struct buffer *out)
{
    enum transport_lane lane =
        out->size > FRAME_PAYLOAD_MAX ? TRANSPORT_LANE_BULK : TRANSPORT_LANE_ANSWER;
    if (out->failed ||
        !transport_send(stream->transport, lane, (uint8_t)type, out->data, out->size))
        return;
    stream->answer_size = out->size;
    struct upload *upload = &stream->network->upload;
    const struct token_limit limit = limit_of(upload);
    token_bucket_charge(&upload->bytes, &limit, (double)out->size);
    network_count_sent(stream->network, type, out->size);
}

// Answers the peer's oldest request. It stays in the queue while a read waits for the disk.
static void answer(struct stream *stream, struct now now)
{
    const struct stored_request *request = stream->requests;
    struct peer_message message;
    enum peer_message_type type;
    stream->answered = now.mono;
    network_touch(stream);
    struct buffer out = buffer_init(PEER_ANSWER_BYTES_MAX + FRAME_PAYLOAD_MAX);
    bool is_request = peer_message_decode(request->type, request->data, request->size, &message);
    assert(is_request); // requests are decoded on arrival
    if (serve_answer(stream->network->config.chain, &message, &stream->serve, &type, &out) ==
        FOUND_YES) {
        send_answer(stream, type, &out);
        remove_first(stream);
    } else {
        stream->disk_until = mono_after(now.mono, DISK_MS);
    }
    buffer_clear(&out);
}

// The peer that was answered longest ago, or nullptr if no peer can be answered now. Peers with few
// requests do not wait behind nodes that sync.
static struct stream *next_ready(struct network *network, struct now now)
{
    struct stream *next = nullptr;
    for (size_t i = 0; i < network->streams_count && network->requests_count > 0; i++) {
        struct stream *stream = network->summaries[i].stream;
        if ((next == nullptr || stream->turn < next->turn) && is_ready(stream, now))
            next = stream;
    }
    return next;
}

void network_answers_resume(struct network *network)
{
    for (size_t i = 0; i < network->streams_count && network->requests_count > 0; i++)
        network->summaries[i].stream->disk_until = network->now.mono;
}

void network_answer_all(struct network *network, struct now now)
{
    size_t given = 0;
    struct stream *stream = next_ready(network, now);
    while (stream != nullptr && answers_size(network) < ANSWERS_MAX && may_answer(network, now)) {
        if (given >= ANSWERS_TURN) {
            network->wake_at = now.mono;
            return;
        }
        answer(stream, now);
        given += stream->answer_size;
        stream->turn = ++network->answers_count;
        network_write_all(network, now);
        stream = next_ready(network, now);
    }
}
