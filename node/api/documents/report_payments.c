// The documents "payments" and "payments_csv": what the pool's blocks have paid to an address, of
// any age, with sums by day, month or year.
#include <stdlib.h>
#include <string.h>
#include "node/coin/address_typed.h"
#include "node/books/payments/payments.h"
#include "node/api/documents/report_parts.h"
#include "node/base/text/calendar.h"
#include "node/base/text/payment_csv.h"

struct payments_call {
    enum coin coin;
    struct script script;
    int32_t offset_s; // of the time zone
    int64_t first_day, end_day;
    struct payment_list list;
};

bool report_days(struct report_call *call, int64_t *first, int64_t *end)
{
    const struct api_value *since = report_value(call, "since");
    const struct api_value *until = report_value(call, "until");
    int64_t ignored;
    *first = INT64_MIN;
    *end = INT64_MAX;
    const char *wrong =
        since->is_given && !calendar_read_days(since->text, first, &ignored) ? "since"
        : until->is_given && !calendar_read_days(until->text, &ignored, end) ? "until"
                                                                             : NULL;
    if (wrong != NULL)
        report_fail(call, 400, wrong,
                    "\"%s\" is \"%.40s\", but must be a date such as 2026-12-31, 2026-12 or 2026",
                    wrong, report_value(call, wrong)->text);
    else if (*first >= *end)
        report_fail(call, 400, "until", "\"until\" must not be earlier than \"since\"");
    return call->status == 200;
}

// An address of the auxiliary chain stands for that coin. On test networks both chains have the
// same addresses, so the parameter "coin" decides.
static bool read_payee(const struct report_sources *sources, struct report_call *call,
                       struct payments_call *payments)
{
    const char *text = report_value(call, "address")->text;
    const struct aux_chain *aux_chain = sources->pool->aux_chain;
    bool wants_aux = strcmp(report_value(call, "coin")->text, "aux") == 0;
    struct address_typed typed;
    address_typed_read(text, strlen(text), &typed);
    payments->coin = COIN_OWN;
    if (!wants_aux && address_decode(sources->pool->chain, typed.text, typed.size,
                                     &payments->script) == ADDRESS_OK)
        return true;
    payments->coin = COIN_AUX;
    if (aux_chain != NULL &&
        address_decode(&aux_chain->params, typed.text, typed.size, &payments->script) == ADDRESS_OK)
        return true;
    if (!wants_aux)
        return report_script(sources, call, "address", &payments->script); // fails with the reason
    report_fail(call, 400, "address",
                aux_chain == NULL ? "this pool has no auxiliary chain"
                                  : "this is not an address of the auxiliary chain");
    return false;
}

// Times of blocks are not quite in the order of their heights.
static int compare_times(const void *a, const void *b)
{
    const struct payment *left = a, *right = b;
    if (left->time != right->time)
        return left->time < right->time ? -1 : 1;
    return left->height < right->height ? -1 : left->height > right->height;
}

// Keeps the payments of the requested days, the oldest first.
static void keep_days(struct payments_call *payments)
{
    struct payment_list *list = &payments->list;
    size_t kept = 0;
    for (size_t i = 0; i < list->count; i++) {
        int64_t day = calendar_day(list->items[i].time, payments->offset_s);
        if (day >= payments->first_day && day < payments->end_day)
            list->items[kept++] = list->items[i];
    }
    list->count = kept;
    if (kept > 0)
        qsort(list->items, kept, sizeof(list->items[0]), compare_times);
}

// False if the call has failed. Free the items of the list in any case.
static bool read_call(const struct report_sources *sources, struct report_call *call,
                      struct payments_call *payments)
{
    const struct api_value *zone = report_value(call, "zone");
    *payments = (struct payments_call){.offset_s = 0};
    if (!read_payee(sources, call, payments) ||
        !report_days(call, &payments->first_day, &payments->end_day))
        return false;
    if (zone->is_given && !calendar_read_zone(zone->text, &payments->offset_s)) {
        report_fail(call, 400, "zone", "\"zone\" is \"%.20s\", but must be UTC or as +01:00",
                    zone->text);
        return false;
    }
    if (!payments_read(sources->store, payments->coin, &payments->script, &payments->list)) {
        report_fail(call, 503, NULL, "the disk does not respond in time; try again");
        return false;
    }
    keep_days(payments);
    return true;
}

