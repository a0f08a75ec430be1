// The documents "payments" and "payments_csv": what the pool's blocks have paid to an address, of
// any age, with sums by day, month or year, and what they have paid to its miner in the other coin.
#include <stdio.h>
#include <string.h>
#include "node/api/documents/report_records.h"
#include "node/base/text/calendar.h"
#include "node/base/text/payment_csv.h"
#include "node/coin/chain_names.h"
#include "node/view/view_payments.h"

struct payments_call {
    struct report_period period;
    struct view_payments paid;
};

// False if the call has failed. Clear the payments in any case.
static bool read_call(const struct report_sources *sources, struct report_call *call,
                      struct payments_call *payments)
{
    struct view_payments *paid = &payments->paid;
    struct view_paid *asked = &paid->payees[0];
    *payments = (struct payments_call){.paid.count = 0};
    if (!report_coins_read_address(sources, call, &asked->coin, &asked->script) ||
        !report_period_read(call, &payments->period))
        return false;
    report_period_bounds(&payments->period, &paid->since_s, &paid->end_s);
    paid->is_aux = report_coins_is_aux(sources, asked->coin);
    paid->has_other = report_coins_find_other(sources, asked->coin, &paid->other);
    return report_found(call, view_payments_read(sources->view, paid));
}

// True for a payout address whose miner can have auxiliary payments. One that came after the pool
// of the auxiliary coin has no address for it.
static bool has_aux_side(const struct payments_call *payments)
{
    return payments->paid.has_other && !payments->paid.is_aux &&
           (payments->paid.other == COIN_AUX || payments->paid.count > 1);
}

struct note_row {
    char text[REPORT_NOTE_SIZE];
};
typedef void note_seen(void *context, const struct note_row *note);

// The notes on payments that the records leave out, or cannot assign to a payout address.
static void each_note(const struct report_sources *sources, const struct payments_call *payments,
                      note_seen *seen, void *context)
{
    struct note_row note;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        if (view_each_unconfirmed_payment(sources->view, &payments->paid, coin, NULL, NULL) == 0)
            continue;
        snprintf(note.text, sizeof(note.text),
                 "Unconfirmed payments of %s are left out of sums and files until a coin daemon of "
                 "this node has confirmed them.",
                 report_coin_label(sources, coin));
        seen(context, &note);
    }
    if (!has_aux_side(payments))
        return;
    const char *coin = report_coin_label(sources, payments->paid.other);
    int64_t unpaired_day = zone_day(&payments->period.zone, payments->paid.unpaired_until_s);
    if (payments->paid.count == 1 || payments->paid.has_more) {
        snprintf(note.text, sizeof(note.text),
                 "Payments of %s may be missing because the records have %s for this miner. "
                 "Request them by the address that received them.",
                 coin, payments->paid.has_more ? "too many such addresses" : "no such address");
        seen(context, &note);
    } else if (payments->paid.unpaired_until_s != 0 && payments->period.first_day <= unpaired_day) {
        char day[CALENDAR_TEXT_SIZE];
        calendar_write_day(unpaired_day, CALENDAR_DAY, day);
        snprintf(note.text, sizeof(note.text),
                 "Payments of %s until %s may be missing if this miner had another address for "
                 "them: an earlier release did not record that. Request them by that address.",
                 coin, day);
        seen(context, &note);
    }
    for (size_t i = 1; i < payments->paid.count; i++) {
        const struct view_paid *payee = &payments->paid.payees[i];
        char address[ADDRESS_SIZE_MAX] = "";
        if (!payee->is_shared || payee->list.count == 0)
            continue;
        address_encode(report_chain_params(sources, payee->coin), &payee->script, address);
        snprintf(note.text, sizeof(note.text),
                 "The payments of %s to %s are also for the work of other payout addresses. Count "
                 "them only once.",
                 coin, address);
        seen(context, &note);
    }
}

struct payments_page {
    struct payments_call call;
    enum calendar_unit unit; // of the sums
    size_t first, end;       // indices of the payments on the page
};

// The sums of one address.
struct paid_sums_row {
    const struct payments_page *page;
    const struct view_paid *paid;
    struct view_payee payee;
    const char *chain, *coin, *coin_name;
    bool is_aux, is_earlier_coin, is_read;
    size_t total;
};

