#include "node/notify/receivers/delivery.h"
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include "node/notify/receivers/answer.h"
#include "node/notify/receivers/format.h"
#include "node/base/encoding/hex.h"
#include "node/base/addresses/ip.h"
#include "node/base/telemetry/log_limit.h"
#include "node/base/memory.h"
#include "node/coin/address_typed.h"
#include "node/config/check.h"
#include "node/config/values/host_port.h"

#define BODY_SIZE_MAX  32768
#define PAUSE_MS       1000 // Telegram allows one message a second in a chat
#define COMMIT_WAIT_MS 5000
#define DEFERRAL_MS    60000 // a longer one is a failure

static struct receiver_id hash_of(const void *data, size_t size)
{
    struct receiver_id id;
    uint8_t hash[crypto_generichash_BYTES];
    crypto_generichash(hash, sizeof(hash), data, size, nullptr, 0);
    memcpy(id.bytes, hash, sizeof(id.bytes));
    return id;
}

void delivery_id_of(const char *text, char id[NOTIFY_ID_SIZE])
{
    struct receiver_id hash = hash_of(text, strlen(text));
    hex_encode(hash.bytes, sizeof(hash.bytes), id);
}

bool delivery_is_for_owners(const struct notify_delivery *to)
{
    return strcmp(to->receiver.audience, RECEIVER_OWNERS) == 0;
}

static bool read_text(const struct pool *pool, const char *text, struct notify_delivery *to,
                      struct error *problem)
{
    struct error wrong = {.text = "is too long"};
    struct error ignored; // the check below finds the same fault
    const char *audience = to->receiver.audience;
    receiver_parse(text, &to->receiver, &ignored);
    if (strlen(text) >= CONFIG_TEXT_SIZE || !config_check_receiver(text, &wrong)) {
        // The list of all forms helps only if no service was recognised.
        return error_set(problem, "The receiver %s%s.", wrong.text,
                         to->receiver.kind != RECEIVER_WEBHOOK ? ""
                                                               : "; it must be " RECEIVER_RANGE);
    }
    if (audience[0] == '\0' || delivery_is_for_owners(to) ||
        address_typed_decode(pool->chain, audience, &to->payout, &wrong))
        return true;
    return error_set(problem, "\"%.90s\" before the URL is not a payout address of this pool: %s.",
                     audience, wrong.text);
}

bool delivery_check(const struct pool *pool, const char *text, struct error *problem)
{
    struct notify_delivery to = {.means = nullptr};
    bool is_valid = read_text(pool, text, &to, problem);
    explicit_bzero(&to, sizeof(to));
    return is_valid;
}

void delivery_describe(const struct notify_delivery *to, char out[RECEIVER_NAME_SIZE])
{
    if (to->sender == nullptr && to->receiver.url[0] == '\0')
        snprintf(out, RECEIVER_NAME_SIZE, "an invalid receiver");
    else
        receiver_describe(&to->receiver, out);
}

bool delivery_is_failing(const struct notify_delivery *to)
{
    const struct outbox_answer *answer = &to->queue.answer;
    if (answer->result == OUTBOX_DEFERRED)
        return to->queue.failures > 1 || answer->wait_ms > DEFERRAL_MS;
    return answer->result != OUTBOX_DELIVERED;
}

// Telegram repeats the new id in each refusal, so it need not be saved.
static void follow_chat(struct notify_delivery *to, int64_t chat)
{
    char name[RECEIVER_NAME_SIZE];
    delivery_describe(to, name);
    snprintf(to->receiver.to, sizeof(to->receiver.to), "%" PRId64, chat);
    log_event(to->means->options->env->log, LOG_INFO, "notify",
              "Telegram group has become a supergroup, sending to its new id",
              LOG_TEXT("receiver", name), LOG_TEXT("chat", to->receiver.to));
}

