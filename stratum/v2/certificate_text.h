// Text forms for sending a server key to an offline authority, and for returning its certificate.
// The reader tolerates the changes that editors, mail programs and terminals make. No I/O.
#ifndef SHOAL_STRATUM_V2_CERTIFICATE_TEXT_H
#define SHOAL_STRATUM_V2_CERTIFICATE_TEXT_H

#include "node/base/error.h"
#include "node/base/encoding/plain_text.h"
#include "stratum/v2/certificate.h"
#include "stratum/v2/url.h"

// The prefix keeps a server key out of the settings of miners, and other keys from being signed.
#define V2_SERVER_KEY_PREFIX "server-"

// These sizes include the terminating zero.
#define V2_SERVER_KEY_TEXT_SIZE  (sizeof V2_SERVER_KEY_PREFIX - 1 + V2_URL_KEY_SIZE)
#define V2_CERTIFICATE_TEXT_SIZE 281

#define V2_CERTIFICATE_FILE_MAX 4096 // maximum bytes to read; a certificate in UTF-16 takes 562

// CERTIFICATE of the specification (04-Protocol-Security.md, 4.5.3). A handshake leaves out the two
// keys, which the client has.
struct v2_whole_certificate {
    struct v2_certificate sent;
    struct curve_x server, authority;
};

void v2_server_key_write(const struct curve_x *key, char out[V2_SERVER_KEY_TEXT_SIZE]);
// False if the text is no server key, is incomplete or has a typing error.
bool v2_server_key_read(const char *text, struct curve_x *key);

// Writes the fields in the order of the specification, as four lines of hex digits.
void v2_certificate_text_write(const struct v2_whole_certificate *certificate,
                               char out[V2_CERTIFICATE_TEXT_SIZE]);
// Reads the text of a file, and checks the signature but not the time. False with a reason that
// follows the name of the file: "is incomplete".
bool v2_certificate_text_read(const void *data, size_t size,
                              struct v2_whole_certificate *certificate, struct error *wrong);

#endif
