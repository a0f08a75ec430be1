#include "node/base/telemetry/log.h"

#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include "node/base/bytes.h"
#include "node/base/json/json.h"
#include "node/base/private.h"
#include "node/base/telemetry/log_warnings.h"
#include "node/base/memory.h"

// A longer line loses fields and is marked as truncated. Logging must not allocate memory or be
// flooded by external input.
#define LINE_SIZE_MAX 4096
// Reserved for the truncation mark and the end of the line.
#define LINE_END_SIZE 32
// Text values are cut to this many bytes, and the line is marked as truncated.
#define TEXT_SIZE_MAX 512
// Part and event are cut so that the start of a line fits even if every byte is escaped.
#define PART_SIZE_MAX  64
#define EVENT_SIZE_MAX 256
#define WARNINGS_MAX   24

struct warning {
    struct wall_time at;
    size_t count;
    char event[128];
    char line[LINE_SIZE_MAX / 2]; // members of a JSON object
};

struct log {
    atomic_int level_max; // one thread may change it while others log
    enum log_form form;
    log_sink *sink; // nullptr in the silent log
    log_clock *clock;
    void *context;
    atomic_bool is_locked;     // spin lock for `warnings`
    struct warning warnings[]; // the newest first; the silent log has none
};

struct log *log_new(enum log_level level_max, enum log_form form, log_sink *sink, log_clock *clock,
                    void *context)
{
    struct log *log =
        memory_new(1, sizeof *log + (sink != nullptr ? WARNINGS_MAX * sizeof(struct warning) : 0));
    atomic_init(&log->level_max, (int)level_max);
    log->form = form;
    log->sink = sink;
    log->clock = clock;
    log->context = context;
    return log;
}

struct log *log_new_silent(void)
{
    return log_new(LOG_ERROR, LOG_FORM_TEXT, nullptr, nullptr, nullptr);
}

void log_free(struct log *log)
{
    free(log);
}

void log_set_level(struct log *log, enum log_level level_max)
{
    atomic_store_explicit(&log->level_max, (int)level_max, memory_order_relaxed);
}

bool log_wants(const struct log *log, enum log_level level)
{
    return log->sink != nullptr &&
           (int)level <= atomic_load_explicit(&log->level_max, memory_order_relaxed);
}

static const char *level_text(enum log_level level)
{
    switch (level) {
    case LOG_ERROR:
        return "error";
    case LOG_WARN:
        return "warn";
    case LOG_INFO:
        return "info";
    case LOG_DEBUG:
        return "debug";
    }
    abort();
}

bool log_level_from_text(const char *text, enum log_level *level)
{
    static const enum log_level levels[] = {LOG_ERROR, LOG_WARN, LOG_INFO, LOG_DEBUG};
    for (size_t i = 0; i < sizeof levels / sizeof levels[0]; i++) {
        if (strcmp(text, level_text(levels[i])) == 0) {
            *level = levels[i];
            return true;
        }
    }
    return false;
}

// UTC with milliseconds (RFC 3339).
static void format_time(struct wall_time time, char *out, size_t capacity)
{
    int64_t ms = time.ms > 0 ? time.ms : 0;
    time_t seconds = (time_t)(ms / 1000);
    struct tm parts = {.tm_mday = 1, .tm_year = 70};
    gmtime_r(&seconds, &parts); // leaves 1970-01-01 for a time outside the calendar
    struct buffer text = buffer_init_fixed(out, capacity);
    write_format(&text, "%04d-%02d-%02dT%02d:%02d:%02d.%03dZ", parts.tm_year + 1900,
                 parts.tm_mon + 1, parts.tm_mday, parts.tm_hour, parts.tm_min, parts.tm_sec,
                 (int)(ms % 1000));
}

// Size of the text, limited to size_max.
static size_t bounded_size(const char *text, size_t size_max)
{
    size_t size = strnlen(text, size_max + 1);
    if (size <= size_max)
        return size;
    size = size_max;
    while (size > 0 && ((unsigned char)text[size] & 0xc0) == 0x80)
        size--; // do not cut inside a character
    return size;
}

// True if the text needs no quotes in the text form.
static bool is_plain(const char *text, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (text[i] <= ' ' || text[i] > '~' || text[i] == '"' || text[i] == '\\' || text[i] == '=')
            return false;
    }
    return size > 0;
}

