// The guarantees for honest nodes: no bans among them, one chain, a quick start, and fair pay.
//
// Pay is compared with the weights of the shares that were really found, so the luck of a miner
// does not matter. Chance only decides which of its shares are lost.
#include <math.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "tests/sim/miner.h"
#include "tests/sim/search/search.h"

#define HONEST_PAY_MIN 0.99  // protocol.md, section 10, admits no loss but the ones left out here
#define FAULTY_PAY_MAX 1.025 // large-miners.md: the most that a stranger gains
#define DEVIATIONS     3
#define JOIN_FACTOR    3
#define JOIN_EXTRA_MS  120000
#define JOINED_LINKS   2                  // a node that has joined is at most so far behind
#define FIRST_S        120                // the nodes have found each other
#define LAST_S         (PLAN_END_S - 900) // later shares may still wait for a link
#define AGREEMENT_MS   120000
// In a longer partition the payout lists differ. The sixth level may be known on one side only.
#define PARTITION_LEVELS 5
#define ATTACHED_LEVELS  5
#define SLOW_JOIN_MS     60000
#define BANS_NOTED       12

static const struct unit each = {"", 0}, seconds = {"s", 1}, part = {"", 3};

static bool is_apart(const struct search_node *node)
{
    return node->search->now_ms < 1000 * node->apart_until_s;
}

static bool is_measured(const struct search *search)
{
    return search->now_ms >= 1000 * FIRST_S && search->now_ms < 1000 * LAST_S;
}

// By the coin's own levels: a node that detaches too early must not excuse its losses.
static bool is_detached(const struct search_node *node, const struct share_view *share)
{
    const struct coin_model *coin = &node->search->net->coin;
    struct link_view anchor;
    if (!share->is_detached || !sharechain_link(node->full->chain, &share->anchor, &anchor))
        return share->is_detached;
    return levels_above(coin_model_level(coin), pace_level(coin->pace, anchor.tip_height)) >
           ATTACHED_LEVELS;
}

// The known limits of docs/protocol/protocol.md, section 10.
static bool is_promised(const struct search_node *node, const struct share_view *share)
{
    int64_t levels = levels_above(coin_model_level(&node->search->net->coin), node->apart_level);
    return !is_detached(node, share) && !(is_apart(node) && levels >= PARTITION_LEVELS);
}

static bool screening_share(void *context, struct full_node *full, const struct new_share *share)
{
    struct search *search = context;
    struct share_view view;
    if (search->is_secret)
        return false;
    if (!share->is_own || share->is_announced || full->port == nullptr)
        return true;
    const struct search_node *node = search_node_of(search, full);
    if (!search_is_honest(node) || !sharechain_share(full->chain, &share->id, &view))
        return true;
    costs_add_honest(search, share);
    if (!is_measured(search) || !is_promised(node, &view))
        return true;
    search->found = memory_grow(search->found, search->found_count, &search->found_capacity,
                                sizeof *search->found);
    search->found[search->found_count++] =
        (struct found_share){share->id, node->index, u256_to_double(&view.weight)};
    return true;
}

static void watch_ban(struct swarm_node *swarm_node, const char *reason)
{
    const struct full_node *full = swarm_node->owner;
    struct search *search = full->net->watch_context;
    struct search_node *node = search_node_of(search, full);
    for (size_t i = 0; i < search->plan.nodes_count && search_is_honest(node); i++) {
        const struct search_node *other = &search->nodes[i];
        if (!search_is_honest(other) || node->banned >> i & 1 ||
            !peers_is_banned(network_peers(swarm_node->network),
                             &search_host(other)->endpoint.address, sim_now(swarm_node->host)))
            continue;
        node->banned |= 1u << i;
        if (search->honest_bans++ < BANS_NOTED)
            search_note(search, "node %zu bans the honest node %zu: %s", node->index, i, reason);
    }
}

void checks_begin(struct search *search)
{
    search->net->screening_share = screening_share;
    search->net->watch_context = search;
    search->net->swarm.banned = watch_ban;
    search->start_pace = search->net->coin.pace;
    search->start_height = sharechain_tip_height(search->nodes[0].full->chain);
}

// Being synced is not enough: a node can report that on a dead tip.
static bool has_caught_up(const struct search_node *node)
{
    const struct sharechain *pool_chain = node->search->nodes[0].full->chain;
    uint32_t height = sharechain_tip_height(pool_chain);
    struct link_view link, own;
    if (!full_node_is_synced(node->full))
        return false;
    sharechain_link_at(pool_chain, height > JOINED_LINKS ? height - JOINED_LINKS : 0, &link);
    return sharechain_link(node->full->chain, &link.id, &own);
}

