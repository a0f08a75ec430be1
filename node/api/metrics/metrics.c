// Counts the events that no engine counts.
#include "node/api/metrics/metrics.h"
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/api/metrics/state.h"

struct metrics *metrics_new(const struct document_sources *sources,
                            const struct log_output *log_output)
{
    struct metrics *metrics = memory_new(1, sizeof(*metrics));
    metrics->sources = sources;
    metrics->log_output = log_output;
    metrics->work_made_ms = -1;
    return metrics;
}

void metrics_free(struct metrics *metrics)
{
    free(metrics);
}

void metrics_apply(struct metrics *metrics, const struct event *event)
{
    if (event->kind == EVENT_TEMPLATE && event->is_new_block)
        metrics->templates_new++;
    if (event->kind == EVENT_TEMPLATE && !event->is_new_block)
        metrics->templates_refreshed++;
    if (event->kind == EVENT_JOB)
        metrics->work_made_ms = view_now(metrics->sources->view).mono.ms;
    if (event->kind == EVENT_LINK && event->link->depth > 0) {
        metrics->reorganisations++;
        metrics->links_left += event->link->depth;
    }
}
