// What the answer of a receiver means, and its text for people. No I/O.
//
// The chats and ntfy answer 400 to a wrong message and to a wrong chat, channel, hook or topic.
// Mail servers refuse accounts and exhausted quotas even after they have received the text. Such a
// refusal is disputed (outbox.h). Only a webhook or a program states that the message is at fault,
// as docs/reference/events.md defines.
#ifndef SHOAL_NODE_NOTIFY_RECEIVERS_ANSWER_H
#define SHOAL_NODE_NOTIFY_RECEIVERS_ANSWER_H

#include "node/notify/receivers/outbox.h"
#include "node/config/values/receiver.h"
#include "node/io/http/client.h"
#include "node/io/http/mail.h"

struct outbox_answer answer_of_http(enum receiver_kind kind, const struct http_answer *http);
struct outbox_answer answer_of_mail(const struct mail_answer *mail);
// Interprets the result of program_run.
struct outbox_answer answer_of_program(int status, const char *text);
// Appends foreign text, without what a terminal or a browser would interpret or hide.
void answer_append(struct outbox_answer *answer, const char *text);

#endif
