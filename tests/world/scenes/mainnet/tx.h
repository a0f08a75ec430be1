// Transactions and merkle trees for the full nodes of main networks, without the code of the node.
#ifndef SHOAL_TESTS_WORLD_SCENES_MAINNET_TX_H
#define SHOAL_TESTS_WORLD_SCENES_MAINNET_TX_H

#include "node/base/bytes.h"
#include "node/base/encoding/hash.h"

#define MAINNET_FLAG_WITNESS 1
#define MAINNET_FLAG_MWEB    8

// A transaction with one input. The views borrow its bytes.
struct mainnet_tx {
    struct bytes_view bytes, script, outputs;
    struct bytes_view witness; // its only item
    struct hash256 txid, wtxid, spent_txid;
    uint32_t version, spent_index, sequence, lock_time;
    uint8_t flags;
    uint64_t weight, value;
    uint64_t sigops;           // in the units of BIP 141
    size_t payouts;            // outputs with an amount
    const uint8_t *commitment; // the 32 bytes of BIP 141; nullptr: none
};

// Fails the test if the transaction is malformed.
struct mainnet_tx mainnet_tx_read(struct reader *reader);
// The sum that it pays to this script, which is in hex.
uint64_t mainnet_tx_paid(const struct mainnet_tx *tx, const char *script);
// Writes the beginning of a coinbase's script (BIP 34).
void mainnet_write_height(struct buffer *out, int64_t height);
// Overwrites the ids.
struct hash256 mainnet_merkle_root(struct hash256 *ids, size_t count);

#endif
