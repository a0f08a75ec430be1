#include "tests/sim/full_node.h"

#include <stdlib.h>
#include <string.h>
#include "node/mining/chain_port/state.h"
#include "sharechain/pool/built_in.h"
#include "sharechain/state.h"
#include "tests/sim/miner.h"
#include "tests/sim/node_daemon.h"
#include "tests/sim/node_watch.h"
#include "tests/sim/work_model.h"
#include "tests/support/raw_store.h"
#include "tests/support/store_memory.h"

#define STARTS_MS     200
#define DAEMON_US     2000000 // all daemons have a new block within this time
#define SMALL_BLOCK_S 120
#define TIDY_LINKS    256
#define EASIEST_PART  10 // as in `shoal pool new`: the easiest target fits a tenth of the hashrate

static void *or_abort(void *memory)
{
    if (memory == nullptr)
        abort();
    return memory;
}

struct script full_net_script(const struct full_net *net, uint32_t i)
{
    struct script script = maker_script(i);
    size_t size;
    return chain_has_segwit(net->pool.chain) ? script
                                             : script_p2pkh(script_payload(&script, &size));
}

// Only rendezvous needs the topic keys; the other scenarios have seeds.
static void follow_topic(struct full_node *node)
{
    struct hash256 blocks[2];
    if (node->net->swarm.bootstrap == nullptr || node->swarm_node->network == nullptr)
        return;
    chain_port_topic_blocks(node->port, blocks);
    if (hash_equal(&blocks[0], &node->topic_block))
        return;
    node->topic_block = blocks[0];
    network_set_topic_block(node->swarm_node->network, &blocks[0], &blocks[1]);
}

// While time is skipped, a node with a stalled daemon gets headers as if from the pool's peers.
static bool gets_headers(const struct full_node *node)
{
    return node->stalled == nullptr || (node->net->is_skipping && !node->is_alone_in_skip &&
                                        node->swarm_node->host->partition == 0);
}

void full_node_follow_daemon(void *context)
{
    struct full_node *node = context;
    const struct coin_model *coin = &node->net->coin;
    if (node->chain == nullptr || node->lacks_daemon)
        return;
    while (gets_headers(node) && node->headers_count < coin->count)
        sharechain_add_header(node->chain, coin->headers[node->headers_count++]);
    struct hash256 id = header_id(coin_model_header(coin, coin->count));
    if (node->stalled != nullptr)
        id = node_daemon_tip(node);
    chain_port_set_daemon_tip(node->port, &id);
    follow_topic(node);
    node_line_follow(node);
    node_watch_follow(node);
    miner_renew(node);
    host_wake(node->swarm_node->host);
}

static void spread_block(void *context)
{
    struct full_net *net = context;
    struct sim *sim = net->swarm.sim;
    for (size_t i = 0; i < net->count; i++) {
        int64_t wait_us = net->is_skipping ? 0 : (int64_t)random_below(&sim->random, DAEMON_US);
        sim_at(sim, sim->now_us + wait_us, full_node_follow_daemon, net->nodes[i]);
    }
}

static void tick_port(struct swarm_node *swarm_node, struct now now)
{
    struct full_node *node = swarm_node->owner;
    chain_port_tick(node->port, now);
    follow_topic(node);
    node_line_follow(node);
    node_watch_follow(node);
}

static struct mono_time port_deadline(const struct swarm_node *swarm_node)
{
    const struct full_node *node = swarm_node->owner;
    return chain_port_next_deadline(node->port);
}

static void fill_new_pool(struct pool *pool, const struct coin_model *coin,
                          const struct full_options *options)
{
    struct pool old;
    pool_defaults(&old);
    pool_defaults_new(pool, &coin->params);
    if (options->version != 0)
        pool->version = options->version;
    if (options->version != 0 || options->has_120_grains) {
        pool->grains_per_link = old.grains_per_link;
        pool->body_grains_max = old.body_grains_max;
    }
    if (options->link_spacing != 0) {
        pool->half_life = pool->half_life / pool->link_spacing * options->link_spacing;
        pool->link_spacing = options->link_spacing;
    }
    memcpy(pool->name, "sim", sizeof "sim");
    pool->easiest_bits = coin_model_bits(FULL_HASHRATE / EASIEST_PART * pool->link_spacing);
}

