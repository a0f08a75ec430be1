// The texts of notifications: short, for the screen of a phone. A title says what happened, the
// text since when and what to do. Names of workers come from miners, so control characters and
// invisible ones are removed; each receiver escapes the rest (format.h).
#ifndef SHOAL_NODE_API_NOTIFY_MESSAGE_H
#define SHOAL_NODE_API_NOTIFY_MESSAGE_H

#include "node/api/notify/event.h"
#include "node/api/notify/source.h"

#define MESSAGE_TITLE_SIZE   200
#define MESSAGE_TEXT_SIZE    1500
#define MESSAGE_WORKERS_MAX  100
#define MESSAGE_WORKERS_SIZE (MESSAGE_WORKERS_MAX * NOTIFY_NAME_SIZE + 1)

enum message_level { MESSAGE_BAD, MESSAGE_GOOD, MESSAGE_INFO };

struct notify_message {
    enum notify_kind kind;
    struct wall_time at;
    char title[MESSAGE_TITLE_SIZE];
    char text[MESSAGE_TEXT_SIZE];
    char address[96]; // if it is about one payout address; else ""
    char code[24];    // of a problem
    uint64_t workers_count;
    uint64_t sats; // of payments and blocks
    int64_t height;
    // Names of the first workers, each followed by a newline. Last, because most of it is unused.
    char workers[MESSAGE_WORKERS_SIZE];
};

const char *message_event_text(enum notify_kind kind); // "worker_away"
enum message_level message_level(enum notify_kind kind);

// Writes the message for one audience. payout: only what concerns this address; NULL: everything.
// False if that is nothing.
bool message_make(const struct notify_event *event, const struct notify_source *source,
                  const struct script *payout, struct notify_message *message);

typedef void message_made(void *context, const struct script *payout,
                          const struct notify_message *message);
// Writes one message for each payout address of the event.
void message_make_each(const struct notify_event *event, const struct notify_source *source,
                       message_made *made, void *context);

#endif
