// URL of a Stratum V2 server, as in the settings of miners: stratum2+tcp://HOST:PORT/KEY. KEY is
// the text form of the authority key, which signs the server's certificate (certificate.h).
#ifndef SHOAL_STRATUM_V2_URL_H
#define SHOAL_STRATUM_V2_URL_H

#include <stddef.h>
#include "node/coin/curve.h"

#define V2_URL_KEY_SIZE     52  // of the text form, including the terminating zero
#define V2_URL_ADDRESS_SIZE 264 // of HOST:PORT, including the terminating zero

struct v2_url {
    char address[V2_URL_ADDRESS_SIZE]; // HOST:PORT, not checked
    bool has_authority;                // without a key, a client accepts any server
    struct curve_x authority;
};

enum v2_url_result {
    V2_URL_OK,
    V2_URL_OTHER_SCHEME,
    V2_URL_BAD_ADDRESS, // missing or too long
    V2_URL_BAD_KEY,
};

enum v2_url_result v2_url_parse(const char *text, struct v2_url *url);
const char *v2_url_result_text(enum v2_url_result result);
// The text form of the key, as in a URL.
void v2_url_write_key(const struct curve_x *authority, char out[V2_URL_KEY_SIZE]);
// Parses the text form of a key. False if the text is incomplete or has a typing error.
bool v2_url_read_key(const char *text, size_t size, struct curve_x *key);

#endif