struct payments_page {
    struct payments_call call;
    struct report_payee payee;
    const char *chain, *coin;
    bool is_aux;
    char zone[CALENDAR_TEXT_SIZE];
    enum calendar_unit unit; // of the sums
    size_t first, end;       // indices of the payments on the page
};

struct sum_row {
    char period[CALENDAR_TEXT_SIZE];
    size_t payments;
    uint64_t amount_sats;
};

static const struct column sum_columns[] = {
    COLUMN("period", sum_row, period, TEXT, "Such as 2026-12-31, 2026-12 or 2026.",
           .head = "month"),
    COLUMN("payments", sum_row, payments, COUNT, NULL, .min = 1, .head = "payments"),
    COLUMN("amount_sats", sum_row, amount_sats, SATS, NULL, .head = "amount"),
};
static const struct schema sum_schema = SCHEMA(sum_row, sum_columns);

static void put_sums(struct sink *sink, const void *parent)
{
    const struct payments_page *page = parent;
    const struct payment *items = page->call.list.items;
    int32_t offset_s = page->call.offset_s;
    for (size_t end = page->call.list.count; end > 0;) {
        int64_t begin = calendar_begin(calendar_day(items[end - 1].time, offset_s), page->unit);
        struct sum_row row = {.payments = 0};
        calendar_write_day(begin, page->unit, row.period);
        do {
            row.amount_sats += items[--end].amount_sats;
            row.payments++;
        } while (end > 0 && calendar_day(items[end - 1].time, offset_s) >= begin);
        SINK_PUT(sink, &row);
    }
}

static struct report_payment make_payment(const struct report_sources *sources, enum coin coin,
                                          const struct payment *payment)
{
    const struct found_block *found = blocks_find(report_blocks_of(sources, coin), &payment->id);
    const struct mint *mint = sources->work->mint;
    int64_t confirmations = coin == COIN_AUX ? report_aux_confirmations(sources, payment->height, 1)
                            : mint == NULL   ? 1
                                             : mint->height - payment->height;
    bool is_mature = confirmations >= blocks_maturity(sources->pool, coin);
    return (struct report_payment){
        .height = payment->height,
        .id = payment->id,
        .amount_sats = payment->amount_sats,
        .found_at = payment->time,
        .is_solo = found != NULL && found->is_solo,
        .maturity =
            report_maturity(sources, coin, is_mature ? "mature" : "in_chain", confirmations),
    };
}

static void put_page_payments(struct sink *sink, const void *parent)
{
    const struct payments_page *page = parent;
    for (size_t i = page->end; i > page->first; i--) {
        struct report_payment row =
            make_payment(sink->context, page->call.coin, &page->call.list.items[i - 1]);
        SINK_PUT(sink, &row);
    }
}

static const struct column payments_columns[] = {
    INLINE(payments_page, payee, report_coin_payee_schema),
    COLUMN("chain", payments_page, chain, TEXT, "Chain that pays, such as bitcoin."),
    COLUMN("coin", payments_page, coin, TEXT,
           "Unit of the amounts, such as BTC; null on test networks.", .null = IF_UNSET),
    COLUMN("is_aux", payments_page, is_aux, BOOL, "Whether the auxiliary chain pays the address."),
    COLUMN("zone", payments_page, zone, TEXT, "Time zone of the periods, such as UTC+01:00."),
    COLUMN("total", payments_page, call.list.count, COUNT, "Payments in the requested days."),
    LIST("sums", put_sums, sum_schema, "Periods with payments, the latest first."),
    LIST("payments", put_page_payments, report_payment_schema,
         "A page of the payments, the newest first."),
    COLUMN_NEXT(payments_page, first),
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
        const struct chain_params *params = report_chain_params(sources, page.call.coin);
        uint64_t from = report_number(call, "from"), limit = report_number(call, "limit");
        page.payee = (struct report_payee){page.call.coin, &page.call.script};
        page.chain = params->name;
        page.coin = params->coin;
        page.is_aux = page.call.coin == COIN_AUX;
        calendar_write_zone(page.call.offset_s, page.zone);
        // Payments are numbered from 1, the oldest, so that new ones do not move a page.
        page.end = from == 0 || from > page.call.list.count ? page.call.list.count : (size_t)from;
        page.first = page.end > limit ? page.end - (size_t)limit : 0;
        SINK_PUT(sink, &page);
    }
    free(page.call.list.items);
}

