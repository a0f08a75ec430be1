#include "tests/sim/miner.h"

#include <math.h>
#include <stdlib.h>
#include "node/coin/pow/target.h"
#include "tests/sim/work_model.h"

#define JOB_US       30000000
#define RETRY_US     1000000 // without a mint
#define BRANCH_COUNT 12      // as in a full block
#define TIDY_LINKS   256     // while time is skipped; a look at all links after each block is slow
#define CONNECT_MS   30000
#define WARM_UP_MS   (15 * MINUTE_MS)
// A large miner starts gradually: links come at most this many times too fast.
#define SPEED_MAX 10

static struct maker_spec spec_of(struct full_node *node)
{
    struct host *host = node->swarm_node->host;
    uint32_t script = (uint32_t)random_below(&host->sim->random, FULL_SCRIPTS);
    return (struct maker_spec){
        .prev = header_chain_best(sharechain_headers(node->chain))->id,
        .now = sim_now(host).wall,
        .script = maker_script(node->miner.script_first + script),
        .salt = random_u64(&host->sim->random),
        .branch_count = BRANCH_COUNT,
    };
}

struct mint *miner_mint(struct full_node *node)
{
    struct maker_spec spec = spec_of(node);
    return maker_mint(node->chain, &spec);
}

static uint8_t shift_of(const struct full_node *node, const struct mint *mint)
{
    uint8_t shift = node->net->grain_shift;
    return shift < mint->grain_shift_max ? shift : mint->grain_shift_max;
}

void miner_fill(struct full_node *node, const struct mint *mint, struct share *share)
{
    struct maker_spec spec = spec_of(node);
    spec.grain_shift = shift_of(node, mint);
    maker_fill(mint, &spec, share);
}

void miner_solve(const struct mint *mint, enum maker_want want, struct share *share,
                 struct made_share *made)
{
    struct u256 grain_target;
    mint_grain_target(mint, share->info.grain_shift, &grain_target);
    if (want == MAKER_LINK)
        work_model_solve(share->header, &mint->link_target, NULL);
    else
        work_model_solve(share->header, &grain_target, &mint->link_target);
    maker_encode(mint, share, made);
}

static void hand_over(struct full_node *finder, const struct made_share *made)
{
    const struct full_net *net = finder->net;
    for (size_t i = 0; i < net->count; i++) {
        struct full_node *node = net->nodes[i];
        if (node->chain == NULL ||
            node->swarm_node->host->partition != finder->swarm_node->host->partition)
            continue;
        if (node != finder)
            maker_add(node->chain, made, 1);
        if (sharechain_tip_height(node->chain) % TIDY_LINKS == 0)
            full_node_tidy(node);
    }
}

static bool find(struct full_node *node, const struct mint *mint, enum maker_want want)
{
    struct full_net *net = node->net;
    struct host *host = node->swarm_node->host;
    struct share share;
    struct made_share made;
    miner_fill(node, mint, &share);
    miner_solve(mint, want, &share, &made);
    // As in a real node, only links come with their body: a body that no link uses stays in memory.
    if (want == MAKER_GRAIN)
        made_share_clear(&made);
    const struct share_arrival arrival = {.source = SHARECHAIN_OWN,
                                          .bytes = made.bytes,
                                          .size = made.size,
                                          .body = made.body,
                                          .body_size = made.body_size};
    bool is_valid = sharechain_add_share(node->chain, &arrival) == VERDICT_VALID;
    node->miner.found += is_valid;
    if (is_valid && net->is_skipping)
        hand_over(node, &made);
    else if (is_valid && net->made_count < FULL_MADE_MAX)
        net->made[net->made_count++] = (struct made){made.id, host->partition};
    host_wake(host);
    made_share_clear(&made);
    return is_valid;
}

bool miner_find(struct full_node *node, enum maker_want want)
{
    struct mint *mint = miner_mint(node);
    bool is_found = mint != NULL && find(node, mint, want);
    mint_release(mint);
    return is_found;
}

