#include "tests/support/dht_toynet.h"

#include <assert.h>
#include <string.h>
#include "dht/kademlia/datagram.h"

#define NODE_PORT 8400

struct datagram_in_flight {
    size_t from;
    size_t to;
    size_t size;
    uint8_t data[];
};

struct dht_toynet *toynet_new(uint64_t seed)
{
    struct dht_toynet *toynet = calloc(1, sizeof *toynet);
    assert(toynet != nullptr);
    toynet->seeded.state = seed;
    toynet->env = seeded_env(&toynet->seeded);
    toynet->membership.puzzle_bits = IDENTITY_PUZZLE_BITS_TEST;
    toynet->membership.pool_id = seeded_hash(&toynet->seeded);
    toynet->now = SIMULATED_START;
    return toynet;
}

void toynet_free(struct dht_toynet *toynet)
{
    for (size_t i = 0; i < toynet->nodes_count; i++)
        dht_free(toynet->nodes[i].dht);
    flights_clear(&toynet->flights);
    seeded_env_clear(&toynet->env);
    free(toynet);
}

// Each node gets a /16 of its own: 20.0.1.1, 20.1.1.1, ...
static struct endpoint endpoint_of(size_t index)
{
    uint8_t ipv4[4] = {(uint8_t)(20 + index / 200), (uint8_t)(index % 200), 1, 1};
    return (struct endpoint){ip_v4(ipv4), NODE_PORT};
}

// TOYNET_NODES_MAX if no node has this address.
static size_t index_of(const struct dht_toynet *toynet, const struct endpoint *endpoint)
{
    const uint8_t *bytes = endpoint->address.bytes;
    size_t index = ((size_t)bytes[0] - 20) * 200 + bytes[1];
    if (bytes[0] < 20 || bytes[1] >= 200 || index >= toynet->nodes_count ||
        !endpoint_equal(endpoint, &toynet->nodes[index].endpoint))
        return TOYNET_NODES_MAX;
    return index;
}

static void send_datagram(void *context, const struct endpoint *to, const uint8_t *data,
                          size_t size)
{
    struct toynet_node *node = context;
    struct dht_toynet *toynet = node->toynet;
    size_t index = index_of(toynet, to);
    node->sent++;
    node->sent_bytes += size;
    assert(size <= DATAGRAM_SIZE_MAX);
    if (index == TOYNET_NODES_MAX) {
        memcpy(toynet->stray, data, size);
        toynet->stray_size = size;
        toynet->stray_count++;
        return;
    }
    node->asked[index / 8] |= (uint8_t)(1u << (index % 8));
    if (seeded_below(&toynet->seeded, 100) < toynet->loss_percent)
        return;
    struct datagram_in_flight *flight = malloc(sizeof *flight + size);
    assert(flight != nullptr);
    flight->from = node->index;
    flight->to = index;
    flight->size = size;
    memcpy(flight->data, data, size);
    int64_t latency_ms = simulated_latency_ms(node->index, index, 10, 110);
    flights_add(&toynet->flights, toynet->now.mono.ms + latency_ms, flight);
}

static void note_joined(void *context, struct now now)
{
    struct toynet_node *node = context;
    node->joined_ms = now.mono.ms;
}

static void note_searched(void *context, const struct dht_found *found, struct now now)
{
    struct toynet_node *node = context;
    node->search = found->search;
    node->contacts_count = found->contacts_count;
    node->records_count = found->records_count;
    node->kept = found->kept;
    node->searched_ms = now.mono.ms;
    memcpy(node->contacts, found->contacts, found->contacts_count * sizeof node->contacts[0]);
    memcpy(node->records, found->records, found->records_count * sizeof node->records[0]);
}

static void note_told(void *context, const struct endpoint *, const struct endpoint *own)
{
    struct toynet_node *node = context;
    node->told = *own;
}

static void note_dial(void *context, uint64_t ticket, const struct endpoint *to, struct now)
{
    struct toynet_node *node = context;
    node->dial_ticket = ticket;
    node->dial_to = *to;
}

static void note_dialled(void *context, const struct ip *, bool is_reachable, struct now)
{
    struct toynet_node *node = context;
    node->is_dialled_back = true;
    node->was_reachable = is_reachable;
}

