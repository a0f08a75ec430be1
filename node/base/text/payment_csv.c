#include "node/base/text/payment_csv.h"
#include <math.h>
#include <stdlib.h>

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

static bool has_prices(const struct payment_csv *file)
{
    return file->prices[COIN_OWN].count > 0 || file->prices[COIN_AUX].count > 0;
}

void payment_csv_begin(struct payment_csv *file, struct buffer *out)
{
    csv_begin(&file->csv, has_prices(file) ? &priced_schema : &payment_schema, out);
}

void payment_csv_add(struct payment_csv *file, const struct payment_csv_row *row)
{
    if (!has_prices(file)) {
        CSV_ADD(&file->csv, row);
        return;
    }
    int64_t day = zone_day(file->csv.zone, row->time_s);
    struct priced_row priced = {*row, prices_at(&file->prices[row->paid_in], day), NAN};
    if (priced.price[0] == '\0')
        file->unpriced[row->paid_in]++;
    else
        priced.value = (double)row->amount_sats / SATS_PER_COIN * strtod(priced.price, NULL);
    CSV_ADD(&file->csv, &priced);
}

void payment_csv_clear(struct payment_csv *file)
{
    for (size_t i = 0; i < COINS_COUNT; i++)
        prices_clear(&file->prices[i]);
}
