// The sink that writes JSON.
#include <inttypes.h>
#include <stdio.h>
#include "node/base/sink.h"

// As text, because JSON readers round numbers of this size.
static void write_sats(struct json_writer *writer, const char *name, uint64_t sats)
{
    char text[24];
    snprintf(text, sizeof(text), "%" PRIu64, sats);
    json_write_text(writer, name, text);
}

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
        (column->type == COLUMN_SATS ? write_sats : json_write_u64)(writer, name, cell->u64);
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

const struct sink_format sink_json = {write_cell, begin, end};
