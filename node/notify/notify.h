// Notifications: tells operators and owners of miners what happened, on their phones or by mail.
// docs/guides/notifications.md is the manual.
//
//   kinds           the table of what can be reported, with the texts
//   detectors       find events, in the answers of node/view
//   paid_marks      remember the blocks whose finds and payments were reported
//   state           stores what the detectors have reported
//   compose, draft  make the message of an event for each audience
//   history         keeps the latest messages for the dashboard
//   outbox          keeps and repeats messages, also over a restart
//   roster          passes waiting messages to a corrected receiver
//   delivery        one receiver, with format, sender and answer
//
// Only operators choose receivers, in the configuration or by the actions notifications/*. What
// visitors type never reaches this module: owners subscribe to a topic that the node derives.
#ifndef SHOAL_NODE_NOTIFY_NOTIFY_H
#define SHOAL_NODE_NOTIFY_NOTIFY_H

#include "node/base/error.h"
#include "node/event.h"
#include "node/config/config.h"
#include "node/notify/messages/event.h"
#include "node/notify/options.h"
#include "node/notify/receivers/row.h"

struct notify;

// Room for the configured receivers, and as many again that operators have added before.
#define NOTIFY_RECEIVERS_MAX (2 * CONFIG_NOTIFY_MAX + 1)

// All pointers are borrowed. nullptr if the system lacks resources, or if the store cannot be read.
struct notify *notify_new(const struct notify_options *options, struct error *error);
void notify_free(struct notify *notify); // nullptr is allowed
// Call it when the node begins to stop, before it disconnects its miners. The next start may be in
// another pool, so collected news becomes messages now, and the workers to await are saved.
void notify_stop(struct notify *notify);
// Applies the keys `notify`, `notify-program` and `notify-away`. config stays borrowed, for the
// dashboard's address, the node's name and the secret of topics.
void notify_configure(struct notify *notify, const struct config *config);

// Receivers added by operators, which are saved. The text is that of the key `notify`. If the check
// fails, `problem` gets a sentence.
bool notify_check(const struct notify *notify, const char *text, struct error *problem);
bool notify_add(struct notify *notify, const char *text, char id[NOTIFY_ID_SIZE]);
// False if there is none with this id, or if it is set in the configuration.
bool notify_can_remove(const struct notify *notify, const char *id);
void notify_remove(struct notify *notify, const char *id);
bool notify_has(const struct notify *notify, const char *id);
// Sends a test message at once. Returns the number of answers so far, so that the next one can be
// recognised; -1: no receiver has this id.
int64_t notify_test(struct notify *notify, const char *id);

// Sends a replaced chain or a deep fork to the operator's receivers. A refused block or a new
// result of the self-check brings the next look for problems forward.
void notify_apply(struct notify *notify, const struct event *event);

const struct notify_history *notify_history(const struct notify *notify);

struct notify_totals {
    size_t failing;   // receivers
    size_t waiting;   // messages
    uint64_t dropped; // messages since the start
};
struct notify_totals notify_totals(const struct notify *notify);

// The i-th receiver that fails. False past the last.
bool notify_find_failure(const struct notify *notify, size_t i, struct notify_failure *failure);

// Puts a row of notify_receiver_schema for each receiver.
void notify_put_receivers(const struct notify *notify, struct sink *sink);
// The page of ntfy with the messages of a payout address. False if the operator offers none.
bool notify_owner_url(const struct notify *notify, const struct script *payout, char out[600]);
#define NOTIFY_SECRET_SIZE 32
// The secret of these topics: the configured one, else the node's own. The caller wipes it.
void notify_copy_secret(const struct notify *notify, uint8_t out[NOTIFY_SECRET_SIZE]);

#endif
