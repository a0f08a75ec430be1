// Catching up with a pool that has weeks of history, in each version of the protocol: nodes return
// or join, among slow and hostile peers.
#include <stdlib.h>
#include "tests/sim/chain_compare.h"
#include "tests/sim/miner.h"

#define YOUNG_BLOCKS   100  // instead, in a small run
#define WEEKS_BLOCKS   3024 // three weeks of Bitcoin
#define FINE_LINKS     400  // the newest links have all their grains
#define MISSED_LINKS   40
#define GRAINS_MAX     8 // a link, before those; 120 would take 8 GB for each node
#define SYNC_MS        (15 * MINUTE_MS)
#define LATE_MS        15000 // longer than the time limit of a request
#define FORGED         20
#define FORGER         1000000 // first number of their sources
#define ALTERED_BLOCKS 100

static const struct unit seconds = {"s", 1};
static const struct unit each = {"", 0};
static const struct unit times = {"", 2};

// A node on its way to the tip of node 0.
struct catching {
    struct full_node *node;
    int64_t start_us;
    uint64_t found;  // shares of all miners at the start
    uint32_t height; // of node 0 at the start
    size_t loose;    // shares that node 0 had not credited then
    bool has_lied;   // it reported "synced" while a proven tip was far ahead
};

static uint64_t count_found(const struct full_net *net)
{
    uint64_t found = 0;
    for (size_t i = 0; i < net->count; i++)
        found += net->nodes[i]->miner.found;
    return found;
}

static struct catching begin(struct full_node *node)
{
    full_node_start(node);
    const struct sharechain *first = node->net->nodes[0]->chain;
    struct sharechain_counts counts = sharechain_counts(first);
    return (struct catching){.node = node,
                             .start_us = node->net->swarm.sim->now_us,
                             .found = count_found(node->net),
                             .height = sharechain_tip_height(first),
                             .loose = counts.loose};
}

static bool is_behind(void *context)
{
    struct catching *catching = context;
    struct full_node *node = catching->node;
    struct link_view own = sharechain_tip(node->chain);
    struct link_view wanted = sharechain_tip(node->net->nodes[0]->chain);
    bool is_synced = full_node_is_synced(node);
    catching->has_lied |= is_synced && own.height + 2 * SYNC_BEHIND_LINKS < wanted.height;
    return !is_synced || !hash_equal(&own.id, &wanted.id);
}

struct outcome {
    size_t wrong;     // nodes without the window of node 0, or without a mint
    size_t liars;     // as has_lied
    double announced; // more shares than were found meanwhile
};

// Returns the seconds since the start.
static double finish(struct catching *catching, struct outcome *outcome)
{
    struct full_node *node = catching->node;
    struct full_net *net = node->net;
    sim_run_while(net->swarm.sim, SYNC_MS, is_behind, catching);
    double took_s = (double)(net->swarm.sim->now_us - catching->start_us) / 1e6;
    miners_pause(net, 10000);
    uint64_t sent = full_node_stats(node).gossip.shares_sent;
    uint64_t found = count_found(net) - catching->found;
    // A new link is relayed with the grains that it credits, and these may be older than the start.
    if (sharechain_tip_height(net->nodes[0]->chain) > catching->height)
        found += catching->loose;
    outcome->announced += sent > found ? (double)(sent - found) : 0;
    outcome->liars += catching->has_lied;
    outcome->wrong += !chain_has_same_window(net->nodes[0], node) || !miner_find(node, MAKER_LINK);
    miners_pause(net, 2000);
    return took_s;
}

static double proof_bytes(const struct full_node *node)
{
    return (double)full_node_stats(node).traffic[PEER_LINKS - PEER_HELLO].bytes_received;
}

