// The latest notifications, of the whole node and of each payout address, also where no receiver
// gets them. They are kept in the store. No other I/O; the document "notified" shows them.
#ifndef SHOAL_NODE_NOTIFY_MESSAGES_HISTORY_H
#define SHOAL_NODE_NOTIFY_MESSAGES_HISTORY_H

#include "node/notify/messages/kinds.h"
#include "node/notify/messages/message.h"

// At a limit, the oldest entry is dropped.
#define HISTORY_NODE_MAX      1000
#define HISTORY_ADDRESSES_MAX 10000 // of all addresses together
#define HISTORY_GUESTS_MAX    5000  // entries about guests, together

// The members are those of struct notify_message.
struct history_entry {
    uint64_t number; // rises with each entry
    const struct notify_kind *kind;
    struct wall_time at, since, until;
    char title[MESSAGE_TITLE_SIZE];
    char text[MESSAGE_TEXT_SIZE];
    char code[MESSAGE_CODE_SIZE];
    bool is_guest;
    size_t private_size;
};

struct notify_history;

// Loads the entries of earlier runs. store is borrowed. nullptr if it cannot be read.
struct notify_history *history_new(struct store *store);
void history_free(struct notify_history *history); // nullptr is allowed
// payout: the address that the message was written for; nullptr: the whole node.
void history_add(struct notify_history *history, const struct script *payout,
                 const struct notify_message *message);

// Return false to stop.
typedef bool history_seen(void *visitor, const struct history_entry *entry);
// Visits the entries of an address, or with nullptr those of the node: the newest first, and only
// those up to the number `from`.
void history_each(const struct notify_history *history, const struct script *payout, uint64_t from,
                  history_seen *seen, void *visitor);

#endif
