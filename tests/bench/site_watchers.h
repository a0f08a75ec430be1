// The processes that watch the node of site_bench: an open dashboard, Prometheus, and the ntfy
// server of the owners. A process ends if the node answers its request with an error.
#ifndef SHOAL_TESTS_BENCH_SITE_WATCHERS_H
#define SHOAL_TESTS_BENCH_SITE_WATCHERS_H

#include <stdint.h>

// Follows the events, and asks for the documents of the overview, the workers and an address every
// second, and for those of other pages and orders in turns.
[[noreturn]] void site_watch_dashboard(uint16_t port);
// Scrapes /metrics and /metrics/workers every 15 seconds.
[[noreturn]] void site_watch_metrics(uint16_t port);

// Starts an ntfy server that accepts each message. Returns a counter of the messages that report
// all workers of an owner as absent. It excludes the miners that only filled the payout window.
const volatile uint64_t *site_start_ntfy(uint16_t port, int *pid);

#endif
