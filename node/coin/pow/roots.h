// The merkle roots of several coinbases with the same branch. A processor that has AVX2 but no SHA
// instructions computes eight of them in the time of about two.
#ifndef SHOAL_NODE_COIN_POW_ROOTS_H
#define SHOAL_NODE_COIN_POW_ROOTS_H

#include <stddef.h>
#include "node/base/hash.h"

#define ROOTS_MAX 8

// Replaces the first `count` leaves with their roots. The others must be initialised, and may
// change.
void roots_compute(struct hash256 leaves[ROOTS_MAX], size_t count, const struct hash256 *branch,
                   size_t depth);
// The same for all leaves, on x86-64 with CPU_AVX2 only.
void roots_compute_avx2(struct hash256 leaves[ROOTS_MAX], const struct hash256 *branch,
                        size_t depth);

#endif
