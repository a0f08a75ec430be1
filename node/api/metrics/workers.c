// The series of each worker: its columns that have a metric, and its shares. The book of miners
// bounds their number.
#include <math.h>
#include <stdio.h>
#include "node/coin/address.h"
#include "node/api/metrics/state.h"
#include "node/view/miners/workers.h"

static const struct column_metric shares_metric = {
    .name = "shoal_worker_shares_total",
    .help = "Shares of the worker by result: accepted or rejected.",
    .label = "result",
};

static const struct column_metric idle_metric = {
    .name = "shoal_worker_idle",
    .help = "1 if the worker sends no valid shares, even if it logs in. Absent for other and "
            "inactive workers.",
};

static const struct column_metric guest_metric = {
    .name = "shoal_worker_guest",
    .help = "1 if the worker is a guest. Absent for the owner's workers.",
};

// One pass over all workers: the format wants all series of a metric together.
struct series {
    const struct document_sources *sources;
    struct metrics_place *place;
    size_t metrics_count; // metrics passed so far, including those of earlier parts
    size_t workers_left;  // workers that still fit into this part of the text
    const struct column_metric *metric;
    const struct schema *schema;    // of a worker, with only the metric's column, if it has one
    struct script payout;           // of the last worker
    char address[ADDRESS_SIZE_MAX]; // its text; empty if it has none
    const char *worker;
    struct buffer *out;
};

// Avoids snprintf for whole numbers: the metrics of a farm have 100,000 numbers, most of them
// whole.
static void write_number(struct buffer *out, double value)
{
    char text[32];
    char *at = text + sizeof(text) - 1;
    *at = '\0';
    if (value >= 0 && value < 1e10 && floor(value) == value) {
        uint64_t remainder = (uint64_t)value;
        do
            *--at = (char)('0' + remainder % 10);
        while ((remainder /= 10) > 0);
    } else {
        at = text;
        snprintf(text, sizeof(text), "%.10g", value);
    }
    write_text(out, isnan(value) ? "NaN" : at);
}

// label_value: of the metric's own label, if it has one; a plain word.
static void write_line(const struct series *series, const char *label_value, double value)
{
    struct buffer *out = series->out;
    write_text(out, series->metric->name);
    write_text(out, "{address=\"");
    write_text(out, series->address);
    write_text(out, "\",worker=\"");
    prometheus_write_label(out, series->worker);
    if (series->metric->label != nullptr) {
        write_text(out, "\",");
        write_text(out, series->metric->label);
        write_text(out, "=\"");
        write_text(out, label_value);
    }
    write_text(out, "\"} ");
    write_number(out, value);
    write_text(out, "\n");
}

// Unlike the node's own metrics, a text column has a series only for its current value.
static void write_cell(void *series, const char *, const struct column *column,
                       const struct cell *cell)
{
    if (cell->is == CELL_TEXT)
        write_line(series, cell->text, 1);
    else
        write_line(series, column->metric->value, metrics_number(column, cell));
}

static void write_shares(const struct series *series, const uint64_t shares[])
{
    double rejected = 0;
    for (unsigned i = 0; i < STRATUM_VERDICTS_COUNT; i++)
        rejected += i == STRATUM_ACCEPTED ? 0 : (double)shares[i];
    write_line(series, "accepted", (double)shares[STRATUM_ACCEPTED]);
    write_line(series, "rejected", rejected);
}

static void write_worker(void *context, const struct view_worker *worker)
{
    static const struct sink_format format = {.cell = write_cell};
    struct series *series = context;
    if (!script_equal(&series->payout, worker->payout) &&
        !address_encode(series->sources->pool->chain, worker->payout, series->address))
        series->address[0] = '\0';
    series->payout = *worker->payout;
    if (series->address[0] == '\0')
        return;
    series->worker = worker->book.name;
    if (series->metric == &idle_metric) {
        if (!worker->is_mining && worker->book.state != WORKER_INACTIVE)
            write_line(series, "", 1);
        return;
    }
    if (series->metric == &guest_metric) {
        if (worker->book.is_guest)
            write_line(series, "", 1);
        return;
    }
    if (series->schema == nullptr) {
        write_shares(series, worker->book.figures.shares);
        return;
    }
    struct sink sink = sink_make(&format, series, series->schema, series->sources);
    SINK_PUT(&sink, worker);
}

static void write_metric(struct series *series, const struct column_metric *metric,
                         const struct schema *schema, bool is_hashrate)
{
    struct metrics_place *place = series->place;
    if (series->metrics_count++ != place->metric || series->workers_left == 0)
        return;
    series->metric = metric;
    series->schema = schema;
    if (place->worker.payout.size == 0)
        prometheus_begin(&(struct prometheus_text){.out = series->out}, metric->name, metric->help,
                         metric->label);
    const struct view *view = series->sources->view;
    const struct view_step step = {&place->worker, series->workers_left, view_now(view),
                                   is_hashrate};
    series->workers_left -= view_next_workers(view, &step, write_worker, series);
    if (series->workers_left > 0)
        *place = (struct metrics_place){.metric = place->metric + 1};
}

// Writes the metrics of the columns of `schema`. Each pass uses a copy of the worker's schema that
// has only one column and the inline columns that enclose it, so it reads nothing else. That copy
// begins at `top`; `narrow` is its part for `schema`.
static void write_columns(struct series *series, const struct schema *schema, struct schema *narrow,
                          const struct schema *top)
{
    for (size_t i = 0; i < schema->columns_count; i++) {
        struct column column = schema->columns[i];
        struct schema inner;
        *narrow =
            (struct schema){.row_size = schema->row_size, .columns = &column, .columns_count = 1};
        if (column.metric != nullptr) {
            write_metric(series, column.metric, top, column.unit == UNIT_HASHRATE);
        } else if (column.name == nullptr) {
            column.schema = &inner;
            write_columns(series, schema->columns[i].schema, &inner, top);
        }
    }
    narrow->columns = nullptr;
}

void metrics_write_workers(const struct document_sources *sources, struct metrics_place *place,
                           struct buffer *out)
{
    struct series series = {
        .sources = sources, .place = place, .workers_left = METRICS_WORKERS_AT_ONCE, .out = out};
    struct schema narrow = {.columns = nullptr};
    write_columns(&series, &document_worker_schema, &narrow, &narrow);
    write_metric(&series, &idle_metric, nullptr, false);
    write_metric(&series, &guest_metric, nullptr, false);
    write_metric(&series, &shares_metric, nullptr, false);
    place->is_done = place->metric == series.metrics_count;
}
