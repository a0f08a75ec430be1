// Reads the prices of one coin, for the command and the API alike. The numbers do not show their
// coin and currency, so this file looks for both in the words of the table and in its name:
// Bitstamp_BTCUSD_d.csv, a cell BTC/USD, a column close_price_usd.
#ifndef SHOAL_NODE_COIN_PRICES_H
#define SHOAL_NODE_COIN_PRICES_H

#include "node/base/coin.h"
#include "node/base/text/prices.h"
#include "node/coin/chain_params.h"

struct coin_prices_input {
    const char *text;
    const char *file_name; // without its folder; "": the prices were typed
    // The chains of the node's payments by coin, COINS_RECORDED_MAX entries; nullptr for other
    // coins.
    const struct chain_params *const *chains;
    enum coin coin;
};

// As prices_read, and sets `currency` and `is_void`. Also fails for the prices of another coin.
bool coin_prices_read(struct prices *prices, const struct coin_prices_input *input,
                      struct error *error);

#endif
