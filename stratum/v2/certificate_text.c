#include "stratum/v2/certificate_text.h"

#include <stdio.h>
#include <strings.h>
#include "node/base/encoding/hex.h"

#define WHOLE_SIZE  (V2_CERTIFICATE_SIZE + 2 * sizeof(struct curve_x))
#define DIGITS      (2 * WHOLE_SIZE)
#define LINES       4
#define LINE_DIGITS (DIGITS / LINES)

static_assert(LINES * (LINE_DIGITS + 1) + 1 == V2_CERTIFICATE_TEXT_SIZE, "lines of equal length");

void v2_server_key_write(const struct curve_x *key, char out[V2_SERVER_KEY_TEXT_SIZE])
{
    char text[V2_URL_KEY_SIZE];
    v2_url_write_key(key, text);
    snprintf(out, V2_SERVER_KEY_TEXT_SIZE, V2_SERVER_KEY_PREFIX "%s", text);
}

bool v2_server_key_read(const char *text, struct curve_x *key)
{
    const size_t skipped = strlen(V2_SERVER_KEY_PREFIX);
    struct text_span word = plain_text_trim_item(text_span_of(text));
    return word.size > skipped && strncasecmp(word.at, V2_SERVER_KEY_PREFIX, skipped) == 0 &&
           v2_url_read_key(word.at + skipped, word.size - skipped, key);
}

void v2_certificate_text_write(const struct v2_whole_certificate *certificate,
                               char out[V2_CERTIFICATE_TEXT_SIZE])
{
    uint8_t bytes[WHOLE_SIZE];
    char digits[DIGITS + 1];
    struct buffer buffer = buffer_init_fixed(bytes, sizeof bytes);
    write_u16(&buffer, certificate->sent.version);
    write_u32(&buffer, certificate->sent.valid_from);
    write_u32(&buffer, certificate->sent.valid_until);
    write_bytes(&buffer, certificate->server.bytes, sizeof certificate->server.bytes);
    write_bytes(&buffer, certificate->authority.bytes, sizeof certificate->authority.bytes);
    write_bytes(&buffer, certificate->sent.signature, sizeof certificate->sent.signature);
    hex_encode(bytes, sizeof bytes, digits);
    for (size_t i = 0; i < LINES; i++)
        snprintf(out + i * (LINE_DIGITS + 1), LINE_DIGITS + 2, "%.*s\n", (int)LINE_DIGITS,
                 digits + i * LINE_DIGITS);
}

static void decode(const uint8_t bytes[WHOLE_SIZE], struct v2_whole_certificate *certificate)
{
    struct reader reader = reader_init(bytes, WHOLE_SIZE);
    certificate->sent.version = read_u16(&reader);
    certificate->sent.valid_from = read_u32(&reader);
    certificate->sent.valid_until = read_u32(&reader);
    read_bytes(&reader, certificate->server.bytes, sizeof certificate->server.bytes);
    read_bytes(&reader, certificate->authority.bytes, sizeof certificate->authority.bytes);
    read_bytes(&reader, certificate->sent.signature, sizeof certificate->sent.signature);
}

// Quotes come from shells and forms, and > from the reply to a mail.
static bool is_filler(uint32_t code)
{
    return utf8_is_blank(code) || utf8_is_hidden(code) || code == '"' || code == '\'' ||
           code == '>';
}

// False at a character that is neither a hex digit nor a filler.
static bool collect_digits(struct text_span text, struct buffer *digits)
{
    for (size_t at = 0, size; at < text.size; at += size) {
        uint32_t code;
        size = utf8_read(text.at + at, text.size - at, &code);
        if (size == 1 && hex_digit((char)code) >= 0)
            write_u8(digits, (uint8_t)code);
        else if (size == 0 || !is_filler(code))
            return false;
    }
    return true;
}

bool v2_certificate_text_read(const void *data, size_t size,
                              struct v2_whole_certificate *certificate, struct error *wrong)
{
    const struct text_span text = {data, size};
    uint8_t bytes[WHOLE_SIZE];
    char collected[DIGITS];
    struct buffer digits = buffer_init_fixed(collected, sizeof collected);
    if (!plain_text_check(text, text, wrong))
        return error_prefix(wrong, "cannot be read: ");
    if (!collect_digits(text, &digits) || digits.failed)
        return error_set(wrong, "has other text than the %d lines of a certificate", LINES);
    if (!hex_decode(collected, digits.size, bytes, sizeof bytes))
        return error_set(wrong, "is incomplete: it has %zu of the %zu digits of a certificate",
                         digits.size, DIGITS);
    decode(bytes, certificate);
    // The signature also serves as the checksum of all fields.
    struct wall_time start = {1000 * (int64_t)certificate->sent.valid_from};
    return v2_certificate_check(&certificate->sent, &certificate->server, &certificate->authority,
                                start) == V2_CERTIFICATE_OK ||
           error_set(wrong, "is damaged: its signature is wrong");
}
