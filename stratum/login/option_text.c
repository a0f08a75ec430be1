#include "stratum/login/option_text.h"

#include <string.h>
#include <strings.h>
#include "node/base/encoding/hex.h"
#include "node/coin/address_typed.h"

#define IDEOGRAPHIC_COMMA 0x3001
#define HALFWIDTH_COMMA   0xff64

// Some firmware encodes all but letters, digits and a few other characters, as in %40.
static size_t unescape(char *text, size_t size)
{
    size_t kept = 0;
    for (size_t i = 0; i < size; i++) {
        int byte = text[i] == '%' ? hex_percent(text + i, size - i) : -1;
        text[kept++] = byte >= 0 ? (char)byte : text[i];
        i += byte >= 0 ? 2 : 0;
    }
    return kept;
}

// The length of the last character of a text; 0 if it is not valid UTF-8.
static size_t last_character(const char *text, size_t size, uint32_t *code)
{
    size_t begin = size - 1;
    while (begin > 0 && ((unsigned char)text[begin] & 0xc0) == 0x80)
        begin--;
    size_t used = utf8_read(text + begin, size - begin, code);
    return begin + used == size ? used : 0;
}

// Removes spaces and quotes, which are often copied with a name. Returns the new size.
static size_t trim(char *text, size_t size)
{
    uint32_t code;
    size_t begin = 0, used;
    while (size > 0 && (used = last_character(text, size, &code)) > 0 && utf8_is_blank(code))
        size -= used;
    while ((used = utf8_read(text + begin, size - begin, &code)) > 0 && utf8_is_blank(code))
        begin += used;
    while (size - begin >= 2 && strchr("\"'`", text[begin]) != nullptr &&
           text[size - 1] == text[begin]) {
        begin++;
        size--;
    }
    memmove(text, text + begin, size - begin);
    return size - begin;
}

static void add_byte(struct option_text *text, char byte, size_t origin)
{
    char last = text->size > 0 ? text->plain[text->size - 1] : ' ';
    if (byte == ' ' && (last == ' ' || last == '='))
        return;
    if (byte == '=' && last == ' ' && text->size > 0)
        text->size--;
    text->origin[text->size] = (uint16_t)origin;
    text->plain[text->size++] = byte;
}

// Adds the typed character at this offset to the plain text, and returns its length.
static size_t add_character(struct option_text *text, size_t at)
{
    uint32_t code;
    size_t used = address_typed_character(text->typed + at, text->typed_size - at, &code);
    bool is_quote =
        code == '"' || code == '\'' || code == '`' || (code >= 0x2018 && code <= 0x201f);
    if (is_quote || utf8_is_blank(code))
        code = ' ';
    if (code == IDEOGRAPHIC_COMMA || code == HALFWIDTH_COMMA || code == '|') // as in c2pool
        code = ',';
    if (utf8_is_hidden(code))
        return used;
    for (size_t i = 0; i < (code < 0x80 ? 1 : used); i++)
        add_byte(text, code < 0x80 ? (char)code : text->typed[at + i], at + i);
    return used;
}

void option_text_read(const struct line_value *value, struct option_text *text)
{
    size_t size = 0;
    (void)line_to_text(value, text->typed, sizeof(text->typed), &size);
    text->is_cut = size > OPTION_TEXT_MAX;
    text->typed_size = trim(text->typed, unescape(text->typed, size));
    text->size = 0;
    for (size_t at = 0; at < text->typed_size;) {
        char byte = text->typed[at];
        if (byte <= '\'' || byte > 'z' || byte == '`' || byte == '=') {
            at += add_character(text, at);
            continue;
        }
        // Fast path for plain ASCII, because a proxy submits shares under many names.
        text->origin[text->size] = (uint16_t)at++;
        text->plain[text->size++] = byte;
    }
    text->plain[text->size] = '\0';
    text->origin[text->size] = (uint16_t)text->typed_size;
}

struct text_span option_text_typed(const struct option_text *text, size_t begin, size_t end)
{
    size_t first = text->origin[begin];
    return (struct text_span){text->typed + first, text->origin[end] - first};
}

bool option_text_is(struct text_span span, const char *word)
{
    return span.size == strlen(word) && strncasecmp(span.at, word, span.size) == 0;
}

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

// True if the separator or dot at `at` is inside a value that begins at `number`: "0.5", "1e+06".
static bool continues_number(const char *number, const char *at)
{
    if (*at == '\0' || !is_digit(at[1]))
        return false;
    if (*at == '.')
        return number + strspn(number, "0123456789") == at;
    size_t size = strspn(number, "0123456789.");
    return *at == '+' && size > 0 && number + size + 1 == at && (at[-1] == 'e' || at[-1] == 'E');
}

// Returns the end of the body that begins here, and sets *sign to its first '=' or ':', or nullptr.
static const char *scan_body(const char *body, const char **sign)
{
    const char *at = body;
    *sign = nullptr;
    for (;; at++) {
        at += strcspn(at, "+,;@ .=:?");
        if (*at == '?') // the query of a URI has dots of its own
            return at + strcspn(at, "+,;@ ");
        bool is_percent = *at == ' ' && is_digit(at[1]) && // "solo 20"
                          option_text_is((struct text_span){body, (size_t)(at - body)}, "solo");
        if (*at == '=' || *at == ':' || is_percent)
            *sign = *sign == nullptr ? at : *sign;
        else if (!continues_number(*sign != nullptr ? *sign + 1 : body, at))
            return at;
    }
}

static struct text_span between(const char *begin, const char *end)
{
    return (struct text_span){begin, (size_t)(end - begin)};
}

bool option_text_next(const struct option_text *text, struct option_item *item)
{
    const char *at = text->plain + item->end, *sign;
    if (*at == '\0')
        return false;
    *item = (struct option_item){.begin = item->end};
    for (; *at != '\0' && strchr("+,;@ ", *at) != nullptr; at++) {
        item->has_plus |= *at == '+';
        item->has_comma |= *at == ',' || *at == ';';
        item->has_at = *at == '@' || (*at == ' ' && item->has_at);
    }
    const char *body_end = scan_body(at, &sign);
    const char *end = body_end + strcspn(body_end, "+,;@ ");
    item->whole = between(at, end);
    item->body = between(at, body_end);
    item->key = between(at, sign != nullptr ? sign : body_end);
    item->value = between(sign != nullptr ? sign + 1 : body_end, body_end);
    item->suffix = between(body_end, end);
    item->sign = sign != nullptr ? *sign : '\0';
    item->end = (size_t)(end - text->plain);
    return true;
}
