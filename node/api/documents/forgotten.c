// Adds notes about forgotten addresses to the CSV file of this node's payments. After a restore, a
// repair or a stop on a full disk, the node may have forgotten that an address mined here
// (books/payments/forgotten.h). Such a period gets a note as long as one of its blocks pays an
// address that the file leaves out.
#include "node/api/documents/records.h"
#include "node/base/text/calendar.h"
#include "node/books/payments/payment_walk.h"
#include "node/books/payments/forgotten.h"

// Bounds the cost of a request. If the search needs more pages, the note is added anyway.
#define PAGES_MAX 4

struct unknown_search {
    const struct document_sources *sources;
    struct payment_walk walk;
};

static enum found filter_unknown(void *context, const struct script *script, struct script *)
{
    const struct unknown_search *search = context;
    struct document_paid_payee payee = {.payee = {search->walk.coin, script}};
    enum found found = document_find_miner(search->sources, &payee);
    return found == FOUND_LATER ? found : payee.is_known_here ? FOUND_NO : FOUND_YES;
}

static enum found find_unknown(const struct document_sources *sources,
                               const struct document_coins *coins, int64_t since_s, int64_t end_s)
{
    struct unknown_search search = {
        sources,
        {.since_s = since_s, .end_s = end_s, .filter = filter_unknown, .context = &search}};
    struct payment_walk *walk = &search.walk;
    for (walk->coin = COIN_OWN; walk->coin < COINS_RECORDED_MAX; walk->coin++) {
        if (!coins->has[walk->coin])
            continue;
        payment_walk_resume(walk, nullptr);
        for (size_t i = 0; i < PAGES_MAX && !walk->is_done; i++) {
            struct payment_page page;
            enum found found = payment_walk_read(sources->store, walk, &page);
            payment_page_clear(&page);
            if (found != FOUND_NO)
                return found;
        }
        if (!walk->is_done)
            return FOUND_YES;
    }
    return FOUND_NO;
}

static void add_note(struct payment_csv *file, const struct zone *zone, int64_t since_s,
                     int64_t until_s)
{
    char since[CALENDAR_TEXT_SIZE], until[CALENDAR_TEXT_SIZE];
    calendar_write_time(since_s, zone_offset(zone, since_s), since);
    calendar_write_time(until_s, zone_offset(zone, until_s), until);
    payment_csv_add_note(file,
                         "The node was restored from a backup, stopped on a full disk, or has "
                         "repaired its store. If it has forgotten an address that has not logged "
                         "in again and mined, this file lacks its payments from %s to %s. The file "
                         "of that address has them.",
                         since, until);
}

void document_note_forgotten(const struct document_sources *sources, struct document_call *call,
                             const struct document_coins *coins,
                             const struct document_period *period, struct payment_csv *file)
{
    struct gaps times = ledger_earlier(sources->books->ledger)->forgotten;
    struct payment_csv_note note;
    int64_t first_s, last_s, unpaired_s, now_s = wall_seconds(view_now(sources->view).wall);
    document_period_bounds(period, &first_s, &last_s);
    document_found(call, payments_read_unpaired(sources->store, &unpaired_s));
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++) {
        if (coins->has[coin] && document_coins_is_aux(sources, coin) &&
            document_write_unpaired(document_coin_label(sources, coin), period, unpaired_s, &note))
            payment_csv_add_note(file, "%s", note.text);
    }
    document_found(call, forgotten_read(sources->store, &times));
    for (size_t i = 0; i < times.count && call->status == 200; i++) {
        int64_t since_s = times.items[i].since_s > first_s ? times.items[i].since_s : first_s;
        int64_t end_s = times.items[i].until_s < last_s ? times.items[i].until_s : last_s;
        if (since_s < end_s && document_found(call, find_unknown(sources, coins, since_s, end_s)))
            add_note(file, &period->zone, since_s, end_s < now_s ? end_s : now_s);
    }
}
