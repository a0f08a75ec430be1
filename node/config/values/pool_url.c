#include "node/config/values/pool_url.h"
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "node/base/addresses/url.h"

// `wrong` is set for addresses that are not those of a Stratum V1 pool.
static const struct {
    const char *name;
    bool is_encrypted;
    const char *wrong;
} schemes[] = {
    {"stratum+tcp", false, nullptr},
    {"stratum", false, nullptr},
    {"tcp", false, nullptr},
    {"http", false, nullptr}, // cgminer and its descendants connect to it by Stratum
    {"stratum+ssl", true, nullptr},
    {"stratum+tls", true, nullptr},
    {"stratum+tcps", true, nullptr},
    {"stratums", true, nullptr},
    {"ssl", true, nullptr},
    {"tls", true, nullptr},
    {"https", false, "is the address of a website, not of a Stratum server"},
    {"stratum2+tcp", false, "is for Stratum V2, which is not supported here"},
    {"stratum2+ssl", false, "is for Stratum V2, which is not supported here"},
    {"stratum2", false, "is for Stratum V2, which is not supported here"},
};

static bool read_scheme(struct text_span scheme, struct pool_url *pool, struct error *wrong)
{
    for (size_t i = 0; i < sizeof(schemes) / sizeof(schemes[0]); i++) {
        if (!url_part_is(scheme, schemes[i].name))
            continue;
        pool->is_encrypted = schemes[i].is_encrypted;
        return schemes[i].wrong == nullptr || error_set(wrong, "%s", schemes[i].wrong);
    }
    return error_set(wrong, "begins with an unknown scheme");
}

bool pool_url_parse(const char *text, struct pool_url *pool, struct error *wrong)
{
    memset(pool, 0, sizeof(*pool));
    pool->is_own_pool = strcasecmp(text, "pool") == 0;
    if (pool->is_own_pool)
        return true;
    const struct url url = url_split(text);
    if (url.has_scheme && !read_scheme(url.scheme, pool, wrong))
        return false;
    if (url.has_login)
        return error_set(wrong, "has a user name: set upstream-user instead");
    if (url.path.size > 1 || url.query.size > 0)
        return error_set(wrong, "has a path after the port");
    if (strcspn(url.address.at, " \t") < url.address.size)
        return error_set(wrong, "has a space: separate several pools with commas");
    return host_port_parse(url.address, pool->host, &pool->port, wrong);
}

// The port is part of the name, because one host can have several pools.
void pool_url_name(const char *text, char name[POOL_URL_NAME_SIZE])
{
    struct pool_url pool;
    struct error wrong;
    if (!pool_url_parse(text, &pool, &wrong) || pool.is_own_pool)
        snprintf(name, POOL_URL_NAME_SIZE, "another node of this pool");
    else if (strchr(pool.host, ':') != nullptr)
        snprintf(name, POOL_URL_NAME_SIZE, "[%s]:%u", pool.host, (unsigned)pool.port);
    else
        snprintf(name, POOL_URL_NAME_SIZE, "%s:%u", pool.host, (unsigned)pool.port);
}
