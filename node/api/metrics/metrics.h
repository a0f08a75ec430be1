// Metrics of the running node as text for Prometheus. A value that a document shows has its
// metric in its column (columns.c); the others come from the view.
//
// Labels are fixed words, never an address, user or peer, so the number of series is bounded.
// Series of workers are a text of their own, which the scraper chooses. docs/monitoring/README.md
// lists all metrics; tests/docs/run writes that list. Created by node.c; all functions run on the
// loop's thread.
#ifndef SHOAL_NODE_API_METRICS_METRICS_H
#define SHOAL_NODE_API_METRICS_METRICS_H

#include <stdbool.h>
#include <stdint.h>
#include "node/books/miners/miner_book.h"
#include "node/base/bytes.h"
#include "node/event.h"
#include "node/io/http/server.h"

struct meter;
struct log_output;
struct report_sources;

#define METER_CONTENT_TYPE     "text/plain; version=0.0.4; charset=utf-8"
#define METER_SIZE_MAX         (256u << 10)
#define METER_WORKERS_AT_ONCE  4096       // workers in one part, counted again for each metric
#define METER_WORKERS_SIZE_MAX (4u << 20) // size limit of one part, with the longest names

struct meter *meter_new(const struct report_sources *sources, const struct log_output *log_output);
void meter_free(struct meter *meter);
void meter_apply(struct meter *meter, const struct event *event);
// Appends the text (METER_CONTENT_TYPE, less than METER_SIZE_MAX). Needs all sources.
void meter_write(const struct meter *meter, const struct http_server_counts *http,
                 struct buffer *out);
// Appends the series with the node's name. is_private: the reader has a role.
void meter_write_name(const struct meter *meter, bool is_private, struct buffer *out);

// Where the next part of the workers' text begins. A zeroed struct is the start of the text.
struct meter_place {
    size_t metric;
    struct worker_place worker;
    bool is_done;
};
// Appends the next part of the series of each worker, labelled with its address and name.
void meter_write_workers(const struct report_sources *sources, struct meter_place *place,
                         struct buffer *out);

#endif
