#include "tests/support/mainline_model.h"

#include <stdlib.h>
#include <string.h>
#include "dht/mainline/bencode.h"
#include "node/base/memory.h"
#include "node/base/collections/sorted.h"

#define BUCKET       8
#define SPY_BITS     120 // that a spy's id shares with its key
#define PHANTOM_BITS 10
#define NODES_MAX    24 // in one answer, as is the next
#define VALUES_MAX   400
#define VALUES_FULL  90 // with NODES_MAX nodes, just below 1,500 bytes

// The content of an answer to get_peers.
struct content {
    struct mainline_node nodes[NODES_MAX];
    size_t nodes_count;
    struct endpoint values[VALUES_MAX];
    size_t values_count;
};

struct range {
    size_t first;
    size_t count;
};

bool model_query_decode(const void *data, size_t size, struct model_query *query)
{
    struct bencode message, arguments, method, value;
    *query = (struct model_query){};
    if (!bencode_decode(data, size, &message) || message.kind != BENCODE_DICTIONARY ||
        !bencode_find(&message, "ro", BENCODE_INTEGER, &value) || value.integer != 1 ||
        !bencode_find(&message, "q", BENCODE_STRING, &method) ||
        !bencode_find(&message, "a", BENCODE_DICTIONARY, &arguments) ||
        !bencode_find(&message, "t", BENCODE_STRING, &value))
        return false;
    query->transaction = value.content;
    if (!bencode_find(&arguments, "info_hash", BENCODE_STRING, &value) ||
        value.content.size != MAINLINE_ID_SIZE)
        return false;
    memcpy(query->info_hash.bytes, value.content.data, MAINLINE_ID_SIZE);
    if (bencode_find(&arguments, "token", BENCODE_STRING, &value))
        query->token = value.content;
    if (bencode_find(&arguments, "port", BENCODE_INTEGER, &value))
        query->port = (uint16_t)value.integer;
    query->is_announce = bencode_is_text(&method, "announce_peer");
    return query->is_announce || bencode_is_text(&method, "get_peers");
}

// In networks that no test gives to a host.
static struct endpoint false_endpoint(const struct mainline_model *model)
{
    uint8_t bytes[4];
    env_random_bytes(model->env, bytes, sizeof bytes);
    bytes[0] = 101 + bytes[0] % 26;
    return (struct endpoint){ip_v4(bytes), 6881};
}

// One in four is in a network of the victim, or is multicast.
static struct endpoint hostile_endpoint(const struct mainline_model *model)
{
    static const uint8_t inside[][2] = {{10, 0},    {127, 0},  {192, 168}, {172, 16},
                                        {169, 254}, {100, 64}, {224, 0},   {0, 0}};
    const size_t count = sizeof inside / sizeof inside[0];
    struct endpoint endpoint = false_endpoint(model);
    size_t i = (size_t)env_random_below(model->env, 4 * count);
    if (i < count)
        memcpy(endpoint.address.bytes, inside[i], sizeof inside[i]);
    return endpoint;
}

void mainline_model_init(struct mainline_model *model, const struct env *env, size_t count)
{
    *model = (struct mainline_model){.env = env,
                                     .nodes = memory_new(count, sizeof(struct model_node)),
                                     .by_id = memory_new(count, sizeof(struct model_node *))};
    for (size_t i = 0; i < MODEL_DECOYS; i++)
        model->decoys[i] = false_endpoint(model);
}

void mainline_model_clear(struct mainline_model *model)
{
    for (size_t i = 0; i < model->count; i++)
        free(model->nodes[i].stored);
    free(model->nodes);
    free(model->by_id);
}

struct model_node *mainline_model_add(struct mainline_model *model, const struct endpoint *endpoint,
                                      enum model_role role, bool is_valid)
{
    struct model_node *node = &model->nodes[model->count];
    *node = (struct model_node){.node.endpoint = *endpoint, .role = role};
    env_random_bytes(model->env, node->node.id.bytes, MAINLINE_ID_SIZE);
    if (is_valid)
        mainline_id_bind(&node->node.id, &endpoint->address);
    model->by_id[model->count++] = node;
    return node;
}

static unsigned shared_bits(const struct mainline_id *a, const struct mainline_id *b)
{
    unsigned bits = 0;
    while (bits < 8 * MAINLINE_ID_SIZE &&
           ((a->bytes[bits / 8] ^ b->bytes[bits / 8]) & (0x80 >> bits % 8)) == 0)
        bits++;
    return bits;
}

