// The SHA-256d loop with one nonce in each lane of a vector, for the files that compile it with an
// instruction set.
#ifndef SHOAL_TESTNET_MINER_SCAN_VECTOR_H
#define SHOAL_TESTNET_MINER_SCAN_VECTOR_H

#include <immintrin.h>
#include <stddef.h>
#include "node/coin/pow/sha256_avx2.h"
#include "testnet/miner/scan_kernel.h"

static inline uint64_t scan_vectors(const struct scan_kernel *kernel, uint32_t first,
                                    uint64_t count)
{
    const __m256i lanes = _mm256_set_epi32(7, 6, 5, 4, 3, 2, 1, 0);
    for (uint64_t offset = 0; offset < count; offset += SCAN_VECTOR_LANES) {
        __m256i w[64];
        for (size_t i = 0; i < 3; i++)
            w[i] = all_lanes(kernel->tail[i]);
        // Nonce and hash are little-endian numbers, the words of SHA-256 big-endian.
        w[3] = swap_bytes(add(all_lanes(first + (uint32_t)offset), lanes));
        pad(w, 4, 640);
        compress(kernel->midstate, w);
        pad(w, 8, 256);
        compress(sha256_initial, w);
        uint32_t high[SCAN_VECTOR_LANES];
        _mm256_storeu_si256((__m256i *)high, swap_bytes(w[7]));
        for (uint32_t i = 0; i < SCAN_VECTOR_LANES; i++) {
            if (high[i] <= kernel->high_max)
                return offset + i < count ? offset + i : count;
        }
    }
    return count;
}

#endif
