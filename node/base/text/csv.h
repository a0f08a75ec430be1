// Writes CSV files that spreadsheets open without questions. Excel expects the list separator and
// the decimal sign of its country, so there are three forms. A byte order mark makes it read UTF-8.
#ifndef SHOAL_NODE_BASE_TEXT_CSV_H
#define SHOAL_NODE_BASE_TEXT_CSV_H

#include <stdbool.h>
#include "node/base/bytes.h"

enum csv_form {
    CSV_COMMA,        // 1.5,2.5: English-speaking countries, most of Asia; programs
    CSV_SEMICOLON,    // 1.5;2.5: Switzerland
    CSV_DECIMAL_COMMA // 1,5;2,5: most of Europe and South America
};
#define CSV_FORMS "comma semicolon decimal-comma"

struct csv {
    struct buffer *out;
    enum csv_form form;
    bool has_cell; // in this row
};

// The form for one of CSV_FORMS; CSV_COMMA for NULL and other words, which callers refuse before.
enum csv_form csv_form(const char *word);
void csv_begin(struct csv *csv, enum csv_form form, struct buffer *out);
// Text that a spreadsheet would calculate or convert, such as "=1+1", "007" or "1-2", gets an
// apostrophe in front.
void csv_text(struct csv *csv, const char *text);
// A number with a decimal point, a time of calendar.h, or "" for an empty cell.
void csv_number(struct csv *csv, const char *number);
void csv_end_row(struct csv *csv);

#endif
