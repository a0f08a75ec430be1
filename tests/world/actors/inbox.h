// A receiver of notifications in a world. It answers HTTP at the ports 80 and 443 of its host, as a
// webhook, ntfy, Telegram or Discord does, and takes the mail for that host. It keeps what it
// accepts:
//
//     struct inbox *hook = inbox_new(world, "hook");
//     shoal_configure(node, "notify = http://hook/shoal");
//     world_until(world, inbox_count(hook, "worker_away") == 1, HOUR);
#ifndef SHOAL_TESTS_WORLD_ACTORS_INBOX_H
#define SHOAL_TESTS_WORLD_ACTORS_INBOX_H

#include "node/io/http/mail.h"
#include "node/io/net/program.h"
#include "tests/world/document.h"

enum inbox_mode {
    INBOX_ACCEPTS,
    INBOX_FAILS,   // temporary failure: status 500, or 451 for a mail
    INBOX_REFUSES, // status 400, or 550; a program exits with 65
    INBOX_HANGS,   // never answers a request; a mail times out at once
    INBOX_LOSES,   // accepts the message, but its answer is lost
};

struct inbox_refusal {
    int status;         // of HTTP or SMTP
    const char *text;   // the body, or the line of the mail server
    bool is_after_text; // a mail is refused only after its text was sent
    // Only messages whose JSON (see below) contains this text; nullptr: all.
    const char *only;
};

struct inbox;

struct inbox *inbox_new(struct world *world, const char *host);
void inbox_set(struct inbox *inbox, enum inbox_mode mode);
// Until the next inbox_set. The texts are borrowed.
void inbox_refuse(struct inbox *inbox, struct inbox_refusal refusal);
// Sets a function that runs in place of the program and returns its exit status.
typedef int inbox_program(void *context, struct bytes_view input, char answer[PROGRAM_ANSWER_SIZE]);
void inbox_set_program(struct inbox *inbox, inbox_program *program, void *context);
// All requests and mails so far, accepted or not.
size_t inbox_attempts(const struct inbox *inbox);

// The accepted messages whose JSON contains the text, as an array, the oldest first.
// A request has "path", "query", "user_agent", "authorization" and "body" (as it was sent).
// A mail has "from", "to", "user", "password" and "text" (decoded).
// The run of a program has "body".
struct json_value inbox_messages(const struct inbox *inbox, const char *text);
size_t inbox_count(const struct inbox *inbox, const char *text);

// Replaces mail_send in a world.
struct mail_answer inbox_take_mail(const struct mail *mail);
// Replaces program_run in a world.
int inbox_take_input(const struct program_call *call, char answer[PROGRAM_ANSWER_SIZE]);

#endif
