#include "node/mining/blocks.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/codec.h"
#include "node/base/memory.h"
#include "node/mining/daemons.h"
#include "node/books/payments/aux_paid.h"
#include "node/books/payments/payments.h"
#include "node/mining/stopwatch.h"

#define RECORD_OWN      1 // first byte of a record
#define RECORD_AUX      2 // the same, and the share at the end
#define RECORD_SIZE_MAX 512
// Flags of a record. Only the first is known to earlier versions, which take any for it.
#define FLAG_LINK 1
#define FLAG_SOLO 2
// Set in the numbers of auxiliary blocks in keys, so that both lists fit into one table.
#define AUX_NUMBER ((uint64_t)1 << 63)

int64_t blocks_maturity(const struct pool *pool, enum coin coin)
{
    const struct aux_chain *aux = pool->aux_chain;
    return coin == COIN_AUX && aux != NULL ? aux->params.maturity : pool->chain->maturity;
}

// With several daemons the best result counts: one that accepted the block is enough.
static bool is_better_fate(enum block_fate a, enum block_fate b)
{
    static const int rank[] = {
        [BLOCK_ACCEPTED] = 5, [BLOCK_KNOWN] = 4,    [BLOCK_INCONCLUSIVE] = 3,
        [BLOCK_STALE] = 2,    [BLOCK_REJECTED] = 1, [BLOCK_UNREACHABLE] = 0,
    };
    return rank[a] > rank[b];
}

// The number is in the key.
static void block_fields(struct codec *codec, struct found_block *block)
{
    uint8_t kind = block->coin == COIN_AUX ? RECORD_AUX : RECORD_OWN;
    uint8_t flags = (block->is_link ? FLAG_LINK : 0) | (block->is_solo ? FLAG_SOLO : 0);
    codec_u8(codec, "kind", &kind);
    codec_require(codec, kind == RECORD_OWN || kind == RECORD_AUX);
    block->coin = kind == RECORD_AUX ? COIN_AUX : COIN_OWN;
    codec_hash(codec, "id", &block->id);
    codec_i64(codec, "height", &block->height);
    codec_i64(codec, "found_at", &block->found_at);
    codec_u64(codec, "coinbase_value", &block->coinbase_value);
    codec_script(codec, "payout_script", &block->payout_script);
    codec_text(codec, "user", block->user, sizeof(block->user));
    codec_u8(codec, "flags", &flags);
    block->is_link = (flags & FLAG_LINK) != 0;
    block->is_solo = (flags & FLAG_SOLO) != 0;
    codec_bool(codec, "has_fate", &block->has_fate);
    block->fate = codec_enum(codec, "fate", block->fate, BLOCK_UNREACHABLE + 1);
    block->state = codec_enum(codec, "state", block->state, BLOCK_MATURE + 1);
    codec_i64(codec, "confirmations", &block->confirmations);
    codec_text(codec, "reason", block->reason, sizeof(block->reason));
    if (block->coin == COIN_AUX)
        codec_hash(codec, "share", &block->share);
    if (block->coin == COIN_AUX && block->is_solo)
        codec_script_or_none(codec, "aux_script", &block->aux_script); // the miner may decline
}

// The key of a block's bytes is the key of its record plus one byte, so the bytes follow the
// record.
#define RECORD_KEY_SIZE 8
#define BYTES_KEY_SIZE  9

static void block_key(const struct found_block *block, uint8_t key[BYTES_KEY_SIZE])
{
    uint64_t number = block->number | (block->coin == COIN_AUX ? AUX_NUMBER : 0);
    for (size_t i = 0; i < RECORD_KEY_SIZE; i++)
        key[i] = (uint8_t)(number >> (56 - 8 * i));
    key[RECORD_KEY_SIZE] = 0;
}

static void block_save(const struct node_blocks *blocks, struct found_block *block)
{
    uint8_t key[BYTES_KEY_SIZE];
    block_key(block, key);
    uint8_t bytes[RECORD_SIZE_MAX];
    struct buffer value;
    buffer_init_fixed(&value, bytes, sizeof(bytes));
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    block_fields(&codec, block);
    store_put(blocks->core->store, STORE_BLOCKS, key, RECORD_KEY_SIZE, value.data, value.size);
    store_flush(blocks->core->store);
}

void blocks_keep(struct node_blocks *blocks, struct found_block *block, const void *bytes,
                 size_t size)
{
    uint8_t key[BYTES_KEY_SIZE];
    block_key(block, key);
    store_put(blocks->core->store, STORE_BLOCKS, key, BYTES_KEY_SIZE, bytes, size);
    store_flush(blocks->core->store);
    block->is_kept = true;
}

static void block_drop_bytes(const struct node_blocks *blocks, struct found_block *block)
{
    uint8_t key[BYTES_KEY_SIZE];
    if (!block->is_kept)
        return;
    block_key(block, key);
    store_remove(blocks->core->store, STORE_BLOCKS, key, BYTES_KEY_SIZE);
    block->is_kept = false;
}

