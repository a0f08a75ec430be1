// The records of the ledger in the store. Numbers in keys are big-endian.
//
//   RECORD_BLOCK, RECORD_AUX_BLOCK   height || id  -> a block of the pool, with its outputs
//                                    the same || 0 -> its state
//   RECORD_SCAN                      coin          -> how far the daemon's chain has been read
//   RECORD_FIND                      number        -> a block found here, with fate and state
//                                    the same || 0 -> its bytes
#include <stdlib.h>
#include "node/base/codec.h"
#include "node/base/log.h"
#include "node/base/memory.h"
#include "node/books/payments/ledger_state.h"

#define VERSION        1
#define BLOCK_SIZE_MAX (256 + COINBASE_OUTPUTS_MAX * (SCRIPT_SIZE_MAX + 9))
#define KEY_SIZE_MAX   48

#define FIND_OWN      1 // first byte of a find
#define FIND_AUX      2 // the same, and the share at the end
#define FIND_SIZE_MAX 512
#define FIND_KEY_SIZE 8
// Flags of a find. Only the first is known to earlier versions, which take any for it.
#define FLAG_LINK    1
#define FLAG_SOLO    2
#define FLAG_CARRIED 4

#define SCAN_SIZE_MAX (32 + 4 * SCAN_MARKS)

static const enum record_kind block_kinds[COINS_COUNT] = {
    [COIN_OWN] = RECORD_BLOCK, [COIN_AUX] = RECORD_AUX_BLOCK};

// The key of the record that follows another one is one zero byte longer.
struct record_key {
    uint8_t bytes[KEY_SIZE_MAX];
    size_t size;
};

static struct bytes_view name_of(const struct record_key *key)
{
    return (struct bytes_view){key->bytes, key->size};
}

static struct bytes_view name_after(const struct record_key *key)
{
    return (struct bytes_view){key->bytes, key->size + 1};
}

static struct record_key block_key(const struct ledger_block *block)
{
    struct record_key key = {.size = 0};
    struct buffer out;
    buffer_init_fixed(&out, key.bytes, sizeof(key.bytes));
    write_u32_be(&out, (uint32_t)block->height);
    write_bytes(&out, block->id.bytes, sizeof(block->id.bytes));
    key.size = out.size;
    return key;
}

static struct record_key find_key(const struct ledger_block *block)
{
    struct record_key key = {.size = FIND_KEY_SIZE};
    uint64_t number = block->find.number | (block->coin == COIN_AUX ? LEDGER_AUX_NUMBER : 0);
    for (size_t i = 0; i < FIND_KEY_SIZE; i++)
        key.bytes[i] = (uint8_t)(number >> (56 - 8 * i));
    return key;
}

static struct record_key scan_key(enum coin coin)
{
    return (struct record_key){{(uint8_t)coin}, 1};
}

// Height and id are in the key.
void ledger_block_fields(struct codec *codec, struct ledger_block *block)
{
    codec_version(codec, VERSION);
    codec_u32(codec, "time", &block->time);
    codec_u32(codec, "bits", &block->bits);
    codec_script_or_none(codec, "payout", &block->payout_script);
    codec_u32(codec, "link_height", &block->link_height);
    codec_bool(codec, "is_link", &block->is_link);
    codec_double(codec, "work_expected", &block->work_expected);
    codec_double(codec, "work_done", &block->work_done);
    codec_count(codec, "outputs", &block->outputs_count, COINBASE_OUTPUTS_MAX);
    if (codec_is_reading(codec))
        block->outputs = memory_new(block->outputs_count, sizeof(*block->outputs));
    for (size_t i = 0; i < block->outputs_count; i++) {
        struct script *script = &block->outputs[i].script;
        size_t size = script->size; // not codec_script: an auxiliary block can pay `6a`
        codec_u64(codec, "amount", &block->outputs[i].amount);
        codec_data(codec, "script", script->bytes, &size, SCRIPT_SIZE_MAX);
        script->size = (uint8_t)size;
    }
    if (block->coin == COIN_AUX)
        codec_hash(codec, "share", &block->share);
}

// A pending block is saved as one in the chain without confirmations.
static void find_state_fields(struct codec *codec, struct ledger_block *block)
{
    bool is_pending = block->state == BLOCK_PENDING;
    int64_t confirmations = is_pending ? 0 : block_is_paying(block) ? 1 : -1;
    block->state =
        codec_enum(codec, "state", is_pending ? BLOCK_IN_CHAIN : block->state, BLOCK_MATURE + 1);
    codec_i64(codec, "confirmations", &confirmations);
    if (block->state == BLOCK_IN_CHAIN && confirmations == 0)
        block->state = BLOCK_PENDING;
}

