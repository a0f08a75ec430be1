// API routes for the documents of documents/table.h, with a cache for their answers. Created by
// web_server.c.
#ifndef SHOAL_NODE_API_SERVER_WEB_DOCUMENTS_H
#define SHOAL_NODE_API_SERVER_WEB_DOCUMENTS_H

#include "node/api/routing/route.h"

struct document_queue;
struct document_sources;
struct web_held;
struct web_patch;

struct web_documents;
// Adds the routes of all documents to the router.
struct web_documents *web_documents_new(const struct document_sources *sources,
                                        struct document_queue *queue, struct web_held *held,
                                        struct api_router *router);
void web_documents_free(struct web_documents *documents);

// The patch that updates a client's copy of a document.
struct web_renewal {
    // Valid until the next request or renewal. nullptr if the client must request the document
    // itself: the version is unknown or belongs to another role, or the document now needs another
    // attempt, is too large or has failed.
    const struct web_patch *patch;
    bool is_public;  // clients without credentials may read the same
    bool was_costly; // a document was written or compared for it
};
struct web_renewal web_documents_renew(struct web_documents *documents, const char *version,
                                       enum api_role role);

#endif
