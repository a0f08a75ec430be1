#include "node/base/text/typed_number.h"
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DIGITS "0123456789"

// Copies the integer digits without their thousands separators. Returns a pointer to the character
// after them; nullptr if a later group does not have three digits.
static const char *copy_whole(const char *number, char out[TYPED_NUMBER_SIZE])
{
    size_t size = strspn(number, DIGITS);
    const char *at = number + size;
    const char sign = *at;
    bool has_groups = size >= 1 && size <= 3 && number[0] != '0' && sign != '\0' &&
                      (sign == ' ' || sign == '\'' || strpbrk(at + 1, ".,") != nullptr);
    memcpy(out, number, size);
    for (; has_groups && *at == sign && strchr(" '.,", sign) != nullptr; at += 4, size += 3) {
        if (strspn(at + 1, DIGITS) != 3)
            return nullptr;
        memcpy(out + size, at + 1, 3);
    }
    out[size] = '\0';
    return at;
}

// Writes the digits with a decimal point after `whole` of them, padding with zeros. Working on the
// text avoids rounding.
static bool write_shifted(const char *digits, long whole, char out[TYPED_NUMBER_SIZE])
{
    long count = (long)strlen(digits);
    size_t size = 0;
    for (long i = whole > 0 ? 0 : whole - 1; i < count || i < whole; i++) {
        if (size + 3 > TYPED_NUMBER_SIZE)
            return false;
        if (i == whole)
            out[size++] = '.';
        out[size++] = (char)(i >= 0 && i < count ? digits[i] : '0');
    }
    out[size] = '\0';
    return true;
}

static bool read_number(const char *number, char out[TYPED_NUMBER_SIZE])
{
    char digits[TYPED_NUMBER_SIZE];
    const char *at = copy_whole(number, digits);
    if (at == nullptr)
        return false;
    size_t whole = strlen(digits);
    if (*at == '.' || *at == ',') {
        size_t decimals = strspn(at + 1, DIGITS);
        snprintf(digits + whole, sizeof(digits) - whole, "%.*s", (int)decimals, at + 1);
        at += 1 + decimals;
    }
    long exponent = 0;
    if (*at == 'e' || *at == 'E') {
        size_t sign = at[1] == '+' || at[1] == '-', size = strspn(at + 1 + sign, DIGITS);
        if (size == 0 || size > 3)
            return false;
        exponent = strtol(at + 1, nullptr, 10);
        at += 1 + sign + size;
    }
    return *at == '\0' && digits[0] != '\0' && write_shifted(digits, (long)whole + exponent, out);
}

// Spreadsheets separate groups by no-break spaces, and in Switzerland by a curly apostrophe.
static bool copy_as_ascii(struct text_span text, char out[TYPED_NUMBER_SIZE])
{
    size_t count = 0;
    for (size_t at = 0, size; at < text.size; at += size) {
        uint32_t code;
        size = utf8_read(text.at + at, text.size - at, &code);
        if (size == 0 || count + 1 == TYPED_NUMBER_SIZE)
            return false;
        if (code > 0x7f)
            code = code == 0x2019 ? '\'' : utf8_is_blank(code) ? ' ' : '?';
        out[count++] = (char)code;
    }
    out[count] = '\0';
    return true;
}

enum typed_number typed_number_read(struct text_span text, char out[TYPED_NUMBER_SIZE])
{
    char copy[TYPED_NUMBER_SIZE] = "";
    if (!copy_as_ascii(plain_text_trim_item(text), copy))
        return TYPED_NUMBER_INVALID;
    const char *number = copy + (copy[0] == '+');
    if (!read_number(number, out))
        return TYPED_NUMBER_INVALID;
    size_t whole = strspn(number, DIGITS);
    if (whole < 1 || whole > 3 || number[0] == '0' || strlen(number) != whole + 4 ||
        strchr(".,", number[whole]) == nullptr || strspn(number + whole + 1, DIGITS) != 3)
        return TYPED_NUMBER_OK;
    return number[whole] == '.' ? TYPED_NUMBER_POINT_UNCLEAR : TYPED_NUMBER_COMMA_UNCLEAR;
}

bool typed_number_is_unclear(enum typed_number result)
{
    return result == TYPED_NUMBER_POINT_UNCLEAR || result == TYPED_NUMBER_COMMA_UNCLEAR;
}

bool typed_number_read_count(struct text_span text, double *count)
{
    char digits[TYPED_NUMBER_SIZE];
    enum typed_number result = typed_number_read(text, digits);
    if (result == TYPED_NUMBER_INVALID ||
        (result == TYPED_NUMBER_OK && strchr(digits, '.') != nullptr))
        return false;
    *count = round(strtod(digits, nullptr) * (result == TYPED_NUMBER_OK ? 1 : 1000));
    return true;
}

bool typed_number_refuse(const char *digits, struct error *wrong)
{
    int whole = (int)strspn(digits, DIGITS);
    return error_set(wrong, "is ambiguous: write %.*s%s for thousands, or %s0 for decimals", whole,
                     digits, digits + whole + 1, digits);
}
