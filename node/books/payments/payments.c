#include "node/books/payments/payments.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/codec.h"
#include "node/base/memory.h"

#define VERSION         1
#define KEY_NAME        "payment"
#define PAIR_NAME       "pair"
#define REVERSE_NAME    "miner_of"
#define UNPAIRED_NAME   "unpaired"
#define KEY_NAME_SIZE   (sizeof(KEY_NAME) - 1)
#define PREFIX_SIZE_MAX (KEY_NAME_SIZE + 2 + SCRIPT_SIZE_MAX)
#define KEY_SIZE_MAX    (PREFIX_SIZE_MAX + 4 + 2 + 32)
#define VALUE_SIZE      (1 + 4 + 8)

static void write_script(struct buffer *key, const struct script *script)
{
    write_u8(key, script->size);
    write_bytes(key, script->bytes, script->size);
}

static void write_prefix(struct buffer *key, enum coin coin, const struct script *script)
{
    write_bytes(key, KEY_NAME, KEY_NAME_SIZE);
    write_u8(key, (uint8_t)coin);
    write_script(key, script);
}

struct payment_key {
    uint8_t bytes[KEY_SIZE_MAX];
    size_t size;
};

static struct payment_key key_of(const struct ledger_block *block, size_t output)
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

bool payments_has(struct store *store, const struct ledger_block *block, uint32_t *time)
{
    uint8_t bytes[VALUE_SIZE];
    struct buffer value;
    struct payment payment = {.time = 0};
    if (block->outputs_count == 0)
        return false;
    struct payment_key first = key_of(block, 0);
    buffer_init_fixed(&value, bytes, sizeof(bytes));
    if (!store_get(store, STORE_META, first.bytes, first.size, &value))
        return false;
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    payment_fields(&codec, &payment);
    if (codec_is_done(&codec))
        *time = payment.time;
    return true;
}

