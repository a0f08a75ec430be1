#include "node/api/server/web_server.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/documents/problems.h"
#include "node/api/actions/http_port.h"
#include "node/api/actions/action.h"
#include "node/api/routing/openapi.h"
#include "node/api/routing/rate.h"
#include "node/base/memory.h"
#include "node/api/server/dashboard.h"
#include "node/api/server/web_backup.h"
#include "node/api/server/web_changes.h"
#include "node/api/server/web_documents.h"
#include "node/api/server/web_events.h"
#include "node/api/server/web_files.h"
#include "node/api/server/web_held.h"
#include "node/api/server/web_public_pool.h"
#include "node/api/server/web_restore.h"
#include "node/api/server/web_routes.h"
#include "node/api/server/web_workers.h"
#include "node/api/metrics/metrics.h"
#include "node/api/documents/parts.h"
#include "node/view/miners/stratum.h"

struct web_server {
    struct node_dashboard *dashboard;
    struct http_server *http;
    struct api_router *router;
    struct api_rate *rate, *probe_rate; // used only by the HTTP thread
    struct web_held *held;
    struct web_documents *documents;
    struct web_changes *changes;
    struct web_events *events;
    struct web_files *files;
    struct web_backup backup;
    struct web_restore *restore;
    struct api_router *public_pool;
    struct web_workers workers;
    struct http_body *openapi; // nullptr before the first request
};

// Sets the defaults of an API reply. Browsers revalidate it each time and download it only if it
// has changed.
static void begin_api_reply(struct http_reply *reply)
{
    reply->content_type = "application/json";
    reply->cache_control = "no-cache";
    reply->has_etag = true;
}

void web_server_answer(const struct node_dashboard *dashboard, uint64_t ticket,
                       void (*fill)(void *context, struct http_reply *reply), void *context)
{
    if (dashboard->server == nullptr)
        return;
    struct buffer text = buffer_init(DOCUMENT_SIZE_MAX);
    struct http_reply reply = http_reply_init(&text);
    begin_api_reply(&reply);
    fill(context, &reply);
    http_server_answer(dashboard->server->http, ticket, &reply);
    buffer_clear(&text);
}

static bool check_credentials(struct web_server *web, struct api_call *call,
                              struct http_reply *reply)
{
    const struct http_request *request = call->request;
    bool changes_something = call->route->method != HTTP_GET;
    struct access_credentials credentials = {
        .authorization = request->fields[HTTP_AUTHORIZATION],
        .cookie = request->fields[HTTP_COOKIE],
        .address = request->address,
        .changes_something = changes_something,
        .csrf = request->fields[HTTP_CSRF],
    };
    if (web->dashboard->access == nullptr)
        return true;
    switch (access_check(web->dashboard->access, &credentials, call->now, &call->identity,
                         &reply->retry_after_s)) {
    case ACCESS_GRANTED:
        reply->is_signed_in = call->identity.role != API_PUBLIC;
        return true;
    case ACCESS_LIMITED:
        return http_reply_fail(reply, 429, nullptr,
                               "Too many wrong attempts from this address. Try again later.");
    case ACCESS_WRONG:
        break;
    }
    // A browser with an expired session keeps public access and can sign in again.
    call->identity.role = API_PUBLIC;
    if (credentials.authorization[0] == '\0' && (!changes_something || call->route->is_open))
        return true;
    return http_reply_fail(
        reply, 401, nullptr,
        "The token or session is unknown, expired or revoked, or the header X-Shoal-Csrf of "
        "the session is missing. Sign in again, or use another token.");
}

// The lowest role that may read.
static enum api_role role_min(const struct web_server *web)
{
    return web->dashboard->config->http_public ? API_PUBLIC : API_VIEWER;
}

static bool begins_with(const char *path, const char *prefix)
{
    return strncmp(path, prefix, strlen(prefix)) == 0;
}

