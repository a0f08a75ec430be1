// Replaces the hash of block headers, by the linker's --wrap, so that targets of the real Bitcoin
// take about two hashes. The top byte of the nonce names a number of bits by which the hash is
// shifted right. Nodes check this hash with their own code; miner.h models the time to find it. The
// same hash stands in for scrypt.
#ifndef SHOAL_TESTS_SIM_WORK_MODEL_H
#define SHOAL_TESTS_SIM_WORK_MODEL_H

#include <stdint.h>
#include "node/base/encoding/u256.h"
#include "node/coin/header.h"

// Sets version and nonce so that the hash meets `target`, and is uniform within it. If `missed` is
// not nullptr, the hash does not meet this smaller target.
void work_model_solve(uint8_t header[HEADER_SIZE], const struct u256 *target,
                      const struct u256 *missed);
// Call before changing the byte at this offset. A header that contains it loses its work, as a real
// one would.
void work_model_spoil(uint8_t *bytes, size_t size, size_t offset);
// The number of proof-of-work hashes that nodes have computed so far.
uint64_t work_model_checked(void);

#endif
