// Remembers the receivers over a restart, and passes the waiting messages of a removed receiver to
// the one that replaces it. A corrected token gives a receiver another id, so a correction is such
// a replacement.
//
// The replacement, or *heir*, has the same kind and audience, and was added too late to get those
// messages itself. It may be added before the removal, or up to a week after it.
#ifndef SHOAL_NODE_NOTIFY_RECEIVERS_ROSTER_H
#define SHOAL_NODE_NOTIFY_RECEIVERS_ROSTER_H

#include "node/notify/receivers/outbox.h"

#define ROSTER_KEEP_MS (INT64_C(7) * 24 * 3600 * 1000)

struct roster_member {
    struct outbox_queue *queue;
    struct receiver_id group; // hash of kind and audience
    struct receiver_id
        place; // hash of host, topic, chat or mail address; an equal one is preferred
};

struct roster;

// All are borrowed. nullptr if the store cannot be read.
struct roster *roster_new(struct store *store, struct outbox *outbox,
                          const struct book_clock *clock);
void roster_free(struct roster *roster); // nullptr is allowed

struct roster_change {
    size_t orphaned; // receivers that are gone now, and whose messages wait for an heir
    size_t dropped;  // messages for which no heir was found
};

// To be called with all receivers after each change, and now and then for the time limit.
struct roster_change roster_update(struct roster *roster, const struct roster_member *members,
                                   size_t count, struct now now);

#endif
