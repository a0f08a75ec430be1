// How far the node is in step with its peers: the document "chain", and the member "network" of the
// document "status".
#include "node/api/documents/parts.h"
#include "node/view/node/network.h"

static const struct column progress_columns[] = {
    COLUMN("done_percent", view_progress, done_percent, COUNT, "From 0 to 99."),
    COLUMN("remaining_s", view_progress, remaining_s, INTEGER,
           "Estimated time until it has caught up; null: unknown.", .null = IF_NEGATIVE),
};
static const struct schema progress_schema = SCHEMA(view_progress, progress_columns);

// clang-format off
#define COLUMN_CATCHING_UP(row, member, is_behind) \
    NESTED("catching_up", row, member, progress_schema, \
           "Progress while the node is behind its peers; null: it is not.", \
           .null = UNLESS(row, is_behind), .ref = "CatchingUp")
// clang-format on

static const struct column network_columns[] = {
    COLUMN("peers", view_network, peers, COUNT, "Connected nodes."),
    COLUMN("nodes", view_network, nodes, COUNT,
           "Estimated nodes of the pool, this one included. Of those without an open port, only "
           "the own peers count."),
    COLUMN("inbound", view_network, stats.inbound, COUNT, "Of these, connected by the other side."),
    COLUMN("sync", view_network, phase_text, TEXT,
           "One of: not begun, alone, comparing, proving, fetching, done."),
    COLUMN_CATCHING_UP(view_network, progress, progress.is_behind),
    COLUMN("may_mint", view_network, may_mint, BOOL,
           "True if work counts for the pool; false while the node catches up or has no peers."),
    COLUMN("is_alone", view_network, is_alone, BOOL,
           "True if the node has had no peer for some time."),
    COLUMN("is_first", view_network, is_first, BOOL, "True if it is the only node of its pool."),
    COLUMN("problem", view_network, problem, TEXT, "Problem of the network; null: none.",
           .null = IF_UNSET),
    COLUMN("rule_change", view_network, rule_change, TEXT,
           "Warning before a change of the pool's rules that this version lacks; null: none.",
           .null = IF_UNSET),
};
const struct schema document_network_schema = SCHEMA(view_network, network_columns);

static const struct column sync_columns[] = {
    COLUMN("phase", view_network, phase_text, TEXT,
           "One of: not begun, alone, comparing, proving, fetching, done."),
    COLUMN_CATCHING_UP(view_network, progress, progress.is_behind),
    COLUMN("target_height", view_network, stats.sync.target_height, COUNT,
           "Height of the chain that is being fetched; 0: none.",
           .metric =
               METRIC("shoal_sync_target_height", "Height of the chain being synced; 0 for none.")),
    COLUMN("proven_height", view_network, stats.sync.proven_height, COUNT,
           "Height up to which its work is proven."),
    COLUMN("fetched_height", view_network, stats.sync.fetched_height, COUNT,
           "Height up to which bodies and shares are here.",
           .metric = METRIC("shoal_sync_fetched_height",
                            "Height up to which that chain is fetched; 0 for none.")),
    COLUMN("links_fetched", view_network, stats.sync.links_fetched, COUNT,
           "Links received by requests since the start."),
    COLUMN("shares_fetched", view_network, stats.sync.shares_fetched, COUNT,
           "Shares received by requests since the start."),
    COLUMN("bytes_fetched", view_network, stats.sync.bytes_fetched, COUNT,
           "Bytes received by requests since the start.",
           .metric = METRIC("shoal_sync_fetched_bytes_total", "Data fetched for sync.")),
    COLUMN("requests", view_network, stats.sync.requests, COUNT, "Requests sent since the start.",
           .metric = METRIC("shoal_sync_requests_total", "Sync requests sent to peers.")),
    COLUMN("time_outs", view_network, stats.sync.time_outs, COUNT,
           "Requests without an answer since the start.",
           .metric = METRIC("shoal_sync_timeouts_total", "Sync requests that timed out.")),
    COLUMN("lacking", view_network, stats.sync.lacking, COUNT,
           "Objects being requested because a waiting share refers to them.",
           .metric = METRIC("shoal_sync_lacking_objects",
                            "Missing objects that other objects refer to and that are requested.")),
};
static const struct schema sync_schema = SCHEMA(view_network, sync_columns);

