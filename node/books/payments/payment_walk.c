#include "node/books/payments/payment_walk.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/base/memory.h"
#include "node/books/payments/coinbases.h"

// Limits of one page.
#define SEEKS_MAX   200
#define RECORDS_MAX 4000

// The first seek asks for one record, because that often only shows the next script. While the walk
// does not jump, each further one asks for COUNT_GROWTH times as many.
#define COUNT_GROWTH 8
#define COUNT_MAX    512

#define KNOWN_MAX (1 << 17) // txids of one export: 8 MB at most

struct walking {
    struct payment_walk *walk;
    struct payment_page *page;
    struct script wanted; // the last script that the filter has accepted
    size_t records;
    size_t visited; // since the last seek
    bool has_jumped, is_late;
    // Consecutive payments of one script that are far before or after the period.
    size_t early, later;
    uint32_t heights[PAYMENTS_WITNESSES]; // of the last early ones
};

// Moves the cursor to the first payment of this script at this height or above. UINT32_MAX passes
// the script.
static void jump(struct walking *walking, const struct script *script, uint32_t height)
{
    struct payment_cursor *cursor = &walking->walk->cursor;
    struct buffer key = buffer_init_fixed(cursor->key, sizeof(cursor->key));
    payments_write_key(&key, walking->walk->coin, script, height);
    cursor->key_size = key.size;
    walking->has_jumped = true;
}

// Moves the cursor to the smallest key above this one.
static void pass(struct payment_cursor *cursor, struct bytes_view key)
{
    size_t size = key.size < PAYMENTS_KEY_SIZE_MAX ? key.size : PAYMENTS_KEY_SIZE_MAX;
    memcpy(cursor->key, key.data, size);
    cursor->key[size] = key.size > size ? UINT8_MAX : 0;
    cursor->key_size = size + 1;
}

// Asks the filter about a new script. If its payments are not wanted, or the filter's read is
// pending, it returns false, and the cursor is where the walk continues.
static bool enter(struct walking *walking, const struct script *script)
{
    struct payment_walk *walk = walking->walk;
    struct script next = *script;
    enum found found = script_kind(script->bytes, script->size) == SCRIPT_OTHER ? FOUND_NO
                       : walk->filter == nullptr ? FOUND_YES
                                                 : walk->filter(walk->context, script, &next);
    walking->early = walking->later = 0;
    switch (found) {
    case FOUND_YES:
        walking->wanted = *script;
        return true;
    case FOUND_NO:
        walk->is_done = next.size == 0;
        jump(walking, &next, script_equal(&next, script) ? UINT32_MAX : walk->cursor.height_min);
        break;
    case FOUND_LATER:
        walking->is_late = true;
        break;
    }
    return false;
}

static enum found filter_script(void *context, const struct script *script, struct script *next)
{
    next->size = 0;
    return script_equal(context, script) ? FOUND_YES : FOUND_NO;
}

// Narrows the heights that can belong to the period, after several payments in a row far outside
// it.
static void learn_heights(struct walking *walking, const struct payment *payment)
{
    struct payment_walk *walk = walking->walk;
    walking->early =
        (int64_t)payment->time + PAYMENTS_MARGIN_S < walk->since_s ? walking->early + 1 : 0;
    walking->later =
        (int64_t)payment->time - PAYMENTS_MARGIN_S >= walk->end_s ? walking->later + 1 : 0;
    walking->heights[walking->early % PAYMENTS_WITNESSES] = (uint32_t)payment->height;
    if (walking->early >= PAYMENTS_WITNESSES)
        walk->cursor.height_min = walking->heights[(walking->early + 1) % PAYMENTS_WITNESSES];
    // The file of one address is the one to trust, and reading on costs it little.
    if (walking->later >= (walk->filter == filter_script ? COUNT_MAX : PAYMENTS_WITNESSES))
        walk->cursor.height_max = (uint32_t)payment->height;
}

static void add(struct payment_page *page, const struct script *script,
                const struct payment *payment)
{
    struct payment_list *list = &page->payments;
    if (page->runs_count == 0 || !script_equal(&page->runs[page->runs_count - 1].script, script)) {
        MEMORY_APPEND(page->runs, page->runs_count, page->runs_capacity,
                      (struct payment_run){*script, list->count, 0});
    }
    page->runs[page->runs_count - 1].count++;
    MEMORY_APPEND(list->items, list->count, list->capacity, *payment);
}

static size_t room_of(const struct walking *walking)
{
    const size_t most = walking->walk->count_max;
    return (most > 0 ? most : PAYMENT_WALK_PAGE_MAX) - walking->page->payments.count;
}