static struct paid_sums_row make_sums(const struct report_sources *sources,
                                      const struct payments_page *page, size_t i)
{
    const struct view_paid *paid = &page->call.paid.payees[i];
    const struct chain_params *params = report_chain_params(sources, paid->coin);
    return (struct paid_sums_row){.page = page,
                                  .paid = paid,
                                  .payee = {paid->coin, &paid->script},
                                  .chain = params->name,
                                  .coin = params->coin,
                                  .coin_name = chain_title(params),
                                  .is_aux = chain_params_is_aux(params),
                                  .is_earlier_coin = paid->coin >= COINS_COUNT,
                                  .is_read = paid->is_read,
                                  .total = paid->list.count};
}

struct sum_row {
    char period[CALENDAR_TEXT_SIZE];
    size_t payments;
    uint64_t amount_sats;
};

static const struct column sum_columns[] = {
    COLUMN("period", sum_row, period, TEXT, "Such as 2026-12-31, 2026-12 or 2026.",
           .head = "month"),
    COLUMN("payments", sum_row, payments, COUNT, NULL, .min = 1, .head = "payments"),
    COLUMN("amount_sats", sum_row, amount_sats, SATS, NULL, .head = "COIN"),
};
static const struct schema sum_schema = SCHEMA(sum_row, sum_columns);

static void put_sums(struct sink *sink, const void *parent)
{
    const struct paid_sums_row *sums = parent;
    const struct payment *items = sums->paid->list.items;
    const struct zone *zone = &sums->page->call.period.zone;
    for (size_t end = sums->total; end > 0;) {
        int64_t begin = calendar_begin(zone_day(zone, items[end - 1].time), sums->page->unit);
        struct sum_row row = {.payments = 0};
        calendar_write_day(begin, sums->page->unit, row.period);
        do {
            row.amount_sats += items[--end].amount_sats;
            row.payments++;
        } while (end > 0 && zone_day(zone, items[end - 1].time) >= begin);
        SINK_PUT(sink, &row);
    }
}

static const struct column paid_columns[] = {
    INLINE(paid_sums_row, payee, report_coin_payee_schema),
    COLUMN("chain", paid_sums_row, chain, TEXT, "Chain that pays, such as bitcoin."),
    COLUMN("coin", paid_sums_row, coin, TEXT,
           "Unit of the amounts, such as BTC; null on test networks.", .null = IF_UNSET),
    COLUMN("coin_name", paid_sums_row, coin_name, TEXT,
           "Name in sentences, such as Bitcoin Cash; on test networks that of the chain."),
    COLUMN("is_aux", paid_sums_row, is_aux, BOOL, "Whether the auxiliary chain pays the address."),
    COLUMN("is_earlier_coin", paid_sums_row, is_earlier_coin, BOOL,
           "Whether only an earlier pool has paid this coin. No daemon checks its payments any "
           "more; they are listed as mature and not solo."),
    LIST("sums", put_sums, sum_schema, "Periods with payments, the latest first."),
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
    INLINE_SELF(view_payment, report_payment_schema),
    COLUMN_TXID(view_payment, txid),
};
static const struct schema payment_schema = SCHEMA(view_payment, payment_columns);

