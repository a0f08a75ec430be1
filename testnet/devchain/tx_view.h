// A transaction with its summary, and iterators over its inputs and outputs. Views borrow the bytes
// that tx_read has accepted. tx_check runs the checks that depend on the transaction alone.
#ifndef SHOAL_TESTNET_DEVCHAIN_TX_VIEW_H
#define SHOAL_TESTNET_DEVCHAIN_TX_VIEW_H

#include <stddef.h>
#include <stdint.h>
#include "node/coin/tx.h"
#include "testnet/devchain/verdict.h"

#define TX_MONEY_MAX    (21000000 * UINT64_C(100000000))
#define TX_SIGOP_WEIGHT 4 // BIP 141: a sigop outside witnesses costs four

struct tx_view {
    const uint8_t *bytes;
    struct tx_summary summary;
};

struct tx_input {
    struct hash256 txid;
    uint32_t index;
    const uint8_t *script;
    size_t script_size;
    uint32_t sequence;
    uint64_t witness_count; // items
    const uint8_t *witness; // the first item
    size_t witness_size;
};

struct tx_inputs {
    struct reader inputs;
    struct reader witnesses;
    uint32_t left;
    bool has_witness;
};

struct tx_outputs {
    struct reader reader;
    uint32_t left;
};

// Reads one transaction. False if it is malformed, or a HogEx, which this chain does not support.
bool tx_view_read(struct reader *reader, struct tx_view *tx);

// while (tx_inputs_next(&walk, &input)) ...
struct tx_inputs tx_inputs_begin(const struct tx_view *tx);
bool tx_inputs_next(struct tx_inputs *walk, struct tx_input *input);
struct tx_outputs tx_outputs_begin(const struct tx_view *tx);
bool tx_outputs_next(struct tx_outputs *walk, struct tx_output *output);

int32_t tx_version(const struct tx_view *tx);
// True if it has one input, with a null outpoint.
bool tx_is_coinbase(const struct tx_view *tx);
// True if the locktime is reached at this height and median time, or disabled by all sequences.
bool tx_is_final(const struct tx_view *tx, int64_t height, int64_t median_time);
// True if it has a relative lock (BIP 68). The daemon does not support these and refuses the
// transaction.
bool tx_has_relative_lock(const struct tx_view *tx);
// Sigops in input and output scripts, counted as before BIP 16, times TX_SIGOP_WEIGHT. No other
// scripts with sigops can be spent on this chain.
uint64_t tx_sigop_cost(const struct tx_view *tx);
// Checks amounts, duplicate inputs, null outpoints (only in a coinbase) and the size of the
// coinbase script.
enum block_verdict tx_check(const struct tx_view *tx);

#endif
