#include "node/base/text/csv.h"
#include <string.h>

#define DIGITS_MAX 15 // of a number that spreadsheets keep exactly

static const char *const words[] = {
    [CSV_COMMA] = "comma", [CSV_SEMICOLON] = "semicolon", [CSV_DECIMAL_COMMA] = "decimal-comma"};

enum csv_form csv_form(const char *word)
{
    for (size_t i = 0; word != NULL && i < sizeof(words) / sizeof(words[0]); i++) {
        if (strcmp(word, words[i]) == 0)
            return (enum csv_form)i;
    }
    return CSV_COMMA;
}

void csv_begin(struct csv *csv, enum csv_form form, struct buffer *out)
{
    *csv = (struct csv){.out = out, .form = form};
    write_text(out, "\xef\xbb\xbf");
}

static void begin_cell(struct csv *csv)
{
    if (csv->has_cell)
        write_u8(csv->out, csv->form == CSV_COMMA ? ',' : ';');
    csv->has_cell = true;
}

// Whether a spreadsheet would show something else: the result of a formula, 7 for "007", or a date
// for "1-2".
static bool is_converted(const char *text)
{
    size_t size = strlen(text), digits = strspn(text, "0123456789");
    if (digits == 0)
        return size > 0 && strchr("=+-@\t\r", text[0]) != NULL;
    bool is_whole_number = digits == size && size <= DIGITS_MAX && (text[0] != '0' || size == 1);
    return !is_whole_number && strspn(text, "0123456789.,:/+-eE ") == size;
}

void csv_text(struct csv *csv, const char *text)
{
    bool is_quoted = strpbrk(text, ",;\"\r\n\t") != NULL;
    begin_cell(csv);
    write_text(csv->out, is_quoted ? "\"" : "");
    write_text(csv->out, is_converted(text) ? "'" : "");
    for (const char *c = text; *c != '\0'; c++) {
        if (*c == '"')
            write_u8(csv->out, '"');
        write_u8(csv->out, (uint8_t)*c);
    }
    write_text(csv->out, is_quoted ? "\"" : "");
}

void csv_number(struct csv *csv, const char *number)
{
    begin_cell(csv);
    for (const char *c = number; *c != '\0'; c++)
        write_u8(csv->out, *c == '.' && csv->form == CSV_DECIMAL_COMMA ? ',' : (uint8_t)*c);
}

void csv_end_row(struct csv *csv)
{
    write_text(csv->out, "\r\n");
    csv->has_cell = false;
}
