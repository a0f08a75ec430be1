// The load that web_bench puts on the dashboard's server from a separate process: WebSocket event
// readers, and requests for the overview's documents at a steady rate. There is also a client that
// loads the overview as a browser does. The program ends if the server fails.
#ifndef SHOAL_TESTS_BENCH_WEB_BENCH_LOAD_H
#define SHOAL_TESTS_BENCH_WEB_BENCH_LOAD_H

#include <stddef.h>
#include <stdint.h>

#define WEB_READERS             200
#define WEB_REQUESTS_PER_SECOND 2000

// Puts load on the server at this loopback port until the calling process is killed.
[[noreturn]] void web_load_run(uint16_t port);

// Requests a path on a new connection. Returns the zero-terminated body, which the caller frees.
char *web_load_get(uint16_t port, const char *path);
// The same without reading: returns the connection, which the server closes after its answer.
int web_load_ask(uint16_t port, const char *path);
// The value of a metric in /metrics.
double web_load_metric(uint16_t port, const char *name);

// The cost of loading the overview: the page with all its possible imports, then its documents.
struct web_overview {
    double ms;
    size_t bytes; // as sent, including HTTP headers
    size_t answers;
};
void web_load_overview(uint16_t port, struct web_overview *overview);

#endif
