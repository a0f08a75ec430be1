#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/books/payments/pair_book_state.h"

#define RECENT_MAX     4096
#define CHECKS_AT_ONCE 64

struct pair_book *pair_book_new(const struct env *env, struct store *store)
{
    struct pair_book *book = memory_new(1, sizeof(*book));
    book->store = store;
    book->waiting_by_key = map_new_of_keyed(env);
    hash_set_init(&book->recent_own, env, RECENT_MAX);
    hash_set_init(&book->recent_kept, env, RECENT_MAX);
    return book;
}

void pair_book_free(struct pair_book *book)
{
    map_free_with_values(book->waiting_by_key);
    hash_set_clear(&book->recent_own);
    hash_set_clear(&book->recent_kept);
    free(book->waiting);
    free(book->choices);
    free(book);
}

// The book's own writes are no reason to look for new payments.
static void save(struct pair_book *book, enum record_kind kind, const struct payee *pair,
                 uint64_t number)
{
    const uint64_t before = book->store->payment_changes_count;
    pair_records_put(book->store, kind, pair, number);
    book->changes_count += book->store->payment_changes_count - before;
}

static void erase(struct pair_book *book, enum record_kind kind, const struct payee *pair)
{
    pair_records_remove(book->store, kind, pair);
    book->changes_count++;
}

static bool is_login(const struct payee *pair)
{
    return pair->payout.size == 0;
}

static bool list_waiting(void *context, const struct payee *pair, uint64_t number)
{
    struct pair_book *book = context;
    struct waiting_pair *entry = memory_new(1, sizeof(*entry));
    *entry =
        (struct waiting_pair){aux_pair_key(&pair->payout, &pair->aux), *pair, .number = number};
    MEMORY_APPEND(book->waiting, book->waiting_count, book->waiting_capacity, entry);
    map_set(book->waiting_by_key, &entry->key, entry);
    book->logins_count += is_login(pair);
    book->arrivals = number > book->arrivals ? number : book->arrivals;
    book->has_grown = true;
    return true;
}

static void drop_waiting(struct pair_book *book, size_t i)
{
    struct waiting_pair *entry = book->waiting[i];
    erase(book, RECORD_WAITING_PAIR, &entry->pair);
    map_remove(book->waiting_by_key, &entry->key);
    book->logins_count -= is_login(&entry->pair);
    book->checked_count -= i < book->checked_count;
    memmove((void *)(book->waiting + i), (void *)(book->waiting + i + 1),
            (--book->waiting_count - i) * sizeof(*book->waiting));
    free(entry);
}

static bool list_choice(void *context, const struct payee *pair, uint64_t counts)
{
    struct pair_book *book = context;
    MEMORY_APPEND(book->choices, book->choices_count, book->choices_capacity,
                  (struct pair_choice){*pair, counts != 0});
    return true;
}

// News of a payment to these pairs then need not wait for the disk.
static bool remember_own(void *context, const struct payee *pair, uint64_t)
{
    struct pair_book *book = context;
    const struct hash256 key = aux_pair_key(&pair->payout, &pair->aux);
    hash_set_add(&book->recent_own, &key);
    return map_count(book->recent_own.map) < RECENT_MAX;
}

static int compare_arrivals(const void *a, const void *b)
{
    const struct waiting_pair *left = *(const void *const *)a, *right = *(const void *const *)b;
    return left->number != right->number ? (left->number < right->number ? -1 : 1)
                                         : memcmp(&left->key, &right->key, sizeof(left->key));
}

bool pair_book_load(struct pair_book *book)
{
    if (!pair_records_each(book->store, (struct pair_range){RECORD_PAIR, COIN_OWN, nullptr},
                           remember_own, book) ||
        !pair_records_each(book->store, (struct pair_range){RECORD_PAIR_CHOICE, COIN_OWN, nullptr},
                           list_choice, book) ||
        !pair_records_each(book->store, (struct pair_range){RECORD_WAITING_PAIR, COIN_OWN, nullptr},
                           list_waiting, book))
        return false;
    if (book->waiting_count > 0)
        qsort((void *)book->waiting, book->waiting_count, sizeof(*book->waiting), compare_arrivals);
    return true;
}

