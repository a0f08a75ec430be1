// The series of each worker. The book of miners bounds their number.
#include <math.h>
#include <stdio.h>
#include "node/coin/address.h"
#include "node/api/metrics/meter_state.h"

enum { STATE, HASHRATE, SHARES, LAST_SHARE, COUNT };

static const struct {
    const char *name, *kind, *help;
} metrics[COUNT] = {
    [STATE] = {"shoal_worker_state", "gauge", "1, with the current state of the worker as label."},
    [HASHRATE] = {"shoal_worker_hashrate_hashes_per_second", "gauge",
                  "Average hashrate of the worker over 10 minutes."},
    [SHARES] = {"shoal_worker_shares_total", "counter",
                "Shares of the worker by result: accepted or rejected."},
    [LAST_SHARE] = {"shoal_worker_last_share_timestamp_seconds", "gauge",
                    "Time of its last accepted share, in seconds since 1970; NaN if none."},
};

// The format wants all series of a metric together.
struct series {
    const struct report_sources *sources;
    struct now now;
    unsigned metric;
    char address[ADDRESS_SIZE_MAX];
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

// more: another label, or "".
static void write_line(const struct series *series, const struct worker_view *worker,
                       const char *more, double value)
{
    struct buffer *out = series->out;
    write_text(out, metrics[series->metric].name);
    write_text(out, "{address=\"");
    write_text(out, series->address);
    write_text(out, "\",worker=\"");
    metrics_write_label(out, worker->name);
    write_text(out, "\"");
    write_text(out, more);
    write_text(out, "} ");
    write_number(out, value);
    write_text(out, "\n");
}

static void write_worker(void *context, const struct worker_view *worker)
{
    const struct series *series = context;
    const struct miner_figures *figures = &worker->figures;
    double share_at = (double)wall_seconds(figures->share_at), rejected = 0;
    char state[32];
    switch (series->metric) {
    case STATE:
        snprintf(state, sizeof(state), ",state=\"%s\"", worker_state_text(worker->state));
        write_line(series, worker, state, 1);
        return;
    case HASHRATE:
        write_line(series, worker, "", figures->hashrates[RATE_10M]);
        return;
    case SHARES:
        for (unsigned i = 0; i < STRATUM_VERDICTS_COUNT; i++)
            rejected += i == STRATUM_ACCEPTED ? 0 : (double)figures->shares[i];
        write_line(series, worker, ",result=\"accepted\"",
                   (double)figures->shares[STRATUM_ACCEPTED]);
        write_line(series, worker, ",result=\"rejected\"", rejected);
        return;
    case LAST_SHARE:
        write_line(series, worker, "", share_at > 0 ? share_at : NAN);
        return;
    }
}

static void write_miner(void *context, const struct miner_view *miner)
{
    struct series *series = context;
    if (address_encode(series->sources->pool->chain, &miner->payout, series->address))
        miner_book_each_worker(series->sources->miner_book, &miner->payout, series->now,
                               write_worker, series);
}

void meter_write_workers(const struct report_sources *sources, struct buffer *out)
{
    struct series series = {.sources = sources, .now = net_loop_now(sources->loop), .out = out};
    for (; series.metric < COUNT; series.metric++) {
        const char *name = metrics[series.metric].name;
        write_format(out, "# HELP %s %s\n# TYPE %s %s\n", name, metrics[series.metric].help, name,
                     metrics[series.metric].kind);
        miner_book_each(sources->miner_book, series.now, write_miner, &series);
    }
}
