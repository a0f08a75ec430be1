// Events whose messages for single payout addresses are still to be written. A message costs about
// 10 us and an event can concern thousands of addresses, so the caller takes a part in each turn.
//
// The backlog is empty or pending: backlog_add fills it, and backlog_take empties it, the oldest
// event first. It exists only in memory. While it is pending, notify.c therefore pauses the
// detectors, starts no delivery from its timer, and does not save which events it has reported.
// After a crash, the detectors find those events again.
//
// Invariant: each event in it has at least one fact left. Its facts are grouped by address before
// the first ones are taken, so that an owner gets one message for each event.
#ifndef SHOAL_NODE_NOTIFY_MESSAGES_BACKLOG_H
#define SHOAL_NODE_NOTIFY_MESSAGES_BACKLOG_H

#include "node/notify/messages/event.h"

// Begins zeroed, and holds no memory while it is empty.
struct notify_backlog {
    struct backlog_event *first; // nullptr: it is empty
};

// Keeps the kind, the time and the facts, if any of them has a payout address. For an event with
// folded facts (digest.h), it keeps only their source.
void backlog_add(struct notify_backlog *backlog, const struct notify_event *event);

struct backlog_readers {
    notify_happened *fact;    // gets each fact alone, when it is grouped
    notify_happened *address; // gets the facts of one event about one address, as a digest
    void *context;
};
// Removes the facts of up to this many addresses, those of the oldest event first. It returns early
// once it has grouped or removed BACKLOG_FACTS_AT_ONCE facts.
#define BACKLOG_FACTS_AT_ONCE 1024
void backlog_take(struct notify_backlog *backlog, size_t addresses_max,
                  const struct backlog_readers *readers);

#endif
