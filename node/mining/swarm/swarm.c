#include "node/mining/swarm/swarm.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/io/start_check.h"
#include "node/base/collections/map.h"
#include "node/base/memory.h"
#include "node/config/setup.h"
#include "node/io/net/proxy.h"
#include "node/mining/swarm/state.h"

#define KNOWN_PEERS_MS   10000 // a first node mines without its known peers after this time
#define STRANGERS_LOG_MS 60000 // between two log lines about refused connections
#define SWITCH_AHEAD_S   (2 * 365 * 86400) // longest notice of a change of rules

// Each identity has its own known peers. Otherwise a stranger could give an address to this node
// alone, and recognise the node when its other identity dials that address.
static struct bytes_view saved_key(const struct swarm *swarm)
{
    static const uint8_t proxied[] = "-proxy";
    return swarm->is_proxied ? (struct bytes_view){proxied, sizeof(proxied) - 1} : RECORD_NO_KEY;
}

static void on_save(void *context, const uint8_t *data, size_t size)
{
    struct swarm *swarm = context;
    record_put(swarm->core->store, RECORD_NETWORK, saved_key(swarm),
               (struct bytes_view){data, size});
    swarm_contact_save(swarm);
}

// Loads the known peers and the bans of the last run.
static bool load_saved(struct swarm *swarm, struct error *error)
{
    struct store *store = swarm->core->store;
    swarm->saved =
        buffer_init(DHT_SAVED_SIZE_MAX + PEERS_SAVED_SIZE_MAX + MAINLINE_SAVED_SIZE_MAX + 4096);
    enum found found = record_get(store, RECORD_NETWORK, saved_key(swarm), &swarm->saved);
    swarm->has_saved = found == FOUND_YES;
    if (found != FOUND_LATER && swarm_contact_load(swarm) && swarm_first_node_load(swarm) &&
        swarm_rules_load(swarm) && bans_load(store, BANS_NODES, &swarm->bans))
        return true;
    return error_set(error, "the known peers and their bans" RECORD_UNREADABLE);
}

static struct swarm_peer *find_peer(struct swarm *swarm, uint32_t number)
{
    for (size_t i = 0; i < SWARM_PEERS_MAX; i++) {
        if (swarm->peers[i].number == number)
            return &swarm->peers[i];
    }
    return nullptr;
}

bool swarm_has_peers(const struct swarm *swarm)
{
    size_t i = 0;
    while (i < SWARM_PEERS_MAX && swarm->peers[i].number == 0)
        i++;
    return i < SWARM_PEERS_MAX;
}

bool swarm_has_outside_peer(const struct swarm *swarm)
{
    return swarm->network != nullptr &&
           network_has_outside_peer(swarm->network, swarm->local.items, swarm->local.count);
}

static bool may_log(const struct swarm *swarm, struct log_budget *budget, const char *subject)
{
    return log_budget_take(budget, swarm->core->log, "network", subject,
                           net_loop_now(swarm->core->loop));
}

static void log_peer(struct swarm *swarm, uint32_t number, const char *event, const char *reason)
{
    const struct swarm_peer *peer = find_peer(swarm, number);
    char address[ENDPOINT_TEXT_SIZE] = "-";
    struct peers_view view = {.connection.way = PEER_INBOUND};
    // A peer has no slot before its HELLO.
    if (peer != nullptr || peers_view(network_peers(swarm->network), number, &view))
        swarm_endpoint_text(swarm, peer != nullptr ? &peer->endpoint : &view.connection.endpoint,
                            address);
    bool is_inbound = peer != nullptr ? peer->is_inbound : view.connection.way == PEER_INBOUND;
    log_event(swarm->core->log, LOG_INFO, "network", event, LOG_U64("peer", number),
              LOG_TEXT("address", address), LOG_TEXT("way", is_inbound ? "inbound" : "outbound"),
              LOG_TEXT("reason", reason));
}

static void log_connection(struct swarm *swarm, uint32_t number, const char *event,
                           const char *reason)
{
    const struct swarm_peer *peer = find_peer(swarm, number);
    bool is_inbound = peer == nullptr || peer->is_inbound;
    struct log_budget *budget = is_inbound ? &swarm->inbound_lines : &swarm->outbound_lines;
    if (may_log(swarm, budget, is_inbound ? "inbound peers" : "outbound peers"))
        log_peer(swarm, number, event, reason);
}

