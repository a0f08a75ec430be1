// CashAddr, the text form of Bitcoin Cash addresses: a prefix and a colon, which may be left out,
// then a version byte and a hash in the alphabet of bech32, and a checksum of eight characters. The
// checksum covers the prefix even if the text omits it. Used by address.c, which gives the version
// byte its meaning.
#ifndef SHOAL_NODE_COIN_CASHADDR_H
#define SHOAL_NODE_COIN_CASHADDR_H

#include <stddef.h>
#include <stdint.h>

#define CASHADDR_PAYLOAD_MAX 65 // the version byte and a hash of 512 bits
#define CASHADDR_USUAL_SIZE  42 // characters after the colon, with a hash of 20 bytes

struct cashaddr {
    uint8_t payload[CASHADDR_PAYLOAD_MAX]; // the version byte, then the hash
    size_t size;
};

enum cashaddr_result {
    CASHADDR_OK,
    CASHADDR_OTHER_PREFIX, // if the text omits the prefix, a wrong one fails the checksum
    CASHADDR_MIXED_CASE,
    CASHADDR_BAD_CHARACTER,
    CASHADDR_BAD_LENGTH, // too short for a version byte, or too long for any hash
    CASHADDR_BAD_CHECKSUM,
    CASHADDR_BAD_PADDING, // the values do not end with a whole byte and zero bits
};

// The length of a text up to and including its last colon; 0 if it has none.
size_t cashaddr_prefix_size(const char *text, size_t size);
// True if the text before the last colon is this prefix, in either case.
bool cashaddr_has_prefix(const char *prefix, const char *text, size_t size);
// True if a text without prefix has the length, alphabet and first letter of a usual address,
// whatever its checksum.
bool cashaddr_has_shape(const char *text, size_t size);

// Decodes an address of this prefix (lower case, without the colon).
enum cashaddr_result cashaddr_decode(const char *prefix, const char *text, size_t size,
                                     struct cashaddr *out);
// Writes the address in lower case, with the prefix and a terminating zero. `capacity` must be
// enough.
void cashaddr_encode(const char *prefix, const struct cashaddr *cashaddr, char *out,
                     size_t capacity);

#endif