static bool is_full(const struct walking *walking)
{
    return walking->records >= RECORDS_MAX || room_of(walking) == 0;
}

static bool visit(void *context, struct bytes_view key, struct bytes_view value)
{
    struct walking *walking = context;
    struct payment_walk *walk = walking->walk;
    struct script script;
    struct payment payment;
    walking->records++;
    walking->visited++;
    if (!payments_decode(key, value, &script, &payment) || script.size == 0) {
        pass(&walk->cursor, key);
        return !is_full(walking);
    }
    if (!script_equal(&script, &walking->wanted) && !enter(walking, &script))
        return false;
    if (payment.height < walk->cursor.height_min || payment.height > walk->cursor.height_max) {
        bool is_below = payment.height <= walk->cursor.height_max;
        jump(walking, &script, is_below ? walk->cursor.height_min : UINT32_MAX);
        return false;
    }
    learn_heights(walking, &payment);
    if (payment.time >= walk->since_s && payment.time < walk->end_s)
        add(walking->page, &script, &payment);
    pass(&walk->cursor, key);
    return !is_full(walking);
}

static bool count_early(void *context, struct bytes_view key, struct bytes_view value)
{
    struct walking *walking = context;
    struct script script;
    struct payment payment;
    walking->early += payments_decode(key, value, &script, &payment) &&
                      script_equal(&script, &walking->wanted) &&
                      (int64_t)payment.time + PAYMENTS_MARGIN_S < walking->walk->since_s;
    return true;
}

// Passes the early payments of a long history by bisection. A pending read only makes it pass
// fewer.
static void skip_early(struct store *store, struct walking *walking)
{
    struct payment_cursor *cursor = &walking->walk->cursor;
    for (uint32_t high = cursor->height_max; high > cursor->height_min + 1;) {
        const uint32_t middle = cursor->height_min + (high - cursor->height_min) / 2;
        struct buffer key = BUFFER_ON_STACK(PAYMENTS_KEY_SIZE_MAX);
        payments_write_key(&key, walking->walk->coin, &walking->wanted, middle);
        walking->early = 0;
        enum found found = record_each(store, &(struct record_walk){.kind = RECORD_PAYMENT,
                                                                    .from = buffer_view(&key),
                                                                    .count_max = PAYMENTS_WITNESSES,
                                                                    .visitor = count_early,
                                                                    .context = walking});
        *(found == FOUND_YES && walking->early == PAYMENTS_WITNESSES ? &cursor->height_min
                                                                     : &high) = middle;
    }
    walking->early = 0;
}

static int compare_heights(const void *a, const void *b)
{
    const struct payment *left = a, *right = b;
    if (left->height != right->height)
        return left->height < right->height ? -1 : 1;
    return memcmp(left->id.bytes, right->id.bytes, sizeof(left->id.bytes));
}

struct known_txid {
    struct hash256 block, txid;
};

// The addresses of a page are paid by the same blocks, so one pass over the records of these blocks
// completes all payments.
enum found payment_walk_add_txids(struct store *store, const struct payment_walk *walk,
                                  struct payment_list *list)
{
    struct known_txid *known = walk->txids == nullptr ? nullptr : *walk->txids;
    struct payment *missing = memory_new(list->count, sizeof(*missing));
    size_t count = 0;
    for (size_t i = 0; i < list->count; i++) {
        struct payment *at = &list->items[i];
        if (known != nullptr && hash_equal(&known[at->height % KNOWN_MAX].block, &at->id))
            at->txid = known[at->height % KNOWN_MAX].txid;
        if (hash_is_zero(&at->txid))
            missing[count++] = *at;
    }
    qsort(missing, count, sizeof(*missing), compare_heights);
    enum found found = coinbases_complete(store, walk->coin, missing, count);
    for (size_t i = 0; i < list->count; i++) {
        struct payment *at = &list->items[i];
        const struct payment *same = bsearch(at, missing, count, sizeof(*at), compare_heights);
        at->txid = same != nullptr ? same->txid : at->txid;
        if (known != nullptr)
            known[at->height % KNOWN_MAX] = (struct known_txid){at->id, at->txid};
    }
    free(missing);
    return found;
}

// At its beginning, a walk checks whether any block is of its period. Otherwise days without a
// block would cost a seek for each address.
static enum found may_have_payments(struct store *store, const struct payment_walk *walk)
{
    if (walk->cursor.key_size > 1)
        return FOUND_YES;
    return coinbases_may_have_time(
        store, walk->coin, walk->since_s > 0 ? walk->since_s - PAYMENTS_MARGIN_S : 0,
        walk->end_s < UINT32_MAX ? walk->end_s + PAYMENTS_MARGIN_S : INT64_MAX);
}