// `reason` nullptr: the peer has connected.
static void publish_peer(struct swarm *swarm, const struct swarm_peer *peer, const char *reason)
{
    core_publish(swarm->core,
                 &(struct event){.kind = reason == nullptr ? EVENT_PEER_UP : EVENT_PEER_DOWN,
                                 .peer = {&peer->id, peer->is_inbound},
                                 .reason = reason});
}

static void on_peer_opened(void *context, uint32_t peer, struct now now)
{
    struct swarm *swarm = context;
    if (!swarm->has_had_peers || swarm->is_alone)
        swarm->joined = now.mono;
    swarm->has_had_peers = true;
    swarm->is_alone = false;
    swarm_contact_note(swarm);
    struct swarm_peer *slot = find_peer(swarm, 0);
    struct peers_view view;
    if (slot != nullptr && peers_view(network_peers(swarm->network), peer, &view))
        *slot = (struct swarm_peer){.number = peer,
                                    .endpoint = view.connection.endpoint,
                                    .is_inbound = view.connection.way == PEER_INBOUND,
                                    .id = view.connection.id.hash};
    if (slot != nullptr && ip_is_public(&slot->endpoint.address)) {
        free(swarm->local.items);
        swarm->local = net_interfaces_addresses(swarm->core->loop);
    }
    log_connection(swarm, peer, "peer connected", "");
    if (slot != nullptr)
        publish_peer(swarm, slot, nullptr);
}

static void on_peer_closed(void *context, uint32_t peer, const char *reason, struct now now)
{
    struct swarm *swarm = context;
    log_connection(swarm, peer, "peer disconnected", reason);
    struct swarm_peer *slot = find_peer(swarm, peer);
    if (slot == nullptr)
        return;
    publish_peer(swarm, slot, reason);
    slot->number = 0;
    // Seeds are the way back when all peers are lost; look up their addresses again, as they may
    // have changed.
    if (!swarm_has_peers(swarm) && !swarm->is_stopping)
        net_timer_start(swarm->seeds_timer, now.mono);
}

static void on_peer_banned(void *context, uint32_t peer, const char *reason, struct now)
{
    struct swarm *swarm = context;
    if (may_log(swarm, &swarm->ban_lines, "bans"))
        log_peer(swarm, peer, "peer banned", reason);
}

// Counted and logged once a minute, so that repeated attempts do not fill the log.
static void on_inbound_refused(void *context, const struct endpoint *from, const char *reason,
                               struct now now)
{
    struct swarm *swarm = context;
    char address[ENDPOINT_TEXT_SIZE];
    swarm->refusals++;
    if (swarm->refusals_logged.ms != 0 &&
        now.mono.ms - swarm->refusals_logged.ms < STRANGERS_LOG_MS)
        return;
    endpoint_to_text(from, address);
    log_event(swarm->core->log, LOG_INFO, "network", "inbound connections refused",
              LOG_U64("count", swarm->refusals), LOG_TEXT("last", address),
              LOG_TEXT("reason", reason));
    swarm->refusals = 0;
    swarm->refusals_logged = now.mono;
}

static void on_sync_changed(void *context, enum sync_phase phase, struct now)
{
    struct swarm *swarm = context;
    if (may_log(swarm, &swarm->sync_lines, "sync"))
        log_event(swarm->core->log, LOG_INFO, "network", "sync",
                  LOG_TEXT("phase", sync_phase_text(phase)));
    if (phase == SYNC_DONE)
        swarm_set_first_node(swarm, false);
    swarm->events.changed(swarm->events.context);
}

bool swarm_has_failing_proxy(const struct swarm *swarm)
{
    return swarm->is_proxied && net_loop_proxy(swarm->core->loop)->view.state != NET_PROXY_UP;
}

static void on_alone(void *context, struct now)
{
    struct swarm *swarm = context;
    swarm->is_alone = true;
    swarm->events.changed(swarm->events.context);
    struct swarm_problem problem = swarm_problem(swarm);
    // A proxy that fails has a line of its own, and advice about seeds would mislead.
    if (problem.text == nullptr || swarm_has_failing_proxy(swarm))
        return;
    char advice[SWARM_ADVICE_SIZE];
    snprintf(advice, sizeof(advice), "%s%s%s", swarm_first_advice(&problem), problem.advice,
             swarm_last_resort(&problem));
    // It is no fault to be the first node of a public pool.
    bool is_first = swarm->core->is_built_in && !swarm->has_had_peers && !swarm->knew_peers &&
                    problem.cause == SWARM_CAUSE_NONE_FOUND;
    log_event(swarm->core->log, is_first ? LOG_INFO : LOG_ERROR, "network", problem.text,
              LOG_U64("seconds", NETWORK_ALONE_MS / 1000), LOG_TEXT("what_to_do", advice));
}

