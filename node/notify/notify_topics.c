// The ntfy topic of each payout address, and the secret from which all topics are derived.
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/config/check.h"
#include "node/io/data_store.h"
#include "node/notify/notify_internal.h"

// False if the store cannot be read. A new secret would end the subscriptions of all owners.
bool notify_open_secret(struct notify *notify)
{
    struct buffer saved = buffer_init_fixed(notify->secret, sizeof(notify->secret));
    struct store *store = notify->options.store;
    enum found found = record_get(store, RECORD_NOTIFY_SECRET, RECORD_NO_KEY, &saved);
    if (found == FOUND_LATER)
        return false;
    if (found == FOUND_YES && saved.size == sizeof(notify->secret))
        return true;
    env_random_bytes(notify->options.env, notify->secret, sizeof(notify->secret));
    record_put(store, RECORD_NOTIFY_SECRET, RECORD_NO_KEY,
               (struct bytes_view){notify->secret, sizeof(notify->secret)});
    store_flush(store); // the topics of miners derive from it
    return true;
}

void notify_copy_secret(const struct notify *notify, uint8_t out[NOTIFY_SECRET_SIZE])
{
    const struct config *config = notify->means.config;
    if (config == nullptr || !config_parse_secret(config->notify_secret, out))
        memcpy(out, notify->secret, NOTIFY_SECRET_SIZE);
}

// The topic of an address cannot be computed without the secret, and does not reveal the address.
void notify_topic_of(const struct notify *notify, const struct script *payout,
                     char out[NOTIFY_TOPIC_SIZE])
{
    uint8_t hash[16], secret[NOTIFY_SECRET_SIZE];
    char hex[2 * sizeof(hash) + 1];
    notify_copy_secret(notify, secret);
    crypto_generichash(hash, sizeof(hash), payout->bytes, payout->size, secret, sizeof(secret));
    explicit_bzero(secret, sizeof(secret));
    snprintf(out, NOTIFY_TOPIC_SIZE, "shoal-%s", hex_encode(hash, sizeof(hash), hex));
}

bool notify_owner_url(const struct notify *notify, const struct script *payout, char out[600])
{
    char topic[NOTIFY_TOPIC_SIZE];
    for (size_t i = 0; i < notify->to_count; i++) {
        const struct receiver *receiver = &notify->to[i]->receiver;
        if (!delivery_is_for_owners(notify->to[i]))
            continue;
        notify_topic_of(notify, payout, topic);
        if (receiver->public_url[0] != '\0')
            snprintf(out, 600, "%s/%s", receiver->public_url, topic);
        else
            snprintf(out, 600, "%s%s", receiver->url, topic);
        return true;
    }
    return false;
}
