#include "tests/unit/dht/sync/toynet.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#define STEPS_MAX 4000000

struct toynet_message {
    size_t from, to;
    uint8_t type;
    size_t size;
    uint8_t bytes[];
};

struct now toynet_now(const struct sync_toynet *toynet)
{
    struct now now = {.mono = {toynet->ms}, .wall = {1700000000000 + toynet->ms}};
    return now;
}

struct sync_toynet *toynet_new(size_t count)
{
    struct sync_toynet *toynet = calloc(1, sizeof *toynet);
    assert(toynet != nullptr && count <= TOYNET_NODES_MAX);
    toynet->count = count;
    toynet->ms = TOYNET_START_MS;
    for (size_t i = 0; i < count; i++) {
        struct toynet_node *node = &toynet->nodes[i];
        node->toynet = toynet;
        node->number = i;
        node->latency_ms = 20 + (int64_t)i;
        node->answers_left = -1;
        toy_init(&node->toy, 100 + i);
        node->served = toy_table(&node->toy);
    }
    return toynet;
}

void toynet_free(struct sync_toynet *toynet)
{
    for (size_t i = 0; i < toynet->count; i++) {
        sync_free(toynet->nodes[i].sync);
        assert(toynet->nodes[i].toy.proofs == 0);
        toy_clear(&toynet->nodes[i].toy);
    }
    flights_clear(&toynet->flights);
    free(toynet);
}

static void post(struct sync_toynet *toynet, size_t from, size_t to, uint8_t type,
                 const struct buffer *bytes)
{
    struct toynet_node *node = &toynet->nodes[from];
    struct toynet_message *message = malloc(sizeof *message + bytes->size);
    assert(message != nullptr);
    int64_t start = node->busy_until_ms > toynet->ms ? node->busy_until_ms : toynet->ms;
    if (node->bytes_ms > 0)
        node->busy_until_ms = start + (int64_t)(bytes->size / node->bytes_ms);
    *message = (struct toynet_message){from, to, type, bytes->size};
    if (bytes->size > 0)
        memcpy(message->bytes, bytes->data, bytes->size);
    int64_t sent_ms = node->bytes_ms > 0 ? node->busy_until_ms : toynet->ms;
    flights_add(&toynet->flights, sent_ms + node->latency_ms, message);
}

void toynet_send(struct sync_toynet *toynet, size_t from, size_t to,
                 const struct peer_message *message)
{
    struct buffer out = buffer_init(TRANSPORT_MESSAGE_MAX);
    peer_message_encode(message, &out);
    assert(!out.failed);
    post(toynet, from, to, (uint8_t)message->type, &out);
    buffer_clear(&out);
}

static bool on_send(void *context, uint32_t peer, enum transport_lane lane,
                    enum peer_message_type type, struct shared_bytes *bytes)
{
    struct toynet_node *node = context;
    size_t to = peer - 1;
    assert(to < node->toynet->count && node->is_connected[to] && lane == TRANSPORT_LANE_SHARE);
    if (node->is_full)
        return false;
    struct buffer view = buffer_init_fixed((uint8_t *)(uintptr_t)bytes->data, bytes->size);
    view.size = bytes->size;
    node->requests[type - PEER_HELLO]++;
    node->requests_of[to]++;
    post(node->toynet, node->number, to, (uint8_t)type, &view);
    return true;
}

static void on_fault(void *context, uint32_t peer, enum peer_fault fault, struct now)
{
    struct toynet_node *node = context;
    node->faults[fault]++;
    node->faults_of[peer - 1]++;
    node->last_fault = fault;
}

static void on_phase(void *context, enum sync_phase phase, struct now now)
{
    struct toynet_node *node = context;
    assert(phase != node->phase);
    node->phase = phase;
    node->phase_changes++;
    node->was_fetching = node->was_fetching || phase == SYNC_FETCHING;
    if (phase == SYNC_DONE)
        node->done_ms = now.mono.ms;
}

static size_t list_voters(void *context, uint32_t peers[SYNC_PEERS_MAX], struct now)
{
    const struct toynet_node *node = context;
    size_t count = 0;
    for (size_t i = 0; i < node->toynet->count; i++) {
        if (node->is_connected[i] && node->toynet->nodes[i].has_vote)
            peers[count++] = (uint32_t)i + 1;
    }
    return count;
}

void toynet_add_sync(struct sync_toynet *toynet, size_t number)
{
    struct toynet_node *node = &toynet->nodes[number];
    struct sync_config config = {
        .chain = &node->served,
        .events = {.context = node,
                   .send = on_send,
                   .fault = on_fault,
                   .phase_changed = on_phase,
                   .voters = list_voters},
    };
    node->sync = sync_new(&config);
    assert(node->sync != nullptr);
}

static void greet(struct sync_toynet *toynet, size_t from, size_t to)
{
    struct peer_message hello = {
        .type = PEER_HELLO, .version = PEER_VERSION, .tip = toynet->nodes[from].claim};
    toynet_send(toynet, from, to, &hello);
}

