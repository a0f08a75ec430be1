#include "stratum/v2/key.h"

#include <sodium.h>
#include <string.h>

bool v2_key_from_secret(struct v2_key *key, const uint8_t secret[CURVE_SECRET_SIZE],
                        const struct env *env)
{
    struct curve_x x;
    if (!curve_public(secret, &x))
        return false;
    memcpy(key->secret, secret, sizeof key->secret);
    ellswift_encode(&x, env, &key->encoded);
    return true;
}

void v2_key_init(struct v2_key *key, const struct env *env)
{
    uint8_t secret[CURVE_SECRET_SIZE];
    do // one in 2^127 numbers is invalid
        env_random_bytes(env, secret, sizeof secret);
    while (!v2_key_from_secret(key, secret, env));
    sodium_memzero(secret, sizeof secret);
}

void v2_key_clear(struct v2_key *key)
{
    sodium_memzero(key, sizeof *key);
}

bool v2_key_stock_add(struct v2_key_stock *stock, const struct env *env)
{
    if (stock->count == V2_KEY_STOCK_MAX)
        return false;
    v2_key_init(&stock->keys[stock->count++], env);
    return true;
}

void v2_key_stock_take(struct v2_key_stock *stock, const struct env *env, struct v2_key *key)
{
    if (stock->count == 0)
        v2_key_stock_add(stock, env);
    struct v2_key *last = &stock->keys[--stock->count];
    *key = *last;
    v2_key_clear(last);
}
