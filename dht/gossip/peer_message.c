#include "dht/gossip/peer_message.h"

#include <assert.h>
#include <msgpack.h>
#include <string.h>
#include "dht/transport/envelope.h"
#include "dht/transport/transport.h"
#include "dht/transport/record.h"
#include "node/coin/pow/sha256.h"

#define HASH_SIZE    sizeof(struct hash256)
#define ELEMENTS_MAX 10
// Room for the heads of all elements, and for elements of later versions.
#define ENVELOPE_SIZE_MAX 256

enum element {
    ELEMENT_END,
    ELEMENT_VERSION,
    ELEMENT_HEIGHT,
    ELEMENT_TIP,
    ELEMENT_WORK,
    ELEMENT_CAPABILITIES,
    ELEMENT_PORT,
    ELEMENT_TIME,
    ELEMENT_SWITCH,
    ELEMENT_OLDEST,
    ELEMENT_BLOCKS,
    ELEMENT_REQUEST,
    ELEMENT_MAX,
    ELEMENT_FROM,
    ELEMENT_IDS,
    ELEMENT_WANTED, // optional
    ELEMENT_SHARE,
    ELEMENT_BODY,
    ELEMENT_STEPS, // left out if 0
    ELEMENT_ITEMS,
    ELEMENT_BYE,
    ELEMENT_COIN,
    ELEMENT_IS_WANTED,
    ELEMENT_RECEIPT,
    ELEMENT_TEMPLATE,
};

enum element_kind { NUMBER, PORT, BYE, HASH, WORK, BYTES };

// Where an element is stored in struct peer_message.
static const struct {
    enum element_kind kind;
    size_t offset;
} elements[] = {
    [ELEMENT_VERSION] = {NUMBER, offsetof(struct peer_message, version)},
    [ELEMENT_HEIGHT] = {NUMBER, offsetof(struct peer_message, tip.height)},
    [ELEMENT_TIP] = {HASH, offsetof(struct peer_message, tip.id)},
    [ELEMENT_WORK] = {WORK, offsetof(struct peer_message, tip.work)},
    [ELEMENT_CAPABILITIES] = {NUMBER, offsetof(struct peer_message, capabilities)},
    [ELEMENT_PORT] = {PORT, offsetof(struct peer_message, port)},
    [ELEMENT_TIME] = {NUMBER, offsetof(struct peer_message, time)},
    [ELEMENT_SWITCH] = {NUMBER, offsetof(struct peer_message, switch_level)},
    [ELEMENT_OLDEST] = {NUMBER, offsetof(struct peer_message, tip.oldest)},
    [ELEMENT_BLOCKS] = {NUMBER, offsetof(struct peer_message, tip.level)},
    [ELEMENT_REQUEST] = {NUMBER, offsetof(struct peer_message, request)},
    [ELEMENT_MAX] = {NUMBER, offsetof(struct peer_message, max)},
    [ELEMENT_FROM] = {HASH, offsetof(struct peer_message, from)},
    [ELEMENT_IDS] = {BYTES, offsetof(struct peer_message, ids)},
    [ELEMENT_WANTED] = {HASH, offsetof(struct peer_message, wanted)},
    [ELEMENT_SHARE] = {BYTES, offsetof(struct peer_message, share)},
    [ELEMENT_BODY] = {BYTES, offsetof(struct peer_message, body)},
    [ELEMENT_STEPS] = {NUMBER, offsetof(struct peer_message, steps)},
    [ELEMENT_ITEMS] = {BYTES, offsetof(struct peer_message, items)},
    [ELEMENT_BYE] = {BYE, offsetof(struct peer_message, bye)},
    [ELEMENT_COIN] = {NUMBER, offsetof(struct peer_message, coin)},
    [ELEMENT_IS_WANTED] = {NUMBER, offsetof(struct peer_message, is_wanted)},
    [ELEMENT_RECEIPT] = {NUMBER, offsetof(struct peer_message, receipt)},
    [ELEMENT_TEMPLATE] = {BYTES, offsetof(struct peer_message, block_template)},
};

