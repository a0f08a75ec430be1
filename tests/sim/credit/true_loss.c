#include "tests/sim/credit/true_loss.h"

#include <stdlib.h>
#include "node/base/memory.h"

struct judged_share {
    struct hash256 id;
    double weight;
    int64_t found_ms;
    struct level level;
    enum share_credit verdict;
};

void true_loss_clear(struct true_loss *loss)
{
    free(loss->shares);
}

void true_loss_add(struct true_loss *loss, const struct full_node *node, const struct hash256 *id)
{
    struct share_view share;
    if (!sharechain_share(node->chain, id, &share) || share.is_detached)
        return;
    loss->shares = memory_grow(loss->shares, loss->count, &loss->capacity, sizeof *loss->shares);
    loss->shares[loss->count++] =
        (struct judged_share){.id = *id,
                              .weight = u256_to_double(&share.weight),
                              .found_ms = node->net->swarm.sim->now_us / 1000,
                              .level = coin_model_level(&node->net->coin)};
}

void true_loss_judge(struct true_loss *loss, const struct full_node *node)
{
    const struct level level = coin_model_level(&node->net->coin);
    for (size_t i = loss->count;
         i-- > 0 && levels_above(level, loss->shares[i].level) < node->pool->window_blocks;)
        loss->shares[i].verdict = sharechain_share_credit(node->chain, &loss->shares[i].id);
}

struct loss_sums true_loss_sums(const struct true_loss *loss, int64_t from_ms, int64_t until_ms)
{
    struct loss_sums sums = {};
    for (size_t i = 0; i < loss->count; i++) {
        const struct judged_share *share = &loss->shares[i];
        if (share->verdict == SHARE_CREDIT_PENDING || share->found_ms < from_ms ||
            share->found_ms >= until_ms)
            continue;
        sums.all += share->weight;
        sums.lost += share->verdict == SHARE_CREDIT_FULL ? 0 : share->weight;
        sums.lost_aux_only += share->verdict == SHARE_CREDIT_NO_AUX ? share->weight : 0;
    }
    return sums;
}

int64_t true_loss_first_ms(const struct true_loss *loss, struct level level)
{
    size_t first = 0;
    while (first < loss->count && levels_above(loss->shares[first].level, level) < 0)
        first++;
    return first < loss->count ? loss->shares[first].found_ms : INT64_MAX;
}

double true_loss_since(const struct true_loss *loss, struct level level)
{
    const struct loss_sums sums = true_loss_sums(loss, true_loss_first_ms(loss, level), INT64_MAX);
    return sums.all > 0 ? 100 * sums.lost / sums.all : 0;
}
