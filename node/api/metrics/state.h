// Internal to node/api/metrics: what metrics.c counts for write.c.
#ifndef SHOAL_NODE_API_METRICS_STATE_H
#define SHOAL_NODE_API_METRICS_STATE_H

#include "node/base/telemetry/prometheus.h"
#include "node/api/metrics/metrics.h"
#include "node/api/documents/parts.h"

struct metrics {
    const struct document_sources *sources;
    const struct log_output *log_output; // nullptr in tests that write no log
    int64_t work_made_ms;                // on the loop's clock; -1 never
    uint64_t templates_new, templates_refreshed;
    uint64_t reorganisations, links_left;
};

// columns.c
// Writes the metrics that are declared in the columns of documents.
void metrics_write_columns(const struct document_sources *sources, struct prometheus_text *text);
// The value of a number's metric, in its base unit; NaN if unknown.
double metrics_number(const struct column *column, const struct cell *cell);

// network.c
void metrics_write_network(const struct document_sources *sources, struct prometheus_text *text);

#endif
