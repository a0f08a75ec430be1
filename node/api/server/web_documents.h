// API routes for the documents of report_table.h, with a cache for their answers. Created by
// web_server.c.
#ifndef SHOAL_NODE_API_SERVER_WEB_DOCUMENTS_H
#define SHOAL_NODE_API_SERVER_WEB_DOCUMENTS_H

#include "node/api/routing/route.h"

struct http_server;
struct report_queue;
struct report_sources;

struct web_documents;
// Adds the routes of all documents to the router.
struct web_documents *web_documents_new(const struct report_sources *sources,
                                        struct report_queue *queue, struct api_router *router);
// Sets the server that gets the answers of requests that have waited for the disk.
void web_documents_serve(struct web_documents *documents, struct http_server *server);
// Forgets the request if it waits: its client has left.
void web_documents_forget(struct web_documents *documents, uint64_t ticket);
void web_documents_free(struct web_documents *documents);

// A document as a client has it, and as it is now. The caller owns a reference to each body.
struct web_renewal {
    struct http_body *before, *after;
    char version[HTTP_VERSION_SIZE]; // of `after`
    bool is_public;                  // clients without credentials may read the same
};
// Without bodies if the client must request the document itself: the version is unknown or of
// another role, or the document is now late, too large or a problem.
struct web_renewal web_documents_renew(struct web_documents *documents, const char *version,
                                       enum api_role role);

#endif
