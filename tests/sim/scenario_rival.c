// Rival chains: heavier ones that must replace the own, and ones that must change nothing.
#include <stdlib.h>
#include <string.h>
#include "tests/sim/chain_compare.h"
#include "tests/sim/miner.h"

#define PRIVATE_BLOCKS 28
#define PRIVATE_TIMES  200 // 28 blocks of this outweigh a window
#define HONEST         3
#define STOP_MS        (10 * MINUTE_MS) // for a chain that cannot be fetched
#define STALE_BLOCKS   9
#define STALE_LINKS    20

static const struct unit ms = {"ms", 0};
static const struct unit minutes = {"min", 1};
static const struct unit each = {"", 0};

static void report_banned(const struct full_net *net, struct report *report)
{
    report_at_most(report, "honest nodes banned by honest ones",
                   (double)full_net_honest_banned(net), each, 0);
}

// Adds a node in this partition, which mines without peers if it has a hashrate.
static struct full_node *add_to(struct full_net *net, unsigned partition, double hashrate)
{
    struct full_node *node = full_net_add(net, nullptr);
    node->swarm_node->host->partition = partition;
    node->swarm_node->is_first |= hashrate > 0;
    node->miner.hashrate = hashrate;
    return node;
}

static void heal(struct full_net *net)
{
    for (size_t i = 0; i < net->count; i++)
        net->nodes[i]->swarm_node->host->partition = 0;
}

static struct link_view tip_of(const struct full_node *node)
{
    struct link_view tip = sharechain_tip(node->chain);
    return tip;
}

// A link of the best chain that no race at the tip can remove.
static struct link_view settled_link(const struct full_node *node)
{
    struct link_view link;
    if (!sharechain_link_at(node->chain, sharechain_tip_height(node->chain) - 3, &link))
        abort();
    return link;
}

// Number of honest nodes that have this link on their best chain.
static size_t count_following(const struct full_net *net, const struct link_view *link)
{
    size_t count = 0;
    for (size_t i = 0; i < net->count; i++) {
        struct link_view own;
        const struct full_node *node = net->nodes[i];
        count += node->chain != nullptr && node->twist == nullptr &&
                 sharechain_link_at(node->chain, link->height, &own) &&
                 hash_equal(&own.id, &link->id);
    }
    return count;
}

// Number of honest nodes that notify their operator of a replacement or a deep fork.
static size_t count_notified(const struct full_net *net)
{
    size_t count = 0;
    for (size_t i = 0; i < net->count; i++) {
        struct chain_port_stats stats;
        if (net->nodes[i]->port == nullptr || net->nodes[i]->twist != nullptr)
            continue;
        chain_port_stats(net->nodes[i]->port, &stats);
        count += stats.replacements + stats.deep_forks > 0;
    }
    return count;
}

// Number of honest nodes that are synced, have the window of node 0 and find a valid link.
static size_t count_working(struct full_net *net)
{
    size_t count = 0;
    for (size_t i = 0; i < net->count; i++) {
        struct full_node *node = net->nodes[i];
        miners_pause(net, 5000);
        count += node->chain != nullptr && node->twist == nullptr && full_node_is_synced(node) &&
                 chain_has_same_window(net->nodes[0], node) && miner_find(node, MAKER_LINK);
    }
    return count;
}

static double converge_minutes(struct full_net *net, struct full_node *with, size_t wanted)
{
    return chain_converge_ms(net, with, wanted, HOUR_MS) / MINUTE_MS;
}

// The last node mines a short, heavy chain from link 0, apart from the others.
static struct full_node *mine_privately(struct full_net *net, size_t honest)
{
    full_net_fill(net, honest);
    miner_set_hashrate(net->nodes[0], FULL_HASHRATE);
    full_net_skip_blocks(net, FULL_PRUNED_BLOCKS);
    struct full_node *rival = add_to(net, 1, PRIVATE_TIMES * FULL_HASHRATE);
    full_node_open(rival);
    full_net_skip(net, PRIVATE_BLOCKS * 10 * MINUTE_MS);
    sim_run_ms(net->swarm.sim, MINUTE_MS);
    return rival;
}

