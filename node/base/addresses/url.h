// Splits URLs, and hides their secrets. All code that needs a part of a URL gets it here. Splitting
// never fails and checks nothing: each caller decides which schemes and parts it accepts.
//
//   https://ana:secret@example.org:8443/hook?token=1#top
//   scheme  login      host        port path query   fragment
//
// The host of a URL for libcurl comes from its own parser: see node/config/values/http_url.h.
#ifndef SHOAL_NODE_BASE_ADDRESSES_URL_H
#define SHOAL_NODE_BASE_ADDRESSES_URL_H

#include "node/base/encoding/plain_text.h"

// All parts point into the text, and are not decoded. A missing part is empty.
struct url {
    bool has_scheme, has_login, has_port; // its separator is present; the part may still be empty
    struct text_span scheme;
    struct text_span remainder;      // all that follows the scheme and its ://
    struct text_span user, password; // the login, which ends at its last @
    struct text_span address;        // host and port
    struct text_span host, port;     // an IPv6 address keeps its brackets
    struct text_span tail;           // path, query and fragment
    struct text_span path, query;    // with their / and ?
};

// As in RFC 3986, but a text without :// begins with its login or host.
struct url url_split(const char *text);
// Like url_split, but the last @ of the whole text ends the login, so a password may contain /, ?
// and #. For URLs without a path, and to find all that may be a password.
struct url url_split_at_last_login(struct text_span text);

// Compares a scheme or host, in any case of letters.
bool url_part_is(struct text_span part, const char *text);
bool url_has_scheme(const char *text, const char *scheme);
// True for http and https.
bool url_is_http(const struct url *url);
// False unless the URL has a port from 1 to 65535.
bool url_read_port(const struct url *url, uint16_t *port);
// Decodes user and password into `size` bytes each. False if one is too long, or has a control
// character.
bool url_read_login(const struct url *url, char *user, char *password, size_t size);
// Replaces or adds the scheme in a text of `size` bytes, and wipes the bytes behind the result.
// False if that does not fit.
bool url_set_scheme(char *text, size_t size, const char *scheme);

// Where a kind of URL may have a secret. Each value includes the ones before it.
enum url_secrets {
    URL_SECRET_LOGIN,
    URL_SECRET_QUERY, // some services take a token there
    URL_SECRET_EXTRA, // all but scheme, host and port: sellers list proxies as
                      // HOST:PORT:USER:PASSWORD
};
// The text need not be a valid URL.
bool url_may_have_secret(struct text_span text, enum url_secrets secrets);
// Appends the URL with *** in place of its login.
void url_write_hidden(struct buffer *out, const char *text);
// Overwrites with * each word of the URL's path and query that the message repeats, if it is long
// enough for a token.
void url_hide_in(char *message, const char *text);

#endif
