#include "tests/sim/miner.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/pow/target.h"
#include "node/mining/plan.h"
#include "tests/sim/income.h"
#include "tests/sim/node_daemon.h"
#include "tests/sim/node_watch.h"
#include "tests/sim/work_model.h"

#define JOB_MS       30000
#define DELAY_US     500000  // until devices work on a new job
#define RETRY_US     1000000 // without a mint
#define BRANCH_COUNT 12      // as in a full block
#define CONNECT_MS   30000
#define WARM_UP_MS   (15 * MINUTE_MS)

struct payee miner_payee(const struct full_node *node)
{
    struct payee payee = {.payout = full_net_script(node->net, node->miner.script_first)};
    if (node->miner.has_aux_script)
        payee.aux = maker_aux_script(node->miner.script_first);
    return payee;
}

static struct maker_spec spec_of(struct full_node *node)
{
    struct host *host = node->swarm_node->host;
    const struct network *network = node->swarm_node->network;
    bool follows_peers = network != nullptr && !node->net->swarm.is_built_in;
    uint32_t script =
        node->miner.has_one_payee ? 0 : (uint32_t)random_below(&host->sim->random, FULL_SCRIPTS);
    return (struct maker_spec){
        .prev = node_daemon_tip(node),
        .now = sim_now(host).wall,
        .lead_s = follows_peers ? network_clock_lead_s(network, sim_now(host)) : 0,
        .script = full_net_script(node->net, node->miner.script_first + script),
        .aux_script = miner_payee(node).aux,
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
    uint8_t shift = node->miner.finds_all_grains ? 0 : node->net->grain_shift;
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
    struct u256 grain_target = mint_grain_target(mint, share->info.grain_shift);
    if (want == MAKER_LINK)
        work_model_solve(share->header, &mint->link_target, nullptr);
    else
        work_model_solve(share->header, &grain_target, &mint->link_target);
    maker_encode(mint, share, made);
}

static void hand_over(struct full_node *finder, const struct made_share *made)
{
    const struct full_net *net = finder->net;
    for (size_t i = 0; i < net->count; i++) {
        struct full_node *node = net->nodes[i];
        if (node->chain == nullptr || node->is_alone_in_skip ||
            node->swarm_node->host->partition != finder->swarm_node->host->partition)
            continue;
        if (node != finder && net->deliver != nullptr)
            net->deliver(net->watch_context, finder, node, made);
        else if (node != finder)
            maker_add(node->chain, made, 1);
        if (sharechain_tip_height(node->chain) % net->tidy_links == 0)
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
    if (is_valid)
        node_watch_add(node, &made.id);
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
    bool is_found = mint != nullptr && find(node, mint, want);
    mint_release(mint);
    return is_found;
}

static void work(void *context);

// An event that is no longer wanted stays in the queue, and is ignored.
static void schedule(struct full_node *node, int64_t due_us)
{
    if (node->miner.due_us == due_us)
        return;
    node->miner.due_us = due_us;
    sim_at(node->net->swarm.sim, due_us, work, node);
}

static void drop_oldest_job(struct miner *miner)
{
    mint_release(miner->jobs[0].mint);
    miner->jobs_count--;
    memmove(&miner->jobs[0], &miner->jobs[1], miner->jobs_count * sizeof miner->jobs[0]);
}

void miner_drop_jobs(struct full_node *node)
{
    income_book(node);
    while (node->miner.jobs_count > 0)
        drop_oldest_job(&node->miner);
    mint_release(node->miner.withheld);
    node->miner.withheld = nullptr;
}

static struct u256 job_target(const struct full_node *node, const struct mint *mint)
{
    struct mono_time now = sim_now(node->swarm_node->host).mono;
    struct u256 target = mint_grain_target(mint, shift_of(node, mint));
    return u256_shift_right(&target, surge_job_shift(&node->miner.surge, &target, now));
}

enum work_jobs miner_jobs(struct full_node *node)
{
    const struct work_facts facts = {.coins[COIN_OWN].daemon = node_daemon_offer(node),
                                     .is_built_in = node->net->swarm.is_built_in,
                                     .is_resting = node_watch_is_resting(node),
                                     .is_apart = full_node_is_apart(node),
                                     .is_in_doubt = node_line_is_in_doubt(node),
                                     .not_synced =
                                         full_node_is_current(node) ? nullptr : "not synced"};
    return plan_choose(&facts).jobs;
}

static void send_job(struct full_node *node, struct mint *mint)
{
    struct miner *miner = &node->miner;
    int64_t now_us = node->net->swarm.sim->now_us;
    if (miner->jobs_count == MINER_JOBS_MAX)
        mint_release(miner->jobs[--miner->jobs_count].mint);
    int64_t from_us = node->net->is_skipping ? now_us : now_us + DELAY_US;
    miner->jobs[miner->jobs_count++] = (struct miner_job){mint, job_target(node, mint), from_us};
    miner->withheld = nullptr;
    miner->paced_us = now_us + 1000 * miner->pace_ms;
}

static bool can_wait(const struct miner *miner, const struct mint *mint, struct now now)
{
    return miner->pace_ms > 0 && miner->jobs_count > 0 &&
           hash_equal(&miner->jobs[miner->jobs_count - 1].mint->prev, &mint->prev) &&
           !surge_is_on(&miner->surge, mint, now.mono);
}

static void make_job(struct full_node *node)
{
    struct miner *miner = &node->miner;
    int64_t now_us = node->net->swarm.sim->now_us;
    node_line_follow(node);
    struct mint *mint = miner_jobs(node) == WORK_JOBS_POOL ? miner_mint(node) : nullptr;
    if (mint == nullptr) {
        miner_drop_jobs(node);
        miner->renew_us = now_us + (node_watch_is_resting(node) ? 1000 * JOB_MS : RETRY_US);
        return;
    }
    struct now now = sim_now(node->swarm_node->host);
    mint_release(miner->withheld);
    if (can_wait(miner, mint, now))
        miner->withheld = mint;
    else
        send_job(node, mint);
    miner->renew_us = now_us + 1000 * surge_job_ms(&miner->surge, mint, now, JOB_MS);
}

static void find_by_chance(struct full_node *node)
{
    struct miner *miner = &node->miner;
    struct sim *sim = node->net->swarm.sim;
    node_line_follow(node);
    if (miner_jobs(node) != WORK_JOBS_POOL) {
        miner_renew(node);
        return;
    }
    const struct mint *mint = miner->jobs[0].mint;
    struct mono_time now = sim_now(node->swarm_node->host).mono;
    struct u256 grain_target = mint_grain_target(mint, shift_of(node, mint));
    double target = u256_to_double(&miner->target);
    const struct surge_share share = {u256_to_double(&grain_target),
                                      random_unit(&sim->random) * target};
    miner->work_done += 0x1p256 / target;
    bool was_on = surge_is_on(&miner->surge, mint, now);
    if (!surge_keeps(&miner->surge, node->pool, share, now))
        return;
    if (!was_on && surge_is_on(&miner->surge, mint, now))
        miner_renew(node);
    bool is_link = share.hash < u256_to_double(&mint->link_target);
    if (find(node, mint, is_link ? MAKER_LINK : MAKER_GRAIN))
        miner->work_kept += 0x1p256 / share.grain_target;
}

// The time until the next share has no memory, so each event draws it again. When a surge begins,
// the devices still have easy jobs. The shares that the node would drop anyway are not drawn.
static void draw_share(struct full_node *node)
{
    struct miner *miner = &node->miner;
    struct sim *sim = node->net->swarm.sim;
    miner->target = job_target(node, miner->jobs[0].mint);
    if (u256_compare(&miner->jobs[0].target, &miner->target) < 0)
        miner->target = miner->jobs[0].target;
    miner->share_us =
        sim->now_us + coin_model_wait_us(&sim->random, miner->hashrate, &miner->target);
}

static int64_t earlier(int64_t a_us, int64_t b_us)
{
    return a_us < b_us ? a_us : b_us;
}

// Lets the devices begin the newest job that has reached them. Returns the time of their next share
// or job.
static int64_t run_devices(struct full_node *node)
{
    struct miner *miner = &node->miner;
    int64_t now_us = node->net->swarm.sim->now_us;
    while (miner->jobs_count > 1 && miner->jobs[1].from_us <= now_us)
        drop_oldest_job(miner);
    if (miner->jobs_count == 0)
        return INT64_MAX;
    if (miner->jobs[0].from_us > now_us)
        return miner->jobs[0].from_us;
    draw_share(node);
    return miner->jobs_count > 1 ? earlier(miner->share_us, miner->jobs[1].from_us)
                                 : miner->share_us;
}

static void work(void *context)
{
    struct full_node *node = context;
    struct miner *miner = &node->miner;
    int64_t now_us = node->net->swarm.sim->now_us;
    if (miner->due_us != now_us)
        return;
    miner->due_us = -1;
    if (node->chain == nullptr || miner->hashrate <= 0)
        return;
    income_book(node);
    if (miner->jobs_count > 0 && miner->share_us == now_us)
        find_by_chance(node);
    miner->share_us = -1;
    if (miner->renew_us <= now_us)
        make_job(node);
    if (miner->withheld != nullptr && miner->paced_us <= now_us)
        send_job(node, miner->withheld);
    int64_t devices_us = run_devices(node);
    if (miner->withheld != nullptr)
        devices_us = earlier(devices_us, miner->paced_us);
    schedule(node, earlier(miner->renew_us, devices_us));
}

void miner_renew(struct full_node *node)
{
    if (node->miner.hashrate <= 0)
        return;
    node->miner.renew_us = node->net->swarm.sim->now_us + 1;
    schedule(node, node->miner.renew_us);
}

void miner_aux_block_arrived(struct full_node *node)
{
    node->miner.paced_us = 0;
    miner_renew(node);
}

void miner_link_changed(struct full_node *node)
{
    const struct miner *miner = &node->miner;
    const struct mint *mint =
        miner->jobs_count > 0 ? miner->jobs[miner->jobs_count - 1].mint : nullptr;
    if (surge_wants_job(&miner->surge, mint, sharechain_tip_height(node->chain),
                        sim_now(node->swarm_node->host).mono))
        miner_renew(node);
}

void miner_set_hashrate(struct full_node *node, double hashrate)
{
    income_book(node);
    node->miner.hashrate = hashrate;
    if (hashrate <= 0)
        miner_drop_jobs(node);
    miner_renew(node);
}

static bool can_mine(const struct full_node *node)
{
    return node->chain != nullptr && node->twist == nullptr;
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
    if (hashrates == nullptr)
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
