// Any bytes as a datagram, and as the message that was sealed in one: what decodes encodes to what
// decodes to the same again. An engine gets them as a knock and as the answer to one, which any
// member of the pool can seal: it never sends more than it got.
#include <assert.h>
#include <sodium.h>
#include <string.h>
#include "dht/kademlia/datagram.h"
#include "dht/kademlia/dht.h"
#include "dht/kademlia/routing_table.h"
#include "tests/support/seeded.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void try_datagram(const uint8_t *data, size_t size)
{
    static const struct pair_key key = {{1}};
    struct datagram_head head;
    uint8_t message[DATAGRAM_SIZE_MAX];
    size_t message_size;
    datagram_head_decode(data, size, &head);
    datagram_open(data, size, &key, message, &message_size);
}

static void try_request(const uint8_t *data, size_t size)
{
    struct dht_request request;
    struct dht_request again;
    uint8_t bytes[2 * MESSAGE_SIZE_MAX];
    if (!dht_request_decode(data, size, &request))
        return;
    struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
    dht_request_encode(&request, &out);
    assert(!out.failed && dht_request_decode(bytes, out.size, &again));
    assert(again.method == request.method && again.flags == request.flags);
    assert(hash_equal(&again.key, &request.key) && again.port == request.port);
    assert(again.value.size == request.value.size);
}

static void try_answer(const uint8_t *data, size_t size)
{
    struct dht_answer answer;
    struct dht_answer again;
    uint8_t bytes[2 * MESSAGE_SIZE_MAX];
    if (!dht_answer_decode(data, size, &answer))
        return;
    struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
    bool is_encoded = dht_answer_encode(&answer, MESSAGE_SIZE_MAX, &out);
    assert(is_encoded && dht_answer_decode(bytes, out.size, &again));
    assert(again.status == answer.status && again.token == answer.token);
    assert(again.nodes_count <= answer.nodes_count);
}

static void try_saved(const uint8_t *data, size_t size)
{
    struct contact contacts[4];
    size_t count;
    if (routing_contacts_decode(data, size, contacts, 4, &count))
        assert(count <= 4);
}

// An engine, and what it has sent since the last input.
struct door {
    struct env env;
    struct dht *dht;
    struct pair_key key;
    struct datagram_head sent;
    size_t sent_size;
};

static const struct endpoint outside = {{IP_V4, {99, 1, 1, 1}}, 8400};
static const struct now now = {{1000}, {INT64_C(1700000000000)}};

static void on_send(void *context, const struct endpoint *to, const uint8_t *data, size_t size)
{
    struct door *door = context;
    bool is_decoded = datagram_head_decode(data, size, &door->sent);
    assert(is_decoded && endpoint_equal(to, &outside));
    door->sent_size += size;
}

// Returns the size of the sealed datagram.
static size_t deliver(struct door *door, const struct datagram_head *head, const uint8_t *data,
                      size_t size)
{
    uint8_t bytes[DATAGRAM_SIZE_MAX];
    struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
    door->sent_size = 0;
    if (datagram_seal(head, &(struct datagram_sealing){&door->key, &door->env, 0}, data, size,
                      &out))
        dht_receive(door->dht, &outside, bytes, out.size, now);
    return out.size;
}

static void try_knocks(const uint8_t *data, size_t size)
{
    static const struct dht_events events = {.send = on_send};
    static const struct membership membership; // any nonce solves its puzzle
    static struct identity identity;
    struct seeded seeded = {1};
    struct door door = {.env = seeded_env(&seeded)};
    if (hash_is_zero(&identity.id.hash) && sodium_init() >= 0) {
        identity_begin(&identity, &door.env);
        identity_search(&identity, 0, 1);
    }
    const struct dht_config config = {.identity = &identity,
                                      .membership = &membership,
                                      .events = &events,
                                      .context = &door,
                                      .has_ipv4 = true,
                                      .records_max = 1};
    door.dht = dht_new(&door.env, &config, now);
    knock_key_derive(&membership, &door.key);
    dht_receive(door.dht, &outside, data, size, now);
    assert(door.sent_size <= size);
    size_t sealed = deliver(&door, &(struct datagram_head){.kind = DATAGRAM_KNOCK}, data, size);
    assert(door.sent_size <= sealed);
    dht_knock(door.dht, &outside, now);
    const struct datagram_head answer = {.kind = DATAGRAM_ANSWER,
                                         .transaction = door.sent.transaction};
    deliver(&door, &answer, data, size);
    assert(door.sent_size <= DATAGRAM_SIZE_MAX); // a PING, to an address that has got our knock
    dht_free(door.dht);
    seeded_env_clear(&door.env);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    try_datagram(data, size);
    try_request(data, size);
    try_answer(data, size);
    try_saved(data, size);
    try_knocks(data, size);
    return 0;
}