static struct found_block *block_append(struct node_blocks *blocks, const struct found_block *block)
{
    blocks->items =
        memory_grow(blocks->items, blocks->count, &blocks->capacity, sizeof(*blocks->items));
    struct found_block *added = &blocks->items[blocks->count];
    *added = *block;
    blocks->count++;
    return added;
}

static bool load_block(void *context, const void *key, size_t key_size, const void *value,
                       size_t value_size)
{
    struct node_blocks *blocks = context;
    struct found_block block = {0};
    struct reader reader = reader_init(key, key_size);
    uint64_t number = (uint64_t)read_u32_be(&reader) << 32;
    number |= read_u32_be(&reader);
    enum coin coin = (number & AUX_NUMBER) != 0 ? COIN_AUX : COIN_OWN;
    block.number = number & ~AUX_NUMBER;
    if (coin != blocks->coin)
        return true;
    struct found_block *last = blocks->count == 0 ? NULL : &blocks->items[blocks->count - 1];
    if (key_size == BYTES_KEY_SIZE && last != NULL && last->number == block.number) {
        last->is_kept = true; // these are its bytes, which follow the record
        return true;
    }
    struct codec codec = codec_reader(CODEC_PACKED, value, value_size);
    block_fields(&codec, &block);
    if (reader_is_done(&reader) && codec_is_done(&codec) && block.coin == coin) {
        block_append(blocks, &block);
        return true;
    }
    log_event(blocks->core->log, LOG_WARN, "blocks", "record of a found block is damaged, skipped",
              LOG_U64("number", block.number));
    return true;
}

static void publish(const struct node_blocks *blocks, const struct found_block *block)
{
    core_publish(blocks->core, &(struct event){.kind = EVENT_BLOCK, .block = block});
}

struct found_block *blocks_add(struct node_blocks *blocks, const struct found_block *block)
{
    struct found_block *added = block_append(blocks, block);
    // Orphans never mature. Their bytes are deleted once a reorganisation can no longer bring them
    // back.
    int64_t maturity = blocks_maturity(blocks->core->pool, blocks->coin);
    for (size_t i = 0; i < blocks->count; i++) {
        if (blocks->items[i].height + maturity < block->height)
            block_drop_bytes(blocks, &blocks->items[i]);
    }
    added->number = blocks->count < 2 ? 1 : added[-1].number + 1;
    block_save(blocks, added);
    publish(blocks, added);
    return added;
}

struct found_block *blocks_find(const struct node_blocks *blocks, const struct hash256 *id)
{
    for (size_t i = blocks->count; i > 0; i--) {
        if (hash_equal(&blocks->items[i - 1].id, id))
            return &blocks->items[i - 1];
    }
    return NULL;
}

bool blocks_is_taken(const struct found_block *block)
{
    return block->has_fate && (block->fate == BLOCK_ACCEPTED || block->fate == BLOCK_KNOWN ||
                               block->fate == BLOCK_INCONCLUSIVE);
}

bool blocks_is_refused(const struct found_block *block)
{
    return block->has_fate && (block->fate == BLOCK_REJECTED || block->fate == BLOCK_STALE);
}

size_t blocks_count(const struct node_blocks *blocks, bool is_solo)
{
    size_t count = 0;
    for (size_t i = 0; i < blocks->count; i++)
        count += blocks->items[i].is_solo == is_solo ? 1 : 0;
    return count;
}

const struct script *blocks_solo_script(const struct found_block *block)
{
    return block->coin == COIN_AUX ? &block->aux_script : &block->payout_script;
}

static void block_offer_again(struct node_blocks *blocks, struct found_block *block,
                              const char *reason)
{
    uint64_t reads_refused = store_reads_refused(blocks->core->store);
    uint8_t key[BYTES_KEY_SIZE];
    struct buffer bytes;
    block_key(block, key);
    buffer_init(&bytes, LIMIT_RPC_REPLY_SIZE);
    if (store_get(blocks->core->store, STORE_BLOCKS, key, BYTES_KEY_SIZE, &bytes) &&
        !bytes.failed) {
        log_event(blocks->core->log, LOG_WARN, "blocks", "submitting a found block again",
                  LOG_TEXT("reason", reason), LOG_I64("height", block->height),
                  LOG_TEXT("user", block->user));
        backend_submit_block(blocks->daemons->backend, &block->id, bytes.data, bytes.size);
    }
    block->is_due = store_reads_refused(blocks->core->store) != reads_refused;
    blocks->has_due |= block->is_due;
    buffer_clear(&bytes);
}

void blocks_turn_ended(struct node_blocks *blocks)
{
    if (!blocks->has_due || blocks->daemons->backend == NULL)
        return;
    blocks->has_due = false;
    for (size_t i = 0; i < blocks->count; i++) {
        if (blocks->items[i].is_due)
            block_offer_again(blocks, &blocks->items[i], "the disk responds again");
    }
}

