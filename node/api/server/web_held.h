// Requests of the HTTP API that may need several turns of the loop: documents and their changes.
// Keeps each until it is answered or its client has left; a document_queue decides when it
// continues. Created by web_server.c.
#ifndef SHOAL_NODE_API_SERVER_WEB_HELD_H
#define SHOAL_NODE_API_SERVER_WEB_HELD_H

#include "node/api/documents/queue.h"

struct http_server;
struct web_held;

// The work on one request.
struct web_task {
    // One attempt. Fills the reply, or leaves it unchanged and returns false to be called again.
    // After a reply with has_parts, each further one is the next part, or a problem that ends them.
    bool (*fill)(void *state, struct document_progress *progress, struct http_reply *reply);
    void (*free)(void *state);
    void *state;
    struct document_queue *queue; // where the request waits between attempts
};

struct web_held *web_held_new(void);
// Drops the waiting requests. Call it before their queues are freed.
void web_held_free(struct web_held *held);
// Sets the server that sends the answers to held requests.
void web_held_serve(struct web_held *held, struct http_server *server);
// Makes the first attempt, and holds the request if it needs more. Takes over task->state.
void web_held_answer(struct web_held *held, const struct web_task *task,
                     const struct api_call *call, struct http_reply *reply);
// As http_part_sent, and for a waiting request whose client has left. Ignores other tickets.
void web_held_continue(struct web_held *held, uint64_t ticket, bool wants_more);

#endif
