// Writes the ledger's records, and loads them at the start, those of earlier releases included.
// Numbers in keys are big-endian.
//
//   RECORD_BLOCK, RECORD_AUX_BLOCK   height || id  -> a block with its outputs
//                                    the same || 0 -> its state
//   RECORD_FIND                      number        -> a block found here, with fate and state
//                                    the same || 0 -> its bytes
//   RECORD_LOSS              coin || height || id  -> the verdict on a lost block, and its signs
//   RECORD_SCAN                      coin          -> how far the daemon's chain has been read
//                                    the same || 0 -> the backlog of solo blocks
//                                    the same || 1 -> the time watched without a daemon
//   RECORD_UNREAD                    coin          -> the ranges that the scan has passed
//   RECORD_GAPS                      coin          -> the gaps that no unread range explains
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/codec.h"
#include "node/base/telemetry/log.h"
#include "node/base/memory.h"
#include "node/books/payments/ledger_state.h"

#define VERSION        1
#define BLOCK_SIZE_MAX (256 + COINBASE_OUTPUTS_MAX * (SCRIPT_SIZE_MAX + 9))
#define KEY_SIZE_MAX   48

#define FIND_OWN      1 // first byte of a find
#define FIND_AUX      2 // that of an auxiliary find, which ends with its share
#define FIND_KEY_SIZE 8
// Flags of a find. Earlier releases know only the first, and read any other flag as that one.
#define FLAG_LINK    1
#define FLAG_SOLO    2
#define FLAG_CARRIED 4

#define PROGRESS_SIZE_MAX 2048 // the unread ranges are the largest record, with 1,474 bytes

static const enum record_kind block_kinds[COINS_COUNT] = {[COIN_OWN] = RECORD_BLOCK,
                                                          [COIN_AUX] = RECORD_AUX_BLOCK};
static const enum record_kind progress_kinds[] = {[PROGRESS_SCAN] = RECORD_SCAN,
                                                  [PROGRESS_UNREAD] = RECORD_UNREAD,
                                                  [PROGRESS_GAPS] = RECORD_GAPS,
                                                  [PROGRESS_BACKLOG] = RECORD_SCAN,
                                                  [PROGRESS_VOUCHING] = RECORD_SCAN};

// The state of a block and the bytes of a find have the key of their main record and a zero byte
// (name_after). A walk therefore visits them right after it.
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
    struct buffer out = buffer_init_fixed(key.bytes, sizeof(key.bytes));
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
        size_t size = script->size; // not codec_script: an auxiliary block can pay OP_RETURN
        codec_u64(codec, "amount", &block->outputs[i].amount);
        codec_data(codec, "script", script->bytes, &size, SCRIPT_SIZE_MAX);
        script->size = (uint8_t)size;
    }
    if (block->coin == COIN_AUX)
        codec_hash(codec, "share", &block->share);
    // Earlier releases skip the longer record, and so do not take the block for one of the pool.
    if (codec_is_reading(codec) ? codec_has_more(codec) : block->is_solo)
        codec_bool(codec, "is_solo", &block->is_solo);
}

// The format is older than BLOCK_PENDING. A pending block is therefore saved as one in the chain
// without confirmations.
static void find_state_fields(struct codec *codec, struct ledger_block *block)
{
    bool is_pending = block->state == BLOCK_PENDING;
    int64_t confirmations = is_pending ? 0 : block_is_paying(block) ? 1 : -1;
    block->state =
        codec_enum(codec, "state", is_pending ? BLOCK_IN_CHAIN : block->state, BLOCK_VOUCHED + 1);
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
    if (scan->height < 0 && codec_has_more(codec))
        codec_i64(codec, "waits_since", &scan->waits_since_s);
}

static void backlog_fields(struct codec *codec, struct solo_backlog *backlog)
{
    codec_version(codec, VERSION);
    codec_i64(codec, "height", &backlog->height);
    codec_i64(codec, "since", &backlog->since_s);
    codec_i64(codec, "until", &backlog->until_s);
    backlog->is_planned = true;
}

