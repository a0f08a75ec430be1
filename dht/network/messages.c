// Messages of peers: rate limits, validation, and dispatch to the engines.
#include "dht/network/state.h"

#define BYTES_PER_FRAME 512 // frames of at least this size are limited by bytes, not by count
#define UNKNOWN_COST    8   // of a message of unknown type, counted in small frames
// Limit for answers and for links: one object of the largest size.
#define ARRIVING_BYTES_MAX (PEER_ANSWER_BYTES_MAX + 256)

// Traffic above these rates is penalised. A stalled connection delivers a minute's traffic at once,
// so gossip_allowed is high. It only bounds the time that it takes to drop messages.
static const struct token_limit messages_allowed = {.count = 2000, .per_ms = 1000, .burst = 4000};
static const struct token_limit gossip_allowed = {.count = 10000, .per_ms = 1000, .burst = 100000};
// Messages above these rates are dropped without a penalty. Links use the same bucket as shares,
// with a larger burst.
static const struct token_limit verdicts_allowed = {.count = 200, .per_ms = 1000, .burst = 1000};
static const struct token_limit links_allowed = {.count = 200, .per_ms = 1000, .burst = 1100};
static const struct token_limit blocks_allowed = {.count = 1, .per_ms = 2000, .burst = 30};

// False after a fault.
static bool charge_gossip(struct stream *stream, size_t tokens, struct now now)
{
    bool is_allowed = token_bucket_take(&stream->gossip, &gossip_allowed, (double)tokens, now.mono);
    if (!is_allowed)
        network_fault(stream->network, stream->number, PEER_FAULT_FLOOD, now);
    return is_allowed;
}

static unsigned *expected(struct stream *stream, enum peer_message_type answer)
{
    return &stream->expected[answer - PEER_HELLO];
}

static void on_delivered(void *context, uint32_t peer, const struct hash256 *, struct now now)
{
    struct network *network = context;
    peers_delivered(network->peers, peer, now);
    network->silent_at.ms = now.mono.ms + NETWORK_SILENT_MS;
}

static void on_block(void *context, const struct hash256 *id, const struct chain_block *block)
{
    const struct network *network = context;
    network->events.block_arrived(network->events.context, id, block);
}

static enum gossip_pong ping(void *context, uint32_t peer, struct now now)
{
    struct stream *stream = network_stream(context, peer);
    if (stream == nullptr)
        return GOSSIP_PONG_AWAITED;
    enum gossip_pong pong = gossip_pong_of(stream->transport, now);
    transport_ping(stream->transport, now);
    network_touch(stream);
    return pong;
}

void network_make_gossip(struct network *network)
{
    const struct gossip_config config = {.chain = network->config.chain,
                                         .events = {.context = network,
                                                    .send = network_send_shared,
                                                    .fault = network_fault,
                                                    .delivered = on_delivered,
                                                    .block_arrived = on_block,
                                                    .ping = ping},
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
    network->sync = sync_new(&config);
}

bool network_is_arriving(const struct stream *stream)
{
    for (unsigned i = 0; i < ARRIVING_COUNT; i++) {
        if (stream->arriving[i] > 0)
            return true;
    }
    return false;
}

static enum arriving arriving_of(unsigned type)
{
    if (type == PEER_BLOCK)
        return ARRIVING_BLOCK;
    if (type == PEER_AUX_BLOCK)
        return ARRIVING_AUX_BLOCK;
    return type == PEER_LINK || type == PEER_HAND_OVER || type == PEER_EMPTY_BLOCK
               ? ARRIVING_LINK
               : ARRIVING_ANSWER;
}

static bool begin_arriving(struct stream *stream, enum arriving what, size_t size, struct now now)
{
    if (!network_is_arriving(stream))
        stream->arriving_since = now.mono;
    stream->arriving[what] = size;
    return true;
}

static void drop_link(struct stream *stream)
{
    transport_skip(stream->transport, stream->link_lane);
    stream->arriving[ARRIVING_LINK] = 0;
}

// Refuses a large message that is not a requested answer, before memory is allocated. An answer
// displaces an incoming link, which can be requested again.
static bool admits_answer(struct stream *stream, const struct transport_announcement *announcement,
                          struct now now)
{
    if (stream->arriving[ARRIVING_ANSWER] > 0 ||
        *expected(stream, (enum peer_message_type)announcement->type) == 0)
        return false;
    if (stream->arriving[ARRIVING_LINK] + announcement->size > ARRIVING_BYTES_MAX)
        drop_link(stream);
    return begin_arriving(stream, ARRIVING_ANSWER, announcement->size, now);
}

// Reads a message and drops it.
static bool skip(struct stream *stream, const struct transport_announcement *announcement,
                 struct now now)
{
    transport_skip(stream->transport, announcement->lane);
    (void)charge_gossip(stream, announcement->size / BYTES_PER_FRAME, now);
    return true;
}

// A block without transactions uses the memory of a link, and displaces one.
static bool admits_link(struct stream *stream, const struct transport_announcement *announcement,
                        struct now now)
{
    if (announcement->type != PEER_LINK && stream->arriving[ARRIVING_LINK] > 0)
        drop_link(stream);
    if (stream->arriving[ARRIVING_LINK] > 0 ||
        stream->arriving[ARRIVING_ANSWER] + announcement->size > ARRIVING_BYTES_MAX)
        return skip(stream, announcement, now);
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

// Valid shares do not count against the limit of verdicts, even if many arrive at once after a
// stall: a miner paid for each with work.
static void receive_share(struct stream *stream, const struct peer_message *message, struct now now)
{
    struct network *network = stream->network;
    const struct token_limit *limit =
        message->type == PEER_SHARE ? &verdicts_allowed : &links_allowed;
    if (network->is_quiet || !token_bucket_take(&stream->verdicts, limit, 1, now.mono))
        return;
    enum verdict verdict = gossip_receive(network->gossip, stream->number, message, now);
    if (verdict == VERDICT_VALID)
        token_bucket_charge(&stream->verdicts, limit, -1);
    if (verdict == VERDICT_UNKNOWN) // request what it waits for
        sync_poke(network->sync, now);
}

// A peer must show proof of work before its block gets memory, so the share at the start of the
// message is validated first. The block is kept only if that share is valid and meets the coin's
// target, and if our daemon may lack the block.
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
        !chain->is_plausible(chain->context, &id))
        return false;
    if (!token_bucket_take(&stream->blocks[coin], &blocks_allowed, 1, now.mono))
        return skip(stream, announcement, now);
    if (!chain->has_share(chain->context, &id))
        receive_share(stream, &message, now);
    if (stream->end.reason != nullptr)
        return false;
    if (stream->arriving[what] > 0 ||
        !gossip_awaits_block(network->gossip, stream->number, &id, coin)) {
        transport_skip(stream->transport, announcement->lane);
        return true;
    }
    stream->arriving_blocks[coin] = (struct arriving_block){announcement->lane, now.mono};
    return begin_arriving(stream, what, announcement->size, now);
}

