// Payments as a CSV file, for tax records: the same from the API and from `shoal payouts --csv`.
#ifndef SHOAL_NODE_BASE_TEXT_PAYMENT_CSV_H
#define SHOAL_NODE_BASE_TEXT_PAYMENT_CSV_H

#include "node/base/coin.h"
#include "node/base/text/csv.h"
#include "node/base/text/prices.h"

// The rows of a coin whose price is that of an earlier day, month or year.
struct old_prices {
    size_t count;
    int64_t first_s, last_s; // times of their payments
    int64_t age_days_max;
};

struct payment_csv {
    struct csv csv;
    // Without any, the columns price and value are missing.
    struct prices prices[COINS_RECORDED_MAX];
    size_t unpriced[COINS_RECORDED_MAX]; // rows in which those columns are empty
    struct old_prices old[COINS_RECORDED_MAX];
};

struct payment_csv_row {
    int64_t time_s;
    const char *coin; // "BTC"; on test networks the name of the chain
    int64_t height;
    const char *hash;
    uint64_t amount_sats;
    const char *address;
    const char *txid;  // "" if unknown
    enum coin paid_in; // selects the prices
};

// Set the prices, and form and time zone of `csv`, before.
void payment_csv_begin(struct payment_csv *file, struct buffer *out);
void payment_csv_add(struct payment_csv *file, const struct payment_csv_row *row);
typedef void payment_csv_noted(void *context, const char *note);
// After the last row: gives a sentence about old prices of a coin, and about each kind of line in
// its table that gives no price. label: as in the rows.
void payment_csv_each_note(const struct payment_csv *file, enum coin coin, const char *label,
                           payment_csv_noted *noted, void *context);
// Frees the prices.
void payment_csv_clear(struct payment_csv *file);

#endif
