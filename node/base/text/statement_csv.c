#include "node/base/text/statement_csv.h"
#include <stdio.h>

void statement_csv_begin(struct csv *csv, enum csv_form form, struct buffer *out)
{
    static const char *const names[] = {"worker", "shares", "percent", "amount"};
    csv_begin(csv, form, out);
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        csv_text(csv, names[i]);
    csv_end_row(csv);
}

void statement_csv_add(struct csv *csv, const struct statement_csv_row *row)
{
    char shares[400], percent[32];
    snprintf(shares, sizeof(shares), "%.0f", row->shares);
    snprintf(percent, sizeof(percent), "%.4f", 100 * row->part);
    csv_text(csv, row->name);
    csv_number(csv, shares);
    csv_number(csv, percent);
    csv_number(csv, row->amount);
    csv_end_row(csv);
}