void scenario_private_chain(const struct scenario_run *run)
{
    struct report *report = run->report;
    struct full_net *net = full_net_new_long(run, (struct full_options){});
    struct full_node *rival = mine_privately(net, run->nodes - 1);
    struct link_view link = settled_link(rival);
    heal(net);
    full_node_start(rival);
    report_at_most(report, "one chain after", converge_minutes(net, rival, net->count), minutes, 2);
    report_at_least(report, "nodes on the private chain", (double)count_following(net, &link), each,
                    (double)net->count);
    report_at_least(report, "nodes that notify the operator", (double)count_notified(net), each,
                    (double)net->count - 1);
    report_at_least(report, "nodes that mine on its window", (double)count_working(net), each,
                    (double)net->count);
    report_banned(net, report);
    full_net_free(net, run);
}

// Nodes 0 and 2 form one group, nodes 1 and 3 the other, which has this part of their hashrate.
static struct full_net *part(const struct scenario_run *run, double hashrate_part)
{
    struct full_net *net = full_net_new_long(run, (struct full_options){});
    full_net_fill(net, 4);
    miners_warm_up(net);
    miners_pause(net, 5000);
    net->nodes[1]->swarm_node->is_first = true;
    for (size_t i = 0; i < net->count; i++) {
        net->nodes[i]->swarm_node->host->partition = i % 2;
        miner_set_hashrate(net->nodes[i], FULL_HASHRATE / 2 * (i % 2 == 0 ? 1 : hashrate_part));
    }
    full_net_skip_blocks(net, FULL_PRUNED_BLOCKS);
    sim_run_ms(net->swarm.sim, MINUTE_MS);
    return net;
}

static void reunite(struct full_net *net, struct report *report, size_t changing)
{
    report_holds(report, "both groups have pruned their common links",
                 sharechain_root_height(net->nodes[0]->chain) > 200 &&
                     sharechain_root_height(net->nodes[1]->chain) > 200);
    heal(net);
    report_at_most(report, "one chain after", converge_minutes(net, net->nodes[0], net->count),
                   minutes, 30);
    struct link_view link = settled_link(net->nodes[0]);
    sim_run_ms(net->swarm.sim, 20 * MINUTE_MS);
    report_at_least(report, "nodes on that chain 20 minutes later",
                    (double)count_following(net, &link), each, (double)net->count);
    report_at_least(report, "nodes that notify the operator", (double)count_notified(net), each,
                    (double)changing);
    report_at_least(report, "nodes that mine on its window", (double)count_working(net), each,
                    (double)net->count);
    report_banned(net, report);
}

void scenario_reunion(const struct scenario_run *run)
{
    struct report *report = run->report;
    struct full_net *net = part(run, 0.5);
    struct link_view heavier = settled_link(net->nodes[0]);
    struct full_node *node = add_to(net, 1, 0);
    full_node_start(node);
    report_at_most(report, "new node: has the lighter chain after", converge_minutes(net, node, 3),
                   minutes, 5);
    node->swarm_node->host->partition = 0;
    report_at_most(report, "new node: has the heavier one after",
                   converge_minutes(net, net->nodes[0], 3), minutes, 20);
    reunite(net, report, 3);
    report_at_least(report, "nodes on the heavier chain", (double)count_following(net, &heavier),
                    each, (double)net->count);
    full_net_free(net, run);
}

void scenario_reunion_equal(const struct scenario_run *run)
{
    struct full_net *net = part(run, 1);
    reunite(net, run->report, 2);
    full_net_free(net, run);
}

static enum found withhold(void *context, const struct hash256 *, struct buffer *)
{
    size_t *withheld = full_node_of_port(context)->twist_data;
    ++*withheld;
    return FOUND_NO;
}

static void twist_withholds(struct full_node *, struct network_chain *table)
{
    table->body_bytes = withhold;
    table->share_bytes = withhold;
}

static void turn_hostile(struct full_node *node,
                         void (*twist)(struct full_node *, struct network_chain *))
{
    node->twist = twist;
    node->swarm_node->is_hostile = true;
    twist(node, &node->table);
}

struct stops {
    double longest_ms; // time in which an honest node did not mint
    size_t silent;     // moments in which such a node did not report that it is behind
};

static struct stops watch(struct full_net *net, int64_t for_ms)
{
    struct stops stops = {0, 0};
    double stopped_ms[HONEST] = {};
    for (int64_t at_ms = 0; at_ms < for_ms; at_ms += 1000) {
        sim_run_ms(net->swarm.sim, 1000);
        for (size_t i = 0; i < HONEST; i++) {
            if (full_node_is_synced(net->nodes[i]))
                continue;
            stops.silent += !full_node_stats(net->nodes[i]).sync.is_behind;
            stopped_ms[i] += 1000;
            stops.longest_ms = stopped_ms[i] > stops.longest_ms ? stopped_ms[i] : stops.longest_ms;
        }
    }
    return stops;
}

