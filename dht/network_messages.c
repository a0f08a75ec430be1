// Messages of peers: rate limits, validation, dispatch to the engines, and answers to requests.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "dht/network_state.h"
#include "node/base/memory.h"

#define BYTES_PER_FRAME 512 // frames of at least this size are limited by bytes, not by count
#define UNKNOWN_COST    8   // of a message of unknown type, counted in small frames
// Limit for answers and for links: one object of the largest size.
#define ARRIVING_BYTES_MAX (PEER_ANSWER_BYTES_MAX + 256)

static const struct token_limit messages_allowed = {.count = 2000, .per_ms = 1000, .burst = 4000};
static const struct token_limit verdicts_allowed = {.count = 200, .per_ms = 1000, .burst = 1000};
static const struct token_limit blocks_allowed = {.count = 1, .per_ms = 2000, .burst = 30};

static unsigned *expected(struct stream *stream, enum peer_message_type answer)
{
    return &stream->expected[answer - PEER_HELLO];
}

static void on_delivered(void *context, uint32_t peer, const struct hash256 *id, struct now now)
{
    struct network *network = context;
    (void)id;
    peers_delivered(network->peers, peer, now);
    network->silent_at.ms = now.mono.ms + NETWORK_SILENT_MS;
}

static void on_block(void *context, const struct hash256 *id, const struct chain_block *block)
{
    const struct network *network = context;
    network->events.block_arrived(network->events.context, id, block);
}

void network_make_gossip(struct network *network)
{
    const struct gossip_config config = {.chain = network->config.chain,
                                         .events = {.context = network,
                                                    .send = network_send_shared,
                                                    .fault = network_fault,
                                                    .delivered = on_delivered,
                                                    .block_arrived = on_block},
                                         .seen_max = network->config.gossip_seen_max};
    network->gossip = gossip_new(&network->env, &config);
}

static void on_phase(void *context, enum sync_phase phase, struct now now)
{
    struct network *network = context;
    if (phase == SYNC_DONE)
        network->was_synced = true;
    network->events.sync_changed(network->events.context, phase, now);
}

static size_t list_voters(void *context, uint32_t peers[SYNC_PEERS_MAX], struct now now)
{
    struct stream *witnesses[STREAMS_MAX];
    size_t count = network_witnesses(context, network_is_clock_witness, now, witnesses);
    count = count < SYNC_PEERS_MAX ? count : SYNC_PEERS_MAX;
    for (size_t i = 0; i < count; i++)
        peers[i] = witnesses[i]->number;
    return count;
}

void network_make_sync(struct network *network)
{
    const struct sync_config config = {.chain = network->config.chain,
                                       .events = {.context = network,
                                                  .send = network_send_shared,
                                                  .fault = network_fault,
                                                  .phase_changed = on_phase,
                                                  .voters = list_voters}};
    network->sync = sync_new(&network->env, &config);
}

bool network_is_arriving(const struct stream *stream)
{
    for (unsigned i = 0; i < ARRIVING_COUNT; i++) {
        if (stream->arriving[i] > 0)
            return true;
    }
    return false;
}

void network_arrived(struct stream *stream, enum arriving what)
{
    size_t *blocks = stream->network->blocks_arriving;
    blocks[COIN_OWN] -= what == ARRIVING_BLOCK && stream->arriving[what] > 0;
    blocks[COIN_AUX] -= what == ARRIVING_AUX_BLOCK && stream->arriving[what] > 0;
    stream->arriving[what] = 0;
}

static enum arriving arriving_of(unsigned type)
{
    if (type == PEER_BLOCK)
        return ARRIVING_BLOCK;
    if (type == PEER_AUX_BLOCK)
        return ARRIVING_AUX_BLOCK;
    return type == PEER_LINK ? ARRIVING_LINK : ARRIVING_ANSWER;
}

static bool begin_arriving(struct stream *stream, enum arriving what, size_t size, struct now now)
{
    if (!network_is_arriving(stream))
        stream->arriving_since = now.mono;
    stream->arriving[what] = size;
    return true;
}

// Refuses other messages and unrequested answers before memory is allocated. An answer displaces an
// incoming link, which can be requested again.
static bool admits_answer(struct stream *stream, const struct transport_announcement *announcement,
                          struct now now)
{
    if (stream->arriving[ARRIVING_ANSWER] > 0 ||
        *expected(stream, (enum peer_message_type)announcement->type) == 0)
        return false;
    if (stream->arriving[ARRIVING_LINK] + announcement->size > ARRIVING_BYTES_MAX) {
        transport_skip(stream->transport, stream->link_lane);
        network_arrived(stream, ARRIVING_LINK);
    }
    return begin_arriving(stream, ARRIVING_ANSWER, announcement->size, now);
}

