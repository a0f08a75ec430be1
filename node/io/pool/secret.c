// RECORD_SECRET has no key. Its value is the tagged hash of the secret.
// It is zero in an open pool. Stores of earlier releases have no record.
#include "node/io/pool/secret.h"
#include <string.h>
#include <strings.h>
#include "node/coin/pow/sha256.h"
#include "node/config/check.h"
#include "node/config/table.h"
#include "node/config/values/invitation_text.h"
#include "node/io/pool/earlier.h"
#include "sharechain/pool/built_in.h"
#include "sharechain/store/record.h"

static struct hash256 hash_secret(const struct config *config)
{
    uint8_t secret[CONFIG_SECRET_SIZE];
    struct hash256 hash = {};
    if (config_parse_secret(config->secret, secret))
        hash = sha256_tagged("shoal/stored-secret", secret, sizeof(secret));
    explicit_bzero(secret, sizeof(secret));
    return hash;
}

void pool_secret_save(struct store *store, const struct config *config)
{
    const struct hash256 hash = hash_secret(config);
    record_put(store, RECORD_SECRET, RECORD_NO_KEY,
               (struct bytes_view){hash.bytes, sizeof(hash.bytes)});
}

// True if the secret, or the lack of one, is known to be that of the next pool.
static bool is_meant(const struct config *config, const struct pool *next)
{
    struct invitation invitation;
    struct error ignored;
    bool is_invited =
        invitation_text_read_value(config->pool, &invitation, &ignored) == INVITATION_OK;
    bool has_secret = is_invited && strcasecmp(invitation.secret, config->secret) == 0;
    invitation_clear(&invitation);
    if (config->secret[0] != '\0')
        return has_secret;
    return is_invited || pool_is_built_in(next) || pool_earlier_has_store(config->data, &next->id);
}

bool pool_secret_check_change(struct store *store, const struct config *config,
                              const struct hash256 *left, const struct pool *next,
                              struct error *error)
{
    char path[CONFIG_PATH_SIZE];
    struct hash256 before = {}, after = hash_secret(config);
    // Only the browser keeps the settings of a pool, and it has asked about the secret.
    if (is_meant(config, next) || (config_layer_of(config, "pool") <= CONFIG_LAYER_SETUP &&
                                   (pool_earlier_path(config->data, left, path) ||
                                    pool_earlier_path(config->data, &next->id, path))))
        return true;
    struct buffer value = buffer_init_fixed(before.bytes, sizeof(before.bytes));
    if (record_get(store, RECORD_SECRET, RECORD_NO_KEY, &value) != FOUND_YES)
        return error_set(error, "pool: before you change the pool, start this release once in the "
                                "present one, so that it knows whether that pool is private");
    if (hash_is_zero(&before))
        return true;
    if (hash_is_zero(&after))
        return error_set(error,
                         "secret: the previous pool is private, but %s would be open to all. Join "
                         "it by an invitation, or set a new secret beside pool (\"shoal pool "
                         "secret\" creates one). To open it, remove that after the first start",
                         next->name);
    return !hash_equal(&before, &after) ||
           error_set(error,
                     "secret: it belongs to the previous pool, and the invitations of %s would "
                     "reveal it. Keep a copy, and remove it. Then join by an invitation, or set a "
                     "new one for a pool that you create (\"shoal pool secret\" creates it)",
                     next->name);
}