// The number is in the key.
void ledger_find_fields(struct codec *codec, struct ledger_block *block)
{
    struct block_find *find = &block->find;
    uint8_t kind = block->coin == COIN_AUX ? FIND_AUX : FIND_OWN, wanted = kind;
    uint8_t flags = (block->is_link ? FLAG_LINK : 0) | (block->is_solo ? FLAG_SOLO : 0) |
                    (find->is_carried ? FLAG_CARRIED : 0);
    codec_u8(codec, "kind", &kind);
    codec_require(codec, kind == wanted);
    codec_hash(codec, "id", &block->id);
    codec_i64(codec, "height", &block->height);
    codec_i64(codec, "found_at", &find->found_at);
    codec_u64(codec, "coinbase_value", &block->value_sats);
    codec_script(codec, "payout_script", &block->payout_script);
    codec_text(codec, "user", find->user, sizeof(find->user));
    codec_u8(codec, "flags", &flags);
    block->is_link = (flags & FLAG_LINK) != 0;
    block->is_solo = (flags & FLAG_SOLO) != 0;
    find->is_carried = (flags & FLAG_CARRIED) != 0;
    codec_bool(codec, "has_fate", &find->has_fate);
    find->fate = codec_enum(codec, "fate", find->fate, BLOCK_UNREACHABLE + 1);
    find_state_fields(codec, block);
    codec_text(codec, "reason", find->reason, sizeof(find->reason));
    if (block->coin == COIN_AUX)
        codec_hash(codec, "share", &block->share);
    if (block->coin == COIN_AUX && block->is_solo)
        codec_script_or_none(codec, "aux_script", &find->aux_script); // the miner may decline
}

static void scan_fields(struct codec *codec, struct scan *scan)
{
    codec_version(codec, VERSION);
    codec_i64(codec, "height", &scan->height);
    codec_i64(codec, "until", &scan->until_s);
    codec_bool(codec, "has_skipped", &scan->has_skipped);
    scan->cause = codec_enum(codec, "cause", scan->cause, GAP_CAUSES_COUNT);
    for (size_t i = 0; i < SCAN_MARKS; i++)
        codec_u32(codec, "mark", &scan->marks[i]);
}

static void put_block_state(struct ledger *ledger, const struct ledger_block *block)
{
    struct record_key key = block_key(block);
    uint8_t state = (uint8_t)block->state;
    record_put(ledger->store, block_kinds[block->coin], name_after(&key),
               (struct bytes_view){&state, sizeof(state)});
}

