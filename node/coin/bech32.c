#include "node/coin/bech32.h"

#include <string.h>

#define CONSTANT_PLAIN 1u
#define CONSTANT_M     0x2bc830a3u

static const char alphabet[] = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";

static bool is_upper(char c)
{
    return c >= 'A' && c <= 'Z';
}

static char to_lower(char c)
{
    return is_upper(c) ? (char)(c - 'A' + 'a') : c;
}

// One step of the BCH code of BIP 173.
static inline uint32_t polymod_step(uint32_t state, uint8_t value)
{
    // Without branches, which the processor could not predict: documents encode many addresses.
    uint32_t top = state >> 25;
    return (state & 0x1ffffff) << 5 ^ value ^ (top & 1) * 0x3b6a57b2 ^ (top >> 1 & 1) * 0x26508e6d ^
           (top >> 2 & 1) * 0x1ea119fa ^ (top >> 3 & 1) * 0x3d4233dd ^ (top >> 4 & 1) * 0x2a1462b3;
}

// Adds the prefix to the checksum: the high bits of its characters, a zero, then their low bits.
static uint32_t polymod_prefix(const char *prefix)
{
    uint32_t state = 1;
    for (const char *at = prefix; *at != '\0'; at++)
        state = polymod_step(state, (uint8_t)((uint8_t)*at >> 5));
    state = polymod_step(state, 0);
    for (const char *at = prefix; *at != '\0'; at++)
        state = polymod_step(state, (uint8_t)*at & 31);
    return state;
}

enum bech32_result bech32_check_characters(const char *text, size_t size)
{
    bool has_upper = false;
    bool has_lower = false;
    for (size_t i = 0; i < size; i++) {
        if (text[i] < 33 || text[i] > 126)
            return BECH32_BAD_CHARACTER;
        has_upper = has_upper || is_upper(text[i]);
        has_lower = has_lower || (text[i] >= 'a' && text[i] <= 'z');
    }
    return has_upper && has_lower ? BECH32_MIXED_CASE : BECH32_OK;
}

int bech32_value(char c)
{
    const char *at = memchr(alphabet, to_lower(c), sizeof(alphabet) - 1);
    return at == nullptr ? -1 : (int)(at - alphabet);
}

char bech32_character(uint8_t value)
{
    return alphabet[value];
}

size_t bech32m_find_end(const char *prefix, const uint8_t *values, size_t count)
{
    uint32_t state = polymod_prefix(prefix);
    size_t end = 0;
    for (size_t n = 1; n <= count; n++) {
        state = polymod_step(state, values[n - 1]);
        if (state == CONSTANT_M && n >= BECH32_CHECKSUM_SIZE)
            end = n;
    }
    return end;
}

// Reads values including the checksum at the end; *state is the running checksum.
static bool read_values(const char *text, size_t size, uint8_t *values, uint32_t *state)
{
    for (size_t i = 0; i < size; i++) {
        int value = bech32_value(text[i]);
        if (value < 0)
            return false;
        *state = polymod_step(*state, (uint8_t)value);
        if (i + BECH32_CHECKSUM_SIZE < size)
            values[i] = (uint8_t)value;
    }
    return true;
}

enum bech32_result bech32_decode(const char *text, size_t size, struct bech32 *out)
{
    if (size > BECH32_SIZE_MAX)
        return BECH32_BAD_LENGTH;
    enum bech32_result result = bech32_check_characters(text, size);
    if (result != BECH32_OK)
        return result;
    size_t separator = size;
    while (separator > 0 && text[separator - 1] != '1')
        separator--;
    if (separator == 0)
        return BECH32_NO_SEPARATOR;
    size_t prefix_size = separator - 1;
    size_t data_size = size - separator;
    if (prefix_size == 0 || data_size < BECH32_CHECKSUM_SIZE)
        return BECH32_BAD_LENGTH;

    *out = (struct bech32){.values_count = data_size - BECH32_CHECKSUM_SIZE};
    for (size_t i = 0; i < prefix_size; i++)
        out->prefix[i] = to_lower(text[i]);
    uint32_t state = polymod_prefix(out->prefix);
    if (!read_values(text + separator, data_size, out->values, &state))
        return BECH32_BAD_CHARACTER;
    if (state != CONSTANT_PLAIN && state != CONSTANT_M)
        return BECH32_BAD_CHECKSUM;
    out->variant = state == CONSTANT_M ? BECH32M : BECH32;
    return BECH32_OK;
}

void bech32_write(enum bech32_variant variant, const char *prefix, const uint8_t *values,
                  size_t count, char *out)
{
    char *at = mempcpy(out, prefix, strlen(prefix));
    *at++ = '1';
    uint32_t state = polymod_prefix(prefix);
    for (size_t i = 0; i < count; i++) {
        state = polymod_step(state, values[i]);
        *at++ = alphabet[values[i]];
    }
    for (unsigned i = 0; i < BECH32_CHECKSUM_SIZE; i++)
        state = polymod_step(state, 0);
    state ^= variant == BECH32M ? CONSTANT_M : CONSTANT_PLAIN;
    for (unsigned i = 0; i < BECH32_CHECKSUM_SIZE; i++)
        *at++ = alphabet[state >> 5 * (BECH32_CHECKSUM_SIZE - 1 - i) & 31];
    *at = '\0';
}

bool bech32_encode(const struct bech32 *bech32, char *out)
{
    if (strlen(bech32->prefix) + 1 + bech32->values_count + BECH32_CHECKSUM_SIZE > BECH32_SIZE_MAX)
        return false;
    bech32_write(bech32->variant, bech32->prefix, bech32->values, bech32->values_count, out);
    return true;
}

bool bech32_to_bytes(const uint8_t *values, size_t count, uint8_t *out, size_t out_max,
                     size_t *size)
{
    uint32_t bits = 0;
    unsigned bits_count = 0;
    *size = 0;
    for (size_t i = 0; i < count; i++) {
        bits = bits << 5 | values[i];
        bits_count += 5;
        if (bits_count < 8)
            continue;
        if (*size == out_max)
            return false;
        bits_count -= 8;
        out[(*size)++] = (uint8_t)(bits >> bits_count);
        bits &= (1u << bits_count) - 1;
    }
    return bits_count < 5 && bits == 0;
}

size_t bech32_from_bytes(const uint8_t *bytes, size_t size, uint8_t *values)
{
    uint32_t bits = 0;
    unsigned bits_count = 0;
    size_t count = 0;
    for (size_t i = 0; i < size; i++) {
        bits = bits << 8 | bytes[i];
        bits_count += 8;
        while (bits_count >= 5) {
            bits_count -= 5;
            values[count++] = (uint8_t)(bits >> bits_count & 31);
        }
    }
    if (bits_count > 0)
        values[count++] = (uint8_t)(bits << (5 - bits_count) & 31);
    return count;
}
