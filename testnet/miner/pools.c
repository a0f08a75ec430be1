#include "testnet/miner/pools.h"

#include <string.h>
#include "node/base/pacing/backoff.h"
#include "stratum/v2/url.h"

#define SCHEME        "stratum+tcp://"
#define FOLLOW_ONE_IN 8

static bool is_port(const char *text)
{
    size_t size = strlen(text);
    unsigned value = 0;
    if (size == 0 || size > 5 || strspn(text, "0123456789") != size)
        return false;
    for (size_t i = 0; i < size; i++)
        value = value * 10 + (unsigned)(text[i] - '0');
    return value >= 1 && value <= 65535;
}

// Reads "host:port" or "[v6]:port".
static bool read_address(const char *host, struct pool_address *pool)
{
    const char *colon = strrchr(host, ':');
    if (colon == nullptr || !is_port(colon + 1))
        return false;
    size_t size = (size_t)(colon - host);
    if (size >= 2 && host[0] == '[' && colon[-1] == ']') {
        host++;
        size -= 2;
    } else if (memchr(host, ':', size) != nullptr) {
        return false; // an IPv6 address without brackets
    }
    if (size == 0 || size > POOL_HOST_MAX || strcspn(host, "/@ []") < size)
        return false;
    memcpy(pool->host, host, size);
    memcpy(pool->port, colon + 1, strlen(colon + 1));
    return true;
}

const char *pools_add(struct pools *pools, const char *url, bool is_v2)
{
    struct v2_url v2;
    struct pool_address pool = {.is_v2 = is_v2};
    const char *address = url;
    enum v2_url_result result = v2_url_parse(url, &v2);
    if (result == V2_URL_OK) {
        pool.is_v2 = true;
        pool.has_authority = v2.has_authority;
        pool.authority = v2.authority;
        address = v2.address;
    } else if (result != V2_URL_OTHER_SCHEME) {
        return v2_url_result_text(result);
    } else if (strncmp(url, SCHEME, sizeof SCHEME - 1) == 0) {
        pool.is_v2 = false;
        address += sizeof SCHEME - 1;
    }
    if (pools->count == POOLS_MAX)
        return "too many pools";
    if (!read_address(address, &pool))
        return "must be HOST:PORT, " SCHEME "HOST:PORT or stratum2+tcp://HOST:PORT/KEY with a port "
               "from 1 to 65535, IPv6 addresses in [ ]";
    pools->list[pools->count++] = pool;
    return nullptr;
}

size_t pools_pick(const struct pools *pools, int64_t now_ms)
{
    for (size_t i = 0; i < pools->count; i++) {
        if (pools->list[i].is_good || pools->list[i].retry_at_ms <= now_ms)
            return i;
    }
    return POOLS_NONE;
}

size_t pools_return(struct pools *pools, size_t current, int64_t now_ms, uint32_t lot)
{
    for (size_t i = 0; i < current; i++) {
        struct pool_address *pool = &pools->list[i];
        if (pool->is_good && lot % FOLLOW_ONE_IN == 0)
            return i;
        if (pool->is_good || pool->is_probed || pool->retry_at_ms > now_ms)
            continue;
        pool->is_probed = true;
        return i;
    }
    return POOLS_NONE;
}

void pools_succeed(struct pools *pools, size_t i)
{
    struct pool_address *pool = &pools->list[i];
    pool->failures = 0;
    pool->retry_at_ms = 0;
    pool->is_good = true;
    pool->is_probed = false;
}

void pools_fail(struct pools *pools, size_t i, int64_t now_ms, uint32_t lot)
{
    struct pool_address *pool = &pools->list[i];
    pool->is_good = false;
    pool->is_probed = false;
    // All connections fail when a pool goes down; that counts as one failure.
    if (pool->retry_at_ms > now_ms)
        return;
    pool->failures++;
    int64_t wait = backoff_after(pool->failures, POOL_BACKOFF_MIN_MS, POOL_BACKOFF_MAX_MS);
    pool->retry_at_ms = now_ms + wait + (int64_t)lot % (wait / 4 + 1);
}
