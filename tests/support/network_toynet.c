#include "tests/support/network_toynet.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#define NODE_PORT 8400

enum flight_kind {
    FLIGHT_DATAGRAM,
    FLIGHT_CONNECT,
    FLIGHT_CONNECTED,
    FLIGHT_BYTES,
    FLIGHT_CLOSED,
    FLIGHT_POSTPONED
};

struct net_flight {
    enum flight_kind kind;
    size_t from;
    size_t to;
    size_t pipe; // for streams
    size_t size;
    uint8_t data[];
};

// One end of a stream. After it is closed, its node is NET_NODES_MAX.
struct net_end {
    size_t node;
    uint32_t stream;
};

struct net_pipe {
    struct net_end ends[2]; // the caller, then the other side
    bool is_cut;            // data was lost
    bool is_punch;          // from the caller's listening port, and not established yet
};

struct network_toynet *network_toynet_new(uint64_t seed)
{
    struct network_toynet *toynet = calloc(1, sizeof *toynet);
    assert(toynet != nullptr);
    toynet->seeded.state = seed;
    toynet->env = seeded_env(&toynet->seeded);
    toynet->membership.puzzle_bits = IDENTITY_PUZZLE_BITS_TEST;
    toynet->membership.pool_id = seeded_hash(&toynet->seeded);
    toynet->now = SIMULATED_START;
    return toynet;
}

struct now net_now(const struct net_node *node)
{
    struct now now = node->toynet->now;
    now.wall.ms += node->clock_error_ms;
    return now;
}

void network_toynet_free(struct network_toynet *toynet)
{
    for (size_t i = 0; i < toynet->nodes_count; i++) {
        network_free(toynet->nodes[i].network);
        plain_chain_clear(&toynet->nodes[i].chain);
        free(toynet->nodes[i].saved);
    }
    for (size_t i = 0; i < toynet->attackers_count; i++) {
        transport_free(toynet->attackers[i]->transport);
        free(toynet->attackers[i]);
    }
    flights_clear(&toynet->flights);
    free(toynet->pipes);
    seeded_env_clear(&toynet->env);
    free(toynet);
}

// Each node gets a /16 of its own: 20.0.1.1, 20.1.1.1, ...; or all share one address.
static struct endpoint endpoint_of(const struct network_toynet *toynet, size_t index)
{
    uint8_t apart[4] = {20, (uint8_t)index, 1, 1};
    uint8_t together[4] = {127, 0, 0, 1};
    uint16_t port = (uint16_t)(NODE_PORT + (toynet->is_crowded ? index : 0));
    return (struct endpoint){ip_v4(toynet->is_crowded ? together : apart), port};
}

// NET_NODES_MAX if no node has this endpoint.
static size_t index_of(const struct network_toynet *toynet, const struct endpoint *endpoint)
{
    for (size_t i = 0; i < toynet->nodes_count; i++) {
        if (endpoint_equal(&toynet->nodes[i].endpoint, endpoint))
            return i;
    }
    return NET_NODES_MAX;
}

static void fly(struct network_toynet *toynet, const struct net_flight *head, const void *data,
                size_t size)
{
    struct net_flight *flight = malloc(sizeof *flight + size);
    assert(flight != nullptr);
    *flight = *head;
    flight->size = size;
    if (size > 0)
        memcpy(flight->data, data, size);
    if (size > 0 && toynet->watch != nullptr)
        toynet->watch(head->from, head->to, head->kind == FLIGHT_BYTES ? &head->pipe : nullptr,
                      data, size);
    int64_t latency_ms = simulated_latency_ms(head->from, head->to, 5, 55);
    if (head->kind == FLIGHT_CONNECT)
        latency_ms += toynet->nodes[head->from].connect_ms;
    flights_add(&toynet->flights, toynet->now.mono.ms + latency_ms, flight);
}

static size_t new_pipe(struct network_toynet *toynet, size_t from, uint32_t stream, size_t to)
{
    if (toynet->pipes_count == toynet->pipes_capacity) {
        toynet->pipes_capacity = toynet->pipes_capacity == 0 ? 64 : 2 * toynet->pipes_capacity;
        toynet->pipes = realloc(toynet->pipes, toynet->pipes_capacity * sizeof toynet->pipes[0]);
        assert(toynet->pipes != nullptr);
    }
    toynet->pipes[toynet->pipes_count] = (struct net_pipe){.ends = {{from, stream}, {to, 0}}};
    return toynet->pipes_count++;
}

