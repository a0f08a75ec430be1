#include "node/base/text/typed_price.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define DIGITS "0123456789"

bool typed_price_is_ambiguous(const char *text, size_t size)
{
    size_t whole = strspn(text, DIGITS);
    return whole >= 1 && whole <= 3 && size == whole + 4 && text[0] != '0' &&
           strchr(".,", text[whole]) != NULL && strspn(text + whole + 1, DIGITS) >= 3;
}

size_t typed_price_currency_size(struct text_span text)
{
    // The dollar, the euro of Windows-1252, cent to yen, and Unicode's block of currency symbols.
    static const struct utf8_range signs[] = {
        {'$', '$'}, {0x80, 0x80}, {0xa2, 0xa5}, {0x20a0, 0x20cf}};
    size_t letters = 0;
    while (letters < text.size && text.at[letters] >= 'A' && text.at[letters] <= 'Z')
        letters++;
    if (letters == 3 || letters == text.size)
        return letters == 3 ? letters : 0;
    uint32_t code;
    size_t size = utf8_read(text.at + letters, text.size - letters, &code);
    if (size == 0) {
        code = (uint8_t)text.at[letters];
        size = 1;
    }
    bool is_sign = utf8_is_in(signs, sizeof(signs) / sizeof(signs[0]), code);
    return is_sign && letters < 3 ? letters + size : 0; // with letters as in US$
}

static bool is_missing(struct text_span text)
{
    static const char *const words[] = {"", "null", "nan", "n/a", "#n/a", "na", "-", "--"};
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        if (strlen(words[i]) == text.size && strncasecmp(text.at, words[i], text.size) == 0)
            return true;
    }
    return false;
}

static struct text_span without_currency(struct text_span text)
{
    size_t size = typed_price_currency_size(text), end = text.size;
    if (size > 0)
        return plain_text_trim((struct text_span){text.at + size, text.size - size});
    while (end > 0 && (text.at[end - 1] < '0' || text.at[end - 1] > '9'))
        end--;
    struct text_span rest = plain_text_trim((struct text_span){text.at + end, text.size - end});
    return typed_price_currency_size(rest) == rest.size ? (struct text_span){text.at, end} : text;
}

// Copies the digits before the decimal sign, without the signs between their groups. Returns the
// place of that sign or of the end; NULL if the groups are irregular.
static const char *copy_whole(const char *number, char out[PRICE_TEXT_SIZE])
{
    size_t size = strspn(number, DIGITS);
    const char *at = number + size;
    const char sign = *at;
    bool has_groups = size >= 1 && size <= 3 && number[0] != '0' && sign != '\0' &&
                      (sign == ' ' || sign == '\'' || strpbrk(at + 1, ".,") != NULL);
    memcpy(out, number, size);
    for (; has_groups && *at == sign && strchr(" '.,", sign) != NULL; at += 4, size += 3) {
        if (strspn(at + 1, DIGITS) != 3)
            return NULL;
        memcpy(out + size, at + 1, 3);
    }
    out[size] = '\0';
    return at;
}

// Moves the decimal point in the digits, so that none of them is rounded.
static bool write_shifted(const char *digits, long whole, char out[PRICE_TEXT_SIZE])
{
    long count = (long)strlen(digits);
    size_t size = 0;
    for (long i = whole > 0 ? 0 : whole - 1; i < count || i < whole; i++) {
        if (size + 3 > PRICE_TEXT_SIZE)
            return false;
        if (i == whole)
            out[size++] = '.';
        out[size++] = (char)(i >= 0 && i < count ? digits[i] : '0');
    }
    out[size] = '\0';
    return true;
}

static bool read_number(const char *number, char out[PRICE_TEXT_SIZE])
{
    char digits[PRICE_TEXT_SIZE];
    const char *at = copy_whole(number, digits);
    if (at == NULL)
        return false;
    size_t whole = strlen(digits);
    size_t decimals = *at == '.' || *at == ',' ? strspn(at + 1, DIGITS) : 0;
    if (decimals > 0) {
        snprintf(digits + whole, sizeof(digits) - whole, "%.*s", (int)decimals, at + 1);
        at += 1 + decimals;
    }
    long exponent = 0;
    if (*at == 'e' || *at == 'E') {
        size_t sign = at[1] == '+' || at[1] == '-', size = strspn(at + 1 + sign, DIGITS);
        if (size == 0 || size > 2)
            return false;
        exponent = strtol(at + 1, NULL, 10);
        at += 1 + sign + size;
    }
    return *at == '\0' && digits[0] != '\0' && write_shifted(digits, (long)whole + exponent, out);
}

enum typed_price typed_price_read(struct text_span text, char out[PRICE_TEXT_SIZE])
{
    char number[PRICE_TEXT_SIZE];
    text = plain_text_trim_item(text);
    if (is_missing(text))
        return TYPED_PRICE_MISSING;
    text = without_currency(text);
    if (text.size >= sizeof(number))
        return TYPED_PRICE_INVALID;
    snprintf(number, sizeof(number), "%.*s", (int)text.size, text.at);
    if (!read_number(number, out))
        return TYPED_PRICE_INVALID;
    return typed_price_is_ambiguous(number, strlen(number)) ? TYPED_PRICE_AMBIGUOUS
                                                            : TYPED_PRICE_OK;
}
