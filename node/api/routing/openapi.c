#include "node/api/routing/openapi.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/routing/events.h"
#include "node/api/routing/json_schema.h"
#include "node/base/memory.h"

// The members that all actions with changes_store have in their answers.
struct stored_head {
    struct now now;
    bool is_on_disk;
};
static const struct column stored_columns[] = {
    INLINE(stored_head, now, api_answer_head_schema),
    COLUMN("is_on_disk", stored_head, is_on_disk, BOOL,
           "False: in effect, but not saved yet, so a restart may undo it."),
};
static const struct schema stored_schema = SCHEMA(stored_head, stored_columns);

const struct api_route openapi_route = {
    .name = "openapi",
    .path = "openapi.json",
    .summary = "This description.",
    .answer_doc = "This description.",
};

static void write_about(struct json_writer *writer)
{
    json_write_text(writer, "openapi", "3.1.0");
    json_begin_object(writer, "info");
    json_write_text(writer, "title", "shoal");
    json_write_text(writer, "version", "1");
    json_write_text(writer, "summary", "HTTP API of a shoal node.");
    json_write_text(writer, "description",
                    "x-role is the role that an operation needs; each role includes the rights of "
                    "those before it: public, viewer, operator, admin.");
    json_end_object(writer);
    json_begin_array(writer, "servers");
    json_begin_object(writer, nullptr);
    json_write_text_sized(writer, "url", API_PREFIX, strlen(API_PREFIX) - 1);
    json_end_object(writer);
    json_begin_object(writer, nullptr);
    json_write_text(writer, "url", "../v1");
    json_write_text(writer, "description",
                    "Relative to this document, for a node that a proxy serves below a path.");
    json_end_object(writer);
    json_end_array(writer);
}

static void write_security_schemes(struct json_writer *writer)
{
    json_begin_object(writer, "securitySchemes");
    json_begin_object(writer, "token");
    json_write_text(writer, "type", "http");
    json_write_text(writer, "scheme", "bearer");
    json_write_text(writer, "description", "Header \"Authorization: Bearer shoal_<id>_<secret>\".");
    json_end_object(writer);
    json_begin_object(writer, "session");
    json_write_text(writer, "type", "apiKey");
    json_write_text(writer, "in", "cookie");
    json_write_text(writer, "name", "shoal_session");
    json_write_text(writer, "description",
                    "Cookie of a browser; changes also need the header X-Shoal-Csrf.");
    json_end_object(writer);
    json_end_object(writer);
}

// Public operations name the schemes too: generated clients send credentials only then, and the
// answer may have a private part, or the node may have http-public=0.
static void write_security(struct json_writer *writer, bool is_optional)
{
    static const char *const schemes[] = {"token", "session"};
    json_begin_array(writer, "security");
    for (size_t i = 0; i < sizeof(schemes) / sizeof(schemes[0]); i++) {
        json_begin_object(writer, nullptr);
        json_begin_array(writer, schemes[i]);
        json_end_array(writer);
        json_end_object(writer);
    }
    if (is_optional) {
        json_begin_object(writer, nullptr);
        json_end_object(writer);
    }
    json_end_array(writer);
}

// The valid values of a parameter.
static void write_values(struct json_writer *writer, const struct api_parameter *parameter,
                         bool is_required)
{
    bool has_default = !is_required && !parameter->has_no_default;
    json_write_text(writer, "type", parameter->kind == API_NUMBER ? "integer" : "string");
    switch (parameter->kind) {
    case API_NUMBER:
        json_write_u64(writer, "minimum", parameter->min);
        json_write_u64(writer, "maximum", parameter->max);
        if (has_default)
            json_write_u64(writer, "default", parameter->number);
        break;
    case API_HASH:
        json_write_text(writer, "pattern", "^[0-9a-fA-F]{64}$");
        break;
    case API_WORD:
        json_schema_write_words(writer, parameter->words);
        if (has_default)
            json_write_text_sized(writer, "default", parameter->words,
                                  strcspn(parameter->words, " "));
        break;
    case API_TEXT:
    case API_NAME:
        json_write_u64(writer, "minLength", parameter->min);
        json_write_u64(writer, "maxLength", parameter->max);
        break;
    }
}

