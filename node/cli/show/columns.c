#include "node/cli/show/columns.h"
#include <assert.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>
#include "node/base/schema/sink.h"
#include "node/base/text/units.h"
#include "node/cli/show/parts.h"

#define HEAD_SIZE 48 // with its prefixes
#define TEXT_SIZE 4096

static bool is_number(const struct column *column)
{
    return column->unit != UNIT_NONE || column->type == COLUMN_COUNT ||
           column->type == COLUMN_INTEGER || column->type == COLUMN_NUMBER ||
           column->type == COLUMN_ESTIMATE || column->type == COLUMN_TIME ||
           column->type == COLUMN_SATS;
}

static void format_number(enum column_unit unit, const struct cell *cell, char text[TEXT_SIZE])
{
    double number = cell_number(cell);
    switch (unit) {
    case UNIT_HASHRATE:
        units_hashrate(number, text);
        return;
    case UNIT_LARGE:
        units_count(number, text);
        return;
    case UNIT_PART:
        snprintf(text, TEXT_SIZE, "%s", show_part(number).value);
        return;
    case UNIT_MS:
        snprintf(text, TEXT_SIZE, "%.0f ms", number);
        return;
    case UNIT_AMOUNT:
    case UNIT_DAY:
    case UNIT_NONE:
        break;
    }
    if (cell->is == CELL_SIGNED)
        snprintf(text, TEXT_SIZE, "%" PRId64, cell->i64);
    else
        snprintf(text, TEXT_SIZE, "%.2f", number);
}

// Formats a member into `text`. Returns its cell, whose number the caller needs for sorting.
static struct cell format_member(const struct column *column, struct json_value row, int64_t now,
                                 char text[TEXT_SIZE])
{
    struct cell cell = cell_from_json(column, row, text, TEXT_SIZE);
    bool is_null = cell.is == CELL_NULL;
    if (cell.is == CELL_TEXT)
        return cell;
    if (column->type == COLUMN_TIME)
        units_ago(now, is_null ? 0 : cell.i64, text);
    else if (is_null || (cell.is == CELL_SIGNED && cell.i64 < 0))
        snprintf(text, TEXT_SIZE, "%s", is_number(column) ? "-" : "");
    else if (column->type == COLUMN_BOOL)
        snprintf(text, TEXT_SIZE, "%s", cell.flag ? "yes" : "no");
    else if (column->type == COLUMN_SATS)
        units_coins(cell.u64, text);
    else
        format_number(column->unit, &cell, text);
    return cell;
}

static void format_head(const char *head, const char *coin, char text[HEAD_SIZE])
{
    const char *at = strstr(head, "COIN");
    if (at == nullptr)
        snprintf(text, HEAD_SIZE, "%s", head);
    else
        snprintf(text, HEAD_SIZE, "%.*s%.*s%s", (int)(at - head), head, SHOW_COIN_SIZE, coin,
                 at + strlen("COIN"));
}

// Appends the cell to the list, and its heading to `headings`.
static void choose(struct show_list *list, const struct column *column,
                   const struct show_cell *cell, const char *coin, struct buffer *headings)
{
    const char *fit = cell->fit == nullptr ? "" : cell->fit;
    char head[HEAD_SIZE];
    assert(list->cells_count < TEXT_TABLE_COLUMNS_MAX);
    format_head(cell->head == nullptr ? column->head : cell->head, coin, head);
    write_format(headings, "%s%.*s%s%s", list->cells_count == 0 ? "" : "|", (int)strcspn(fit, "<"),
                 fit, is_number(column) && strchr(fit, '<') == nullptr ? ">" : "", head);
    list->cells[list->cells_count].column = column;
    list->cells[list->cells_count++].layout = *cell;
}

static bool is_in_layout(const struct show_cell *layout, const char *member)
{
    while (layout->member != nullptr && strcmp(layout->member, member) != 0)
        layout++;
    return layout->member != nullptr;
}

static bool is_in_any_row(struct json_value list, const char *member)
{
    struct json_value row = json_first(list);
    while (json_exists(row) && !json_exists(json_get(row, member)))
        row = json_next(row);
    return json_exists(row);
}

struct show_list show_list_begin(const struct schema *schema, const struct show_cell *layout,
                                 const struct show_rows *rows)
{
    const struct schema_members members = schema_members(schema);
    struct show_list list = {.cells_count = 0};
    struct buffer headings = buffer_init((size_t)TEXT_TABLE_COLUMNS_MAX * 2 * HEAD_SIZE);
    for (const struct show_cell *cell = layout; cell->member != nullptr; cell++) {
        if (cell->is_shown == nullptr || cell->is_shown(rows->list))
            choose(&list, schema_get(schema, cell->member), cell, rows->coin, &headings);
    }
    for (size_t i = 0; i < members.count; i++) {
        const struct column *column = members.columns[i];
        if (column->head != nullptr && !is_in_layout(layout, column->name) &&
            is_in_any_row(rows->list, column->name))
            choose(&list, column, &(struct show_cell){.fit = "~"}, rows->coin, &headings);
    }
    write_u8(&headings, '\0');
    list.table = text_table_new((const char *)headings.data);
    buffer_clear(&headings);
    return list;
}

void show_list_add(struct show_list *list, struct json_value row, const struct show_rows *rows)
{
    for (size_t i = 0; i < list->cells_count; i++) {
        const struct column *column = list->cells[i].column;
        const struct show_cell *layout = &list->cells[i].layout;
        char text[TEXT_SIZE];
        if (layout->add != nullptr) {
            layout->add(list->table, row, rows);
            continue;
        }
        struct cell cell = format_member(column, row, rows->now, text);
        text_table_add(list->table,
                       cell.is == CELL_NULL && layout->if_null != nullptr ? layout->if_null : text);
        if (is_number(column))
            text_table_set_key(list->table, fmax(cell_number(&cell), 0)); // 0 for null
    }
}

struct text_table *show_list_table(const struct schema *schema, const struct show_cell *layout,
                                   const struct show_rows *rows)
{
    struct show_list list = show_list_begin(schema, layout, rows);
    for (struct json_value row = json_first(rows->list); json_exists(row); row = json_next(row))
        show_list_add(&list, row, rows);
    return list.table;
}

static bool has_word(const char *words, const char *word)
{
    while (*words != '\0') {
        size_t size = strcspn(words, " ");
        if (strncmp(words, word, size) == 0 && word[size] == '\0')
            return true;
        words += size + strspn(words + size, " ");
    }
    return false;
}

static void show_object(const struct schema *schema, struct json_value object, const char *skipped,
                        int64_t now, struct show_out *out)
{
    const struct schema_members members = schema_members(schema);
    for (size_t i = 0; i < members.count; i++) {
        const struct column *column = members.columns[i];
        struct json_value value = json_get(object, column->name);
        char head[HEAD_SIZE], text[TEXT_SIZE];
        if (!json_exists(value) || has_word(skipped, column->name))
            continue;
        if (column->type == COLUMN_NESTED && json_is_object(value)) {
            show_object(column->schema, value, skipped, now, out);
        } else if (column->head != nullptr) {
            format_head(column->head, out->coin, head);
            format_member(column, object, now, text);
            show_line(out, head, "%s", text);
        }
    }
}

void show_fields(const struct schema *schema, struct json_value document, const char *skipped,
                 struct show_out *out)
{
    show_object(schema, document, skipped, show_get_number(document, "now"), out);
}