static void answer_api(struct web_server *web, const struct http_request *request,
                       struct http_reply *reply)
{
    struct api_call call = {.request = request, .now = net_loop_now(web->dashboard->loop)};
    const struct api_router *router =
        begins_with(request->path, API_PREFIX) ? web->router : web->public_pool;
    begin_api_reply(reply);
    snprintf(call.identity.address, sizeof(call.identity.address), "%s", request->address);
    if (api_router_find(router, &call, reply) && check_credentials(web, &call, reply) &&
        api_call_permitted(&call, role_min(web), reply) && api_call_read(&call, reply))
        call.answer(call.context, &call, reply);
    api_call_clear(&call);
}

static void answer_openapi(void *context, const struct api_call *, struct http_reply *reply)
{
    struct web_server *web = context;
    if (web->openapi == nullptr) {
        openapi_write(web_route_get, reply->text);
        web->openapi = http_body_new(reply->text->data, reply->text->size);
        buffer_reset(reply->text);
    }
    reply->body = http_body_ref(web->openapi);
    reply->may_compress = true;
}

static void answer_ready(const struct node_dashboard *dashboard, struct http_reply *reply)
{
    struct view_readiness readiness = view_readiness(dashboard->sources->view);
    if (!readiness.is_ready) {
        reply->status = 503;
        write_format(reply->text, "not ready: %s\n", readiness.reason);
    } else if (readiness.reason != nullptr) {
        write_format(reply->text, "ready: miners work for another pool: %s\n", readiness.reason);
    } else {
        write_text(reply->text, "ready: miners are served\n");
    }
}

struct health {
    const char *reason; // nullptr: the check passes
    size_t count;
    const char *codes[(size_t)PROBLEM_KINDS_COUNT * COINS_COUNT];
};

// Takes only code and title: any client may read /healthz, and the texts contain addresses.
static void see_problem(void *context, const struct view_problem *problem)
{
    struct health *health = context;
    const struct problem_kind_row *row = view_problem_row(problem->kind);
    if (row->health != HEALTH_OMITS)
        health->codes[health->count++] = view_problem_code(problem->kind, problem->coin);
    if (problem->fails_health && health->reason == nullptr)
        health->reason = row->title;
}

static void answer_health(const struct node_dashboard *dashboard, struct http_reply *reply)
{
    struct view_readiness readiness = view_readiness(dashboard->sources->view);
    struct health health = {};
    document_each_problem(dashboard->sources, see_problem, &health);
    const char *reason = readiness.is_ready ? health.reason : readiness.reason;
    reply->status = reason == nullptr ? 200 : 503;
    reply->content_type = "application/json";
    struct json_writer writer = json_begin_document(reply->text);
    json_write_text(&writer, "status", reason == nullptr ? "ok" : "failing");
    json_write_bool(&writer, "is_live", true);
    json_write_bool(&writer, "is_ready", readiness.is_ready);
    json_begin_array(&writer, "reasons");
    if (reason != nullptr)
        json_write_text(&writer, nullptr, reason);
    json_end_array(&writer);
    json_begin_array(&writer, "problems");
    for (size_t i = 0; i < health.count; i++)
        json_write_text(&writer, nullptr, health.codes[i]);
    json_end_array(&writer);
    json_end_object(&writer);
}

static void write_metrics(const struct web_server *web, enum api_role role, struct buffer *out)
{
    struct http_server_counts counts;
    http_server_counts(web->http, &counts);
    metrics_write(web->dashboard->metrics, &counts, out);
    metrics_write_name(web->dashboard->metrics, role >= API_VIEWER, out);
}

static void answer_metrics(struct web_server *web, const struct http_request *request,
                           struct http_reply *reply)
{
    static const struct api_route route = {.method = HTTP_GET, .path = "metrics"};
    struct api_call call = {
        .request = request, .route = &route, .now = net_loop_now(web->dashboard->loop)};
    if (!check_credentials(web, &call, reply) || !api_call_permitted(&call, role_min(web), reply))
        return;
    reply->content_type = METRICS_CONTENT_TYPE;
    if (strcmp(request->path, "/metrics") == 0) {
        write_metrics(web, call.identity.role, reply->text);
        return;
    }
    if (http_request_is_reading(request)) // else on_request refuses it
        web_workers_answer(&web->workers, request->ticket, reply);
}

