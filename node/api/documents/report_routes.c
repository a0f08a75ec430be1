// The document "routes": the requests that the HTTP API accepts.
#include "node/api/documents/report_parts.h"

struct parameter_row {
    struct api_parameter parameter;
    const char *kind;
};

static const struct column parameter_columns[] = {
    COLUMN("name", parameter_row, parameter.name, TEXT, NULL),
    COLUMN("kind", parameter_row, kind, TEXT, NULL, .words = "number hash word name"),
    COLUMN("min", parameter_row, parameter.min, COUNT, "Of a number, or of the size of a name."),
    COLUMN("max", parameter_row, parameter.max, COUNT, NULL),
    COLUMN("number", parameter_row, parameter.number, COUNT, "The default of a number."),
    COLUMN("words", parameter_row, parameter.words, TEXT, NULL, .null = IF_UNSET),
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
    COLUMN("method", route_row, method, TEXT, NULL),
    COLUMN("path", route_row, route.path, TEXT, NULL),
    COLUMN("role", route_row, role, TEXT, NULL),
    COLUMN("has_body", route_row, has_body, BOOL, NULL),
    LIST("parameters", put_parameters, parameter_schema, "Those in the path and the query."),
};
static const struct schema route_schema = SCHEMA(route_row, route_columns);

static void put_routes(struct sink *sink, const void *parent)
{
    const struct report_sources *sources = sink->context;
    const struct api_route *route;
    (void)parent;
    if (sources->routes == NULL || sources->config->http_listen[0] == '\0')
        return;
    for (size_t i = 0; (route = sources->routes(i)) != NULL; i++) {
        struct route_row row = {*route, api_route_method_text(route), api_role_text(route->role),
                                api_route_has_body(route)};
        SINK_PUT(sink, &row);
    }
}

static const struct column routes_columns[] = {
    LIST("routes", put_routes, route_schema, "Empty without an HTTP server."),
};
static const struct schema routes_schema = SCHEMA(report_call, routes_columns);

const struct report_document report_routes_document = {
    .route = {.name = "routes", .summary = "What the HTTP API accepts.", .schema = &routes_schema},
};
