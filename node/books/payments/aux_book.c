#include "node/books/payments/aux_book.h"
#include <math.h>
#include <stdlib.h>
#include "node/base/collections/map.h"
#include "node/base/memory.h"
#include "node/base/collections/ring.h"
#include "node/coin/block_template.h"
#include "node/coin/pow/sha256.h"

// The most links that one call reads, so that it does not hold up the event loop.
#define LINKS_AT_ONCE 4
// The newest links from which the bits of the auxiliary chain are estimated.
#define BITS_LINKS 60
// The span of the links whose work is compared with the node's own auxiliary tips.
#define TIPS_SPAN_S 1800
// The tips that are remembered: enough for that span, at one block a minute.
#define TIPS_MAX 128
// For this long after a new tip, links may include shares on the tips before it.
#define TIPS_DELAY_S 120

// The work in one link that has the same pair of addresses and the same auxiliary tip.
struct aux_part {
    struct aux_pair *pair;
    struct hash256 tip;
    struct u256 work;
    uint64_t shares;
};

struct aux_link {
    struct aux_link *older, *newer;
    struct hash256 id;
    uint32_t height, time;
    uint32_t bits; // of the auxiliary block in the link's own share; 0: none
    struct aux_part *parts;
    size_t count, capacity;
};

// The work of all pairs with one payout address.
struct aux_sums {
    struct u256 all, with_address;
    uint64_t shares;
};

struct aux_book {
    struct sharechain *chain;
    aux_pair_seen *seen;
    void *context;
    struct map *pairs;
    struct map *sums;                  // by the key of the pair without an auxiliary address
    struct aux_link *oldest, *newest;  // one after another on the best chain
    struct hash256 tip;                // of the chain when all its links were read
    struct hash256 aux_tips[TIPS_MAX]; // of the node's templates
    struct ring aux_tips_order;
    int64_t aux_height;                // of the newest template
    int64_t tips_from_s, tips_until_s; // aux_tips has every tip between these Unix times
    bool has_more;
};

struct hash256 aux_pair_key(const struct script *payout, const struct script *aux)
{
    struct sha256 sha = sha256_init();
    sha256_update(&sha, &payout->size, sizeof(payout->size));
    sha256_update(&sha, payout->bytes, payout->size);
    sha256_update(&sha, aux->bytes, aux->size);
    return sha256_final(&sha);
}

static struct aux_pair *pair_get(struct aux_book *book, const struct credited_share *share)
{
    struct hash256 key = aux_pair_key(&share->payout_script, &share->aux_script);
    struct aux_pair *pair = map_find(book->pairs, &key);
    if (pair != nullptr)
        return pair;
    pair = memory_new(1, sizeof(*pair));
    pair->payout = share->payout_script;
    pair->aux = share->aux_script;
    map_set(book->pairs, &key, pair);
    if (book->seen != nullptr)
        book->seen(book->context, &(struct payee){pair->payout, pair->aux});
    return pair;
}

static void sums_change(struct aux_book *book, const struct aux_part *part, bool is_added)
{
    struct hash256 key = aux_pair_key(&part->pair->payout, &(struct script){.size = 0});
    struct aux_sums *sums = map_find(book->sums, &key);
    if (sums == nullptr) {
        sums = memory_new(1, sizeof(*sums));
        map_set(book->sums, &key, sums);
    }
    struct u256 (*change)(const struct u256 *, const struct u256 *) =
        is_added ? u256_add : u256_subtract;
    sums->all = change(&sums->all, &part->work);
    if (part->pair->aux.size > 0)
        sums->with_address = change(&sums->with_address, &part->work);
    sums->shares = is_added ? sums->shares + part->shares : sums->shares - part->shares;
    if (sums->shares == 0)
        free(map_remove(book->sums, &key));
}

// Subtracts a part's work from its pair, and frees a pair that has no shares left.
static void pair_take(struct aux_book *book, const struct aux_part *part)
{
    struct aux_pair *pair = part->pair;
    sums_change(book, part, false);
    pair->work = u256_subtract(&pair->work, &part->work);
    pair->shares -= part->shares;
    if (pair->shares > 0)
        return;
    struct hash256 key = aux_pair_key(&pair->payout, &pair->aux);
    map_remove(book->pairs, &key);
    free(pair);
}

struct link_read {
    struct aux_book *book;
    struct aux_link *link;
};

static struct aux_part *part_get(struct aux_link *link, struct aux_pair *pair,
                                 const struct hash256 *tip)
{
    for (size_t i = 0; i < link->count; i++) {
        if (link->parts[i].pair == pair && hash_equal(&link->parts[i].tip, tip))
            return &link->parts[i];
    }
    link->parts = memory_grow(link->parts, link->count, &link->capacity, sizeof(*link->parts));
    link->parts[link->count] = (struct aux_part){.pair = pair, .tip = *tip};
    return &link->parts[link->count++];
}