static void make_pool(struct pool *pool, struct coin_model *coin,
                      const struct full_options *options)
{
    struct pool_error error;
    if (options->built_in == nullptr)
        fill_new_pool(pool, coin, options);
    else if (!pool_built_in_find(options->built_in, pool))
        abort();
    coin->params.pow = pool->chain->pow;
    pool->chain = &coin->params;
    pool->anchor_prev_time = 0;
    pool->genesis_time = SIM_START_SECS + options->genesis_after_s;
    pool->anchor_height = COIN_ANCHOR_HEIGHT;
    memcpy(pool->anchor_header, coin->anchor, HEADER_SIZE);
    if (!pool_finish(pool, &error))
        abort();
}

struct full_net *full_net_new(const struct scenario_run *run, const struct full_options *options)
{
    struct full_net *net = or_abort(calloc(1, sizeof *net));
    struct sim *sim = scenario_sim(run);
    sim->count_proofs = work_model_checked;
    struct full_options set = options == nullptr ? (struct full_options){} : *options;
    const struct chain_params *chain =
        chain_params_by_name(set.built_in == nullptr ? "bitcoin" : set.built_in);
    if (set.block_spacing_s == 0)
        set.block_spacing_s = chain->spacing;
    coin_model_init(&net->coin, sim, chain,
                    set.coin_hashrate > 0 ? set.coin_hashrate : FULL_COIN_HASHRATE,
                    set.block_spacing_s);
    net->coin.block_found = spread_block;
    net->coin.context = net;
    make_pool(&net->pool, &net->coin, &set);
    swarm_init(&net->swarm, sim, &net->pool.id);
    net->swarm.is_built_in = set.built_in != nullptr;
    net->swarm.tick = tick_port;
    net->swarm.next_deadline = port_deadline;
    net->tidy_links = TIDY_LINKS;
    net->made = or_abort(calloc(FULL_MADE_MAX, sizeof net->made[0]));
    return net;
}

struct full_net *full_net_new_long(const struct scenario_run *run, struct full_options options)
{
    if (run->is_small)
        options.block_spacing_s = SMALL_BLOCK_S;
    struct full_net *net = full_net_new(run, &options);
    while (run->is_small && net->pool.grains_per_link >> net->grain_shift > 1)
        net->grain_shift++;
    return net;
}

static void free_chain(struct full_node *node)
{
    miner_drop_jobs(node);
    chain_port_free(node->port);
    sharechain_free(node->chain);
    node->port = nullptr;
    node->chain = nullptr;
}

void full_net_free(struct full_net *net, const struct scenario_run *run)
{
    // The engines go first: they use the chains, and the chains use the hosts.
    for (size_t i = 0; i < net->count; i++)
        full_node_stop(net->nodes[i]);
    scenario_sim_done(run, net->swarm.sim);
    swarm_clear(&net->swarm);
    for (size_t i = 0; i < net->count; i++) {
        store_close(net->nodes[i]->store);
        free(net->nodes[i]->watch);
        node_daemon_free(net->nodes[i]);
        free(net->nodes[i]);
    }
    coin_model_clear(&net->coin);
    free(net->nodes);
    free(net->made);
    free(net);
}

static void on_share(void *context, const struct new_share *news)
{
    struct full_node *node = context;
    const struct full_net *net = node->net;
    if (net->screening_share != nullptr && !net->screening_share(net->watch_context, node, news))
        return;
    if (node->swarm_node->network != nullptr)
        network_share_became_valid(node->swarm_node->network, news);
}

static void on_tip(void *context, const struct new_tip *)
{
    struct full_node *node = context;
    if (node->port == nullptr)
        return;
    if (node->swarm_node->network != nullptr)
        network_chain_moved(node->swarm_node->network);
    miner_link_changed(node);
}

struct full_node *full_node_of_port(void *port)
{
    return ((const struct chain_port *)port)->chain->events.context;
}

struct full_node *full_net_add(struct full_net *net, const struct host_options *options)
{
    struct full_node *node = or_abort(calloc(1, sizeof *node));
    if (net->count == net->capacity) {
        net->capacity = net->capacity == 0 ? 16 : 2 * net->capacity;
        net->nodes = or_abort(realloc(net->nodes, net->capacity * sizeof net->nodes[0]));
    }
    node->net = net;
    node->pool = &net->pool;
    node->store = or_abort(store_memory_new());
    node->swarm_node = swarm_add(&net->swarm, options ? options : &(struct host_options){});
    node->swarm_node->owner = node;
    node->swarm_node->chain = &node->table;
    net->nodes[net->count++] = node;
    return node;
}

