#include "node/base/text/csv.h"
#include <assert.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>
#include "node/base/text/calendar.h"
#include "node/base/text/units.h"

#define DIGITS_MAX 15  // of a number that spreadsheets keep exactly
#define DIGITS_MIN 6   // significant digits of a large count
#define CELL_SIZE  400 // holds every double without an exponent

static const char *const words[] = {[CSV_COMMA] = "comma",
                                    [CSV_SEMICOLON] = "semicolon",
                                    [CSV_DECIMAL_COMMA] = "decimal-comma",
                                    [CSV_PLAIN] = "plain"};

enum csv_form csv_form(const char *word)
{
    for (size_t i = 0; word != nullptr && i < sizeof(words) / sizeof(words[0]); i++) {
        if (strcmp(word, words[i]) == 0)
            return (enum csv_form)i;
    }
    return CSV_COMMA;
}

static void begin_cell(struct csv *csv)
{
    if (csv->has_cell)
        write_u8(csv->out, csv->form == CSV_COMMA || csv->form == CSV_PLAIN ? ',' : ';');
    csv->has_cell = true;
}

static bool is_formula(const char *text)
{
    return text[0] != '\0' && strchr("=+-@\t\r", text[0]) != nullptr;
}

// Whether a spreadsheet would show something else: the result of a formula, 7 for "007", or a date
// for "1-2".
static bool is_converted(const char *text)
{
    size_t size = strlen(text), digits = strspn(text, "0123456789");
    if (digits == 0)
        return is_formula(text);
    bool is_whole_number = digits == size && size <= DIGITS_MAX && (text[0] != '0' || size == 1);
    return !is_whole_number && strspn(text, "0123456789.,:/+-eE ") == size;
}

static void add_text(struct csv *csv, const char *text)
{
    bool is_plain = csv->form == CSV_PLAIN;
    // Without quotes, PostgreSQL reads an empty text as null, and a line "\." as the end of the
    // file.
    bool is_quoted = strpbrk(text, ",;\"\r\n\t") != nullptr ||
                     (is_plain && (text[0] == '\0' || strchr(text, '\\') != nullptr));
    begin_cell(csv);
    if (is_quoted)
        write_u8(csv->out, '"');
    if (is_plain ? is_formula(text) : is_converted(text))
        write_u8(csv->out, '\'');
    for (const char *quote; (quote = strchr(text, '"')) != nullptr; text = quote + 1) {
        write_bytes(csv->out, text, (size_t)(quote - text));
        write_text(csv->out, "\"\"");
    }
    write_text(csv->out, text);
    if (is_quoted)
        write_u8(csv->out, '"');
}

// A number with a decimal point, a time of calendar.h, or "" for an empty cell.
static void add_number(struct csv *csv, const char *number)
{
    begin_cell(csv);
    const char *point = csv->form == CSV_DECIMAL_COMMA ? strchr(number, '.') : nullptr;
    if (point != nullptr) {
        write_bytes(csv->out, number, (size_t)(point - number));
        write_u8(csv->out, ',');
    }
    write_text(csv->out, point == nullptr ? number : point + 1);
}

static void end_row(struct csv *csv)
{
    write_text(csv->out, csv->form == CSV_PLAIN ? "\n" : "\r\n");
    csv->has_cell = false;
}

static bool has_column(const struct csv *csv, const struct column *column)
{
    return csv->form == CSV_PLAIN ? column->name[0] != '\0' : column->csv_head != nullptr;
}

static void write_plain(const struct column *column, const struct cell *cell, char text[CELL_SIZE])
{
    if (column->type == COLUMN_TIME) {
        char time[CALENDAR_TEXT_SIZE];
        calendar_write_time(cell->i64, 0, time);
        time[strcspn(time, " ")] = 'T';
        snprintf(text, CELL_SIZE, "%sZ", time);
        return;
    }
    struct buffer out = buffer_init_fixed(text, CELL_SIZE);
    struct json_writer writer = json_writer_init(&out);
    sink_json.cell(&writer, nullptr, column, cell);
    write_u8(&out, 0);
}

