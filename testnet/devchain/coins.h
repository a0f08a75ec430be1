// The outputs of all connected transactions, with a mark for spent ones. Owned by the chain;
// changed only by connecting and disconnecting whole transactions. Scripts are views of the
// transactions' bytes, which must stay valid.
#ifndef SHOAL_TESTNET_DEVCHAIN_COINS_H
#define SHOAL_TESTNET_DEVCHAIN_COINS_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/env.h"
#include "testnet/devchain/tx_view.h"

// Ticks (struct block_entry) until a coinbase can be spent; genesis can be spent at once
#define COINS_MATURITY_TICKS 60000

struct unspent_output {
    uint64_t amount;
    const uint8_t *script;
    size_t script_size;
    int64_t ticks; // of the block that created it
    bool is_coinbase;
    bool is_spent;
};

struct coins;

struct coins *coins_new(const struct env *env);
void coins_free(struct coins *coins);

// False if the output does not exist; spent outputs are found.
bool coins_find(const struct coins *coins, const struct hash256 *txid, uint32_t index,
                struct unspent_output *coin);
bool coins_has_tx(const struct coins *coins, const struct hash256 *txid);
// Iterates over all unspent outputs; start with a zeroed struct.
struct coins_walk {
    size_t cursor;
    const struct coin_set *set;
    uint32_t index;
    struct hash256 txid;
};
bool coins_next(const struct coins *coins, struct coins_walk *walk, struct unspent_output *coin);

// Looks up an output to spend. False if it does not exist.
typedef bool coin_lookup(const void *context, const struct hash256 *txid, uint32_t index,
                         struct unspent_output *coin);
// Checks whether a transaction could be connected in a block with these ticks, with outputs found
// by `lookup`; sets *fee on VERDICT_OK. Not for coinbases.
enum block_verdict coins_check_tx(const struct tx_view *tx, int64_t ticks, coin_lookup *lookup,
                                  const void *context, uint64_t *fee);

// Spends the inputs (a coinbase has none) and adds the outputs. With any verdict but VERDICT_OK
// nothing changes.
enum block_verdict coins_connect(struct coins *coins, const struct tx_view *tx, int64_t ticks,
                                 uint64_t *fee);
// Reverses coins_connect; the transaction must be the last one connected.
void coins_disconnect(struct coins *coins, const struct tx_view *tx);

#endif
