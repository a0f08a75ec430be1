#include "tests/world/client.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"

#define ANSWER_LIMIT (2 * MINUTE)
#define TEXT_MAX     (64u << 20)

struct client {
    struct world *world;
    struct net_loop *loop;
    const char *origin; // of the node
    const char *fields[HTTP_FIELDS_COUNT];
};

struct request {
    struct world *world;
    struct visit *visit; // nullptr: abandoned
};

struct stream {
    struct world *world;
    struct visit *visit;
};

struct client *client_new(struct shoal *shoal, const char *host)
{
    struct world *world = shoal_world(shoal);
    struct client *client = memory_new(1, sizeof(*client));
    client->world = world;
    client->loop = host_loop(world_home_host(world, host));
    client->origin = world_text(world, "http://%s:%d", host_ip(shoal_host(shoal)), SHOAL_HTTP_PORT);
    world_at_end(world, free, client);
    return client;
}

struct client *client_with_role(struct shoal *shoal, const char *role)
{
    struct client *client = client_new(shoal, role);
    struct json_value made = shoal_ask(
        shoal, "{\"command\":\"tokens/create\",\"label\":\"test\",\"role\":\"%s\"}", role);
    client_set_token(client, text_at(made, "token"));
    return client;
}

void client_set_field(struct client *client, enum http_field field, const char *value)
{
    client->fields[field] = value == nullptr ? nullptr : world_text(client->world, "%s", value);
}

void client_set_token(struct client *client, const char *token)
{
    client->fields[HTTP_AUTHORIZATION] = world_text(client->world, "Bearer %s", token);
}

static void free_request(void *request)
{
    request_abandon(request);
    free(request);
}

static struct request *send_request(struct client *client, struct visit_options *options,
                                    const char *path)
{
    options->url =
        world_text(client->world, "%s%s%s", client->origin, path[0] == '/' ? "" : "/api/v1/", path);
    for (size_t i = 0; i < HTTP_FIELDS_COUNT; i++) {
        if (client->fields[i] != nullptr)
            options->fields[i] = client->fields[i];
    }
    struct request *request = memory_new(1, sizeof(*request));
    *request = (struct request){client->world, visit_begin(client->loop, options)};
    world_at_end(client->world, free_request, request);
    return request;
}

// Advances until the head of the answer has arrived.
static struct visit *begin(struct client *client, struct visit_options *options, const char *path)
{
    struct visit *visit = send_request(client, options, path)->visit;
    world_until(client->world, visit_answer(visit)->has_arrived, ANSWER_LIMIT);
    return visit;
}

static const char *text_of(struct world *world, const struct buffer *body)
{
    char *text = memory_new(body->size + 1, 1);
    if (body->size > 0)
        memcpy(text, body->data, body->size);
    world_at_end(world, free, text);
    return text;
}

static struct answer answer_of(struct world *world, const struct visit_answer *arrived)
{
    if (arrived->result != HTTP_OK)
        return (struct answer){.text = http_result_text(arrived->result), .etag = ""};
    struct answer answer = {.status = arrived->reply.status,
                            .reply = arrived->reply,
                            .etag = arrived->etag,
                            .text = text_of(world, &arrived->body),
                            .size = arrived->body.size};
    if (answer.size > 0 && !answer.reply.is_gzip && strstr(answer.reply.content_type, "json"))
        answer.json = document_parse(world, answer.text, answer.size);
    return answer;
}

struct answer client_send(struct client *client, enum http_method method, const char *path,
                          const char *body)
{
    struct visit_options options = {.method = method};
    if (body != nullptr) {
        char *json = memory_new(strlen(body) + 1, 1);
        world_at_end(client->world, free, json);
        for (size_t i = 0; body[i] != '\0'; i++)
            json[i] = (char)(body[i] == '\'' ? '"' : body[i]);
        options.fields[HTTP_CONTENT_TYPE] = "application/json";
        options.body = json;
        options.body_size = strlen(json);
    }
    return answer_of(client->world, visit_answer(begin(client, &options, path)));
}

