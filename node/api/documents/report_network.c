// How far the node is in step with its peers: the document "chain", and the member "network" of the
// document "status".
#include "node/api/documents/report_network.h"
#include <stdio.h>
#include "node/base/text/units.h"

void report_network_read(const struct report_sources *sources, struct report_network *network)
{
    *network = (struct report_network){.has_begun = false};
    swarm_view(sources->swarm, &network->view);
    network->has_begun = network->view.network != NULL;
    if (network->has_begun)
        network_stats(network->view.network, &network->stats);
}

void report_endpoint_text(const struct endpoint *endpoint, char text[ENDPOINT_TEXT_SIZE])
{
    text[0] = '\0';
    if (endpoint->address.family != IP_NONE)
        endpoint_to_text(endpoint, text);
}

void report_sync_progress(const struct sync_stats *sync, char text[REPORT_PROGRESS_SIZE])
{
    char words[UNITS_PROGRESS_SIZE];
    struct swarm_progress progress = swarm_progress_of(sync);
    text[0] = '\0';
    if (!progress.is_behind)
        return;
    units_progress(progress.done_percent, progress.remaining_s, words);
    snprintf(text, REPORT_PROGRESS_SIZE, "%s. ", words);
}

static const struct column progress_columns[] = {
    COLUMN("done_percent", swarm_progress, done_percent, COUNT, "From 0 to 99."),
    COLUMN("remaining_s", swarm_progress, remaining_s, INTEGER,
           "Estimated time until it has caught up; null: unknown.", .null = IF_NEGATIVE),
};
static const struct schema progress_schema = SCHEMA(swarm_progress, progress_columns);

struct sync_row {
    struct sync_stats stats;
    const char *phase;
    struct swarm_progress progress;
};

// clang-format off
#define COLUMN_CATCHING_UP(row, member, is_behind) \
    NESTED("catching_up", row, member, progress_schema, \
           "Progress while the node is behind its peers; null: it is not.", \
           .null = UNLESS(row, is_behind), .ref = "CatchingUp")
// clang-format on

static struct sync_row make_sync(const struct report_network *network)
{
    struct swarm_progress progress = swarm_progress_of(&network->stats.sync);
    const char *phase = network->has_begun ? sync_phase_text(progress.phase) : "not begun";
    return (struct sync_row){network->stats.sync, phase, progress};
}

struct network_row {
    struct report_network network;
    size_t peers;
    struct sync_row sync;
    bool may_mint;
    const char *problem, *rule_change;
};

static const struct column network_columns[] = {
    COLUMN("peers", network_row, peers, COUNT, "Connected nodes."),
    COLUMN("inbound", network_row, network.stats.inbound, COUNT,
           "Of these, connected by the other side."),
    COLUMN("sync", network_row, sync.phase, TEXT,
           "One of: not begun, alone, comparing, proving, fetching, done."),
    COLUMN_CATCHING_UP(network_row, sync.progress, sync.progress.is_behind),
    COLUMN("may_mint", network_row, may_mint, BOOL,
           "True if work counts for the pool; false while the node catches up or has no peers."),
    COLUMN("is_alone", network_row, network.view.is_alone, BOOL,
           "True if the node has had no peer for some time."),
    COLUMN("is_first", network_row, network.view.is_first, BOOL,
           "True if it is the only node of a new pool."),
    COLUMN("problem", network_row, problem, TEXT, "Problem of the network; null: none.",
           .null = IF_UNSET),
    COLUMN("rule_change", network_row, rule_change, TEXT,
           "Warning before a change of the pool's rules that this version lacks; null: none.",
           .null = IF_UNSET),
};
const struct schema report_network_schema = SCHEMA(network_row, network_columns);

void report_put_network(struct sink *sink, const void *parent)
{
    (void)parent;
    const struct report_sources *sources = sink->context;
    struct swarm_problem problem = swarm_problem(sources->swarm);
    struct network_row row = {.may_mint = !problem.stops_work, .problem = problem.text};
    report_network_read(sources, &row.network);
    row.peers = row.network.stats.inbound + row.network.stats.outbound;
    row.sync = make_sync(&row.network);
    row.rule_change = swarm_rules_problem(sources->swarm).text;
    SINK_PUT(sink, &row);
}

