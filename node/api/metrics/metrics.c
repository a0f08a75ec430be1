// Counts the events that no engine counts.
#include "node/api/metrics/metrics.h"
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/api/metrics/state.h"

struct meter *meter_new(const struct report_sources *sources, const struct log_output *log_output)
{
    struct meter *meter = memory_new(1, sizeof(*meter));
    meter->sources = sources;
    meter->log_output = log_output;
    meter->work_made_ms = -1;
    return meter;
}

void meter_free(struct meter *meter)
{
    free(meter);
}

void meter_apply(struct meter *meter, const struct event *event)
{
    if (event->kind == EVENT_TEMPLATE && event->is_new_block)
        meter->templates_new++;
    if (event->kind == EVENT_TEMPLATE && !event->is_new_block)
        meter->templates_refreshed++;
    if (event->kind == EVENT_JOB)
        meter->work_made_ms = view_now(meter->sources->view).mono.ms;
    if (event->kind == EVENT_LINK && event->link->depth > 0) {
        meter->reorganisations++;
        meter->links_left += event->link->depth;
    }
}
