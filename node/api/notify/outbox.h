// Messages that wait for their receivers: a bounded queue for each, kept in the store until the
// receiver has accepted the message or it expires. Decides when to try again. No other I/O.
//
// A crash between delivery and the next commit repeats a message; its number stays the same.
#ifndef SHOAL_NODE_API_NOTIFY_OUTBOX_H
#define SHOAL_NODE_API_NOTIFY_OUTBOX_H

#include "node/api/notify/message.h"
#include "sharechain/store.h"

#define OUTBOX_QUEUE_MAX  64   // messages for one receiver; at the limit the oldest is dropped
#define OUTBOX_TOPICS_MAX 4096 // the same for a server with a topic for each address of the node
#define OUTBOX_LIFE_MS    (INT64_C(24) * 3600 * 1000)

// Identifies a receiver over a restart.
struct receiver_id {
    uint8_t bytes[8];
};

struct waiting_message {
    uint64_t number;
    struct receiver_id receiver;
    char topic[65]; // instead of the receiver's own; "" for none
    struct notify_message message;
};

enum outbox_result {
    OUTBOX_DELIVERED,
    OUTBOX_REFUSED, // this message will never be accepted
    OUTBOX_FAILED,  // try again later
};

// How a receiver answered the last message.
struct outbox_answer {
    enum outbox_result result;
    struct wall_time at; // 0: never
    char text[200];
};

// The queue of one receiver.
struct outbox_queue {
    struct receiver_id id;
    size_t waiting_max;
    size_t waiting;
    bool is_sending;
    unsigned failures; // in a row
    struct mono_time next_at;
    struct outbox_answer answer;
};

struct outbox;

// Loads the messages of the last run. store is borrowed and may be NULL.
struct outbox *outbox_new(struct store *store);
void outbox_free(struct outbox *outbox);
void outbox_add(struct outbox *outbox, struct outbox_queue *queue, const char *topic,
                const struct notify_message *message);
// Counts the messages of a queue that is new to this run.
void outbox_open_queue(const struct outbox *outbox, struct outbox_queue *queue);
// The oldest message, if the queue may send now; else NULL. outbox_answered must follow.
const struct waiting_message *outbox_take(const struct outbox *outbox, struct outbox_queue *queue,
                                          struct now now);
// wait_ms: what the receiver asks for; 0: nothing.
void outbox_answered(struct outbox *outbox, struct outbox_queue *queue,
                     const struct outbox_answer *answer, int64_t wait_ms, struct now now);
// Removes expired messages and those of receivers that no queue has.
void outbox_clean(struct outbox *outbox, struct outbox_queue *const *queues, size_t queues_count,
                  struct now now);

#endif
