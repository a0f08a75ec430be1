#include "node/books/payments/payments.h"
#include <string.h>
#include "node/base/encoding/codec.h"
#include "node/books/payments/coinbases.h"

#define VERSION         1
#define PREFIX_SIZE_MAX (2 + SCRIPT_SIZE_MAX)
#define VALUE_SIZE      (1 + 4 + 8)

static void write_script(struct buffer *key, const struct script *script)
{
    write_u8(key, script->size);
    write_bytes(key, script->bytes, script->size);
}

int payments_compare_scripts(const void *a, const void *b)
{
    const struct script *left = a, *right = b;
    return left->size != right->size ? left->size - right->size
                                     : memcmp(left->bytes, right->bytes, left->size);
}

static void write_prefix(struct buffer *key, enum coin coin, const struct script *script)
{
    write_u8(key, (uint8_t)coin);
    write_script(key, script);
}

void payments_write_key(struct buffer *key, enum coin coin, const struct script *script,
                        uint32_t height)
{
    write_prefix(key, coin, script);
    write_u32_be(key, height);
}

struct payment_key {
    uint8_t bytes[PAYMENTS_KEY_SIZE_MAX];
    size_t size;
};

static struct payment_key key_of(const struct ledger_block *block, size_t output)
{
    struct payment_key key;
    struct buffer out = buffer_init_fixed(key.bytes, sizeof(key.bytes));
    payments_write_key(&out, block->coin, &block->outputs[output].script, (uint32_t)block->height);
    write_u8(&out, (uint8_t)(output >> 8));
    write_u8(&out, (uint8_t)output);
    write_bytes(&out, block->id.bytes, sizeof(block->id.bytes));
    key.size = out.size;
    return key;
}

bool payments_is_first(struct bytes_view key, int64_t *height, struct hash256 *id)
{
    struct reader name = reader_init(key.data, key.size);
    read_u8(&name);
    read_view(&name, read_u8(&name));
    *height = read_u32_be(&name);
    bool is_first = read_u16(&name) == 0;
    read_bytes(&name, id->bytes, sizeof(id->bytes));
    return is_first && reader_is_done(&name);
}

// Height and id are in the key.
static void payment_fields(struct codec *codec, struct payment *payment)
{
    codec_version(codec, VERSION);
    codec_u32(codec, "time", &payment->time);
    codec_u64(codec, "amount_sats", &payment->amount_sats);
}

static enum found find_output(struct store *store, const struct ledger_block *block, size_t output,
                              uint32_t *time)
{
    struct payment payment = {.time = 0};
    struct payment_key key = key_of(block, output);
    struct buffer value = BUFFER_ON_STACK(VALUE_SIZE);
    enum found found =
        record_get(store, RECORD_PAYMENT, (struct bytes_view){key.bytes, key.size}, &value);
    if (found != FOUND_YES)
        return found;
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    payment_fields(&codec, &payment);
    if (codec_is_done(&codec))
        *time = payment.time;
    return FOUND_YES;
}

enum found payments_find(struct store *store, const struct ledger_block *block, uint32_t *time)
{
    return block->outputs_count == 0 ? FOUND_NO : find_output(store, block, 0, time);
}

bool payments_set(struct store *store, const struct ledger_block *block, bool is_in_chain)
{
    uint8_t bytes[VALUE_SIZE];
    uint32_t time = block->time;
    // Outputs are saved and removed from the last to the first. If a crash has interrupted that,
    // the store has either the first output or the last, but not both.
    enum found first = payments_find(store, block, &time);
    enum found last = first == FOUND_LATER || block->outputs_count < 2
                          ? first
                          : find_output(store, block, block->outputs_count - 1, &time);
    if (last == FOUND_LATER)
        return false;
    if (first == last && (first == FOUND_YES) == is_in_chain && !block->upkeep.may_lack_records)
        return true;
    if (is_in_chain)
        coinbases_save(store, block);
    for (size_t i = block->outputs_count; i > 0; i--) {
        struct payment_key key = key_of(block, i - 1);
        const struct bytes_view name = {key.bytes, key.size};
        struct buffer value = buffer_init_fixed(bytes, sizeof(bytes));
        struct codec codec = codec_writer(CODEC_PACKED, &value);
        payment_fields(
            &codec, &(struct payment){.time = time, .amount_sats = block->outputs[i - 1].amount});
        if (is_in_chain)
            record_put(store, RECORD_PAYMENT, name, buffer_view(&value));
        else
            record_remove(store, RECORD_PAYMENT, name);
    }
    return true;
}

