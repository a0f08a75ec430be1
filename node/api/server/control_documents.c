#include "node/api/server/control_documents.h"
#include <stdio.h>
#include <string.h>
#include "node/api/documents/table.h"
#include "node/api/server/web_routes.h"
#include "node/config/config.h"

#define REQUEST_TOKENS_MAX 32

struct parameter_row {
    struct api_parameter parameter;
    const char *kind;
};

static const struct column parameter_columns[] = {
    COLUMN("name", parameter_row, parameter.name, TEXT, nullptr),
    COLUMN("kind", parameter_row, kind, TEXT, nullptr, .words = "number hash word name"),
    COLUMN("min", parameter_row, parameter.min, COUNT, "Of a number, or of the size of a name."),
    COLUMN("max", parameter_row, parameter.max, COUNT, nullptr),
    COLUMN("number", parameter_row, parameter.number, COUNT, "The default of a number."),
    COLUMN("words", parameter_row, parameter.words, TEXT, nullptr, .null = IF_UNSET),
};
static const struct schema parameter_schema = SCHEMA(parameter_row, parameter_columns);

struct route_row {
    struct api_route route;
    const char *method, *role;
    bool has_body;
};

static void put_parameters(struct sink *sink, const void *parent)
{
    static const char *const kinds[] = {
        [API_NUMBER] = "number", [API_HASH] = "hash", [API_WORD] = "word", [API_NAME] = "name"};
    const struct api_route *route = &((const struct route_row *)parent)->route;
    for (size_t i = 0; i < api_route_url_count(route); i++) {
        struct parameter_row row = {route->parameters[i], kinds[route->parameters[i].kind]};
        SINK_PUT(sink, &row);
    }
}

static const struct column route_columns[] = {
    COLUMN("method", route_row, method, TEXT, nullptr),
    COLUMN("path", route_row, route.path, TEXT, nullptr),
    COLUMN("role", route_row, role, TEXT, nullptr),
    COLUMN("has_body", route_row, has_body, BOOL, nullptr),
    LIST("parameters", put_parameters, parameter_schema, "Those in the path and the query."),
};
static const struct schema route_schema = SCHEMA(route_row, route_columns);

static void put_routes(struct sink *sink, const void *)
{
    const struct document_sources *sources = sink->context;
    const struct api_route *route;
    if (sources->config->http_listen[0] == '\0')
        return;
    for (size_t i = 0; (route = web_route_get(i)) != nullptr; i++) {
        struct route_row row = {*route, api_route_method_text(route), api_role_text(route->role),
                                api_route_has_body(route)};
        SINK_PUT(sink, &row);
    }
}

static const struct column routes_columns[] = {
    LIST("routes", put_routes, route_schema, "Empty without an HTTP server."),
};
static const struct schema routes_schema = SCHEMA(document_call, routes_columns);

// This document describes the server. It cannot be in documents/table.c, which is in a lower layer.
static const struct document routes_document = {
    .route = {.name = "routes", .summary = "What the HTTP API accepts.", .schema = &routes_schema},
};

// Sets a parameter from a member of the request.
static bool set_member(struct document_call *call, struct json_value member)
{
    char name[32], value[API_TEXT_SIZE];
    struct text_span name_text = json_name(member);
    snprintf(name, sizeof(name), "%.*s", (int)(name_text.size < 32 ? name_text.size : 31),
             name_text.at);
    if (strcmp(name, "command") == 0)
        return true;
    if (json_to_text(member, value, sizeof(value)))
        return document_set(call, name, value, strlen(value));
    struct text_span text = json_raw(member);
    return document_set(call, name, text.at, text.size);
}

static void write_unknown(struct buffer *out)
{
    char known[512] = "";
    size_t used = 0;
    const struct document *document;
    for (size_t i = 0; (document = document_get(i)) != nullptr && used < sizeof(known); i++) {
        if (document->write_csv != nullptr)
            continue;
        int added = snprintf(known + used, sizeof(known) - used, "%s%s", i == 0 ? "" : ", ",
                             document->route.name);
        used += added > 0 ? (size_t)added : 0;
    }
    char text[600];
    snprintf(text, sizeof(text), "unknown command; valid ones: %s, %s", known,
             routes_document.route.name);
    api_problem_write(text, out);
}

static enum found answer_root(const struct document_sources *sources, struct json_value root,
                              struct document_progress *progress, struct buffer *out)
{
    char name[32];
    struct document_call call;
    if (!json_is_object(root) || !json_to_text(json_get(root, "command"), name, sizeof(name))) {
        api_problem_write("invalid request: send an object such as {\"command\":\"status\"}", out);
        return FOUND_NO;
    }
    const struct document *document =
        strcmp(name, routes_document.route.name) == 0 ? &routes_document : document_find(name);
    if (document == nullptr || document->write_csv != nullptr) {
        write_unknown(out);
        return FOUND_NO;
    }
    // The permissions of the socket admit only the owner of the node.
    document_call_init(&call, document, API_ADMIN);
    struct json_value member = json_first(root);
    while (json_exists(member) && set_member(&call, member))
        member = json_next(member);
    enum found found =
        json_exists(member) ? FOUND_NO : document_attempt(sources, &call, progress, out);
    if (found == FOUND_NO)
        api_problem_write(call.detail.text, out);
    return found;
}

enum found control_documents_answer(const struct document_sources *sources, const void *request,
                                    size_t size, struct document_progress *progress,
                                    struct buffer *out)
{
    struct json *json = json_parse(request, size, REQUEST_TOKENS_MAX);
    if (json == nullptr) {
        api_problem_write("the request is not valid JSON", out);
        return FOUND_NO;
    }
    enum found found = answer_root(sources, json_root(json), progress, out);
    json_free(json);
    return found;
}
