#include "node/coin/cashaddr.h"

#include <assert.h>
#include <string.h>
#include <strings.h>
#include "node/coin/bech32.h"

#define CHECKSUM_SIZE 8
#define VALUES_MIN    (2 + CHECKSUM_SIZE) // two values hold the version byte
#define VALUES_MAX    ((CASHADDR_PAYLOAD_MAX * 8 + 4) / 5 + CHECKSUM_SIZE)
#define VALID_STATE   1 // the state of the checksum after a whole valid address

// One step of the 40-bit BCH checksum. It avoids branches, as in bech32.c.
static inline uint64_t polymod_step(uint64_t state, uint8_t value)
{
    uint64_t top = state >> 35;
    return (state & 0x07ffffffff) << 5 ^ value ^ (top & 1) * 0x98f2bc8e61 ^
           (top >> 1 & 1) * 0x79b76d99e2 ^ (top >> 2 & 1) * 0xf33e5fb3c4 ^
           (top >> 3 & 1) * 0xae2eabe2a8 ^ (top >> 4 & 1) * 0x1e4f43e470;
}

// The state of the code after the low bits of the prefix, a zero and the values.
static uint64_t polymod(const char *prefix, const uint8_t *values, size_t count)
{
    uint64_t state = 1;
    for (const char *at = prefix; *at != '\0'; at++)
        state = polymod_step(state, (uint8_t)*at & 31);
    state = polymod_step(state, 0);
    for (size_t i = 0; i < count; i++)
        state = polymod_step(state, values[i]);
    return state;
}

// False at a character that the alphabet does not have.
static bool read_values(const char *text, size_t size, uint8_t *values)
{
    for (size_t i = 0; i < size; i++) {
        int value = bech32_value(text[i]);
        if (value < 0)
            return false;
        values[i] = (uint8_t)value;
    }
    return true;
}

size_t cashaddr_prefix_size(const char *text, size_t size)
{
    while (size > 0 && text[size - 1] != ':')
        size--;
    return size;
}

bool cashaddr_has_prefix(const char *prefix, const char *text, size_t size)
{
    size_t prefix_size = strlen(prefix);
    return cashaddr_prefix_size(text, size) == prefix_size + 1 &&
           strncasecmp(text, prefix, prefix_size) == 0;
}

bool cashaddr_has_shape(const char *text, size_t size)
{
    uint8_t values[CASHADDR_USUAL_SIZE];
    // The first value is the type, of which four exist: q, p, z and r.
    return size == CASHADDR_USUAL_SIZE && read_values(text, size, values) && values[0] < 4;
}

enum cashaddr_result cashaddr_decode(const char *prefix, const char *text, size_t size,
                                     struct cashaddr *out)
{
    uint8_t values[VALUES_MAX];
    size_t begin = cashaddr_prefix_size(text, size), count = size - begin;
    if (begin > 0 && !cashaddr_has_prefix(prefix, text, size))
        return CASHADDR_OTHER_PREFIX;
    if (count < VALUES_MIN || count > VALUES_MAX)
        return CASHADDR_BAD_LENGTH;
    if (bech32_check_characters(text, size) == BECH32_MIXED_CASE)
        return CASHADDR_MIXED_CASE;
    if (!read_values(text + begin, count, values))
        return CASHADDR_BAD_CHARACTER;
    if (polymod(prefix, values, count) != VALID_STATE)
        return CASHADDR_BAD_CHECKSUM;
    bool is_whole = bech32_to_bytes(values, count - CHECKSUM_SIZE, out->payload,
                                    sizeof(out->payload), &out->size);
    return is_whole ? CASHADDR_OK : CASHADDR_BAD_PADDING;
}

void cashaddr_encode(const char *prefix, const struct cashaddr *cashaddr, char *out,
                     size_t capacity)
{
    uint8_t values[VALUES_MAX] = {};
    size_t count = bech32_from_bytes(cashaddr->payload, cashaddr->size, values) + CHECKSUM_SIZE;
    assert(strlen(prefix) + 1 + count < capacity);
    uint64_t checksum = polymod(prefix, values, count) ^ VALID_STATE;
    for (size_t i = 0; i < CHECKSUM_SIZE; i++)
        values[count - 1 - i] = (uint8_t)(checksum >> 5 * i & 31);
    char *at = mempcpy(out, prefix, strlen(prefix));
    *at++ = ':';
    for (size_t i = 0; i < count; i++)
        *at++ = bech32_character(values[i]);
    *at = '\0';
}
