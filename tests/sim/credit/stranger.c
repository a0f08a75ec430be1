// Passes shares between the nodes of a trio while time is skipped. The stranger runs the honest
// share-chain; its conduct decides when shares reach it, and when its own leave it.
#include <string.h>
#include "node/base/memory.h"
#include "sharechain/state.h"
#include "tests/sim/credit/pass.h"
#include "tests/sim/credit/trio.h"

#define AUX_BLOCKS    5 // protocol section 7
#define LEAD_LINKS    2 // a selfish miner shows its branch when its lead is smaller
#define DEFICIT_LINKS 6 // and gives up when it is further behind

static void hold(const struct trio *trio, struct held_shares *held, const struct hash256 *id)
{
    held->shares = memory_grow(held->shares, held->count, &held->capacity, sizeof *held->shares);
    held->shares[held->count++] = (struct held_share){*id, coin_model_height(&trio->net->coin)};
}

// The stranger accepts the held shares that were found below this height of the coin.
static void accept_below(struct trio *trio, int64_t coin_height)
{
    struct held_shares *held = &trio->to_stranger;
    size_t count = 0;
    for (; count < held->count && held->shares[count].coin_height < coin_height; count++)
        pass_share(trio->large, trio->stranger, &held->shares[count].id);
    held->count -= count;
    if (count > 0)
        memmove(held->shares, held->shares + count, held->count * sizeof *held->shares);
}

static void publish(struct trio *trio)
{
    struct held_shares *held = &trio->from_stranger;
    for (size_t i = 0; i < held->count; i++) {
        pass_share(trio->stranger, trio->small, &held->shares[i].id);
        pass_share(trio->stranger, trio->large, &held->shares[i].id);
    }
    held->count = 0;
}

static double recent_work(const struct sharechain *chain)
{
    struct u256 work;
    sharechain_work_at(chain, link_id(chain, chain->best), sharechain_coin_level(chain), &work);
    return u256_to_double(&work);
}

// After a share of an honest miner.
static void race(struct trio *trio)
{
    const struct sharechain *honest = trio->large->chain;
    const struct u256 target = link_target_of(honest->best->child_bits);
    double link_work = 0x1p256 / u256_to_double(&target);
    double lead = (recent_work(trio->stranger->chain) - recent_work(honest)) / link_work;
    // The oldest work of a long branch expires with each level, so that needs a larger lead.
    bool is_long = trio->from_stranger.count > trio->net->pool.window_blocks;
    double lead_min = is_long ? trio->net->pool.horizon / 4.0 : LEAD_LINKS;
    bool wins = lead > 0 && lead < lead_min;
    if (wins || lead < -DEFICIT_LINKS || trio->from_stranger.count == 0)
        stranger_set_conduct(trio, CONDUCT_SELFISH);
}

static void receive(struct trio *trio, struct full_node *finder, const struct made_share *made)
{
    switch (trio->conduct) {
    case CONDUCT_FAIR:
    case CONDUCT_HOARD:
        pass_new_share(finder, trio->stranger, made);
        return;
    case CONDUCT_APART:
    case CONDUCT_DEAF:
        return;
    case CONDUCT_LATE:
        hold(trio, &trio->to_stranger, &made->id);
        accept_below(trio, coin_model_height(&trio->net->coin) - AUX_BLOCKS);
        return;
    case CONDUCT_SELFISH:
        hold(trio, &trio->to_stranger, &made->id);
        race(trio);
        return;
    }
}

// A hoarder sends no links, because their bodies would reveal its grains. They become grains too.
static void send(struct trio *trio, struct full_node *receiver, const struct made_share *made)
{
    const struct pool *pool = &trio->net->pool;
    if (trio->conduct == CONDUCT_APART)
        return;
    if (trio->conduct != CONDUCT_SELFISH && trio->conduct != CONDUCT_HOARD) {
        pass_new_share(trio->stranger, receiver, made);
        return;
    }
    if (receiver == trio->large)
        hold(trio, &trio->from_stranger, &made->id);
    // With a quarter of the hashrate, the oldest of so many is still within the horizon.
    size_t hoard_max = (size_t)pool->horizon * pool->grains_per_link / 4;
    if (trio->conduct == CONDUCT_HOARD && trio->from_stranger.count >= hoard_max)
        publish(trio);
}

void stranger_deliver(void *context, struct full_node *finder, struct full_node *receiver,
                      const struct made_share *made)
{
    struct trio *trio = context;
    if (finder == trio->stranger)
        send(trio, receiver, made);
    else if (receiver == trio->stranger)
        receive(trio, finder, made);
    else
        pass_new_share(finder, receiver, made);
}

void stranger_set_conduct(struct trio *trio, enum conduct conduct)
{
    publish(trio);
    accept_below(trio, INT64_MAX);
    trio->conduct = conduct;
}
