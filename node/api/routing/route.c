#include "node/api/routing/route.h"
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "node/base/encoding/hex.h"
#include "node/base/memory.h"

#define BODY_TOKENS_MAX 128

struct router_entry {
    const struct api_route *route;
    api_answer *answer;
    void *context;
};

struct api_router {
    const char *prefix;
    struct router_entry *entries;
    size_t count, capacity;
};

const char *api_role_text(enum api_role role)
{
    switch (role) {
    case API_PUBLIC:
        return "public";
    case API_VIEWER:
        return "viewer";
    case API_OPERATOR:
        return "operator";
    case API_ADMIN:
        return "admin";
    }
    abort();
}

bool api_role_from_text(const char *text, enum api_role *role)
{
    static const enum api_role roles[] = {API_PUBLIC, API_VIEWER, API_OPERATOR, API_ADMIN};
    for (size_t i = 0; i < sizeof(roles) / sizeof(roles[0]); i++) {
        if (strcmp(text, api_role_text(roles[i])) != 0)
            continue;
        *role = roles[i];
        return true;
    }
    return false;
}

size_t api_route_path_count(const struct api_route *route)
{
    return route->path != nullptr && strchr(route->path, '{') != nullptr ? 1 : 0;
}

size_t api_route_url_count(const struct api_route *route)
{
    return route->method == HTTP_GET || route->takes_bytes ? route->parameters_count
                                                           : api_route_path_count(route);
}

bool api_route_has_body(const struct api_route *route)
{
    return route->parameters_count > api_route_url_count(route);
}

bool api_route_needs_body(const struct api_route *route)
{
    return api_route_has_body(route) && route->method != HTTP_DELETE;
}

const char *api_route_method_text(const struct api_route *route)
{
    static const char *const names[HTTP_OTHER] = {
        [HTTP_GET] = "get", [HTTP_POST] = "post", [HTTP_PUT] = "put", [HTTP_DELETE] = "delete"};
    return names[route->method];
}

bool api_route_read_line(const struct api_route *route, struct json_value line,
                         struct api_value *values, struct api_problem *problem)
{
    struct api_body body = {route->parameters, route->parameters_count, "command"};
    return api_body_read(&body, line, values, problem);
}

static const struct column head_columns[] = {COLUMN("now", now, wall, TIME, nullptr)};
const struct schema api_answer_head_schema = SCHEMA(now, head_columns);

struct sink api_answer_begin(const struct api_route *route, struct now now,
                             struct json_writer *writer, const void *context)
{
    struct sink head = sink_make(&sink_json, writer, &api_answer_head_schema, nullptr);
    json_begin_object(writer, nullptr);
    json_write_text(writer, "document", route->name);
    SINK_PUT(&head, &now);
    return sink_make(&sink_json, writer, route->schema, context);
}

struct api_router *api_router_new(const char *prefix)
{
    struct api_router *router = memory_new(1, sizeof(*router));
    router->prefix = prefix;
    return router;
}

void api_router_free(struct api_router *router)
{
    if (router == nullptr)
        return;
    free(router->entries);
    free(router);
}

void api_router_add(struct api_router *router, const struct api_route *route, api_answer *answer,
                    void *context)
{
    if (route->path == nullptr)
        return;
    assert(route->parameters_count <= API_PARAMETERS_MAX);
    assert(route->parameters_count >= api_route_path_count(route));
    MEMORY_APPEND(router->entries, router->count, router->capacity,
                  (struct router_entry){route, answer, context});
}

// Whether the path matches the pattern; copies the part for {name} to *name.
static bool path_matches(const char *form, const char *path, const char **name, size_t *name_size)
{
    const char *brace = strchr(form, '{');
    if (brace == nullptr)
        return strcmp(form, path) == 0;
    size_t before = (size_t)(brace - form);
    if (strncmp(form, path, before) != 0)
        return false;
    *name = path + before;
    *name_size = strcspn(*name, "/");
    return *name_size > 0 && strcmp(strchr(brace, '}') + 1, *name + *name_size) == 0;
}

