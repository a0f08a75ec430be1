// The requests whose documents wait for data from the disk or have steps left (FOUND_LATER), from
// the HTTP API and the control socket alike. Made by node.c; web_changes.c has a second queue.
//
// A turn of the loop repeats one request, so their number does not delay miners. The first request
// is repeated until it has its answer: the store keeps few fetched records, and many documents at
// once would evict each other's records. Signed-in clients come before the public.
#ifndef SHOAL_NODE_API_DOCUMENTS_QUEUE_H
#define SHOAL_NODE_API_DOCUMENTS_QUEUE_H

#include <sys/queue.h>
#include "node/api/documents/document.h"

// Limit on queued requests without credentials. The number of connections limits the others.
#define DOCUMENT_QUEUE_PUBLIC_MAX 128

// A waiting request, in memory of its owner. It is out of the queue during both callbacks.
struct document_wait {
    // Writes the document again and answers. False if another attempt is needed.
    bool (*repeat)(void *context);
    // Answers with the problem.
    void (*refuse)(void *context, const struct api_problem *problem);
    void *context;
    enum api_role role;
    struct document_progress progress; // kept between attempts; the owner clears it

    // Private
    TAILQ_ENTRY(document_wait) link;
    struct mono_time until;
    bool is_queued;
};

struct document_queue;

struct document_queue *document_queue_new(struct net_loop *loop, const struct store *store);
// All requests must have been removed.
void document_queue_free(struct document_queue *queue);

// Adds a request whose first attempt returned FOUND_LATER. One of its callbacks answers it in a
// later turn, after DOCUMENT_WAIT_MS at the latest. False with the problem if the queue is full.
bool document_queue_add(struct document_queue *queue, struct document_wait *wait,
                        struct api_problem *problem);
// For a client that has left. Does nothing if the request is not queued.
void document_queue_remove(struct document_queue *queue, struct document_wait *wait);
// Call it when the store has woken the loop.
void document_queue_wake(struct document_queue *queue);
// Call it when the node stops. A request that needs yet another attempt is then refused.
void document_queue_stop(struct document_queue *queue);

#endif
