// Makes the messages of an event, one for each audience: selects the facts that the audience may
// see, and lets the kind of the event write title and text. No I/O.
#ifndef SHOAL_NODE_NOTIFY_MESSAGE_H
#define SHOAL_NODE_NOTIFY_MESSAGE_H

#include "node/notify/event.h"
#include "node/notify/kinds.h"

#define MESSAGE_TITLE_SIZE   200
#define MESSAGE_TEXT_SIZE    1500
#define MESSAGE_CODE_SIZE    24
#define MESSAGE_WORKERS_MAX  100
#define MESSAGE_WORKERS_SIZE (MESSAGE_WORKERS_MAX * NOTIFY_NAME_SIZE + 1)

struct notify_message {
    const struct notify_kind *kind;
    struct wall_time at;
    // Of a trouble of workers or a problem: its beginning and its end. 0: none.
    struct wall_time since, until;
    char title[MESSAGE_TITLE_SIZE];
    char text[MESSAGE_TEXT_SIZE];
    char address[96];             // if it is about one payout address; else ""
    char code[MESSAGE_CODE_SIZE]; // of a problem
    uint64_t workers_count;
    uint64_t sats; // of payments and blocks
    char coin[12]; // of that amount
    int64_t height;
    char device[IP_TEXT_SIZE]; // for a program: the address of the worker's machine; else ""
    // Names of the first workers, each followed by a newline. Last, because most of it is unused.
    char workers[MESSAGE_WORKERS_SIZE];
};

// Writes the message for one audience. payout: only what concerns this address; NULL: everything.
// False if that is nothing.
bool message_make(const struct notify_event *event, const struct notify_source *source,
                  const struct script *payout, struct notify_message *message);

typedef void message_made(void *context, const struct script *payout,
                          const struct notify_message *message);
// Writes one message for each worker of the event, so that none is left out of a long list, and one
// for an event of another subject.
void message_make_for_program(const struct notify_event *event, const struct notify_source *source,
                              message_made *made, void *context);

#endif
