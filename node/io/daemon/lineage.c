#include "node/io/daemon/lineage.h"
#include <string.h>
#include "node/coin/chain_names.h"
#include "node/coin/test_networks.h"

bool lineage_shares_start(const struct chain_params *a, const struct chain_params *b)
{
    return a->first_block != nullptr && b->first_block != nullptr &&
           strcmp(a->first_block, b->first_block) == 0;
}

// The row of the coin that has forked off, which may be this chain itself; nullptr: none.
static const struct chain_params *find_forked(const struct chain_params *chain)
{
    const struct chain_params *row;
    for (size_t i = 0; (row = chain_params_row(i)) != nullptr; i++) {
        if (lineage_shares_start(row, chain) && row->fork_blocks[0].id != nullptr)
            return row;
    }
    return nullptr;
}

// nullptr if there is no further fork, or the daemon has not reached it.
static const struct fork_block *next_fork(const struct lineage *lineage)
{
    const struct chain_params *forked = find_forked(lineage->origin);
    if (forked == nullptr || lineage->forks_shared == FORK_BLOCKS_MAX)
        return nullptr;
    const struct fork_block *fork = &forked->fork_blocks[lineage->forks_shared];
    return fork->id != nullptr && fork->height <= lineage->tip_height ? fork : nullptr;
}

bool lineage_next(struct lineage *lineage, int64_t *height)
{
    *height = 0;
    if (lineage->step == LINEAGE_FIRST_BLOCK)
        return true;
    if (lineage->step == LINEAGE_FORKS && next_fork(lineage) != nullptr) {
        *height = next_fork(lineage)->height;
        return true;
    }
    bool needs_anchor = lineage->step <= LINEAGE_ANCHOR && !hash_is_zero(&lineage->anchor) &&
                        lineage->anchor_height <= lineage->tip_height &&
                        lineage_other_coin(lineage) == nullptr;
    *height = needs_anchor ? lineage->anchor_height : lineage->refused.height;
    bool may_have_refused =
        lineage->step != LINEAGE_DONE && *height > 0 && *height <= lineage->tip_height;
    lineage->step = needs_anchor       ? LINEAGE_ANCHOR
                    : may_have_refused ? LINEAGE_REFUSED
                                       : LINEAGE_DONE;
    return lineage->step != LINEAGE_DONE;
}

static void take_fork(struct lineage *lineage, const char *id)
{
    bool is_shared = strcmp(id, next_fork(lineage)->id) == 0;
    lineage->has_left = !is_shared && id[0] != '\0';
    lineage->forks_shared += is_shared ? 1 : 0;
    lineage->step = is_shared ? LINEAGE_FORKS : LINEAGE_ANCHOR;
}

void lineage_take(struct lineage *lineage, struct json_value result)
{
    char text[65] = "";
    struct hash256 id = {};
    if (json_to_text(result, text, sizeof(text)) && hash_from_display(&id, text))
        hash_to_display(&id, text);
    else
        text[0] = '\0';
    switch (lineage->step) {
    case LINEAGE_FIRST_BLOCK:
        // An unknown block passes: some daemons have a regtest of their own.
        lineage->origin = chain_params_by_first_block(text);
        lineage->origin = lineage->origin != nullptr ? lineage->origin : lineage->wanted;
        lineage->step = LINEAGE_FORKS;
        break;
    case LINEAGE_FORKS:
        take_fork(lineage, text);
        break;
    case LINEAGE_ANCHOR:
        lineage->lacks_anchor = !hash_equal(&id, &lineage->anchor);
        lineage->instead = id;
        lineage->step = LINEAGE_REFUSED;
        break;
    case LINEAGE_REFUSED:
        lineage->has_refused = hash_equal(&id, &lineage->refused.id);
        lineage->step = LINEAGE_DONE;
        break;
    case LINEAGE_DONE:
        break;
    }
}

const char *lineage_other_coin(const struct lineage *lineage)
{
    const struct chain_params *wanted = lineage->wanted, *origin = lineage->origin;
    const struct chain_params *forked = find_forked(origin);
    bool has_forked = lineage->forks_shared > 0;
    if (origin == wanted || lineage_shares_start(origin, wanted)) {
        if (wanted == forked ? !lineage->has_left : !has_forked)
            return nullptr;
    }
    if (lineage->has_left)
        return forked->fork_blocks[lineage->forks_shared].other_coin;
    // The daemon has reported the wanted chain's name, so it is on another test network of this
    // coin: bchd calls the testnet4 of Bitcoin Cash "testnet4", and that has chipnet's first block.
    if (chain_real_network(origin) != nullptr)
        return chain_title(chain_real_network(origin));
    return chain_title(has_forked ? forked : origin);
}

bool lineage_is_right(const struct lineage *lineage, const char *url, struct error *error)
{
    const struct chain_params *wanted = lineage->wanted;
    const char *other = lineage_other_coin(lineage);
    if (other != nullptr)
        return error_set(
            error,
            "%s is a full node of %s, not of %s: use the URL of a %s full node, or a pool "
            "of the full node's coin",
            url, other, chain_title(wanted), chain_title(wanted));
    if (!lineage->lacks_anchor)
        return !lineage->has_refused ||
               error_set(error,
                         "block %lld of %s violates the pool's rules for this coin: check that the "
                         "full node runs the pool's chain, and update shoal and the full node",
                         (long long)lineage->refused.height, url);
    char found[65], anchor[65];
    return error_set(
        error,
        "%s has another block at height %lld than the pool's anchor (%s instead of %s): "
        "use %s on the chain %s",
        url, (long long)lineage->anchor_height, hash_to_display(&lineage->instead, found),
        hash_to_display(&lineage->anchor, anchor), wanted->daemon_product, wanted->name);
}

bool lineage_is_open(const struct lineage *lineage)
{
    const struct chain_params *row;
    if (lineage->has_left || lineage->forks_shared > 0)
        return false;
    for (size_t i = 0; (row = chain_params_row(i)) != nullptr; i++) {
        if (row != lineage->wanted && lineage_shares_start(row, lineage->wanted))
            return true;
    }
    return false;
}

static bool begins_with(const char *text, const char *beginning)
{
    return beginning != nullptr && strncmp(text, beginning, strlen(beginning)) == 0;
}

const struct chain_params *lineage_hint(const struct chain_params *chain, const char *subversion)
{
    const struct chain_params *row;
    for (size_t i = 0; (row = chain_params_row(i)) != nullptr; i++) {
        if (lineage_shares_start(row, chain) && (begins_with(subversion, row->daemon_subversion) ||
                                                 begins_with(subversion, row->other_subversion)))
            return row;
    }
    return chain_params_by_first_block(chain->first_block);
}

bool lineage_fits_hint(const struct chain_params *wanted, const struct chain_params *hinted,
                       const char *url, struct error *error)
{
    return hinted == nullptr || hinted == wanted ||
           error_set(error,
                     "%s seems to be a full node of %s, not of %s: start %s, or enter its URL", url,
                     chain_title(hinted), chain_title(wanted), wanted->daemon_product);
}

bool lineage_has_forks(const struct chain_params *chain)
{
    return find_forked(chain) != nullptr;
}

bool lineage_has_name(const struct chain_params *chain, const char *name)
{
    for (const char *const *known = chain->rpc_chain_names; *known != nullptr; known++) {
        if (strcmp(*known, name) == 0)
            return true;
    }
    return false;
}
