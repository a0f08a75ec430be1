#include "node/base/text/text.h"
#include <ctype.h>
#include <stdint.h>
#include <string.h>
#include "node/base/encoding/plain_text.h"
#include "node/base/private.h"

#define ACCENTS_MAX  2 // per character; more would cover neighbouring lines
#define DISTANCE_MAX 48
#define HEAD_MAX     6 // characters before the ellipsis of a text cut in the middle

// Characters that take two columns: East Asian ones and emoji.
static bool is_wide(uint32_t code)
{
    static const struct utf8_range ranges[] = {
        {0x1100, 0x115e},   {0x231a, 0x231b},   {0x23e9, 0x23f3},   {0x2614, 0x2615},
        {0x26a1, 0x26a1},   {0x2705, 0x2705},   {0x2728, 0x2728},   {0x2e80, 0x303e},
        {0x3041, 0xa4cf},   {0xa960, 0xa97c},   {0xac00, 0xd7a3},   {0xf900, 0xfaff},
        {0xfe30, 0xfe6f},   {0xff00, 0xff60},   {0xffe0, 0xffe6},   {0x1f300, 0x1f64f},
        {0x1f680, 0x1f6ff}, {0x1f900, 0x1f9ff}, {0x1fa70, 0x1faff}, {0x20000, 0x3fffd}};
    return utf8_is_in(ranges, sizeof(ranges) / sizeof(ranges[0]), code);
}

struct text_character {
    size_t size; // bytes; at least 1, or 0 at the end of the text
    uint32_t code;
    bool is_valid;
};

// An invalid UTF-8 byte counts as one character.
static struct text_character next_character(const char *text)
{
    struct text_character character = {.size = 1, .code = (unsigned char)text[0]};
    size_t size = utf8_read(text, UTF8_SIZE_MAX, &character.code);
    character.is_valid = size > 0;
    character.size = size > 0 ? size : 1;
    return character;
}

void text_write_safe(struct buffer *out, const char *text)
{
    size_t accents = ACCENTS_MAX; // an accent needs a character before it
    while (*text != '\0') {
        if (private_is_mark(*text)) {
            text++;
            continue;
        }
        struct text_character character = next_character(text);
        accents = utf8_is_accent(character.code) ? accents + 1 : 0;
        if (!character.is_valid || utf8_is_hidden(character.code) || accents > ACCENTS_MAX)
            write_u8(out, '?');
        else
            write_bytes(out, text, character.size);
        text += character.size;
    }
}

static size_t character_width(struct text_character character)
{
    return utf8_is_accent(character.code) ? 0 : is_wide(character.code) ? 2 : 1;
}

size_t text_width(const char *text)
{
    size_t width = 0;
    while (*text != '\0') {
        struct text_character character = next_character(text);
        width += character_width(character);
        text += character.size;
    }
    return width;
}

size_t text_fit(const char *text, size_t columns)
{
    size_t size = 0, width = 0;
    while (text[size] != '\0') {
        struct text_character character = next_character(text + size);
        width += character_width(character);
        if (width > columns)
            break;
        size += character.size;
    }
    return size;
}

static void write_spaces(struct buffer *out, size_t count)
{
    for (size_t i = 0; i < count; i++)
        write_u8(out, ' ');
}

void text_write_column(struct buffer *out, const char *text, size_t columns)
{
    size_t width = text_width(text);
    if (width <= columns) {
        write_text(out, text);
        write_spaces(out, columns - width);
        return;
    }
    if (columns == 0)
        return;
    size_t size = text_fit(text, columns - 1);
    char cut[512];
    size = size < sizeof(cut) ? size : 0;
    memcpy(cut, text, size);
    cut[size] = '\0';
    write_text(out, cut);
    write_text(out, "…");
    write_spaces(out, columns - 1 - text_width(cut)); // a wide character may leave one column
}

// Number of bytes to remove from the start so that the remainder fits into `columns`.
static size_t end_begins_at(const char *text, size_t columns)
{
    size_t at = 0, width = text_width(text);
    while (width > columns || utf8_is_accent(next_character(text + at).code)) {
        struct text_character character = next_character(text + at);
        width -= character_width(character);
        at += character.size;
    }
    return at;
}

// All addresses of a coin have the same prefix, as in "bitcoincash:q...", and are valid without it.
static const char *without_prefix(const char *text)
{
    size_t size = 0;
    while (isalpha((unsigned char)text[size]))
        size++;
    return text[size] == ':' ? text + size + 1 : text;
}

void text_write_column_middle(struct buffer *out, const char *text, size_t columns)
{
    if (text_width(text) > columns)
        text = without_prefix(text);
    if (text_width(text) <= columns || columns < 3) {
        text_write_column(out, text, columns);
        return;
    }
    size_t head = text_fit(text, columns / 3 < HEAD_MAX ? columns / 3 : HEAD_MAX);
    char cut[4 * HEAD_MAX * (1 + ACCENTS_MAX) + 1];
    memcpy(cut, text, head);
    cut[head] = '\0';
    write_text(out, cut);
    write_text(out, "…");
    size_t left = columns - 1 - text_width(cut);
    text_write_column(out, text + end_begins_at(text, left), left);
}

// Wraps one line of the text.
static void wrap_line(struct buffer *out, const char *text, size_t size, size_t indent,
                      size_t width)
{
    size_t column = 0; // 0: the line is empty
    while (size > 0) {
        size_t word = 0;
        while (word < size && text[word] != ' ')
            word++;
        if (column > 0 && column + 1 + word > width) {
            write_text(out, "\n");
            column = 0;
        }
        if (column == 0)
            write_spaces(out, indent);
        write_text(out, column == 0 ? "" : " ");
        write_bytes(out, text, word);
        column += word + (column == 0 ? indent : 1);
        text += word;
        size -= word;
        while (size > 0 && *text == ' ') {
            text++;
            size--;
        }
    }
    write_text(out, "\n");
}

void text_wrap(struct buffer *out, const char *text, size_t indent, size_t width)
{
    while (*text != '\0') {
        size_t size = strcspn(text, "\n");
        if (*text == ' ') {
            write_spaces(out, indent);
            write_bytes(out, text, size);
            write_text(out, "\n");
        } else {
            wrap_line(out, text, size, indent, width);
        }
        text += size + (text[size] == '\n' ? 1 : 0);
    }
}

static size_t min_of(size_t a, size_t b)
{
    return a < b ? a : b;
}

size_t text_distance(const char *a, const char *b)
{
    size_t costs[DISTANCE_MAX + 1];
    size_t b_size = strnlen(b, DISTANCE_MAX);
    for (size_t j = 0; j <= b_size; j++)
        costs[j] = j;
    for (size_t i = 0; a[i] != '\0' && i < DISTANCE_MAX; i++) {
        size_t diagonal = costs[0];
        costs[0] = i + 1;
        for (size_t j = 0; j < b_size; j++) {
            size_t exchanged = diagonal + (a[i] == b[j] ? 0 : 1);
            diagonal = costs[j + 1];
            costs[j + 1] = min_of(exchanged, 1 + min_of(costs[j], costs[j + 1]));
        }
    }
    return costs[b_size];
}

bool text_is_nearer(const char *typed, const char *name, size_t *least)
{
    size_t distance = text_distance(typed, name);
    size_t size = strlen(typed);
    // At least half of the typed text must match.
    if (distance >= *least || distance > 2 + size / 4 || 2 * distance > size)
        return false;
    *least = distance;
    return true;
}
