#include "tests/sim/wire_tap.h"

#include "dht/network/state.h"
#include "dht/transport/state.h"

// An inbound connection comes from any port.
static const struct host *host_of(const struct swarm_node *node, const struct stream *stream)
{
    return sim_find(node->swarm->sim, &(struct endpoint){stream->endpoint.address, SIM_PORT});
}

// False if the node has no tap.
static bool tap(const struct transport *transport, struct wire_message message)
{
    const struct stream *stream = transport->context;
    struct swarm_node *node = stream->network->events.context;
    if (node->tap == nullptr)
        return false;
    message.peer = stream->number;
    message.to = host_of(node, stream);
    node->tap(node, &message);
    return true;
}

// The linker sets these names. NOLINTBEGIN(bugprone-reserved-identifier)
bool __real_transport_send(struct transport *transport, enum transport_lane lane, uint8_t type,
                           const void *data, size_t size);
bool __wrap_transport_send(struct transport *transport, enum transport_lane lane, uint8_t type,
                           const void *data, size_t size);
bool __real_transport_send_shared(struct transport *transport, enum transport_lane lane,
                                  uint8_t type, struct shared_bytes *bytes);
bool __wrap_transport_send_shared(struct transport *transport, enum transport_lane lane,
                                  uint8_t type, struct shared_bytes *bytes);

bool __wrap_transport_send(struct transport *transport, enum transport_lane lane, uint8_t type,
                           const void *data, size_t size)
{
    const struct wire_message message = {.lane = lane, .type = type, .data = data, .size = size};
    return tap(transport, message) || __real_transport_send(transport, lane, type, data, size);
}

bool __wrap_transport_send_shared(struct transport *transport, enum transport_lane lane,
                                  uint8_t type, struct shared_bytes *bytes)
{
    const struct wire_message message = {
        .lane = lane, .type = type, .data = bytes->data, .size = bytes->size};
    return tap(transport, message) || __real_transport_send_shared(transport, lane, type, bytes);
}

void wire_tap_send(struct swarm_node *node, const struct wire_message *message)
{
    struct stream *stream = network_stream(node->network, message->peer);
    if (stream == nullptr)
        return;
    network_touch(stream);
    __real_transport_send(stream->transport, message->lane, message->type, message->data,
                          message->size);
}
// NOLINTEND(bugprone-reserved-identifier)

void wire_tap_flush(struct swarm_node *node)
{
    network_flush(node->network, sim_now(node->host));
    host_wake(node->host);
}

bool wire_tap_next_peer(const struct swarm_node *node, struct wire_message *message)
{
    const struct network *network = node->network;
    for (size_t i = 0; i < network->streams_count; i++) {
        const struct stream *stream = network->summaries[i].stream;
        if (stream->number <= message->peer || stream->phase != STREAM_OPEN)
            continue;
        message->peer = stream->number;
        message->to = host_of(node, stream);
        return true;
    }
    return false;
}
