//   RECORD_HANDED   coin || 0 || id -> height and time of a block
//                   coin || 1 || id -> its bytes
#include "node/mining/daemons/blocks_handed.h"
#include <string.h>
#include "node/base/encoding/codec.h"
#include "node/books/payments/ledger_block.h"
#include "sharechain/store/record.h"

#define VERSION     1
#define PREFIX_SIZE 2
#define AGAIN_MS    60000
// Lending stops if no daemon has answered a block after this time. Borrowers blame a lender whose
// templates ignore their block for twice as long.
#define ANSWER_MS 5000
// With this many levels on top, the coin's network has the block, or will never take it.
#define BURIED_DEPTH 3

enum handed_part { PART_FACTS, PART_BYTES };

struct handed_key {
    uint8_t bytes[PREFIX_SIZE + sizeof(struct hash256)];
};

static struct store *store_of(const struct blocks_handed *handed)
{
    return handed->daemons->core->store;
}

static struct mono_time from_now(const struct blocks_handed *handed, int64_t ms)
{
    return mono_after(net_loop_now(handed->daemons->core->loop).mono, ms);
}

static struct bytes_view write_key(const struct blocks_handed *handed, enum handed_part part,
                                   const struct hash256 *id, struct handed_key *key)
{
    *key = (struct handed_key){{(uint8_t)handed->daemons->coin, (uint8_t)part}};
    memcpy(key->bytes + PREFIX_SIZE, id->bytes, sizeof(id->bytes));
    return (struct bytes_view){key->bytes, sizeof(key->bytes)};
}

static void kept_fields(struct codec *codec, struct kept_block *block)
{
    codec_version(codec, VERSION);
    codec_i64(codec, "height", &block->height);
    codec_u32(codec, "time", &block->time);
}

static size_t index_of(const struct blocks_handed *handed, const struct hash256 *id)
{
    size_t i = 0;
    while (i < handed->count && !hash_equal(&handed->items[i].id, id))
        i++;
    return i;
}

// The facts are put first and removed last, so that a crash leaves no bytes without them.
static void remove_kept(struct blocks_handed *handed, size_t i)
{
    struct kept_block *block = &handed->items[i];
    struct handed_key key;
    record_remove(store_of(handed), RECORD_HANDED, write_key(handed, PART_BYTES, &block->id, &key));
    record_remove(store_of(handed), RECORD_HANDED, write_key(handed, PART_FACTS, &block->id, &key));
    memmove(block, block + 1, (--handed->count - i) * sizeof(*block));
}

void blocks_handed_add(struct blocks_handed *handed, int64_t height, struct bytes_view bytes)
{
    struct header header = header_decode(bytes.data);
    struct kept_block block = {.height = height,
                               .time = header.time,
                               .offer_at = MONO_NEVER,
                               .answer_due = from_now(handed, ANSWER_MS)};
    block.id = header_id(bytes.data);
    daemons_submit_block(handed->daemons, &block.id, bytes.data, bytes.size);
    if (handed->count == BLOCKS_HANDED_MAX)
        remove_kept(handed, 0);
    struct store *store = store_of(handed);
    struct handed_key key;
    struct buffer value = BUFFER_ON_STACK(16);
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    kept_fields(&codec, &block);
    record_put(store, RECORD_HANDED, write_key(handed, PART_FACTS, &block.id, &key),
               buffer_view(&value));
    block.sequence =
        record_put(store, RECORD_HANDED, write_key(handed, PART_BYTES, &block.id, &key), bytes);
    store_flush(store);
    handed->items[handed->count++] = block;
}

const struct kept_block *blocks_handed_find(const struct blocks_handed *handed,
                                            const struct hash256 *id)
{
    size_t i = index_of(handed, id);
    return i < handed->count ? &handed->items[i] : nullptr;
}

bool blocks_handed_is_at_risk(const struct blocks_handed *handed, const struct hash256 *id)
{
    const struct kept_block *block = blocks_handed_find(handed, id);
    return block != nullptr && !block->is_taken &&
           store_durable(store_of(handed)) < block->sequence;
}