static void record(struct notify_delivery *to, const struct outbox_answer *answer, struct now now)
{
    struct outbox_answer timed = *answer;
    char name[RECEIVER_NAME_SIZE];
    bool was_failing = delivery_is_failing(to);
    timed.at = now.wall;
    to->answers++;
    outbox_answered(to->means->outbox, &to->queue, &timed, now);
    if (answer->moved_to != 0)
        follow_chat(to, answer->moved_to);
    bool is_dropped = to->queue.answer.result == OUTBOX_REFUSED;
    // The log gets each dropped message, but only the first failure of a series.
    if (!is_dropped && (was_failing || !delivery_is_failing(to)))
        return;
    delivery_describe(to, name);
    log_event(to->means->options->env->log, LOG_WARN, "notify", "notification not delivered",
              LOG_TEXT("receiver", name), LOG_TEXT("reason", answer->text),
              LOG_BOOL("is_repeated", !is_dropped));
}

static void on_answered(void *context, const struct outbox_answer *answer)
{
    struct notify_delivery *to = context;
    struct now now = net_loop_now(to->means->options->loop);
    record(to, answer, now);
    delivery_send(to, now);
}

// A dashboard on loopback is behind a proxy or out of a phone's reach, so its address is unknown.
static void find_dashboard(const struct config *config, char out[RECEIVER_PART_SIZE])
{
    char host[CONFIG_HOST_SIZE];
    struct error wrong;
    const char *scheme = config->http_tls_cert[0] != '\0' ? "https" : "http";
    uint16_t port = 0;
    struct ip ip;
    if (!host_port_parse(text_span_of(config->http_listen), host, &port, &wrong) ||
        !ip_parse(host, &ip) || ip_is_loopback(&ip))
        return;
    if (config->http_host.count > 0)
        snprintf(out, RECEIVER_PART_SIZE, "%s://%.200s:%u", scheme, config->http_host.items[0],
                 (unsigned)port);
    else if (ip_is_home(&ip))
        snprintf(out, RECEIVER_PART_SIZE, "%s://%.200s", scheme, config->http_listen);
}

// Owners are outside of the operator's network, so they get only a link that is configured.
static void find_click(const struct notify_delivery *to, char out[RECEIVER_PART_SIZE])
{
    memcpy(out, to->receiver.click, RECEIVER_PART_SIZE);
    if (out[0] == '\0' && to->receiver.audience[0] == '\0' && to->means->config != nullptr)
        find_dashboard(to->means->config, out);
}

// Only a configured name: a single node needs none, and its id would tell the receiver's server
// which peer it is.
static const char *find_node_name(const struct notify_delivery *to)
{
    const struct config *config = to->means->config;
    if (config == nullptr || config->node_name[0] == '\0')
        return nullptr;
    return to->receiver.audience[0] == '\0' || config_is_name_public(config) ? config->node_name
                                                                             : nullptr;
}

// A program may pause a machine. If the node crashed before it had stored that it has reported the
// trouble, it would never report the end, and the machine would stay paused.
static bool awaits_commit(const struct notify_delivery *to, struct now now)
{
    return to->receiver.kind == RECEIVER_PROGRAM &&
           store_will_commit(to->means->options->store, to->means->saved) &&
           now.mono.ms - to->means->saved_at.ms < COMMIT_WAIT_MS;
}

void delivery_send(struct notify_delivery *to, struct now now)
{
    const struct waiting_message *waiting = to->sender == nullptr || awaits_commit(to, now)
                                                ? nullptr
                                                : outbox_take(to->means->outbox, &to->queue, now);
    char click[RECEIVER_PART_SIZE];
    if (waiting == nullptr)
        return;
    find_click(to, click);
    struct format_options options = {
        .receiver = &to->receiver,
        .topic = waiting->topic[0] != '\0' ? waiting->topic : to->receiver.to,
        .click = click,
        .pool = to->means->options->pool->name,
        .node = find_node_name(to),
        .number = waiting->number,
        .now = now,
    };
    struct buffer body = buffer_init(BODY_SIZE_MAX);
    format_message(&options, &waiting->message, &body);
    if (!body.failed && sender_start(to->sender, &body))
        return;
    buffer_clear(&body);
    struct outbox_answer answer = {.result = OUTBOX_FAILED, .text = "the last request still runs"};
    record(to, &answer, now);
}

