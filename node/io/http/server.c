// The server as seen from its owner's loop. Reading, TLS and sending run on a thread with its own
// loop (core.c). The two threads exchange entries through queues and share only
// reference-counted objects.
#include "node/io/http/server.h"
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include "node/base/memory.h"
#include "node/io/http/internal.h"
#include "node/base/thread.h"

#define TURN_NS       2000000 // after this time, a turn of the loop handles no further request
#define TURN_REQUESTS 4       // in one turn of the owner's loop, which also serves miners
#define ENTRIES_MAX   65536   // limit of pending entries; above it, all streams are closed
#define NICENESS      5       // of the thread: answers to miners have priority over web pages

enum entry_kind {
    ENTRY_REQUEST,       // to the owner: call the handler
    ENTRY_ABANDONED,     // to the owner
    ENTRY_STREAM_CLOSED, // to the owner
    ENTRY_PART_SENT,     // to the owner
    ENTRY_ANSWER,        // to the core, like all that follow
    ENTRY_PART,          // of an answer
    ENTRY_MESSAGE,       // to the streams of a kind
    ENTRY_FIRST_MESSAGE, // to one stream
    ENTRY_END,           // close one stream
    ENTRY_END_ALL,       // close all streams
    ENTRY_RENEW,
    ENTRY_CLOSE,
};

struct http_entry {
    STAILQ_ENTRY(http_entry) list_entry;
    enum entry_kind kind;
    uint64_t ticket;
    union {
        struct http_reply reply;
        struct http_request request; // its pointers refer to `text`
        struct {
            struct http_message *message; // with a reference
            uint32_t kind;
        } event;
        struct {
            struct http_body *body;
            bool is_last;
        } part;
        struct tls_identity *identity;
    } what;
    char text[];
};

STAILQ_HEAD(http_queue, http_entry);

struct http_server {
    struct net_loop *loop;
    struct http_server_options options;
    char *names[HTTP_NAMES_MAX], *origins[HTTP_NAMES_MAX]; // copies
    struct net_wake *wake;
    struct buffer text;      // of the answer being written
    struct http_queue asked; // received from the core, not handled yet
    uint16_t port;
    size_t streams;    // open streams as known to the owner
    bool has_given_up; // all streams were closed because of the limit, and none was opened since
    struct net_loop *core_loop;
    struct http_core *core;
    struct net_wake *core_wake;
    pthread_t thread;
    bool has_thread;
    pthread_mutex_t mutex; // guards the fields below
    struct http_queue to_owner, to_core;
    size_t to_core_count;
    struct http_server_counts counts;
    size_t answers; // sent to the core but not included in `counts` yet
};

static struct http_entry *queue_take(struct http_queue *queue)
{
    struct http_entry *entry = STAILQ_FIRST(queue);
    if (entry != nullptr)
        STAILQ_REMOVE_HEAD(queue, list_entry);
    return entry;
}

static struct http_entry *entry_new(enum entry_kind kind, uint64_t ticket)
{
    struct http_entry *entry = memory_new(1, sizeof(*entry));
    entry->kind = kind;
    entry->ticket = ticket;
    return entry;
}

static void send_to_core(struct http_server *server, struct http_entry *entry)
{
    pthread_mutex_lock(&server->mutex);
    server->answers += entry->kind == ENTRY_ANSWER;
    bool is_first = STAILQ_EMPTY(&server->to_core);
    STAILQ_INSERT_TAIL(&server->to_core, entry, list_entry);
    server->to_core_count++;
    pthread_mutex_unlock(&server->mutex);
    if (is_first)
        net_wake_send(server->core_wake);
}

static void refresh_counts(struct http_server *server, size_t answers_done)
{
    struct http_server_counts counts;
    http_core_counts(server->core, &counts);
    pthread_mutex_lock(&server->mutex);
    server->counts = counts;
    server->answers -= answers_done;
    pthread_mutex_unlock(&server->mutex);
}

