// Metrics of peers, gossip, sync and the DHT.
#include "node/api/metrics/meter_state.h"
#include "node/mining/swarm/swarm.h"

static void write_peers(const struct network_stats *stats, struct metrics_text *text)
{
    static const char *const traffic[][2] = {
        {"shoal_peer_messages_received_total", "Messages received from peers by type."},
        {"shoal_peer_messages_sent_total", "Messages sent to peers by type."},
        {"shoal_peer_message_received_bytes_total",
         "Size of the messages received from peers by type."},
        {"shoal_peer_message_sent_bytes_total", "Size of the messages sent to peers by type."}};
    metrics_begin(text, "shoal_peers", "Connected peers.", "direction");
    metrics_add(text, "inbound", (double)stats->inbound);
    metrics_add(text, "outbound", (double)stats->outbound);
    metrics_write(text, "shoal_peers_half_open", "Connections in the handshake.",
                  (double)stats->half_open);
    metrics_write(text, "shoal_peers_known", "Nodes with a known address.", (double)stats->book);
    metrics_write(text, "shoal_banned_peers", "Banned nodes.", (double)stats->bans);
    metrics_begin(text, "shoal_peer_connections_total",
                  "Peer connections: accepted, refused, dialled, and failed dials.", "result");
    metrics_add(text, "accepted", (double)stats->accepted);
    metrics_add(text, "refused", (double)stats->refused);
    metrics_add(text, "dialled", (double)stats->dialled);
    metrics_add(text, "dial_failed", (double)stats->dial_failures);
    metrics_begin(text, "shoal_peer_bytes_total",
                  "Bytes exchanged with peers, including handshakes and framing.", "direction");
    metrics_add(text, "received", (double)stats->bytes_received);
    metrics_add(text, "sent", (double)stats->bytes_sent);
    for (size_t i = 0; i < sizeof(traffic) / sizeof(traffic[0]); i++) {
        metrics_begin(text, traffic[i][0], traffic[i][1], "type");
        for (unsigned j = 0; j < NETWORK_TYPES_COUNT; j++) {
            const struct network_traffic *of = &stats->traffic[j];
            const uint64_t values[] = {of->messages_received, of->messages_sent, of->bytes_received,
                                       of->bytes_sent};
            metrics_add(text, peer_message_label((enum peer_message_type)(PEER_HELLO + j)),
                        (double)values[i]);
        }
    }
}

static void write_gossip(const struct gossip_stats *stats, struct metrics_text *text)
{
    metrics_begin(text, "shoal_gossip_shares_total",
                  "Shares received from peers: the first copy of each, and duplicates.", "copy");
    metrics_add(text, "first", (double)stats->shares_first);
    metrics_add(text, "duplicate", (double)(stats->shares_received - stats->shares_first));
    metrics_write(text, "shoal_gossip_invalid_total", "Invalid shares received from peers.",
                  (double)stats->invalid);
    metrics_write(text, "shoal_gossip_told_total", "Shares sent or announced to peers.",
                  (double)stats->shares_sent);
    metrics_begin(text, "shoal_gossip_wants_total",
                  "Requests for shares: sent, repeated to another peer, and unanswered.", "result");
    metrics_add(text, "sent", (double)stats->wants_sent);
    metrics_add(text, "hedged", (double)stats->wants_hedged);
    metrics_add(text, "unanswered", (double)stats->wants_unanswered);
    metrics_write(text, "shoal_gossip_wants_open", "Requested shares that have not arrived yet.",
                  (double)stats->wants_in_flight);
}

static void write_sync(const struct sync_stats *stats, struct metrics_text *text)
{
    metrics_write(text, "shoal_sync_target_height", "Height of the chain being synced; 0 for none.",
                  stats->target_height);
    metrics_write(text, "shoal_sync_fetched_height",
                  "Height up to which that chain is fetched; 0 for none.", stats->fetched_height);
    metrics_write(text, "shoal_sync_fetched_bytes_total", "Data fetched for sync.",
                  (double)stats->bytes_fetched);
    metrics_write(text, "shoal_sync_requests_total", "Sync requests sent to peers.",
                  (double)stats->requests);
    metrics_write(text, "shoal_sync_timeouts_total", "Sync requests that timed out.",
                  (double)stats->time_outs);
    metrics_write(text, "shoal_sync_lacking_objects",
                  "Missing objects that other objects refer to and that are requested.",
                  (double)stats->lacking);
}

