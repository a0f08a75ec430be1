// A hostile member of the pool: a valid handshake with an identity of its own, a HELLO, then its
// misbehaviour until the connection ends; then again with another identity.
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "dht/gossip/peer_message.h"
#include "dht/transport/transport.h"
#include "node/base/telemetry/log.h"
#include "testnet/common/clock.h"
#include "node/base/memory.h"
#include "tests/support/bad_peer.h"

#define QUEUE_MAX      (1u << 20)
#define PIECE          (256u << 10)
#define READ_SIZE      65536
#define AGAIN_NS       INT64_C(20000000) // delay after a refused connection
#define PUZZLE_TRIES   (1u << 16)
#define DEAF_REQUESTS  12 // fewer than a node accepts at once from one peer
#define SHARE_NONCE_AT 77 // offset in a share: version, then the nonce at the end of the header

struct member {
    struct bad_peer *peer;
    struct identity identity;
    struct transport *transport;
    int fd;
    struct buffer out; // data to send
    bool is_gone;
    bool is_heard;   // any data received
    bool is_welcome; // a frame was received
    int64_t again_ns;
    int64_t since_ns;
    uint64_t told; // messages sent on this connection
};

static bool tell(struct member *member, uint8_t type, const void *data, size_t size)
{
    if (!transport_send(member->transport, TRANSPORT_LANE_URGENT, type, data, size))
        return false;
    member->told++;
    member->peer->tally.messages++;
    return true;
}

static bool say(struct member *member, const struct peer_message *message)
{
    struct buffer out = buffer_init(1u << 20);
    peer_message_encode(message, &out);
    bool is_told = tell(member, (uint8_t)message->type, out.data, out.size);
    buffer_clear(&out);
    return is_told;
}

// An id that is impossible for a share.
static struct hash256 make_id(const struct member *member)
{
    struct hash256 id;
    env_random_bytes(member->peer->env, id.bytes, sizeof id.bytes);
    memset(id.bytes + 24, 0xff, 8);
    return id;
}

static bool say_junk(struct member *member)
{
    const struct hash256 id = make_id(member);
    const struct peer_message message = {.type = PEER_HAVE, .ids = {id.bytes, sizeof id.bytes}};
    return say(member, &message);
}

static bool ask_much(struct member *member)
{
    const struct hash256 nowhere = {};
    const struct peer_message message = {.type = PEER_GET_LINKS,
                                         .request = (uint32_t)member->told,
                                         .max = CHAIN_SKELETONS_MAX,
                                         .ids = {nowhere.bytes, sizeof nowhere.bytes}};
    return member->told < DEAF_REQUESTS && say(member, &message);
}

// Whether the rate allows another message.
static bool is_due(const struct member *member)
{
    double elapsed_s = (double)(clock_mono_ns() - member->since_ns) / 1e9;
    return (double)member->told < elapsed_s * (double)member->peer->rate;
}

static void misbehave(struct member *member)
{
    switch (member->peer->way) {
    case BAD_JUNK:
        while (is_due(member) && say_junk(member))
            continue;
        return;
    case BAD_DEAF:
        while (ask_much(member))
            continue;
        return;
    case BAD_GREET:
    case BAD_FORGE: // reacts to received shares
    case BAD_WAYS_COUNT:
        return;
    }
}

// The same share with another nonce, and therefore without work.
static void forge(struct member *member, const struct peer_message *heard)
{
    uint8_t share[CHAIN_SHARE_MAX];
    if (heard->share.size > sizeof share || heard->share.size < SHARE_NONCE_AT + 4)
        return;
    memcpy(share, heard->share.data, heard->share.size);
    share[SHARE_NONCE_AT]++;
    const struct peer_message forged = {.type = PEER_SHARE, .share = {share, heard->share.size}};
    say(member, &forged);
}

static void answer(struct member *member, const struct peer_message *heard)
{
    if (heard->type == PEER_HAVE) {
        const struct peer_message want = {.type = PEER_WANT, .ids = heard->ids};
        say(member, &want);
    } else if (heard->type == PEER_SHARE || heard->type == PEER_LINK) {
        forge(member, heard);
    }
}

static void on_opened(void *, const struct node_record *, struct now)
{
}

static void on_received(void *context, uint8_t type, const uint8_t *data, size_t size, struct now)
{
    struct member *member = context;
    struct peer_message heard;
    if (!member->is_welcome) {
        member->is_welcome = true;
        member->since_ns = clock_mono_ns();
        member->peer->tally.handshakes++;
    }
    if (!peer_message_decode(type, data, size, &heard))
        return;
    if (heard.type == PEER_BYE)
        member->peer->tally.bans += heard.bye == PEER_BYE_BANNED;
    else if (member->peer->way == BAD_FORGE)
        answer(member, &heard);
}