static const struct column gossip_columns[] = {
    COLUMN("received", view_network, stats.gossip.shares_received, COUNT,
           "Copies of shares received from peers."),
    COLUMN("first", view_network, stats.gossip.shares_first, COUNT, "Of these, first copies."),
    COLUMN("told", view_network, stats.gossip.shares_sent, COUNT, "Shares that this node relayed.",
           .metric = METRIC("shoal_gossip_told_total", "Shares sent or announced to peers.")),
    COLUMN("announced", view_network, stats.gossip.ids_announced, COUNT,
           "Ids that this node announced, counted per peer."),
    COLUMN("wants_sent", view_network, stats.gossip.wants_sent, COUNT,
           "Announced shares requested from a peer.",
           .metric = METRIC_SERIES(
               "shoal_gossip_wants_total", "result", "sent",
               "Requests for shares: sent, repeated to another peer, and unanswered.")),
    COLUMN("wants_hedged", view_network, stats.gossip.wants_hedged, COUNT,
           "Of these, repeated at another peer because the first was slow.",
           .metric = METRIC_SERIES("shoal_gossip_wants_total", "result", "hedged", nullptr)),
    COLUMN("wants_unanswered", view_network, stats.gossip.wants_unanswered, COUNT,
           "Requests that a peer did not answer.",
           .metric = METRIC_SERIES("shoal_gossip_wants_total", "result", "unanswered", nullptr)),
    COLUMN("invalid", view_network, stats.gossip.invalid, COUNT, "Invalid shares received.",
           .metric = METRIC("shoal_gossip_invalid_total", "Invalid shares received from peers.")),
    COLUMN("ignored", view_network, stats.gossip.ignored, COUNT,
           "Shares received that are too far from the tip or from the clock."),
    COLUMN("blocks", view_network, blocks_arrived, COUNT,
           "Coin blocks received from peers and submitted to the own daemons.",
           .metric = METRIC("shoal_peer_blocks_total",
                            "Blocks of other nodes that this node submitted to its daemons.")),
};
static const struct schema gossip_schema = SCHEMA(view_network, gossip_columns);

static const struct column tip_columns[] = {
    COLUMN("height", link_view, height, COUNT, "Height of that link in the share-chain."),
    COLUMN("id", link_view, id, ID, "Id of the link."),
    COLUMN("time", link_view, time, TIME, "Time of the link."),
    COLUMN("work", link_view, work, DECIMAL, "Cumulative work of the chain up to this link."),
    COLUMN("block_height", link_view, tip_height, INTEGER,
           "Height of the coin block that the link builds on."),
    COLUMN("block", link_view, tip, BLOCK_ID, "Hash of that coin block."),
};
static const struct schema tip_schema = SCHEMA(link_view, tip_columns);

static const struct column chain_columns[] = {
    NESTED("tip", view_sharechain, tip, tip_schema, "Newest link of the best chain."),
    COLUMN("links", view_sharechain, counts.links, COUNT,
           "Links stored here, those of side branches included."),
    COLUMN("links_aside", view_sharechain, links_aside, COUNT,
           "Links that are not on the best chain."),
    COLUMN("shares", view_sharechain, counts.shares, COUNT,
           "Valid shares stored here, credited or not."),
    COLUMN("loose", view_sharechain, counts.loose, COUNT,
           "Valid shares that no link has credited yet."),
    COLUMN("headers", view_sharechain, counts.headers, COUNT, "Headers of coin blocks."),
    COLUMN("waiting", view_sharechain, counts.waiting, COUNT,
           "Shares that wait for an object they refer to."),
    COLUMN("waiting_bytes", view_sharechain, counts.waiting_bytes, COUNT,
           "Memory of those shares."),
    COLUMN("held", view_sharechain, held, COUNT,
           "Links whose time is ahead of the clock; they wait until it is reached."),
    COLUMN("held_bytes", view_sharechain, held_bytes, COUNT, "Memory of those links."),
    COLUMN("ignored", view_sharechain, ignored, COUNT,
           "Shares ignored since the start: too far from the tip, or from the clock."),
    COLUMN("deep_forks_refused", view_sharechain, deep_forks_refused, COUNT,
           "Deep forks refused since the start: the coin daemon did not confirm them."),
    COLUMN("deep_forks", view_sharechain, deep_forks, COUNT,
           "Forks of more than 360 links that the node has followed since the start.",
           .metric = METRIC("shoal_chain_deep_forks_total",
                            "Forks of more than 360 links that the node has followed.")),
    COLUMN("replacements", view_sharechain, replacements, COUNT,
           "Times since the start that the chain of peers replaced the node's own.",
           .metric = METRIC("shoal_chain_replacements_total",
                            "Times that the chain of peers replaced the node's own.")),
    COLUMN("may_mint", view_sharechain, may_mint, BOOL,
           "True if miners get work; false while the node catches up or has no peers."),
    COLUMN("problem", view_sharechain, problem.text, TEXT,
           "Why miners get no work of the pool, and what to do; null: they do.", .null = IF_ZERO),
    NESTED("sync", view_sharechain, network, sync_schema,
           "How far the node has caught up with its peers."),
    NESTED("gossip", view_sharechain, network, gossip_schema,
           "How shares spread through this node, since the start."),
};
static const struct schema chain_schema = SCHEMA(view_sharechain, chain_columns, .name = "Chain");

static void put_chain(const struct document_sources *sources, struct document_call *,
                      struct sink *sink)
{
    struct view_sharechain page;
    view_sharechain(sources->view, &page);
    SINK_PUT(sink, &page);
}

const struct document chain_document = {
    .route = {.name = "chain",
              .path = "chain",
              .summary = "State of the share-chain and of its synchronisation.",
              .schema = &chain_schema},
    .life_ms = 500,
    .put = put_chain,
};
