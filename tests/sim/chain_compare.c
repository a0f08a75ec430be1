#include "tests/sim/chain_compare.h"

#include <sodium.h>
#include <string.h>

#define CREDITED_LINKS 2880

size_t chain_count_agreeing(const struct full_net *net, const struct full_node *with)
{
    size_t count = 0;
    struct link_view tip = sharechain_tip(with->chain);
    for (size_t i = 0; i < net->count; i++) {
        if (net->nodes[i]->chain == nullptr || net->nodes[i]->twist != nullptr)
            continue;
        struct link_view other = sharechain_tip(net->nodes[i]->chain);
        count += hash_equal(&other.id, &tip.id);
    }
    return count;
}

// A sum of hashes, so that the order of the parts does not matter.
struct sum {
    struct hash256 hash;
};

static void sum_add(struct sum *sum, const void *part, size_t size)
{
    uint8_t hash[32];
    crypto_generichash(hash, sizeof hash, part, size, nullptr, 0);
    for (unsigned i = 0; i < 32; i++)
        sum->hash.bytes[i] ^= hash[i];
}

struct credit {
    uint8_t what;
    uint32_t height;
    struct script script;
    struct u256 weight;
};

static void add_credit(struct sum *sum, uint32_t height, const struct script *script,
                       const struct u256 *weight)
{
    struct credit credit;
    memset(&credit, 0, sizeof credit); // padding is hashed, too
    credit.what = 1;
    credit.height = height;
    credit.script.size = script->size;
    memcpy(credit.script.bytes, script->bytes, script->size);
    credit.weight = *weight;
    sum_add(sum, &credit, sizeof credit);
}

struct crediting {
    struct sum *sum;
    uint32_t height;
};

static void visit_credit(void *context, const struct script *script, const struct u256 *weight)
{
    const struct crediting *crediting = context;
    add_credit(crediting->sum, crediting->height, script, weight);
}

static void visit_loose(void *context, const struct share_view *view)
{
    sum_add(context, view->id.bytes, sizeof view->id.bytes);
}

static struct hash256 window_state(struct sharechain *chain)
{
    struct sum sum = {};
    struct crediting window = {&sum, UINT32_MAX};
    struct link_view tip = sharechain_tip(chain);
    sharechain_window_weights(chain, &tip.id, COIN_OWN, visit_credit, &window);
    return sum.hash;
}

struct hash256 chain_state(struct sharechain *chain)
{
    struct sum sum = {};
    struct link_view link;
    uint32_t height = 0;
    for (; sharechain_link_at(chain, height, &link); height++) {
        struct crediting crediting = {&sum, height};
        sum_add(&sum, &height, sizeof height);
        sum_add(&sum, link.id.bytes, sizeof link.id.bytes);
        sharechain_link_credits(chain, &link.id, COIN_OWN, visit_credit, &crediting);
    }
    struct hash256 window = window_state(chain);
    sum_add(&sum, window.bytes, sizeof window.bytes);
    sharechain_each_loose(chain, visit_loose, &sum);
    return sum.hash;
}

struct agreement {
    struct full_net *net;
    struct full_node *with;
    size_t wanted;
};

static bool is_disagreeing(void *context)
{
    const struct agreement *agreement = context;
    return chain_count_agreeing(agreement->net, agreement->with) < agreement->wanted;
}

double chain_converge_ms(struct full_net *net, struct full_node *with, size_t wanted,
                         int64_t most_ms)
{
    struct agreement agreement = {net, with, wanted};
    struct sim *sim = net->swarm.sim;
    int64_t start_us = sim->now_us;
    bool is_done = sim_run_while(sim, most_ms, is_disagreeing, &agreement);
    return is_done ? (double)(sim->now_us - start_us) / 1000 : (double)most_ms * 10;
}

size_t chain_count_states(const struct full_net *net, const struct full_node *with)
{
    struct hash256 state = chain_state(with->chain);
    size_t count = 0;
    for (size_t i = 0; i < net->count; i++) {
        if (net->nodes[i]->chain == nullptr || net->nodes[i]->twist != nullptr)
            continue;
        struct hash256 other = chain_state(net->nodes[i]->chain);
        count += hash_equal(&state, &other);
    }
    return count;
}

double chain_credited(const struct full_net *net, size_t first, unsigned side)
{
    size_t all = 0;
    size_t count = 0;
    for (size_t i = first; i < net->made_count; i++) {
        if (net->made[i].side != side)
            continue;
        all++;
        count += sharechain_is_credited(net->nodes[0]->chain, &net->made[i].id, CREDITED_LINKS);
    }
    return all == 0 ? 100 : 100.0 * (double)count / (double)all;
}

// Number of the newest links that both nodes have, with equal credits.
static size_t count_same(const struct full_node *a, const struct full_node *b, uint32_t links)
{
    size_t same = 0;
    struct link_view tip = sharechain_tip(a->chain);
    for (uint32_t i = 0; i < links && i < tip.height; i++) {
        struct link_view at_a;
        struct link_view at_b;
        same += sharechain_link_at(a->chain, tip.height - i, &at_a) &&
                sharechain_link_at(b->chain, tip.height - i, &at_b) &&
                hash_equal(&at_a.id, &at_b.id) && u256_compare(&at_a.credits, &at_b.credits) == 0;
    }
    return same;
}

bool chain_has_same_window(const struct full_node *a, const struct full_node *b)
{
    struct window_view window;
    struct link_view tip = sharechain_tip(a->chain);
    if (!sharechain_window(a->chain, &tip.id, &window))
        return false;
    struct hash256 at_a = window_state(a->chain);
    struct hash256 at_b = window_state(b->chain);
    return count_same(a, b, window.links_count) == window.links_count && hash_equal(&at_a, &at_b);
}