// Describes a message type; encoding and decoding use the same table.
struct shape {
    const char *label;
    enum peer_message_type answer;           // for a GET_ with a request number, else 0
    enum element elements[ELEMENTS_MAX + 1]; // terminated by ELEMENT_END
    uint32_t max_max;                        // highest value of ELEMENT_MAX; the lowest is 1
    uint32_t ids_min;
    uint32_t ids_max;
    size_t body_size_max;
    unsigned item_prefix; // size of the item's length field; 0: all items have item_size_max
    size_t item_size_max;
    size_t items_max;
    size_t size_max; // total of all elements
};

static const struct shape shapes[PEER_TYPES_END] = {
    [PEER_HELLO] = {.label = "hello",
                    .elements = {ELEMENT_VERSION, ELEMENT_HEIGHT, ELEMENT_TIP, ELEMENT_WORK,
                                 ELEMENT_CAPABILITIES, ELEMENT_PORT, ELEMENT_TIME, ELEMENT_SWITCH,
                                 ELEMENT_OLDEST, ELEMENT_BLOCKS},
                    .size_max = 2 * HASH_SIZE},
    [PEER_SHARE] = {.label = "share",
                    .elements = {ELEMENT_SHARE, ELEMENT_STEPS},
                    .size_max = CHAIN_SHARE_MAX},
    [PEER_LINK] = {.label = "link",
                   .elements = {ELEMENT_SHARE, ELEMENT_BODY, ELEMENT_STEPS},
                   .body_size_max = CHAIN_BODY_MAX,
                   .size_max = CHAIN_SHARE_MAX + CHAIN_BODY_MAX},
    [PEER_HAVE] = {.label = "have",
                   .elements = {ELEMENT_IDS},
                   .ids_min = 1,
                   .ids_max = PEER_IDS_MAX,
                   .size_max = PEER_IDS_MAX * HASH_SIZE},
    [PEER_WANT] = {.label = "want",
                   .elements = {ELEMENT_IDS},
                   .ids_min = 1,
                   .ids_max = PEER_IDS_MAX,
                   .size_max = PEER_IDS_MAX * HASH_SIZE},
    [PEER_GET_LINKS] = {.label = "get_links",
                        .answer = PEER_LINKS,
                        .elements = {ELEMENT_REQUEST, ELEMENT_MAX, ELEMENT_IDS},
                        .max_max = CHAIN_SKELETONS_MAX,
                        .ids_max = CHAIN_LOCATOR_MAX,
                        .size_max = CHAIN_LOCATOR_MAX * HASH_SIZE},
    [PEER_LINKS] = {.label = "links",
                    .elements = {ELEMENT_REQUEST, ELEMENT_FROM, ELEMENT_ITEMS},
                    .item_prefix = 2,
                    .item_size_max = CHAIN_SKELETON_MAX,
                    .items_max = CHAIN_SKELETONS_MAX,
                    .size_max = PEER_ANSWER_BYTES_MAX},
    [PEER_GET_HEADERS] = {.label = "get_headers",
                          .answer = PEER_HEADERS,
                          .elements = {ELEMENT_REQUEST, ELEMENT_MAX, ELEMENT_IDS, ELEMENT_WANTED},
                          .max_max = CHAIN_HEADERS_MAX,
                          .ids_max = CHAIN_LOCATOR_MAX,
                          .size_max = (CHAIN_LOCATOR_MAX + 1) * HASH_SIZE},
    [PEER_HEADERS] = {.label = "headers",
                      .elements = {ELEMENT_REQUEST, ELEMENT_ITEMS},
                      .item_size_max = CHAIN_HEADER_SIZE,
                      .items_max = CHAIN_HEADERS_MAX,
                      .size_max = CHAIN_HEADERS_MAX * CHAIN_HEADER_SIZE},
    [PEER_GET_BODIES] = {.label = "get_bodies",
                         .answer = PEER_BODIES,
                         .elements = {ELEMENT_REQUEST, ELEMENT_IDS},
                         .ids_min = 1,
                         .ids_max = PEER_GET_IDS_MAX,
                         .size_max = PEER_GET_IDS_MAX * HASH_SIZE},
    [PEER_BODIES] = {.label = "bodies",
                     .elements = {ELEMENT_REQUEST, ELEMENT_IDS, ELEMENT_ITEMS},
                     .ids_max = PEER_GET_IDS_MAX,
                     .item_prefix = 4,
                     .item_size_max = CHAIN_BODY_MAX,
                     .items_max = PEER_GET_IDS_MAX,
                     .size_max = PEER_ANSWER_BYTES_MAX},
    [PEER_GET_SHARES] = {.label = "get_shares",
                         .answer = PEER_SHARES,
                         .elements = {ELEMENT_REQUEST, ELEMENT_IDS},
                         .ids_min = 1,
                         .ids_max = PEER_GET_IDS_MAX,
                         .size_max = PEER_GET_IDS_MAX * HASH_SIZE},
    [PEER_SHARES] = {.label = "shares",
                     .elements = {ELEMENT_REQUEST, ELEMENT_ITEMS},
                     .item_prefix = 2,
                     .item_size_max = CHAIN_SHARE_MAX,
                     .items_max = PEER_GET_IDS_MAX,
                     .size_max = PEER_ANSWER_BYTES_MAX},
    [PEER_CHOKE] = {.label = "choke"},
    [PEER_UNCHOKE] = {.label = "unchoke"},
    [PEER_PEERS] = {.label = "peers",
                    .elements = {ELEMENT_ITEMS},
                    .item_prefix = 2,
                    .item_size_max = RECORD_SIZE_MAX,
                    .items_max = PEER_RECORDS_MAX,
                    .size_max = PEER_RECORDS_MAX * (2 + RECORD_SIZE_MAX)},
    [PEER_BLOCK] = {.label = "block",
                    .elements = {ELEMENT_SHARE, ELEMENT_BODY},
                    .body_size_max = PEER_BLOCK_SIZE_MAX,
                    .size_max = CHAIN_SHARE_MAX + PEER_BLOCK_SIZE_MAX},
    [PEER_AUX_BLOCK] = {.label = "aux_block",
                        .elements = {ELEMENT_SHARE, ELEMENT_BODY},
                        .body_size_max = PEER_AUX_SIZE_MAX,
                        .size_max = CHAIN_SHARE_MAX + PEER_AUX_SIZE_MAX},
    [PEER_BYE] = {.label = "bye", .elements = {ELEMENT_BYE}},
    [PEER_GET_LOOSE] = {.label = "get_loose", .answer = PEER_LOOSE, .elements = {ELEMENT_REQUEST}},
    [PEER_LOOSE] = {.label = "loose",
                    .elements = {ELEMENT_REQUEST, ELEMENT_IDS},
                    .ids_max = PEER_LOOSE_IDS_MAX,
                    .size_max = PEER_LOOSE_IDS_MAX * HASH_SIZE},
    [PEER_BORROW] = {.label = "borrow", .elements = {ELEMENT_COIN, ELEMENT_IS_WANTED}},
    [PEER_TEMPLATE] = {.label = "template",
                       .elements = {ELEMENT_COIN, ELEMENT_TEMPLATE},
                       .size_max = PEER_TEMPLATE_MAX},
    [PEER_HAND_OVER] = {.label = "hand_over",
                        .elements = {ELEMENT_REQUEST, ELEMENT_COIN, ELEMENT_BODY},
                        .body_size_max = PEER_HAND_OVER_MAX,
                        .size_max = PEER_HAND_OVER_MAX},
    [PEER_RECEIPT] = {.label = "receipt", .elements = {ELEMENT_REQUEST, ELEMENT_RECEIPT}},
    [PEER_EMPTY_BLOCK] = {.label = "empty_block",
                          .elements = {ELEMENT_BODY},
                          .body_size_max = PEER_HAND_OVER_MAX,
                          .size_max = PEER_HAND_OVER_MAX},
    [PEER_GET_AUX_IDS] = {.label = "get_aux_ids",
                          .elements = {ELEMENT_IDS},
                          .ids_max = PEER_IDS_MAX,
                          .size_max = PEER_IDS_MAX * HASH_SIZE},
    [PEER_AUX_IDS] = {.label = "aux_ids",
                      .elements = {ELEMENT_IDS, ELEMENT_ITEMS},
                      .ids_max = PEER_IDS_MAX,
                      .item_size_max = 1,
                      .items_max = PEER_IDS_MAX,
                      .size_max = PEER_IDS_MAX * (HASH_SIZE + 1)},
};

