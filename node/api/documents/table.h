// The list of all documents.
#ifndef SHOAL_NODE_API_DOCUMENTS_TABLE_H
#define SHOAL_NODE_API_DOCUMENTS_TABLE_H

#include "node/api/documents/document.h"

// The i-th document; NULL past the end.
const struct report_document *report_get(size_t i);
// The document of this name; NULL if there is none.
const struct report_document *report_find(const char *name);
api_route_list report_route;

// How long the document may be cached now. Documents about the payout window are cached longer the
// longer the window is.
int64_t report_life_ms(const struct report_sources *sources,
                       const struct report_document *document);

#endif
