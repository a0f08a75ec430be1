// Proof of work at any difficulty for a few hashes, with unchanged targets. In a program that links
// this library, a header with a marked nonce has its SHA-256d with the highest bits cleared, both
// as its id and as its proof of work. All other headers keep their true hashes.
//
// The mark is in the nonce because every kind of miner can choose that field. Miners of tests count
// their nonces from 0, and never reach the mark.
#ifndef SHOAL_TESTS_SUPPORT_CHEAP_POW_H
#define SHOAL_TESTS_SUPPORT_CHEAP_POW_H

#include "node/base/encoding/u256.h"
#include "node/coin/header.h"

// A nonce that clears up to 254 bits. Its lowest byte is free.
#define CHEAP_POW_NONCE(zero_bits) (0x74730000u | ((zero_bits) + 1u) << 8)

// Sets and returns a nonce with which the hash meets the target, but not half of it.
uint32_t cheap_pow_solve(uint8_t header[HEADER_SIZE], const struct u256 *target);

#endif