static void write_progress(const struct swarm_progress *progress, struct metrics_text *text)
{
    metrics_write(text, "shoal_sync_done_ratio",
                  "Progress of catching up, from 0 to 1; 1 if the node is not behind.",
                  (double)progress->done_percent / 100);
    metrics_write(text, "shoal_sync_remaining_seconds",
                  "Estimated time to catch up; 0 if the node is not behind, -1 if unknown.",
                  (double)progress->remaining_s);
    metrics_write(text, "shoal_chain_replacements_total",
                  "Times that the chain of peers replaced the node's own.",
                  (double)progress->replacements);
    metrics_write(text, "shoal_chain_deep_forks_total",
                  "Forks of more than 360 links that the node has followed.",
                  (double)progress->deep_forks);
}

static void write_dht(const struct dht_stats *stats, const struct net_udp_stats *datagrams,
                      struct metrics_text *text)
{
    metrics_begin(text, "shoal_dht_nodes", "Nodes in the DHT's routing tables.", "family");
    metrics_add(text, "ipv4", (double)stats->nodes_ipv4);
    metrics_add(text, "ipv6", (double)stats->nodes_ipv6);
    metrics_write(text, "shoal_dht_records", "DHT records stored for other nodes.",
                  (double)stats->records);
    metrics_begin(text, "shoal_dht_requests_total",
                  "DHT requests: sent, lost (no answer); received: answered, refused.", "result");
    metrics_add(text, "sent", (double)stats->requests_sent);
    metrics_add(text, "lost", (double)stats->requests_lost);
    metrics_add(text, "answered", (double)stats->requests_answered);
    metrics_add(text, "refused",
                (double)(stats->refused_rate + stats->refused_puzzle + stats->refused_sealing +
                         stats->refused_record));
    metrics_begin(text, "shoal_datagrams_total", "Datagrams of the DHT.", "result");
    metrics_add(text, "received", (double)datagrams->received);
    metrics_add(text, "sent", (double)datagrams->sent);
    metrics_add(text, "dropped", (double)datagrams->failures);
}

// All values are zero until the network has started.
void meter_write_network(const struct report_sources *sources, struct metrics_text *text)
{
    struct swarm_view view = {.network = NULL};
    struct network_stats stats = {.inbound = 0};
    struct swarm_progress progress = swarm_progress(sources->swarm);
    bool may_mint = sources->swarm != NULL && swarm_refuses_work(sources->swarm) == NULL;
    struct clock_view clock;
    clock_view(sources->clock, sources->work->block_template, &clock);
    if (sources->swarm != NULL)
        swarm_view(sources->swarm, &view);
    if (view.network != NULL)
        network_stats(view.network, &stats);
    write_peers(&stats, text);
    write_gossip(&stats.gossip, text);
    metrics_write(text, "shoal_peer_blocks_total",
                  "Blocks of other nodes that this node submitted to its daemons.",
                  (double)view.blocks_arrived);
    metrics_begin(text, "shoal_sync_phase", "1 for the current phase of sync, 0 for the others.",
                  "phase");
    for (unsigned i = 0; i <= SYNC_DONE; i++)
        metrics_add(text, sync_phase_text((enum sync_phase)i), i == progress.phase ? 1 : 0);
    metrics_write(text, "shoal_synced",
                  "1 if the node is synced with its peers and may create work.",
                  may_mint && !progress.is_behind ? 1 : 0);
    metrics_write(text, "shoal_clock_ahead_seconds",
                  "Offset of this machine's clock from other nodes and blocks; 0 if below 30.",
                  (double)clock.ahead_s);
    write_sync(&stats.sync, text);
    write_progress(&progress, text);
    write_dht(&stats.dht, &view.datagrams, text);
    metrics_write(text, "shoal_reachable", "1 if other nodes can connect to this node.",
                  stats.is_reachable ? 1 : 0);
    metrics_write(text, "shoal_network_memory_bytes",
                  "Memory of peer connections, queues, gossip and sync.", (double)stats.memory);
}
