// Writes CSV files that spreadsheets open without an import dialog. Excel expects the list
// separator and the decimal sign of its country, so there are three forms. A byte order mark makes
// it read UTF-8. A fourth form is for databases and programs.
#ifndef SHOAL_NODE_BASE_TEXT_CSV_H
#define SHOAL_NODE_BASE_TEXT_CSV_H

#include "node/base/bytes.h"
#include "node/base/schema/sink.h"
#include "node/base/text/zone.h"

enum csv_form {
    CSV_COMMA,         // 1.5,2.5: English-speaking countries, most of Asia
    CSV_SEMICOLON,     // 1.5;2.5: Switzerland
    CSV_DECIMAL_COMMA, // 1,5;2,5: most of Europe and South America
    CSV_PLAIN          // 1.5,2.5: databases and programs
};
#define CSV_FORMS "comma semicolon decimal-comma plain"

struct csv {
    struct buffer *out;
    const struct schema *schema;
    enum csv_form form;
    const struct zone *zone; // in which times are written; nullptr: UTC
    bool has_cell;           // the current row has a cell
};

// The form for one of CSV_FORMS; CSV_COMMA for nullptr and other words, which callers refuse
// before.
enum csv_form csv_form(const char *word);

// In all forms, amounts are in coins, null is an empty cell, and no column may be omitted.
//
// A file for spreadsheets has the columns of a schema that have a `csv_head`. Text that a
// spreadsheet would calculate or convert, such as "=1+1", "007" or "1-2", gets an apostrophe in
// front. Parts are in percent.
//
// A plain file has the columns that have a name, amounts without "_sats", and no notes. Text and
// numbers are those of JSON, an empty text is quoted, times are those of UTC in ISO 8601, and lines
// end with a line feed. Someone may open it in a spreadsheet all the same, so a formula keeps its
// apostrophe. No worker name has an apostrophe of its own, so a program can remove the added one.

// Writes the header row. Set `form` and `zone` first.
void csv_begin(struct csv *csv, const struct schema *schema, struct buffer *out);
#define CSV_ADD(csv, row) csv_add(csv, row, sizeof(*(row)))
void csv_add(struct csv *csv, const void *row, size_t size);
// Like csv_add, for a row given as JSON.
void csv_add_json(struct csv *csv, struct json_value row);
// A row with "Note: " and a sentence in its first cell. The others are empty, so that the file
// keeps its columns and their sums. A plain file gets no row.
void csv_add_note(struct csv *csv, const char *text);

#endif
