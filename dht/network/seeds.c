// Answers of seeds: the address to dial, and the state that the status reports for a seed.
#include "dht/network/state.h"

#define ANSWER_MS 50000 // three rounds of queries, as datagrams get lost

void network_seed_key_reported(void *context, const struct endpoint *seed,
                               const struct dht_key *key, struct now now)
{
    struct network *network = context;
    struct seed_answer *slot = &network->seed_answers[0];
    for (size_t i = 1; i < DHT_SEEDS_MAX && !endpoint_equal(&slot->endpoint, seed); i++) {
        struct seed_answer *answer = &network->seed_answers[i];
        if (endpoint_equal(&answer->endpoint, seed) || answer->until.ms < slot->until.ms)
            slot = answer;
    }
    bool is_closed = slot->has_failed_dial && network_seed_has_udp(network, seed, now);
    *slot =
        (struct seed_answer){*seed, *key, mono_after(now.mono, ANSWER_MS), is_closed, is_closed};
    for (size_t i = 0; i < network->doors_count; i++) {
        struct seed_door *door = &network->doors[i];
        if (!endpoint_equal(&door->seed.endpoint, seed))
            continue;
        door->is_tcp_only = false;
        door->state = NETWORK_SEED_SILENT; // reported only after this UDP answer has expired
    }
}

void network_seed_dialled(struct network *network, const struct endpoint *to, bool has_failed)
{
    for (size_t i = 0; i < DHT_SEEDS_MAX; i++) {
        if (endpoint_equal(&network->seed_answers[i].endpoint, to))
            network->seed_answers[i].has_failed_dial = has_failed;
    }
}

static const struct seed_answer *find_answer(const struct network *network,
                                             const struct endpoint *seed, struct now now)
{
    for (size_t i = 0; i < DHT_SEEDS_MAX; i++) {
        const struct seed_answer *answer = &network->seed_answers[i];
        if (endpoint_equal(&answer->endpoint, seed) && !mono_is_due(answer->until, now))
            return answer;
    }
    return nullptr;
}

bool network_seed_has_udp(const struct network *network, const struct endpoint *seed,
                          struct now now)
{
    return find_answer(network, seed, now) != nullptr;
}

enum network_seed_state network_seed_state(const struct network *network,
                                           const struct network_seed *seed, struct now now)
{
    static const struct dht_key unknown;
    const struct seed_answer *answer = find_answer(network, &seed->endpoint, now);
    size_t door = network_find_door(network, seed);
    if (answer == nullptr)
        return door < network->doors_count ? network->doors[door].state : NETWORK_SEED_SILENT;
    bool fits = dht_key_equal(&seed->key, &unknown) || dht_key_equal(&seed->key, &answer->key);
    if (fits && answer->is_tcp_closed && answer->has_failed_dial)
        return NETWORK_SEED_NO_TCP;
    return fits ? NETWORK_SEED_ANSWERS : NETWORK_SEED_OTHER_KEY;
}

void network_check_seed(struct network *network, const struct endpoint *seed, struct now now)
{
    if (network->is_stopped)
        return;
    dht_request_key(network->dht, seed, now);
    network->is_deadline_old = true;
}

// A node learns its public address only from reachable peers. While all its peers are behind
// routers, its record has no address, the one from before a move, or a mapping that may not work.
static bool lacks_endpoint(const struct node_record *record, const struct endpoint *answering)
{
    const struct endpoint *named =
        answering->address.family == IP_V4 ? &record->ipv4 : &record->ipv6;
    if (named->address.family != IP_NONE)
        return !endpoint_equal(named, answering);
    return (record->flags & (RECORD_HAS_IPV4 | RECORD_HAS_IPV6)) == 0;
}

void network_seed_answered(void *context, const struct endpoint *seed,
                           const struct node_record *record, struct now now)
{
    struct network *network = context;
    network_seed_key_reported(network, seed, &record->dht_key, now);
    if (lacks_endpoint(record, seed) &&
        peers_add_fixed(network->peers, seed, &record->transport_key))
        network->wants_dial = true;
}
