// The queries of the pair book: which pairs it has, and which of them count.
#include <stdlib.h>
#include <string.h>
#include "node/books/payments/pair_book_state.h"

struct pair_choice *pair_book_choice(const struct pair_book *book, const struct payee *pair)
{
    for (size_t i = 0; i < book->choices_count; i++) {
        if (memcmp(&book->choices[i].pair, pair, sizeof(*pair)) == 0)
            return &book->choices[i];
    }
    return nullptr;
}

enum found pair_book_find_kept(const struct pair_book *book, const struct payee *pair)
{
    if (pair->payout.size == 0)
        return pair_records_find(book->store, RECORD_AUX_LOGIN, pair);
    enum found own = pair_records_find(book->store, RECORD_PAIR, pair);
    return own != FOUND_NO ? own : pair_records_find(book->store, RECORD_FOREIGN_PAIR, pair);
}

enum found pair_book_find_named(const struct pair_book *book, const struct payee *pair)
{
    const struct hash256 key = aux_pair_key(&pair->payout, &pair->aux);
    return map_find(book->waiting_by_key, &key) != nullptr ? FOUND_YES
                                                           : pair_book_find_kept(book, pair);
}

enum found pair_book_find(const struct pair_book *book, const struct payee *pair)
{
    return pair_book_choice(book, pair) != nullptr ? FOUND_YES : pair_book_find_named(book, pair);
}

enum found pair_book_find_login(const struct pair_book *book, const struct script *aux)
{
    return pair_book_find_named(book, &(struct payee){.aux = *aux});
}

// What holds for a named pair without a choice.
enum pair_standing {
    STANDING_OWN,
    STANDING_COUNTS, // foreign
    STANDING_LEFT_OUT,
    STANDING_LATE // a read is pending
};

static enum pair_standing standing_of(const struct pair_book *book, const struct payee *pair)
{
    const struct hash256 key = aux_pair_key(&pair->payout, &pair->aux);
    if (hash_set_has(&book->recent_own, &key))
        return STANDING_OWN;
    enum found found = pair_records_find_payout(book->store, RECORD_PAIR, &pair->payout);
    if (found == FOUND_NO)
        return STANDING_COUNTS;
    if (found == FOUND_YES)
        found = pair_records_find(book->store, RECORD_PAIR, pair);
    return found == FOUND_LATER ? STANDING_LATE
           : found == FOUND_YES ? STANDING_OWN
                                : STANDING_LEFT_OUT;
}

enum found pair_book_counts(const struct pair_book *book, const struct payee *pair)
{
    const struct pair_choice *choice = pair_book_choice(book, pair);
    if (choice != nullptr)
        return choice->counts ? FOUND_YES : FOUND_NO;
    enum pair_standing standing = standing_of(book, pair);
    return standing == STANDING_LATE       ? FOUND_LATER
           : standing == STANDING_LEFT_OUT ? FOUND_NO
                                           : FOUND_YES;
}

struct pair_listing {
    const struct pair_book *book;
    enum coin coin;
    const struct script *script;
    bool counts; // the wanted pairs do
    pair_visitor *visitor;
    void *context;
    bool has_ended, is_late;
};

static bool has_script(const struct pair_listing *listing, const struct payee *pair)
{
    return pair->payout.size > 0 &&
           script_equal(listing->coin == COIN_AUX ? &pair->aux : &pair->payout, listing->script);
}

static void offer(struct pair_listing *listing, const struct payee *pair)
{
    listing->has_ended =
        !listing->visitor(listing->context, listing->coin == COIN_AUX ? &pair->payout : &pair->aux);
}

static void list_chosen(struct pair_listing *listing)
{
    for (size_t i = 0; i < listing->book->choices_count && !listing->has_ended; i++) {
        const struct pair_choice *choice = &listing->book->choices[i];
        if (choice->counts == listing->counts && has_script(listing, &choice->pair))
            offer(listing, &choice->pair);
    }
}

static bool see_own(void *context, const struct payee *pair, uint64_t)
{
    struct pair_listing *listing = context;
    if (pair_book_choice(listing->book, pair) == nullptr)
        offer(listing, pair);
    return !listing->has_ended;
}

