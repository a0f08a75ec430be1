// Sends knocks, which ask an address for the keys of the node that runs there
// (docs/protocol/wire.md, Knock).
//
// Any member of the pool can seal the answer to a knock, with the record of any node. So that
// answer only names the key for a PING, and nothing is kept until the PING is answered.
#include <assert.h>
#include "dht/kademlia/dht_state.h"

static bool is_knocking(const struct query *query)
{
    return (query->purpose == QUERY_KNOCK && !query->is_for_key) || query->purpose == QUERY_PROOF;
}

static bool send_knock(struct dht *dht, const struct endpoint *to, bool is_seed, struct now now)
{
    size_t waiting = 0;
    for (size_t i = 0; i < dht->queries_count; i++) {
        struct query *other = &dht->queries[i];
        if (!is_knocking(other))
            continue;
        if (endpoint_equal(&other->to.endpoint, to)) {
            other->is_seed = other->is_seed || is_seed;
            return false;
        }
        waiting += !other->is_seed;
    }
    const struct query query = {
        .purpose = QUERY_KNOCK, .to.endpoint = *to, .is_seed = is_seed, .method = DHT_PING};
    if ((!is_seed && waiting >= DHT_KNOCKS_MAX) || !dht_query(dht, &query, now))
        return false;
    dht->stats.knocks_sent++;
    return true;
}

bool dht_knock(struct dht *dht, const struct endpoint *to, struct now now)
{
    bool is_usable = dht->config.is_crowded || ip_is_public(&to->address);
    bool is_sent = is_usable && send_knock(dht, to, false, now);
    dht_plan(dht);
    return is_sent;
}

void dht_knock_at_seed(struct dht *dht, const struct endpoint *seed, struct now now)
{
    send_knock(dht, seed, true, now);
}

void dht_request_key(struct dht *dht, const struct endpoint *to, struct now now)
{
    const struct query query = {
        .purpose = QUERY_KNOCK, .to.endpoint = *to, .is_for_key = true, .method = DHT_PING};
    dht->stats.knocks_sent += dht_query(dht, &query, now);
    dht_plan(dht);
}

void dht_knock_returned(struct dht *dht, const struct transaction *transaction)
{
    for (size_t i = 0; i < dht->queries_count && dht->events.knock_returned != nullptr; i++) {
        const struct query *query = &dht->queries[i];
        if (query->purpose == QUERY_KNOCK && transaction_equal(&query->transaction, transaction))
            dht->events.knock_returned(dht->config.context, &query->to.endpoint);
    }
}

void dht_knock_answered(struct dht *dht, const struct query *knock, const struct dht_answer *answer,
                        struct now now)
{
    struct node_record record;
    if (!dht_verify_record(dht, knock, answer, &record, now) ||
        dht_key_equal(&record.dht_key, &dht->config.identity->dht_key)) {
        dht->stats.refused_record++;
        return;
    }
    if (knock->is_for_key) {
        if (dht->events.key_reported != nullptr)
            dht->events.key_reported(dht->config.context, &knock->to.endpoint, &record.dht_key,
                                     now);
        return;
    }
    // Without an id, the query asks for the record even if the node is in a table.
    const struct query proof = {.purpose = QUERY_PROOF,
                                .to = {.key = record.dht_key, .endpoint = knock->to.endpoint},
                                .is_seed = knock->is_seed,
                                .method = DHT_PING};
    dht_query(dht, &proof, now);
}

void dht_knock_proven(struct dht *dht, const struct query *proof, const struct dht_answer *answer,
                      struct now now)
{
    struct node_record record;
    const struct hint node =
        hint_of(&(struct contact){proof->id, proof->to.key, proof->to.endpoint});
    bool is_decoded = record_decode(answer->record.data, answer->record.size, &record);
    assert(is_decoded); // it was verified with the answer
    dht->stats.knocks_answered++;
    // A new node may belong to a part of the pool that is cut off from ours, so ask it for its
    // neighbours.
    if (proof->is_seed ||
        routing_table_find_hint(dht_table_of(dht, &node.endpoint), &node) == nullptr)
        dht_boot_from(dht, &node, true, now);
    if (dht->events.knock_answered != nullptr)
        dht->events.knock_answered(dht->config.context, &node.endpoint, &record, proof->is_seed,
                                   now);
}
