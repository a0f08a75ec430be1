// Sends queries, and handles their answers and time-outs. A query is *late* once the node's usual
// round trip has passed, and *lost* when it is given up.
#include "dht/kademlia/dht_state.h"

static unsigned flags_of(const struct dht *dht, const struct query *query)
{
    if (query->purpose == QUERY_KNOCK)
        return DHT_WANTS_RECORD;
    unsigned flags = dht_is_reachable(dht) ? DHT_CAN_BE_REACHED : 0;
    flags |= query->is_known ? 0 : (unsigned)DHT_WANTS_RECORD;
    flags |= dht->tables[0] != nullptr ? (unsigned)DHT_WANTS_IPV4 : 0;
    flags |= dht->tables[1] != nullptr ? (unsigned)DHT_WANTS_IPV6 : 0;
    return flags;
}

// The key that seals the query and its answer. False if the node's key is invalid.
static bool find_key(struct dht *dht, const struct query *query, struct pair_key *key)
{
    if (query->purpose != QUERY_KNOCK)
        return pair_keys_get(dht->pair_keys, &query->to.key, key);
    *key = dht->knock_key;
    return true;
}

// A first request is padded, so that the answer cannot be larger than the request.
static size_t padded_size(const struct query *query, uint64_t token)
{
    if (query->purpose == QUERY_KNOCK)
        return DATAGRAM_KNOCK_SIZE;
    return token == TOKEN_NONE ? DATAGRAM_SIZE_MAX : 0;
}

static bool send_query(struct dht *dht, const struct query *query, uint64_t token, struct now now)
{
    struct pair_key key;
    struct dht_request request = {.method = query->method,
                                  .flags = flags_of(dht, query),
                                  .key = query->key,
                                  .port = query->port};
    bool is_knock = query->purpose == QUERY_KNOCK;
    struct datagram_head head = {.kind = is_knock ? DATAGRAM_KNOCK : DATAGRAM_REQUEST,
                                 .transaction = query->transaction,
                                 .token = token,
                                 .sign_key = dht->config.identity->sign_key,
                                 .pow_nonce = dht->config.identity->pow_nonce,
                                 .dht_key = dht->config.identity->dht_key};
    if (!find_key(dht, query, &key))
        return false;
    if (query->method == DHT_PUT) {
        dht_renew_own(dht, now);
        request.value = (struct bytes_view){dht->own_bytes, dht->own_size};
    }
    struct buffer encoded = BUFFER_ON_STACK(MESSAGE_SIZE_MAX);
    dht_request_encode(&request, &encoded);
    struct buffer out = BUFFER_ON_STACK(DATAGRAM_SIZE_MAX);
    struct datagram_sealing sealing = {&key, &dht->env, padded_size(query, token)};
    if (!datagram_seal(&head, &sealing, encoded.data, encoded.size, &out))
        return false;
    dht->stats.requests_sent++;
    dht->events.send(dht->config.context, &query->to.endpoint, out.data, out.size);
    return true;
}

bool dht_query(struct dht *dht, const struct query *given, struct now now)
{
    size_t most = given->purpose == QUERY_SEARCH ? QUERIES_UPKEEP : QUERIES_MAX;
    struct routing_table *table = dht_table_of(dht, &given->to.endpoint);
    if (dht->queries_count >= most || table == nullptr)
        return false;
    struct query *query = &dht->queries[dht->queries_count];
    const struct routing_node *node =
        given->has_id_start ? routing_table_find_hint(table, &given->to) : nullptr;
    struct rtt unknown = {};
    const struct rtt *rtt = node == nullptr ? &unknown : &node->rtt;
    *query = *given;
    query->is_known = node != nullptr;
    if (node != nullptr)
        query->id = node->contact.id;
    bool is_dial_back = query->purpose == QUERY_DIAL_BACK;
    int64_t give_up_ms = is_dial_back ? DHT_DIAL_BACK_GIVE_UP_MS : RTT_GIVE_UP_MS;
    env_random_bytes(&dht->env, query->transaction.bytes, sizeof query->transaction.bytes);
    query->sent = now.mono;
    query->late_at.ms = now.mono.ms + rtt_timeout_ms(rtt);
    query->lost_at.ms = now.mono.ms + give_up_ms;
    dht->queries_count++;
    dht->probes_count += query->purpose == QUERY_PROBE;
    bool has_token = node != nullptr && now.mono.ms - node->answered.ms < TOKEN_PERIOD_MS;
    if (send_query(dht, query, has_token ? node->token : TOKEN_NONE, now)) {
        if (query->purpose != QUERY_KNOCK)
            dht_fill_queried(dht, &query->to.key);
        dht->queries_deadline = mono_min(dht->queries_deadline, query->late_at);
        return true;
    }
    dht->queries_count--;
    dht->probes_count -= query->purpose == QUERY_PROBE;
    return false;
}

