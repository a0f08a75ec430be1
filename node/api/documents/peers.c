// The document "peers": connected nodes and banned addresses.
#include "node/api/documents/parts.h"
#include "node/view/node/network.h"

static const struct column peer_columns[] = {
    COLUMN("number", view_peer, engine.peer.connection.peer, COUNT, "Number of the connection."),
    COLUMN("way", view_peer, way, TEXT, "Which side opened the connection.",
           .words = "inbound outbound", .head = "way"),
    COLUMN("place", view_peer, role, TEXT,
           "Kind: inbound, tried (on trial), near (fastest), random, kept or fixed (seed)."),
    COLUMN("address", view_peer, address, TEXT,
           "IP address and port; null for requests without a role.", .null = IF_ZERO,
           .head = "address"),
    COLUMN("node_id", view_peer, engine.peer.connection.id.hash, ID, nullptr, .head = "node"),
    COLUMN("is_open", view_peer, engine.is_open, BOOL, "True once the handshake is finished."),
    COLUMN("since", view_peer, since, TIME, "When the connection was opened.", .head = "since"),
    COLUMN("round_trip_ms", view_peer, engine.peer.round_trip_ms, COUNT,
           "Round-trip time; 0: not measured yet.", .unit = UNIT_MS, .head = "round trip"),
    COLUMN("score", view_peer, engine.peer.score, COUNT,
           "Penalty points for faults; 100 bring a ban.", .head = "score"),
    COLUMN("has_work", view_peer, engine.peer.has_work, BOOL,
           "True if the node has proven recent work, which protects its connection."),
    COLUMN("height", view_peer, engine.tip.height, COUNT, "Height of its newest link.",
           .head = "height"),
    COLUMN("tip", view_peer, engine.tip.id, ID, "Id of its newest link."),
    COLUMN("work", view_peer, engine.tip.work, DECIMAL,
           "Work of its share-chain as the peer reports it; recent work in version 3."),
    COLUMN("work_part", view_peer, work_part, ESTIMATE,
           "The same divided by the work of the own chain; 1: as much.", .unit = UNIT_PART,
           .head = "work"),
    COLUMN("bytes_received", view_peer, engine.transport.bytes_received, COUNT, nullptr,
           .unit = UNIT_LARGE, .head = "bytes in"),
    COLUMN("bytes_sent", view_peer, engine.transport.bytes_sent, COUNT, nullptr, .unit = UNIT_LARGE,
           .head = "bytes out"),
    COLUMN("queued_bytes", view_peer, engine.transport.queued_bytes, COUNT,
           "Bytes that wait to be sent."),
    COLUMN("delivered", view_peer, engine.gossip.first_deliveries, COUNT,
           "Shares that this peer delivered first.", .head = "delivered"),
    COLUMN("duplicates", view_peer, engine.gossip.duplicates, COUNT,
           "Shares that it delivered after another peer."),
    COLUMN("wants_broken", view_peer, engine.gossip.wants_broken, COUNT,
           "Announced shares that it did not deliver on request."),
    COLUMN("delay_ms", view_peer, engine.gossip.delay_ms, COUNT,
           "How much later than the first copy its copies arrive, on average.", .unit = UNIT_MS),
    COLUMN("we_choke", view_peer, engine.gossip.we_choke, BOOL,
           "True if the peer may only announce shares to this node, not push them."),
    COLUMN("is_choking_us", view_peer, engine.gossip.is_choking_us, BOOL,
           "True if this node may only announce shares to the peer, not push them."),
    COLUMN("is_ignored", view_peer, engine.gossip.is_ignored, BOOL,
           "True if its announcements are ignored, as it did not deliver before."),
};
static const struct schema peer_schema = SCHEMA(view_peer, peer_columns);

struct peers_page {
    struct view_network network;
    bool is_private; // IP addresses are shown
    struct document_bans bans;
};

static void put_peer(void *sink, const struct view_peer *peer)
{
    SINK_PUT(sink, peer);
}

static void put_each_peer(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct peers_page *page = parent;
    view_each_peer(sources->view, page->is_private, put_peer, sink);
}

struct banned_row {
    char address[IP_TEXT_SIZE];
    struct wall_time until;
};

static const struct column ban_columns[] = {
    COLUMN("address", banned_row, address, TEXT,
           "IP address without port; an IPv6 address stands for its /64 network.",
           .head = "banned"),
    COLUMN("until", banned_row, until, TIME, nullptr, .head = "until"),
};
static const struct schema ban_schema = SCHEMA(banned_row, ban_columns);