static void become_peer(struct sync_toynet *toynet, size_t of, size_t number)
{
    struct toynet_node *node = &toynet->nodes[of];
    node->is_connected[number] = true;
    if (node->sync == nullptr)
        return;
    bool is_taken = sync_peer_opened(node->sync, (uint32_t)number + 1, toynet_now(toynet));
    assert(is_taken);
}

void toynet_connect(struct sync_toynet *toynet, size_t a, size_t b)
{
    size_t ends[2] = {a, b};
    for (size_t i = 0; i < 2; i++) {
        struct toynet_node *node = &toynet->nodes[ends[i]];
        if (u256_is_zero(&node->claim.work))
            node->claim = toy_tip(&node->toy);
        become_peer(toynet, ends[i], ends[1 - i]);
        greet(toynet, ends[i], ends[1 - i]);
    }
}

void toynet_disconnect(struct sync_toynet *toynet, size_t a, size_t b)
{
    size_t ends[2] = {a, b};
    for (size_t i = 0; i < 2; i++) {
        struct toynet_node *node = &toynet->nodes[ends[i]];
        node->is_connected[ends[1 - i]] = false;
        if (node->sync != nullptr)
            sync_peer_closed(node->sync, (uint32_t)ends[1 - i] + 1, toynet_now(toynet));
    }
}

void toynet_hello(struct sync_toynet *toynet, size_t number)
{
    for (size_t i = 0; i < toynet->count; i++) {
        if (toynet->nodes[number].is_connected[i])
            greet(toynet, number, i);
    }
}

void toynet_tell(struct sync_toynet *toynet, size_t number)
{
    toynet->nodes[number].claim = toy_tip(&toynet->nodes[number].toy);
    toynet_hello(toynet, number);
}

static void answer(struct sync_toynet *toynet, struct toynet_node *node, size_t asker,
                   const struct peer_message *request)
{
    struct serve serve = {};
    enum peer_message_type type;
    if (node->answers_left == 0)
        return;
    node->answers_left -= node->answers_left > 0;
    struct buffer out = buffer_init(TRANSPORT_MESSAGE_MAX);
    bool is_request = serve_answer(&node->served, request, &serve, &type, &out) == FOUND_YES;
    assert(is_request && !out.failed);
    post(toynet, node->number, asker, (uint8_t)type, &out);
    buffer_clear(&out);
}

static void note(struct toynet_node *node)
{
    struct sync_stats stats;
    sync_stats(node->sync, &stats);
    if (stats.memory > node->memory_max)
        node->memory_max = stats.memory;
}

static void deliver(struct sync_toynet *toynet, const struct toynet_message *bytes)
{
    struct toynet_node *node = &toynet->nodes[bytes->to];
    struct peer_message message;
    if (!node->is_connected[bytes->from])
        return;
    bool is_right = peer_message_decode(bytes->type, bytes->bytes, bytes->size, &message);
    assert(is_right);
    if (peer_message_answer(message.type) != PEER_TYPES_END) {
        answer(toynet, node, bytes->from, &message);
        return;
    }
    if (node->sync == nullptr)
        return;
    sync_receive(node->sync, (uint32_t)bytes->from + 1, &message, toynet_now(toynet));
    note(node);
}

static int64_t next_ms(const struct sync_toynet *toynet)
{
    int64_t next = flights_next_ms(&toynet->flights);
    for (size_t i = 0; i < toynet->count; i++) {
        if (toynet->nodes[i].sync == nullptr)
            continue;
        int64_t deadline = sync_next_deadline(toynet->nodes[i].sync).ms;
        next = deadline < next ? deadline : next;
    }
    return next;
}

static void tick_all(struct sync_toynet *toynet)
{
    for (size_t i = 0; i < toynet->count; i++) {
        struct toynet_node *node = &toynet->nodes[i];
        if (node->sync == nullptr || sync_next_deadline(node->sync).ms > toynet->ms)
            continue;
        sync_tick(node->sync, toynet_now(toynet));
        note(node);
    }
}

// Handles the next event. False if there is none before this time.
static bool step(struct sync_toynet *toynet, int64_t until_ms)
{
    int64_t next = next_ms(toynet);
    if (next > until_ms)
        return false;
    toynet->steps++;
    assert(toynet->steps < STEPS_MAX);
    if (next > toynet->ms)
        toynet->ms = next;
    if (flights_next_ms(&toynet->flights) <= toynet->ms) {
        struct toynet_message *message = flights_take(&toynet->flights);
        deliver(toynet, message);
        free(message);
    }
    tick_all(toynet);
    return true;
}

void toynet_run(struct sync_toynet *toynet, int64_t ms)
{
    int64_t until = toynet->ms + ms;
    while (step(toynet, until))
        ;
    toynet->ms = until;
}

bool toynet_run_until(struct sync_toynet *toynet, size_t number, enum sync_phase phase, int64_t ms)
{
    int64_t until = toynet->ms + ms;
    while (toynet->nodes[number].phase != phase) {
        if (!step(toynet, until))
            return false;
    }
    return true;
}

bool toynet_same_tip(const struct sync_toynet *toynet, size_t a, size_t b)
{
    struct chain_tip left = toy_tip(&toynet->nodes[a].toy);
    struct chain_tip right = toy_tip(&toynet->nodes[b].toy);
    return hash_equal(&left.id, &right.id);
}
