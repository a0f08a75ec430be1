#include "node/base/encoding/hex.h"
#include <ctype.h>
#include "node/base/bytes.h"

#include <string.h>

#define RUN_SIZE 16 // bytes that vector instructions decode at once

// The value of each digit plus one; 0 for other characters. A table, because the processor cannot
// predict comparisons.
static const uint8_t digits[256] = {
    ['0'] = 1,  ['1'] = 2,  ['2'] = 3,  ['3'] = 4,  ['4'] = 5,  ['5'] = 6,  ['6'] = 7,  ['7'] = 8,
    ['8'] = 9,  ['9'] = 10, ['a'] = 11, ['b'] = 12, ['c'] = 13, ['d'] = 14, ['e'] = 15, ['f'] = 16,
    ['A'] = 11, ['B'] = 12, ['C'] = 13, ['D'] = 14, ['E'] = 15, ['F'] = 16,
};

int hex_digit(char c)
{
    return digits[(unsigned char)c] - 1;
}

const char *hex_encode(const void *data, size_t size, char *out)
{
    static const char pairs[] = "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f"
                                "202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f"
                                "404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f"
                                "606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f"
                                "808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9f"
                                "a0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebf"
                                "c0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedf"
                                "e0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff";
    const uint8_t *bytes = data;
    for (size_t i = 0; i < size; i++)
        memcpy(out + 2 * i, pairs + 2 * bytes[i], 2);
    out[2 * size] = '\0';
    return out;
}

// For the megabytes of a block template. The compiler turns these loops into vector instructions,
// because they have a fixed length, no table and no branch.
static bool decode_run(const char *hex, uint8_t *out)
{
    uint8_t values[2 * RUN_SIZE], is_wrong = 0;
    for (size_t i = 0; i < 2 * RUN_SIZE; i++) {
        uint8_t digit = (uint8_t)(hex[i] - '0'), letter = (uint8_t)((hex[i] | 0x20) - 'a');
        values[i] = digit < 10 ? digit : (uint8_t)(letter + 10);
        is_wrong |= (uint8_t)((digit >= 10) & (letter >= 6));
    }
    for (size_t i = 0; i < RUN_SIZE; i++)
        out[i] = (uint8_t)(values[2 * i] << 4 | values[2 * i + 1]);
    return is_wrong == 0;
}

bool hex_decode(const char *hex, size_t hex_size, void *out, size_t size)
{
    if (hex_size % 2 != 0 || hex_size / 2 != size)
        return false;
    uint8_t *bytes = out;
    size_t i = 0;
    for (; size - i >= RUN_SIZE; i += RUN_SIZE) {
        if (!decode_run(hex + 2 * i, bytes + i))
            return false;
    }
    for (; i < size; i++) {
        int high = hex_digit(hex[2 * i]);
        int low = hex_digit(hex[2 * i + 1]);
        if ((high | low) < 0)
            return false;
        bytes[i] = (uint8_t)(high << 4 | low);
    }
    return true;
}

int hex_percent(const char *text, size_t size)
{
    uint8_t byte;
    return size >= 3 && text[0] == '%' && hex_decode(text + 1, 2, &byte, 1) ? byte : -1;
}

bool hex_percent_decode(const char *text, size_t size, char *out, size_t out_size)
{
    size_t used = 0, written = 0;
    while (used < size && written < out_size - 1) {
        int byte = hex_percent(text + used, size - used);
        char c = byte >= 0 ? (char)byte : text[used];
        used += byte >= 0 ? 3 : 1;
        if ((unsigned char)c < ' ' || c == 0x7f)
            return false;
        out[written++] = c;
    }
    out[written] = '\0';
    return used == size;
}

void hex_percent_write(struct buffer *out, const char *text)
{
    for (; *text != '\0'; text++)
        write_format(out, isalnum((unsigned char)*text) ? "%c" : "%%%02X", (unsigned char)*text);
}