bool payments_decode(struct bytes_view key, struct bytes_view value, struct script *script,
                     struct payment *payment)
{
    struct reader name = reader_init(key.data, key.size);
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    read_u8(&name);
    *script = (struct script){.size = read_u8(&name)};
    if (script->size > SCRIPT_SIZE_MAX)
        return false;
    read_bytes(&name, script->bytes, script->size);
    *payment = (struct payment){.height = read_u32_be(&name)};
    read_u16(&name);
    read_bytes(&name, payment->id.bytes, sizeof(payment->id.bytes));
    payment_fields(&codec, payment);
    return reader_is_done(&name) && codec_is_done(&codec);
}

enum found payments_find_any(struct store *store, enum coin coin, const struct script *script)
{
    struct buffer prefix = BUFFER_ON_STACK(PREFIX_SIZE_MAX);
    write_prefix(&prefix, coin, script);
    return record_any(store, RECORD_PAYMENT, buffer_view(&prefix));
}

static bool read_payee(void *context, struct bytes_view key, struct bytes_view)
{
    struct script *script = context;
    struct reader remainder = reader_init(key.data, key.size);
    read_u8(&remainder);
    uint8_t size = read_u8(&remainder);
    *script = (struct script){.size = size <= SCRIPT_SIZE_MAX && size <= remainder.left ? size : 0};
    read_bytes(&remainder, script->bytes, script->size);
    return false;
}

// It seeks past the records of the last script, so the cost does not grow with the payments.
enum found payments_next_payee(struct store *store, enum coin coin, struct script *script)
{
    const uint8_t prefix = (uint8_t)coin;
    do {
        const struct script last = *script;
        struct buffer from = BUFFER_ON_STACK(STORE_KEY_SIZE_MAX);
        payments_write_key(&from, coin, &last, UINT32_MAX); // above every height
        enum found found = record_each(store, &(struct record_walk){.kind = RECORD_PAYMENT,
                                                                    .prefix = {&prefix, 1},
                                                                    .from = buffer_view(&from),
                                                                    .count_max = 1,
                                                                    .visitor = read_payee,
                                                                    .context = script});
        if (found != FOUND_YES)
            return found;
        if (script->size == 0 || script_equal(script, &last))
            return FOUND_NO;
    } while (script_kind(script->bytes, script->size) == SCRIPT_OTHER);
    return FOUND_YES;
}

enum found payments_read_payees(struct store *store, enum coin coin, const struct script *after,
                                struct payments_scripts *page)
{
    struct script script = after != nullptr ? *after : (struct script){.size = 0};
    enum found found;
    page->count = 0;
    while ((found = payments_next_payee(store, coin, &script)) == FOUND_YES &&
           page->count < PAYMENTS_SCRIPTS_MAX)
        page->items[page->count++] = script;
    page->has_more = found == FOUND_YES;
    return found == FOUND_NO && page->count > 0 ? FOUND_YES : found;
}

static void unpaired_fields(struct codec *codec, int64_t *until_s)
{
    codec_version(codec, VERSION);
    codec_i64(codec, "until", until_s);
}

void payments_mark_unpaired(struct store *store, int64_t until_s)
{
    struct buffer value = BUFFER_ON_STACK(VALUE_SIZE);
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    unpaired_fields(&codec, &until_s);
    record_put(store, RECORD_UNPAIRED, RECORD_NO_KEY, buffer_view(&value));
}

enum found payments_read_unpaired(struct store *store, int64_t *until_s)
{
    *until_s = 0;
    struct buffer value = BUFFER_ON_STACK(VALUE_SIZE);
    enum found found = record_get(store, RECORD_UNPAIRED, RECORD_NO_KEY, &value);
    if (found != FOUND_YES)
        return found;
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    unpaired_fields(&codec, until_s);
    return FOUND_YES;
}

void payments_unmark_unpaired(struct store *store)
{
    record_remove(store, RECORD_UNPAIRED, RECORD_NO_KEY);
}