static void vouching_fields(struct codec *codec, struct vouching *vouching)
{
    codec_version(codec, VERSION);
    codec_i64(codec, "until", &vouching->until_s);
    codec_i64(codec, "pending", &vouching->pending_s);
    codec_require(codec, vouching->until_s >= 0 && vouching->pending_s >= 0);
    gaps_fields(codec, &vouching->open);
}

static void put_block_state(struct ledger *ledger, const struct ledger_block *block)
{
    struct record_key key = block_key(block);
    uint8_t state = (uint8_t)block->state;
    record_put(ledger->store, block_kinds[block->coin], name_after(&key),
               (struct bytes_view){&state, sizeof(state)});
}

// Saves one of the records of a block. The one with the outputs is the largest.
static void put_fields(struct ledger *ledger, enum record_kind kind, struct record_key key,
                       void (*fields)(struct codec *, struct ledger_block *),
                       struct ledger_block *block)
{
    uint8_t bytes[BLOCK_SIZE_MAX];
    struct buffer value = buffer_init_fixed(bytes, sizeof(bytes));
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    fields(&codec, block);
    record_put(ledger->store, kind, name_of(&key), buffer_view(&value));
}

void ledger_store_block(struct ledger *ledger, struct ledger_block *block)
{
    coinbases_save(ledger->store, block);
    put_fields(ledger, block_kinds[block->coin], block_key(block), ledger_block_fields, block);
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
    if (block_is_found_here(block))
        put_fields(ledger, RECORD_FIND, find_key(block), ledger_find_fields, block);
}

static struct record_key loss_key(const struct ledger_block *block)
{
    const struct record_key remainder = block_key(block);
    struct record_key key = {{(uint8_t)block->coin}, 1 + remainder.size};
    memcpy(key.bytes + 1, remainder.bytes, remainder.size);
    return key;
}

static void loss_fields(struct codec *codec, struct ledger_block *block)
{
    struct loss_record *loss = &block->loss;
    codec_version(codec, VERSION);
    loss->verdict = codec_enum(codec, "verdict", loss->verdict, LOSS_STALE + 1);
    codec_u32(codec, "signs", &loss->signs);
    codec_i64(codec, "fault_at", &loss->fault_at);
    codec_require(codec, loss->fault_at >= 0 && loss->fault_at <= INT64_MAX / 1000);
    codec_text(codec, "reason", loss->reason, sizeof(loss->reason));
    codec_u32(codec, "time", &block->time);
    codec_u64(codec, "value", &block->value_sats);
    codec_hash(codec, "share", &block->share);
    codec_hash(codec, "pow", &block->pow);
    codec_script_or_none(codec, "payout", &block->payout_script);
    loss->is_stored = true;
    loss->stored_signs = loss->signs;
}

void ledger_store_loss(struct ledger *ledger, struct ledger_block *block)
{
    put_fields(ledger, RECORD_LOSS, loss_key(block), loss_fields, block);
    ledger->books[block->coin].wants_trim = true;
    if (block_is_found_here(block)) // after a crash, its signs cannot be observed again
        store_flush(ledger->store);
}

void ledger_unstore_loss(struct ledger *ledger, struct ledger_block *block)
{
    if (!block->loss.is_stored)
        return;
    struct record_key key = loss_key(block);
    record_remove(ledger->store, RECORD_LOSS, name_of(&key));
    block->loss.is_stored = false;
}

static struct record_key progress_key(const struct coin_book *book, enum progress_part part)
{
    return (struct record_key){{(uint8_t)book->coin, part == PROGRESS_VOUCHING ? 1 : 0},
                               part == PROGRESS_BACKLOG || part == PROGRESS_VOUCHING ? 2 : 1};
}