// Finds the pipe and which of its ends this is.
static struct net_pipe *find_pipe(struct network_toynet *toynet, size_t node, uint32_t stream,
                                  unsigned *end)
{
    for (size_t i = toynet->pipes_count; i-- > 0;) {
        for (*end = 0; *end < 2; (*end)++) {
            const struct net_end *at = &toynet->pipes[i].ends[*end];
            if (at->node == node && at->stream == stream && stream != 0)
                return &toynet->pipes[i];
        }
    }
    return nullptr;
}

static struct net_attacker *find_attacker(const struct net_node *node, uint32_t stream)
{
    for (size_t i = 0; i < node->toynet->attackers_count; i++) {
        struct net_attacker *attacker = node->toynet->attackers[i];
        if (attacker->victim == node && attacker->stream == stream && stream != 0)
            return attacker;
    }
    return nullptr;
}

static void on_send(void *context, const struct endpoint *to, const uint8_t *data, size_t size)
{
    struct net_node *node = context;
    size_t index = index_of(node->toynet, to);
    struct net_flight flight = {.kind = FLIGHT_DATAGRAM, .from = node->index, .to = index};
    if (index == NET_NODES_MAX || node->blocks_udp || node->toynet->nodes[index].blocks_udp)
        return;
    node->sent_to |= UINT64_C(1) << index;
    fly(node->toynet, &flight, data, size);
}

static void on_connect(void *context, uint32_t stream, const struct endpoint *to,
                       bool is_from_listener)
{
    struct net_node *node = context;
    size_t index = index_of(node->toynet, to);
    struct net_flight flight = {.kind = FLIGHT_CONNECT, .from = node->index, .to = index};
    node->punches += is_from_listener;
    if (node->is_proxy_down) {
        flight =
            (struct net_flight){.kind = FLIGHT_POSTPONED,
                                .from = node->index,
                                .to = node->index,
                                .pipe = new_pipe(node->toynet, node->index, stream, NET_NODES_MAX)};
        fly(node->toynet, &flight, nullptr, 0);
        return;
    }
    if (index == NET_NODES_MAX)
        return; // the connection attempt stays unanswered
    flight.pipe = new_pipe(node->toynet, node->index, stream, index);
    node->toynet->pipes[flight.pipe].is_punch = is_from_listener && !node->changes_ports;
    if (node->toynet->nodes[index].is_said_open) {
        node->toynet->pipes[flight.pipe].ends[1].node = NET_NODES_MAX;
        flight = (struct net_flight){
            .kind = FLIGHT_CONNECTED, .from = index, .to = node->index, .pipe = flight.pipe};
    }
    fly(node->toynet, &flight, nullptr, 0);
}

static size_t on_write(void *context, uint32_t stream, const uint8_t *data, size_t size)
{
    struct net_node *node = context;
    unsigned end;
    struct net_attacker *attacker = find_attacker(node, stream);
    if (attacker != nullptr) {
        attacker->bytes_to_us += (unsigned)size;
        if (attacker->reads)
            transport_receive(attacker->transport, data, size, node->toynet->now);
        else
            attacker->unread += size;
        return attacker->unread;
    }
    struct net_pipe *pipe = find_pipe(node->toynet, node->index, stream, &end);
    assert(pipe != nullptr);
    if (node->written_ms == 0)
        node->written_ms = node->toynet->now.mono.ms;
    struct net_flight flight = {.kind = FLIGHT_BYTES,
                                .from = node->index,
                                .to = pipe->ends[1 - end].node,
                                .pipe = (size_t)(pipe - node->toynet->pipes)};
    if (flight.to != NET_NODES_MAX)
        fly(node->toynet, &flight, data, size);
    return 0;
}

static void on_close(void *context, uint32_t stream, bool)
{
    struct net_node *node = context;
    unsigned end;
    struct net_attacker *attacker = find_attacker(node, stream);
    if (attacker != nullptr) {
        attacker->is_closed = true;
        attacker->stream = 0;
        return;
    }
    struct net_pipe *pipe = find_pipe(node->toynet, node->index, stream, &end);
    if (pipe == nullptr)
        return; // there was no node to connect to
    struct net_flight flight = {.kind = FLIGHT_CLOSED,
                                .from = node->index,
                                .to = pipe->ends[1 - end].node,
                                .pipe = (size_t)(pipe - node->toynet->pipes)};
    pipe->ends[end].node = NET_NODES_MAX;
    if (flight.to != NET_NODES_MAX)
        fly(node->toynet, &flight, nullptr, 0);
}