// Drops the arriving block that has held the most memory for the longest time, if all blocks of
// this type together use too much. Returns whether it did.
static bool drop_block(struct network *network, enum peer_message_type type, struct now now)
{
    enum coin coin = peer_block_coin(type);
    struct stream *worst = nullptr;
    uint64_t worst_cost = 0;
    size_t total = 0;
    for (size_t i = 0; i < network->streams_count; i++) {
        struct stream *stream = network->summaries[i].stream;
        const struct arriving_block *block = &stream->arriving_blocks[coin];
        if (stream->arriving[arriving_of(type)] == 0)
            continue;
        size_t memory = transport_arriving_memory(stream->transport, block->lane);
        uint64_t cost = memory * (uint64_t)(now.mono.ms - block->since.ms + 1);
        total += memory;
        if (cost > worst_cost) {
            worst = stream;
            worst_cost = cost;
        }
    }
    if (worst == nullptr || total <= BLOCKS_ARRIVING * peer_message_size_max((uint8_t)type))
        return false;
    transport_skip(worst->transport, worst->arriving_blocks[coin].lane);
    worst->arriving[arriving_of(type)] = 0;
    network_touch(worst);
    return true;
}

// Arriving blocks are limited by their memory. With a fixed number of slots, slow senders could
// occupy all slots at no cost.
void network_limit_blocks(const struct stream *stream, struct now now)
{
    while (stream->arriving[ARRIVING_BLOCK] > 0 && drop_block(stream->network, PEER_BLOCK, now))
        continue;
    while (stream->arriving[ARRIVING_AUX_BLOCK] > 0 &&
           drop_block(stream->network, PEER_AUX_BLOCK, now))
        continue;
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
    if (message->type == PEER_HEADERS && message->request == PEER_BORROWER_REQUEST)
        network_receive_loan(stream, message, now);
    else
        sync_receive(network->sync, stream->number, message, now);
}

// A refused block is no fault: this node may lack its prev, or have a newer tip.
static void receive_empty_block(struct stream *stream, const struct bytes_view *bytes,
                                struct now now)
{
    const struct network_chain *chain = stream->network->config.chain;
    const struct chain_block block = {COIN_OWN, bytes->data, bytes->size};
    struct hash256 id;
    if (chain->admit_empty_block != nullptr &&
        token_bucket_take(&stream->empty_blocks, &blocks_allowed, 1, now.mono) &&
        chain->admit_empty_block(chain->context, &block, &id, now))
        on_block(stream->network, &id, &block);
}

static void receive_hello(struct stream *stream, const struct peer_message *message, struct now now)
{
    stream->tip = message->tip;
    stream->capabilities = message->capabilities;
    network_same_chain_receive(stream, now);
    network_receive_clock(stream, message->time, now);
    network_receive_switch(stream, message->switch_level, now);
    if (stream->phase == STREAM_GREETING) {
        network_open_peer(stream, now);
        network_peer_arrived(stream, message->port, now);
    }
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
        network_receive_request(stream, (uint8_t)message->type, bytes->data, bytes->size);
        return;
    case PEER_LINKS:
    case PEER_HEADERS:
    case PEER_BODIES:
    case PEER_SHARES:
    case PEER_LOOSE:
        receive_answer(stream, message, now);
        return;
    case PEER_BORROW:
    case PEER_TEMPLATE:
    case PEER_HAND_OVER:
    case PEER_RECEIPT:
    case PEER_GET_AUX_IDS:
    case PEER_AUX_IDS:
        network_receive_loan(stream, message, now);
        return;
    case PEER_EMPTY_BLOCK:
        receive_empty_block(stream, &message->body, now);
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
        stream->arriving[arriving_of(type)] = 0;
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
    size_t tokens = peer_message_tokens(message.type, size);
    // Chokes are rare. The other messages of gossip count against gossip_allowed instead of the
    // limit for small frames.
    if (tokens > 0 && message.type != PEER_CHOKE && message.type != PEER_UNCHOKE) {
        stream->frames++;
        if (!charge_gossip(stream, tokens, now))
            return;
    }
    dispatch(stream, &message, &bytes, now);
}