static_assert(CHAIN_SHARE_MAX + PEER_BLOCK_SIZE_MAX + ENVELOPE_SIZE_MAX == TRANSPORT_MESSAGE_MAX,
              "a block fits a message of a connection");
static_assert(CHAIN_BODY_MAX + HASH_SIZE + ENVELOPE_SIZE_MAX <= PEER_ANSWER_BYTES_MAX &&
                  2 + CHAIN_SHARE_MAX + ENVELOPE_SIZE_MAX <= PEER_ANSWER_BYTES_MAX &&
                  CHAIN_HEADERS_MAX * CHAIN_HEADER_SIZE + ENVELOPE_SIZE_MAX <=
                      PEER_ANSWER_BYTES_MAX &&
                  PEER_LOOSE_IDS_MAX * HASH_SIZE + ENVELOPE_SIZE_MAX <= PEER_ANSWER_BYTES_MAX,
              "an answer has room for what it must be able to bring");
static_assert(PEER_HELLO == TRANSPORT_TYPE_MIN, "types below are the connection's own");

// nullptr for unknown types.
static const struct shape *find_shape(unsigned type)
{
    return type >= PEER_HELLO && type < PEER_TYPES_END ? &shapes[type] : nullptr;
}

const char *peer_message_label(enum peer_message_type type)
{
    const struct shape *shape = find_shape(type);
    return shape == nullptr ? "unknown" : shape->label;
}