bool blocks_handed_is_stalled(const struct blocks_handed *handed, struct mono_time now)
{
    for (size_t i = 0; i < handed->count; i++) {
        if (!handed->items[i].is_answered && now.ms >= handed->items[i].answer_due.ms)
            return true;
    }
    return false;
}

static bool load_kept(void *context, struct bytes_view key, struct bytes_view value)
{
    struct blocks_handed *handed = context;
    struct kept_block block = {.answer_due = from_now(handed, ANSWER_MS)};
    struct reader name = reader_init(key.data, key.size);
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    read_view(&name, PREFIX_SIZE);
    read_bytes(&name, block.id.bytes, sizeof(block.id.bytes));
    kept_fields(&codec, &block);
    if (reader_is_done(&name) && codec_is_done(&codec) && handed->count < BLOCKS_HANDED_MAX &&
        blocks_handed_find(handed, &block.id) == nullptr)
        handed->items[handed->count++] = block;
    return true;
}

static void load(struct blocks_handed *handed)
{
    const uint8_t prefix[PREFIX_SIZE] = {(uint8_t)handed->daemons->coin, PART_FACTS};
    const struct record_walk walk = {.kind = RECORD_HANDED,
                                     .prefix = {prefix, sizeof(prefix)},
                                     .visitor = load_kept,
                                     .context = handed};
    if (!handed->is_loaded)
        handed->is_loaded = record_each(store_of(handed), &walk) != FOUND_LATER;
}

void blocks_handed_resume(struct blocks_handed *handed)
{
    load(handed);
    for (size_t i = 0; i < handed->count; i++)
        handed->items[i].offer_at = (struct mono_time){};
}

void blocks_handed_result(struct blocks_handed *handed, const struct block_report *report)
{
    size_t i = index_of(handed, &report->hash);
    if (i == handed->count)
        return;
    struct kept_block *block = &handed->items[i];
    bool is_answer = report->fate != BLOCK_UNREACHABLE;
    block->is_answered |= is_answer;
    block->is_taken |= block_fate_is_taken(report->fate);
    block->offer_at = from_now(handed, is_answer ? AGAIN_MS : 0);
    if (report->is_final_for_all && !block->is_taken)
        remove_kept(handed, i);
}

// False if the store has lost the bytes.
static bool offer_again(const struct blocks_handed *handed, struct kept_block *block)
{
    struct handed_key key;
    struct buffer bytes = buffer_init(LIMIT_RPC_REPLY_SIZE);
    enum found kept = record_get(store_of(handed), RECORD_HANDED,
                                 write_key(handed, PART_BYTES, &block->id, &key), &bytes);
    bool is_whole = kept == FOUND_YES && !bytes.failed && bytes.size >= HEADER_SIZE;
    if (is_whole) {
        log_event(handed->daemons->core->log, LOG_INFO, "lender",
                  "submitting a borrower's block again", LOG_I64("height", block->height));
        backend_submit_again(handed->daemons->backend, &block->id, bytes.data, bytes.size);
        block->offer_at = MONO_NEVER;
    }
    buffer_clear(&bytes);
    return is_whole || kept == FOUND_LATER;
}

static int64_t depth_of(const struct blocks_handed *handed, int64_t height, int64_t tip_height)
{
    const struct node_daemons *daemons = handed->daemons;
    if (daemons->coin == COIN_AUX)
        return tip_height - height;
    struct pace pace = header_chain_best(sharechain_headers(daemons->core->sharechain))->pace;
    return levels_above(pace_level(pace, tip_height), pace_level(pace, height));
}

void blocks_handed_follow(struct blocks_handed *handed, int64_t tip_height, struct now now)
{
    load(handed);
    for (size_t i = handed->count; i > 0; i--) {
        struct kept_block *block = &handed->items[i - 1];
        bool is_buried =
            block->is_answered && depth_of(handed, block->height, tip_height) >= BURIED_DEPTH;
        bool is_missing = !block->is_answered || (block->is_taken && tip_height < block->height);
        if (is_buried ||
            (is_missing && mono_is_due(block->offer_at, now) && !offer_again(handed, block)))
            remove_kept(handed, i - 1);
    }
}
