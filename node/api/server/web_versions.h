// The documents recently sent to clients, keyed by their header field Shoal-Version.
// web_documents.c adds them, and requests patches from them to the current documents. The set is
// bounded: a client whose version was evicted reads the whole document again.
#ifndef SHOAL_NODE_API_SERVER_WEB_VERSIONS_H
#define SHOAL_NODE_API_SERVER_WEB_VERSIONS_H

#include "node/api/documents/document.h"

struct web_versions;

struct web_versions *web_versions_new(void);
void web_versions_free(struct web_versions *versions);
// Keeps reply->body as the answer to the call, and sets reply->version. Skips CSV files, large
// documents and those that are never cached.
void web_versions_add(struct web_versions *versions, const struct document_call *call,
                      struct mono_time now, struct http_reply *reply);
// Finds the call that produced the version `name`. False unless this role received that version.
bool web_versions_find(const struct web_versions *versions, const char *name, enum api_role role,
                       struct document_call *call);

struct web_patch {
    char version[HTTP_VERSION_SIZE]; // the version after the patch
    struct buffer text;
    bool has_words; // see json_patch_write
};
// The patch from a version to the reply, valid until the next call; nullptr if there is none. All
// clients with that version share it. Sets *is_new only if it had to compare the documents.
const struct web_patch *web_versions_patch(struct web_versions *versions, const char *name,
                                           const struct http_reply *reply, bool *is_new);

#endif
