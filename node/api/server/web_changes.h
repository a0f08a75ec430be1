// The route "changes": renews several documents with one request, and sends only the values that
// have changed (docs/reference/api-reference.md, Patches). Created by web_server.c.
//
// ETags cannot do that: nearly every document has a figure that changes each second, and the header
// fields of a page's separate requests are several times as large as all its changes.
#ifndef SHOAL_NODE_API_SERVER_WEB_CHANGES_H
#define SHOAL_NODE_API_SERVER_WEB_CHANGES_H

#include "node/api/routing/route.h"

struct node_dashboard;
struct web_changes;
struct web_documents;
struct web_held;

extern const struct api_route web_changes_route;
api_answer web_changes_answer;

struct web_changes *web_changes_new(struct node_dashboard *dashboard,
                                    struct web_documents *documents, struct web_held *held);
void web_changes_free(struct web_changes *changes);
// The documents that are tasks (access_task.h) are not kept. For a session, their version is a mark
// of what they depend on, and their patch has only the time. Leaves `out` as it is for other
// routes.
void web_changes_mark(const struct node_dashboard *dashboard, const struct api_call *call,
                      const char *route, char out[HTTP_VERSION_SIZE]);
// For the rate limit: how many requests this one replaces; 1 for other routes. From any thread.
size_t web_changes_cost(const struct http_request *request);

#endif
