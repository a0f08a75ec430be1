// The documents that clients have received lately, by the name in their header field Shoal-Version.
// web_documents.c adds them, and web_changes.c compares them with the current ones. Bounded: a
// client whose version is gone reads the whole document again.
#ifndef SHOAL_NODE_API_SERVER_WEB_VERSIONS_H
#define SHOAL_NODE_API_SERVER_WEB_VERSIONS_H

#include "node/api/documents/report.h"

struct web_versions;

struct web_versions *web_versions_new(void);
void web_versions_free(struct web_versions *versions);
// Keeps reply->body as the answer to the call, and sets reply->version, if the document suits.
void web_versions_add(struct web_versions *versions, const struct report_call *call,
                      struct mono_time now, struct http_reply *reply);
// A new reference to the body, and the call that it answered. NULL unless this role received it.
struct http_body *web_versions_find(const struct web_versions *versions, const char *name,
                                    enum api_role role, struct report_call *call);

#endif