enum peer_message_type peer_message_answer(enum peer_message_type request)
{
    const struct shape *shape = find_shape(request);
    return shape == nullptr || shape->answer == 0 ? PEER_TYPES_END : shape->answer;
}

size_t peer_message_tokens(enum peer_message_type type, size_t size)
{
    const size_t bytes_per_token = 4096;
    const size_t block_bytes_per_token = 65536; // blocks are large, and honest nodes send them too
    if (type == PEER_HAVE || type == PEER_WANT)
        return size / sizeof(struct hash256);
    if (type == PEER_SHARE || type == PEER_LINK)
        return 1 + size / bytes_per_token;
    if (type == PEER_BLOCK || type == PEER_AUX_BLOCK)
        return 2 + size / block_bytes_per_token; // the share in front is also checked alone
    return type == PEER_CHOKE || type == PEER_UNCHOKE ? 1 : 0;
}

enum coin peer_block_coin(enum peer_message_type type)
{
    assert(type == PEER_BLOCK || type == PEER_AUX_BLOCK);
    return type == PEER_AUX_BLOCK ? COIN_AUX : COIN_OWN;
}

bool peer_answer_is_full(const struct peer_message *answer)
{
    const struct shape *shape = find_shape(answer->type);
    assert(shape != nullptr && shape->item_prefix != 0);
    size_t item = shape->item_prefix + shape->item_size_max + HASH_SIZE;
    return answer->items.size + answer->ids.size + item + PEER_ANSWER_OVERHEAD >
           PEER_ANSWER_BYTES_MAX;
}

const uint8_t *peer_item_header(enum peer_message_type type, const struct bytes_view *item)
{
    // From protocol version 2 on, shares have flags between the version and the header.
    bool has_flags = type == PEER_SHARES && item->size > 0 && item->data[0] != 1;
    size_t offset = type == PEER_HEADERS ? 0 : has_flags ? 2 : 1;
    return item->size < offset + CHAIN_HEADER_SIZE ? nullptr : item->data + offset;
}

bool peer_share_id(const struct bytes_view *share, struct hash256 *id)
{
    const uint8_t *header = peer_item_header(PEER_SHARES, share);
    if (header != nullptr)
        sha256d_80(header, id);
    return header != nullptr;
}

