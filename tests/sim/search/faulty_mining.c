// The hashrate of faulty peers follows that of the honest miners on their side of a partition. One
// part of it mines on the best chain as it comes; the rest is saved for side branches.
#include <math.h>
#include <stdlib.h>
#include "node/coin/pow/target.h"
#include "sharechain/rules/retarget.h"
#include "tests/sim/miner.h"
#include "tests/sim/search/search.h"

#define BRANCH_COUNT 12         // as in a full block
#define FREE_BITS    0x207fffff // every second hash meets this target
#define BODY_IDS_MAX 128

static double work_of(const struct u256 *target)
{
    return 0x1p256 / u256_to_double(target);
}

double faulty_work_of(uint32_t bits)
{
    struct u256 target;
    if (!target_expand(bits, &target))
        abort();
    return work_of(&target);
}

uint32_t faulty_bits_after(const struct sharechain *chain, const struct link_view *link)
{
    const struct pool *pool = sharechain_pool(chain);
    struct link_view anchor;
    if (link->height == 0 || !sharechain_link(chain, &link->anchor, &anchor))
        return pool->easiest_bits;
    return retarget_link_bits(pool, link->link_bits, link->time, anchor.time);
}

static int compare_ids(const void *a, const void *b)
{
    return hash_compare(a, b);
}

void faulty_set_body(struct mint *mint, struct hash256 *ids, size_t count)
{
    if (count > 0)
        qsort(ids, count, sizeof *ids, compare_ids);
    struct buffer body = buffer_init(CHAIN_BODY_MAX);
    body_encode(ids, count, &body);
    free(mint->body);
    mint->body = body.data;
    mint->body_size = body.size;
    mint->info.body_root = body_root(body.data, body.size);
}

void faulty_fill(struct search *search, const struct mint *mint, uint8_t shift, struct share *share)
{
    const struct maker_spec spec = {.script = full_net_script(search->net, SEARCH_FAULTY_SCRIPT),
                                    .salt = random_u64(&search->random),
                                    .branch_count = BRANCH_COUNT,
                                    .grain_shift = shift};
    maker_fill(mint, &spec, share);
}

void faulty_add(struct search_node *node, const struct made_share *made, bool is_secret)
{
    const struct share_arrival arrival = {.source = SHARECHAIN_OWN,
                                          .bytes = made->bytes,
                                          .size = made->size,
                                          .body = made->body,
                                          .body_size = made->body == nullptr ? 0 : made->body_size};
    node->search->is_secret = is_secret;
    sharechain_add_share(node->full->chain, &arrival);
    node->search->is_secret = false;
    host_wake(search_host(node));
}

void faulty_push_share(struct search_node *node, const struct fault *fault,
                       const struct made_share *made)
{
    const struct peer_message message = {.type = made->body == nullptr ? PEER_SHARE : PEER_LINK,
                                         .share = {made->bytes, made->size},
                                         .body = {made->body, made->body_size}};
    faulty_push(node, fault, &message);
}

static void apply_faults(struct search_node *node, struct mint *mint)
{
    struct search *search = node->search;
    const struct sharechain *chain = node->full->chain;
    struct hash256 ids[BODY_IDS_MAX];
    struct link_view anchor;
    sharechain_link(chain, &mint->info.anchor, &anchor);
    for (size_t i = 0; i < search->plan.faults_count; i++) {
        const struct fault *fault = &search->faults[i];
        const struct plan_fault *plan = fault->plan;
        if (!plan_has_peer(plan, node->index))
            continue;
        size_t count = plan->branch.is_credited ? branch_choose(&fault->branch, chain, ids) : 0;
        if (count > 0)
            faulty_set_body(mint, ids, count);
        int64_t time = mint->info.time + plan->shift_ms / 1000;
        if (plan->kind == FAULT_MISDATE && fault_is_active(search, fault))
            mint->info.time = time > anchor.time ? (uint32_t)time : anchor.time + 1;
    }
}

static bool renew(struct search_node *node, struct mint **mint)
{
    mint_release(*mint);
    *mint = miner_mint(node->full);
    if (*mint != nullptr)
        apply_faults(node, *mint);
    return *mint != nullptr;
}

