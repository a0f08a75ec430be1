#include "tests/world/actors/inbox.h"
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/io/http/server.h"

#define MESSAGE_SIZE 65536
#define TEXT_MAX     (16u << 20)

struct inbox {
    struct world *world;
    const char *host;
    struct http_server *servers[2];
    enum inbox_mode mode;
    struct inbox_refusal refusal; // status 0: none
    inbox_program *program;
    void *context;
    size_t attempts;
    const char **messages; // JSON
    size_t count, capacity;
    struct inbox *older;
};

static struct inbox *newest; // mail_send has no context

// Keeps the message, unless the mode or the refusal applies to it.
static bool take(struct inbox *inbox, struct buffer *json)
{
    const char *text = world_text(inbox->world, "%.*s", (int)json->size, (const char *)json->data);
    const struct inbox_refusal *refusal = &inbox->refusal;
    buffer_clear(json);
    inbox->attempts++;
    if ((inbox->mode != INBOX_ACCEPTS && inbox->mode != INBOX_LOSES) ||
        (refusal->status != 0 &&
         (refusal->only == nullptr || strstr(text, refusal->only) != nullptr)))
        return false;
    inbox->messages = memory_grow(inbox->messages, inbox->count, &inbox->capacity, sizeof(char *));
    inbox->messages[inbox->count++] = text;
    return true;
}

static bool take_request(struct inbox *inbox, const struct http_request *request)
{
    struct buffer json = buffer_init(MESSAGE_SIZE);
    struct json_writer writer = json_writer_init(&json);
    json_begin_object(&writer, nullptr);
    json_write_text(&writer, "path", request->path);
    json_write_text(&writer, "query", request->query);
    json_write_text(&writer, "user_agent", request->fields[HTTP_USER_AGENT]);
    json_write_text(&writer, "authorization", request->fields[HTTP_AUTHORIZATION]);
    write_format(&json, ",\"body\":%.*s", (int)request->body_size, request->body);
    json_end_object(&writer);
    return take(inbox, &json);
}

static void on_request(void *context, const struct http_request *request, struct http_reply *reply)
{
    struct inbox *inbox = context;
    bool is_taken = take_request(inbox, request);
    if (inbox->mode == INBOX_HANGS || inbox->mode == INBOX_LOSES) {
        reply->is_held = true;
    } else if (!is_taken && inbox->refusal.status != 0) {
        reply->status = inbox->refusal.status;
        write_text(reply->text, inbox->refusal.text);
    } else if (!is_taken) {
        reply->status = inbox->mode == INBOX_FAILS ? 500 : 400;
        write_text(reply->text, "{\"error\":\"not now\"}");
    }
}

static bool take_mail(struct inbox *inbox, const struct mail *mail)
{
    uint8_t text[MESSAGE_SIZE];
    size_t size = 0;
    const char *body = memmem(mail->text, mail->size, "\r\n\r\n", 4);
    assert_non_null(body);
    assert_int_equal(sodium_base642bin(text, sizeof(text), body,
                                       (size_t)(mail->text + mail->size - body), "\r\n", &size,
                                       nullptr, sodium_base64_VARIANT_ORIGINAL),
                     0);
    struct buffer json = buffer_init(MESSAGE_SIZE);
    struct json_writer writer = json_writer_init(&json);
    json_begin_object(&writer, nullptr);
    json_write_text(&writer, "from", mail->from);
    json_write_text(&writer, "to", mail->to);
    json_write_text(&writer, "user", mail->user);
    json_write_text(&writer, "password", mail->password);
    json_write_text_sized(&writer, "text", (const char *)text, size);
    json_end_object(&writer);
    return take(inbox, &json);
}

static struct inbox *find_by_url(const char *url)
{
    const char *host = strstr(url, "://") + 3;
    size_t size = strcspn(host, ":/");
    struct inbox *inbox = newest;
    while (inbox != nullptr &&
           (strlen(inbox->host) != size || memcmp(inbox->host, host, size) != 0))
        inbox = inbox->older;
    return inbox;
}

