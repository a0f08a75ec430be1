#include "node/base/json/scan.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/base/memory.h"

#define UNIT_SIZE 6 // of \uXXXX

struct json_scanner {
    const char *text, *at, *end;
    struct json_token *tokens;
    size_t count, capacity, count_max;
};

// The UTF-16 unit of the \uXXXX at the start of the text; -1 if there is none.
static int32_t read_unit(const char *text, size_t size)
{
    int32_t unit = 0;
    if (size < UNIT_SIZE || text[0] != '\\' || text[1] != 'u')
        return -1;
    for (size_t i = 2; i < UNIT_SIZE; i++) {
        int digit = hex_digit(text[i]);
        if (digit < 0)
            return -1;
        unit = unit << 4 | digit;
    }
    return unit;
}

// The next character; 0, which is valid nowhere, at the end.
static char peek(const struct json_scanner *scanner)
{
    return scanner->at < scanner->end ? *scanner->at : '\0';
}

static bool skip_char(struct json_scanner *scanner, char wanted)
{
    if (peek(scanner) != wanted)
        return false;
    scanner->at++;
    return true;
}

static void skip_space(struct json_scanner *scanner)
{
    for (char c; (c = peek(scanner)) == ' ' || c == '\n' || c == '\r' || c == '\t';)
        scanner->at++;
}

// At least one digit.
static bool skip_digits(struct json_scanner *scanner)
{
    const char *begin = scanner->at;
    while (peek(scanner) >= '0' && peek(scanner) <= '9')
        scanner->at++;
    return scanner->at > begin;
}

static bool skip_number(struct json_scanner *scanner)
{
    skip_char(scanner, '-');
    if (!skip_char(scanner, '0') && !skip_digits(scanner))
        return false;
    if (skip_char(scanner, '.') && !skip_digits(scanner))
        return false;
    if (!skip_char(scanner, 'e') && !skip_char(scanner, 'E'))
        return true;
    if (!skip_char(scanner, '+'))
        skip_char(scanner, '-');
    return skip_digits(scanner);
}

static bool skip_word(struct json_scanner *scanner, const char *word)
{
    size_t size = strlen(word);
    if ((size_t)(scanner->end - scanner->at) < size || memcmp(scanner->at, word, size) != 0)
        return false;
    scanner->at += size;
    return true;
}

static bool skip_escape(struct json_scanner *scanner)
{
    if (read_unit(scanner->at, (size_t)(scanner->end - scanner->at)) >= 0) {
        scanner->at += UNIT_SIZE;
        return true;
    }
    if (!skip_char(scanner, '\\') || peek(scanner) == '\0')
        return false;
    return strchr("\"\\/bfnrt", *scanner->at++) != nullptr;
}

// True if one of eight characters is a quote, a backslash or a control character. A subtraction
// sets the top bit of the first byte that is smaller than its part of the subtrahend.
static bool has_special(const char *text)
{
    const uint64_t ones = UINT64_C(0x0101010101010101);
    uint64_t word;
    memcpy(&word, text, sizeof(word));
    uint64_t borrows =
        ((word ^ ones * '"') - ones) | ((word ^ ones * '\\') - ones) | (word - ones * ' ');
    return (borrows & ~word & ones * 0x80) != 0;
}

// Most bytes of a block template pass the first loop.
const char *json_scan_plain(const char *at, const char *end)
{
    while (end - at >= 8 && !has_special(at))
        at += 8;
    while (at < end && *at != '"' && *at != '\\' && (unsigned char)*at >= ' ')
        at++;
    return at;
}

// Starts at the opening quote.
static bool skip_string(struct json_scanner *scanner, struct json_token *token)
{
    scanner->at++;
    for (;;) {
        scanner->at = json_scan_plain(scanner->at, scanner->end);
        if (skip_char(scanner, '"'))
            return true;
        if (!skip_escape(scanner))
            return false;
        token->has_escapes = true;
    }
}

static bool scan_value(struct json_scanner *scanner, unsigned depth);

// A name and its colon.
static bool scan_name(struct json_scanner *scanner, unsigned depth)
{
    skip_space(scanner);
    return peek(scanner) == '"' && scan_value(scanner, depth) && skip_char(scanner, ':');
}