// Keeps the mint for the next grain: a new one sorts all uncredited grains, as only a link needs.
static void find_share(struct search_node *node, struct mint **mint)
{
    struct search *search = node->search;
    struct share share;
    struct made_share made;
    bool is_reused = *mint != nullptr;
    if (!is_reused && !renew(node, mint))
        return;
    double weight = work_of(&(*mint)->grain_target);
    bool is_link = random_unit(&search->random) < weight / work_of(&(*mint)->link_target);
    if (is_link && is_reused && !renew(node, mint))
        return;
    faulty_fill(search, *mint, 0, &share);
    miner_solve(*mint, is_link ? MAKER_LINK : MAKER_GRAIN, &share, &made);
    if (!is_link)
        made_share_clear(&made);
    search->faulty_work += weight;
    faulty_add(node, &made, false);
    made_share_clear(&made);
    if (is_link) {
        mint_release(*mint);
        *mint = nullptr;
    }
}

static double hashrate_of(const struct search_node *node)
{
    const struct search *search = node->search;
    double honest = 0;
    double faulty_count = 0;
    for (size_t i = 0; i < search->plan.nodes_count; i++) {
        const struct search_node *other = &search->nodes[i];
        if (search_host(other)->partition != search_host(node)->partition)
            continue;
        faulty_count += !search_is_honest(other);
        honest += full_node_is_synced(other->full) ? other->full->miner.hashrate : 0;
    }
    return honest * search->plan.faulty_part / (1 - search->plan.faulty_part) / faulty_count;
}

static double next_grain_work(const struct sharechain *chain)
{
    struct link_view tip = sharechain_tip(chain);
    return faulty_work_of(faulty_bits_after(chain, &tip)) / sharechain_pool(chain)->grains_per_link;
}

void faulty_mine_each_second(struct search *search)
{
    for (size_t i = 0; i < search->plan.nodes_count; i++) {
        struct search_node *node = &search->nodes[i];
        if (search_is_honest(node))
            continue;
        double hashes = hashrate_of(node);
        // A peer that has fallen behind would mine on an old target, so it saves its hashes.
        double mined = full_node_is_synced(node->full) ? hashes * search->plan.faulty_mining : 0;
        search->savings += hashes - mined;
        node->until_share -= mined / next_grain_work(node->full->chain);
        struct mint *mint = nullptr;
        while (node->until_share < 0) {
            find_share(node, &mint);
            node->until_share -= log(1 - random_unit(&search->random));
        }
        mint_release(mint);
    }
}

static struct hash256 invent_id(struct random *random)
{
    struct hash256 id = random_hash(random);
    for (size_t i = 20; i < sizeof id.bytes; i++)
        id.bytes[i] = 0;
    return id;
}

static void announce_invented(struct search_node *node, struct fault *fault)
{
    struct hash256 id = invent_id(&fault->random);
    const struct peer_message message = {.type = PEER_HAVE, .ids = {id.bytes, sizeof id.bytes}};
    faulty_push(node, fault, &message);
}

// Without its parents, a share can name any target. These cost two hashes each.
void faulty_invent(struct search_node *node, struct fault *fault)
{
    struct random *random = &fault->random;
    struct mint **mint = &fault->branch.mint;
    struct share share;
    struct made_share made;
    struct hash256 grain = invent_id(random);
    uint64_t kind = random_below(random, 4);
    if (*mint == nullptr)
        *mint = miner_mint(node->full);
    if (kind == 0 || *mint == nullptr) {
        announce_invented(node, fault);
        return;
    }
    struct link_view tip = sharechain_tip(node->full->chain);
    (*mint)->info.anchor = kind & 1 ? invent_id(random) : tip.id;
    (*mint)->prev = kind & 2 ? invent_id(random) : tip.tip;
    (*mint)->info.link_height = tip.height + 1 + (uint32_t)(kind & 1);
    (*mint)->info.time = tip.time + 2;
    (*mint)->info.link_bits = FREE_BITS;
    target_expand(FREE_BITS, &(*mint)->link_target);
    faulty_set_body(*mint, &grain, 1);
    faulty_fill(node->search, *mint, 0, &share);
    miner_solve(*mint, MAKER_LINK, &share, &made);
    if (random_chance(random, 500))
        made_share_clear(&made);
    faulty_push_share(node, fault, &made);
    made_share_clear(&made);
}
