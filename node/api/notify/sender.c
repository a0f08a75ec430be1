#include "node/api/notify/sender.h"
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/json.h"
#include "node/io/net/lane.h"
#include "node/io/http/mail.h"
#include "node/base/memory.h"

#define HTTP_TIMEOUT_MS    20000
#define CONNECT_TIMEOUT_MS 10000
#define MAIL_TIMEOUT_MS    60000
#define REPLY_SIZE_MAX     65536
#define REPLY_TOKENS_MAX   2000

// A mail on its thread, which owns the job until it ends.
struct mail_job {
    struct receiver receiver;
    struct buffer text;
    atomic_bool is_cancelled;
    bool is_accepted;
    int status;
    char answer[MAIL_ANSWER_SIZE];
};

struct sender {
    struct http_client *client;
    const struct receiver *receiver;
    sender_answered *answered;
    void *context;
    struct buffer body;
    struct http_exchange *exchange;
    struct net_lane *mails; // NULL for HTTP
    struct mail_job *job;
};

struct sender *sender_new(struct http_client *client, const struct receiver *receiver,
                          sender_answered *answered, void *context)
{
    struct sender *sender = memory_new(1, sizeof(*sender));
    *sender = (struct sender){
        .client = client, .receiver = receiver, .answered = answered, .context = context};
    if (receiver->kind == RECEIVER_MAIL)
        sender->mails = net_lane_new(
            &(struct net_lane_options){.loop = http_client_loop(client), .load_max = 1});
    return sender;
}

void sender_cancel(struct sender *sender)
{
    if (sender->job != NULL)
        atomic_store(&sender->job->is_cancelled, true);
}

void sender_free(struct sender *sender, int64_t wait_ms)
{
    if (sender == NULL)
        return;
    http_exchange_cancel(sender->exchange);
    sender_cancel(sender);
    sender->answered = NULL;
    (void)net_lane_free(sender->mails, wait_ms); // a blocked thread uses only its own data
    buffer_clear(&sender->body);
    free(sender);
}

static void report(struct sender *sender, const struct outbox_answer *answer, int64_t wait_ms)
{
    if (sender->answered != NULL)
        sender->answered(sender->context, answer, wait_ms);
}

// Seconds until the next request is allowed: Discord and Telegram name them in the body, too.
static double retry_after(struct json_value root)
{
    double seconds = 0;
    if (!json_to_double(json_get(root, "retry_after"), &seconds))
        json_to_double(json_get(json_get(root, "parameters"), "retry_after"), &seconds);
    return seconds > 0 && seconds < 1e6 ? seconds : 0;
}

// A wrong token or address can be corrected, and the message then still arrives. A message that is
// refused itself would block the later ones.
static enum outbox_result result_of(int status)
{
    if (status >= 200 && status < 300)
        return OUTBOX_DELIVERED;
    return status == 400 || status == 413 || status == 422 ? OUTBOX_REFUSED : OUTBOX_FAILED;
}

struct outbox_answer sender_read_answer(int status, const struct buffer *body, int64_t *wait_ms)
{
    struct outbox_answer answer = {.result = result_of(status)};
    struct json *json =
        body->size == 0 ? NULL : json_parse((const char *)body->data, body->size, REPLY_TOKENS_MAX);
    struct json_value root = json == NULL ? (struct json_value){0} : json_root(json);
    char reason[160];
    // The reason by the receiver: `description` of Telegram, `message` of Discord, `error` of ntfy.
    // No other part of an answer is shown: the URL may lead into a local network.
    static const char *const names[] = {"description", "message", "error"};
    reason[0] = '\0';
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]) && reason[0] == '\0'; i++) {
        if (!json_to_text(json_get(root, names[i]), reason, 160))
            reason[0] = '\0';
    }
    if (answer.result == OUTBOX_DELIVERED)
        snprintf(answer.text, sizeof(answer.text), "accepted (HTTP %d)", status);
    else
        snprintf(answer.text, sizeof(answer.text), "HTTP %d%s%s", status,
                 reason[0] == '\0' ? "" : ": ", reason);
    double seconds = status == 429 ? retry_after(root) : 0;
    if ((double)*wait_ms < 1000 * seconds)
        *wait_ms = (int64_t)(1000 * seconds) + 1;
    json_free(json);
    return answer;
}

