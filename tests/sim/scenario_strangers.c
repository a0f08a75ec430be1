// Strangers start the node of a public pool at random times. They have no seeds, and know only the
// bootstrap hosts of a mainline DHT with liars. A quarter have no daemon, and so no header but the
// anchor.
//
// A fifth of them keep their node running. The others stop it after two hours, and start it again
// in the hour after the period. So the pool is small at first and may split, and announcements and
// saved peers get stale. A week of all nodes would also take ten times as long to simulate.
//
// 70 % are behind closed routers. A quarter of the DHT's nodes are dead, and a tenth
// lie. Its spies agree on 16 false addresses; with 32 they could take all knocks of a round.
#include <stdlib.h>
#include "node/base/memory.h"
#include "tests/sim/chain_compare.h"
#include "tests/sim/histogram.h"
#include "tests/sim/mainline_net.h"
#include "tests/sim/miner.h"

#define PERIOD_MS       (7 * DAY_MS)
#define SMALL_PERIOD_MS (6 * HOUR_MS) // has a change of the keys
#define VISIT_US        (2 * HOUR_MS * 1000)
#define LINK_SPACING_S  600
#define DHT_NODES       2000
#define ANNOUNCED_US    120000000 // after its start, a node has announced itself
#define WATCH_US        100000

static const struct unit seconds = {"s", 1};
static const struct unit each = {"", 0};

struct strangers;

struct stranger {
    struct strangers *all;
    struct full_node *node;
    int64_t leaves_us; // INT64_MAX: never
};

struct strangers {
    struct full_net *net;
    struct mainline_net dht;
    struct hash256 aimed_at; // the block whose keys the liars attack
    size_t keys_changed;
    struct stranger *list;
    size_t newcomers; // nodes that started while a reachable one was announced
    struct histogram to_peer_ms;
    struct histogram to_mining_ms;
};

static const struct full_node *find_node_with_daemon(const struct full_net *net)
{
    for (size_t i = 0; i < net->count; i++) {
        if (net->nodes[i]->port != nullptr && !net->nodes[i]->lacks_daemon)
            return net->nodes[i];
    }
    return nullptr;
}

// The liars know the pool, and follow its keys within a minute, except for one of the old block.
static void aim(void *context)
{
    struct strangers *all = context;
    struct sim *sim = all->net->swarm.sim;
    struct hash256 blocks[2];
    struct mainline_id keys[MODEL_KEYS_MAX];
    sim_at(sim, sim->now_us + 1000 * MINUTE_MS, aim, all);
    const struct full_node *node = find_node_with_daemon(all->net);
    if (node == nullptr)
        return;
    chain_port_topic_blocks(node->port, blocks);
    if (hash_equal(&blocks[0], &all->aimed_at))
        return;
    for (uint8_t i = 0; i < MODEL_KEYS_MAX - 1; i++)
        keys[i] = mainline_info_hash(&all->net->swarm.membership, &blocks[i / MAINLINE_KEYS],
                                     i % MAINLINE_KEYS);
    keys[MODEL_KEYS_MAX - 1] = mainline_fixed_info_hash(&all->net->swarm.membership);
    mainline_model_aim(&all->dht.model, keys, MODEL_KEYS_MAX);
    all->keys_changed += !hash_is_zero(&all->aimed_at);
    all->aimed_at = blocks[0];
}

static void watch(void *context)
{
    struct stranger *stranger = context;
    const struct swarm_node *node = stranger->node->swarm_node;
    struct sim *sim = node->swarm->sim;
    if (node->network == nullptr)
        return;
    if (!full_node_is_synced(stranger->node)) {
        sim_at(sim, sim->now_us + WATCH_US, watch, stranger);
        return;
    }
    histogram_add(&stranger->all->to_peer_ms, (uint64_t)(node->met_us - node->started_us) / 1000);
    histogram_add(&stranger->all->to_mining_ms, (uint64_t)(sim->now_us - node->started_us) / 1000);
}

// Whether a reachable node is announced, and stays for a while.
static bool can_join(const struct strangers *all)
{
    int64_t now_us = all->net->swarm.sim->now_us;
    for (size_t i = 0; i < all->net->count; i++) {
        const struct swarm_node *node = all->list[i].node->swarm_node;
        if (node->network != nullptr && node->host->nat == NAT_NONE &&
            node->started_us + ANNOUNCED_US <= now_us &&
            all->list[i].leaves_us > now_us + VISIT_US / 4)
            return true;
    }
    return false;
}

static void start(void *context)
{
    struct stranger *stranger = context;
    full_node_start(stranger->node);
    if (!stranger->node->lacks_daemon)
        miner_set_hashrate(stranger->node, FULL_HASHRATE / 10);
    if (!can_join(stranger->all))
        return;
    stranger->all->newcomers++;
    watch(stranger);
}

static void leave(void *node)
{
    full_node_stop(node);
}

static void come_back(void *node)
{
    full_node_start(node);
}