static void write_parameters(struct json_writer *writer, const struct api_route *route)
{
    json_begin_array(writer, "parameters");
    for (size_t i = 0; i < api_route_url_count(route); i++) {
        const struct api_parameter *parameter = &route->parameters[i];
        bool is_in_path = i < api_route_path_count(route);
        json_begin_object(writer, nullptr);
        json_write_text(writer, "name", parameter->name);
        json_write_text(writer, "in", is_in_path ? "path" : "query");
        json_write_bool(writer, "required", is_in_path);
        json_write_text(writer, "description", parameter->meaning);
        json_begin_object(writer, "schema");
        write_values(writer, parameter, is_in_path);
        json_end_object(writer);
        json_end_object(writer);
    }
    json_end_array(writer);
}

// Begins the schema of a body.
static void begin_content(struct json_writer *writer, const char *media_type)
{
    json_begin_object(writer, "content");
    json_begin_object(writer, media_type != nullptr ? media_type : "application/json");
    json_begin_object(writer, "schema");
}

static void end_content(struct json_writer *writer)
{
    json_end_object(writer);
    json_end_object(writer);
    json_end_object(writer);
}

static void write_request_body(struct json_writer *writer, const struct api_route *route)
{
    const struct api_parameter *parameters = route->parameters;
    json_begin_object(writer, "requestBody");
    json_write_bool(writer, "required", api_route_needs_body(route));
    begin_content(writer, nullptr);
    json_write_text(writer, "type", "object");
    json_write_bool(writer, "additionalProperties", false);
    json_begin_array(writer, "required");
    for (size_t i = api_route_url_count(route); i < route->parameters_count; i++) {
        if (parameters[i].is_required)
            json_write_text(writer, nullptr, parameters[i].name);
    }
    json_end_array(writer);
    json_begin_object(writer, "properties");
    for (size_t i = api_route_url_count(route); i < route->parameters_count; i++) {
        json_begin_object(writer, parameters[i].name);
        json_write_text(writer, "description", parameters[i].meaning);
        write_values(writer, &parameters[i], parameters[i].is_required);
        json_end_object(writer);
    }
    json_end_object(writer);
    end_content(writer);
    json_end_object(writer);
}

static void write_bytes_body(struct json_writer *writer)
{
    json_begin_object(writer, "requestBody");
    json_write_bool(writer, "required", false);
    begin_content(writer, "application/octet-stream");
    json_write_text(writer, "type", "string");
    end_content(writer);
    json_end_object(writer);
}

static const char *describe_answer(const struct api_route *route)
{
    if (route->answer_doc != nullptr)
        return route->answer_doc;
    if (route->method != HTTP_GET)
        return "Done.";
    return route->media_type != nullptr ? "The file." : "The document.";
}

static void write_answer(struct json_schema *out, const struct api_route *route)
{
    struct json_writer *writer = out->writer;
    json_begin_object(writer, "200");
    json_write_text(writer, "description", describe_answer(route));
    if (route->method == HTTP_GET && route->events == nullptr) {
        json_begin_object(writer, "headers");
        json_begin_object(writer, "ETag");
        json_begin_object(writer, "schema");
        json_write_text(writer, "type", "string");
        json_end_object(writer);
        json_end_object(writer);
        json_end_object(writer);
    }
    begin_content(writer, route->media_type);
    if (route->events != nullptr)
        json_write_text(writer, "$ref", "#/components/schemas/Event");
    else if (route->media_type != nullptr)
        json_write_text(writer, "type", "string");
    else if (route->schema == nullptr)
        json_write_text(writer, "type", "object");
    else
        json_schema_write(
            out, route->schema,
            &(struct envelope){"document", route->name,
                               route->changes_store ? &stored_schema : &api_answer_head_schema});
    end_content(writer);
    json_end_object(writer);
}

static bool has_problem(const struct api_route *route, int status)
{
    for (size_t i = 0; i < sizeof(route->problems) / sizeof(route->problems[0]); i++) {
        if (route->problems[i] == status)
            return true;
    }
    return status == 400 || status == 401 || status == 429 || status == 503 ||
           (route->role > API_PUBLIC && status == 403);
}

static void write_responses(struct json_schema *out, const struct api_route *route)
{
    json_begin_object(out->writer, "responses");
    write_answer(out, route);
    for (int status = 400; status < 600; status++) {
        if (!has_problem(route, status))
            continue;
        char name[12];
        snprintf(name, sizeof(name), "%d", status);
        json_begin_object(out->writer, name);
        json_write_text(out->writer, "$ref", "#/components/responses/Problem");
        json_end_object(out->writer);
    }
    json_end_object(out->writer);
}