static bool admits_link(struct stream *stream, const struct transport_announcement *announcement,
                        struct now now)
{
    if (stream->arriving[ARRIVING_LINK] > 0 ||
        stream->arriving[ARRIVING_ANSWER] + announcement->size > ARRIVING_BYTES_MAX) {
        // Read it and drop it without a penalty.
        unsigned frames = (unsigned)(announcement->size / BYTES_PER_FRAME);
        transport_skip(stream->transport, announcement->lane);
        return token_bucket_take(&stream->messages, &messages_allowed, frames, now.mono);
    }
    stream->link_lane = announcement->lane;
    return begin_arriving(stream, ARRIVING_LINK, announcement->size, now);
}

// Reads the share at the beginning of a BLOCK or AUX_BLOCK. False if it is missing.
static bool read_first_share(const struct transport_announcement *announcement,
                             struct bytes_view *share)
{
    struct reader reader = reader_init(announcement->start, announcement->start_size);
    bool is_array = (read_u8(&reader) & 0xf0) == 0x90;
    uint8_t head = read_u8(&reader);
    share->size = read_u8(&reader);
    if (head == 0xc5)
        share->size = share->size << 8 | read_u8(&reader);
    share->data = read_view(&reader, share->size);
    return !reader.failed && is_array && (head == 0xc4 || head == 0xc5);
}

// A block costs work before it costs memory. The share in front is validated first. The block is
// kept only if that share is valid and meets the coin's target, if our daemon may lack the block,
// and if few other blocks are arriving.
static bool admits_block(struct stream *stream, const struct transport_announcement *announcement,
                         struct now now)
{
    struct network *network = stream->network;
    const struct network_chain *chain = network->config.chain;
    struct peer_message message = {.type = PEER_SHARE};
    enum coin coin = peer_block_coin(announcement->type);
    enum arriving what = arriving_of(announcement->type);
    struct hash256 id;
    if (!read_first_share(announcement, &message.share) || !peer_share_id(&message.share, &id) ||
        !chain->is_plausible(chain->context, &id) ||
        !token_bucket_take(&stream->blocks[coin], &blocks_allowed, 1, now.mono))
        return false;
    if (!chain->has_share(chain->context, &id))
        gossip_receive(network->gossip, stream->number, &message, now);
    if (stream->end.reason != NULL)
        return false;
    if (stream->arriving[what] > 0 || network->blocks_arriving[coin] == BLOCKS_ARRIVING ||
        !chain->awaits_block(chain->context, &id, coin)) {
        transport_skip(stream->transport, announcement->lane);
        return true;
    }
    network->blocks_arriving[coin]++;
    return begin_arriving(stream, what, announcement->size, now);
}

bool network_admits(struct stream *stream, const struct transport_announcement *announcement,
                    struct now now)
{
    if (stream->phase != STREAM_OPEN ||
        announcement->size > peer_message_size_max(announcement->type))
        return false;
    switch (arriving_of(announcement->type)) {
    case ARRIVING_ANSWER:
        return admits_answer(stream, announcement, now);
    case ARRIVING_LINK:
        return admits_link(stream, announcement, now);
    case ARRIVING_BLOCK:
    case ARRIVING_AUX_BLOCK:
        return admits_block(stream, announcement, now);
    case ARRIVING_COUNT:
        break;
    }
    return false;
}

// Opening a small frame costs more than its size suggests, so frames are counted too, pings
// included.
void network_count_frames(struct stream *stream, struct now now)
{
    uint64_t frames = transport_frames_received(stream->transport) - stream->frames;
    uint64_t paid = (transport_bytes_received(stream->transport) - stream->bytes) / BYTES_PER_FRAME;
    stream->frames = transport_frames_received(stream->transport);
    stream->bytes = transport_bytes_received(stream->transport);
    unsigned count = frames > paid ? (unsigned)(frames - paid) : 0;
    if (count > 0 && !token_bucket_take(&stream->messages, &messages_allowed, count, now.mono))
        network_fault(stream->network, stream->number, PEER_FAULT_FLOOD, now);
}

