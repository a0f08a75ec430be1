// The client's side of a SOCKS5 handshake: CONNECT (RFC 1928) with user and password (RFC 1929).
// No I/O: proxy_dial.c sends what it returns, and passes it the proxy's bytes in any pieces. It
// keeps five bytes of an answer, and accepts at most 266 in all.
//
// SOCKS_AT_METHOD -> [SOCKS_AT_LOGIN ->] SOCKS_AT_REPLY; a result other than SOCKS_MORE ends it.
#ifndef SHOAL_NODE_IO_NET_SOCKS_H
#define SHOAL_NODE_IO_NET_SOCKS_H

#include "node/base/bytes.h"

#define SOCKS_PART_SIZE    256 // size of host, user and password, with the final zero
#define SOCKS_MESSAGE_SIZE (1 + 2 * SOCKS_PART_SIZE) // the client's longest message

enum socks_step { SOCKS_AT_METHOD, SOCKS_AT_LOGIN, SOCKS_AT_REPLY };

enum socks_result {
    SOCKS_MORE,          // send the message, if there is one, and wait
    SOCKS_DONE,          // further bytes are those of the target
    SOCKS_UNREACHABLE,   // the proxy works, but does not connect to the target; see `reply`
    SOCKS_LOGIN_REFUSED, // the proxy rejects the credentials, or all offered methods
    SOCKS_MALFORMED,
};

// The caller sets the first four members and zeroes the others.
struct socks {
    char host[SOCKS_PART_SIZE]; // a name, or an IP address without brackets
    uint16_t port;              // 0: the handshake is done after the login
    char user[SOCKS_PART_SIZE], password[SOCKS_PART_SIZE]; // not empty
    enum socks_step step;
    size_t size; // bytes of the current answer received so far
    uint8_t start[5];
    uint8_t reply;
};

// Writes the first message. It offers password login and no authentication; the proxy chooses.
void socks_begin(struct buffer *out);
// Reads up to the end of one answer of the proxy, and appends the next message to `out`.
enum socks_result socks_receive(struct socks *socks, struct reader *in, struct buffer *out);
// Describes the code of a refusal: "connection refused".
const char *socks_reply_text(uint8_t reply);

#endif
