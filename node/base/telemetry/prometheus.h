// Writes metrics in the Prometheus text format 0.0.4 from the numbers of the caller. No I/O and no
// clock: durations are passed in. An assertion catches invalid names.
#ifndef SHOAL_NODE_BASE_TELEMETRY_PROMETHEUS_H
#define SHOAL_NODE_BASE_TELEMETRY_PROMETHEUS_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"

struct prometheus_text {
    struct buffer *out;
    const char *name, *label; // set by the last call that began a metric
};

struct prometheus_label {
    const char *name, *value;
};

// Writes a metric without a label. name: "shoal_shares_total", with the base unit; counters, and no
// others, end with "_total". help: one sentence. number: NaN if unknown.
void prometheus_write(struct prometheus_text *text, const char *name, const char *help,
                      double number);
// Begins a metric with a label. One call of prometheus_add follows for each value of the label.
void prometheus_begin(struct prometheus_text *text, const char *name, const char *help,
                      const char *label);
void prometheus_add(struct prometheus_text *text, const char *value, double number);
// Writes a metric that is always 1, and has its facts in several labels.
void prometheus_write_info(struct prometheus_text *text, const char *name, const char *help,
                           const struct prometheus_label *labels, size_t count);
// Adds an info series to the metric that was begun last.
void prometheus_add_info(struct prometheus_text *text, const struct prometheus_label *labels,
                         size_t count);
// Appends the value of a label without its quotes.
void prometheus_write_label(struct buffer *out, const char *value);

// Durations in seconds. Bucket i has those up to prometheus_bounds[i], the last one all longer
// ones.
#define PROMETHEUS_BOUNDS_COUNT 17
extern const double prometheus_bounds[PROMETHEUS_BOUNDS_COUNT];
struct prometheus_histogram {
    double sum;
    uint64_t counts[PROMETHEUS_BOUNDS_COUNT + 1];
};
// label: nullptr for none; then also pass nullptr as `value` to prometheus_add_histogram.
void prometheus_begin_histogram(struct prometheus_text *text, const char *name, const char *help,
                                const char *label);
void prometheus_add_histogram(const struct prometheus_text *text, const char *value,
                              const struct prometheus_histogram *histogram);

#endif
