#include "node/coin/pow/roots.h"

#include "node/coin/pow/cpu.h"
#include "node/coin/pow/sha256.h"

void roots_compute(struct hash256 leaves[ROOTS_MAX], size_t count, const struct hash256 *branch,
                   size_t depth)
{
#ifdef __x86_64__
    if (count > 2 && (cpu_features() & (CPU_AVX2 | CPU_SHA_NI)) == CPU_AVX2) {
        roots_compute_avx2(leaves, branch, depth);
        return;
    }
#endif
    // The hashes of a level do not depend on each other, so the processor can overlap them.
    for (size_t level = 0; level < depth; level++) {
        for (size_t i = 0; i < count; i++) {
            const struct hash256 pair[] = {leaves[i], branch[level]};
            sha256d_64((const uint8_t *)pair, &leaves[i]);
        }
    }
}
