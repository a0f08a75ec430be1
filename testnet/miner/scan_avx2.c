// Compiled with -mavx2; see scan_kernel.h. Each lane of a vector hashes one nonce (FIPS 180-4,
// section 6.2.2).
#include "testnet/miner/scan_kernel.h"

#include <immintrin.h>
#include <stddef.h>
#include "node/coin/pow/sha256_avx2.h"

enum { LANES = SCAN_AVX2_LANES };

uint64_t scan_kernel_avx2(const struct scan_kernel *kernel, uint32_t first, uint64_t count)
{
    const __m256i lanes = _mm256_set_epi32(7, 6, 5, 4, 3, 2, 1, 0);
    for (uint64_t offset = 0; offset < count; offset += LANES) {
        __m256i w[64];
        for (size_t i = 0; i < 3; i++)
            w[i] = all_lanes(kernel->tail[i]);
        // Nonce and hash are little-endian numbers, the words of SHA-256 big-endian.
        w[3] = swap_bytes(add(all_lanes(first + (uint32_t)offset), lanes));
        pad(w, 4, 640);
        compress(kernel->midstate, w);
        pad(w, 8, 256);
        compress(sha256_initial, w);
        uint32_t high[LANES];
        _mm256_storeu_si256((__m256i *)high, swap_bytes(w[7]));
        for (uint32_t i = 0; i < LANES; i++) {
            if (high[i] <= kernel->high_max)
                return offset + i < count ? offset + i : count;
        }
    }
    return count;
}
