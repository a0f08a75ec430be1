// Metrics of the running node as text for Prometheus. A value that a document shows has its
// metric in its column (columns.c); the others come from the view.
//
// Labels are fixed words, never an address, user or peer, so the number of series is bounded.
// Series for each worker are served separately, at /metrics/workers. tests/docs/run writes the
// list of all metrics in docs/reference/api-reference.md. Created by node.c; all functions run on
// the loop's thread.
#ifndef SHOAL_NODE_API_METRICS_METRICS_H
#define SHOAL_NODE_API_METRICS_METRICS_H

#include "node/books/miners/miner_book.h"
#include "node/base/bytes.h"
#include "node/event.h"
#include "node/io/http/server.h"

struct metrics;
struct log_output;
struct document_sources;

#define METRICS_CONTENT_TYPE     "text/plain; version=0.0.4; charset=utf-8"
#define METRICS_SIZE_MAX         (256u << 10)
#define METRICS_WORKERS_AT_ONCE  4096       // workers in one part, counted again for each metric
#define METRICS_WORKERS_SIZE_MAX (4u << 20) // size limit of one part, with the longest names

struct metrics *metrics_new(const struct document_sources *sources,
                            const struct log_output *log_output);
void metrics_free(struct metrics *metrics);
void metrics_apply(struct metrics *metrics, const struct event *event);
// Appends the text (METRICS_CONTENT_TYPE, less than METRICS_SIZE_MAX). Needs all sources.
void metrics_write(const struct metrics *metrics, const struct http_server_counts *http,
                   struct buffer *out);
// Appends the series with the node's name. is_private: the reader has a role.
void metrics_write_name(const struct metrics *metrics, bool is_private, struct buffer *out);

// Where the next part of the workers' text begins. A zeroed struct is the start of the text.
struct metrics_place {
    size_t metric;
    struct worker_place worker;
    bool is_done;
};
// Appends the next part of the series of each worker, labelled with its address and name.
void metrics_write_workers(const struct document_sources *sources, struct metrics_place *place,
                           struct buffer *out);

#endif
