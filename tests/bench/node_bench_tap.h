// Forwards a server's RPC connections to the full node, and notes when a template begins to arrive.
// Bitcoin Core does not log that moment, and the servers do not log it in a common way.
#ifndef SHOAL_TESTS_BENCH_NODE_BENCH_TAP_H
#define SHOAL_TESTS_BENCH_NODE_BENCH_TAP_H

#include <stdint.h>

// In memory that is shared with the process that forwards.
struct tap {
    uint16_t port;
    // The time of bench_now_ns at the first byte of the first template since this was set to 0.
    _Atomic double template_ns;
    _Atomic bool holds_templates;
};

// The process ends with the calling one.
struct tap *tap_start(uint16_t daemon_port);

#endif