static void read_share(void *context, const struct credited_share *share)
{
    struct link_read *reading = context;
    struct aux_pair *pair = pair_get(reading->book, share);
    struct aux_part *part = part_get(reading->link, pair, &share->aux_prev);
    if (share->is_link)
        reading->link->bits = share->aux_bits;
    part->work = u256_add(&part->work, &share->weight);
    part->shares++;
    pair->work = u256_add(&pair->work, &share->weight);
    pair->shares++;
    sums_change(reading->book, &(struct aux_part){.pair = pair, .work = share->weight, .shares = 1},
                true);
}

static void link_free(struct aux_book *book, struct aux_link *link)
{
    for (size_t i = 0; i < link->count; i++)
        pair_take(book, &link->parts[i]);
    free(link->parts);
    free(link);
}

static enum found link_read(struct aux_book *book, uint32_t height, struct aux_link **read)
{
    struct link_view view;
    if (!sharechain_link_at(book->chain, height, &view))
        return FOUND_NO;
    struct aux_link *link = memory_new(1, sizeof(*link));
    *link = (struct aux_link){.id = view.id, .height = height, .time = view.time};
    struct link_read reading = {.book = book, .link = link};
    if (sharechain_link_shares(book->chain, &view.id, read_share, &reading) == FOUND_LATER) {
        link_free(book, link);
        return FOUND_LATER;
    }
    *read = link;
    return FOUND_YES;
}

static void link_remove(struct aux_book *book, struct aux_link *link)
{
    *(link->older == nullptr ? &book->oldest : &link->older->newer) = link->newer;
    *(link->newer == nullptr ? &book->newest : &link->newer->older) = link->older;
    link_free(book, link);
}

struct aux_book *aux_book_new(const struct env *env, struct sharechain *chain, aux_pair_seen *seen,
                              void *context)
{
    struct aux_book *book = memory_new(1, sizeof(*book));
    *book = (struct aux_book){chain, seen, context, .pairs = map_new(env), .sums = map_new(env)};
    return book;
}

void aux_book_free(struct aux_book *book)
{
    if (book == nullptr)
        return;
    while (book->oldest != nullptr)
        link_remove(book, book->oldest);
    map_free(book->pairs);
    map_free(book->sums);
    free(book);
}

// The first link of the window that the next block pays.
static uint32_t first_height(const struct aux_book *book, const struct link_view *tip)
{
    struct link_view epoch = *tip;
    struct window_view window;
    while (epoch.height > 0 && levels_above(tip->tip_level, epoch.tip_level) < EPOCH_LEVELS &&
           sharechain_link_at(book->chain, epoch.height - 1, &epoch))
        ;
    uint32_t known_from = sharechain_whole_from(book->chain) + 1;
    if (!sharechain_window(book->chain, &epoch.id, &window))
        return known_from;
    uint32_t first = window.epoch_height + 1 - window.links_count;
    return first > known_from ? first : known_from;
}

// Removes the links that a reorganisation has replaced, and those below the height `first`.
static void drop_links(struct aux_book *book, uint32_t first)
{
    struct link_view there;
    while (book->newest != nullptr &&
           (!sharechain_link_at(book->chain, book->newest->height, &there) ||
            !hash_equal(&there.id, &book->newest->id)))
        link_remove(book, book->newest);
    while (book->oldest != nullptr && book->oldest->height < first)
        link_remove(book, book->oldest);
}

// Reads the next newer link up to `last`, or else the next older one down to `first`. FOUND_NO:
// there is none to read.
static enum found add_link(struct aux_book *book, uint32_t first, uint32_t last)
{
    struct aux_link *newest = book->newest, *oldest = book->oldest;
    bool is_newer = newest == nullptr || newest->height < last;
    if (last < first || (!is_newer && oldest->height <= first))
        return FOUND_NO;
    uint32_t height = newest == nullptr ? last : is_newer ? newest->height + 1 : oldest->height - 1;
    struct aux_link *link;
    enum found found = link_read(book, height, &link);
    if (found != FOUND_YES)
        return found;
    link->older = is_newer ? newest : nullptr;
    link->newer = is_newer ? nullptr : oldest;
    *(link->older == nullptr ? &book->oldest : &link->older->newer) = link;
    *(link->newer == nullptr ? &book->newest : &link->newer->older) = link;
    return FOUND_YES;
}

static bool is_known_tip(const struct aux_book *book, const struct hash256 *tip)
{
    for (size_t i = 0; i < book->aux_tips_order.count; i++) {
        if (hash_equal(&book->aux_tips[ring_from_newest(&book->aux_tips_order, i, TIPS_MAX)], tip))
            return true;
    }
    return false;
}

