// Events whose messages for single payout addresses are still to be written. A message costs about
// 10 us and an event can concern thousands of addresses, so the caller takes a part in each turn.
#ifndef SHOAL_NODE_API_NOTIFY_BACKLOG_H
#define SHOAL_NODE_API_NOTIFY_BACKLOG_H

#include "node/api/notify/event.h"

// Begins zeroed, and holds no memory while it is empty.
struct notify_backlog {
    struct backlog_event *first; // NULL: it is empty
};

// Copies the kind, the time and the facts that have a payout address, if there are any.
void backlog_add(struct notify_backlog *backlog, const struct notify_event *event);
// Removes the facts of up to this many addresses, those of the oldest event first. Each call of
// `happened` gets all facts that one event has about one address.
void backlog_take(struct notify_backlog *backlog, size_t addresses_max, notify_happened *happened,
                  void *context);

#endif
