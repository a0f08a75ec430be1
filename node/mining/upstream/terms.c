#include "node/mining/upstream/terms.h"

// A minimum that was sent as a target returns from that conversion with a rounding error.
#define DIFFICULTY_PRECISION 1e-9

struct pool_terms terms_of(const struct upstream_job *job)
{
    return (struct pool_terms){.room = job->extranonce2_size,
                               .coinbase_size = job->before_size + job->extranonce1_size +
                                                job->extranonce2_size + job->after_size,
                               .version_mask = job->version_mask,
                               .difficulty = job->difficulty};
}

static uint32_t coinbase_max(const struct pool_terms *terms, const struct stratum_needs *needs)
{
    return terms->is_own_pool ? needs->coinbase_presumed : needs->coinbase_max;
}

// A miner that rolls the version needs some bits, because most devices cannot stop rolling. A mask
// that is smaller than its own suits it until a share shows that it does not keep to that mask.
static enum stratum_lack compare(const struct pool_terms *terms, const struct stratum_needs *needs,
                                 uint32_t rolled)
{
    if (terms->room < needs->room_min)
        return STRATUM_LACKS_ROOM;
    if ((needs->version_mask != 0 && (needs->version_mask & terms->version_mask) == 0) ||
        (rolled & ~terms->version_mask) != 0)
        return STRATUM_LACKS_VERSION_BITS;
    if (coinbase_max(terms, needs) > 0 && terms->coinbase_size > coinbase_max(terms, needs))
        return STRATUM_LACKS_SHORT_COINBASE;
    if (terms->difficulty < needs->difficulty_min * (1 - DIFFICULTY_PRECISION))
        return STRATUM_LACKS_DIFFICULTY;
    return STRATUM_LACKS_NOTHING;
}

enum stratum_lack terms_find_lack(const struct pool_terms *terms, const struct stratum_needs *needs,
                                  uint32_t rolled, struct error *reason)
{
    enum stratum_lack lack = compare(terms, needs, rolled);
    if (reason == nullptr)
        return lack;
    switch (lack) {
    case STRATUM_LACKS_NOTHING:
        break;
    case STRATUM_LACKS_ROOM:
        error_set(reason, "pool leaves %zu bytes of extranonce2, but a miner needs %zu",
                  terms->room, needs->room_min);
        break;
    case STRATUM_LACKS_VERSION_BITS:
        if (terms->version_mask == 0)
            error_set(reason, "pool does not grant version rolling, which miners use");
        else
            error_set(reason,
                      "pool grants version rolling only with mask %08x, but a miner rolls %08x",
                      (unsigned)terms->version_mask,
                      (unsigned)(rolled != 0 ? rolled : needs->version_mask));
        break;
    case STRATUM_LACKS_SHORT_COINBASE:
        error_set(reason, "pool has a coinbase of %zu bytes, but a miner accepts at most %u",
                  terms->coinbase_size, (unsigned)coinbase_max(terms, needs));
        break;
    case STRATUM_LACKS_DIFFICULTY:
        error_set(reason, "pool sets difficulty %.10g, but a miner needs at least %.10g",
                  terms->difficulty, needs->difficulty_min);
        break;
    }
    return lack;
}
