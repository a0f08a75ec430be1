#include "sharechain/chain/breakdown.h"
#include <stdlib.h>
#include "node/base/memory.h"
#include "sharechain/state.h"

void breakdown_clear(struct breakdown *breakdown)
{
    free(breakdown->lines);
    *breakdown = (struct breakdown){.lines = nullptr};
}

void breakdown_tally_clear(struct breakdown_tally *tally)
{
    free(tally->weights);
    *tally = (struct breakdown_tally){.coin = tally->coin, .share = tally->share};
}

bool breakdown_is_possible(const struct sharechain *chain, const struct hash256 *share)
{
    const struct entry *entry = map_find(chain->entries, share);
    return entry != nullptr && entry->anchor != chain->below &&
           (entry->is_detached ||
            link_window_is_whole(chain, link_epoch(entry->anchor, entry->prev)));
}

static void describe_window(const struct sharechain *chain, struct link *epoch,
                            struct breakdown *result)
{
    uint32_t low = link_window_low(chain, epoch);
    if (low > epoch->height)
        return;
    result->links_count = epoch->height + 1 - low;
    result->first_link = low;
    result->last_link = epoch->height;
    result->first_time = link_ancestor(epoch, low)->time;
    result->last_time = epoch->time;
}

// Adds the credits of the next links to the tally. The links hold references to their scripts, so
// script indices stay valid between steps unless the chain is replaced.
static void add_links(struct breakdown_tally *tally, const struct sharechain *chain,
                      struct link *epoch, uint32_t links_count, size_t credits_max)
{
    if (tally->weights == nullptr || tally->generation != chain_generation(chain)) {
        breakdown_tally_clear(tally);
        tally->generation = chain_generation(chain);
        tally->weights_count = chain->scripts_count;
        tally->weights = memory_new(tally->weights_count, sizeof(*tally->weights));
    }
    const struct link *link = link_ancestor(epoch, epoch->height - tally->links_done);
    for (size_t done = 0; done < credits_max && tally->links_done < links_count;
         link = link->parent) {
        for (uint32_t i = 0; i < link->credits_count; i++) {
            struct u256 *weight = &tally->weights[link->credits[i].script];
            *weight = u256_add(weight, &link->credits[i].weight);
        }
        done += 1 + link->credits_count;
        tally->links_done++;
    }
}

static int compare_work(const void *a, const void *b)
{
    const struct payout_line *left = a, *right = b;
    int order = u256_compare(&right->work, &left->work);
    return order != 0 ? order : script_compare(&left->script, &right->script);
}

static void make_lines(const struct breakdown_tally *tally, const struct sharechain *chain,
                       const struct header_node *prev, struct breakdown *result)
{
    const struct payout_spec spec = payout_spec_of(chain->pool, prev, tally->coin);
    struct payout_weight *weights = memory_new(tally->weights_count, sizeof(*weights));
    size_t count = 0;
    for (size_t i = 0; i < tally->weights_count; i++) {
        if (!u256_is_zero(&tally->weights[i]) &&
            chain->scripts[i].is_aux == (tally->coin == COIN_AUX))
            weights[count++] = (struct payout_weight){chain->scripts[i].script, tally->weights[i]};
    }
    if (count > 0) {
        result->lines = payout_explain(&spec, weights, count, result->value_sats);
        qsort(result->lines, count, sizeof(*result->lines), compare_work);
    }
    free(weights);
    result->lines_count = count;
    result->scripts_count = (uint32_t)count;
    for (size_t i = 0; i < count; i++) {
        result->work = u256_add(&result->work, &result->lines[i].work);
        result->exact_count += result->lines[i].outcome == PAYOUT_EXACT ? 1 : 0;
        result->drawn_count += result->lines[i].outcome == PAYOUT_DRAWN ? 1 : 0;
    }
}

enum tally_result breakdown_tally_step(struct breakdown_tally *tally,
                                       const struct sharechain *chain, size_t credits_max,
                                       struct breakdown *result)
{
    struct share share;
    struct hash256 pow;
    *result = (struct breakdown){.coin = tally->coin, .share = tally->share};
    if (!breakdown_is_possible(chain, &tally->share))
        return TALLY_IMPOSSIBLE;
    const struct entry *entry = map_find(chain->entries, &tally->share);
    if (!entry->is_detached) {
        struct link *epoch = link_epoch(entry->anchor, entry->prev);
        describe_window(chain, epoch, result);
        add_links(tally, chain, epoch, result->links_count, credits_max);
    }
    if (tally->links_done < result->links_count)
        return TALLY_STEPPED;
    enum found found = sharechain_block_share(chain, &tally->share, &share, &pow);
    if (found != FOUND_YES)
        return found == FOUND_LATER ? TALLY_LATE : TALLY_IMPOSSIBLE;
    result->finder = share.info.payout_script;
    result->height = tally->coin == COIN_AUX ? share.aux_work.height : entry->prev->height + 1;
    result->value_sats = tally->coin == COIN_AUX ? share.aux_work.value : share.coinbase_value;
    make_lines(tally, chain, entry->prev, result);
    return TALLY_DONE;
}
