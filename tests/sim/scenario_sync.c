// Peers with false chains: claims without work, altered skeletons, missing bodies, and long chains
// of little work.
#include <stdlib.h>
#include "tests/sim/chain_compare.h"
#include "tests/sim/miner.h"

#define GROW_MS     1800000
#define NEW_NODES   3
#define SYNC_MS     300000
#define LOW_LINKS   240
#define LOW_NODES   3
#define SKELETON_KB 0.7 // each false chain may be fetched once
#define ATTACK_MS   600000
#define CLAIMED_BIT 62 // claims exceed the truth by 2^62 hashes, the work of two months

static const struct unit ms = {"ms", 0};
static const struct unit each = {"", 0};
static const struct unit kilobytes = {"KB", 0};
static const struct unit percent = {"%", 2};

static void claim_tip(void *context, struct chain_tip *tip)
{
    struct full_node *node = full_node_of_port(context);
    node->honest.tip(context, tip);
    struct u256 more = u256_from_u64(1ull << CLAIMED_BIT);
    tip->work = u256_add(&tip->work, &more);
    tip->height += 100;
    random_bytes(&node->swarm_node->host->random, tip->id.bytes, sizeof tip->id.bytes);
}

static enum found alter_links(void *context, const struct locator *locator, size_t count_max,
                              struct hash256 *from, struct buffer *out)
{
    struct full_node *node = full_node_of_port(context);
    size_t start = out->size;
    enum found found = node->honest.links_after(context, locator, count_max, from, out);
    // Changes the header of a link in the middle, so that the next ones do not connect.
    if (found == FOUND_YES)
        out->data[start + (out->size - start) / 2] ^= 1;
    return found;
}

static enum found withhold(void *, const struct hash256 *, struct buffer *)
{
    return FOUND_NO;
}

static void twist_claims(struct full_node *, struct network_chain *table)
{
    table->tip = claim_tip;
}

static void twist_forges(struct full_node *, struct network_chain *table)
{
    table->tip = claim_tip;
    table->links_after = alter_links;
}

static void twist_withholds(struct full_node *, struct network_chain *table)
{
    table->body_bytes = withhold;
    table->share_bytes = withhold;
}

static size_t count_bans(const struct full_net *net)
{
    size_t bans = 0;
    for (size_t i = 0; i < net->count; i++)
        bans += net->nodes[i]->twist == nullptr ? net->nodes[i]->swarm_node->banned : 0;
    return bans;
}

static void report_bans(const struct full_net *net, struct report *report)
{
    report_at_least(report, "connections of malicious nodes ended by a ban",
                    (double)count_bans(net), each, 1);
    report_at_most(report, "honest nodes banned by honest ones",
                   (double)full_net_honest_banned(net), each, 0);
}

static void add_liars(struct full_net *net, size_t count)
{
    static void (*const twists[])(struct full_node *, struct network_chain *) = {
        twist_claims, twist_forges, twist_withholds};
    const struct host_options options = {};
    for (size_t i = 0; i < count; i++) {
        struct full_node *node = full_net_add(net, &options);
        node->twist = twists[i % 3];
        node->swarm_node->is_hostile = true;
        full_node_start(node);
        sim_run_ms(net->swarm.sim, 500);
    }
}

void scenario_lying_sync(const struct scenario_run *run)
{
    const struct host_options options = {};
    struct report *report = run->report;
    struct full_net *net = full_net_new(run, nullptr);
    size_t liars = run->nodes * 2 / 5;
    full_net_fill(net, run->nodes - liars);
    miners_warm_up(net);
    sim_run_ms(net->swarm.sim, GROW_MS);
    add_liars(net, liars);
    sim_run_ms(net->swarm.sim, 120000);
    double slowest_ms = 0;
    for (unsigned i = 0; i < NEW_NODES; i++) {
        struct full_node *node = full_net_add(net, &options);
        full_node_start(node);
        double took_ms = chain_converge_ms(net, node, run->nodes - liars + i + 1, SYNC_MS);
        slowest_ms = took_ms > slowest_ms ? took_ms : slowest_ms;
    }
    report_value(report, "malicious nodes", 100.0 * (double)liars / (double)run->nodes, percent);
    report_at_most(report, "slowest of three new nodes until it has the tip", slowest_ms, ms,
                   60000);
    report_bans(net, report);
    size_t honest = run->nodes - liars + NEW_NODES;
    report_at_least(report, "honest nodes with the same tip",
                    (double)chain_count_agreeing(net, net->nodes[0]), each, (double)honest);
    full_net_free(net, run);
}