static void note_state(const struct search_node *node)
{
    const struct swarm_node *own = node->full->swarm_node;
    const struct sync_stats sync = full_node_stats(node->full).sync;
    struct sharechain_counts counts = sharechain_counts(node->full->chain);
    search_note(node->search,
                "node %zu is at link %u: %s, proven %u, fetched %u, %zu objects lacking, "
                "%zu waiting, %zu peers, %llu bans",
                node->index, sharechain_tip_height(node->full->chain), sync_phase_text(sync.phase),
                sync.proven_height, sync.fetched_height, sync.lacking, counts.waiting, own->peers,
                (unsigned long long)own->banned);
}

// Time during which a node may be cut off does not count.
void checks_watch_joins(struct search *search)
{
    for (size_t i = 0; i < search->plan.nodes_count; i++) {
        struct search_node *node = &search->nodes[i];
        if (node->joining_ms < 0 || !search_is_up(node))
            continue;
        if (search->now_ms < 1000 * node->cut_until_s)
            node->joining_ms = search->now_ms;
        int64_t ms = search->now_ms - node->joining_ms;
        node->join_most_ms = ms > node->join_most_ms ? ms : node->join_most_ms;
        if (ms == SLOW_JOIN_MS || (ms > 0 && ms % (10 * SLOW_JOIN_MS) == 0))
            note_state(node);
        if (!has_caught_up(node))
            continue;
        search_note(search, "node %zu has caught up after %.1f s, with %zu peers", i,
                    (double)ms / 1000, node->full->swarm_node->peers);
        if (!node->has_joined || node->plan->role == ROLE_SLEEPER)
            node->costs.bytes_at_join = node->costs.store.bytes;
        node->has_joined = true;
        node->joining_ms = -1;
    }
}

void checks_each_second(struct search *search)
{
    if (search->now_ms % 10000 == 0)
        search->false_claims += swarm_count_false_claims(&search->net->swarm);
    for (size_t i = 0; i < search->plan.nodes_count && is_measured(search); i++) {
        struct search_node *node = &search->nodes[i];
        double hashes = node->full->miner.hashrate;
        if (hashes == 0 || node->joining_ms >= 0 || is_apart(node))
            continue;
        bool is_solo = !full_node_is_synced(node->full) || node_line_is_in_doubt(node->full);
        if (is_solo && node->solo == 0)
            search_note(search, "node %zu mines solo", i);
        node->due += hashes;
        node->solo += is_solo ? hashes : 0;
    }
}

struct pay {
    double found, lost;
    double squares, largest; // of the weights found
    double due, solo;
};

// Of one honest node, or of all with PLAN_ANY.
static struct pay pay_of(const struct search *search, int index)
{
    const struct sharechain *chain = search->nodes[0].full->chain;
    struct pay pay = {};
    for (size_t i = 0; i < search->found_count; i++) {
        const struct found_share *share = &search->found[i];
        if (index != PLAN_ANY && (int)share->node != index)
            continue;
        pay.found += share->weight;
        pay.lost += sharechain_is_credited(chain, &share->id, UINT32_MAX) ? 0 : share->weight;
        pay.squares += share->weight * share->weight;
        pay.largest = fmax(pay.largest, share->weight);
    }
    for (size_t i = 0; i < search->plan.nodes_count; i++) {
        bool is_counted = index == PLAN_ANY || (int)i == index;
        pay.due += is_counted ? search->nodes[i].due : 0;
        pay.solo += is_counted ? search->nodes[i].solo : 0;
    }
    return pay;
}

static double earned(const struct pay *pay, double forgiven)
{
    double credited = pay->found > 0 ? 1 - fmax(pay->lost - forgiven, 0) / pay->found : 1;
    return credited * (pay->due > 0 ? 1 - pay->solo / pay->due : 1);
}

// The loss that chance explains if each share were lost with the highest probability allowed.
static double margin_of(const struct pay *pay)
{
    return pay->largest + DEVIATIONS * sqrt(HONEST_PAY_MIN * (1 - HONEST_PAY_MIN) * pay->squares);
}

struct faulty_credit {
    struct script script;
    double sum;
};

static void add_faulty_credit(void *context, const struct script *script, const struct u256 *weight)
{
    struct faulty_credit *credit = context;
    if (script_equal(script, &credit->script))
        credit->sum += u256_to_double(weight);
}

