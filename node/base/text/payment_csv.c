#include "node/base/text/payment_csv.h"
#include <inttypes.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/text/calendar.h"

#define SATS_PER_COIN 1e8
#define ODD_NAMED_MAX 20 // prices of one coin

static const struct column first_columns[] = {
    COLUMN("time", payment_csv_row, time_s, TIME, "Time in the header of the block.",
           .csv_head = "date"),
    COLUMN("coin", payment_csv_row, coin, TEXT,
           "Such as BTC; on test networks the name of the chain.", .csv_head = "coin"),
    COLUMN("height", payment_csv_row, height, COUNT, "Height of the block.", .csv_head = "block"),
    COLUMN("hash", payment_csv_row, hash, BLOCK_ID, "Hash of the block.", .csv_head = "hash"),
    COLUMN("amount_sats", payment_csv_row, amount_sats, SATS, nullptr, .csv_head = "amount"),
    COLUMN("address", payment_csv_row, address, TEXT, "Address that was paid.",
           .csv_head = "address"),
    COLUMN("is_mature", payment_csv_row, is_mature, BOOL, "Whether the coins can be spent."),
};
static const struct schema first_schema = SCHEMA(payment_csv_row, first_columns);

static const struct column row_columns[] = {
    INLINE_SELF(payment_csv_row, first_schema),
    COLUMN("txid", payment_csv_row, txid, BLOCK_ID,
           "Id of the transaction, as explorers show it; null: unknown.", .null = IF_ZERO),
};
const struct schema payment_csv_row_schema = SCHEMA(payment_csv_row, row_columns);

// These follow the prices, so that the columns of earlier releases keep their places. A new column
// belongs at the end of this table.
static const struct column last_columns[] = {
    COLUMN("txid", payment_csv_row, txid, BLOCK_ID, nullptr, .null = IF_ZERO, .csv_head = "txid"),
    COLUMN("", payment_csv_row, is_mature, BOOL, nullptr, .csv_head = "mature"),
};
static const struct schema last_schema = SCHEMA(payment_csv_row, last_columns);

struct priced_row {
    struct payment_csv_row payment;
    const char *price; // of the day; "" if unknown
    double value;
    const char *currency; // of the value; "" if unknown
};

static const struct column priced_columns[] = {
    INLINE(priced_row, payment, first_schema),
    COLUMN("price", priced_row, price, TEXT, nullptr, .unit = UNIT_AMOUNT, .csv_head = "price"),
    COLUMN("value", priced_row, value, NUMBER, nullptr, .null = IF_UNSET, .unit = UNIT_AMOUNT,
           .csv_head = "value"),
    INLINE(priced_row, payment, last_schema),
};
static const struct schema priced_schema = SCHEMA(priced_row, priced_columns);

static const struct column unpriced_columns[] = {
    INLINE(priced_row, payment, first_schema),
    INLINE(priced_row, payment, last_schema),
};
static const struct schema unpriced_schema = SCHEMA(priced_row, unpriced_columns);

static const struct column note_columns[] = {COLUMN("text", payment_csv_note, text, TEXT, nullptr)};
const struct schema payment_csv_note_schema = SCHEMA(payment_csv_note, note_columns);

static bool has_prices(const struct payment_csv *file)
{
    for (size_t i = 0; i < COINS_RECORDED_MAX; i++) {
        if (file->prices[i].count > 0)
            return true;
    }
    return false;
}

void payment_csv_set_format(struct payment_csv *file, const char *word)
{
    file->program = tax_program_find(word);
    file->csv.form = file->program == TAX_PROGRAM_NONE ? csv_form(word) : CSV_PLAIN;
}

bool payment_csv_check_prices(const struct payment_csv *file, struct error *error)
{
    const char *currency = nullptr;
    for (size_t i = 0; i < COINS_RECORDED_MAX && file->program != TAX_PROGRAM_NONE; i++) {
        const struct prices *prices = &file->prices[i];
        if (prices->other_currency != nullptr)
            return error_set(error, "the prices for %s mention both %s and %s: keep one currency",
                             file->labels[i], prices->currency, prices->other_currency);
        if (prices->currency == nullptr || file->program == TAX_PROGRAM_KOINLY)
            continue;
        if (currency != nullptr && strcmp(currency, prices->currency) != 0)
            return error_set(error,
                             "the prices are in %s and in %s: give all in the currency of your "
                             "CoinTracking account",
                             currency, prices->currency);
        currency = prices->currency;
    }
    return true;
}

void payment_csv_add(struct payment_csv *file, const struct payment_csv_row *row)
{
    MEMORY_APPEND(file->rows, file->rows_count, file->rows_capacity, *row);
}

void payment_csv_add_note(struct payment_csv *file, const char *format, ...)
{
    va_list args;
    const size_t count = file->notes_count;
    file->notes = memory_grow(file->notes, count, &file->notes_capacity, sizeof(*file->notes));
    va_start(args, format);
    vsnprintf(file->notes[count].text, PAYMENT_CSV_NOTE_SIZE, format, args);
    va_end(args);
    if (count == 0 || strcmp(file->notes[count].text, file->notes[count - 1].text) != 0)
        file->notes_count++;
}