static void make_engine(struct toynet_node *node)
{
    static const struct dht_events events = {.send = send_datagram,
                                             .joined = note_joined,
                                             .searched = note_searched,
                                             .address_reported = note_told,
                                             .dial_back_requested = note_dial,
                                             .dialled_back = note_dialled};
    struct dht_toynet *toynet = node->toynet;
    struct dht_config config = {.identity = &node->identity,
                                .membership = &toynet->membership,
                                .events = &events,
                                .context = node,
                                .has_ipv4 = true,
                                .records_max = toynet->records_max};
    node->dht = dht_new(&toynet->env, &config, toynet->now);
    assert(node->dht != nullptr);
    dht_set_endpoint(node->dht, &node->endpoint, toynet->now);
}

static struct toynet_node *add(struct dht_toynet *toynet)
{
    assert(toynet->nodes_count < TOYNET_NODES_MAX);
    struct toynet_node *node = &toynet->nodes[toynet->nodes_count];
    node->toynet = toynet;
    node->index = toynet->nodes_count++;
    node->endpoint = endpoint_of(node->index);
    node->deadline_ms = INT64_MAX;
    simulated_identity(&node->identity, &toynet->env);
    return node;
}

struct toynet_node *toynet_add_idle(struct dht_toynet *toynet)
{
    struct toynet_node *node = add(toynet);
    make_engine(node);
    return node;
}

struct toynet_node *toynet_add(struct dht_toynet *toynet)
{
    struct toynet_node *node = toynet_add_idle(toynet);
    if (node->index != 0)
        dht_add_seed(node->dht, &toynet->nodes[0].endpoint, &toynet->nodes[0].identity.dht_key);
    dht_start(node->dht, toynet->now);
    node->deadline_ms = toynet->now.mono.ms;
    return node;
}

void toynet_restart(struct toynet_node *node)
{
    dht_free(node->dht);
    node->joined_ms = 0;
    node->sent = 0;
    node->deadline_ms = INT64_MAX;
    make_engine(node);
}

struct toynet_node *toynet_add_liar(struct dht_toynet *toynet)
{
    struct toynet_node *node = add(toynet);
    node->is_liar = true;
    toynet->liars[toynet->liars_count++] = node->index;
    return node;
}

void toynet_kill(struct toynet_node *node)
{
    dht_free(node->dht);
    node->dht = nullptr;
    node->deadline_ms = INT64_MAX;
}

// A malicious node has a valid identity, stores nothing, and returns only other malicious nodes.
static void lie(struct toynet_node *node, const struct toynet_node *requester,
                const struct datagram_head *head, const struct datagram_in_flight *flight)
{
    struct dht_toynet *toynet = node->toynet;
    uint8_t bytes[DATAGRAM_SIZE_MAX];
    uint8_t record_bytes[RECORD_SIZE_MAX];
    size_t size;
    struct pair_key key;
    struct node_record record;
    if (!pair_key_derive(&node->identity, &toynet->membership, &head->dht_key, &key) ||
        !datagram_open(flight->data, flight->size, &key, bytes, &size))
        return;
    struct dht_answer answer = {.token = 1};
    record_init(&record, &node->identity, &toynet->membership, 1, toynet->now.wall);
    record_sign(&record, &node->identity);
    struct buffer out = buffer_init_fixed(record_bytes, sizeof record_bytes);
    if (node->robs == nullptr)
        record_encode(&record, &out);
    else
        dht_own_record(node->robs->dht, &out, toynet->now);
    answer.record = (struct bytes_view){record_bytes, out.size};
    for (size_t i = 0; i < MESSAGE_NODES_MAX; i++) {
        size_t liar = toynet->liars[seeded_below(&toynet->seeded, toynet->liars_count)];
        const struct toynet_node *named = &toynet->nodes[liar];
        struct contact contact = {named->identity.id, named->identity.dht_key, named->endpoint};
        answer.nodes[answer.nodes_count++] = hint_of(&contact);
    }
    struct datagram_head answer_head = {.kind = DATAGRAM_ANSWER, .transaction = head->transaction};
    struct datagram_sealing sealing = {&key, &toynet->env, 0};
    uint8_t message[MESSAGE_SIZE_MAX];
    struct buffer encoded = buffer_init_fixed(message, sizeof message);
    dht_answer_encode(&answer, flight->size - DATAGRAM_ANSWER_OVERHEAD, &encoded);
    out = buffer_init_fixed(bytes, sizeof bytes);
    if (datagram_seal(&answer_head, &sealing, encoded.data, encoded.size, &out))
        send_datagram(node, &requester->endpoint, out.data, out.size);
}