static void send_to_owner(struct http_server *server, struct http_entry *entry)
{
    refresh_counts(server, 0); // first, because the owner may read them at once
    pthread_mutex_lock(&server->mutex);
    bool is_first = STAILQ_EMPTY(&server->to_owner);
    STAILQ_INSERT_TAIL(&server->to_owner, entry, list_entry);
    pthread_mutex_unlock(&server->mutex);
    if (is_first)
        net_wake_send(server->wake);
}

// Copies a text to *at and moves *at behind it.
static const char *put(char **at, const char *text, size_t size)
{
    char *copy = *at;
    if (size > 0)
        memcpy(copy, text, size);
    copy[size] = '\0';
    *at += size + 1;
    return copy;
}

void http_server_receive(struct http_server *server, const struct http_request *request)
{
    size_t size = strlen(request->path) + strlen(request->query) + strlen(request->address) +
                  request->body_size + 4;
    for (size_t i = 0; i < HTTP_FIELDS_COUNT; i++)
        size += strlen(request->fields[i]) + 1;
    struct http_entry *entry = memory_resize(nullptr, 1, sizeof(*entry) + size);
    struct http_request *copy = &entry->what.request;
    char *at = entry->text;
    entry->kind = ENTRY_REQUEST;
    entry->ticket = request->ticket;
    *copy = *request;
    copy->path = put(&at, request->path, strlen(request->path));
    copy->query = put(&at, request->query, strlen(request->query));
    for (size_t i = 0; i < HTTP_FIELDS_COUNT; i++)
        copy->fields[i] = put(&at, request->fields[i], strlen(request->fields[i]));
    copy->address = put(&at, request->address, strlen(request->address));
    copy->body = put(&at, request->body, request->body_size);
    send_to_owner(server, entry);
}

void http_server_abandoned(struct http_server *server, uint64_t ticket)
{
    if (server->options.abandoned != nullptr)
        send_to_owner(server, entry_new(ENTRY_ABANDONED, ticket));
}

void http_server_stream_closed(struct http_server *server, uint64_t ticket)
{
    send_to_owner(server, entry_new(ENTRY_STREAM_CLOSED, ticket));
}

void http_server_part_sent(struct http_server *server, uint64_t ticket, bool wants_more)
{
    struct http_entry *entry = entry_new(ENTRY_PART_SENT, ticket);
    entry->what.part.is_last = !wants_more;
    send_to_owner(server, entry);
}

void http_server_send_part(struct http_server *server, uint64_t ticket, struct http_body *body,
                           bool is_last)
{
    struct http_entry *entry = entry_new(ENTRY_PART, ticket);
    entry->what.part.body = body;
    entry->what.part.is_last = is_last;
    send_to_core(server, entry);
}

static void run_entry(struct http_server *server, struct http_entry *entry)
{
    struct http_core *core = server->core;
    struct http_connection *connection;
    assert(core != nullptr); // ENTRY_CLOSE is the last entry
    switch (entry->kind) {
    case ENTRY_ANSWER:
        http_connection_answer(core, entry->ticket, &entry->what.reply);
        break;
    case ENTRY_PART:
        http_parts_add(core, entry->ticket, entry->what.part.body, entry->what.part.is_last);
        break;
    case ENTRY_MESSAGE:
        http_core_publish(core, entry->what.event.kind, entry->what.event.message);
        http_message_unref(entry->what.event.message);
        break;
    case ENTRY_FIRST_MESSAGE:
        http_core_send(core, entry->ticket, entry->what.event.message);
        http_message_unref(entry->what.event.message);
        break;
    case ENTRY_END:
        connection = http_connection_find(core, entry->ticket);
        if (connection != nullptr && connection->stream != nullptr)
            http_stream_close(connection, WEB_SOCKET_POLICY);
        break;
    case ENTRY_END_ALL:
        http_core_end_streams(core);
        break;
    case ENTRY_RENEW:
        tls_identity_unref(core->identity);
        core->identity = entry->what.identity;
        break;
    case ENTRY_CLOSE:
        http_core_close(core);
        server->core = nullptr;
        net_wake_free(server->core_wake);
        net_loop_each_turn(server->core_loop, nullptr, nullptr);
        net_loop_stop(server->core_loop);
        break;
    case ENTRY_REQUEST:
    case ENTRY_ABANDONED:
    case ENTRY_STREAM_CLOSED:
    case ENTRY_PART_SENT:
        abort(); // only the owner receives these
    }
    free(entry);
}

