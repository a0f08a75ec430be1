// Decides whether a pool's version mask (BIP 310) suits the miners of a login. A miner that rolls
// needs some bits: most devices cannot stop rolling. A smaller mask than its own suits it until a
// share shows that it does not keep to that mask.
#include <stdio.h>
#include "node/mining/upstream/upstreams_state.h"

#define KNOWN_MS 600000 // without a job, a pool's mask is then asked for again

static bool suits(const struct pool_login *login, uint32_t granted)
{
    return (login->version_mask == 0 || (login->version_mask & granted) != 0) &&
           (login->rolled & ~granted) == 0;
}

static bool is_at(const struct pool_login *login, size_t pool)
{
    return login->current != NULL && login->current->pool == pool;
}

static uint32_t granted_by(const struct upstreams *upstreams, const struct pool_login *login,
                           size_t pool)
{
    const struct pool_state *state = &upstreams->pools[pool];
    if (is_at(login, pool))
        return login->current->version_mask;
    bool is_known = !mono_is_due(state->mask_until, upstreams_now(upstreams));
    return is_known ? state->version_mask : UINT32_MAX;
}

void rolling_set_mask(struct pool_connection *connection, uint32_t version_mask)
{
    struct upstreams *upstreams = connection->upstreams;
    struct pool_state *pool = &upstreams->pools[connection->pool];
    if (pool->version_mask != version_mask)
        pool->warning[0] = '\0';
    pool->version_mask = connection->version_mask = version_mask;
    pool->mask_until = mono_after(upstreams_now(upstreams).mono, KNOWN_MS);
}

uint32_t rolling_unsuitable(const struct upstreams *upstreams, const struct pool_login *login)
{
    uint32_t pools = 0;
    for (size_t i = 0; i < upstreams->pools_count; i++)
        pools |= suits(login, granted_by(upstreams, login, i)) ? 0 : 1u << i;
    return pools;
}

static int count_bits(uint32_t bits)
{
    int count = 0;
    for (; bits != 0; bits &= bits - 1)
        count++;
    return count;
}

size_t rolling_best(const struct upstreams *upstreams, const struct pool_login *login,
                    uint32_t pools)
{
    struct now now = upstreams_now(upstreams);
    size_t best = CHOICE_NONE;
    int most = -1;
    for (size_t i = 0; i < upstreams->pools_count; i++) {
        if ((pools >> i & 1) == 0 || choice_pool_for(&upstreams->choice, ~(1u << i), now) != i)
            continue;
        int bits = count_bits(granted_by(upstreams, login, i) & login->version_mask);
        if (bits > most || (bits == most && is_at(login, i))) {
            best = i;
            most = bits;
        }
    }
    return best;
}

bool rolling_warn(const struct pool_connection *connection)
{
    struct upstreams *upstreams = connection->upstreams;
    const struct pool_login *login = connection->login;
    struct pool_state *pool = &upstreams->pools[connection->pool];
    if (suits(login, connection->version_mask))
        return false;
    if (pool->warning[0] != '\0')
        return true;
    if (connection->version_mask == 0)
        snprintf(pool->warning, sizeof(pool->warning),
                 "pool does not grant version rolling, which miners use");
    else
        snprintf(pool->warning, sizeof(pool->warning),
                 "pool grants version rolling only with mask %08x, but a miner rolls %08x",
                 (unsigned)connection->version_mask,
                 (unsigned)(login->rolled != 0 ? login->rolled : login->version_mask));
    log_event(upstreams->options.env->log, LOG_WARN, "upstream",
              "fall-back pool does not suit miners that roll the version",
              LOG_TEXT("pool", pool->text), LOG_TEXT("reason", pool->warning),
              LOG_TEXT("user", login->credentials.user),
              LOG_TEXT("what_to_do", "list a pool with version rolling in upstream-url; these "
                                     "miners use this pool only while no such pool works"));
    return true;
}