// Starts at the opening bracket. Tokens move when their array grows, so it keeps indices.
static bool scan_container(struct json_scanner *scanner, size_t container, unsigned depth)
{
    bool is_object = *scanner->at++ == '{';
    char closing = is_object ? '}' : ']';
    size_t previous = 0;
    if (depth > JSON_DEPTH_MAX)
        return false;
    skip_space(scanner);
    if (skip_char(scanner, closing))
        return true;
    do {
        if (is_object && !scan_name(scanner, depth))
            return false;
        size_t value = scanner->count;
        if (!scan_value(scanner, depth))
            return false;
        scanner->tokens[value].is_member = is_object;
        scanner->tokens[container].count++;
        if (previous != 0)
            scanner->tokens[previous].next = (uint32_t)value;
        previous = value;
    } while (skip_char(scanner, ','));
    return skip_char(scanner, closing);
}

static bool scan_content(struct json_scanner *scanner, size_t index, unsigned depth)
{
    switch (peek(scanner)) {
    case '{':
    case '[':
        return scan_container(scanner, index, depth + 1);
    case '"':
        return skip_string(scanner, &scanner->tokens[index]);
    case 't':
        return skip_word(scanner, "true");
    case 'f':
        return skip_word(scanner, "false");
    case 'n':
        return skip_word(scanner, "null");
    default:
        return skip_number(scanner);
    }
}

// Adds the tokens of a value, and skips the space around it. depth: the containers that it is in.
static bool scan_value(struct json_scanner *scanner, unsigned depth)
{
    if (scanner->count == scanner->count_max)
        return false;
    scanner->tokens =
        memory_grow(scanner->tokens, scanner->count, &scanner->capacity, sizeof(*scanner->tokens));
    size_t index = scanner->count++;
    skip_space(scanner);
    const char *begin = scanner->at;
    scanner->tokens[index] = (struct json_token){.offset = (uint32_t)(begin - scanner->text)};
    if (!scan_content(scanner, index, depth))
        return false;
    scanner->tokens[index].size = (uint32_t)(scanner->at - begin);
    skip_space(scanner);
    return true;
}

struct json_token *json_scan(const char *text, size_t size, size_t tokens_max)
{
    if (size == 0 || size > INT32_MAX)
        return nullptr;
    struct json_scanner scanner = {
        .text = text, .at = text, .end = text + size, .count_max = tokens_max};
    if (scan_value(&scanner, 0) && scanner.at == scanner.end)
        return scanner.tokens;
    free(scanner.tokens);
    return nullptr;
}

// Characters above U+FFFF consist of two units.
static struct json_piece read_unicode(const char *text, size_t size)
{
    int32_t code = read_unit(text, size);
    struct json_piece piece = {.bytes = "?", .size = 1, .used = code < 0 ? 2 : UNIT_SIZE};
    if (code <= 0)
        return piece;
    int32_t low = (code & 0xfc00) == 0xd800 ? read_unit(text + UNIT_SIZE, size - UNIT_SIZE) : -1;
    if (low >= 0xdc00 && low <= 0xdfff) {
        code = 0x10000 + ((code & 0x3ff) << 10) + (low & 0x3ff);
        piece.used += UNIT_SIZE;
    }
    piece.size = (uint8_t)utf8_write((uint32_t)code, piece.bytes);
    piece.is_valid = code < 0xd800 || code > 0xdfff;
    return piece;
}

struct json_piece json_scan_piece(const char *text, size_t size)
{
    static const char letters[] = "bfnrt", meanings[] = "\b\f\n\r\t";
    struct json_piece piece = {.bytes = {text[0]}, .size = 1, .used = 1, .is_valid = true};
    if (text[0] != '\\')
        return piece;
    if (text[1] == 'u')
        return read_unicode(text, size);
    const char *letter = strchr(letters, text[1]);
    piece.bytes[0] = *(letter != nullptr ? &meanings[letter - letters] : &text[1]);
    piece.used = 2;
    return piece;
}

bool json_scan_double(const char *text, size_t size, double *out)
{
    char copy[JSON_NUMBER_MAX + 1]; // strtod needs a terminating zero
    char *end;
    if (size == 0 || size > JSON_NUMBER_MAX)
        return false;
    memcpy(copy, text, size);
    copy[size] = '\0';
    double number = strtod(copy, &end);
    if (*end != '\0' || !isfinite(number))
        return false;
    *out = number;
    return true;
}
