// URLs for libcurl, checked by its own parser. Parsers disagree about odd hosts, and the host
// decides whether a connection uses the proxy or may carry a password in plain text. Such rules
// therefore get the host from here. Nothing is resolved or connected, and the parser never sees a
// login.
#ifndef SHOAL_NODE_CONFIG_VALUES_HTTP_URL_H
#define SHOAL_NODE_CONFIG_VALUES_HTTP_URL_H

#include "node/base/addresses/url.h"
#include "node/base/error.h"

#define HTTP_URL_SIZE    512
#define HTTP_SECRET_SIZE 256
#define HTTP_HOST_SIZE   256

struct http_url {
    char url[HTTP_URL_SIZE];     // without user and password, for libcurl and for messages
    char user[HTTP_SECRET_SIZE]; // empty if none
    char password[HTTP_SECRET_SIZE];
};

// Splits http://user:password@host:port/path. default_port (0 = none) is inserted if the URL has no
// port. False if it is not a valid http or https URL, or is too long.
bool http_url_parse(const char *text, uint16_t default_port, struct http_url *out);
// The checks of http_url_parse, for any scheme. False with a reason that repeats no part of the
// URL: "is malformed (Bad hostname)".
bool http_url_check(const char *text, uint16_t default_port, struct error *wrong);
// The host that libcurl connects to: a decoded name, or an IP address without brackets and zone.
// 0x7f.1 is 127.0.0.1. False with "" if the address is not valid. The URL needs no scheme.
bool http_url_read_host(const char *text, char host[HTTP_HOST_SIZE]);

#endif
