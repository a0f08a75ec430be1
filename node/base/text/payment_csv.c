#include "node/base/text/payment_csv.h"
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include "node/base/text/calendar.h"

#define SATS_PER_COIN 1e8
#define NOTE_SIZE     300

static const struct column payment_columns[] = {
    COLUMN("time", payment_csv_row, time_s, TIME, NULL, .csv_head = "date"),
    COLUMN("coin", payment_csv_row, coin, TEXT, NULL, .csv_head = "coin"),
    COLUMN("height", payment_csv_row, height, INTEGER, NULL, .csv_head = "block"),
    COLUMN("hash", payment_csv_row, hash, TEXT, NULL, .csv_head = "hash"),
    COLUMN("amount", payment_csv_row, amount_sats, SATS, NULL, .csv_head = "amount"),
    COLUMN("address", payment_csv_row, address, TEXT, NULL, .csv_head = "address"),
};
static const struct schema payment_schema = SCHEMA(payment_csv_row, payment_columns);

// The txid comes last also with prices, so that the columns of earlier releases keep their places.
static const struct column plain_columns[] = {
    INLINE_SELF(payment_csv_row, payment_schema),
    COLUMN("txid", payment_csv_row, txid, TEXT, NULL, .csv_head = "txid"),
};
static const struct schema plain_schema = SCHEMA(payment_csv_row, plain_columns);

struct priced_row {
    struct payment_csv_row payment;
    const char *price; // of the day; "" if unknown
    double value;
};

static const struct column priced_columns[] = {
    INLINE(priced_row, payment, payment_schema),
    COLUMN("price", priced_row, price, TEXT, NULL, .unit = UNIT_AMOUNT, .csv_head = "price"),
    COLUMN("value", priced_row, value, NUMBER, NULL, .null = IF_UNSET, .unit = UNIT_AMOUNT,
           .csv_head = "value"),
    COLUMN("txid", priced_row, payment.txid, TEXT, NULL, .csv_head = "txid"),
};
static const struct schema priced_schema = SCHEMA(priced_row, priced_columns);

static bool has_prices(const struct payment_csv *file)
{
    for (size_t i = 0; i < COINS_RECORDED_MAX; i++) {
        if (file->prices[i].count > 0)
            return true;
    }
    return false;
}

void payment_csv_begin(struct payment_csv *file, struct buffer *out)
{
    csv_begin(&file->csv, has_prices(file) ? &priced_schema : &plain_schema, out);
}

static void count_old(struct old_prices *old, int64_t time_s, int64_t age_days)
{
    if (old->count++ == 0)
        old->first_s = time_s;
    old->last_s = time_s;
    if (age_days > old->age_days_max)
        old->age_days_max = age_days;
}

void payment_csv_add(struct payment_csv *file, const struct payment_csv_row *row)
{
    if (!has_prices(file)) {
        CSV_ADD(&file->csv, row);
        return;
    }
    int64_t age_days;
    struct priced_row priced = {
        *row, prices_at(&file->prices[row->paid_in], file->csv.zone, row->time_s, &age_days), NAN};
    if (age_days > 0)
        count_old(&file->old[row->paid_in], row->time_s, age_days);
    if (priced.price[0] == '\0')
        file->unpriced[row->paid_in]++;
    else
        priced.value = (double)row->amount_sats / SATS_PER_COIN * strtod(priced.price, NULL);
    CSV_ADD(&file->csv, &priced);
}

static void write_old(const struct old_prices *old, const struct zone *zone, const char *label,
                      char out[NOTE_SIZE])
{
    char first[CALENDAR_TEXT_SIZE], last[CALENDAR_TEXT_SIZE];
    const char *days = old->age_days_max == 1 ? "day" : "days";
    calendar_write_day(zone_day(zone, old->first_s), CALENDAR_DAY, first);
    calendar_write_day(zone_day(zone, old->last_s), CALENDAR_DAY, last);
    if (old->count == 1)
        snprintf(out, NOTE_SIZE,
                 "The payment of %s on %s has a price that is %" PRId64 " %s old: the prices "
                 "have none for its day.",
                 label, first, old->age_days_max, days);
    else
        snprintf(out, NOTE_SIZE,
                 "%zu payments of %s from %s to %s have a price that is up to %" PRId64 " %s old: "
                 "the prices have none for their days.",
                 old->count, label, first, last, old->age_days_max, days);
}

void payment_csv_each_note(const struct payment_csv *file, enum coin coin, const char *label,
                           payment_csv_noted *noted, void *context)
{
    static const char *const causes[PRICES_UNUSED_COUNT] = {
        [PRICES_EMPTY] = "a date has no price",
        [PRICES_REPLACED] = "a later price has the same date",
        [PRICES_TEXT] = "text is not a date with a price",
    };
    char note[NOTE_SIZE], more[48];
    if (file->old[coin].count > 0) {
        write_old(&file->old[coin], file->csv.zone, label, note);
        noted(context, note);
    }
    for (size_t i = 0; i < PRICES_UNUSED_COUNT; i++) {
        size_t count = file->prices[coin].unused[i].count;
        if (count == 0)
            continue;
        snprintf(more, sizeof(more), " and in %zu more", count - 1);
        snprintf(note, sizeof(note), "Left out of the prices of %s: %s in line %zu%s.", label,
                 causes[i], file->prices[coin].unused[i].first_line, count > 1 ? more : "");
        noted(context, note);
    }
}

void payment_csv_clear(struct payment_csv *file)
{
    for (size_t i = 0; i < COINS_RECORDED_MAX; i++)
        prices_clear(&file->prices[i]);
}
