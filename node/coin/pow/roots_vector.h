// The functions of struct roots_engine, for the files that compile them with an instruction set.
#ifndef SHOAL_NODE_COIN_POW_ROOTS_VECTOR_H
#define SHOAL_NODE_COIN_POW_ROOTS_VECTOR_H

#include <string.h>
#include "node/coin/pow/roots.h"
#include "node/coin/pow/sha256_avx2.h"

// The first 8 words are the left node, and become the parent.
static inline void hash_with(__m256i w[64], const struct hash256 *right)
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

static inline void climb(struct hash256 leaves[ROOTS_MAX], const struct hash256 *branch,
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

// Transposes four words of each block, from this byte on.
static inline void load_words(const uint8_t *const blocks[ROOTS_MAX], size_t at, __m256i w[4])
{
    __m256i rows[4];
    for (size_t i = 0; i < 4; i++)
        rows[i] = swap_bytes(_mm256_loadu2_m128i((const void *)(blocks[i + 4] + at),
                                                 (const void *)(blocks[i] + at)));
    const __m256i pairs[] = {
        _mm256_unpacklo_epi32(rows[0], rows[1]), _mm256_unpacklo_epi32(rows[2], rows[3]),
        _mm256_unpackhi_epi32(rows[0], rows[1]), _mm256_unpackhi_epi32(rows[2], rows[3])};
    for (size_t i = 0; i < 4; i += 2) {
        w[i] = _mm256_unpacklo_epi64(pairs[i], pairs[i + 1]);
        w[i + 1] = _mm256_unpackhi_epi64(pairs[i], pairs[i + 1]);
    }
}

static inline void compress_blocks(uint32_t states[8][ROOTS_MAX],
                                   const uint8_t *const blocks[ROOTS_MAX])
{
    __m256i w[64], start[8];
    for (size_t i = 0; i < 16; i += 4)
        load_words(blocks, 4 * i, w + i);
    for (size_t i = 0; i < 8; i++)
        start[i] = _mm256_loadu_si256((const void *)states[i]);
    compress_from(start, w);
    for (size_t i = 0; i < 8; i++)
        _mm256_storeu_si256((void *)states[i], w[i]);
}

#endif