enum found payment_walk_read(struct store *store, struct payment_walk *walk,
                             struct payment_page *page)
{
    const struct payment_cursor begin = walk->cursor;
    const uint8_t coin = (uint8_t)walk->coin;
    struct walking walking = {.walk = walk, .page = page};
    size_t count = 1;
    *page = (struct payment_page){};
    enum found may_have = may_have_payments(store, walk);
    walk->is_done |= may_have == FOUND_NO;
    if (may_have != FOUND_YES)
        return may_have;
    for (size_t i = 0; i < SEEKS_MAX && !walk->is_done && !walking.is_late && !is_full(&walking);
         i++) {
        const struct payment_cursor from = walk->cursor;
        count = count < room_of(&walking) ? count : room_of(&walking);
        walking.visited = 0;
        walking.has_jumped = false;
        enum found found =
            record_each(store, &(struct record_walk){.kind = RECORD_PAYMENT,
                                                     .prefix = {&coin, 1},
                                                     .from = {from.key, from.key_size},
                                                     .count_max = count,
                                                     .visitor = visit,
                                                     .context = &walking});
        walking.is_late |= found == FOUND_LATER;
        if (!walking.is_late && !walking.has_jumped && !is_full(&walking))
            walk->is_done = walking.visited < count;
        if (walking.early >= COUNT_MAX)
            skip_early(store, &walking);
        count = walking.has_jumped ? 1 : count < COUNT_MAX ? count * COUNT_GROWTH : count;
    }
    bool has_moved = walk->cursor.key_size != begin.key_size ||
                     memcmp(walk->cursor.key, begin.key, begin.key_size) != 0;
    if ((walking.is_late && !has_moved) ||
        (!walk->omits_txids && payment_walk_add_txids(store, walk, &page->payments) == FOUND_LATER))
        return FOUND_LATER;
    if (walk->txids != nullptr && walk->is_done) {
        free(*walk->txids);
        *walk->txids = nullptr;
    } else if (walk->txids != nullptr && *walk->txids == nullptr) {
        *walk->txids = memory_new(KNOWN_MAX, sizeof(**walk->txids));
    }
    return page->runs_count > 0 ? FOUND_YES : FOUND_NO;
}

void payment_page_clear(struct payment_page *page)
{
    free(page->payments.items);
    free(page->runs);
    *page = (struct payment_page){};
}

bool payment_walk_resume(struct payment_walk *walk, const char *text)
{
    struct payment_cursor *cursor = &walk->cursor;
    uint8_t bytes[PAYMENT_WALK_CURSOR_SIZE / 2];
    *cursor = (struct payment_cursor){
        .height_max = UINT32_MAX, .key = {(uint8_t)walk->coin}, .key_size = 1};
    walk->is_done = false;
    if (text == nullptr)
        return true;
    size_t size = strlen(text) / 2;
    if (size > sizeof(bytes) || !hex_decode(text, strlen(text), bytes, size))
        return false;
    struct reader reader = reader_init(bytes, size);
    cursor->height_min = read_u32_be(&reader);
    cursor->height_max = read_u32_be(&reader);
    cursor->key_size = reader.left;
    read_bytes(&reader, cursor->key, cursor->key_size);
    return reader_is_done(&reader) && cursor->key_size > 0 && cursor->key[0] == walk->coin;
}

bool payment_walk_resume_script(struct payment_walk *walk, struct script *script, const char *text)
{
    walk->filter = filter_script;
    walk->context = script;
    payment_walk_resume(walk, nullptr);
    jump(&(struct walking){.walk = walk}, script, 0);
    const struct payment_cursor first = walk->cursor;
    return text == nullptr || (payment_walk_resume(walk, text) &&
                               memcmp(walk->cursor.key, first.key, first.key_size - 4) == 0);
}

void payment_walk_write_cursor(const struct payment_walk *walk, char out[PAYMENT_WALK_CURSOR_SIZE])
{
    struct buffer fields = BUFFER_ON_STACK(PAYMENT_WALK_CURSOR_SIZE / 2);
    write_u32_be(&fields, walk->cursor.height_min);
    write_u32_be(&fields, walk->cursor.height_max);
    write_bytes(&fields, walk->cursor.key, walk->cursor.key_size);
    hex_encode(fields.data, fields.size, out);
}
