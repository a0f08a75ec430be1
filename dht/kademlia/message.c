#include "dht/kademlia/message.h"

#include <assert.h>
#include <msgpack.h>
#include <string.h>
#include "dht/transport/envelope.h"

#define NODE_IPV4_SIZE 46
#define NODE_IPV6_SIZE 58

void dht_request_encode(const struct dht_request *request, struct buffer *out)
{
    msgpack_packer packer;
    bool has_key = !hash_is_zero(&request->key);
    msgpack_packer_init(&packer, out, envelope_append);
    msgpack_pack_array(&packer, 5);
    msgpack_pack_unsigned_int(&packer, request->method);
    msgpack_pack_unsigned_int(&packer, request->flags);
    envelope_pack_bytes(&packer, request->key.bytes, has_key ? sizeof request->key.bytes : 0);
    msgpack_pack_uint16(&packer, request->port);
    envelope_pack_bytes(&packer, request->value.data, request->value.size);
}

static void pack_nodes(msgpack_packer *packer, const struct dht_answer *answer,
                       enum ip_family family)
{
    struct buffer nodes = BUFFER_ON_STACK(MESSAGE_NODES_MAX * NODE_IPV6_SIZE);
    for (size_t i = 0; i < answer->nodes_count; i++) {
        const struct hint *hint = &answer->nodes[i];
        if (hint->endpoint.address.family != family)
            continue;
        write_u64_be(&nodes, hint->id_start.value);
        write_bytes(&nodes, hint->key.bytes, sizeof hint->key.bytes);
        endpoint_write(&hint->endpoint, &nodes);
    }
    assert(!nodes.failed);
    envelope_pack_bytes(packer, nodes.data, nodes.size);
}

static void encode_answer(const struct dht_answer *answer, struct buffer *out)
{
    msgpack_packer packer;
    struct buffer requester = BUFFER_ON_STACK(18);
    endpoint_write(&answer->requester, &requester);
    msgpack_packer_init(&packer, out, envelope_append);
    msgpack_pack_array(&packer, 7);
    msgpack_pack_unsigned_int(&packer, answer->status);
    msgpack_pack_uint64(&packer, answer->token);
    envelope_pack_bytes(&packer, requester.data, requester.size);
    envelope_pack_bytes(&packer, answer->record.data, answer->record.size);
    pack_nodes(&packer, answer, IP_V4);
    pack_nodes(&packer, answer, IP_V6);
    msgpack_pack_array(&packer, answer->values_count);
    for (size_t i = 0; i < answer->values_count; i++)
        envelope_pack_bytes(&packer, answer->values[i].data, answer->values[i].size);
}

// Removes at least `excess` bytes from the answer, as far as possible. False if nothing is left to
// remove.
static bool shorten(struct dht_answer *answer, size_t excess)
{
    if (answer->nodes_count > 0) {
        size_t dropped = (excess + NODE_IPV6_SIZE - 1) / NODE_IPV6_SIZE;
        answer->nodes_count -= dropped < answer->nodes_count ? dropped : answer->nodes_count;
        return true;
    }
    if (answer->values_count > 0) {
        answer->values_count--;
        return true;
    }
    bool had_record = answer->record.size > 0;
    answer->record.size = 0;
    return had_record;
}

bool dht_answer_encode(const struct dht_answer *answer, size_t size_max, struct buffer *out)
{
    struct dht_answer remainder = *answer;
    uint8_t bytes[4 * MESSAGE_SIZE_MAX];
    struct buffer encoded = buffer_init_fixed(bytes, sizeof bytes);
    for (encode_answer(&remainder, &encoded); encoded.size > size_max;
         encode_answer(&remainder, &encoded)) {
        if (!shorten(&remainder, encoded.size - size_max))
            return false;
        buffer_reset(&encoded);
    }
    assert(!encoded.failed);
    write_bytes(out, encoded.data, encoded.size);
    return !out->failed;
}

static bool is_padding(const uint8_t *data, size_t size)
{
    // True if all bytes are 0: the first is, and each equals the one before it.
    return size == 0 || (data[0] == 0 && memcmp(data, data + 1, size - 1) == 0);
}

