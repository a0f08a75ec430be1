// Turns the JSON of a node into tables and lines by the columns that describe it
// (base/schema/schema.h). A column gives head, unit and alignment. A layout adds only what a
// terminal needs: the order, what may be dropped or cut, and cells that combine members. A column
// with a head that its layout does not name follows at the end, unless the answer lacks it: the
// node may be an older one.
#ifndef SHOAL_NODE_CLI_SHOW_COLUMNS_H
#define SHOAL_NODE_CLI_SHOW_COLUMNS_H

#include "node/base/schema/schema.h"
#include "node/cli/show/show.h"

// The entries of a list in an answer.
struct show_rows {
    struct json_value list;
    int64_t now;          // time of the answer
    const char *coin;     // replaces COIN in heads
    const char *aux_name; // name of the auxiliary chain, if the rows belong to it
};

typedef void show_cell_add(struct text_table *table, struct json_value row,
                           const struct show_rows *rows);

struct show_cell {
    const char *member; // name of a column; nullptr ends the layout
    // Heading prefixes (text/table.h). Numbers are right-aligned unless `fit` ends with '<'.
    const char *fit;
    const char *head;    // heading for a column that has none because other tables share it
    const char *if_null; // instead of an empty text
    show_cell_add *add;  // nullptr: formats the member in its unit
    bool (*is_shown)(struct json_value list); // nullptr: always
};

// A table that is being filled. The rows passed to show_list_begin determine its columns.
struct show_list {
    struct text_table *table; // the caller frees it
    struct {
        const struct column *column;
        struct show_cell layout;
    } cells[TEXT_TABLE_COLUMNS_MAX];
    size_t cells_count;
};
// `schema` describes a row. Adds no row.
struct show_list show_list_begin(const struct schema *schema, const struct show_cell *layout,
                                 const struct show_rows *rows);
void show_list_add(struct show_list *list, struct json_value row, const struct show_rows *rows);
// show_list_begin, then show_list_add for each row.
struct text_table *show_list_table(const struct schema *schema, const struct show_cell *layout,
                                   const struct show_rows *rows);

// Writes a line for each column with a head, also in nested objects, but not in lists. `skipped`
// has the names of members that the caller has already shown, separated by spaces.
void show_fields(const struct schema *schema, struct json_value document, const char *skipped,
                 struct show_out *out);

#endif