// Both forms write values as in JSON; `name` is nullptr in the text form.
static void write_value(struct json_writer *writer, const char *name, const struct log_field *field,
                        bool *cut)
{
    switch (field->kind) {
    case LOG_FIELD_TEXT: {
        const char *marked = field->value.text != nullptr ? field->value.text : "";
        size_t size = bounded_size(marked, TEXT_SIZE_MAX);
        *cut |= marked[size] != '\0';
        char text[TEXT_SIZE_MAX + 1];
        memcpy(text, marked, size);
        text[size] = '\0';
        private_unmark(text);
        size = strlen(text);
        if (name == nullptr && is_plain(text, size))
            write_bytes(writer->out, text, size);
        else
            json_write_text_sized(writer, name, text, size);
        return;
    }
    case LOG_FIELD_I64:
        json_write_i64(writer, name, field->value.i64);
        return;
    case LOG_FIELD_U64:
        json_write_u64(writer, name, field->value.u64);
        return;
    case LOG_FIELD_DOUBLE:
        json_write_double(writer, name, field->value.number);
        return;
    case LOG_FIELD_BOOL:
        json_write_bool(writer, name, field->value.truth);
        return;
    }
}

// Writes the fields that fit. Sets *lost if one is missing or cut.
static void write_fields(enum log_form form, struct json_writer *writer, struct log_fields fields,
                         bool *lost)
{
    struct buffer *line = writer->out;
    for (size_t i = 0; i < fields.count; i++) {
        const struct log_field *field = &fields.first[i];
        size_t size_before = line->size;
        if (form == LOG_FORM_JSON) {
            write_value(writer, field->name, field, lost);
        } else {
            struct json_writer value = json_writer_init(line);
            write_u8(line, ' ');
            write_text(line, field->name);
            write_u8(line, '=');
            write_value(&value, nullptr, field, lost);
        }
        if (line->failed || line->capacity - line->size < LINE_END_SIZE) {
            line->size = size_before;
            line->failed = false;
            *lost = true;
        }
    }
}

static void write_head(const struct log *log, struct json_writer *writer, enum log_level level,
                       const char *part, const char *event)
{
    char time[40];
    size_t part_size = bounded_size(part, PART_SIZE_MAX);
    size_t event_size = bounded_size(event, EVENT_SIZE_MAX);
    format_time(log->clock(log->context), time, sizeof time);
    if (log->form == LOG_FORM_JSON) {
        json_begin_object(writer, nullptr);
        json_write_text(writer, "time", time);
        json_write_text(writer, "level", level_text(level));
        json_write_text_sized(writer, "part", part, part_size);
        json_write_text_sized(writer, "event", event, event_size);
        return;
    }
    write_format(writer->out, "%s %-5s %.*s: %.*s", time, level_text(level), (int)part_size, part,
                 (int)event_size, event);
}

static void lock_warnings(struct log *log)
{
    while (atomic_exchange(&log->is_locked, true))
        ;
}

static void keep_warning(struct log *log, const char *part, const char *event,
                         struct log_fields fields)
{
    struct warning warning = {.at = log->clock(log->context)};
    size_t i = 0;
    snprintf(warning.event, sizeof warning.event, "%s: %s", part, event);
    struct buffer line = buffer_init_fixed(warning.line, sizeof warning.line);
    struct json_writer writer = json_writer_init(&line);
    json_write_text(&writer, "event", warning.event);
    write_fields(LOG_FORM_JSON, &writer, fields, &(bool){false});
    warning.line[line.size] = '\0';
    lock_warnings(log);
    while (i < WARNINGS_MAX && strcmp(log->warnings[i].event, warning.event) != 0)
        i++;
    warning.count = i < WARNINGS_MAX ? log->warnings[i].count + 1 : 1;
    memmove(log->warnings + 1, log->warnings, (i < WARNINGS_MAX ? i : i - 1) * sizeof warning);
    log->warnings[0] = warning;
    atomic_store(&log->is_locked, false);
}

void log_write_warnings(struct log *log, struct buffer *out)
{
    write_text(out, "[");
    lock_warnings(log);
    for (size_t i = 0; log->sink != nullptr && i < WARNINGS_MAX && log->warnings[i].count > 0; i++)
        write_format(out, "%s{\"minutes_ago\":%" PRId64 ",\"occurrences\":%zu,%s}",
                     i > 0 ? "," : "",
                     (log->clock(log->context).ms - log->warnings[i].at.ms) / 60000,
                     log->warnings[i].count, log->warnings[i].line);
    atomic_store(&log->is_locked, false);
    write_text(out, "]");
}

void log_write(struct log *log, enum log_level level, const char *part, const char *event,
               struct log_fields fields)
{
    if (level <= LOG_WARN && log->sink != nullptr)
        keep_warning(log, part, event, fields);
    if (!log_wants(log, level))
        return;
    char text[LINE_SIZE_MAX];
    bool lost = false;
    struct buffer line = buffer_init_fixed(text, sizeof text);
    struct json_writer writer = json_writer_init(&line);
    write_head(log, &writer, level, part, event);
    write_fields(log->form, &writer, fields, &lost);
    if (log->form == LOG_FORM_JSON) {
        if (lost)
            json_write_bool(&writer, "truncated", true);
        json_end_object(&writer);
    } else if (lost) {
        write_text(&line, " truncated=true");
    }
    write_u8(&line, '\n');
    log->sink(log->context, level, text, line.size);
}
