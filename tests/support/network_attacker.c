// The attacker of network_toynet.h. Its data arrives without delay.
#include <assert.h>
#include <string.h>
#include "dht/gossip/peer_message.h"
#include "tests/support/network_toynet.h"

static void on_opened(void *context, const struct node_record *, struct now)
{
    struct net_attacker *attacker = context;
    attacker->is_open = true;
}

static void on_received(void *context, uint8_t type, const uint8_t *, size_t, struct now)
{
    struct net_attacker *attacker = context;
    attacker->messages[type]++;
}

static bool on_admits(void *, const struct transport_announcement *)
{
    return true;
}

static void on_closed(void *, enum transport_close, struct now)
{
}

void net_attacker_write(struct net_attacker *attacker, const void *data, size_t size)
{
    if (attacker->stream != 0 && size > 0)
        network_received(attacker->victim->network, attacker->stream, data, size,
                         attacker->toynet->now);
}

// Exchanges data until neither side has more.
static void flush(struct net_attacker *attacker)
{
    while (transport_has_output(attacker->transport) && attacker->stream != 0) {
        struct buffer out = buffer_init(16u << 20);
        transport_pull(attacker->transport, &out, 1u << 16, attacker->toynet->now);
        net_attacker_write(attacker, out.data, out.size);
        buffer_clear(&out);
    }
}

static void make_transport(struct net_attacker *attacker)
{
    static const struct transport_events events = {on_opened, on_received, on_admits, on_closed};
    struct network_toynet *toynet = attacker->toynet;
    struct node_record record;
    uint8_t bytes[RECORD_SIZE_MAX];
    record_init(&record, &attacker->identity, &attacker->membership,
                (uint64_t)wall_seconds(toynet->now.wall), toynet->now.wall);
    record_sign(&record, &attacker->identity);
    struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
    record_encode(&record, &out);
    const struct transport_config config = {.env = &toynet->env,
                                            .membership = &attacker->membership,
                                            .identity = &attacker->identity,
                                            .peer = &attacker->victim->identity.transport_key,
                                            .record = bytes,
                                            .record_size = out.size,
                                            .queue_bytes_max = 32u << 20,
                                            .events = &events,
                                            .context = attacker};
    attacker->transport = transport_new(&config, toynet->now);
    assert(attacker->transport != nullptr);
}

struct net_attacker *net_attack(struct net_node *victim, const struct membership *membership,
                                const struct endpoint *from)
{
    struct network_toynet *toynet = victim->toynet;
    struct net_attacker *attacker = calloc(1, sizeof *attacker);
    assert(attacker != nullptr && toynet->attackers_count < NET_NODES_MAX);
    size_t index = toynet->attackers_count++;
    toynet->attackers[index] = attacker;
    attacker->toynet = toynet;
    attacker->victim = victim;
    attacker->membership = membership != nullptr ? *membership : toynet->membership;
    attacker->reads = true;
    uint8_t ipv4[4] = {30, (uint8_t)index, 1, 1};
    attacker->endpoint =
        from != nullptr ? *from : (struct endpoint){ip_v4(ipv4), (uint16_t)(50000 + index)};
    simulated_identity(&attacker->identity, &toynet->env);
    make_transport(attacker);
    attacker->stream = network_accepted(victim->network, &attacker->endpoint, toynet->now);
    flush(attacker);
    return attacker;
}

void net_attacker_send(struct net_attacker *attacker, uint8_t type, const void *data, size_t size)
{
    bool is_queued = transport_send(attacker->transport, TRANSPORT_LANE_URGENT, type, data, size);
    assert(is_queued || attacker->is_closed);
    flush(attacker);
}

void net_attacker_say(struct net_attacker *attacker, const struct peer_message *message)
{
    struct buffer out = buffer_init(16u << 20);
    peer_message_encode(message, &out);
    net_attacker_send(attacker, (uint8_t)message->type, out.data, out.size);
    buffer_clear(&out);
}

void net_attacker_hello(struct net_attacker *attacker, const struct chain_tip *tip)
{
    struct peer_message hello = {.type = PEER_HELLO, .version = PEER_VERSION};
    hello.tip = tip != nullptr ? *tip : attacker->victim->chain.tip;
    net_attacker_say(attacker, &hello);
}

void net_attacker_leave(struct net_attacker *attacker)
{
    uint32_t stream = attacker->stream;
    attacker->stream = 0;
    if (stream != 0)
        network_closed(attacker->victim->network, stream, attacker->toynet->now);
}