void pair_book_add_own(struct pair_book *book, const struct payee *pair)
{
    const struct hash256 key = aux_pair_key(&pair->payout, &pair->aux);
    if (hash_set_has(&book->recent_own, &key))
        return;
    hash_set_add(&book->recent_own, &key);
    save(book, RECORD_PAIR, pair, 0);
    book->is_mark_checked &= pair->aux.size == 0;
    // Its login is no longer bare, and the share-chain may have reported its share first.
    for (size_t i = book->waiting_count; i > 0; i--) {
        const struct payee *other = &book->waiting[i - 1]->pair;
        if (script_equal(&other->aux, &pair->aux) &&
            (is_login(other) || script_equal(&other->payout, &pair->payout)))
            drop_waiting(book, i - 1);
    }
}

static bool count_pair(void *count, const struct payee *, uint64_t)
{
    return ++*(size_t *)count < PAIRS_KEPT_MAX;
}

// Keeps a foreign pair or a login for good if it was paid. FOUND_NO: it has to wait.
static enum found keep_if_paid(struct pair_book *book, const struct payee *pair, bool *is_paid)
{
    size_t others = 0;
    enum found paid = payments_find_any(book->store, COIN_AUX, &pair->aux);
    *is_paid = paid == FOUND_YES;
    if (paid != FOUND_YES)
        return paid;
    if (!is_login(pair) &&
        !pair_records_each(book->store,
                           (struct pair_range){RECORD_FOREIGN_PAIR, COIN_AUX, &pair->aux},
                           count_pair, &others))
        return FOUND_LATER;
    if (others == PAIRS_KEPT_MAX)
        return FOUND_NO;
    save(book, is_login(pair) ? RECORD_AUX_LOGIN : RECORD_FOREIGN_PAIR, pair, 0);
    return FOUND_YES;
}

// FOUND_YES: it stays for good, and need not wait.
static enum found settle(struct pair_book *book, const struct payee *pair, bool *is_paid)
{
    enum found kept = pair_book_find_kept(book, pair);
    if (kept == FOUND_NO)
        kept = keep_if_paid(book, pair, is_paid);
    if (kept == FOUND_YES) {
        const struct hash256 key = aux_pair_key(&pair->payout, &pair->aux);
        hash_set_add(&book->recent_kept, &key);
    }
    return kept;
}

// After a late read the pair waits, too: pair_book_follow looks at it again.
void pair_book_add_foreign(struct pair_book *book, const struct payee *pair)
{
    bool is_paid;
    if (script_kind(pair->aux.bytes, pair->aux.size) == SCRIPT_OTHER)
        return;
    const struct hash256 key = aux_pair_key(&pair->payout, &pair->aux);
    if (hash_set_has(&book->recent_kept, &key) || hash_set_has(&book->recent_own, &key) ||
        map_find(book->waiting_by_key, &key) != nullptr)
        return;
    book->is_mark_checked &= is_login(pair);
    if (settle(book, pair, &is_paid) == FOUND_YES)
        return;
    list_waiting(book, pair, book->arrivals + 1);
    save(book, RECORD_WAITING_PAIR, pair, book->arrivals);
}

void pair_book_add_login(struct pair_book *book, const struct script *aux)
{
    pair_book_add_foreign(book, &(struct payee){.aux = *aux});
}

void pair_book_choose(struct pair_book *book, const struct payee *pair, bool counts)
{
    struct pair_choice *choice = pair_book_choice(book, pair);
    book->is_mark_checked = false;
    // To remove a pair that only the owner has added leaves no trace of it.
    if (choice != nullptr && !counts && pair_book_find_named(book, pair) == FOUND_NO) {
        *choice = book->choices[--book->choices_count];
        erase(book, RECORD_PAIR_CHOICE, pair);
        return;
    }
    if (choice == nullptr)
        list_choice(book, pair, counts);
    else
        choice->counts = counts;
    save(book, RECORD_PAIR_CHOICE, pair, counts);
}

// Removes a pair only if it is known to be unpaid, or exceeds PAIRS_KEPT_MAX. The pairs of the
// window stay, because the next block may pay them.
static void apply_bounds(struct pair_book *book, const struct aux_book *window)
{
    const bool drops_pairs = book->has_grown && aux_book_is_current(window);
    // Both count from the entry i on.
    size_t logins = book->logins_count, pairs = drops_pairs ? book->waiting_count - logins : 0;
    for (size_t i = 0;
         i < book->checked_count && (logins > PAIRS_LOGINS_MAX || pairs > PAIRS_WAITING_MAX);) {
        const struct waiting_pair *entry = book->waiting[i];
        const bool is_old = is_login(&entry->pair) ? logins-- > PAIRS_LOGINS_MAX
                                                   : drops_pairs && pairs-- > PAIRS_WAITING_MAX &&
                                                         !aux_book_has(window, &entry->key);
        if (is_old)
            drop_waiting(book, i);
        else
            i++;
    }
    book->has_grown &= !drops_pairs || book->checked_count < book->waiting_count;
}

