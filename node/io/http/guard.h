// Decides which requests the HTTP server refuses because of their client, Host or Origin. This
// protects against foreign pages in the operator's browser: DNS rebinding and cross-site requests.
// Accounts and tokens are checked later, by the API.
#ifndef SHOAL_NODE_IO_HTTP_GUARD_H
#define SHOAL_NODE_IO_HTTP_GUARD_H

#include "node/base/error.h"
#include "node/io/http/server.h"

// False with a reason that names the refused values and the remedy. The reason contains no markup.
bool http_guard_allows(const struct http_request *request,
                       const struct http_server_options *options, struct error *reason);

#endif
