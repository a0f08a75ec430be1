#include "tests/sim/swarm.h"

#include <stdlib.h>
#include <string.h>

#define IDENTITY_TRIES (1u << 16)
#define SAVED_MAX      (1u << 20)
#define SEEN_MAX       1024 // shares; the node remembers more
#define RECORDS_MAX    64
#define UPNP_US        2000000
#define RESOLVE_US     100000

static void *or_abort(void *memory)
{
    if (memory == nullptr)
        abort();
    return memory;
}

void swarm_init(struct swarm *swarm, struct sim *sim, const struct hash256 *pool_id)
{
    memset(swarm, 0, sizeof *swarm);
    swarm->sim = sim;
    swarm->membership.puzzle_bits = IDENTITY_PUZZLE_BITS_TEST;
    swarm->membership.pool_id = *pool_id;
}

void swarm_clear(struct swarm *swarm)
{
    for (size_t i = 0; i < swarm->count; i++) {
        struct swarm_node *node = swarm->nodes[i];
        network_free(node->network);
        identity_clear(&node->identity);
        buffer_clear(&node->saved);
        free(node);
    }
    free(swarm->nodes);
}

void swarm_use_rendezvous(struct swarm *swarm, const struct endpoint *bootstrap, size_t count)
{
    swarm->bootstrap = bootstrap;
    swarm->bootstrap_count = count;
    // The puzzle of the test chains would switch off the protections of rendezvous.
    swarm->membership.puzzle_bits = IDENTITY_PUZZLE_BITS_TEST + 1;
}

struct swarm_node *swarm_add(struct swarm *swarm, const struct host_options *options)
{
    struct swarm_node *node = or_abort(calloc(1, sizeof *node));
    if (swarm->count == swarm->capacity) {
        swarm->capacity = swarm->capacity == 0 ? 64 : 2 * swarm->capacity;
        swarm->nodes = or_abort(realloc(swarm->nodes, swarm->capacity * sizeof swarm->nodes[0]));
    }
    node->swarm = swarm;
    node->host = sim_add_host(swarm->sim, options);
    node->met_us = -1;
    node->is_first = node->host->index == 0 && !swarm->is_built_in;
    node->saved = buffer_init(SAVED_MAX);
    identity_begin(&node->identity, &node->host->env);
    if (!identity_search(&node->identity, swarm->membership.puzzle_bits, IDENTITY_TRIES))
        abort();
    swarm->nodes[swarm->count++] = node;
    return node;
}

static void send_datagram(void *context, const struct endpoint *to, const uint8_t *data,
                          size_t size)
{
    const struct swarm_node *node = context;
    node->swarm->private_datagrams += !ip_is_public(&to->address);
    host_send(node->host, to, data, size);
}

static void add_bootstrap(void *context)
{
    const struct swarm_node *node = context;
    for (size_t i = 0; i < node->swarm->bootstrap_count; i++)
        network_add_bootstrap(node->network, &node->swarm->bootstrap[i], sim_now(node->host));
}

static void resolve(void *context, struct now)
{
    struct swarm_node *node = context;
    host_at(node->host, node->swarm->sim->now_us + RESOLVE_US, add_bootstrap, node);
}

static void report_mapping(void *context)
{
    const struct swarm_node *node = context;
    const struct endpoint outside = host_outside(node->host);
    network_set_mapping(node->network, &outside, sim_now(node->host));
}

static void connect_to(void *context, uint32_t stream, const struct endpoint *to,
                       bool is_from_listener)
{
    const struct swarm_node *node = context;
    host_connect(node->host, stream, to, is_from_listener);
}

static size_t write_to(void *context, uint32_t stream, const uint8_t *data, size_t size)
{
    const struct swarm_node *node = context;
    return host_write(node->host, stream, data, size);
}

static void close_stream(void *context, uint32_t stream, bool is_graceful)
{
    const struct swarm_node *node = context;
    host_close(node->host, stream, is_graceful);
}

