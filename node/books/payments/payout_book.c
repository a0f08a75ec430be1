#include "node/books/payments/payout_book.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/codec.h"
#include "node/base/memory.h"
#include "node/base/sorted.h"
#include "node/coin/pow/target.h"
#include "node/books/payments/payments.h"

// The share of a block may arrive after its header, so this many headers are checked again.
#define LOOK_BACK 32
// Headers per call.
#define HEADERS_AT_ONCE 2000
#define BLOCKS_AT_ONCE  1
// Blocks per call of payout_book_record.
#define RECORDED_AT_ONCE 4
#define CHECKED_AT_ONCE  64

#define RECORD_VERSION  1
#define RECORD_SIZE_MAX (256 + COINBASE_OUTPUTS_MAX * (SCRIPT_SIZE_MAX + 9))
#define KEY_NAME        "paid"
#define KEY_NAME_SIZE   (sizeof(KEY_NAME) - 1)
#define KEY_SIZE        (KEY_NAME_SIZE + 4 + 32)

struct payout_book {
    struct sharechain *chain;
    struct store *store;
    struct paid_block **blocks; // by height
    size_t count, capacity;
    struct hash256 best, tip; // header and link when nothing was left to check
    int64_t walked_height;    // headers are checked up to here; -1: none
    struct hash256 walked;
    struct hash256 link;         // the newest link at the last call
    int64_t link_tip_height;     // the newest block that it refers to
    struct hash256 recorded_tip; // of the last payout_book_record
    size_t unrecorded;           // blocks below this index are not checked with this tip yet
};

static void make_key(const struct paid_block *block, uint8_t key[KEY_SIZE])
{
    struct buffer buffer;
    buffer_init_fixed(&buffer, key, KEY_SIZE);
    write_bytes(&buffer, KEY_NAME, KEY_NAME_SIZE);
    write_u32_be(&buffer, (uint32_t)block->height);
    write_bytes(&buffer, block->id.bytes, 32);
}

// Height and id are in the key.
static void block_fields(struct codec *codec, struct paid_block *block)
{
    codec_version(codec, RECORD_VERSION);
    codec_u32(codec, "time", &block->time);
    codec_u32(codec, "bits", &block->bits);
    codec_script(codec, "payout", &block->payout_script);
    codec_u32(codec, "link_height", &block->link_height);
    codec_bool(codec, "is_link", &block->is_link);
    codec_double(codec, "work_expected", &block->work_expected);
    codec_double(codec, "work_done", &block->work_done);
    codec_count(codec, "outputs", &block->outputs_count, COINBASE_OUTPUTS_MAX);
    if (codec_is_reading(codec))
        block->outputs = memory_new(block->outputs_count, sizeof(*block->outputs));
    for (size_t i = 0; i < block->outputs_count; i++) {
        codec_u64(codec, "amount", &block->outputs[i].amount);
        codec_script(codec, "script", &block->outputs[i].script);
    }
}

static void keep(const struct payout_book *book, struct paid_block *block)
{
    uint8_t key[KEY_SIZE];
    struct buffer out;
    if (book->store == NULL)
        return;
    buffer_init(&out, RECORD_SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &out);
    block_fields(&codec, block);
    make_key(block, key);
    if (!out.failed)
        store_put(book->store, STORE_META, key, KEY_SIZE, out.data, out.size);
    buffer_clear(&out);
}

static void block_free(struct paid_block *block)
{
    free(block->outputs);
    free(block);
}

static bool is_lower(const void *block, const void *height)
{
    return (*(struct paid_block *const *)block)->height < *(const int64_t *)height;
}

// The index of the first block at this height or above.
static size_t lower_bound(const struct payout_book *book, int64_t height)
{
    return sorted_index(&height, book->blocks, book->count, sizeof(struct paid_block *), is_lower);
}

// Takes ownership of the block, and sums up its value.
static void insert(struct payout_book *book, struct paid_block *block)
{
    for (size_t i = 0; i < block->outputs_count; i++)
        block->value_sats += block->outputs[i].amount;
    book->blocks =
        memory_grow(book->blocks, book->count, &book->capacity, sizeof(struct paid_block *));
    size_t index = lower_bound(book, block->height + 1);
    memmove(&book->blocks[index + 1], &book->blocks[index],
            (book->count - index) * sizeof(struct paid_block *));
    book->blocks[index] = block;
    book->count++;
    book->unrecorded = book->count;
}

static const struct paid_block *find_at(const struct payout_book *book, const struct hash256 *id,
                                        int64_t height)
{
    for (size_t i = lower_bound(book, height); i < book->count && book->blocks[i]->height == height;
         i++) {
        if (hash_equal(&book->blocks[i]->id, id))
            return book->blocks[i];
    }
    return NULL;
}

