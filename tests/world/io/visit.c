// The client's side of HTTP.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "tests/world/io/http.h"

#define AGAIN_MS 1000 // while the route is cut

struct visit {
    struct net_loop *loop;
    struct net_timer *timer;
    struct visit_options options; // without its borrowed texts
    struct http_request request;  // its texts are in `texts`
    struct buffer texts;
    struct net_address address;
    struct host *source; // nullptr: the proxy is down
    struct route route;
    bool is_name_known, is_connected;
    struct served_request *served; // nullptr unless a server has it
    struct visit_answer answer;
};

// The buffer is large enough from the start, so that its texts do not move.
static const char *keep(struct visit *visit, const void *text, size_t size)
{
    const char *copy = (const char *)visit->texts.data + visit->texts.size;
    write_bytes(&visit->texts, text, size);
    write_u8(&visit->texts, 0);
    return copy;
}

static void make_room(struct visit *visit, const struct visit_options *options)
{
    size_t size = 3 * HTTP_URL_SIZE + IP_TEXT_SIZE + options->body_size;
    for (size_t i = 0; i < HTTP_FIELDS_COUNT; i++)
        size += options->fields[i] == nullptr ? 1 : strlen(options->fields[i]) + 1;
    visit->texts = buffer_init_fixed(memory_resize(nullptr, size, 1), size);
}

// The URL is normal: it has a scheme and a path.
static void read_url(struct visit *visit, const char *url)
{
    struct http_request *request = &visit->request;
    const char *host = strstr(url, "://") + 3, *path = strchr(host, '/');
    const char *query = path + strcspn(path, "?#");
    request->is_secure = url[4] == 's';
    request->path = keep(visit, path, (size_t)(query - path));
    request->query = *query == '?' ? keep(visit, query + 1, strcspn(query + 1, "#")) : "";
    if (request->fields[HTTP_HOST][0] == '\0')
        request->fields[HTTP_HOST] = keep(visit, host, (size_t)(path - host));
    bool has_brackets = host[0] == '[';
    const char *name = host + has_brackets;
    size_t size = strcspn(name, has_brackets ? "]" : ":/");
    const char *port = name + size + has_brackets;
    visit->is_name_known =
        visit->source != nullptr &&
        network_resolve(visit->source, keep(visit, name, size), &visit->address.ip);
    visit->address.port = request->is_secure ? 443 : 80;
    if (*port == ':')
        visit->address.port = (uint16_t)strtoul(port + 1, nullptr, 10);
}

static void finish(struct visit *visit)
{
    visit->answer.has_arrived = true;
    if (visit->options.answered != nullptr)
        visit->options.answered(visit->options.context, visit);
}

static void fail_with(struct visit *visit, enum http_result result)
{
    visit->answer.result = result;
    finish(visit);
}

static void reach_server(struct visit *visit)
{
    struct http_server *server = binding_find(BINDING_HTTP, visit->route.to, &visit->address);
    if (server == nullptr) {
        fail_with(visit, HTTP_REFUSED);
    } else if (http_server_is_secure(server) && !visit->request.is_secure) {
        fail_with(visit, HTTP_BROKEN);
    } else {
        visit->is_connected = true;
        visit->request.is_secure = http_server_is_secure(server);
        visit->served = served_request_begin(server, visit, &visit->request);
    }
}

// The request, or its answer, has travelled.
static void on_arrival(void *context, struct now)
{
    struct visit *visit = context;
    if (visit->source == nullptr)
        fail_with(visit, HTTP_PROXY_FAILED);
    else if (!visit->is_name_known)
        fail_with(visit, HTTP_NAME_UNKNOWN);
    else if (!route_is_open(&visit->route))
        timer_start_in(visit->timer, AGAIN_MS);
    else if (!visit->is_connected)
        reach_server(visit);
    else
        finish(visit);
}

struct visit *visit_begin(struct net_loop *loop, const struct visit_options *options)
{
    struct http_url url;
    char ip[IP_TEXT_SIZE];
    if (!http_url_parse(options->url, 0, &url))
        return nullptr;
    struct visit *visit = memory_new(1, sizeof(*visit));
    struct http_request *request = &visit->request;
    visit->loop = loop;
    visit->options = (struct visit_options){
        .part_ms = options->part_ms, .answered = options->answered, .context = options->context};
    make_room(visit, options);
    for (size_t i = 0; i < HTTP_FIELDS_COUNT; i++) {
        const char *field = options->fields[i] == nullptr ? "" : options->fields[i];
        request->fields[i] = keep(visit, field, strlen(field));
    }
    visit->source = options->uses_proxy ? network_reach_proxy(loop) : loop->host;
    read_url(visit, url.url);
    if (visit->source != nullptr)
        visit->route = route_to(visit->source, &visit->address);
    ip_to_text(&visit->route.source.ip, ip);
    request->method = options->method;
    request->body = keep(visit, options->body, options->body_size);
    request->body_size = options->body_size;
    request->address = keep(visit, ip, strlen(ip));
    request->port = visit->address.port;
    request->is_loopback = ip_is_loopback(&visit->route.source.ip);
    request->is_home = ip_is_home(&visit->route.source.ip);
    visit->answer.body = buffer_init(SIZE_MAX);
    visit->timer = net_timer_new(loop, on_arrival, visit);
    timer_start_in(visit->timer, visit->route.delay_ms);
    return visit;
}

void visit_reply(struct visit *visit, const struct http_reply *reply)
{
    struct visit_answer *answer = &visit->answer;
    answer->reply = *reply;
    answer->reply.text = nullptr;
    answer->reply.body = nullptr;
    answer->is_streaming = reply->is_stream;
    timer_start_in(visit->timer, visit->route.delay_ms);
    if (reply->is_stream)
        return;
    visit->served = nullptr;
    if (reply->has_etag)
        memcpy(answer->etag, reply->body->etag, HTTP_ETAG_SIZE);
    if (visit->request.method != HTTP_HEAD)
        write_bytes(&answer->body, reply->body->data, reply->body->size);
}

void visit_stream(struct visit *visit, const struct http_message *message)
{
    http_message_write_event(message, &visit->answer.body);
}

void visit_hang_up(struct visit *visit)
{
    visit->served = nullptr;
    if (!visit->answer.is_streaming) {
        visit->answer.result = HTTP_BROKEN;
        timer_start_in(visit->timer, visit->route.delay_ms);
    }
    visit->answer.is_streaming = false;
}

bool visit_is_connected(const struct visit *visit)
{
    return visit->is_connected;
}

struct visit_answer *visit_answer(struct visit *visit)
{
    return &visit->answer;
}

void visit_free(struct visit *visit)
{
    if (visit == nullptr)
        return;
    if (visit->served != nullptr)
        served_request_abandon(visit->served);
    net_timer_free(visit->timer);
    buffer_clear(&visit->answer.body);
    free(visit->texts.data);
    free(visit);
}

bool visit_has_route(const struct visit *visit)
{
    return route_is_open(&visit->route);
}

int64_t visit_part_ms(const struct visit *visit)
{
    return visit->options.part_ms;
}
