#include "node/base/encoding/plain_text.h"

#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include "node/base/memory.h"

#define REPLACEMENT 0xfffd

struct text_span text_span_of(const char *text)
{
    return (struct text_span){text, strlen(text)};
}

struct character {
    uint32_t code; // REPLACEMENT for a byte that is not UTF-8
    size_t size;
};

static struct character first_of(struct text_span text)
{
    struct character character;
    character.size = utf8_read(text.at, text.size, &character.code);
    return character.size > 0 ? character : (struct character){REPLACEMENT, 1};
}

static struct character last_of(struct text_span text)
{
    for (size_t size = text.size < 4 ? text.size : 4; size > 1; size--) {
        struct text_span end = {text.at + text.size - size, size};
        struct character character = first_of(end);
        if (character.size == size)
            return character;
    }
    return first_of((struct text_span){text.at + text.size - 1, 1});
}

static bool is_invisible(uint32_t code)
{
    return code == '\r' || code == '\n' || code == 0xa0 || code == 0xad || code == 0x1680 ||
           (code >= 0x2000 && code <= 0x200f) || (code >= 0x2028 && code <= 0x202f) ||
           (code >= 0x205f && code <= 0x206f) || code == 0x3000 || code == 0xfeff;
}

static bool is_blank(uint32_t code)
{
    return code == ' ' || (code >= '\t' && code <= '\r') || is_invisible(code);
}

// Returns '"' or '\'' for any kind of quote, 0 for other characters.
static char quote_of(uint32_t code)
{
    static const uint32_t doubles[] = {'"', 0xab, 0xbb, 0x201c, 0x201d, 0x201e, 0x201f, 0xff02};
    static const uint32_t singles[] = {'\'', 0x2018, 0x2019, 0x201a, 0x201b, 0xff07};
    for (size_t i = 0; i < sizeof(doubles) / sizeof(doubles[0]); i++) {
        if (code == doubles[i])
            return '"';
    }
    for (size_t i = 0; i < sizeof(singles) / sizeof(singles[0]); i++) {
        if (code == singles[i])
            return '\'';
    }
    return '\0';
}

static bool is_blank_or_quote(uint32_t code)
{
    return is_blank(code) || quote_of(code) != '\0';
}

static struct text_span drop_first(struct text_span text, size_t size)
{
    return (struct text_span){text.at + size, text.size - size};
}

static struct text_span trim(struct text_span text, bool (*is_dropped)(uint32_t code))
{
    while (text.size > 0 && is_dropped(first_of(text).code))
        text = drop_first(text, first_of(text).size);
    while (text.size > 0 && is_dropped(last_of(text).code))
        text.size -= last_of(text).size;
    return text;
}

struct text_span plain_text_line(struct text_span *remainder)
{
    size_t size = 0;
    while (size < remainder->size && remainder->at[size] != '\n' && remainder->at[size] != '\r')
        size++;
    struct text_span line = {remainder->at, size};
    bool has_two = size + 1 < remainder->size && memcmp(remainder->at + size, "\r\n", 2) == 0;
    *remainder = drop_first(*remainder, size + (has_two ? 2 : size < remainder->size ? 1 : 0));
    return line;
}

bool plain_text_refuse(struct text_span before, const char *problem, struct error *wrong)
{
    size_t line = 1;
    for (size_t size; (size = before.size) > 0;)
        line += plain_text_line(&before).size < size;
    return error_set_code(wrong, ERROR_NOT_UTF8, "line %zu %s: " PLAIN_TEXT_REMEDY, line, problem);
}

bool plain_text_check(struct text_span text, struct text_span value, struct error *wrong)
{
    size_t valid = utf8_valid_size(value);
    return valid == value.size ||
           plain_text_refuse((struct text_span){text.at, (size_t)(value.at + valid - text.at)},
                             "is not UTF-8", wrong);
}

struct text_span plain_text_trim(struct text_span text)
{
    return trim(text, is_blank);
}

struct text_span plain_text_trim_item(struct text_span text)
{
    return trim(text, is_blank_or_quote);
}

struct text_span plain_text_next_word(const char **remainder)
{
    static const char between[] = " \t\r\n,;=\"'";
    struct text_span word = {*remainder, 0};
    while (word.size == 0 && *(*remainder += strspn(*remainder, between)) != '\0') {
        size_t size = strcspn(*remainder, between);
        word = plain_text_trim_item((struct text_span){*remainder, size});
        *remainder += size;
    }
    return word;
}

