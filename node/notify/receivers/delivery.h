// Delivery to one receiver: takes its messages from the outbox, formats and sends them, and records
// the answers. notify_receivers.c lists them, and notify_dispatch.c chooses their messages.
//
// The queue (outbox.h) holds the state of sending. What the operator sees follows from the queue's
// last answer, and is not stored:
//
//   working -> failing  An answer other than "delivered". One deferral of up to a minute is usual
//                       at a rate limit, and does not count.
//   failing -> working  The receiver accepts a message, or the node restarts.
//   invalid             The text names no valid receiver. It has no sender, gets no messages, and
//                       is shown as failing until it is removed.
//
// Invariants:
//
//   - Each outbox_take is followed by exactly one outbox_answered, also if the sender cannot start,
//     unless the receiver is freed first. Its message then still waits.
//   - A program gets a message only once that is on disk, or after the disk has had five seconds.
//   - `text` contains secrets. Logs and documents get only the name of delivery_describe.
#ifndef SHOAL_NODE_NOTIFY_RECEIVERS_DELIVERY_H
#define SHOAL_NODE_NOTIFY_RECEIVERS_DELIVERY_H

#include "node/base/error.h"
#include "node/config/config.h"
#include "node/notify/options.h"
#include "node/notify/receivers/row.h"
#include "node/notify/receivers/roster.h"
#include "node/notify/receivers/sender.h"

// What all receivers share.
struct delivery_means {
    const struct notify_options *options;
    struct http_client *client;
    struct outbox *outbox;
    const struct config *config; // nullptr before notify_configure
    uint64_t saved;              // store sequence number that covers the latest messages
    struct mono_time saved_at;
};

struct notify_delivery {
    const struct delivery_means *means;
    char text[CONFIG_TEXT_SIZE]; // as the operator wrote it
    char id[NOTIFY_ID_SIZE];     // hash of that text
    struct receiver receiver;
    bool is_configured;   // set in the configuration file, not in the dashboard
    struct script payout; // address filter; size 0: all messages, or each owner's
    struct outbox_queue queue;
    struct roster_member member;
    struct sender *sender; // nullptr if the text is invalid; queue.answer then has the reason
    int64_t answers;
    struct mono_time full_log_again_at;
};

void delivery_id_of(const char *text, char id[NOTIFY_ID_SIZE]);
// Checks that the text is a valid receiver for this pool. If not, `problem` gets a sentence.
bool delivery_check(const struct pool *pool, const char *text, struct error *problem);
// An invalid text gives a receiver that fails, so that the operator sees it. means is borrowed.
struct notify_delivery *delivery_new(const struct delivery_means *means, const char *text);
// The receiver of the key notify-program.
struct notify_delivery *delivery_new_program(const struct delivery_means *means, const char *path);
// Waits at most wait_ms for the thread of a mail or program.
void delivery_free(struct notify_delivery *to, int64_t wait_ms);

bool delivery_is_for_owners(const struct notify_delivery *to);
// topic: overrides the receiver's topic; "" for none.
void delivery_add(struct notify_delivery *to, const char *topic,
                  const struct notify_message *message);
// Sends the next message, if one is due.
void delivery_send(struct notify_delivery *to, struct now now);
// Sends this test message before all others, without the pause after a failure.
void delivery_test(struct notify_delivery *to, const struct notify_message *message,
                   struct now now);

// True from a failure until the receiver accepts a message.
bool delivery_is_failing(const struct notify_delivery *to);
// A name without secrets.
void delivery_describe(const struct notify_delivery *to, char out[RECEIVER_NAME_SIZE]);
// The failure in a sentence, and what to do.
void delivery_explain(const struct notify_delivery *to, struct notify_failure *failure);
// Puts a row of notify_receiver_schema.
void delivery_put(const struct notify_delivery *to, struct sink *sink);

#endif