// Valid shares do not count as a flood, even if many arrive at once after a stall: a miner paid for
// each with work.
static void receive_share(struct stream *stream, const struct peer_message *message, struct now now)
{
    struct network *network = stream->network;
    bool is_counted = !network->is_quiet;
    if (is_counted && !token_bucket_take(&stream->verdicts, &verdicts_allowed, 1, now.mono)) {
        network_fault(network, stream->number, PEER_FAULT_FLOOD, now);
        return;
    }
    if (gossip_receive(network->gossip, stream->number, message, now) && is_counted)
        token_bucket_charge(&stream->verdicts, &verdicts_allowed, -1);
}

static void receive_answer(struct stream *stream, const struct peer_message *message,
                           struct now now)
{
    struct network *network = stream->network;
    unsigned *count = expected(stream, message->type);
    if (*count == 0) {
        network_fault(network, stream->number, PEER_FAULT_BAD_ANSWER, now);
        return;
    }
    (*count)--;
    sync_receive(network->sync, stream->number, message, now);
}

static void receive_request(struct stream *stream, uint8_t type, const uint8_t *data, size_t size,
                            struct now now)
{
    if (stream->requests_count == SERVE_QUEUE_MAX || stream->requests_bytes + size > REQUESTS_MAX) {
        network_fault(stream->network, stream->number, PEER_FAULT_FLOOD, now);
        return;
    }
    struct stored_request *request = memory_resize(NULL, 1, sizeof *request + size);
    *request = (struct stored_request){.type = type, .size = size};
    memcpy(request->data, data, size);
    struct stored_request **last = &stream->requests;
    while (*last != NULL)
        last = &(*last)->next;
    *last = request;
    stream->requests_count++;
    stream->requests_bytes += size;
    stream->network->requests_count++;
}

static void receive_hello(struct stream *stream, const struct peer_message *message, struct now now)
{
    stream->tip = message->tip;
    network_receive_clock(stream, message->time, now);
    network_receive_switch(stream, message->switch_height, now);
    if (stream->phase == STREAM_GREETING)
        network_open_peer(stream, now);
    if (stream->phase == STREAM_OPEN)
        sync_receive(stream->network->sync, stream->number, message, now);
}

static void receive_bye(struct stream *stream, const struct peer_message *message)
{
    static const char *const reasons[] = {
        [PEER_BYE_STOPPING] = "peer is shutting down",
        [PEER_BYE_FULL] = "peer has no free slot",
        [PEER_BYE_EVICTED] = "peer gave the slot to another node",
        [PEER_BYE_BANNED] = "peer has banned this node",
        [PEER_BYE_DUPLICATE] = "duplicate connection",
        [PEER_BYE_NOT_NEEDED] = "peer prefers other nodes",
        [PEER_BYE_UNKNOWN] = "closed by the peer",
    };
    network_end(stream, reasons[message->bye]);
}

static void dispatch(struct stream *stream, const struct peer_message *message,
                     const struct bytes_view *bytes, struct now now)
{
    switch (message->type) {
    case PEER_HELLO:
        receive_hello(stream, message, now);
        return;
    case PEER_SHARE:
    case PEER_LINK:
        receive_share(stream, message, now);
        return;
    case PEER_HAVE:
    case PEER_WANT:
    case PEER_CHOKE:
    case PEER_UNCHOKE:
    case PEER_BLOCK:
    case PEER_AUX_BLOCK:
        gossip_receive(stream->network->gossip, stream->number, message, now);
        return;
    case PEER_GET_LINKS:
    case PEER_GET_HEADERS:
    case PEER_GET_BODIES:
    case PEER_GET_SHARES:
    case PEER_GET_LOOSE:
        receive_request(stream, (uint8_t)message->type, bytes->data, bytes->size, now);
        return;
    case PEER_LINKS:
    case PEER_HEADERS:
    case PEER_BODIES:
    case PEER_SHARES:
    case PEER_LOOSE:
        receive_answer(stream, message, now);
        return;
    case PEER_PEERS:
        network_receive_records(stream, message, now);
        return;
    case PEER_BYE:
        receive_bye(stream, message);
        return;
    case PEER_TYPES_END:
        return;
    }
}