static void write_operation(struct json_schema *out, const struct api_route *route)
{
    struct json_writer *writer = out->writer;
    char id[64];
    snprintf(id, sizeof(id), "%s", route->id != nullptr ? route->id : route->name);
    for (char *at = id; (at = strpbrk(at, "/-")) != nullptr;)
        *at = '_';
    json_begin_object(writer, api_route_method_text(route));
    json_write_text(writer, "operationId", id);
    json_write_text(writer, "summary", route->summary);
    if (route->doc != nullptr)
        json_write_text(writer, "description", route->doc);
    json_write_text(writer, "x-role", api_role_text(route->role));
    write_security(writer, route->role == API_PUBLIC);
    if (api_route_url_count(route) > 0)
        write_parameters(writer, route);
    if (api_route_has_body(route))
        write_request_body(writer, route);
    if (route->takes_bytes)
        write_bytes_body(writer);
    write_responses(out, route);
    json_end_object(writer);
}

static int compare_routes(const void *a, const void *b)
{
    const struct api_route *left = *(const struct api_route *const *)a;
    const struct api_route *right = *(const struct api_route *const *)b;
    int order = strcmp(left->path, right->path);
    return order != 0 ? order : (int)left->method - (int)right->method;
}

static void write_paths(struct json_schema *out, const struct api_route **routes, size_t count)
{
    json_begin_object(out->writer, "paths");
    for (size_t i = 0; i < count;) {
        const char *path = routes[i]->path;
        char name[128];
        snprintf(name, sizeof(name), "/%s", path);
        json_begin_object(out->writer, name);
        for (; i < count && strcmp(routes[i]->path, path) == 0; i++)
            write_operation(out, routes[i]);
        json_end_object(out->writer);
    }
    json_end_object(out->writer);
}

static void write_event_kind(struct json_schema *out, const char *kind, const struct schema *schema)
{
    json_begin_object(out->writer, nullptr);
    json_schema_write(out, schema, &(struct envelope){"event", kind, &api_event_head_schema});
    json_end_object(out->writer);
}

static void write_event(struct json_schema *out, const struct schema *const *kinds)
{
    json_begin_object(out->writer, "Event");
    json_write_text(out->writer, "description", "One event; `event` names its kind.");
    json_begin_array(out->writer, "oneOf");
    for (unsigned i = 0; i < API_EVENTS_COUNT; i++)
        write_event_kind(out, api_event_text((enum api_event_kind)i), kinds[i]);
    write_event_kind(out, API_EVENT_MISSED, &api_event_missed_schema);
    write_event_kind(out, API_EVENT_SKIPPED, &api_event_skipped_schema);
    json_end_array(out->writer);
    json_end_object(out->writer);
}

static void write_components(struct json_schema *out, const struct api_route **routes, size_t count)
{
    struct json_writer *writer = out->writer;
    json_begin_object(writer, "components");
    write_security_schemes(writer);
    json_begin_object(writer, "responses");
    json_begin_object(writer, "Problem");
    json_write_text(writer, "description", "The problem, and a valid value.");
    begin_content(writer, "application/problem+json");
    json_schema_write(out, &http_problem_schema, nullptr);
    end_content(writer);
    json_end_object(writer);
    json_end_object(writer);
    json_begin_object(writer, "schemas");
    for (size_t i = 0; i < count; i++) {
        if (routes[i]->events != nullptr)
            write_event(out, routes[i]->events);
    }
    json_schema_write_components(out);
    json_end_object(writer);
    json_end_object(writer);
}

void openapi_write(api_route_list *routes, struct buffer *out)
{
    size_t count = 0;
    while (routes(count) != nullptr)
        count++;
    const struct api_route **sorted = memory_new(count, sizeof(const struct api_route *));
    for (size_t i = 0; i < count; i++)
        sorted[i] = routes(i);
    qsort(sorted, count, sizeof(const struct api_route *), compare_routes);

    struct json_writer writer;
    struct json_schema schemas = {.writer = &writer};
    writer = json_begin_document(out);
    write_about(&writer);
    write_paths(&schemas, sorted, count);
    write_components(&schemas, sorted, count);
    json_end_object(&writer);
    json_schema_clear(&schemas);
    free(sorted);
}
