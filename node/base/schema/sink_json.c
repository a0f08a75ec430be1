// The sink that writes JSON, and the functions that read JSON back into cells and rows.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/schema/sink.h"

static void write_cell(void *writer, const char *name, const struct column *column,
                       const struct cell *cell)
{
    switch (cell->is) {
    case CELL_NULL:
        json_write_null(writer, name);
        break;
    case CELL_BOOL:
        json_write_bool(writer, name, cell->flag);
        break;
    case CELL_SIGNED:
        json_write_i64(writer, name, cell->i64);
        break;
    case CELL_UNSIGNED:
        (column->type == COLUMN_SATS ? json_write_u64_text : json_write_u64)(writer, name,
                                                                             cell->u64);
        break;
    case CELL_DOUBLE:
        (column->type == COLUMN_ESTIMATE ? json_write_estimate : json_write_double)(writer, name,
                                                                                    cell->number);
        break;
    case CELL_TEXT:
        json_write_text(writer, name, cell->text);
        break;
    case CELL_BYTES:
        json_write_hex(writer, name, cell->bytes.data, cell->bytes.size);
        break;
    }
}

static void begin(void *writer, const char *name, bool is_array)
{
    (is_array ? json_begin_array : json_begin_object)(writer, name);
}

static void end(void *writer, bool is_array)
{
    (is_array ? json_end_array : json_end_object)(writer);
}

const struct sink_format sink_json = {.cell = write_cell, .begin = begin, .end = end};

struct cell cell_from_json(const struct column *column, struct json_value object, char *text,
                           size_t text_size)
{
    struct json_value value = json_get(object, column->name);
    struct cell cell = {.is = CELL_NULL};
    if (json_is_null(value))
        return cell;
    if (!json_to_text(value, text, text_size))
        text[0] = '\0';
    switch (column->type) {
    case COLUMN_BOOL:
        cell = (struct cell){CELL_BOOL, .flag = false};
        json_to_bool(value, &cell.flag);
        break;
    case COLUMN_COUNT:
    case COLUMN_INTEGER:
    case COLUMN_TIME:
        cell = (struct cell){CELL_SIGNED, .i64 = 0};
        json_to_i64(value, &cell.i64);
        break;
    case COLUMN_NUMBER:
    case COLUMN_ESTIMATE:
        cell = (struct cell){CELL_DOUBLE, .number = 0};
        json_to_double(value, &cell.number);
        break;
    case COLUMN_SATS:
        return (struct cell){CELL_UNSIGNED, .u64 = strtoull(text, nullptr, 10)};
    case COLUMN_TEXT:
    case COLUMN_DECIMAL:
    case COLUMN_ID:
    case COLUMN_BLOCK_ID:
    case COLUMN_HEX:
    case COLUMN_BITS:
        return (struct cell){CELL_TEXT, .text = text};
    case COLUMN_NESTED:
    case COLUMN_LIST:
        break;
    }
    return cell;
}

static void member_from_json(const struct column *column, struct json_value object, void *member)
{
    char text[65];
    if (column->type == COLUMN_TEXT) {
        assert(column->storage == STORED_IN_PLACE);
        cell_from_json(column, object, member, column->size);
        return;
    }
    struct cell cell = cell_from_json(column, object, text, sizeof(text));
    if (cell.is == CELL_NULL)
        return;
    if (column->type == COLUMN_BLOCK_ID) {
        hash_from_display(member, text);
        return;
    }
    assert(cell.is != CELL_TEXT && column->size == (cell.is == CELL_BOOL ? 1 : 8));
    memcpy(member, &cell.u64, column->size); // all members of the union begin there
}

void row_from_json(const struct schema *schema, struct json_value object, void *row)
{
    for (size_t i = 0; i < schema->columns_count; i++) {
        const struct column *column = &schema->columns[i];
        void *member = (char *)row + column->offset;
        assert(column->schema == nullptr ||
               (column->storage == STORED_IN_PLACE && column->name == nullptr));
        if (column->schema != nullptr)
            row_from_json(column->schema, object, member);
        else
            member_from_json(column, object, member);
    }
}