static void deliver(struct dht_toynet *toynet, const struct datagram_in_flight *flight)
{
    struct toynet_node *node = &toynet->nodes[flight->to];
    const struct toynet_node *from = &toynet->nodes[flight->from];
    struct datagram_head head;
    bool was_asked = (node->asked[from->index / 8] >> (from->index % 8)) & 1;
    simulated_trace(&toynet->trace, &toynet->now.mono.ms, sizeof toynet->now.mono.ms);
    simulated_trace(&toynet->trace, flight->data, flight->size);
    node->received++;
    if (node->is_deaf && !was_asked)
        return;
    if (node->is_liar && datagram_head_decode(flight->data, flight->size, &head) &&
        head.kind == DATAGRAM_REQUEST)
        lie(node, from, &head, flight);
    if (node->dht == nullptr)
        return;
    dht_receive(node->dht, &from->endpoint, flight->data, flight->size, toynet->now);
    node->deadline_ms = dht_next_deadline(node->dht).ms;
}

// The node with the next deadline, or nullptr.
static struct toynet_node *next_node(struct dht_toynet *toynet)
{
    struct toynet_node *next = nullptr;
    for (size_t i = 0; i < toynet->nodes_count; i++) {
        struct toynet_node *node = &toynet->nodes[i];
        if (node->dht != nullptr && (next == nullptr || node->deadline_ms < next->deadline_ms))
            next = node;
    }
    return next;
}

// Handles one event before `end_ms`. False if there is none.
static bool step(struct dht_toynet *toynet, int64_t end_ms)
{
    struct toynet_node *node = next_node(toynet);
    int64_t tick_ms = node == nullptr ? INT64_MAX : node->deadline_ms;
    void *flight;
    if (!flights_advance(&toynet->flights, &toynet->now, tick_ms, end_ms, &flight))
        return false;
    if (flight != nullptr) {
        deliver(toynet, flight);
        free(flight);
        return true;
    }
    dht_tick(node->dht, toynet->now);
    node->deadline_ms = dht_next_deadline(node->dht).ms;
    return true;
}

void toynet_run(struct dht_toynet *toynet, int64_t ms)
{
    int64_t end_ms = toynet->now.mono.ms + ms;
    while (step(toynet, end_ms)) {
    }
    simulated_now_advance(&toynet->now, end_ms);
}

void toynet_fill(struct dht_toynet *toynet, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        toynet_add(toynet);
        toynet_run(toynet, 100);
    }
    toynet_run(toynet, 20000);
}

void toynet_inject(struct toynet_node *node, const struct endpoint *from, const void *data,
                   size_t size)
{
    dht_receive(node->dht, from, data, size, node->toynet->now);
    node->deadline_ms = dht_next_deadline(node->dht).ms;
}

bool toynet_wait(struct toynet_node *node, uint64_t search)
{
    struct dht_toynet *toynet = node->toynet;
    int64_t end_ms = toynet->now.mono.ms + 60000;
    node->deadline_ms = dht_next_deadline(node->dht).ms;
    while (node->search != search && step(toynet, end_ms)) {
    }
    return node->search == search;
}

const struct toynet_node *toynet_nearest(const struct dht_toynet *toynet, const struct hash256 *key)
{
    const struct toynet_node *nearest = nullptr;
    uint64_t least = UINT64_MAX;
    for (size_t i = 0; i < toynet->nodes_count; i++) {
        const struct toynet_node *node = &toynet->nodes[i];
        uint64_t distance = id_distance(id_start_of(&node->identity.id.hash), id_start_of(key));
        if (node->dht == nullptr || distance >= least)
            continue;
        least = distance;
        nearest = node;
    }
    return nearest;
}