static void on_apart_changed(void *context, struct now)
{
    const struct swarm *swarm = context;
    swarm->events.changed(swarm->events.context);
}

static void on_clock_wrong(void *context, int64_t ahead_ms, struct now)
{
    const struct swarm *swarm = context;
    swarm->events.clock_wrong(swarm->events.context, ahead_ms);
}

static void on_rules_change(void *context, uint32_t level, struct now)
{
    swarm_rules_change(context, (struct level){level});
}

static void on_block_arrived(void *context, const struct hash256 *id,
                             const struct chain_block *block)
{
    struct swarm *swarm = context;
    swarm->blocks_arrived += block->coin == COIN_OWN ? 1 : 0;
    swarm->events.block_arrived(swarm->events.context, id, block);
}

static void log_begin(struct swarm *swarm)
{
    char text[SWARM_SEED_TEXT_SIZE];
    swarm_seed_text(swarm, text);
    if (swarm->listen_port != 0)
        log_event(swarm->core->log, LOG_INFO, "network", "seed address of this node",
                  LOG_TEXT("seed", text));
    log_event(swarm->core->log, LOG_INFO, "network", "connecting to the pool",
              LOG_U64("seeds", swarm->resolved_count),
              LOG_BOOL("rendezvous", swarm->has_rendezvous),
              LOG_BOOL("found", swarm_is_first_node(swarm)),
              LOG_BOOL("private", swarm->membership.is_private));
}

static bool needs_peers(const struct swarm *swarm)
{
    return swarm->core->is_built_in || !config_is_site(swarm->core->config);
}

void swarm_follow_site(struct swarm *swarm)
{
    if (swarm->network == nullptr)
        return;
    network_set_needs_peers(swarm->network, needs_peers(swarm));
    network_set_first_node(swarm->network, swarm_is_first_node(swarm));
    swarm->events.changed(swarm->events.context);
}

static void begin(struct swarm *swarm)
{
    const struct config *config = swarm->core->config;
    struct now now = net_loop_now(swarm->core->loop);
    struct network_config network = {
        .identity = &swarm->identity,
        .membership = &swarm->membership,
        .chain = &swarm->chain,
        .seeds = swarm->resolved,
        .seeds_count = swarm->resolved_count,
        .port = swarm->listen_port,
        .public_ipv4 = swarm->public_ipv4,
        .public_ipv6 = swarm->public_ipv6,
        .has_ipv4 = swarm->udp_ipv4_count > 0,
        .has_ipv6 = swarm->udp_ipv6_count > 0,
        .is_proxied = swarm->is_proxied,
        .is_crowded = swarm->membership.puzzle_bits == IDENTITY_PUZZLE_BITS_TEST ||
                      swarm->membership.is_private,
        .has_rendezvous = swarm->has_rendezvous,
        .is_entry_point = config->peer_entry,
        .serves_miners = config->stratum_public,
        .is_first_node = swarm_is_first_node(swarm),
        .was_synced = swarm_is_continued(swarm) || swarm_contact_continues(swarm),
        .needs_peers = needs_peers(swarm),
        .window_levels = swarm->core->pool->version >= 3 ? swarm->core->pool->window_blocks : 0,
        .switch_level = swarm_rules_switch(swarm),
        .switch_ahead_max = SWITCH_AHEAD_S / swarm->core->pool->chain->spacing,
        .inbound_max = config->peer_inbound,
        .outbound_max = config->peer_outbound,
        .borrower = swarm->events.borrower,
        .lender = swarm->events.lender,
        .events = {.save = on_save,
                   .bootstrap_wanted = swarm_bootstrap_wanted,
                   .peer_opened = on_peer_opened,
                   .peer_closed = on_peer_closed,
                   .peer_banned = on_peer_banned,
                   .inbound_refused = on_inbound_refused,
                   .sync_changed = on_sync_changed,
                   .alone = on_alone,
                   .apart_changed = on_apart_changed,
                   .clock_wrong = on_clock_wrong,
                   .rules_change = on_rules_change,
                   .address_learned = swarm_address_learned,
                   .block_arrived = on_block_arrived},
    };
    if (swarm->has_saved) {
        network.saved = swarm->saved.data;
        network.saved_size = swarm->saved.size;
    }
    network.warned_level = swarm_rules_resume(swarm);
    swarm_fill_io(swarm, &network.events);
    swarm->network = network_new(swarm->core->env, &network, now);
    buffer_clear(&swarm->saved);
    struct network_stats stats = network_stats(swarm->network);
    swarm->peers_awaited_until = mono_after(now.mono, KNOWN_PEERS_MS);
    swarm->knew_peers = stats.book > 0;
    bans_apply_to_nodes(&swarm->bans, swarm->network, now);
    ban_list_clear(&swarm->bans);
    network_set_mapping(swarm->network, &swarm->mapped, now);
    swarm_loans_begin(swarm);
    swarm->events.changed(swarm->events.context);
    log_begin(swarm);
}