static void on_save(void *context, const uint8_t *data, size_t size)
{
    struct net_node *node = context;
    node->saves++;
    node->saved = realloc(node->saved, size);
    assert(node->saved != nullptr);
    memcpy(node->saved, data, size);
    node->saved_size = size;
}

static void on_peer_opened(void *context, uint32_t, struct now now)
{
    struct net_node *node = context;
    node->peers++;
    if (node->opened++ == 0)
        node->opened_ms = now.mono.ms;
}

static void on_peer_closed(void *context, uint32_t, const char *reason, struct now)
{
    struct net_node *node = context;
    assert(node->peers > 0);
    node->peers--;
    node->closed++;
    snprintf(node->reason, sizeof node->reason, "%s", reason);
}

static void on_inbound_refused(void *context, const struct endpoint *, const char *, struct now)
{
    struct net_node *node = context;
    node->strangers++;
}

static void on_peer_banned(void *context, uint32_t, const char *reason, struct now)
{
    struct net_node *node = context;
    node->banned++;
    snprintf(node->reason, sizeof node->reason, "%s", reason);
}

static void on_sync_changed(void *context, enum sync_phase phase, struct now)
{
    struct net_node *node = context;
    node->phase = phase;
}

static void on_clock_wrong(void *context, int64_t, struct now)
{
    struct net_node *node = context;
    node->clock_wrong++;
}

static void on_alone(void *context, struct now)
{
    struct net_node *node = context;
    node->alone++;
}

static void on_address(void *context, const struct endpoint *endpoint, bool is_reachable,
                       struct now now)
{
    struct net_node *node = context;
    node->learned = *endpoint;
    node->was_reachable = is_reachable;
    node->learned_ms = now.mono.ms;
}

static void on_block(void *context, const struct hash256 *, const struct chain_block *block)
{
    struct net_node *node = context;
    node->blocks += block->coin == COIN_OWN;
    node->aux_blocks += block->coin == COIN_AUX;
}

static void on_valid(void *context, const struct new_share *share)
{
    struct net_node *node = context;
    if (node->network != nullptr)
        network_share_became_valid(node->network, share);
}

static void on_moved(void *context)
{
    struct net_node *node = context;
    if (node->network != nullptr)
        network_chain_moved(node->network);
}

static void fill_config(struct net_node *node)
{
    node->config = (struct network_config){
        .identity = &node->identity,
        .membership = &node->membership,
        .chain = &node->chain.table,
        .events = {.context = node,
                   .send_datagram = on_send,
                   .connect = on_connect,
                   .write = on_write,
                   .close = on_close,
                   .save = on_save,
                   .peer_opened = on_peer_opened,
                   .peer_closed = on_peer_closed,
                   .peer_banned = on_peer_banned,
                   .inbound_refused = on_inbound_refused,
                   .sync_changed = on_sync_changed,
                   .alone = on_alone,
                   .clock_wrong = on_clock_wrong,
                   .address_learned = on_address,
                   .block_arrived = on_block},
        .port = node->endpoint.port,
        .has_ipv4 = true,
        .is_crowded = node->toynet->is_crowded,
        .gossip_seen_max = 1024,
        .records_max = 256,
    };
}

struct net_node *net_add(struct network_toynet *toynet)
{
    assert(toynet->nodes_count < NET_NODES_MAX);
    struct net_node *node = &toynet->nodes[toynet->nodes_count];
    node->toynet = toynet;
    node->index = toynet->nodes_count++;
    node->endpoint = endpoint_of(toynet, node->index);
    node->membership = toynet->membership;
    simulated_identity(&node->identity, &toynet->env);
    plain_chain_init(&node->chain, &node->membership.pool_id);
    node->chain.became_valid = on_valid;
    node->chain.moved = on_moved;
    node->chain.context = node;
    fill_config(node);
    return node;
}