static bool is_comment(struct text_span text)
{
    struct text_span remainder = plain_text_trim(text);
    return remainder.size == 0 ||
           (remainder.at != text.at && (remainder.at[0] == '#' || remainder.at[0] == ';'));
}

// Size up to and including the closing quote; 0 if the value does not begin with a quote or has no
// closing one.
static size_t quoted_size(struct text_span text)
{
    struct text_span value = plain_text_trim(text);
    char quote = value.size > 0 ? quote_of(first_of(value).code) : '\0';
    struct text_span remainder = value;
    while (quote != '\0' && remainder.size > first_of(remainder).size) {
        remainder = drop_first(remainder, first_of(remainder).size);
        struct text_span behind = drop_first(remainder, first_of(remainder).size);
        if (quote_of(first_of(remainder).code) == quote && is_comment(behind))
            return (size_t)(behind.at - text.at);
    }
    return 0;
}

struct text_span plain_text_cut_comment(struct text_span text, bool *is_quoted)
{
    size_t size = quoted_size(text);
    *is_quoted = size > 0;
    for (size_t i = 1; size == 0 && i < text.size; i++) {
        bool is_behind_space = text.at[i - 1] == ' ' || text.at[i - 1] == '\t';
        bool is_begin = is_behind_space && (text.at[i] == '#' || text.at[i] == ';');
        size = is_begin ? i : 0;
    }
    return (struct text_span){text.at, size > 0 ? size : text.size};
}

char *plain_text_value(struct text_span text)
{
    text = trim(text, is_invisible);
    char quote = text.size > 0 ? quote_of(first_of(text).code) : '\0';
    size_t first_size = text.size > 0 ? first_of(text).size : 0;
    if (quote != '\0' && text.size > first_size && quote_of(last_of(text).code) == quote) {
        text.size -= last_of(text).size;
        text = drop_first(text, first_size);
    }
    char *copy = memory_new(text.size + 1, 1);
    if (text.size > 0)
        memcpy(copy, text.at, text.size);
    return copy;
}

bool plain_text_needs_quotes(struct text_span value)
{
    bool is_quoted;
    return plain_text_trim_item(value).size < value.size ||
           plain_text_cut_comment(value, &is_quoted).size < value.size;
}

static char plain_letter(char c)
{
    return c == '_' ? '-' : (char)(c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c);
}

void plain_text_name(const char *name, char out[64])
{
    size_t i = 0;
    for (; name[i] != '\0' && i < 63; i++)
        out[i] = plain_letter(name[i]);
    out[i] = '\0';
}

bool plain_text_is_same_name(const char *a, const char *b)
{
    while (*a != '\0' && plain_letter(*a) == plain_letter(*b)) {
        a++;
        b++;
    }
    return *a == *b;
}

static const char *character_name(uint32_t code)
{
    if (code == 0xa0 || code == 0x202f)
        return ", a no-break space";
    if (code == REPLACEMENT) // from a browser, which has read the file
        return ", in place of an invalid byte: " PLAIN_TEXT_REMEDY;
    if (is_invisible(code))
        return ", an invisible character";
    if (code >= 0x2010 && code <= 0x2015)
        return ", a dash instead of a hyphen";
    return quote_of(code) != '\0' ? ", a curly quote" : "";
}

void plain_text_note(struct text_span text, char out[PLAIN_TEXT_NOTE_SIZE])
{
    uint32_t code;
    out[0] = '\0';
    if (utf8_valid_size(text) < text.size)
        text = drop_first(text, utf8_valid_size(text));
    while (text.size > 0 && (unsigned char)text.at[0] < 0x80)
        text = drop_first(text, 1);
    if (text.size == 0)
        return;
    if (utf8_read(text.at, text.size, &code) > 0)
        snprintf(out, PLAIN_TEXT_NOTE_SIZE, "; it contains U+%04X%s", (unsigned)code,
                 character_name(code));
    else
        snprintf(out, PLAIN_TEXT_NOTE_SIZE, "; it contains the byte %02X: " PLAIN_TEXT_REMEDY,
                 (unsigned)code);
}

