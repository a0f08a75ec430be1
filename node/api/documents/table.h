// The list of all documents.
#ifndef SHOAL_NODE_API_DOCUMENTS_TABLE_H
#define SHOAL_NODE_API_DOCUMENTS_TABLE_H

#include "node/api/documents/document.h"

// The i-th document; nullptr past the end.
const struct document *document_get(size_t i);
// The document of this name; nullptr if there is none.
const struct document *document_find(const char *name);
api_route_list document_route;

// How long the document may be cached now. Documents about the payout window are cached longer the
// longer the window is.
int64_t document_life_ms(const struct document_sources *sources, const struct document *document);

#endif
