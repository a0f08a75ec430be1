// Status of the network for commands and API.
#include <string.h>
#include "dht/network/state.h"

// A node is synced once it has caught up with all peers, and while it follows them. It is not
// synced while a proven chain is far ahead. With needs_peers, the event `alone` ends it, too.
bool network_is_synced(const struct network *network)
{
    return (network->config.is_first_node || network->was_synced) &&
           !sync_is_far_behind(network->sync);
}

static void view_stream(const struct network *network, const struct stream *stream,
                        struct network_peer_view *view)
{
    *view = (struct network_peer_view){.tip = stream->tip};
    view->is_open = stream->phase == STREAM_OPEN;
    if (!peers_view(network->peers, stream->number, &view->peer)) {
        view->peer.connection.peer = stream->number;
        view->peer.connection.way = stream->kind == STREAM_OUTBOUND ? PEER_OUTBOUND : PEER_INBOUND;
        view->peer.connection.endpoint = stream->endpoint;
        view->peer.connection.key = stream->dial.key;
        view->peer.role = stream->dial.role;
        view->peer.since = stream->since;
    }
    gossip_peer(network->gossip, stream->number, &view->gossip);
    if (stream->transport != nullptr)
        view->transport = transport_stats(stream->transport);
}

bool network_next_peer(const struct network *network, uint32_t *cursor,
                       struct network_peer_view *view)
{
    for (size_t i = 0; i < network->streams_count; i++) {
        const struct stream *stream = network->summaries[i].stream;
        if (stream->number <= *cursor || stream->kind == STREAM_DIAL_BACK ||
            stream->kind == STREAM_KNOCK)
            continue;
        *cursor = stream->number;
        view_stream(network, stream, view);
        return true;
    }
    return false;
}

static size_t count_bans(const struct network *network)
{
    struct ip address;
    struct mono_time until;
    size_t count = 0;
    for (size_t cursor = 0; peers_next_ban(network->peers, &cursor, &address, &until);)
        count += until.ms > network->now.mono.ms;
    return count;
}

static void add_streams(const struct network *network, struct network_stats *stats)
{
    for (size_t i = 0; i < network->streams_count; i++) {
        const struct stream *stream = network->summaries[i].stream;
        stats->memory += sizeof *stream + stream->answer_size + stream->requests_bytes +
                         stream->requests_count * sizeof(struct stored_request);
        if (stream->transport == nullptr)
            continue;
        struct transport_stats one = transport_stats(stream->transport);
        stats->memory += one.memory;
        stats->bytes_received += one.bytes_received;
        stats->bytes_sent += one.bytes_sent;
    }
}

size_t network_population(const struct network *network)
{
    size_t population = dht_population(network->dht), known = peers_book_count(network->peers);
    return dht_has_live_node(network->dht) || population > known ? population : known;
}

struct network_stats network_stats(const struct network *network)
{
    struct network_stats stats = {
        .inbound = peers_count(network->peers, PEER_INBOUND),
        .outbound = peers_count(network->peers, PEER_OUTBOUND),
        .half_open = half_open_count(network->half_open),
        .book = peers_book_count(network->peers),
        .bans = count_bans(network),
        .accepted = network->accepted,
        .refused = network->refused,
        .dialled = network->dialled,
        .dial_failures = network->dial_failures,
        .punches = network_punches_running(network),
        .punches_failed = network->punches.failed,
        .bytes_received = network->bytes_received,
        .bytes_sent = network->bytes_sent,
        .own_ipv4 = network->addresses[0].current,
        .own_ipv6 = network->addresses[1].current,
    };
    memcpy(stats.traffic, network->traffic, sizeof stats.traffic);
    dht_stats(network->dht, &stats.dht);
    gossip_stats(network->gossip, &stats.gossip);
    sync_stats(network->sync, &stats.sync);
    add_streams(network, &stats);
    stats.is_reachable = stats.is_on_internet = network_reach(network) == NETWORK_REACHED;
    for (const struct own_address *own = network->addresses; own < network->addresses + 2; own++) {
        stats.is_reachable |= own->is_confirmed;
        stats.is_on_internet |= own->is_confirmed && ip_is_public(&own->current.address);
    }
    stats.memory += network->relay_queue.bytes + stats.gossip.memory + stats.sync.memory;
    return stats;
}

const struct dht *network_dht(const struct network *network)
{
    return network->dht;
}

struct peers *network_peers(struct network *network)
{
    return network->peers;
}
