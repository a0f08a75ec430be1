// Finds the columns of date and price in the heading of a table, and the cells of its rows.
#ifndef SHOAL_NODE_BASE_TEXT_PRICE_HEADING_H
#define SHOAL_NODE_BASE_TEXT_PRICE_HEADING_H

#include "node/base/encoding/plain_text.h"

struct price_heading {
    char separator;
    size_t count;        // number of columns
    size_t date, price;  // column indices
    bool has_two_prices; // another column has an equally good name
    bool is_time_open;   // the column of dates has the exact beginning of each period
};

// False if the line names no column of prices. The closing price is preferred; the date is in the
// first column unless another column has a name such as "date".
bool price_heading_read(const char *line, struct price_heading *heading);
// True if `line` could be the heading of `row`: the row has more than two cells, and the line has a
// name, known or not, for each. Then sets *numbers to the number of cells after the first that
// could be a price.
bool price_heading_is_above(const char *line, const char *row, size_t *numbers);
// True if the line names dates and then volumes or market caps, whose rows look like those of
// prices.
bool price_heading_has_other_figures(const char *line);
// True if this cell of a heading names a column of prices, whether or not it is the best one.
bool price_heading_names_price(struct text_span cell);
// A cell of a line, without its quotes and blanks; empty beyond the last one.
struct text_span price_heading_cell(const struct price_heading *heading, const char *line,
                                    size_t index);
// Returns the first cell of *remainder and advances that pointer, which becomes nullptr after the
// last cell.
struct text_span price_heading_take_cell(const struct price_heading *heading,
                                         const char **remainder);
// The number of cells. *filled is set to the number without the empty ones at the end.
size_t price_heading_count(const struct price_heading *heading, const char *line, size_t *filled);

#endif
