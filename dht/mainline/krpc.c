#include "dht/mainline/krpc.h"

#include <string.h>
#include "dht/mainline/bencode.h"

// Bencode requires the keys in this order.
void krpc_query_encode(const struct krpc_query *query, struct buffer *out)
{
    write_text(out, "d1:ad2:id");
    bencode_write_string(out, query->id.bytes, MAINLINE_ID_SIZE);
    write_text(out, "9:info_hash");
    bencode_write_string(out, query->info_hash.bytes, MAINLINE_ID_SIZE);
    if (query->token != nullptr) {
        write_text(out, "4:port");
        bencode_write_integer(out, query->port);
        write_text(out, "5:token");
        bencode_write_string(out, query->token->bytes, query->token->size);
    }
    write_text(out, query->token != nullptr ? "e1:q13:announce_peer" : "e1:q9:get_peers");
    write_text(out, "2:roi1e1:t");
    bencode_write_string(out, query->transaction.bytes, sizeof query->transaction.bytes);
    write_text(out, "1:y1:qe");
}

// A reader of the string with this key; an empty one if there is none.
static struct reader find_string(const struct bencode *dictionary, const char *key)
{
    struct bencode value;
    if (!bencode_find(dictionary, key, BENCODE_STRING, &value))
        return reader_init(nullptr, 0);
    return reader_init(value.content.data, value.content.size);
}

// Copies the string with this key. False unless it has this size.
static bool copy_string(const struct bencode *dictionary, const char *key, void *out, size_t size)
{
    struct reader reader = find_string(dictionary, key);
    read_bytes(&reader, out, size);
    return reader_is_done(&reader);
}

static void read_token(const struct bencode *result, struct krpc_token *token)
{
    struct reader reader = find_string(result, "token");
    token->size = reader.left <= KRPC_TOKEN_SIZE_MAX ? (uint8_t)reader.left : 0;
    read_bytes(&reader, token->bytes, token->size);
}

static void read_nodes(const struct bencode *result, struct krpc_answer *answer)
{
    struct reader reader = find_string(result, "nodes");
    if (reader.left % MAINLINE_NODE_SIZE != 0)
        return;
    while (reader.left > 0 && answer->nodes_count < KRPC_NODES_MAX)
        answer->nodes[answer->nodes_count++] = mainline_node_read(&reader);
}

static void read_values(const struct bencode *result, struct krpc_answer *answer)
{
    struct bencode values;
    struct bencode value;
    if (!bencode_find(result, "values", BENCODE_LIST, &values))
        return;
    while (answer->values_count < KRPC_VALUES_MAX && bencode_take(&values, &value)) {
        struct reader reader = reader_init(value.content.data, value.content.size);
        if (value.kind == BENCODE_STRING && reader.left == MAINLINE_ENDPOINT_SIZE)
            answer->values[answer->values_count++] = mainline_endpoint_read(&reader);
    }
}

bool krpc_answer_decode(const void *data, size_t size, struct krpc_answer *answer)
{
    struct bencode message;
    struct bencode type;
    struct bencode result;
    memset(answer, 0, sizeof *answer);
    if (size > KRPC_SIZE_MAX || !bencode_decode(data, size, &message) ||
        message.kind != BENCODE_DICTIONARY || !bencode_find(&message, "y", BENCODE_STRING, &type) ||
        !copy_string(&message, "t", answer->transaction.bytes, sizeof answer->transaction.bytes))
        return false;
    answer->is_error = bencode_is_text(&type, "e");
    if (answer->is_error)
        return true;
    if (!bencode_is_text(&type, "r") || !bencode_find(&message, "r", BENCODE_DICTIONARY, &result) ||
        !copy_string(&result, "id", answer->id.bytes, MAINLINE_ID_SIZE))
        return false;
    struct reader seen_as = find_string(&message, "ip");
    if (seen_as.left == MAINLINE_ENDPOINT_SIZE)
        answer->seen_as = mainline_endpoint_read(&seen_as).address;
    read_token(&result, &answer->token);
    read_nodes(&result, answer);
    read_values(&result, answer);
    return true;
}
