#include "node/cli/show/parts.h"
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/documents/table.h"
#include "node/base/memory.h"
#include "node/base/text/text.h"
#include "node/base/text/units.h"

#define LINE_SIZE_MAX 1024
#define LABEL_WIDTH   12

struct show_text show_get_text(struct json_value object, const char *name)
{
    struct show_text text = {""};
    json_to_text(json_get(object, name), text.value, sizeof(text.value));
    return text;
}

int64_t show_get_number(struct json_value object, const char *name)
{
    int64_t number = 0;
    json_to_i64(json_get(object, name), &number);
    return number;
}

double show_get_double(struct json_value object, const char *name)
{
    double number = 0;
    json_to_double(json_get(object, name), &number);
    return number;
}

bool show_get_bool(struct json_value object, const char *name)
{
    bool truth = false;
    json_to_bool(json_get(object, name), &truth);
    return truth;
}

struct show_text show_get_coins(struct json_value object, const char *name)
{
    struct show_text text = show_get_text(object, name);
    units_coins(strtoull(text.value, nullptr, 10), text.value);
    return text;
}

struct show_text show_get_amount(struct json_value object, const char *name,
                                 const struct show_out *out)
{
    struct show_text amount;
    snprintf(amount.value, sizeof(amount.value), "%.*s %s", UNITS_TEXT_SIZE,
             show_get_coins(object, name).value, out->coin);
    return amount;
}

struct show_text show_get_progress(struct json_value object)
{
    struct show_text text = {.value = ""};
    char words[UNITS_PROGRESS_SIZE];
    struct json_value progress = json_get(object, "catching_up");
    if (!json_is_object(progress))
        return text;
    bool is_known = !json_is_null(json_get(progress, "remaining_s"));
    units_progress(show_get_number(progress, "done_percent"),
                   is_known ? show_get_number(progress, "remaining_s") : -1, words);
    snprintf(text.value, sizeof(text.value), "catching up, %s", words);
    return text;
}

struct show_text show_get_hashrate(struct json_value object, const char *name)
{
    struct show_text text;
    units_hashrate(show_get_double(object, name), text.value);
    return text;
}

struct show_text show_get_ago(struct json_value object, const char *name, int64_t now)
{
    struct show_text text;
    units_ago(now, show_get_number(object, name), text.value);
    return text;
}

struct show_text show_get_link_age(struct json_value link, int64_t now)
{
    int64_t time = show_get_number(link, "time");
    return show_get_ago(link, "time", time > now ? time : now);
}

struct show_text show_get_depth(struct json_value block, const char *words)
{
    struct show_text text;
    char wait[UNITS_TEXT_SIZE];
    int64_t seconds = show_get_number(block, "spendable_in_s");
    units_duration(seconds, wait);
    snprintf(text.value, sizeof(text.value), "%s%s%.*s", words,
             seconds > 0 ? ", spendable in " : "", seconds > 0 ? UNITS_TEXT_SIZE : 0, wait);
    return text;
}

struct show_out show_for_aux(const struct show_out *out)
{
    struct show_out aux = *out;
    aux.coin = out->aux_coin;
    return aux;
}

struct show_text show_get_count(struct json_value object, const char *name, const char *what)
{
    struct show_text text;
    int64_t count = show_get_number(object, name);
    const char *plural = what[strlen(what) - 1] == 's' ? "es" : "s";
    snprintf(text.value, sizeof(text.value), "%" PRId64 " %s%s", count, what,
             count == 1 ? "" : plural);
    return text;
}

struct show_text show_estimate(double sats, const char *coin)
{
    struct show_text text;
    char amount[UNITS_TEXT_SIZE];
    units_coins_estimate(sats, amount);
    snprintf(text.value, sizeof(text.value), "%s %s", amount, coin);
    return text;
}

struct show_text show_average(double seconds)
{
    struct show_text text;
    units_average(seconds, text.value);
    return text;
}

struct show_text show_chance(double chance)
{
    return chance > 0.999 ? (struct show_text){"over 99.9 %"} : show_part(chance);
}

struct show_text show_part(double part)
{
    struct show_text text;
    units_percent(part, text.value);
    return text;
}

struct show_text show_get_part(struct json_value object, const char *name)
{
    return show_part(show_get_double(object, name));
}

struct show_text show_get_payee(struct json_value object)
{
    struct show_text text = show_get_text(object, "address");
    return text.value[0] != '\0' ? text : show_get_text(object, "script");
}

const struct schema *show_schema(const char *document, const char *path)
{
    const struct schema *schema = document_find(document)->route.schema;
    return path == nullptr ? schema : schema_get(schema, path)->schema;
}

struct show_rows show_rows(struct json_value document, const char *name)
{
    return (struct show_rows){.list = json_get(document, name),
                              .now = show_get_number(document, "now")};
}

void show_add_number(struct text_table *table, int64_t number)
{
    text_table_add_format(table, "%" PRId64, number);
    text_table_set_key(table, (double)number);
}

void show_add_payee(struct text_table *table, struct json_value row, const struct show_rows *)
{
    text_table_add(table, show_get_payee(row).value);
}

void show_add_accepted(struct text_table *table, struct json_value row, const struct show_rows *)
{
    show_add_number(table, show_get_number(json_get(row, "shares"), "accepted"));
}