size_t utf8_read(const char *text, size_t left, uint32_t *code)
{
    static const uint32_t least[] = {0, 0, 0x80, 0x800, 0x10000};
    const unsigned char *bytes = (const unsigned char *)text;
    if (left == 0)
        return 0;
    *code = bytes[0];
    if (bytes[0] < 0x80)
        return 1;
    size_t size = bytes[0] >= 0xf0 ? 4 : bytes[0] >= 0xe0 ? 3 : 2;
    if (bytes[0] < 0xc2 || bytes[0] > 0xf4 || size > left)
        return 0;
    uint32_t found = bytes[0] & (0xffu >> (size + 1));
    for (size_t i = 1; i < size; i++) {
        if ((bytes[i] & 0xc0) != 0x80)
            return 0;
        found = found << 6 | (bytes[i] & 0x3f);
    }
    if (found < least[size] || found > 0x10ffff || (found >= 0xd800 && found <= 0xdfff))
        return 0;
    *code = found;
    return size;
}

size_t utf8_valid_size(struct text_span text)
{
    size_t valid = 0, size;
    uint32_t code;
    while (valid < text.size && (size = utf8_read(text.at + valid, text.size - valid, &code)) > 0)
        valid += size;
    return valid;
}

size_t utf8_write(uint32_t code, char out[UTF8_SIZE_MAX])
{
    static const unsigned char lead[] = {0, 0, 0xc0, 0xe0, 0xf0};
    if (code < 0x80) {
        out[0] = (char)code;
        return 1;
    }
    size_t size = code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
    for (size_t i = size - 1; i > 0; i--) {
        out[i] = (char)(0x80 | (code & 0x3f));
        code >>= 6;
    }
    out[0] = (char)(lead[size] | code);
    return size;
}

bool utf8_is_in(const struct utf8_range *ranges, size_t count, uint32_t code)
{
    for (size_t i = 0; i < count; i++) {
        if (code >= ranges[i].first && code <= ranges[i].last)
            return true;
    }
    return false;
}

// Besides controls and private characters: Unicode's Default_Ignorable_Code_Point, and U+2800, a
// Braille character without dots.
bool utf8_is_hidden(uint32_t code)
{
    static const struct utf8_range ranges[] = {
        {0x00, 0x1f},       {0x7f, 0x9f},       {0xad, 0xad},     {0x34f, 0x34f},
        {0x61c, 0x61c},     {0x115f, 0x1160},   {0x17b4, 0x17b5}, {0x180b, 0x180f},
        {0x200b, 0x200f},   {0x2028, 0x202e},   {0x2060, 0x206f}, {0x2800, 0x2800},
        {0x3164, 0x3164},   {0xe000, 0xf8ff},   {0xfe00, 0xfe0f}, {0xfeff, 0xfeff},
        {0xffa0, 0xffa0},   {0xfff0, 0xfffb},   {0xfffe, 0xffff}, {0x1bca0, 0x1bca3},
        {0x1d173, 0x1d17a}, {0xe0000, 0x10ffff}};
    return utf8_is_in(ranges, sizeof(ranges) / sizeof(ranges[0]), code);
}

bool utf8_is_blank(uint32_t code)
{
    static const struct utf8_range ranges[] = {{'\t', '\r'},     {' ', ' '},       {0xa0, 0xa0},
                                               {0x1680, 0x1680}, {0x2000, 0x200a}, {0x202f, 0x202f},
                                               {0x205f, 0x205f}, {0x3000, 0x3000}};
    return utf8_is_in(ranges, sizeof(ranges) / sizeof(ranges[0]), code);
}

// Covers only the writing systems in which names are usually written.
bool utf8_is_accent(uint32_t code)
{
    static const struct utf8_range ranges[] = {
        {0x300, 0x36f},   {0x483, 0x489},   {0x591, 0x5bd},   {0x5bf, 0x5bf},   {0x5c1, 0x5c2},
        {0x5c4, 0x5c5},   {0x5c7, 0x5c7},   {0x610, 0x61a},   {0x64b, 0x65f},   {0x670, 0x670},
        {0x6d6, 0x6dc},   {0x6df, 0x6e4},   {0x6e7, 0x6e8},   {0x6ea, 0x6ed},   {0x900, 0x902},
        {0x93a, 0x93a},   {0x93c, 0x93c},   {0x941, 0x948},   {0x94d, 0x94d},   {0x951, 0x957},
        {0x962, 0x963},   {0xe31, 0xe31},   {0xe34, 0xe3a},   {0xe47, 0xe4e},   {0x1ab0, 0x1aff},
        {0x1dc0, 0x1dff}, {0x20d0, 0x20ff}, {0x302a, 0x302d}, {0x3099, 0x309a}, {0xfe20, 0xfe2f}};
    return code >= ranges[0].first && utf8_is_in(ranges, sizeof(ranges) / sizeof(ranges[0]), code);
}
