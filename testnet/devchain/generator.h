// Creates the chain's own traffic: transactions with fees that move the genesis funds, some with
// witnesses, some with sigops, some spending unconfirmed outputs of each other.
#ifndef SHOAL_TESTNET_DEVCHAIN_GENERATOR_H
#define SHOAL_TESTNET_DEVCHAIN_GENERATOR_H

#include <stddef.h>
#include "node/base/env.h"
#include "testnet/devchain/chain.h"
#include "testnet/devchain/mempool.h"

#define GENERATOR_FILL_SIZE_MIN 100

struct generator;

// Without segwit, no transaction has a witness or pays to one.
struct generator *generator_new(const struct env *env, bool has_segwit);
void generator_free(struct generator *generator);
// Searches the chain for the funds; called at the start and after a reorganisation.
void generator_find_funds(struct generator *generator, const struct chain *chain,
                          const struct mempool *mempool);
// Adds up to `count` transactions to the mempool and returns their number. It is lower if all funds
// are at the end of long unconfirmed chains.
size_t generator_add(struct generator *generator, const struct chain *chain,
                     struct mempool *mempool, size_t count);
// Like generator_add, but each transaction has `size` bytes (or up to two fewer) and spends an
// output of the previous one. Only Bitcoin Cash accepts such a chain at any length.
size_t generator_fill(struct generator *generator, const struct chain *chain,
                      struct mempool *mempool, size_t count, size_t size);

#endif
