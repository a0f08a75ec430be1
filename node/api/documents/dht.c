// The document "dht": peer discovery, and this node as others see it.
#include "node/api/documents/parts.h"
#include "node/view/node/network.h"

static const struct column identity_columns[] = {
    COLUMN("node_id", identity, id.hash, ID,
           "Id of this node, for the `lender` of other nodes; zero until its identity is made."),
    COLUMN("dht_key", identity, dht_key.bytes, HEX, "Public key for datagrams."),
};
static const struct schema identity_schema = SCHEMA(identity, identity_columns);

static const struct column own_columns[] = {
    INLINE_AT(view_discovery, identity, identity_schema, .omit = IF_UNSET),
    COLUMN("seed", view_discovery, seed, TEXT,
           "HOST:PORT/KEY, for the `seed` of other nodes; null: no port for peers.",
           .null = IF_ZERO, .omit = IF_UNSET),
    COLUMN("port", view_discovery, listen_port, COUNT, "Port for peers, TCP and UDP; 0: none."),
    COLUMN("ipv4", view_discovery, ipv4, TEXT,
           "Public IPv4 address and port that the node publishes; null: none.", .null = IF_ZERO),
    COLUMN("ipv6", view_discovery, ipv6, TEXT,
           "Public IPv6 address and port that the node publishes; null: none.", .null = IF_ZERO),
    COLUMN("is_reachable", view_discovery, stats.is_reachable, BOOL,
           "True once another node has connected to this one, whose address may still be unknown.",
           .metric = METRIC("shoal_reachable", "1 if other nodes can connect to this node.")),
    COLUMN("is_on_internet", view_discovery, stats.is_on_internet, BOOL,
           "True if that address is not a private or local one."),
    COLUMN("router", view_discovery, mapping, TEXT,
           "Result of UPnP port mapping; null: not in use.", .null = IF_ZERO),
    COLUMN("router_state", view_discovery, router_state, TEXT,
           "`off` (not asked, or not yet), `no_upnp`, `disconnected`, `second_router` or "
           "`refused`; for a mapped port, "
           "`unconfirmed`, `confirmed` or `blocked`."),
    COLUMN("advice", view_discovery, advice, TEXT,
           "What to do if other nodes cannot connect; null: they can, or it listens only on "
           "loopback or IPv6.",
           .null = IF_UNSET),
    COLUMN("is_entry_point", view_discovery, is_entry_point, BOOL,
           "True if the node is advertised as a bootstrap node."),
};
static const struct schema own_schema = SCHEMA(view_discovery, own_columns);

static const struct column requests_columns[] = {
    COLUMN("sent", dht_stats, requests_sent, COUNT, "Requests to other nodes.",
           .metric =
               METRIC_SERIES("shoal_dht_requests_total", "result", "sent",
                             "DHT requests: sent, lost (no answer); received: answered, refused.")),
    COLUMN("lost", dht_stats, requests_lost, COUNT, "Of these, without an answer.",
           .metric = METRIC_SERIES("shoal_dht_requests_total", "result", "lost", nullptr)),
    COLUMN("answered", dht_stats, requests_answered, COUNT,
           "Requests of other nodes that this one answered.",
           .metric = METRIC_SERIES("shoal_dht_requests_total", "result", "answered", nullptr)),
    COLUMN("refused_rate", dht_stats, refused_rate, COUNT,
           "Requests ignored because their sender sends too many.",
           .metric = METRIC_SERIES("shoal_dht_requests_total", "result", "refused", nullptr)),
    COLUMN("refused_puzzle", dht_stats, refused_puzzle, COUNT,
           "Requests ignored because the identity lacks its proof of work.",
           .metric = METRIC_SERIES("shoal_dht_requests_total", "result", "refused", nullptr)),
    COLUMN("refused_sealing", dht_stats, refused_sealing, COUNT,
           "Datagrams ignored because they could not be decrypted or decoded.",
           .metric = METRIC_SERIES("shoal_dht_requests_total", "result", "refused", nullptr)),
    COLUMN("refused_record", dht_stats, refused_record, COUNT,
           "Answers ignored because the node could not prove its id.",
           .metric = METRIC_SERIES("shoal_dht_requests_total", "result", "refused", nullptr)),
    COLUMN("retries_told", dht_stats, retries_sent, COUNT,
           "Unknown senders that were asked to prove their address first."),
};
static const struct schema requests_schema = SCHEMA(dht_stats, requests_columns);

static const struct column datagrams_columns[] = {
    COLUMN("received", net_udp_stats, received, COUNT, nullptr,
           .metric = METRIC_SERIES("shoal_datagrams_total", "result", "received",
                                   "Datagrams of the DHT.")),
    COLUMN("sent", net_udp_stats, sent, COUNT, nullptr,
           .metric = METRIC_SERIES("shoal_datagrams_total", "result", "sent", nullptr)),
    COLUMN("failures", net_udp_stats, failures, COUNT, "Datagrams that the system could not send.",
           .metric = METRIC_SERIES("shoal_datagrams_total", "result", "dropped", nullptr)),
};
static const struct schema datagrams_schema = SCHEMA(net_udp_stats, datagrams_columns);

