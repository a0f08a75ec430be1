#include "tests/sim/search/alter.h"

#include <stdlib.h>
#include <string.h>
#include "dht/gossip/peer_message.h"
#include "node/base/memory.h"
#include "sharechain/rules/share.h"
#include "tests/sim/work_model.h"

#define LIST_MAX (2 * PEER_ANSWER_BYTES_MAX)

struct field {
    const char *name;
    size_t offset, size;
};

// clang-format off
#define FIELD(type, name) {#name, offsetof(struct type, name), sizeof((struct type *)nullptr)->name}
// clang-format on

static const struct field share_fields[ALTER_FIELDS] = {
    FIELD(share, info.body_root),
    FIELD(share, info.anchor),
    FIELD(share, header),
    FIELD(share, coinbase_value),
    FIELD(share, extranonce),
    FIELD(share, branch.hashes[0]),
    FIELD(share, aux_work.value),
    FIELD(share, aux_work.prev),
    FIELD(share, info.link_height),
    FIELD(share, info.time),
    FIELD(share, info.link_bits),
    FIELD(share, info.grain_shift),
    FIELD(share, info.node_tag),
    FIELD(share, info.payout_script.bytes[5]),
    {"is_early", offsetof(struct share, is_early), 0}, // size 0: a bool
    {"has_witness", offsetof(struct share, has_witness), 0},
};

static const struct field elements[] = {
    FIELD(peer_message, request),      FIELD(peer_message, max),
    FIELD(peer_message, version),      FIELD(peer_message, capabilities),
    FIELD(peer_message, port),         FIELD(peer_message, time),
    FIELD(peer_message, switch_level), FIELD(peer_message, tip.id),
    FIELD(peer_message, tip.height),   FIELD(peer_message, tip.work),
    FIELD(peer_message, tip.oldest),   FIELD(peer_message, tip.level),
    FIELD(peer_message, from),         FIELD(peer_message, wanted),
    FIELD(peer_message, steps),
};
#define ELEMENTS_COUNT (sizeof elements / sizeof elements[0])

const char *alter_field_name(int field)
{
    return share_fields[field].name;
}

static void flip_bit(struct random *random, uint8_t *bytes, size_t size)
{
    size_t at = random_below(random, size);
    work_model_spoil(bytes, size, at);
    bytes[at] ^= (uint8_t)(1u << random_below(random, 8));
}

static void alter_field(struct random *random, void *object, const struct field *field)
{
    uint8_t *bytes = (uint8_t *)object + field->offset;
    if (field->size == 0) {
        *bytes ^= 1;
        return;
    }
    switch (field->size == HEADER_SIZE ? 0 : random_below(random, 6)) {
    case 1:
        memset(bytes, 0, field->size);
        return;
    case 2:
        memset(bytes, 0xff, field->size);
        return;
    case 3:
        random_bytes(random, bytes, field->size);
        return;
    case 4:
        bytes[0] = (uint8_t)(bytes[0] + (random_chance(random, 500) ? 1 : -1));
        return;
    default:
        flip_bit(random, bytes, field->size);
    }
}

// Appends an altered copy of a share, or of any other content.
static void alter_content(const struct alteration *alteration, const struct bytes_view *content,
                          struct buffer *out)
{
    struct random *random = alteration->random;
    struct share share;
    int field = alteration->plan->field;
    if (alteration->plan->target == ALTER_SHARE &&
        share_decode(alteration->pool, content->data, content->size, &share)) {
        field = field == PLAN_ANY ? (int)random_below(random, ALTER_FIELDS) : field;
        if (share.info.link_height <= alteration->height_max)
            alter_field(random, &share, &share_fields[field]);
        share_encode(&share, out);
        return;
    }
    write_bytes(out, content->data, content->size);
    flip_bit(random, out->data + out->size - content->size, content->size);
}

static void alter_items(const struct alteration *alteration, struct peer_message *message,
                        struct buffer *items)
{
    size_t chosen = random_below(alteration->random, peer_items_count(message));
    struct bytes_view item;
    struct buffer copy = buffer_init(LIST_MAX);
    for (size_t offset = 0, i = 0; peer_item_next(message, &offset, &item); i++) {
        if (alteration->plan->is_of_all || i == chosen) {
            buffer_reset(&copy);
            alter_content(alteration, &item, &copy);
            item = (struct bytes_view){copy.data, copy.size};
        }
        peer_item_write(message->type, item.data, item.size, items);
    }
    buffer_clear(&copy);
    message->items = (struct bytes_view){items->data, items->size};
}

