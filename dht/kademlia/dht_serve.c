// Incoming requests: checked in the order of cost, then answered.
#include <sodium.h>
#include "dht/kademlia/dht_state.h"

#define VALUES_GIVEN 3

// A request and what is known about it.
struct asked {
    const struct endpoint *from;
    const struct datagram_head *head;
    struct pair_key key;
    bool has_token;
    size_t size; // of the datagram
};

// Counts one more event. Returns how many there were in this second.
static uint32_t count_one(struct request_rate *rate, struct now now)
{
    uint32_t second = (uint32_t)(now.mono.ms / 1000);
    if (rate->second != second)
        *rate = (struct request_rate){.second = second};
    rate->count += rate->count < UINT32_MAX;
    return rate->count;
}

// Counts a datagram against one rate limit, and returns whether it is allowed. With `is_unknown`
// the limit is the common one for unknown senders, otherwise the one for this address.
static bool rate_allows(struct dht *dht, const struct ip *address, bool is_unknown, struct now now)
{
    struct rates *rates = &dht->rates;
    struct address_group host = address_group_host(address);
    uint8_t hash[crypto_shorthash_BYTES];
    if (is_unknown)
        return count_one(&rates->unknown, now) <= STRANGERS_SECOND;
    crypto_shorthash(hash, (const uint8_t *)&host.value, sizeof host.value, rates->hash_key);
    return count_one(&rates->slots[hash[0] % RATE_SLOTS], now) <= RATE_SLOT_SECOND;
}

// Under load, a sender without a token gets only a retry datagram with a token, which costs one
// hash. Nodes of a private pool do not answer at all.
static void answer_retry(struct dht *dht, const struct asked *asked)
{
    if (dht->config.membership->is_private)
        return;
    struct buffer out = BUFFER_ON_STACK(DATAGRAM_RETRY_SIZE);
    datagram_retry(&asked->head->transaction, token_make(&dht->token_keys, &asked->from->address),
                   &out);
    dht->stats.retries_sent++;
    dht->events.send(dht->config.context, asked->from, out.data, out.size);
}

// Checks the identity puzzle of an unknown sender, and its token if there are many such senders.
static bool admit_stranger(struct dht *dht, const struct asked *asked, struct now now)
{
    if (!node_puzzle_is_solved(&asked->head->sign_key, asked->head->pow_nonce,
                               dht->config.membership->puzzle_bits)) {
        dht->stats.refused_puzzle++;
        return false;
    }
    if (!asked->has_token && !rate_allows(dht, &asked->from->address, true, now)) {
        answer_retry(dht, asked);
        return false;
    }
    return true;
}

// Strangers are checked before the key exchange. A cached key costs nothing.
static bool find_key(struct dht *dht, struct asked *asked, struct now now)
{
    const struct dht_key *sender = &asked->head->dht_key;
    return pair_keys_find(dht->pair_keys, sender, &asked->key) ||
           (admit_stranger(dht, asked, now) && pair_keys_get(dht->pair_keys, sender, &asked->key));
}

static void send_answer(struct dht *dht, const struct asked *asked, struct dht_answer *answer)
{
    struct datagram_head head = {.kind = DATAGRAM_ANSWER, .transaction = asked->head->transaction};
    struct datagram_sealing sealing = {&asked->key, &dht->env, 0};
    // Until the address has returned a token, the answer must not be larger than the request.
    size_t room = asked->has_token ? DATAGRAM_SIZE_MAX : asked->size;
    answer->token = token_make(&dht->token_keys, &asked->from->address);
    answer->requester = *asked->from;
    struct buffer encoded = BUFFER_ON_STACK(MESSAGE_SIZE_MAX);
    struct buffer out = BUFFER_ON_STACK(DATAGRAM_SIZE_MAX);
    if (!dht_answer_encode(answer, room - DATAGRAM_ANSWER_OVERHEAD, &encoded) ||
        !datagram_seal(&head, &sealing, encoded.data, encoded.size, &out))
        return;
    dht->stats.requests_answered++;
    dht->events.send(dht->config.context, asked->from, out.data, out.size);
}

// Tells a node with a wrong pool file that this is another pool; otherwise the seed would seem to
// be down. The answer does not name the pool. Private pools do not answer.
static void answer_other_pool(struct dht *dht, struct asked *asked, struct now now)
{
    struct dht_answer answer = {.status = DHT_OTHER_POOL};
    if (!dht->config.membership->is_private && rate_allows(dht, &asked->from->address, true, now) &&
        pair_key_derive_poolless(dht->config.identity, &asked->head->dht_key, &asked->key))
        send_answer(dht, asked, &answer);
}