struct answer client_post_bytes(struct client *client, const char *path, const void *body,
                                size_t size)
{
    struct visit_options options = {.method = HTTP_POST, .body = body, .body_size = size};
    return answer_of(client->world, visit_answer(begin(client, &options, path)));
}

struct answer client_get(struct client *client, const char *path)
{
    return client_send(client, HTTP_GET, path, nullptr);
}

struct request *client_begin_get(struct client *client, const char *path)
{
    return send_request(client, &(struct visit_options){.method = HTTP_GET}, path);
}

struct request *client_begin_slow_get(struct client *client, const char *path)
{
    return send_request(client, &(struct visit_options){.method = HTTP_GET, .part_ms = SECOND},
                        path);
}

bool request_is_answered(struct request *request)
{
    return visit_answer(request->visit)->has_arrived;
}

struct answer request_answer(struct request *request)
{
    world_until(request->world, request_is_answered(request), ANSWER_LIMIT);
    return answer_of(request->world, visit_answer(request->visit));
}

void request_abandon(struct request *request)
{
    visit_free(request->visit);
    request->visit = nullptr;
}

struct answer client_post(struct client *client, const char *path, const char *body)
{
    return client_send(client, HTTP_POST, path, body);
}

struct answer client_sign_in(struct client *client, const char *name, const char *password,
                             const char *code)
{
    struct world *world = client->world;
    const char *more = code == nullptr ? "" : world_text(world, ",'code':'%s'", code);
    struct answer answer =
        client_post(client, "session",
                    world_text(world, "{'name':'%s','password':'%s'%s}", name, password, more));
    if (answer.status == 200) {
        const char *cookie = answer.reply.set_cookie;
        client->fields[HTTP_COOKIE] = world_text(world, "%.*s", (int)strcspn(cookie, ";"), cookie);
        client->fields[HTTP_CSRF] = text_at(answer.json, "csrf");
    }
    return answer;
}

static struct answer get_or_fail(struct client *client, const char *path)
{
    struct answer answer = client_get(client, path);
    if (answer.status != 200)
        fail_msg("GET %s: status %d: %s", path, answer.status, answer.text);
    return answer;
}

struct json_value client_read(struct client *client, const char *format, ...)
{
    char path[HTTP_TARGET_SIZE_MAX];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(path, sizeof(path), format, arguments);
    va_end(arguments);
    return get_or_fail(client, path).json;
}

double client_metric(struct client *client, const char *series)
{
    const char *begin = world_text(client->world, "\n%s ", series);
    const char *line = strstr(get_or_fail(client, "/metrics").text, begin);
    if (line != nullptr)
        return strtod(line + strlen(begin), nullptr);
    fail_msg("/metrics has no series %s", series);
    return 0;
}

struct stream *client_stream(struct client *client, const char *path)
{
    struct visit_options options = {.method = HTTP_GET, .fields[HTTP_ACCEPT] = "text/event-stream"};
    struct stream *stream = memory_new(1, sizeof(*stream));
    world_at_end(client->world, free, stream);
    stream->world = client->world;
    stream->visit = begin(client, &options, path);
    if (!stream_is_open(stream))
        fail_msg("GET %s is no stream: %s", path, stream_text(stream));
    return stream;
}

bool stream_is_open(struct stream *stream)
{
    return visit_answer(stream->visit)->is_streaming;
}

const char *stream_text(struct stream *stream)
{
    return text_of(stream->world, &visit_answer(stream->visit)->body);
}

struct json_value stream_events(struct stream *stream, const char *kind)
{
    const char *begin =
        kind == nullptr ? "\ndata: " : world_text(stream->world, "event: %s\ndata: ", kind);
    struct buffer array = buffer_init(TEXT_MAX);
    write_text(&array, "[");
    for (const char *at = stream_text(stream); (at = strstr(at, begin)) != nullptr;) {
        at += strlen(begin);
        write_text(&array, array.size > 1 ? "," : "");
        write_bytes(&array, at, strcspn(at, "\n"));
    }
    write_text(&array, "]");
    struct json_value events = document_parse(stream->world, array.data, array.size);
    buffer_clear(&array);
    return events;
}
