#include "node/base/text/payment_csv.h"
#include <inttypes.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/base/text/calendar.h"

#define SATS_PER_COIN 1e8

struct payment_line {
    int64_t time_s, height;
    uint64_t amount_sats;
    const char *coin, *hash, *address, *txid;
    bool is_mature;
};

static const struct column payment_columns[] = {
    COLUMN("time", payment_line, time_s, TIME, NULL, .csv_head = "date"),
    COLUMN("coin", payment_line, coin, TEXT, NULL, .csv_head = "coin"),
    COLUMN("height", payment_line, height, INTEGER, NULL, .csv_head = "block"),
    COLUMN("hash", payment_line, hash, TEXT, NULL, .csv_head = "hash"),
    COLUMN("amount", payment_line, amount_sats, SATS, NULL, .csv_head = "amount"),
    COLUMN("address", payment_line, address, TEXT, NULL, .csv_head = "address"),
    COLUMN("is_mature", payment_line, is_mature, BOOL, NULL),
};
static const struct schema payment_schema = SCHEMA(payment_line, payment_columns);

// The txid comes last also with prices, so that the columns of earlier releases keep their places.
static const struct column unpriced_columns[] = {
    INLINE_SELF(payment_line, payment_schema),
    COLUMN("txid", payment_line, txid, TEXT, NULL, .null = IF_ZERO, .csv_head = "txid"),
};
static const struct schema unpriced_schema = SCHEMA(payment_line, unpriced_columns);

struct priced_row {
    struct payment_line payment;
    const char *price; // of the day; "" if unknown
    double value;
};

