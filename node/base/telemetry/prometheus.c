#include "node/base/telemetry/prometheus.h"
#include <assert.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NUMBER_TEXT_SIZE 32

const double prometheus_bounds[PROMETHEUS_BOUNDS_COUNT] = {
    0.00005, 0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025,
    0.05,    0.1,    0.25,    0.5,    1,     2.5,    5,     10};

// Escapes backslashes and newlines, and quotes in label values.
static void write_escaped(struct buffer *out, const char *text, bool is_quoted)
{
    for (; *text != '\0'; text++) {
        if (*text == '\n')
            write_text(out, "\\n");
        else if (*text == '\\' || (*text == '"' && is_quoted))
            write_format(out, "\\%c", *text);
        else
            write_u8(out, (uint8_t)*text);
    }
}

void prometheus_write_label(struct buffer *out, const char *value)
{
    write_escaped(out, value, true);
}

// The shortest of the usual forms that reads back as the same number.
static void number_to_text(double number, char out[NUMBER_TEXT_SIZE])
{
    if (isnan(number)) {
        snprintf(out, NUMBER_TEXT_SIZE, "NaN");
        return;
    }
    if (isinf(number)) {
        snprintf(out, NUMBER_TEXT_SIZE, number > 0 ? "+Inf" : "-Inf");
        return;
    }
    for (int digits = 6; digits <= 17; digits++) {
        snprintf(out, NUMBER_TEXT_SIZE, "%.*g", digits, number);
        if (strtod(out, nullptr) == number)
            return;
    }
}

static void begin(struct prometheus_text *text, const char *kind, const char *name,
                  const char *help, const char *label)
{
    assert(name[0] >= 'a' && name[0] <= 'z' && help[0] != '\0');
    assert(strspn(name, "abcdefghijklmnopqrstuvwxyz_0123456789") == strlen(name));
    write_format(text->out, "# HELP %s ", name);
    write_escaped(text->out, help, false);
    write_format(text->out, "\n# TYPE %s %s\n", name, kind);
    text->name = name;
    text->label = label;
}

// Writes name_suffix{label="value",le="bound"} without absent parts.
static void write_series(const struct prometheus_text *text, const char *suffix, const char *value,
                         const char *bound)
{
    struct buffer *out = text->out;
    write_text(out, text->name);
    write_text(out, suffix);
    if (text->label == nullptr && bound == nullptr)
        return;
    write_u8(out, '{');
    if (text->label != nullptr) {
        write_text(out, text->label);
        write_text(out, "=\"");
        write_escaped(out, value, true);
        write_u8(out, '"');
    }
    if (bound != nullptr)
        write_format(out, "%sle=\"%s\"", text->label != nullptr ? "," : "", bound);
    write_u8(out, '}');
}

void prometheus_begin(struct prometheus_text *text, const char *name, const char *help,
                      const char *label)
{
    size_t size = strlen(name);
    bool is_counter = size > 6 && strcmp(name + size - 6, "_total") == 0;
    begin(text, is_counter ? "counter" : "gauge", name, help, label);
}

void prometheus_add(struct prometheus_text *text, const char *value, double number)
{
    char digits[NUMBER_TEXT_SIZE];
    number_to_text(number, digits);
    write_series(text, "", value, nullptr);
    write_format(text->out, " %s\n", digits);
}

void prometheus_write(struct prometheus_text *text, const char *name, const char *help,
                      double number)
{
    prometheus_begin(text, name, help, nullptr);
    prometheus_add(text, nullptr, number);
}

void prometheus_write_info(struct prometheus_text *text, const char *name, const char *help,
                           const struct prometheus_label *labels, size_t count)
{
    prometheus_begin(text, name, help, nullptr);
    prometheus_add_info(text, labels, count);
}

void prometheus_add_info(struct prometheus_text *text, const struct prometheus_label *labels,
                         size_t count)
{
    write_format(text->out, "%s{", text->name);
    for (size_t i = 0; i < count; i++) {
        write_format(text->out, "%s%s=\"", i > 0 ? "," : "", labels[i].name);
        prometheus_write_label(text->out, labels[i].value);
        write_u8(text->out, '"');
    }
    write_text(text->out, "} 1\n");
}

void prometheus_begin_histogram(struct prometheus_text *text, const char *name, const char *help,
                                const char *label)
{
    begin(text, "histogram", name, help, label);
}

void prometheus_add_histogram(const struct prometheus_text *text, const char *value,
                              const struct prometheus_histogram *histogram)
{
    char digits[NUMBER_TEXT_SIZE];
    uint64_t count = 0;
    for (size_t i = 0; i <= PROMETHEUS_BOUNDS_COUNT; i++) {
        count += histogram->counts[i];
        number_to_text(i < PROMETHEUS_BOUNDS_COUNT ? prometheus_bounds[i] : INFINITY, digits);
        write_series(text, "_bucket", value, digits);
        write_format(text->out, " %" PRIu64 "\n", count);
    }
    number_to_text(histogram->sum, digits);
    write_series(text, "_sum", value, nullptr);
    write_format(text->out, " %s\n", digits);
    write_series(text, "_count", value, nullptr);
    write_format(text->out, " %" PRIu64 "\n", count);
}
