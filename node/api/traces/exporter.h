// Sends the traces of EVENT_TRACE to the collector of otlp-url. Made by node.c; all functions run
// on the loop's thread, and none waits.
//
// Traces wait in a queue, and the oldest is sent in a request of its own. The exporter is idle,
// waits for its timer, or has one request under way:
//
//   - The first trace waits a second, so that the request does not compete with the block's jobs.
//   - After a failure that may pass, the request is repeated with a growing delay.
//   - A trace is *dropped* if the queue is full, if it has waited for five minutes, if the
//     collector refuses it, or if there is no usable URL. A changed URL gets the waiting traces.
//
// A stop or an upgrade discards the queue.
#ifndef SHOAL_NODE_API_TRACES_EXPORTER_H
#define SHOAL_NODE_API_TRACES_EXPORTER_H

#include <stdint.h>
#include "node/event.h"

struct config;
struct env;
struct exporter;
struct net_loop;
struct pool;
struct view;

// All borrowed.
struct exporter_options {
    struct net_loop *loop;
    const struct env *env;
    const struct pool *pool;
    const struct view *view;
};

// Traces since the start.
struct exporter_counts {
    uint64_t sent, dropped;
};

struct exporter *exporter_new(const struct exporter_options *options);
void exporter_free(struct exporter *exporter);
// Call at the start and after a reload.
void exporter_configure(struct exporter *exporter, const struct config *config);
void exporter_apply(struct exporter *exporter, const struct event *event);
struct exporter_counts exporter_counts(const struct exporter *exporter);

#endif
