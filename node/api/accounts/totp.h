// Time-based one-time codes (RFC 6238): HMAC-SHA1, steps of 30 s, six digits. The caller remembers
// the last used step.
#ifndef SHOAL_NODE_API_ACCOUNTS_TOTP_H
#define SHOAL_NODE_API_ACCOUNTS_TOTP_H

#include <stdint.h>
#include "node/base/time.h"

#define TOTP_SECRET_SIZE 20
#define TOTP_TEXT_SIZE   33 // base32 text with the final zero
#define TOTP_CODE_SIZE   7  // six digits and the final zero
#define TOTP_TYPED_SIZE  16 // a code with spaces, and the final zero
#define TOTP_URI_SIZE    256
#define TOTP_STEP_S      30

// The code of one step, six digits.
void totp_code(const uint8_t secret[TOTP_SECRET_SIZE], int64_t step, char code[TOTP_CODE_SIZE]);
// Returns the step of the code: that of `now`, the one before or the one after, if it is later than
// last_step; otherwise -1. Spaces are ignored, because apps show "395 023". Wrong and right codes
// take the same time.
int64_t totp_check(const uint8_t secret[TOTP_SECRET_SIZE], const char *code, struct wall_time now,
                   int64_t last_step);

void totp_secret_write(const uint8_t secret[TOTP_SECRET_SIZE], char text[TOTP_TEXT_SIZE]);
// False unless the text is 32 characters of upper-case base32.
bool totp_secret_read(const char *text, uint8_t secret[TOTP_SECRET_SIZE]);
// The URI for authenticator apps: otpauth://totp/... `account` must need no escaping.
void totp_uri(const uint8_t secret[TOTP_SECRET_SIZE], const char *account, char uri[TOTP_URI_SIZE]);

#endif