static void on_core_wake(void *context)
{
    struct http_server *server = context;
    struct http_queue queue = STAILQ_HEAD_INITIALIZER(queue);
    struct http_entry *entry;
    size_t answers = 0;
    pthread_mutex_lock(&server->mutex);
    STAILQ_CONCAT(&queue, &server->to_core);
    server->to_core_count = 0;
    pthread_mutex_unlock(&server->mutex);
    while ((entry = queue_take(&queue)) != nullptr) {
        answers += entry->kind == ENTRY_ANSWER;
        run_entry(server, entry);
    }
    if (server->core != nullptr)
        refresh_counts(server, answers);
}

static void on_core_turn(void *context, struct now)
{
    refresh_counts(context, 0);
}

static void *run_core(void *context)
{
    struct http_server *server = context;
    setpriority(PRIO_PROCESS, 0, NICENESS); // on Linux this applies to the calling thread only
    net_loop_run(server->core_loop);
    net_loop_free(server->core_loop);
    return nullptr;
}

static void handle(struct http_server *server, struct http_entry *entry)
{
    const struct http_request *request = &entry->what.request;
    if (entry->kind == ENTRY_STREAM_CLOSED) {
        server->streams--;
        server->options.stream_closed(server->options.context, entry->ticket);
        free(entry);
        return;
    }
    if (entry->kind == ENTRY_ABANDONED) {
        server->options.abandoned(server->options.context, entry->ticket);
        free(entry);
        return;
    }
    if (entry->kind == ENTRY_PART_SENT) {
        server->options.part_sent(server->options.context, entry->ticket,
                                  !entry->what.part.is_last);
        free(entry);
        return;
    }
    struct http_reply reply = http_reply_init(&server->text);
    server->options.handler(server->options.context, request, &reply);
    // The allowed methods of a path are taken from the refusal of another method (RFC 9110, 9.3.7).
    if (request->method == HTTP_OPTIONS && reply.status == 405 && reply.body == nullptr) {
        buffer_reset(reply.text);
        reply.status = 204;
        reply.content_type = "";
    }
    if (!reply.is_held)
        http_server_answer(server, entry->ticket, &reply);
    free(entry);
}

static void on_wake(void *context)
{
    struct http_server *server = context;
    struct http_entry *entry;
    pthread_mutex_lock(&server->mutex);
    STAILQ_CONCAT(&server->asked, &server->to_owner);
    pthread_mutex_unlock(&server->mutex);
    // A page asks for several documents at once, and each takes milliseconds at a large site.
    uint64_t end_ns = net_clock_ns() + TURN_NS;
    for (size_t i = 0; i < TURN_REQUESTS && (entry = queue_take(&server->asked)) != nullptr; i++) {
        handle(server, entry);
        if (net_clock_ns() > end_ns)
            break;
    }
    if (!STAILQ_EMPTY(&server->asked))
        net_wake_send(server->wake);
}

void http_server_answer(struct http_server *server, uint64_t ticket, struct http_reply *reply)
{
    struct http_entry *entry = entry_new(ENTRY_ANSWER, ticket);
    if (!reply->is_stream)
        http_reply_finish(reply);
    entry->what.reply = *reply;
    entry->what.reply.text = nullptr; // belongs to the caller
    reply->body = nullptr;
    send_to_core(server, entry);
    if (!reply->is_stream)
        return;
    server->streams++;
    server->has_given_up = false;
    server->options.stream_opened(server->options.context, ticket);
}

static void send_message(struct http_server *server, enum entry_kind kind, uint64_t ticket,
                         uint32_t event_kind, struct http_message *message)
{
    struct http_entry *entry = entry_new(kind, ticket);
    entry->what.event.message = http_message_ref(message);
    entry->what.event.kind = event_kind;
    send_to_core(server, entry);
}