static void answer_page(struct web_server *web, const struct http_request *request,
                        struct http_reply *reply)
{
    const char *path = request->path;
    if (strcmp(path, "/setup.html") == 0) { // the first start is over
        reply->status = 303;
        reply->location = "./#/settings";
        return;
    }
    if (web_files_answer(web->files, path, request, reply))
        return;
    if (strcmp(path, "/livez") == 0)
        write_text(reply->text, "alive\n");
    else if (strcmp(path, "/readyz") == 0)
        answer_ready(web->dashboard, reply);
    else if (strcmp(path, "/healthz") == 0)
        answer_health(web->dashboard, reply);
    else if (strcmp(path, "/metrics") == 0 || strcmp(path, "/metrics/workers") == 0)
        answer_metrics(web, request, reply);
    else
        http_reply_fail(
            reply, 404, nullptr,
            "Nothing at this path. Available: the dashboard at /, the API under " API_PREFIX
            ", /livez, /readyz, /healthz, /metrics and /metrics/workers. A reverse proxy that "
            "serves the dashboard below a path must remove that path from requests.");
}

static void on_request(void *context, const struct http_request *request, struct http_reply *reply)
{
    struct web_server *web = context;
    if (begins_with(request->path, WEB_PUBLIC_POOL_PREFIX)) { // API_PREFIX begins like this, too
        answer_api(web, request, reply);
        return;
    }
    answer_page(web, request, reply);
    if (reply->status == 404 || http_request_is_reading(request))
        return;
    http_body_unref(reply->body);
    reply->body = nullptr;
    reply->is_gzip = false;
    http_reply_fail(reply, 405, nullptr, "Use GET or HEAD for this path.");
    snprintf(reply->allow, sizeof(reply->allow), "GET, HEAD");
}

// Applies the rate limit. Health probes have a separate limit, because a load balancer shares its
// address with all its visitors.
static bool is_in_time(void *context, const struct http_request *request, struct mono_time now)
{
    const struct web_server *web = context;
    if (strcmp(request->path, "/livez") == 0 || strcmp(request->path, "/readyz") == 0)
        return api_rate_take(web->probe_rate, request->address, now);
    size_t cost = web_changes_cost(request);
    while (cost > 0 && api_rate_take(web->rate, request->address, now))
        cost--;
    return cost == 0;
}

static void on_stream_opened(void *context, uint64_t ticket)
{
    struct web_server *web = context;
    web_events_stream_opened(web->events, ticket);
}

static void on_stream_closed(void *context, uint64_t ticket)
{
    struct web_server *web = context;
    web_events_stream_closed(web->events, ticket);
}

static void on_abandoned(void *context, uint64_t ticket)
{
    struct web_server *web = context;
    web_held_continue(web->held, ticket, false);
}

static void on_part_sent(void *context, uint64_t ticket, bool wants_more)
{
    struct web_server *web = context;
    web_held_continue(web->held, ticket, wants_more);
    web_backup_part_sent(&web->backup, ticket, wants_more);
    web_workers_part_sent(&web->workers, web->http, ticket, wants_more);
}

// Paths that are served under any host name. The page that reports an unknown host name needs the
// style sheet.
static const char *const open_paths[] = {"/livez", "/readyz", "/healthz", "/style.css"};

