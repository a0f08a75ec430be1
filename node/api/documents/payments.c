// The document "payments": what the pool's blocks have paid to an address, of any age, with sums by
// day, month or year, and what they have paid to its miner in the other coin.
#include <stdio.h>
#include <stdlib.h>
#include "node/api/documents/payment_sums.h"
#include "node/base/memory.h"
#include "node/base/text/calendar.h"

#define BATCHES_AT_ONCE 20

static bool find_payees(const struct document_sources *sources, struct document_call *call,
                        struct document_payments *payments)
{
    struct view_payments *paid = &payments->paid;
    struct view_paid *asked = &paid->payees[0];
    if (!document_coins_read_address(sources, call, &asked->coin, &asked->script) ||
        !document_period_read(call, &payments->period))
        return false;
    document_period_bounds(&payments->period, &paid->since_s, &paid->end_s);
    paid->is_aux = document_coins_is_aux(sources, asked->coin);
    paid->has_other = document_coins_find_other(sources, asked->coin, &paid->other);
    payments->left_out.coin = paid->other;
    payments->left_out.since_s = paid->since_s;
    payments->left_out.end_s = paid->end_s;
    return document_found(call, view_payments_begin(sources->view, paid));
}

bool document_payments_begin(const struct document_sources *sources, struct document_call *call,
                             struct document_payments *payments)
{
    const struct view_payments *paid = &payments->paid;
    payments->has_payees = payments->has_payees || find_payees(sources, call, payments);
    if (payments->has_payees && !payments->has_begun)
        payments->has_begun =
            !paid->has_other || paid->is_aux || payments->is_later_page ||
            document_left_out_read(sources, call, &payments->left_out, &paid->payees[0].script, 1);
    return payments->has_begun;
}

// True for a payout address whose miner can have auxiliary payments. If only an earlier pool paid
// the auxiliary coin, the miner must have a recorded address for it: a miner that joined later has
// none.
static bool has_aux_side(const struct document_payments *payments)
{
    return payments->paid.has_other && !payments->paid.is_aux &&
           (payments->paid.other == COIN_AUX || payments->paid.count > 1);
}

void document_payments_each_gap(const struct document_sources *sources,
                                const struct document_payments *payments, document_gap_seen *seen,
                                void *context)
{
    document_each_gap(sources, payments->paid.payees[0].coin, &payments->period, seen, context);
    if (has_aux_side(payments))
        document_each_gap(sources, payments->paid.other, &payments->period, seen, context);
}

bool document_write_unpaired(const char *coin, const struct document_period *period,
                             int64_t until_s, struct payment_csv_note *note)
{
    char day[CALENDAR_TEXT_SIZE];
    int64_t last_day = zone_day(&period->zone, until_s);
    calendar_write_day(last_day, CALENDAR_DAY, day);
    snprintf(note->text, sizeof(note->text),
             "Payments of %s until %s may be missing, because a restore, a repair or an earlier "
             "release has left addresses without their miner. Request the payments of each "
             "address that your miners have used for that coin.",
             coin, day);
    return until_s != 0 && period->first_day <= last_day;
}

static void mark_coin(void *has_payment, const struct view_payment *payment)
{
    ((bool *)has_payment)[payment->coin] = true;
}

void document_payments_each_note(const struct document_sources *sources,
                                 const struct document_payments *payments, bool is_first,
                                 document_note_seen *seen, void *context)
{
    const struct view_payments *paid = &payments->paid;
    struct payment_csv_note note;
    bool has_unconfirmed[COINS_RECORDED_MAX] = {};
    if (is_first)
        view_each_unrecorded_payment(sources->view, paid, false, mark_coin, has_unconfirmed);
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++) {
        if (!has_unconfirmed[coin])
            continue;
        snprintf(note.text, sizeof(note.text),
                 "Unconfirmed payments of %s are left out of sums and files until %s.",
                 document_coin_label(sources, coin),
                 coin < COINS_COUNT
                     ? "they are mature, or a full node of this node has confirmed them"
                     : "this node joins a pool of that coin again. Check them in your wallet");
        seen(context, &note);
    }
    document_left_out_each_note(sources, &payments->left_out, seen, context);
    if (is_first && document_write_vouched(sources, paid->payees[0].coin, &payments->period, &note))
        seen(context, &note);
    if (!has_aux_side(payments))
        return;
    if (is_first && document_write_vouched(sources, paid->other, &payments->period, &note))
        seen(context, &note);
    const char *coin = document_coin_label(sources, paid->other);
    if (is_first && (paid->count == 1 || paid->has_more)) {
        snprintf(note.text, sizeof(note.text),
                 "Payments of %s may be missing because the records have %s for this miner. "
                 "Request them by the address that received them.",
                 coin, paid->has_more ? "too many such addresses" : "no such address");
        seen(context, &note);
    } else if (is_first &&
               document_write_unpaired(coin, &payments->period, paid->unpaired_until_s, &note)) {
        seen(context, &note);
    }
    for (const struct view_paid *at = paid->payees + 1; at < paid->payees + paid->count; at++) {
        char address[ADDRESS_SIZE_MAX] = "";
        if (!at->is_shared || at->total == 0)
            continue;
        address_encode(document_chain_params(sources, at->coin), &at->script, address);
        snprintf(note.text, sizeof(note.text),
                 "The payments of %s to %s are also for the work of other payout addresses. Count "
                 "them only once.",
                 coin, address);
        seen(context, &note);
    }
}