void http_server_publish(struct http_server *server, uint32_t kind, struct http_message *message)
{
    if (server->streams == 0)
        return;
    pthread_mutex_lock(&server->mutex);
    bool keeps_up = server->to_core_count < ENTRIES_MAX;
    pthread_mutex_unlock(&server->mutex);
    if (keeps_up)
        send_message(server, ENTRY_MESSAGE, 0, kind, message);
    else if (!server->has_given_up) // clients reconnect with the id of their last event
        send_to_core(server, entry_new(ENTRY_END_ALL, 0));
    server->has_given_up = !keeps_up;
}

void http_server_send(struct http_server *server, uint64_t ticket, struct http_message *message)
{
    send_message(server, ENTRY_FIRST_MESSAGE, ticket, 0, message);
}

void http_server_end(struct http_server *server, uint64_t ticket)
{
    send_to_core(server, entry_new(ENTRY_END, ticket));
}

void http_server_counts(struct http_server *server, struct http_server_counts *counts)
{
    pthread_mutex_lock(&server->mutex);
    *counts = server->counts;
    counts->answering += server->answers;
    pthread_mutex_unlock(&server->mutex);
}

uint16_t http_server_port(const struct http_server *server)
{
    return server->port;
}

void http_server_renew(struct http_server *server, struct tls_identity *identity)
{
    struct http_entry *entry = entry_new(ENTRY_RENEW, 0);
    entry->what.identity = tls_identity_ref(identity);
    send_to_core(server, entry);
}

// Copies texts that the options borrow, because the core reads them later.
static void copy_texts(const char **texts, size_t count, char **copies)
{
    for (size_t i = 0; i < count; i++)
        texts[i] = copies[i] = memory_copy(texts[i], strlen(texts[i]) + 1);
}

static bool open_core(struct http_server *server, struct error *error)
{
    error_set(error, "the system lacks resources for another thread");
    server->core_loop = net_loop_new();
    server->wake = net_wake_new(server->loop, on_wake, server);
    if (server->core_loop == nullptr || server->wake == nullptr)
        return false;
    server->core_wake = net_wake_new(server->core_loop, on_core_wake, server);
    if (server->core_wake == nullptr)
        return false;
    server->core = http_core_open(server, server->core_loop, &server->options, error);
    if (server->core == nullptr)
        return false;
    server->port = net_listener_port(server->core->listener);
    net_loop_each_turn(server->core_loop, on_core_turn, server);
    server->has_thread = thread_start(&server->thread, run_core, server);
    return server->has_thread;
}

struct http_server *http_server_open(struct net_loop *loop,
                                     const struct http_server_options *options, struct error *error)
{
    struct http_server *server = memory_new(1, sizeof(*server));
    server->loop = loop;
    server->options = *options;
    copy_texts(server->options.names, options->names_count, server->names);
    copy_texts(server->options.origins, options->origins_count, server->origins);
    pthread_mutex_init(&server->mutex, nullptr);
    STAILQ_INIT(&server->asked);
    STAILQ_INIT(&server->to_owner);
    STAILQ_INIT(&server->to_core);
    server->text = buffer_init(options->reply_size_max);
    if (open_core(server, error))
        return server;
    http_server_close(server);
    return nullptr;
}

void http_server_close(struct http_server *server)
{
    struct http_entry *entry;
    if (server == nullptr)
        return;
    if (server->has_thread) {
        send_to_core(server, entry_new(ENTRY_CLOSE, 0));
        pthread_join(server->thread, nullptr);
    } else {
        http_core_close(server->core);
        net_wake_free(server->core_wake);
        net_loop_free(server->core_loop);
    }
    STAILQ_CONCAT(&server->asked, &server->to_owner);
    while ((entry = queue_take(&server->asked)) != nullptr) {
        if (entry->kind == ENTRY_STREAM_CLOSED)
            server->options.stream_closed(server->options.context, entry->ticket);
        free(entry);
    }
    net_wake_free(server->wake);
    pthread_mutex_destroy(&server->mutex);
    buffer_clear(&server->text);
    for (size_t i = 0; i < HTTP_NAMES_MAX; i++) {
        free(server->names[i]);
        free(server->origins[i]);
    }
    free(server);
}
