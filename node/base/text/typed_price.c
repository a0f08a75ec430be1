#include "node/base/text/typed_price.h"
#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "node/base/text/currency.h"

size_t typed_price_currency_size(struct text_span text)
{
    // The dollar, pound to yen, and Unicode's block of currency symbols. The cent is left out,
    // because it changes the number.
    static const struct utf8_range signs[] = {{'$', '$'}, {0xa3, 0xa5}, {0x20a0, 0x20cf}};
    struct text_span word = {text.at, 0};
    while (word.size < text.size && isalpha((unsigned char)text.at[word.size]))
        word.size++;
    if (currency_of_word(word) != nullptr) // also in small letters
        return word.size;
    size_t letters = 0;
    while (letters < text.size && text.at[letters] >= 'A' && text.at[letters] <= 'Z')
        letters++;
    if (letters == 3 || letters == text.size)
        return letters == 3 ? letters : 0;
    uint32_t code;
    size_t size = utf8_read(text.at + letters, text.size - letters, &code);
    bool is_sign = size > 0 && utf8_is_in(signs, sizeof(signs) / sizeof(signs[0]), code);
    return is_sign && letters < 3 ? letters + size : 0; // with letters as in US$
}

bool typed_price_is_missing(struct text_span text)
{
    static const char *const words[] = {"", "null", "nan", "n/a", "#n/a", "na", "-", "--"};
    text = plain_text_trim_item(text);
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
    struct text_span remainder =
        plain_text_trim((struct text_span){text.at + end, text.size - end});
    return typed_price_currency_size(remainder) == remainder.size ? (struct text_span){text.at, end}
                                                                  : text;
}

enum typed_number typed_price_read(struct text_span text, char out[TYPED_NUMBER_SIZE])
{
    return typed_number_read(without_currency(plain_text_trim_item(text)), out);
}

bool typed_price_currency(struct text_span text, char out[TYPED_CURRENCY_SIZE])
{
    text = plain_text_trim_item(text);
    struct text_span name = {text.at, typed_price_currency_size(text)};
    if (name.size == 0) {
        size_t end = without_currency(text).size;
        name = plain_text_trim((struct text_span){text.at + end, text.size - end});
    }
    snprintf(out, TYPED_CURRENCY_SIZE, "%.*s", (int)name.size, name.at);
    const char *code = currency_code(out);
    if (code != nullptr)
        snprintf(out, TYPED_CURRENCY_SIZE, "%s", code);
    return name.size > 0;
}
