// Any text as a table of prices. It is refused with a sentence, or gives plain numbers in the order
// of their times.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/prices.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_prices(const struct prices *prices)
{
    assert(prices->count > 0);
    for (size_t i = 0; i < prices->count; i++) {
        const struct price *price = &prices->items[i];
        int64_t age_days;
        char *end;
        assert(strtod(price->text, &end) >= 0 && end != price->text && *end == '\0');
        assert(strspn(price->text, "0123456789.") == strlen(price->text));
        assert(prices_at(prices, nullptr, price->since_s, &age_days) == price->text &&
               age_days == 0);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct prices prices;
    struct error error;
    char *text = memory_new(size + 1, 1);
    if (size > 0)
        memcpy(text, data, size);
    const struct chain_params *chains[COINS_RECORDED_MAX] = {chain_params_by_name("litecoin")};
    if (coin_prices_read(&prices, &(struct coin_prices_input){text, "", chains, COIN_OWN}, &error))
        check_prices(&prices);
    else
        assert(error.text[0] != '\0');
    prices_clear(&prices);
    free(text);
    return 0;
}
