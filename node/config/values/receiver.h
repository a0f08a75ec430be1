// Syntax of the receivers of notifications: what an operator writes as `notify`, in the file or in
// the dashboard. Used by the table of keys and by node/notify. Does not resolve or connect.
//
// - https://ntfy.sh/TOPIC, or ntfy://[USER:PASSWORD@]HOST/TOPIC for other servers of ntfy
// - telegram://TOKEN/CHAT, or telegram://TOKEN/CHAT/TOPIC
// - https://discord.com/api/webhooks/ID/TOKEN
// - https://hooks.slack.com/services/TEAM/ID/TOKEN
// - https://HOST/hooks/ID for Mattermost, and https://HOST/message?token=TOKEN for Gotify
// - smtps://USER:PASSWORD@HOST/TO for mail, or smtp:// with STARTTLS
// - https://HOST/PATH: a webhook, as any other URL
//
// An address or the word "owners" can stand before the URL (see struct receiver).
#ifndef SHOAL_NODE_CONFIG_VALUES_RECEIVER_H
#define SHOAL_NODE_CONFIG_VALUES_RECEIVER_H

#include <stdint.h>
#include "node/base/error.h"

enum receiver_kind {
    RECEIVER_WEBHOOK,
    RECEIVER_NTFY,
    RECEIVER_TELEGRAM,
    RECEIVER_DISCORD,
    RECEIVER_SLACK,
    RECEIVER_MATTERMOST,
    RECEIVER_GOTIFY,
    RECEIVER_MAIL,
    RECEIVER_PROGRAM, // set by notify-program, with its path as `url`; never parsed from text
};
const char *receiver_kind_text(enum receiver_kind kind); // "webhook"

#define RECEIVER_PART_SIZE 256
#define RECEIVER_NAME_SIZE 320

struct receiver {
    enum receiver_kind kind;
    // "": all notifications of the node. A payout address: those of its miners. RECEIVER_OWNERS: an
    // ntfy server, on which each payout address has a topic of its own.
    char audience[96];
    char url[512]; // without user and password; may still contain a secret
    char user[RECEIVER_PART_SIZE], password[RECEIVER_PART_SIZE];
    char to[RECEIVER_PART_SIZE];   // topic, chat or mail address; "" for the others
    char from[RECEIVER_PART_SIZE]; // sender of mails
    uint32_t thread;               // topic in a Telegram group; 0: none
    // For ntfy only: URLs without a trailing slash; "" for none.
    char click[RECEIVER_PART_SIZE];      // the dashboard, which a tap on a message opens
    char public_url[RECEIVER_PART_SIZE]; // the server as owners reach it
};
#define RECEIVER_OWNERS "owners"

#define RECEIVER_RANGE                                                                             \
    "a URL such as https://ntfy.sh/TOPIC, telegram://TOKEN/CHAT, a webhook of Discord, Slack or "  \
    "Mattermost, https://HOST/message?token=TOKEN for Gotify, "                                    \
    "smtps://USER:PASSWORD@HOST/TO or https://HOST/PATH"

// False with the reason, which does not repeat the text: "has no topic". Its code may be
// ERROR_ONCE_ACCEPTED.
bool receiver_parse(const char *text, struct receiver *receiver, struct error *error);
// A name without secrets: "ntfy, ntfy.sh", "Telegram, chat 1234", "e-mail, ana@example.org".
void receiver_describe(const struct receiver *receiver, char out[RECEIVER_NAME_SIZE]);

#endif
