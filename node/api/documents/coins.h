// The coins in the records of payments: those of the pool, and those that only earlier pools have
// paid (node/io/pool/coins.h).
#ifndef SHOAL_NODE_API_DOCUMENTS_COINS_H
#define SHOAL_NODE_API_DOCUMENTS_COINS_H

#include "node/api/documents/parts.h"

// clang-format off
#define PARAMETER_RECORDED_CHAIN \
    "chain", API_NAME, .min = 1, .max = 32, \
    .meaning = "Instead of `coin`: a chain of the pool or of `pool.earlier_chains` in the status."
// clang-format on

// The coins of a file that is about no single address.
struct document_coins {
    bool has[COINS_RECORDED_MAX];
    const char *left_out; // name of one of the test networks that it leaves out; nullptr: none
};

// Chooses the coin of PARAMETER_RECORDED_CHAIN, or else all recorded coins. Test coins never join
// real ones: if the records have both, only the real ones are chosen. False if the call has failed.
bool document_coins_read_all(const struct document_sources *sources, struct document_call *call,
                             struct document_coins *coins);
// Reads PARAMETER_RECORDED_CHAIN, or else PARAMETER_CHAIN. False if the call has failed.
bool document_coins_read(const struct document_sources *sources, struct document_call *call,
                         enum coin *coin);
// Reads "address", and finds its coin with the help of "chain" and "coin". False if the call has
// failed.
bool document_coins_read_address(const struct document_sources *sources, struct document_call *call,
                                 enum coin *coin, struct script *script);
// True if the pool pays the coin, or the records have payments or gaps of it.
bool document_coins_has(const struct document_sources *sources, enum coin coin);
bool document_coins_is_aux(const struct document_sources *sources, enum coin coin);
// Finds the auxiliary coin of the pool, or else one of an earlier pool. coins: nullptr for all.
bool document_coins_find_aux(const struct document_sources *sources,
                             const struct document_coins *coins, enum coin *aux);
// Finds the coin that was mined together with this one.
bool document_coins_find_other(const struct document_sources *sources, enum coin coin,
                               enum coin *other);

#endif
