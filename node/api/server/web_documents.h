// API routes for the documents of report.h, with a cache for their answers. Created by
// web_server.c.
#ifndef SHOAL_NODE_API_SERVER_WEB_DOCUMENTS_H
#define SHOAL_NODE_API_SERVER_WEB_DOCUMENTS_H

#include "node/api/routing/route.h"

struct report_sources;

struct web_documents;
struct web_documents *web_documents_new(const struct report_sources *sources);
void web_documents_free(struct web_documents *documents);
// A route for each document that has a path.
const struct api_route *web_documents_routes(const struct web_documents *documents, size_t *count);
// Serves node/api/openapi.json.
const struct api_route *web_openapi_route(void);

#endif