static void progress_fields(struct codec *codec, struct coin_book *book, enum progress_part part)
{
    switch (part) {
    case PROGRESS_SCAN:
        scan_fields(codec, &book->scan);
        break;
    case PROGRESS_UNREAD:
        unread_fields(codec, &book->unread);
        break;
    case PROGRESS_GAPS:
        gaps_fields(codec, &book->gaps);
        break;
    case PROGRESS_BACKLOG:
        backlog_fields(codec, &book->backlog);
        break;
    case PROGRESS_VOUCHING:
        vouching_fields(codec, &book->vouching);
        break;
    }
}

static void put_progress(struct ledger *ledger, struct coin_book *book, enum progress_part part)
{
    const struct record_key key = progress_key(book, part);
    struct buffer value = BUFFER_ON_STACK(PROGRESS_SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    progress_fields(&codec, book, part);
    record_put(ledger->store, progress_kinds[part], name_of(&key), buffer_view(&value));
}

void ledger_store_progress(struct ledger *ledger, struct coin_book *book, enum progress_part part)
{
    // An empty backlog tells the next start that this scan has looked for solo blocks.
    if (part == PROGRESS_SCAN && book->scan.height >= 0 && !book->backlog.is_planned)
        put_progress(ledger, book, PROGRESS_BACKLOG);
    put_progress(ledger, book, part);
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
    ledger->books[block->coin].losses.has_news |= block->find.is_kept;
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
    // The longer key is that of the state of the block before it.
    if (!reader_is_done(&names)) {
        struct ledger_block *block = ledger_find(loading->ledger, read.coin, &read.id);
        enum block_state state = codec_enum(&codec, "state", BLOCK_PENDING, BLOCK_VOUCHED + 1);
        if (block != nullptr && codec_is_done(&codec))
            block->state = state;
        return true;
    }
    ledger_block_fields(&codec, &read);
    if (codec_is_done(&codec))
        ledger_restore_block(loading->ledger, &read);
    free(read.outputs);
    return true;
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
    struct ledger_block *last = found->count == 0 ? nullptr : found->items[found->count - 1];
    if (key.size == FIND_KEY_SIZE + 1 && last != nullptr && last->find.number == read.find.number) {
        last->find.is_kept = true;
        return true;
    }
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    ledger_find_fields(&codec, &read);
    if (reader_is_done(&reader) && codec_is_done(&codec))
        ledger_restore_find(ledger, &read);
    else
        log_event(ledger->env->log, LOG_WARN, "blocks",
                  "record of a found block is damaged, skipped",
                  LOG_U64("number", read.find.number));
    return true;
}

static bool load_loss(void *context, struct bytes_view key, struct bytes_view value)
{
    struct reader name = reader_init(key.data, key.size);
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    struct ledger_block read = {.coin = read_u8(&name)};
    read.height = read_u32_be(&name);
    read_bytes(&name, read.id.bytes, sizeof(read.id.bytes));
    loss_fields(&codec, &read);
    if (read.coin < COINS_COUNT && reader_is_done(&name) && codec_is_done(&codec))
        ledger_restore_loss(context, &read);
    return true;
}

// This function and the following ones return false if the disk has failed. A record that is absent
// or damaged leaves the book as it is.
static bool load_part(struct store *store, struct coin_book *book, enum progress_part part)
{
    const struct record_key key = progress_key(book, part);
    struct buffer value = BUFFER_ON_STACK(PROGRESS_SIZE_MAX);
    enum found found = record_get(store, progress_kinds[part], name_of(&key), &value);
    if (found != FOUND_YES)
        return found == FOUND_NO;
    struct coin_book read = *book;
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    progress_fields(&codec, &read, part);
    if (codec_is_done(&codec))
        *book = read;
    return true;
}

// A pending block with payments was in the chain. Earlier releases saved no state of the pool's
// blocks, and a crash can come between the payments and the state.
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

// Earlier releases saved no pairs of addresses, except in the records of solo blocks. A pair that
// the book has keeps its origin, because the finder may be a guest.
static bool derive_pairs(struct ledger *ledger)
{
    const struct block_array *found = &ledger->books[COIN_AUX].found;
    struct payments_scripts paid;
    for (size_t i = 0; i < found->count; i++) {
        const struct ledger_block *block = found->items[i];
        const struct payee pair = {block->payout_script, block->find.aux_script};
        enum found known = pair.aux.size == 0 ? FOUND_YES : pair_book_find(ledger->pairs, &pair);
        if (known == FOUND_LATER)
            return false;
        if (known == FOUND_NO)
            pair_book_add_own(ledger->pairs, &pair);
    }
    enum found has_paid = payments_read_payees(ledger->store, COIN_AUX, nullptr, &paid);
    if (has_paid == FOUND_YES)
        payments_mark_unpaired(ledger->store, ledger_last_time(ledger));
    return has_paid != FOUND_LATER;
}

// A find has only the time at which it was found. The time in the header of a solo block, which its
// payment gets, is in the record of its coinbase.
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

// The node may have stopped while it checked a deep reorganisation, so each mature block is checked
// once more. It also gets what it lacks. That can be its payments, if its outputs arrived when it
// was mature and the node stopped before they were saved. After a return to an earlier release it
// can be the record of its coinbase, although the search has ended.
static bool complete_mature_blocks(struct ledger *ledger, const struct coin_book *book)
{
    for (size_t i = 0; i < book->blocks.count; i++) {
        struct ledger_block *block = book->blocks.items[i];
        block->upkeep.is_doubted = block->state == BLOCK_MATURE;
        if (block->state != BLOCK_MATURE && block->state != BLOCK_VOUCHED)
            continue;
        ledger_pay_out(ledger, block, false);
        if (block->upkeep.payments != PAYMENTS_CURRENT)
            return false;
    }
    return true;
}

bool ledger_load_progress(struct store *store, struct coin_book *book)
{
    return load_part(store, book, PROGRESS_SCAN) && load_part(store, book, PROGRESS_GAPS) &&
           load_part(store, book, PROGRESS_UNREAD) && load_part(store, book, PROGRESS_BACKLOG) &&
           load_part(store, book, PROGRESS_VOUCHING);
}

bool ledger_read_scanned(struct store *store, enum coin coin, int64_t *until_s)
{
    struct coin_book book = {.coin = coin, .scan.until_s = *until_s};
    bool is_read =
        load_part(store, &book, PROGRESS_SCAN) && load_part(store, &book, PROGRESS_VOUCHING);
    *until_s =
        book.scan.until_s > book.vouching.until_s ? book.scan.until_s : book.vouching.until_s;
    return is_read;
}

bool ledger_load(struct ledger *ledger)
{
    const struct record_walk finds = {.kind = RECORD_FIND, .visitor = load_find, .context = ledger};
    const struct record_walk lost = {.kind = RECORD_LOSS, .visitor = load_loss, .context = ledger};
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct coin_book *book = &ledger->books[coin];
        struct ledger_loading loading = {ledger, coin};
        const struct record_walk blocks = {
            .kind = block_kinds[coin], .visitor = load_block, .context = &loading};
        if (record_each(ledger->store, &blocks) == FOUND_LATER || !derive_states(ledger, book) ||
            !ledger_load_progress(ledger->store, book))
            return false;
        ledger_plan_backlog(ledger, book);
        ledger_scan_reopen(ledger, book);
    }
    if (record_each(ledger->store, &finds) == FOUND_LATER ||
        record_each(ledger->store, &lost) == FOUND_LATER)
        return false;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        const struct coin_book *book = &ledger->books[coin];
        if (!load_solo_times(ledger, book) || !complete_mature_blocks(ledger, book))
            return false;
    }
    // The releases that saved no pairs neither scanned nor vouched, so a store without both may be
    // theirs.
    return ledger->books[COIN_AUX].scan.height >= 0 ||
           ledger->books[COIN_OWN].vouching.until_s != 0 ||
           ledger->books[COIN_AUX].vouching.until_s != 0 || derive_pairs(ledger);
}
