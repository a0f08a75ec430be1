// Sends one mail by SMTP (libcurl). Blocks until the server has answered, so run it on a thread of
// its own (lane.h). The caller writes the whole message with its headers.
#ifndef SHOAL_NODE_IO_HTTP_MAIL_H
#define SHOAL_NODE_IO_HTTP_MAIL_H

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include "node/io/http/client_route.h"

#define MAIL_ANSWER_SIZE 256

struct mail {
    const char *url; // smtp://HOST[:PORT] or smtps://HOST[:PORT], without user and password
    struct client_route route; // route to `url`
    const char *user;          // "": no authentication
    const char *password;
    const char *from, *to; // plain addresses
    const char *text;      // headers, empty line and body; lines end with CRLF
    size_t size;
    int64_t timeout_ms;              // from the name lookup on; QUIT may add three quarters
    const atomic_bool *is_cancelled; // set by another thread: ends the call within a second
};

struct mail_answer {
    bool is_accepted;
    int status;                  // code of the server's reply; 0: none
    bool is_after_text;          // the server had accepted sender and recipient
    char text[MAIL_ANSWER_SIZE]; // the first line of that reply, or why there was none
};

// A password goes only to this machine, or over TLS with a checked certificate. Where smtp:// does
// not need TLS, STARTTLS is used if the server offers it, with any certificate (RFC 7435).
struct mail_answer mail_send(const struct mail *mail);
// Updates the answer with the next line of the server, as mail_send does. No I/O.
void mail_note_reply(struct mail_answer *answer, const char *line, size_t size);

#endif
