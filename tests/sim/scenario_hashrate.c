// Pools whose hashrate begins late, rises or falls by orders of magnitude, or stops for longer than
// a window.
#include <math.h>
#include <stdio.h>
#include "node/coin/pow/target.h"
#include "tests/sim/chain_compare.h"
#include "tests/sim/miner.h"

#define SKIPPED_BLOCKS (30000 - COIN_HISTORY)
#define GENESIS_DAYS   40
#define VISITS         4 // of each size; the time to recover varies widely
#define VISIT_MS       (2 * HOUR_MS)
#define RECOVER_MS     (48 * HOUR_MS)
#define ATTACHED       5 // blocks without a link before shares are detached
#define PAUSE_BLOCKS   1100
#define PAYS_OLD       6 // blocks
#define NEW_SCRIPTS    1000
#define SITE_DEVICES   5000
#define SURGE_MS       (6 * MINUTE_MS) // protocol.md, section 10: until the target has caught up

static const struct unit ms = {"ms", 0};
static const struct unit minutes = {"min", 1};
static const struct unit hours = {"h", 1};
static const struct unit each = {"", 0};
static const struct unit percent = {"%", 1};

static void report_banned(const struct full_net *net, struct report *report)
{
    report_at_most(report, "honest nodes banned by honest ones",
                   (double)full_net_honest_banned(net), each, 0);
}

void scenario_genesis(const struct scenario_run *run)
{
    const uint32_t spacing_s = chain_params_by_code(CHAIN_BITCOIN)->spacing;
    const struct full_options options = {.genesis_after_s =
                                             SKIPPED_BLOCKS * spacing_s - GENESIS_DAYS * 86400};
    struct report *report = run->report;
    struct full_net *net = full_net_new(run, &options);
    struct link_view first;
    full_net_skip_blocks(net, SKIPPED_BLOCKS);
    full_net_fill(net, run->nodes);
    sim_run_ms(net->swarm.sim, 10000);
    size_t miners = 0;
    // All find link 1 at the same moment.
    for (size_t i = 0; i < net->count; i++)
        miners += full_node_is_synced(net->nodes[i]) && miner_find(net->nodes[i], MAKER_LINK);
    report_at_least(report, "nodes that mine", (double)miners, each, (double)net->count);
    report_at_most(report, "one chain after",
                   chain_converge_ms(net, net->nodes[0], net->count, MINUTE_MS), ms, 5000);
    report_holds(report, "link 1 is detached",
                 sharechain_link_at(net->nodes[0]->chain, 1, &first) && first.is_detached);
    size_t from = net->made_count;
    miners_spread(net, FULL_HASHRATE);
    sim_run_ms(net->swarm.sim, 10 * MINUTE_MS);
    size_t to = net->made_count;
    sim_run_ms(net->swarm.sim, 10 * MINUTE_MS);
    net->made_count = to;
    report_at_least(report, "work of the next ten minutes that is credited",
                    chain_credited(net, from, 0), percent, 99);
    report_banned(net, report);
    full_net_free(net, run);
}

struct easing {
    struct hash256 anchor;
    struct u256 target; // of shares on it that are not detached
    size_t checked;     // mints of detached shares
    size_t wrong;
};

// The status takes the time to the next link from the target of this mint.
static void check_easing(struct easing *easing, struct full_node *node, const struct mint *mint)
{
    struct link_view anchor;
    struct u256 easiest;
    if (!sharechain_link(node->chain, &mint->info.anchor, &anchor) ||
        !target_expand(node->pool->easiest_bits, &easiest))
        return;
    int64_t late = levels_above(mint_prev_level(mint), anchor.tip_level) - ATTACHED;
    if (late <= 0) {
        easing->anchor = anchor.id;
        easing->target = mint->link_target;
    } else if (hash_equal(&easing->anchor, &anchor.id)) {
        double wanted =
            fmin(ldexp(u256_to_double(&easing->target), (int)late), u256_to_double(&easiest));
        easing->checked++;
        easing->wrong += fabs(u256_to_double(&mint->link_target) / wanted - 1) > 0.001;
    }
}

// True while the pool's hashrate needs more than four spacings for a link that is credited.
static bool is_slow(struct full_node *node, struct easing *easing)
{
    struct mint *mint = miner_mint(node);
    if (mint == nullptr)
        return true;
    check_easing(easing, node, mint);
    double link_s = 0x1p256 / u256_to_double(&mint->link_target) / FULL_HASHRATE;
    bool is_slow = mint->is_detached || link_s > 4.0 * node->pool->link_spacing;
    mint_release(mint);
    return is_slow;
}