// A pair that has become an own one keeps its foreign records.
static bool see_foreign(void *context, const struct payee *pair, uint64_t)
{
    struct pair_listing *listing = context;
    if (pair_book_choice(listing->book, pair) != nullptr)
        return true;
    enum pair_standing standing = standing_of(listing->book, pair);
    listing->is_late |= standing == STANDING_LATE;
    if (standing == (listing->counts ? STANDING_COUNTS : STANDING_LEFT_OUT))
        offer(listing, pair);
    return !listing->has_ended;
}

static void list_records(struct pair_listing *listing, enum record_kind kind,
                         pair_record_visitor *see)
{
    if (!listing->has_ended &&
        !pair_records_each(listing->book->store,
                           (struct pair_range){kind, listing->coin, listing->script}, see, listing))
        listing->is_late = true;
}

// Until pair_book_follow has checked a waiting pair, it may be paid, or be among the kept ones.
static enum found is_wanted(const struct pair_listing *listing, size_t i)
{
    const struct pair_book *book = listing->book;
    const struct waiting_pair *entry = book->waiting[i];
    if (i < book->checked_count && book->changes_count == book->store->payment_changes_count)
        return listing->counts || entry->is_paid ? FOUND_YES : FOUND_NO;
    enum found kept = pair_records_find(book->store, RECORD_FOREIGN_PAIR, &entry->pair);
    if (kept != FOUND_NO)
        return kept == FOUND_YES ? FOUND_NO : kept;
    return listing->counts ? FOUND_YES : payments_find_any(book->store, COIN_AUX, &entry->pair.aux);
}

// The loops continue after a pending read, so that the store fetches all records at once.
static void list_foreign(struct pair_listing *listing)
{
    const struct pair_book *book = listing->book;
    // All foreign pairs of one payout script count, or none does.
    if (listing->coin == COIN_OWN) {
        enum found has_own = pair_records_find_payout(book->store, RECORD_PAIR, listing->script);
        listing->is_late |= has_own == FOUND_LATER;
        if (has_own != (listing->counts ? FOUND_NO : FOUND_YES))
            return;
    }
    list_records(listing, RECORD_FOREIGN_PAIR, see_foreign);
    for (size_t i = 0; i < book->waiting_count && !listing->has_ended; i++) {
        const struct payee *pair = &book->waiting[i]->pair;
        enum found wanted = has_script(listing, pair) ? is_wanted(listing, i) : FOUND_NO;
        listing->is_late |= wanted == FOUND_LATER;
        if (wanted == FOUND_YES)
            see_foreign(listing, pair, 0);
    }
}

bool pair_book_each(const struct pair_book *book, enum coin coin, const struct script *script,
                    pair_visitor *visitor, void *context)
{
    struct pair_listing listing = {book, coin, script, true, visitor, .context = context};
    list_chosen(&listing);
    list_records(&listing, RECORD_PAIR, see_own);
    if (!listing.has_ended)
        list_foreign(&listing);
    return !listing.is_late;
}

bool pair_book_each_left_out(const struct pair_book *book, const struct script *payout,
                             pair_visitor *visitor, void *context)
{
    struct pair_listing listing = {book, COIN_OWN, payout, false, visitor, .context = context};
    list_chosen(&listing);
    list_foreign(&listing);
    return !listing.is_late;
}

static bool add_to_page(void *context, const struct script *other)
{
    struct payments_scripts *page = context;
    page->has_more = page->count == PAYMENTS_SCRIPTS_MAX;
    if (!page->has_more)
        page->items[page->count++] = *other;
    return !page->has_more;
}

bool pair_book_read(const struct pair_book *book, enum coin coin, const struct script *script,
                    struct payments_scripts *page)
{
    page->count = 0;
    page->has_more = false;
    bool is_read = pair_book_each(book, coin, script, add_to_page, page);
    qsort(page->items, page->count, sizeof(*page->items), payments_compare_scripts);
    return is_read;
}
