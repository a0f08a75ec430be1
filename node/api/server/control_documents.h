// The documents on the control socket: reads a request line, and writes the document that it names.
// It serves the documents of documents/table.h, and "routes", which lists what the HTTP API
// accepts. Called by control.c.
#ifndef SHOAL_NODE_API_SERVER_CONTROL_DOCUMENTS_H
#define SHOAL_NODE_API_SERVER_CONTROL_DOCUMENTS_H

#include "node/api/documents/document.h"

// Answers a JSON request such as {"command":"blocks","from":7}: the name of a document and its
// parameters, with the rights of an admin. Writes the document without a newline, or
// {"error":"a sentence"} with FOUND_NO. FOUND_LATER and `progress`: see document_attempt.
enum found control_documents_answer(const struct document_sources *sources, const void *request,
                                    size_t size, struct document_progress *progress,
                                    struct buffer *out);

#endif