static bool listen_at(struct web_server *web, struct error *error)
{
    const struct config *config = web->dashboard->config;
    bool is_secure = web->dashboard->port->identity != nullptr;
    struct http_server_options options = {
        .address = config->http_listen,
        .names_count = config->http_host.count,
        .origins_count = config->http_origin.count,
        .open_paths = open_paths,
        .open_paths_count = sizeof(open_paths) / sizeof(open_paths[0]),
        .identity = web->dashboard->port->identity,
        .is_home_only = !is_secure && !config->http_plain,
        .body_size_max = API_BODY_SIZE_MAX,
        .reply_size_max = DOCUMENT_SIZE_MAX,
        .held_ms = DOCUMENT_ANSWER_MS,
        .handler = on_request,
        .abandoned = on_abandoned,
        .limiter = is_in_time,
        .limiter_context = web,
        .stream_opened = on_stream_opened,
        .stream_closed = on_stream_closed,
        .part_sent = on_part_sent,
        .context = web,
        .log = web->dashboard->log,
    };
    for (size_t i = 0; i < config->http_host.count; i++)
        options.names[i] = config->http_host.items[i];
    for (size_t i = 0; i < config->http_origin.count; i++)
        options.origins[i] = config->http_origin.items[i];
    web->http = http_server_open(web->dashboard->loop, &options, error);
    if (web->http == nullptr)
        return config_error_name_key(config, "http-listen", error);
    char url[CONFIG_TEXT_SIZE + 16];
    snprintf(url, sizeof(url), "%s://%s/", is_secure ? "https" : "http", config->http_listen);
    log_event(web->dashboard->log, LOG_INFO, "http", "dashboard", LOG_TEXT("url", url));
    return true;
}

static const char *refuse_restore(void *context)
{
    return action_restart_refusal(context);
}

static void restart_node(void *context)
{
    const struct node_actions *actions = context;
    actions->restart(actions->context);
}

static void serve_restore(struct web_server *web)
{
    struct node_dashboard *dashboard = web->dashboard;
    struct node_actions *actions = dashboard->actions;
    if (actions == nullptr) // in tests without actions
        return;
    web->restore = web_restore_new(&(struct web_restore_options){.loop = dashboard->loop,
                                                                 .log = dashboard->log,
                                                                 .http = web->http,
                                                                 .config = dashboard->config,
                                                                 .argc = actions->argc,
                                                                 .argv = actions->argv,
                                                                 .refusal = refuse_restore,
                                                                 .restart = restart_node,
                                                                 .context = actions});
    api_router_add(web->router, &web_restore_route, web_restore_answer, web->restore);
}

struct web_server *web_server_new(struct node_dashboard *dashboard, struct error *error)
{
    struct web_server *web = memory_new(1, sizeof(*web));
    web->dashboard = dashboard;
    web->workers.sources = dashboard->sources;
    web->router = api_router_new(API_PREFIX);
    web->rate = api_rate_new(dashboard->env);
    web->probe_rate = api_rate_new_like(web->rate);
    web->files = web_files_new();
    web->public_pool = web_public_pool_router_new(dashboard->sources);
    web->held = web_held_new();
    web->documents =
        web_documents_new(dashboard->sources, dashboard->queue, web->held, web->router);
    web->changes = web_changes_new(dashboard, web->documents, web->held);
    api_router_add(web->router, &web_changes_route, web_changes_answer, web->changes);
    web->events = web_events_new(dashboard);
    api_router_add(web->router, &web_events_route, web_events_answer, web->events);
    api_router_add(web->router, &openapi_route, answer_openapi, web);
    api_router_add(web->router, &web_backup_route, web_backup_answer, &web->backup);
    if (!listen_at(web, error)) {
        web_server_free(web);
        return nullptr;
    }
    web_held_serve(web->held, web->http);
    web_events_serve(web->events, web->http);
    web->backup = (struct web_backup){.dashboard = dashboard, .http = web->http};
    serve_restore(web);
    dashboard->events = web->events;
    dashboard->port->http = web->http;
    return web;
}

void web_server_free(struct web_server *web)
{
    if (web == nullptr)
        return;
    web->dashboard->events = nullptr;
    web->dashboard->port->http = nullptr;
    web_backup_end(&web->backup);
    web_restore_free(web->restore);
    http_server_close(web->http);
    web_events_free(web->events);
    web_held_free(web->held);
    web_changes_free(web->changes);
    web_documents_free(web->documents);
    api_router_free(web->router);
    api_rate_free(web->rate);
    api_rate_free(web->probe_rate);
    web_files_free(web->files);
    api_router_free(web->public_pool);
    web_workers_clear(&web->workers);
    http_body_unref(web->openapi);
    free(web);
}

struct api_router *web_server_router(struct web_server *web)
{
    return web->router;
}

struct web_backup *web_server_backup(struct web_server *web)
{
    return &web->backup;
}
