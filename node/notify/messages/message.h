// A message for one audience, as compose.h makes it and the outbox and the history keep it.
#ifndef SHOAL_NODE_NOTIFY_MESSAGES_MESSAGE_H
#define SHOAL_NODE_NOTIFY_MESSAGES_MESSAGE_H

#include "node/notify/messages/event.h"

#define MESSAGE_TITLE_SIZE   200
#define MESSAGE_TEXT_SIZE    1500
#define MESSAGE_CODE_SIZE    24
#define MESSAGE_WORKERS_MAX  100
#define MESSAGE_WORKERS_SIZE (MESSAGE_WORKERS_MAX * NOTIFY_NAME_SIZE + 1)

struct notify_kind; // kinds.h

struct notify_message {
    const struct notify_kind *kind;
    struct wall_time at;
    // When the workers' trouble or the problem began and ended. 0: none.
    struct wall_time since, until;
    char title[MESSAGE_TITLE_SIZE];
    char text[MESSAGE_TEXT_SIZE];
    size_t private_size;          // trailing bytes of `text` that are hidden from visitors
    char address[96];             // if it is about one payout address; else ""
    char code[MESSAGE_CODE_SIZE]; // of a problem
    bool is_guest;                // about a guest, so it has the lowest priority
    uint64_t workers_count;
    uint64_t sats; // of payments and blocks
    char coin[12]; // of that amount
    int64_t height;
    char device[IP_TEXT_SIZE]; // for a program: the address of the worker's machine; else ""
    // Names of the first workers, each followed by a newline.
    char workers[MESSAGE_WORKERS_SIZE];
};

#endif