static bool fail_method(const bool allowed[HTTP_OTHER], struct http_reply *reply)
{
    static const char *const names[HTTP_OTHER] = {[HTTP_GET] = "GET, HEAD",
                                                  [HTTP_POST] = "POST",
                                                  [HTTP_PUT] = "PUT",
                                                  [HTTP_DELETE] = "DELETE"};
    size_t size = 0;
    for (size_t i = 0; i < HTTP_OTHER; i++) {
        if (allowed[i])
            size += (size_t)snprintf(reply->allow + size, sizeof(reply->allow) - size, "%s%s",
                                     size == 0 ? "" : ", ", names[i]);
    }
    struct error detail = error_make("This path accepts only %s.", reply->allow);
    return http_reply_fail(reply, 405, nullptr, detail.text);
}

bool api_router_find(const struct api_router *router, struct api_call *call,
                     struct http_reply *reply)
{
    const char *path = call->request->path + strlen(router->prefix);
    enum http_method method = call->request->method == HTTP_HEAD ? HTTP_GET : call->request->method;
    bool allowed[HTTP_OTHER] = {false};
    bool is_exact = false, is_there = false;
    for (size_t i = 0; i < router->count && !is_exact; i++) {
        const struct api_route *route = router->entries[i].route;
        const char *name = "";
        size_t name_size = 0;
        if (!path_matches(route->path, path, &name, &name_size) || name_size >= sizeof(call->name))
            continue;
        is_there = true;
        allowed[route->method] = true;
        if (route->method != method)
            continue;
        call->route = route;
        call->answer = router->entries[i].answer;
        call->context = router->entries[i].context;
        memcpy(call->name, name, name_size);
        call->name[name_size] = '\0';
        is_exact = api_route_path_count(route) == 0;
    }
    if (call->route != nullptr)
        return true;
    if (is_there)
        return fail_method(allowed, reply);
    return http_reply_fail(reply, 404, nullptr,
                           "Nothing at this path. " API_PREFIX "openapi.json lists all paths.");
}

bool api_call_permitted(const struct api_call *call, enum api_role role_min,
                        struct http_reply *reply)
{
    enum api_role wanted = call->route->role;
    if (!call->route->is_open && wanted < role_min)
        wanted = role_min;
    if (call->identity.role >= wanted)
        return true;
    bool has_no_account = call->identity.role == API_PUBLIC;
    struct error detail = error_make(
        has_no_account
            ? "This requires the role %s. Sign in, or send \"Authorization: Bearer\" with "
              "a token of that role."
            : "This requires the role %s, which your account or token does not have.",
        api_role_text(wanted));
    return http_reply_fail(reply, has_no_account ? 401 : 403, nullptr, detail.text);
}

static bool percent_decode(const char *text, size_t size, bool is_query, char out[API_TEXT_SIZE])
{
    size_t count = 0;
    for (size_t i = 0; i < size; i++) {
        char c = text[i];
        if (c == '%') {
            int byte = hex_percent(text + i, size - i);
            if (byte <= 0) // a zero byte would truncate the text
                return false;
            c = (char)byte;
            i += 2;
        } else if (c == '+' && is_query) {
            c = ' ';
        }
        if (count + 1 == API_TEXT_SIZE)
            return false;
        out[count] = c;
        count++;
    }
    out[count] = '\0';
    return true;
}

static bool read_value(const struct api_parameter *parameter, const char *text,
                       struct api_value *value, struct http_reply *reply)
{
    struct error detail;
    if (api_parameter_read(parameter, text, strlen(text), value, &detail))
        return true;
    return http_reply_fail(reply, 400, parameter->name, detail.text);
}

static bool fail_escapes(const struct api_parameter *parameter, struct http_reply *reply)
{
    struct error detail = error_make(
        "The value of \"%s\" is too long or has invalid percent-encoding (%%00 is not allowed).",
        parameter->name);
    return http_reply_fail(reply, 400, parameter->name, detail.text);
}

// Repeats an unknown name in the message only if it is plain text.
static bool fail_unknown(const struct api_route *route, const char *name, struct http_reply *reply)
{
    struct error detail =
        error_make("%s", api_route_url_count(route) == 0 ? "This path has no parameters."
                                                         : "Unknown parameter. Valid parameters: ");
    for (size_t i = 0; i < api_route_url_count(route); i++)
        error_append(&detail, "%s\"%s\"", i == 0 ? "" : ", ", route->parameters[i].name);
    return http_reply_fail(reply, 400, name, detail.text);
}

