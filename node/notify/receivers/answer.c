#include "node/notify/receivers/answer.h"
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>
#include "node/base/json/json.h"
#include "node/base/memory.h"
#include "node/base/encoding/plain_text.h"

#define TOKENS_MAX 2000

void answer_append(struct outbox_answer *answer, const char *text)
{
    size_t size = strlen(answer->text), left = strlen(text);
    while (left > 0 && size + UTF8_SIZE_MAX < sizeof(answer->text)) {
        uint32_t code = 0;
        size_t step = utf8_read(text, left, &code);
        if (step > 0 && utf8_is_blank(code))
            answer->text[size++] = ' ';
        else if (step > 0 && !utf8_is_hidden(code))
            size += utf8_write(code, answer->text + size);
        text += step > 0 ? step : 1;
        left -= step > 0 ? step : 1;
    }
    answer->text[size] = '\0';
}

// The reason by the receiver: `errorDescription` of Gotify, `description` of Telegram, `message` of
// Discord and Mattermost, `error` of ntfy. No other part of an answer is shown: the URL may lead
// into a local network.
static void append_reason(struct outbox_answer *answer, struct json_value root, size_t body_size)
{
    static const char *const names[] = {"errorDescription", "description", "message", "error"};
    char *reason = memory_new(body_size, 1); // a string is shorter than the body that quotes it
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (json_to_text(json_get(root, names[i]), reason, body_size) && reason[0] != '\0') {
            answer_append(answer, ": ");
            answer_append(answer, reason);
            break;
        }
    }
    free(reason);
}

// The reason of Slack is the whole body, such as channel_is_archived.
static void append_slack_code(struct outbox_answer *answer, const struct buffer *body)
{
    size_t size = 0, used = strlen(answer->text);
    while (size < body->size && (islower(body->data[size]) || body->data[size] == '_'))
        size++;
    if (size > 0 && size == body->size)
        snprintf(answer->text + used, sizeof(answer->text) - used, ": %.*s", (int)size,
                 (const char *)body->data);
}

// Discord and Telegram name the seconds until the next request in the body, too.
static void read_wait(struct outbox_answer *answer, struct json_value root)
{
    double seconds = 0;
    if (!json_to_double(json_get(root, "retry_after"), &seconds))
        json_to_double(json_get(json_get(root, "parameters"), "retry_after"), &seconds);
    if (seconds < 1e6 && (double)answer->wait_ms < 1000 * seconds)
        answer->wait_ms = (int64_t)(1000 * seconds) + 1;
}

// A web server or proxy before the webhook answers 400 with a page or a line of text.
static bool is_of_webhook(const struct buffer *body)
{
    return body->size == 0 || body->data[0] == '{';
}

static enum outbox_result result_of(enum receiver_kind kind, const struct http_answer *http)
{
    int status = http->status;
    if (status >= 200 && status < 300)
        return OUTBOX_DELIVERED;
    // A firewall can forbid one text, and ntfy the topic of one owner.
    if (status == 403 || (status == 400 && !is_of_webhook(http->body)))
        return OUTBOX_DISPUTED;
    if (status == 400 || status == 413 || status == 422)
        return kind == RECEIVER_WEBHOOK ? OUTBOX_REFUSED : OUTBOX_DISPUTED;
    if (status == 404 && kind == RECEIVER_DISCORD)
        return OUTBOX_GONE; // Discord restricts clients that use a deleted webhook again
    return status == 429 ? OUTBOX_DEFERRED : OUTBOX_FAILED;
}

static void read_refusal(enum receiver_kind kind, const struct buffer *body,
                         struct outbox_answer *answer)
{
    struct json *json =
        body->size == 0 ? nullptr : json_parse((const char *)body->data, body->size, TOKENS_MAX);
    if (json == nullptr)
        return;
    struct json_value root = json_root(json);
    struct json_value moved = json_get(json_get(root, "parameters"), "migrate_to_chat_id");
    append_reason(answer, root, body->size);
    if (answer->result == OUTBOX_DEFERRED)
        read_wait(answer, root);
    if (kind == RECEIVER_TELEGRAM && json_to_i64(moved, &answer->moved_to))
        answer->result = OUTBOX_DEFERRED;
    json_free(json);
}

struct outbox_answer answer_of_http(enum receiver_kind kind, const struct http_answer *http)
{
    struct outbox_answer answer = {.result = OUTBOX_FAILED};
    if (http->result != HTTP_OK) {
        // The detail of a refused certificate has the remedy, and that of a proxy the cause.
        bool has_detail = http->result == HTTP_TLS_FAILED || http->result == HTTP_PROXY_FAILED;
        answer_append(&answer, has_detail ? http->detail : http_result_text(http->result));
        return answer;
    }
    enum outbox_result result = result_of(kind, http);
    // The services answer in JSON or with "ok". A wrong host or the sign-in page of a proxy does
    // not.
    bool is_page = kind != RECEIVER_WEBHOOK && http->body->size > 0 && http->body->data[0] == '<';
    if (result == OUTBOX_DELIVERED && is_page) {
        snprintf(answer.text, sizeof(answer.text), "HTTP %d, but from a website and not from %s",
                 http->status, receiver_kind_text(kind));
        return answer;
    }
    answer.result = result;
    if (result == OUTBOX_DELIVERED) {
        snprintf(answer.text, sizeof(answer.text), "accepted (HTTP %d)", http->status);
        return answer;
    }
    answer.wait_ms = http->retry_after_s < 1000000 ? http->retry_after_s * 1000 : 0;
    snprintf(answer.text, sizeof(answer.text), "HTTP %d", http->status);
    if (kind == RECEIVER_SLACK)
        append_slack_code(&answer, http->body);
    read_refusal(kind, http->body, &answer);
    return answer;
}

// 5xx is permanent (RFC 5321, 4.2.1). The message can be at fault only if the server has refused it
// after receiving its text.
struct outbox_answer answer_of_mail(const struct mail_answer *mail)
{
    struct outbox_answer answer = {.result = OUTBOX_FAILED};
    if (mail->is_accepted) {
        answer.result = OUTBOX_DELIVERED;
        answer_append(&answer, "accepted: ");
    } else if (mail->status >= 500 && mail->is_after_text) {
        answer.result = OUTBOX_DISPUTED;
    }
    answer_append(&answer, mail->text);
    return answer;
}

struct outbox_answer answer_of_program(int status, const char *text)
{
    struct outbox_answer answer = {.result = status == EX_DATAERR ? OUTBOX_REFUSED : OUTBOX_FAILED};
    if (status == 0)
        answer =
            (struct outbox_answer){.result = OUTBOX_DELIVERED, .text = "accepted (exit status 0)"};
    else
        answer_append(&answer, text);
    return answer;
}