static void put_page_payments(struct sink *sink, const void *parent)
{
    const struct payments_page *page = parent;
    const struct report_sources *sources = sink->context;
    const struct view_paid *asked = &page->call.paid.payees[0];
    for (size_t i = page->end; i > page->first; i--) {
        struct view_payment row = view_recorded_payment(sources->view, asked, i - 1);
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
    const struct payments_page *page = parent;
    const struct report_sources *sources = sink->context;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        view_each_unconfirmed_payment(sources->view, &page->call.paid, coin, put_payment, sink);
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
    report_put_gaps(sink, page->call.paid.payees[0].coin, &page->call.period);
    if (has_aux_side(&page->call))
        report_put_gaps(sink, page->call.paid.other, &page->call.period);
}

static const struct column note_columns[] = {COLUMN("text", note_row, text, TEXT, NULL)};
static const struct schema note_schema = SCHEMA(note_row, note_columns);

static void put_note(void *sink, const struct note_row *note)
{
    SINK_PUT(sink, note);
}

static void put_notes(struct sink *sink, const void *parent)
{
    const struct payments_page *page = parent;
    each_note(sink->context, &page->call, put_note, sink);
}

static const struct column payments_columns[] = {
    INLINE_BY(put_asked, paid_schema),
    COLUMN("zone", payments_page, call.period.zone.name, TEXT,
           "Time zone of the periods, such as Europe/London or UTC+01:00."),
    COLUMN("total", payments_page, call.paid.payees[0].list.count, COUNT,
           "Payments in the requested days."),
    LIST("related", put_related, related_schema,
         "Addresses of the other chain that miners have ever named together with this one."),
    LIST("gaps", put_gaps, report_gap_schema,
         "In the requested days; for a payout address those of both coins."),
    LIST("notes", put_notes, note_schema, "What else a reader must know about these sums."),
    LIST("payments", put_page_payments, payment_schema,
         "A page of the payments, the newest first."),
    COLUMN_NEXT(payments_page, first),
    LIST("unconfirmed", put_unconfirmed, unconfirmed_schema,
         "Payments to this address and the related ones that no daemon has confirmed: about the "
         "newest 100 of each coin. No sum or file has them."),
};
static const struct schema payments_schema =
    SCHEMA(payments_page, payments_columns, .name = "Payments");

static enum calendar_unit read_unit(const struct report_call *call)
{
    const char *by = report_value(call, "by")->text;
    return strcmp(by, "day") == 0     ? CALENDAR_DAY
           : strcmp(by, "month") == 0 ? CALENDAR_MONTH
                                      : CALENDAR_YEAR;
}

static void put_payments(const struct report_sources *sources, struct report_call *call,
                         struct sink *sink)
{
    struct payments_page page = {.unit = read_unit(call)};
    if (read_call(sources, call, &page.call)) {
        uint64_t from = report_number(call, "from"), limit = report_number(call, "limit");
        size_t count = page.call.paid.payees[0].list.count;
        // Payments are numbered from 1, the oldest, so that new ones do not move a page.
        page.end = from == 0 || from > count ? count : (size_t)from;
        page.first = page.end > limit ? page.end - (size_t)limit : 0;
        SINK_PUT(sink, &page);
    }
    view_payments_clear(&page.call.paid);
}

// clang-format off
#define PARAMETER_PAYEE_OF_BOTH \
    PARAMETER_ADDRESS("Payout address on a chain of the pool, or of an earlier one.")
#define PARAMETER_COIN \
    "coin", API_WORD, .words = "own aux", .has_no_default = true, \
    .meaning = "Coin of an address that is valid on both chains, on test networks. " \
               "Default: own, unless only the auxiliary chain has paid it."
// clang-format on

static const struct api_parameter payments_parameters[] = {
    {PARAMETER_PAYEE_OF_BOTH},
    {PARAMETER_SINCE},
    {PARAMETER_UNTIL},
    {PARAMETER_ZONE},
    {PARAMETER_COIN},
    {PARAMETER_RECORDED_CHAIN},
    {"by", API_WORD, .words = "month day year", .meaning = "Length of the periods of the sums."},
    {PARAMETER_LIMIT(2000, 50)},
    {PARAMETER_FROM("Number of the first payment on the page; 0: the newest.")},
};

const struct report_document report_payments_document = {
    .route = {.name = "payments",
              .path = "addresses/{address}/payments",
              .summary = "What blocks have paid to an address, with sums by day, month or year.",
              .doc = "Of any age. Only blocks that the coin daemon has accepted count; orphaned "
                     "ones are removed.",
              API_PARAMETERS(payments_parameters),
              .schema = &payments_schema},
    .life_ms = 1000,
    .put = put_payments,
};

// "price" is for the coin of the address. False if the call has failed.
static bool read_prices(struct report_call *call, const struct payments_call *payments,
                        struct prices *prices)
{
    enum coin coin = payments->paid.payees[0].coin,
              aux = payments->paid.is_aux ? coin : payments->paid.other;
    const struct api_value *price = report_value(call, "price");
    const struct api_value *aux_price = report_value(call, "aux_price");
    struct error error;
    if (aux_price->is_given && !payments->paid.is_aux && !payments->paid.has_other)
        report_fail(call, 400, "aux_price", "this coin was mined with no auxiliary chain");
    else if (aux_price->is_given && price->is_given && payments->paid.is_aux)
        report_fail(call, 400, "price",
                    "the file of an auxiliary address has one coin: give only one price");
    else if (price->is_given && !prices_read(&prices[coin], price->text, &error))
        report_fail(call, 400, "price", "\"price\": %s", error.text);
    else if (aux_price->is_given && !prices_read(&prices[aux], aux_price->text, &error))
        report_fail(call, 400, "aux_price", "\"aux_price\": %s", error.text);
    return call->status == 200;
}

static void add_rows(const struct report_sources *sources, const struct view_paid *paid,
                     struct payment_csv *file)
{
    struct payment_csv_payee payee = {.coin = paid->coin};
    address_encode(report_chain_params(sources, paid->coin), &paid->script, payee.address);
    size_t index = payment_csv_add_payee(file, &payee);
    for (size_t i = 0; i < paid->list.count; i++) {
        const struct payment *payment = &paid->list.items[i];
        struct payment_csv_row row = {.payee = index,
                                      .time_s = payment->time,
                                      .height = payment->height,
                                      .amount_sats = payment->amount_sats};
        row.is_mature = view_is_mature(view_recorded_maturity(sources->view, paid->coin, payment));
        hash_to_display(&payment->id, row.hash);
        if (!hash_is_zero(&payment->txid))
            hash_to_display(&payment->txid, row.txid);
        payment_csv_add(file, &row);
    }
}

static void add_gap(void *file, const struct report_gap *gap)
{
    payment_csv_add_note(file, "%s", gap->text);
}

static void add_note(void *file, const struct note_row *note)
{
    payment_csv_add_note(file, "%s", note->text);
}

static void add_coin(const struct report_sources *sources, const struct payments_call *payments,
                     enum coin coin, struct payment_csv *file)
{
    for (size_t i = 0; i < payments->paid.count; i++) {
        if (payments->paid.payees[i].coin == coin)
            add_rows(sources, &payments->paid.payees[i], file);
    }
    report_each_gap(sources, coin, &payments->period, add_gap, file);
}

static void report_payments_csv(const struct report_sources *sources, struct report_call *call,
                                struct buffer *out)
{
    struct payments_call payments;
    struct payment_csv file = {.csv = {.form = csv_form(report_value(call, "format")->text),
                                       .zone = &payments.period.zone}};
    if (read_call(sources, call, &payments) && read_prices(call, &payments, file.prices)) {
        enum coin coin = payments.paid.payees[0].coin;
        file.labels[coin] = report_coin_label(sources, coin);
        if (payments.paid.has_other)
            file.labels[payments.paid.other] = report_coin_label(sources, payments.paid.other);
        add_coin(sources, &payments, coin, &file);
        if (has_aux_side(&payments))
            add_coin(sources, &payments, payments.paid.other, &file);
        each_note(sources, &payments, add_note, &file);
        payment_csv_write(&file, out);
    }
    view_payments_clear(&payments.paid);
    payment_csv_clear(&file);
}

static const struct api_parameter payments_csv_parameters[] = {
    {PARAMETER_PAYEE_OF_BOTH},
    {PARAMETER_SINCE},
    {PARAMETER_UNTIL},
    {PARAMETER_ZONE},
    {PARAMETER_COIN},
    {PARAMETER_RECORDED_CHAIN},
    {PARAMETER_FORMAT},
    {"price", API_NAME, .min = 1, .max = 255,
     .meaning =
         "Price of the coin of the address, or several with the dates from which they apply: "
         "2026-01 61000 2026-02 58000.50. Adds the columns price and value."},
    {"aux_price", API_NAME, .min = 1, .max = 255,
     .meaning = "The same for the coin of the auxiliary chain."},
};

const struct report_document report_payments_csv_document = {
    .route = {.name = "payments_csv",
              .path = "addresses/{address}/payments.csv",
              .summary = "The same payments as a CSV file, the oldest first.",
              .doc = "Columns: date, coin, block, hash, amount, address, with prices also price "
                     "and value, and txid. An unknown price or txid is empty. The file of a payout "
                     "address also has the payments to its auxiliary addresses. Gaps and notes "
                     "follow as rows whose only cell begins with `Note:`. The plain format has the "
                     "columns time, coin, height, hash, amount, address, is_mature and txid, and "
                     "no such rows: the JSON document has its gaps and notes.",
              API_PARAMETERS(payments_csv_parameters),
              .media_type = "text/csv"},
    .life_ms = 1000,
    .write_csv = report_payments_csv,
};
