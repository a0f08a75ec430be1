#include "node/api/documents/left_out.h"
#include <stdio.h>
#include "node/api/documents/records.h"
#include "node/base/text/units.h"

#define PAYOUTS_AT_ONCE 128
#define PAGES_AT_ONCE   8

struct pair_search {
    const struct document_sources *sources;
    struct document_left_out *left_out;
    const struct script *payout;
    bool is_late;
};

// An address is listed once, so that the sums of the notes can be added up.
static bool add_pair(void *context, const struct script *aux)
{
    struct pair_search *search = context;
    struct document_left_out *left_out = search->left_out;
    struct document_paid_payee payee = {.payee = {left_out->coin, aux}};
    for (size_t i = 0; i < left_out->count; i++) {
        if (script_equal(&left_out->items[i].pair.aux, aux))
            return true;
    }
    enum found found =
        left_out->is_of_all_miners ? document_find_miner(search->sources, &payee) : FOUND_NO;
    search->is_late |= found == FOUND_LATER;
    if (found == FOUND_LATER || payee.is_known_here)
        return true;
    left_out->has_more = left_out->count == PAYMENTS_SCRIPTS_MAX;
    if (!left_out->has_more)
        left_out->items[left_out->count++] =
            (struct left_out_pair){.pair = {*search->payout, *aux}};
    return !left_out->has_more;
}

// The next two functions return false if a read is pending.
static bool list_pairs(const struct document_sources *sources, struct document_left_out *left_out,
                       const struct script *payout)
{
    struct pair_search search = {sources, left_out, .payout = payout};
    const size_t count = left_out->count;
    if (left_out->has_more ||
        (left_out->is_of_all_miners && !document_is_known_here(sources, payout)))
        return true;
    if (pair_book_each_left_out(ledger_pairs(sources->books->ledger), payout, add_pair, &search) &&
        !search.is_late)
        return true;
    left_out->count = count;
    left_out->has_more = false;
    return false;
}

static bool sum_page(struct store *store, struct document_left_out *left_out)
{
    struct left_out_pair *item = &left_out->items[left_out->summed];
    struct payment_walk walk = left_out->walk;
    struct payment_page page;
    if (walk.filter == nullptr) {
        walk = (struct payment_walk){.coin = left_out->coin,
                                     .since_s = left_out->since_s,
                                     .end_s = left_out->end_s,
                                     .omits_txids = true};
        payment_walk_resume_script(&walk, &item->pair.aux, nullptr);
    }
    const bool is_read = payment_walk_read(store, &walk, &page) != FOUND_LATER;
    for (size_t i = 0; is_read && i < page.payments.count; i++) {
        item->payments++;
        item->amount_sats += page.payments.items[i].amount_sats;
    }
    payment_page_clear(&page);
    if (!is_read)
        return false;
    left_out->walk = walk.is_done ? (struct payment_walk){.filter = nullptr} : walk;
    left_out->summed += walk.is_done;
    return true;
}

bool document_left_out_read(const struct document_sources *sources, struct document_call *call,
                            struct document_left_out *left_out, const struct script *payouts,
                            size_t count)
{
    for (size_t i = 0; i < PAYOUTS_AT_ONCE && left_out->listed < count; i++) {
        if (!list_pairs(sources, left_out, &payouts[left_out->listed]))
            return document_found(call, FOUND_LATER);
        left_out->listed++;
    }
    for (size_t i = 0; i < PAGES_AT_ONCE && left_out->summed < left_out->count; i++) {
        if (!sum_page(sources->store, left_out))
            return document_found(call, FOUND_LATER);
    }
    return document_stepped(call, left_out->listed == count && left_out->summed == left_out->count);
}

static void write_note(const struct document_sources *sources, enum coin coin,
                       const struct left_out_pair *item, struct payment_csv_note *note)
{
    char payout[ADDRESS_SIZE_MAX] = "", aux[ADDRESS_SIZE_MAX] = "", sum[UNITS_TEXT_SIZE];
    enum coin own;
    document_coins_find_other(sources, coin, &own);
    address_encode(document_chain_params(sources, own), &item->pair.payout, payout);
    address_encode(document_chain_params(sources, coin), &item->pair.aux, aux);
    units_coins(item->amount_sats, sum);
    snprintf(
        note->text, sizeof(note->text),
        "Left out: %.24s %.20s in %zu payment%s to %.40s. This node's own miners have not named "
        "that address, or its owner has removed it. If it is yours, run: shoal "
        "pair add %.90s %.40s",
        sum, document_coin_label(sources, coin), item->payments, item->payments == 1 ? "" : "s",
        aux, payout, aux);
}

void document_left_out_each_note(const struct document_sources *sources,
                                 const struct document_left_out *left_out, document_note_seen *seen,
                                 void *context)
{
    struct payment_csv_note note;
    for (size_t i = 0; i < left_out->count; i++) {
        if (left_out->items[i].payments == 0)
            continue;
        write_note(sources, left_out->coin, &left_out->items[i], &note);
        seen(context, &note);
    }
    if (!left_out->has_more)
        return;
    snprintf(
        note.text, sizeof(note.text),
        "Other miners have named more than %d paid addresses of %s that are left out, so no "
        "note names the rest. If one of yours is missing, add it at the node (shoal pair add).",
        PAYMENTS_SCRIPTS_MAX, document_coin_label(sources, left_out->coin));
    seen(context, &note);
}
