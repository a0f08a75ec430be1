// Checks a finished block of an auxiliary chain as its daemon does. Dogecoin Core answers every
// fault of an AuxPoW with `high-hash`, so the node names the fault itself. Shares no code with
// aux_block.c, which writes these blocks.
#ifndef SHOAL_NODE_COIN_AUX_CHECK_H
#define SHOAL_NODE_COIN_AUX_CHECK_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/encoding/hash.h"

// Returns nullptr if header, AuxPoW and merkle root are valid, else what is wrong. `pow` is the
// proof of work of the parent's header. Values and scripts are left to the daemon.
const char *aux_block_fault(const uint8_t *block, size_t size, const struct hash256 *pow);
// Like aux_block_fault, for header and AuxPoW alone; the transactions may be missing.
const char *aux_pow_fault(const uint8_t *block, size_t size, const struct hash256 *pow);
// Reads an AuxPoW and returns the header of its parent; nullptr if it is malformed.
const uint8_t *aux_pow_read(struct reader *reader);

#endif
