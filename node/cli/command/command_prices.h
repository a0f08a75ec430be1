// The options --price of `shoal payouts --csv`: a price or a file of prices, each for one coin.
#ifndef SHOAL_NODE_CLI_COMMAND_COMMAND_PRICES_H
#define SHOAL_NODE_CLI_COMMAND_COMMAND_PRICES_H

#include "node/base/coin.h"
#include "node/base/json.h"
#include "node/base/text/prices.h"
#include "node/cli/command/command_line.h"
#include "node/coin/chain_params.h"

// The chains of a pool by coin; NULL for a coin that it lacks.
struct command_chains {
    const struct chain_params *of[COINS_COUNT];
};
// From the document "status". False if this program does not know its chain.
bool command_chains_read(struct command_chains *chains, struct json_value status);
// "DOGE"; on test networks the name of the chain.
const char *command_chains_label(const struct command_chains *chains, enum coin coin);

// Reads every "--price [COIN=]PRICE" and "--price [COIN=]FILE". usual: the coin of one without
// COIN. Prints the error and returns false; the caller clears the prices in any case.
bool command_prices_read(const struct command_line *line, const struct command_chains *chains,
                         enum coin usual, struct prices prices[COINS_COUNT]);

#endif