void scenario_withheld(const struct scenario_run *run)
{
    struct report *report = run->report;
    struct full_net *net = full_net_new_long(run, (struct full_options){});
    size_t withheld = 0;
    full_net_fill(net, HONEST);
    miner_set_hashrate(net->nodes[0], FULL_HASHRATE);
    full_net_skip_blocks(net, run->is_small ? FULL_PRUNED_BLOCKS / 10 : FULL_PRUNED_BLOCKS);
    while (net->count < run->nodes) {
        struct full_node *rival =
            add_to(net, 1, net->count == HONEST ? PRIVATE_TIMES * FULL_HASHRATE : 0);
        rival->twist = twist_withholds;
        rival->twist_data = &withheld;
        full_node_open(rival);
    }
    full_net_skip(net, PRIVATE_BLOCKS * 10 * MINUTE_MS);
    miners_spread(net, FULL_HASHRATE);
    sim_run_ms(net->swarm.sim, MINUTE_MS);
    struct link_view link = settled_link(net->nodes[0]);
    heal(net);
    full_node_start(net->nodes[HONEST]);
    report_at_most(report, "one such peer: a node stops minting for",
                   watch(net, STOP_MS / 5).longest_ms, ms, 0);
    for (size_t i = HONEST + 1; i < net->count; i++)
        full_node_start(net->nodes[i]);
    struct stops stops = watch(net, 6 * STOP_MS);
    report_at_least(report, "shares and bodies that were requested in vain", (double)withheld, each,
                    1);
    report_at_most(report, "most peers, for an hour: a node stops minting for",
                   stops.longest_ms / MINUTE_MS, minutes, 11);
    report_at_most(report, "seconds of such a stop in which the status is not behind",
                   (double)stops.silent, each, 0);
    report_at_least(report, "nodes that keep their chain", (double)count_following(net, &link),
                    each, HONEST);
    report_at_most(report, "nodes that report a replacement", (double)count_notified(net), each, 0);
    report_at_least(report, "nodes that mine", (double)count_working(net), each, HONEST);
    report_banned(net, report);
    full_net_free(net, run);
}

static void twist_nothing(struct full_node *, struct network_chain *)
{
}

// The rival is an ordinary node of a pool with another name. Only its connections use our pool id.
void scenario_foreign_pool(const struct scenario_run *run)
{
    struct report *report = run->report;
    struct full_net *net = full_net_new_long(run, (struct full_options){});
    struct pool foreign = net->pool;
    struct pool_error error;
    memcpy(foreign.name, "other", sizeof "other");
    if (!pool_finish(&foreign, &error))
        abort();
    full_net_fill(net, run->nodes - 2);
    struct full_node *rival = add_to(net, 1, 10 * FULL_HASHRATE);
    rival->pool = &foreign;
    rival->twist = twist_nothing;
    full_node_open(rival);
    full_net_skip_blocks(net, FULL_PRUNED_BLOCKS);
    miners_warm_up(net);
    struct link_view link = settled_link(net->nodes[0]);
    report_holds(report, "the foreign chain does not begin at link 1",
                 sharechain_root_height(rival->chain) > 0);
    heal(net);
    full_node_start(rival);
    full_net_fill(net, run->nodes);
    sim_run_ms(net->swarm.sim, 30 * MINUTE_MS);
    uint64_t bans = 0;
    for (size_t i = 0; i < net->count; i++)
        bans += net->nodes[i] == rival ? 0 : net->nodes[i]->swarm_node->banned;
    report_at_least(report, "connections of its node ended by a ban", (double)bans, each, 1);
    report_at_least(report, "nodes on the pool's own chain, a new one included",
                    (double)count_following(net, &link), each, (double)net->count - 1);
    report_at_most(report, "nodes that report a replacement", (double)count_notified(net), each, 0);
    report_at_least(report, "nodes that mine", (double)count_working(net), each,
                    (double)net->count - 1);
    report_banned(net, report);
    full_net_free(net, run);
}

// The sender serves the shares of its accomplice, which has missed the newest links.
static enum found serve_share(void *context, const struct hash256 *id, struct buffer *out)
{
    const struct full_node *node = full_node_of_port(context);
    const struct full_node *accomplice = node->twist_data;
    enum found found = node->honest.share_bytes(context, id, out);
    return found == FOUND_NO ? sharechain_share_bytes(accomplice->chain, id, out) : found;
}