const char *peer_bye_text(enum peer_bye reason)
{
    switch (reason) {
    case PEER_BYE_STOPPING:
        return "the node is shutting down";
    case PEER_BYE_FULL:
        return "no free slot";
    case PEER_BYE_EVICTED:
        return "slot given to another peer";
    case PEER_BYE_BANNED:
        return "banned";
    case PEER_BYE_DUPLICATE:
        return "duplicate connection";
    case PEER_BYE_NOT_NEEDED:
        return "replaced by a closer peer";
    case PEER_BYE_UNKNOWN:
        break;
    }
    return "unknown reason";
}

size_t peer_message_size_max(uint8_t type)
{
    const struct shape *shape = find_shape(type);
    return shape == nullptr ? 0 : shape->size_max + ENVELOPE_SIZE_MAX;
}

size_t peer_ids_count(const struct bytes_view *ids)
{
    return ids->size / HASH_SIZE;
}

struct hash256 peer_id_at(const struct bytes_view *ids, size_t i)
{
    struct hash256 id;
    assert(i < peer_ids_count(ids));
    memcpy(id.bytes, ids->data + i * HASH_SIZE, HASH_SIZE);
    return id;
}

static bool next_item(const struct shape *shape, const struct bytes_view *items, size_t *offset,
                      struct bytes_view *item)
{
    struct reader reader = reader_init(items->data, items->size);
    read_view(&reader, *offset);
    item->size = shape->item_prefix == 0   ? shape->item_size_max
                 : shape->item_prefix == 2 ? read_u16(&reader)
                                           : read_u32(&reader);
    if (item->size == 0 || item->size > shape->item_size_max)
        return false;
    item->data = read_view(&reader, item->size);
    *offset = items->size - reader.left;
    return !reader.failed;
}

bool peer_item_next(const struct peer_message *message, size_t *offset, struct bytes_view *item)
{
    const struct shape *shape = find_shape(message->type);
    assert(shape != nullptr && shape->items_max > 0);
    return *offset < message->items.size && next_item(shape, &message->items, offset, item);
}

size_t peer_items_count(const struct peer_message *message)
{
    struct bytes_view item;
    size_t offset = 0;
    size_t count = 0;
    while (peer_item_next(message, &offset, &item))
        count++;
    return count;
}

void peer_item_write(enum peer_message_type type, const void *data, size_t size, struct buffer *out)
{
    const struct shape *shape = find_shape(type);
    assert(shape != nullptr && size > 0 && size <= shape->item_size_max);
    assert(shape->item_prefix != 0 || size == shape->item_size_max);
    if (shape->item_prefix == 2)
        write_u16(out, (uint16_t)size);
    if (shape->item_prefix == 4)
        write_u32(out, (uint32_t)size);
    write_bytes(out, data, size);
}

// BODIES and AUX_IDS must have as many items as ids.
static bool items_are_whole(const struct shape *shape, const struct peer_message *message)
{
    struct bytes_view item;
    size_t count = 0;
    for (size_t offset = 0; offset < message->items.size; count++) {
        if (count == shape->items_max || !next_item(shape, &message->items, &offset, &item))
            return false;
    }
    return shape->ids_max == 0 || count == peer_ids_count(&message->ids);
}

static void pack_element(msgpack_packer *packer, enum element element,
                         const struct peer_message *message)
{
    const void *value = (const uint8_t *)message + elements[element].offset;
    const struct bytes_view *bytes = value;
    uint8_t work[32];
    switch (elements[element].kind) {
    case NUMBER:
        msgpack_pack_uint32(packer, *(const uint32_t *)value);
        return;
    case PORT:
        msgpack_pack_uint16(packer, *(const uint16_t *)value);
        return;
    case BYE:
        msgpack_pack_unsigned_int(packer, *(const enum peer_bye *)value);
        return;
    case HASH:
        envelope_pack_bytes(packer, value, HASH_SIZE);
        return;
    case WORK:
        u256_to_bytes_le(value, work);
        envelope_pack_bytes(packer, work, sizeof work);
        return;
    case BYTES:
        envelope_pack_bytes(packer, bytes->data, bytes->size);
        return;
    }
}