static const struct column sync_columns[] = {
    COLUMN("phase", sync_row, phase, TEXT,
           "One of: not begun, alone, comparing, proving, fetching, done."),
    COLUMN_CATCHING_UP(sync_row, progress, progress.is_behind),
    COLUMN("target_height", sync_row, stats.target_height, COUNT,
           "Height of the chain that is being fetched; 0: none.",
           .metric =
               METRIC("shoal_sync_target_height", "Height of the chain being synced; 0 for none.")),
    COLUMN("proven_height", sync_row, stats.proven_height, COUNT,
           "Height up to which its work is proven."),
    COLUMN("fetched_height", sync_row, stats.fetched_height, COUNT,
           "Height up to which bodies and shares are here.",
           .metric = METRIC("shoal_sync_fetched_height",
                            "Height up to which that chain is fetched; 0 for none.")),
    COLUMN("links_fetched", sync_row, stats.links_fetched, COUNT,
           "Links received by requests since the start."),
    COLUMN("shares_fetched", sync_row, stats.shares_fetched, COUNT,
           "Shares received by requests since the start."),
    COLUMN("bytes_fetched", sync_row, stats.bytes_fetched, COUNT,
           "Bytes received by requests since the start.",
           .metric = METRIC("shoal_sync_fetched_bytes_total", "Data fetched for sync.")),
    COLUMN("requests", sync_row, stats.requests, COUNT, "Requests sent since the start.",
           .metric = METRIC("shoal_sync_requests_total", "Sync requests sent to peers.")),
    COLUMN("time_outs", sync_row, stats.time_outs, COUNT,
           "Requests without an answer since the start.",
           .metric = METRIC("shoal_sync_timeouts_total", "Sync requests that timed out.")),
    COLUMN("lacking", sync_row, stats.lacking, COUNT,
           "Objects being requested because a waiting share refers to them.",
           .metric = METRIC("shoal_sync_lacking_objects",
                            "Missing objects that other objects refer to and that are requested.")),
};
static const struct schema sync_schema = SCHEMA(sync_row, sync_columns);

static const struct column gossip_columns[] = {
    COLUMN("received", report_network, stats.gossip.shares_received, COUNT,
           "Copies of shares received from peers."),
    COLUMN("first", report_network, stats.gossip.shares_first, COUNT, "Of these, first copies."),
    COLUMN("told", report_network, stats.gossip.shares_sent, COUNT,
           "Shares that this node relayed.",
           .metric = METRIC("shoal_gossip_told_total", "Shares sent or announced to peers.")),
    COLUMN("announced", report_network, stats.gossip.ids_announced, COUNT,
           "Ids that this node announced, counted per peer."),
    COLUMN("wants_sent", report_network, stats.gossip.wants_sent, COUNT,
           "Announced shares requested from a peer.",
           .metric = METRIC_SERIES(
               "shoal_gossip_wants_total", "result", "sent",
               "Requests for shares: sent, repeated to another peer, and unanswered.")),
    COLUMN("wants_hedged", report_network, stats.gossip.wants_hedged, COUNT,
           "Of these, repeated at another peer because the first was slow.",
           .metric = METRIC_SERIES("shoal_gossip_wants_total", "result", "hedged", NULL)),
    COLUMN("wants_unanswered", report_network, stats.gossip.wants_unanswered, COUNT,
           "Requests that a peer did not answer.",
           .metric = METRIC_SERIES("shoal_gossip_wants_total", "result", "unanswered", NULL)),
    COLUMN("invalid", report_network, stats.gossip.invalid, COUNT, "Invalid shares received.",
           .metric = METRIC("shoal_gossip_invalid_total", "Invalid shares received from peers.")),
    COLUMN("ignored", report_network, stats.gossip.ignored, COUNT,
           "Shares received that are too far from the tip or from the clock."),
    COLUMN("blocks", report_network, view.blocks_arrived, COUNT,
           "Coin blocks received from peers and submitted to the own daemons.",
           .metric = METRIC("shoal_peer_blocks_total",
                            "Blocks of other nodes that this node submitted to its daemons.")),
};
static const struct schema gossip_schema = SCHEMA(report_network, gossip_columns);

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

