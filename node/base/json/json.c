#include "node/base/json/json.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/decimal.h"
#include "node/base/encoding/hex.h"
#include "node/base/json/scan.h"
#include "node/base/memory.h"

struct json {
    const char *text;
    struct json_token *tokens;
};

static const struct json_value absent = {.document = nullptr};

struct json *json_parse(const char *text, size_t size, size_t tokens_max)
{
    struct json json = {.text = text, .tokens = json_scan(text, size, tokens_max)};
    return json.tokens == nullptr ? nullptr : memory_copy(&json, sizeof(json));
}

void json_free(struct json *json)
{
    if (json == nullptr)
        return;
    free(json->tokens);
    free(json);
}

struct json_value json_root(const struct json *json)
{
    return (struct json_value){.document = json, .token = 0};
}

bool json_exists(struct json_value value)
{
    return value.document != nullptr;
}

static const struct json_token *token_of(struct json_value value)
{
    return &value.document->tokens[value.token];
}

// The character that gives the type; 0 for an absent value.
static char first_char(struct json_value value)
{
    return json_exists(value) ? value.document->text[token_of(value)->offset] : '\0';
}

bool json_is_null(struct json_value value)
{
    return first_char(value) == 'n';
}

bool json_is_present(struct json_value value)
{
    return json_exists(value) && !json_is_null(value);
}

bool json_is_object(struct json_value value)
{
    return first_char(value) == '{';
}

bool json_is_array(struct json_value value)
{
    return first_char(value) == '[';
}

bool json_is_text(struct json_value value)
{
    return first_char(value) == '"';
}

bool json_is_number(struct json_value value)
{
    char c = first_char(value);
    return c == '-' || (c >= '0' && c <= '9');
}

struct text_span json_raw(struct json_value value)
{
    if (!json_exists(value))
        return (struct text_span){"", 0};
    size_t quote = json_is_text(value) ? 1 : 0;
    return (struct text_span){value.document->text + token_of(value)->offset + quote,
                              token_of(value)->size - 2 * quote};
}

size_t json_size(struct json_value value)
{
    return json_exists(value) ? token_of(value)->count : 0;
}

struct json_value json_first(struct json_value container)
{
    if (json_size(container) == 0)
        return absent;
    container.token += json_is_object(container) ? 2 : 1;
    return container;
}

struct json_value json_next(struct json_value value)
{
    if (!json_exists(value) || token_of(value)->next == 0)
        return absent;
    value.token = token_of(value)->next;
    return value;
}

static struct json_value name_of(struct json_value member)
{
    if (!json_exists(member) || !token_of(member)->is_member)
        return absent;
    member.token--;
    return member;
}

struct text_span json_name(struct json_value member)
{
    return json_raw(name_of(member));
}

// A name without escapes can only match if it has the right size, so most texts are not read.
struct json_value json_get(struct json_value object, const char *name)
{
    if (!json_is_object(object) || json_size(object) == 0)
        return absent;
    const struct json_token *tokens = object.document->tokens;
    const char *text = object.document->text;
    size_t size = strlen(name);
    for (uint32_t at = json_first(object).token; at != 0; at = tokens[at].next) {
        const struct json_token *key = &tokens[at - 1];
        if (key->has_escapes
                ? json_text_equals((struct json_value){object.document, at - 1}, name)
                : key->size == size + 2 && memcmp(text + key->offset + 1, name, size) == 0)
            return (struct json_value){object.document, at};
    }
    return absent;
}

bool json_to_u64(struct json_value value, uint64_t *out)
{
    struct text_span text = json_raw(value);
    return json_is_number(value) && decimal_decode(text.at, text.size, UINT64_MAX, out);
}

bool json_to_i64(struct json_value value, int64_t *out)
{
    struct text_span text = json_raw(value);
    if (!json_is_number(value))
        return false;
    bool is_negative = text.at[0] == '-';
    uint64_t magnitude;
    if (!decimal_decode(text.at + is_negative, text.size - is_negative, UINT64_MAX, &magnitude))
        return false;
    if (magnitude > (uint64_t)INT64_MAX + is_negative)
        return false;
    // Negate as unsigned, because the magnitude of INT64_MIN does not fit into int64_t.
    *out = (int64_t)(is_negative ? 0 - magnitude : magnitude);
    return true;
}

bool json_to_double(struct json_value value, double *out)
{
    struct text_span text = json_raw(value);
    return json_is_number(value) && json_scan_double(text.at, text.size, out);
}

bool json_to_bool(struct json_value value, bool *out)
{
    char c = first_char(value);
    if (c != 't' && c != 'f')
        return false;
    *out = c == 't';
    return true;
}

bool json_to_text(struct json_value value, char *out, size_t capacity)
{
    size_t size = 0;
    if (!json_is_text(value) || capacity == 0)
        return false;
    struct text_span raw = json_raw(value);
    if (!token_of(value)->has_escapes && raw.size < capacity) {
        memcpy(out, raw.at, raw.size);
        out[raw.size] = '\0';
        return true;
    }
    for (size_t at = 0; at < raw.size;) {
        struct json_piece piece = json_scan_piece(raw.at + at, raw.size - at);
        if (!piece.is_valid || piece.size >= capacity - size)
            return false;
        memcpy(out + size, piece.bytes, piece.size);
        size += piece.size;
        at += piece.used;
    }
    out[size] = '\0';
    return true;
}

bool json_text_equals(struct json_value value, const char *text)
{
    if (!json_is_text(value))
        return false;
    struct text_span raw = json_raw(value);
    // A string contains no zero, so strncmp stops at the end of a shorter text.
    if (!token_of(value)->has_escapes)
        return strncmp(text, raw.at, raw.size) == 0 && text[raw.size] == '\0';
    for (size_t at = 0; at < raw.size;) {
        struct json_piece piece = json_scan_piece(raw.at + at, raw.size - at);
        if (!piece.is_valid || strncmp(text, piece.bytes, piece.size) != 0)
            return false;
        text += piece.size;
        at += piece.used;
    }
    return *text == '\0';
}

bool json_to_hex(struct json_value value, void *out, size_t size)
{
    struct text_span text = json_raw(value);
    return json_is_text(value) && hex_decode(text.at, text.size, out, size);
}
