// Conversions between targets, compact bits, work and difficulty (protocol section 0).
#ifndef SHOAL_NODE_COIN_POW_TARGET_H
#define SHOAL_NODE_COIN_POW_TARGET_H

#include <stdint.h>
#include "node/base/encoding/hash.h"
#include "node/base/encoding/u256.h"
#include "node/coin/pow/pow.h"

// expand(bits): false for negative, zero and overflowing values.
bool target_expand(uint32_t bits, struct u256 *target);
// compact(target): truncates like Bitcoin.
uint32_t target_compact(const struct u256 *target);
// True if the bits are in canonical form: expanding and compacting them gives the same bits.
bool target_bits_are_canonical(uint32_t bits);
// floor(2^256 / (target + 1)).
struct u256 target_work(const struct u256 *target);
// The same for a target in compact form. 0 if the bits do not expand.
struct u256 target_bits_work(uint32_t bits);
// True if the hash, as a 256-bit little-endian integer, is at most the target.
bool target_is_met(const struct hash256 *hash, const struct u256 *target);
// The same for a target in compact form. False if the bits do not expand.
bool target_bits_are_met(const struct hash256 *hash, uint32_t bits);
struct u256 target_of_hash(const struct hash256 *hash);
// Compares two hashes as 256-bit little-endian integers.
bool target_hash_is_lower(const struct hash256 *a, const struct hash256 *b);
// Converts between Stratum difficulty and target. Difficulty 1 is 00000000FFFF0000... times the
// algorithm's scale.
double target_to_difficulty(const struct u256 *target, const struct pow_algorithm *algorithm);
// The difficulty must be finite and above 0; the result is between 1 and 2^256 - 1.
struct u256 target_from_difficulty(double difficulty, const struct pow_algorithm *algorithm);

#endif
