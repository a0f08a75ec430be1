#include "node/books/payments/coinbases.h"
#include "node/base/codec.h"

#define VERSION         1
#define HEIGHT_KEY_SIZE (1 + 4)
#define KEY_SIZE        (HEIGHT_KEY_SIZE + 32)
#define VALUE_SIZE      (1 + 32 + 4)
// After this many records of other blocks, a seek is cheaper than reading on.
#define MISSES_MAX 256

static void write_key(const struct block_coinbase *coinbase, uint8_t key[KEY_SIZE])
{
    struct buffer out;
    buffer_init_fixed(&out, key, KEY_SIZE);
    write_u8(&out, (uint8_t)coinbase->coin);
    write_u32_be(&out, ~(uint32_t)coinbase->height);
    write_bytes(&out, coinbase->id.bytes, sizeof(coinbase->id.bytes));
}

static void coinbase_fields(struct codec *codec, struct block_coinbase *coinbase)
{
    codec_version(codec, VERSION);
    codec_hash(codec, "txid", &coinbase->txid);
    codec_u32(codec, "time", &coinbase->time);
}

static bool decode(struct bytes_view key, struct bytes_view value, struct block_coinbase *coinbase)
{
    struct reader name = reader_init(key.data, key.size);
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    coinbase->coin = read_u8(&name);
    coinbase->height = (uint32_t)~read_u32_be(&name);
    read_bytes(&name, coinbase->id.bytes, sizeof(coinbase->id.bytes));
    coinbase_fields(&codec, coinbase);
    return reader_is_done(&name) && codec_is_done(&codec);
}

void coinbases_put(struct store *store, const struct block_coinbase *coinbase)
{
    uint8_t key[KEY_SIZE], bytes[VALUE_SIZE];
    struct block_coinbase fields = *coinbase;
    struct buffer value;
    write_key(coinbase, key);
    buffer_init_fixed(&value, bytes, sizeof(bytes));
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    coinbase_fields(&codec, &fields);
    record_put(store, RECORD_COINBASE, (struct bytes_view){key, sizeof(key)},
               (struct bytes_view){value.data, value.size});
}

void coinbases_save(struct store *store, const struct ledger_block *block)
{
    if (!hash_is_zero(&block->txid))
        coinbases_put(store,
                      &(struct block_coinbase){block->coin, block->height, block->id, block->txid,
                                               block->is_solo ? block->time : 0});
}

enum found coinbases_get(struct store *store, struct block_coinbase *coinbase)
{
    uint8_t key[KEY_SIZE], bytes[VALUE_SIZE];
    const struct bytes_view name = {key, sizeof(key)};
    struct block_coinbase read = {.time = 0};
    struct buffer value;
    write_key(coinbase, key);
    buffer_init_fixed(&value, bytes, sizeof(bytes));
    enum found found = record_get(store, RECORD_COINBASE, name, &value);
    if (found != FOUND_YES)
        return found;
    if (!decode(name, (struct bytes_view){value.data, value.size}, &read))
        return FOUND_NO;
    *coinbase = read;
    return FOUND_YES;
}

struct completing {
    struct payment *payments;
    size_t left; // the walk has passed the payments from this index on
    size_t misses;
};

static bool complete_payments(void *context, struct bytes_view key, struct bytes_view value)
{
    struct completing *completing = context;
    struct payment *payments = completing->payments;
    struct block_coinbase coinbase = {.time = 0};
    if (!decode(key, value, &coinbase))
        return true;
    while (completing->left > 0 && payments[completing->left - 1].height > coinbase.height)
        completing->left--;
    completing->misses++;
    for (size_t i = completing->left; i > 0 && payments[i - 1].height == coinbase.height; i--) {
        completing->misses = 0;
        if (hash_equal(&payments[i - 1].id, &coinbase.id))
            payments[i - 1].txid = coinbase.txid;
    }
    return completing->left > 0 && completing->misses < MISSES_MAX;
}

enum found coinbases_complete(struct store *store, enum coin coin, struct payment *payments,
                              size_t count)
{
    struct completing completing = {payments, count, MISSES_MAX};
    enum found result = FOUND_NO;
    while (completing.left > 0 && completing.misses == MISSES_MAX) {
        uint8_t key[KEY_SIZE];
        write_key(
            &(struct block_coinbase){.coin = coin, .height = payments[completing.left - 1].height},
            key);
        completing.misses = 0;
        enum found found = record_each(store, &(struct record_walk){.kind = RECORD_COINBASE,
                                                                    .prefix = {key, 1},
                                                                    .from = {key, HEIGHT_KEY_SIZE},
                                                                    .visitor = complete_payments,
                                                                    .context = &completing});
        if (found == FOUND_LATER)
            return found;
        result = found == FOUND_YES ? found : result;
    }
    return result;
}
