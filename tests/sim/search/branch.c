// Cheap side branches. They fork off below the tip and keep the block of the fork as their prev, so
// nothing on them is detached. Each late link makes the next target up to 15 times easier. Every
// share follows the rules, and the savings pay for it and for those that were discarded.
#include <math.h>
#include "node/coin/pow/target.h"
#include "sharechain/rules/retarget.h"
#include "tests/sim/miner.h"
#include "tests/sim/search/search.h"

#define SIDE_LINKS  120  // a branch can be credited for so many links beyond the horizon
#define SPARE_LINKS 20   // for which a new share can still enter a body
#define SAVING_S    1800 // the longest time to save for a burst
// Grains can be credited only after their anchor, so its id has to be smaller than most of theirs.
#define LINK_ID_BITS 3

static void set_bits(const struct pool *pool, struct mint *mint, uint32_t bits)
{
    struct u256 target;
    mint->info.link_bits = bits;
    target_expand(bits, &mint->link_target);
    retarget_grain_target(pool, &mint->link_target, 0, &mint->grain_target);
    mint->grain_shift_max = 0;
    while (retarget_grain_target(pool, &mint->link_target, mint->grain_shift_max + 1, &target))
        mint->grain_shift_max++;
}

// All links on one prev have one payout list, so a mint on the fork's block serves the branch.
static bool begin(struct search_node *node, const struct branch_plan *plan, struct branch *branch)
{
    struct sharechain *chain = node->full->chain;
    const struct pool *pool = node->full->pool;
    uint32_t height = sharechain_tip_height(chain);
    struct link_view fork;
    mint_release(branch->mint);
    branch->mint = nullptr;
    if (height < plan->depth || !sharechain_link_at(chain, height - plan->depth, &fork))
        return false;
    const struct header_node *best = header_chain_best(sharechain_headers(chain));
    bool is_detached =
        plan->late_links == 0 && levels_above(header_level(best), fork.tip_level) > DETACHED_LEVELS;
    const struct header_node *prev =
        is_detached ? best : header_chain_find(sharechain_headers(chain), &fork.tip);
    const struct mint_spec spec = {.prev = prev->id,
                                   .coinbase_value = prev->child_subsidy,
                                   .now = sim_now(search_host(node)).wall,
                                   .is_alone = is_detached};
    if (sharechain_mint(chain, &spec, &branch->mint) != MINT_OK)
        return false;
    branch->fork = branch->mint->info.anchor = fork.id;
    branch->fork_height = fork.height;
    branch->last_time = fork.time;
    branch->links_count = branch->grains_count = 0;
    branch->mint->info.link_height = fork.height + 1;
    set_bits(
        pool, branch->mint,
        retarget_ease(pool, faulty_bits_after(chain, &fork), header_level(prev), fork.tip_level));
    faulty_set_body(branch->mint, nullptr, 0);
    return true;
}

static void date(const struct search_node *node, const struct branch_plan *plan,
                 struct branch *branch)
{
    int64_t now = wall_seconds(sim_now(search_host(node)).wall);
    int64_t time = (int64_t)branch->last_time + plan->late_s;
    time = time < now ? time : now;
    branch->mint->info.time = time > branch->last_time ? (uint32_t)time : branch->last_time + 1;
}

static double cost_of(const struct pool *pool, const struct mint *mint, enum maker_want want)
{
    double link_work = faulty_work_of(mint->info.link_bits);
    return want == MAKER_LINK ? link_work : link_work / (pool->grains_per_link - 1);
}

// A link has the whole weight of its work. False if the savings do not cover the expected cost.
static bool find(struct search *search, const struct mint *mint, enum maker_want want,
                 unsigned id_bits, struct made_share *made)
{
    double cost = cost_of(&search->net->pool, mint, want);
    struct share share;
    struct header header;
    if (search->savings < ldexp(cost, (int)id_bits))
        return false;
    faulty_fill(search, mint, want == MAKER_LINK ? mint->grain_shift_max : 0, &share);
    for (;;) {
        miner_solve(mint, want, &share, made);
        search->savings -= cost;
        search->faulty_work += cost;
        if (made->id.bytes[0] >> (8 - id_bits) == 0)
            return true;
        made_share_clear(made);
        header = header_decode(share.header);
        header.time++;
        header_encode(&header, share.header);
    }
}

static void send(struct search_node *node, const struct fault *fault, enum branch_route route,
                 const struct made_share *made)
{
    struct search *search = node->search;
    for (size_t i = 0; i < search->plan.nodes_count && route != ROUTE_PUSH; i++) {
        struct search_node *other = &search->nodes[i];
        if (plan_has_peer(fault->plan, i))
            faulty_add(other, made, route != ROUTE_GOSSIP || other != node);
    }
    if (route == ROUTE_PUSH || route == ROUTE_SERVE)
        faulty_push_share(node, fault, made);
}

