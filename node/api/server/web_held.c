#include "node/api/server/web_held.h"
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/io/http/server.h"

struct held_request {
    struct web_held *held;
    LIST_ENTRY(held_request) link;
    struct web_task task;
    struct document_wait wait;
    uint64_t ticket;
    struct http_reply reply; // with the header fields of the API
    bool has_parts;          // the answer has begun
};

struct web_held {
    struct http_server *server;
    LIST_HEAD(, held_request) requests;
};

static void request_free(struct held_request *request)
{
    document_queue_remove(request->task.queue, &request->wait);
    document_progress_clear(&request->wait.progress);
    request->task.free(request->task.state);
    LIST_REMOVE(request, link);
    free(request);
}

// Answers a held request with `problem`. If that is nullptr, makes another attempt at the real
// answer. False if the request must keep waiting.
static bool answer_late(struct held_request *request, const struct api_problem *problem)
{
    struct http_reply reply = request->reply;
    struct buffer text = buffer_init(DOCUMENT_SIZE_MAX);
    reply.text = &text;
    if (problem != nullptr)
        api_problem_reply(problem, &reply);
    bool is_answered = problem != nullptr ||
                       request->task.fill(request->task.state, &request->wait.progress, &reply);
    if (is_answered) {
        struct http_server *server = request->held->server;
        uint64_t ticket = request->ticket;
        bool is_part = request->has_parts;
        request->has_parts = reply.has_parts;
        if (!reply.has_parts)
            request_free(request);
        if (is_part)
            http_server_send_part(server, ticket, reply.body, !reply.has_parts);
        else
            http_server_answer(server, ticket, &reply);
    }
    buffer_clear(&text);
    return is_answered;
}

static bool repeat(void *context)
{
    return answer_late(context, nullptr);
}

static void refuse(void *context, const struct api_problem *problem)
{
    answer_late(context, problem);
}

void web_held_answer(struct web_held *held, const struct web_task *task,
                     const struct api_call *call, struct http_reply *reply)
{
    struct api_problem problem = {.status = 0};
    struct held_request *request = memory_new(1, sizeof(*request));
    *request = (struct held_request){.held = held,
                                     .task = *task,
                                     .wait = {.repeat = repeat,
                                              .refuse = refuse,
                                              .context = request,
                                              .role = call->identity.role},
                                     .ticket = call->request->ticket,
                                     .reply = *reply};
    LIST_INSERT_HEAD(&held->requests, request, link);
    if (!task->fill(task->state, &request->wait.progress, reply)) {
        reply->is_held = document_queue_add(task->queue, &request->wait, &problem);
        if (reply->is_held)
            return;
        api_problem_reply(&problem, reply);
    }
    request->has_parts = reply->has_parts;
    if (!reply->has_parts)
        request_free(request);
}

void web_held_continue(struct web_held *held, uint64_t ticket, bool wants_more)
{
    struct held_request *request = LIST_FIRST(&held->requests);
    while (request != nullptr && request->ticket != ticket)
        request = LIST_NEXT(request, link);
    struct api_problem problem = {.status = 0};
    if (request != nullptr && !wants_more)
        request_free(request);
    else if (request != nullptr && !repeat(request) &&
             !document_queue_add(request->task.queue, &request->wait, &problem))
        refuse(request, &problem);
}

struct web_held *web_held_new(void)
{
    return memory_new(1, sizeof(struct web_held));
}

void web_held_serve(struct web_held *held, struct http_server *server)
{
    held->server = server;
}

void web_held_free(struct web_held *held)
{
    if (held == nullptr)
        return;
    for (struct held_request *at = LIST_FIRST(&held->requests), *next; at != nullptr; at = next) {
        next = LIST_NEXT(at, link);
        request_free(at);
    }
    free(held);
}