struct fetched {
    uint64_t bytes;   // including skeletons
    uint64_t objects; // links and shares
};

static struct fetched count_fetched(const struct full_net *net)
{
    struct fetched fetched = {0, 0};
    for (size_t i = 0; i < net->count; i++) {
        struct network_stats stats = network_stats(net->nodes[i]->swarm_node->network);
        if (net->nodes[i]->twist != nullptr)
            continue;
        fetched.bytes += stats.sync.bytes_fetched;
        fetched.objects += stats.sync.links_fetched + stats.sync.shares_fetched;
    }
    return fetched;
}

static size_t sync_memory(const struct full_net *net)
{
    size_t most = 0;
    for (size_t i = 0; i < net->count; i++) {
        struct network_stats stats = network_stats(net->nodes[i]->swarm_node->network);
        if (net->nodes[i]->twist == nullptr && stats.sync.memory > most)
            most = stats.sync.memory;
    }
    return most;
}

// Mines in a partition of its own, at the pool's spacing, so that its links stay as easy as
// possible.
static void mine_low_work(struct full_net *net, struct full_node *const *attackers)
{
    struct sim *sim = net->swarm.sim;
    for (unsigned i = 0; i < LOW_LINKS; i++) {
        miner_find(attackers[0], MAKER_LINK);
        sim_run_ms(net->swarm.sim, 1000 * (int64_t)net->pool.link_spacing);
    }
    sim_run_ms(sim, 60000);
}

void scenario_low_work(const struct scenario_run *run)
{
    const struct host_options options = {};
    struct full_node *attackers[LOW_NODES];
    struct report *report = run->report;
    struct full_net *net = full_net_new(run, nullptr);
    full_net_fill(net, run->nodes);
    miners_warm_up(net);
    for (unsigned i = 0; i < LOW_NODES; i++) {
        attackers[i] = full_net_add(net, &options);
        attackers[i]->twist = twist_claims;
        attackers[i]->swarm_node->is_hostile = true;
        attackers[i]->swarm_node->host->partition = 1;
        full_node_start(attackers[i]);
    }
    mine_low_work(net, attackers);
    struct link_view tip = sharechain_tip(attackers[0]->chain);
    uint32_t low_height = tip.height;
    struct fetched before = count_fetched(net);
    size_t first = net->made_count;
    for (unsigned i = 0; i < LOW_NODES; i++)
        attackers[i]->swarm_node->host->partition = 0;
    sim_run_ms(net->swarm.sim, ATTACK_MS);
    double agree_ms = chain_converge_ms(net, net->nodes[0], run->nodes, 60000);
    size_t last = net->made_count;
    sim_run_ms(net->swarm.sim, 300000);
    net->made_count = last;
    struct fetched after = count_fetched(net);
    double nodes = (double)run->nodes;
    report_value(report, "links of little work", low_height, each);
    report_at_most(report, "honest nodes have one tip after", agree_ms, ms, 10000);
    report_at_least(report, "work of honest nodes in the attack that is credited",
                    chain_credited(net, first, 0), percent, 99);
    report_at_most(report, "links and shares fetched for it, a node",
                   (double)(after.objects - before.objects) / nodes, each, 2);
    report_at_most(report, "proofs and all fetched by sync, a node",
                   (double)(after.bytes - before.bytes) / 1024 / nodes, kilobytes,
                   LOW_NODES * low_height * SKELETON_KB);
    report_at_most(report, "memory of sync, most of a node", (double)sync_memory(net) / 1024,
                   kilobytes, 1024);
    report_bans(net, report);
    full_net_free(net, run);
}
