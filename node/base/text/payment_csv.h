// Payments as a CSV file, for tax records. It collects payments and notes in any order, and then
// writes the file. The API fills it from the records. `shoal payouts --csv` fills it from pages of
// JSON: its file and its prices may be larger than one request, and its node of an earlier release.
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

#define PAYMENT_CSV_ADDRESS_SIZE 100
#define PAYMENT_CSV_NOTE_SIZE    400

struct payment_csv_payee {
    enum coin coin;
    char address[PAYMENT_CSV_ADDRESS_SIZE];
    bool is_of_unknown_miner; // gets a note
};

struct payment_csv_row {
    size_t payee; // its index
    int64_t time_s, height;
    uint64_t amount_sats;
    char hash[65];
    char txid[65]; // "" if unknown
    bool is_mature;
};

struct payment_csv {
    // Set by the caller
    struct csv csv;                         // its form and time zone
    const char *labels[COINS_RECORDED_MAX]; // "BTC"; on test networks the name of the chain
    // Without any, the columns price and value are missing.
    struct prices prices[COINS_RECORDED_MAX];
    // The added rows
    struct payment_csv_payee *payees;
    size_t payees_count, payees_capacity;
    struct payment_csv_row *rows;
    size_t rows_count, rows_capacity;
    char (*notes)[PAYMENT_CSV_NOTE_SIZE];
    size_t notes_count, notes_capacity;
    // Set by payment_csv_write
    size_t unpriced[COINS_RECORDED_MAX]; // rows in which price and value are empty
    struct old_prices old[COINS_RECORDED_MAX];
};

// Returns its index. Payments of the same second are written in the order of their payees.
size_t payment_csv_add_payee(struct payment_csv *file, const struct payment_csv_payee *payee);
void payment_csv_add(struct payment_csv *file, const struct payment_csv_row *row);
void payment_csv_add_note(struct payment_csv *file, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
// Writes the payments, the oldest first, and then the notes. To these it adds its own: about
// unknown miners, old prices, and lines that give no price. A plain file leaves the notes to the
// caller. Call it once.
void payment_csv_write(struct payment_csv *file, struct buffer *out);
// Frees the prices and the added rows.
void payment_csv_clear(struct payment_csv *file);

#endif
