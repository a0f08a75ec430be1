// Sinks receive the rows of a schema (schema.h) and turn them into an output format. This module
// walks the columns, applies their conditions and calls their functions; a format only implements
// `struct sink_format`. Nothing is buffered, so a list of any length needs the memory of one row.
#ifndef SHOAL_NODE_BASE_SCHEMA_SINK_H
#define SHOAL_NODE_BASE_SCHEMA_SINK_H

#include "node/base/found.h"
#include "node/base/json/json.h"
#include "node/base/schema/schema.h"

// The value of a column. Ids, decimals and bits arrive as text, amounts as unsigned integers.
struct cell {
    enum {
        CELL_NULL,
        CELL_BOOL,
        CELL_SIGNED,
        CELL_UNSIGNED,
        CELL_DOUBLE,
        CELL_TEXT,
        CELL_BYTES
    } is;
    union {
        bool flag;
        int64_t i64;
        uint64_t u64;
        double number;
        const char *text;
        struct column_bytes bytes;
    };
};

// `name` is nullptr inside arrays. All arguments are borrowed for the call.
struct sink_format {
    void (*cell)(void *out, const char *name, const struct column *column, const struct cell *cell);
    // Around an object or an array. May be nullptr.
    void (*begin)(void *out, const char *name, bool is_array);
    void (*end)(void *out, bool is_array);
    // False skips the column, with all its rows. nullptr: the format takes all.
    bool (*takes)(const void *out, const struct column *column);
};

// `out` is a struct json_writer.
extern const struct sink_format sink_json;
// For clients: reads a column's cell from a JSON object. A missing member reads as 0 or "". Texts
// are copied to `text`.
struct cell cell_from_json(const struct column *column, struct json_value object, char *text,
                           size_t text_size);
// Reads a whole row, which must be zeroed, from JSON. Supports flags, 64-bit numbers, block ids and
// char arrays, also in inline schemas.
void row_from_json(const struct schema *schema, struct json_value object, void *row);
// A number or flag as a double; NaN for other cells.
double cell_number(const struct cell *cell);

struct sink {
    const struct sink_format *format;
    void *out;
    const void *context; // for the functions of columns
    bool is_late;        // a row lacks data (sink_found): the output must be discarded

    // Private: the column that takes the rows.
    const struct schema *schema;
    const struct column *column; // nullptr at the top
    const char *name;
    bool has_rows;
};

// A sink for rows of this schema. It passes on their columns without an object around them.
struct sink sink_make(const struct sink_format *format, void *out, const struct schema *schema,
                      const void *context);

// Puts a row, which must be of the struct that the sink's schema describes.
#define SINK_PUT(sink, row) sink_put(sink, row, sizeof(*(row)))
void sink_put(struct sink *sink, const void *row, size_t size);
// Puts the first `count` rows of an array.
#define SINK_PUT_ARRAY(sink, rows, count) sink_put_array(sink, rows, count, sizeof(*(rows)))
void sink_put_array(struct sink *sink, const void *rows, size_t count, size_t size);
// Puts all rows of a list that was written over several turns, with commas. Only for sink_json.
void sink_put_json(struct sink *sink, const struct buffer *rows);
// For the function of a column that has read the disk: true for FOUND_YES. FOUND_LATER sets is_late
// in this sink and the enclosing ones. The function may then leave out any row.
bool sink_found(struct sink *sink, enum found found);

#endif
