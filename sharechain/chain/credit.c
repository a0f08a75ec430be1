// How a chain credits a share, and what a change of branch has cost. Consensus does not depend on
// this file.
#include <stdlib.h>
#include "node/base/memory.h"
#include "sharechain/state.h"

const struct link *entry_crediting_link(const struct entry *entry, struct link *tip)
{
    if (entry->link != nullptr && link_is_ancestor(entry->link, tip))
        return entry->link;
    for (const struct inclusion *at = entry->inclusions; at != nullptr; at = at->next) {
        if (link_is_ancestor(at->link, tip))
            return at->link;
    }
    return nullptr;
}

// Returns true if the grain was credited late only because links were rare. A pool with far too
// little hashrate for its easiest target finds so few links that many grains are late, although no
// miner leaves them out. Two links are allowed, because the first link after a grain can come from
// an older job. This applies only near the easiest target: at a harder one, a large miner could
// make links rare on purpose, by bursts and pauses.
static bool has_lacked_links(const struct pool *pool, const struct entry *grain,
                             const struct link *crediting)
{
    const struct u256 target = link_target_of(grain->anchor->child_bits);
    const struct u256 easiest = link_target_of(pool->easiest_bits);
    return crediting->height <= grain->anchor->height + 2 &&
           2 * u256_to_double(&target) > u256_to_double(&easiest);
}

static enum share_credit credit_at(const struct sharechain *chain, const struct entry *entry,
                                   struct link *tip)
{
    if (entry == nullptr || entry->is_detached)
        return SHARE_CREDIT_LOST;
    const struct link *link = entry_crediting_link(entry, tip);
    if (link == nullptr)
        return grain_is_wanted(chain, entry, tip) ? SHARE_CREDIT_PENDING : SHARE_CREDIT_LOST;
    bool is_late = link != entry->link && grain_is_late_for_aux(entry, link->tip) &&
                   !has_lacked_links(chain->pool, entry, link);
    return is_late && entry->aux_script != SCRIPT_NONE ? SHARE_CREDIT_NO_AUX : SHARE_CREDIT_FULL;
}

enum share_credit sharechain_share_credit(const struct sharechain *chain, const struct hash256 *id)
{
    return credit_at(chain, map_find(chain->entries, id), chain->best);
}

static void add_share(const struct sharechain *chain, const struct entry *entry, struct link *left,
                      struct branch_loss *loss)
{
    enum share_credit before = credit_at(chain, entry, left);
    if (before == SHARE_CREDIT_LOST)
        return;
    enum share_credit now = credit_at(chain, entry, chain->best);
    const struct u256 exact = entry_weight(chain, entry);
    double weight = u256_to_double(&exact);
    loss->all += weight;
    loss->lost += now == SHARE_CREDIT_LOST ? weight : 0;
    loss->lost_aux += now == SHARE_CREDIT_NO_AUX && before == SHARE_CREDIT_FULL ? weight : 0;
    loss->is_open |= now == SHARE_CREDIT_PENDING && before != SHARE_CREDIT_PENDING;
}

bool sharechain_branch_loss(const struct sharechain *chain, const struct hash256 *left,
                            script_filter *is_wanted, void *context, struct branch_loss *loss)
{
    enum filtered : uint8_t { NOT_ASKED, WANTED, UNWANTED };
    struct link *tip = find_entry_link(chain, left);
    if (tip == nullptr || link_is_ancestor(tip, chain->best))
        return false;
    const struct link *fork = link_common_ancestor(tip, chain->best);
    enum filtered *filtered = memory_new(chain->scripts_count, sizeof(*filtered));
    *loss = (struct branch_loss){.links_left = tip->height - fork->height};
    // The first link that was left is itself a share on the fork's link, so the walk includes that.
    for (const struct link *link = tip;; link = link->parent) {
        for (const struct entry *at = link->anchored; at != nullptr; at = at->anchored_next) {
            if (filtered[at->script] == NOT_ASKED)
                filtered[at->script] =
                    is_wanted(context, &chain->scripts[at->script].script) ? WANTED : UNWANTED;
            if (filtered[at->script] == WANTED)
                add_share(chain, at, tip, loss);
        }
        if (link == fork)
            break;
        loss->time = link->time;
    }
    free(filtered);
    return true;
}