void show_add_mode(struct text_table *table, struct json_value row, const struct show_rows *)
{
    int64_t solo = show_get_number(row, "solo_percent"),
            split = show_get_number(row, "split_percent");
    char mode[32];
    snprintf(mode, sizeof(mode), "solo %" PRId64 " %%", solo);
    const char *here = solo == 0 ? "pool" : solo < 100 ? mode : "solo";
    int64_t away = show_get_number(row, "fall_back_percent");
    int64_t fee = show_get_number(row, "fee_percent");
    if (away > split)
        text_table_add_format(table, "fall-back %" PRId64 " %%", away);
    else if (fee > 0) // a guest has no split
        text_table_add_format(table, "%s, fee %" PRId64 " %%", here, fee);
    else if (split > 0)
        text_table_add_format(table, "%s, split %" PRId64 " %%", here, split);
    else
        text_table_add(table, here);
}

bool show_has_mode(struct json_value array)
{
    struct json_value v = json_first(array);
    while (json_exists(v) && show_get_number(v, "solo_percent") == 0 &&
           show_get_number(v, "fee_percent") == 0 && show_get_number(v, "split_percent") == 0 &&
           show_get_number(v, "fall_back_percent") == 0)
        v = json_next(v);
    return json_exists(v);
}

static const char *const colours[] = {[SHOW_PLAIN] = "",
                                      [SHOW_GOOD] = "\x1b[32m",
                                      [SHOW_WARNING] = "\x1b[33m",
                                      [SHOW_BAD] = "\x1b[31m"};

// Writes the label and the text, wrapped to the width of the terminal.
static void write_labelled(struct show_out *out, const char *label, const char *colour,
                           const char *text)
{
    struct buffer safe = buffer_init(SIZE_MAX);
    struct buffer lines = buffer_init(SIZE_MAX);
    text_write_safe(&safe, text);
    write_u8(&safe, '\0');
    size_t width = out->width > 2 * LABEL_WIDTH ? out->width : LINE_SIZE_MAX;
    // A long label, such as the name of a test network, moves the first line to the right.
    if (strlen(label) > LABEL_WIDTH && width > LABEL_WIDTH + strlen(label))
        width -= strlen(label) - LABEL_WIDTH;
    if (!safe.failed)
        text_wrap(&lines, (const char *)safe.data, LABEL_WIDTH + 1, width);
    bool is_bold = out->has_colours && label[0] != '\0';
    write_format(out->text, "%s%-*s%s ", is_bold ? "\x1b[1m" : "", LABEL_WIDTH, label,
                 is_bold ? "\x1b[m" : "");
    write_text(out->text, out->has_colours ? colour : "");
    // The first line follows the label; an empty text has no lines.
    if (lines.size > LABEL_WIDTH + 1)
        write_bytes(out->text, lines.data + LABEL_WIDTH + 1, lines.size - LABEL_WIDTH - 2);
    write_text(out->text, out->has_colours && colour[0] != '\0' ? "\x1b[m\n" : "\n");
    buffer_clear(&safe);
    buffer_clear(&lines);
}

void show_line(struct show_out *out, const char *label, const char *format, ...)
{
    char text[LINE_SIZE_MAX];
    va_list args;
    va_start(args, format);
    vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    write_labelled(out, label, "", text);
}

void show_problem_of(struct show_out *out, const char *label, const char *words,
                     struct json_value object, const char *name)
{
    char text[LINE_SIZE_MAX - 64]; // room for some sentences of advice
    char line[LINE_SIZE_MAX];
    if (!json_to_text(json_get(object, name), text, sizeof(text)) || text[0] == '\0')
        return;
    snprintf(line, sizeof(line), "%s%s", words, text);
    write_labelled(out, label, colours[SHOW_WARNING], line);
}

void show_text_of(struct show_out *out, const char *label, enum show_tone tone,
                  struct json_value object, const char *name)
{
    struct json_value member = json_get(object, name);
    if (!json_is_text(member))
        return;
    struct text_span raw = json_raw(member);
    char *text = memory_new(raw.size + 1, 1);
    if (raw.size > 0 && json_to_text(member, text, raw.size + 1))
        write_labelled(out, label, colours[tone], text);
    free(text);
}

void show_headline(struct show_out *out, enum show_tone tone, const char *format, ...)
{
    char text[LINE_SIZE_MAX];
    va_list args;
    va_start(args, format);
    vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    struct buffer safe = buffer_init(SIZE_MAX);
    struct buffer lines = buffer_init(SIZE_MAX);
    text_write_safe(&safe, text);
    write_u8(&safe, '\0');
    text_wrap(&lines, (const char *)safe.data, 0, out->width > 0 ? out->width : LINE_SIZE_MAX);
    if (out->has_colours)
        write_format(out->text, "\x1b[1m%s", colours[tone]);
    write_bytes(out->text, lines.data, lines.size - 1);
    write_text(out->text, out->has_colours ? "\x1b[m\n" : "\n");
    buffer_clear(&safe);
    buffer_clear(&lines);
}

void show_table(struct show_out *out, struct text_table *table, const char *empty)
{
    struct text_table_look look = {out->width, out->has_colours, empty == nullptr ? "" : empty};
    text_table_write(table, &look, out->text);
    text_table_free(table);
}

void show_more(struct show_out *out, struct json_value document, const char *name,
               const char *which)
{
    int64_t more =
        show_get_number(document, "total") - (int64_t)json_size(json_get(document, name));
    if (more > 0)
        write_format(out->text, "and %" PRId64 " %s one%s: shoal %s --json\n", more, which,
                     more == 1 ? "" : "s", name);
}
