#include "node/books/payments/payments.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/codec.h"
#include "node/base/memory.h"

#define VERSION         1
#define KEY_NAME        "payment"
#define KEY_NAME_SIZE   (sizeof(KEY_NAME) - 1)
#define PREFIX_SIZE_MAX (KEY_NAME_SIZE + 2 + SCRIPT_SIZE_MAX)
#define KEY_SIZE_MAX    (PREFIX_SIZE_MAX + 4 + 2 + 32)
#define VALUE_SIZE      (1 + 4 + 8)

static void write_prefix(struct buffer *key, enum coin coin, const struct script *script)
{
    write_bytes(key, KEY_NAME, KEY_NAME_SIZE);
    write_u8(key, (uint8_t)coin);
    write_u8(key, script->size);
    write_bytes(key, script->bytes, script->size);
}

struct payment_key {
    uint8_t bytes[KEY_SIZE_MAX];
    size_t size;
};

static struct payment_key key_of(const struct paying_block *block, size_t output)
{
    struct payment_key key;
    struct buffer out;
    buffer_init_fixed(&out, key.bytes, sizeof(key.bytes));
    write_prefix(&out, block->coin, &block->outputs[output].script);
    write_u32_be(&out, (uint32_t)block->height);
    write_u8(&out, (uint8_t)(output >> 8));
    write_u8(&out, (uint8_t)output);
    write_bytes(&out, block->id.bytes, sizeof(block->id.bytes));
    key.size = out.size;
    return key;
}

// Height and id are in the key.
static void payment_fields(struct codec *codec, struct payment *payment)
{
    codec_version(codec, VERSION);
    codec_u32(codec, "time", &payment->time);
    codec_u64(codec, "amount_sats", &payment->amount_sats);
}

void payments_set(struct store *store, const struct paying_block *block, bool is_in_chain)
{
    if (store == NULL || block->outputs_count == 0)
        return;
    uint8_t bytes[VALUE_SIZE];
    struct buffer value;
    struct payment_key first = key_of(block, 0);
    buffer_init_fixed(&value, bytes, sizeof(bytes));
    if (is_in_chain && store_get(store, STORE_META, first.bytes, first.size, &value))
        return;
    // The first output is written last: if it is on disk, so are the others.
    for (size_t i = block->outputs_count; i > 0; i--) {
        struct payment_key key = key_of(block, i - 1);
        buffer_init_fixed(&value, bytes, sizeof(bytes));
        struct codec codec = codec_writer(CODEC_PACKED, &value);
        payment_fields(&codec, &(struct payment){.time = block->time,
                                                 .amount_sats = block->outputs[i - 1].amount});
        if (is_in_chain)
            store_put(store, STORE_META, key.bytes, key.size, value.data, value.size);
        else
            store_remove(store, STORE_META, key.bytes, key.size);
    }
}

struct payments_read {
    struct payment_list *list;
    const struct buffer *prefix;
    bool is_whole; // the visitor has seen a key after the last payment
};

static bool read_payment(void *context, const void *key, size_t key_size, const void *value,
                         size_t value_size)
{
    struct payments_read *reading = context;
    const struct buffer *prefix = reading->prefix;
    if (key_size < prefix->size || memcmp(key, prefix->data, prefix->size) != 0) {
        reading->is_whole = true;
        return false;
    }
    struct reader name = reader_init((const uint8_t *)key + prefix->size, key_size - prefix->size);
    struct codec codec = codec_reader(CODEC_PACKED, value, value_size);
    struct payment payment = {.height = read_u32_be(&name)};
    read_u16(&name);
    read_bytes(&name, payment.id.bytes, sizeof(payment.id.bytes));
    payment_fields(&codec, &payment);
    if (!reader_is_done(&name) || !codec_is_done(&codec))
        return true; // of a newer version
    struct payment_list *list = reading->list;
    list->items = memory_grow(list->items, list->count, &list->capacity, sizeof(payment));
    list->items[list->count++] = payment;
    return true;
}

bool payments_read(struct store *store, enum coin coin, const struct script *script,
                   struct payment_list *list)
{
    uint8_t bytes[PREFIX_SIZE_MAX];
    struct buffer prefix;
    struct payments_read reading = {.list = list, .prefix = &prefix};
    *list = (struct payment_list){0};
    buffer_init_fixed(&prefix, bytes, sizeof(bytes));
    write_prefix(&prefix, coin, script);
    if (store == NULL)
        return true;
    return store_each(store, STORE_META, prefix.data, prefix.size, read_payment, &reading) ||
           reading.is_whole;
}