// A liar cannot answer from an address that fits the key, but can name one.
static struct mainline_node phantom(const struct mainline_model *model,
                                    const struct mainline_id *key)
{
    struct mainline_node node = {.id = *key};
    do {
        node.endpoint = false_endpoint(model);
        mainline_id_bind(&node.id, &node.endpoint.address);
    } while (shared_bits(&node.id, key) < PHANTOM_BITS);
    return node;
}

static int compare_ids(const void *left, const void *right)
{
    const struct model_node *const *a = left;
    const struct model_node *const *b = right;
    return memcmp((*a)->node.id.bytes, (*b)->node.id.bytes, MAINLINE_ID_SIZE);
}

void mainline_model_aim(struct mainline_model *model, const struct mainline_id *keys, size_t count)
{
    size_t spies = 0;
    model->keys_count = count;
    for (size_t i = 0; i < count; i++) {
        model->keys[i] = keys[i];
        for (size_t n = 0; n < MODEL_PHANTOMS; n++)
            model->phantoms[i][n] = phantom(model, &keys[i]);
    }
    for (size_t i = 0; i < model->count && count > 0; i++) {
        if (model->nodes[i].role == MODEL_SPY)
            memcpy(model->nodes[i].node.id.bytes, keys[spies++ % count].bytes, SPY_BITS / 8);
    }
    qsort(model->by_id, model->count, sizeof(struct model_node *), compare_ids);
}

struct prefix {
    const struct mainline_id *key;
    unsigned bits;
    bool is_end; // search for the end of the ids with this prefix, not their beginning
};

static bool is_before(const void *item, const void *context)
{
    const struct mainline_id *id = &(*(const struct model_node *const *)item)->node.id;
    const struct prefix *prefix = context;
    if (shared_bits(id, prefix->key) >= prefix->bits)
        return prefix->is_end;
    return memcmp(id->bytes, prefix->key->bytes, MAINLINE_ID_SIZE) < 0;
}

// The part of by_id that shares this many bits with the key.
static struct range range_of(const struct mainline_model *model, const struct mainline_id *key,
                             unsigned bits)
{
    const size_t size = sizeof(struct model_node *);
    const struct prefix begin = {key, bits, false}, end = {key, bits, true};
    size_t first = sorted_index(&begin, model->by_id, model->count, size, is_before);
    return (struct range){first,
                          sorted_index(&end, model->by_id, model->count, size, is_before) - first};
}

// Adds the nodes of the range that are not in `inner`, as far as a bucket has room.
static void name_some(const struct mainline_model *model, struct range range, struct range inner,
                      size_t offset, struct content *content)
{
    size_t count = range.count - inner.count;
    size_t wanted = BUCKET - content->nodes_count < count ? BUCKET - content->nodes_count : count;
    for (size_t i = 0; i < wanted; i++) {
        size_t at = range.first + (offset + i * count / wanted) % count;
        at += at >= inner.first ? inner.count : 0;
        content->nodes[content->nodes_count++] = model->by_id[at]->node;
    }
}

static void name_nodes(const struct mainline_model *model, const struct model_node *node,
                       const struct mainline_id *key, struct content *content)
{
    size_t offset = (size_t)(node - model->nodes);
    unsigned bits = shared_bits(&node->node.id, key) + 1;
    struct range inner = {};
    for (bits = bits < 32 ? bits : 32; content->nodes_count < BUCKET; bits--) {
        struct range range = range_of(model, key, bits);
        name_some(model, range, inner, offset, content);
        inner = range;
        if (bits == 0)
            return;
    }
}

static void name_stored(const struct model_node *node, const struct mainline_id *key,
                        struct mono_time now, struct content *content)
{
    for (size_t i = 0; i < node->stored_count && content->values_count < KRPC_VALUES_MAX; i++) {
        const struct model_announcement *stored = &node->stored[i];
        if (stored->until.ms > now.ms && memcmp(&stored->info_hash, key, sizeof *key) == 0)
            content->values[content->values_count++] = stored->endpoint;
    }
}

static void forge(const struct mainline_model *model, const struct mainline_id *key,
                  struct content *content)
{
    for (size_t i = 0; i < model->keys_count; i++) {
        for (size_t n = 0; n < BUCKET && memcmp(&model->keys[i], key, sizeof *key) == 0; n++)
            content->nodes[content->nodes_count++] =
                model->phantoms[i][env_random_below(model->env, MODEL_PHANTOMS)];
    }
    while (content->values_count < KRPC_VALUES_MAX)
        content->values[content->values_count++] = hostile_endpoint(model);
}