static bool load_block(void *context, const void *key, size_t key_size, const void *value,
                       size_t value_size)
{
    struct payout_book *book = context;
    if (key_size < KEY_NAME_SIZE || memcmp(key, KEY_NAME, KEY_NAME_SIZE) != 0)
        return false; // past the last
    struct reader names =
        reader_init((const uint8_t *)key + KEY_NAME_SIZE, key_size - KEY_NAME_SIZE);
    struct codec codec = codec_reader(CODEC_PACKED, value, value_size);
    struct paid_block *block = memory_new(1, sizeof(*block));
    block->height = read_u32_be(&names);
    read_bytes(&names, block->id.bytes, 32);
    block_fields(&codec, block);
    if (reader_is_done(&names) && codec_is_done(&codec))
        insert(book, block);
    else
        block_free(block);
    return true;
}

struct payout_book *payout_book_new(struct sharechain *chain, struct store *store)
{
    struct payout_book *book = memory_new(1, sizeof(*book));
    book->chain = chain;
    book->store = store;
    book->walked_height = -1;
    if (store != NULL)
        store_each(store, STORE_META, KEY_NAME, KEY_NAME_SIZE, load_block, book);
    return book;
}

void payout_book_free(struct payout_book *book)
{
    if (book == NULL)
        return;
    for (size_t i = 0; i < book->count; i++)
        block_free(book->blocks[i]);
    free(book->blocks);
    free(book);
}

size_t payout_book_count(const struct payout_book *book)
{
    return book->count;
}

const struct paid_block *payout_book_get(const struct payout_book *book, size_t i)
{
    return book->blocks[i];
}

const struct paid_block *payout_book_find(const struct payout_book *book, const struct hash256 *id)
{
    const struct header_node *node = header_chain_find(sharechain_headers(book->chain), id);
    if (node != NULL)
        return find_at(book, id, node->height);
    for (size_t i = book->count; i > 0; i--) {
        if (hash_equal(&book->blocks[i - 1]->id, id))
            return book->blocks[i - 1];
    }
    return NULL;
}

// The work credited by the pool since its previous block on this branch; below 0 if unknown.
static double work_since_last(const struct payout_book *book, const struct header_node *best,
                              const struct pool_block *block)
{
    const struct header_chain *headers = sharechain_headers(book->chain);
    for (size_t i = lower_bound(book, block->height); i > 0; i--) {
        const struct paid_block *last = book->blocks[i - 1];
        struct pool_block there;
        if (last->height < header_chain_anchor(headers)->height)
            return -1;
        if (!header_chain_is_on_branch(headers, best, last->height, &last->id))
            continue;
        if (!sharechain_block(book->chain, &last->id, &there) ||
            u256_compare(&there.credits_before, &block->credits_before) > 0)
            return -1;
        struct u256 since = u256_subtract(&block->credits_before, &there.credits_before);
        return u256_to_double(&since);
    }
    return sharechain_root_height(book->chain) == 0 ? u256_to_double(&block->credits_before) : -1;
}

double payout_block_work(uint32_t bits)
{
    struct u256 target;
    if (!target_expand(bits, &target))
        return 0;
    struct u256 work = target_work(&target);
    return u256_to_double(&work);
}

// True if the block was new. It is not taken if the disk does not return its payouts in time.
static bool take_header(struct payout_book *book, const struct header_node *best,
                        const struct hash256 *id)
{
    struct pool_block found;
    if (!sharechain_block(book->chain, id, &found) || find_at(book, id, found.height) != NULL)
        return false;
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    size_t count = 0;
    uint64_t reads_refused = sharechain_reads_refused(book->chain);
    bool has_outputs =
        sharechain_share_outputs(book->chain, &found.id, COIN_OWN, outputs, &count) && count > 0;
    if (sharechain_reads_refused(book->chain) != reads_refused)
        return false;
    struct paid_block *block = memory_new(1, sizeof(*block));
    *block = (struct paid_block){
        .id = found.id,
        .height = found.height,
        .time = found.time,
        .bits = found.bits,
        .payout_script = found.payout_script,
        .link_height = found.link_height,
        .is_link = found.is_link,
        .work_expected = payout_block_work(found.bits),
        .work_done = work_since_last(book, best, &found),
        .outputs = has_outputs ? memory_copy(outputs, count * sizeof(outputs[0])) : NULL,
        .outputs_count = has_outputs ? count : 0,
    };
    insert(book, block);
    keep(book, block);
    while (book->count > PAYOUT_BLOCKS_MAX && book->blocks[0]->is_checked) {
        uint8_t key[KEY_SIZE];
        make_key(book->blocks[0], key);
        if (book->store != NULL)
            store_remove(book->store, STORE_META, key, KEY_SIZE);
        block_free(book->blocks[0]);
        book->count--;
        memmove(&book->blocks[0], &book->blocks[1], book->count * sizeof(struct paid_block *));
    }
    return true;
}

