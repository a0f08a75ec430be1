#include "node/base/schema/sink.h"

#include <assert.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>
#include "node/base/encoding/hex.h"

#define CELL_TEXT_SIZE 80 // the longest is a u256 in decimal

static uint64_t read_unsigned(const void *member, size_t size)
{
    return size == 8   ? *(const uint64_t *)member
           : size == 4 ? *(const uint32_t *)member
           : size == 2 ? *(const uint16_t *)member
                       : *(const uint8_t *)member;
}

static struct cell text_cell(const char *text)
{
    return (struct cell){text == nullptr ? CELL_NULL : CELL_TEXT, .text = text};
}

static struct cell read_in_place(const struct column *column, const void *member,
                                 char text[CELL_TEXT_SIZE])
{
    if (column->type == COLUMN_TEXT)
        return text_cell(member);
    if (column->type == COLUMN_HEX)
        return (struct cell){CELL_BYTES, .bytes = {member, column->size}};
    if (column->type == COLUMN_BLOCK_ID)
        hash_to_display(member, text);
    else
        hex_encode(member, column->size, text);
    return text_cell(text);
}

static inline struct cell read_cell(const struct column *column, const void *member,
                                    char text[CELL_TEXT_SIZE])
{
    switch (column->storage) {
    case STORED_BOOL:
        return (struct cell){CELL_BOOL, .flag = *(const bool *)member};
    case STORED_SIGNED:
        return (struct cell){CELL_SIGNED, .i64 = column->size == 8 ? *(const int64_t *)member
                                                                   : *(const int32_t *)member};
    case STORED_UNSIGNED:
        if (column->type != COLUMN_BITS)
            return (struct cell){CELL_UNSIGNED, .u64 = read_unsigned(member, column->size)};
        snprintf(text, CELL_TEXT_SIZE, "%08" PRIx32, *(const uint32_t *)member);
        return text_cell(text);
    case STORED_DOUBLE:
        return (struct cell){isfinite(*(const double *)member) ? CELL_DOUBLE : CELL_NULL,
                             .number = *(const double *)member};
    case STORED_WALL_TIME:
        return (struct cell){CELL_SIGNED, .i64 = wall_seconds(*(const struct wall_time *)member)};
    case STORED_U256:
        u256_to_decimal(member, text);
        return text_cell(text);
    case STORED_BYTES:
        return (struct cell){*(const void *const *)member == nullptr ? CELL_NULL : CELL_BYTES,
                             .bytes = *(const struct column_bytes *)member};
    case STORED_IN_PLACE:
        return read_in_place(column, member, text);
    case STORED_POINTER:
        return text_cell(*(const char *const *)member);
    case STORED_NOWHERE:
        break;
    }
    return (struct cell){.is = CELL_NULL};
}

double cell_number(const struct cell *cell)
{
    switch (cell->is) {
    case CELL_BOOL:
        return cell->flag ? 1 : 0;
    case CELL_SIGNED:
        return (double)cell->i64;
    case CELL_UNSIGNED:
        return (double)cell->u64;
    case CELL_DOUBLE:
        return cell->number;
    case CELL_NULL:
    case CELL_TEXT:
    case CELL_BYTES:
        break;
    }
    return NAN;
}

static bool is_zero(const struct column *column, const struct cell *cell)
{
    switch (cell->is) {
    case CELL_NULL:
        return true;
    case CELL_BOOL:
        return !cell->flag;
    case CELL_SIGNED:
    case CELL_UNSIGNED:
        return cell->u64 == 0;
    case CELL_DOUBLE:
        return fpclassify(cell->number) == FP_ZERO;
    case CELL_TEXT:
        return cell->text[column->type == COLUMN_TEXT ? 0 : strspn(cell->text, "0")] == '\0';
    case CELL_BYTES:
        break;
    }
    return cell->bytes.size == 0;
}

static bool is_flag_false(const struct column_condition *condition, const char *row)
{
    return condition->test == WHEN_FLAG_IS_FALSE && !*(const bool *)(row + condition->flag_offset);
}

static bool is_met(const struct column_condition *condition, const struct column *column,
                   const struct cell *cell)
{
    return (condition->test == WHEN_UNSET && cell->is == CELL_NULL) ||
           (condition->test == WHEN_ZERO && is_zero(column, cell)) ||
           (condition->test == WHEN_NEGATIVE && cell->is == CELL_SIGNED && cell->i64 < 0);
}

static void put_null(const struct sink *sink, const char *name, const struct column *column)
{
    sink->format->cell(sink->out, name, column, &(struct cell){.is = CELL_NULL});
}