// Opens the array and checks that only padding follows it.
static bool open_array(const void *data, size_t size, size_t count_min, struct reader *reader)
{
    size_t used;
    uint32_t count;
    if (size > MESSAGE_SIZE_MAX || !envelope_check(data, size, &used) ||
        !is_padding((const uint8_t *)data + used, size - used))
        return false;
    *reader = reader_init(data, used);
    return envelope_read_array(reader, &count) && count >= count_min;
}

static bool read_small(struct reader *reader, unsigned max, unsigned *value)
{
    uint64_t wide;
    bool is_right = envelope_read_uint(reader, max, &wide);
    *value = is_right ? (unsigned)wide : 0;
    return is_right;
}

bool dht_request_decode(const void *data, size_t size, struct dht_request *request)
{
    struct reader reader;
    struct bytes_view key;
    unsigned port;
    memset(request, 0, sizeof *request);
    if (!open_array(data, size, 5, &reader) || !read_small(&reader, UINT8_MAX, &request->method) ||
        !read_small(&reader, UINT8_MAX, &request->flags) ||
        !envelope_read_bytes(&reader, &key.data, &key.size) ||
        (key.size != 0 && key.size != sizeof request->key) ||
        !read_small(&reader, UINT16_MAX, &port))
        return false;
    if (key.size != 0)
        memcpy(&request->key, key.data, sizeof request->key);
    request->port = (uint16_t)port;
    return envelope_read_bytes(&reader, &request->value.data, &request->value.size);
}

static bool read_nodes(struct reader *message, enum ip_family family, struct dht_answer *answer)
{
    size_t node_size = family == IP_V4 ? NODE_IPV4_SIZE : NODE_IPV6_SIZE;
    struct bytes_view bytes;
    if (!envelope_read_bytes(message, &bytes.data, &bytes.size) || bytes.size % node_size != 0 ||
        bytes.size / node_size > MESSAGE_NODES_MAX)
        return false;
    struct reader reader = reader_init(bytes.data, bytes.size);
    while (reader.left > 0) {
        struct hint *hint = &answer->nodes[answer->nodes_count];
        hint->id_start.value = read_u64_be(&reader);
        read_bytes(&reader, hint->key.bytes, sizeof hint->key.bytes);
        hint->endpoint = endpoint_read(&reader, family);
        // An IPv4-mapped address does not belong to the IPv6 list.
        answer->nodes_count += hint->endpoint.port != 0 && hint->endpoint.address.family == family;
    }
    return true;
}

static bool read_requester(struct reader *message, struct endpoint *requester)
{
    struct bytes_view bytes;
    if (!envelope_read_bytes(message, &bytes.data, &bytes.size) ||
        (bytes.size != 0 && bytes.size != 6 && bytes.size != 18))
        return false;
    struct reader reader = reader_init(bytes.data, bytes.size);
    if (bytes.size != 0)
        *requester = endpoint_read(&reader, bytes.size == 6 ? IP_V4 : IP_V6);
    return true;
}

static bool read_values(struct reader *reader, struct dht_answer *answer)
{
    uint32_t count;
    if (!envelope_read_array(reader, &count) || count > MESSAGE_VALUES_MAX)
        return false;
    for (uint32_t i = 0; i < count; i++) {
        if (!envelope_read_bytes(reader, &answer->values[i].data, &answer->values[i].size))
            return false;
    }
    answer->values_count = count;
    return true;
}

bool dht_answer_decode(const void *data, size_t size, struct dht_answer *answer)
{
    struct reader reader;
    memset(answer, 0, sizeof *answer);
    return open_array(data, size, 7, &reader) && read_small(&reader, UINT8_MAX, &answer->status) &&
           envelope_read_uint(&reader, UINT64_MAX, &answer->token) &&
           read_requester(&reader, &answer->requester) &&
           envelope_read_bytes(&reader, &answer->record.data, &answer->record.size) &&
           read_nodes(&reader, IP_V4, answer) && read_nodes(&reader, IP_V6, answer) &&
           read_values(&reader, answer);
}