// Size of all skeletons that a node serves.
static double skeleton_bytes(const struct full_node *node)
{
    struct buffer skeleton = buffer_init(sizeof(uint16_t) + CHAIN_SKELETON_MAX);
    struct link_view tip = sharechain_tip(node->chain);
    if (sharechain_skeletons_from(node->chain, tip.height, 1, &skeleton) == FOUND_LATER)
        abort();
    size_t size = skeleton.size == 0 ? 0 : skeleton.size - sizeof(uint16_t); // without its prefix
    uint32_t oldest = node->pool->version < 3 ? 0 : sharechain_root_height(node->chain);
    double bytes = (double)size * (tip.height - oldest);
    buffer_clear(&skeleton);
    return bytes;
}

static bool is_before_middle(void *context)
{
    const struct full_node *node = context;
    return proof_bytes(node) < skeleton_bytes(node->net->nodes[0]) / 2;
}

// Stalls the up-links of all its peers in the middle of the node's proof.
static bool delay_proof(struct full_node *node)
{
    struct full_net *net = node->net;
    struct sim *sim = net->swarm.sim;
    bool is_reached = sim_run_while(sim, SYNC_MS, is_before_middle, node);
    for (size_t i = 0; i < net->count; i++) {
        if (net->nodes[i] != node)
            net->nodes[i]->swarm_node->host->uplink_us = sim->now_us + 1000 * LATE_MS;
    }
    return is_reached;
}

// Sends links and grains with enough work whose merkle root fits no coinbase. Returns the number of
// links that the node has fetched a minute later, although no miner found one.
static double forge(struct full_node *node)
{
    struct host *host = node->swarm_node->host;
    struct mint *mint = miner_mint(node->net->nodes[0]);
    uint64_t fetched = full_node_stats(node).sync.links_fetched;
    uint32_t height = sharechain_tip_height(node->chain);
    for (uint32_t i = 0; i < FORGED; i++) {
        struct share share;
        struct made_share made;
        miner_fill(node, mint, &share);
        share.coinbase_value++;
        miner_solve(mint, i % 2 == 0 ? MAKER_LINK : MAKER_GRAIN, &share, &made);
        const struct share_arrival arrival = {
            .source = FORGER + i, .bytes = made.bytes, .size = made.size};
        node->table.add_share(node->table.context, &arrival, sim_now(host));
        made_share_clear(&made);
    }
    mint_release(mint);
    host_wake(host);
    miners_pause(node->net, MINUTE_MS);
    double lost = (double)height - sharechain_tip_height(node->chain);
    return (double)(full_node_stats(node).sync.links_fetched - fetched) + (lost > 0 ? lost : 0);
}

struct altering {
    uint32_t from, to; // link heights
    size_t count;
};

static enum found alter_grain(void *context, const struct hash256 *id, struct buffer *out)
{
    struct full_node *node = full_node_of_port(context);
    struct altering *altering = node->twist_data;
    struct share_view view;
    struct share share;
    struct hash256 pow;
    if (!sharechain_share(node->chain, id, &view) || view.is_link ||
        view.link_height < altering->from || view.link_height > altering->to ||
        sharechain_share_stored(node->chain, id, &share, &pow) != FOUND_YES)
        return node->honest.share_bytes(context, id, out);
    share.info.payout_script = maker_script(FORGER);
    share_encode(&share, out);
    altering->count++;
    return FOUND_YES;
}

static void twist_alters(struct full_node *, struct network_chain *table)
{
    table->share_bytes = alter_grain;
}

// The windows of the newest coinbases contain these grains, and their own windows lie before the
// links that a new node fetches.
static void turn_hostile(struct full_node *node, struct altering *altering)
{
    const struct full_net *net = node->net;
    uint32_t block_links = net->coin.params.spacing / net->pool.link_spacing;
    uint32_t height = sharechain_tip_height(node->chain);
    altering->to = height - (net->pool.window_blocks + 3 * ALTERED_BLOCKS) * block_links;
    altering->from = altering->to - ALTERED_BLOCKS * block_links;
    node->twist = twist_alters;
    node->twist_data = altering;
    node->swarm_node->is_hostile = true;
    twist_alters(node, &node->table);
}