struct payments_page {
    struct document_payments call;
    enum calendar_unit unit; // of the sums
    struct payment_sums sums[1 + PAYMENTS_SCRIPTS_MAX];
    size_t first;             // index of the oldest payment on the page
    struct payment_list rows; // a ring with that one and the later ones
};

// The sums of one address.
struct paid_sums_row {
    struct coin_sums sums;
    struct view_payee payee;
    bool is_read;
    size_t total;
};

static struct paid_sums_row make_sums(const struct document_sources *sources,
                                      const struct payments_page *page, size_t i)
{
    const struct view_paid *paid = &page->call.paid.payees[i];
    return (struct paid_sums_row){.sums = payment_sums_of_coin(sources, paid->coin, &page->sums[i]),
                                  .payee = {paid->coin, &paid->script},
                                  .is_read = paid->is_read,
                                  .total = paid->total};
}

static const struct column paid_columns[] = {
    INLINE(paid_sums_row, payee, document_coin_payee_schema),
    INLINE(paid_sums_row, sums, document_coin_sums_schema),
};
static const struct schema paid_schema = SCHEMA(paid_sums_row, paid_columns);

static const struct column related_columns[] = {
    INLINE_SELF(paid_sums_row, paid_schema),
    COLUMN("total", paid_sums_row, total, COUNT,
           "Payments in the requested days; null, without sums: several payout addresses share "
           "the requested auxiliary address.",
           .null = UNLESS(paid_sums_row, is_read)),
};
static const struct schema related_schema = SCHEMA(paid_sums_row, related_columns);

static const struct column payment_columns[] = {
    INLINE_SELF(view_payment, document_payment_schema),
    COLUMN_TXID(view_payment, txid),
};
static const struct schema payment_schema = SCHEMA(view_payment, payment_columns);

static void put_page_payments(struct sink *sink, const void *parent)
{
    const struct payments_page *page = parent;
    const struct document_sources *sources = sink->context;
    const struct view_paid *asked = &page->call.paid.payees[0];
    for (size_t i = page->first + page->rows.count; i > page->first; i--) {
        struct view_payment row =
            view_recorded_payment(sources->view, asked->coin, &asked->script,
                                  &page->rows.items[(i - 1) % page->rows.count]);
        SINK_PUT(sink, &row);
    }
}

static const struct column unconfirmed_columns[] = {
    COLUMN("is_aux", view_payment, is_aux, BOOL, "True for a block of the auxiliary chain."),
    INLINE_SELF(view_payment, payment_schema),
};
static const struct schema unconfirmed_schema = SCHEMA(view_payment, unconfirmed_columns);

static void put_payment(void *sink, const struct view_payment *payment)
{
    SINK_PUT(sink, payment);
}

static void put_unconfirmed(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct payments_page *page = parent;
    view_each_unrecorded_payment(sources->view, &page->call.paid, false, put_payment, sink);
}

static void put_orphaned(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct payments_page *page = parent;
    view_each_unrecorded_payment(sources->view, &page->call.paid, true, put_payment, sink);
}

static void put_asked(struct sink *sink, const void *parent)
{
    struct paid_sums_row row = make_sums(sink->context, parent, 0);
    SINK_PUT(sink, &row);
}

static void put_related(struct sink *sink, const void *parent)
{
    const struct payments_page *page = parent;
    for (size_t i = 1; i < page->call.paid.count; i++) {
        struct paid_sums_row row = make_sums(sink->context, page, i);
        SINK_PUT(sink, &row);
    }
}

static void put_gaps(struct sink *sink, const void *parent)
{
    const struct payments_page *page = parent;
    document_payments_each_gap(sink->context, &page->call, document_put_gap, sink);
}

static void put_note(void *sink, const struct payment_csv_note *note)
{
    SINK_PUT(sink, note);
}

