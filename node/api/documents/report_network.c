// The documents "peers", "dht" and "chain": connected peers, peer discovery, and the state of
// share-chain sync.
#include <stdio.h>
#include "node/api/documents/report_parts.h"
#include "node/mining/swarm/swarm.h"
#include "node/base/text/units.h"

// address: NULL if unknown or private.
static void write_endpoint(struct json_writer *writer, const char *name,
                           const struct endpoint *endpoint)
{
    char text[ENDPOINT_TEXT_SIZE];
    if (endpoint == NULL || endpoint->address.family == IP_NONE) {
        json_write_null(writer, name);
        return;
    }
    endpoint_to_text(endpoint, text);
    json_write_text(writer, name, text);
}

// False if the peer network is off or has not started: *stats is then zero.
static bool get_stats(const struct report_sources *sources, struct swarm_view *view,
                      struct network_stats *stats)
{
    *view = (struct swarm_view){.network = NULL};
    *stats = (struct network_stats){.inbound = 0};
    if (sources->swarm == NULL)
        return false;
    swarm_view(sources->swarm, view);
    if (view->network != NULL)
        network_stats(view->network, stats);
    return view->network != NULL;
}

static const char *phase_text(const struct swarm_view *view, const struct network_stats *stats)
{
    return view->network == NULL ? "not begun"
                                 : sync_phase_text(swarm_progress_of(&stats->sync).phase);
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

static void write_progress(const struct sync_stats *sync, struct json_writer *writer)
{
    struct swarm_progress progress = swarm_progress_of(sync);
    if (!progress.is_behind) {
        json_write_null(writer, "catching_up");
        return;
    }
    json_begin_object(writer, "catching_up");
    json_write_i64(writer, "done_percent", progress.done_percent);
    if (progress.remaining_s < 0)
        json_write_null(writer, "remaining_s");
    else
        json_write_i64(writer, "remaining_s", progress.remaining_s);
    json_end_object(writer);
}

void report_write_network(const struct report_sources *sources, struct json_writer *writer)
{
    struct swarm_view view;
    struct network_stats stats;
    get_stats(sources, &view, &stats);
    if (sources->swarm == NULL) {
        json_write_null(writer, "network");
        return;
    }
    struct swarm_problem problem = swarm_problem(sources->swarm);
    json_begin_object(writer, "network");
    json_write_u64(writer, "peers", stats.inbound + stats.outbound);
    json_write_u64(writer, "inbound", stats.inbound);
    json_write_text(writer, "sync", phase_text(&view, &stats));
    write_progress(&stats.sync, writer);
    json_write_bool(writer, "may_mint", !problem.stops_work);
    json_write_bool(writer, "is_alone", view.is_alone);
    json_write_bool(writer, "is_first", view.is_first);
    json_write_text(writer, "problem", problem.text);
    json_end_object(writer);
}

static void write_traffic(const struct network_peer_view *peer, struct json_writer *writer)
{
    json_write_u64(writer, "bytes_received", peer->transport.bytes_received);
    json_write_u64(writer, "bytes_sent", peer->transport.bytes_sent);
    json_write_u64(writer, "queued_bytes", peer->transport.queued_bytes);
    json_write_u64(writer, "delivered", peer->gossip.first_deliveries);
    json_write_u64(writer, "duplicates", peer->gossip.duplicates);
    json_write_u64(writer, "wants_broken", peer->gossip.wants_broken);
    json_write_u64(writer, "delay_ms", peer->gossip.delay_ms);
    json_write_bool(writer, "we_choke", peer->gossip.we_choke);
    json_write_bool(writer, "is_choking_us", peer->gossip.is_choking_us);
    json_write_bool(writer, "is_ignored", peer->gossip.is_ignored);
}

static void write_peer(const struct report_sources *sources, const struct network_peer_view *view,
                       bool is_private, const struct u256 *own_work, struct json_writer *writer)
{
    struct now now = net_loop_now(sources->loop);
    const struct peers_view *peer = &view->peer;
    int64_t age_ms = now.mono.ms - peer->since.ms;
    double own = u256_to_double(own_work);
    json_begin_object(writer, NULL);
    json_write_u64(writer, "number", peer->connection.peer);
    json_write_text(writer, "way", peer->connection.way == PEER_INBOUND ? "inbound" : "outbound");
    json_write_text(writer, "place", peer_role_text(peer->role));
    write_endpoint(writer, "address", is_private ? &peer->connection.endpoint : NULL);
    report_write_id(writer, "node_id", &peer->connection.id.hash);
    json_write_bool(writer, "is_open", view->is_open);
    json_write_i64(writer, "since", wall_seconds(now.wall) - age_ms / 1000);
    json_write_u64(writer, "round_trip_ms", peer->round_trip_ms);
    json_write_u64(writer, "score", peer->score);
    json_write_bool(writer, "has_work", peer->has_work);
    json_write_u64(writer, "height", view->tip.height);
    report_write_id(writer, "tip", &view->tip.id);
    report_write_u256(writer, "work", &view->tip.work);
    // As claimed by the peer: 1 is as much as our chain.
    json_write_estimate(writer, "work_part", own > 0 ? u256_to_double(&view->tip.work) / own : 0);
    write_traffic(view, writer);
    json_end_object(writer);
}

void report_write_ban(struct json_writer *writer, const struct ip *address, struct wall_time until)
{
    char text[IP_TEXT_SIZE];
    ip_to_text(address, text);
    json_begin_object(writer, NULL);
    json_write_text(writer, "address", text);
    json_write_i64(writer, "until", wall_seconds(until));
    json_end_object(writer);
}

static void report_peers(const struct report_sources *sources, struct report_call *call,
                         struct json_writer *writer)
{
    struct swarm_view view;
    struct network_stats stats;
    struct link_view tip;
    bool has_begun = get_stats(sources, &view, &stats);
    sharechain_tip(sources->sharechain, &tip);
    // In version 3 peers claim their recent work.
    struct u256 work;
    if (!sharechain_work_at(sources->sharechain, &tip.id, sharechain_blocks(sources->sharechain),
                            &work))
        work = tip.work;
    json_write_u64(writer, "inbound", stats.inbound);
    json_write_u64(writer, "outbound", stats.outbound);
    json_write_u64(writer, "half_open", stats.half_open);
    json_write_u64(writer, "book", stats.book);
    json_write_u64(writer, "accepted", stats.accepted);
    json_write_u64(writer, "refused", stats.refused);
    json_write_u64(writer, "dialled", stats.dialled);
    json_write_u64(writer, "dial_failures", stats.dial_failures);
    json_write_u64(writer, "bytes_received", stats.bytes_received);
    json_write_u64(writer, "bytes_sent", stats.bytes_sent);
    json_write_u64(writer, "memory", stats.memory);
    json_begin_array(writer, "peers");
    struct network_peer_view peer;
    uint32_t cursor = 0;
    while (has_begun && network_next_peer(view.network, &cursor, &peer))
        write_peer(sources, &peer, report_is_private(call), &work, writer);
    json_end_array(writer);
    json_begin_array(writer, "bans");
    struct now now = net_loop_now(sources->loop);
    struct ip banned;
    struct mono_time until;
    size_t ban = 0;
    while (has_begun && report_is_private(call) &&
           peers_next_ban(network_peers(view.network), &ban, &banned, &until))
        report_write_ban(writer, &banned, (struct wall_time){now.wall.ms + until.ms - now.mono.ms});
    json_end_array(writer);
}

const struct report_document report_peers_document = {
    .route = {.name = "peers", .path = "peers", .summary = "Connected nodes and banned addresses."},
    .life_ms = 500,
    .has_private_part = true,
    .write = report_peers,
};

static void write_own(const struct report_sources *sources, const struct swarm_view *view,
                      const struct network_stats *stats, struct json_writer *writer)
{
    char seed[SWARM_SEED_TEXT_SIZE];
    json_begin_object(writer, "own");
    if (sources->swarm != NULL) {
        swarm_seed_text(sources->swarm, seed);
        report_write_id(writer, "node_id", &view->identity->id.hash);
        json_write_hex(writer, "dht_key", view->identity->dht_key.bytes, 32);
        json_write_text(writer, "seed", view->listen_port == 0 ? NULL : seed);
    }
    json_write_u64(writer, "port", view->listen_port);
    write_endpoint(writer, "ipv4", &stats->own_ipv4);
    write_endpoint(writer, "ipv6", &stats->own_ipv6);
    json_write_bool(writer, "is_reachable", stats->is_reachable);
    json_write_text(writer, "router", view->mapping[0] == '\0' ? NULL : view->mapping);
    json_write_bool(writer, "is_entry_point", sources->config->peer_entry);
    json_end_object(writer);
}

static void write_requests(const struct network_stats *stats, const struct swarm_view *view,
                           struct json_writer *writer)
{
    json_begin_object(writer, "requests");
    json_write_u64(writer, "sent", stats->dht.requests_sent);
    json_write_u64(writer, "lost", stats->dht.requests_lost);
    json_write_u64(writer, "answered", stats->dht.requests_answered);
    json_write_u64(writer, "refused_rate", stats->dht.refused_rate);
    json_write_u64(writer, "refused_puzzle", stats->dht.refused_puzzle);
    json_write_u64(writer, "refused_sealing", stats->dht.refused_sealing);
    json_write_u64(writer, "refused_record", stats->dht.refused_record);
    json_write_u64(writer, "retries_told", stats->dht.retries_sent);
    json_end_object(writer);
    json_begin_object(writer, "datagrams");
    json_write_u64(writer, "received", view->datagrams.received);
    json_write_u64(writer, "sent", view->datagrams.sent);
    json_write_u64(writer, "failures", view->datagrams.failures);
    json_end_object(writer);
}

static void report_dht(const struct report_sources *sources, struct report_call *call,
                       struct json_writer *writer)
{
    (void)call;
    struct swarm_view view;
    struct network_stats stats;
    bool has_begun = get_stats(sources, &view, &stats);
    json_write_bool(writer, "has_begun", has_begun);
    json_write_bool(writer, "is_joined", stats.dht.is_joined);
    json_write_bool(writer, "is_private", view.is_private);
    json_write_bool(writer, "is_found", view.is_found);
    json_write_u64(writer, "seeds", sources->config->seed.count);
    json_write_u64(writer, "nodes_ipv4", stats.dht.nodes_ipv4);
    json_write_u64(writer, "nodes_ipv6", stats.dht.nodes_ipv6);
    json_write_u64(writer, "book", stats.book);
    json_write_u64(writer, "searches", stats.dht.searches);
    json_write_u64(writer, "queries", stats.dht.queries);
    json_write_u64(writer, "records", stats.dht.records);
    write_own(sources, &view, &stats, writer);
    write_requests(&stats, &view, writer);
}

const struct report_document report_dht_document = {
    .route = {.name = "dht",
              .path = "dht",
              .summary = "State of the DHT, through which nodes find each other."},
    .life_ms = 500,
    .write = report_dht,
};

static void write_sync(const struct swarm_view *view, const struct network_stats *stats,
                       struct json_writer *writer)
{
    const struct sync_stats *sync = &stats->sync;
    json_begin_object(writer, "sync");
    json_write_text(writer, "phase", phase_text(view, stats));
    write_progress(sync, writer);
    json_write_u64(writer, "target_height", sync->target_height);
    json_write_u64(writer, "proven_height", sync->proven_height);
    json_write_u64(writer, "fetched_height", sync->fetched_height);
    json_write_u64(writer, "links_fetched", sync->links_fetched);
    json_write_u64(writer, "shares_fetched", sync->shares_fetched);
    json_write_u64(writer, "bytes_fetched", sync->bytes_fetched);
    json_write_u64(writer, "requests", sync->requests);
    json_write_u64(writer, "time_outs", sync->time_outs);
    json_write_u64(writer, "lacking", sync->lacking);
    json_end_object(writer);
}

static void write_gossip(const struct swarm_view *view, const struct network_stats *stats,
                         struct json_writer *writer)
{
    const struct gossip_stats *gossip = &stats->gossip;
    json_begin_object(writer, "gossip");
    json_write_u64(writer, "received", gossip->shares_received);
    json_write_u64(writer, "first", gossip->shares_first);
    json_write_u64(writer, "told", gossip->shares_sent);
    json_write_u64(writer, "announced", gossip->ids_announced);
    json_write_u64(writer, "wants_sent", gossip->wants_sent);
    json_write_u64(writer, "wants_hedged", gossip->wants_hedged);
    json_write_u64(writer, "wants_unanswered", gossip->wants_unanswered);
    json_write_u64(writer, "invalid", gossip->invalid);
    json_write_u64(writer, "ignored", gossip->ignored);
    json_write_u64(writer, "blocks", view->blocks_arrived);
    json_end_object(writer);
}

// The problem with its advice, as in the banner of "status".
static void write_problem(const struct report_sources *sources, struct json_writer *writer)
{
    struct swarm_problem problem = swarm_problem(sources->swarm);
    char text[800];
    if (problem.stops_work)
        snprintf(text, sizeof(text), "%s. %s", problem.text, problem.advice);
    json_write_bool(writer, "may_mint", !problem.stops_work);
    json_write_text(writer, "problem", problem.stops_work ? text : NULL);
}

static void report_chain(const struct report_sources *sources, struct report_call *call,
                         struct json_writer *writer)
{
    (void)call;
    struct swarm_view view;
    struct network_stats stats;
    struct link_view tip;
    struct sharechain_counts counts;
    struct chain_port_stats port = {.held = 0};
    get_stats(sources, &view, &stats);
    if (view.port != NULL)
        chain_port_stats(view.port, &port);
    sharechain_tip(sources->sharechain, &tip);
    sharechain_counts(sources->sharechain, &counts);
    json_begin_object(writer, "tip");
    json_write_u64(writer, "height", tip.height);
    report_write_id(writer, "id", &tip.id);
    json_write_u64(writer, "time", tip.time);
    report_write_u256(writer, "work", &tip.work);
    json_write_i64(writer, "block_height", tip.tip_height);
    report_write_block_id(writer, "block", &tip.tip);
    json_end_object(writer);
    json_write_u64(writer, "links", counts.links);
    // Links that are not on the best chain.
    uint32_t root = sharechain_root_height(sources->sharechain);
    uint32_t on_chain = root == 0 ? tip.height : tip.height - root + 1;
    json_write_u64(writer, "links_aside", counts.links > on_chain ? counts.links - on_chain : 0);
    json_write_u64(writer, "shares", counts.shares);
    json_write_u64(writer, "loose", counts.loose);
    json_write_u64(writer, "headers", counts.headers);
    json_write_u64(writer, "waiting", counts.waiting);
    json_write_u64(writer, "waiting_bytes", counts.waiting_bytes);
    json_write_u64(writer, "held", port.held);
    json_write_u64(writer, "held_bytes", port.held_bytes);
    json_write_u64(writer, "ignored", port.ignored);
    json_write_u64(writer, "deep_forks_refused", port.deep_forks_refused);
    json_write_u64(writer, "deep_forks", port.deep_forks);
    json_write_u64(writer, "replacements", port.replacements);
    write_problem(sources, writer);
    write_sync(&view, &stats, writer);
    write_gossip(&view, &stats, writer);
}

const struct report_document report_chain_document = {
    .route = {.name = "chain",
              .path = "chain",
              .summary = "State of the share-chain and of its synchronisation."},
    .life_ms = 500,
    .write = report_chain,
};