struct chain_page {
    struct link_view tip;
    struct sharechain_counts counts;
    size_t links_aside;
    struct chain_port_stats port;
    bool may_mint;
    char problem[80 + SWARM_ADVICE_SIZE]; // text and advice
    struct sync_row sync;
    struct report_network network;
};

static const struct column chain_columns[] = {
    NESTED("tip", chain_page, tip, tip_schema, "Newest link of the best chain."),
    COLUMN("links", chain_page, counts.links, COUNT,
           "Links stored here, those of side branches included."),
    COLUMN("links_aside", chain_page, links_aside, COUNT, "Links that are not on the best chain."),
    COLUMN("shares", chain_page, counts.shares, COUNT,
           "Valid shares stored here, credited or not."),
    COLUMN("loose", chain_page, counts.loose, COUNT, "Valid shares that no link has credited yet."),
    COLUMN("headers", chain_page, counts.headers, COUNT, "Headers of coin blocks."),
    COLUMN("waiting", chain_page, counts.waiting, COUNT,
           "Shares that wait for an object they refer to."),
    COLUMN("waiting_bytes", chain_page, counts.waiting_bytes, COUNT, "Memory of those shares."),
    COLUMN("held", chain_page, port.held, COUNT,
           "Links whose time is ahead of the clock; they wait until it is reached."),
    COLUMN("held_bytes", chain_page, port.held_bytes, COUNT, "Memory of those links."),
    COLUMN("ignored", chain_page, port.ignored, COUNT,
           "Shares ignored since the start: too far from the tip, or from the clock."),
    COLUMN("deep_forks_refused", chain_page, port.deep_forks_refused, COUNT,
           "Deep forks refused since the start: the coin daemon did not confirm them."),
    COLUMN("deep_forks", chain_page, port.deep_forks, COUNT,
           "Forks of more than 360 links that the node has followed since the start.",
           .metric = METRIC("shoal_chain_deep_forks_total",
                            "Forks of more than 360 links that the node has followed.")),
    COLUMN("replacements", chain_page, port.replacements, COUNT,
           "Times since the start that the chain of peers replaced the node's own.",
           .metric = METRIC("shoal_chain_replacements_total",
                            "Times that the chain of peers replaced the node's own.")),
    COLUMN("may_mint", chain_page, may_mint, BOOL,
           "True if miners get work; false while the node catches up or has no peers."),
    COLUMN("problem", chain_page, problem, TEXT,
           "Why miners get no work of the pool, and what to do; null: they do.", .null = IF_ZERO),
    NESTED("sync", chain_page, sync, sync_schema, "How far the node has caught up with its peers."),
    NESTED("gossip", chain_page, network, gossip_schema,
           "How shares spread through this node, since the start."),
};
static const struct schema chain_schema = SCHEMA(chain_page, chain_columns, .name = "Chain");

static void put_chain(const struct report_sources *sources, struct report_call *call,
                      struct sink *sink)
{
    (void)call;
    struct swarm_problem problem = swarm_problem(sources->swarm);
    struct feeds_view feeds;
    feeds_view(sources->feeds, &feeds);
    const char *drained = work_drain_reason(sources->work);
    const char *stopped = drained != NULL ? drained : feeds.reason;
    struct chain_page page = {.may_mint = !problem.stops_work && stopped == NULL};
    if (problem.stops_work)
        snprintf(page.problem, sizeof(page.problem), "%s. %s", problem.text, problem.advice);
    else if (stopped != NULL)
        snprintf(page.problem, sizeof(page.problem), "%s; the status has details", stopped);
    report_network_read(sources, &page.network);
    page.sync = make_sync(&page.network);
    if (page.network.view.port != NULL)
        chain_port_stats(page.network.view.port, &page.port);
    sharechain_tip(sources->sharechain, &page.tip);
    sharechain_counts(sources->sharechain, &page.counts);
    uint32_t root = sharechain_root_height(sources->sharechain);
    uint32_t on_chain = root == 0 ? page.tip.height : page.tip.height - root + 1;
    page.links_aside = page.counts.links > on_chain ? page.counts.links - on_chain : 0;
    SINK_PUT(sink, &page);
}

const struct report_document report_chain_document = {
    .route = {.name = "chain",
              .path = "chain",
              .summary = "State of the share-chain and of its synchronisation.",
              .schema = &chain_schema},
    .life_ms = 500,
    .put = put_chain,
};
