// Converts addresses to payout scripts and back: base58check, bech32 (BIP 173), bech32m (BIP 350)
// and CashAddr. The key of a taproot address must be on the curve (checked by libsecp256k1); coins
// sent to any other key are lost. Several texts can mean one script, so compare scripts.
#ifndef SHOAL_NODE_COIN_ADDRESS_H
#define SHOAL_NODE_COIN_ADDRESS_H

#include <stddef.h>
#include "node/coin/chain_params.h"
#include "node/coin/script.h"

#define ADDRESS_SIZE_MAX 91 // characters, including the terminating zero

enum address_result {
    ADDRESS_OK,
    ADDRESS_EMPTY,
    ADDRESS_BAD_CHARACTER,
    ADDRESS_MIXED_CASE,
    ADDRESS_BAD_CHECKSUM,
    ADDRESS_BAD_LENGTH,
    ADDRESS_OTHER_CHAIN,
    ADDRESS_BAD_WITNESS_VERSION, // above 1, or bech32 instead of bech32m
    ADDRESS_NOT_ON_CURVE,
    // Only on chains with CashAddr:
    ADDRESS_OLD_STYLE, // base58check, also valid on the coin that this chain forked from
    ADDRESS_SEGWIT,
    ADDRESS_LONG_SCRIPT_HASH, // valid, but shares have no script with a hash of 32 bytes
    ADDRESS_BAD_VERSION,
    ADDRESS_BAD_PADDING,
};

// A message with the problem and what to do.
const char *address_result_text(enum address_result result);
enum address_result address_decode(const struct chain_params *params, const char *text, size_t size,
                                   struct script *script);
// True for the form of a script hash that Litecoin once shared with Bitcoin, "3...". It decodes, so
// that records can be looked up. It must not be accepted for new mining: it is usually a Bitcoin
// address.
bool address_is_old_form(const struct chain_params *params, const char *text, size_t size);
// False if the script is not one of the chain's payout types. `out` has room for ADDRESS_SIZE_MAX.
bool address_encode(const struct chain_params *params, const struct script *script, char *out);

// The coins whose addresses and keys are recognised: all chains, the auxiliary ones, and some coins
// of which only the title and the forms of addresses are known. nullptr after the last one.
const struct chain_params *address_known_coin(size_t i);
// The first known coin of which this is an address, by its checksum or else by the prefix of a
// CashAddr. nullptr if there is none.
const struct chain_params *address_find_coin(const char *text, size_t size);

#endif