void net_start(struct net_node *node)
{
    const struct net_node *first = &node->toynet->nodes[0];
    const struct network_seed seed = {first->endpoint, first->identity.dht_key};
    assert(node->network == nullptr);
    if (node != first && node->config.seeds_count == 0 && node->config.saved == nullptr) {
        node->config.seeds = &seed;
        node->config.seeds_count = 1;
    }
    node->network = network_new(&node->toynet->env, &node->config, net_now(node));
    assert(node->network != nullptr);
    node->config.seeds = nullptr;
    node->config.seeds_count = 0;
}

void net_fill(struct network_toynet *toynet, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        net_start(net_add(toynet));
        net_run(toynet, 100);
    }
}

void net_use_proxy(struct net_node *node, const struct ip *exit)
{
    node->config.is_proxied = true;
    node->config.has_ipv4 = false;
    node->config.port = 0;
    node->is_closed_in = true;
    node->exit = *exit;
}

void net_break_proxy(struct net_node *node)
{
    struct network_toynet *toynet = node->toynet;
    node->is_proxy_down = true;
    for (size_t i = 0; i < toynet->pipes_count; i++) {
        size_t other = toynet->pipes[i].ends[1].node;
        if (toynet->pipes[i].ends[0].node != node->index || other == NET_NODES_MAX)
            continue;
        fly(toynet, &(struct net_flight){FLIGHT_CLOSED, node->index, other, i, 0}, nullptr, 0);
        fly(toynet, &(struct net_flight){FLIGHT_CLOSED, other, node->index, i, 0}, nullptr, 0);
    }
}

void net_kill(struct net_node *node)
{
    struct network_toynet *toynet = node->toynet;
    network_free(node->network);
    node->network = nullptr;
    node->peers = 0;
    for (size_t i = 0; i < toynet->pipes_count; i++) {
        for (unsigned end = 0; end < 2; end++) {
            struct net_pipe *pipe = &toynet->pipes[i];
            if (pipe->ends[end].node != node->index)
                continue;
            struct net_flight flight = {.kind = FLIGHT_CLOSED,
                                        .from = node->index,
                                        .to = pipe->ends[1 - end].node,
                                        .pipe = i};
            pipe->ends[end].node = NET_NODES_MAX;
            if (flight.to != NET_NODES_MAX)
                fly(toynet, &flight, nullptr, 0);
        }
    }
}

void net_stop(struct net_node *node)
{
    network_stop(node->network, net_now(node));
    net_kill(node);
}

static void trace(struct network_toynet *toynet, const struct net_flight *flight)
{
    const uint64_t what[] = {(uint64_t)toynet->now.mono.ms, flight->kind, flight->from, flight->to};
    simulated_trace(&toynet->trace, what, sizeof what);
    simulated_trace(&toynet->trace, flight->data, flight->size);
}

// Simultaneous open: two dials between the same two ports become one connection.
static bool meet_own_dial(struct network_toynet *toynet, const struct net_flight *flight)
{
    struct net_node *node = &toynet->nodes[flight->to];
    struct net_pipe *pipe = &toynet->pipes[flight->pipe];
    for (size_t i = 0; i < toynet->pipes_count && pipe->is_punch; i++) {
        struct net_pipe *own = &toynet->pipes[i];
        if (!own->is_punch || own->ends[0].node != flight->to || own->ends[1].node != flight->from)
            continue;
        const struct net_flight answer = {
            .kind = FLIGHT_CONNECTED, .from = flight->to, .to = flight->from, .pipe = flight->pipe};
        pipe->ends[1] = own->ends[0];
        pipe->is_punch = false;
        *own = (struct net_pipe){{{NET_NODES_MAX, 0}, {NET_NODES_MAX, 0}}, .is_cut = true};
        fly(toynet, &answer, nullptr, 0);
        network_connected(node->network, pipe->ends[1].stream, net_now(node));
        return true;
    }
    return false;
}

