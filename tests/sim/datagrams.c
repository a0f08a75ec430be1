// Delivery of datagrams, with NATs that accept or drop them.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "tests/sim/sim_state.h"

#define HEADERS_SIZE    28     // of IP and UDP
#define QUEUE_US        100000 // datagrams that would wait longer are dropped
#define REORDER_US      30000
#define NAT_ENTRIES     1024
#define NAT_PLACES      4
#define NAT_LIFETIME_US 60000000
#define NAT_PORT_MIN    20000
#define NAT_PORTS       40000

static uint64_t mix(const struct endpoint *endpoint)
{
    uint64_t value = endpoint->port;
    for (unsigned i = 0; i < 4; i++)
        value = value << 8 | endpoint->address.bytes[i];
    return value * 0x9e3779b97f4a7c15u;
}

// The port by which a symmetric NAT shows the host to this peer.
static uint16_t port_for(const struct host *host, const struct endpoint *peer)
{
    return (uint16_t)(NAT_PORT_MIN + ((mix(peer) + host->index) >> 20) % NAT_PORTS);
}

// The peer's entry, or else the oldest of the places that it may take.
static struct nat_entry *entry_of(const struct host *host, const struct endpoint *peer)
{
    struct nat_entry *first = &host->nat_entries[(mix(peer) >> 40) % (NAT_ENTRIES - NAT_PLACES)];
    struct nat_entry *oldest = first;
    for (struct nat_entry *entry = first; entry < first + NAT_PLACES; entry++) {
        if (endpoint_equal(&entry->to, peer))
            return entry;
        if (entry->sent_us < oldest->sent_us)
            oldest = entry;
    }
    return oldest;
}

static struct nat_entry *claim_entry(struct host *host, const struct endpoint *peer)
{
    if (host->nat_entries == nullptr)
        host->nat_entries = calloc(NAT_ENTRIES, sizeof host->nat_entries[0]);
    if (host->nat_entries == nullptr)
        abort();
    struct nat_entry *entry = entry_of(host, peer);
    if (!endpoint_equal(&entry->to, peer))
        *entry = (struct nat_entry){.to = *peer, .sent_us = INT64_MIN};
    return entry;
}

// Returns the port from which the datagram leaves the NAT.
static uint16_t note_sent(struct host *host, const struct endpoint *to)
{
    struct nat_entry *entry = claim_entry(host, to);
    if (entry->mapped_until_us > host->sim->now_us)
        return host_outside(host).port;
    entry->sent_us = host->nat_sent_us = host->sim->now_us;
    return host->nat == NAT_SYMMETRIC ? port_for(host, to) : host->endpoint.port;
}

static bool lets_in(const struct host *host, const struct endpoint *from, uint16_t port)
{
    int64_t oldest_us = host->sim->now_us - NAT_LIFETIME_US;
    if (host_admits(host, port))
        return true;
    if (host->nat_entries == nullptr)
        return false;
    if (host->nat == NAT_FULL_CONE)
        return port == host->endpoint.port && host->nat_sent_us >= oldest_us;
    const struct nat_entry *entry = entry_of(host, from);
    bool was_asked = endpoint_equal(&entry->to, from) && entry->sent_us >= oldest_us;
    bool is_symmetric = host->nat == NAT_SYMMETRIC;
    return was_asked && port == (is_symmetric ? port_for(host, from) : host->endpoint.port);
}

static void launch(struct host *host, struct packet *packet, int64_t at_us)
{
    struct event event = {
        .at_us = at_us, .what = packet, .host = packet->to, .kind = EVENT_DATAGRAM};
    // Only with a NAT can a port belong to another host.
    if (host->sim->hosts[packet->to]->nat != NAT_NONE &&
        !lets_in(host->sim->hosts[packet->to], &packet->from, packet->port)) {
        host->sim->dropped_nat++;
        free(packet);
        return;
    }
    events_push(&host->sim->events, event);
}

void host_send(struct host *host, const struct endpoint *to, const uint8_t *data, size_t size)
{
    struct sim *sim = host->sim;
    struct host *target = sim_find(sim, to);
    struct endpoint from = host->endpoint;
    assert(host->is_up);
    host->datagrams_sent++;
    host->bytes_sent += size + HEADERS_SIZE;
    if (host->nat != NAT_NONE)
        from.port = note_sent(host, to);
    int64_t sent_us = uplink_send(host, size + HEADERS_SIZE, QUEUE_US);
    if (sent_us == INT64_MAX) {
        sim->dropped_queue++;
        return;
    }
    if (target == nullptr || random_chance(&sim->random, sim->options.loss_permille)) {
        sim->dropped_loss++;
        return;
    }
    unsigned copies = 1 + random_chance(&sim->random, sim->options.duplicate_permille);
    while (copies-- > 0) {
        int64_t at_us = sent_us + path_us(sim, host, target);
        if (random_chance(&sim->random, sim->options.reorder_permille))
            at_us += (int64_t)random_below(&sim->random, REORDER_US);
        struct packet *packet = malloc(sizeof *packet + size);
        if (packet == nullptr)
            abort();
        packet->from = from;
        packet->from_host = host->index;
        packet->to = target->index;
        packet->port = to->port;
        packet->size = (uint32_t)size;
        memcpy(packet->data, data, size);
        launch(host, packet, at_us);
    }
}

void datagram_arrives(struct sim *sim, const struct event *event)
{
    struct packet *packet = event->what;
    struct host *host = sim->hosts[event->host];
    bool is_cut = sim->hosts[packet->from_host]->partition != host->partition;
    if (host->is_up && !is_cut && host->engine->datagram != nullptr) {
        sim_trace(sim, event, packet->data, packet->size);
        host->bytes_received += packet->size + HEADERS_SIZE;
        if (host->habit == HABIT_NEXT_PORT)
            claim_entry(host, &packet->from)->mapped_until_us =
                host_admits(host, packet->port) ? sim->now_us + NAT_LIFETIME_US : 0;
        host->engine->datagram(host->context, &packet->from, packet->data, packet->size,
                               sim_now(host));
        host_wake(host);
    }
    free(packet);
}

void datagram_drop(const struct event *event)
{
    free(event->what);
}