void document_put_ban(void *sink, const struct ip *address, struct wall_time until)
{
    struct banned_row row = {.until = until};
    ip_to_text(address, row.address);
    SINK_PUT(sink, &row);
}

static void put_bans(struct sink *sink, const void *parent)
{
    const struct document_bans *bans = parent;
    if (bans->put != nullptr)
        bans->put(sink);
}

static const struct column bans_columns[] = {LIST(nullptr, put_bans, ban_schema, nullptr)};
const struct schema document_bans_schema =
    SCHEMA(document_bans, bans_columns, .shape = SCHEMA_VALUE, .name = "Bans",
           .doc = "IP addresses that are banned now.");

static void put_peer_bans(struct sink *sink)
{
    const struct document_sources *sources = sink->context;
    view_each_peer_ban(sources->view, document_put_ban, sink);
}

static const struct column peers_columns[] = {
    COLUMN("inbound", peers_page, network.stats.inbound, COUNT,
           "Connections that other nodes opened.",
           .metric = METRIC_SERIES("shoal_peers", "direction", "inbound", "Connected peers.")),
    COLUMN("outbound", peers_page, network.stats.outbound, COUNT,
           "Connections that this node opened.",
           .metric = METRIC_SERIES("shoal_peers", "direction", "outbound", nullptr)),
    COLUMN("half_open", peers_page, network.stats.half_open, COUNT,
           "Connections whose handshake is not finished.",
           .metric = METRIC("shoal_peers_half_open", "Connections in the handshake.")),
    COLUMN("book", peers_page, network.stats.book, COUNT,
           "Nodes known as candidates for connections.",
           .metric = METRIC("shoal_peers_known", "Nodes with a known address.")),
    COLUMN("accepted", peers_page, network.stats.accepted, COUNT,
           "Inbound connections accepted since the start.",
           .metric =
               METRIC_SERIES("shoal_peer_connections_total", "result", "accepted",
                             "Peer connections: accepted, refused, dialled, and failed dials.")),
    COLUMN("refused", peers_page, network.stats.refused, COUNT,
           "Inbound connections refused since the start.",
           .metric = METRIC_SERIES("shoal_peer_connections_total", "result", "refused", nullptr)),
    COLUMN("dialled", peers_page, network.stats.dialled, COUNT,
           "Outbound connections tried since the start.",
           .metric = METRIC_SERIES("shoal_peer_connections_total", "result", "dialled", nullptr)),
    COLUMN("dial_failures", peers_page, network.stats.dial_failures, COUNT, "Of these, failed.",
           .metric =
               METRIC_SERIES("shoal_peer_connections_total", "result", "dial_failed", nullptr)),
    COLUMN("bytes_received", peers_page, network.stats.bytes_received, COUNT,
           "Bytes received from all peers since the start.",
           .metric =
               METRIC_SERIES("shoal_peer_bytes_total", "direction", "received",
                             "Bytes exchanged with peers, including handshakes and framing.")),
    COLUMN("bytes_sent", peers_page, network.stats.bytes_sent, COUNT,
           "Bytes sent to all peers since the start.",
           .metric = METRIC_SERIES("shoal_peer_bytes_total", "direction", "sent", nullptr)),
    COLUMN("memory", peers_page, network.stats.memory, COUNT,
           "Memory of connections and their queues, in bytes.",
           .metric = METRIC("shoal_network_memory_bytes",
                            "Memory of peer connections, queues, gossip and sync.")),
    LIST("peers", put_each_peer, peer_schema, "Connected nodes."),
    NESTED("bans", peers_page, bans, document_bans_schema,
           "Bans by operators and for faults; empty for requests without a role."),
};
static const struct schema peers_schema = SCHEMA(peers_page, peers_columns, .name = "Peers");

static void put_peers(const struct document_sources *sources, struct document_call *call,
                      struct sink *sink)
{
    struct peers_page page = {.is_private = document_is_private(call)};
    page.bans.put = page.is_private ? put_peer_bans : nullptr;
    page.network = view_network(sources->view);
    SINK_PUT(sink, &page);
}

const struct document peers_document = {
    .route = {.name = "peers",
              .path = "peers",
              .summary = "Connected nodes and banned addresses.",
              .schema = &peers_schema},
    .life_ms = 500,
    .has_private_part = true,
    .put = put_peers,
};
