// Payments as a CSV file, for tax records: the same from the API and from `shoal payouts --csv`.
#ifndef SHOAL_NODE_BASE_TEXT_PAYMENT_CSV_H
#define SHOAL_NODE_BASE_TEXT_PAYMENT_CSV_H

#include "node/base/coin.h"
#include "node/base/text/csv.h"
#include "node/base/text/prices.h"

struct payment_csv {
    struct csv csv;
    struct prices prices[COINS_COUNT]; // without any, the columns price and value are missing
    size_t unpriced[COINS_COUNT];      // rows in which those columns are empty
};

struct payment_csv_row {
    int64_t time_s;
    const char *coin; // "BTC"; on test networks the name of the chain
    int64_t height;
    const char *hash;
    uint64_t amount_sats;
    const char *address;
    enum coin paid_in; // selects the prices
};

// Set the prices, and form and time zone of `csv`, before.
void payment_csv_begin(struct payment_csv *file, struct buffer *out);
void payment_csv_add(struct payment_csv *file, const struct payment_csv_row *row);
// Frees the prices.
void payment_csv_clear(struct payment_csv *file);

#endif
