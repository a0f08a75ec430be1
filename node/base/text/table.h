// Tables for terminals: the caller adds cells, may sort the rows, and writes the table fitted to
// the width of the terminal. Cells are written as safe text (node/base/text/text.h).
#ifndef SHOAL_NODE_BASE_TEXT_TABLE_H
#define SHOAL_NODE_BASE_TEXT_TABLE_H

#include <stddef.h>
#include "node/base/bytes.h"

#define TEXT_TABLE_COLUMNS_MAX 24

struct text_table;

// `columns` has the headings, separated by '|'. Prefixes of a heading, in this order: '~' drops the
// column on narrow terminals; '+' keeps the column uncut until all '~' columns are dropped; '>'
// aligns it to the right and never cuts it; '=' cuts its texts in the middle instead of the end.
struct text_table *text_table_new(const char *columns);
void text_table_free(struct text_table *table);
// Adds the next cell of the row, copied. The cell after the last column begins a new row.
void text_table_add(struct text_table *table, const char *text);
void text_table_add_format(struct text_table *table, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
// Sorts the last added cell by this number instead of its text.
void text_table_set_key(struct text_table *table, double key);

size_t text_table_columns(const struct text_table *table);
size_t text_table_rows(const struct text_table *table);
// Sorts the rows by a column, numbers descending and texts ascending, or reversed. The sort is
// stable. The column's heading gets a mark.
void text_table_sort(struct text_table *table, size_t column, bool is_reversed);

struct text_table_look {
    size_t width;      // terminal width, to which wide columns are cut; 0: no limit
    bool has_colours;  // headings are bold
    const char *empty; // text for a table without rows; nullptr: headings only
};
// Writes headings and rows, one line each.
void text_table_write(const struct text_table *table, const struct text_table_look *look,
                      struct buffer *out);

#endif