// An unknown tip is evidence only for a time of which the book has every tip. That time begins
// again when templates skip a block, as after a pause. It ends at the median time of the newest
// blocks, not at the clock, because a daemon that is cut off or catches up lacks the later ones.
static void note_tip(struct aux_book *book, const struct block_template *aux)
{
    if (book->aux_tips_order.count == 0 || aux->height > book->aux_height + 1)
        book->tips_from_s = (int64_t)aux->time + TIPS_DELAY_S;
    book->tips_until_s = aux->min_time;
    book->aux_height = aux->height;
    book->aux_tips[ring_push(&book->aux_tips_order, TIPS_MAX)] = aux->prev;
}

void aux_book_follow(struct aux_book *book, const struct block_template *aux)
{
    struct link_view tip = sharechain_tip(book->chain);
    if (aux != nullptr && !is_known_tip(book, &aux->prev))
        note_tip(book, aux);
    book->has_more = false;
    if (sharechain_pool(book->chain)->aux_chain == nullptr || hash_equal(&tip.id, &book->tip))
        return;
    uint32_t first = first_height(book, &tip);
    drop_links(book, first);
    for (unsigned i = 0; i < LINKS_AT_ONCE; i++) {
        enum found added = add_link(book, first, tip.height);
        // After a pending read the tip is not noted, so that the next call continues.
        if (added == FOUND_NO)
            book->tip = tip.id;
        if (added != FOUND_YES)
            return;
    }
    book->has_more = true;
}

bool aux_book_has_more(const struct aux_book *book)
{
    return book->has_more;
}

bool aux_book_is_current(const struct aux_book *book)
{
    struct link_view tip = sharechain_tip(book->chain);
    return hash_equal(&tip.id, &book->tip);
}

bool aux_book_has(const struct aux_book *book, const struct hash256 *key)
{
    return map_find(book->pairs, key) != nullptr;
}

const struct aux_pair *aux_book_next(const struct aux_book *book, size_t *cursor)
{
    return map_next(book->pairs, cursor);
}

double aux_book_paid_part(const struct aux_book *book, const struct script *payout)
{
    struct hash256 key = aux_pair_key(payout, &(struct script){.size = 0});
    const struct aux_sums *sums = map_find(book->sums, &key);
    double all = sums == nullptr ? 0 : u256_to_double(&sums->all);
    return all > 0 ? u256_to_double(&sums->with_address) / all : NAN;
}

static struct aux_tips count_tips(const struct aux_book *book, int64_t from_s, int64_t until_s)
{
    struct aux_tips tips = {};
    for (const struct aux_link *link = book->newest; link != nullptr; link = link->older) {
        if (link->time < from_s || link->time <= until_s - TIPS_SPAN_S)
            break;
        if (link->time > until_s)
            continue;
        for (size_t i = 0; i < link->count; i++) {
            const struct aux_part *part = &link->parts[i];
            *(hash_is_zero(&part->tip)         ? &tips.none
              : is_known_tip(book, &part->tip) ? &tips.known
                                               : &tips.unknown) += u256_to_double(&part->work);
        }
    }
    double sum = tips.known + tips.unknown + tips.none;
    return sum > 0 ? (struct aux_tips){tips.known / sum, tips.unknown / sum, tips.none / sum}
                   : tips;
}

struct aux_tips aux_book_tips(const struct aux_book *book)
{
    return count_tips(book, book->tips_from_s, book->tips_until_s);
}

double aux_book_merged_part(const struct aux_book *book)
{
    return book->newest == nullptr ? 1 : 1 - count_tips(book, 0, book->newest->time).none;
}

// Compact targets in canonical form sort like the targets themselves.
static int compare_bits(const void *a, const void *b)
{
    const uint32_t *left = a, *right = b;
    return (*left > *right) - (*left < *right);
}

uint32_t aux_book_bits(const struct aux_book *book)
{
    uint32_t bits[BITS_LINKS];
    size_t count = 0, links = 0;
    for (const struct aux_link *link = book->newest; link != nullptr && links < BITS_LINKS;
         link = link->older, links++) {
        if (link->bits != 0)
            bits[count++] = link->bits;
    }
    if (count == 0)
        return 0;
    qsort(bits, count, sizeof(bits[0]), compare_bits);
    return bits[count / 2];
}

int aux_pair_compare_by_aux(const void *a, const void *b)
{
    const struct aux_pair *left = a, *right = b;
    int order = script_compare(&left->aux, &right->aux);
    return order != 0 ? order : script_compare(&left->payout, &right->payout);
}