// Adds the nearest nodes of one family, except the requester.
static void add_nodes(const struct dht *dht, unsigned table, const struct dht_request *request,
                      const struct asked *asked, struct dht_answer *answer)
{
    static const unsigned flags[TABLES_COUNT] = {DHT_WANTS_IPV4, DHT_WANTS_IPV6};
    struct contact contacts[MESSAGE_NODES_MAX];
    if (dht->tables[table] == nullptr || (request->flags & flags[table]) == 0)
        return;
    size_t count =
        routing_table_closest(dht->tables[table], &request->key, contacts, MESSAGE_NODES_MAX);
    for (size_t i = 0; i < count; i++) {
        if (!dht_key_equal(&contacts[i].key, &asked->head->dht_key))
            answer->nodes[answer->nodes_count++] = hint_of(&contacts[i]);
    }
}

static enum dht_status put(struct dht *dht, const struct dht_request *request,
                           const struct asked *asked, struct now now)
{
    struct node_record record;
    if (!asked->has_token)
        return DHT_TOKEN_WANTED;
    enum record_verdict verdict = record_verify(request->value.data, request->value.size,
                                                dht->config.membership, now.wall, &record);
    if (verdict != RECORD_VALID || !dht_belongs(dht, &record, &request->key))
        return DHT_REFUSED;
    struct record_put kept = {.key = request->key,
                              .maker = record.sign_key,
                              .seq = record.seq,
                              .expiry = record.expiry,
                              .record = request->value,
                              .requester = asked->from->address};
    return record_store_put(dht->store, &kept, now);
}

// DHT_OK: the answer is sent when the connection attempt has ended.
static enum dht_status dial_back(struct dht *dht, const struct dht_request *request,
                                 const struct asked *asked, struct now now)
{
    if (!asked->has_token)
        return DHT_TOKEN_WANTED;
    if (request->port == 0)
        return DHT_REFUSED;
    struct dial_back *slot = nullptr;
    for (size_t i = 0; i < DIALS_MAX; i++) {
        struct dial_back *dial = &dht->dials[i];
        bool is_running = dial->ticket != 0 && dial->expires.ms > now.mono.ms;
        // One dial-back per address at a time; in crowded pools nodes may share an address.
        bool is_same = dht->config.is_crowded
                           ? endpoint_equal(&dial->requester, asked->from)
                           : ip_equal(&dial->requester.address, &asked->from->address);
        if (is_running && is_same)
            return DHT_FULL;
        if (!is_running)
            slot = dial;
    }
    if (slot == nullptr)
        return DHT_FULL;
    *slot = (struct dial_back){.ticket = ++dht->next_number,
                               .requester = *asked->from,
                               .transaction = asked->head->transaction,
                               .key = asked->key,
                               .expires.ms = now.mono.ms + DHT_DIAL_BACK_GIVE_UP_MS};
    struct endpoint to = {asked->from->address, request->port};
    dht->events.dial_back_requested(dht->config.context, slot->ticket, &to, now);
    return DHT_OK;
}

void dht_dialled(struct dht *dht, uint64_t ticket, bool is_reachable, struct now now)
{
    struct dht_answer answer = {.status = is_reachable ? DHT_OK : DHT_UNREACHABLE};
    for (size_t i = 0; i < DIALS_MAX; i++) {
        struct dial_back *dial = &dht->dials[i];
        if (ticket == 0 || dial->ticket != ticket)
            continue;
        struct datagram_head head = {.transaction = dial->transaction};
        struct asked asked = {
            .from = &dial->requester, .head = &head, .key = dial->key, .has_token = true};
        if (dial->expires.ms > now.mono.ms)
            send_answer(dht, &asked, &answer);
        sodium_memzero(dial, sizeof *dial);
        return;
    }
}

// A node enters the table only after it has answered a query of ours. So a new requester is queried
// if there is a slot for it.
static void probe(struct dht *dht, const struct contact *contact, struct now now)
{
    const struct routing_table *table = dht_table_of(dht, &contact->endpoint);
    if (table == nullptr || dht->probes_count >= PROBES_MAX ||
        !routing_table_wants(table, contact, true))
        return;
    for (size_t i = 0; i < dht->queries_count; i++) {
        if (endpoint_equal(&dht->queries[i].to.endpoint, &contact->endpoint))
            return;
    }
    struct query query = {
        .purpose = QUERY_PROBE, .to = hint_of(contact), .has_id_start = true, .method = DHT_PING};
    dht_query(dht, &query, now);
}

