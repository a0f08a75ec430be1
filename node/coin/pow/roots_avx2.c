// Compiled with -mavx2. Each lane of a vector has one leaf.
#include <string.h>
#include "node/coin/pow/roots.h"
#include "node/coin/pow/sha256_avx2.h"

// The first 8 words are the left node, and become the parent.
static void hash_with(__m256i w[64], const struct hash256 *right)
{
    uint32_t words[8];
    __m256i state[8];
    memcpy(words, right->bytes, sizeof words);
    for (size_t i = 0; i < 8; i++)
        w[8 + i] = swap_bytes(all_lanes(words[i]));
    compress(sha256_initial, w);
    memcpy(state, w, sizeof state);
    pad(w, 0, 512);
    compress_from(state, w);
    pad(w, 8, 256);
    compress(sha256_initial, w);
}

void roots_compute_avx2(struct hash256 leaves[ROOTS_MAX], const struct hash256 *branch,
                        size_t depth)
{
    __m256i w[64];
    uint32_t words[ROOTS_MAX];
    for (size_t i = 0; i < 8; i++) {
        for (size_t lane = 0; lane < ROOTS_MAX; lane++)
            memcpy(&words[lane], leaves[lane].bytes + 4 * i, 4);
        w[i] = swap_bytes(_mm256_loadu_si256((const void *)words));
    }
    for (size_t level = 0; level < depth; level++)
        hash_with(w, &branch[level]);
    for (size_t i = 0; i < 8; i++) {
        _mm256_storeu_si256((void *)words, swap_bytes(w[i]));
        for (size_t lane = 0; lane < ROOTS_MAX; lane++)
            memcpy(leaves[lane].bytes + 4 * i, &words[lane], 4);
    }
}
