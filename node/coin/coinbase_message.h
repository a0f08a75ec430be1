// A coinbase of coinbase.h as a message of roots.h, for callers that hash several at once.
#ifndef SHOAL_NODE_COIN_COINBASE_MESSAGE_H
#define SHOAL_NODE_COIN_COINBASE_MESSAGE_H

#include "node/coin/coinbase.h"
#include "node/coin/pow/roots.h"

// The hash of the message is the txid. It borrows the bytes of the prefix.
void coinbase_message(const struct coinbase_prefix *prefix, const struct coinbase_end *end,
                      struct roots_message *message);

#endif
