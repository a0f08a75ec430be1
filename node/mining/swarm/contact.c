// Records a hash of the pool's secret, and the coin's level, as of the last time that the node had
// a peer. The hash shows that the secret has changed since, so that the node can keep mining while
// the other members still have the old one. The level shows how long the node has had no peer.
//
//   RECORD_CONTACT     no key -> see `fields`; missing until the node has had a peer
//   RECORD_FIRST_NODE  no key, no value; a saved first-node holds. Missing before format 6, and
//                      from a sync until first-node is off
//
// The setting first-node has these states. swarm_judge_first_node keeps the other columns in step.
//
//   state  setting  record   has_ended_first_node  network_config  next state
//   off    0        present  no                    0               holds, if the owner saves 1
//   holds  1        present  no                    1               ended or kept, after a sync
//   ended  1        missing  yes                   0               off, once first_node.c saves 0
//   kept   1        missing  no                    1               ended, once nothing keeps it
//
// A flag, a variable or the owner's file *keeps* the setting, and so does config_keeps_first_node.
// If one of the first three sets 0, a sync also removes the record, because that may hide a
// saved 1. Without the record, a start counts as a sync if the node has had a peer.
#include <sodium.h>
#include "dht/transport/pool_hash.h"
#include "node/base/encoding/codec.h"
#include "node/mining/swarm/state.h"
#include "sharechain/rules/trail.h"

#define CONTACT_SIZE_MAX 256
#define RESTART_MS       (3 * (int64_t)NETWORK_SAVE_MS) // a longer stop leaves an outdated chain

static bool fields(struct codec *codec, struct swarm_contact *contact)
{
    codec_hash(codec, "membership", &contact->membership);
    codec_i64(codec, "level", &contact->level.number);
    codec_wall(codec, "synced_at", &contact->synced_at);
    codec_text(codec, "endpoint", contact->endpoint, sizeof(contact->endpoint));
    codec_require(codec, contact->level.number >= 0);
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

static struct level coin_level(const struct swarm *swarm)
{
    return header_level(header_chain_best(sharechain_headers(swarm->core->sharechain)));
}

bool swarm_contact_load(struct swarm *swarm)
{
    struct swarm_contact *contact = &swarm->contact;
    struct buffer value;
    buffer_init(&value, CONTACT_SIZE_MAX);
    enum found found = record_get(swarm->core->store, RECORD_CONTACT, RECORD_NO_KEY, &value);
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    const struct hash256 current = hash_membership(swarm);
    contact->is_known = found == FOUND_YES && fields(&codec, contact);
    if (!contact->is_known)
        *contact = (struct swarm_contact){.is_known = false};
    contact->has_new_secret = contact->is_known && !hash_equal(&contact->membership, &current);
    enum found holds = record_get(swarm->core->store, RECORD_FIRST_NODE, RECORD_NO_KEY, &value);
    swarm->first_node_holds = holds == FOUND_YES;
    buffer_clear(&value);
    return found != FOUND_LATER && holds != FOUND_LATER;
}

static void put(struct swarm *swarm)
{
    uint8_t bytes[CONTACT_SIZE_MAX];
    struct buffer value;
    buffer_init_fixed(&value, bytes, sizeof(bytes));
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    fields(&codec, &swarm->contact);
    record_put(swarm->core->store, RECORD_CONTACT, RECORD_NO_KEY,
               (struct bytes_view){value.data, value.size});
}

void swarm_contact_begin(struct swarm *swarm)
{
    if (!swarm->core->config->is_first_node || swarm->seeds_count > 0 ||
        !swarm->contact.has_new_secret || swarm_is_continued(swarm) || !swarm_is_cut_off(swarm))
        return;
    swarm->contact = (struct swarm_contact){.is_known = false};
    swarm->has_saved = false; // those peers have the old secret
    record_remove(swarm->core->store, RECORD_CONTACT, RECORD_NO_KEY);
}

bool swarm_has_ended_first_node(const struct swarm *swarm)
{
    return swarm->has_ended_first_node;
}

void swarm_judge_first_node(struct swarm *swarm, bool is_member)
{
    const struct config *config = swarm->core->config;
    // A sync also counts while a flag or a site overrides the saved setting, which may outlast
    // both.
    enum config_layer layer = config_layer_of(config, "first-node");
    bool holds = !is_member || (!config->is_first_node && layer <= CONFIG_LAYER_SETUP);
    if (holds && !swarm->first_node_holds)
        record_put(swarm->core->store, RECORD_FIRST_NODE, RECORD_NO_KEY, RECORD_NO_KEY);
    if (!holds && swarm->first_node_holds)
        record_remove(swarm->core->store, RECORD_FIRST_NODE, RECORD_NO_KEY);
    swarm->first_node_holds = holds;
    swarm->has_ended_first_node =
        !holds && !config_keeps_first_node(config) && layer == CONFIG_LAYER_SETUP;
    if (swarm->has_ended_first_node)
        network_end_first_node(swarm->network);
}

void swarm_contact_note(struct swarm *swarm)
{
    struct swarm_contact *contact = &swarm->contact;
    contact->level = coin_level(swarm);
    // A node that is alone in a built-in pool mines solo.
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
    if (swarm_has_peers(swarm))
        contact->level = coin_level(swarm);
    if (network_is_synced(swarm->network))
        contact->synced_at = net_loop_now(swarm->core->loop).wall;
    put(swarm);
}

bool swarm_contact_continues(const struct swarm *swarm)
{
    const int64_t started_ms = swarm->core->process_started.wall.ms;
    const int64_t synced_ms = swarm->contact.synced_at.ms;
    // A node without any secret has more likely lost it, and the members mine on.
    return swarm->contact.has_new_secret && swarm->membership.is_private &&
           synced_ms > started_ms - RESTART_MS && synced_ms < started_ms + RESTART_MS;
}

bool swarm_is_cut_off(const struct swarm *swarm)
{
    return swarm->contact.is_known && !swarm_has_peers(swarm) && !swarm_is_first(swarm) &&
           levels_above(coin_level(swarm), swarm->contact.level) >= EPOCH_LEVELS;
}
