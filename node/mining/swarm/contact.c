// Records a hash of the pool's secret as of the last time that the node had a peer. It shows that
// the secret has changed since, and so why the other members are silent.
//
//   RECORD_CONTACT  no key -> see `fields`; missing until the node has had a peer
#include <sodium.h>
#include "dht/transport/pool_hash.h"
#include "node/base/encoding/codec.h"
#include "node/mining/swarm/state.h"

#define CONTACT_SIZE_MAX 256
#define RESTART_MS       (3 * (int64_t)NETWORK_SAVE_MS) // a longer stop leaves an outdated chain

static bool fields(struct codec *codec, struct swarm_contact *contact)
{
    int64_t unused = 0; // a level of the coin, up to format 7
    codec_hash(codec, "membership", &contact->membership);
    codec_i64(codec, "unused", &unused);
    codec_wall(codec, "synced_at", &contact->synced_at);
    codec_text(codec, "endpoint", contact->endpoint, sizeof(contact->endpoint));
    return codec_is_ok(codec);
}

static struct hash256 hash_membership(const struct swarm *swarm)
{
    struct hash256 hash;
    crypto_generichash_state state;
    pool_hash_begin(&state, "shoal/contact", &swarm->membership);
    crypto_generichash_final(&state, hash.bytes, sizeof(hash.bytes));
    return hash;
}

bool swarm_contact_load(struct swarm *swarm)
{
    struct swarm_contact *contact = &swarm->contact;
    struct buffer value = buffer_init(CONTACT_SIZE_MAX);
    enum found found = record_get(swarm->core->store, RECORD_CONTACT, RECORD_NO_KEY, &value);
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    const struct hash256 current = hash_membership(swarm);
    contact->is_known = found == FOUND_YES && fields(&codec, contact);
    if (!contact->is_known)
        *contact = (struct swarm_contact){.is_known = false};
    contact->has_new_secret = contact->is_known && !hash_equal(&contact->membership, &current);
    buffer_clear(&value);
    return found != FOUND_LATER;
}

static void put(struct swarm *swarm)
{
    struct buffer value = BUFFER_ON_STACK(CONTACT_SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    fields(&codec, &swarm->contact);
    record_put(swarm->core->store, RECORD_CONTACT, RECORD_NO_KEY, buffer_view(&value));
}

void swarm_contact_note(struct swarm *swarm)
{
    struct swarm_contact *contact = &swarm->contact;
    if (swarm->core->is_built_in || (contact->is_known && !contact->has_new_secret))
        return;
    contact->is_known = true;
    contact->has_new_secret = false;
    contact->membership = hash_membership(swarm);
    put(swarm);
}

void swarm_contact_save(struct swarm *swarm)
{
    struct swarm_contact *contact = &swarm->contact;
    if (!contact->is_known)
        return;
    const struct endpoint own = swarm_own_endpoint(swarm);
    if (own.address.family != IP_NONE)
        endpoint_to_text(&own, contact->endpoint);
    else
        contact->endpoint[0] = '\0';
    if (network_is_synced(swarm->network))
        contact->synced_at = net_loop_now(swarm->core->loop).wall;
    put(swarm);
}

bool swarm_contact_continues(const struct swarm *swarm)
{
    const int64_t started_ms = swarm->core->process_started.wall.ms;
    const int64_t synced_ms = swarm->contact.synced_at.ms;
    // A node without any secret has more likely lost it, and the members mine on.
    return config_is_site(swarm->core->config) && swarm->contact.has_new_secret &&
           swarm->membership.is_private && synced_ms > started_ms - RESTART_MS &&
           synced_ms < started_ms + RESTART_MS;
}