static void bloat(const struct mainline_model *model, const struct mainline_id *key,
                  struct content *content)
{
    size_t values = env_random_below(model->env, 2) == 0 ? VALUES_FULL : VALUES_MAX;
    while (content->nodes_count < NODES_MAX)
        content->nodes[content->nodes_count++] =
            (struct mainline_node){*key, hostile_endpoint(model)};
    while (content->values_count < values)
        content->values[content->values_count++] = hostile_endpoint(model);
}

static void fill(const struct mainline_model *model, const struct model_node *node,
                 const struct mainline_id *key, struct mono_time now, struct content *content)
{
    switch (node->role) {
    case MODEL_HONEST:
    case MODEL_DEAD:
    case MODEL_DROPPER:
        name_nodes(model, node, key, content);
        name_stored(node, key, now, content);
        return;
    case MODEL_SPY:
        name_some(model, range_of(model, key, SPY_BITS), (struct range){},
                  (size_t)(node - model->nodes), content);
        memcpy(content->values, model->decoys, sizeof model->decoys);
        content->values_count = MODEL_DECOYS;
        return;
    case MODEL_FORGER:
        forge(model, key, content);
        return;
    case MODEL_BLOATER:
        bloat(model, key, content);
        return;
    }
}

void model_node_store(struct model_node *node, const struct model_announcement *announcement)
{
    size_t kept = 0;
    for (size_t i = 0; i < node->stored_count; i++) {
        const struct model_announcement *old = &node->stored[i];
        bool is_renewed = endpoint_equal(&old->endpoint, &announcement->endpoint) &&
                          memcmp(&old->info_hash, &announcement->info_hash, MAINLINE_ID_SIZE) == 0;
        if (!is_renewed && old->until.ms > announcement->until.ms - MODEL_KEEP_MS)
            node->stored[kept++] = *old;
    }
    node->stored = memory_grow(node->stored, kept, &node->stored_capacity, sizeof *announcement);
    node->stored[kept] = *announcement;
    node->stored_count = kept + 1;
}

// Depends on the node, the address that asks and the key.
static uint32_t token_of(const struct model_node *node, const struct ip *from,
                         const struct mainline_id *key)
{
    uint32_t token = 0;
    for (size_t i = 0; i < 4; i++)
        token = token << 8 | (uint8_t)(node->node.endpoint.address.bytes[i] + 3 * from->bytes[i] +
                                       key->bytes[i]);
    return token + node->node.endpoint.port;
}

static void write_content(const struct content *content, uint32_t token, struct buffer *out)
{
    write_format(out, "5:nodes%zu:", content->nodes_count * MAINLINE_NODE_SIZE);
    for (size_t i = 0; i < content->nodes_count; i++)
        mainline_node_write(out, &content->nodes[i]);
    write_text(out, "5:token");
    bencode_write_string(out, &token, sizeof token);
    if (content->values_count == 0)
        return;
    write_text(out, "6:valuesl");
    for (size_t i = 0; i < content->values_count; i++) {
        write_text(out, "6:");
        mainline_endpoint_write(out, &content->values[i]);
    }
    write_text(out, "e");
}

bool mainline_model_answer(struct mainline_model *model, struct model_node *node,
                           const struct model_arrival *arrival, struct buffer *out)
{
    struct model_query query;
    if (!model_query_decode(arrival->bytes.data, arrival->bytes.size, &query))
        return false;
    uint32_t token = token_of(node, &arrival->from.address, &query.info_hash);
    bool has_token =
        query.token.size == sizeof token && memcmp(query.token.data, &token, sizeof token) == 0;
    node->get_peers += !query.is_announce;
    node->announces += has_token;
    if (node->role == MODEL_DEAD || query.is_announce != has_token)
        return false;
    write_text(out, "d");
    if (!model->omits_ip) {
        write_text(out, "2:ip6:");
        mainline_endpoint_write(out, &arrival->from);
    }
    write_text(out, "1:rd2:id");
    bencode_write_string(out, node->node.id.bytes, MAINLINE_ID_SIZE);
    if (!query.is_announce) {
        struct content content = {};
        fill(model, node, &query.info_hash, arrival->at, &content);
        write_content(&content, token, out);
    } else if (node->role == MODEL_HONEST) {
        model_node_store(node,
                         &(struct model_announcement){query.info_hash,
                                                      {arrival->from.address, query.port},
                                                      mono_after(arrival->at, MODEL_KEEP_MS)});
    }
    write_text(out, "e1:t");
    bencode_write_string(out, query.transaction.data, query.transaction.size);
    write_text(out, "1:y1:re");
    return true;
}