void delivery_add(struct notify_delivery *to, const char *topic,
                  const struct notify_message *message)
{
    uint64_t dropped = to->queue.dropped;
    char name[RECEIVER_NAME_SIZE];
    if (to->sender == nullptr)
        return;
    outbox_add(to->means->outbox, &to->queue, topic, message);
    // One outage of a site can drop a message for each of its workers.
    if (to->queue.dropped == dropped ||
        !log_take_turn(&to->full_log_again_at, net_loop_now(to->means->options->loop)))
        return;
    delivery_describe(to, name);
    log_event(to->means->options->env->log, LOG_WARN, "notify",
              "too many notifications wait, dropping the least urgent one",
              LOG_TEXT("receiver", name));
}

void delivery_test(struct notify_delivery *to, const struct notify_message *message, struct now now)
{
    const struct waiting_message *first = outbox_find_first(to->means->outbox, &to->queue);
    if (to->sender == nullptr)
        to->answers++; // the caller waits for an answer, and gets the reason why it is invalid
    // A test that still waits is sent again, so that failed tests do not fill the queue.
    if (first == nullptr || first->message.kind != message->kind)
        delivery_add(to, delivery_is_for_owners(to) ? "shoal-test" : "", message);
    outbox_hasten(&to->queue, now);
    delivery_send(to, now);
}

// The hashes let the roster recognise a receiver whose secret the operator has corrected.
static struct roster_member member_of(struct notify_delivery *to)
{
    struct roster_member member = {.queue = &to->queue};
    char name[RECEIVER_NAME_SIZE];
    struct buffer text = buffer_init(BODY_SIZE_MAX);
    write_format(&text, "%s %d ", receiver_kind_text(to->receiver.kind),
                 delivery_is_for_owners(to));
    write_bytes(&text, to->payout.bytes, to->payout.size);
    member.group = hash_of(text.data, text.size);
    delivery_describe(to, name);
    write_format(&text, "%s %s", name, to->receiver.to);
    member.place = hash_of(text.data, text.size);
    buffer_clear(&text);
    return member;
}

static void open_sender(struct notify_delivery *to)
{
    outbox_open_queue(to->means->outbox, &to->queue);
    to->sender = sender_new(to->means->client, &to->receiver, on_answered, to);
    to->member = member_of(to);
}

struct notify_delivery *delivery_new(const struct delivery_means *means, const char *text)
{
    const struct notify_options *options = means->options;
    struct error problem;
    struct notify_delivery *to = memory_new(1, sizeof(*to));
    to->means = means;
    snprintf(to->text, sizeof(to->text), "%s", text);
    delivery_id_of(text, to->id);
    to->queue.id = hash_of(text, strlen(text));
    if (!read_text(options->pool, text, to, &problem)) {
        log_event(options->env->log, LOG_ERROR, "notify", "receiver ignored",
                  LOG_TEXT("reason", problem.text));
        to->queue.answer =
            (struct outbox_answer){.result = OUTBOX_FAILED, .at = net_loop_now(options->loop).wall};
        answer_append(&to->queue.answer, problem.text);
        return to;
    }
    // With a pause of a second, the last of thousands of owners would get an alarm an hour late.
    // The ntfy server sets the pace instead, by answering 429 at its limit.
    to->queue.pause_ms = delivery_is_for_owners(to) ? 0 : PAUSE_MS;
    to->queue.waiting_max = delivery_is_for_owners(to) ? OUTBOX_TOPICS_MAX : OUTBOX_QUEUE_MAX;
    open_sender(to);
    return to;
}

struct notify_delivery *delivery_new_program(const struct delivery_means *means, const char *path)
{
    struct notify_delivery *to = memory_new(1, sizeof(*to));
    to->means = means;
    to->is_configured = true;
    to->receiver.kind = RECEIVER_PROGRAM;
    snprintf(to->receiver.url, sizeof(to->receiver.url), "%s", path);
    snprintf(to->text, sizeof(to->text), "program %s", path);
    delivery_id_of(to->text, to->id);
    to->queue = (struct outbox_queue){.id = hash_of(to->text, strlen(to->text)),
                                      .waiting_max = OUTBOX_PROGRAM_MAX,
                                      .keeps_order = true};
    open_sender(to);
    return to;
}

