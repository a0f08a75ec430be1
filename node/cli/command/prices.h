// The options --price of `shoal payouts --csv`: a price or a file of prices, each for one coin.
#ifndef SHOAL_NODE_CLI_COMMAND_PRICES_H
#define SHOAL_NODE_CLI_COMMAND_PRICES_H

#include "node/base/coin.h"
#include "node/base/json/json.h"
#include "node/base/text/prices.h"
#include "node/cli/command/line.h"
#include "node/coin/chain_params.h"

// The chains of a node's payments by coin, also those of earlier pools; nullptr for any other coin.
struct command_chains {
    const struct chain_params *of[COINS_RECORDED_MAX];
};
// From the document "status". False if this program does not know its chain.
bool command_chains_read(struct command_chains *chains, struct json_value status);
// Finds a coin by the name of its chain. False if there is none.
bool command_chains_find(const struct command_chains *chains, struct json_value name,
                         enum coin *coin);

// Reads every "--price [COIN=]PRICE" and "--price [COIN=]FILE". `usual` is the default for COIN.
// Prints the error and returns false; the caller clears the prices in any case.
bool command_prices_read(const struct command_line *line, const struct command_chains *chains,
                         enum coin usual, struct prices prices[COINS_RECORDED_MAX]);

#endif