void network_receive_message(struct stream *stream, uint8_t type, const uint8_t *data, size_t size,
                             struct now now)
{
    struct network *network = stream->network;
    struct peer_message message;
    const struct bytes_view bytes = {data, size};
    if (size > FRAME_PAYLOAD_MAX)
        network_arrived(stream, arriving_of(type));
    if (peer_message_size_max(type) == 0) {
        if (!token_bucket_take(&stream->messages, &messages_allowed, UNKNOWN_COST, now.mono))
            network_fault(network, stream->number, PEER_FAULT_FLOOD, now);
        return;
    }
    network->traffic[type - PEER_HELLO].messages_received++;
    network->traffic[type - PEER_HELLO].bytes_received += size;
    if (!peer_message_decode(type, data, size, &message)) {
        network_fault(network, stream->number, PEER_FAULT_MALFORMED, now);
        return;
    }
    bool is_first = stream->phase == STREAM_GREETING;
    if (is_first && message.type != PEER_HELLO && message.type != PEER_BYE) {
        network_fault(network, stream->number, PEER_FAULT_OUT_OF_ORDER, now);
        return;
    }
    dispatch(stream, &message, &bytes, now);
}

// Upload rate.
//
// Limits the upload rate of answers, so that new shares do not wait behind them (docs/p2p.md, Room
// on the up-link).
//
// A connection sends urgent messages first, but sent data can queue once more in the home router,
// where a share cannot overtake answers to other peers. While answers are sent, the node therefore
// pings peers. If hardly any ping returns at its usual speed, the router's queue is long, and the
// rate falls.

#define ROUND_MS 200  // minimum time between two evaluations
#define PAUSE_MS 2000 // after a pause this long, old pings do not count
#define LATE_MS  60   // a ping this much slower than the fastest of its connection is late
#define BURST_MS 50   // of the rate, available at once
#define RATE_MIN (64 << 10)
#define RATE_MAX (128 << 20)

enum uplink { UPLINK_UNKNOWN, UPLINK_FREE, UPLINK_FULL };

// Peers without pending answers serve as witnesses: only answers to other peers can delay their
// pings.
static bool is_witness(const struct stream *stream, struct now now)
{
    return stream->phase == STREAM_OPEN && stream->end.reason == NULL && stream->requests == NULL &&
           now.mono.ms - stream->answered.ms >= PAUSE_MS &&
           transport_round_trip_ms(stream->transport) != 0;
}

// A single peer may be slow for its own reasons, or delay its pongs. If a quarter of the pings are
// fast, the up-link is free.
static enum uplink judge(struct stream *const *witnesses, size_t all, struct now now)
{
    size_t late = 0;
    size_t quick = 0;
    for (size_t i = 0; i < all; i++) {
        const struct transport *transport = witnesses[i]->transport;
        bool is_late = transport_delay_ms(transport, now) > LATE_MS;
        late += is_late;
        quick += !is_late && !transport_awaits_pong(transport);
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
    stream->requests = request->next;
    stream->network->requests_count--;
    stream->requests_count--;
    stream->requests_bytes -= request->size;
    free(request);
}

void network_requests_free(struct stream *stream)
{
    while (stream->requests != NULL)
        remove_first(stream);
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
    if (stream->requests == NULL || stream->phase != STREAM_OPEN || stream->end.reason != NULL ||
        transport_has_output(stream->transport) || stream->queued >= NETWORK_WRITE_QUEUED)
        return false;
    if (serve_is_allowed(&stream->serve, now, &when))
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

// The request stays first if the disk did not respond in time.
static void answer(struct stream *stream, struct now now)
{
    const struct stored_request *request = stream->requests;
    struct peer_message message;
    enum peer_message_type type;
    struct buffer out;
    stream->answered = now.mono;
    network_touch(stream);
    buffer_init(&out, PEER_ANSWER_BYTES_MAX + FRAME_PAYLOAD_MAX);
    bool is_request = peer_message_decode(request->type, request->data, request->size, &message);
    assert(is_request); // requests are decoded on arrival
    if (serve_answer(stream->network->config.chain, &message, &stream->serve, &type, &out)) {
        send_answer(stream, type, &out);
        remove_first(stream);
    }
    buffer_clear(&out);
}

// The peer that was answered longest ago, or NULL if no peer can be answered now. Peers with few
// requests do not wait behind nodes that sync.
static struct stream *next_ready(struct network *network, struct now now)
{
    struct stream *next = NULL;
    for (size_t i = 0; i < network->streams_count && network->requests_count > 0; i++) {
        struct stream *stream = network->summaries[i].stream;
        if ((next == NULL || stream->turn < next->turn) && is_ready(stream, now))
            next = stream;
    }
    return next;
}

void network_answer_all(struct network *network, struct now now)
{
    size_t given = 0;
    struct stream *stream = next_ready(network, now);
    while (stream != NULL && answers_size(network) < ANSWERS_MAX && may_answer(network, now)) {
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