static const struct column priced_columns[] = {
    INLINE(priced_row, payment, payment_schema),
    COLUMN("price", priced_row, price, TEXT, NULL, .unit = UNIT_AMOUNT, .csv_head = "price"),
    COLUMN("value", priced_row, value, NUMBER, NULL, .null = IF_UNSET, .unit = UNIT_AMOUNT,
           .csv_head = "value"),
    COLUMN("txid", priced_row, payment.txid, TEXT, NULL, .null = IF_ZERO, .csv_head = "txid"),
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

size_t payment_csv_add_payee(struct payment_csv *file, const struct payment_csv_payee *payee)
{
    file->payees =
        memory_grow(file->payees, file->payees_count, &file->payees_capacity, sizeof(*payee));
    file->payees[file->payees_count] = *payee;
    return file->payees_count++;
}

void payment_csv_add(struct payment_csv *file, const struct payment_csv_row *row)
{
    file->rows = memory_grow(file->rows, file->rows_count, &file->rows_capacity, sizeof(*row));
    file->rows[file->rows_count++] = *row;
}

void payment_csv_add_note(struct payment_csv *file, const char *format, ...)
{
    va_list args;
    file->notes =
        memory_grow(file->notes, file->notes_count, &file->notes_capacity, sizeof(*file->notes));
    va_start(args, format);
    vsnprintf(file->notes[file->notes_count++], sizeof(*file->notes), format, args);
    va_end(args);
}

// Times of blocks are not quite in the order of their heights.
static int compare_rows(const void *a, const void *b)
{
    const struct payment_csv_row *left = a, *right = b;
    if (left->time_s != right->time_s)
        return left->time_s < right->time_s ? -1 : 1;
    if (left->payee != right->payee)
        return left->payee < right->payee ? -1 : 1;
    return left->height < right->height ? -1 : left->height > right->height;
}

static void count_old(struct old_prices *old, int64_t time_s, int64_t age_days)
{
    if (old->count++ == 0)
        old->first_s = time_s;
    old->last_s = time_s;
    if (age_days > old->age_days_max)
        old->age_days_max = age_days;
}

static void write_row(struct payment_csv *file, const struct payment_csv_row *row)
{
    const struct payment_csv_payee *payee = &file->payees[row->payee];
    const struct payment_line line = {.time_s = row->time_s,
                                      .height = row->height,
                                      .amount_sats = row->amount_sats,
                                      .coin = file->labels[payee->coin],
                                      .hash = row->hash,
                                      .address = payee->address,
                                      .txid = row->txid,
                                      .is_mature = row->is_mature};
    if (!has_prices(file)) {
        CSV_ADD(&file->csv, &line);
        return;
    }
    int64_t age_days;
    struct priced_row priced = {
        line, prices_at(&file->prices[payee->coin], file->csv.zone, row->time_s, &age_days), NAN};
    if (age_days > 0)
        count_old(&file->old[payee->coin], row->time_s, age_days);
    if (priced.price[0] == '\0')
        file->unpriced[payee->coin]++;
    else
        priced.value = (double)row->amount_sats / SATS_PER_COIN * strtod(priced.price, NULL);
    CSV_ADD(&file->csv, &priced);
}

static void note_unknown_miners(struct payment_csv *file)
{
    for (size_t i = 0; i < file->payees_count; i++) {
        if (file->payees[i].is_of_unknown_miner)
            payment_csv_add_note(
                file,
                "The records do not tell whose address %s is. Its miner may mine at another "
                "node.",
                file->payees[i].address);
    }
}

static void note_old_prices(struct payment_csv *file, enum coin coin)
{
    const struct old_prices *old = &file->old[coin];
    char first[CALENDAR_TEXT_SIZE], last[CALENDAR_TEXT_SIZE];
    const char *days = old->age_days_max == 1 ? "day" : "days";
    if (old->count == 0)
        return;
    calendar_write_day(zone_day(file->csv.zone, old->first_s), CALENDAR_DAY, first);
    calendar_write_day(zone_day(file->csv.zone, old->last_s), CALENDAR_DAY, last);
    if (old->count == 1)
        payment_csv_add_note(file,
                             "The payment of %s on %s has a price that is %" PRId64
                             " %s old: the prices "
                             "have none for its day.",
                             file->labels[coin], first, old->age_days_max, days);
    else
        payment_csv_add_note(file,
                             "%zu payments of %s from %s to %s have a price that is up to %" PRId64
                             " %s old: "
                             "the prices have none for their days.",
                             old->count, file->labels[coin], first, last, old->age_days_max, days);
}

static void note_unused_lines(struct payment_csv *file, enum coin coin)
{
    static const char *const causes[PRICES_UNUSED_COUNT] = {
        [PRICES_EMPTY] = "a date has no price",
        [PRICES_REPLACED] = "a later price has the same date",
        [PRICES_TEXT] = "text is not a date with a price",
    };
    char more[48];
    for (size_t i = 0; i < PRICES_UNUSED_COUNT; i++) {
        size_t count = file->prices[coin].unused[i].count;
        if (count == 0)
            continue;
        snprintf(more, sizeof(more), " and in %zu more", count - 1);
        payment_csv_add_note(file, "Left out of the prices of %s: %s in line %zu%s.",
                             file->labels[coin], causes[i], file->prices[coin].unused[i].first_line,
                             count > 1 ? more : "");
    }
}

void payment_csv_write(struct payment_csv *file, struct buffer *out)
{
    if (file->rows_count > 0)
        qsort(file->rows, file->rows_count, sizeof(*file->rows), compare_rows);
    csv_begin(&file->csv, has_prices(file) ? &priced_schema : &unpriced_schema, out);
    for (size_t i = 0; i < file->rows_count; i++)
        write_row(file, &file->rows[i]);
    note_unknown_miners(file);
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++) {
        note_old_prices(file, coin);
        note_unused_lines(file, coin);
    }
    for (size_t i = 0; i < file->notes_count; i++)
        csv_add_note(&file->csv, file->notes[i]);
}

void payment_csv_clear(struct payment_csv *file)
{
    for (size_t i = 0; i < COINS_RECORDED_MAX; i++)
        prices_clear(&file->prices[i]);
    free(file->payees);
    free(file->rows);
    free(file->notes);
}