static bool read_path(struct api_call *call, struct http_reply *reply)
{
    char text[API_TEXT_SIZE];
    const struct api_parameter *parameter = call->route->parameters;
    if (api_route_path_count(call->route) == 0)
        return true;
    if (!percent_decode(call->name, strlen(call->name), false, text))
        return fail_escapes(parameter, reply);
    return read_value(parameter, text, &call->values[0], reply);
}

static bool read_pair(struct api_call *call, const char *pair, size_t size,
                      struct http_reply *reply)
{
    const struct api_route *route = call->route;
    const char *equals = memchr(pair, '=', size);
    size_t name_size = equals == nullptr ? size : (size_t)(equals - pair);
    size_t value_size = equals == nullptr ? 0 : size - name_size - 1;
    char name[API_TEXT_SIZE], text[API_TEXT_SIZE];
    if (!percent_decode(pair, name_size, true, name))
        return fail_unknown(route, "?", reply);
    size_t in_path = api_route_path_count(route);
    const struct api_parameter *first = in_path > 0 ? &route->parameters[1] : route->parameters;
    const struct api_parameter *parameter =
        api_parameter_find(first, api_route_url_count(route) - in_path, name);
    if (parameter == nullptr)
        return fail_unknown(route, name, reply);
    struct api_value *value = &call->values[parameter - route->parameters];
    if (value->is_given) {
        return http_reply_fail(reply, 400, parameter->name, "Give this parameter only once.");
    }
    if (!percent_decode(pair + size - value_size, value_size, true, text))
        return fail_escapes(parameter, reply);
    return read_value(parameter, text, value, reply);
}

static bool read_query(const char *query, struct api_call *call, struct http_reply *reply)
{
    while (*query != '\0') {
        size_t size = strcspn(query, "&");
        if (size > 0 && !read_pair(call, query, size, reply))
            return false;
        query += size;
        query += *query == '&' ? 1 : 0;
    }
    return true;
}

static bool is_json(const char *content_type)
{
    static const char json[] = "application/json";
    size_t size = sizeof(json) - 1;
    return strncasecmp(content_type, json, size) == 0 &&
           (content_type[size] == '\0' || content_type[size] == ';' || content_type[size] == ' ');
}

static bool read_body(struct api_call *call, struct http_reply *reply)
{
    const struct http_request *request = call->request;
    if (!api_route_has_body(call->route))
        return request->body_size == 0 || call->route->takes_bytes ||
               http_reply_fail(reply, 400, nullptr, "This request must not have a body.");
    if (request->body_size == 0 && !api_route_needs_body(call->route))
        return true;
    // This also blocks forms of other sites: browsers let them send this type only with permission.
    if (!is_json(request->fields[HTTP_CONTENT_TYPE]))
        return http_reply_fail(
            reply, 415, nullptr,
            "The body must be a JSON object, sent with \"Content-Type: application/json\".");
    struct json *json = json_parse(request->body, request->body_size, BODY_TOKENS_MAX);
    size_t first = api_route_url_count(call->route);
    struct api_body body = {call->route->parameters + first, call->route->parameters_count - first,
                            nullptr};
    struct api_problem problem;
    bool is_read =
        json != nullptr && json_is_object(json_root(json))
            ? api_body_read(&body, json_root(json), call->values + first, &problem)
            : api_problem_set(&problem, 400, nullptr,
                              "The body is not a valid JSON object, or has too many members.");
    json_free(json);
    if (!is_read)
        api_problem_reply(&problem, reply);
    return is_read;
}

bool api_call_read(struct api_call *call, struct http_reply *reply)
{
    for (size_t i = 0; i < call->route->parameters_count; i++)
        api_parameter_default(&call->route->parameters[i], &call->values[i]);
    return read_path(call, reply) && read_query(call->request->query, call, reply) &&
           read_body(call, reply);
}

void api_call_clear(struct api_call *call)
{
    if (call->route != nullptr && api_route_has_body(call->route))
        explicit_bzero(call->values, sizeof(call->values));
}