static void keep(void *context, const uint8_t *data, size_t size)
{
    struct swarm_node *node = context;
    buffer_reset(&node->saved);
    write_bytes(&node->saved, data, size);
}

static void note_opened(void *context, uint32_t, struct now)
{
    struct swarm_node *node = context;
    node->peers++;
    if (node->met_us < 0)
        node->met_us = node->swarm->sim->now_us;
}

static void note_closed(void *context, uint32_t, const char *reason, struct now)
{
    struct swarm_node *node = context;
    node->peers--;
    node->lost += strcmp(reason, peer_bye_text(PEER_BYE_DUPLICATE)) != 0 &&
                  strcmp(reason, peer_bye_text(PEER_BYE_NOT_NEEDED)) != 0 &&
                  strcmp(reason, "peer prefers other nodes") != 0;
}

static bool has_banned_honest(const struct swarm_node *node, struct now now)
{
    const struct swarm *swarm = node->swarm;
    for (size_t i = 0; i < swarm->count; i++) {
        const struct swarm_node *other = swarm->nodes[i];
        if (!other->is_hostile &&
            peers_is_banned(network_peers(node->network), &other->host->endpoint.address, now))
            return true;
    }
    return false;
}

static void note_banned(void *context, uint32_t, const char *reason, struct now now)
{
    struct swarm_node *node = context;
    node->banned++;
    node->banned_honest += has_banned_honest(node, now);
    if (node->swarm->banned != nullptr)
        node->swarm->banned(node, reason);
}

// First-node ends at a sync, also for later starts.
static void note_sync(void *context, enum sync_phase phase, struct now)
{
    struct swarm_node *node = context;
    if (phase != SYNC_DONE)
        return;
    node->is_first = false;
    network_set_first_node(node->network, false);
}

static void note_alone(void *, struct now)
{
}

static void note_clock(void *, int64_t, struct now)
{
}

static void note_address(void *, const struct endpoint *, bool, struct now)
{
}

static void note_block(void *context, const struct hash256 *, const struct chain_block *)
{
    struct swarm_node *node = context;
    node->block_us = node->swarm->sim->now_us;
}

static void take_datagram(void *context, const struct endpoint *from, const uint8_t *data,
                          size_t size, struct now now)
{
    const struct swarm_node *node = context;
    network_datagram(node->network, from, data, size, now);
}

static uint32_t accepted(void *context, const struct endpoint *from, struct now now)
{
    const struct swarm_node *node = context;
    return network_accepted(node->network, from, now);
}

static void connected(void *context, uint32_t stream, struct now now)
{
    const struct swarm_node *node = context;
    network_connected(node->network, stream, now);
}

static void received(void *context, uint32_t stream, const uint8_t *data, size_t size,
                     struct now now)
{
    const struct swarm_node *node = context;
    network_received(node->network, stream, data, size, now);
}

static void drained(void *context, uint32_t stream, struct now now)
{
    const struct swarm_node *node = context;
    network_drained(node->network, stream, now);
}

static void closed(void *context, uint32_t stream, struct now now)
{
    const struct swarm_node *node = context;
    network_closed(node->network, stream, now);
}

static void tick(void *context, struct now now)
{
    struct swarm_node *node = context;
    network_tick(node->network, now);
    if (node->swarm->tick != nullptr)
        node->swarm->tick(node, now);
}

static struct mono_time next_deadline(const void *context)
{
    const struct swarm_node *node = context;
    struct mono_time deadline = network_next_deadline(node->network);
    return node->swarm->next_deadline == nullptr
               ? deadline
               : mono_min(deadline, node->swarm->next_deadline(node));
}

static const struct engine engine = {
    .datagram = take_datagram,
    .accepted = accepted,
    .connected = connected,
    .received = received,
    .drained = drained,
    .closed = closed,
    .tick = tick,
    .next_deadline = next_deadline,
};