static struct query *find_query(struct dht *dht, const struct endpoint *from,
                                const struct transaction *transaction)
{
    for (size_t i = 0; i < dht->queries_count; i++) {
        struct query *query = &dht->queries[i];
        if (transaction_equal(&query->transaction, transaction) &&
            endpoint_equal(&query->to.endpoint, from))
            return query;
    }
    return nullptr;
}

// Time of the query's next time-out.
static struct mono_time due_at(const struct query *query)
{
    return query->is_late ? query->lost_at : query->late_at;
}

static void remove_query(struct dht *dht, struct query *query)
{
    dht->is_queries_deadline_old =
        dht->is_queries_deadline_old || due_at(query).ms <= dht->queries_deadline.ms;
    dht->probes_count -= query->purpose == QUERY_PROBE;
    dht_fill_waits_no_more(dht, query);
    *query = dht->queries[--dht->queries_count];
}

static void lose(struct dht *dht, struct query *query, struct now now)
{
    struct query lost = *query;
    remove_query(dht, query);
    dht->stats.requests_lost++;
    if (lost.is_known && lost.purpose != QUERY_DIAL_BACK)
        routing_table_lost(dht_table_of(dht, &lost.to.endpoint), &lost.id, now.mono);
    if (lost.search != nullptr)
        dht_search_lost(&lost);
}

bool dht_verify_record(struct dht *dht, const struct query *query, const struct dht_answer *answer,
                       struct node_record *record, struct now now)
{
    enum record_verdict verdict = record_verify(answer->record.data, answer->record.size,
                                                dht->config.membership, now.wall, record);
    dht_clock_note(dht, query, verdict, record, now);
    return verdict == RECORD_VALID;
}

// Checks that the record belongs to the key that sealed the answer, and that its id solves the
// identity puzzle.
static bool prove_id(struct dht *dht, struct query *query, const struct dht_answer *answer,
                     struct now now)
{
    struct node_record record;
    if (query->is_known)
        return true;
    if (!dht_verify_record(dht, query, answer, &record, now) ||
        !dht_key_equal(&record.dht_key, &query->to.key))
        return false;
    query->id = record_node_id(&record);
    if (query->has_id_start && id_start_of(&query->id.hash).value != query->to.id_start.value)
        return false;
    if (dht->events.node_answered != nullptr)
        dht->events.node_answered(dht->config.context, &record, answer->record.data,
                                  answer->record.size, now);
    bool is_seed = query->purpose == QUERY_BOOT && !query->has_id_start;
    if (is_seed && dht->events.seed_answered != nullptr)
        dht->events.seed_answered(dht->config.context, &query->to.endpoint, &record, now);
    return true;
}

// Drops nodes that this node cannot query.
static void keep_usable(const struct dht *dht, struct dht_answer *answer)
{
    size_t count = 0;
    for (size_t i = 0; i < answer->nodes_count; i++) {
        const struct endpoint *endpoint = &answer->nodes[i].endpoint;
        if (dht_table_of(dht, endpoint) == nullptr ||
            !(dht->config.is_crowded || ip_is_public(&endpoint->address)))
            continue;
        if (count < i)
            answer->nodes[count] = answer->nodes[i];
        count++;
    }
    answer->nodes_count = count;
}

static void accept_answer(struct dht *dht, const struct query *query,
                          const struct dht_answer *answer, struct now now)
{
    struct routing_answer routing = {
        .contact = {query->id, query->to.key, query->to.endpoint},
        .round_trip_ms = now.mono.ms - query->sent.ms,
        .token = answer->token,
        .is_inbound = query->purpose == QUERY_PROBE,
    };
    if (query->purpose != QUERY_DIAL_BACK)
        routing_table_answered(dht_table_of(dht, &query->to.endpoint), &routing, now.mono);
    if (query->purpose != QUERY_PROBE && answer->requester.port != 0)
        dht->events.address_reported(dht->config.context, &query->to.endpoint, &answer->requester);
    // A busy node did not try, so treat this as no answer.
    bool has_tried = answer->status == DHT_OK || answer->status == DHT_UNREACHABLE;
    if (query->purpose == QUERY_DIAL_BACK && has_tried)
        dht->events.dialled_back(dht->config.context, &answer->requester.address,
                                 answer->status == DHT_OK, now);
    if (query->search != nullptr)
        dht_search_answered(dht, query, &routing.contact, answer, now);
    dht_fill_add(dht, answer->nodes, answer->nodes_count);
    dht->answered = now.mono;
    if (query->purpose == QUERY_BOOT && dht->join.state == JOIN_DONE)
        dht_upkeep_answered(dht, answer, now);
}