// Compares two pointers into the array of rows.
static int compare_rows(const void *a, const void *b)
{
    const struct payment_csv_row *left = *(const void *const *)a, *right = *(const void *const *)b;
    if (left->time_s != right->time_s)
        return left->time_s < right->time_s ? -1 : 1;
    return left < right ? -1 : left > right;
}

static int compare_blocks(const struct payment_csv_row *left, const struct payment_csv_row *right)
{
    const int order = strcmp(left->coin, right->coin);
    return order != 0 ? order : memcmp(&left->hash, &right->hash, sizeof(left->hash));
}

// Keeps the rows of a block together, also if another block has the same time.
static int compare_rows_by_block(const void *a, const void *b)
{
    const struct payment_csv_row *left = *(const void *const *)a, *right = *(const void *const *)b;
    const int order = left->time_s == right->time_s ? compare_blocks(left, right) : 0;
    return order != 0 ? order : compare_rows(a, b);
}

static void count_old(struct old_prices *old, int64_t time_s, int64_t age_days)
{
    if (old->count++ == 0)
        old->first_s = time_s;
    old->last_s = time_s;
    if (age_days > old->age_days_max)
        old->age_days_max = age_days;
}

static void set_price(struct payment_csv *file, enum coin coin, struct priced_row *row)
{
    int64_t time_s = row->payment.time_s, age_days;
    row->price = prices_at(&file->prices[coin], file->csv.zone, time_s, &age_days);
    if (age_days > 0)
        count_old(&file->old[coin], time_s, age_days);
    if (row->price[0] == '\0') {
        file->unpriced[coin]++;
        return;
    }
    row->value = (double)row->payment.amount_sats / SATS_PER_COIN * strtod(row->price, nullptr);
    if (file->prices[coin].currency != nullptr)
        row->currency = file->prices[coin].currency;
}

// Koinly accepts a value only with its currency. The currency in the node's settings would be a
// guess, because most exported price tables are in dollars.
static bool lacks_currency(const struct payment_csv *file, enum coin coin)
{
    const struct prices *prices = &file->prices[coin];
    return file->program == TAX_PROGRAM_KOINLY && prices->count > 0 && prices->currency == nullptr;
}

static struct priced_row price_row(struct payment_csv *file, const struct payment_csv_row *row)
{
    struct priced_row priced = {*row, "", NAN, ""};
    if (!has_prices(file))
        return priced;
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++) {
        if (file->labels[coin] != nullptr && strcmp(file->labels[coin], row->coin) == 0 &&
            !lacks_currency(file, coin) && !file->prices[coin].is_void)
            set_price(file, coin, &priced);
    }
    return priced;
}

static size_t write_row(struct payment_csv *file, const struct payment_csv_row *payment)
{
    const struct priced_row row = price_row(file, payment);
    CSV_ADD(&file->csv, &row);
    return 1;
}

// Writes rows[0]. For Koinly, it adds up all rows of that block. Returns the number of rows used.
static size_t write_income(struct payment_csv *file, const void *const *rows, size_t left)
{
    struct payment_csv_row sum = *(const struct payment_csv_row *)rows[0];
    size_t count = 1;
    if (!sum.is_mature) {
        file->immature++;
        return count;
    }
    while (file->program == TAX_PROGRAM_KOINLY && count < left &&
           compare_blocks(&sum, rows[count]) == 0)
        sum.amount_sats += ((const struct payment_csv_row *)rows[count++])->amount_sats;
    const struct priced_row priced = price_row(file, &sum);
    const struct tax_income income = {.time_s = sum.time_s,
                                      .height = sum.height,
                                      .amount_sats = sum.amount_sats,
                                      .coin = sum.coin,
                                      .block = &sum.hash,
                                      .txid = hash_is_zero(&sum.txid) ? nullptr : &sum.txid,
                                      .address = sum.address,
                                      .addresses_count = count,
                                      .value = priced.value,
                                      .currency = priced.currency};
    tax_program_add(file->program, &file->csv, &income);
    file->has_sums |= count > 1;
    file->without_txid += income.txid == nullptr;
    return count;
}

static void note_imported_values(struct payment_csv *file, enum coin coin)
{
    const struct prices *prices = &file->prices[coin];
    if (prices->is_void)
        return;
    if (lacks_currency(file, coin))
        payment_csv_add_note(
            file,
            "The prices of %s are left out because they name no currency, so Koinly uses its own. "
            "Write it as in 90 EUR, or in the name of their file.",
            file->labels[coin]);
    if (file->unpriced[coin] > 0)
        payment_csv_add_note(file,
                             "Payments of %s without a price have an empty value (%zu). The tax "
                             "program uses its own prices for them.",
                             file->labels[coin], file->unpriced[coin]);
    if (prices->count > 0 && file->program == TAX_PROGRAM_COINTRACKING)
        payment_csv_add_note(file,
                             "The values are right only if the currency of your CoinTracking "
                             "account is %s.",
                             prices->currency != nullptr ? prices->currency : "that of the prices");
}