// After the end of First node, the setting may be gone, and a restored store may know no peer.
static bool needs_seed(const struct swarm *swarm)
{
    return !swarm->has_saved && !swarm->has_rendezvous && swarm->first_node == FIRST_NODE_AS_SET &&
           !config_setup_is_founder(swarm->core->config) && !swarm_is_first_node(swarm);
}

bool swarm_is_newcomer(const struct swarm *swarm)
{
    return !swarm->has_saved && !swarm->core->config->is_first_node;
}

void swarm_begin_if_ready(struct swarm *swarm)
{
    if (swarm->network != nullptr || swarm->is_stopping || !swarm->has_identity ||
        swarm->seeds_pending > 0)
        return;
    if (swarm->resolved_count > 0 || !needs_seed(swarm))
        begin(swarm);
    else
        log_plain(swarm->core->log, LOG_ERROR, "network",
                  "no seed host name could be resolved; next attempt in 15 s");
}

static void on_timer(void *context, struct now now)
{
    struct swarm *swarm = context;
    chain_port_tick(swarm->port, now);
    if (swarm->network != nullptr)
        network_tick(swarm->network, now);
}

static void on_seeds_timer(void *context, struct now)
{
    struct swarm *swarm = context;
    if (!swarm->is_stopping)
        swarm_seeds_resolve(swarm);
    swarm_begin_if_ready(swarm);
}

// start_check has made sure that each address gets a port.
static void read_public(struct swarm *swarm)
{
    const struct config_list *list = &swarm->core->config->peer_public;
    for (size_t i = 0; i < list->count; i++) {
        struct endpoint endpoint;
        swarm_parse_endpoint(list->items[i], swarm->listen_port, &endpoint);
        bool is_ipv6 = endpoint.address.family == IP_V6;
        *(is_ipv6 ? &swarm->public_ipv6 : &swarm->public_ipv4) = endpoint;
    }
}

void swarm_membership(const struct pool *pool, const char *secret, struct membership *membership)
{
    membership->pool_id = pool->id;
    membership->puzzle_bits =
        chain_is_toy(pool->chain) ? IDENTITY_PUZZLE_BITS_TEST : IDENTITY_PUZZLE_BITS;
    membership->is_private = config_parse_secret(secret, membership->secret);
    if (!membership->is_private)
        memset(membership->secret, 0, sizeof(membership->secret));
}

// Without seeds or saved peers, the node would wait forever, and its miners with it.
static bool has_way_to_peers(struct swarm *swarm, struct error *error)
{
    return swarm->seeds_count > 0 || !needs_seed(swarm) ||
           start_check_refuse_seedless(swarm->core->config, swarm->core->pool, error);
}

static bool open_parts(struct swarm *swarm, struct error *error)
{
    swarm->streams = map_new(swarm->core->env);
    swarm->timer = net_timer_new(swarm->core->loop, on_timer, swarm);
    swarm->seeds_timer = net_timer_new(swarm->core->loop, on_seeds_timer, swarm);
    swarm->port = chain_port_new(swarm->core->env, swarm->core->sharechain);
    chain_port_table(swarm->port, &swarm->chain);
    swarm_hasher_open(swarm);
    swarm_membership(swarm->core->pool, swarm->core->config->secret, &swarm->membership);
    if (!swarm_seeds_init(swarm, error) || !load_saved(swarm, error) ||
        !has_way_to_peers(swarm, error) || !swarm_listen(swarm, error) ||
        !swarm_identity_open(swarm, error))
        return false;
    read_public(swarm);
    swarm_problem_init(swarm);
    swarm_rendezvous_open(swarm);
    swarm_reach_open(swarm);
    return true;
}

struct swarm *swarm_new(const struct node_core *core, struct stopwatch *stopwatch,
                        const struct swarm_events *events)
{
    struct swarm *swarm = memory_new(1, sizeof(*swarm));
    swarm->core = core;
    swarm->stopwatch = stopwatch;
    swarm->events = *events;
    swarm->is_proxied = net_proxy_is_set(core->loop);
    swarm->has_rendezvous = swarm_wants_rendezvous(core->config, core->pool);
    return swarm;
}

