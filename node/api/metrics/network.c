// Metrics of peers, gossip and sync that no document shows.
#include "node/api/metrics/state.h"
#include "node/view/node/network.h"
#include "node/view/node/node.h"

static void write_peers(const struct network_stats *stats, struct prometheus_text *text)
{
    static const char *const traffic[][2] = {
        {"shoal_peer_messages_received_total", "Messages received from peers by type."},
        {"shoal_peer_messages_sent_total", "Messages sent to peers by type."},
        {"shoal_peer_message_received_bytes_total",
         "Size of the messages received from peers by type."},
        {"shoal_peer_message_sent_bytes_total", "Size of the messages sent to peers by type."}};
    prometheus_write(text, "shoal_banned_peers", "Banned nodes.", (double)stats->bans);
    for (size_t i = 0; i < sizeof(traffic) / sizeof(traffic[0]); i++) {
        prometheus_begin(text, traffic[i][0], traffic[i][1], "type");
        for (unsigned j = 0; j < NETWORK_TYPES_COUNT; j++) {
            const struct network_traffic *of = &stats->traffic[j];
            const uint64_t values[] = {of->messages_received, of->messages_sent, of->bytes_received,
                                       of->bytes_sent};
            prometheus_add(text, peer_message_label((enum peer_message_type)(PEER_HELLO + j)),
                           (double)values[i]);
        }
    }
}

static void write_gossip(const struct gossip_stats *stats, struct prometheus_text *text)
{
    prometheus_begin(text, "shoal_gossip_shares_total",
                     "Shares received from peers: the first copy of each, and duplicates.", "copy");
    prometheus_add(text, "first", (double)stats->shares_first);
    prometheus_add(text, "duplicate", (double)(stats->shares_received - stats->shares_first));
    prometheus_write(text, "shoal_gossip_wants_open", "Requested shares that have not arrived yet.",
                     (double)stats->wants_in_flight);
}

static void write_progress(const struct view_progress *progress, struct prometheus_text *text)
{
    prometheus_write(text, "shoal_sync_done_ratio",
                     "Progress of catching up, from 0 to 1; 1 if the node is not behind.",
                     (double)progress->done_percent / 100);
    prometheus_write(text, "shoal_sync_remaining_seconds",
                     "Estimated time to catch up; 0 if the node is not behind, -1 if unknown.",
                     (double)progress->remaining_s);
}

// All values are zero until the network has started.
void metrics_write_network(const struct document_sources *sources, struct prometheus_text *text)
{
    struct view_network network = view_network(sources->view);
    write_peers(&network.stats, text);
    write_gossip(&network.stats.gossip, text);
    prometheus_begin(text, "shoal_sync_phase", "1 for the current phase of sync, 0 for the others.",
                     "phase");
    for (unsigned i = 0; i <= SYNC_DONE; i++)
        prometheus_add(text, sync_phase_text((enum sync_phase)i),
                       i == network.progress.phase ? 1 : 0);
    prometheus_write(text, "shoal_synced",
                     "1 if the node is synced with its peers and may create work.",
                     network.is_synced ? 1 : 0);
    prometheus_write(text, "shoal_clock_ahead_seconds",
                     "Offset of this machine's clock from other nodes and blocks; 0 if below 30.",
                     (double)view_clock_ahead_s(sources->view));
    write_progress(&network.progress, text);
}
