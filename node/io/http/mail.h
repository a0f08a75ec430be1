// Sends one mail by SMTP (libcurl). Blocks until the server has answered, so run it on a thread of
// its own (lane.h). The caller writes the whole message with its headers.
#ifndef SHOAL_NODE_IO_HTTP_MAIL_H
#define SHOAL_NODE_IO_HTTP_MAIL_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define MAIL_ANSWER_SIZE 256

struct mail {
    const char *url;  // smtp://HOST[:PORT] or smtps://HOST[:PORT], without user and password
    const char *user; // "": no authentication
    const char *password;
    const char *from, *to; // plain addresses
    const char *text;      // headers, empty line and body; lines end with CRLF
    size_t size;
    int64_t timeout_ms;              // for everything, including resolving the host name
    const atomic_bool *is_cancelled; // set by another thread: ends the call within a second
};

// True if the server has accepted the mail. answer: the last line of the server, or why there was
// none. status: its code, 0 for none. A password is sent only over TLS, or to this machine.
bool mail_send(const struct mail *mail, char answer[MAIL_ANSWER_SIZE], int *status);

#endif
