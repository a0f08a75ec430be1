// A route is the row that describes one request and its answer, be it a document or an action. The
// same row serves the HTTP API, the control socket, the commands that work without a node, and
// OpenAPI. Each table of routes adds the functions that its kind needs.
//
// The router finds the route of an HTTP request and validates the request. Errors are answered as
// application/problem+json (RFC 9457). No I/O.
#ifndef SHOAL_NODE_API_ROUTING_ROUTE_H
#define SHOAL_NODE_API_ROUTING_ROUTE_H

#include <stddef.h>
#include <stdint.h>
#include "node/api/routing/parameter.h"
#include "node/base/schema/sink.h"
#include "node/base/time.h"
#include "node/io/http/reply.h"
#include "node/io/http/request.h"

#define API_PREFIX        "/api/v1/"
#define API_BODY_SIZE_MAX 16384 // size limit of a request body

// Each role includes the rights of those before it.
enum api_role { API_PUBLIC, API_VIEWER, API_OPERATOR, API_ADMIN };
const char *api_role_text(enum api_role role); // "viewer"
// False if the text is not a role.
bool api_role_from_text(const char *text, enum api_role *role);

// The client of a request, identified by access.h.
struct api_identity {
    enum api_role role; // API_PUBLIC: not signed in
    char name[64];      // account name; "" without an account
    char token[17];     // id of the presented token; "" for a session or an anonymous client
    char address[64];   // client address, without port
    uint64_t session;   // number of the session; 0 for a token or without one
};

struct api_route {
    const char *name;        // command of the control socket, and the member "document"
    enum http_method method; // HTTP_GET includes HEAD
    const char *path;        // after the prefix: "links/{id}"; nullptr: control socket only
    enum api_role role;      // minimum role
    bool is_open;            // public even with http-public=0, such as signing in
    // The first parameter is in the path if the path has braces. GET takes the others from the
    // query, other methods from a JSON body. The control socket takes all from its line.
    const struct api_parameter *parameters;
    size_t parameters_count;
    bool takes_bytes;   // the body is a piece of a file, and the parameters are in the query
    bool changes_store; // the answer has "is_on_disk", even if this request has written nothing
    const struct schema *schema;        // members of the answer after "document" and "now"
    const char *media_type;             // nullptr: JSON
    const struct schema *const *events; // for a stream: one schema per event kind (events.h)

    // Only for OpenAPI
    const char *summary;
    const char *doc;        // further sentences, or nullptr
    const char *answer_doc; // nullptr: the usual sentence
    const char *id;         // operation id; nullptr: the name, which must then be unique
    int problems[3];        // HTTP statuses besides 400, 429, 503 and those of a missing role
};
// clang-format off
#define API_PARAMETERS(table) \
    .parameters = (table), .parameters_count = sizeof(table) / sizeof(*(table))

// The column "next" of a page.
#define COLUMN_NEXT(row, member) \
    COLUMN("next", row, member, INTEGER, \
           "Value of `from` for the next page; null: this is the last one.", \
           .null = IF_ZERO, .ref = "Next")
// clang-format on

// The i-th route of a table; nullptr past the end. A table's rows begin with their route.
typedef const struct api_route *api_route_list(size_t i);

// How many of its parameters are in the path, and how many in path and query together.
size_t api_route_path_count(const struct api_route *route);
size_t api_route_url_count(const struct api_route *route);
bool api_route_has_body(const struct api_route *route);
// A DELETE may leave its body out, so none of its members can be required.
bool api_route_needs_body(const struct api_route *route);
const char *api_route_method_text(const struct api_route *route); // "get"
// Reads all parameters from a line of the control socket. False with the problem.
bool api_route_read_line(const struct api_route *route, struct json_value line,
                         struct api_value *values, struct api_problem *problem);

// Begins the answer of a route with the members "document" and "now". Put one row into the sink,
// then end the writer's object.
struct sink api_answer_begin(const struct api_route *route, struct now now,
                             struct json_writer *writer, const void *context);
extern const struct schema api_answer_head_schema;

struct api_call;
typedef void api_answer(void *context, const struct api_call *call, struct http_reply *reply);

// An HTTP request on its way through the router.
struct api_call {
    const struct http_request *request;
    const struct api_route *route;
    api_answer *answer; // the route's handler, called with `context`
    void *context;
    struct api_value values[API_PARAMETERS_MAX]; // in the order of the route's parameters
    struct api_identity identity;
    struct now now;
    char name[API_TEXT_SIZE]; // {name} in the path, not validated yet
};

struct api_router;

// For the paths that begin with the prefix.
struct api_router *api_router_new(const char *prefix);
void api_router_free(struct api_router *router);
// Adds a route, unless it has no path. It is borrowed until the router is freed.
void api_router_add(struct api_router *router, const struct api_route *route, api_answer *answer,
                    void *context);

// The next three functions run in this order before a route answers; if one returns false, the
// reply is a problem. This one finds the route of call->request: 404, or 405 with the valid
// methods. Paths without braces take precedence.
bool api_router_find(const struct api_router *router, struct api_call *call,
                     struct http_reply *reply);
// Checks the role of call->identity: 401 if not signed in, 403 if the role is too low. role_min:
// required for all routes that are not open.
bool api_call_permitted(const struct api_call *call, enum api_role role_min,
                        struct http_reply *reply);
// Fills the values. Unknown, repeated, malformed and missing parameters are problems, and so is a
// body that is not a JSON object. Always call api_call_clear afterwards, which wipes passwords.
bool api_call_read(struct api_call *call, struct http_reply *reply);
void api_call_clear(struct api_call *call);

#endif
