// Divides a sum among the workers of one address, for sites that mine for several owners. Computes
// only; documents/statement.c reads the work.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_STATEMENT_H
#define SHOAL_NODE_BOOKS_PAYMENTS_STATEMENT_H

#include "node/books/miners/work_days.h"

enum statement_method {
    STATEMENT_PROPORTIONAL, // by the work of the whole period
    STATEMENT_PPLNS,        // by the last N shares of the period
    STATEMENT_FIXED,        // a price per share; the site keeps the remainder
};
#define STATEMENT_METHODS "proportional pplns fixed"
// What the method means, in one sentence.
const char *statement_explain(enum statement_method method);

struct statement_row {
    char name[LIMIT_WORKER_NAME + 1];
    double shares;  // of the period, of difficulty 1
    double counted; // those that the method counts
    int64_t amount; // in the smallest unit of the sum
};

// Subtracts a day's shares from *left, the number that PPLNS still counts. Returns the fraction of
// that day that counts, from 0 to 1. After the day with the N-th share, *left is exactly 0.
double statement_take(double *left, double shares);
// Merges rows whose names have the same prefix, up to a separator. The rows must be sorted by name.
// Returns their new number.
size_t statement_group(struct statement_row *rows, size_t count);
// Divides a sum of 0 or more in proportion to the counted shares. The amounts add up to the sum
// exactly, unless no share counts.
void statement_divide(struct statement_row *rows, size_t count, int64_t sum);
// Sets each amount at `price` per `shares` shares, rounded down. `shares` must be a product of
// powers of 2 and 5. Returns the remainder of the sum; below 0 if the sum is too small.
int64_t statement_price(struct statement_row *rows, size_t count, int64_t sum, int64_t price,
                        int64_t shares);

#endif