static void put_notes(struct sink *sink, const void *parent)
{
    const struct payments_page *page = parent;
    document_payments_each_note(sink->context, &page->call, true, put_note, sink);
}

static const struct column payments_columns[] = {
    INLINE_BY(put_asked, paid_schema),
    COLUMN("zone", payments_page, call.period.zone.name, TEXT,
           "Time zone of the periods, such as Europe/London or UTC+01:00."),
    COLUMN("total", payments_page, call.paid.payees[0].total, COUNT,
           "Payments in the requested days."),
    LIST("related", put_related, related_schema,
         "Addresses of the other chain that miners have named with this one, or that the owner has "
         "added. A payout address that the owner mines with has none from other miners."),
    LIST("gaps", put_gaps, document_gap_schema,
         "In the requested days or the hour after; for a payout address those of both coins."),
    LIST("notes", put_notes, payment_csv_note_schema,
         "What else a reader must know about these sums."),
    LIST("payments", put_page_payments, payment_schema,
         "A page of the payments, the newest first."),
    COLUMN_NEXT(payments_page, first),
    LIST("unconfirmed", put_unconfirmed, unconfirmed_schema,
         "Payments to this address and the related ones that are not confirmed yet: about the "
         "newest 100 of each coin. No sum or file has them."),
    LIST("orphaned", put_orphaned, unconfirmed_schema,
         "The same for recent blocks that the chain has replaced."),
};
static const struct schema payments_schema =
    SCHEMA(payments_page, payments_columns, .name = "Payments");

// Payments are numbered from 1, the oldest, so that new ones do not move a page.
static void add_batch(const struct document_call *call, struct payments_page *page)
{
    const uint64_t from = document_number(call, "from"), limit = document_number(call, "limit");
    const struct view_paid *payees = page->call.paid.payees;
    struct payment_list *rows = &page->rows;
    for (size_t i = 0; i < page->call.paid.count; i++) {
        for (size_t n = 0; n < payees[i].ready; n++)
            payment_sums_add(&page->sums[i], &page->call.period.zone, page->unit,
                             &payees[i].list.items[n]);
    }
    for (size_t n = 0; n < payees[0].ready && (from == 0 || page->first + rows->count < from);
         n++) {
        if (rows->count < limit)
            rows->items =
                memory_grow(rows->items, rows->count++, &rows->capacity, sizeof(*rows->items));
        else
            page->first++;
        rows->items[(page->first + rows->count - 1) % limit] = payees[0].list.items[n];
    }
}

static void clear_page(void *state)
{
    struct payments_page *page = state;
    for (size_t i = 0; i < page->call.paid.count; i++)
        free(page->sums[i].items);
    free(page->rows.items);
    view_payments_clear(&page->call.paid);
}

static void put_payments(const struct document_sources *sources, struct document_call *call,
                         struct sink *sink)
{
    struct payments_page *page = document_state(call, sizeof(*page), clear_page);
    struct view_payments *paid = &page->call.paid;
    page->unit = payment_sums_read_unit(call);
    paid->omits_txids = true;
    if (!document_payments_begin(sources, call, &page->call))
        return;
    for (size_t i = 0; i < BATCHES_AT_ONCE && !paid->is_done; i++) {
        if (!document_found(call, view_payments_next(sources->view, paid)))
            return;
        add_batch(call, page);
    }
    if (document_stepped(call, paid->is_done))
        document_found(call,
                       payment_walk_add_txids(sources->store, &paid->payees[0].walk, &page->rows));
    if (call->status == 200)
        SINK_PUT(sink, page);
}

static const struct api_parameter payments_parameters[] = {
    {PARAMETER_PAYEE_OF_BOTH},
    {PARAMETER_SINCE},
    {PARAMETER_UNTIL},
    {PARAMETER_ZONE},
    {PARAMETER_COIN},
    {PARAMETER_RECORDED_CHAIN},
    {PARAMETER_SUMS_BY},
    {PARAMETER_LIMIT(2000, 50)},
    {PARAMETER_FROM("Number of the first payment on the page; 0: the newest.")},
};

const struct document payments_document = {
    .route = {.name = "payments",
              .path = "addresses/{address}/payments",
              .summary = "What blocks have paid to an address, with sums by day, month or year.",
              .doc =
                  "Of any age. A block counts once the coin daemon has accepted it, and without a "
                  "daemon once it is mature by the headers or a trusted lender. Orphaned "
                  "ones are removed.",
              API_PARAMETERS(payments_parameters),
              .schema = &payments_schema},
    .life_ms = 1000,
    .has_lasting_state = true,
    .put = put_payments,
};
