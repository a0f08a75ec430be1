// The rows that tax programs import, for payment_csv.c. They are written as a plain CSV file.
//
// Both programs skip a row that they take for a duplicate, and one coinbase can pay equal amounts
// to several addresses of a file:
//
//   Koinly        compares time, amount and transaction. It gets one row for each transaction.
//   CoinTracking  compares an id of any form. It gets one row for each address, with an id that is
//                 the same in every file that has this payment.
#ifndef SHOAL_NODE_BASE_TEXT_TAX_PROGRAM_H
#define SHOAL_NODE_BASE_TEXT_TAX_PROGRAM_H

#include "node/base/text/csv.h"

enum tax_program { TAX_PROGRAM_NONE, TAX_PROGRAM_KOINLY, TAX_PROGRAM_COINTRACKING };
#define TAX_PROGRAMS "koinly cointracking"

// What one block has paid.
struct tax_income {
    int64_t time_s, height;
    uint64_t amount_sats;
    const char *coin;
    const struct hash256 *block;
    const struct hash256 *txid; // nullptr: unknown
    const char *address;        // the first of the paid addresses
    size_t addresses_count;
    double value;         // NAN: the program uses its own price
    const char *currency; // currency of `value`; "": none, or unknown
};

// The program for one of TAX_PROGRAMS; none for nullptr and other words.
enum tax_program tax_program_find(const char *word);
// The columns, for csv_begin.
const struct schema *tax_program_schema(enum tax_program program);
// Writes one row. Koinly's times are in UTC; CoinTracking's are in the zone of `csv`.
void tax_program_add(enum tax_program program, struct csv *csv, const struct tax_income *income);

#endif
