// The processes that watch the node of site_bench: an open dashboard, Prometheus, and the ntfy
// server of the owners. An answer of the node that is no success ends the process that asked.
#ifndef SHOAL_TESTS_BENCH_SITE_WATCHERS_H
#define SHOAL_TESTS_BENCH_SITE_WATCHERS_H

#include <stdint.h>

// Follows the events, and asks for the documents of the overview, the workers and an address every
// second, and for those of other pages and orders in turns.
_Noreturn void site_watch_dashboard(uint16_t port);
// Scrapes /metrics and /metrics/workers every 15 seconds.
_Noreturn void site_watch_metrics(uint16_t port);

// Starts a server that accepts each message. Returns the count of those which report all workers of
// an owner as absent. The miners that have filled the window leave too, and must not count.
const volatile uint64_t *site_start_ntfy(uint16_t port, int *pid);

#endif