void blocks_resume(struct node_blocks *blocks)
{
    struct backend *backend = blocks->daemons->backend;
    for (size_t i = 0; backend != NULL && i < blocks->count; i++) {
        struct found_block *block = &blocks->items[i];
        if (block->state != BLOCK_MATURE)
            backend_watch_block(backend, &block->id);
        if (block->is_kept && !blocks_is_taken(block))
            block_offer_again(blocks, block, "no daemon has accepted it yet");
    }
}

bool blocks_load(struct node_blocks *blocks)
{
    bool is_read = store_each(blocks->core->store, STORE_BLOCKS, NULL, 0, load_block, blocks);
    blocks_resume(blocks);
    return is_read;
}

void blocks_clear(struct node_blocks *blocks)
{
    free(blocks->items);
}

void blocks_result(void *context, const struct block_report *report)
{
    struct node_blocks *blocks = context;
    const struct pool *pool = blocks->core->pool;
    char hash[65];
    hash_to_display(&report->hash, hash);
    bool is_good = report->fate == BLOCK_ACCEPTED || report->fate == BLOCK_KNOWN;
    struct found_block *block = blocks_find(blocks, &report->hash);
    log_event(blocks->core->log, is_good ? LOG_INFO : LOG_WARN, "blocks",
              block != NULL ? "result of a found block" : "result of a block found by a peer",
              LOG_TEXT("chain",
                       blocks->coin == COIN_AUX ? pool->aux_chain->params.name : pool->chain->name),
              LOG_TEXT("hash", hash), LOG_U64("daemon", report->daemon + 1),
              LOG_TEXT("fate", block_fate_text(report->fate)), LOG_TEXT("reason", report->reason));
    // The block may have been submitted to the daemons before these.
    if (is_good && blocks->daemons->backend != NULL)
        backend_watch_block(blocks->daemons->backend, &report->hash);
    if (block == NULL)
        return;
    if (blocks->coin == COIN_OWN && !block->has_fate && block->found_ns != 0 &&
        report->fate != BLOCK_UNREACHABLE)
        stopwatch_block_answered(blocks->stopwatch, block->found_ns);
    if (!block->has_fate || is_better_fate(report->fate, block->fate)) {
        block->has_fate = true;
        block->fate = report->fate;
        snprintf(block->reason, sizeof(block->reason), "%s", report->reason);
        block_save(blocks, block);
        publish(blocks, block);
    }
    if (report->is_final_for_all && !blocks_is_taken(block))
        block_drop_bytes(blocks, block);
}

// The share-chain knows the payments of the pool's blocks, and nothing of these.
static void record_solo_payment(const struct node_blocks *blocks, const struct found_block *block)
{
    const struct coinbase_output output = {block->coinbase_value, *blocks_solo_script(block)};
    if (block->is_solo)
        payments_set(blocks->core->store,
                     &(struct paying_block){.coin = block->coin,
                                            .id = block->id,
                                            .height = block->height,
                                            .time = (uint32_t)block->found_at,
                                            .outputs = &output,
                                            .outputs_count = 1},
                     block->state != BLOCK_ORPHANED);
}

void blocks_moved(void *context, const struct hash256 *hash, enum block_state state,
                  int64_t confirmations)
{
    struct node_blocks *blocks = context;
    if (blocks->aux_paid != NULL)
        aux_paid_moved(blocks->aux_paid, hash, state, confirmations);
    struct found_block *block = blocks_find(blocks, hash);
    // A refused block was not orphaned by another one: its reason stays.
    if (block == NULL || (state == BLOCK_ORPHANED && blocks_is_refused(block)))
        return;
    if (state == BLOCK_ORPHANED && block->state != BLOCK_ORPHANED)
        log_event(blocks->core->log, LOG_WARN, "blocks", "found block is not on the best chain",
                  LOG_I64("height", block->height), LOG_TEXT("user", block->user));
    // The answer to submitblock was lost in a restart, or the daemon has the block from another
    // source.
    if (state != BLOCK_ORPHANED && !blocks_is_taken(block)) {
        block->has_fate = true;
        block->fate = BLOCK_KNOWN;
        block->reason[0] = '\0';
    }
    if (state == BLOCK_MATURE)
        block_drop_bytes(blocks, block);
    bool is_news = block->state != state;
    block->state = state;
    block->confirmations = confirmations;
    record_solo_payment(blocks, block);
    block_save(blocks, block);
    if (is_news)
        publish(blocks, block);
}

void blocks_place_aux(const struct node_blocks *blocks)
{
    for (size_t i = 0; i < blocks->count; i++) {
        const struct found_block *block = &blocks->items[i];
        const struct aux_paid_block *paid = aux_paid_find(blocks->aux_paid, &block->id);
        if (paid != NULL && !paid->has_state && block->confirmations != 0)
            aux_paid_moved(blocks->aux_paid, &block->id, block->state, block->confirmations);
    }
}

void blocks_missing(void *context, const struct hash256 *hash)
{
    struct node_blocks *blocks = context;
    if (blocks->aux_paid != NULL)
        aux_paid_missing(blocks->aux_paid, hash);
    struct found_block *block = blocks_find(blocks, hash);
    if (block != NULL && block->is_kept)
        block_offer_again(blocks, block, "not on the daemon's chain");
}