// The credit of a faulty hash, over that of all hashes. The fees of a link come by chance; the
// work of one link is the margin for them.
static double faulty_pay(const struct search *search, const struct pay *honest)
{
    const struct sharechain *chain = search->nodes[0].full->chain;
    struct faulty_credit credit = {.script = full_net_script(search->net, SEARCH_FAULTY_SCRIPT)};
    double margin = 0;
    struct link_view link;
    for (uint32_t height = search->start_height + 1; height <= sharechain_tip_height(chain);
         height++) {
        sharechain_link_at(chain, height, &link);
        sharechain_link_credits(chain, &link.id, COIN_OWN, add_faulty_credit, &credit);
        margin = fmax(margin, faulty_work_of(link.link_bits));
    }
    double honest_work = fmax(honest->found + honest->solo, 1);
    double usual =
        (credit.sum + earned(honest, 0) * honest_work) / (search->faulty_work + honest_work);
    return credit.sum == 0 ? 0 : credit.sum / (search->faulty_work + margin) / usual;
}

static void report_pay(const struct search *search)
{
    struct report *report = search->run->report;
    const struct pay all = pay_of(search, PLAN_ANY);
    double least = earned(&all, margin_of(&all));
    for (size_t i = 0; i < search->plan.nodes_count; i++) {
        const struct pay pay = pay_of(search, (int)i);
        least = fmin(least, earned(&pay, margin_of(&pay)));
        if (earned(&pay, 0) < HONEST_PAY_MIN)
            search_note(search, "node %zu has lost %.1f %% of its shares, and was solo for %.1f %%",
                        i, 100 * pay.lost / fmax(pay.found, 1), 100 * pay.solo / fmax(pay.due, 1));
    }
    report_at_least(report, "pay of all honest hashes", earned(&all, 0), part, HONEST_PAY_MIN);
    report_at_least(report, "least pay of an honest miner, beyond chance", least, part,
                    HONEST_PAY_MIN);
    report_at_most(report, "pay of a faulty hash", faulty_pay(search, &all), part, FAULTY_PAY_MAX);
}

static bool has_other_tip(const struct search_node *node)
{
    if (!search_is_honest(node) || !search_is_up(node))
        return false;
    struct link_view tip = sharechain_tip(node->search->nodes[0].full->chain);
    struct link_view own = sharechain_tip(node->full->chain);
    return !hash_equal(&tip.id, &own.id);
}

static size_t count_other_tips(const struct search *search)
{
    size_t count = 0;
    for (size_t i = 0; i < search->plan.nodes_count; i++)
        count += has_other_tip(&search->nodes[i]);
    return count;
}

static bool lacks_agreement(void *context)
{
    return count_other_tips(context) > 0;
}

static void report_joins(const struct search *search)
{
    size_t control = search_control_index(search);
    double usual_ms = (double)search->nodes[control].join_most_ms;
    double most_ms = 0;
    for (size_t i = 0; i < control; i++)
        most_ms = fmax(most_ms, (double)search->nodes[i].join_most_ms);
    report_at_most(search->run->report, "time to join without faults", usual_ms / 1000, seconds,
                   JOIN_EXTRA_MS / 1000.0);
    report_at_most(search->run->report, "longest time to join or return", most_ms / 1000, seconds,
                   (JOIN_FACTOR * usual_ms + JOIN_EXTRA_MS) / 1000);
}

static void report_fast_blocks(const struct search *search)
{
    struct report *report = search->run->report;
    struct link_view tip = sharechain_tip(search->nodes[0].full->chain);
    report_holds(report, "the run begins at the planned pace",
                 (search->start_pace.fast_above > 0) == (search->plan.fast == FAST_BEFORE));
    report_holds(report, "the last link is on a fast block",
                 pace_is_fast(search->net->coin.pace, tip.tip_height));
}

void checks_report(struct search *search)
{
    struct report *report = search->run->report;
    for (size_t i = 0; i < search->plan.nodes_count; i++)
        miner_set_hashrate(search->nodes[i].full, 0);
    sim_run_while(search->net->swarm.sim, AGREEMENT_MS, lacks_agreement, search);
    for (size_t i = 0; i < search->plan.nodes_count; i++) {
        if (lacks_agreement(search) && search_is_up(&search->nodes[i]))
            note_state(&search->nodes[i]);
    }
    report_at_most(report, "bans between honest nodes", (double)search->honest_bans, each, 0);
    report_at_most(report, "honest nodes that end on another tip", (double)count_other_tips(search),
                   each, 0);
    report_at_most(report, "false claims to be reachable", (double)search->false_claims, each, 0);
    report_joins(search);
    report_pay(search);
    if (search->plan.fast != FAST_NEVER)
        report_fast_blocks(search);
    free(search->found);
}
