// Sends a formatted message to one receiver, without blocking the loop: HTTP by libcurl's
// asynchronous client, a mail or a program on a thread of its own. It never retries.
//
//   idle -> busy  sender_start returns true.
//   busy -> idle  The receiver answers, or the time is over: 20 s for HTTP, 30 s for a program and
//                 60 s for a mail. The sender is idle when it calls `answered`, so that callback
//                 may start the next message.
//
// Invariants:
//
//   - The caller starts a message only while the sender is idle.
//   - Each start gets exactly one answer, in a later turn of the loop, and none after sender_free.
//   - A thread uses only its own copy of the receiver and the text, so it may outlive the sender.
//     One that hangs is reported as a time-out after two minutes, and starts fail until it ends.
#ifndef SHOAL_NODE_NOTIFY_RECEIVERS_SENDER_H
#define SHOAL_NODE_NOTIFY_RECEIVERS_SENDER_H

#include "node/config/values/receiver.h"
#include "node/io/http/client.h"
#include "node/notify/receivers/outbox.h"

struct sender;

// Called once, in a later turn of the loop.
typedef void sender_answered(void *context, const struct outbox_answer *answer);

// receiver and client are borrowed.
struct sender *sender_new(struct http_client *client, const struct receiver *receiver,
                          sender_answered *answered, void *context);
// Makes a running mail or program end soon, before sender_free waits for it. nullptr is allowed.
void sender_cancel(struct sender *sender);
// Ends a running request without an answer; waits at most wait_ms for the thread of a mail. nullptr
// is allowed.
void sender_free(struct sender *sender, int64_t wait_ms);
// Takes over the content of `body`. False if it cannot start; no answer follows then.
bool sender_start(struct sender *sender, struct buffer *body);

#endif
