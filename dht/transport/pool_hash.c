#include "dht/transport/pool_hash.h"

#include <sodium.h>
#include <string.h>

void pool_hash_begin(crypto_generichash_state *state, const char *label,
                     const struct membership *membership)
{
    uint8_t secret_hash[32];
    const uint8_t is_private = membership->is_private;
    crypto_generichash_init(state, nullptr, 0, 32);
    crypto_generichash_update(state, (const uint8_t *)label, strlen(label));
    crypto_generichash_update(state, &is_private, 1);
    crypto_generichash_update(state, membership->pool_id.bytes, 32);
    if (!membership->is_private)
        return;
    crypto_generichash(secret_hash, sizeof secret_hash, membership->secret,
                       sizeof membership->secret, nullptr, 0);
    crypto_generichash_update(state, secret_hash, sizeof secret_hash);
    sodium_memzero(secret_hash, sizeof secret_hash);
}