// Node 0 mines all the time. Node 1 misses the last links, node 2 three weeks.
static void make_history(struct full_net *net, const struct scenario_run *run)
{
    full_net_fill(net, 3);
    miner_set_hashrate(net->nodes[0], FULL_HASHRATE);
    // Two shares a link or more, so that there are grains to alter.
    unsigned grains = run->is_small ? 3 : GRAINS_MAX;
    net->grain_shift = 0;
    while (net->pool.grains_per_link >> net->grain_shift > (int)grains)
        net->grain_shift++;
    full_net_skip_blocks(net, run->is_small ? YOUNG_BLOCKS : FULL_PRUNED_BLOCKS);
    full_node_stop(net->nodes[2]);
    full_net_skip_blocks(net, WEEKS_BLOCKS);
    net->grain_shift = 0;
    full_net_skip(net,
                  1000ll * net->pool.link_spacing * (run->is_small ? MISSED_LINKS : FINE_LINKS));
    full_node_stop(net->nodes[1]);
    uint32_t height = sharechain_tip_height(net->nodes[0]->chain);
    while (sharechain_tip_height(net->nodes[0]->chain) < height + MISSED_LINKS)
        sim_run_ms(net->swarm.sim, 1000);
}

static void catch_up(const struct scenario_run *run, struct full_options options)
{
    struct report *report = run->report;
    struct full_net *net = full_net_new_long(run, options);
    struct outcome outcome = {0, 0, 0};
    struct altering altering = {0, 0, 0};
    make_history(net, run);
    report_value(report, "links of the chain", sharechain_tip_height(net->nodes[0]->chain), each);
    report_holds(report, "its oldest are pruned", sharechain_root_height(net->nodes[0]->chain) > 0);
    struct catching catching = begin(net->nodes[1]);
    report_at_most(report, "40 links behind: synced after", finish(&catching, &outcome), seconds,
                   30);
    catching = begin(net->nodes[2]);
    report_at_most(report, "three weeks behind: synced after", finish(&catching, &outcome), seconds,
                   300);

    catching = begin(full_net_add(net, nullptr));
    report_holds(report, "new node: an answer in its proof is late", delay_proof(catching.node));
    report_at_most(report, "new node: synced after", finish(&catching, &outcome), seconds, 300);
    report_at_most(report, "new node: times that it fetched each skeleton",
                   proof_bytes(catching.node) / skeleton_bytes(net->nodes[0]), times, 1.2);
    report_at_most(report, "new node: links lost or fetched again after forged shares",
                   forge(catching.node), each, 0);

    full_node_stop(catching.node);
    turn_hostile(net->nodes[1], &altering);
    catching = begin(full_net_add(net, nullptr));
    report_at_most(report, "new node with a peer that alters grains: synced after",
                   finish(&catching, &outcome), seconds, 800);
    report_at_least(report, "altered grains", (double)altering.count, each, 1);
    report_at_most(report, "nodes with a wrong window, or without a mint", (double)outcome.wrong,
                   each, 0);
    report_at_most(report, "nodes that reported to be synced while behind", (double)outcome.liars,
                   each, 0);
    report_at_most(report, "fetched shares that were announced", outcome.announced, each, 0);
    report_at_most(report, "honest nodes banned by honest ones",
                   (double)full_net_honest_banned(net), each, 0);
    full_net_free(net, run);
}

void scenario_catch_up(const struct scenario_run *run)
{
    catch_up(run, (struct full_options){});
}

void scenario_catch_up_120(const struct scenario_run *run)
{
    catch_up(run, (struct full_options){.has_120_grains = true});
}

void scenario_catch_up_v2(const struct scenario_run *run)
{
    catch_up(run, (struct full_options){.version = 2});
}

void scenario_catch_up_v1(const struct scenario_run *run)
{
    catch_up(run, (struct full_options){.version = 1});
}
