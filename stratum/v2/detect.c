#include "stratum/v2/detect.h"

#include <stdint.h>
#include <string.h>

// This many text characters identify a text protocol. A V2 hello is random, so only one in 10^10
// begins with that many. Every line of Stratum V1 is longer.
#define TEXT_SIZE 24

static bool is_text(uint8_t byte)
{
    return (byte >= ' ' && byte < 0x7f) || byte == '\t' || byte == '\r' || byte == '\n';
}

enum v2_detected v2_detect(const void *bytes, size_t size)
{
    static const char proxy[] = "\r\n\r\n\0\r\nQUIT\n";
    if (size >= sizeof proxy - 1 && memcmp(bytes, proxy, sizeof proxy - 1) == 0)
        return V2_DETECTED_PROXY;
    const uint8_t *at = bytes;
    // A record with a ClientHello.
    if (at[0] == 0x16 && (size < 2 || at[1] == 3) && (size < 3 || at[2] <= 4) &&
        (size < 6 || at[5] == 1))
        return V2_DETECTED_TLS;
    // SetupConnection, with a payload of less than 64 KiB.
    if (size >= 6 && memcmp(at, "\0\0\0", 3) == 0 && at[5] == 0)
        return V2_DETECTED_V2_PLAIN;
    size_t sample = size < TEXT_SIZE ? size : TEXT_SIZE;
    for (size_t i = 0; i < sample; i++) {
        if (!is_text(at[i]))
            return V2_DETECTED_V2;
    }
    bool is_line = memchr(bytes, '\n', sample) != nullptr;
    return is_line || sample == TEXT_SIZE ? V2_DETECTED_TEXT : V2_DETECTED_NOTHING;
}
