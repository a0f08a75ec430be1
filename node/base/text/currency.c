#include "node/base/text/currency.h"
#include <string.h>
#include <strings.h>

#define CODE_SIZE 3

const char *currency_of_word(struct text_span word)
{
    static const char *const codes[] = {"AED", "ARS", "AUD", "BGN", "BRL", "CAD", "CHF", "CLP",
                                        "CNY", "CZK", "DKK", "EUR", "GBP", "HKD", "HUF", "IDR",
                                        "ILS", "INR", "ISK", "JPY", "KRW", "KZT", "MXN", "MYR",
                                        "NGN", "NOK", "NZD", "PKR", "PLN", "PYG", "RUB", "SAR",
                                        "SEK", "SGD", "THB", "TWD", "UAH", "USD", "VND", "ZAR"};
    // These codes match only in upper case. In lower case they are ordinary words, as in try.csv.
    static const char *const capitals[] = {"COP", "PEN", "PHP", "RON", "TRY"};
    if (word.size != CODE_SIZE)
        return nullptr;
    for (size_t i = 0; i < sizeof(codes) / sizeof(codes[0]); i++) {
        if (strncasecmp(word.at, codes[i], CODE_SIZE) == 0)
            return codes[i];
    }
    for (size_t i = 0; i < sizeof(capitals) / sizeof(capitals[0]); i++) {
        if (memcmp(word.at, capitals[i], CODE_SIZE) == 0)
            return capitals[i];
    }
    return nullptr;
}

const char *currency_of_sign(const char *text)
{
    static const char *const signs[][2] = {{"\u20ac", "EUR"}, {"\u00a3", "GBP"}, {"US$", "USD"}};
    for (size_t i = 0; i < sizeof(signs) / sizeof(signs[0]); i++) {
        if (text[0] == signs[i][0][0] && strncmp(text, signs[i][0], strlen(signs[i][0])) == 0)
            return signs[i][1];
    }
    return nullptr;
}

const char *currency_code(const char *text)
{
    const char *code = currency_of_word(text_span_of(text));
    return code != nullptr ? code : currency_of_sign(text);
}

// The codes of the currencies that share a sign; nullptr for any other text.
static const char *codes_sharing(const char *sign)
{
    if (strcmp(sign, "$") == 0)
        return "ARS AUD BRL CAD CLP COP HKD MXN NZD SGD TWD USD";
    return strcmp(sign, "¥") == 0 ? "CNY JPY" : nullptr;
}

bool currency_differs(const char *a, const char *b)
{
    const char *codes_a = currency_code(a) != nullptr ? currency_code(a) : codes_sharing(a);
    const char *codes_b = currency_code(b) != nullptr ? currency_code(b) : codes_sharing(b);
    return codes_a != nullptr && codes_b != nullptr && strstr(codes_a, codes_b) == nullptr &&
           strstr(codes_b, codes_a) == nullptr;
}
