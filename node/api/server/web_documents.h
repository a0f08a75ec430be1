// API routes for the documents of report_table.h, with a cache for their answers. Created by
// web_server.c.
#ifndef SHOAL_NODE_API_SERVER_WEB_DOCUMENTS_H
#define SHOAL_NODE_API_SERVER_WEB_DOCUMENTS_H

#include "node/api/routing/route.h"

struct report_sources;

struct web_documents;
// Adds the routes of all documents to the router.
struct web_documents *web_documents_new(const struct report_sources *sources,
                                        struct api_router *router);
void web_documents_free(struct web_documents *documents);

#endif
