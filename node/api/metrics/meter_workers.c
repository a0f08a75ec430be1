// The series of each worker: its columns that have a metric, and its shares. The book of miners
// bounds their number.
#include <math.h>
#include <stdio.h>
#include "node/coin/address.h"
#include "node/api/metrics/meter_state.h"

static const struct column_metric shares_metric = {
    .name = "shoal_worker_shares_total",
    .help = "Shares of the worker by result: accepted or rejected.",
    .label = "result",
};

// One pass over all workers: the format wants all series of a metric together.
struct series {
    const struct report_sources *sources;
    struct now now;
    const struct column_metric *metric;
    const struct column *column; // NULL for the shares
    char address[ADDRESS_SIZE_MAX];
    const char *worker;
    struct buffer *out;
};

// The text of a farm has 100,000 numbers, most of them whole.
static void write_number(struct buffer *out, double value)
{
    char text[32];
    char *at = text + sizeof(text) - 1;
    *at = '\0';
    if (value >= 0 && value < 1e10 && floor(value) == value) {
        uint64_t rest = (uint64_t)value;
        do
            *--at = (char)('0' + rest % 10);
        while ((rest /= 10) > 0);
    } else {
        at = text;
        snprintf(text, sizeof(text), "%.10g", value);
    }
    write_text(out, isnan(value) ? "NaN" : at);
}

// label_value: of the metric's own label, if it has one.
static void write_line(const struct series *series, const char *label_value, double value)
{
    struct buffer *out = series->out;
    write_text(out, series->metric->name);
    write_text(out, "{address=\"");
    write_text(out, series->address);
    write_text(out, "\",worker=\"");
    metrics_write_label(out, series->worker);
    if (series->metric->label != NULL) {
        write_text(out, "\",");
        write_text(out, series->metric->label);
        write_text(out, "=\"");
        metrics_write_label(out, label_value);
    }
    write_text(out, "\"} ");
    write_number(out, value);
    write_text(out, "\n");
}

static bool takes(const void *out, const struct column *column)
{
    const struct series *series = out;
    return column == series->column || column->name == NULL;
}

// Unlike the node's own metrics, a text has a series only for its current value.
static void write_cell(void *series, const char *name, const struct column *column,
                       const struct cell *cell)
{
    (void)name;
    if (cell->is == CELL_TEXT)
        write_line(series, cell->text, 1);
    else
        write_line(series, column->metric->value, meter_number(column, cell));
}

static void write_shares(const struct series *series, const uint64_t shares[])
{
    double rejected = 0;
    for (unsigned i = 0; i < STRATUM_VERDICTS_COUNT; i++)
        rejected += i == STRATUM_ACCEPTED ? 0 : (double)shares[i];
    write_line(series, "accepted", (double)shares[STRATUM_ACCEPTED]);
    write_line(series, "rejected", rejected);
}

static void write_worker(void *context, const struct worker_view *worker)
{
    static const struct sink_format format = {.cell = write_cell, .takes = takes};
    struct series *series = context;
    series->worker = worker->name;
    if (series->column == NULL) {
        write_shares(series, worker->figures.shares);
        return;
    }
    struct report_worker row = report_worker_row(NULL, worker);
    struct sink sink = sink_make(&format, series, &report_worker_schema, series->sources);
    SINK_PUT(&sink, &row);
}

static void write_miner(void *context, const struct miner_view *miner)
{
    struct series *series = context;
    if (address_encode(series->sources->pool->chain, &miner->payout, series->address))
        miner_book_each_worker(series->sources->miner_book, &miner->payout, series->now,
                               write_worker, series);
}

static void write_metric(struct series *series, const struct column_metric *metric,
                         const struct column *column)
{
    series->metric = metric;
    series->column = column;
    metrics_begin(&(struct metrics_text){.out = series->out}, metric->name, metric->help,
                  metric->label);
    miner_book_each(series->sources->miner_book, series->now, write_miner, series);
}

void meter_write_workers(const struct report_sources *sources, struct buffer *out)
{
    const struct schema_members members = schema_members(&report_worker_schema);
    struct series series = {.sources = sources, .now = net_loop_now(sources->loop), .out = out};
    for (size_t i = 0; i < members.count; i++) {
        if (members.columns[i]->metric != NULL)
            write_metric(&series, members.columns[i]->metric, members.columns[i]);
    }
    write_metric(&series, &shares_metric, NULL);
}