// `part` receives the new bytes of the part that changes.
static void alter_part(const struct alteration *alteration, struct peer_message *message,
                       struct buffer *part)
{
    struct bytes_view *views[] = {&message->share, &message->items, &message->body, &message->ids};
    size_t count = alteration->plan->target == ALTER_SHARE ? 2 : 4;
    size_t first = random_below(alteration->random, count);
    for (size_t i = 0; i < count; i++) {
        struct bytes_view *view = views[(first + i) % count];
        if (view->size == 0)
            continue;
        if (view == &message->items) {
            alter_items(alteration, message, part);
            return;
        }
        alter_content(alteration, view, part);
        *view = (struct bytes_view){part->data, part->size};
        return;
    }
}

// Leaves out, repeats or swaps entries, or cuts the list. Returns the new number of entries;
// `order` has room for one more.
static size_t reorder(struct random *random, size_t *order, size_t count)
{
    size_t a = random_below(random, count);
    size_t b = random_below(random, count);
    for (size_t i = 0; i < count; i++)
        order[i] = i;
    switch (random_below(random, 5)) {
    case 0:
        memmove(order + a, order + a + 1, (count - a - 1) * sizeof *order);
        return count - 1;
    case 1:
        memmove(order + a + 1, order + a, (count - a) * sizeof *order);
        return count + 1;
    case 2:
        order[a] = b;
        order[b] = a;
        return count;
    case 3:
        return 1;
    default:
        return a;
    }
}

// Bodies keep their ids.
static void alter_list(struct random *random, struct peer_message *message, struct buffer *items,
                       struct buffer *ids)
{
    bool has_items = message->items.size > 0;
    size_t count = has_items ? peer_items_count(message) : peer_ids_count(&message->ids);
    if (count == 0)
        return;
    size_t *order = memory_new(count + 1, sizeof *order);
    struct bytes_view *views = memory_new(count, sizeof *views);
    for (size_t offset = 0, i = 0; has_items && i < count; i++)
        peer_item_next(message, &offset, &views[i]);
    count = reorder(random, order, count);
    for (size_t i = 0; i < count; i++) {
        const size_t id_size = sizeof(struct hash256);
        if (has_items)
            peer_item_write(message->type, views[order[i]].data, views[order[i]].size, items);
        if (message->ids.size > 0)
            write_bytes(ids, message->ids.data + order[i] * id_size, id_size);
    }
    message->items = (struct bytes_view){items->data, items->size};
    message->ids = (struct bytes_view){ids->data, ids->size};
    free(views);
    free(order);
}

static bool is_same(const struct wire_message *message, const struct buffer *out)
{
    return out->size == message->size && memcmp(out->data, message->data, out->size) == 0;
}

// Most elements belong to other types of messages, and leave the encoding as it is.
static void alter_element(struct random *random, const struct wire_message *original,
                          struct peer_message *message, struct buffer *out)
{
    size_t first = random_below(random, ELEMENTS_COUNT);
    for (size_t i = 0; i < ELEMENTS_COUNT; i++) {
        alter_field(random, message, &elements[(first + 7 * i) % ELEMENTS_COUNT]);
        buffer_reset(out);
        peer_message_encode(message, out);
        if (!is_same(original, out))
            break;
    }
    buffer_reset(out);
}

bool alter_message(const struct alteration *alteration, struct wire_message *message,
                   struct buffer *out)
{
    struct random *random = alteration->random;
    enum alter_target target = alteration->plan->target;
    struct peer_message decoded;
    if (!peer_message_decode(message->type, message->data, message->size, &decoded))
        return false;
    struct buffer items = buffer_init(LIST_MAX);
    struct buffer ids = buffer_init(LIST_MAX);
    if (target == ALTER_SHARE || target == ALTER_CONTENT)
        alter_part(alteration, &decoded, &items);
    if (target == ALTER_ELEMENT)
        alter_element(random, message, &decoded, out);
    if (target == ALTER_LIST)
        alter_list(random, &decoded, &items, &ids);
    if (target == ALTER_TYPE)
        decoded.type = PEER_HELLO + (unsigned)random_below(random, PEER_AUX_BLOCK - PEER_HELLO + 1);
    peer_message_encode(&decoded, out);
    if (target == ALTER_ENCODING)
        flip_bit(random, out->data, out->size);
    buffer_clear(&items);
    buffer_clear(&ids);
    if (out->failed || (decoded.type == message->type && is_same(message, out)))
        return false;
    message->type = (uint8_t)decoded.type;
    message->data = out->data;
    message->size = out->size;
    return true;
}