static struct network_events events_of(struct swarm_node *node)
{
    return (struct network_events){
        .context = node,
        .send_datagram = send_datagram,
        .connect = connect_to,
        .write = write_to,
        .close = close_stream,
        .save = keep,
        .bootstrap_wanted = resolve,
        .peer_opened = note_opened,
        .peer_closed = note_closed,
        .peer_banned = note_banned,
        .sync_changed = note_sync,
        .alone = note_alone,
        .clock_wrong = note_clock,
        .address_learned = note_address,
        .block_arrived = note_block,
    };
}

void swarm_node_start(struct swarm_node *node)
{
    struct swarm *swarm = node->swarm;
    struct network_seed seeds[SWARM_SEEDS];
    struct network_config config = {.identity = &node->identity,
                                    .membership = &swarm->membership,
                                    .chain = node->chain,
                                    .events = events_of(node),
                                    .seeds = seeds,
                                    .saved = node->saved.size == 0 ? nullptr : node->saved.data,
                                    .saved_size = node->saved.size,
                                    .port = SIM_PORT,
                                    .has_ipv4 = true,
                                    .is_crowded = swarm->is_club,
                                    .has_rendezvous = swarm->bootstrap != nullptr,
                                    .needs_peers = true,
                                    .is_entry_point = node->host->index < SWARM_SEEDS,
                                    .is_first_node = node->is_first,
                                    .gossip_seen_max =
                                        swarm->is_built_in || swarm->is_club ? 0 : SEEN_MAX,
                                    .records_max = RECORDS_MAX};
    for (size_t i = 0; i < SWARM_SEEDS && i < swarm->count && !config.has_rendezvous; i++) {
        const struct swarm_node *seed = node->seed == nullptr ? swarm->nodes[i] : node->seed;
        if (seed != node && (node->seed == nullptr || i == 0))
            seeds[config.seeds_count++] =
                (struct network_seed){host_outside(seed->host), seed->identity.dht_key};
    }
    if (node->host->nat == NAT_NONE && !node->is_learning)
        config.public_ipv4 = node->host->endpoint;
    node->started_us = swarm->sim->now_us;
    node->met_us = -1;
    node->peers = 0;
    node->network = or_abort(network_new(&node->host->env, &config, sim_now(node->host)));
    host_start(node->host, &engine, node);
    if (habit_traits(node->host->habit)->maps)
        host_at(node->host, swarm->sim->now_us + UPNP_US, report_mapping, node);
}

void swarm_node_stop(struct swarm_node *node, enum host_stop how)
{
    host_stop(node->host, how);
    network_free(node->network);
    node->network = nullptr;
    node->peers = 0;
}

struct swarm_node *swarm_pick(struct swarm *swarm)
{
    for (;;) {
        struct swarm_node *node = swarm->nodes[random_below(&swarm->sim->random, swarm->count)];
        if (node->network != nullptr && !node->is_hostile)
            return node;
    }
}

size_t swarm_count_false_claims(const struct swarm *swarm)
{
    size_t count = 0;
    for (size_t i = 0; i < swarm->count; i++) {
        const struct swarm_node *node = swarm->nodes[i];
        const struct endpoint outside = host_outside(node->host);
        if (node->network == nullptr)
            continue;
        struct network_stats stats = network_stats(node->network);
        bool is_wrong = stats.own_ipv4.port != 0 && !endpoint_equal(&stats.own_ipv4, &outside);
        count += stats.is_reachable && (is_wrong || !host_is_reachable(node->host));
    }
    return count;
}

size_t swarm_count(const struct swarm *swarm, size_t peers)
{
    size_t count = 0;
    for (size_t i = 0; i < swarm->count; i++) {
        const struct swarm_node *node = swarm->nodes[i];
        count += node->network != nullptr && !node->is_hostile && node->peers >= peers;
    }
    return count;
}