static void work(void *context);

static void schedule(struct full_node *node, int64_t wait_us)
{
    struct sim *sim = node->net->swarm.sim;
    node->miner.due_us = sim->now_us + wait_us;
    sim_at(sim, node->miner.due_us, work, node);
}

static void new_job(struct full_node *node)
{
    mint_release(node->miner.job);
    node->miner.job = miner_mint(node);
    node->miner.job_us = node->net->swarm.sim->now_us;
}

static void find_by_chance(struct full_node *node)
{
    struct sim *sim = node->net->swarm.sim;
    struct u256 target;
    if (!node->net->is_skipping && !full_node_is_synced(node))
        return;
    if (sim->now_us - node->miner.job_us > JOB_US)
        new_job(node);
    if (node->miner.job == NULL)
        return;
    struct mint *mint = mint_hold(node->miner.job);
    mint_grain_target(mint, shift_of(node, mint), &target);
    double chance = u256_to_double(&mint->link_target) / u256_to_double(&target);
    find(node, mint, random_unit(&sim->random) < chance ? MAKER_LINK : MAKER_GRAIN);
    mint_release(mint);
}

// The time until the next share has no memory, so each new job draws it again.
static int64_t draw_us(struct full_node *node, const struct mint *mint)
{
    struct u256 target;
    double link_hashes = 0x1p256 / u256_to_double(&mint->link_target);
    double hashrate =
        fmin(node->miner.hashrate, SPEED_MAX * link_hashes / node->pool->link_spacing);
    mint_grain_target(mint, shift_of(node, mint), &target);
    return coin_model_wait_us(&node->net->swarm.sim->random, hashrate, &target);
}

static void work(void *context)
{
    struct full_node *node = context;
    struct miner *miner = &node->miner;
    if (miner->due_us != node->net->swarm.sim->now_us)
        return;
    miner->due_us = -1;
    if (node->chain == NULL || miner->hashrate <= 0)
        return;
    if (miner->job == NULL)
        new_job(node);
    else
        find_by_chance(node);
    if (miner->due_us < 0)
        schedule(node, miner->job == NULL ? RETRY_US : draw_us(node, miner->job));
}

void miner_renew(struct full_node *node)
{
    mint_release(node->miner.job);
    node->miner.job = NULL;
    if (node->miner.hashrate > 0 && node->miner.due_us != node->net->swarm.sim->now_us + 1)
        schedule(node, 1);
}

void miner_set_hashrate(struct full_node *node, double hashrate)
{
    node->miner.hashrate = hashrate;
    miner_renew(node);
}

static bool can_mine(const struct full_node *node)
{
    return node->chain != NULL && node->twist == NULL;
}

void miners_spread(struct full_net *net, double hashrate)
{
    size_t count = 0;
    for (size_t i = 0; i < net->count; i++)
        count += can_mine(net->nodes[i]);
    for (size_t i = 0; i < net->count; i++)
        miner_set_hashrate(net->nodes[i], can_mine(net->nodes[i]) ? hashrate / (double)count : 0);
}

void miners_warm_up(struct full_net *net)
{
    sim_run_ms(net->swarm.sim, CONNECT_MS);
    miners_spread(net, FULL_HASHRATE);
    sim_run_ms(net->swarm.sim, WARM_UP_MS);
}

void miners_pause(struct full_net *net, int64_t ms)
{
    size_t count = net->count;
    double *hashrates = calloc(count + 1, sizeof *hashrates);
    if (hashrates == NULL)
        abort();
    for (size_t i = 0; i < count; i++) {
        hashrates[i] = net->nodes[i]->miner.hashrate;
        miner_set_hashrate(net->nodes[i], 0);
    }
    sim_run_ms(net->swarm.sim, ms);
    for (size_t i = 0; i < count; i++)
        miner_set_hashrate(net->nodes[i], hashrates[i]);
    free(hashrates);
}