bool swarm_open(struct swarm *swarm, struct error *error)
{
    if (!open_parts(swarm, error))
        return false;
    swarm_seeds_resolve(swarm);
    swarm_begin_if_ready(swarm);
    return true;
}

void swarm_continue(struct swarm *swarm, struct mono_time until)
{
    swarm->synced_until = until;
}

const uint8_t *swarm_node_tag(const struct swarm *swarm)
{
    return swarm->node_tag;
}

int64_t swarm_clock_lead_s(const struct swarm *swarm)
{
    if (swarm->network == nullptr || swarm->core->is_built_in)
        return 0;
    return network_clock_lead_s(swarm->network, net_loop_now(swarm->core->loop));
}

void swarm_save(struct swarm *swarm)
{
    if (swarm->network != nullptr)
        network_save(swarm->network, net_loop_now(swarm->core->loop));
}

void swarm_stop(struct swarm *swarm)
{
    if (swarm->is_stopping)
        return;
    swarm->is_stopping = true;
    swarm_close_listeners(swarm);
    net_port_map_stop(swarm->port_map);
    if (swarm->network != nullptr)
        network_stop(swarm->network, net_loop_now(swarm->core->loop));
}

void swarm_free(struct swarm *swarm)
{
    if (swarm == nullptr)
        return;
    swarm_seeds_clear(swarm);
    swarm_rendezvous_close(swarm);
    network_free(swarm->network);
    swarm_loans_clear(swarm);
    swarm_close_sockets(swarm);
    net_port_map_free(swarm->port_map);
    hasher_free(swarm->hasher);
    chain_port_free(swarm->port);
    map_free(swarm->streams);
    net_timer_free(swarm->timer);
    net_timer_free(swarm->seeds_timer);
    swarm_identity_close(swarm);
    membership_clear(&swarm->membership);
    buffer_clear(&swarm->saved);
    ban_list_clear(&swarm->bans);
    free(swarm->local.items);
    free(swarm);
}

void swarm_turn_ended(struct swarm *swarm, struct now now)
{
    if (swarm->network == nullptr) { // old headers of the daemon are freed meanwhile
        net_timer_start(swarm->timer, chain_port_next_deadline(swarm->port));
        return;
    }
    int64_t clock_ms = now.wall.ms - now.mono.ms;
    int64_t jumped_ms = clock_ms - swarm->clock_ms;
    swarm->clock_ms = clock_ms;
    if (jumped_ms <= -DHT_CLOCK_JUMP_MS || jumped_ms >= DHT_CLOCK_JUMP_MS) {
        swarm->events.changed(swarm->events.context);
        network_clock_was_set(swarm->network, now);
    }
    swarm_chain_turn(swarm, now);
    swarm_flush(swarm);
    net_timer_start(swarm->timer, mono_min(network_next_deadline(swarm->network),
                                           chain_port_next_deadline(swarm->port)));
}

struct swarm_view swarm_view(struct swarm *swarm)
{
    struct swarm_view view = {
        .network = swarm->network,
        .identity = &swarm->identity,
        .port = swarm->port,
        .is_private = swarm->membership.is_private,
        .is_first_node = swarm_is_first_node(swarm),
        .has_rendezvous = swarm->has_rendezvous,
        .has_had_peers = swarm->has_had_peers,
        .is_alone = swarm->is_alone,
        .is_first = swarm_is_only_node(swarm),
        .listen_port = swarm->listen_port,
        .blocks_arrived = swarm->blocks_arrived,
    };
    if (swarm->network != nullptr) {
        struct now now = net_loop_now(swarm->core->loop);
        view.clock_ahead_ms = network_clock_ahead_ms(swarm->network, now);
        view.clock_hint_ms = network_clock_hint_ms(swarm->network, false, now);
        view.clock_apart_ms = network_clock_hint_ms(swarm->network, true, now);
    }
    struct net_udp *const *const sockets[] = {swarm->udp_ipv4, swarm->udp_ipv6};
    const size_t counts[] = {swarm->udp_ipv4_count, swarm->udp_ipv6_count};
    for (size_t i = 0; i < 2; i++) {
        for (size_t j = 0; j < counts[i]; j++) {
            struct net_udp_stats stats = net_udp_stats(sockets[i][j]);
            view.datagrams.received += stats.received;
            view.datagrams.sent += stats.sent;
            view.datagrams.failures += stats.failures;
        }
    }
    return view;
}