// Writes no exponent, and decimals only for a small number: a day's work of a tiny miner or on a
// test chain can be far less than one share.
static void write_count(double number, char text[CELL_SIZE])
{
    int decimals = isnormal(number) ? DIGITS_MIN - 1 - (int)floor(log10(fabs(number))) : 0;
    int size = snprintf(text, CELL_SIZE, "%.*f", decimals > 0 ? decimals : 0, number);
    if (decimals <= 0)
        return;
    while (text[size - 1] == '0')
        size--;
    text[size - (text[size - 1] == '.')] = '\0';
}

static void add_cell(void *out, const char *, const struct column *column, const struct cell *cell)
{
    struct csv *csv = out;
    char text[CELL_SIZE];
    if (!has_column(csv, column))
        return;
    if (cell->is == CELL_TEXT) {
        bool is_number = column->unit == UNIT_AMOUNT || column->unit == UNIT_DAY;
        (is_number ? add_number : add_text)(csv, cell->text);
        return;
    }
    if (cell->is == CELL_NULL)
        text[0] = '\0';
    else if (column->type == COLUMN_SATS)
        units_coins(cell->u64, text);
    else if (column->unit == UNIT_AMOUNT)
        snprintf(text, sizeof(text), "%.2f", cell_number(cell));
    else if (csv->form == CSV_PLAIN || column->type == COLUMN_BOOL)
        write_plain(column, cell, text);
    else if (column->type == COLUMN_TIME)
        calendar_write_time(cell->i64, zone_offset(csv->zone, cell->i64), text);
    else if (column->unit == UNIT_PART)
        snprintf(text, sizeof(text), "%.4f", 100 * cell_number(cell));
    else if (cell->is == CELL_SIGNED)
        snprintf(text, sizeof(text), "%" PRId64, cell->i64);
    else if (cell->is == CELL_DOUBLE && column->unit == UNIT_NONE)
        snprintf(text, sizeof(text), "%.9g", cell->number);
    else
        write_count(cell_number(cell), text);
    add_number(csv, text);
}

void csv_begin(struct csv *csv, const struct schema *schema, struct buffer *out)
{
    const struct schema_members members = schema_members(schema);
    const char *zone = csv->zone == nullptr ? "UTC" : csv->zone->name;
    char head[CELL_SIZE];
    csv->out = out;
    csv->schema = schema;
    csv->has_cell = false;
    if (csv->form != CSV_PLAIN)
        write_text(out, "\xef\xbb\xbf");
    for (size_t i = 0; i < members.count; i++) {
        const struct column *column = members.columns[i];
        if (!has_column(csv, column))
            continue;
        assert(column->omit.test == WHEN_NEVER && column->type != COLUMN_HEX);
        snprintf(head, sizeof(head), "%s",
                 csv->form == CSV_PLAIN ? column->name : column->csv_head);
        char *unit = column->type == COLUMN_SATS ? strstr(head, "_sats") : nullptr;
        if (unit != nullptr)
            *unit = '\0';
        if (csv->form != CSV_PLAIN && column->type == COLUMN_TIME)
            snprintf(head, sizeof(head), "%s (%s)", column->csv_head, zone);
        add_text(csv, head);
    }
    end_row(csv);
}

void csv_add(struct csv *csv, const void *row, size_t size)
{
    static const struct sink_format format = {.cell = add_cell};
    struct sink sink = sink_make(&format, csv, csv->schema, nullptr);
    sink_put(&sink, row, size);
    end_row(csv);
}

void csv_add_json(struct csv *csv, struct json_value row)
{
    const struct schema_members members = schema_members(csv->schema);
    for (size_t i = 0; i < members.count; i++) {
        char text[CELL_SIZE];
        struct cell cell = cell_from_json(members.columns[i], row, text, sizeof(text));
        add_cell(csv, nullptr, members.columns[i], &cell);
    }
    end_row(csv);
}

void csv_add_note(struct csv *csv, const char *text)
{
    const struct schema_members members = schema_members(csv->schema);
    char note[2 * CELL_SIZE];
    if (csv->form == CSV_PLAIN)
        return;
    snprintf(note, sizeof(note), "Note: %s", text);
    for (size_t i = 0; i < members.count; i++) {
        if (members.columns[i]->csv_head != nullptr)
            add_text(csv, csv->has_cell ? "" : note);
    }
    end_row(csv);
}