static void notice_payments(struct pair_book *book)
{
    if (book->changes_count == book->store->payment_changes_count)
        return;
    book->changes_count = book->store->payment_changes_count;
    book->checked_count = 0;
    book->is_mark_checked = false;
}

// The oldest pairs of an auxiliary address have priority. A stranger that copies the address from
// the share-chain therefore cannot displace them.
bool pair_book_follow(struct pair_book *book, const struct aux_book *window)
{
    enum found kept = FOUND_NO;
    notice_payments(book);
    for (size_t i = 0;
         i < CHECKS_AT_ONCE && book->checked_count < book->waiting_count && kept != FOUND_LATER;
         i++) {
        struct waiting_pair *entry = book->waiting[book->checked_count];
        kept = settle(book, &entry->pair, &entry->is_paid);
        if (kept == FOUND_YES)
            drop_waiting(book, book->checked_count);
        book->checked_count += kept == FOUND_NO;
    }
    apply_bounds(book, window);
    return kept != FOUND_LATER && book->checked_count < book->waiting_count;
}

struct pair_page {
    struct payee items[PAYMENTS_SCRIPTS_MAX];
    size_t count;
};

static bool list_pair(void *context, const struct payee *pair, uint64_t)
{
    struct pair_page *list = context;
    list->items[list->count++] = *pair;
    return list->count < PAYMENTS_SCRIPTS_MAX;
}

// Finds whether the script has any pair. A repair may have lost one of the two records of a pair,
// so this writes the other one again.
static enum found complete_pairs(struct pair_book *book, const struct script *aux)
{
    static const enum record_kind kinds[] = {RECORD_PAIR, RECORD_FOREIGN_PAIR};
    bool has_pair = false;
    for (size_t k = 0; k < sizeof(kinds) / sizeof(kinds[0]); k++) {
        struct pair_page list = {.count = 0};
        if (!pair_records_each(book->store, (struct pair_range){kinds[k], COIN_AUX, aux}, list_pair,
                               &list))
            return FOUND_LATER;
        for (size_t i = 0; i < list.count; i++)
            save(book, kinds[k], &list.items[i], 0);
        has_pair |= list.count > 0;
    }
    for (size_t i = 0; i < book->choices_count; i++)
        has_pair |= script_equal(&book->choices[i].pair.aux, aux);
    for (size_t i = 0; i < book->waiting_count && !has_pair; i++)
        has_pair =
            !is_login(&book->waiting[i]->pair) && script_equal(&book->waiting[i]->pair.aux, aux);
    return has_pair ? FOUND_YES : FOUND_NO;
}

// FOUND_YES: one more paid address has a pair.
static enum found check_next_payee(struct pair_book *book)
{
    struct script paid = book->paired;
    int64_t until_s;
    enum found found = payments_read_unpaired(book->store, &until_s);
    if (found != FOUND_YES)
        return found;
    found = payments_next_payee(book->store, COIN_AUX, &paid);
    if (found == FOUND_NO)
        payments_unmark_unpaired(book->store);
    if (found == FOUND_YES)
        found = complete_pairs(book, &paid);
    if (found == FOUND_YES)
        book->paired = paid;
    return found;
}

bool pair_book_check_mark(struct pair_book *book)
{
    if (book->is_mark_checked)
        return false;
    enum found paired = check_next_payee(book);
    book->is_mark_checked = paired == FOUND_NO;
    return paired == FOUND_YES;
}

void pair_book_renew(struct pair_book *book)
{
    hash_set_empty(&book->recent_own);
    hash_set_empty(&book->recent_kept);
    for (size_t i = 0; i < book->choices_count; i++)
        save(book, RECORD_PAIR_CHOICE, &book->choices[i].pair, book->choices[i].counts);
    for (size_t i = 0; i < book->waiting_count; i++)
        save(book, RECORD_WAITING_PAIR, &book->waiting[i]->pair, book->waiting[i]->number);
    book->paired = (struct script){.size = 0};
    book->is_mark_checked = false;
}