static void arrive_at_listener(struct network_toynet *toynet, const struct net_flight *flight)
{
    struct net_node *node = &toynet->nodes[flight->to];
    struct endpoint from = toynet->nodes[flight->from].endpoint;
    if (meet_own_dial(toynet, flight) || node->has_filter)
        return;
    if (toynet->nodes[flight->from].exit.family != IP_NONE)
        from.address = toynet->nodes[flight->from].exit;
    if (!toynet->pipes[flight->pipe].is_punch)
        from.port = (uint16_t)(40000 + flight->pipe % 20000);
    toynet->pipes[flight->pipe].is_punch = false;
    uint32_t stream = node->network == nullptr || node->is_closed_in
                          ? 0
                          : network_accepted(node->network, &from, net_now(node));
    struct net_pipe *pipe = &toynet->pipes[flight->pipe];
    struct net_flight answer = {.kind = stream == 0 ? FLIGHT_CLOSED : FLIGHT_CONNECTED,
                                .from = flight->to,
                                .to = flight->from,
                                .pipe = flight->pipe};
    pipe->ends[1].stream = stream;
    if (stream == 0)
        pipe->ends[1].node = NET_NODES_MAX;
    fly(toynet, &answer, nullptr, 0);
}

static void arrive_at_stream(struct network_toynet *toynet, const struct net_flight *flight)
{
    struct net_pipe *pipe = &toynet->pipes[flight->pipe];
    struct net_node *node = &toynet->nodes[flight->to];
    unsigned end = pipe->ends[0].node == flight->to ? 0 : 1;
    uint32_t stream = pipe->ends[end].stream;
    if (pipe->ends[end].node != flight->to || node->network == nullptr)
        return;
    if (flight->kind == FLIGHT_CONNECTED) {
        network_connected(node->network, stream, net_now(node));
    } else if (flight->kind == FLIGHT_BYTES) {
        network_received(node->network, stream, flight->data, flight->size, net_now(node));
    } else if (flight->kind == FLIGHT_POSTPONED) {
        pipe->ends[end].node = NET_NODES_MAX;
        network_postponed(node->network, stream, net_now(node));
    } else {
        pipe->ends[end].node = NET_NODES_MAX;
        network_closed(node->network, stream, net_now(node));
    }
}

static void arrive(struct network_toynet *toynet, const struct net_flight *flight)
{
    struct net_node *node = &toynet->nodes[flight->to];
    const struct net_node *from = &toynet->nodes[flight->from];
    bool is_stream = flight->kind != FLIGHT_DATAGRAM;
    if (node->side != from->side) {
        if (is_stream)
            toynet->pipes[flight->pipe].is_cut = true;
        return;
    }
    // After a loss, nothing arrives on the stream.
    if (is_stream && toynet->pipes[flight->pipe].is_cut)
        return;
    trace(toynet, flight);
    if (flight->kind == FLIGHT_CONNECT)
        arrive_at_listener(toynet, flight);
    else if (is_stream)
        arrive_at_stream(toynet, flight);
    else if (node->network != nullptr && (!node->has_filter || (node->sent_to >> flight->from & 1)))
        network_datagram(node->network, &from->endpoint, flight->data, flight->size, net_now(node));
}

static struct net_node *next_node(struct network_toynet *toynet)
{
    struct net_node *next = nullptr;
    int64_t first = INT64_MAX;
    for (size_t i = 0; i < toynet->nodes_count; i++) {
        struct net_node *node = &toynet->nodes[i];
        if (node->network == nullptr || network_next_deadline(node->network).ms >= first)
            continue;
        first = network_next_deadline(node->network).ms;
        next = node;
    }
    return next;
}

// Handles one event before `end_ms`. False if there is none.
static bool step(struct network_toynet *toynet, int64_t end_ms)
{
    struct net_node *node = next_node(toynet);
    int64_t tick_ms = node == nullptr ? INT64_MAX : network_next_deadline(node->network).ms;
    void *flight;
    if (!flights_advance(&toynet->flights, &toynet->now, tick_ms, end_ms, &flight))
        return false;
    if (flight != nullptr) {
        arrive(toynet, flight);
        free(flight);
        return true;
    }
    network_tick(node->network, net_now(node));
    return true;
}

void net_run(struct network_toynet *toynet, int64_t ms)
{
    int64_t end_ms = toynet->now.mono.ms + ms;
    unsigned at_once = 0;
    int64_t at_ms = toynet->now.mono.ms;
    while (step(toynet, end_ms)) {
        at_once = toynet->now.mono.ms == at_ms ? at_once + 1 : 0;
        at_ms = toynet->now.mono.ms;
        assert(at_once < 100000); // a deadline that does not move on
    }
    simulated_now_advance(&toynet->now, end_ms);
}