static bool on_admits(void *, const struct transport_announcement *)
{
    return true;
}

static void on_closed(void *context, enum transport_close, struct now)
{
    struct member *member = context;
    member->is_gone = true;
}

static const struct transport_events events = {on_opened, on_received, on_admits, on_closed};

static void make_transport(struct member *member, struct now now)
{
    const struct bad_peer *peer = member->peer;
    struct node_record record;
    uint8_t bytes[RECORD_SIZE_MAX];
    identity_begin(&member->identity, peer->env);
    while (!identity_search(&member->identity, peer->membership.puzzle_bits, PUZZLE_TRIES))
        continue;
    record_init(&record, &member->identity, &peer->membership, (uint64_t)wall_seconds(now.wall),
                now.wall);
    record_sign(&record, &member->identity);
    struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
    record_encode(&record, &out);
    const struct transport_config config = {.env = peer->env,
                                            .membership = &peer->membership,
                                            .identity = &member->identity,
                                            .peer = &peer->key,
                                            .record = bytes,
                                            .record_size = out.size,
                                            .queue_bytes_max = QUEUE_MAX,
                                            .events = &events,
                                            .context = member};
    member->transport = transport_new(&config, now);
    member->is_gone = member->transport == nullptr;
}

static void hear(struct member *member, uint8_t *bytes)
{
    // BAD_DEAF stops reading once the handshake is complete.
    if (member->peer->way == BAD_DEAF && member->is_welcome)
        return;
    long got = bad_peer_receive(member->peer, member->fd, bytes, READ_SIZE);
    member->is_heard = member->is_heard || got > 0;
    if (got > 0)
        transport_receive(member->transport, bytes, (size_t)got, clock_now());
    member->is_gone = member->is_gone || got < 0;
}

static void flush(struct member *member)
{
    if (member->out.size < PIECE)
        transport_pull(member->transport, &member->out, PIECE, clock_now());
    if (member->out.size == 0)
        return;
    long sent = bad_peer_send(member->peer, member->fd, member->out.data, member->out.size);
    if (sent > 0)
        buffer_consume(&member->out, (size_t)sent);
    member->is_gone = member->is_gone || sent < 0;
}

static void begin(struct member *member, struct bad_peer *peer)
{
    static const struct peer_message hello = {.type = PEER_HELLO, .version = PEER_VERSION};
    *member = (struct member){.peer = peer, .fd = bad_peer_dial(peer)};
    if (member->fd < 0)
        return;
    member->out = buffer_init(4u << 20);
    make_transport(member, clock_now());
    if (!member->is_gone)
        say(member, &hello);
}

static void live(struct member *member, uint8_t *bytes)
{
    flush(member);
    hear(member, bytes);
    if (member->is_welcome && !member->is_gone)
        misbehave(member);
    if (transport_next_deadline(member->transport).ms <= clock_now().mono.ms)
        transport_tick(member->transport, clock_now());
}

static void end(struct member *member)
{
    struct bad_peer *peer = member->peer;
    if (member->fd >= 0) {
        transport_free(member->transport);
        buffer_clear(&member->out);
        close(member->fd);
        identity_clear(&member->identity);
        peer->tally.refused += !member->is_heard;
    }
    member->fd = -1;
    if (!member->is_heard || peer->way == BAD_DEAF)
        member->again_ns = clock_mono_ns() + AGAIN_NS * (int64_t)peer->members;
}

static void turn(struct member *member, struct bad_peer *peer, uint8_t *bytes)
{
    if (member->fd < 0 && member->again_ns <= clock_mono_ns())
        begin(member, peer);
    if (member->fd >= 0 && !member->is_gone)
        live(member, bytes);
    if (member->fd < 0 ? member->again_ns <= clock_mono_ns() : member->is_gone)
        end(member);
}

void bad_peer_member(struct bad_peer *peer)
{
    uint8_t *bytes = memory_new(READ_SIZE, 1);
    struct member *members = memory_new(peer->members, sizeof *members);
    for (size_t i = 0; i < peer->members; i++)
        members[i] = (struct member){.peer = peer, .fd = -1};
    while (bad_peer_goes_on(peer)) {
        for (size_t i = 0; i < peer->members; i++)
            turn(&members[i], peer, bytes);
        bool is_alone = peer->members == 1;
        bad_peer_wait(is_alone ? members[0].fd : -1, is_alone && members[0].out.size > 0, 1);
    }
    for (size_t i = 0; i < peer->members; i++)
        end(&members[i]);
    free(members);
    free(bytes);
}
