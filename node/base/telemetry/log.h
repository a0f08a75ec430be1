// Structured log. An event has a level, the part of the program, a short text and named fields, and
// is written to a sink as one line of text or JSON. Control characters in values are escaped.
// Logging never fails; the sink must not block, because the event loop logs.
#ifndef SHOAL_NODE_BASE_TELEMETRY_LOG_H
#define SHOAL_NODE_BASE_TELEMETRY_LOG_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/time.h"

enum log_level { LOG_ERROR, LOG_WARN, LOG_INFO, LOG_DEBUG };
enum log_form { LOG_FORM_TEXT, LOG_FORM_JSON };

enum log_field_kind {
    LOG_FIELD_TEXT,
    LOG_FIELD_I64,
    LOG_FIELD_U64,
    LOG_FIELD_DOUBLE,
    LOG_FIELD_BOOL
};

struct log_field {
    const char *name; // lower-case words joined by _
    enum log_field_kind kind;
    union {
        const char *text; // nullptr is written as empty text
        int64_t i64;
        uint64_t u64;
        double number;
        bool truth;
    } value;
};

#define LOG_TEXT(field, x)   ((struct log_field){field, LOG_FIELD_TEXT, {.text = (x)}})
#define LOG_I64(field, x)    ((struct log_field){field, LOG_FIELD_I64, {.i64 = (x)}})
#define LOG_U64(field, x)    ((struct log_field){field, LOG_FIELD_U64, {.u64 = (x)}})
#define LOG_NUMBER(field, x) ((struct log_field){field, LOG_FIELD_DOUBLE, {.number = (x)}})
#define LOG_BOOL(field, x)   ((struct log_field){field, LOG_FIELD_BOOL, {.truth = (x)}})

// A list of fields, borrowed.
struct log_fields {
    const struct log_field *first;
    size_t count;
};

struct log;
// Receives one complete line with its newline, on the thread that logs.
typedef void log_sink(void *context, enum log_level level, const char *line, size_t size);
// Returns the time stamp of the line.
typedef struct wall_time log_clock(void *context);

// Sink and clock are called with `context` and must outlive the log.
struct log *log_new(enum log_level level_max, enum log_form form, log_sink *sink, log_clock *clock,
                    void *context);
// Discards everything; for tests and simulations.
struct log *log_new_silent(void);
void log_free(struct log *log);
void log_set_level(struct log *log, enum log_level level_max);
bool log_wants(const struct log *log, enum log_level level);
bool log_level_from_text(const char *text, enum log_level *level);
// Text values over 512 bytes are cut, and fields that do not fit into a line of 4096 bytes are left
// out; such a line ends with truncated=true. `part` is the module ("stratum"), `event` a short text
// without values ("miner connected").
void log_write(struct log *log, enum log_level level, const char *part, const char *event,
               struct log_fields fields);

// Logs an event with at least one field; use log_plain for none. For example:
//   log_event(log, LOG_INFO, "stratum", "miner connected", LOG_TEXT("user", user));
#define log_event(log, level, part, event, ...)                                                    \
    log_write(log, level, part, event,                                                             \
              (struct log_fields){(const struct log_field[]){__VA_ARGS__},                         \
                                  sizeof((const struct log_field[]){__VA_ARGS__}) /                \
                                      sizeof(struct log_field)})
#define log_plain(log, level, part, event)                                                         \
    log_write(log, level, part, event, (struct log_fields){nullptr, 0})

#endif