void delivery_free(struct notify_delivery *to, int64_t wait_ms)
{
    sender_free(to->sender, wait_ms);
    memory_free_secret(to, sizeof(*to));
}

static const char *remedy_of(const struct notify_delivery *to)
{
    if (to->sender == nullptr)
        return "Correct or remove the receiver.";
    if (to->queue.answer.result == OUTBOX_REFUSED)
        return "The receiver has refused this message, which is dropped. Send a test.";
    if (to->queue.answer.result == OUTBOX_GONE)
        return "Replace the receiver by a new webhook, which then gets the waiting messages.";
    return "The messages wait, and the node tries again. Correct the receiver, then send a test.";
}

void delivery_explain(const struct notify_delivery *to, struct notify_failure *failure)
{
    char name[RECEIVER_NAME_SIZE];
    const char *answer = to->queue.answer.text;
    size_t size = strlen(answer);
    delivery_describe(to, name);
    snprintf(failure->text, sizeof(failure->text), "Notifications do not reach %.200s.", name);
    snprintf(failure->advice, sizeof(failure->advice), "Reason: %s%s %s", answer,
             size > 0 && answer[size - 1] == '.' ? "" : ".", remedy_of(to));
}

struct answer_row {
    const char *result, *text;
    struct wall_time at;
};

static const struct column answer_columns[] = {
    COLUMN("result", answer_row, result, TEXT,
           "refused: this message is dropped; failed: it is sent again later.",
           .words = "delivered refused failed"),
    COLUMN("text", answer_row, text, TEXT, nullptr),
    COLUMN("at", answer_row, at, TIME, nullptr),
};
static const struct schema answer_schema = SCHEMA(answer_row, answer_columns);

struct receiver_row {
    char id[NOTIFY_ID_SIZE], name[RECEIVER_NAME_SIZE];
    const char *kind, *audience;
    bool is_configured, has_answer, is_failing;
    size_t waiting;
    int64_t answers;
    struct answer_row answer;
};

static const struct column receiver_columns[] = {
    COLUMN("id", receiver_row, id, TEXT, nullptr),
    COLUMN("kind", receiver_row, kind, TEXT, nullptr,
           .words = "webhook ntfy telegram discord slack mattermost gotify mail program"),
    COLUMN("name", receiver_row, name, TEXT, "Without secrets, for people."),
    COLUMN("audience", receiver_row, audience, TEXT,
           "Payout address whose messages it gets; owners: an ntfy server with a topic for each "
           "address; null: all messages.",
           .null = IF_ZERO),
    COLUMN("is_configured", receiver_row, is_configured, BOOL,
           "Set in the configuration, and removed there."),
    COLUMN("is_failing", receiver_row, is_failing, BOOL,
           "It has failed, and has accepted no message since."),
    COLUMN("waiting", receiver_row, waiting, COUNT, "Messages that it has not accepted yet."),
    COLUMN("answers", receiver_row, answers, COUNT,
           "Answers since the node started, failures included."),
    NESTED("answer", receiver_row, answer, answer_schema, "The last answer; null: none yet.",
           .null = UNLESS(receiver_row, has_answer)),
};
const struct schema notify_receiver_schema = SCHEMA(receiver_row, receiver_columns);

void delivery_put(const struct notify_delivery *to, struct sink *sink)
{
    static const char *const results[] = {
        [OUTBOX_DELIVERED] = "delivered", [OUTBOX_REFUSED] = "refused",
        [OUTBOX_DISPUTED] = "failed",     [OUTBOX_DEFERRED] = "failed",
        [OUTBOX_FAILED] = "failed",       [OUTBOX_GONE] = "failed"};
    const struct outbox_answer *answer = &to->queue.answer;
    struct receiver_row row = {
        .kind = receiver_kind_text(to->receiver.kind),
        .audience = to->receiver.audience,
        .is_configured = to->is_configured,
        .is_failing = delivery_is_failing(to),
        .waiting = to->queue.waiting,
        .answers = to->answers,
        .has_answer = answer->at.ms != 0,
        .answer = {results[answer->result], answer->text, answer->at},
    };
    memcpy(row.id, to->id, sizeof(row.id));
    delivery_describe(to, row.name);
    SINK_PUT(sink, &row);
}
