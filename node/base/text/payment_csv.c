#include "node/base/text/payment_csv.h"
#include <math.h>
#include <stdlib.h>
#include "node/base/text/calendar.h"

#define SATS_PER_COIN 1e8

static const struct column payment_columns[] = {
    COLUMN("time", payment_csv_row, time_s, TIME, NULL, .csv_head = "date"),
    COLUMN("coin", payment_csv_row, coin, TEXT, NULL, .csv_head = "coin"),
    COLUMN("height", payment_csv_row, height, INTEGER, NULL, .csv_head = "block"),
    COLUMN("hash", payment_csv_row, hash, TEXT, NULL, .csv_head = "hash"),
    COLUMN("amount", payment_csv_row, amount_sats, SATS, NULL, .csv_head = "amount"),
    COLUMN("address", payment_csv_row, address, TEXT, NULL, .csv_head = "address"),
};
static const struct schema payment_schema = SCHEMA(payment_csv_row, payment_columns);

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
};
static const struct schema priced_schema = SCHEMA(priced_row, priced_columns);

void payment_csv_begin(struct payment_csv *file, struct buffer *out)
{
    csv_begin(&file->csv, file->prices.count > 0 ? &priced_schema : &payment_schema, out);
}

void payment_csv_add(struct payment_csv *file, const struct payment_csv_row *row)
{
    if (file->prices.count == 0) {
        CSV_ADD(&file->csv, row);
        return;
    }
    const char *price = prices_at(&file->prices, calendar_day(row->time_s, file->csv.offset_s));
    double coins = (double)row->amount_sats / SATS_PER_COIN;
    struct priced_row priced = {*row, price, price[0] == '\0' ? NAN : coins * strtod(price, NULL)};
    CSV_ADD(&file->csv, &priced);
}
