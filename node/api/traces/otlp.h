// The messages of OTLP/HTTP in JSON (the specification in opentelemetry-proto 1.11.0): a trace
// as a request, and the meaning of a collector's answer. docs/monitoring/README.md lists the spans.
// No I/O.
#ifndef SHOAL_NODE_API_TRACES_OTLP_H
#define SHOAL_NODE_API_TRACES_OTLP_H

#include "node/base/env.h"
#include "node/base/error.h"
#include "node/base/telemetry/trace.h"
#include "node/io/http/client.h"

#define OTLP_REQUEST_SIZE_MAX 32768 // a trace with all daemons and their longest reasons fits

// Information about the node that is not part of a trace.
struct otlp_origin {
    const struct env *env;         // for the ids
    const struct hash256 *node_id; // nullptr while the node has none
    const char *pool, *chain;
    uint64_t unix_offset_ns; // turns a time of the trace into Unix time, modulo 2^64
};

// Appends an ExportTraceServiceRequest with the spans of one trace.
void otlp_write_request(const struct trace *trace, const struct otlp_origin *origin,
                        struct buffer *out);

enum otlp_result {
    OTLP_TAKEN,
    OTLP_LATER,   // the same request may be sent again
    OTLP_REFUSED, // wholly or in part; it must not be sent again
};
// Unless the result is OTLP_TAKEN, `problem` has the reason. It quotes the collector's own message
// only with may_quote, because that may repeat the request's URL.
enum otlp_result otlp_read_answer(const struct http_answer *answer, bool may_quote,
                                  struct error *problem);

#endif
