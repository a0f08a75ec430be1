// Statements as a CSV file: the same from the API and from `shoal statement --csv`.
#ifndef SHOAL_NODE_BASE_TEXT_STATEMENT_CSV_H
#define SHOAL_NODE_BASE_TEXT_STATEMENT_CSV_H

#include "node/base/text/csv.h"

struct statement_csv_row {
    const char *name;
    double shares, part; // 0..1
    const char *amount;
};

void statement_csv_begin(struct csv *csv, enum csv_form form, struct buffer *out);
void statement_csv_add(struct csv *csv, const struct statement_csv_row *row);

#endif