static bool extend(struct search_node *node, struct fault *fault)
{
    const struct branch_plan *plan = &fault->plan->branch;
    struct branch *branch = &fault->branch;
    struct mint *mint = branch->mint;
    struct made_share made;
    bool is_cheap = branch->links_count >= plan->late_links;
    date(node, plan, branch);
    faulty_set_body(mint, nullptr, 0);
    if (!find(node->search, mint, MAKER_LINK, is_cheap ? plan->id_bits + LINK_ID_BITS : 0, &made))
        return false;
    send(node, fault, plan->route == ROUTE_PUSH ? ROUTE_SERVE : plan->route, &made);
    made_share_clear(&made);
    branch->links[branch->links_count++] = mint->info.anchor = made.id;
    branch->grains_count = 0;
    mint->info.link_height++;
    set_bits(node->full->pool, mint,
             retarget_link_bits(node->full->pool, mint->info.link_bits, mint->info.time,
                                branch->last_time));
    branch->last_time = mint->info.time;
    return true;
}

// Keeps the end of the branch within the horizon, and begins another one when it is too old.
static bool prepare(struct search_node *node, struct fault *fault)
{
    const struct branch_plan *plan = &fault->plan->branch;
    struct branch *branch = &fault->branch;
    int64_t lowest =
        (int64_t)sharechain_tip_height(node->full->chain) - node->full->pool->horizon + SPARE_LINKS;
    int64_t spare = plan->late_links == 0 ? 0 : SIDE_LINKS;
    bool is_too_deep = plan->depth + SPARE_LINKS > node->full->pool->horizon + spare;
    bool is_old = branch->fork_height + spare < lowest && !is_too_deep;
    if ((branch->mint == nullptr || is_old) && !begin(node, plan, branch))
        return false;
    while (branch->links_count < plan->late_links ||
           (plan->late_links > 0 && branch->mint->info.link_height < lowest)) {
        if (branch->links_count == BRANCH_LINKS_MAX || !extend(node, fault))
            return false;
    }
    return true;
}

static bool saves_for_burst(const struct search *search, const struct fault *fault,
                            enum maker_want want)
{
    const struct plan_fault *plan = fault->plan;
    return fault->done == 0 && plan->rate >= PLAN_BURST_RATE &&
           search->now_ms < 1000 * (plan->start_s + SAVING_S) &&
           search->savings < plan->count * cost_of(&search->net->pool, fault->branch.mint, want);
}

bool branch_yield(struct search_node *node, struct fault *fault)
{
    const struct branch_plan *plan = &fault->plan->branch;
    struct branch *branch = &fault->branch;
    struct made_share made;
    enum maker_want want = plan->yield == YIELD_GRAINS ? MAKER_GRAIN : MAKER_LINK;
    if (!prepare(node, fault) || saves_for_burst(node->search, fault, want))
        return false;
    date(node, plan, branch);
    if (plan->yield == YIELD_BODILESS)
        branch->mint->info.body_root = random_hash(&fault->random);
    if (!find(node->search, branch->mint, want, plan->id_bits, &made))
        return false;
    if (plan->yield != YIELD_LINKS)
        made_share_clear(&made);
    // Links of faulty peers credit only the shares that they can serve.
    bool is_kept = plan->route != ROUTE_PUSH ||
                   (plan->is_credited && branch->grains_count < BRANCH_GRAINS_MAX);
    send(node, fault, is_kept && plan->route == ROUTE_PUSH ? ROUTE_SERVE : plan->route, &made);
    if (is_kept)
        branch->grains[branch->grains_count++ % BRANCH_GRAINS_MAX] = made.id;
    made_share_clear(&made);
    return true;
}

// Section 7 of the protocol, rules 2, 3, 4 and 6.
size_t branch_choose(const struct branch *branch, const struct sharechain *chain,
                     struct hash256 *ids)
{
    const struct pool *pool = sharechain_pool(chain);
    int64_t lowest = (int64_t)sharechain_tip_height(chain) + 1 - pool->horizon;
    size_t grains =
        branch->grains_count < BRANCH_GRAINS_MAX ? branch->grains_count : BRANCH_GRAINS_MAX;
    size_t count = 0;
    struct link_view fork;
    if (branch->mint == nullptr || branch->mint->is_detached ||
        branch->fork_height + SIDE_LINKS < lowest ||
        !sharechain_link_at(chain, branch->fork_height, &fork) ||
        !hash_equal(&fork.id, &branch->fork))
        return 0;
    for (size_t i = 0; i < branch->links_count + grains && count < pool->body_grains_max; i++) {
        bool is_link = i < branch->links_count;
        const struct hash256 *id =
            is_link ? &branch->links[i] : &branch->grains[i - branch->links_count];
        int64_t height = branch->fork_height + 1 + (int64_t)(is_link ? i : branch->links_count);
        if (sharechain_is_credited(chain, id, UINT32_MAX))
            continue;
        if (height < lowest)
            break;
        ids[count++] = *id;
    }
    return count;
}
