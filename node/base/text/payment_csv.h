// Payments as a CSV file, for tax records. It collects rows and notes, and then sorts, prices and
// writes them. All rows come from node/api/documents/file_rows.c. The command `shoal payouts
// --csv` fetches them page by page and adds the prices itself. Both a price table and the file of a
// whole pool are too large for one request.
#ifndef SHOAL_NODE_BASE_TEXT_PAYMENT_CSV_H
#define SHOAL_NODE_BASE_TEXT_PAYMENT_CSV_H

#include "node/base/coin.h"
#include "node/base/text/csv.h"
#include "node/base/text/prices.h"
#include "node/base/text/tax_program.h"

// The rows of a coin whose price is that of an earlier day, month or year.
struct old_prices {
    size_t count;
    int64_t first_s, last_s; // times of their payments
    int64_t age_days_max;
};

#define PAYMENT_CSV_COIN_SIZE    32
#define PAYMENT_CSV_ADDRESS_SIZE 100
#define PAYMENT_CSV_NOTE_SIZE    400

struct payment_csv_row {
    int64_t time_s, height;
    uint64_t amount_sats;
    struct hash256 hash;
    struct hash256 txid;              // zero: unknown
    char coin[PAYMENT_CSV_COIN_SIZE]; // its label
    char address[PAYMENT_CSV_ADDRESS_SIZE];
    bool is_mature;
};
// The members of a row in JSON.
extern const struct schema payment_csv_row_schema;

struct payment_csv_note {
    char text[PAYMENT_CSV_NOTE_SIZE];
};
extern const struct schema payment_csv_note_schema;

struct payment_csv {
    // Set by the caller
    struct csv csv;                         // its form and time zone
    enum tax_program program;               // the tax program that will import the file
    const char *labels[COINS_RECORDED_MAX]; // coins that may have prices, named as in the rows
    // If no coin has prices, the file omits the columns price and value.
    struct prices prices[COINS_RECORDED_MAX];
    void (*drain)(struct buffer *out); // may take the text after each row; nullptr: none
    bool is_of_command;                // the notes are for the user of a command
    int64_t mature_at_s;               // when all added payments should be mature; 0: they are
    // The added rows that are not written yet
    struct payment_csv_row *rows;
    size_t rows_count, rows_capacity;
    struct payment_csv_note *notes;
    size_t notes_count, notes_capacity;
    // Set while writing
    bool has_sums;                       // a row adds up several payments
    size_t immature;                     // payments that a tax program does not get
    size_t without_txid;                 // rows for a tax program
    size_t unpriced[COINS_RECORDED_MAX]; // rows in which price and value are empty
    struct old_prices old[COINS_RECORDED_MAX];
};

// Sets form and program from one of CSV_FORMS or TAX_PROGRAMS; nullptr is the default.
void payment_csv_set_format(struct payment_csv *file, const char *word);
// False if the prices mix currencies in a way that the tax program would misread. Set the format,
// the labels and the prices first.
bool payment_csv_check_prices(const struct payment_csv *file, struct error *error);
// Payments of the same second are written in the order in which they were added; for a tax program,
// by block.
void payment_csv_add(struct payment_csv *file, const struct payment_csv_row *row);
// A note that repeats the previous one is left out: two pages can have rows of one address.
void payment_csv_add_note(struct payment_csv *file, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
// Writes the added payments, the oldest first, and frees them. The first call begins with the
// header. The payments of one block must be in one call.
void payment_csv_write_rows(struct payment_csv *file, struct buffer *out);
// Writes the remaining payments, and then the notes. Adds notes about old and odd prices and about
// lines without a price. Plain files and files for tax programs contain no notes, so the caller
// must show them. Call it once.
void payment_csv_write(struct payment_csv *file, struct buffer *out);
// Frees the prices and the added rows.
void payment_csv_clear(struct payment_csv *file);

#endif
