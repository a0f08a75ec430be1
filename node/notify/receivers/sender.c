#include "node/notify/receivers/sender.h"
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/addresses/url.h"
#include "node/notify/receivers/answer.h"
#include "node/io/net/lane.h"
#include "node/io/net/program.h"
#include "node/io/http/mail.h"
#include "node/base/memory.h"

#define HTTP_TIMEOUT_MS    20000
#define CONNECT_TIMEOUT_MS 10000
#define MAIL_TIMEOUT_MS    60000
#define PROGRAM_TIMEOUT_MS 30000
#define REPLY_SIZE_MAX     65536
#define USER_AGENT         "shoal/" SHOAL_VERSION
// Discord may block requests without this form.
#define DISCORD_USER_AGENT "DiscordBot (shoal, " SHOAL_VERSION ")"

// A mail or a program on its thread, which owns the job until it ends.
struct sender_job {
    struct receiver receiver;
    struct client_route route;
    struct buffer text;
    atomic_bool is_cancelled;
    struct outbox_answer answer;
};

struct sender {
    struct http_client *client;
    const struct receiver *receiver;
    sender_answered *answered;
    void *context;
    struct buffer body;
    struct http_exchange *exchange;
    struct net_lane *lane; // nullptr for HTTP
    struct sender_job *job;
};

struct sender *sender_new(struct http_client *client, const struct receiver *receiver,
                          sender_answered *answered, void *context)
{
    struct sender *sender = memory_new(1, sizeof(*sender));
    *sender = (struct sender){
        .client = client, .receiver = receiver, .answered = answered, .context = context};
    if (receiver->kind == RECEIVER_MAIL || receiver->kind == RECEIVER_PROGRAM)
        sender->lane = net_lane_new(
            &(struct net_lane_options){.loop = http_client_loop(client), .load_max = 1});
    return sender;
}

void sender_cancel(struct sender *sender)
{
    if (sender != nullptr && sender->job != nullptr)
        atomic_store(&sender->job->is_cancelled, true);
}

void sender_free(struct sender *sender, int64_t wait_ms)
{
    if (sender == nullptr)
        return;
    http_exchange_cancel(sender->exchange);
    sender_cancel(sender);
    sender->answered = nullptr;
    (void)net_lane_free(sender->lane, wait_ms); // a blocked thread uses only its own data
    buffer_clear(&sender->body);
    free(sender);
}

static void report(struct sender *sender, const struct outbox_answer *answer)
{
    if (sender->answered != nullptr)
        sender->answered(sender->context, answer);
}

static void on_http(void *context, const struct http_answer *http)
{
    struct sender *sender = context;
    struct outbox_answer answer = answer_of_http(sender->receiver->kind, http);
    // Web servers quote an unknown route, and the text goes to the log and to other receivers.
    // Discord quotes no URL, and its reasons contain a word of its path: webhooks.
    if (sender->receiver->kind != RECEIVER_DISCORD)
        url_hide_in(answer.text, sender->receiver->url);
    sender->exchange = nullptr;
    buffer_clear(&sender->body);
    report(sender, &answer);
}

static bool start_http(struct sender *sender)
{
    const struct receiver *receiver = sender->receiver;
    bool has_account = receiver->user[0] != '\0' || receiver->password[0] != '\0';
    struct http_call request = {
        .url = receiver->url,
        .party = NET_PARTY_OWN,
        .user = has_account ? receiver->user : nullptr,
        .password = receiver->password,
        .user_agent = receiver->kind == RECEIVER_DISCORD ? DISCORD_USER_AGENT : USER_AGENT,
        .body = sender->body.data,
        .body_size = sender->body.size,
        .timeout_ms = HTTP_TIMEOUT_MS,
        .connect_timeout_ms = CONNECT_TIMEOUT_MS,
        .reply_size_max = REPLY_SIZE_MAX,
        .cuts_reply = true, // else a webhook with a long answer would get the message again
        .answered = on_http,
        .context = sender,
    };
    sender->exchange = http_client_start(sender->client, &request);
    return sender->exchange != nullptr;
}

static void free_job(void *data)
{
    struct sender_job *job = data;
    buffer_clear(&job->text);
    memory_free_secret(job, sizeof(*job));
}

static void run_mail(void *data, struct net_call *)
{
    struct sender_job *job = data;
    struct mail mail = {
        .url = job->receiver.url,
        .route = job->route,
        .user = job->receiver.user,
        .password = job->receiver.password,
        .from = job->receiver.from,
        .to = job->receiver.to,
        .text = (const char *)job->text.data,
        .size = job->text.size,
        .timeout_ms = MAIL_TIMEOUT_MS,
        .is_cancelled = &job->is_cancelled,
    };
    struct mail_answer answer = mail_send(&mail);
    explicit_bzero(&mail.route, sizeof(mail.route));
    job->answer = answer_of_mail(&answer);
}

static void run_program(void *data, struct net_call *)
{
    struct sender_job *job = data;
    char text[PROGRAM_ANSWER_SIZE];
    struct program_call program = {
        .path = job->receiver.url,
        .proxy_url = job->route.way == CLIENT_WAY_PROXY ? job->route.proxy_url : nullptr,
        .input = {job->text.data, job->text.size},
        .timeout_ms = PROGRAM_TIMEOUT_MS,
        .is_cancelled = &job->is_cancelled};
    int status = program_run(&program, text);
    job->answer = answer_of_program(status, text);
}

static void on_job(void *context, void *data)
{
    struct sender *sender = context;
    struct sender_job *job = data;
    struct outbox_answer answer = {.result = OUTBOX_FAILED, .text = "request timed out"};
    sender->job = nullptr;
    // Without a job, the lane has given up on the thread, which frees the job when it ends.
    if (job != nullptr) {
        answer = job->answer;
        free_job(job);
    }
    report(sender, &answer);
}

static bool start_job(struct sender *sender)
{
    struct sender_job *job = memory_new(1, sizeof(*job));
    job->receiver = *sender->receiver;
    client_route_find(http_client_loop(sender->client), NET_PARTY_OWN, job->receiver.url,
                      &job->route);
    job->text = sender->body;
    sender->body = buffer_init(0);
    struct net_task task = {.run = job->receiver.kind == RECEIVER_MAIL ? run_mail : run_program,
                            .done = on_job,
                            .free_data = free_job,
                            .context = sender,
                            .data = job,
                            .limit_ms = 2 * MAIL_TIMEOUT_MS};
    sender->job = job;
    if (net_lane_submit(sender->lane, &task))
        return true;
    sender->job = nullptr;
    free_job(job);
    return false;
}

bool sender_start(struct sender *sender, struct buffer *body)
{
    buffer_clear(&sender->body);
    sender->body = *body;
    *body = buffer_init(body->size_max);
    return sender->lane != nullptr ? start_job(sender) : start_http(sender);
}