void full_node_open(struct full_node *node)
{
    const struct env *env = &node->swarm_node->host->env;
    struct sharechain_events events = {
        .context = node, .share_became_valid = on_share, .tip_changed = on_tip};
    struct error error;
    node->chain = or_abort(sharechain_new(env, node->pool, node->store, &events));
    if (!sharechain_load(node->chain, &error))
        abort();
    node_watch_load(node);
    node->port = or_abort(chain_port_new(env, node->chain));
    chain_port_table(node->port, &node->honest);
    node->table = node->honest;
    if (node->twist != nullptr) {
        node->swarm_node->is_hostile = true;
        node->twist(node, &node->table);
    }
    if (node->lacks_daemon)
        chain_port_set_daemon_tip(node->port, nullptr);
    full_node_follow_daemon(node);
}

void full_node_start(struct full_node *node)
{
    if (node->chain == nullptr)
        full_node_open(node);
    swarm_node_start(node->swarm_node);
    node->topic_block = (struct hash256){};
    follow_topic(node);
}

void full_node_stop(struct full_node *node)
{
    if (node->swarm_node->network != nullptr)
        swarm_node_stop(node->swarm_node, HOST_CRASHES);
    free_chain(node);
    node->line = (struct node_line){};
}

void full_net_fill(struct full_net *net, size_t count)
{
    while (net->count < count) {
        // Clocks of miners are off by some seconds.
        int64_t error_ms = (int64_t)random_below(&net->swarm.sim->random, 4000) - 2000;
        const struct host_options options = {.clock_error_ms = error_ms};
        full_node_start(full_net_add(net, &options));
        sim_run_ms(net->swarm.sim, STARTS_MS);
    }
}

void full_node_tidy(struct full_node *node)
{
    while (node->chain != nullptr && !sharechain_is_tidy(node->chain))
        sharechain_tidy(node->chain, INT64_MAX);
}

static void skip(struct full_net *net, int64_t ms, size_t blocks)
{
    struct sim *sim = net->swarm.sim;
    bool *was_up = or_abort(calloc(net->count + 1, sizeof *was_up));
    size_t count = net->coin.count + blocks;
    // Shares that are under way arrive first: later ones are built on them.
    miners_pause(net, 2000);
    for (size_t i = 0; i < net->count; i++) {
        was_up[i] = net->nodes[i]->swarm_node->network != nullptr;
        if (was_up[i])
            swarm_node_stop(net->nodes[i]->swarm_node, HOST_CRASHES);
    }
    net->is_skipping = true;
    sim_run_ms(sim, ms);
    while (net->coin.count < count)
        sim_run_until(sim, net->coin.due_us);
    net->is_skipping = false;
    for (size_t i = 0; i < net->count; i++) {
        full_node_tidy(net->nodes[i]);
        if (was_up[i])
            swarm_node_start(net->nodes[i]->swarm_node);
    }
    free(was_up);
}

void full_net_skip(struct full_net *net, int64_t ms)
{
    skip(net, ms, 0);
}

void full_net_skip_blocks(struct full_net *net, size_t blocks)
{
    skip(net, 0, blocks);
}

bool full_node_is_synced(const struct full_node *node)
{
    return node->swarm_node->network != nullptr && network_is_synced(node->swarm_node->network);
}

bool full_node_is_current(const struct full_node *node)
{
    return node->net->is_skipping ? !node->is_alone_in_skip : full_node_is_synced(node);
}

bool full_node_is_apart(const struct full_node *node)
{
    const struct network *network = node->swarm_node->network;
    return !node->net->is_skipping && network != nullptr && network_is_apart(network);
}

struct network_stats full_node_stats(const struct full_node *node)
{
    struct network_stats stats = network_stats(node->swarm_node->network);
    return stats;
}

static bool add_size(void *context, const void *, size_t key_size, const void *, size_t value_size)
{
    *(size_t *)context += key_size + value_size;
    return true;
}

size_t full_node_stored(const struct full_node *node)
{
    size_t size = 0;
    for (enum store_table table = 0; table < STORE_TABLES_COUNT; table++) {
        if (table != STORE_HEADERS)
            raw_each(node->store, table, nullptr, 0, add_size, &size);
    }
    return size;
}

size_t full_net_honest_banned(const struct full_net *net)
{
    size_t banned = 0;
    for (size_t i = 0; i < net->count; i++)
        banned += net->nodes[i]->twist == nullptr ? net->nodes[i]->swarm_node->banned_honest : 0;
    return banned;
}
