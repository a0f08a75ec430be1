// The payout addresses with which mining devices leave the factory. They belong to the developers
// of the firmware, so no work may pay them.
#ifndef SHOAL_NODE_COIN_ADDRESS_FACTORY_H
#define SHOAL_NODE_COIN_ADDRESS_FACTORY_H

#include "node/coin/script.h"

#define ADDRESS_FACTORY_WORDS "the factory address of a mining device, which pays a stranger"

// True if the script has the hash of one, so also if it was converted for another coin.
bool address_factory_matches(const struct script *script);
// True if a word of the text is such an address, of any known coin.
bool address_factory_is_in(const char *text);

#endif
