// Connects the DHT to the other engines: nodes found in the DHT are added to the peer book.
#include <assert.h>
#include "dht/network/state.h"
#include "node/base/pacing/backoff.h"

#define DISCOVER_FIRST_MS 5000    // between the first rounds; doubles up to one of:
#define DISCOVER_ALONE_MS 15000   // without a peer
#define DISCOVER_MS       180000  // while the node wants more peers
#define DISCOVER_FULL_MS  1800000 // otherwise, to keep the book up to date
#define QUERIED_CONTACTS  4       // contacts of a look-up that are asked for their records
#define REPUBLISH_MS      120000  // random delay after a topic change, to spread the load

static void on_send(void *context, const struct endpoint *to, const uint8_t *data, size_t size)
{
    const struct network *network = context;
    network->events.send_datagram(network->events.context, to, data, size);
}

static void on_joined(void *context, struct now now)
{
    struct network *network = context;
    network->has_joined = true;
    network->discovery = (struct discovery){.at = now.mono};
}

// Free slot for the id of another search, or nullptr.
static uint64_t *free_slot(struct network *network)
{
    for (size_t i = 0; i < DISCOVERIES_MAX; i++) {
        if (network->discovery.searches[i] == 0)
            return &network->discovery.searches[i];
    }
    return nullptr;
}

static void find_records(struct network *network, const struct hash256 *key, unsigned paths,
                         struct now now)
{
    uint64_t *slot = free_slot(network);
    if (slot != nullptr)
        *slot = dht_find(network->dht, DHT_SEARCH_RECORDS, key, paths, now);
}

void network_find_node(struct network *network, const struct node_id *id, struct now now)
{
    if (network->has_joined)
        find_records(network, &id->hash, DHT_PATHS_CAREFUL, now);
}

static void discover(struct network *network, struct now now)
{
    struct hash256 key;
    gossip_set_population(network->gossip, dht_population(network->dht));
    if (!network_has_peer(network))
        dht_query_seeds(network->dht, now);
    for (unsigned i = 0; i < DHT_TOPIC_KEYS && network->has_topic; i++) {
        dht_topic_key(network->dht, i, &key);
        find_records(network, &key, DHT_PATHS_CAREFUL, now);
    }
    // Nodes that are new to the DHT send their records anyway; ask some of the others for theirs.
    uint64_t *slot = free_slot(network);
    env_random_bytes(&network->env, key.bytes, sizeof key.bytes);
    if (slot != nullptr)
        *slot = dht_find(network->dht, DHT_SEARCH_NODES, &key, DHT_PATHS_ROUTINE, now);
}

static bool is_ours(struct network *network, uint64_t search)
{
    for (size_t i = 0; i < DISCOVERIES_MAX; i++) {
        if (search == 0 || network->discovery.searches[i] != search)
            continue;
        network->discovery.searches[i] = 0;
        return true;
    }
    return false;
}

static void on_searched(void *context, const struct dht_found *found, struct now now)
{
    struct network *network = context;
    if (!is_ours(network, found->search))
        return;
    for (size_t i = 0; i < found->records_count; i++)
        network_add_record(network, &found->records[i], now);
    for (size_t i = 0; i < QUERIED_CONTACTS && found->kind == DHT_SEARCH_NODES; i++) {
        if (i < found->contacts_count)
            find_records(network, &found->contacts[i].id.hash, DHT_PATHS_ROUTINE, now);
    }
}

// The DHT dials only the address that the request came from, and limits the number of requests.
static void on_dial_back_requested(void *context, uint64_t ticket, const struct endpoint *to,
                                   struct now now)
{
    struct network *network = context;
    bool is_usable = network->config.is_crowded || ip_is_public(&to->address);
    struct stream *stream =
        is_usable ? network_stream_new(network, STREAM_DIAL_BACK, to, now) : nullptr;
    if (stream == nullptr) {
        dht_dialled(network->dht, ticket, false, now);
        return;
    }
    stream->ticket = ticket;
    network->events.connect(network->events.context, stream->number, to, false);
}

void network_make_dht(struct network *network, struct now now)
{
    static const struct dht_events events = {.send = on_send,
                                             .joined = on_joined,
                                             .searched = on_searched,
                                             .address_reported = network_vote,
                                             .dial_back_requested = on_dial_back_requested,
                                             .dialled_back = network_dialled_back,
                                             .node_answered = network_add_record_bytes,
                                             .seed_answered = network_seed_answered,
                                             .key_reported = network_seed_key_reported,
                                             .knock_answered = network_knock_answered,
                                             .knock_returned = network_knock_returned};
    const struct network_config *config = &network->config;
    const struct dht_config dht = {.identity = config->identity,
                                   .membership = config->membership,
                                   .events = &events,
                                   .context = network,
                                   .has_ipv4 = config->has_ipv4,
                                   .has_ipv6 = config->has_ipv6,
                                   .is_crowded = config->is_crowded,
                                   .records_max = config->records_max};
    network->dht = dht_new(&network->env, &dht, now);
    network->discovery.at = MONO_NEVER;
    if (config->is_entry_point)
        dht_set_flag(network->dht, RECORD_ENTRY_POINT, now);
    if (config->serves_miners)
        dht_set_flag(network->dht, RECORD_MINERS, now);
    network_fix_configured(network, now);
}

void network_set_topic_block(struct network *network, const struct hash256 *block,
                             const struct hash256 *before)
{
    bool is_first = !network->has_topic;
    assert(!network->is_busy);
    network->is_deadline_old = true;
    dht_set_block(network->dht, block);
    if (network->mainline != nullptr)
        mainline_set_block(network->mainline, block, before, network->now);
    network->has_topic = true;
    network->publish_at = network->now.mono;
    if (is_first && network->has_joined)
        network->discovery.at = network->now.mono;
    if (!is_first)
        network->publish_at.ms += (int64_t)env_random_below(&network->env, REPUBLISH_MS);
}

int64_t network_discovery_ms(const struct network *network)
{
    size_t outbound_max = network->config.outbound_max;
    if (!network_has_peer(network))
        return DISCOVER_ALONE_MS;
    if (peers_count(network->peers, PEER_OUTBOUND) <
            (outbound_max == 0 ? PEERS_OUTBOUND : outbound_max) ||
        peers_book_count(network->peers) < PEERS_TRIED)
        return DISCOVER_MS;
    return DISCOVER_FULL_MS;
}

void network_discover_soon(struct network *network, struct now now)
{
    struct discovery *discovery = &network->discovery;
    discovery->wait_ms = 0;
    if (network->has_joined && discovery->at.ms > now.mono.ms + DISCOVER_FIRST_MS)
        discovery->at.ms = now.mono.ms + DISCOVER_FIRST_MS;
}

void network_dht_tick(struct network *network, struct now now)
{
    if (network->publish_at.ms <= now.mono.ms) {
        // Signs a new record and publishes it under the new topic keys.
        network->publish_at = MONO_NEVER;
        if (network->config.is_entry_point)
            dht_set_flag(network->dht, RECORD_ENTRY_POINT, now);
    }
    struct discovery *discovery = &network->discovery;
    if (discovery->at.ms > now.mono.ms)
        return;
    discover(network, now);
    discovery->wait_ms =
        backoff_next(discovery->wait_ms, DISCOVER_FIRST_MS, network_discovery_ms(network));
    discovery->at = mono_after(now.mono, discovery->wait_ms);
}

struct mono_time network_dht_deadline(const struct network *network)
{
    return mono_min(network->publish_at, network->discovery.at);
}