// The mean number of hours until links recover after a large miner has left. Each block counts as
// ten minutes, because its true time is chance.
static double visit(struct full_net *net, double times, struct easing *easing)
{
    struct sim *sim = net->swarm.sim;
    int64_t blocks = 0;
    for (unsigned i = 0; i < VISITS; i++) {
        miner_set_hashrate(net->nodes[1], times * FULL_HASHRATE);
        full_net_skip(net, VISIT_MS);
        miners_spread(net, FULL_HASHRATE);
        int64_t left_us = sim->now_us, left_height = coin_model_height(&net->coin);
        while (is_slow(net->nodes[0], easing) && sim->now_us < left_us + 1000 * RECOVER_MS)
            sim_run_ms(sim, 10000);
        blocks += coin_model_height(&net->coin) - left_height;
    }
    return (double)blocks / VISITS / 6;
}

void scenario_departure(const struct scenario_run *run)
{
    struct report *report = run->report;
    struct full_net *net = full_net_new(run, nullptr);
    struct easing easing = {};
    full_net_fill(net, run->nodes);
    miners_warm_up(net);
    // After five blocks, each block doubles the target. protocol.md, section 10, has 1.7 and 2.2
    // hours, and three deviations of the mean are 0.4.
    report_at_most(report, "1,000 times the pool: links recover after, mean",
                   visit(net, 1000, &easing), hours, 2.1);
    report_at_most(report, "10,000 times the pool: links recover after, mean",
                   visit(net, 10000, &easing), hours, 2.6);
    report_at_least(report, "mints of detached shares", (double)easing.checked, each, 1);
    report_at_most(report, "of these, without the eased target", (double)easing.wrong, each, 0);
    report_at_most(report, "one chain after",
                   chain_converge_ms(net, net->nodes[0], net->count, MINUTE_MS), ms, 5000);
    report_banned(net, report);
    full_net_free(net, run);
}

struct site_kind {
    const char *pool;
    double device_hashrate;
};

static const struct site_kind bitcoin_site = {"bitcoin", 200e12};
static const struct site_kind litecoin_site = {"litecoin", 16e9};

// Runs the network, and raises `most` to the most shares of one node in ten seconds.
static void watch_sites(struct full_net *net, int64_t duration_ms, uint64_t *most)
{
    const struct full_node *site = net->nodes[1];
    for (int64_t passed_ms = 0; passed_ms < duration_ms; passed_ms += 10000) {
        uint64_t found = site->miner.found;
        sim_run_ms(net->swarm.sim, 10000);
        if (site->miner.found - found > *most)
            *most = site->miner.found - found;
    }
}

// The percentage of the work of the next ten minutes that the chain of node 0 credits.
static double measure_credit(struct full_net *net, uint64_t *most_shares)
{
    double done = 0;
    double kept = 0;
    net->made_count = 0;
    for (size_t i = 0; i < net->count; i++)
        net->nodes[i]->miner.work_done = net->nodes[i]->miner.work_kept = 0;
    watch_sites(net, 10 * MINUTE_MS, most_shares);
    for (size_t i = 0; i < net->count; i++) {
        done += net->nodes[i]->miner.work_done;
        kept += net->nodes[i]->miner.work_kept;
    }
    size_t count = net->made_count;
    sim_run_ms(net->swarm.sim, 10 * MINUTE_MS);
    net->made_count = count;
    return chain_credited(net, 0, 0) * kept / done;
}

static uint64_t count_lost(const struct full_net *net)
{
    uint64_t count = 0;
    for (size_t i = 0; i < net->count; i++)
        count += net->nodes[i]->swarm_node->lost;
    return count;
}

// Node 0 has no site, so it has all shares from its peers.
static struct full_net *start_sites(const struct scenario_run *run, const struct site_kind *kind,
                                    size_t sites)
{
    struct full_net *net = full_net_new(run, &(struct full_options){.built_in = kind->pool});
    full_net_fill(net, run->nodes);
    sim_run_ms(net->swarm.sim, MINUTE_MS);
    for (size_t i = 1; i <= sites; i++)
        miner_set_hashrate(net->nodes[i], SITE_DEVICES * kind->device_hashrate / (double)sites);
    return net;
}

static void report_sites(const struct scenario_run *run, const struct site_kind *kind, size_t sites)
{
    struct report *report = run->report;
    struct full_net *net = start_sites(run, kind, sites);
    uint64_t lost = count_lost(net), most_shares = 0;
    char what[REPORT_WHAT_SIZE];
    snprintf(what, sizeof what, "%s: nodes with a site", kind->pool);
    report_value(report, what, (double)sites, each);
    watch_sites(net, SURGE_MS, &most_shares);
    report_at_least(report, "work after the first six minutes that is credited",
                    measure_credit(net, &most_shares), percent, 99);
    report_at_most(report, "shares of one node in ten seconds", (double)most_shares, each, 300);
    report_at_most(report, "times that a node lost a peer", (double)(count_lost(net) - lost), each,
                   0);
    report_at_most(report, "one chain after",
                   chain_converge_ms(net, net->nodes[0], net->count, MINUTE_MS), ms, 5000);
    report_banned(net, report);
    full_net_free(net, run);
}

