// Bech32 (BIP 173) and bech32m (BIP 350): a readable prefix, values of five bits and a checksum of
// six characters. Used for segwit addresses and invitations; CashAddr shares the alphabet and the
// values. Independent of the chain.
#ifndef SHOAL_NODE_COIN_BECH32_H
#define SHOAL_NODE_COIN_BECH32_H

#include <stddef.h>
#include <stdint.h>

#define BECH32_SIZE_MAX   90 // characters without the terminating zero
#define BECH32_PREFIX_MAX 83
#define BECH32_VALUES_MAX 82 // without the checksum

enum bech32_variant { BECH32, BECH32M };

struct bech32 {
    enum bech32_variant variant;
    char prefix[BECH32_PREFIX_MAX + 1]; // lower case
    size_t values_count;
    uint8_t values[BECH32_VALUES_MAX];
};

enum bech32_result {
    BECH32_OK,
    BECH32_BAD_LENGTH,   // over 90 characters, no prefix, or too short for a checksum
    BECH32_NO_SEPARATOR, // no '1'
    BECH32_BAD_CHARACTER,
    BECH32_MIXED_CASE,
    BECH32_BAD_CHECKSUM, // in both variants
};

enum bech32_result bech32_decode(const char *text, size_t size, struct bech32 *out);
// Encodes prefix (lower case, not empty) and values; `out` has room for BECH32_SIZE_MAX + 1. False
// if the text would be longer.
bool bech32_encode(const struct bech32 *bech32, char *out);

// Steps of encoding and decoding, without the limit of 90 characters, for invitations and CashAddr.

#define BECH32_CHECKSUM_SIZE 6

// The value of a character in either case; -1 if the alphabet does not have it.
int bech32_value(char c);
// The character of a value below 32, in lower case.
char bech32_character(uint8_t value);
// BECH32_OK if the text is visible ASCII with letters of one case.
enum bech32_result bech32_check_characters(const char *text, size_t size);
// The largest n for which the first n values end with a valid bech32m checksum; 0 if there is none.
size_t bech32m_find_end(const char *prefix, const uint8_t *values, size_t count);
// Writes prefix, separator, values, checksum and a terminating zero.
void bech32_write(enum bech32_variant variant, const char *prefix, const uint8_t *values,
                  size_t count, char *out);

// Converts five-bit values to bytes. False if there are more than out_max bytes, or if the
// remaining bits are five or more or not zero.
bool bech32_to_bytes(const uint8_t *values, size_t count, uint8_t *out, size_t out_max,
                     size_t *size);
// Converts bytes to ceil(size * 8 / 5) values, the last one padded with zero bits; returns their
// number.
size_t bech32_from_bytes(const uint8_t *bytes, size_t size, uint8_t *values);

#endif
