#include "tests/sim/mesh.h"

#include <stdlib.h>

#define STARTS_PER_SEC 100
#define SETTLE_MS      60000
#define LIVE_MS        5000 // between two shares while nodes join
#define WARM_SHARES    48   // three rankings
#define SPACING_MS     3750 // a new pool has 8 shares in 30 s
#define ARRIVE_MS      10000

static void *or_abort(void *memory)
{
    if (memory == nullptr)
        abort();
    return memory;
}

static void share_became_valid(void *context, size_t share, bool is_own)
{
    struct mesh_node *node = context;
    struct mesh *mesh = node->mesh;
    const struct host *host = node->swarm_node->host;
    if (share >= mesh->first_measured && !is_own && !node->swarm_node->is_hostile) {
        histogram_add(&mesh->times,
                      (uint64_t)(host->sim->now_us - mesh->pool.shares[share].made_us));
        mesh->arrivals++;
    }
    // A black hole accepts shares and never relays them.
    if (node->chain.is_hole)
        return;
    struct new_share told = toy_gossip_share(&mesh->pool, share, is_own);
    network_share_became_valid(node->swarm_node->network, &told);
}

struct mesh *mesh_new(const struct scenario_run *run)
{
    struct mesh *mesh = or_abort(calloc(1, sizeof *mesh));
    struct sim *sim = scenario_sim(run);
    struct hash256 pool_id = random_hash(&sim->random);
    toy_pool_init(&mesh->pool, &pool_id);
    swarm_init(&mesh->swarm, sim, &pool_id);
    histogram_init(&mesh->times);
    mesh->first_measured = TOY_SHARES_MAX;
    return mesh;
}

void mesh_free(struct mesh *mesh, const struct scenario_run *run)
{
    scenario_sim_done(run, mesh->swarm.sim);
    swarm_clear(&mesh->swarm);
    for (size_t i = 0; i < mesh->count; i++)
        free(mesh->nodes[i]);
    free(mesh->nodes);
    free(mesh);
}

struct mesh_node *mesh_add(struct mesh *mesh, const struct host_options *options)
{
    struct mesh_node *node = or_abort(calloc(1, sizeof *node));
    if (mesh->count == mesh->capacity) {
        mesh->capacity = mesh->capacity == 0 ? 64 : 2 * mesh->capacity;
        mesh->nodes = or_abort(realloc(mesh->nodes, mesh->capacity * sizeof mesh->nodes[0]));
    }
    node->mesh = mesh;
    node->swarm_node = swarm_add(&mesh->swarm, options);
    toy_chain_init(&node->chain, &mesh->pool, node->swarm_node->host);
    node->chain.became_valid = share_became_valid;
    node->chain.context = node;
    node->swarm_node->chain = &node->chain.table;
    node->swarm_node->owner = node;
    mesh->nodes[mesh->count++] = node;
    return node;
}

static void add_and_start(struct mesh *mesh)
{
    struct sim *sim = mesh->swarm.sim;
    struct host_options options = {};
    bool is_seed = mesh->count < SWARM_SEEDS;
    if (!is_seed && random_chance(&sim->random, mesh->nat_permille))
        options.nat = (enum nat)(1 + random_below(&sim->random, 3));
    if (options.nat == NAT_PORT_RESTRICTED)
        options.habit = (enum router_habit)(mesh->count % HABITS_COUNT);
    struct mesh_node *node = mesh_add(mesh, &options);
    node->chain.is_hole = !is_seed && random_chance(&sim->random, mesh->holes_permille);
    node->swarm_node->is_hostile = node->chain.is_hole;
    node->swarm_node->is_learning = !is_seed && mesh->nat_permille > 0;
    swarm_node_start(node->swarm_node);
}

void mesh_fill(struct mesh *mesh, size_t count)
{
    struct sim *sim = mesh->swarm.sim;
    while (mesh->count < count) {
        add_and_start(mesh);
        sim_run_until(sim, sim->now_us + 1000000 / STARTS_PER_SEC);
        if (mesh->count % (LIVE_MS / 1000 * STARTS_PER_SEC) == 0)
            mesh_mine(mesh, 1);
    }
    for (unsigned i = 0; i < SETTLE_MS / LIVE_MS; i++) {
        mesh_mine(mesh, 1);
        sim_run_ms(sim, LIVE_MS - SPACING_MS);
    }
}

void mesh_mine(struct mesh *mesh, size_t count)
{
    struct sim *sim = mesh->swarm.sim;
    for (size_t i = 0; i < count; i++) {
        struct swarm_node *node = swarm_pick(&mesh->swarm);
        struct mesh_node *maker = node->owner;
        size_t share = toy_pool_make(&mesh->pool, &sim->random, sim->now_us);
        toy_chain_add_own(&maker->chain, share);
        host_wake(node->host);
        mesh->expected += swarm_count(&mesh->swarm, 0) - 1;
        sim_run_ms(sim, SPACING_MS);
    }
}

static struct copies count_copies(const struct mesh *mesh)
{
    struct copies copies = {0, 0, 0, 0};
    for (size_t i = 0; i < mesh->count; i++) {
        if (mesh->nodes[i]->swarm_node->network == nullptr)
            continue;
        struct network_stats stats = network_stats(mesh->nodes[i]->swarm_node->network);
        copies.received += stats.gossip.shares_received;
        copies.first += stats.gossip.shares_first;
        copies.announced += stats.gossip.ids_announced;
        copies.wants += stats.gossip.wants_sent;
    }
    return copies;
}

void mesh_measure(struct mesh *mesh, struct copies *copies)
{
    struct copies before = count_copies(mesh);
    histogram_init(&mesh->times);
    mesh->arrivals = 0;
    mesh->expected = 0;
    mesh->first_measured = mesh->pool.count;
    mesh_mine(mesh, MESH_SHARES);
    sim_run_ms(mesh->swarm.sim, ARRIVE_MS);
    mesh->first_measured = TOY_SHARES_MAX;
    *copies = count_copies(mesh);
    copies->received -= before.received;
    copies->first -= before.first;
    copies->announced -= before.announced;
    copies->wants -= before.wants;
}

void mesh_warm_up_and_measure(struct mesh *mesh, struct copies *copies)
{
    mesh_mine(mesh, WARM_SHARES);
    sim_run_ms(mesh->swarm.sim, ARRIVE_MS);
    mesh_measure(mesh, copies);
}

double mesh_coverage(const struct mesh *mesh)
{
    return 100.0 * (double)mesh->arrivals / (double)mesh->expected;
}

double mesh_time_ms(const struct mesh *mesh, double percentile)
{
    return (double)histogram_percentile(&mesh->times, percentile) / 1000;
}

double mesh_connected(const struct mesh *mesh, size_t peers)
{
    return 100.0 * (double)swarm_count(&mesh->swarm, peers) / (double)swarm_count(&mesh->swarm, 0);
}