static void on_http(void *context, const struct http_answer *http)
{
    struct sender *sender = context;
    struct outbox_answer answer = {.result = OUTBOX_FAILED};
    int64_t wait_ms = http->retry_after_s * 1000;
    sender->exchange = NULL;
    if (http->result == HTTP_OK)
        answer = sender_read_answer(http->status, http->body, &wait_ms);
    else
        snprintf(answer.text, sizeof(answer.text), "%s", http_result_text(http->result));
    buffer_clear(&sender->body);
    report(sender, &answer, wait_ms);
}

static bool start_http(struct sender *sender)
{
    const struct receiver *receiver = sender->receiver;
    bool has_account = receiver->user[0] != '\0' || receiver->password[0] != '\0';
    struct http_call request = {
        .url = receiver->url,
        .user = has_account ? receiver->user : NULL,
        .password = receiver->password,
        .body = sender->body.data,
        .body_size = sender->body.size,
        .timeout_ms = HTTP_TIMEOUT_MS,
        .connect_timeout_ms = CONNECT_TIMEOUT_MS,
        .reply_size_max = REPLY_SIZE_MAX,
        .answered = on_http,
        .context = sender,
    };
    sender->exchange = http_client_start(sender->client, &request);
    return sender->exchange != NULL;
}

static void free_job(void *data)
{
    struct mail_job *job = data;
    buffer_clear(&job->text);
    explicit_bzero(job, sizeof(*job));
    free(job);
}

static void run_mail(void *data, struct net_call *call)
{
    struct mail_job *job = data;
    (void)call;
    struct mail mail = {
        .url = job->receiver.url,
        .user = job->receiver.user,
        .password = job->receiver.password,
        .from = job->receiver.from,
        .to = job->receiver.to,
        .text = (const char *)job->text.data,
        .size = job->text.size,
        .timeout_ms = MAIL_TIMEOUT_MS,
        .is_cancelled = &job->is_cancelled,
    };
    job->is_accepted = mail_send(&mail, job->answer, &job->status);
}

// 5xx refuses the mail (RFC 5321), except for the codes of a failed sign-in (RFC 4954).
static enum outbox_result result_of_mail(const struct mail_job *job)
{
    bool is_sign_in = job->status == 530 || job->status == 534 || job->status == 535;
    if (job->is_accepted)
        return OUTBOX_DELIVERED;
    return job->status >= 500 && !is_sign_in ? OUTBOX_REFUSED : OUTBOX_FAILED;
}

static void on_mail(void *context, void *data)
{
    struct sender *sender = context;
    struct mail_job *job = data;
    struct outbox_answer answer = {.result = OUTBOX_FAILED, .text = "request timed out"};
    sender->job = NULL;
    if (job != NULL) {
        answer.result = result_of_mail(job);
        snprintf(answer.text, sizeof(answer.text), "%s%.180s", job->is_accepted ? "accepted: " : "",
                 job->answer);
        free_job(job);
    }
    report(sender, &answer, 0);
}

static bool start_mail(struct sender *sender)
{
    struct mail_job *job = memory_new(1, sizeof(*job));
    job->receiver = *sender->receiver;
    job->text = sender->body;
    buffer_init(&sender->body, 0);
    struct net_task task = {.run = run_mail,
                            .done = on_mail,
                            .free_data = free_job,
                            .context = sender,
                            .data = job,
                            .limit_ms = 2 * MAIL_TIMEOUT_MS};
    sender->job = job;
    if (net_lane_submit(sender->mails, &task))
        return true;
    sender->job = NULL;
    free_job(job);
    return false;
}

bool sender_start(struct sender *sender, struct buffer *body)
{
    buffer_clear(&sender->body);
    sender->body = *body;
    buffer_init(body, body->size_max);
    return sender->mails != NULL ? start_mail(sender) : start_http(sender);
}