static void note_import(struct payment_csv *file)
{
    char day[CALENDAR_TEXT_SIZE];
    calendar_write_day(zone_day(file->csv.zone, file->mature_at_s) + 1, CALENDAR_DAY, day);
    if (file->immature > 0)
        payment_csv_add_note(file,
                             "Payments that are not yet mature are left out (%zu), because their "
                             "blocks can still be replaced. Make the file again on %s or later.",
                             file->immature,
                             file->mature_at_s == 0 ? "the third day from now" : day);
    if (file->has_sums)
        payment_csv_add_note(file, "Payments of one transaction to several addresses are added up "
                                   "in one row. Check in the file for spreadsheets that all "
                                   "addresses are yours.");
    if (file->without_txid > 0)
        payment_csv_add_note(file,
                             "Some payments have no transaction id (%zu). A later file may have "
                             "it: importing both would count them twice.",
                             file->without_txid);
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++)
        note_imported_values(file, coin);
}

// A plain download gets no notes about prices, because programs take one for a defect in the
// records.
static bool explains_prices(const struct payment_csv *file)
{
    return file->csv.form != CSV_PLAIN || file->is_of_command;
}

static void note_void_prices(struct payment_csv *file, enum coin coin)
{
    if (file->prices[coin].is_void && explains_prices(file))
        payment_csv_add_note(file, "The coins of %s are worthless, so their price is ignored.",
                             file->labels[coin]);
}

static void note_values(struct payment_csv *file, enum coin coin)
{
    const struct prices *prices = &file->prices[coin];
    const bool is_sheet = file->csv.form != CSV_PLAIN;
    // The command's file equals the download, so the advice names no option or field.
    const char *advice =
        prices->count == 0 ? "to fill it, enter a price" : "they are older than its first price";
    if (is_sheet && prices->currency != nullptr)
        payment_csv_add_note(file, "Prices and values of %s are in %s.", file->labels[coin],
                             prices->currency);
    if (file->unpriced[coin] == 0 || !explains_prices(file))
        return;
    payment_csv_add_note(file, "Payments of %s without a price have an empty value (%zu): %s.",
                         file->labels[coin], file->unpriced[coin], advice);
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
        [PRICES_ZERO] = "a price of 0 counts as missing",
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

static void note_odd_prices(struct payment_csv *file, enum coin coin)
{
    const struct prices *prices = &file->prices[coin];
    size_t count = 0;
    for (size_t i = 1; i < prices->count; i++) {
        const struct price *price = &prices->items[i], *before = price - 1;
        if (price->is_odd && count++ < ODD_NAMED_MAX)
            payment_csv_add_note(file,
                                 "Check the prices of %s in line %zu (%s) and line %zu (%s): they "
                                 "differ by a factor of ten or more.",
                                 file->labels[coin], before->line, before->text, price->line,
                                 price->text);
    }
    if (count > ODD_NAMED_MAX)
        payment_csv_add_note(file, "More prices of %s differ as much (%zu): check the whole table.",
                             file->labels[coin], count - ODD_NAMED_MAX);
}

static const struct schema *schema_of(const struct payment_csv *file)
{
    if (file->program != TAX_PROGRAM_NONE)
        return tax_program_schema(file->program);
    return has_prices(file) ? &priced_schema : &unpriced_schema;
}

void payment_csv_write_rows(struct payment_csv *file, struct buffer *out)
{
    const bool is_import = file->program != TAX_PROGRAM_NONE;
    const void **order = memory_new(file->rows_count + 1, sizeof(*order));
    for (size_t i = 0; i < file->rows_count; i++)
        order[i] = &file->rows[i];
    qsort(order, file->rows_count, sizeof(*order),
          is_import ? compare_rows_by_block : compare_rows);
    if (file->csv.schema == nullptr)
        csv_begin(&file->csv, schema_of(file), out);
    file->csv.out = out;
    for (size_t i = 0; i < file->rows_count;) {
        i += is_import ? write_income(file, order + i, file->rows_count - i)
                       : write_row(file, order[i]);
        if (file->drain != nullptr)
            file->drain(out);
    }
    free(order);
    free(file->rows);
    file->rows = nullptr;
    file->rows_count = file->rows_capacity = 0;
}

void payment_csv_write(struct payment_csv *file, struct buffer *out)
{
    payment_csv_write_rows(file, out);
    if (file->program != TAX_PROGRAM_NONE)
        note_import(file);
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++) {
        if (file->program == TAX_PROGRAM_NONE)
            note_values(file, coin);
        note_void_prices(file, coin);
        note_old_prices(file, coin);
        note_unused_lines(file, coin);
        if (!file->prices[coin].is_void)
            note_odd_prices(file, coin);
    }
    for (size_t i = 0; i < file->notes_count; i++)
        csv_add_note(&file->csv, file->notes[i].text);
}

void payment_csv_clear(struct payment_csv *file)
{
    for (size_t i = 0; i < COINS_RECORDED_MAX; i++)
        prices_clear(&file->prices[i]);
    free(file->rows);
    free(file->notes);
}