bool payments_set(struct store *store, const struct ledger_block *block, bool is_in_chain)
{
    uint64_t reads_refused = store_reads_refused(store);
    uint8_t bytes[VALUE_SIZE];
    struct buffer value;
    uint32_t time;
    bool is_saved = payments_has(store, block, &time);
    if (store_reads_refused(store) != reads_refused)
        return false;
    if (is_saved == is_in_chain)
        return true;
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
    return true;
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

// Keys that continue with a script, which its size precedes.
struct scripts_read {
    const struct buffer *prefix;
    struct script script; // size 0: there is no further key
    bool is_answered;
};

static bool read_script(void *context, const void *key, size_t key_size, const void *value,
                        size_t value_size)
{
    struct scripts_read *reading = context;
    const struct buffer *prefix = reading->prefix;
    (void)value;
    (void)value_size;
    reading->is_answered = true;
    if (key_size <= prefix->size || memcmp(key, prefix->data, prefix->size) != 0)
        return false;
    struct reader rest = reader_init((const uint8_t *)key + prefix->size, key_size - prefix->size);
    uint8_t size = read_u8(&rest);
    if (size <= SCRIPT_SIZE_MAX && size <= rest.left) {
        reading->script.size = size;
        read_bytes(&rest, reading->script.bytes, size);
    }
    return false;
}

// Seeks from script to script, so the cost does not grow with the payments.
static bool read_scripts(struct store *store, const struct buffer *prefix,
                         const struct script *after, struct payments_scripts *page)
{
    struct script last = after == NULL ? (struct script){.size = 0} : *after;
    page->count = 0;
    page->has_more = false;
    while (!page->has_more) {
        uint8_t bytes[STORE_KEY_SIZE_MAX];
        struct buffer from;
        buffer_init_fixed(&from, bytes, sizeof(bytes));
        write_bytes(&from, prefix->data, prefix->size);
        write_script(&from, &last);
        write_u32_be(&from, UINT32_MAX); // above every height
        struct scripts_read reading = {.prefix = prefix};
        if (!store_each(store, STORE_META, from.data, from.size, read_script, &reading) &&
            !reading.is_answered)
            return false;
        if (reading.script.size == 0 || script_equal(&reading.script, &last))
            return true;
        last = reading.script;
        page->has_more = page->count == PAYMENTS_SCRIPTS_MAX;
        if (!page->has_more && script_kind(last.bytes, last.size) != SCRIPT_OTHER)
            page->items[page->count++] = last;
    }
    return true;
}

bool payments_read_payees(struct store *store, enum coin coin, const struct script *after,
                          struct payments_scripts *page)
{
    uint8_t bytes[PREFIX_SIZE_MAX];
    struct buffer prefix;
    buffer_init_fixed(&prefix, bytes, sizeof(bytes));
    write_bytes(&prefix, KEY_NAME, KEY_NAME_SIZE);
    write_u8(&prefix, (uint8_t)coin);
    return read_scripts(store, &prefix, after, page);
}

static void write_pair_prefix(struct buffer *key, enum coin coin, const struct script *script)
{
    write_text(key, coin == COIN_OWN ? PAIR_NAME : REVERSE_NAME);
    write_script(key, script);
}

static void put_pair(struct store *store, enum coin coin, const struct script *script,
                     const struct script *other)
{
    static const uint8_t version = VERSION;
    uint8_t bytes[STORE_KEY_SIZE_MAX];
    struct buffer key;
    buffer_init_fixed(&key, bytes, sizeof(bytes));
    write_pair_prefix(&key, coin, script);
    write_script(&key, other);
    store_put(store, STORE_META, key.data, key.size, &version, sizeof(version));
}

void payments_add_pair(struct store *store, const struct payee *payee)
{
    if (store == NULL || payee->aux.size == 0)
        return;
    put_pair(store, COIN_OWN, &payee->payout, &payee->aux);
    put_pair(store, COIN_AUX, &payee->aux, &payee->payout);
}

static bool read_pairs(struct store *store, enum coin coin, const struct script *script,
                       const struct script *after, struct payments_scripts *page)
{
    uint8_t bytes[PREFIX_SIZE_MAX];
    struct buffer prefix;
    buffer_init_fixed(&prefix, bytes, sizeof(bytes));
    write_pair_prefix(&prefix, coin, script);
    return read_scripts(store, &prefix, after, page);
}

bool payments_read_aux_scripts(struct store *store, const struct script *payout,
                               const struct script *after, struct payments_scripts *page)
{
    return read_pairs(store, COIN_OWN, payout, after, page);
}

bool payments_read_payouts(struct store *store, const struct script *aux,
                           const struct script *after, struct payments_scripts *page)
{
    return read_pairs(store, COIN_AUX, aux, after, page);
}

static void unpaired_fields(struct codec *codec, int64_t *until_s)
{
    codec_version(codec, VERSION);
    codec_i64(codec, "until", until_s);
}

void payments_mark_unpaired(struct store *store, int64_t now_s)
{
    uint8_t bytes[VALUE_SIZE];
    struct buffer value;
    struct payments_scripts paid;
    if (payments_read_payees(store, COIN_AUX, NULL, &paid) && paid.count == 0)
        return;
    buffer_init_fixed(&value, bytes, sizeof(bytes));
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    unpaired_fields(&codec, &now_s);
    store_put(store, STORE_META, UNPAIRED_NAME, strlen(UNPAIRED_NAME), value.data, value.size);
}

bool payments_read_unpaired(struct store *store, int64_t *until_s)
{
    uint64_t reads_refused = store_reads_refused(store);
    uint8_t bytes[VALUE_SIZE];
    struct buffer value;
    struct payments_scripts paid, payouts;
    *until_s = 0;
    buffer_init_fixed(&value, bytes, sizeof(bytes));
    if (!store_get(store, STORE_META, UNPAIRED_NAME, strlen(UNPAIRED_NAME), &value))
        return store_reads_refused(store) == reads_refused;
    if (!payments_read_payees(store, COIN_AUX, NULL, &paid))
        return false;
    bool is_in_doubt = paid.has_more;
    for (size_t i = 0; i < paid.count && !is_in_doubt; i++) {
        if (!payments_read_payouts(store, &paid.items[i], NULL, &payouts))
            return false;
        is_in_doubt = payouts.count == 0;
    }
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    if (is_in_doubt)
        unpaired_fields(&codec, until_s);
    return true;
}
