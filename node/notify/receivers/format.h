// A message in the form of each receiver, with its limits of length and its escapes. No I/O.
//
// webhook    JSON, described in docs/reference/events.md
// ntfy       JSON to the root of the server
// Telegram   sendMessage of the Bot API, as plain text; words that would become links are code
// Discord    execute webhook; Markdown is escaped, mentions are off
// Slack      incoming webhook, with a block of plain text
// Mattermost incoming webhook; words that would become links, mentions or markup are code
// Gotify     POST /message, with the same Markdown
// e-mail     a message of RFC 5322 in UTF-8
#ifndef SHOAL_NODE_NOTIFY_RECEIVERS_FORMAT_H
#define SHOAL_NODE_NOTIFY_RECEIVERS_FORMAT_H

#include "node/base/bytes.h"
#include "node/config/values/receiver.h"
#include "node/notify/messages/kinds.h"
#include "node/notify/messages/message.h"

struct format_options {
    const struct receiver *receiver;
    const char *topic; // for ntfy
    const char *click; // for ntfy: dashboard URL without its last slash; nullptr or "": none
    const char *pool;  // name of the pool
    const char *node;  // name of the node; nullptr: none
    uint64_t number;   // message number; unchanged when the message is resent
    struct now now;    // used to mark a delayed message as such
};

void format_message(const struct format_options *options, const struct notify_message *message,
                    struct buffer *out);

#endif