struct mail_answer inbox_take_mail(const struct mail *mail)
{
    static const struct mail_answer answers[] = {
        [INBOX_ACCEPTS] = {true, 250, true, "250 queued"},
        [INBOX_FAILS] = {false, 451, false, "451 not now"},
        [INBOX_REFUSES] = {false, 550, false, "550 no such user"},
        [INBOX_HANGS] = {false, 0, false, "Connection timed out"},
        [INBOX_LOSES] = {false, 0, true, "Connection timed out"}};
    struct inbox *inbox = find_by_url(mail->url);
    if (inbox == nullptr)
        return (struct mail_answer){.text = "Could not resolve host"};
    if (take_mail(inbox, mail) || inbox->refusal.status == 0)
        return answers[inbox->mode];
    struct mail_answer answer = {.status = inbox->refusal.status,
                                 .is_after_text = inbox->refusal.is_after_text};
    snprintf(answer.text, sizeof(answer.text), "%s", inbox->refusal.text);
    return answer;
}

int inbox_take_input(const struct program_call *call, char answer[PROGRAM_ANSWER_SIZE])
{
    char url[80];
    snprintf(url, sizeof(url), "://%s", strrchr(call->path, '/') + 1);
    struct inbox *inbox = find_by_url(url);
    assert_non_null(inbox);
    if (inbox->program != nullptr)
        return inbox->program(inbox->context, call->input, answer);
    struct buffer json = buffer_init(MESSAGE_SIZE);
    write_format(&json, "{\"body\":%.*s}", (int)call->input.size, (const char *)call->input.data);
    int status = take(inbox, &json) ? 0 : inbox->mode == INBOX_REFUSES ? 65 : 1;
    snprintf(answer, PROGRAM_ANSWER_SIZE, "exit status %d", status);
    return status;
}

static void free_inbox(void *context)
{
    struct inbox *inbox = context;
    newest = inbox->older;
    for (size_t i = 0; i < 2; i++)
        http_server_close(inbox->servers[i]);
    free(inbox->messages);
    free(inbox);
}

struct inbox *inbox_new(struct world *world, const char *host)
{
    static const char *const addresses[] = {"0.0.0.0:80", "0.0.0.0:443"};
    struct inbox *inbox = memory_new(1, sizeof(*inbox));
    struct net_loop *loop = host_loop(world_host(world, host));
    *inbox = (struct inbox){.world = world, .host = world_text(world, "%s", host), .older = newest};
    for (size_t i = 0; i < 2; i++) {
        struct error error;
        struct http_server_options options = {.address = addresses[i],
                                              .names = {inbox->host},
                                              .names_count = 1,
                                              .body_size_max = MESSAGE_SIZE,
                                              .reply_size_max = MESSAGE_SIZE,
                                              .held_ms = DAY,
                                              .handler = on_request,
                                              .context = inbox,
                                              .log = world_env(world)->log};
        inbox->servers[i] = http_server_open(loop, &options, &error);
        assert_non_null(inbox->servers[i]);
    }
    newest = inbox;
    world_at_end(world, free_inbox, inbox);
    return inbox;
}

void inbox_set(struct inbox *inbox, enum inbox_mode mode)
{
    inbox->mode = mode;
    inbox->refusal.status = 0;
}

void inbox_refuse(struct inbox *inbox, struct inbox_refusal refusal)
{
    inbox->mode = INBOX_ACCEPTS;
    inbox->refusal = refusal;
}

void inbox_set_program(struct inbox *inbox, inbox_program *program, void *context)
{
    inbox->program = program;
    inbox->context = context;
}

size_t inbox_attempts(const struct inbox *inbox)
{
    return inbox->attempts;
}

struct json_value inbox_messages(const struct inbox *inbox, const char *text)
{
    struct buffer array = buffer_init(TEXT_MAX);
    write_text(&array, "[");
    for (size_t i = 0; i < inbox->count; i++) {
        if (strstr(inbox->messages[i], text) != nullptr)
            write_format(&array, "%s%s", array.size > 1 ? "," : "", inbox->messages[i]);
    }
    write_text(&array, "]");
    struct json_value messages = document_parse(inbox->world, array.data, array.size);
    buffer_clear(&array);
    return messages;
}

size_t inbox_count(const struct inbox *inbox, const char *text)
{
    return json_size(inbox_messages(inbox, text));
}
