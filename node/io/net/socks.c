#include "node/io/net/socks.h"
#include <stdlib.h>
#include <string.h>

enum { VERSION = 5, LOGIN_VERSION = 1, COMMAND_CONNECT = 1 };
enum { METHOD_NONE = 0, METHOD_LOGIN = 2, METHOD_REFUSED = 0xff };
enum { ADDRESS_IPV4 = 1, ADDRESS_NAME = 3, ADDRESS_IPV6 = 4 };

void socks_begin(struct buffer *out)
{
    static const uint8_t greeting[] = {VERSION, 2, METHOD_NONE, METHOD_LOGIN};
    write_bytes(out, greeting, sizeof(greeting));
}

static void write_part(struct buffer *out, const char *text)
{
    write_u8(out, (uint8_t)strlen(text));
    write_text(out, text);
}

static enum socks_result send_login(struct socks *socks, struct buffer *out)
{
    write_u8(out, LOGIN_VERSION);
    write_part(out, socks->user);
    write_part(out, socks->password);
    socks->step = SOCKS_AT_LOGIN;
    socks->size = 0;
    return SOCKS_MORE;
}

// An IP address is sent as a name, too. Tor takes a binary one for the result of a local look-up:
// it warns, and with SafeSocks it refuses.
static enum socks_result send_request(struct socks *socks, struct buffer *out)
{
    static const uint8_t start[] = {VERSION, COMMAND_CONNECT, 0, ADDRESS_NAME};
    socks->step = SOCKS_AT_REPLY;
    socks->size = 0;
    if (socks->port == 0)
        return SOCKS_DONE;
    write_bytes(out, start, sizeof(start));
    write_part(out, socks->host);
    write_u16(out, __builtin_bswap16(socks->port));
    return SOCKS_MORE;
}

static enum socks_result read_method(struct socks *socks, struct buffer *out)
{
    if (socks->start[0] != VERSION)
        return SOCKS_MALFORMED;
    if (socks->size < 2)
        return SOCKS_MORE;
    if (socks->start[1] == METHOD_NONE)
        return send_request(socks, out);
    if (socks->start[1] == METHOD_LOGIN)
        return send_login(socks, out);
    return socks->start[1] == METHOD_REFUSED ? SOCKS_LOGIN_REFUSED : SOCKS_MALFORMED;
}

// Some proxies begin this answer with 5 instead of 1, so the version is not checked.
static enum socks_result read_login(struct socks *socks, struct buffer *out)
{
    if (socks->size < 2)
        return SOCKS_MORE;
    return socks->start[1] == 0 ? send_request(socks, out) : SOCKS_LOGIN_REFUSED;
}

// The reply ends with the proxy's own address and port, which are skipped.
static enum socks_result read_reply(struct socks *socks)
{
    if (socks->start[0] != VERSION)
        return SOCKS_MALFORMED;
    socks->reply = socks->size < 2 ? 0 : socks->start[1];
    if (socks->reply != 0)
        return SOCKS_UNREACHABLE;
    if (socks->size < sizeof(socks->start))
        return SOCKS_MORE;
    uint8_t kind = socks->start[3];
    if (kind != ADDRESS_IPV4 && kind != ADDRESS_IPV6 && kind != ADDRESS_NAME)
        return SOCKS_MALFORMED;
    size_t address_size = kind == ADDRESS_IPV4   ? 4
                          : kind == ADDRESS_IPV6 ? 16
                                                 : 1u + socks->start[4];
    return socks->size < 4 + address_size + 2 ? SOCKS_MORE : SOCKS_DONE;
}

static enum socks_result read_answer(struct socks *socks, struct buffer *out)
{
    switch (socks->step) {
    case SOCKS_AT_METHOD:
        return read_method(socks, out);
    case SOCKS_AT_LOGIN:
        return read_login(socks, out);
    case SOCKS_AT_REPLY:
        return read_reply(socks);
    }
    abort();
}

enum socks_result socks_receive(struct socks *socks, struct reader *in, struct buffer *out)
{
    enum socks_step step = socks->step;
    enum socks_result result = SOCKS_MORE;
    while (result == SOCKS_MORE && socks->step == step && in->left > 0) {
        uint8_t byte = read_u8(in);
        if (socks->size < sizeof(socks->start))
            socks->start[socks->size] = byte;
        socks->size++;
        result = read_answer(socks, out);
    }
    return result;
}

// Tor reports a refusal by the exit's policy as 2, an unknown name as 4, and a slow circuit as 6.
// The codes from 0xf0 are its ExtendedErrors for onion services (its proposal 304).
const char *socks_reply_text(uint8_t reply)
{
    static const char *const texts[] = {
        [1] = "general failure",
        [2] = "its rules forbid this address or port",
        [3] = "network is unreachable",
        [4] = "host is unreachable, or its name is unknown",
        [5] = "connection refused",
        [6] = "connection timed out",
        [7] = "it does not support outbound connections",
        [8] = "it does not support this kind of address",
    };
    if (reply >= 0xf0 && reply <= 0xf7)
        return reply == 0xf6 ? "invalid onion address" : "the onion service is not reachable";
    return reply > 0 && reply < sizeof(texts) / sizeof(texts[0]) ? texts[reply] : "unknown error";
}
