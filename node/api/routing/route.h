// Routes of the HTTP API. A route has a path, a required role, parameters and a function that
// answers. This module finds the route of a request and validates the request before it calls the
// function. Errors are answered as application/problem+json (RFC 9457).
//
// Tests compare the routes with the published description (openapi.json). No I/O.
#ifndef SHOAL_NODE_API_ROUTING_ROUTE_H
#define SHOAL_NODE_API_ROUTING_ROUTE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/json.h"
#include "node/base/schema.h"
#include "node/base/time.h"
#include "node/io/http/http_reply.h"
#include "node/io/http/http_request.h"

#define API_PREFIX         "/api/v1/"
#define API_PARAMETERS_MAX 10
#define API_TEXT_SIZE      256
#define API_NUMBER_MAX     (UINT64_C(1) << 53) // the largest that all JSON readers keep exactly
#define API_BODY_SIZE_MAX  16384               // of a request body

// Each role includes the rights of those before it.
enum api_role { API_PUBLIC, API_VIEWER, API_OPERATOR, API_ADMIN };
const char *api_role_text(enum api_role role); // "viewer"
// False if the text is not a role.
bool api_role_from_text(const char *text, enum api_role *role);

enum api_kind {
    API_NUMBER, // an integer, min..max
    API_HASH,   // 64 hex digits
    API_WORD,   // a word from a list
    API_NAME,   // text of 1..max bytes of UTF-8 without control characters
};

struct api_parameter {
    const char *name; // in the query, or {name} in the path
    enum api_kind kind;
    uint64_t min, max;   // of a number, or of the size of a name
    uint64_t number;     // the default value
    const char *words;   // "hour day week", the first is the value where none is given
    const char *meaning; // a sentence, for error messages and openapi.json
};

// A validated value.
struct api_value {
    bool is_given;
    uint64_t number;
    char text[API_TEXT_SIZE]; // percent-decoded
};

// The client of a request, identified by access.h.
struct api_identity {
    enum api_role role; // API_PUBLIC: not signed in
    char name[64];      // of the account, "" without one
    char token[17];     // id of the token that was shown, "" for a session and without an account
    char address[64];   // of the client, without port
    uint64_t session;   // number of the session; 0 for a token or without one
};

struct api_call {
    const struct http_request *request;
    const struct api_route *route;
    struct api_value values[API_PARAMETERS_MAX]; // in the order of the route's parameters
    struct json_value body;                      // an object, or missing (json_exists)
    struct api_identity identity;
    struct now now;
    struct json *document;    // owns body
    char name[API_TEXT_SIZE]; // {name} in the path, not validated yet
};

#define API_PARAMETERS(table)                                                                      \
    .parameters = (table), .parameters_count = sizeof(table) / sizeof(*(table))

struct api_route {
    const char *name;            // command of the control socket, and the member "document"
    const char *summary, *doc;   // a line, and further sentences or NULL
    const struct schema *schema; // of the answer, without "document" and "now"
    const char *media_type;      // NULL: JSON
    int problems[3];             // HTTP statuses that it adds to those of every route
    enum http_method method;     // HTTP_GET includes HEAD
    const char *path;            // after the prefix: "links", "links/{id}", "peers/{address}/ban"
    enum api_role role;
    bool has_body;                          // requires a JSON object
    const struct api_parameter *parameters; // those in the path first, in its order
    size_t parameters_count;
    void (*answer)(void *context, const struct api_call *call, struct http_reply *reply);
    void *context;
    bool is_open; // public even with http-public=0, such as signing in
};

struct api_router;

// For the paths that begin with the prefix.
struct api_router *api_router_new(const char *prefix);
void api_router_free(struct api_router *router);
// Adds routes, which are borrowed until the router is freed.
void api_router_add(struct api_router *router, const struct api_route *routes, size_t count);
// The i-th route; NULL past the end.
const struct api_route *api_router_get(const struct api_router *router, size_t i);

// The next three functions run in this order before a route answers; if one returns false, the
// reply is a problem. This one finds the route of call->request: 404, or 405 with the valid
// methods. Paths without braces take precedence.
bool api_router_find(const struct api_router *router, struct api_call *call,
                     struct http_reply *reply);
// Checks the role of call->identity: 401 if not signed in, 403 if the role is too low. role_min:
// required for all routes that are not open.
bool api_call_permitted(const struct api_call *call, enum api_role role_min,
                        struct http_reply *reply);
// Fills values and body. Unknown, repeated, malformed and missing parameters are problems, and so
// is a body that is not a JSON object. Always call api_call_clear afterwards.
bool api_call_read(struct api_call *call, struct http_reply *reply);
void api_call_clear(struct api_call *call);

#endif