static enum found serve_body(void *context, const struct hash256 *id, struct buffer *out)
{
    const struct full_node *node = full_node_of_port(context);
    const struct full_node *accomplice = node->twist_data;
    enum found found = node->honest.body_bytes(context, id, out);
    return found == FOUND_NO ? sharechain_body_bytes(accomplice->chain, id, out) : found;
}

static void twist_serves_both(struct full_node *, struct network_chain *table)
{
    table->share_bytes = serve_share;
    table->body_bytes = serve_body;
}

// Finds a share at `finder`, and sends it from `sender`.
static void find_and_send(struct full_node *finder, struct full_node *sender, enum maker_want want)
{
    struct full_net *net = finder->net;
    struct buffer bytes = buffer_init(CHAIN_SHARE_MAX);
    struct buffer body = buffer_init(CHAIN_BODY_MAX);
    if (!miner_find(finder, want))
        abort();
    struct new_share share = {.id = net->made[net->made_count - 1].id, .is_own = true};
    if (sharechain_share_bytes(finder->chain, &share.id, &bytes) != FOUND_YES)
        abort();
    share.body =
        sharechain_body_bytes(finder->chain, &share.id, &body) == FOUND_YES ? body.data : nullptr;
    share.body_size = body.size;
    share.bytes = bytes.data;
    share.size = bytes.size;
    network_share_became_valid(sender->swarm_node->network, &share);
    host_wake(sender->swarm_node->host);
    sim_run_ms(net->swarm.sim, 2000);
    buffer_clear(&bytes);
    buffer_clear(&body);
}

// Copies at honest nodes of the shares made since `first`.
static size_t count_kept(const struct full_net *net, size_t first)
{
    size_t kept = 0;
    for (size_t i = 0; i < HONEST; i++) {
        for (size_t k = first; k < net->made_count; k++)
            kept += sharechain_has_share(net->nodes[i]->chain, &net->made[k].id);
    }
    return kept;
}

static uint64_t count_relayed(const struct full_net *net)
{
    uint64_t relayed = 0;
    for (size_t i = 0; i < HONEST; i++)
        relayed += full_node_stats(net->nodes[i]).gossip.shares_sent;
    return relayed;
}

void scenario_old_anchors(const struct scenario_run *run)
{
    struct report *report = run->report;
    struct full_net *net = full_net_new(run, nullptr);
    struct sim *sim = net->swarm.sim;
    full_net_fill(net, HONEST + 2);
    struct full_node *sender = net->nodes[HONEST];
    struct full_node *accomplice = net->nodes[HONEST + 1];
    sender->twist_data = accomplice;
    turn_hostile(sender, twist_serves_both);
    turn_hostile(accomplice, twist_nothing);
    miners_warm_up(net);
    swarm_node_stop(accomplice->swarm_node, HOST_CRASHES);
    coin_model_set_hashrate(&net->coin, 0);
    miners_spread(net, 0);
    sim_run_ms(sim, 5000);
    size_t first = net->made_count;
    find_and_send(accomplice, sender, MAKER_GRAIN);
    report_at_least(report, "nodes that keep an ordinary grain of the sender",
                    (double)count_kept(net, first), each, HONEST);
    miners_spread(net, FULL_HASHRATE);
    // The old anchor stays within the horizon.
    for (unsigned i = 0; i < STALE_BLOCKS; i++) {
        sim_run_ms(sim, 5 * MINUTE_MS);
        coin_model_add_block(&net->coin);
    }
    miners_spread(net, 0);
    sim_run_ms(sim, 10000);
    struct link_view tip = tip_of(net->nodes[0]);
    uint64_t relayed = count_relayed(net);
    first = net->made_count;
    // A detached grain and a detached link, then grains and links on that link.
    for (unsigned i = 0; i < 2 * STALE_LINKS; i++)
        find_and_send(accomplice, sender, i % 2 == 0 ? MAKER_GRAIN : MAKER_LINK);
    sim_run_ms(sim, 10 * MINUTE_MS);
    report_at_most(report, "copies of its shares on an old anchor that are kept",
                   (double)count_kept(net, first), each, 0);
    report_at_most(report, "shares that are relayed", (double)(count_relayed(net) - relayed), each,
                   0);
    report_at_least(report, "nodes that keep their chain", (double)count_following(net, &tip), each,
                    HONEST);
    report_banned(net, report);
    full_net_free(net, run);
}