// Repeats the query once, with the token from the answer.
static bool repeat(struct dht *dht, struct query *query, uint64_t token, struct now now)
{
    if (query->is_repeated || token == TOKEN_NONE)
        return false;
    query->is_repeated = true;
    query->sent = now.mono;
    dht->is_queries_deadline_old = true;
    query->lost_at.ms = now.mono.ms + (query->purpose == QUERY_DIAL_BACK ? DHT_DIAL_BACK_GIVE_UP_MS
                                                                         : RTT_GIVE_UP_MS);
    return send_query(dht, query, token, now);
}

// Whether a seed reports that it belongs to another pool, or that we lack the secret of this one.
static bool is_of_other_pool(const struct dht *dht, const struct query *query,
                             struct bytes_view datagram)
{
    uint8_t message[DATAGRAM_SIZE_MAX];
    size_t size;
    struct pair_key key;
    struct dht_answer answer;
    return query->purpose == QUERY_BOOT && !query->has_id_start &&
           pair_key_derive_poolless(dht->config.identity, &query->to.key, &key) &&
           datagram_open(datagram.data, datagram.size, &key, message, &size) &&
           dht_answer_decode(message, size, &answer) && answer.status == DHT_OTHER_POOL;
}

void dht_receive_answer(struct dht *dht, const struct endpoint *from,
                        const struct datagram_head *head, struct bytes_view datagram,
                        struct now now)
{
    uint8_t message[DATAGRAM_SIZE_MAX];
    size_t size;
    struct pair_key key;
    struct dht_answer answer;
    struct query *query = find_query(dht, from, &head->transaction);
    if (query == nullptr)
        return;
    // A forged answer must not end the query.
    if (!find_key(dht, query, &key) ||
        !datagram_open(datagram.data, datagram.size, &key, message, &size)) {
        dht->stats.refused_sealing++;
        if (is_of_other_pool(dht, query, datagram)) {
            dht->stats.other_pools++;
            lose(dht, query, now);
        }
        return;
    }
    if (!dht_answer_decode(message, size, &answer)) {
        dht->stats.refused_sealing++;
        lose(dht, query, now);
        return;
    }
    if (answer.status == DHT_TOKEN_WANTED && repeat(dht, query, answer.token, now))
        return;
    if (query->purpose == QUERY_KNOCK) {
        struct query knock = *query;
        remove_query(dht, query);
        dht_knock_answered(dht, &knock, &answer, now);
        return;
    }
    if (!prove_id(dht, query, &answer, now)) {
        dht->stats.refused_record++;
        lose(dht, query, now);
        return;
    }
    keep_usable(dht, &answer);
    struct query answered = *query;
    remove_query(dht, query);
    if (answered.purpose == QUERY_PROOF)
        dht_knock_proven(dht, &answered, &answer, now);
    accept_answer(dht, &answered, &answer, now);
}

void dht_receive_retry(struct dht *dht, const struct endpoint *from,
                       const struct datagram_head *head, struct now now)
{
    struct query *query = find_query(dht, from, &head->transaction);
    if (query != nullptr)
        repeat(dht, query, head->token, now);
}

void dht_queries_tick(struct dht *dht, struct now now)
{
    for (size_t i = dht->queries_count; i-- > 0;) {
        struct query *query = &dht->queries[i];
        if (query->lost_at.ms <= now.mono.ms) {
            lose(dht, query, now);
            continue;
        }
        if (query->is_late || query->late_at.ms > now.mono.ms)
            continue;
        dht_fill_waits_no_more(dht, query);
        query->is_late = true;
        dht->is_queries_deadline_old = true;
        if (query->search != nullptr)
            dht_search_late(query);
    }
}

struct mono_time dht_queries_deadline(struct dht *dht)
{
    if (!dht->is_queries_deadline_old)
        return dht->queries_deadline;
    dht->is_queries_deadline_old = false;
    dht->queries_deadline = MONO_NEVER;
    for (size_t i = 0; i < dht->queries_count; i++)
        dht->queries_deadline = mono_min(dht->queries_deadline, due_at(&dht->queries[i]));
    return dht->queries_deadline;
}
