// The currencies that prices name, as in $85: they give the default of the key `currency`, and
// should agree.
#include <string.h>
#include "node/base/text/currency.h"
#include "node/config/reader.h"

// The keys that can name a currency. The first that does decides how amounts are labelled.
static const char *const currency_keys[] = {"currency", "coin-price", "aux-coin-price",
                                            "power-price", nullptr};

// "" if the key names none.
static const char *currency_of(const struct config_reader *reader, const char *key)
{
    const struct config_row *row = config_row_find(key);
    size_t index = config_row_index(row);
    if (row->is_price)
        return reader->currencies[index];
    return reader->config->given[index] == CONFIG_LAYER_DEFAULT ? "" : reader->config->currency;
}

// The currency of a price, as in $85, is the default of the key currency.
void config_take_currency(struct config_reader *reader, const struct config_row *row,
                          const char *price)
{
    struct config *config = reader->config;
    char *named = reader->currencies[config_row_index(row)];
    if (!typed_price_currency(text_span_of(price), named))
        named[0] = '\0';
    if (config->given[config_row_index(config_row_find("currency"))] != CONFIG_LAYER_DEFAULT)
        return;
    const char *first = "";
    for (const char *const *key = currency_keys; *key != nullptr && first[0] == '\0'; key++)
        first = currency_of(reader, *key);
    memset(config->currency, 0, sizeof(config->currency)); // values are compared as bytes
    memcpy(config->currency, first, strlen(first) + 1);
}

// Only a warning: earlier releases start with mixed currencies.
bool config_warn_of_currencies(struct config_reader *reader)
{
    for (const char *const *a = currency_keys; *a != nullptr; a++) {
        for (const char *const *b = a + 1; *b != nullptr; b++) {
            if (!currency_differs(currency_of(reader, *a), currency_of(reader, *b)))
                continue;
            config_reader_warn(reader,
                               "%s: the price is in %s, but %s is %s%s. Prices are not converted, "
                               "so amounts of money will be wrong; use one currency for all prices",
                               *b, currency_of(reader, *b), *a, a == currency_keys ? "" : "in ",
                               currency_of(reader, *a));
            return true;
        }
    }
    return true;
}