// clang-format off
#define PARAMETER_PAYEE_OF_BOTH \
    PARAMETER_ADDRESS("Payout address on the chain of the pool or on its auxiliary chain.")
#define PARAMETER_ZONE \
    "zone", API_NAME, .min = 1, .max = 9, \
    .meaning = "Time zone of the days, such as +01:00. Default: UTC."
#define PARAMETER_COIN \
    "coin", API_WORD, .words = "own aux", \
    .meaning = "Coin of an address that is valid on both chains, on test networks."
// clang-format on

static const struct api_parameter payments_parameters[] = {
    {PARAMETER_PAYEE_OF_BOTH},
    {PARAMETER_SINCE},
    {PARAMETER_UNTIL},
    {PARAMETER_ZONE},
    {PARAMETER_COIN},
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

static void report_payments_csv(const struct report_sources *sources, struct report_call *call,
                                struct buffer *out)
{
    struct payments_call payments = {.offset_s = 0};
    struct payment_csv file = {.csv.form = csv_form(report_value(call, "format")->text)};
    const struct api_value *price = report_value(call, "price");
    char address[ADDRESS_SIZE_MAX] = "", hash[65], error[PRICES_ERROR_SIZE];
    if (price->is_given && !prices_read(&file.prices, price->text, error))
        report_fail(call, 400, "price", "\"price\": %s", error);
    else if (read_call(sources, call, &payments)) {
        const struct chain_params *params = report_chain_params(sources, payments.coin);
        file.csv.offset_s = payments.offset_s;
        address_encode(params, &payments.script, address);
        payment_csv_begin(&file, out);
        for (size_t i = 0; i < payments.list.count; i++) {
            const struct payment *payment = &payments.list.items[i];
            hash_to_display(&payment->id, hash);
            payment_csv_add(&file, &(struct payment_csv_row){
                                       .time_s = payment->time,
                                       .coin = params->coin == NULL ? params->name : params->coin,
                                       .height = payment->height,
                                       .hash = hash,
                                       .amount_sats = payment->amount_sats,
                                       .address = address});
        }
    }
    free(payments.list.items);
    prices_clear(&file.prices);
}

static const struct api_parameter payments_csv_parameters[] = {
    {PARAMETER_PAYEE_OF_BOTH},
    {PARAMETER_SINCE},
    {PARAMETER_UNTIL},
    {PARAMETER_ZONE},
    {PARAMETER_COIN},
    {PARAMETER_FORMAT},
    {"price", API_NAME, .min = 1, .max = 255,
     .meaning =
         "Price of a coin, or several with the dates from which they apply: 2026-01 61000 2026-02 "
         "58000.50. Adds the columns price and value."},
};

const struct report_document report_payments_csv_document = {
    .route = {.name = "payments_csv",
              .path = "addresses/{address}/payments.csv",
              .summary = "The same payments as a CSV file, the oldest first.",
              .doc = "Columns: date, coin, block, hash, amount, address and, with prices, price "
                     "and value.",
              API_PARAMETERS(payments_csv_parameters),
              .media_type = "text/csv"},
    .life_ms = 1000,
    .write_csv = report_payments_csv,
};