static inline void put_value(const struct sink *sink, const char *name, const struct column *column,
                             const char *row)
{
    char text[CELL_TEXT_SIZE];
    struct cell cell = read_cell(column, row + column->offset, text);
    if (column->omit.test != WHEN_NEVER && is_met(&column->omit, column, &cell))
        return;
    if (column->null.test != WHEN_NEVER && is_met(&column->null, column, &cell))
        cell.is = CELL_NULL;
    sink->format->cell(sink->out, name, column, &cell);
}

static bool is_list(const struct sink *sink)
{
    return sink->column != nullptr && sink->column->type == COLUMN_LIST;
}

static void begin(const struct sink *sink, const char *name, bool is_array)
{
    if (sink->format->begin != nullptr)
        sink->format->begin(sink->out, name, is_array);
}

static void end(const struct sink *sink, bool is_array)
{
    if (sink->format->end != nullptr)
        sink->format->end(sink->out, is_array);
}

static void begin_list(const struct sink *sink)
{
    begin(sink, sink->name, sink->schema->shape != SCHEMA_PAIR);
}

// An object or list is opened only when its first row arrives, because without rows it may be null.
static void put_rows(struct sink *parent, const char *name, const struct column *column,
                     const char *row)
{
    struct sink sink = sink_make(parent->format, parent->out, column->schema, parent->context);
    sink.column = column;
    sink.name = name;
    const void *member = row + column->offset;
    if (column->storage == STORED_POINTER)
        member = *(const void *const *)member;
    if (column->source != nullptr)
        column->source(&sink, row);
    else if (member != nullptr)
        sink_put(&sink, member, column->size);

    parent->is_late = parent->is_late || sink.is_late;
    const struct cell none = {.is = CELL_NULL};
    if (!sink.has_rows) {
        if (sink.is_late || is_met(&column->omit, column, &none))
            return;
        if (!is_list(&sink) || is_met(&column->null, column, &none)) {
            assert(column->null.test != WHEN_NEVER);
            put_null(parent, name, column);
            return;
        }
        begin_list(&sink);
    }
    if (is_list(&sink))
        end(&sink, sink.schema->shape != SCHEMA_PAIR);
}

static inline void put_column(struct sink *sink, const char *name, const struct column *column,
                              const char *row)
{
    if (is_flag_false(&column->omit, row) ||
        (sink->format->takes != nullptr && !sink->format->takes(sink->out, column)))
        return;
    if (is_flag_false(&column->null, row))
        put_null(sink, name, column);
    else if (column->schema != nullptr)
        put_rows(sink, name, column, row);
    else
        put_value(sink, name, column, row);
}

struct sink sink_make(const struct sink_format *format, void *out, const struct schema *schema,
                      const void *context)
{
    return (struct sink){.format = format, .out = out, .schema = schema, .context = context};
}

bool sink_found(struct sink *sink, enum found found)
{
    sink->is_late = sink->is_late || found == FOUND_LATER;
    return found == FOUND_YES;
}

void sink_put_json(struct sink *sink, const struct buffer *rows)
{
    const struct json_writer *writer = sink->out;
    assert(sink->format->end == sink_json.end && is_list(sink) && !sink->has_rows);
    begin_list(sink);
    sink->has_rows = true;
    write_bytes(writer->out, rows->data, rows->size);
    writer->out->failed |= rows->failed;
}

void sink_put(struct sink *sink, const void *row, size_t size)
{
    const struct schema *schema = sink->schema;
    const struct column *columns = schema->columns;
    assert(size == schema->row_size);
    if (is_list(sink) && !sink->has_rows)
        begin_list(sink);
    sink->has_rows = true;
    const char *name = is_list(sink) ? nullptr : sink->name;
    if (schema->shape == SCHEMA_VALUE) {
        put_column(sink, name, &columns[0], row);
        return;
    }
    if (schema->shape == SCHEMA_PAIR) {
        char text[CELL_TEXT_SIZE];
        struct cell key = read_cell(&columns[0], (const char *)row + columns[0].offset, text);
        put_column(sink, key.text, &columns[1], row);
        return;
    }
    bool is_tuple = schema->shape == SCHEMA_TUPLE;
    bool is_inline = !is_list(sink) && (sink->column == nullptr || sink->column->name == nullptr);
    if (!is_inline)
        begin(sink, name, is_tuple);
    for (size_t i = 0; i < schema->columns_count; i++)
        put_column(sink, is_tuple ? nullptr : columns[i].name, &columns[i], row);
    if (!is_inline)
        end(sink, is_tuple);
}

void sink_put_array(struct sink *sink, const void *rows, size_t count, size_t size)
{
    for (size_t i = 0; i < count; i++)
        sink_put(sink, (const uint8_t *)rows + i * size, size);
}