void peer_message_encode(const struct peer_message *message, struct buffer *out)
{
    const struct shape *shape = find_shape(message->type);
    msgpack_packer packer;
    assert(shape != nullptr);
    size_t count = 0;
    while (shape->elements[count] != ELEMENT_END &&
           (shape->elements[count] != ELEMENT_STEPS || message->steps != 0))
        count++;
    msgpack_packer_init(&packer, out, envelope_append);
    msgpack_pack_array(&packer, count);
    for (size_t i = 0; i < count; i++)
        pack_element(&packer, shape->elements[i], message);
}

struct shared_bytes *peer_message_pack(const struct peer_message *message)
{
    struct shared_bytes *bytes = nullptr;
    struct buffer out = buffer_init(peer_message_size_max((uint8_t)message->type));
    peer_message_encode(message, &out);
    if (!out.failed)
        bytes = shared_bytes_new(out.data, out.size);
    buffer_clear(&out);
    return bytes;
}

static bool is_size_allowed(const struct shape *shape, enum element element,
                            const struct peer_message *message)
{
    size_t ids = peer_ids_count(&message->ids);
    if (element == ELEMENT_IDS)
        return message->ids.size % HASH_SIZE == 0 && ids >= shape->ids_min && ids <= shape->ids_max;
    if (element == ELEMENT_SHARE)
        return message->share.size > 0 && message->share.size <= CHAIN_SHARE_MAX;
    if (element == ELEMENT_TEMPLATE)
        return message->block_template.size <= PEER_TEMPLATE_MAX;
    if (element == ELEMENT_BODY)
        return message->body.size > 0 && message->body.size <= shape->body_size_max;
    return message->items.size <= shape->size_max && items_are_whole(shape, message);
}

static bool get_element(struct reader *reader, enum element element, const struct shape *shape,
                        struct peer_message *message)
{
    void *value = (uint8_t *)message + elements[element].offset;
    struct bytes_view *bytes = value;
    struct bytes_view hash;
    uint64_t number;
    switch (elements[element].kind) {
    case NUMBER:
        if (!envelope_read_uint(reader, UINT32_MAX, &number))
            return false;
        *(uint32_t *)value = (uint32_t)number;
        return element != ELEMENT_MAX || (number >= 1 && number <= shape->max_max);
    case PORT:
        if (!envelope_read_uint(reader, UINT16_MAX, &number))
            return false;
        *(uint16_t *)value = (uint16_t)number;
        return true;
    case BYE:
        if (!envelope_read_uint(reader, UINT64_MAX, &number))
            return false;
        message->bye = number < PEER_BYE_UNKNOWN ? (enum peer_bye)number : PEER_BYE_UNKNOWN;
        return true;
    case HASH:
    case WORK:
        if (!envelope_read_bytes(reader, &hash.data, &hash.size) || hash.size != HASH_SIZE)
            return false;
        if (element == ELEMENT_WORK)
            message->tip.work = u256_from_bytes_le(hash.data);
        else
            memcpy(value, hash.data, HASH_SIZE);
        return true;
    case BYTES:
        return envelope_read_bytes(reader, &bytes->data, &bytes->size) &&
               is_size_allowed(shape, element, message);
    }
    return false;
}

bool peer_message_decode(uint8_t type, const void *data, size_t size, struct peer_message *message)
{
    const struct shape *shape = find_shape(type);
    struct reader reader = reader_init(data, size);
    size_t used;
    uint32_t count;
    memset(message, 0, sizeof *message);
    if (shape == nullptr || size > peer_message_size_max(type) ||
        !envelope_check(data, size, &used) || used != size || !envelope_read_array(&reader, &count))
        return false;
    message->type = (enum peer_message_type)type;
    for (size_t i = 0; shape->elements[i] != ELEMENT_END; i++) {
        enum element element = shape->elements[i];
        bool is_optional = element == ELEMENT_WANTED || element == ELEMENT_STEPS;
        if (i < count ? !get_element(&reader, element, shape, message) : !is_optional)
            return false;
    }
    return true;
}
