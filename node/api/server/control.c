// A request is a line. The node reads the next one only after the client has received the answer,
// so a client holds at most one answer in memory. At a limit the client that has been idle longest
// is disconnected, so that hanging clients do not lock out the operator.
#include "node/api/server/control.h"
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include "node/base/memory.h"
#include "node/io/net/tcp.h"
#include "node/api/actions/backup.h"
#include "node/api/actions/action.h"
#include "node/api/documents/queue.h"
#include "node/api/server/control_documents.h"

#define LINE_SIZE_MAX   4096
#define INPUT_SIZE_MAX  (1u << 17) // a line, and one read of the connection
#define CONNECTIONS_MAX 256
#define UNREAD_MAX      (2u * DOCUMENT_SIZE_MAX) // bytes of all answers that clients have not read
#define IDLE_MS         60000

struct control {
    struct node_actions *actions;
    struct document_queue *queue;
    struct net_listener *listener;
    TAILQ_HEAD(control_clients, control_client) clients; // most recently active first
    size_t clients_count;
    uint64_t last_number;
};

struct control_client {
    struct control *control; // nullptr after the control socket was freed
    struct net_connection *connection;
    struct net_timer *idle;
    TAILQ_ENTRY(control_client) link;
    uint64_t number;
    bool is_waiting; // for the answer of a task, or for the disk; input is not read meanwhile
    bool is_ended;   // closed by the node; ignore further input
    struct buffer input;
    struct document_wait wait;
};

static void client_forget(struct control_client *client)
{
    assert(client->control != nullptr);
    backup_end(client->control->actions, client->number);
    document_queue_remove(client->control->queue, &client->wait);
    document_progress_clear(&client->wait.progress);
    TAILQ_REMOVE(&client->control->clients, client, link);
    client->control->clients_count--;
    client->control = nullptr;
}

static void client_is_active(struct control_client *client)
{
    struct control *control = client->control;
    struct now now = net_loop_now(control->actions->core->loop);
    TAILQ_REMOVE(&control->clients, client, link);
    TAILQ_INSERT_HEAD(&control->clients, client, link);
    net_timer_start(client->idle, mono_after(now.mono, IDLE_MS));
}

// The close is reported in a later turn, when the control socket may be freed.
static void client_drop(struct control_client *client)
{
    client_forget(client);
    client->is_ended = true;
    net_timer_stop(client->idle);
    net_connection_reset(client->connection);
}

// If unread answers exceed UNREAD_MAX, drops the client that has one and has been idle longest. The
// newest answer always fits.
static void drop_unread(struct control *control)
{
    struct control_client *quietest = nullptr;
    size_t unread = 0;
    for (struct control_client *at = TAILQ_FIRST(&control->clients); at != nullptr;
         at = TAILQ_NEXT(at, link)) {
        size_t queued = net_connection_queued(at->connection);
        unread += queued;
        quietest = queued > 0 ? at : quietest;
    }
    if (unread > UNREAD_MAX)
        client_drop(quietest);
}

static void write_answer(struct control_client *client, struct buffer *out)
{
    write_u8(out, '\n');
    if (out->failed)
        net_connection_reset(client->connection);
    else
        net_connection_write(client->connection, out->data, out->size);
    drop_unread(client->control);
}

static void answer_lines(struct control_client *client);

// The size of the first request without its newline, or that of all input if it has none.
static size_t line_size(const struct control_client *client)
{
    const struct buffer *input = &client->input;
    const uint8_t *end = input->size == 0 ? nullptr : memchr(input->data, '\n', input->size);
    return end == nullptr ? input->size : (size_t)(end - input->data);
}

static void remove_line(struct control_client *client)
{
    size_t size = line_size(client) + 1;
    client->input.size -= size;
    memmove(client->input.data, client->input.data + size, client->input.size);
}

static void resume(struct control_client *client)
{
    client->is_waiting = false;
    answer_lines(client);
}

static void on_answer(struct access_task *task)
{
    const struct control *control = task->caller.context;
    struct control_client *client = TAILQ_FIRST(&control->clients);
    while (client != nullptr && client->number != task->caller.ticket)
        client = TAILQ_NEXT(client, link);
    if (client == nullptr || client->is_ended) // the change was made nevertheless
        return;
    if (task->change.problem.status != 0)
        api_problem_write(task->change.problem.detail.text, &task->document);
    client_is_active(client);
    write_answer(client, &task->document);
    resume(client);
}

// False if the document needs another attempt; the request then stays at the start of the input.
static bool answer_document(struct control_client *client)
{
    struct buffer out = buffer_init(DOCUMENT_SIZE_MAX);
    bool is_answered =
        control_documents_answer(client->control->actions->sources, client->input.data,
                                 line_size(client), &client->wait.progress, &out) != FOUND_LATER;
    if (is_answered) {
        remove_line(client);
        client_is_active(client);
        write_answer(client, &out);
    }
    buffer_clear(&out);
    return is_answered;
}

