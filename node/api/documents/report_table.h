// The list of all documents, and the functions that write one for the HTTP API or the control
// socket.
#ifndef SHOAL_NODE_API_DOCUMENTS_REPORT_TABLE_H
#define SHOAL_NODE_API_DOCUMENTS_REPORT_TABLE_H

#include "node/api/documents/report.h"

// The i-th document; NULL past the end.
const struct report_document *report_get(size_t i);
// The document of this name; NULL if there is none.
const struct report_document *report_find(const char *name);
api_route_list report_route;

// Writes the document into the empty buffer `out`. FOUND_NO: the call has failed, with the reason
// in its status and detail. FOUND_LATER: the call can be repeated. Both leave `out` empty.
// Only FOUND_LATER leaves something in `progress`: pass it to the next attempt, or clear it.
MUST_USE enum found report_attempt(const struct report_sources *sources, struct report_call *call,
                                   struct report_progress *progress, struct buffer *out);
// How long the document may be cached now. Documents about the payout window are cached longer the
// longer the window is.
int64_t report_life_ms(const struct report_sources *sources,
                       const struct report_document *document);

#endif