void dht_add_connected(struct dht *dht, const struct contact *contact, struct now now)
{
    bool is_usable = dht->config.is_crowded || ip_is_public(&contact->endpoint.address);
    if (is_usable && !dht_key_equal(&contact->key, &dht->config.identity->dht_key))
        probe(dht, contact, now);
    dht_plan(dht);
}

// Adds our own record, too: in a small network, no other node may store it.
static void add_values(struct dht *dht, const struct hash256 *key, struct dht_answer *answer,
                       struct now now)
{
    if (hash_equal(key, &dht->config.identity->id.hash)) {
        dht_renew_own(dht, now);
        answer->values[answer->values_count++] = (struct bytes_view){dht->own_bytes, dht->own_size};
    }
    answer->values_count +=
        record_store_get(dht->store, key, &dht->env, answer->values + answer->values_count,
                         VALUES_GIVEN - answer->values_count);
}

static void answer_request(struct dht *dht, const struct dht_request *request,
                           const struct asked *asked, struct now now)
{
    struct dht_answer answer = {.status = DHT_OK};
    if (request->flags & DHT_WANTS_RECORD) {
        dht_renew_own(dht, now);
        answer.record = (struct bytes_view){dht->own_bytes, dht->own_size};
    }
    if (request->method == DHT_GET)
        add_values(dht, &request->key, &answer, now);
    if (request->method == DHT_GET || request->method == DHT_FIND) {
        add_nodes(dht, 0, request, asked, &answer);
        add_nodes(dht, 1, request, asked, &answer);
    } else if (request->method == DHT_PUT) {
        answer.status = put(dht, request, asked, now);
    } else if (request->method == DHT_DIAL_BACK) {
        answer.status = dial_back(dht, request, asked, now);
        if (answer.status == DHT_OK)
            return;
    } else if (request->method != DHT_PING) {
        answer.status = DHT_UNKNOWN;
    }
    send_answer(dht, asked, &answer);
}

// The knock is opened first, as that needs no key exchange: one that is not of this pool does not
// even get a retry. Its sender is not probed, because nothing proves the keys in its head.
static void answer_knock(struct dht *dht, struct asked *asked, struct bytes_view datagram,
                         struct now now)
{
    uint8_t message[DATAGRAM_SIZE_MAX];
    size_t size;
    struct dht_request request;
    asked->key = dht->knock_key;
    if (!datagram_open(datagram.data, datagram.size, &asked->key, message, &size) ||
        !dht_request_decode(message, size, &request) || request.method != DHT_PING) {
        dht->stats.refused_sealing++;
        return;
    }
    if (admit_stranger(dht, asked, now))
        answer_request(dht, &request, asked, now);
}

void dht_receive_request(struct dht *dht, const struct endpoint *from,
                         const struct datagram_head *head, struct bytes_view datagram,
                         struct now now)
{
    uint8_t message[DATAGRAM_SIZE_MAX];
    size_t size;
    struct dht_request request;
    struct asked asked = {.from = from, .head = head, .size = datagram.size};
    asked.has_token = token_is_valid(&dht->token_keys, &from->address, head->token);
    if (!rate_allows(dht, &from->address, false, now)) {
        dht->stats.refused_rate++;
        return;
    }
    bool is_own = dht_key_equal(&head->dht_key, &dht->config.identity->dht_key);
    if (head->kind == DATAGRAM_KNOCK) {
        if (is_own)
            dht_knock_returned(dht, &head->transaction);
        else
            answer_knock(dht, &asked, datagram, now);
        return;
    }
    if (is_own || !find_key(dht, &asked, now))
        return;
    if (!datagram_open(datagram.data, datagram.size, &asked.key, message, &size)) {
        dht->stats.refused_sealing++;
        answer_other_pool(dht, &asked, now);
        return;
    }
    if (!dht_request_decode(message, size, &request)) {
        dht->stats.refused_sealing++;
        return;
    }
    answer_request(dht, &request, &asked, now);
    struct contact contact = {.key = head->dht_key, .endpoint = *from};
    if (!asked.has_token || (request.flags & DHT_CAN_BE_REACHED) == 0)
        return;
    node_id_of(&head->sign_key, head->pow_nonce, &contact.id);
    probe(dht, &contact, now);
}