// Seven of ten are behind closed routers. The others have to find out that they are reachable.
static void add_stranger(struct strangers *all, int64_t period_us)
{
    static const enum nat routers[] = {NAT_FULL_CONE, NAT_PORT_RESTRICTED, NAT_SYMMETRIC};
    struct sim *sim = all->net->swarm.sim;
    size_t number = all->net->count;
    const struct host_options options = {.nat = number % 10 < 3 ? NAT_NONE : routers[number % 3]};
    struct stranger *stranger = &all->list[number];
    int64_t start_us = (int64_t)random_below(&sim->random, (uint64_t)period_us);
    *stranger = (struct stranger){all, full_net_add(all->net, &options), INT64_MAX};
    stranger->node->swarm_node->is_learning = true;
    stranger->node->lacks_daemon = number % 4 == 3;
    sim_at(sim, start_us, start, stranger);
    if (number / 10 % 5 == 0 || start_us + VISIT_US >= period_us)
        return;
    stranger->leaves_us = start_us + VISIT_US;
    sim_at(sim, stranger->leaves_us, leave, stranger->node);
    sim_at(sim, period_us + (int64_t)random_below(&sim->random, HOUR_MS * 1000), come_back,
           stranger->node);
}

static void report_times(struct report *report, const char *what, const struct histogram *times_ms)
{
    static const struct {
        const char *name;
        double percent;
        double bar_s;
    } rows[] = {{"p50", 50, 30}, {"p95", 95, 90}, {"most", 100, 1200}};
    char text[REPORT_WHAT_SIZE];
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        snprintf(text, sizeof text, "%s, %s", what, rows[i].name);
        report_at_most(report, text, (double)histogram_percentile(times_ms, rows[i].percent) / 1000,
                       seconds, rows[i].bar_s);
    }
}

static void report_end_state(struct strangers *all, struct report *report)
{
    struct full_net *net = all->net;
    size_t mining = 0;
    size_t searching = 0;
    size_t reachable = 0;
    for (size_t i = 0; i < net->count; i++)
        reachable += net->nodes[i]->swarm_node->host->nat == NAT_NONE;
    // Few reachable nodes are all connected with each other. Some then have only inbound peers,
    // which end no search.
    bool is_mesh = reachable <= 2 * PEERS_OUTBOUND + 1;
    for (size_t i = 0; i < net->count; i++) {
        struct rendezvous_view view;
        network_rendezvous(net->nodes[i]->swarm_node->network, &view);
        mining += full_node_is_synced(net->nodes[i]);
        searching +=
            view.is_searching && !(is_mesh && net->nodes[i]->swarm_node->host->nat == NAT_NONE);
    }
    report_at_least(report, "nodes that mine in the pool", (double)mining, each,
                    (double)net->count);
    report_at_least(report, "nodes on one chain", (double)chain_count_agreeing(net, net->nodes[0]),
                    each, (double)net->count);
    report_at_least(report, "its links", sharechain_tip_height(net->nodes[0]->chain), each, 1);
    report_at_most(report,
                   is_mesh ? "nodes behind routers that still search" : "nodes that still search",
                   (double)searching, each, 0);
    report_at_least(report, "changes of the keys", (double)all->keys_changed, each, 1);
    report_at_most(report, "datagrams to addresses that are not public",
                   (double)net->swarm.private_datagrams, each, 0);
    report_at_most(report, "honest nodes banned by honest ones",
                   (double)full_net_honest_banned(net), each, 0);
}

void scenario_strangers(const struct scenario_run *run)
{
    struct strangers *all = memory_new(1, sizeof *all);
    struct full_net *net =
        full_net_new_long(run, (struct full_options){.link_spacing = LINK_SPACING_S});
    struct sim *sim = net->swarm.sim;
    int64_t period_ms = run->is_small ? SMALL_PERIOD_MS : PERIOD_MS;
    all->net = net;
    all->list = memory_new(run->nodes, sizeof all->list[0]);
    histogram_init(&all->to_peer_ms);
    histogram_init(&all->to_mining_ms);
    mainline_net_init(&all->dht, sim, DHT_NODES);
    swarm_use_rendezvous(&net->swarm, all->dht.bootstrap, MAINLINE_NET_BOOTSTRAP);
    aim(all);
    for (size_t i = 0; i < run->nodes; i++)
        add_stranger(all, 1000 * period_ms);
    sim_run_ms(sim, period_ms + 2 * HOUR_MS);
    // One more link decides between two of the same height.
    miners_spread(net, 0);
    miner_find(net->nodes[0], MAKER_LINK);
    sim_run_ms(sim, MINUTE_MS);
    report_end_state(all, run->report);
    report_value(run->report, "nodes that start while no reachable one is announced",
                 (double)(run->nodes - all->newcomers), each);
    report_at_least(run->report, "newcomers, the others, that joined",
                    (double)all->to_mining_ms.count, each, (double)all->newcomers);
    report_times(run->report, "a newcomer has a peer", &all->to_peer_ms);
    report_times(run->report, "a newcomer mines in the pool", &all->to_mining_ms);
    full_net_free(net, run);
    mainline_net_clear(&all->dht);
    free(all->list);
    free(all);
}