static bool repeat_document(void *context)
{
    if (!answer_document(context))
        return false;
    resume(context);
    return true;
}

static void refuse_document(void *context, const struct api_problem *problem)
{
    struct control_client *client = context;
    struct buffer out = buffer_init(DOCUMENT_SIZE_MAX);
    document_progress_clear(&client->wait.progress);
    api_problem_write(problem->detail.text, &out);
    remove_line(client);
    client_is_active(client);
    write_answer(client, &out);
    buffer_clear(&out);
    resume(client);
}

static void answer(struct control_client *client)
{
    struct control *control = client->control;
    struct api_problem problem;
    const struct access_caller caller = {
        .answer = on_answer, .context = control, .ticket = client->number};
    client->is_waiting = action_answer(control->actions, (const char *)client->input.data,
                                       line_size(client), &caller);
    if (client->is_waiting) {
        remove_line(client);
        return;
    }
    client->wait = (struct document_wait){
        .repeat = repeat_document, .refuse = refuse_document, .context = client, .role = API_ADMIN};
    if (answer_document(client))
        return;
    client->is_waiting = document_queue_add(control->queue, &client->wait, &problem);
    assert(client->is_waiting);
}

static bool is_busy(const struct control_client *client)
{
    return client->is_waiting || net_connection_queued(client->connection) > 0;
}

static void refuse_long_line(struct control_client *client)
{
    static const char too_long[] = "{\"error\":\"the request is longer than 4095 characters\"}\n";
    net_connection_write(client->connection, too_long, sizeof(too_long) - 1);
    net_connection_close(client->connection);
    client->is_ended = true;
}

// Answers the received lines one at a time, while the client reads the answers. An answer can make
// the node drop the client.
static void answer_lines(struct control_client *client)
{
    while (!client->is_ended && !is_busy(client)) {
        size_t size = line_size(client);
        if (size >= LINE_SIZE_MAX)
            refuse_long_line(client);
        else if (size < client->input.size)
            answer(client);
        else
            break;
    }
    if (client->is_waiting)
        net_timer_stop(client->idle);
    if (!client->is_ended)
        net_connection_pause(client->connection, is_busy(client));
}

static void on_received(void *context, struct net_connection *, const uint8_t *data, size_t size)
{
    struct control_client *client = context;
    client_is_active(client);
    write_bytes(&client->input, data, size);
    if (client->input.failed)
        client_drop(client);
    answer_lines(client);
}

static void on_drained(void *context, struct net_connection *)
{
    struct control_client *client = context;
    client_is_active(client);
    if (!client->is_ended)
        answer_lines(client);
}

static void on_closed(void *context, struct net_connection *, const char *)
{
    struct control_client *client = context;
    if (client->control != nullptr)
        client_forget(client);
    net_timer_free(client->idle);
    buffer_clear(&client->input);
    free(client);
}

static const struct net_connection_events client_events = {
    .received = on_received,
    .drained = on_drained,
    .closed = on_closed,
};

static void on_idle(void *context, struct now)
{
    struct control_client *client = context;
    net_connection_reset(client->connection);
}

static void on_accepted(void *context, struct net_connection *connection)
{
    struct control *control = context;
    struct control_client *client = memory_new(1, sizeof(*client));
    client->control = control;
    control->last_number++;
    client->number = control->last_number;
    client->connection = connection;
    client->input = buffer_init(INPUT_SIZE_MAX);
    client->idle = net_timer_new(control->actions->core->loop, on_idle, client);
    if (control->clients_count >= CONNECTIONS_MAX)
        client_drop(TAILQ_LAST(&control->clients, control_clients));
    TAILQ_INSERT_HEAD(&control->clients, client, link);
    control->clients_count++;
    client_is_active(client);
    net_connection_begin(connection, &client_events, client);
}

struct control *control_new(struct node_actions *actions, struct document_queue *queue,
                            struct error *error)
{
    struct control *control = memory_new(1, sizeof(*control));
    char address[CONFIG_TEXT_SIZE + 32];
    struct error reason;
    snprintf(address, sizeof(address), "unix:%s/control.sock", actions->config->data);
    struct net_listen_options options = {
        .address = address,
        .send_bytes_max = DOCUMENT_SIZE_MAX + LINE_SIZE_MAX,
        .accepted = on_accepted,
        .context = control,
        .log = actions->core->log,
    };
    control->actions = actions;
    control->queue = queue;
    TAILQ_INIT(&control->clients);
    control->listener = net_listener_open(actions->core->loop, &options, &reason);
    if (control->listener != nullptr)
        return control;
    error_set(error, "data: cannot open the control socket: %s", reason.text);
    free(control);
    return nullptr;
}

void control_free(struct control *control)
{
    if (control == nullptr)
        return;
    net_listener_close(control->listener);
    while (!TAILQ_EMPTY(&control->clients))
        client_drop(TAILQ_FIRST(&control->clients));
    free(control);
}
