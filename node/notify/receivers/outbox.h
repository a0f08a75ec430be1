// The outbox: messages that wait for their receivers, with a bounded queue for each receiver. It
// chooses the next message and the time to send it; delivery.h sends it and brings the answer. The
// only I/O is the store, which keeps the messages over a restart.
//
// States of a queue (enum outbox_state):
//
//   READY    -> SENDING  outbox_take, if a message waits and `next_at` has come.
//   SENDING  -> READY    outbox_answered. A delivered or refused message leaves the queue. After
//                        any other answer it stays, and the next attempt follows after 5 s, which
//                        doubles up to 30 min. A time that the receiver names replaces that pause.
//   SENDING  -> STOPPED  outbox_answered with OUTBOX_GONE. The messages stay, and more may arrive.
//   STOPPED  -> READY    outbox_hasten, for the operator's test message.
//
// Some refusals (OUTBOX_DISPUTED) do not say whether the message or the receiver's account is at
// fault. Dropping the message could lose an alarm, and keeping it could block the queue for ever.
// The queue finds out by sending another message, the probe (enum outbox_dispute):
//
//   UNPROVEN -> PROBING   A message is disputed and another one waits, which goes next.
//   any      -> PROVEN    A message is delivered, so the account works.
//   PROVEN   -> UNPROVEN  The disputed message is refused again. It is at fault, and is dropped.
//   any      -> UNPROVEN  Any other answer. If a probe fails, the next one is another message.
//
// Messages go out by rank: tests, then troubles and their ends, then blocks and payments, then all
// others. Within a rank the oldest goes first; only a probe overtakes. Messages about guests follow
// all others, in the same order, so they are also dropped first. A message about a payment is
// passed over until it is on the disk.
//
// Invariants:
//
//   - A queue has at most one message under way, and that message stays until its answer.
//   - A message leaves the outbox only if it is delivered, if it is at fault itself, if its
//     queue is full, if its receiver is removed (roster.h), or if the summary of a restore replaces
//     it. A receiver's failure drops none.
//   - Numbers rise with each message, and `waiting` counts the messages with the queue's id.
//   - Only messages are stored, so each queue is READY and UNPROVEN after a start. A crash between
//     a delivery and the next commit repeats the message, with the same number.
#ifndef SHOAL_NODE_NOTIFY_RECEIVERS_OUTBOX_H
#define SHOAL_NODE_NOTIFY_RECEIVERS_OUTBOX_H

#include "node/notify/messages/kinds.h"
#include "node/notify/messages/message.h"

// Messages for one receiver. At the limit, the oldest one of the last rank is dropped.
#define OUTBOX_QUEUE_MAX 256
// The limit for a server with a topic for each address of the node: each may have a payment of both
// coins, a summary and an alarm at once.
#define OUTBOX_TOPICS_MAX  16384
#define OUTBOX_PROGRAM_MAX 16384 // the limit for a program, which gets a message per worker

#define OUTBOX_RANKS 7

// Identifies a receiver, also after a restart.
struct receiver_id {
    uint8_t bytes[8];
};

// Only one is valid at a time: any call that finds, takes or moves messages overwrites it.
struct waiting_message {
    uint64_t number;
    struct receiver_id receiver;
    char topic[65]; // overrides the receiver's topic; "" for none
    struct notify_message message;
};

enum outbox_result {
    OUTBOX_DELIVERED,
    OUTBOX_REFUSED,  // this message will never be accepted
    OUTBOX_DISPUTED, // refused, but the receiver's account or chat may be the cause
    OUTBOX_DEFERRED, // a rate limit, or a new address: the next attempt should succeed
    OUTBOX_FAILED,   // try again later
    OUTBOX_GONE,     // the receiver forbids further attempts; only outbox_hasten makes one
};

// How a receiver answered the last message.
struct outbox_answer {
    enum outbox_result result;
    struct wall_time at; // 0: never
    int64_t wait_ms;     // what the receiver asks for; 0: nothing
    int64_t moved_to;    // new id of a Telegram chat; 0: none
    char text[256];
};

enum outbox_state { OUTBOX_READY, OUTBOX_SENDING, OUTBOX_STOPPED };
enum outbox_dispute { OUTBOX_UNPROVEN, OUTBOX_PROBING, OUTBOX_PROVEN };

// The queue of one receiver. Its owner sets the first four members and zeroes the others.
struct outbox_queue {
    struct receiver_id id;
    size_t waiting_max;
    int64_t pause_ms; // between two messages
    bool keeps_order; // all messages but tests have one rank

    enum outbox_state state;
    size_t waiting;
    uint64_t rank_from[OUTBOX_RANKS]; // no message of that rank has a lower number
    uint64_t dropped;                 // messages since the start
    uint64_t sending;                 // number of the message that awaits its answer; 0: none
    unsigned failures;                // in a row
    bool has_only_guests; // only messages about guests have waited since the last attempt began
    struct mono_time next_at;
    bool has_delivered; // the last attempt of this process has succeeded
    struct outbox_answer answer;
    struct {
        enum outbox_dispute state;
        uint64_t number; // of the disputed message; 0: none
        uint64_t probe;  // the last message that was tried in its place
    } dispute;
};

struct outbox;

// Loads the messages of the last run. store is borrowed. nullptr if the store cannot be read.
struct outbox *outbox_new(struct store *store);
void outbox_free(struct outbox *outbox);
// Stores a copy of the message. If the queue is then too long, its least urgent message is dropped.
void outbox_add(struct outbox *outbox, struct outbox_queue *queue, const char *topic,
                const struct notify_message *message);
// Counts the messages of a queue that is new to this run.
void outbox_open_queue(const struct outbox *outbox, struct outbox_queue *queue);
// Drops the messages for which the function returns true. Call it before any queue is open.
void outbox_withdraw(struct outbox *outbox,
                     bool (*is_withdrawn)(void *context, const struct notify_message *message),
                     void *context);
// The most urgent message; nullptr: none.
const struct waiting_message *outbox_find_first(const struct outbox *outbox,
                                                const struct outbox_queue *queue);
// The next message, if the queue may send now; else nullptr. outbox_answered must follow.
const struct waiting_message *outbox_take(const struct outbox *outbox, struct outbox_queue *queue,
                                          struct now now);
// Takes the answer to the message of outbox_take, and sets the time of the next attempt.
void outbox_answered(struct outbox *outbox, struct outbox_queue *queue,
                     const struct outbox_answer *answer, struct now now);
// Ends the pause after a failure, and resumes a stopped queue. The most urgent message goes next.
void outbox_hasten(struct outbox_queue *queue, struct now now);

// For roster.h, about receivers that have no queue any more.

// All messages so far have at most this number, all later ones a higher one.
uint64_t outbox_last_number(const struct outbox *outbox);
// The number of the receiver's oldest message; 0: it has none.
uint64_t outbox_oldest_number(const struct outbox *outbox, struct receiver_id id);
// Moves the receiver's messages up to this number to another queue, and drops its later ones.
void outbox_pass(struct outbox *outbox, struct receiver_id id, uint64_t number_max,
                 struct outbox_queue *heir);
// Drops the messages of all receivers but these. Returns their number.
size_t outbox_keep(struct outbox *outbox, const struct receiver_id *ids, size_t count);

#endif
