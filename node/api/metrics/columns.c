// The sink that turns columns with a `metric` into series. The text format wants all series of a
// metric together, so they are collected first.
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/metrics/state.h"
#include "node/base/memory.h"

static const struct document *const documents[] = {
    &status_document, &daemons_document, &chain_document, &peers_document, &dht_document,
};

struct sample {
    const struct column_metric *metric; // nullptr once it is written
    char label_value[32];
    double number;
};

struct samples {
    struct sample *items;
    size_t count, capacity;
};

double metrics_number(const struct column *column, const struct cell *cell)
{
    if (cell->is == CELL_SIGNED && cell->i64 < 0)
        return NAN;
    return column->unit == UNIT_MS ? cell_number(cell) / 1e3 : cell_number(cell);
}

static bool has_metrics(const void *out, const struct column *column)
{
    if (column->schema == nullptr)
        return column->metric != nullptr;
    if (column->type == COLUMN_LIST)
        return column->has_metrics;
    for (size_t i = 0; i < column->schema->columns_count; i++) {
        if (has_metrics(out, &column->schema->columns[i]))
            return true;
    }
    return false;
}

static struct sample *add_sample(struct samples *samples, const struct column_metric *metric,
                                 double number)
{
    samples->items =
        memory_grow(samples->items, samples->count, &samples->capacity, sizeof(*samples->items));
    samples->items[samples->count] = (struct sample){.metric = metric, .number = number};
    return &samples->items[samples->count++];
}

static void add_number(struct samples *samples, const struct column_metric *metric, double number)
{
    unsigned position = 1;
    for (size_t i = 0; metric->label != nullptr && i < samples->count; i++) {
        struct sample *other = &samples->items[i];
        position += other->metric == metric ? 1 : 0;
        if (metric->value != nullptr && strcmp(other->label_value, metric->value) == 0 &&
            strcmp(other->metric->name, metric->name) == 0) {
            other->number += number;
            return;
        }
    }
    struct sample *sample = add_sample(samples, metric, number);
    if (metric->value != nullptr)
        snprintf(sample->label_value, sizeof(sample->label_value), "%s", metric->value);
    else if (metric->label != nullptr)
        snprintf(sample->label_value, sizeof(sample->label_value), "%u", position);
}

// A series for each of the column's words: 1 for the current one.
static void add_words(struct samples *samples, const struct column *column, const char *current)
{
    for (const char *word = column->words; *word != '\0'; word += strspn(word, " ")) {
        size_t size = strcspn(word, " ");
        struct sample *sample = add_sample(samples, column->metric, 0);
        snprintf(sample->label_value, sizeof(sample->label_value), "%.*s", (int)size, word);
        sample->number = strcmp(sample->label_value, current) == 0 ? 1 : 0;
        word += size;
    }
}

// A null object keeps its series, so that they do not come and go: counts are 0, other values are
// NaN.
static void add_cell(void *samples, const char *, const struct column *column,
                     const struct cell *cell)
{
    if (column->schema == nullptr && column->words != nullptr) {
        add_words(samples, column, cell->is == CELL_TEXT ? cell->text : "");
    } else if (column->schema == nullptr) {
        add_number(samples, column->metric, metrics_number(column, cell));
    } else if (column->type == COLUMN_NESTED) {
        for (size_t i = 0; i < column->schema->columns_count; i++) {
            const struct column *member = &column->schema->columns[i];
            struct cell none = {.is = member->type == COLUMN_COUNT ? CELL_UNSIGNED : CELL_NULL,
                                .u64 = 0};
            if (has_metrics(samples, member))
                add_cell(samples, nullptr, member, &none);
        }
    }
}

// Writes the metric of samples->items[first].
static void write_metric(struct samples *samples, size_t first, struct prometheus_text *text)
{
    const struct column_metric *metric = samples->items[first].metric;
    prometheus_begin(text, metric->name, metric->help, metric->label);
    for (size_t i = first; i < samples->count; i++) {
        struct sample *sample = &samples->items[i];
        if (sample->metric == nullptr || strcmp(sample->metric->name, metric->name) != 0)
            continue;
        prometheus_add(text, sample->label_value, sample->number);
        sample->metric = nullptr;
    }
}

void metrics_write_columns(const struct document_sources *sources, struct prometheus_text *text)
{
    static const struct sink_format format = {.cell = add_cell, .takes = has_metrics};
    struct samples samples = {.count = 0};
    for (size_t i = 0; i < sizeof(documents) / sizeof(documents[0]); i++) {
        struct document_call call;
        struct sink sink = sink_make(&format, &samples, documents[i]->route.schema, sources);
        document_call_init(&call, documents[i], API_PUBLIC);
        documents[i]->put(sources, &call, &sink);
    }
    for (size_t i = 0; i < samples.count; i++) {
        if (samples.items[i].metric != nullptr)
            write_metric(&samples, i, text);
    }
    free(samples.items);
}