void ledger_store_block(struct ledger *ledger, struct ledger_block *block)
{
    struct record_key key = block_key(block);
    struct buffer value;
    buffer_init(&value, BLOCK_SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    ledger_block_fields(&codec, block);
    coinbases_save(ledger->store, block);
    record_put(ledger->store, block_kinds[block->coin], name_of(&key),
               (struct bytes_view){value.data, value.size});
    buffer_clear(&value);
    put_block_state(ledger, block);
    block->upkeep.is_stored = true;
    ledger->books[block->coin].wants_trim = true;
}

void ledger_unstore_block(struct ledger *ledger, struct ledger_block *block)
{
    struct record_key key = block_key(block);
    record_remove(ledger->store, block_kinds[block->coin], name_after(&key));
    record_remove(ledger->store, block_kinds[block->coin], name_of(&key));
    block->upkeep.is_stored = false;
}

void ledger_store_state(struct ledger *ledger, struct ledger_block *block)
{
    if (block->upkeep.is_stored)
        put_block_state(ledger, block);
    if (!block_is_found_here(block))
        return;
    struct record_key key = find_key(block);
    uint8_t bytes[FIND_SIZE_MAX];
    struct buffer value;
    buffer_init_fixed(&value, bytes, sizeof(bytes));
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    ledger_find_fields(&codec, block);
    record_put(ledger->store, RECORD_FIND, name_of(&key),
               (struct bytes_view){value.data, value.size});
}

void ledger_store_scan(struct ledger *ledger, struct coin_book *book)
{
    struct record_key key = scan_key(book->coin);
    uint8_t bytes[SCAN_SIZE_MAX];
    struct buffer value;
    buffer_init_fixed(&value, bytes, sizeof(bytes));
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    scan_fields(&codec, &book->scan);
    record_put(ledger->store, RECORD_SCAN, name_of(&key),
               (struct bytes_view){value.data, value.size});
}

void ledger_keep_bytes(struct ledger *ledger, struct ledger_block *block, const void *bytes,
                       size_t size)
{
    struct record_key key = find_key(block);
    record_put(ledger->store, RECORD_FIND, name_after(&key), (struct bytes_view){bytes, size});
    store_flush(ledger->store);
    block->find.is_kept = true;
}

void ledger_drop_bytes(struct ledger *ledger, struct ledger_block *block)
{
    struct record_key key = find_key(block);
    if (block->find.is_kept)
        record_remove(ledger->store, RECORD_FIND, name_after(&key));
    block->find.is_kept = false;
}

enum found ledger_read_bytes(struct ledger *ledger, const struct ledger_block *block,
                             struct buffer *out)
{
    struct record_key key = find_key(block);
    enum found found = record_get(ledger->store, RECORD_FIND, name_after(&key), out);
    return found == FOUND_YES && out->failed ? FOUND_NO : found;
}

struct ledger_loading {
    struct ledger *ledger;
    enum coin coin;
};

static bool load_block(void *context, struct bytes_view key, struct bytes_view value)
{
    struct ledger_loading *loading = context;
    struct reader names = reader_init(key.data, key.size);
    struct ledger_block read = {.coin = loading->coin, .height = read_u32_be(&names)};
    read_bytes(&names, read.id.bytes, sizeof(read.id.bytes));
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    if (!reader_is_done(&names)) {
        struct ledger_block *block = ledger_find(loading->ledger, read.coin, &read.id);
        if (block != NULL)
            block->state = codec_enum(&codec, "state", block->state, BLOCK_PENDING + 1);
        return true;
    }
    ledger_block_fields(&codec, &read);
    if (codec_is_done(&codec)) {
        struct ledger_block *block =
            coin_book_get(loading->ledger, read.coin, &read.id, read.height);
        struct block_upkeep upkeep = {.arrival = block->upkeep.arrival, .is_stored = true};
        *block = read;
        block->state = BLOCK_PENDING;
        block->upkeep = upkeep;
        block->outputs = NULL;
        coin_book_set_outputs(block, read.outputs, read.outputs_count);
        if (read.coin == COIN_OWN && read.link_height != 0)
            block->share = read.id;
    }
    free(read.outputs);
    return true;
}

static void add_find(struct ledger *ledger, const struct ledger_block *read)
{
    struct ledger_block *block = coin_book_get(ledger, read->coin, &read->id, read->height);
    block->find = read->find;
    block->share = read->coin == COIN_AUX ? read->share : read->id;
    block->payout_script = read->payout_script;
    block->is_link = read->is_link;
    block->is_solo = read->is_solo;
    block->value_sats = read->value_sats;
    // The first release saved no payments. A check adds them, and mature blocks get none.
    bool needs_check = block->upkeep.is_stored && read->state == BLOCK_MATURE;
    if (block->state == BLOCK_PENDING)
        block->state = needs_check ? BLOCK_IN_CHAIN : read->state;
    // Its outputs have left memory, or its share brings them again.
    block->upkeep.is_paid_out =
        block->state == BLOCK_MATURE && !block->is_solo && block->outputs == NULL;
    coin_book_add_found(&ledger->books[read->coin], block);
}

static bool load_find(void *context, struct bytes_view key, struct bytes_view value)
{
    struct ledger *ledger = context;
    struct reader reader = reader_init(key.data, key.size);
    uint64_t number = (uint64_t)read_u32_be(&reader) << 32;
    number |= read_u32_be(&reader);
    struct ledger_block read = {.coin = (number & LEDGER_AUX_NUMBER) != 0 ? COIN_AUX : COIN_OWN,
                                .find.number = number & ~LEDGER_AUX_NUMBER};
    const struct block_array *found = &ledger->books[read.coin].found;
    struct ledger_block *last = found->count == 0 ? NULL : found->items[found->count - 1];
    if (key.size == FIND_KEY_SIZE + 1 && last != NULL && last->find.number == read.find.number) {
        last->find.is_kept = true;
        return true;
    }
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    ledger_find_fields(&codec, &read);
    if (reader_is_done(&reader) && codec_is_done(&codec))
        add_find(ledger, &read);
    else
        log_event(ledger->env->log, LOG_WARN, "blocks",
                  "record of a found block is damaged, skipped",
                  LOG_U64("number", read.find.number));
    return true;
}

// This function and the following ones return false if the disk has failed.
static bool load_scan(struct store *store, enum coin coin, struct scan *loaded)
{
    struct record_key key = scan_key(coin);
    uint8_t bytes[SCAN_SIZE_MAX];
    struct buffer value;
    struct scan scan = {.height = 0};
    buffer_init_fixed(&value, bytes, sizeof(bytes));
    enum found found = record_get(store, RECORD_SCAN, name_of(&key), &value);
    if (found != FOUND_YES)
        return found == FOUND_NO;
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    scan_fields(&codec, &scan);
    if (codec_is_done(&codec))
        *loaded = scan;
    return true;
}

// Earlier releases saved no state of the pool's blocks, but the payments of those in the chain.
static bool derive_states(struct ledger *ledger, struct coin_book *book)
{
    for (size_t i = 0; i < book->blocks.count; i++) {
        struct ledger_block *block = book->blocks.items[i];
        uint32_t time;
        enum found paid =
            block->state == BLOCK_PENDING ? payments_find(ledger->store, block, &time) : FOUND_NO;
        if (paid == FOUND_LATER)
            return false;
        if (paid == FOUND_YES) {
            block->state = BLOCK_IN_CHAIN;
            ledger_store_state(ledger, block);
        }
    }
    return true;
}

// Earlier releases saved no pairs of addresses, except in the records of solo blocks.
static bool derive_pairs(struct ledger *ledger)
{
    const struct block_array *found = &ledger->books[COIN_AUX].found;
    struct payments_scripts paid;
    for (size_t i = 0; i < found->count; i++) {
        const struct ledger_block *block = found->items[i];
        payments_add_pair(ledger->store,
                          &(struct payee){block->payout_script, block->find.aux_script});
    }
    enum found has_paid = payments_read_payees(ledger->store, COIN_AUX, NULL, &paid);
    if (has_paid == FOUND_YES)
        payments_mark_unpaired(ledger->store, ledger_last_time(ledger));
    return has_paid != FOUND_LATER;
}

static bool load_solo_times(struct ledger *ledger, const struct coin_book *book)
{
    for (size_t i = 0; i < book->found.count; i++) {
        struct ledger_block *block = book->found.items[i];
        struct block_coinbase coinbase = {
            .coin = book->coin, .height = block->height, .id = block->id};
        if (block->is_solo && coinbases_get(ledger->store, &coinbase) == FOUND_LATER)
            return false;
        if (coinbase.time != 0)
            block->time = coinbase.time;
    }
    return true;
}

// After a return to an earlier release, new payments lack the record of their coinbase, although
// the search for such payments has ended. A mature block gets no further check that would add it.
static bool list_mature_blocks(struct ledger *ledger, const struct coin_book *book)
{
    for (size_t i = 0; i < book->blocks.count; i++) {
        const struct ledger_block *block = book->blocks.items[i];
        if (block->state == BLOCK_MATURE && block->outputs != NULL &&
            !ledger_want_txid(ledger, block))
            return false;
    }
    return true;
}

static bool load_progress(struct store *store, struct coin_book *book)
{
    return load_scan(store, book->coin, &book->scan) &&
           gaps_load(&book->gaps, store, book->coin) != FOUND_LATER &&
           unread_load(&book->unread, store, book->coin) != FOUND_LATER;
}

enum found ledger_read_gaps(struct store *store, enum coin coin, int64_t now_s, struct gaps *gaps)
{
    struct coin_book book = {.coin = coin, .scan.height = -1};
    if (!load_progress(store, &book))
        return FOUND_LATER;
    coin_book_gaps(&book, false, now_s, gaps);
    return gaps->count > 0 ? FOUND_YES : FOUND_NO;
}

bool ledger_read_scanned(struct store *store, enum coin coin, int64_t *until_s)
{
    struct scan scan = {.until_s = *until_s};
    bool is_read = load_scan(store, coin, &scan);
    *until_s = scan.until_s;
    return is_read;
}

bool ledger_load(struct ledger *ledger)
{
    const struct record_walk finds = {.kind = RECORD_FIND, .visitor = load_find, .context = ledger};
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct coin_book *book = &ledger->books[coin];
        struct ledger_loading loading = {ledger, coin};
        const struct record_walk blocks = {
            .kind = block_kinds[coin], .visitor = load_block, .context = &loading};
        if (record_each(ledger->store, &blocks) == FOUND_LATER || !derive_states(ledger, book) ||
            !load_progress(ledger->store, book))
            return false;
        ledger_scan_migrate(ledger, book);
    }
    if (record_each(ledger->store, &finds) == FOUND_LATER)
        return false;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        const struct coin_book *book = &ledger->books[coin];
        if (!load_solo_times(ledger, book) || !list_mature_blocks(ledger, book))
            return false;
    }
    // Earlier releases did not scan.
    return ledger->books[COIN_AUX].scan.height >= 0 || derive_pairs(ledger);
}