// The header to continue from: a few before the last one checked, because their shares may have
// arrived since.
static int64_t next_height(const struct payout_book *book)
{
    struct link_view root;
    int64_t lowest = header_chain_anchor(sharechain_headers(book->chain))->height;
    uint32_t root_height = sharechain_root_height(book->chain);
    if (root_height > 0 && sharechain_link_at(book->chain, root_height, &root) &&
        root.tip_height > lowest)
        lowest = root.tip_height;
    int64_t height = book->walked_height - LOOK_BACK;
    return height > lowest ? height : lowest;
}

static void return_to(struct payout_book *book, const struct header_node *best, int64_t height)
{
    bool is_known =
        header_chain_id_at(sharechain_headers(book->chain), best, height, &book->walked);
    book->walked_height = is_known ? height : -1;
}

// Returns to the header at which the coin's branches separate.
static void follow_headers(struct payout_book *book, const struct header_node *best)
{
    const struct header_chain *headers = sharechain_headers(book->chain);
    if (book->walked_height < 0 ||
        header_chain_is_on_branch(headers, best, book->walked_height, &book->walked))
        return;
    const struct header_node *node = header_chain_find(headers, &book->walked);
    while (node != NULL && !header_chain_is_on_branch(headers, best, node->height, &node->id))
        node = node->parent;
    return_to(book, best, node == NULL ? -1 : node->height);
}

// New links contain shares of blocks above the one that the last common link refers to. After an
// outage or a deep fork these blocks are far below the newest header. A chain that replaces the own
// one has no common link, so all its blocks are checked.
static void follow_links(struct payout_book *book, const struct header_node *best,
                         const struct link_view *tip)
{
    struct link_view common;
    if (hash_equal(&tip->id, &book->link))
        return;
    uint32_t fork = sharechain_fork_height(book->chain, &book->link);
    if (fork == 0 || !sharechain_link_at(book->chain, fork, &common))
        book->walked_height = -1;
    else if (book->walked_height > common.tip_height)
        return_to(book, best, common.tip_height);
    book->link = tip->id;
    book->link_tip_height = tip->tip_height;
}

bool payout_book_follow(struct payout_book *book)
{
    const struct header_chain *headers = sharechain_headers(book->chain);
    const struct header_node *best = header_chain_best(headers);
    struct link_view tip;
    sharechain_tip(book->chain, &tip);
    if (hash_equal(&best->id, &book->best) && hash_equal(&tip.id, &book->tip))
        return false;
    follow_headers(book, best);
    follow_links(book, best, &tip);
    int64_t height = next_height(book);
    uint64_t reads_refused = sharechain_reads_refused(book->chain);
    size_t taken = 0;
    for (size_t i = 0; i < HEADERS_AT_ONCE && taken < BLOCKS_AT_ONCE && height <= best->height;
         i++, height++) {
        struct hash256 id;
        if (header_chain_id_at(headers, best, height, &id)) {
            book->walked = id;
            book->walked_height = height;
            taken += take_header(book, best, &id) ? 1 : 0;
        }
        if (sharechain_reads_refused(book->chain) != reads_refused)
            return false;
    }
    if (height <= best->height)
        return true;
    book->best = best->id;
    book->tip = tip.id;
    return false;
}

int64_t payout_book_height(const struct payout_book *book)
{
    return book->walked_height < book->link_tip_height ? book->walked_height
                                                       : book->link_tip_height;
}

// Returns whether the records have changed.
static bool record(const struct payout_book *book, const struct header_node *tip,
                   struct paid_block *block)
{
    uint64_t reads_refused = sharechain_reads_refused(book->chain);
    bool is_in_chain =
        header_chain_is_on_branch(sharechain_headers(book->chain), tip, block->height, &block->id);
    // A block whose header cannot be read now is checked again with the next tip.
    if (sharechain_reads_refused(book->chain) != reads_refused ||
        (block->is_checked && block->is_recorded == is_in_chain))
        return false;
    payments_set(book->store,
                 &(struct paying_block){.coin = COIN_OWN,
                                        .id = block->id,
                                        .height = block->height,
                                        .time = block->time,
                                        .outputs = block->outputs,
                                        .outputs_count = block->outputs_count},
                 is_in_chain);
    block->is_checked = true;
    block->is_recorded = is_in_chain;
    return true;
}

void payout_book_record(struct payout_book *book, const struct hash256 *tip)
{
    if (!hash_equal(tip, &book->recorded_tip))
        book->unrecorded = book->count;
    book->recorded_tip = *tip;
    if (book->unrecorded > book->count)
        book->unrecorded = book->count;
    if (book->unrecorded == 0)
        return;
    const struct header_chain *headers = sharechain_headers(book->chain);
    const struct header_node *node = header_chain_find(headers, tip);
    for (size_t i = 0, changed = 0;
         node != NULL && book->unrecorded > 0 && i < CHECKED_AT_ONCE && changed < RECORDED_AT_ONCE;
         i++) {
        book->unrecorded--;
        changed += record(book, node, book->blocks[book->unrecorded]) ? 1 : 0;
    }
}