// The site leaves long before the target has caught up. A miner that fits the target stays.
static void report_short_visit(const struct scenario_run *run)
{
    struct full_net *net = start_sites(run, &bitcoin_site, 1);
    sim_run_ms(net->swarm.sim, MINUTE_MS);
    miner_set_hashrate(net->nodes[1], 10 * FULL_HASHRATE);
    sim_run_ms(net->swarm.sim, 30000);
    report_at_least(run->report, "work that is credited from 30 s after a site has left",
                    measure_credit(net, &(uint64_t){}), percent, 99);
    full_net_free(net, run);
}

void scenario_surge(const struct scenario_run *run)
{
    report_sites(run, &bitcoin_site, 1);
    report_sites(run, &bitcoin_site, run->nodes - 1);
    report_sites(run, &litecoin_site, run->nodes / 2);
    report_short_visit(run);
}

// The percentage of the next block's reward that goes to the miners from before the pause.
static double paid_to_old(struct full_node *node)
{
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    const struct payee payee = {.payout = maker_script(NEW_SCRIPTS)};
    struct mint *mint = miner_mint(node);
    if (mint == nullptr)
        return 0;
    size_t count = mint_outputs(mint, COIN_OWN, &payee, outputs);
    uint64_t paid = 0;
    for (size_t i = 0; i < count; i++) {
        for (uint32_t k = 0; k < FULL_SCRIPTS; k++) {
            struct script old = maker_script(k);
            paid += script_equal(&outputs[i].script, &old) ? outputs[i].amount : 0;
        }
    }
    double part = 100.0 * (double)paid / (double)mint->coinbase_value;
    mint_release(mint);
    return part;
}

static void sleep_and_wake(struct full_net *net)
{
    miners_spread(net, 0);
    full_net_skip_blocks(net, PAUSE_BLOCKS);
    sim_run_ms(net->swarm.sim, MINUTE_MS);
}

// New miners wake the pool, while blocks come exactly every ten minutes.
static void report_payouts(struct full_net *net, struct report *report)
{
    struct sim *sim = net->swarm.sim;
    size_t old_blocks = 0;
    coin_model_set_hashrate(&net->coin, 0);
    for (size_t i = 0; i < net->count; i++)
        net->nodes[i]->miner.script_first = NEW_SCRIPTS;
    miners_spread(net, FULL_HASHRATE);
    for (unsigned i = 0; i < PAYS_OLD; i++) {
        sim_run_ms(sim, 10 * MINUTE_MS);
        old_blocks += paid_to_old(net->nodes[0]) >= 100;
        coin_model_add_block(&net->coin);
    }
    sim_run_ms(sim, 10000);
    report_at_least(report, "blocks after the pause that pay the old window", (double)old_blocks,
                    each, PAYS_OLD);
    // The first link credits the last grains from before the pause.
    report_at_most(report, "part of the next block for the old miners", paid_to_old(net->nodes[0]),
                   percent, 25);
    coin_model_set_hashrate(&net->coin, FULL_COIN_HASHRATE);
}

void scenario_pause(const struct scenario_run *run)
{
    struct report *report = run->report;
    struct full_net *net = full_net_new_long(run, (struct full_options){});
    full_net_fill(net, run->nodes - 1);
    miners_warm_up(net);
    full_net_skip_blocks(net, FULL_PRUNED_BLOCKS);
    sleep_and_wake(net);
    report_payouts(net, report);
    report_at_most(report, "one chain after",
                   chain_converge_ms(net, net->nodes[0], net->count, MINUTE_MS), ms, 5000);
    sleep_and_wake(net);
    full_net_fill(net, run->nodes);
    sim_run_ms(net->swarm.sim, MINUTE_MS);
    miners_spread(net, FULL_HASHRATE);
    sim_run_ms(net->swarm.sim, 10000);
    report_at_most(report, "after another pause, with a new node: one chain after",
                   chain_converge_ms(net, net->nodes[0], net->count, 2 * HOUR_MS) / MINUTE_MS,
                   minutes, 15);
    sim_run_ms(net->swarm.sim, 10 * MINUTE_MS);
    size_t mining = 0;
    for (size_t i = 0; i < net->count; i++)
        mining += full_node_is_synced(net->nodes[i]) && miner_find(net->nodes[i], MAKER_LINK);
    report_at_least(report, "nodes that mine", (double)mining, each, (double)net->count);
    report_at_most(report, "still one chain, after",
                   chain_converge_ms(net, net->nodes[0], net->count, 5 * MINUTE_MS), ms, 5000);
    report_banned(net, report);
    full_net_free(net, run);
}