static const struct column rendezvous_columns[] = {
    COLUMN("is_enabled", view_discovery, has_rendezvous, BOOL,
           "True if the node searches for other nodes in BitTorrent's mainline DHT."),
    COLUMN("state", view_discovery, rendezvous_state, TEXT,
           "`off`, `searching`, `connected`, `DHT not reachable`, `no other node found` or "
           "`nodes found, none reachable`."),
    COLUMN("nodes_answered", view_discovery, rendezvous.stats.nodes_answered, COUNT,
           "Nodes of the mainline DHT that answered the latest look-up.",
           .metric = METRIC("shoal_rendezvous_nodes_answered",
                            "Nodes of the mainline DHT that answered the latest look-up.")),
    COLUMN("addresses_found", view_discovery, rendezvous.stats.addresses_found, COUNT,
           "Addresses that it found. They may be outdated or false.",
           .metric = METRIC("shoal_rendezvous_addresses_found",
                            "Unverified addresses that the latest look-up found.")),
    COLUMN("knocks_sent", view_discovery, stats.dht.knocks_sent, COUNT,
           "Knocks since the start, at such addresses and at seeds without a key.",
           .metric = METRIC_SERIES("shoal_knocks_total", "result", "sent",
                                   "Knocks at addresses whose key is not known.")),
    COLUMN("knocks_answered", view_discovery, stats.dht.knocks_answered, COUNT,
           "Of these, answered by a node of the pool.",
           .metric = METRIC_SERIES("shoal_knocks_total", "result", "answered", nullptr)),
    COLUMN("look_ups", view_discovery, rendezvous.stats.rounds, COUNT,
           "Look-ups that have ended since the start."),
    COLUMN("announcements", view_discovery, rendezvous.stats.announcements, COUNT,
           "Announcements of this node that were sent to DHT nodes since the start."),
    COLUMN("saved_nodes", view_discovery, rendezvous.stats.saved_nodes, COUNT,
           "DHT nodes that are kept for the next look-up, also over a restart."),
};
static const struct schema rendezvous_schema = SCHEMA(view_discovery, rendezvous_columns);

static const struct column dht_columns[] = {
    COLUMN("has_begun", view_discovery, has_begun, BOOL,
           "True once the node has its identity and takes part in the network."),
    COLUMN("is_joined", view_discovery, stats.dht.is_joined, BOOL,
           "True once other nodes have answered and the node knows its neighbours."),
    COLUMN("is_private", view_discovery, is_private, BOOL,
           "True for a private pool, which needs a secret."),
    COLUMN("is_found", view_discovery, is_first_node, BOOL,
           "True while first-node is in force: the node mines for the pool without peers."),
    COLUMN("is_behind_proxy", view_discovery, is_behind_proxy, BOOL,
           "True if the node has a proxy. It then takes no part in the DHT, and has no address."),
    COLUMN("seeds", view_discovery, seeds, COUNT, "Configured seeds."),
    COLUMN("nodes_ipv4", view_discovery, stats.dht.nodes_ipv4, COUNT,
           "Nodes in the routing table for IPv4.",
           .metric = METRIC_SERIES("shoal_dht_nodes", "family", "ipv4",
                                   "Nodes in the DHT's routing tables.")),
    COLUMN("nodes_ipv6", view_discovery, stats.dht.nodes_ipv6, COUNT,
           "Nodes in the routing table for IPv6.",
           .metric = METRIC_SERIES("shoal_dht_nodes", "family", "ipv6", nullptr)),
    COLUMN("book", view_discovery, stats.book, COUNT, "Nodes known as candidates for connections."),
    COLUMN("searches", view_discovery, stats.dht.searches, COUNT, "Look-ups in progress."),
    COLUMN("queries", view_discovery, stats.dht.queries, COUNT,
           "Requests that wait for an answer."),
    COLUMN("records", view_discovery, stats.dht.records, COUNT, "Records stored for other nodes.",
           .metric = METRIC("shoal_dht_records", "DHT records stored for other nodes.")),
    GROUP("own", view_discovery, own_schema,
          "This node as others see it. Visitors get id, key, addresses and router only from a "
          "public node without `http-host`."),
    GROUP("rendezvous", view_discovery, rendezvous_schema,
          "The search for other nodes in the mainline DHT."),
    NESTED("requests", view_discovery, stats.dht, requests_schema, "DHT requests since the start."),
    NESTED("datagrams", view_discovery, datagrams, datagrams_schema,
           "UDP datagrams since the start."),
};
static const struct schema dht_schema = SCHEMA(view_discovery, dht_columns, .name = "Dht");

// Visitors see the payout addresses of this node's miners, and may come through Tor or a reverse
// proxy. A public node shows its IP address to find guests, unless http-host suggests such a proxy.
// The configuration decides, because a visitor can forge the headers of a request.
bool document_may_see_address(const struct document_sources *sources,
                              const struct document_call *call)
{
    return document_is_private(call) ||
           (sources->config->stratum_public && sources->config->http_host.count == 0);
}

static void put_dht(const struct document_sources *sources, struct document_call *call,
                    struct sink *sink)
{
    struct view_discovery page =
        view_discovery(sources->view, document_may_see_address(sources, call));
    SINK_PUT(sink, &page);
}

const struct document dht_document = {
    .route = {.name = "dht",
              .path = "dht",
              .summary = "State of the DHT, through which nodes find each other.",
              .schema = &dht_schema},
    .life_ms = 500,
    .has_private_part = true,
    .put = put_dht,
};
