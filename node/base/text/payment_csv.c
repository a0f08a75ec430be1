#include "node/base/text/payment_csv.h"
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include "node/base/text/calendar.h"
#include "node/base/text/units.h"

#define SATS_PER_COIN 1e8

void payment_csv_begin(struct payment_csv *file, struct buffer *out)
{
    static const char *const names[] = {"coin", "block", "hash", "amount", "address"};
    char zone[CALENDAR_TEXT_SIZE], date[2 * CALENDAR_TEXT_SIZE];
    calendar_write_zone(file->offset_s, zone);
    snprintf(date, sizeof(date), "date (%s)", zone);
    csv_begin(&file->csv, file->csv.form, out);
    csv_text(&file->csv, date);
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        csv_text(&file->csv, names[i]);
    if (file->prices.count > 0) {
        csv_text(&file->csv, "price");
        csv_text(&file->csv, "value");
    }
    csv_end_row(&file->csv);
}

void payment_csv_add(struct payment_csv *file, const struct payment_csv_row *row)
{
    char date[CALENDAR_TEXT_SIZE], height[24], amount[UNITS_TEXT_SIZE], value[64] = "";
    calendar_write_time(row->time_s, file->offset_s, date);
    snprintf(height, sizeof(height), "%" PRId64, row->height);
    units_coins(row->amount_sats, amount);
    csv_number(&file->csv, date);
    csv_text(&file->csv, row->coin);
    csv_number(&file->csv, height);
    csv_text(&file->csv, row->hash);
    csv_number(&file->csv, amount);
    csv_text(&file->csv, row->address);
    if (file->prices.count > 0) {
        const char *price = prices_at(&file->prices, calendar_day(row->time_s, file->offset_s));
        if (price[0] != '\0')
            snprintf(value, sizeof(value), "%.2f",
                     (double)row->amount_sats / SATS_PER_COIN * strtod(price, NULL));
        csv_number(&file->csv, price);
        csv_number(&file->csv, value);
    }
    csv_end_row(&file->csv);
}
